import { Script } from 'node:vm';
import { Worker } from 'node:worker_threads';
import { installInterruptSignal, newInterrupter } from '../platform/native/internal.ts';
import { debugging, isFollowingDebugger, PAUSE_COUNT, PAUSED } from './debugger.ts';
import { heap } from './heap.ts';
import { keepLoopsInterruptible, runWithin } from './interruptible.ts';
import { BASE_GROWTH, maxGrowth } from './runaway-memory.ts';

/*
 * A time limit for frequent tasks. The option `timeout` of `node:vm` starts a thread for each run. Here, a task only writes its
 * number to shared memory and runs with `breakOnSigint`. One thread samples that number, and sends a signal if it stays too long.
 */

// The indexes of the shared words.
/** Incremented before and after each task, so it is odd while one runs. */
const RUN = 0;
const LIMIT_MS = 1;
/** The last run that exceeded its time, and the last that exceeded its memory. */
const TIMED_OUT = 2;
const OUTGROWN = 3;
const STATE = 4;

const STARTING = 0;
const SAMPLING = 1;
const PARKED = 2;

const TICK_MS = 10;
const IDLE_MS = 100;
/** How long the self-test waits for its signal. */
const SELF_TEST_MS = 1000;
/** A task with a longer limit waits for the thread to start, because only the thread limits the memory. */
const LONG_MS = 300;
/** The shortest limit while a debugger can attach. Reaching a breakpoint takes time, and an interruption there crashes Node.js 20. */
const DEBUGGED_MS = 1000;
/** After this many signals that were meant for others, a task runs without `breakOnSigint`, so that they reach their target. */
const MAX_STRAY_SIGNALS = 3;

/** It is text, so that bundlers need not know it. A tick counts at most fivefold, because the process may have been suspended. */
const THREAD = `
const { words, maxGrowth, pauses } = require('node:worker_threads').workerData;
Atomics.store(words, ${STATE}, ${SAMPLING});
Atomics.notify(words, ${STATE});
for (let seen, ceiling, elapsedMs = 0, pauseCount; ; ) {
  const startMs = performance.now();
  Atomics.wait(words, ${STATE}, ${SAMPLING}, ${TICK_MS});
  elapsedMs += Math.min(performance.now() - startMs, ${5 * TICK_MS});
  const run = Atomics.load(words, ${RUN});
  if (run !== seen) {
    [seen, ceiling, elapsedMs] = [run, undefined, 0];
  } else if (run & 1 && pauses && (Atomics.load(pauses, ${PAUSED}) > 0 || pauses[${PAUSE_COUNT}] !== pauseCount)) {
    [ceiling, elapsedMs, pauseCount] = [undefined, 0, pauses[${PAUSE_COUNT}]];
  } else if (run & 1) {
    let rss = 0;
    try {
      rss = process.memoryUsage.rss();
      ceiling ??= rss + Math.min(rss + ${BASE_GROWTH}, maxGrowth);
    } catch {} // It needs a file descriptor. The time limit holds without one.
    if (rss > ceiling || elapsedMs >= words[${LIMIT_MS}]) {
      Atomics.store(words, rss > ceiling ? ${OUTGROWN} : ${TIMED_OUT}, run);
      process.kill(process.pid, 'SIGURG');
    }
  } else if (elapsedMs >= ${IDLE_MS}) {
    Atomics.store(words, ${STATE}, ${PARKED});
    Atomics.wait(words, ${RUN}, run);
    Atomics.store(words, ${STATE}, ${SAMPLING});
  }
}`;

const TASK = Symbol.for('aeron-ts.watchdog-task');
const script = new Script("globalThis[Symbol.for('aeron-ts.watchdog-task')]()");
const OPTIONS = { breakOnSigint: true, displayErrors: false };
const noListeners = (): number => 0;

let started: typeof runWithin | undefined;

/**
 * Returns a function like `runWithin` that costs microseconds, and also interrupts a task that fills the memory. It interrupts up
 * to 20 ms late, and may restart a task. Tasks must not nest. Where the signal does not work, it returns `runWithin` itself.
 */
export function watchdog(): typeof runWithin {
  started ??= start();
  return started;
}

function start(): typeof runWithin {
  keepLoopsInterruptible();
  const words = new Int32Array(new SharedArrayBuffer(4 * (STATE + 1)));
  try {
    if (!installInterruptSignal()) {
      return runWithin;
    }
    const interrupt = newInterrupter();
    // Repeated, because a script of another thread may take the signal.
    const interruptItself = (): void => {
      for (let ms = 0; ms < SELF_TEST_MS; ms += TICK_MS) {
        interrupt();
        Atomics.wait(words, STATE, STARTING, TICK_MS);
      }
    };
    if (runUntilSignal(interruptItself)) {
      return runWithin;
    }
    const workerData = { words, maxGrowth: maxGrowth(), pauses: debugging()?.words };
    new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {}, name: 'watchdog' })
      .on('error', () => Atomics.store(words, STATE, STARTING))
      .unref();
  } catch {
    return runWithin; // It enforces the same time limit.
  }
  let hasWaited = false;
  return (limitMs, task) => {
    if (!hasWaited && limitMs > LONG_MS) {
      hasWaited = true;
      Atomics.wait(words, STATE, STARTING, limitMs / 5);
    }
    return Atomics.load(words, STATE) === STARTING ? runWithin(limitMs, task) : runSampled(words, limitMs, task);
  };
}

function runSampled(words: Int32Array, limitMs: number, task: () => void, attempt = 1): boolean {
  words[LIMIT_MS] = isFollowingDebugger() ? Math.max(limitMs, DEBUGGED_MS) : limitMs;
  const run = Atomics.add(words, RUN, 1) + 1;
  if (Atomics.load(words, STATE) === PARKED) {
    Atomics.notify(words, RUN);
  }
  try {
    if (runUntilSignal(task)) {
      return true;
    }
  } finally {
    Atomics.add(words, RUN, 1);
  }
  if (Atomics.load(words, OUTGROWN) === run) {
    heap.shrink(); // Otherwise its garbage would raise the ceiling of the next task.
    return false;
  }
  if (Atomics.load(words, TIMED_OUT) === run) {
    return false;
  }
  // The signal was meant for the previous task, or for another thread.
  return attempt < MAX_STRAY_SIGNALS ? runSampled(words, limitMs, task, attempt + 1) : runWithin(limitMs, task);
}

/** Returns false if the task was interrupted. */
function runUntilSignal(task: () => void): boolean {
  const tasks = globalThis as Record<symbol, unknown>;
  const { listenerCount } = process;
  let hasReturned = false;
  tasks[TASK] = (): void => {
    process.listenerCount = listenerCount;
    task();
    hasReturned = true;
  };
  // If Node.js sees listeners for SIGINT, it removes them during the script, and that signal would kill the process.
  process.listenerCount = noListeners;
  try {
    script.runInThisContext(OPTIONS);
  } catch (error) {
    if ((error as { code?: string } | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') {
      throw error;
    }
  } finally {
    process.listenerCount = listenerCount;
    tasks[TASK] = undefined;
  }
  return hasReturned;
}
