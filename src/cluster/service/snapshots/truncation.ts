import { AeronError } from '../../../agrona/internal.ts';
import type { Image } from '../../../client/internal.ts';
import type { Cluster } from '../api/cluster.ts';

/**
 * The reserved value of a frame that is not the last of its snapshot: "MOREMORE". It shows that a snapshot is truncated,
 * without an end marker that a service in another language would have to know.
 *
 *     BEGIN  session ...  END   message ...  message
 *                         MORE  MORE         0
 *
 * The container sets it on its END marker, and `writeSnapshot` on messages. Java sets it nowhere, and ignores it.
 */
export const MORE_FOLLOWS = 0x45524f4d45524f4dn;

/** The services that have called `readSnapshot` or `writeSnapshot`. The snapshots of all others are exactly those of Java. */
export const markingServices = new WeakSet<Cluster>();

/** The position after the END marker, for each image in which that has `MORE_FOLLOWS`. */
const announced = new WeakMap<Image, number>();

export function announceMessage(image: Image, position: number): void {
  announced.set(image, position);
}

/** Whether the service has written messages, and nobody has read the first one yet. */
export function awaitsFirstMessage(image: Image): boolean {
  return announced.get(image) === image.position;
}

export function truncated({ position }: Image): AeronError {
  return new AeronError(
    'INVALID_SNAPSHOT',
    `the snapshot is truncated at position ${position}; if a restart does not help, ` +
      '`aeron cluster-tool <cluster-dir> invalidate-latest-snapshot` makes the service load an earlier one',
  );
}
