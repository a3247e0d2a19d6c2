import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { type CallError, defineService } from '../../../src/kit/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { disturb } from '../../../src/simulation/disturb.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { SimulatedService } from '../simulated-service.ts';
import { UpgradedCluster } from '../upgrade/upgraded-cluster.ts';

const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);
const definition = {
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: { add: (state: { count: number }) => ++state.count },
  queries: { read: ({ count }: { count: number }, length: number) => ({ count, padding: 'x'.repeat(length) }) },
};
const counter = defineService(definition);

function start(seed: number, hasCopies: boolean): SimulatedService {
  const program = counter as AnyService;
  const site: SimulatedService = new SimulatedService(counter, {
    seed,
    newService(_, endpoints) {
      const thread = new SimulatedThread(
        Draw.seeded(seed, 'copies'),
        () => site.world.now,
        () => service,
        () => program,
      );
      const service: KitService = new KitService(program, endpoints, hasCopies ? thread : undefined);
      return service;
    },
  });
  return site;
}

/** Makes bursts of random calls during `events`, and checks each result. Returns the number of failed queries. */
async function pipeline(
  site: SimulatedService,
  seed: number,
  burst: number,
  events: () => Promise<void>,
): Promise<number> {
  const client = await site.connect<typeof counter>();
  const draw = Draw.seeded(seed, 'calls');
  let [added, failed, isOver] = [0, 0, false];
  const call = async () => {
    const before = added;
    if (draw.chance(0.5)) {
      added++;
      assert.equal(await client.add(), before + 1);
      return;
    }
    await client.read(draw.between(0, 7000)).then(
      ({ count }) => assert.equal(count, before),
      ({ code, outcome }: CallError) => {
        assert.deepEqual([code, outcome], ['QUERY_FAILED', 'not applied']);
        failed++;
      },
    );
  };
  const calling = (async () => {
    while (!isOver) {
      await Promise.all(Array.from({ length: burst }, call));
      await new Promise<void>((resolve) => scheduler.after(draw.between(0, 20), resolve));
    }
  })();
  const { scheduler } = site.world.host('clock').process('clock').platform;
  calling.catch(() => {}); // It is awaited below.
  await events();
  isOver = true;
  await site.settled(calling);
  assert.equal((await site.settled(client.read(0))).count, added);
  return failed;
}

async function pass(site: SimulatedService, ms: number): Promise<void> {
  await site.world.settleUntil(() => false, ms * 1e6);
}

/** Kills the leader twice, and then cuts the client off until its session has ended. */
async function faults(site: SimulatedService, seed: number): Promise<void> {
  const { world, cluster } = site;
  const draw = Draw.seeded(seed, 'faults');
  for (let i = 0; i < 2; i++) {
    await pass(site, draw.between(50, 300));
    const restart = disturb(world, cluster, cluster.leader!, 'kill');
    await site.until('another member leads', () => cluster.leader !== undefined);
    restart();
    await site.until('all are active', () => cluster.members.every(({ isActive }) => isActive));
  }
  world.partition(
    ['client-1'],
    cluster.members.map(({ host }) => host.name),
  );
  await pass(site, 12_000);
  world.heal();
}

describe('Pipelined queries see exactly the earlier commands of their client', () => {
  for (const hasCopies of [false, true]) {
    const where = hasCopies ? 'in the copy' : 'on the leader';
    it(`and none fails under back pressure, ${where}`, async () => {
      const site = start(SEED, hasCopies);
      site.world.setLinks({ latencyNs: 3e6, loss: 0.01 });
      assert.equal(await pipeline(site, SEED, 100, () => pass(site, 2000)), 0);
    });

    it(`or fail, through failovers and a lost session, ${where}`, async () => {
      const site = start(SEED, hasCopies);
      site.world.setLinks({ latencyNs: 3e6, loss: 0.01 });
      assert((await pipeline(site, SEED, 60, () => faults(site, SEED))) > 0, 'no reply was lost');
    });
  }

  it('and none of a short pipeline fails in a failover', async () => {
    const site = start(SEED, false);
    assert.equal(await pipeline(site, SEED, 4, () => faults(site, SEED)), 0);
  });

  it('through a rolling upgrade and its pause', async () => {
    const cluster = new UpgradedCluster(counter);
    const next = defineService({ ...definition, version: 2, previous: counter });
    await pipeline(cluster.simulated, SEED, 20, async () => {
      await cluster.replace(next);
      await cluster.untilVersion(2);
    });
  });
});
