import { slotKey } from '../encoding/mod.ts';
import { notApplied } from '../wire/mod.ts';

export interface CallKey {
  readonly key: string;
  /** Call this once, when the call will not be sent again. */
  release(): void;
}

/**
 * Returns the source of a client's idempotency keys: the program's own key, or the next one of a free slot. It throws CallError
 * INVALID_IDEMPOTENCY_KEY.
 */
export function callKeys(isOrdered: boolean): (given: string | undefined) => CallKey {
  const free: string[] = [];
  let sequence = 0;
  return (given) => {
    if (given === undefined) {
      // `randomUUID` is missing in pages that were not loaded by HTTPS.
      const slot = free.pop() ?? crypto.getRandomValues(new Uint32Array(4)).join('-');
      return { key: slotKey(slot, ++sequence, isOrdered), release: () => void free.push(slot) };
    }
    if (!/^[!#-~]{1,255}$/.test(given)) {
      throw notApplied(
        'INVALID_IDEMPOTENCY_KEY',
        'an idempotency key has 1 to 255 ASCII characters, without spaces and quotes',
      );
    }
    return { key: `${given}`, release() {} };
  };
}
