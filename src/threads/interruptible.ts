import { Script } from 'node:vm';

/** The task, stored globally so that a `vm.Script` can run it: Node.js can only interrupt scripts. */
const TASK = Symbol.for('aeron-ts.interruptible-task');
const script = new Script("globalThis[Symbol.for('aeron-ts.interruptible-task')]()");

/**
 * Runs a task with a time limit. Returns false if it was interrupted. In that case its `finally` blocks have not run,
 * so a task may only modify data that is discarded afterwards. Watching the time costs about 0.1 ms.
 * @throws what the task throws
 */
export function runWithin(limitMs: number, task: () => void): boolean {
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
