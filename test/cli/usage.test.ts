import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { parseArguments } from '../../src/cli/arguments.ts';
import { COMMANDS } from '../../src/cli/commands.ts';
import { address, text, toggle } from '../../src/cli/flags.ts';
import { helpOf } from '../../src/cli/help.ts';
import { checkNoDryRunWasMeant } from '../../src/cli/lost-dry-run.ts';
import { parseMoment } from '../../src/cli/moments.ts';
import { answerText, callText, changeLines, differenceLines } from '../../src/cli/output/history-output.ts';
import { ProgressBar } from '../../src/cli/output/progress-bar.ts';
import { aligned, print, printError, readLine, redraw, showStatus, wrapped } from '../../src/cli/output/terminal.ts';
import type { Call } from '../../src/kit/history/mod.ts';
import { MediaDriver } from '../../src/launch/internal.ts';
import { madeUpCall } from '../console/made-up-log.ts';
import { schemaText } from '../sbe/refused-schemas.ts';
import { Shell } from './shell.ts';

/** The flags on which scripts rely. */
const FLAGS: Readonly<Record<string, string>> = {
  'clustered-service-container': 'service definition',
  'doctor explain log-inspector segment-inspector': 'json',
  'top aeron-stat error-stat loss-stat stream-stat backlog-stat driver-tool archive-tool': 'json watch',
  'cluster-tool': 'json watch credentials',
  new: 'template',
  target: 'backup origin credentials data',
  dev: 'members port listen console origins reset inspect inspect-port name',
  call: 'members credentials user key timeout dry-run limit service json',
  build: 'out name',
  deploy: 'credentials dry-run yes no-compare cancel service name',
  releases: 'credentials json',
  rollback: 'credentials to dry-run',
  export: 'members credentials dir at service with-hidden',
  import: 'members credentials decimal date-order dates time-zone dialect null skip convert replace yes again',
  effects: 'json credentials',
  console: 'listen join tls-cert tls-key service members credentials',
  metrics: 'listen',
  members: 'credentials',
  credentials: 'dir role allow-plaintext',
  skip: 'timeout force credentials',
  backup: 'to file every follow keep releases key metrics credentials',
  restore: 'to members until timeline before-migration yes check service timeout key',
  repair: 'dir yes credentials',
  recover: 'to confirm members',
  standby: 'dir service address credentials',
  up: 'rollback yes no-compare target',
  'restore-cluster': 'until before-migration timeline from key yes target',
  rollout: 'replace service replay from timeout check credentials',
  gateway:
    'listen service origins responses deadline tls-cert tls-key jwt-keys jwt-issuer jwt-audience jwt-claims allow-anonymous authenticate credentials',
  state: 'at search limit offset service members credentials json',
  sql: 'at timeout service members credentials json csv',
  history: 'from to limit before call inspect inspect-port service members credentials messages schema session json',
  'what-if': 'from to new-rules limit service json',
  'verify-determinism': 'service egress schema',
  sbe: 'ts-imports rules',
};

const WITH_TARGET =
  /^(call|deploy|releases|rollback|export|import|effects|members|skip|backup|restore|repair|standby|rollout|gateway|cluster-tool|state|sql|history|what-if|top|explain|doctor|console|metrics)$/;

/** The commands whose summary says everything. */
const WITHOUT_DETAILS =
  /^(new|releases|error-stat|loss-stat|backlog-stat|segment-inspector|archive-tool|cluster-tool|verify-determinism|sbe|completion|version)$/;

