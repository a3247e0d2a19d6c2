import { MIB, utcDateTime } from '../../agrona/internal.ts';
import { inShellQuotes } from '../../platform/traits/mod.ts';
import type { Observation, ProcessView } from '../observation.ts';
import { type Finding, joinWords, RECENT_MS, REPEAT_MS } from './rule.ts';

/** The free share of a disk below which there is a warning, and the one below which there is an error. */
const DISK_WARNING = 0.1;
const DISK_ERROR = 0.03;

export function findUnreadableFiles({ problems }: Observation): Finding[] {
  return problems.map(({ directory, reason }) => ({
    sentence: reason.includes(directory) ? reason : `${directory}: ${reason}`,
    advice: '',
    evidence: [],
  }));
}

export function findLowDisks({ archives, host }: Observation): Finding[] {
  return archives.flatMap(({ directory, diskFree, diskSize = 0 }): Finding[] => {
    if (diskFree === undefined || diskFree >= DISK_WARNING * diskSize) {
      return [];
    }
    return [
      {
        sentence: `The disk of ${directory} on ${host} has only ${Math.floor(diskFree / MIB)} MiB left.`,
        advice: 'Free space or make the disk larger.',
        evidence: [{ source: directory, text: `${diskFree} of ${diskSize} bytes are free` }],
        severity: diskFree < DISK_ERROR * diskSize ? 'error' : 'warning',
        // A small share of a large disk can be plenty.
        isNote: true,
      },
    ];
  });
}

/** Finds running drivers, also those of clients, whose datagrams the system refuses. */
export function findSendErrors({ drivers, timeMs }: Observation): Finding[] {
  return drivers.flatMap(({ directory, errors, isAlive, pid }) => {
    const evidence = errors
      .filter(({ lastMs }) => isAlive && timeMs - lastMs < REPEAT_MS)
      .flatMap(({ text }) => /failed to send datagram to .*/.exec(text) ?? [])
      .map((text) => ({ source: `error log in ${directory}`, text }));
    if (evidence.length === 0) {
      return [];
    }
    return {
      sentence: `The driver of process ${pid} has ${evidence[0]!.text}.`,
      advice: `Check the address, the route and the firewall. \`aeron error-stat ${inShellQuotes(`-Daeron.dir=${directory}`)}\` lists all addresses.`,
      evidence: evidence.slice(0, 3),
    };
  });
}

/** Finds the paths on which a driver has recently found that only short datagrams arrive. */
export function findLostLongPackets({ drivers, timeMs }: Observation): Finding[] {
  return drivers.flatMap(({ directory, errors, isAlive, pid }) => {
    const matches = errors
      .filter(({ lastMs }) => isAlive && timeMs - lastMs < REPEAT_MS)
      .flatMap(({ text }) => {
        const match = /loses long datagrams to (\S+): (?:.*aeron\.mtu\.length=(\d+))?.*/.exec(text);
        return match === null ? [] : [match];
      });
    if (matches.length === 0) {
      return [];
    }
    const length = Math.min(...matches.map(([, , value]) => Number(value)));
    return {
      sentence: `The network loses long datagrams from process ${pid} to ${[...new Set(matches.map(([, host]) => host))].join(', ')}.`,
      advice: Number.isNaN(length)
        ? 'Check the MTU of each link on the way, which must be at least 576.'
        : `Set aeron.mtu.length=${length} (AERON_MTU_LENGTH) on both sides, and restart them.`,
      evidence: matches.slice(0, 3).map(([text]) => ({ source: `error log in ${directory}`, text })),
    };
  });
}

/** Finds processes that were killed, or have exited while their driver runs. Those of consensus modules have their own rules. */
export function findEndedComponents({ archives, drivers, members }: Observation): Finding[] {
  const ended = new Map<number, { readonly view: ProcessView; readonly names: readonly string[] }>();
  const check = (name: string, view: ProcessView, driverDirectory: string): void => {
    const hasDriver = drivers.some(({ directory, isAlive }) => isAlive && directory === driverDirectory);
    const isMember = members.some(({ isAlive, pid, standby }) => !isAlive && pid === view.pid && standby === undefined);
    if (!view.isAlive && !isMember && (view.heartbeatMs !== undefined || hasDriver)) {
      ended.set(view.pid, { view, names: [...(ended.get(view.pid)?.names ?? []), name] });
    }
  };
  for (const driver of drivers) {
    check('the media driver', driver, driver.directory);
  }
  for (const archive of archives) {
    check('the archive', archive, archive.driverDirectory);
  }
  for (const member of members) {
    const name = member.standby === undefined ? `member ${member.memberId}` : 'the standby';
    check(name, member, member.driverDirectory);
    for (const service of member.services) {
      check(`service ${service.serviceId} of ${name}`, service, member.driverDirectory);
    }
  }
  return [...ended.values()].map(({ names, view: { directory, heartbeatMs, pid, standsStill } }) => {
    const state = standsStill ? 'is suspended or blocked' : heartbeatMs ? 'was killed or has crashed' : 'has exited';
    return {
      sentence: `The process of ${joinWords(names)} in ${directory} ${state}.`,
      advice: standsStill ? `If it was suspended, resume it with \`kill -CONT ${pid}\`.` : 'Start it again.',
      evidence: [
        {
          source: directory,
          text: `process ${pid}${heartbeatMs ? `, last heartbeat ${utcDateTime(heartbeatMs)}` : ''}`,
        },
      ],
    };
  });
}

export function findDetachedStandbys({ members }: Observation): Finding[] {
  return members
    .filter(({ heartbeatMs, isAlive, standby }) => standby?.isFollowing === false && (isAlive || !heartbeatMs))
    .map(({ directory, isAlive, pid }) => ({
      sentence: `The standby in ${directory} ${isAlive ? 'follows no member' : 'was shut down'}.`,
      advice: isAlive
        ? 'Unless it is still copying, check that the cluster has a leader, and that the standby can reach the members.'
        : 'Start it again.',
      evidence: [{ source: `${directory}/cluster-mark.dat`, text: `process ${pid}` }],
      isNote: !isAlive,
    }));
}

export function findRecentErrors({ archives, drivers, host, members, timeMs }: Observation): Finding[] {
  const components = [...drivers, ...archives, ...members, ...members.flatMap(({ services }) => services)];
  const evidence = components
    .flatMap(({ directory, errors }) =>
      errors
        .filter(({ isWarning, lastMs }) => !isWarning && timeMs - lastMs < RECENT_MS)
        .map(({ lastMs, text }) => ({
          source: `error log in ${directory}`,
          text: text.split('\n', 1)[0]!,
          timeMs: lastMs,
        })),
    )
    .toSorted((a, b) => a.timeMs - b.timeMs);
  if (evidence.length === 0) {
    return [];
  }
  const kinds = new Set(evidence.map(({ text }) => text)).size;
  const errors = kinds === 1 ? 'An error was' : `${kinds} kinds of errors were`;
  return [
    {
      sentence: `${errors} logged on ${host} in the last ${RECENT_MS / 60_000} minutes.`,
      advice:
        'Read them on the Errors page of the console, or with `aeron cluster-tool <cluster dir> errors`. Fix those that repeat.',
      evidence: evidence.slice(-3),
    },
  ];
}
