/** The load of all systems. A receiver answers each block with a digest of all blocks so far, which proves content and order. */
import { equal } from 'node:assert/strict';
import { randomFillSync } from 'node:crypto';
import type { Measure } from '../measurement.ts';
import { BLOCK_LENGTH, digestOf } from './digest.ts';

/** The blocks that a client leaves unanswered. */
export const WINDOW: number = 1024;

export class BlockWriter {
  readonly #send: (block: Uint8Array) => Promise<number>;
  readonly #words: Int32Array = randomFillSync(new Int32Array(BLOCK_LENGTH / 4));
  #digest: number = 0;

  constructor(send: (block: Uint8Array) => Promise<number>) {
    this.#send = send;
  }

  /**
   * Writes `count` blocks, or for twice `seconds`, and waits for all answers. `measured` counts the answers of the second half.
   * @throws AssertionError for a wrong digest
   */
  async write({ count = Infinity, seconds = Infinity }: Measure): Promise<Measure> {
    const startMs = performance.now();
    const half = (): number => Math.floor((performance.now() - startMs) / (seconds * 1000));
    let [sent, answered, measured] = [0, 0, 0];
    await new Promise<void>((resolve, reject) => {
      const fill = (): void => {
        // The window opens gradually, or a slow link would take half a minute to drain it.
        while (sent < count && half() < 2 && sent - answered < Math.min(WINDOW, 64 + answered / 4)) {
          sent++;
          this.#writeOne().then(() => {
            answered++;
            measured += half() === 1 ? 1 : 0;
            fill();
          }, reject);
        }
        if (answered === sent) {
          resolve();
        }
      };
      fill();
    });
    return { sent, measured, digest: this.#digest };
  }

  async #writeOne(): Promise<void> {
    this.#words[0]!++;
    const block = new Uint8Array(this.#words.slice().buffer);
    const expected = digestOf(this.#digest, block);
    this.#digest = expected;
    equal(await this.#send(block), expected, 'the receiver has another digest than the client');
  }
}
