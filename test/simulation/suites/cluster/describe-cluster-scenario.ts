import { formatDuration } from '../../../../src/agrona/internal.ts';
import type { DiskFaults, LinkFaults } from '../../../../src/platform/simulated/mod.ts';
import { describeFirewall } from './firewall.ts';
import {
  type ClusterFault,
  type ClusterScenario,
  type LeftOut,
  type MemberScenario,
  REQUEST_KINDS,
  type When,
  type Whom,
} from './scenario.ts';
import { describeSlowness } from './slowness.ts';

/** Describes a scenario in words, for the investigation of a failure. */
export function describeClusterScenario(scenario: ClusterScenario): string[] {
  const { timeouts, snapshotIntervalNs, ownSnapshots } = scenario;
  const snapshots = Number.isFinite(snapshotIntervalNs)
    ? `a snapshot every ${time(snapshotIntervalNs)}`
    : 'no requests for snapshots';
  const own =
    ownSnapshots === undefined
      ? 'no snapshots by themselves'
      : `snapshots by themselves after ${ownSnapshots.snapshotLogLength} bytes and ${time(ownSnapshots.snapshotIntervalNs)}`;
  return [
    `${scenario.members.length} members with ${scenario.serviceCount} service(s) each, with a state of ${scenario.stateLength} bytes, faults for ${time(scenario.faultsNs)}, ${snapshots}, ${own}, purges ${scenario.purge}, file sync level ${scenario.fileSyncLevel}, mark files ${scenario.removesMarkFiles ? 'removed' : 'kept'}`,
    `of all questions are long ${percent(scenario.longQuestions)}, ${REQUEST_KINDS.map((kind) => `'${kind}' ${percent(scenario.requests[kind])}`).join(', ')}; a session ends after ${percent(scenario.goodbyes)} of all answers`,
    `a busy duty cycle takes ${time(scenario.cycleNs)}, an idle one up to ${time(scenario.idleNs)}; links ${links(scenario.links)}`,
    timeouts === undefined
      ? 'timeouts of a local network'
      : `heartbeats every ${time(timeouts.leaderHeartbeatIntervalNs)}, timeout after ${time(timeouts.leaderHeartbeatTimeoutNs)}; ` +
        `election timeout ${time(timeouts.electionTimeoutNs)}, canvass ${time(timeouts.startupCanvassTimeoutNs)}`,
    ...scenario.members.map(member),
    ...scenario.clients.map(({ name, thinkNs }) => `client ${name} thinks for ${time(thinkNs)}`),
    ...(scenario.feed === undefined ? [] : [`results are enforced, with a feed: ${JSON.stringify(scenario.feed)}`]),
    ...scenario.faults.map((fault) => `${when(fault)}: ${describeClusterFault(fault)}`),
    ...(scenario.leftOut === undefined ? [] : [`afterwards ${describeLeftOut(scenario.leftOut)}`]),
    ...(scenario.slowness === undefined ? [] : [`then ${describeSlowness(scenario.slowness)}`]),
    ...(scenario.silenceNs === 0 ? [] : [`at the end, clients are silent for ${time(scenario.silenceNs)}`]),
    ...(scenario.lastWork === undefined ? [] : [`then ${describeLastWork(scenario.lastWork)}`]),
  ];
}

/** Describes the members that stay broken: 'm1 and m2 stay deaf'. */
export function describeLeftOut({ members, how }: LeftOut): string {
  return `${members.map((id) => `m${id}`).join(' and ')} ${members.length === 1 ? 'stays' : 'stay'} ${typeof how === 'string' ? how : describeFirewall(how)}`;
}

export function describeLastWork({ isOfAll, forNs }: NonNullable<ClusterScenario['lastWork']>): string {
  return `the services of ${isOfAll ? 'all members' : 'the leader'} compute for ${time(forNs)}`;
}

