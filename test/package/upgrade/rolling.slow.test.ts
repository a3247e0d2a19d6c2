import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import type * as Package from 'aeron-ts';
import type * as Admin from 'aeron-ts/admin';
import type * as Kit from 'aeron-ts/kit';
import { earlierRelease, PREVIOUS_RELEASE, skipWithoutHistory } from '../../../scripts/earlier-release.ts';
import { ROOT } from '../../../scripts/run.ts';
import { readMemberCount } from '../../../src/cluster/protocol/mod.ts';
import { NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { connect } from '../../../src/kit/mod.ts';
import { ClusterAdmin } from '../../../src/operations/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import type { Child } from '../../interop/child.ts';
import { MemberProcesses } from '../../kit/member-processes.ts';
import { type Bank, buildBank } from '../../kit/releases/bank-project.ts';
import { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { eventually } from '../deployment/https.ts';
import { repeatDuring } from './steps.ts';
import { load } from './templates.ts';

const [EARLIER, CURRENT] = [earlierRelease()!, join(ROOT, 'build/dist')];
const EARLIER_FORMAT = 9;
const IDS = [0, 1, 2];
const CALL_INTERVAL_MS = 50;
const RESEND_MS = 2000;
const credentials = JSON.stringify(issue('operator:ops'));

const PARTS = `state: () => ({ calls: table((row) => row, { key: 'id', indexes: { byClient: 'client' } }) }),
  commands: { add(s, client) { s.calls.insert({ id: s.calls.size, client }); return s.calls.byClient.count({ prefix: [client] }); } }`;
const IMPORTS = "import { table } from 'aeron-ts/kit';";

/** Counts requests, and recognizes a repeated one by its id. Each reply has the id and the count. */
const COUNTER = `const { readSnapshot, sendReply, writeSnapshot } = await import(process.env.DIST + '/index.js');
export default function counter() {
  let cluster, lastId = 0, count = 0;
  const bytesOf = (...numbers) => new Uint8Array(Int32Array.from(numbers).buffer);
  return {
    onStart(started, snapshot) {
      cluster = started;
      readSnapshot(cluster, snapshot, (buffer, offset) => {
        [lastId, count] = [buffer.getInt32(offset), buffer.getInt32(offset + 4)];
      });
    },
    onSessionMessage(session, _time, buffer, offset) {
      const id = buffer.getInt32(offset);
      if (id > lastId) [lastId, count] = [id, count + 1];
      sendReply(cluster, session, bytesOf(id, count));
    },
    onTakeSnapshot: (publication) => writeSnapshot(cluster, publication, [bytesOf(lastId, count)]),
  };
}`;

/** Three secured members, each of which may run either version. */
class MixedCluster {
  readonly members: readonly string[];
  readonly dir: string;
  readonly admin: ClusterAdmin;
  readonly place = new Place();
  readonly #running: Child[] = [];
  readonly #started: Child[] = [];

  constructor(test: TestContext) {
    test.after(() => this.place.clear());
    ({ members: this.members, dir: this.dir } = new MemberProcesses(this.place, IDS.length));
    this.admin = new ClusterAdmin({ members: this.members, credentials });
  }

  /** Stops the member first if it runs. */
  async launch(member: number, dist: string, service: string): Promise<Child> {
    const old = this.#running[member];
    if (old !== undefined) {
      assert.equal(await old.kill('SIGTERM'), 0, old.output);
    }
    const { members, dir } = this;
    const node = { driver: { aeronDirectoryName: join(dir, `driver-${member}`) } };
    const options = { member, members, dir, node, fileSyncLevel: 0, credentials: JSON.stringify(MEMBER) };
    const words = [dist, service, JSON.stringify(options)];
    const child = this.place.node('test/package/upgrade/member-main.js', words, { DIST: dist });
    this.#running[member] = child;
    this.#started.push(child);
    return child;
  }

  async replace(ids: readonly number[], dist: string, service: string): Promise<void> {
    await Promise.all(ids.map(async (id) => (await this.launch(id, dist, service)).line(/^started with/)));
    await this.#leader();
  }

  /** Each version leads the other once. One member also goes back to the earlier version. */
  async upgrade(earlierService: string, service: string): Promise<void> {
    const leader = await this.#leader();
    const [first, second] = IDS.filter((id) => id !== leader);
    await this.replace([first!], CURRENT, service);
    await eventually(async () => {
      if ((await this.#leader()) !== first) {
        await this.admin.transferLeadership(first!);
        assert.equal(await this.#leader(), first);
      }
    });
    await this.replace([second!], CURRENT, service);
    await this.replace([second!], EARLIER, earlierService);
    await this.replace([leader], CURRENT, service);
    await this.replace([second!], CURRENT, service);
  }

  assertNoDivergence(): void {
    assert.doesNotMatch(this.#started.map(({ output }) => output).join(), /MEMBERS_DIFFER|ANSWERS_CHANGED/);
  }

  /** Waits until all members have caught up. */
  #leader(): Promise<number> {
    return eventually(async () => {
      const health = await this.admin.health();
      return health.problem === undefined ? health.leaderMemberId : assert.fail(health.problem);
    });
  }
}

async function underLoad(call: () => Promise<unknown>, action: () => Promise<unknown>): Promise<void> {
  await repeatDuring(action, async () => {
    await call();
    await setTimeout(CALL_INTERVAL_MS);
  });
  await call();
}

describe(`A cluster of ${PREVIOUS_RELEASE} is upgraded member by member, and loses no call`, {
  skip: skipWithoutHistory(),
}, () => {
  it('with the kit. After a deploy, the earlier version refuses the data', async (test) => {
    const cluster = new MixedCluster(test);
    const { members, dir, admin } = cluster;
    const { buildRelease } = await load<typeof Admin>(join(EARLIER, 'admin.js'));
    const image = await buildBank(join(dir, 'earlier.release'), PARTS, buildRelease as never, IMPORTS);
    const rebuilt = await buildBank(join(dir, 'rebuilt.release'), PARTS, undefined, IMPORTS);
    const edited = await buildBank(
      join(dir, 'edited.release'),
      `${PARTS}, queries: { a: () => 1 }`,
      undefined,
      IMPORTS,
    );
    const formats = () => IDS.map((id) => readMemberCount(join(dir, `bank-${id}`), nativePlatform())?.format);
    await cluster.replace(IDS, EARLIER, image);

    const options = { members, credentials, giveUpAfter: '2m' } as const;
    await using old = await (await load<typeof Kit>(join(EARLIER, 'kit.js'))).connect<Bank>(options);
    await using current = await connect<Bank>(options);
    let count = 0;
    const call = async () => {
      count++;
      assert.deepEqual(await Promise.all([old['add']!('old'), current['add']!('current')]), [count, count]);
    };
    await underLoad(call, () => cluster.upgrade(image, rebuilt));
    assert.deepEqual(formats(), [EARLIER_FORMAT, EARLIER_FORMAT, EARLIER_FORMAT]);
    assert.equal((await admin.releases()).length, 1, 'the rebuilt image has the same code');

    await underLoad(call, async () => {
      await admin.deploy(edited, { compare: false });
      await eventually(async () => assert.deepEqual(formats(), [NEWEST_FORMAT, NEWEST_FORMAT, NEWEST_FORMAT]));
    });
    cluster.assertNoDivergence();
    const refusing = await cluster.launch(0, EARLIER, image);
    assert.notEqual(await refusing.exit(), 0);
    assert.match(refusing.output, new RegExp(`format ${NEWEST_FORMAT}`));
  });

  it('with a ClusteredService', async (test) => {
    const cluster = new MixedCluster(test);
    const service = join(cluster.dir, 'counter.mjs');
    writeFileSync(service, COUNTER);
    await cluster.replace(IDS, EARLIER, service);

    const { connectCluster } = await load<typeof Package>(join(EARLIER, 'index.js'));
    let session: Package.ClusterClient | undefined;
    cluster.place.onClear(async () => session?.close());
    const countAfter = async (id: number): Promise<number> => {
      if (session === undefined || session.isClosed) {
        session = await connectCluster({ members: cluster.members, credentials });
      }
      const signal = AbortSignal.timeout(RESEND_MS);
      await session.send(new Uint8Array(Int32Array.of(id).buffer), { signal });
      for await (const { data } of session.messages({ signal })) {
        const reply = Buffer.from(data);
        if (reply.readInt32LE(0) === id) {
          return reply.readInt32LE(4);
        }
      }
      assert.fail(`request ${id} has no reply`);
    };
    let lastId = 0;
    const call = async () => {
      const id = ++lastId;
      assert.equal(await eventually(() => countAfter(id)), id);
    };
    await underLoad(call, () => cluster.upgrade(service, service));
    cluster.assertNoDivergence();
  });
});
