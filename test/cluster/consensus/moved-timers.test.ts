import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Cluster, ClusteredService } from '../../../src/cluster/mod.ts';
import { SimulatedCluster, SimulatedWorld } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';

const SECOND_NS = 1_000_000_000;
const ROUNDS = 200;

/** In each round, it sets the next timer for a minute later, and then moves it to the next millisecond. */
class MovingService implements ClusteredService {
  readonly expired: number[] = [];
  #cluster!: Cluster;
  #hasBegun = false;

  onStart(cluster: Cluster): void {
    this.#cluster = cluster;
  }

  onNewLeadershipTermEvent(): void {
    if (!this.#hasBegun) {
      this.#hasBegun = true;
      this.#set(0n);
    }
  }

  onTimerEvent(correlationId: bigint): void {
    if (this.expired.push(Number(correlationId)) < ROUNDS) {
      this.#set(correlationId + 1n);
    }
  }

  #set(correlationId: bigint): void {
    for (const delayMs of [60_000n, 1n, 1n]) {
      while (!this.#cluster.scheduleTimer(correlationId, this.#cluster.time + delayMs)) {
        this.#cluster.idleStrategy.idle(0);
      }
    }
  }

  onSessionMessage(): void {}
  onTakeSnapshot(): void {}
}

it('timers that were moved do not expire again when a member has replayed its log and leads', () => {
  const world = new SimulatedWorld({ seed: 3, idleNs: IDLE_NS });
  let service!: MovingService;
  const cluster = SimulatedCluster.launch(world, { memberCount: 1, newService: () => (service = new MovingService()) });
  const isDone = () => cluster.leader !== undefined && service.expired.length >= ROUNDS;
  assert(world.runUntil(isDone, 60 * SECOND_NS));
  const before = service;
  cluster.members[0]!.kill();
  world.run(15 * SECOND_NS);
  cluster.start(0);
  assert(world.runUntil(() => service !== before && isDone(), 60 * SECOND_NS));
  world.run(SECOND_NS);
  assert.deepEqual(service.expired, [...Array(ROUNDS).keys()]);
});
