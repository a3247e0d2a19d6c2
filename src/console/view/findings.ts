import type { ErrorView } from '../../observe/mod.ts';
import { type ClusterState, clustersOf, type MemberState, standbysOf } from './clusters.ts';
import type { ConsoleView, MachineView } from './console-view.ts';
import type { History } from './history.ts';
import { type ServiceState, servicesOf } from './services.ts';
import { ageText, bytesText } from './text.ts';

/**
 * A backlog that lasts for less than this is not reported as a lag: the member may just not have received the last messages yet.
 */
const MAX_LAG_MS = 4_000;
/** The maximum difference between synchronized clocks. */
const MAX_CLOCK_DIFFERENCE_MS = 1_000;
/** Errors older than this are not reported. */
const RECENT_MS = 600_000;
/** The free share of a disk below which there is a warning, and the one below which there is an alarm. */
const DISK_WARNING = 0.1;
const DISK_ALARM = 0.03;

/** A problem that an operator should know about, as a sentence. */
export interface Finding {
  readonly severity: 'alarm' | 'warning';
  readonly text: string;
  /** The page with more details. */
  readonly page: 'service' | 'cluster' | 'streams' | 'archive' | 'errors' | 'counters';
}

/** Summarizes the leaders of all clusters. The text changes only when a leader does. */
export function headlineOf(view: ConsoleView): string {
  const clusters = clustersOf(view);
  if (clusters.length === 0) {
    if (standbysOf(view).length > 0) {
      return 'A standby, and no member here';
    }
    const isAnythingKnown = view.machines.some(({ observation }) => (observation?.drivers.length ?? 0) > 0);
    return isAnythingKnown ? 'No cluster member here' : 'Nothing found';
  }
  const isOnlyOne = clusters.length === 1;
  return clusters
    .map(({ name, leader, members }) => {
      const cluster = isOnlyOne ? '' : `Cluster ${name}: `;
      if (leader !== undefined) {
        return `${cluster}${isOnlyOne ? 'Member' : 'member'} ${leader.view.memberId} leads`;
      }
      const isFollowing = members.some(isFollowingSomebody);
      return `${cluster}${isFollowing ? 'The leader is on another machine' : isOnlyOne ? 'No leader' : 'no leader'}`;
    })
    .join('. ');
}

/** Returns all problems, alarms first. */
export function findingsOf(view: ConsoleView, history: History): Finding[] {
  const findings = [
    ...view.machines.flatMap(machineFindings),
    ...clustersOf(view).flatMap((cluster) => clusterFindings(cluster, history)),
    ...standbysOf(view).flatMap(standbyFindings),
    ...servicesOf(view).flatMap(effectFindings),
    ...errorFindings(view),
  ];
  return findings.sort((a, b) => Number(a.severity !== 'alarm') - Number(b.severity !== 'alarm'));
}

function effectFindings({ report: { name: service, effects } }: ServiceState): Finding[] {
  const texts = effects?.pausedBy === undefined ? [] : [`The effects of ${service} are paused`];
  for (const { name, gaveUp, lacksWorker, kept } of effects?.kinds ?? []) {
    if (gaveUp > 0) {
      texts.push(`${gaveUp} '${name}' effect${gaveUp === 1 ? '' : 's'} of ${service} gave up`);
    }
    if (kept !== undefined) {
      texts.push(`${service} cannot apply the outcome of ${kept} '${name}' effect${kept === 1 ? '' : 's'}`);
    }
    if (lacksWorker) {
      texts.push(`No worker runs the '${name}' effects of ${service}`);
    }
  }
  return texts.map((text) => ({ severity: 'warning', page: 'service', text }));
}

function machineFindings({ url, observation, problem }: MachineView): Finding[] {
  const findings: Finding[] = [];
  if (problem !== undefined) {
    const name = observation?.host ?? url ?? 'this machine';
    findings.push({ severity: 'alarm', page: 'cluster', text: `${name} cannot be observed: ${problem}` });
  }
  for (const { directory, reason } of observation?.problems ?? []) {
    findings.push({ severity: 'warning', page: 'cluster', text: `${directory}: ${reason}` });
  }
  for (const { diskFree, diskSize, directory } of observation?.archives ?? []) {
    const free = diskFree === undefined || !diskSize ? 1 : diskFree / diskSize;
    if (free < DISK_WARNING) {
      findings.push({
        severity: free < DISK_ALARM ? 'alarm' : 'warning',
        page: 'archive',
        text: `The disk of ${directory} on ${observation!.host} has only ${bytesText(diskFree!)} left`,
      });
    }
  }
  return findings;
}

