import { AtomicBuffer, KIB } from '../../../agrona/internal.ts';
import { Publication } from '../../../client/internal.ts';
import { SESSION_HEADER_LENGTH } from '../../protocol/mod.ts';

/** Short replies share a chunk, because an allocation costs more than a send. */
const MIN_CHUNK_LENGTH = 4 * KIB;
const PREFIX_LENGTH = 4;

/**
 * The unsent replies are between `start` and `end`:
 *
 *     +--------+----------------+---------+--------+----
 *     | length | session header | message | length | ...
 *     +--------+----------------+---------+--------+----
 */
interface Chunk {
  readonly buffer: AtomicBuffer;
  start: number;
  end: number;
}

/** The replies of one session that wait for room in its publication, in order. */
export class SessionReplyQueue {
  readonly publication: Publication;
  /** The memory in use, in bytes. */
  length: number = 0;
  /** Whether the loss of a reply has been reported. */
  isReported: boolean = false;
  readonly #chunks: Chunk[] = [];
  #stalledSinceNs: number | undefined;

  constructor(publication: Publication) {
    this.publication = publication;
  }

  /** @throws AeronError OUT_OF_BOUNDS, and then adds nothing */
  add(header: AtomicBuffer, buffer: AtomicBuffer, offset: number, length: number): void {
    const recordLength = PREFIX_LENGTH + SESSION_HEADER_LENGTH + length;
    const last = this.#chunks.at(-1);
    const chunk =
      last !== undefined && last.end + recordLength <= last.buffer.capacity
        ? last
        : { buffer: AtomicBuffer.allocate(Math.max(recordLength, MIN_CHUNK_LENGTH)), start: 0, end: 0 };
    chunk.buffer.view.setInt32(chunk.end, SESSION_HEADER_LENGTH + length);
    chunk.buffer.putBytes(chunk.end + PREFIX_LENGTH, header, 0, SESSION_HEADER_LENGTH);
    chunk.buffer.putBytes(chunk.end + PREFIX_LENGTH + SESSION_HEADER_LENGTH, buffer, offset, length);
    chunk.end += recordLength;
    if (chunk !== last) {
      this.#chunks.push(chunk);
      this.length += chunk.buffer.capacity;
    }
  }

  /** Sends replies until the publication refuses one. Returns their number. */
  send(): number {
    let count = 0;
    for (let chunk = this.#chunks[0]; chunk !== undefined; chunk = this.#chunks[0]) {
      const length = chunk.buffer.view.getInt32(chunk.start);
      if (!this.#offer(chunk.buffer, chunk.start + PREFIX_LENGTH, length)) {
        break;
      }
      count++;
      this.#stalledSinceNs = undefined;
      chunk.start += PREFIX_LENGTH + length;
      if (chunk.start === chunk.end) {
        this.#chunks.shift();
        this.length -= chunk.buffer.capacity;
      }
    }
    return count;
  }

  /** The time since the first call after the last progress. */
  stalledNs(nowNs: number): number {
    this.#stalledSinceNs ??= nowNs;
    return nowNs - this.#stalledSinceNs;
  }

  #offer(buffer: AtomicBuffer, offset: number, length: number): boolean {
    const result = this.publication.offer(buffer, offset, length);
    // The end of a term needs no wait.
    return (result === Publication.ADMIN_ACTION ? this.publication.offer(buffer, offset, length) : result) > 0;
  }
}
