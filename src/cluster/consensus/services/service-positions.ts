import { CountersDescriptor, type CountersReader, NULL_VALUE } from '../../../agrona/internal.ts';
import { AeronCounters, StreamCounter } from '../../../protocol/internal.ts';
import type { Services } from './services.ts';

/** Reads how far the services have applied a log. It uses the driver's counters, so it works for Java services too. */
export class ServicePositions {
  readonly #counters: CountersReader;
  readonly #services: Services;
  readonly #logStreamId: number;
  #counterIds: readonly number[] | undefined;
  #registrationIds: readonly number[] | undefined;

  constructor(counters: CountersReader, services: Services, logStreamId: number) {
    this.#counters = counters;
    this.#services = services;
    this.#logStreamId = logStreamId;
  }

  /**
   * Returns the position of the slowest service; -1 without one.
   * @param logSessionId the log that the services have joined; undefined during an election
   */
  slowest(logSessionId: number | undefined): number {
    if (logSessionId === undefined) {
      this.#counterIds = undefined;
      this.#registrationIds = undefined;
      return NULL_VALUE;
    }
    this.#counterIds ??= this.#find(logSessionId);
    let slowest = Number.POSITIVE_INFINITY;
    for (const id of this.#counterIds) {
      slowest = Math.min(slowest, this.#counters.getCounterValue(id));
    }
    return this.#counterIds.length === 0 ? NULL_VALUE : slowest;
  }

  /** Like `slowest`, for a log that services may have left. Returns Infinity when all have. */
  slowestRemaining(logSessionId: number): number {
    const counters = this.#counters;
    this.#counterIds ??= this.#find(logSessionId);
    this.#registrationIds ??= this.#counterIds.map((id) => counters.getCounterRegistrationId(id));
    let slowest = Number.POSITIVE_INFINITY;
    for (let i = 0; i < this.#counterIds.length; i++) {
      const id = this.#counterIds[i]!;
      const position = counters.getCounterValue(id);
      if (
        counters.getCounterState(id) === CountersDescriptor.RECORD_ALLOCATED &&
        counters.getCounterRegistrationId(id) === this.#registrationIds[i]
      ) {
        slowest = Math.min(slowest, position);
      }
    }
    return slowest;
  }

  #find(logSessionId: number): number[] {
    const ids: number[] = [];
    this.#counters.forEachMetaData((id, typeId, key) => {
      if (
        typeId === AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID &&
        key.getInt32(StreamCounter.STREAM_ID_OFFSET) === this.#logStreamId &&
        key.getInt32(StreamCounter.SESSION_ID_OFFSET) === logSessionId &&
        this.#services.serviceOfClient(this.#counters.getCounterOwnerId(id)) !== undefined
      ) {
        ids.push(id);
      }
    });
    return ids;
  }
}
