import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../../scripts/run.ts';
import { exactTime } from '../../src/cli/moments.ts';
import { historyOf } from '../../src/kit/history/mod.ts';
import { connect, type ServiceClient } from '../../src/kit/mod.ts';
import { CredentialFolder } from '../../src/operations/internal.ts';
import { serve } from '../kit/bundled-serve.ts';
import { temporaryDirectory } from '../kit/history/served.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { directory } from './directory-service.ts';
import { Shell } from './shell.ts';

const PAGE = readFileSync(join(ROOT, 'docs/operate/history.md'), 'utf8');
const module = new URL('./directory-service.js', import.meta.url);

describe('aeron call --dry-run', () => {
  const place = new Place();
  const dir = temporaryDirectory(place);
  const keys = new CredentialFolder(join(dir, 'credentials'));
  const members = [`localhost:${ownPorts()}`];
  const cwd = process.cwd();
  let web: ServiceClient<typeof directory>;

  const loggedCalls = async (): Promise<string[]> =>
    (await historyOf({ directory: join(dir, 'data/directory-0') })).calls.map(({ name }) => name);

  function aeronIn(context: TestContext) {
    const shell = new Shell(context);
    return async (line: string, expectedCode = 0) => {
      const [code, out, err] = await shell.run(`call ${line} --target production`);
      assert.equal(code, expectedCode, out + err);
      assert.doesNotMatch(out + err, /secret/);
      return { out, err };
    };
  }

  before(async () => {
    keys.init();
    keys.create('web', 'gateway');
    const targets = { production: { members, data: 'data', credentials: keys.pathOf('operator') } };
    writeFileSync(join(dir, 'package.json'), JSON.stringify({ aeron: { targets } }));
    process.chdir(dir);
    const options = { member: 0, members, dir: join(dir, 'data'), module, fileSyncLevel: 0 } as const;
    place.onClear((await serve(directory, { ...options, credentials: keys.pathOf('member') })).close);
  });
  after(() => {
    process.chdir(cwd);
    return place.clear();
  });

  it('works before the first client has connected', async (context) => {
    const { out } = await aeronIn(context)('reset {"password":"secret"} --user 1 --dry-run', 2);
    assert.match(out, /rejected with ROW_NOT_FOUND/);
  });

  describe('with data', () => {
    before(async () => {
      web = await connect<typeof directory>({ members, credentials: keys.pathOf('web') });
      place.onClear(() => web.close());
      const emailOf = (id: number): string => (id === 7 ? 'ada@exmaple.com' : `${id % 2 ? 'u' : 'U'}${id}@example.com`);
      await web.add(Array.from({ length: 300 }, (_, i) => ({ id: i + 1, email: emailOf(i + 1), password: 'secret' })));
      await web.reset({ password: 'secret 1' }, { user: { id: '1' }, idempotencyKey: 'used' });
    });

    it('shows log lines, effects, topic messages and timers, without hidden fields', async (context) => {
      const { out, err } = await aeronIn(context)('reset {"password":"secret-2"} --user 1 --dry-run');
      const timer = (year: number): string =>
        `timer remind with key "remind 1" for ${exactTime(Date.UTC(year, 0))}: { id: 1, password: (hidden) }`;
      assert.deepEqual(out.trimEnd().split('\n'), [
        'reset({ password: (hidden) })  returned { id: 1, email: "u1@example.com", password: (hidden) }',
        '    INFO reset id=1 password="[hidden]"',
        '    users.get(1).password: (hidden) -> (hidden)',
        '    resets: 1 -> 2',
        '    effect mail: { to: "u1@example.com", password: (hidden) }',
        '    topic resets: { id: 1, password: (hidden) }',
        `    cancel ${timer(2100)}`,
        `    set ${timer(2101)}`,
        'Rows of users: 0 inserted, 1 updated, 0 deleted.',
      ]);
      assert.match(err, /This was a dry run on the state of .* Nothing was changed.\n$/);
    });

    it('counts all rows, and lists them up to the limit', async (context) => {
      const aeron = aeronIn(context);
      const { out } = await aeron('tidy false --dry-run');
      assert.match(
        out,
        /\n {4}and 76 more changes\nRows of users: 1 inserted, 125 updated, 50 deleted.\n.*raise --limit/,
      );
      const run = JSON.parse((await aeron('tidy false --dry-run --limit 176 --json')).out);
      assert.deepEqual(
        [run.changes.length, run.moreChanges, run.changes[1], run.rows],
        [
          176,
          0,
          { path: 'users.get(2).email', before: 'U2@example.com', after: 'u2@example.com' },
          [{ table: 'users', inserted: 1, updated: 125, deleted: 50 }],
        ],
      );
      const row = PAGE.split('\n').find((line) => line.startsWith('| `call --dry-run` |'))!;
      assert.deepEqual(
        Object.keys(run).filter((field) => !row.includes(`\`${field}\``)),
        [],
      );
    });

    it('is rejected, denied and guarded like the real call', async (context) => {
      const aeron = aeronIn(context);
      const out = async (line: string, code: number): Promise<string> => (await aeron(`${line} --dry-run`, code)).out;
      assert.equal(await out('tidy true', 2), 'tidy(true)  rejected with NOT_NOW { password: (hidden) }\n');
      assert.match(await out('setEmail {"id":7,"email":"ada"}', 2), /rejected with INVALID_INPUT .*path: "email"/);
      assert.match(await out(`tidy false --credentials ${keys.pathOf('web')}`, 1), /failed with FORBIDDEN_CALL/);
      assert.match(await out('stamp', 1), /failed with NOT_DETERMINISTIC/);
    });

    it('knows the idempotency keys that were used', async (context) => {
      await web.reset({ password: 'x' }, { user: { id: '2' }, idempotencyKey: 'again' });
      const { out, err } = await aeronIn(context)('reset {"password":"x"} --user 2 --key again --dry-run');
      assert.match(out, /^reset.* returned \{ id: 2, .*\n$/);
      assert.match(err, /This key has been used/);
    });

    it('explains an unknown name, an endless loop, and its flags in a real call', async (context) => {
      const aeron = aeronIn(context);
      assert.match((await aeron('tidi --dry-run', 1)).err, /no command or query 'tidi'.*tidy/);
      assert.match((await aeron('hang --dry-run --timeout 50ms', 1)).err, /still running after 50 ms \(--timeout\)/);
      assert.match((await aeron('tidy --limit 5', 1)).err, /--limit has no meaning for a real call; add --dry-run/);
    });

    it('runs a query on a copy that it takes over the network', async (context) => {
      const line = `login u3@example.com --dry-run --members ${members} --service ${fileURLToPath(module)}`;
      const { out, err } = await aeronIn(context)(line);
      assert.equal(out, 'login("u3@example.com")  returned { id: 3, email: "u3@example.com", password: (hidden) }\n');
      assert.match(err, /Copying the latest snapshot/);
    });

    it('has left no trace, and shows what the real call then does, as docs/operate/history.md says', async (context) => {
      const aeron = aeronIn(context);
      const [, name, input, printed] = /aeron call (\w+) '(.*?)' --target production --dry-run\n(.*?\n)\n/s.exec(PAGE)!;
      assert.equal((await aeron(`${name} ${input} --dry-run`)).out, printed!.replace(/^ {7}/gm, ''));
      assert.equal(await web.login('ada@example.com'), undefined);
      await aeron(`${name} ${input}`);
      assert.equal((await web.login('ada@example.com'))?.id, 7);
      assert.deepEqual(await loggedCalls(), ['setEmail', 'reset', 'reset', 'add']);
    });
  });
});
