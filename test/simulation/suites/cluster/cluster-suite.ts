import { SECOND_NS } from '../../../../src/agrona/internal.ts';
import { ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import { newSuite, type Suite, withoutOne } from '../suite.ts';
import { ClusterRun } from './cluster-run.ts';
import { describeClusterScenario } from './describe-cluster-scenario.ts';
import { KINDS } from './draw-cluster-faults.ts';
import { drawClusterScenario } from './draw-cluster-scenario.ts';
import { withFeed } from './feed.ts';
import { VISITED_EVENTS } from './member-events.ts';
import { COPIED_SNAPSHOT } from './operated-member.ts';
import { type ClusterFault, type ClusterScenario, REACTIONS, REQUEST_KINDS } from './scenario.ts';

/** Lower seeds are kept as regression tests, which another load would lead past their faults. */
const FIRST_FEED_SEED: number = 1_000_000;

/** All kinds of faults, including named variants. */
const FAULTS = new Set<ClusterFault['kind']>([
  ...KINDS,
  'kill-all',
  'wipe',
  'foreign-volume',
  'busy',
  'fill',
  'restore',
  'hand-over',
  'replace',
  'firewall',
]);
const REQUESTS = [...REQUEST_KINDS, 'snapshot', 'goodbye', 'get', 'put', 'swap'];
/** All election states except INIT, in which elections start and to which they never return. */
const STATES = Object.keys(ElectionState).filter((state) => state !== 'INIT');

/** Whole clusters with clients, whose members are killed, crash, are paused or cut off. */
export const clusterSuite: Suite = newSuite({
  name: 'cluster',
  description: 'clusters of three and five: one leader per term, equal logs and services, nothing lost, linearizable',
  visitable: [
    ...[...FAULTS].map((kind) => `fault: ${kind}`),
    'fault: slowness',
    'fault: upgrade',
    ...[...REACTIONS, 'isClosing'].map((reaction) => `feed: ${reaction}`),
    ...REQUESTS.map((kind) => `request: ${kind}`),
    ...['COMMIT', ...STATES].map((edge) => `edge: ${edge}`),
    ...STATES.map((state) => `election: ${state}`),
    ...VISITED_EVENTS.map((event) => `event: ${event}`),
    COPIED_SNAPSHOT,
  ],
  draw: (seed) =>
    seed < FIRST_FEED_SEED ? drawClusterScenario(seed) : withFeed(Draw.seeded(seed, 'feed'), drawClusterScenario(seed)),
  describe: describeClusterScenario,
  newRun: (scenario, options) => new ClusterRun(scenario, options),
  simpler,
});

function simpler(scenario: ClusterScenario): ClusterScenario[] {
  const { clients, faults, leftOut, longQuestions, requests, serviceCount, snapshotIntervalNs } = scenario;
  const last = clients.length - 1;
  const rarely = clients.map((client) => ({ ...client, thinkNs: 4 * client.thinkNs }));
  return [
    ...withoutOne(faults).map((fewer) => ({ ...scenario, faults: fewer })),
    ...(last === 0
      ? []
      : [
          {
            ...scenario,
            clients: clients.slice(0, last),
            faults: faults.filter((fault) => !('client' in fault && fault.client === last)),
          },
        ]),
    ...(rarely.some(({ thinkNs }) => thinkNs > SECOND_NS) ? [] : [{ ...scenario, clients: rarely }]),
    ...(leftOut === undefined ? [] : [{ ...scenario, leftOut: undefined }]),
    ...(scenario.slowness === undefined ? [] : [{ ...scenario, slowness: undefined }]),
    ...(scenario.lastWork === undefined ? [] : [{ ...scenario, lastWork: undefined }]),
    ...(scenario.feed === undefined ? [] : [{ ...scenario, feed: undefined }]),
    ...(longQuestions === 0 ? [] : [{ ...scenario, longQuestions: 0 }]),
    ...REQUEST_KINDS.filter((kind) => requests[kind] > 0).map((kind) => ({
      ...scenario,
      requests: { ...requests, [kind]: 0 },
    })),
    ...(scenario.purge === 'never' ? [] : [{ ...scenario, purge: 'never' as const }]),
    ...(serviceCount === 1 ? [] : [{ ...scenario, serviceCount: 1 }]),
    ...(Number.isFinite(snapshotIntervalNs) ? [{ ...scenario, snapshotIntervalNs: Number.POSITIVE_INFINITY }] : []),
  ];
}
