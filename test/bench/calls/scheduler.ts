import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { cpuTimeNs } from '../cpu-time.ts';

/** `switches` counts how often a thread got a core, and `wakeUps` leaves out those that followed a preemption. */
type Scheduling = Record<'cpuNs' | 'switches' | 'wakeUps', number>;

export const HAS_SCHEDULER_COUNTS: boolean = existsSync('/proc/self/schedstat');

/** Returns a function that tells what the threads of the processes have done since. Threads that have ended are missing. */
export function trackScheduling(pids: readonly number[]): () => Scheduling {
  const before = readThreads(pids);
  return () => {
    const after = [...readThreads(pids)];
    const sum = (key: keyof Scheduling): number =>
      after.reduce((total, [thread, counts]) => total + counts[key] - (before.get(thread)?.[key] ?? 0), 0);
    return { cpuNs: sum('cpuNs'), switches: sum('switches'), wakeUps: sum('wakeUps') };
  };
}

/** The same for the CPU time alone, in nanoseconds. Ticks of 10 ms, too coarse for an idle member, are the fallback. */
export function trackCpuTime(pids: readonly number[]): () => number {
  if (HAS_SCHEDULER_COUNTS) {
    const since = trackScheduling(pids);
    return () => since().cpuNs;
  }
  const beforeNs = cpuTimeNs(pids);
  return () => cpuTimeNs(pids) - beforeNs;
}

function readThreads(pids: readonly number[]): Map<string, Scheduling> {
  const threads = new Map<string, Scheduling>();
  for (const pid of pids) {
    unlessEnded(() => {
      for (const thread of readdirSync(`/proc/${pid}/task`)) {
        unlessEnded(() => threads.set(thread, readThread(`/proc/${pid}/task/${thread}`)));
      }
    });
  }
  return threads;
}

function readThread(folder: string): Scheduling {
  const [cpuNs, , switches] = readFileSync(`${folder}/schedstat`, 'utf8').split(' ').map(Number);
  const wakeUps = /^voluntary_ctxt_switches:\s+(\d+)/m.exec(readFileSync(`${folder}/status`, 'utf8'))![1];
  return { cpuNs: cpuNs!, switches: switches!, wakeUps: Number(wakeUps) };
}

function unlessEnded(read: () => void): void {
  try {
    read();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOENT' && code !== 'ESRCH') {
      throw error;
    }
  }
}
