import { AtomicBuffer } from '../../agrona/internal.ts';
import { isKeyedName, isUserName, show } from '../../kit/encoding/mod.ts';
import { decodeMessage, encodedStateOf, snapshotOf } from '../../kit/host/mod.ts';
import { type ComparedSnapshot, snapshotDifference } from '../../kit/table/mod.ts';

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

function keptOf(messages: readonly Uint8Array[]): ComparedSnapshot {
  try {
    return snapshotOf(messages);
  } catch {
    // A replay keeps only the first pages of large tables.
    return { bytes: encodedStateOf(messages) };
  }
}

/** Describes the difference between two states of an aeron-ts/kit service; undefined if they are not available completely. */
export function stateDifference(mine: readonly Uint8Array[], other: readonly Uint8Array[]): string | undefined {
  try {
    return snapshotDifference(keptOf(mine), keptOf(other));
  } catch {
    // Long states are truncated.
    return undefined;
  }
}
