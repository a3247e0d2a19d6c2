import { MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import { newSuite, type Suite, withoutOne } from '../suite.ts';
import { ClusterRun } from './cluster-run.ts';
import { describeClusterScenario } from './describe-cluster-scenario.ts';
import { drawClusterScenario } from './draw-cluster-scenario.ts';
import { type ClusterClientScenario, type ClusterScenario, INCIDENTS } from './scenario.ts';

const INCIDENTS_PER_SEED = 3;
/** The longest latency of a link or a sync. The time limits are those of a local network. */
const MAX_LATENCY_NS = MILLISECOND_NS;

/** Clusters with the kit's timeouts, whose handlers take time, and which are offered more than they can do. */
export const overloadSuite: Suite = newSuite({
  name: 'overload',
  description: 'bulk jobs saturate the services: other clients, snapshots, failovers and catch-ups finish in time',
  visitable: ['overload', ...INCIDENTS].map((kind) => `fault: ${kind}`),
  draw: drawOverloadScenario,
  describe: (scenario) => [
    ...describeClusterScenario(scenario),
    JSON.stringify({ ...scenario.overload, bulkJobs: scenario.clients.flatMap(({ bulk }) => bulk ?? []) }),
  ],
  newRun: (scenario, options) => new ClusterRun(scenario, options),
  simpler,
});

/** Every fourth seed begins with the faults of the same seed of the cluster suite, under load. */
export function drawOverloadScenario(seed: number): ClusterScenario {
  const base = drawClusterScenario(seed);
  const draw = Draw.seeded(seed, 'overload');
  const hasFaults = seed % 4 === 0;
  const handlerNs = draw.magnitude(4 * MILLISECOND_NS, 20 * MILLISECOND_NS);
  const slowMember = draw.between(0, 2 * base.members.length - 1);
  const bulkClients = Array.from(
    { length: draw.between(2, 4) },
    (_, i): ClusterClientScenario => ({
      name: `b${i}`,
      address: `10.0.2.${i + 1}`,
      thinkNs: SECOND_NS / 10,
      bulk: {
        length: draw.magnitude(32, 200),
        intervalNs: draw.chance(0.2) ? 0 : draw.magnitude(handlerNs / 2, handlerNs),
        ignoresLimits: draw.chance(0.2),
      },
    }),
  );
  return {
    ...base,
    ...(!hasFaults && {
      faults: [],
      faultsNs: 0,
      snapshotIntervalNs: Number.POSITIVE_INFINITY,
      ownSnapshots: undefined,
    }),
    overload: {
      handlerNs,
      otherHandlersShare: draw.pick([1, 1, 0.01]),
      costFactors: base.members.map((_, id) => (id === slowMember ? draw.between(105, 125) / 100 : 1)),
      incidents: draw.some(INCIDENTS, hasFaults ? 1 : INCIDENTS_PER_SEED),
    },
    members: base.members.map((member) => ({
      ...member,
      // The driver of a service in another process would send its answers before their handlers have ended.
      isOneLoop: true,
      syncLatencyNs: Math.min(member.syncLatencyNs, MAX_LATENCY_NS),
    })),
    clients: [{ ...base.clients[0]!, thinkNs: 50 * MILLISECOND_NS }, ...bulkClients],
    links: { latencyNs: Math.min(base.links.latencyNs!, MAX_LATENCY_NS) },
    cycleNs: MILLISECOND_NS / 2,
    idleNs: 4 * MILLISECOND_NS,
    requests: { ...base.requests, flood: 0, leave: 0 },
    longQuestions: Math.min(base.longQuestions, 0.1),
    serviceCount: 1,
    goodbyes: 0,
    leftOut: undefined,
    slowness: undefined,
    timeouts: undefined,
    fileSyncLevel: 1,
    removesMarkFiles: true,
    silenceNs: 0,
    lastWork: undefined,
  };
}

function simpler(scenario: ClusterScenario): ClusterScenario[] {
  const overload = scenario.overload!;
  return [
    ...withoutOne(scenario.faults).map((faults) => ({ ...scenario, faults })),
    ...withoutOne(overload.incidents).map((incidents) => ({ ...scenario, overload: { ...overload, incidents } })),
  ];
}
