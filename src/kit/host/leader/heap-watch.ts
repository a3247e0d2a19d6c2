import { KIB, SECOND_NS } from '../../../agrona/internal.ts';
import { lengthOfTables, type Tables } from '../../table/mod.ts';

const INTERVAL_NS = SECOND_NS / 20;
/** The used share of the heap, garbage included, from which on it may be full of data. */
const SUSPECT = 0.9;
/** The share of the heap above which data, without any garbage, is too much. */
const FULL = 0.8;
/** The share by which the data has to change before another garbage collection is worth its pause. */
const CHANGE = 0.1;
/** Above this share, a smaller change counts: few bytes of small objects can fill a heap beside many in byte arrays. */
const CRITICAL = 0.95;
const CRITICAL_CHANGE = 0.01;
/** Below this share, the heap is measured once per second, or when the data has grown by `UNMEASURED_LENGTH` bytes. */
const ROOMY = 0.5;
const UNMEASURED_LENGTH = 64 * KIB;
/** The pages that a snapshot holds are freed without a change of the data. The interval doubles with each check. */
const FIRST_RECHECK_NS = 5 * SECOND_NS;

/** The heap of a member: see `heap` of 'aeron-ts/launch'. */
export interface Heap {
  readonly share: number;
  /** The size of the heap in bytes. A simulated one has none. */
  readonly limit?: number;
  /** The bytes of tables, which `HeapWatch` keeps up to date. */
  streamedLength?: number;
  /** The bytes of the arena's free slots, which `PageKeeper` keeps up to date. */
  spareLength?: number;
  /** The bytes of the tables that are being converted, which `ConversionRunner` keeps up to date. */
  convertedLength?: number;
  /** See `ServiceThread.lackOfMemory`. */
  lackOfMemory?(maxLength?: number): string | undefined;
  /** Set while tables are being converted. It ends that, and frees their memory. */
  endConversion?: (() => void) | undefined;
  collect(): void;
  trim?(): void;
}

/** The data of a service, in bytes: see `ServiceCore`. */
interface Data {
  readonly dataLength: number;
  readonly snapshotReserve?: number;
  readonly state?: { readonly tables: Tables };
}

/**
 * Detects that the heap of a member is nearly full, so that the member can refuse new data with an error before
 * V8 terminates the process. Only a full garbage collection tells data from garbage.
 */
export class HeapWatch {
  isFull = false;
  readonly #heap: Heap;
  readonly #dropResults: () => boolean;
  #polledNs = -Infinity;
  /** The length of the data at the last forced garbage collection. */
  #collectedLength = 0;
  #roomyUntilNs: number = -Infinity;
  #measuredLength: number = 0;
  #collectedNs: number = 0;
  #recheckNs: number = FIRST_RECHECK_NS;

  /** @param dropResults frees the results that wait for their clients, and returns whether there were any */
  constructor(heap: Heap, dropResults: () => boolean = () => false) {
    this.#dropResults = dropResults;
    this.#heap = heap;
  }

  /** Updates `isFull`. It can be called at any rate. */
  poll(nowNs: number, data: Data): void {
    if (nowNs - this.#polledNs < INTERVAL_NS) {
      return;
    }
    this.#polledNs = nowNs;
    this.#heap.streamedLength = data.state === undefined ? 0 : lengthOfTables(data.state.tables);
    // An estimate can be 0 or less, of which each change would be a large share.
    const length = Math.max(1, data.dataLength);
    const change = Math.abs(length - this.#collectedLength);
    const isRoomy = nowNs < this.#roomyUntilNs && length - this.#measuredLength < UNMEASURED_LENGTH;
    // A small cleanup may be enough, too.
    const hasShrunk = length < (1 - CRITICAL_CHANGE) * this.#collectedLength;
    const recheckNs = hasShrunk ? FIRST_RECHECK_NS : this.#heap.streamedLength > 0 ? this.#recheckNs : Infinity;
    const isRecheck = this.isFull && nowNs - this.#collectedNs >= recheckNs;
    if (!isRecheck && (isRoomy || change <= CRITICAL_CHANGE * this.#collectedLength)) {
      return;
    }
    const reserve = (data.snapshotReserve ?? 0) / (this.#heap.limit ?? Infinity);
    const { share } = this.#heap;
    this.#measuredLength = length;
    this.#roomyUntilNs = !this.isFull && share + reserve < ROOMY ? nowNs + SECOND_NS : nowNs;
    if (
      isRecheck || change > CHANGE * this.#collectedLength
        ? this.isFull || share + reserve > SUSPECT
        : !this.isFull && share > CRITICAL
    ) {
      this.#heap.collect();
      if (this.#heap.share + reserve > FULL && this.#dropResults()) {
        // Their queries can be repeated, and must not make commands fail.
        this.#heap.collect();
      }
      if (!this.isFull && this.#heap.endConversion !== undefined && this.#heap.share + reserve > FULL) {
        // Calls matter more than a deploy.
        this.#heap.endConversion();
        this.#heap.collect();
      }
      this.#collectedNs = nowNs;
      this.#recheckNs = isRecheck ? 2 * recheckNs : FIRST_RECHECK_NS;
      this.#collectedLength = length;
      this.isFull = this.#heap.share + reserve > FULL;
    }
  }
}
