import { parentPort, Worker, workerData } from 'node:worker_threads';
import { AeronError, messageOf } from '../../agrona/internal.ts';
import { lowerThreadPriority, threadFile } from '../../platform/native/internal.ts';
import { type CrossingError, describeError, errorOf } from './crossing.ts';

/** The minimum interval between two reports of a task. */
const REPORT_INTERVAL_MS = 100;
/** The time that a task has to close its files before its thread is terminated. */
const GRACE_MS = 500;

/**
 * Sends the progress of a task to its caller, if a report is due. A long task calls it often.
 * @throws AeronError THREAD_ENDED when the thread is being closed
 */
export type Report<Progress> = (progress: () => Progress) => void;

/** The functions that a thread runs on request. Requests, progress and results are what `structuredClone` accepts. */
export type Tasks = Readonly<Record<string, (request: never, report: Report<unknown>) => unknown>>;

type ToThread = { readonly id: number; readonly name: string; readonly request: unknown } | undefined;

interface FromThread {
  readonly id: number;
  readonly progress?: unknown;
  readonly result?: unknown;
  readonly error?: CrossingError;
}

interface Waiting {
  readonly resolve: (result: never) => void;
  readonly reject: (error: unknown) => void;
  readonly onProgress: ((progress: never) => void) | undefined;
}

/**
 * A thread with a low priority that runs long tasks, one after the other. It keeps the process alive only while it has a task.
 */
export class TaskThread<T extends Tasks> {
  readonly #worker: Worker;
  readonly #isClosing = new Int32Array(new SharedArrayBuffer(4));
  readonly #waiting = new Map<number, Waiting>();
  readonly #exited: Promise<unknown>;
  #lastId = 0;
  #ended: { readonly reason: unknown } | undefined;

  /**
   * @param file a module that calls `serveTasks`
   * @param beside the URL of a module in the same directory
   */
  constructor(file: string, beside: string) {
    const worker = new Worker(threadFile(file, beside), { workerData: this.#isClosing, name: file });
    this.#worker = worker;
    this.#exited = new Promise((resolve) => worker.once('exit', resolve));
    worker.on('message', (message: FromThread) => this.#onMessage(message));
    worker.once('error', (cause: NodeJS.ErrnoException) => this.#end(endedBy(cause)));
    worker.once('exit', () => this.#end(new AeronError('THREAD_ENDED', `the thread of ${file} has exited`)));
  }

  /** @throws what the task throws; AeronError THREAD_ENDED; the reason of `close` */
  run<Name extends keyof T & string, Progress>(
    name: Name,
    request: Parameters<T[Name]>[0],
    onProgress?: (progress: Progress) => void,
  ): Promise<Awaited<ReturnType<T[Name]>>> {
    return new Promise((resolve, reject) => {
      if (this.#ended !== undefined) {
        throw this.#ended.reason;
      }
      const id = ++this.#lastId;
      this.#worker.postMessage({ id, name, request } satisfies ToThread);
      this.#waiting.set(id, { resolve, reject, onProgress });
      this.#worker.ref();
    });
  }

  /** Ends the thread, even if a task never returns. Tasks that have not finished are rejected with the reason. */
  async close(reason: unknown = new AeronError('THREAD_ENDED', 'the thread was closed')): Promise<void> {
    this.#end(reason);
    Atomics.store(this.#isClosing, 0, 1);
    this.#worker.postMessage(undefined satisfies ToThread);
    const timer = setTimeout(() => void this.#worker.terminate(), GRACE_MS);
    this.#worker.ref();
    await this.#exited;
    clearTimeout(timer);
  }

  #onMessage({ id, progress, result, error }: FromThread): void {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) {
      return;
    }
    if (progress !== undefined) {
      waiting.onProgress?.(progress as never);
      return;
    }
    this.#waiting.delete(id);
    if (this.#waiting.size === 0) {
      this.#worker.unref();
    }
    if (error === undefined) {
      waiting.resolve(result as never);
    } else {
      waiting.reject(errorOf(error));
    }
  }

  #end(reason: unknown): void {
    this.#ended ??= { reason };
    for (const { reject } of this.#waiting.values()) {
      reject(reason);
    }
    this.#waiting.clear();
  }
}

function endedBy(cause: NodeJS.ErrnoException): AeronError {
  const message =
    cause.code === 'ERR_WORKER_OUT_OF_MEMORY'
      ? 'the memory of the thread is full; give it more, such as NODE_OPTIONS=--max-old-space-size=8000 for 8 GB'
      : `the thread has failed: ${messageOf(cause)}`;
  return new AeronError('THREAD_ENDED', message, { cause });
}

/**
 * Runs the tasks that a `TaskThread` requests, in its thread. What they print to the console is discarded.
 * @param release closes the files that the tasks have left open
 */
export function serveTasks(tasks: Tasks, release: () => void): void {
  const isClosing = workerData as Int32Array;
  const say = (message: FromThread) => parentPort!.postMessage(message);
  const now = performance.now.bind(performance); // Stored before the determinism guard replaces it.
  lowerThreadPriority();
  globalThis.console = new Proxy({} as Console, { get: () => () => {} });
  const run = async (message: ToThread) => {
    if (message === undefined) {
      release();
      process.exit();
    }
    const { id, name, request } = message;
    let dueMs = 0;
    const report: Report<unknown> = (progress) => {
      if (Atomics.load(isClosing, 0) !== 0) {
        throw new AeronError('THREAD_ENDED', 'the thread was closed');
      }
      if (now() >= dueMs) {
        say({ id, progress: progress() });
        dueMs = now() + REPORT_INTERVAL_MS;
      }
    };
    try {
      say({ id, result: await tasks[name]!(request as never, report) });
    } catch (error) {
      say({ id, error: describeError(error) });
    }
  };
  let turn = Promise.resolve();
  parentPort!.on('message', (message: ToThread) => {
    turn = turn.then(() => run(message));
  });
}
