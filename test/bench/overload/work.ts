export const HANDLER_MS: number = 1;

const cell: Int32Array = new Int32Array(new SharedArrayBuffer(4));

/** Holds the thread without using a core, as if each member had its own machine. */
export function holdThread(durationMs: number): void {
  Atomics.wait(cell, 0, 0, durationMs);
}

/** Uses a core for a time in proportion to `steps`. */
export function compute(steps: number): number {
  const { imul } = Math;
  let hash = 1;
  for (let step = 0; step < steps; step++) {
    hash = imul(hash ^ (hash >>> 15), 0x2c1b3c6d) ^ step;
  }
  return hash;
}
