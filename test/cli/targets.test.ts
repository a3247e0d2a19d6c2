import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import * as fc from 'fast-check';
import { ROOT } from '../../scripts/run.ts';
import type { CommandLine } from '../../src/cli/arguments.ts';
import { COMMANDS } from '../../src/cli/commands.ts';
import { setJsonValue } from '../../src/cli/targets/edit-json.ts';
import { localMembers, memberDirectory } from '../../src/cli/targets/local-members.ts';
import { parseTarget } from '../../src/cli/targets/target.ts';
import { MediaDriver } from '../../src/launch/internal.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { FakeS3, WITHOUT_ROLES } from '../operations/store/fake-s3.ts';
import { Shell } from './shell.ts';

/** Member 1 is on this machine. Nothing is sent to any of them. */
const MEMBERS = '192.0.2.201:9000,127.0.0.1:9000';
const ANNOUNCED = 'Cluster: production (192.0.2.201:9000, 127.0.0.1:9000)\n';
const KEY = '~/credentials/operator.key';
const PRODUCTION = {
  members: MEMBERS.split(','),
  credentials: 'credentials/operator.key',
  backup: 'backups',
  origin: 'https://shop.example.com',
};

/** A shell in a subfolder of a project. */
class ProjectShell extends Shell {
  constructor(context: TestContext, targets: unknown = { production: PRODUCTION }) {
    super(context);
    this.record(targets);
    for (const path of ['credentials/operator.key', 'src/shop.ts', 'data/shop-0/x', 'data/shop-1/x']) {
      this.write(path);
    }
    this.enter('src');
    this.replace(process, { env: { ...WITHOUT_ROLES } });
    this.replace(MediaDriver, { launchEmbedded: () => assert.fail('nothing is sent') });
  }

  get manifest(): string {
    return readFileSync(join(this.home, 'package.json'), 'utf8');
  }

  record(targets: unknown): void {
    this.write('package.json', JSON.stringify({ aeron: { targets } }));
  }

  announceDev(): void {
    this.write('.aeron/cluster-of-1/shop-0/x');
    const address = { members: ['127.0.0.1:7000'], credentials: '/dev.key', pid: process.pid };
    this.write('.aeron/running.json', JSON.stringify(address));
  }

  /** Returns the arguments and the key that a command receives, and what was printed before it started. */
  async resolve(line: string): Promise<[args: string, key: string | undefined, err: string]> {
    const command = COMMANDS.find(({ names }) => names[0] === line.split(' ')[0])!;
    const { run } = command;
    this.replace(command, {
      run: ({ words, flags: { target: _, credentials, ...flags }, target }: CommandLine<Record<string, unknown>>) => {
        const given = Object.entries(flags).flatMap(([name, value]) => (value ? `--${name} ${value}` : []));
        const key = credentials ?? target?.credentials;
        console.log(JSON.stringify({ args: [...words, ...given].join(' '), key, err: this.err.take() }));
        return 0;
      },
    });
    const [code, out, error] = await this.run(line);
    this.replace(command, { run });
    assert.equal(code, 0, error);
    const { args, key, err } = JSON.parse(out);
    return [args, key, err];
  }
}