function clusterFindings(cluster: ClusterState, history: History): Finding[] {
  const { clusterId, members, leader } = cluster;
  const alarm = (text: string): Finding => ({ severity: 'alarm', page: 'cluster', text });
  const warning = (text: string): Finding => ({ severity: 'warning', page: 'cluster', text });
  const running = members.filter(({ isRunning }) => isRunning);
  if (running.length === 0) {
    return [alarm(`Cluster ${cluster.name} is down`)];
  }
  const findings: Finding[] = [];
  if (leader === undefined && !running.some(isFollowingSomebody)) {
    const states = running.map(
      ({ view }) => `member ${view.memberId} is in ${view.electionState ?? 'an unknown state'}`,
    );
    findings.push(alarm(`Cluster ${cluster.name} has no leader: ${states.join(', ')}`));
  }
  if (leader?.view.state === 'SUSPENDED') {
    findings.push(warning(`Cluster ${cluster.name} is suspended: it accepts no messages until it is resumed`));
  }
  for (const { key, view, machine, isRunning } of members) {
    const name = `Member ${view.memberId}`;
    if (!isRunning) {
      if (machine.problem === undefined) {
        findings.push(alarm(`${name} is down${sinceText(view.heartbeatMs, machine)}`));
      }
      continue;
    }
    if (view.unhealthyReason !== undefined) {
      findings.push(alarm(`${name} is unhealthy: ${view.unhealthyReason}`));
    }
    const { clockDifferenceMs = 0 } = view;
    if (Math.abs(clockDifferenceMs) >= MAX_CLOCK_DIFFERENCE_MS) {
      const direction = clockDifferenceMs > 0 ? 'fast' : 'slow';
      findings.push(
        warning(
          `The clock of member ${view.memberId} is ${ageText(Math.abs(clockDifferenceMs))} ${direction}, compared with most others`,
        ),
      );
    }
    const lagMs = history.msAbove(`log/${clusterId}`, view.appendPosition ?? Number.POSITIVE_INFINITY);
    if (leader !== undefined && lagMs > MAX_LAG_MS) {
      const bytes = bytesText(cluster.logEnd - view.appendPosition!);
      findings.push(warning(`${name} lags behind the leader by ${bytes} for more than ${ageText(lagMs)}`));
    }
    for (const { busyWith, serviceId, report, isAlive, position = Number.POSITIVE_INFINITY } of view.services) {
      const serviceLagMs = history.msAbove(`commit/${key}`, position);
      if (!isAlive) {
        findings.push(alarm(`Service ${report?.name ?? serviceId} of member ${view.memberId} is down`));
      } else if (serviceLagMs > MAX_LAG_MS && busyWith === undefined) {
        const bytes = bytesText((view.commitPosition ?? position) - position);
        findings.push(
          warning(`Service ${report?.name ?? serviceId} of member ${view.memberId} lags behind its log by ${bytes}`),
        );
      }
    }
  }
  return [...findings, ...handlerFindings(running).map(warning)];
}

function standbyFindings({ view, machine, isRunning }: MemberState): Finding[] {
  if (machine.problem !== undefined || (isRunning && view.standby!.isFollowing)) {
    return [];
  }
  const what = isRunning ? 'follows no member' : `is down${sinceText(view.heartbeatMs, machine)}`;
  return [{ severity: 'warning', page: 'cluster', text: `The standby in ${view.directory} ${what}` }];
}

/** Describes the handlers that are blocking members, or did so recently. All members run the same ones. */
function handlerFindings(running: readonly MemberState[]): string[] {
  const busy = new Map<string, Array<readonly [memberId: number, ms: number]>>();
  const slow: typeof busy = new Map();
  for (const { view, machine } of running) {
    for (const { serviceId, report, busyWith, slowHandlers = [] } of view.services) {
      const add = (found: typeof busy, handler: string, ms: number) => {
        const key = `${handler} of service ${report?.name ?? serviceId}`;
        found.set(key, [...(found.get(key) ?? []), [view.memberId, ms]]);
      };
      if (busyWith !== undefined) {
        add(busy, busyWith.handler, busyWith.forMs);
      }
      for (const { handler, lastMs, longestMs } of slowHandlers) {
        if (machine.observation!.timeMs - lastMs < RECENT_MS) {
          add(slow, handler, longestMs);
        }
      }
    }
  }
  const textOf = (places: ReadonlyArray<readonly [memberId: number, ms: number]>, verb: string) => {
    const seconds = Math.max(...places.map(([, ms]) => ms)) / 1000;
    const ids = places.map(([memberId]) => memberId);
    return `${verb} ${seconds.toFixed(1)} s on member${ids.length === 1 ? '' : 's'} ${ids.join(', ')}`;
  };
  return [
    ...[...busy].map(([handler, places]) => `Calls are blocked by ${handler}, which ${textOf(places, 'has run for')}`),
    ...[...slow].map(([handler, places]) => `Calls were blocked by ${handler}, which ${textOf(places, 'took up to')}`),
  ];
}

/** Whether a member follows a leader, which may be unknown to the console. */
function isFollowingSomebody({ view, isRunning }: MemberState): boolean {
  return isRunning && view.role === 'FOLLOWER' && view.electionState === 'CLOSED';
}

function sinceText(heartbeatMs: number | undefined, { observation }: MachineView): string {
  return heartbeatMs === undefined ? '' : `: its last heartbeat was ${ageText(observation!.timeMs - heartbeatMs)} ago`;
}

function errorFindings({ machines }: ConsoleView): Finding[] {
  return machines.flatMap(({ observation }) => {
    if (observation === undefined) {
      return [];
    }
    const { drivers, archives, members, timeMs, host } = observation;
    const logs: ReadonlyArray<readonly ErrorView[]> = [
      ...[...drivers, ...archives, ...members].map(({ errors }) => errors),
      ...members.flatMap(({ services }) => services.map(({ errors }) => errors)),
    ];
    const recent = logs.flat().filter(({ isWarning, lastMs }) => !isWarning && timeMs - lastMs < RECENT_MS);
    if (recent.length === 0) {
      return [];
    }
    const kinds = recent.length === 1 ? 'An error' : `${recent.length} kinds of errors`;
    return [{ severity: 'warning', page: 'errors', text: `${kinds} in the last 10 minutes on ${host}` } as const];
  });
}
