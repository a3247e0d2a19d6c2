import { formatDuration, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import type { ClusterStage } from './cluster-stage.ts';
import type { OperatedMember } from './operated-member.ts';
import type { Slowness } from './scenario.ts';

/** The limits within which members elect a leader with default options. */
const MAX_LATENCY_NS = 150 * MILLISECOND_NS;
const MAX_SYNC_NS = SECOND_NS;

/** Draws distant members, slow disks, or both. A third of the values are the limits. */
export function drawSlowness(draw: Draw): Slowness {
  const upTo = (limitNs: number): number =>
    Math.min(limitNs, Math.round(draw.magnitude(limitNs / 10, 3 * limitNs) / MILLISECOND_NS) * MILLISECOND_NS);
  const kind = draw.pick(['links', 'disks', 'both']);
  return {
    latencyNs: kind === 'disks' ? 0 : upTo(MAX_LATENCY_NS),
    syncLatencyNs: kind === 'links' ? 0 : upTo(MAX_SYNC_NS),
  };
}

export function describeSlowness({ latencyNs, syncLatencyNs }: Slowness): string {
  return `round trips between members take ${formatDuration(2 * latencyNs)} more, and syncs ${formatDuration(syncLatencyNs)}`;
}

/** Makes all members slow. Returns the function that ends that. */
export function slowDown(stage: ClusterStage, members: readonly OperatedMember[], slowness: Slowness): () => void {
  const { scenario, story, world } = stage;
  const delay = (extraNs: number): void => {
    for (const { scenario: from } of members) {
      for (const { scenario: to } of members.filter((other) => other.scenario !== from)) {
        world.link(from.name, to.name).set({ latencyNs: (scenario.links.latencyNs ?? 0) + extraNs });
      }
    }
  };
  story.tell(describeSlowness(slowness));
  story.visit('fault: slowness');
  delay(slowness.latencyNs);
  for (const member of slowness.syncLatencyNs > 0 ? members : []) {
    member.breakDisk({ syncLatencyNs: slowness.syncLatencyNs }, false);
  }
  return () => {
    delay(0);
    for (const member of members) {
      member.repairDisk();
    }
  };
}
