import { diagnose, isApplyingCalls } from '../../observe/mod.ts';
import type { Facts, Finding } from './facts.ts';

/** The minimum number of lost datagrams to report. Fewer can be lost in a single pause, and are resent. */
const MIN_LOST_DATAGRAMS = 1_000;

/** Applies the rules that `aeron explain` and the console also use. */
export function checkComponents({ running: { observation } }: Facts): Finding[] {
  return diagnose([{ observation, lines: [] }]).flatMap(({ advice, cause, isNote, sentence, severity }) =>
    severity === 'past'
      ? []
      : { severity: isNote ? 'note' : severity, what: sentence, advice: advice || undefined, cause },
  );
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
export function checkRunningThreads({ machine: { cores }, running: { observation, processes } }: Facts): Finding[] {
  const busy = processes.filter(({ busyThreads }) => busyThreads > 0);
  const count = busy.reduce((sum, { busyThreads }) => sum + busyThreads, 0);
  if (count < cores) {
    return [];
  }
  const places = busy.map(({ busyThreads, pid }) => `${busyThreads} in process ${pid}`);
  const pids = busy.map(({ pid }) => pid).join(',');
  const working = observation.members
    .filter(isApplyingCalls)
    .flatMap(({ services }) => services)
    .filter((service) => busy.some(({ pid }) => pid === service.pid));
  if (count - working.length < cores) {
    return [
      {
        severity: 'note',
        what: `calls keep threads busy (${places.join(', ')}) that take a core each, and this machine has ${cores} for everything`,
        advice: 'Send fewer calls, or give the members more cores.',
      },
    ];
  }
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