describe('the help of aeron', () => {
  it('lists the common commands first, and as `aeron help` each command once', async (context) => {
    const shell = new Shell(context);
    for (const line of ['', 'help', '-?']) {
      const listed = (await shell.lines(line)).flatMap((text) => /^ {2}([\w-]+)/.exec(text)?.[1] ?? []);
      assert.equal(listed.slice(0, 10).join(' '), 'new dev call target deploy rollback members history backup restore');
      const expected = line === 'help' ? COMMANDS.map(({ names }) => names[0]) : listed.slice(0, 10);
      assert.deepEqual(listed.sort(), expected.sort());
    }
  });

  for (const {
    names: [name],
    flags,
    words,
    details,
    example,
  } of COMMANDS) {
    it(`has the arguments of ${name}, details with pages that exist, and an example that fits`, async (context) => {
      const lines = await new Shell(context).lines(`help ${name}`);
      const expected = Object.entries(FLAGS).find(([names]) => names.split(' ').includes(name))?.[1] ?? '';
      assert.equal(
        (lines[0]!.match(/(?<=\[--)[\w-]+/g) ?? []).join(' '),
        expected + (WITH_TARGET.test(name) ? ' target' : ''),
      );
      assert(lines[0]!.endsWith(words));
      assert.equal(lines.at(-2), `example: aeron ${example}`);
      assert.equal(parseArguments(example.split(' '), flags).words[0], name);
      assert(WITHOUT_DETAILS.test(name) || lines.join(' ').includes(details!));
      for (const page of lines.join(' ').match(/docs\/\S+\.md/g) ?? []) {
        assert(fs.existsSync(join(ROOT, page)), page);
      }
    });
  }

  it('has special exit codes, and the commands of tools', async (context) => {
    const shell = new Shell(context);
    for (const [name, text] of Object.entries({
      doctor: /1: there are problems/,
      'what-if': /2: something would/,
      'verify-determinism': /1: it does not/,
      'recording-replicator': /255: /,
      'archive-tool': /count-entries.*exit code: .*255: /,
      'cluster-tool': /snapshot.*exit code: .*255: /,
      'driver-tool': /terminate: request/,
    })) {
      assert.match((await shell.lines(`${name} help`)).join(), text);
    }
  });

  it('is wrapped in its columns to the width of the terminal', async (context) => {
    new Shell(context).out.columns = 50;
    const flags = { a: toggle(`${'a'.repeat(38)} b c`), long: toggle(`${'d'.repeat(39)} e`) };
    assert.deepEqual(
      (await helpOf({ ...COMMANDS[0]!, names: ['x'], words: '<y>', summary: 'does x', example: 'x 1', flags })).split(
        '\n\n',
      ),
      [
        'usage: aeron x [--a] [--long] <y>',
        'does x',
        `  --a     ${'a'.repeat(38)} b\n          c\n  --long  ${'d'.repeat(39)}\n          e`,
        'example: aeron x 1\nexit code: 0: done; 1: an error, which is on the standard error',
      ],
    );
  });

  it('is the source of the completion for each shell', async (context) => {
    const shell = new Shell(context);
    for (const [name, pattern] of Object.entries({
      bash: /driver-tool:\*\) words='--json --watch pid terminate'/,
      zsh: /'media-driver:a media driver'/,
      fish: /from metrics' -a '--listen --target'/,
    })) {
      const script = (await shell.lines(`completion ${name}`)).join('\n');
      assert.match(script, pattern);
      assert.doesNotMatch(script, /undefined|-a ''/);
    }
  });
});