export function describeClusterFault(fault: ClusterFault): string {
  switch (fault.kind) {
    case 'kill':
      return `${whom(fault.member)} is killed${later(fault.afterOperations)}, back after ${time(fault.restartAfterNs)}`;
    case 'kill-component':
      return `the ${fault.component} of ${whom(fault.member)} is killed, which is noticed after ${time(fault.noticedAfterNs)}`;
    case 'crash':
      return `the machine of ${whom(fault.member)} crashes${later(fault.afterOperations)}, back after ${time(fault.restartAfterNs)}`;
    case 'kill-all':
      return `all ${fault.isCrash ? 'machines crash' : 'members are killed'} within ${time(fault.spreadNs)}, back after ${time(fault.restartAfterNs)}`;
    case 'wipe':
      return `${whom(fault.member)} loses all its files, back after ${time(fault.restartAfterNs)}`;
    case 'foreign-volume':
      return `${whom(fault.member)} runs on the volume of another cluster for ${time(fault.forNs)}`;
    case 'stop':
      return `${whom(fault.member)} is told to end, back after ${time(fault.restartAfterNs)}`;
    case 'shut-down':
      return `the cluster is shut down ${fault.hasSnapshot ? 'with a snapshot' : 'without a snapshot'}`;
    case 'hand-over':
      return `the leader is asked to hand over to ${fault.successor < 0 ? 'any member' : whom(fault.successor)}`;
    case 'replace':
      return `${whom(fault.member)} is removed, and a new one with its id is started after ${time(fault.restartAfterNs)} and added`;
    case 'suspend':
      return `the cluster is suspended for ${time(fault.forNs)}`;
    case 'disk':
      return `the disk of ${whom(fault.member)} ${fault.isFull ? 'is full' : `has ${links(fault.faults)}`} for ${time(fault.forNs)}`;
    case 'fill':
      return `the disks of ${fault.member === 'all' ? 'all members' : whom(fault.member)} have ${fault.restLength} bytes left for ${time(fault.forNs)}`;
    case 'restore':
      return `all members are killed, and get the directories of the leader, back after ${time(fault.restartAfterNs)}`;
    case 'pause':
      return `${whom(fault.member)} is paused for ${time(fault.forNs)}`;
    case 'pause-component':
      return `the ${fault.component} of ${whom(fault.member)} is paused for ${time(fault.forNs)}`;
    case 'clock':
      return `the clock of ${whom(fault.member)} is ${fault.offsetMs} ms off and drifts by ${fault.driftPpm} ppm for ${time(fault.forNs)}`;
    case 'maze':
      return `${percent(fault.fraction)} of all links between members are down, others every ${time(fault.everyNs)}, for ${time(fault.forNs)}`;
    case 'slow':
      return `${whom(fault.member)} is slow for ${time(fault.forNs)}: it runs for ${time(fault.runsNs)}, then is paused for ${time(fault.standsNs)}`;
    case 'partition':
      return `${whom(fault.member)} and ${fault.companions} others are cut off (${fault.direction}) for ${time(fault.forNs)}`;
    case 'firewall':
      return `${whom(fault.member)} is ${describeFirewall(fault.firewall)} for ${time(fault.forNs)}`;
    case 'weather':
      return `links ${links(fault.links)} for ${time(fault.forNs)}`;
    case 'busy':
      return `the services of ${fault.member === 'all' ? 'all members' : whom(fault.member)} compute for ${time(fault.forNs)}`;
    case 'kill-client':
      return `client ${fault.client} is killed`;
    case 'pause-client':
      return `client ${fault.client} is paused for ${time(fault.forNs)}`;
  }
}

function when({ atNs, edge }: When): string {
  if (edge === undefined) {
    return `at ${time(atNs)}`;
  }
  return edge === 'COMMIT'
    ? `after ${time(atNs)}, when the leader has a message to commit`
    : `after ${time(atNs)}, when a member comes to ${edge}`;
}

function later(operations: number): string {
  return operations === 0 ? '' : ` ${operations} operations later`;
}

function member({ name, isOneLoop, clockDriftPpm, clockOffsetMs, syncLatencyNs }: MemberScenario): string {
  return `member ${name}: ${isOneLoop ? 'one loop' : 'four processes'}, clock ${clockDriftPpm} ppm and ${clockOffsetMs} ms off, a sync takes ${time(syncLatencyNs)}`;
}

function whom(member: Whom): string {
  return member === 'leader' ? 'the leader' : member === 'at edge' ? 'this member' : `member ${member}`;
}

function percent(fraction: number): string {
  return `${Number((100 * fraction).toPrecision(2))} %`;
}

function links(faults: Partial<LinkFaults> | Partial<DiskFaults>): string {
  return Object.entries(faults)
    .map(([name, value]) => `${name} ${typeof value === 'number' ? Number(value.toPrecision(3)) : value}`)
    .join(', ');
}

function time(ns: number): string {
  return formatDuration(Math.round(ns / 1000) * 1000);
}
