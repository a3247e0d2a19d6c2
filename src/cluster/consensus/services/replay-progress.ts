import type { CountersReader } from '../../../agrona/internal.ts';
import { AeronCounters, StreamCounter } from '../../../protocol/internal.ts';

/** Returns a number that changes whenever one of these clients has read more of a replay: the sum of their positions. */
export function replayProgress(counters: CountersReader, clientIds: readonly number[], replayStreamId: number): number {
  let sum = 0;
  counters.forEachMetaData((id, typeId, key) => {
    if (
      typeId === AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID &&
      key.getInt32(StreamCounter.STREAM_ID_OFFSET) === replayStreamId &&
      clientIds.includes(counters.getCounterOwnerId(id))
    ) {
      // Without the 1, a replay at position 0 would look like one that has ended.
      sum += 1 + counters.getCounterValue(id);
    }
  });
  return sum;
}
