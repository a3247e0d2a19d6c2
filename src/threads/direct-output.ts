import fs from 'node:fs';
import { Writable } from 'node:stream';

// Stored before the determinism guard replaces it, so that a service can print.
const { writeSync } = fs;
const performanceNow = performance.now.bind(performance);

/** How long a write waits for a slow reader, in milliseconds. */
const PATIENCE_MS = 100;
const RETRY_MS = 1;

/**
 * Writes to a file descriptor synchronously, for threads whose event loop is blocked. If nobody reads the pipe, it blocks the
 * thread once for 100 ms. After that, output that the pipe does not accept is dropped, and the next line reports how much.
 */
export class DirectOutput extends Writable {
  readonly #descriptor: number;
  readonly #nap = new Int32Array(new SharedArrayBuffer(4));
  #droppedBytes = 0;

  constructor(descriptor: number) {
    super({ decodeStrings: true });
    this.#descriptor = descriptor;
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    const notice = `\n... ${this.#droppedBytes} bytes of output were dropped\n`;
    const bytes = this.#droppedBytes === 0 ? chunk : Buffer.concat([Buffer.from(notice), chunk]);
    const written = this.#writeAll(bytes, this.#droppedBytes === 0 ? PATIENCE_MS : 0);
    if (written === bytes.length) {
      this.#droppedBytes = 0;
    } else {
      this.#droppedBytes += Math.min(chunk.length, bytes.length - written);
    }
    done();
  }

  /** Returns the number of bytes written. */
  #writeAll(bytes: Buffer, patienceMs: number): number {
    const deadlineMs = performanceNow() + patienceMs;
    let offset = 0;
    while (offset < bytes.length) {
      try {
        offset += writeSync(this.#descriptor, bytes, offset);
      } catch (error) {
        if ((error as { code?: string }).code !== 'EAGAIN' || performanceNow() >= deadlineMs) {
          return offset;
        }
        Atomics.wait(this.#nap, 0, 0, RETRY_MS);
      }
    }
    return offset;
  }
}
