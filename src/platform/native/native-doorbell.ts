import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import type { Doorbell, ScheduledCall } from '../mod.ts';
import { NativeDriverBell } from './native-driver-bell.ts';
import { NativeCall } from './native-scheduler.ts';
import { setImmediate } from './originals.ts';

const SILENT = 0;
/** The state of the word while there are listeners. */
const AWAITED = 1;

/** The memory that the threads share. */
interface Placed {
  readonly word: Int32Array;
  readonly driver: SharedArrayBuffer;
}

/** The bells of the drivers that this thread has launched. */
const ownDriverBells = new WeakMap<Placed, NativeDriverBell>();
const localDoorbells = new Map<string, Doorbell>();

/**
 * A doorbell based on a word that the threads of a process share. Listeners set the word and wait for it to change; the
 * ringing thread clears it, and wakes them only if it was set.
 *
 *     listener                     ringing thread
 *     word = AWAITED               write to shared memory
 *     look at shared memory        was the word AWAITED? then word = SILENT, wake
 *
 * Both update the word atomically, even when its value stays the same. So either the ringing thread sees that there is
 * a listener, or the listener sees the written data when it looks.
 */
class NativeDoorbell implements Doorbell {
  readonly driver: NativeDriverBell;
  readonly #word: Int32Array;
  readonly #listeners = new Set<() => void>();
  #isWaiting = false;

  constructor(placed: Placed) {
    this.#word = placed.word;
    this.driver = ownDriverBells.get(placed) ?? new NativeDriverBell(placed.driver);
  }

  ring(): void {
    if (Atomics.exchange(this.#word, 0, SILENT) === AWAITED) {
      Atomics.notify(this.#word, 0);
    }
  }

  listen(callback: () => void): ScheduledCall {
    this.#listeners.add(callback);
    Atomics.exchange(this.#word, 0, AWAITED);
    // All listeners of the thread share one wait. It has no timeout, because waits that have timed out would
    // accumulate.
    if (!this.#isWaiting) {
      this.#isWaiting = true;
      void Promise.resolve(Atomics.waitAsync(this.#word, 0, AWAITED).value).then(this.#onRing);
    }
    return new NativeCall(this.#remove, callback);
  }

  readonly #remove = (listener: () => void): void => void this.#listeners.delete(listener);

  readonly #onRing = (): void => {
    this.#isWaiting = false;
    for (const listener of this.#listeners) {
      // An error in one listener must not prevent the others from being called.
      setImmediate(listener);
    }
    this.#listeners.clear();
  };
}

/**
 * Creates a doorbell that this thread, and worker threads that it starts from now on, find by its name. Returns a
 * function that rings it one last time and removes it.
 */
export function placeDoorbell(name: string): () => void {
  const driverBell = new NativeDriverBell();
  const placed = { word: new Int32Array(new SharedArrayBuffer(4)), driver: driverBell.shared };
  ownDriverBells.set(placed, driverBell);
  setEnvironmentData(keyOf(name), placed);
  return () => {
    if (getEnvironmentData(keyOf(name)) === placed) {
      setEnvironmentData(keyOf(name), undefined);
    }
    driverBell.close();
    new NativeDoorbell(placed).ring();
  };
}

/** Lets this thread alone find the doorbell of a driver on its event loop. Returns a function that removes it. */
export function placeLocalDoorbell(name: string, doorbell: Doorbell): () => void {
  localDoorbells.set(name, doorbell);
  return () => void localDoorbells.delete(name);
}

export function findDoorbell(name: string): Doorbell | undefined {
  const placed = getEnvironmentData(keyOf(name));
  return placed === undefined ? localDoorbells.get(name) : new NativeDoorbell(placed as Placed);
}

function keyOf(name: string): string {
  return `aeron-ts doorbell ${name}`;
}
