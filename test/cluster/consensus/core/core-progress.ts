import assert from 'node:assert/strict';
import { PORTS, type Port } from './core-network.ts';
import type { CoreWorld } from './core-world.ts';

const SECOND_NS = 1_000_000_000;
const RECOVERY_NS = 120 * SECOND_NS;
/** The time that a majority has until it serves, and the part of it that depends on the delays of links and disks. */
const OUTAGE_NS = 30 * SECOND_NS;
const DELAYS_PER_OUTAGE = 200;
/** A cluster serves when it commits this many entries in a row, each in time. That takes longer than any timeout of a follower. */
const STREAK = 12;
const PAUSE_NS = SECOND_NS / 5;

/** Ends all faults. Slow links and disks stay slow. */
export function endFaults(world: CoreWorld): void {
  world.heal();
  world.network.release();
  for (const node of world.nodes) {
    Object.assign(node, { isRecordingStalled: false, writesToCrash: Infinity, writesToError: Infinity });
    node.tick.hasRoom = true;
  }
  for (const { id } of world.nodes) {
    if (!world.isRunning(id)) {
      world.start(id);
    } else if (!world.isJoining(id)) {
      world.continue(id);
      world.nodes[id]!.step({ type: 'changeAbandoned', reason: 'faults stop' });
    }
  }
}

/** Ends all faults. Then all members must follow one leader, and apply all that it has. */
export function recover(world: CoreWorld): void {
  endFaults(world);
  const isSettled = world.runUntil(() => world.isSettled, RECOVERY_NS);
  assert.ok(isSettled, `the members do not recover after the faults\n${world.describe()}`);
}

/**
 * Ends all faults, and breaks a minority for good. Then the others must serve.
 * @param how 'dead', 'frozen', or the blocked ports with their direction: 'from:log,catchup', 'to:archive', 'both:all'
 */
export function serveWithout(world: CoreWorld, how: string, ids: readonly number[]): void {
  endFaults(world);
  // A member that has lost its data, or has never had any, cannot be a part of the remaining quorum.
  if (world.nodes.some(({ disk, id }) => !world.hasData(id) || (world.hasPeers && disk.log.length === 0))) {
    recover(world);
  }
  for (const id of ids) {
    breakMember(world, id, how);
  }
  const slowestNs = Math.max(...world.nodes.map(({ procedureNs, syncNs }) => procedureNs + syncNs));
  const inTimeNs = SECOND_NS / 2 + 2 * (world.latencyNs + slowestNs);
  const endNs = world.nowNs + OUTAGE_NS + DELAYS_PER_OUTAGE * (world.latencyNs + slowestNs);
  for (let streak = 0; streak < STREAK;) {
    assert.ok(world.nowNs < endNs, `a healthy majority does not serve\n${world.describe()}`);
    const id = `at${world.nowNs / 1e6}`;
    const isTaken = world.nodes.filter((node) => world.isRunning(node.id) && node.offer(id)).length > 0;
    const isCommitted = isTaken && world.runUntil(() => world.committed.at(-1)?.id === id, inTimeNs);
    streak = isCommitted ? streak + 1 : 0;
    world.runUntil(() => false, PAUSE_NS);
  }
}

function breakMember(world: CoreWorld, id: number, how: string): void {
  if (how === 'dead') {
    world.crash(id);
  } else if (how === 'frozen') {
    world.pause(id);
    world.part((other) => other === id);
  } else {
    const [direction, names] = how.split(':') as [string, string];
    const ports = names === 'all' ? PORTS : (names.split(',') as Port[]);
    for (const { id: other } of world.nodes) {
      world.network.block(id, other, direction === 'to' ? [] : ports);
      world.network.block(other, id, direction === 'from' ? [] : ports);
    }
  }
}
