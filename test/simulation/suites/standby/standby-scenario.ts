import { MILLISECOND_NS } from '../../../../src/agrona/internal.ts';
import { Draw } from '../../../../src/simulation/draw.ts';

export const STEP_KINDS = [
  'snapshot',
  'standby snapshot',
  'kill standby',
  'crash standby',
  'cut off standby',
  'kill source',
  'kill leader',
  'cut off source',
  'cut off leader',
  'loss',
] as const;

/** A fault or a request. Each ends before the next begins. */
export interface Step {
  readonly kind: (typeof STEP_KINDS)[number];
  /** The quiet time before it. */
  readonly afterNs: number;
  readonly forNs: number;
  /** The number of snapshots that the members take meanwhile, after which they may purge their log. */
  readonly snapshots: number;
  /** The number of file or network operations until a kill happens. */
  readonly operations: number;
}

export interface StandbyScenario {
  readonly seed: number;
  readonly hasService: boolean;
  readonly sourceType: 'ANY' | 'LEADER' | 'FOLLOWER';
  readonly initialReplayStart: 'BEGINNING' | 'LATEST_SNAPSHOT';
  readonly snapshotsKept: number;
  /** The latency of the links of the standby. */
  readonly latencyNs: number;
  readonly steps: readonly Step[];
}

export function drawStandbyScenario(seed: number): StandbyScenario {
  const draw = Draw.seeded(seed, 'standby');
  return {
    seed,
    hasService: draw.chance(0.5),
    sourceType: draw.pick(['ANY', 'LEADER', 'FOLLOWER']),
    initialReplayStart: draw.pick(['BEGINNING', 'LATEST_SNAPSHOT']),
    snapshotsKept: draw.between(0, 2),
    latencyNs: draw.magnitude(MILLISECOND_NS / 10, 30 * MILLISECOND_NS),
    steps: Array.from({ length: draw.between(3, 6) }, () => ({
      kind: draw.pick(STEP_KINDS),
      afterNs: draw.magnitude(50, 3000) * MILLISECOND_NS,
      forNs: draw.magnitude(1000, 8000) * MILLISECOND_NS,
      snapshots: draw.pick([0, 1, 3]),
      operations: draw.magnitude(1, 300),
    })),
  };
}

export function describeStandbyScenario({ hasService, latencyNs, steps, ...options }: StandbyScenario): string[] {
  const { initialReplayStart, snapshotsKept, sourceType } = options;
  const ms = (timeNs: number) => `${timeNs / MILLISECOND_NS} ms`;
  return [
    `a standby ${hasService ? 'with' : 'without'} a service, ${ms(latencyNs)} from three members`,
    `sourceType=${sourceType} initialReplayStart=${initialReplayStart} snapshotsKept=${snapshotsKept}`,
    ...steps.map(
      (step) => `after ${ms(step.afterNs)}: ${step.kind}, for ${ms(step.forNs)}, with ${step.snapshots} snapshots`,
    ),
  ];
}
