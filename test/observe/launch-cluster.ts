import assert from 'node:assert/strict';
import { SimulatedCluster, SimulatedWorld } from '../../src/simulation/mod.ts';
import { LedgerService } from '../cluster/ledger-service.ts';
import { IDLE_NS } from '../idle-time.ts';

const SECOND_NS = 1_000_000_000;

/** Starts three members, and waits until they have a leader. */
export function launchCluster(): { readonly world: SimulatedWorld; readonly cluster: SimulatedCluster } {
  const world = new SimulatedWorld({ seed: 7, idleNs: IDLE_NS });
  const cluster = SimulatedCluster.launch(world, {
    newService: () => new LedgerService(() => {}),
    consensusModule: {
      leaderHeartbeatTimeoutNs: 2 * SECOND_NS,
      startupCanvassTimeoutNs: 4 * SECOND_NS,
      agreedClusterTime: true,
    },
  });
  assert(world.runUntil(() => cluster.leader !== undefined, 60 * SECOND_NS));
  world.run(2 * SECOND_NS);
  return { world, cluster };
}
