import type { Memory } from '../mod.ts';
import { NativeMemory } from './native-memory.ts';
import { MAX_ADDRESS_LENGTH } from './native-socket-address.ts';
import { system } from './system.ts';

/**
 * Headers for sendmmsg and recvmmsg, laid out once: one block with `capacity` message headers, as many
 * vectors of one buffer each, and the addresses. Where the system has no such calls, each header is good for
 * one sendmsg or recvmsg: what is used of the structures lies the same on all 64-bit systems.
 *
 *     struct mmsghdr           0           8       12       16          24          32        40        48      56       60
 *                              +-----------+-------+--------+-----------+-----------+---------+---------+-------+--------+----+
 *                              | name      | name  |        | vectors   | number of | control | control | 0 ... | length |    |
 *                              |           | length|        |           | vectors   |         | length  |       |        |    |
 *                              +-----------+-------+--------+-----------+-----------+---------+---------+-------+--------+----+
 *
 *     struct iovec             0           8           16
 *                              +-----------+-----------+
 *                              | base      | length    |
 *                              +-----------+-----------+
 *
 *     struct cmsghdr           0           8       12      16          18       24     what is sent is cut into datagrams
 *                              +-----------+-------+-------+-----------+--------+     of this length, the last as long
 *                              | 18        | level | type  | segment   |        |     as what is left
 *                              |           |       |       | length    |        |
 *                              +-----------+-------+-------+-----------+--------+
 *
 * A received control message has the length 20, because its segment length has 32 bits.
 */
const HEADER_WORDS = 16;
const NAME_LENGTH_WORD = 2;
const CONTROL_WORD = 8;
const CONTROL_LENGTH_WORD = 10;
const LENGTH_WORD = 14;
const CONTROL_WORDS = 6;
const CONTROL_LENGTH = CONTROL_WORDS * 4;
const SEGMENT_CONTROL_LENGTH = 18;
const SEGMENT_LENGTH_WORD = 4;
const VECTOR_WORDS = 4;
const TWO_TO_32 = 0x1_0000_0000;

const HEADER_LENGTH = HEADER_WORDS * 4;

export class MessageHeaders {
  readonly capacity: number;
  /** The whole memory block, and the offset of the addresses in it, in bytes. */
  readonly bytes: Uint8Array;
  readonly words: Int32Array;
  readonly namesOffset: number;
  /**
   * Machine addresses of the headers, as bigints: a number of this size would be converted to a new object for each FFI
   * call.
   */
  readonly addresses: readonly bigint[];
  private readonly firstVectorWord: number;
  private readonly nameAddress: number;
  private readonly firstControlWord: number;

  /** @param nameCount 1 when all messages share one address, `capacity` when each has its own */
  constructor(capacity: number, nameCount: number) {
    const vectorsOffset = capacity * HEADER_LENGTH;
    const controlsOffset = vectorsOffset + capacity * VECTOR_WORDS * 4;
    this.namesOffset = controlsOffset + capacity * CONTROL_LENGTH;
    this.capacity = capacity;
    this.firstVectorWord = vectorsOffset / 4;
    this.firstControlWord = controlsOffset / 4;
    const memory = new NativeMemory(this.namesOffset + nameCount * MAX_ADDRESS_LENGTH);
    this.nameAddress = memory.address + this.namesOffset;
    this.bytes = new Uint8Array(memory.arrayBuffer);
    this.words = new Int32Array(memory.arrayBuffer);
    this.addresses = Array.from({ length: capacity }, (_, i) => BigInt(memory.address + i * HEADER_LENGTH));
    for (let i = 0; i < capacity; i++) {
      const header = i * HEADER_WORDS;
      this.#setPointer(header, memory.address + this.namesOffset + (i % nameCount) * MAX_ADDRESS_LENGTH);
      this.#setPointer(header + 4, memory.address + vectorsOffset + i * VECTOR_WORDS * 4);
      this.words[header + 6] = 1;
      const control = this.firstControlWord + i * CONTROL_WORDS;
      if (system.udpSegment !== 0) {
        // macOS refuses a pointer to no control message (XNU: `sendit`).
        this.#setPointer(header + CONTROL_WORD, memory.address + control * 4);
      }
      this.words[control] = SEGMENT_CONTROL_LENGTH;
      this.words[control + 2] = system.udpLevel;
      this.words[control + 3] = system.udpSegment;
    }
  }

  setNameLength(index: number, length: number): void {
    this.words[index * HEADER_WORDS + NAME_LENGTH_WORD] = length;
  }

  /** Gives a message the address that all share; with length 0 it goes to the peer of a connected socket. */
  setSharedName(index: number, length: number): void {
    // Not by `#setPointer`, for the reason given at `setBuffer`.
    const address = length === 0 ? 0 : this.nameAddress;
    const low = address >>> 0;
    this.words[index * HEADER_WORDS] = low;
    this.words[index * HEADER_WORDS + 1] = (address - low) / TWO_TO_32;
    this.setNameLength(index, length);
  }

  /**
   * Takes the memory instead of its address, because V8 may allocate an object for each large number that is passed on.
   */
  setBuffer(index: number, memory: Memory, offset: number, length: number): void {
    const address = memory.address + offset;
    const word = this.firstVectorWord + index * VECTOR_WORDS;
    const low = address >>> 0;
    this.words[word] = low;
    this.words[word + 1] = (address - low) / TWO_TO_32;
    this.words[word + 2] = length;
  }

  /** Makes the system split the message into datagrams of this length; 0 sends it as one datagram. */
  setSegmentLength(index: number, segmentLength: number): void {
    this.words[index * HEADER_WORDS + CONTROL_LENGTH_WORD] = segmentLength === 0 ? 0 : CONTROL_LENGTH;
    this.words[this.firstControlWord + index * CONTROL_WORDS + SEGMENT_LENGTH_WORD] = segmentLength;
  }

  /** Gives the system room to report the segment length of a received message. */
  expectSegments(index: number): void {
    this.words[index * HEADER_WORDS + CONTROL_LENGTH_WORD] = CONTROL_LENGTH;
  }

  /** The length of the datagrams in a received message, of which the last may be shorter; 0 if it is one datagram. */
  receivedSegmentLength(index: number): number {
    const { words } = this;
    const control = this.firstControlWord + index * CONTROL_WORDS;
    const isReported = words[index * HEADER_WORDS + CONTROL_LENGTH_WORD] !== 0 && words[control + 3] === system.udpGro;
    return isReported ? words[control + SEGMENT_LENGTH_WORD]! : 0;
  }

  /** Length of the message in bytes, as written by the system. */
  messageLength(index: number): number {
    return this.words[index * HEADER_WORDS + LENGTH_WORD]!;
  }

  setMessageLength(index: number, length: number): void {
    this.words[index * HEADER_WORDS + LENGTH_WORD] = length;
  }

  nameOffset(index: number): number {
    return this.namesOffset + index * MAX_ADDRESS_LENGTH;
  }

  #setPointer(word: number, address: number): void {
    this.words[word] = address >>> 0;
    this.words[word + 1] = Math.floor(address / TWO_TO_32);
  }
}
