import { AeronError } from '../../platform/mod.ts';
import type { AtomicBuffer } from '../buffers/atomic-buffer.ts';
import type { EpochClock } from '../time/clocks.ts';
import { AtomicCounter } from './atomic-counter.ts';
import { appendToLabel, putLabel } from './counter-label.ts';
import {
  COUNTER_LENGTH,
  counterOffset,
  DEFAULT_OWNER_ID,
  DEFAULT_REFERENCE_ID,
  DEFAULT_REGISTRATION_ID,
  DEFAULT_TYPE_ID,
  FREE_FOR_REUSE_DEADLINE_OFFSET,
  KEY_OFFSET,
  MAX_KEY_LENGTH,
  METADATA_LENGTH,
  metaDataOffset,
  NOT_FREE_TO_REUSE,
  OWNER_ID_OFFSET,
  RECORD_ALLOCATED,
  RECORD_RECLAIMED,
  REFERENCE_ID_OFFSET,
  REGISTRATION_ID_OFFSET,
  TYPE_ID_OFFSET,
} from './counters-descriptor.ts';
import { CountersReader } from './counters-reader.ts';

/** The key of a counter: its bytes, or a function that writes them to a buffer of 112 zeros. */
export type CounterKey = Uint8Array | ((keyBuffer: AtomicBuffer) => void);

/**
 * Allocates, labels and frees counters in shared memory. A pair of buffers has one manager, which belongs to one
 * thread. Byte-compatible with Agrona's `CountersManager`.
 *
 *     const counter = manager.newCounter('Messages received', 1001);
 *     counter.increment();
 *     counter.close();
 *
 * The id of a freed counter is not reused before `freeToReuseTimeoutMs` has passed, so that readers in other processes
 * have time to notice that the counter was freed.
 */
export class CountersManager extends CountersReader {
  readonly #clock: EpochClock;
  readonly #freeToReuseTimeoutMs: number;
  readonly #freeList: number[] = [];
  #highWaterMarkId = -1;

  /** @throws AeronError INVALID_CAPACITY when the metadata buffer is too small for the values buffer. */
  constructor(
    metaDataBuffer: AtomicBuffer,
    valuesBuffer: AtomicBuffer,
    clock: EpochClock,
    freeToReuseTimeoutMs: number = 0,
  ) {
    super(metaDataBuffer, valuesBuffer);
    this.#clock = clock;
    this.#freeToReuseTimeoutMs = freeToReuseTimeoutMs;
    const metaDataNeeded = valuesBuffer.capacity * (METADATA_LENGTH / COUNTER_LENGTH);
    if (metaDataBuffer.capacity < metaDataNeeded) {
      throw new AeronError(
        'INVALID_CAPACITY',
        `${valuesBuffer.capacity} bytes of counter values need ${metaDataNeeded} bytes of metadata, ` +
          `not ${metaDataBuffer.capacity}`,
      );
    }
  }

