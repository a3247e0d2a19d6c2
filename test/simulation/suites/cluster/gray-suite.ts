import { MILLISECOND_NS } from '../../../../src/agrona/internal.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import { newSuite, type Suite, withoutOne } from '../suite.ts';
import { ClusterRun } from './cluster-run.ts';
import { describeClusterScenario } from './describe-cluster-scenario.ts';
import { drawClusterScenario } from './draw-cluster-scenario.ts';
import { drawFirewall } from './firewall.ts';
import { drawMemberFaults } from './member-faults.ts';
import { type ClusterScenario, GRAY_KINDS, type GrayFailure, LINK_FAULT_KINDS } from './scenario.ts';

/** Clusters with the kit's timeouts, in which a minority is sick but not dead. */
export const graySuite: Suite = newSuite({
  name: 'gray',
  description:
    'a minority with hung or slow disks, bad links, blocked ports or no CPU is not repaired: the cluster keeps answering',
  visitable: [...GRAY_KINDS, ...LINK_FAULT_KINDS, 'blocked ports', 'slowness'].map((kind) => `fault: ${kind}`),
  draw: drawGrayScenario,
  describe: (scenario) => [...describeClusterScenario(scenario), JSON.stringify(scenario.grayFailures)],
  newRun: (scenario, options) => new ClusterRun(scenario, options),
  simpler: (scenario) => simplerFailures(scenario.grayFailures!).map((grayFailures) => ({ ...scenario, grayFailures })),
});

/** Earlier seeds draw one fault for each sick member. Regression tests depend on that. */
const FIRST_COMBINED_SEED = 10_000;

function simplerFailures(failures: readonly GrayFailure[]): (readonly GrayFailure[])[] {
  const withFewerFaults = failures.flatMap((failure, index) =>
    withoutOne(failure.combination ?? []).map((combination) => failures.with(index, { ...failure, combination })),
  );
  return [...withoutOne(failures), ...withFewerFaults];
}

function drawGrayScenario(seed: number): ClusterScenario {
  const base = drawClusterScenario(seed);
  const draw = Draw.seeded(seed, 'gray');
  const isCombined = seed >= FIRST_COMBINED_SEED;
  const grayFailures = Array.from({ length: base.members.length >> 1 }, (_, index): GrayFailure => {
    const failure = { kind: draw.pick(GRAY_KINDS), isOfLeader: draw.chance(0.75), severity: draw.real(1) };
    if (isCombined) {
      return { ...failure, combination: drawMemberFaults(draw.fork(`faults ${index}`), base.members.length - 1) };
    }
    const isFirewall = index === 0 && seed % 4 === 1;
    return isFirewall ? { ...failure, kind: 'blocked ports', firewall: drawFirewall(draw.fork('firewall')) } : failure;
  });
  // All members share one call stack. A healthy one must not be waiting, in a sync or a snapshot, when a sick one blocks.
  const canBlock = grayFailures
    .flatMap((failure) => failure.combination ?? [failure])
    .some(({ kind }) => ['hung syncs', 'slow syncs', 'stuck service'].includes(kind));
  const hasSlowDisks = (base.slowness?.syncLatencyNs ?? 0) > 0;
  return {
    ...base,
    ...(canBlock && { members: base.members.map((member) => ({ ...member, syncLatencyNs: 0 })) }),
    ...((canBlock || hasSlowDisks) && { snapshotIntervalNs: Number.POSITIVE_INFINITY, ownSnapshots: undefined }),
    grayFailures,
    slowness: canBlock && hasSlowDisks ? undefined : base.slowness,
    cycleNs: MILLISECOND_NS,
    idleNs: 10 * MILLISECOND_NS,
    // A leader that only one client cannot reach stays.
    clients: Array.from({ length: isCombined ? 2 : 1 }, (_, i) => ({
      name: `c${i}`,
      address: `10.0.1.${i + 1}`,
      thinkNs: 200 * MILLISECOND_NS,
    })),
    requests: { ...base.requests, flood: 0, leave: 0 },
    goodbyes: 0,
    faults: [],
    faultsNs: 0,
    leftOut: undefined,
    timeouts: undefined,
    fileSyncLevel: 1,
    removesMarkFiles: true,
    silenceNs: 0,
    lastWork: undefined,
  };
}
