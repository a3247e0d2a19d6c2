import { AtomicBuffer, CountersDescriptor, type CountersReader } from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';

/*
 * An archive of aeron-ts has a counter for each recording in which it has found data that has changed on the disk. Its key:
 *
 *        0   archive id      int64
 *        8   recording id    int64
 */
export const DAMAGED_RECORDING_TYPE_ID: number = 1221;
const RECORDING_ID_OFFSET: number = 8;
const KEY_LENGTH: number = 16;

/** Returns the registration id of the counter. */
export function asyncAddDamageCounter(aeron: Aeron, archiveId: bigint, recordingId: number): number {
  const key = AtomicBuffer.allocate(KEY_LENGTH);
  key.putBigInt64(0, archiveId);
  key.putInt64(RECORDING_ID_OFFSET, recordingId);
  const label = `Archive damaged recording: ${recordingId} - archiveId=${archiveId}`;
  return aeron.asyncAddCounter(DAMAGED_RECORDING_TYPE_ID, label, key.u8);
}

/** Whether an archive has found damage in a recording that matches. */
export function hasDamagedRecording(
  counters: CountersReader,
  archiveId: bigint | undefined,
  matches: (recordingId: number) => boolean,
): boolean {
  const counterId = counters.findAllocated((candidate) => {
    if (counters.getCounterTypeId(candidate) !== DAMAGED_RECORDING_TYPE_ID) {
      return false;
    }
    const key = counters.keyBuffer(candidate);
    return key.getBigInt64(0) === archiveId && matches(key.getInt64(RECORDING_ID_OFFSET));
  });
  return counterId !== CountersDescriptor.NULL_COUNTER_ID;
}