describe('a command line', () => {
  it('consists of properties, flags and words, in any order', () => {
    assert.deepEqual(
      parseArguments('a -Dx=1=2 --to --json -D y= -51 --json -'.split(' '), { json: toggle(''), to: text('') }),
      {
        properties: new Map(Object.entries({ x: '1=2', y: '' })),
        flags: { to: '--json', json: true },
        words: ['a', '-51', '-'],
      },
    );
    assert.throws(() => parseArguments(['--json=no'], { json: toggle('') }), /--json takes no value/);
    assert.throws(() => parseArguments(['-x']), /there is no flag '-x'/);
  });

  it('has an address to listen on with or without a host', () => {
    const parseListenAddress = (given: string) => address('').parse(given, '--listen');
    assert.deepEqual(['65535', '[::1]:0', 'a:80'].map(parseListenAddress), [
      { host: 'localhost', port: 65_535 },
      { host: '::1', port: 0 },
      { host: 'a', port: 80 },
    ]);
    for (const text of ['65536', 'a']) {
      assert.throws(() => parseListenAddress(text), /--listen needs a port/);
    }
  });

  it('means by a time without a day the last one that has come', () => {
    const at = (day: number, ms: number) => ({ timeMs: new Date(2026, 0, day, 14, 3, 0, ms).getTime() });
    assert.deepEqual(
      ['14:03', '14:03:00.999', 'today 14:03:00.5'].map((text) => parseMoment('--at', text, at(20, 0).timeMs)),
      [at(20, 0), at(19, 999), at(20, 500)],
    );
  });

  it('has times as logs and other tools print them, and guesses none', () => {
    const parsed = (given: string) => parseMoment('--until', given, new Date(2026, 0, 20).getTime());
    assert.deepEqual(parsed('Dec 27 20:29'), { timeMs: new Date(2025, 11, 27, 20, 29).getTime() });
    assert.deepEqual(parsed('Jan  5 08:00:01'), { timeMs: new Date(2026, 0, 5, 8, 0, 1).getTime() });
    for (const given of [
      '2026-01-05 08:00:00 UTC',
      '2026-01-05T09:00:00+0100',
      '2026-01-05 09:00:00.000123+01',
      'Mon, 05 Jan 2026 08:00:00 GMT',
      'Mon Jan  5 08:00:00 UTC 2026',
      'Mon 2026-01-05 08:00:00 UTC',
      '2026-01-05t08:00:00z',
      '2026/1/5 3:00 AM EST',
      '2026-01-05 09:00 GMT+0100',
      '05-jan-2026 09:00 +0100',
    ]) {
      assert.deepEqual(parsed(given), { timeMs: Date.UTC(2026, 0, 5, 8) }, given);
    }
    for (const given of ['Dec 27', 'Feb 30 10:00', '2026-02-31T10:00Z', '1/2/2026', 'call 2026', '99999999d 1']) {
      assert.throws(() => parsed(given), /is not a moment/, given);
    }
  });

  it('reads a date as midnight UTC for a restore, and as local midnight for history', async (context) => {
    const { TZ } = process.env;
    context.after(() => (TZ === undefined ? delete process.env['TZ'] : Object.assign(process.env, { TZ })));
    process.env['TZ'] = 'Asia/Tokyo';
    const flagsOf = (name: string, ...args: string[]) =>
      parseArguments(args, COMMANDS.find(({ names }) => names.includes(name))!.flags).flags;
    const local = { timeMs: Date.UTC(2026, 0, 30, 15) };
    assert.deepEqual(flagsOf('restore', '--until', '2026-01-31'), { until: { timeMs: Date.UTC(2026, 0, 31) } });
    assert.deepEqual(flagsOf('restore', '--until', '2026-01-31 00:00'), { until: local });
    assert.deepEqual(flagsOf('state', '--at', '2026-01-31'), { at: local });
    const shell = new Shell(context);
    for (const line of [
      'state ~ a b --at',
      'history ~ a b --to',
      'what-if ~ --from',
      'rollout --from',
      'export --dir ~ --at',
    ]) {
      await shell.refuses(
        `${line} 2026-01-31`,
        /^--\w+ is 2026-01-30T15:00:00.000Z \(2026-01-31 00:00:00 local time\)\.\n/,
      );
      await shell.refuses(`${line} 1024`, /^aeron /);
    }
  });

  it('asks for the version by a command or a flag', async (context) => {
    const shell = new Shell(context);
    const { version } = JSON.parse(fs.readFileSync(join(ROOT, 'package.json'), 'utf8'));
    for (const line of ['version', 'sbe --version']) {
      assert.deepEqual(await shell.lines(line), [`aeron-ts ${version}`]);
    }
  });

  for (const [reason, ...lines] of [
    [/there is no command 'bakup'; did you mean/, 'bakup'],
    [/`aeron help` lists the commands/, 'qqqqqqqqq'],
    [/-D needs name=value/, 'version -D=1', 'version -Dx', 'version -D'],
    [/did you mean '-Daeron.dir=a'/, 'version --aeron.dir=a'],
    [/needs --to <folder>/, 'backup --to'],
    [/needs the name of one shell/, 'completion', 'completion bash zsh', 'completion constructor'],
    [/needs one <folder>/, 'new', 'new ~/A b'],
    [/cannot be the name of a package/, 'new ~/Shop', 'new ~/typescript'],
    [/needs <schema.xml> and <folder>/, 'sbe', 'sbe ~/a', 'sbe ~/a ~/b c'],
    [/cannot read ~: it is not a file/, 'sbe ~ ~/b'],
    [/delay must be a number/, 'stat -Daeron.dir=~ delay=0', 'stat -Daeron.dir=~ delay=x'],
    [/type: Invalid regular expression/, 'stat -Daeron.dir=~ type=('],
    [
      /unknown argument 'types'/,
      ...['stat', 'loss-stat', 'driver-tool', 'driver-tool pid'].map((words) => `${words} types -Daeron.dir=~`),
    ],
    [/name the directory of the driver with -Daeron.dir=~/, 'error-stat ~'],
    [/Loss report does not exist/, 'loss-stat -Daeron.dir=~'],
    [/needs the path of one file/, 'log-inspector', 'log-inspector ~/a -1', 'segment-inspector ~/a 1 2'],
    [
      /go with `<directory> describe`/,
      'archive-tool --json',
      'cluster-tool ~ errors --json',
      'cluster-tool ~ describe x --json',
    ],
    [/no component has its files here/, 'top ~', 'archive-tool ~ describe --json', 'explain ~'],
    [
      /needs the members of the cluster/,
      'backup a:1',
      'backup --to ~',
      'backup a:1 b:1 --to ~',
      'standby a',
      'standby --dir ~',
      'rollout',
      'gateway',
    ],
    [/--file makes one backup/, 'backup a:1 b:1 --file ~/a', 'backup a:1 --file ~/a --keep 1'],
    [/~ exists, and is never overwritten/, 'backup a:1 --file ~'],
    [/needs a backup, and either/, 'restore --check', 'restore ~', 'restore ~ ~ --check', 'restore ~ --check --to ~'],
    [/needs the directories that have survived/, 'recover', 'recover ~ --confirm ~'],
    [/--address needs --service/, 'standby a --dir ~ --address d:1', 'standby a --dir ~ --service ~/a --address d:0'],
    [/takes no other flag/, 'rollout a:1 --check --timeout 1s'],
    [/--from needs --replay/, 'rollout a:1 --from 1h', 'rollout a:1 --replay ~'],
    [/needs the address of at least one member/, 'members'],
    [
      /must be like 'add 3 d:9000'/,
      ...['add 3', 'add x d:1', 'remove', 'lead 1 2', 'drop 1', 'steps'].map((words) => `members a:1 ${words}`),
    ],
    [/'d' must have a host and a port/, 'members a:1 add 3 d', 'members d'],
    [/the others need the cluster directory/, 'cluster-tool a:1 errors', 'cluster-tool a:1,b:1 snapshot 1'],
    [/--credentials ~\/a cannot be used: ENOENT/, 'members a:1 --credentials ~/a'],
    [/needs <dir>/, 'state', 'history', 'what-if'],
    [
      /does not know what to do with 'x'/,
      'state ~ a x',
      'history ~ a x',
      'what-if ~ a x',
      'history ~ x --call 1',
      'history ~ x --messages',
    ],
    [/has no meaning for/, 'history ~ --session 1', 'history ~ --call 1 --limit 1', 'history ~ --schema a --before 1'],
    [
      /'x' is not a whole number/,
      'state ~ --limit x',
      'state ~ --offset x',
      'history ~ --limit x',
      'what-if ~ a --limit x',
    ],
    [/'x' is not a moment/, 'state ~ --at x', 'history ~ --from x', 'what-if ~ a --to x'],
    [/--(user|name) has no value, and would take --dry-run/, 'call a --user --dry-run', 'deploy --name --dry-run'],
    [/--dry-run is not a flag after '--'/, 'call a -- --dry-run'],
    [/type --dry-run with two hyphens/, 'call a \u2014dry-run', 'rollback \u2013dry-run'],
    [/needs <other.ts>/, 'what-if ~'],
    [/needs --service <module.ts>/, 'verify-determinism ~'],
    [/needs <member-dir>/, 'verify-determinism --service a'],
  ] as const) {
    it(`such as '${lines[0]}' is refused with the reason`, async (context) => {
      const shell = new Shell(context);
      shell.replace(MediaDriver, { launchEmbedded: () => assert.fail('nothing is sent') });
      for (const line of lines) {
        await shell.refuses(line, reason);
      }
    });
  }

  it('whose --dry-run npm has taken for itself is refused, unlike one that runs during a dry run of npm', () => {
    const check = (command: string) => () =>
      checkNoDryRunWasMeant([], { npm_config_dry_run: 'true', npm_command: command });
    assert.throws(check('run-script'), /npm run <script> -- --dry-run/);
    assert.throws(check('run'), /npm has taken/);
    assert.doesNotThrow(check('publish'));
  });

  it('with an impossible path is refused in one line, with the path and advice', async (context) => {
    const shell = new Shell(context);
    shell.write('file');
    await shell.refuses('restore ~ --to ~/file', /^aeron restore: ENOTDIR.*~.file.*Correct the path.*\.\n$/);
    await shell.refuses(`restore ~/${'x'.repeat(300)} --check`, /^aeron restore: ENAMETOOLONG.*xxx.*\.\n$/);
  });

  it('ends quietly when the reader of its output has gone, but not after other errors', async (context) => {
    const shell = new Shell(context);
    let exits = 0;
    const exited = new Promise((resolve) => shell.replace(process, { exit: () => resolve(exits++) }));
    await shell.run('version');
    shell.out.emit('error', { code: 'EPIPE' });
    assert.throws(() => shell.out.emit('error', new Error('EIO')), /EIO/);
    await exited;
    assert.equal(exits, 1);
  });

  it('for flyweights creates their folder, and refuses a schema that is not in the encoding that it claims', async (context) => {
    const shell = new Shell(context);
    const latin1 = (declaration: string) =>
      shell.write('a.xml', Buffer.from(`${declaration}<!-- ä -->${schemaText('')}`, 'latin1'));
    latin1('<?xml version="1.0" encoding="windows-1252"?>');
    assert.deepEqual(await shell.lines('sbe ~/a.xml ~/b/c --ts-imports'), ['3 files written to ~/b/c']);
    assert.match(fs.readFileSync(`${shell.home}/b/c/mod.ts`, 'utf8'), /'\.\/types\.ts'/);
    latin1('');
    assert.match((await shell.run('sbe ~/a.xml ~/b/c')).join(), /^1,.*cannot read ~\/a\.xml: it is not UTF-8 text/s);
    fs.truncateSync(`${shell.home}/a.xml`, 16 * 1024 * 1024 + 1);
    await shell.refuses('sbe ~/a.xml ~/b/c', /it has more than 16777216 bytes/);
  });
});

