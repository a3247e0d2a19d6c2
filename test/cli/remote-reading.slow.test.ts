import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MemberArchive } from '../../src/cluster/admin/mod.ts';
import { ClusterError } from '../../src/cluster/protocol/mod.ts';
import type { Answers, Reply } from '../../src/console/view/mod.ts';
import { connect, type ServiceClient } from '../../src/kit/mod.ts';
import { copyForReading } from '../../src/operations/internal.ts';
import { ClusterAdmin } from '../../src/operations/mod.ts';
import type { Child } from '../interop/child.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { type Bank, buildBank } from '../kit/releases/bank-project.ts';
import { freePort } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { issue, MEMBER } from '../security/keys.ts';

const PATIENCE_MS = 240_000;
const IMPORTS = `import { table } from 'aeron-ts/kit';
  const seats = table((row) => row, { key: 'id', indexes: { byOwner: 'owner', byPin: 'pin' } });`;
const PARTS = `state: () => ({ seats }), hidden: ['pin'],
  commands: { sell: (s, row) => void s.seats.insert(row) }`;

describe("A laptop with only an operator's key", () => {
  const place = new Place();
  const cluster = new MemberProcesses(place, 3);
  const { members, dir } = cluster;
  const laptop = join(dir, 'laptop');
  const TMPDIR = join(laptop, 'tmp');
  const credentials = JSON.stringify(issue('operator:ops'));
  let client: ServiceClient<Bank>;

  const sell = (id: number, owner: string): Promise<unknown> => client['sell']!({ id, owner, pin: 'secret' });
  const aeron = (...words: string[]): Child => {
    const before = process.cwd();
    process.chdir(laptop);
    try {
      return place.aeron([...words, '--target', 'production'], { TMPDIR });
    } finally {
      process.chdir(before);
    }
  };
  const outputOf = async (child: Child, code: number = 0): Promise<string> => {
    assert.equal(await child.exit(PATIENCE_MS), code, child.output);
    assert.doesNotMatch(child.output, /secret/);
    return child.output;
  };

  before(async () => {
    mkdirSync(TMPDIR, { recursive: true });
    writeFileSync(join(laptop, 'operator.key'), credentials, { mode: 0o600 });
    writeFileSync(join(laptop, 'client.key'), JSON.stringify(issue('client:shop')), { mode: 0o600 });
    const targets = { production: { members, credentials: 'operator.key' } };
    writeFileSync(join(laptop, 'package.json'), JSON.stringify({ aeron: { targets } }));
    const RELEASE = await buildBank(join(dir, 'bank.release'), PARTS, undefined, IMPORTS);
    const environment = { RELEASE, AERON_CREDENTIALS: JSON.stringify(MEMBER) };
    await Promise.all([0, 1, 2].map((id) => cluster.start(id, 'releases/member-main', environment)));
    client = await connect<Bank>({ members, credentials });
    place.onClear(() => client.close());
    await sell(1, 'ada');
    await sell(2, 'bob');
    await new ClusterAdmin({ members, credentials }).snapshot();
    await sell(3, 'ada');
  });
  after(() => place.clear());

  it('finds rows by an index, with their history and their past from before the latest snapshot', async () => {
    const path = 'seats.byOwner.get("ada")';
    assert.match(await outputOf(aeron('state', path)), /rows: 2\n +1: \{ id: 1, .*\n +3: \{ id: 3, .*\(hidden\)/);
    const history = await outputOf(aeron('history', path, '--from', '1h'));
    assert.deepEqual(history.match(/seats.get\(\d\)/g), ['seats.get(3)', 'seats.get(1)']);
    const first = history.match(/\d+\.0(?= )/g)!.at(-1)!;
    assert.match(await outputOf(aeron('state', path, '--at', first)), /rows: 1\n/);
  });

  it("tries a call with the cluster's release, and changes nothing", async () => {
    const output = await outputOf(aeron('call', 'sell', '{"id":9,"owner":"eve","pin":"secret"}', '--dry-run'));
    assert.match(output, /seats.get\(9\): \(none\) -> \{ id: 9, .*\nRows of seats: 1 inserted/);
    await sell(9, 'eve');
  });

  it("is refused with a client's key", async () => {
    assert.match(await outputOf(aeron('state', 'seats', '--credentials', 'client.key'), 1), /operator/);
  });

  it('copies again if its source fails', async (test) => {
    const fail = () => {
      throw new ClusterError('BACKUP_FAILED', 'a replay has ended');
    };
    // A copy first tries to resume, until three attempts have made no progress.
    test.mock.method(MemberArchive.prototype, 'read', fail, { times: 3 });
    const [copy, warnings] = [join(dir, 'copy'), [] as string[]];
    await copyForReading({ members, credentials }, copy, undefined, (sentence) => warnings.push(sentence));
    assert.deepEqual(warnings, ['Copying starts again, because a replay has ended.']);
    assert.match(await outputOf(place.aeron(['state', copy, 'seats.get(2).owner'])), /: "bob"\n/);
  });

  it('keeps finding rows through a failover, in the console and on the command line', async () => {
    const child = aeron('console', '--listen', `127.0.0.1:${freePort()}`);
    const url = new URL(/ (http:\S+)/.exec(await child.line(/^For readers/, PATIENCE_MS))![1]!);
    const directory = join(TMPDIR, readdirSync(TMPDIR).find((name) => name.startsWith('aeron-backup-'))!, 'data');
    const count = async (): Promise<number> => {
      const looks = [{ path: 'seats', grid: { by: 'byOwner', find: ['ada'] } }];
      const response = await fetch(new URL('inspect', url), {
        method: 'POST',
        headers: { authorization: `Bearer ${url.hash.replace('#token=', '')}` },
        body: JSON.stringify({ kind: 'state', directory, looks }),
      });
      const text = await response.text();
      const reply: Reply<Answers['state']> = JSON.parse(text.trim().split('\n').at(-1)!);
      const level = 'answer' in reply ? reply.answer.levels[0] : undefined;
      assert.ok(typeof level === 'object', text);
      return level.grid!.count;
    };
    assert.equal(await count(), 2);
    await cluster.processes[cluster.leader]!.kill('SIGKILL');
    const during = aeron('state', 'seats.get(2).owner');
    await sell(4, 'ada');
    while ((await count()) < 3) {
      assert.ok(!child.ended, child.output);
    }
    assert.match(await outputOf(during), /: "bob"\n/);
    await child.kill('SIGINT');
    await outputOf(child);
  });

  for (const signal of ['SIGHUP', 'SIGKILL'] as const) {
    it(`keeps neither a copy nor the buffers of its drivers after ${signal}`, async () => {
      const drivers = dirname(place.directory());
      const environment = { TMPDIR, AERON_DIR: join(drivers, 'aeron') };
      const words = ['--members', members.join(), '--credentials', join(laptop, 'operator.key')];
      const child = place.aeron(['console', ...words, '--listen', `127.0.0.1:${freePort()}`], environment);
      await child.line(/^For readers/, PATIENCE_MS);
      assert.equal(readdirSync(TMPDIR).length, 1);
      await child.kill(signal);
      assert.equal(child.state, `ended by ${signal}`);
      if (signal === 'SIGKILL') {
        await outputOf(place.aeron(['version'], environment));
      }
      assert.deepEqual([...readdirSync(TMPDIR), ...readdirSync(drivers)], []);
    });
  }

  it('has left no copy behind', () => assert.deepEqual(readdirSync(TMPDIR), []));
});
