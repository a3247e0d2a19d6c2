import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { snapshotPositions } from '../../../src/cluster/service/mod.ts';
import { versionsOf } from '../../../src/kit/definition/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { awaitStopSnapshot } from '../../../src/kit/member/stop-snapshot.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { SimulatedService } from '../simulated-service.ts';

const MS = 1e6;

/** Three members that have served 120 calls of a client, which continues to call. */
async function busyMembers(costMs: number, stateLength = 0) {
  const slowness = [1, 1, 1];
  const shopOf = (id: number) =>
    defineService({
      name: 'shop',
      state: () => ({ count: 0, text: 'x'.repeat(stateLength) }),
      commands: {
        order(state): number {
          simulated.world.compute(slowness[id]! * costMs * MS);
          return ++state.count;
        },
      },
    });
  const services: KitService[] = [];
  const signals = [0, 1, 2].map(() => new Int32Array(1));
  const counts = { copies: 0, answers: 0 };
  class CountingThread extends SimulatedThread {
    override openCopy() {
      counts.copies++;
      return super.openCopy();
    }
  }
  const simulated: SimulatedService = new SimulatedService(undefined, {
    seed: 1,
    memberCount: 3,
    consensusModule: { snapshotsInBackground: true },
    newService: (id, endpoints) => {
      const now = () => simulated.world.now;
      const thread = new CountingThread(Draw.seeded(1, 'copies'), now, () => services[id]!);
      const options = { isReporting: true, stopSignal: signals[id]! };
      services[id] = new KitService(versionsOf(shopOf(id))[0]!, endpoints, thread, options);
      return services[id];
    },
  });
  simulated.world.setLinks({ loss: 0 });
  const client = await simulated.connect<ReturnType<typeof shopOf>>();
  void (async () => {
    for (;;) {
      counts.answers = await client.order();
    }
  })();
  await simulated.until('they are busy', () => counts.answers >= 120);
  const snapshotsOf = (id: number) => snapshotPositions(services[id]!.cluster).length;
  /** Returns the number of snapshots that the member has when it may stop. */
  const stop = async (role: string, lagMs = 0) => {
    const id = (simulated.cluster.leader!.id + (role === 'leader' ? 0 : 1)) % 3;
    slowness[id] = 5;
    await simulated.world.settleUntil(() => false, lagMs * MS);
    slowness[id] = 1;
    const { platform } = simulated.world.host('supervisor').process('supervisor');
    await simulated.settled(awaitStopSnapshot(signals[id]!, new Promise(() => {}), platform));
    return snapshotsOf(id);
  };
  return { simulated, counts, snapshotsOf, stop };
}

describe('When the handlers since the last snapshot took seconds', () => {
  it('members take the next one without a copy, which would run them again', async () => {
    const { simulated, counts, snapshotsOf } = await busyMembers(40);
    assert(simulated.cluster.leader!.takeSnapshot());
    await simulated.until('all have it', () => [0, 1, 2].every(snapshotsOf));
    assert.equal(counts.copies, 0);
  });

  for (const role of ['follower', 'leader']) {
    it(`a ${role} that stops under load gets a snapshot first`, async () => {
      const { stop } = await busyMembers(40);
      assert.equal(await stop(role), 1);
    });
  }

  it('a follower that lags by some seconds waits for that snapshot', async () => {
    const { stop } = await busyMembers(40);
    assert.equal(await stop('follower', 8000), 1);
  });

  it('a stop does not make calls wait for a large state', async () => {
    const { stop, counts } = await busyMembers(40, 600_000);
    assert.deepEqual([await stop('follower'), counts.copies], [0, 0]);
  });
});

it('A stop under load takes no snapshot while the replay is short', async () => {
  const { stop } = await busyMembers(5);
  assert.equal(await stop('follower'), 0);
});
