import { setFlagsFromString } from 'node:v8';
import { createContext, Script } from 'node:vm';
import { isFollowingDebugger } from './debugger.ts';

/** Node.js can interrupt only scripts, so one calls the task. */
const script = new Script('task()');
let context: { task?: (() => void) | undefined } | undefined;

let mayUnrollLoops = /^(12\.[5-9]|1[34])\./.test(process.versions.v8);

/**
 * When V8 unrolls loops, it can drop their checks for interrupts, as Node.js 26 does in `for (;;) x = new Array(1000).fill(0)`.
 * This turns the optimization off for the process, in the versions known to have it.
 */
export function keepLoopsInterruptible(): void {
  if (mayUnrollLoops) {
    mayUnrollLoops = false;
    setFlagsFromString('--no-turboshaft-loop-unrolling');
  }
}

/**
 * Runs a task with a time limit. Returns false if it was interrupted. In that case its `finally` blocks have not run,
 * so a task may only modify data that is discarded afterwards. Watching the time costs about 0.1 ms.
 * @throws what the task throws
 */
export function runWithin(limitMs: number, task: () => void): boolean {
  if (isFollowingDebugger()) {
    task(); // This limit would also count the time at a breakpoint.
    return true;
  }
  keepLoopsInterruptible();
  // V8 keeps the targets of WeakRefs until a microtask checkpoint. The thread of a member reaches none but this one.
  context ??= createContext({}, { microtaskMode: 'afterEvaluate' });
  // Node.js also reports a timeout for a task that has ended, if its watchdog thread was scheduled late.
  let hasReturned = false;
  let thrown: { readonly error: unknown } | undefined;
  context.task = () => {
    try {
      task();
      hasReturned = true;
    } catch (error) {
      thrown = { error };
    }
  };
  try {
    script.runInContext(context, { timeout: limitMs });
  } catch (error) {
    if ((error as { code?: string }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') {
      throw error;
    }
  } finally {
    context.task = undefined;
  }
  if (thrown !== undefined) {
    throw thrown.error;
  }
  return hasReturned;
}
