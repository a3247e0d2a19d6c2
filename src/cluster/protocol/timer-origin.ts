import type { AtomicBuffer } from '../../agrona/internal.ts';

/**
 * The service that has scheduled a timer, and the end of the log entry that it was applying. The containers of this package
 * append it to `ScheduleTimer`. Upstream's containers do not, and its consensus module ignores it.
 *
 *     0             8           12
 *     ┌─────────────┬───────────┐
 *     │ logPosition │ serviceId │
 *     └─────────────┴───────────┘
 */
export interface TimerOrigin {
  readonly logPosition: number;
  readonly serviceId: number;
}

export const TIMER_ORIGIN_LENGTH = 12;

export function putTimerOrigin(buffer: AtomicBuffer, offset: number, logPosition: number, serviceId: number): void {
  buffer.putInt64(offset, logPosition);
  buffer.putInt32(offset + 8, serviceId);
}

/** Returns the origin in the rest of a message; undefined if there is none. */
export function getTimerOrigin(buffer: AtomicBuffer, offset: number, length: number): TimerOrigin | undefined {
  return length === TIMER_ORIGIN_LENGTH
    ? { logPosition: buffer.getInt64(offset), serviceId: buffer.getInt32(offset + 8) }
    : undefined;
}
