import { setImmediate } from './originals.ts';
import { Thread } from './thread.ts';
import { threadFile } from './thread-file.ts';

/** STARTING ──thread──▶ OFF ──`set`──▶ SET ──thread, once readable──▶ OFF; `close` ends each of them. */
export const AlarmState = { STARTING: 0, OFF: 1, SET: 2, CLOSED: 3 } as const;

export interface ToAlarm {
  readonly descriptor: number;
  readonly state: Int32Array;
}

const RESOURCE_LIMITS = { maxOldGenerationSizeMb: 32, maxYoungGenerationSizeMb: 2 };

/**
 * Wakes the event loop when a descriptor is readable, from a thread: for runtimes without `ReadableWatch`.
 * It does not keep the process alive.
 */
export class ReadableAlarm {
  readonly #state = new Int32Array(new SharedArrayBuffer(4));
  #callback: (() => void) | undefined;

  constructor(descriptor: number) {
    try {
      const workerData: ToAlarm = { descriptor, state: this.#state };
      const options = { workerData, name: 'aeron-alarm', execArgv: [], resourceLimits: RESOURCE_LIMITS };
      new Thread(threadFile('alarm-thread.js', import.meta.url), options).on('error', () => this.close()).unref();
    } catch {
      // A bundled program has no such file. Its caller polls instead.
      this.close();
    }
  }

  /** Calls back once. Returns false, and never calls back, unless the thread is running. */
  set(callback: () => void): boolean {
    if (this.#callback === undefined) {
      const before = Atomics.compareExchange(this.#state, 0, AlarmState.OFF, AlarmState.SET);
      if (before === AlarmState.STARTING || before === AlarmState.CLOSED) {
        return false;
      }
      Atomics.notify(this.#state, 0);
      void Promise.resolve(Atomics.waitAsync(this.#state, 0, AlarmState.SET).value).then(this.#ring);
    }
    this.#callback = callback;
    return true;
  }

  close(): void {
    Atomics.store(this.#state, 0, AlarmState.CLOSED);
    Atomics.notify(this.#state, 0);
  }

  readonly #ring = (): void => {
    const callback = this.#callback!;
    this.#callback = undefined;
    // Inside this promise, an exception would become a rejection.
    setImmediate(callback);
  };
}
