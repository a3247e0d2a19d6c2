import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { KIB, SECOND_NS } from '../../src/agrona/internal.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import { defineService, watch } from '../../src/kit/mod.ts';
import {
  findNonlinearizable,
  type Operation,
  type SequentialModel,
} from '../simulation/suites/cluster/linearizability.ts';
import { SimulatedService } from './simulated-service.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: { add: (state) => ++state.count },
  queries: {
    count: (state) => state.count,
    now: (_state, _input: undefined, ctx) => ctx.now,
    lengthOf: (_state, text: string) => text.length,
  },
});

const MODEL: SequentialModel<number, 'add' | 'count', number> = {
  initial: 1,
  step: (count, name, output) => (output === count + (name === 'add' ? 1 : 0) ? output : undefined),
  keyOf: String,
};

/** Starts a cluster whose count is 1, and whose log is at rest. */
async function start(memberCount = 3) {
  const hosts: KitService[] = [];
  const site = new SimulatedService(counter, {
    seed: 1,
    memberCount,
    consensusModule: { lowStorageSpaceThreshold: 64 * KIB },
    newService(id, endpoints) {
      hosts[id] = new KitService(counter as AnyService, endpoints);
      return hosts[id];
    },
  });
  const { cluster, world } = site;
  const pass = (seconds: number) => world.settleUntil(() => false, seconds * SECOND_NS);
  const client = await site.connect<typeof counter>();
  await site.settled(client.add());
  const rest = async () => {
    await pass(1);
    await site.until('the members have compared their states', () => hosts[0]!.cluster.clientSessions.length === 1);
  };
  await rest();
  return { rest, site, cluster, world, client, hosts, pass, logEnd: () => cluster.leader!.recordedLogPosition };
}

describe('Queries without the log', () => {
  for (const memberCount of [1, 3]) {
    it(`change neither log nor state, and see time pass, in a cluster of ${memberCount}`, async () => {
      const { site, client, hosts, pass, logEnd } = await start(memberCount);
      const traces = () => [logEnd(), ...hosts.map((host) => host.replicated)];
      const before = traces();
      const startMs = await site.settled(client.now(undefined));
      const counts = await site.settled(Promise.all(Array.from({ length: 3000 }, () => client.count())));
      assert.deepEqual(new Set(counts), new Set([1]));
      assert.equal((await site.settled(watch(client).count().next())).value, 1);
      await pass(3);
      const passedMs = (await site.settled(client.now(undefined))) - startMs;
      assert(passedMs >= 3000 && passedMs < 4000, `${passedMs}`);
      assert.deepEqual(traces(), before);
      assert.equal(await site.settled(client.add()), 2);
    });
  }

  it('keep their place among the commands of their client, and make none of them wait', async () => {
    const { site, world, client, pass } = await start();
    world.setLinks({ latencyNs: 0.02 * SECOND_NS, loss: 0 });
    const startNs = world.now;
    const calls: Promise<number>[] = [];
    for (let i = 0; i < 100; i++) {
      calls.push(i % 2 === 0 ? client.add() : client.count());
      await pass(0.001);
    }
    assert.deepEqual(
      await site.settled(Promise.all(calls)),
      calls.map((_, i) => 2 + (i >> 1)),
    );
    assert(world.now - startNs < SECOND_NS, 'one call after the other would take 8 s');
  });

  it('are answered while all disks are full, also between refused commands', async () => {
    const { site, cluster, client, pass } = await start();
    const { totalLength } = cluster.leader!.disk;
    for (const { disk } of cluster.members) {
      disk.setCapacity(totalLength - disk.usableLength + 32 * KIB);
    }
    await pass(1);
    for (let i = 0; i < 3; i++) {
      const calls = [client.count(), client.add().catch(({ code }) => code), client.count()];
      assert.deepEqual(await site.settled(Promise.all(calls)), [1, 'STORAGE_SPACE', 1]);
    }
    for (const { disk } of cluster.members) {
      disk.setCapacity(totalLength);
    }
    await pass(1);
    assert.equal(await site.settled(client.add()), 2);
  });

  it('are not answered by a deposed leader', async () => {
    const { site, cluster, world, client: reader, pass } = await start();
    const history: Operation<'add' | 'count', number>[] = [];
    const record = async (client: typeof reader, input: 'add' | 'count') => {
      const invokedNs = world.now;
      const output = await client[input]();
      history.push({ client: input, input, output, invokedNs, returnedNs: world.now });
    };
    const writer = await site.connect<typeof counter>();
    await pass(0.1);
    const deposed = cluster.leader!;
    const cutOff = [deposed.host.name, 'client-1'];
    deposed.pause();
    world.partition(
      cutOff,
      [...world.hosts.keys()].filter((name) => !cutOff.includes(name)),
    );
    await site.settled(record(writer, 'add'));
    deposed.resume();
    await pass(0.01);
    const read = record(reader, 'count');
    await pass(0.1);
    assert(deposed.isLeader, 'it has not noticed yet');
    world.heal();
    await site.settled(read);
    assert.equal(findNonlinearizable(MODEL, history), undefined, JSON.stringify(history));
  });

  it('continue after a leadership transfer, and without any one follower', async () => {
    const { site, cluster, client, rest, logEnd } = await start();
    const first = cluster.leader!;
    first.askForChange(1n, { type: 'handOver', memberId: -1 });
    while (cluster.leader === first || cluster.leader === undefined) {
      assert.equal(await site.settled(client.count()), 1);
    }
    await rest();
    const before = logEnd();
    for (const follower of cluster.members.filter(({ isLeader }) => !isLeader)) {
      follower.pause();
      assert.equal(await site.settled(client.count()), 1);
      follower.resume();
    }
    assert.equal(logEnd(), before);
  });

  it('use the log when too many of them wait', async () => {
    const { site, cluster, client, logEnd } = await start();
    const before = logEnd();
    const followers = cluster.members.filter(({ isLeader }) => !isLeader);
    for (const follower of followers) {
      follower.pause();
    }
    const lengths = Promise.all(Array.from({ length: 170 }, () => client.lengthOf('x'.repeat(7000))));
    await site.until('a query is logged', () => logEnd() !== before);
    for (const follower of followers) {
      follower.resume();
    }
    assert.deepEqual(new Set(await site.settled(lengths)), new Set([7000]));
  });
});