describe('the terminal', () => {
  it('gets lines of 120 characters if its width is unknown, and of at least 40', (context) => {
    const { out } = new Shell(context);
    for (const [columns, width] of [
      [undefined, 120],
      [10, 40],
    ] as const) {
      out.columns = columns;
      assert.deepEqual(
        [width, width + 1].map((length) => wrapped('a '.padEnd(length, 'b')).length),
        [1, 2],
      );
    }
  });

  it('gets numbers aligned to the right, and words to the left', () => {
    assert.deepEqual(
      aligned([
        ['N', 'WORD', 'END'],
        ['-100', 'a', 'x'],
        ['', '5', ''],
      ]),
      ['   N  WORD  END', '-100  a     x', '      5'],
    );
  });

  it('is redrawn with as much as fits, and changed lines in bold', (context) => {
    const out = Object.assign(new Shell(context).out, { isTTY: true, columns: 3, rows: 4 });
    assert.deepEqual(redraw('same\nchanged\nnew\nbelow\n', ['same', 'other']), ['same', 'changed', 'new', 'below']);
    assert.equal(out.text, '\x1b[Hsam\x1b[K\n\x1b[1mcha\x1b[22m\x1b[K\nnew\x1b[K\n\x1b[J');
  });

  it('shows a status until the next output, and a pipe does not', (context) => {
    const { out, err } = new Shell(context);
    showStatus('unseen');
    print('a');
    Object.assign(err, { isTTY: true, columns: 4 });
    showStatus('first');
    print('b');
    print('c');
    showStatus('second');
    printError('d');
    assert.deepEqual([out.text, err.text], ['abc', 'fir\x1b[K\r\x1b[Ksec\x1b[K\r\x1b[Kd\n']);
  });

  it('loses a progress bar once, when the work is done or abandoned', (context) => {
    const err = Object.assign(new Shell(context).err, { isTTY: true, rows: 3 });
    const bar = new ProgressBar();
    for (const end of [() => bar.show({ done: 2, total: 2 }), () => bar[Symbol.dispose]()]) {
      bar.clear();
      bar.show({ done: 1, total: 2 }, ['no', 'room']);
      end();
      assert.equal(err.take(), `\x1b[J\x1b[?7l[${'#'.repeat(15)}${'-'.repeat(15)}] 50% of 1 MiB\x1b[?7h\r\x1b[J`);
    }
  });

  it('is read line by line, up to its end', (context) => {
    const shell = new Shell(context);
    shell.write('input', 'jä\n\nn');
    const input = fs.openSync(`${shell.home}/input`, 'r');
    const lines = Array.from({ length: 4 }, () => readLine(input));
    fs.closeSync(input);
    assert.deepEqual([...lines, readLine(input)], ['jä', '', 'n', undefined, undefined]);
  });
});

