import { AtomicBuffer } from '../../agrona/internal.ts';
import { decode, difference, isKeyedName, isUserName, show } from '../../kit/encoding/mod.ts';
import { decodeMessage, snapshotOf } from '../../kit/host/mod.ts';

/** Formats the calls in a message to an aeron-ts/kit service as source code; undefined if there are none. */
export function callsIn(message: Uint8Array): string | undefined {
  const decoded = decodeMessage(AtomicBuffer.copyOf(message), 0, message.length);
  return decoded?.kind === 'calls'
    ? (decoded.calls as [name: unknown, input: unknown][])
        .map(
          ([name, input]) =>
            `${isKeyedName(name) || isUserName(name) ? name[0] : name}(${input === undefined ? '' : show(input)})`,
        )
        .join(', ')
    : undefined;
}

/** Describes the difference between two states of an aeron-ts/kit service; undefined if they are not available completely. */
export function stateDifference(mine: readonly Uint8Array[], other: readonly Uint8Array[]): string | undefined {
  try {
    return difference(decode(snapshotOf(mine).bytes), decode(snapshotOf(other).bytes), '')?.slice(1);
  } catch {
    // Long states are truncated.
    return undefined;
  }
}
