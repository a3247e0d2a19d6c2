import { constants, getPriority, setPriority } from 'node:os';
import { libc } from './libc.ts';
import { system } from './system.ts';
import { hasFilter } from './time-slice.ts';

/** The niceness that is added. It leaves the thread a quarter of a core that another one wants. */
const NICENESS = 5;

/**
 * Lets other threads have the processor before the calling one. Only Linux has a priority for each thread; elsewhere, and
 * under a filter for system calls, nothing changes.
 */
export function lowerThreadPriority(): void {
  if (system.schedulerCalls !== undefined && !hasFilter(libc().prctl)) {
    setPriority(Math.min(getPriority() + NICENESS, constants.priority.PRIORITY_LOW));
  }
}
