import { PlatformError, type ReceiveBatch, type SocketAddress } from '../mod.ts';
import { MessageHeaders } from './message-headers.ts';
import { NativeMemory } from './native-memory.ts';
import { MAX_ADDRESS_LENGTH } from './native-socket-address.ts';
import type { SourceCache } from './source-cache.ts';
import { system } from './system.ts';

const MAX_SLOTS = 1024;
const MAX_SLOT_LENGTH = 65_536;

export class NativeReceiveBatch implements ReceiveBatch {
  readonly memory: NativeMemory;
  readonly slots: number;
  readonly slotLength: number;
  lengths: Int32Array;
  offsets: Int32Array;
  readonly headers: MessageHeaders;
  private readonly sources: SourceCache;
  private readonly canCoalesce: boolean;
  private used: number;

  constructor(slots: number, slotLength: number, sources: SourceCache) {
    checkWithin('slots', slots, MAX_SLOTS);
    checkWithin('slotLength', slotLength, MAX_SLOT_LENGTH);
    this.slots = slots;
    this.slotLength = slotLength;
    this.sources = sources;
    this.lengths = new Int32Array(slots);
    this.offsets = new Int32Array(slots);
    this.canCoalesce = system.udpGro !== 0 && slotLength === MAX_SLOT_LENGTH;
    this.memory = new NativeMemory(slots * slotLength);
    this.headers = new MessageHeaders(slots, slots);
    for (let i = 0; i < slots; i++) {
      this.headers.setBuffer(i, this.memory, i * slotLength, slotLength);
    }
    this.used = slots;
  }

  source(index: number): SocketAddress {
    const slot = Math.floor(this.offsets[index]! / this.slotLength);
    return this.sources.get(this.headers.words, this.headers.bytes, this.headers.nameOffset(slot));
  }

  /**
   * Resets the address and control lengths of the headers used last, which the system has reduced to the actual
   * lengths.
   */
  prepare(): void {
    for (let i = 0; i < this.used; i++) {
      this.headers.setNameLength(i, MAX_ADDRESS_LENGTH);
      if (this.canCoalesce) {
        this.headers.expectSegments(i);
      }
    }
    this.used = 0;
  }

  /** Lists the datagrams of the received messages, and returns their number. */
  complete(messageCount: number): number {
    this.used = messageCount;
    let count = 0;
    for (let slot = 0; slot < messageCount; slot++) {
      const length = this.headers.messageLength(slot);
      const segmentLength = this.headers.receivedSegmentLength(slot) || length;
      let done = 0;
      do {
        // The system limits the growth: a message has at most 128 segments.
        if (count === this.lengths.length) {
          this.lengths = doubled(this.lengths);
          this.offsets = doubled(this.offsets);
        }
        this.offsets[count] = slot * this.slotLength + done;
        this.lengths[count++] = Math.min(segmentLength, length - done);
        done += segmentLength;
      } while (done < length);
    }
    return count;
  }
}

function doubled(values: Int32Array): Int32Array {
  const longer = new Int32Array(2 * values.length);
  longer.set(values);
  return longer;
}

function checkWithin(name: string, value: number, limit: number): void {
  if (!Number.isInteger(value) || value < 1 || value > limit) {
    throw new PlatformError('EINVAL', 'createReceiveBatch', `${name} must be 1 to ${limit}, not ${value}`);
  }
}
