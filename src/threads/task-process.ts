import { type ChildProcess, fork } from 'node:child_process';
import { parentPort } from 'node:worker_threads';
import { AeronError, messageOf } from '../agrona/internal.ts';
import { lowerProcessPriority, requireNode, threadFile } from '../platform/native/internal.ts';
import { hasAborted } from '../platform/traits/mod.ts';
import { type CrossingError, describeError, errorOf } from './crossing.ts';
import type { ThreadFailure } from './task-relay.ts';

/*
 *     TaskProcess ── process ──▶ task-relay.ts ── thread ──▶ a module that calls `serveTasks`
 *
 * A thread alone would not do: when its heap is full, V8 may end the whole process. Nor would a process alone, which cannot send
 * long messages, or notice that its parent has gone, while a task blocks its event loop.
 */

/** The interval between two reports of a task. It is shorter in the first second, so that the first results do not wait. */
const REPORT_INTERVAL_MS = 100;

/** Sends the progress of a task to its caller, if a report is due. A long task calls it often. */
export type Report<Progress> = (progress: () => Progress, isUrgent?: boolean) => void;

/** The functions that run on request. Requests, progress and results are what `structuredClone` accepts. */
export type Tasks = Readonly<Record<string, (request: never, report: Report<unknown>) => unknown>>;

interface Request {
  readonly id: number;
  readonly name: string;
  readonly request: unknown;
}

interface Reply {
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
 * A process with a low priority that runs long tasks, one after the other. It keeps this process alive only while it has a
 * task, and ends with it.
 */
export class TaskProcess<T extends Tasks> {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, Waiting>();
  readonly #exited: Promise<void>;
  #lastId = 0;
  #ended: { readonly reason: unknown } | undefined;

  /**
   * @param file a module that calls `serveTasks`
   * @param beside the URL of a module in the same directory
   */
  constructor(file: string, beside: string) {
    requireNode('replaying a log');
    const child = fork(threadFile('task-relay.js', import.meta.url), [threadFile(file, beside).href], {
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      // The port of a debugger is in use by this process.
      ...(process.execArgv.some(isForDebugger) && {
        execArgv: process.execArgv.filter((each) => !isForDebugger(each)),
      }),
    });
    this.#child = child;
    child.on('message', (message: Reply | ThreadFailure) => this.#onMessage(message));
    this.#exited = new Promise((resolve) => {
      child.on('error', (cause) => {
        this.#end(new AeronError('THREAD_ENDED', `the process of ${file} has failed: ${messageOf(cause)}`, { cause }));
        resolve();
      });
      child.once('close', (code, signal) => {
        const how = `the process of ${file} has ended with ${signal ?? `the code ${code}`}`;
        // From V8, or from the system.
        const isFull = hasAborted(code, signal) || signal === 'SIGKILL';
        this.#end(isFull ? memoryFull(how) : new AeronError('THREAD_ENDED', how));
        resolve();
      });
    });
  }

  /** @throws what the task throws; AeronError MEMORY_FULL, THREAD_ENDED; the reason of `close` */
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
      // If it cannot be sent, the process has ended, which says more than this error.
      this.#child.send({ id, name, request } satisfies Request, () => {});
      this.#waiting.set(id, { resolve, reject, onProgress });
      this.#keepAlive('ref');
    });
  }

  /** Ends the process at once. Tasks that have not finished are rejected with the reason. */
  async close(reason: unknown = new AeronError('THREAD_ENDED', 'the process was closed')): Promise<void> {
    this.#end(reason);
    this.#keepAlive('ref');
    this.#child.kill('SIGKILL');
    await this.#exited;
  }

  #onMessage(message: Reply | ThreadFailure): void {
    if ('failure' in message) {
      const { code, failure } = message;
      const isFull = code === 'ERR_WORKER_OUT_OF_MEMORY';
      void this.close(isFull ? memoryFull('its heap has reached its limit') : new AeronError('THREAD_ENDED', failure));
      return;
    }
    const { id, progress, result, error } = message;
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
      this.#keepAlive('unref');
    }
    if (error === undefined) {
      waiting.resolve(result as never);
    } else {
      waiting.reject(errorOf(error));
    }
  }

  #keepAlive(method: 'ref' | 'unref'): void {
    this.#child[method]();
    this.#child.channel?.[method]();
  }

  #end(reason: unknown): void {
    this.#ended ??= { reason };
    for (const { reject } of this.#waiting.values()) {
      reject(reason);
    }
    this.#waiting.clear();
  }
}

function isForDebugger(option: string): boolean {
  return option.startsWith('--inspect');
}

function memoryFull(how: string): AeronError {
  return new AeronError(
    'MEMORY_FULL',
    `there seems to be too little memory for the replay (${how}); use a machine with as much memory as a member has, and allow ` +
      'it with NODE_OPTIONS=--max-old-space-size=8000, for 8 GB',
  );
}

/** Runs the tasks that a `TaskProcess` requests. What they print is discarded. */
export function serveTasks(tasks: Tasks): void {
  const say = (message: Reply) => parentPort!.postMessage(message);
  const now = performance.now.bind(performance); // Stored before the determinism guard replaces it.
  lowerProcessPriority();
  // The normal console would collect its lines for as long as a task blocks the event loop.
  globalThis.console = new Proxy({} as Console, { get: () => () => {} });
  const run = async ({ id, name, request }: Request) => {
    const startMs = now();
    let dueMs = 0;
    const report: Report<unknown> = (progress, isUrgent = false) => {
      if (isUrgent || now() >= dueMs) {
        say({ id, progress: progress() });
        dueMs = now() + Math.min(REPORT_INTERVAL_MS, (now() - startMs) / 10);
      }
    };
    try {
      say({ id, result: await tasks[name]!(request as never, report) });
    } catch (error) {
      say({ id, error: describeError(error) });
    }
  };
  let turn = Promise.resolve();
  parentPort!.on('message', (message: Request) => {
    turn = turn.then(() => run(message));
  });
}
