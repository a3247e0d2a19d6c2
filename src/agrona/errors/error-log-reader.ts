import type { AtomicBuffer } from '../buffers/atomic-buffer.ts';
import { align } from '../buffers/bit-util.ts';
import {
  ENCODED_ERROR_OFFSET,
  FIRST_OBSERVATION_TIMESTAMP_OFFSET,
  LAST_OBSERVATION_TIMESTAMP_OFFSET,
  LENGTH_OFFSET,
  OBSERVATION_COUNT_OFFSET,
  RECORD_ALIGNMENT,
} from './error-log-descriptor.ts';

/** Receives one distinct error. Timestamps are in milliseconds since 1970. */
export type ErrorConsumer = (
  observationCount: number,
  firstObservationTimestampMs: number,
  lastObservationTimestampMs: number,
  encodedError: string,
) => void;

/** Returns whether a distinct error log contains any error. Any thread or process may call this. */
export function hasErrors(buffer: AtomicBuffer): boolean {
  return buffer.capacity >= ENCODED_ERROR_OFFSET && buffer.getInt32Volatile(LENGTH_OFFSET) > 0;
}

/**
 * Passes the errors that last occurred at or after `sinceTimestampMs` to the consumer. Returns their number. A damaged
 * log is read up to the damage.
 */
export function read(buffer: AtomicBuffer, consumer: ErrorConsumer, sinceTimestampMs: number = 0): number {
  let entries = 0;
  let offset = 0;
  while (offset <= buffer.capacity - ENCODED_ERROR_OFFSET) {
    const length = Math.min(buffer.getInt32Volatile(offset + LENGTH_OFFSET), buffer.capacity - offset);
    if (length < ENCODED_ERROR_OFFSET) {
      break;
    }
    const lastMs = Number(buffer.getBigInt64Volatile(offset + LAST_OBSERVATION_TIMESTAMP_OFFSET));
    if (lastMs >= sinceTimestampMs) {
      entries++;
      consumer(
        buffer.getInt32Volatile(offset + OBSERVATION_COUNT_OFFSET),
        Number(buffer.getBigInt64(offset + FIRST_OBSERVATION_TIMESTAMP_OFFSET)),
        lastMs,
        buffer.getStringWithoutLength(offset + ENCODED_ERROR_OFFSET, length - ENCODED_ERROR_OFFSET),
      );
    }
    offset += align(length, RECORD_ALIGNMENT);
  }
  return entries;
}
