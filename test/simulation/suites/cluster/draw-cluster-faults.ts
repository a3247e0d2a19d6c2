import { KIB, MIB, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import type { DiskFaults } from '../../../../src/platform/simulated/mod.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import { drawLinks } from '../transport/draw-links.ts';
import { drawFirewall } from './firewall.ts';
import {
  type ClusterFault,
  type ClusterScenario,
  COMPONENTS,
  type Edge,
  type LeftOut,
  type When,
  type Whom,
} from './scenario.ts';

/** How long the mark file of a killed member delays its successor. */
const MARK_FILE_TIMEOUT_NS = 10 * SECOND_NS;

/** The kinds of faults, some of which occur in each run. A kind that is listed twice is more frequent. */
export const KINDS = [
  'kill',
  'kill',
  'kill-component',
  'crash',
  'crash',
  'stop',
  'shut-down',
  'suspend',
  'disk',
  'pause',
  'pause-component',
  'slow',
  'clock',
  'partition',
  'partition',
  'maze',
  'weather',
  'kill-client',
  'pause-client',
] as const satisfies readonly ClusterFault['kind'][];
type Kind = (typeof KINDS)[number];

/** Faults that can strike one leader after the other. */
const CHAINABLE: readonly Kind[] = ['kill', 'crash', 'stop', 'pause', 'partition', 'maze'];

/** The events for which faults wait. Those that are listed more than once are more likely. */
const EDGES: readonly Edge[] = [
  'COMMIT',
  'COMMIT',
  'COMMIT',
  'CANVASS',
  'NOMINATE',
  'CANDIDATE_BALLOT',
  'CANDIDATE_BALLOT',
  'FOLLOWER_BALLOT',
  'FOLLOWER_BALLOT',
  'LEADER_LOG_REPLICATION',
  'LEADER_REPLAY',
  'LEADER_INIT',
  'LEADER_READY',
  'FOLLOWER_LOG_REPLICATION',
  'FOLLOWER_REPLAY',
  'FOLLOWER_CATCHUP',
  'FOLLOWER_READY',
  'CLOSED',
];

/** The possible targets and times of faults. */
export interface FaultRange {
  readonly memberCount: number;
  readonly clientCount: number;
  readonly faultsNs: number;
}

/**
 * Draws the faults of a run. Each run uses only some kinds of faults: if all of them could happen at once, rare
 * sequences of a single kind would never occur.
 */
export function drawClusterFaults(draw: Draw, range: FaultRange): ClusterFault[] {
  const { faultsNs } = range;
  const at = () => draw.between(2 * SECOND_NS, faultsNs);
  const kinds = draw.some(KINDS, draw.between(1, 8));
  const edges = draw.chance(0.7) ? draw.real(1) : 0;
  const faults = Array.from({ length: draw.magnitude(2, 16) }, () => {
    const edge = draw.chance(edges) ? draw.pick(EDGES) : undefined;
    const member = edge !== undefined && draw.chance(0.6) ? 'at edge' : drawWhom(draw, range);
    return drawFault(draw, range, draw.pick(kinds), { atNs: at(), edge }, member);
  });
  if (draw.chance(0.3)) {
    faults.push(...drawChain(draw, range, at()));
  }
  if (draw.chance(0.1)) {
    faults.push({
      kind: 'kill-all',
      atNs: at(),
      isCrash: draw.chance(0.5),
      spreadNs: draw.magnitude(MILLISECOND_NS, 500 * MILLISECOND_NS),
      restartAfterNs: outageNs(draw),
    });
  }
  return faults.sort((a, b) => a.atNs - b.atNs);
}

/** Draws services with long computations. */
export function drawBusyServices(draw: Draw, range: FaultRange): ClusterFault[] {
  return Array.from({ length: draw.chance(0.3) ? draw.between(1, 3) : 0 }, () => ({
    kind: 'busy',
    atNs: draw.between(2 * SECOND_NS, range.faultsNs),
    member: draw.chance(0.3) ? 'all' : drawWhom(draw, range),
    forNs: workNs(draw),
  }));
}

/** Draws blocked ports. Half of them strike a member in the middle of an election. */
export function drawFirewalls(draw: Draw, range: FaultRange): ClusterFault[] {
  return Array.from({ length: draw.chance(0.4) ? draw.between(1, 4) : 0 }, () => {
    const edge = draw.chance(0.5) ? draw.pick(EDGES) : undefined;
    const member = edge === undefined ? drawWhom(draw, range) : 'at edge';
    const atNs = draw.between(2 * SECOND_NS, range.faultsNs);
    return { kind: 'firewall', atNs, edge, member, forNs: outageNs(draw), firewall: drawFirewall(draw) };
  });
}

/** Draws changes that an operator asks for. Half of them come just before one of the faults. */
export function drawChanges(draw: Draw, range: FaultRange, faults: readonly ClusterFault[]): ClusterFault[] {
  const at = () =>
    draw.chance(0.5)
      ? draw.pick(faults).atNs - draw.magnitude(MILLISECOND_NS, 200 * MILLISECOND_NS)
      : draw.between(2 * SECOND_NS, range.faultsNs);
  const handOvers = Array.from(
    { length: draw.chance(0.5) ? draw.between(1, 8) : 0 },
    (): ClusterFault => ({
      kind: 'hand-over',
      atNs: at(),
      successor: draw.between(-1, range.memberCount - 1),
    }),
  );
  const replacements = Array.from(
    { length: draw.chance(0.4) ? draw.between(1, 3) : 0 },
    (): ClusterFault => ({
      kind: 'replace',
      atNs: at(),
      member: drawWhom(draw, range),
      restartAfterNs: outageNs(draw),
    }),
  );
  return [...handOvers, ...replacements];
}

/** Draws lost disks and foreign volumes. Half of them strike while a second member lags and a third one goes down. */
export function drawStorageLoss(draw: Draw, range: FaultRange): ClusterFault[] {
  const { faultsNs, memberCount } = range;
  return Array.from({ length: draw.chance(0.5) ? draw.between(1, 3) : 0 }, (): ClusterFault[] => {
    const atNs = draw.between(3 * SECOND_NS, faultsNs);
    const member = draw.between(0, memberCount - 1);
    const loss: ClusterFault = draw.chance(0.65)
      ? { kind: 'wipe', atNs, member, restartAfterNs: outageNs(draw) }
      : { kind: 'foreign-volume', atNs, member, forNs: draw.between(3, 15) * SECOND_NS };
    if (draw.chance(0.5)) {
      return [{ ...loss, edge: draw.chance(0.5) ? draw.pick(EDGES) : undefined }];
    }
    const forNs = draw.between(300, 2000) * MILLISECOND_NS;
    const restartAfterNs = draw.between(2, 20) * SECOND_NS;
    return [
      {
        kind: 'partition',
        atNs: atNs - forNs,
        member: (member + 1) % memberCount,
        forNs,
        companions: 0,
        direction: 'both',
      },
      loss,
      { kind: 'kill', atNs, member: (member + 2) % memberCount, afterOperations: 0, restartAfterNs },
    ];
  }).flat();
}

/** Draws disks that fill, and members that are restored. */
export function drawDiskTrouble(draw: Draw, range: FaultRange): ClusterFault[] {
  const at = () => draw.between(2 * SECOND_NS, range.faultsNs);
  const fills = Array.from(
    { length: draw.chance(0.2) ? draw.between(1, 2) : 0 },
    (): ClusterFault => ({
      kind: 'fill',
      atNs: at(),
      member: draw.chance(0.4) ? 'all' : drawWhom(draw, range),
      forNs: outageNs(draw),
      restLength: draw.pick([0, 64 * KIB, MIB]),
    }),
  );
  return draw.chance(0.15) ? [...fills, { kind: 'restore', atNs: at(), restartAfterNs: outageNs(draw) }] : fills;
}

/**
 * Draws how long services compute while nothing else happens. Below 600 ms, the heartbeat timeout expires
 * before a stand-in takes over. A leader that computes alone for much longer than that timeout is replaced.
 */
export function drawLastWork(draw: Draw, leaderHeartbeatTimeoutNs: number): ClusterScenario['lastWork'] {
  const isPossible = leaderHeartbeatTimeoutNs >= 600 * MILLISECOND_NS;
  if (!isPossible || !draw.chance(0.4)) {
    return undefined;
  }
  const isOfAll = draw.chance(0.5);
  return { isOfAll, forNs: Math.min(workNs(draw), isOfAll ? Infinity : 2 * leaderHeartbeatTimeoutNs) };
}

/** Draws the members that stay broken at the end, which are always a minority. */
export function drawLeftOut(draw: Draw, memberCount: number): LeftOut | undefined {
  if (draw.chance(0.4)) {
    return undefined;
  }
  const ids = Array.from({ length: memberCount }, (_, id) => id);
  const how = draw.pick(['dead', 'paused', 'cut off', 'not heard', 'deaf'] as const);
  const members = draw.some(ids, draw.between(1, (memberCount - 1) / 2));
  return { members, how: draw.chance(0.35) ? drawFirewall(draw) : how };
}

/** Draws faults for successive leaders, each of which is hit when it has something to commit. */
function drawChain(draw: Draw, range: FaultRange, atNs: number): ClusterFault[] {
  const kind = draw.pick(CHAINABLE);
  return Array.from({ length: draw.between(3, 8) }, () =>
    drawFault(draw, range, kind, { atNs, edge: 'COMMIT' }, 'leader'),
  );
}

function drawFault(draw: Draw, range: FaultRange, kind: Kind, when: When, member: Whom): ClusterFault {
  const forNs = outageNs(draw);
  const afterOperations = draw.chance(0.6) ? draw.magnitude(1, when.edge === undefined ? 2000 : 200) : 0;
  switch (kind) {
    case 'kill': {
      const restartAfterNs = draw.chance(0.7) ? forNs : MARK_FILE_TIMEOUT_NS;
      return { kind, ...when, member, afterOperations, restartAfterNs };
    }
    case 'kill-component': {
      const noticedAfterNs = draw.magnitude(100 * MILLISECOND_NS, 15 * SECOND_NS);
      return { kind, ...when, member, component: draw.pick(COMPONENTS), noticedAfterNs };
    }
    case 'crash':
      return { kind, ...when, member, afterOperations, restartAfterNs: forNs };
    case 'stop':
      return { kind, ...when, member, restartAfterNs: forNs };
    case 'shut-down':
      return { kind, ...when, hasSnapshot: draw.chance(0.7) };
    case 'disk':
      return { kind, ...when, member, forNs, ...drawDiskFaults(draw) };
    case 'pause':
      return { kind, ...when, member, forNs };
    case 'pause-component':
      return { kind, ...when, member, forNs, component: draw.pick(COMPONENTS) };
    case 'slow': {
      const runsNs = draw.magnitude(200_000, 5 * MILLISECOND_NS);
      return { kind, ...when, member, forNs, runsNs, standsNs: draw.magnitude(MILLISECOND_NS, 50 * MILLISECOND_NS) };
    }
    case 'clock': {
      const offsetMs = (draw.chance(0.5) ? -1 : 1) * draw.magnitude(10, 12_000);
      return { kind, ...when, member, forNs, offsetMs, driftPpm: draw.between(-2000, 2000) };
    }
    case 'partition': {
      const companions = draw.between(0, (range.memberCount - 1) / 2);
      return { kind, ...when, member, forNs, companions, direction: draw.pick(['both', 'both', 'from', 'to']) };
    }
    case 'maze': {
      const everyNs = draw.magnitude(50 * MILLISECOND_NS, 3 * SECOND_NS);
      return { kind, ...when, forNs, everyNs, fraction: 0.1 + draw.real(0.6) };
    }
    case 'weather':
      return { kind, ...when, forNs, links: drawLinks(draw) };
    case 'suspend':
      return { kind, ...when, forNs };
    case 'kill-client':
      return { kind, ...when, client: draw.between(0, range.clientCount - 1) };
    case 'pause-client':
      return { kind, ...when, client: draw.between(0, range.clientCount - 1), forNs };
  }
}

function drawDiskFaults(draw: Draw): { readonly faults: Partial<DiskFaults>; readonly isFull: boolean } {
  switch (draw.pick(['slow', 'failing', 'dead', 'full'] as const)) {
    case 'slow':
      return { faults: { syncLatencyNs: draw.magnitude(MILLISECOND_NS, 200 * MILLISECOND_NS) }, isFull: false };
    case 'failing':
      return { faults: { writeError: draw.real(0.2), syncError: draw.real(0.2) }, isFull: false };
    case 'dead':
      return { faults: { writeError: 1, syncError: 1, readError: 1 }, isFull: false };
    case 'full':
      return { faults: {}, isFull: true };
  }
}

function drawWhom(draw: Draw, { memberCount }: FaultRange): Whom {
  return draw.chance(0.5) ? 'leader' : draw.between(0, memberCount - 1);
}

function workNs(draw: Draw): number {
  return draw.magnitude(200 * MILLISECOND_NS, 20 * SECOND_NS);
}

function outageNs(draw: Draw): number {
  return draw.magnitude(30 * MILLISECOND_NS, 8 * SECOND_NS);
}