describe('a target', () => {
  it('is accepted by every command that takes a key', () => {
    const without = COMMANDS.filter(({ flags = {} }) => 'credentials' in flags && !('target' in flags));
    assert.deepEqual(
      without.map(({ names }) => names[0]),
      ['target'],
    );
  });

  it('completes a command line, and is named before the command starts', async (context) => {
    const shell = new ProjectShell(context);
    for (const [line, args] of Object.entries({
      'deploy shop.ts': `${MEMBERS} shop.ts`,
      rollback: MEMBERS,
      'members add 2 d:9000': `${MEMBERS} add 2 d:9000`,
      'effects abandon a:1': `${MEMBERS} abandon a:1`,
      'skip 8352.0': `${MEMBERS} 8352.0`,
      'skip 127.0.0.1:9000 8352.0': '127.0.0.1:9000 8352.0',
      'cluster-tool shutdown': `${MEMBERS} shutdown`,
      'cluster-tool errors': '~/data/shop-1/cluster errors',
      'import orders a.csv': `orders a.csv --members ${MEMBERS}`,
      'call total': `total --members ${MEMBERS}`,
      backup: `${MEMBERS} --to ~/backups`,
      'backup --to other': `${MEMBERS} --to other`,
      'backup --file a.tgz': `${MEMBERS} --file a.tgz`,
      restore: '~/backups',
      'restore other': 'other',
      'history files.get("a/b")': '~/data/shop-1 files.get("a/b")',
      'what-if build/a.js': '~/data/shop-1 build/a.js',
    })) {
      process.env['AERON_TARGET'] = 'other';
      assert.deepEqual(await shell.resolve(`${line} --target production`), [args, KEY, ANNOUNCED]);
      process.env['AERON_TARGET'] = 'production';
      assert.deepEqual(await shell.resolve(line), [args, KEY, ANNOUNCED]);
    }
    assert.deepEqual(await shell.resolve('top --target production'), ['~/data/shop-1', KEY, ANNOUNCED]);
  });

  it('is named, but supplies nothing, if only its members are listed', async (context) => {
    const resolved = await new ProjectShell(context).resolve('rollback 127.0.0.1:9000 --credentials my.key');
    assert.deepEqual(resolved, ['127.0.0.1:9000', 'my.key', ANNOUNCED]);
  });

  it('does not change a complete command line, even if package.json is broken', async (context) => {
    const shell = new ProjectShell(context);
    shell.announceDev();
    shell.write('src/node0/x');
    process.env['AERON_TARGET'] = 'production';
    for (const manifest of [shell.manifest, '{']) {
      shell.write('package.json', manifest);
      for (const line of [
        'rollback a:1',
        'backup a:1',
        'call total --members a:1',
        'export orders a.csv --dir a',
        'restore a --to b',
        'state node0',
        'state data/typo',
        'cluster-tool snapshot describe',
        'cluster-tool a:1 abort',
        'top',
      ]) {
        assert.deepEqual(await shell.resolve(line), [line.replace(/^\S+ ?/, ''), undefined, '']);
      }
    }
  });

  it('is never chosen implicitly, unlike the dev cluster', async (context) => {
    const shell = new ProjectShell(context);
    for (const line of ['deploy', 'cluster-tool abort', 'call total', 'history']) {
      await shell.refuses(line, /`aeron dev` is not running .* with --target production or/);
    }
    await shell.refuses('deploy --target dev', /--target is dev, but `aeron dev` is not running/);
    shell.announceDev();
    const dev = ['/dev.key', 'Cluster: dev (127.0.0.1:7000)\n'];
    assert.deepEqual(await shell.resolve('rollback'), ['127.0.0.1:7000', ...dev]);
    assert.deepEqual(await shell.resolve('state orders'), ['~/.aeron/cluster-of-1/shop-0 orders', ...dev]);
    assert.deepEqual(await shell.resolve('restore a'), ['a', undefined, '']);
    await shell.refuses('rollback production', /'production' is a target; write --target production/);
    await shell.refuses('rollback --target=', /has no target ''/);
    await shell.refuses('rollout --replace false', /`aeron dev` restarts its own members/);
    Object.assign(process.env, { AERON_TARGET: 'production', AERON_CREDENTIALS: 'ci.key' });
    assert.deepEqual(await shell.resolve('rollback --target dev'), ['127.0.0.1:7000', ...dev]);
  });

  it("yields to other keys, and keeps the operator's key from a gateway", async (context) => {
    const shell = new ProjectShell(context);
    const keyOf = async (line: string): Promise<unknown> => (await shell.resolve(`${line} --target production`))[1];
    await shell.refuses('gateway --target production', /gateway.key for target 'production' is missing/);
    for (const key of ['credentials/client.key', 'credentials/gateway.key']) {
      shell.write(key);
      const expected = [`${MEMBERS} --origins ${PRODUCTION.origin}`, `~/${key}`, ANNOUNCED];
      assert.deepEqual(await shell.resolve('gateway --target production'), expected);
    }
    assert.equal(await keyOf('releases --credentials my.key'), 'my.key');
    process.env['AERON_CREDENTIALS'] = 'ci.key';
    assert.equal(await keyOf('releases'), undefined);
  });

  it('reaches its own store with the variables of its deployed backup', async (context) => {
    await using s3 = await FakeS3.start();
    const shell = new ProjectShell(context);
    await shell.lines(`target add production --backup ${s3.url}/shop`);
    const lines = Object.entries(s3.env).map(([name, value]) => `${name}=${value}\r\n`);
    shell.write('credentials/env/production/backup.env', lines.join(''));
    await shell.refuses(`restore ${s3.url}/other --target production --check`, /AWS_ACCESS_KEY_ID is not set/);
    await shell.refuses('restore --target production --check', /there is no backup in s3:/);
  });

  it("may list its members in upstream's format", async (context) => {
    const shell = new ProjectShell(context);
    const members = '3,a:10,a:20,a:30,a:40,a:50';
    await shell.lines(`target add java ${members}`);
    assert.equal((await shell.resolve('members --target java'))[0], members);
    assert.equal((await shell.resolve('gateway --target java'))[0], 'a:10');
  });

  it('is refused with the reason if it is misspelled or malformed', async (context) => {
    const shell = new ProjectShell(context);
    await shell.refuses('members --target prodution', /has no target 'prodution' .*did you mean 'production'/);
    await shell.refuses('members --target constructor', /it has production/);
    await shell.refuses('cluster-tool snapshto --target production', /did you mean 'snapshot'/);
    const members = ['a:9000'];
    for (const [bad, reason] of [
      [null, /it must be an object/],
      [{}, /"members" is missing/],
      [{ members: 'a:9000' }, /"members" is "a:9000", but must be a list/],
      [{ members: ['a'] }, /'a' must have a host and a port/],
      [{ members, credential: 'a' }, /did you mean 'credentials'/],
      [{ members, credentials: '{"secret":1}' }, /^(?!.*secret).*must be the path of a file/],
      [{ members, backup: 5 }, /"backup" must be a non-empty string/],
      [{ members, backup: 'gs://a' }, /s3:\/\//],
      [{ members, origin: 'shop.example.com' }, /must be a URL without a path/],
    ] as const) {
      shell.record({ bad, good: { members } });
      await shell.refuses('members --target bad', reason);
      assert.match((await shell.run('target')).join(), /^1,NAME.*\ngood .*\n,.*'bad' in ~\/package.json is invalid/);
    }
    shell.record([]);
    await shell.refuses('target', /"aeron.targets" must be an object/);
  });

  it('says why it has no files for a command', async (context) => {
    const shell = new ProjectShell(context, {
      far: { members: ['192.0.2.201:9000'] },
      here: { members: ['127.0.0.1:9000', '[::1]:9000'] },
    });
    await shell.refuses(
      'what-if a.js --target far',
      /no member of target 'far' is on this machine.*aeron backup --target far/,
    );
    await shell.refuses('restore --target far', /has no backup location/);
    await shell.refuses('cluster-tool errors --target here', /name one of ~\/data\/shop-0\/cluster, /);
    await shell.refuses('cluster-tool ~/data abort --target here', /either --target or a directory/);
    shell.write('data/bank-0/x');
    await shell.refuses('state --target here', /several services \(bank-0, shop-0, shop-1\)/);
    rmSync(join(shell.home, 'data'), { recursive: true });
    await shell.refuses('top --target here', /aeron target add here --data <directory>/);
    shell.write('var/shop-1/x');
    await shell.run('target add here --data ../var');
    assert.equal((await shell.resolve('state --target here'))[0], '~/var/shop-1');
  });

  it('is read over the network if this machine has none of its files', async (context) => {
    const far = { members: ['192.0.2.201:9000'], credentials: 'credentials/operator.key' };
    const shell = new ProjectShell(context, { far, here: { members: ['127.0.0.1:9000'], data: 'none' } });
    for (const line of ['state seats.byOwner', 'history', 'console']) {
      const words = line.split(' ').slice(1);
      assert.deepEqual((await shell.resolve(`${line} --target far`)).slice(0, 2), [
        [...words, '--members 192.0.2.201:9000'].join(' '),
        KEY,
      ]);
      assert.match((await shell.resolve(`${line} --target here`))[0], /--members 127.0.0.1:9000$/);
      await shell.refuses(`${line} ~/data --members 127.0.0.1:9000`, /either --members or a directory/);
    }
    await shell.refuses('state seats.get( --target far', /the path cannot be read/);
  });

  it('finds the members of a machine by its addresses', async () => {
    const target = parseTarget('/app', 'a', { members: ['10.0.0.1:9000', '10.0.0.2:9000', '10.0.0.2:9010'] });
    const { platform } = new SimulatedWorld({ seed: 1 }).host('b', { addresses: ['10.0.0.2'] }).process('aeron');
    const local = await localMembers(target, undefined, platform);
    assert.deepEqual(
      local.map(({ id }) => memberDirectory(target, 'shop', id)),
      ['/app/data/shop-1', '/app/data/shop-2'],
    );
  });
});

describe('aeron target add', () => {
  it('records what the manual shows, and creates the backup keys once', async (context) => {
    const shell = new ProjectShell(context, {});
    const page = readFileSync(join(ROOT, 'docs/operate/targets.md'), 'utf8');
    await shell.lines(/npx aeron (target add .*)/.exec(page)![1]!);
    assert.match((await shell.lines('target add production --backup s3://backups/shop')).join(), /restore\.key/);
    assert(readdirSync(join(shell.home, 'credentials/backup')).includes('upload.key'));
    assert.deepEqual(await shell.lines('target add production --origin https://Shop.example.com/'), [
      "Updated target 'production' (a:9000, b:9000, c:9000) in ../package.json. Use it with --target production.",
    ]);
    assert.deepEqual(JSON.parse(shell.manifest), JSON.parse(/```json\n(.*?)```/s.exec(page)![1]!));
    assert.deepEqual(await shell.lines('target'), [
      'NAME        MEMBERS               KEY                       BACKUP             ORIGIN',
      'production  a:9000,b:9000,c:9000  credentials/operator.key  s3://backups/shop  https://shop.example.com',
    ]);
  });

  it('creates no backup keys if those of another target are only missing here', async (context) => {
    const shell = new ProjectShell(context, { production: { ...PRODUCTION, backup: 's3://backups/shop' } });
    assert.match((await shell.run('target add test a:9000 --backup s3://backups/test'))[2], /has no keys. Copy them/);
    assert.deepEqual(readdirSync(join(shell.home, 'credentials')), ['operator.key']);
  });

  it('deploys a backup for every spelling of a store that it accepts', async (context) => {
    const shell = new ProjectShell(context);
    shell.write('package.json', JSON.stringify({ aeron: { processes: { member: { command: 'node a.js' } } } }));
    assert.match((await shell.lines('target add a a:9000 --backup S3://backups/a')).join(), /: member, backup\./);
  });

  it('writes nothing if an argument is wrong', async (context) => {
    const shell = new ProjectShell(context);
    const before = shell.manifest;
    for (const [args, reason] of Object.entries({
      'a:9000': /with a name and the members/,
      'test a:9000 b:9000': /with a name and the members/,
      test: /needs its members/,
      'dev a:9000': /reserved/,
      '__proto__ a:9000': /must be letters and digits/,
      'test a:9000,a:9001': /share ports/,
      'production --origin https://a/b': /without a path/,
      'production --backup s3:/bucket': /s3:\/\//,
    })) {
      await shell.refuses(`target add ${args}`, reason);
    }
    assert.equal(shell.manifest, before);
  });

  it('keeps the formatting of package.json', async (context) => {
    const shell = new ProjectShell(context);
    const head = '\ufeff{\r\n\t"files": [ "}\\"", 1.0 ],\r\n\r\n\t"aeron" : {\r\n\t\t"service": "\\u0061"';
    const tail = '\r\n\t},\r\n\t"2": 1\r\n}';
    shell.write('package.json', head + tail);
    await shell.lines('target add a a:9000');
    assert(shell.manifest.startsWith(`${head},\r\n\t\t"targets": {\r\n\t\t\t"a": {\r\n`), shell.manifest);
    assert(shell.manifest.endsWith(`\r\n\t\t}${tail}`));
  });

  it('edits any JSON as npm would format it', async () => {
    const objects = fc.dictionary(fc.constantFrom('a', 'b', '}', '"'), fc.jsonValue());
    const property = fc.property(
      objects,
      objects,
      fc.jsonValue(),
      fc.constantFrom(' ', '  ', '\t'),
      (outer, a, b, indent) => {
        const textOf = (inner: object): string => JSON.stringify({ ...outer, a: inner }, undefined, indent);
        assert.equal(setJsonValue(textOf(a), ['a', 'b'], b), textOf({ ...a, b }));
      },
    );
    await fc.assert(property, { seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
  });
});