describe('a call in the history', () => {
  const TIME = '2026-01-31 14:03:20.005';
  const call = (name: string, given: object = {}) =>
    ({ ...madeUpCall(name), timeMs: new Date(TIME).getTime(), ...given }) as Call;

  it('is printed with its caller, its answer and its changes', () => {
    assert.equal(callText(call('a', { caller: { clientId: 4 } })), `${TIME}  1000.0  client 4  a(a)`);
    const answers = [
      { kind: 'result', value: { type: 'undefined' } },
      { kind: 'result', value: { text: '5' } },
      { kind: 'failure', code: 'X', message: 'y' },
    ];
    assert.deepEqual(
      answers.map((answer) => answerText(call('a', { answer }).answer)),
      ['done', 'returned 5', 'failed with X: y'],
    );
    assert.deepEqual(changeLines(call('a', { moreChanges: 1 })), ['a: a -> a', 'and 1 more changes']);
  });

  it('is compared with what another version would run in its place', () => {
    const was = [`${TIME}  1000.0  a as a  a(a)`, '    was:       rejected with a a', '               a: a -> a'];
    assert.deepEqual(differenceLines({ was: call('a'), wouldBe: call('b', { changes: [] }) }), [
      ...was,
      '    would be:  b(b) rejected with b b',
    ]);
    assert.deepEqual(differenceLines({ was: call('a'), wouldBe: undefined }), [...was, '    would be:  not run']);
  });
});
