import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';

/** The task, stored globally so that a `vm.Script` can run it: Node.js can only interrupt scripts. */
const TASK = Symbol.for('aeron-ts.interruptible-task');
const script = new Script("globalThis[Symbol.for('aeron-ts.interruptible-task')]()");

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
  keepLoopsInterruptible();
  const tasks = globalThis as Record<symbol, unknown>;
  // Node.js also reports a timeout for a task that has ended, if its watchdog thread was scheduled late.
  let hasReturned = false;
  let thrown: { readonly error: unknown } | undefined;
  tasks[TASK] = () => {
    try {
      task();
      hasReturned = true;
    } catch (error) {
      thrown = { error };
    }
  };
  try {
    script.runInThisContext({ timeout: limitMs });
  } catch (error) {
    if ((error as { code?: string }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') {
      throw error;
    }
  } finally {
    tasks[TASK] = undefined;
  }
  if (thrown !== undefined) {
    throw thrown.error;
  }
  return hasReturned;
}
