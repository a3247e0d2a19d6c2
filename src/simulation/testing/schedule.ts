import type { SimulatedWorld } from '../../platform/simulated/mod.ts';
import { type Disturbance, disturb } from '../disturb.ts';
import { Draw } from '../draw.ts';
import type { RunSize } from '../shrink.ts';
import type { SimulatedCluster } from '../simulated-cluster.ts';
import type { SimulatedMember } from '../simulated-member.ts';
import type { Story } from '../story.ts';

/** A cluster with the checker for its kind of service, in which steps and faults are scheduled. */
export interface ClusterUnderTest {
  readonly world: SimulatedWorld;
  readonly cluster: SimulatedCluster;
  readonly story: Story;
  /** @param isOver given between faults; the sleep may end early when it holds */
  sleep(ms: number, isOver?: () => boolean): Promise<unknown>;
  expect(what: string, condition: () => boolean): Promise<void>;
  /** Waits until the cluster is ready for a fault, and returns its leader. */
  catchUp(): Promise<SimulatedMember>;
  snapshot(): Promise<unknown>;
}

export const COMMON_FAULTS = ['kill', 'pause', 'cut off', 'separate', 'restart', 'reconnect'] as const;
/** The least and the most time before a fault. */
export const CALM_MS = [50, 800] as const;
/** How long the members continue to run after the last step, so that short timers expire. */
export const AFTERWARDS_MS = 1000;
const MAX_THINK_MS = 100;
/** How long a fault lasts with two members, where no new leader can end it. */
const OUTAGE_MS = 1000;

/** Runs the steps of one client. `label` selects its random values. */
export async function runSteps(
  target: ClusterUnderTest,
  { seed, steps }: RunSize,
  label: string,
  step: (draw: Draw) => unknown,
  isExpected: (error: unknown) => boolean,
): Promise<void> {
  const draw = Draw.seeded(seed, label);
  const thinking = draw.fork('thinking');
  for (let count = 0; count < steps; count++) {
    await target.sleep(thinking.between(0, MAX_THINK_MS));
    try {
      await step(draw);
    } catch (error) {
      if (!isExpected(error)) {
        throw error ?? 'the workload threw nothing';
      }
    }
  }
}

/** Causes one fault after the other. `own` has those that depend on the kind of service. */
export async function causeFaults<Own extends string>(
  target: ClusterUnderTest,
  faults: readonly (Disturbance | 'restart' | 'reconnect' | NoInfer<Own>)[],
  clients: readonly { readonly name: string; dropSession(): Promise<void> }[],
  draw: Draw,
  isOver: () => boolean,
  own: Record<Own, () => Promise<void>>,
): Promise<void> {
  while (!isOver() && faults.length > 0) {
    await target.sleep(draw.between(...CALM_MS), isOver);
    const fault = draw.pick(faults);
    if (fault in own) {
      await own[fault as Own]();
    } else if (fault === 'reconnect') {
      const client = draw.pick(clients);
      target.story.tell(`${client.name} loses its session`);
      await client.dropSession();
    } else if (fault === 'restart') {
      await target.snapshot();
      await hitAndRecover(target, draw.pick(target.cluster.members), 'kill');
    } else {
      await hitAndRecover(target, await target.catchUp(), fault as Disturbance);
    }
  }
}

/** Causes a fault, and waits until another member leads if enough are left. Returns a function that ends the fault. */
export async function hit(target: ClusterUnderTest, member: SimulatedMember, how: Disturbance): Promise<() => void> {
  const { world, cluster, story } = target;
  story.tell(`member ${member.id}${member.isLeader ? ', the leader,' : ''} is hit: ${how}`);
  const others = cluster.members.filter((other) => other !== member && other.isThere);
  const restore = disturb(world, cluster, member, how);
  if (others.length > cluster.members.length / 2) {
    await target.expect('a new leader', () => others.some(({ isLeader }) => isLeader));
  }
  return restore;
}

export async function hitAndRecover(
  target: ClusterUnderTest,
  member: SimulatedMember,
  how: Disturbance,
): Promise<void> {
  const restore = await hit(target, member, how);
  if (target.cluster.members.length === 2) {
    await target.sleep(OUTAGE_MS);
  }
  restore();
  const leader = await target.catchUp();
  target.story.tell(`member ${member.id} is back, and member ${leader.id} leads`);
}
