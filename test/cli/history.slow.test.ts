import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { exactTime, parseMoment } from '../../src/cli/moments.ts';
import { jsonLine } from '../../src/cli/output/history-output.ts';
import { ProgressBar } from '../../src/cli/output/progress-bar.ts';
import { showValue } from '../../src/kit/history/show-value.ts';
import { Values } from '../../src/kit/history/values.ts';
import { temporaryDirectory } from '../kit/history/served.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { consoleBlocks } from '../samples/console-blocks.ts';

const PAGE = readFileSync(join(ROOT, 'docs/operate/history.md'), 'utf8');
const ID = /\b\d+\.\d\b/g;

describe('docs/operate/history.md', () => {
  const place = new Place();
  after(() => place.clear());
  const cwd = temporaryDirectory(place);
  for (const folder of ['build', 'samples']) {
    symlinkSync(join(ROOT, folder), join(cwd, folder));
  }
  const run = (command: string) => {
    const script = command
      .replace(/^npx aeron/, 'node build/dist/aeron.js')
      .replace(/^node/, `exec '${process.execPath}'`);
    return spawnSync('sh', ['-c', script], { cwd, encoding: 'utf8', timeout: 120_000 });
  };

  it('tells a story whose commands print what it says, except for times and positions', () => {
    const general = (text: string) =>
      text
        .replace(/\d{4}-\d\d-\d\d [\d:]{8}\.\d{3}/g, 'TIME')
        .replace(/^(--\w+ is) \S+Z.*/gm, '$1 INSTANT')
        .replace(ID, 'ID')
        .replace(/position \d+/g, 'position')
        .replace(/in \/.*\/samples\//g, 'in samples/');
    /** The real ids of the calls, by those of the page. */
    const ids = new Map<string, string>();
    const blocks = consoleBlocks(PAGE);
    assert.equal(blocks.length, 5);
    for (const { command, output } of blocks) {
      const address = command!.includes('day-main') ? ` data localhost:${ownPorts()}` : '';
      const { stdout, stderr, status } = run(command!.replace(ID, (id) => ids.get(id)!) + address);
      const expected = `${output.join('\n')}\n`;
      // A member may warn of a busy machine.
      assert.equal(general((address === '' ? stderr : '') + stdout), general(expected), stderr);
      assert.equal(status, command!.includes('what-if') ? 2 : 0);
      expected.match(ID)?.forEach((id, index) => void ids.set(id, stdout.match(ID)![index]!));
    }
    const [, handler] = /```ts\n(.*?)```/s.exec(PAGE)!;
    assert(readFileSync(join(ROOT, 'samples/coins/coins.ts'), 'utf8').replace(/^ +/gm, '').includes(handler!));
  });

  it('has the fields of what the commands print with --json', () => {
    const printed = (command: string) => JSON.parse(run(`npx aeron ${command} --json`).stdout);
    const assertDocumented = (row: string, value: object) => {
      const line = PAGE.split('\n').find((each) => each.startsWith(`| ${row} |`))!;
      assert.deepEqual(
        Object.keys(value).filter((field) => !line.includes(`\`${field}\``)),
        [],
      );
    };
    const state = printed('state data/coins-0');
    assert.deepEqual(state.value, {
      accounts: {
        $map: [
          ['ada', 37],
          ['bob', 43],
        ],
      },
    });
    assertDocumented('`state`', state);
    assert.deepEqual(printed('state data/coins-0 accounts --search BO').children, [
      { key: '"bob"', path: 'accounts.get("bob")', value: 43 },
    ]);
    const call = printed('history data/coins-0 --limit 1');
    assert.deepEqual(
      [call.input, call.changes[0]],
      [
        { from: 'ada', to: 'bob', amount: 8 },
        { path: 'accounts.get("ada")', before: 45, after: 37 },
      ],
    );
    assertDocumented('a call', call);
    assert.deepEqual(printed(`history data/coins-0 --call ${call.id}`), call);
    const same = printed('what-if data/coins-0 samples/coins/coins.ts');
    assert.deepEqual([same.callCount, same.differentCallCount, same.values], [5, 0, []]);
    assertDocumented('`what-if`', same);
    assertDocumented('a message', printed('history data/coins-0 --messages --limit 1'));
  });

  it('shows nothing of a damaged entry, except in the segment inspector', () => {
    cpSync(join(cwd, 'data/coins-0'), join(cwd, 'damaged'), { recursive: true });
    const inspect = 'npx aeron segment-inspector damaged/archive/0-0.rec';
    assert.equal(run(inspect).stderr, '');
    const path = join(cwd, 'damaged/archive/0-0.rec');
    const bytes = readFileSync(path);
    bytes[bytes.lastIndexOf('bob')]! ^= 1;
    writeFileSync(path, bytes);
    const message = /0-0\.rec is not what was recorded \(positions 0 to \d+\); use the directory of another member/;
    for (const command of [
      'history damaged',
      'history damaged --messages',
      'state damaged --at 1000',
      'what-if damaged samples/coins/coins.ts',
    ]) {
      const { status, stdout, stderr } = run(`npx aeron ${command}`);
      assert.deepEqual([status, stdout], [1, ''], command);
      assert.match(stderr, message);
    }
    // The member took a snapshot when it stopped, so its last state needs no log.
    assert.match(run('npx aeron state damaged').stdout, /"ada" => 37, "bob" => 43/);
    const { status, stdout, stderr } = run(inspect);
    assert.deepEqual([status, /636f62/i.test(stdout)], [0, true]);
    assert.match(stderr, message);
  });

  it('is followed by errors in words when the input is wrong', () => {
    for (const [command, message] of [
      ["state data/coins-0 'accounts.clear()'", /the path cannot be read at \.clear\(\): it is not code/],
      [
        'state data/coins-0 accounts.eve',
        /accounts\.get\("eve"\) does not exist at .*: accounts is Map \{ "ada" => 37/,
      ],
      ['history data/coins-0 --from noon', /--from 'noon' is not a moment/],
      ['history data/coins-0 --session 1', /--session has no meaning/],
      ['what-if data/coins-0 nothing.js', /nothing\.js cannot be loaded: there is no such file/],
      ['history data', /there is no archive\.catalog in/],
    ] as const) {
      const { status, stdout, stderr } = run(`npx aeron ${command}`);
      assert.deepEqual([status, stdout], [1, '']);
      assert.match(stderr, message);
      assert.doesNotMatch(stderr, /^ +at /m);
    }
  });
});

describe('A moment on the command line', () => {
  const nowMs = new Date(2026, 2, 1, 12, 0).getTime();
  const parsed = (text: string) => {
    const when = parseMoment('--at', text, nowMs);
    return 'timeMs' in when ? exactTime(when.timeMs) : when.position;
  };

  it('is a local time, a time ago, a position or a call', () => {
    for (const [text, expected] of [
      ['9:05', '2026-03-01 09:05:00.000'],
      ['14:03:20.5', '2026-02-28 14:03:20.500'],
      ['today', '2026-03-01 00:00:00.000'],
      ['yesterday 11:00', '2026-02-28 11:00:00.000'],
      ['2026-01-31 14:03:20.025', '2026-01-31 14:03:20.025'],
      ['2h ago', '2026-03-01 10:00:00.000'],
      ['1970-01-02T00:00Z', exactTime(86_400_000)],
      ['4096', 4096],
      ['4096.3', 4096],
    ] as const) {
      assert.equal(parsed(text), expected);
    }
    for (const text of ['', '25:00', '2026-02-30', 'today14:03', '-5', '1e9']) {
      assert.throws(() => parsed(text), /is not a moment/, text);
    }
  });
});

describe('The output of a history', () => {
  it('has values as JSON, without what is hidden or what a terminal obeys, and as text when they are too large', () => {
    const shown = (value: unknown) => showValue(new Values([{ hidden: ['pin'] }], true), value, 1);
    const value = shown(
      new Map<unknown, unknown>([
        ['pin', 1],
        [{ pin: 2 }, '\x1b\x9b\u202e'],
      ]),
    );
    assert.equal(
      jsonLine({ value }),
      String.raw`{"value":{"$map":[["pin","(hidden)"],[{"pin":"(hidden)"},"\u001b\u009b\u202e"]]}}`,
    );
    assert.equal(jsonLine({ value: shown([Array(200).fill({ pin: 1 })]) }), '{"value":{"$text":"[…]"}}');
  });

  it('has a progress bar only on a terminal, with as many lines above it as fit', () => {
    const written = (isTTY: boolean) => {
      let text = '';
      const write = (part: string) => {
        text += part;
        return true;
      };
      using bar = new ProgressBar({ isTTY, rows: 6, write });
      bar.show({ done: 2 ** 20, total: 2 ** 21 }, ['a', 'b', 'c']);
      bar.clear();
      return text.replaceAll('\x1b', '^');
    };
    assert.equal(written(false), '');
    assert.equal(written(true), `^[J^[?7la\nb\n[${'#'.repeat(15)}${'-'.repeat(15)}] 50% of 2 MiB^[?7h\r^[2A^[J`);
  });
});
