import { dateAndTime } from '../../agrona/internal.ts';
import { describeClockDifference } from '../../cluster/protocol/mod.ts';
import { explain, type Observation, type ProcessView } from '../../observe/mod.ts';
import type { Facts, Finding } from './facts.ts';

/** The minimum number of lost datagrams to report. Fewer can be lost in a single pause, and are resent. */
const MIN_LOST_DATAGRAMS = 1_000;
/** Older problems are not reported. */
const RECENT_MS = 3_600_000;
/** A driver repeats a lasting send error each minute. */
const SEND_ERROR_MS = 90_000;

export function checkProblems({ running: { observation } }: Facts): Finding[] {
  return observation.problems.map(({ directory, reason }) => ({
    severity: 'error',
    what: reason.includes(directory) ? reason : `${directory}: ${reason}`,
  }));
}

/** A component that should be running, but is not. */
interface Ended {
  readonly name: string;
  readonly view: ProcessView;
  /** The command that restarts it. */
  readonly command: string;
}

/** Finds components that were killed, and those that have stopped while their driver is still running. */
export function checkEnded({ running: { observation } }: Facts): Finding[] {
  const byProcess = new Map<number, Ended[]>();
  for (const ended of findEnded(observation)) {
    const { pid } = ended.view;
    byProcess.set(pid, [...(byProcess.get(pid) ?? []), ended]);
  }
  return [...byProcess.values()].map((all): Finding => {
    const [{ command, name, view }] = all as [Ended, ...Ended[]];
    const { directory, heartbeatMs, pid } = view;
    if (heartbeatMs !== undefined && all.some((each) => each.view.standsStill)) {
      const what = `process ${pid} of ${directory} stands still since ${dateAndTime(heartbeatMs)}`;
      return { severity: 'error', what, advice: `kill -CONT ${pid}   # if somebody has stopped it` };
    }
    const how =
      heartbeatMs === undefined
        ? 'has ended, and its driver runs'
        : `was killed or has crashed; its last heartbeat came at ${dateAndTime(heartbeatMs)}`;
    return all.length === 1
      ? { severity: 'error', what: `${name} in ${directory} ${how}`, advice: `aeron ${command} ...` }
      : {
          severity: 'error',
          what: `process ${pid}, with ${all.map((each) => each.name).join(', ')}, ${how}; start its program again`,
        };
  });
}

function findEnded({ archives, drivers, members }: Observation): Ended[] {
  const livingDrivers = new Set(drivers.filter(({ isAlive }) => isAlive).map(({ directory }) => directory));
  const look = (name: string, view: ProcessView, driverDirectory: string, command: string): Ended[] => {
    const hasEnded = !view.isAlive && (view.heartbeatMs !== undefined || livingDrivers.has(driverDirectory));
    return hasEnded ? [{ name, view, command }] : [];
  };
  return [
    ...drivers.flatMap((driver) =>
      look('the media driver', driver, driver.directory, `media-driver -Daeron.dir=${driver.directory}`),
    ),
    ...archives.flatMap((archive) =>
      look('the archive', archive, archive.driverDirectory, `archive -Daeron.archive.dir=${archive.directory}`),
    ),
    ...members.flatMap((member) => {
      const { directory, driverDirectory, memberId, services } = member;
      const place = `-Daeron.cluster.dir=${directory}`;
      const who = member.standby === undefined ? `member ${memberId}` : 'the standby';
      return [
        ...(member.standby === undefined
          ? look(`the consensus module of ${who}`, member, driverDirectory, `consensus-module ${place}`)
          : look(who, member, driverDirectory, 'standby')),
        ...services.flatMap((service) =>
          look(
            `service ${service.serviceId} of ${who}`,
            service,
            driverDirectory,
            `clustered-service-container ${place} -Daeron.cluster.service.id=${service.serviceId}`,
          ),
        ),
      ];
    }),
  ];
}

export function checkHealthOfMembers({ running: { observation } }: Facts): Finding[] {
  return observation.members.flatMap(({ memberId, unhealthyReason }): Finding[] =>
    unhealthyReason === undefined
      ? []
      : [{ severity: 'error', what: `member ${memberId} is unhealthy: ${unhealthyReason}` }],
  );
}

