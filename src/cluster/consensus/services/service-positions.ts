import { type CountersReader, NULL_VALUE } from '../../../agrona/internal.ts';
import { AeronCounters, StreamCounter } from '../../../protocol/internal.ts';
import type { Services } from './services.ts';

/** Reads how far the services have applied the live log. It uses the driver's counters, so it works for Java services too. */
export class ServicePositions {
  readonly #counters: CountersReader;
  readonly #services: Services;
  readonly #logStreamId: number;
  #counterIds: readonly number[] | undefined;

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
      return NULL_VALUE;
    }
    this.#counterIds ??= this.#find(logSessionId);
    let slowest = Number.POSITIVE_INFINITY;
    for (const id of this.#counterIds) {
      slowest = Math.min(slowest, this.#counters.getCounterValue(id));
    }
    return this.#counterIds.length === 0 ? NULL_VALUE : slowest;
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
