import { AtomicBuffer } from '../../agrona/internal.ts';
import type { Platform, SocketAddress } from '../../platform/mod.ts';
import { PieceFlyweight } from '../../protocol/internal.ts';
import { DatagramBatch } from './datagram-batch.ts';
import type { DestinationSender } from './multi-snd-destination.ts';

/** The default MTU. No piece is longer. */
export const MAX_PIECE_LENGTH = 1408;
const PIECES_PER_SEND = 32;
/** The pieces of a datagram arrive together, so few datagrams are incomplete at a time. The oldest one is given up. */
const MAX_INCOMPLETE = 16;

const { HEADER_LENGTH } = PieceFlyweight;

/** Sends long datagrams in pieces. All streams of a driver share one. */
export class DatagramSplitter {
  readonly #pieces: DatagramBatch;
  readonly #buffer: AtomicBuffer;
  #nextId = 0;

  constructor(platform: Platform) {
    const memory = platform.allocate(PIECES_PER_SEND * MAX_PIECE_LENGTH);
    this.#pieces = new DatagramBatch(memory, PIECES_PER_SEND);
    this.#buffer = AtomicBuffer.over(memory);
  }

  /** Like `sender.sendBatchTo`, in datagrams of at most `limit` bytes. */
  send(batch: DatagramBatch, limit: number, sender: DestinationSender, to: SocketAddress, ifRefused: number): number {
    const pieces = this.#pieces;
    const bytes = new Uint8Array(batch.memory.arrayBuffer, batch.memory.byteOffset, batch.memory.length);
    let sentCount = 0;
    pieces.clear();
    for (let i = 0; i < batch.count; i++) {
      const offset = batch.offsets[i]!;
      const total = batch.lengths[i]!;
      // Equal pieces can be sent as the segments of one message.
      const step = total <= limit ? total : Math.ceil(total / Math.ceil(total / (limit - HEADER_LENGTH)));
      const id = this.#nextId++ | 0;
      for (let start = 0; start < total; start += step) {
        const end = Math.min(start + step, total);
        this.#add(bytes.subarray(offset + start, offset + end), id, start, total);
        if (pieces.count === pieces.capacity || (end === total && i === batch.count - 1)) {
          const accepted = sender.sendBatchTo(pieces, to, -1);
          if (accepted < pieces.count) {
            return accepted < 0 ? ifRefused : sentCount;
          }
          sentCount = end === total ? i + 1 : i;
          pieces.clear();
        }
      }
    }
    return sentCount;
  }

  #add(bytes: Uint8Array, id: number, start: number, total: number): void {
    const pieces = this.#pieces;
    const offset = pieces.count * MAX_PIECE_LENGTH;
    const headerLength = bytes.length < total ? HEADER_LENGTH : 0;
    if (headerLength > 0) {
      PieceFlyweight.encode(this.#buffer, offset, id, start, bytes.length, total);
    }
    this.#buffer.u8.set(bytes, offset + headerLength);
    pieces.add(offset, headerLength + bytes.length);
  }
}

interface Incomplete {
  buffer: AtomicBuffer;
  source: SocketAddress;
  peer: string | undefined;
  id: number;
  total: number;
  /** The number of bytes that have yet to arrive. */
  missing: number;
}

/** Joins the pieces that arrive at one endpoint. A datagram whose pieces are lost or reordered is lost, and is retransmitted. */
export class DatagramJoiner {
  readonly #slots: Incomplete[] = [];
  #oldest = 0;

  /**
   * Returns the datagram at offset 0 if the piece completes it. It is valid until the next call.
   * @param peer the credential of the sender
   */
  add(
    piece: AtomicBuffer,
    offset: number,
    length: number,
    source: SocketAddress,
    peer: string | undefined,
  ): AtomicBuffer | undefined {
    const id = PieceFlyweight.id(piece, offset);
    const start = PieceFlyweight.start(piece, offset);
    const total = PieceFlyweight.totalLength(piece, offset);
    const slot =
      start === 0
        ? this.#begin(source, peer, id, total)
        : this.#slots.find((each) => each.id === id && each.peer === peer && each.source.equals(source));
    if (slot?.total !== total || slot.missing !== total - start) {
      return undefined;
    }
    slot.buffer.u8.set(piece.u8.subarray(offset + HEADER_LENGTH, offset + length), start);
    slot.missing -= length - HEADER_LENGTH;
    return slot.missing === 0 ? slot.buffer : undefined;
  }

  #begin(source: SocketAddress, peer: string | undefined, id: number, total: number): Incomplete {
    const index = this.#oldest;
    const before = this.#slots[index]?.buffer;
    const buffer = before !== undefined && before.capacity >= total ? before : AtomicBuffer.allocate(total);
    this.#oldest = (index + 1) % MAX_INCOMPLETE;
    this.#slots[index] = { buffer, source, peer, id, total, missing: total };
    return this.#slots[index];
  }
}