/** Finds running drivers, also those of clients, whose datagrams the system refuses. */
export function checkSendErrors({ running: { observation } }: Facts): Finding[] {
  const running = observation.drivers.filter(({ isAlive }) => isAlive);
  return running.flatMap(({ directory, errors, pid }): Finding[] => {
    const recent = errors.filter(({ lastMs }) => observation.timeMs - lastMs < SEND_ERROR_MS);
    const texts = recent.flatMap(({ text }) => /failed to send datagram to .*/.exec(text) ?? []);
    const others = texts.length > 1 ? ` (and ${texts.length - 1} more)` : '';
    const what = `process ${pid} has ${texts[0]}${others}`;
    return texts.length === 0 ? [] : [{ severity: 'error', what, advice: `aeron error-stat -Daeron.dir=${directory}` }];
  });
}

/** Finds members whose clocks differ from those of most others. */
export function checkClocksOfMembers({ running: { observation } }: Facts): Finding[] {
  return observation.members.flatMap(({ clockDifferenceMs = 0, isAlive, memberId }): Finding[] => {
    const what = isAlive ? describeClockDifference(memberId, clockDifferenceMs) : undefined;
    const advice = 'timedatectl   # says whether the clock is synchronised; install chrony if nothing does that';
    return what === undefined ? [] : [{ severity: 'warning', what, advice }];
  });
}

/** Finds a jump of the clocks that the cluster time has not followed. */
export function checkClockJumps({ running: { observation } }: Facts): Finding[] {
  const jumped = observation.members.filter(({ clockJumpMs, isAlive }) => isAlive && clockJumpMs !== undefined);
  const onePerCluster = new Map(jumped.map((member) => [member.clusterId, member]));
  return [...onePerCluster.values()].map(({ clockJumpMs, directory }) => ({
    severity: 'warning',
    what:
      `the clocks of most members have jumped ${(clockJumpMs! / 3_600_000).toFixed(1)} hours ahead of the cluster time of ` +
      `${directory}; correct them if they are wrong`,
    advice: 'aeron cluster-tool <members> confirm-time   # only if they are right: it cannot be undone',
  }));
}

/** Finds services that have recently blocked their members. */
export function checkSlowServices({ running: { observation } }: Facts): Finding[] {
  const clusterIds = [...new Set(observation.members.map(({ clusterId }) => clusterId))];
  return clusterIds.flatMap((id) => {
    const members = observation.members.filter(({ clusterId }) => clusterId === id);
    return explain([{ lines: [], observation: { ...observation, drivers: [], archives: [], members } }])
      .findings.filter(({ cause, evidence }) => {
        const lastMs = Math.max(...evidence.map(({ timeMs = 0 }) => timeMs));
        return cause === 'busy service' || (cause === 'slow service' && observation.timeMs - lastMs < RECENT_MS);
      })
      .map(({ advice, sentence }) => ({ severity: 'warning' as const, what: `${sentence} ${advice}` }));
  });
}

/** Finds processes that are close to the limit of open files. */
export function checkFilesOfProcesses({ running: { processes } }: Facts): Finding[] {
  return processes
    .filter(({ maxOpenFiles, openFiles }) => openFiles > 0.8 * maxOpenFiles)
    .map(({ directory, maxOpenFiles, openFiles, pid }) => ({
      severity: 'warning',
      what: `process ${pid} of ${directory} has ${openFiles} files open, and may have ${maxOpenFiles}`,
      advice: `sudo prlimit --pid ${pid} --nofile=${4 * maxOpenFiles}`,
    }));
}

/** Checks whether spinning threads leave a core for anything else. */
export function checkRunningThreads({ machine: { cores }, running: { processes } }: Facts): Finding[] {
  const busy = processes.filter(({ busyThreads }) => busyThreads > 0);
  const count = busy.reduce((sum, { busyThreads }) => sum + busyThreads, 0);
  if (count < cores) {
    return [];
  }
  const places = busy.map(({ busyThreads, pid }) => `${busyThreads} in process ${pid}`);
  const pids = busy.map(({ pid }) => pid).join(',');
  return [
    {
      severity: 'warning',
      what: `threads that never sleep (${places.join(', ')}) take a core each, and this machine has ${cores} for everything`,
      advice: `top -H -p ${pids}   # shows them; if they have no work, start them with -Daeron.shared.idle.strategy=backoff`,
    },
  ];
}

export function checkLossySockets({ running: { lossySockets } }: Facts): Finding[] {
  return lossySockets
    .filter(({ lostDatagrams }) => lostDatagrams >= MIN_LOST_DATAGRAMS)
    .map(({ address, directory, lostDatagrams }) => ({
      severity: 'warning',
      what: `the socket ${address} of ${directory} has lost ${lostDatagrams} datagrams, as its buffer was full`,
      advice: 'sudo sysctl -w net.core.rmem_max=4194304   # and start the driver with -Daeron.socket.so_rcvbuf=2m',
    }));
}
