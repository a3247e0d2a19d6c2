import { CallError } from '../definition/mod.ts';
import type { NodeResponse } from './node-incoming.ts';

/** Bodies with more characters than this are counted. */
const LONG = 1024 ** 2;
const MAX_UNSENT_LENGTH = 128 * 1024 ** 2;
const MAX_STALL_MS = 60_000;

/** Limits the memory of the long bodies that wait for their readers. */
export class LongReplies {
  #length: number = 0;

  /** Counts a body until its response has ended. Returns the error to send in its place, if there is no room. */
  admit({ length }: string, response: NodeResponse): CallError | undefined {
    if (length <= LONG || response.destroyed) {
      return undefined;
    }
    if (this.#length > 0 && this.#length + length > MAX_UNSENT_LENGTH) {
      return new CallError(
        'GATEWAY_BUSY',
        `the result has ${length} bytes, the gateway is still sending ${this.#length} bytes of others, and the limit is ` +
          `${MAX_UNSENT_LENGTH}; call again later`,
        { outcome: 'unknown' },
      );
    }
    this.#length += length;
    response.on('close', () => {
      this.#length -= length;
    });
    response.setTimeout?.(MAX_STALL_MS, () => response.destroy());
    return undefined;
  }
}
