import { AtomicBuffer, NULL_POSITION } from '../../agrona/internal.ts';
import type { FragmentHandler, Image } from '../../client/internal.ts';
import { MessageHeaderDecoder, SnapshotBeginDecoder } from '../../kit/codecs/mod.ts';
import { decode, difference, isKeyedName, show } from '../../kit/encoding/mod.ts';
import { decodeMessage, snapshotOf } from '../../kit/host/mod.ts';
import { readRecording, type SavedState } from '../../operations/mod.ts';

/** Formats the calls in a message to an aeron-ts/kit service as source code; undefined if there are none. */
export function callsIn(message: Uint8Array): string | undefined {
  const decoded = decodeMessage(AtomicBuffer.copyOf(message), 0, message.length);
  return decoded?.kind === 'calls'
    ? (decoded.calls as [name: unknown, input: unknown][])
        .map(([name, input]) => `${isKeyedName(name) ? name[0] : name}(${input === undefined ? '' : show(input)})`)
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

/** Returns the name of the aeron-ts/kit service whose snapshot is in a state; undefined if there is none. */
export function serviceIn({ files, snapshots }: SavedState): string | undefined {
  const [snapshot] = snapshots;
  const begin = new SnapshotBeginDecoder();
  const header = new MessageHeaderDecoder();
  let name: string | undefined;
  const onFragment: FragmentHandler = (buffer, offset) => {
    if (name === undefined && begin.wrapAndApplyHeader(buffer, offset, header)) {
      const bytes = new Uint8Array(begin.payloadLength());
      begin.getPayload(bytes);
      name = decode(bytes) as string;
    }
  };
  if (snapshot !== undefined) {
    const poll = (image: Image) => image.poll(onFragment, 1);
    readRecording(files, snapshot.recordingId, NULL_POSITION, poll, () => name !== undefined);
  }
  return name;
}
