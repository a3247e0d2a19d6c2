import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { libc } from './libc.ts';
import { isWindows, system } from './system.ts';
import { hasFilter } from './time-slice.ts';

/** The niceness that is added to a thread. It leaves it a quarter of a core that another one wants. */
const THREAD_NICENESS = 5;
/** The niceness that is added to a process, which then gets a tenth. */
const PROCESS_NICENESS = 10;
/** Linux lists the threads of a process here. */
const THREADS = '/proc/self/task';

/**
 * Lets other threads have the processor before the calling one. Only Linux has a priority for each thread; elsewhere, and
 * under a filter for system calls, nothing changes.
 */
export function lowerThreadPriority(): void {
  if (system.schedulerCalls !== undefined && !isFiltered()) {
    setPriority(priorityAfter(THREAD_NICENESS));
  }
}

/** Lets other processes have the processor before all threads of this one, also those in which V8 compiles and collects garbage. */
export function lowerProcessPriority(): void {
  if (system.schedulerCalls !== undefined && isFiltered()) {
    return;
  }
  const priority = priorityAfter(PROCESS_NICENESS);
  for (const id of !isWindows && existsSync(THREADS) ? readdirSync(THREADS) : [process.pid]) {
    try {
      setPriority(Number(id), priority);
    } catch {
      // The thread has ended meanwhile.
    }
  }
}

/** Prefers /proc, because the FFI library never frees the stack that it maps for a thread. */
function isFiltered(): boolean {
  try {
    return /^Seccomp:\s*[1-9]/m.test(readFileSync('/proc/thread-self/status', 'latin1'));
  } catch {
    return hasFilter(libc().prctl);
  }
}

function priorityAfter(niceness: number): number {
  return Math.min(getPriority() + niceness, constants.priority.PRIORITY_LOW);
}
