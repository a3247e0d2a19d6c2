import { KIB, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import {
  drawBusyServices,
  drawChanges,
  drawClusterFaults,
  drawDiskTrouble,
  drawFirewalls,
  drawLastWork,
  drawLeftOut,
  drawStorageLoss,
} from './draw-cluster-faults.ts';
import {
  type ClusterClientScenario,
  type ClusterScenario,
  type ClusterTimeouts,
  type MemberScenario,
  REQUEST_KINDS,
  type RequestKind,
} from './scenario.ts';
import { drawSlowness } from './slowness.ts';

/** The session timeout for local networks, plus one second. */
const USUAL_SILENCE_NS = 6 * SECOND_NS;

/** A snapshot of such a state takes longer than many other messages, and is many times as long as a term. */
const MAX_STATE_LENGTH = 500_000;

/** Draws a cluster, its clients and its faults from a seed. */
export function drawClusterScenario(seed: number): ClusterScenario {
  const draw = Draw.seeded(seed, 'cluster');
  const memberCount = draw.chance(0.75) ? 3 : 5;
  const faultsNs = draw.between(10, 25) * SECOND_NS;
  const latencyNs = draw.magnitude(20_000, 5 * MILLISECOND_NS);
  const timeouts = drawTimeouts(draw.fork('timeouts'), latencyNs);
  const members = drawMembers(draw.fork('members'), memberCount);
  const clients = drawClients(draw.fork('clients'));
  const range = { memberCount, clientCount: clients.length, faultsNs };
  const faults = drawClusterFaults(draw.fork('faults'), range);
  const hasCrash = faults.some((fault) => fault.kind === 'crash' || (fault.kind === 'kill-all' && fault.isCrash));
  const scenario: ClusterScenario = {
    seed,
    cycleNs: draw.magnitude(20_000, 200_000),
    idleNs: draw.magnitude(MILLISECOND_NS, 4 * MILLISECOND_NS),
    members,
    clients,
    links: { latencyNs, ...(draw.chance(0.3) && { loss: draw.real(0.01) }) },
    faultsNs,
    faults: [
      ...faults,
      ...drawBusyServices(draw.fork('busy'), range),
      ...drawDiskTrouble(draw.fork('disk trouble'), range),
      ...drawChanges(draw.fork('changes'), range, faults),
      ...drawStorageLoss(draw.fork('storage loss'), range),
      ...drawFirewalls(draw.fork('firewalls'), range),
    ],
    leftOut: drawLeftOut(draw.fork('left out'), memberCount),
    slowness: timeouts === undefined ? drawSlowness(draw.fork('slowness')) : undefined,
    timeouts,
    snapshotIntervalNs: draw.chance(0.7) ? draw.magnitude(SECOND_NS, 12 * SECOND_NS) : Number.POSITIVE_INFINITY,
    ownSnapshots: drawOwnSnapshots(draw.fork('own snapshots')),
    purge: draw.fork('purge').pick(['never', 'always', 'always', 'with little space']),
    fileSyncLevel: draw.pick(hasCrash ? [1, 2] : [0, 0, 1, 2]),
    removesMarkFiles: draw.chance(0.6),
    keys: ['a', 'b', 'c'].slice(0, draw.between(1, 3)),
    serviceCount: draw.chance(0.25) ? 2 : 1,
    stateLength: draw.fork('state').magnitude(1, MAX_STATE_LENGTH),
    longQuestions: draw.chance(0.4) ? draw.real(0.3) : 0,
    requests: drawRequests(draw.fork('requests')),
    goodbyes: draw.chance(0.3) ? draw.real(0.05) : 0,
    silenceNs: draw.chance(0.3) ? (timeouts?.sessionTimeoutNs ?? USUAL_SILENCE_NS) + SECOND_NS : 0,
    lastWork: drawLastWork(draw.fork('last work'), timeouts?.leaderHeartbeatTimeoutNs ?? SECOND_NS),
  };
  const busyLog = draw.fork('busy log');
  return scenario.purge !== 'never' && busyLog.chance(0.5) ? withShortLog(busyLog, scenario) : scenario;
}

/** Makes the log grow so fast, and snapshots so frequent, that a member falls behind the purged log within a few seconds. */
function withShortLog(draw: Draw, scenario: ClusterScenario): ClusterScenario {
  const thinkNs = draw.magnitude(10 * MILLISECOND_NS, 40 * MILLISECOND_NS);
  // A new member is added when it has caught up. With a slower disk, these snapshots would take all of its time.
  const longestSyncNs = scenario.faults.some(({ kind }) => kind === 'replace') ? 2 * MILLISECOND_NS : Infinity;
  return {
    ...scenario,
    members: scenario.members.map((each) => ({ ...each, syncLatencyNs: Math.min(each.syncLatencyNs, longestSyncNs) })),
    clients: scenario.clients.map((client, i) => (i === 0 ? { ...client, thinkNs } : client)),
    longQuestions: 0.9,
    stateLength: Math.min(scenario.stateLength, 20_000),
    ownSnapshots: { snapshotLogLength: draw.magnitude(64 * KIB, 256 * KIB), snapshotIntervalNs: 0 },
  };
}

function drawMembers(draw: Draw, count: number): MemberScenario[] {
  return Array.from({ length: count }, (_, id) => ({
    name: `m${id}`,
    address: `10.0.0.${id + 1}`,
    isOneLoop: draw.chance(0.7),
    clockDriftPpm: draw.chance(0.5) ? draw.between(-300, 300) : 0,
    clockOffsetMs: draw.chance(0.3) ? draw.between(-2000, 2000) : 0,
    syncLatencyNs: draw.fork(`disk ${id}`).magnitude(50_000, 10 * MILLISECOND_NS),
  }));
}

/**
 * Draws the clients. Most of them pause for so long between requests that a run has time for many elections; some hardly pause.
 */
function drawClients(draw: Draw): ClusterClientScenario[] {
  const thinkNs = draw.chance(0.15) ? 2 * MILLISECOND_NS : 20 * MILLISECOND_NS;
  return Array.from({ length: draw.between(1, 3) }, (_, i) => ({
    name: `c${i}`,
    address: `10.0.1.${i + 1}`,
    thinkNs: draw.magnitude(thinkNs, 50 * thinkNs),
  }));
}

/** Draws timeouts from those of a slow network down to a few times the latency. */
function drawTimeouts(draw: Draw, latencyNs: number): ClusterTimeouts | undefined {
  if (draw.chance(0.2)) {
    return undefined;
  }
  const isTight = draw.chance(0.5);
  const electionTimeoutNs = isTight
    ? Math.max(80 * MILLISECOND_NS, latencyNs * draw.between(20, 60))
    : draw.between(300, 1000) * MILLISECOND_NS;
  const leaderHeartbeatTimeoutNs = isTight
    ? Math.round(electionTimeoutNs * (1.5 + draw.real(3)))
    : draw.between(600, 2500) * MILLISECOND_NS;
  return {
    leaderHeartbeatTimeoutNs,
    leaderHeartbeatIntervalNs: Math.floor(leaderHeartbeatTimeoutNs / draw.between(5, 20)),
    electionTimeoutNs,
    electionStatusIntervalNs: Math.floor(electionTimeoutNs / draw.between(8, 20)),
    startupCanvassTimeoutNs: leaderHeartbeatTimeoutNs * draw.between(2, 5),
    sessionTimeoutNs: draw.between(5, 10) * SECOND_NS,
  };
}

function drawOwnSnapshots(draw: Draw): ClusterScenario['ownSnapshots'] {
  if (draw.chance(0.4)) {
    return undefined;
  }
  return {
    snapshotLogLength: draw.chance(0.7) ? draw.magnitude(64 * KIB, 1024 * KIB) : 0,
    snapshotIntervalNs: draw.chance(0.7) ? draw.magnitude(SECOND_NS, 12 * SECOND_NS) : 0,
  };
}

function drawRequests(draw: Draw): Record<RequestKind, number> {
  const fraction = () => (draw.chance(0.6) ? draw.realMagnitude(0.01, 0.2) : 0);
  const requests = Object.fromEntries(REQUEST_KINDS.map((kind) => [kind, fraction()])) as Record<RequestKind, number>;
  return { ...requests, flood: draw.chance(0.1) ? draw.realMagnitude(0.01, 0.1) : 0 };
}