  /** Returns the number of counters that could be allocated now. */
  available(): number {
    const nowMs = BigInt(this.#clock.epochTimeMs());
    const reusable = this.#freeList.filter((counterId) => nowMs >= this.getFreeForReuseDeadline(counterId)).length;
    return this.maxCounterId - this.#highWaterMarkId + reusable;
  }

  /**
   * Allocates a counter whose value, registration id, owner id and reference id are 0. Returns its id. Labels are
   * truncated to 380 bytes of UTF-8, keys to 112 bytes.
   * @throws AeronError COUNTERS_EXHAUSTED
   */
  allocate(label: string, typeId: number = DEFAULT_TYPE_ID, key?: CounterKey): number {
    const counterId = this.#nextCounterId();
    const offset = metaDataOffset(counterId);
    try {
      this.metaDataBuffer.putInt32(offset + TYPE_ID_OFFSET, typeId);
      if (key !== undefined) {
        this.#putKey(counterId, key);
      }
      this.metaDataBuffer.putBigInt64(offset + FREE_FOR_REUSE_DEADLINE_OFFSET, NOT_FREE_TO_REUSE);
      putLabel(this.metaDataBuffer, counterId, 0, label);
      this.metaDataBuffer.putInt32Release(offset, RECORD_ALLOCATED);
    } catch (error) {
      this.#reclaim(counterId, 0);
      throw error;
    }
    return counterId;
  }

  /** Allocates a counter like `allocate`. Returns it as an object, whose `close` frees it. */
  newCounter(label: string, typeId: number = DEFAULT_TYPE_ID, key?: CounterKey): AtomicCounter {
    return new AtomicCounter(this.valuesBuffer, this.allocate(label, typeId, key), this);
  }

  /**
   * Frees a counter.
   * @param minReuseTimeoutMs how long its id is not reused, if that is longer than usual
   * @throws AeronError UNKNOWN_COUNTER when it is not allocated
   */
  free(counterId: number, minReuseTimeoutMs: number = 0): void {
    if (this.getCounterState(counterId) !== RECORD_ALLOCATED) {
      throw new AeronError('UNKNOWN_COUNTER', `there is no counter ${counterId}: it was freed, or never allocated`);
    }
    this.#reclaim(counterId, Math.max(minReuseTimeoutMs, this.#freeToReuseTimeoutMs));
  }

  setCounterValue(counterId: number, value: number): void {
    this.validateCounterId(counterId);
    this.valuesBuffer.putInt64Release(counterOffset(counterId), value);
  }

  setCounterRegistrationId(counterId: number, registrationId: number | bigint): void {
    this.validateCounterId(counterId);
    this.valuesBuffer.putBigInt64Release(counterOffset(counterId) + REGISTRATION_ID_OFFSET, BigInt(registrationId));
  }

  setCounterOwnerId(counterId: number, ownerId: number): void {
    this.validateCounterId(counterId);
    this.valuesBuffer.putInt64Release(counterOffset(counterId) + OWNER_ID_OFFSET, ownerId);
  }

  setCounterReferenceId(counterId: number, referenceId: number): void {
    this.validateCounterId(counterId);
    this.valuesBuffer.putInt64Release(counterOffset(counterId) + REFERENCE_ID_OFFSET, referenceId);
  }

  setCounterLabel(counterId: number, label: string): void {
    this.validateCounterId(counterId);
    putLabel(this.metaDataBuffer, counterId, 0, label);
  }

  setCounterKey(counterId: number, key: CounterKey): void {
    this.validateCounterId(counterId);
    this.#putKey(counterId, key);
  }

  /** Appends text to a label, which is truncated to 380 bytes. */
  appendToLabel(counterId: number, suffix: string): void {
    this.validateCounterId(counterId);
    appendToLabel(this.metaDataBuffer, counterId, suffix);
  }

  #nextCounterId(): number {
    const reused = this.#takeReusableId();
    if (reused !== NULL_INDEX) {
      return reused;
    }
    if (this.#highWaterMarkId >= this.maxCounterId) {
      throw new AeronError(
        'COUNTERS_EXHAUSTED',
        `all ${this.maxCounterId + 1} counters are in use, or were freed less than ${this.#freeToReuseTimeoutMs} ms ago; ` +
          'raise aeron.counters.buffer.length (AERON_COUNTERS_BUFFER_LENGTH) or ' +
          'lower aeron.counters.free.to.reuse.timeout (AERON_COUNTERS_FREE_TO_REUSE_TIMEOUT)',
      );
    }
    return ++this.#highWaterMarkId;
  }

  #takeReusableId(): number {
    if (this.#freeList.length === 0) {
      return NULL_INDEX;
    }
    const nowMs = BigInt(this.#clock.epochTimeMs());
    const index = this.#freeList.findIndex((counterId) => nowMs >= this.getFreeForReuseDeadline(counterId));
    if (index < 0) {
      return NULL_INDEX;
    }
    const counterId = this.#freeList[index]!;
    this.#freeList.splice(index, 1);
    const offset = counterOffset(counterId);
    this.valuesBuffer.putInt64Release(offset + REGISTRATION_ID_OFFSET, DEFAULT_REGISTRATION_ID);
    this.valuesBuffer.putInt64Release(offset + OWNER_ID_OFFSET, DEFAULT_OWNER_ID);
    this.valuesBuffer.putInt64Release(offset + REFERENCE_ID_OFFSET, DEFAULT_REFERENCE_ID);
    this.valuesBuffer.putInt64Release(offset, 0);
    return counterId;
  }

  #reclaim(counterId: number, reuseTimeoutMs: number): void {
    const offset = metaDataOffset(counterId);
    this.metaDataBuffer.putInt32Release(offset, RECORD_RECLAIMED);
    this.metaDataBuffer.setMemory(offset + KEY_OFFSET, MAX_KEY_LENGTH, 0);
    this.metaDataBuffer.putInt64(offset + FREE_FOR_REUSE_DEADLINE_OFFSET, this.#clock.epochTimeMs() + reuseTimeoutMs);
    this.#freeList.push(counterId);
  }

  #putKey(counterId: number, key: CounterKey): void {
    if (typeof key === 'function') {
      key(this.metaDataBuffer.slice(metaDataOffset(counterId) + KEY_OFFSET, MAX_KEY_LENGTH));
      return;
    }
    const length = Math.min(key.length, MAX_KEY_LENGTH);
    this.metaDataBuffer.putBytes(metaDataOffset(counterId) + KEY_OFFSET, key, 0, length);
  }
}

const NULL_INDEX = -1;
