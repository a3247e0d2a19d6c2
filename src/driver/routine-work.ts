import type { AtomicCounter } from '../agrona/internal.ts';
import { DataHeaderFlyweight, SystemCounterDescriptor } from '../protocol/internal.ts';
import type { DriverContext } from './driver-context.ts';

/** Recognizes duty cycles that only kept streams alive. They need neither another cycle nor the attention of a client. */
export class RoutineWork {
  readonly #heartbeatsReceived: AtomicCounter;
  readonly #statusMessagesSent: AtomicCounter;
  #total = 0;

  constructor({ systemCounters }: DriverContext) {
    this.#heartbeatsReceived = systemCounters.get(SystemCounterDescriptor.HEARTBEATS_RECEIVED);
    this.#statusMessagesSent = systemCounters.get(SystemCounterDescriptor.STATUS_MESSAGES_SENT);
  }

  /**
   * Returns the routine part of the work counts since the last call. A received heartbeat counts with its length.
   * @param silentCheckCount see `DriverConductor`
   */
  take(silentCheckCount: number): number {
    const before = this.#total;
    const heartbeats = this.#heartbeatsReceived.getPlain();
    this.#total =
      heartbeats * DataHeaderFlyweight.HEADER_LENGTH + this.#statusMessagesSent.getPlain() + silentCheckCount;
    return this.#total - before;
  }
}
