import type { AtomicBuffer } from '../../../agrona/internal.ts';
import {
  bytesOf,
  type ExclusivePublication,
  type FragmentHandler,
  type Image,
  ImageFragmentAssembler,
  type MessageBytes,
} from '../../../client/internal.ts';
import type { Cluster } from '../api/cluster.ts';
import { sendToSnapshot } from './service-snapshot-taker.ts';
import { awaitsFirstMessage, MORE_FOLLOWS, markingServices, truncated } from './truncation.ts';

const FRAGMENT_LIMIT = 64;

/**
 * Writes messages to a snapshot in `onTakeSnapshot`, and waits under back pressure. With a generator, the snapshot is
 * never in memory as a whole.
 *
 * @throws AeronError SNAPSHOT_NOT_CONNECTED, MESSAGE_TOO_LONG; the snapshot is then discarded
 */
export function writeSnapshot(
  cluster: Cluster,
  publication: ExclusivePublication,
  messages: Iterable<MessageBytes>,
): void {
  markingServices.add(cluster);
  const write = (bytes: Uint8Array, reserved: bigint): void =>
    sendToSnapshot(publication, cluster.idleStrategy, () => publication.offer(bytes, 0, bytes.length, () => reserved));
  let previous: Uint8Array | undefined;
  for (const message of messages) {
    if (previous !== undefined) {
      write(previous, MORE_FOLLOWS);
    }
    // A generator may reuse its buffer.
    previous = new Uint8Array(bytesOf(message));
  }
  if (previous !== undefined) {
    write(previous, 0n);
  }
}

/**
 * Passes each message of a snapshot to `onMessage`, in `onStart`. The bytes are valid during the call.
 *
 * @param image undefined, as in a start without a snapshot, reads nothing
 * @throws AeronError INVALID_SNAPSHOT when the snapshot is truncated; what `onMessage` throws
 */
export function readSnapshot(
  cluster: Cluster,
  image: Image | undefined,
  onMessage: (buffer: AtomicBuffer, offset: number, length: number) => void,
): void {
  markingServices.add(cluster);
  if (image === undefined) {
    return;
  }
  let isComplete = !awaitsFirstMessage(image);
  let isLast = true;
  const failures: unknown[] = [];
  const assembler = new ImageFragmentAssembler((buffer, offset, length) => {
    isComplete = isLast;
    onMessage(buffer, offset, length);
  });
  const onFragment: FragmentHandler = (buffer, offset, length, header) => {
    isComplete = false;
    isLast = header.reservedValue !== MORE_FOLLOWS;
    // `poll` would pass an error to the error handler, and continue.
    try {
      if (failures.length === 0) {
        assembler.onFragment(buffer, offset, length, header);
      }
    } catch (error) {
      failures.push(error);
    }
  };
  while (!image.isEndOfStream && !image.isClosed) {
    const fragments = image.poll(onFragment, FRAGMENT_LIMIT);
    if (failures.length > 0) {
      throw failures[0];
    }
    cluster.idleStrategy.idle(fragments);
  }
  if (!isComplete || !image.isEndOfStream) {
    throw truncated(image);
  }
}
