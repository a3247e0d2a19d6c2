import { getEnvironmentData, setEnvironmentData, Worker, type WorkerOptions } from 'node:worker_threads';

/*
 * The FFI library aborts the process if a thread is terminated while it loads the library or makes a view of memory. So each thread
 * has a gate, which it passes for such calls. Its parent closes the gate first, and waits until nobody is inside.
 */

/** The indexes of the words of a gate. */
const IS_CLOSED = 0;
const INSIDE = 1;

/** A thread whose heap was full may never come out. */
const MAX_WAIT_MS = 2000;
const KEY = 'aeron-ts gates';

/** The gates of this thread and of its ancestors, because a thread is terminated with its parent. */
const ownGates = (getEnvironmentData(KEY) ?? []) as Int32Array[];
const gatesOfChildren = new Set<Int32Array>();

/** A worker that uses the native platform. It can be terminated at any time, and its parent can exit at any time. */
export class Thread extends Worker {
  readonly #gate: Int32Array;

  constructor(file: URL, options: WorkerOptions) {
    const gate = new Int32Array(new SharedArrayBuffer(8));
    setEnvironmentData(KEY, [...ownGates, gate]);
    super(file, options);
    setEnvironmentData(KEY, ownGates);
    this.#gate = gate;
    if (gatesOfChildren.size === 0) {
      process.on('exit', closeAll);
    }
    gatesOfChildren.add(gate);
    this.once('exit', () => {
      gatesOfChildren.delete(gate);
      if (gatesOfChildren.size === 0) {
        process.off('exit', closeAll);
      }
    });
  }

  override terminate(): Promise<number> {
    close(this.#gate);
    return super.terminate();
  }
}

/** Runs an action during which a `Thread` is not terminated. If that is about to happen, it waits for it instead. */
export function uninterrupted<Result>(action: () => Result): Result {
  countInside(1);
  const closed = ownGates.find((gate) => Atomics.load(gate, IS_CLOSED) === 1);
  if (closed !== undefined) {
    countInside(-1);
    Atomics.wait(closed, IS_CLOSED, 1);
  }
  try {
    return action();
  } finally {
    countInside(-1);
  }
}

function countInside(change: number): void {
  for (const gate of ownGates) {
    Atomics.add(gate, INSIDE, change);
  }
}

function close(gate: Int32Array): void {
  Atomics.store(gate, IS_CLOSED, 1);
  for (let ms = 0; ms < MAX_WAIT_MS && Atomics.load(gate, INSIDE) > 0; ms++) {
    Atomics.wait(gate, IS_CLOSED, 1, 1);
  }
}

function closeAll(): void {
  gatesOfChildren.forEach(close);
}
