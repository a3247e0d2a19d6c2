/**
 * # threads
 *
 * Passes options, errors and the locations of modules to other threads, runs long tasks in a process of their own, and measures
 * the heap. It loads nothing of the engine, so a command can start such a process at once.
 */
export { acceptCallsWhileBusy, callBusyThread } from './busy-thread.ts';
export { type Callback, type CrossingError, describeError, errorOf, received, sendable } from './crossing.ts';
export {
  debugging,
  followDebugger,
  isFollowingDebugger,
  isPaused,
  listenForDebugger,
  pauseCount,
  prepareDebugging,
  stopInNextCall,
  whenPaused,
} from './debugger.ts';
export { DirectOutput } from './direct-output.ts';
export { exitProcess } from './exit.ts';
export { heap } from './heap.ts';
export { keepLoopsInterruptible, runWithin } from './interruptible.ts';
export { monitorBudget } from './memory-budget.ts';
export { findMemoryLimit, MEMORY_LIMIT_VARIABLE, parseMemoryLimit } from './memory-limit.ts';
export { moduleUrl } from './module-url.ts';
export { type Properties, type Property, withProperties } from './properties.ts';
export { monitorGrowth } from './runaway-memory.ts';
export { isLoadingService, loadService, type ServiceModule, withLocation } from './service-module.ts';
export { type Report, serveTasks, TaskProcess } from './task-process.ts';
export { watchdog } from './watchdog.ts';
