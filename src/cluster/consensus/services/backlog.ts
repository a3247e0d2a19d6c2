import type { CountersReader } from '../../../agrona/internal.ts';
import {
  DEFERRED_LENGTH_TYPE_ID,
  PICOSECONDS_PER_NS,
  SERVICE_COST_TYPE_ID,
  SERVICE_READS_TYPE_ID,
} from '../../protocol/mod.ts';

/** Converts bytes that the services of this member have not applied into time, by the cost that their containers measure. */
export class Backlog {
  readonly #counters: CountersReader;
  readonly #clusterId: number;
  #costIds: readonly number[] | undefined;
  #readsIds: readonly number[] | undefined;
  #deferredIds: readonly number[] | undefined;

  /** Nothing may be read before the services have started. */
  constructor(counters: CountersReader, clusterId: number) {
    this.#counters = counters;
    this.#clusterId = clusterId;
  }

  /** The cost of the slowest service. It is negative if one is blocked, or if none measures it, as with Java's container. */
  get nsPerByte(): number {
    this.#costIds ??= this.#find(SERVICE_COST_TYPE_ID);
    let highest = -1;
    for (const id of this.#costIds) {
      const cost = this.#counters.getCounterValue(id);
      if (cost < 0) {
        return cost;
      }
      highest = Math.max(highest, cost);
    }
    return highest / PICOSECONDS_PER_NS;
  }

  /** See `SERVICE_READS_TYPE_ID`. Only a member with one service has reads. */
  get finishedReadsLength(): number {
    this.#readsIds ??= this.#find(SERVICE_READS_TYPE_ID);
    return this.#readsIds.length === 1 ? this.#counters.getCounterValue(this.#readsIds[0]!) : 0;
  }

  /** The length of the services' last snapshots, if all of them let the next one wait for that much log; otherwise 0. */
  get deferredLength(): number {
    this.#costIds ??= this.#find(SERVICE_COST_TYPE_ID);
    this.#deferredIds ??= this.#find(DEFERRED_LENGTH_TYPE_ID);
    let sum = 0;
    for (const id of this.#deferredIds) {
      const length = this.#counters.getCounterValue(id);
      sum += length > 0 ? length : -Infinity;
    }
    return this.#deferredIds.length === this.#costIds.length ? Math.max(0, sum) : 0;
  }

  /** The time for so many bytes of the log; 0 if it is unknown. */
  nsOf(length: number): number {
    return length > 0 ? length * Math.max(0, this.nsPerByte) : 0;
  }

  #find(wantedTypeId: number): number[] {
    const ids: number[] = [];
    this.#counters.forEachMetaData((id, typeId, key) => {
      if (typeId === wantedTypeId && key.getInt32(0) === this.#clusterId) {
        ids.push(id);
      }
    });
    return ids;
  }
}
