import { AtomicBuffer, crc32c, type IdleStrategy, messageOf, type Procedure } from '../../../agrona/internal.ts';
import { type ExclusivePublication, FragmentAssembler, type Image } from '../../../client/internal.ts';
import {
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  SnapshotBeginDecoder,
  SnapshotBeginEncoder,
  SnapshotChunkDecoder,
  SnapshotChunkEncoder,
  SnapshotEndDecoder,
  SnapshotEndEncoder,
  SnapshotPageDecoder,
  SnapshotPageEncoder,
} from '../../codecs/mod.ts';
import { decode, encode } from '../../encoding/mod.ts';
import { MAX_PAGE_LENGTH, Page, type PageHome } from '../../table/mod.ts';
import { damaged, type SnapshotHeader } from './snapshot.ts';

const CHUNK_LENGTH = 32 * 1024;
const MAX_OVERHEAD = 1024;
const FRAGMENTS = 10;
const PAGES_PER_STEP = 8;

interface StoredSnapshot {
  readonly header: SnapshotHeader;
  readonly bytes: Uint8Array;
  readonly pages: readonly Page[];
}

/**
 * Writes a snapshot: a header, the state in chunks, the pages of its tables, and a checksum.
 * @param pages from `holdPages`. Each is released and removed once it is written, so that the memory of replaced ones is freed.
 * @param check throws when the archive has stopped recording, after which no offer would ever succeed
 */
export function* writeSnapshot(
  { format, service, serviceVersion }: SnapshotHeader,
  bytes: Uint8Array,
  publication: ExclusivePublication,
  pages: Page[] = [],
  check?: () => void,
): Procedure<void> {
  const buffer = AtomicBuffer.allocate(CHUNK_LENGTH + MAX_OVERHEAD);
  const header = new MessageHeaderEncoder();
  const offer = function* ({ limit }: { readonly limit: number }): Procedure<void> {
    while (publication.offer(buffer, 0, limit) < 0) {
      check?.();
      yield;
    }
  };
  yield* offer(
    new SnapshotBeginEncoder()
      .wrapAndApplyHeader(buffer, 0, header)
      .format(format)
      .serviceVersion(serviceVersion)
      .length(bytes.length)
      .putPayload(encode(service)),
  );
  const chunk = new SnapshotChunkEncoder();
  let checksum = 0;
  const chunkLength = Math.min(CHUNK_LENGTH, publication.maxMessageLength - MAX_OVERHEAD);
  for (let start = 0; start < bytes.length; start += chunkLength) {
    const length = Math.min(chunkLength, bytes.length - start);
    chunk.wrapAndApplyHeader(buffer, 0, header).putPayload(bytes, start, length);
    checksum = crc32c().compute(buffer, chunk.limit - length, length, checksum);
    yield* offer(chunk);
    yield 1;
  }
  const piece = new SnapshotPageEncoder();
  pages.reverse();
  for (let page = pages.at(-1); page !== undefined; page = pages.at(-1)) {
    const { top, free, bytes: content } = page;
    for (const [from, to] of [
      [0, top - free],
      [top, content.length],
    ] as const) {
      for (let start = from; start < to; start += chunkLength) {
        piece
          .wrapAndApplyHeader(buffer, 0, header)
          .pageLength(content.length)
          .pageOffset(start)
          .putPayload(content, start, Math.min(chunkLength, to - start));
        checksum = crc32c().compute(buffer, 0, piece.limit, checksum);
        yield* offer(piece);
      }
    }
    page.holders--;
    pages.pop();
    if (pages.length % PAGES_PER_STEP === 0 || content.length > CHUNK_LENGTH) {
      yield 1;
    }
  }
  yield* offer(new SnapshotEndEncoder().wrapAndApplyHeader(buffer, 0, header).checksum(checksum >>> 0));
}

/**
 * Reads a snapshot that was written by `writeSnapshot`.
 * @param home receives its pages. Without one, each has a buffer of its own, which takes twice as long.
 * @throws AeronError INVALID_SNAPSHOT
 */
export function readSnapshot(image: Image, idleStrategy: IdleStrategy, home?: PageHome): StoredSnapshot {
  const reader = new SnapshotReader(home);
  const assembler = new FragmentAssembler((buffer, offset, length) => reader.onMessage(buffer, offset, length));
  while (!image.isEndOfStream && !image.isClosed) {
    idleStrategy.idle(image.poll(assembler.onFragment, FRAGMENTS));
  }
  return reader.finish();
}

/**
 * Assembles a snapshot from its messages.
 * @throws AeronError INVALID_SNAPSHOT
 */
export function snapshotOf(messages: readonly Uint8Array[]): ReturnType<typeof readSnapshot> {
  const reader = new SnapshotReader();
  const buffer = AtomicBuffer.allocate(messages.reduce((most, { length }) => Math.max(most, length), MAX_OVERHEAD));
  for (const message of messages) {
    buffer.u8.set(message);
    reader.onMessage(buffer, 0, message.length);
  }
  return reader.finish();
}

/**
 * Returns the encoded state from the first messages of a snapshot. If pages follow, they and the checksum are not read.
 * @throws AeronError INVALID_SNAPSHOT
 */
export function encodedStateOf(messages: readonly Uint8Array[]): Uint8Array {
  const reader = new SnapshotReader();
  for (const message of messages) {
    reader.onMessage(AtomicBuffer.copyOf(message), 0, message.length);
    if (reader.stateBeforePages !== undefined) {
      return reader.stateBeforePages;
    }
  }
  return reader.finish().bytes;
}

class SnapshotReader {
  #header: SnapshotHeader | undefined;
  #bytes = new Uint8Array(0);
  readonly #pages: Page[] = [];
  #page: Uint8Array | undefined;
  readonly #piece = new SnapshotPageDecoder();
  #length = 0;
  #checksum = 0;
  #isComplete = false;
  readonly #home: PageHome | undefined;
  /** Holds each page until its home has copied it. */
  readonly #scratch: Uint8Array | undefined;

  constructor(home?: PageHome) {
    this.#home = home;
    this.#scratch = home && new Uint8Array(MAX_PAGE_LENGTH);
  }

  get stateBeforePages(): Uint8Array | undefined {
    const hasPiece = this.#page !== undefined || this.#pages.length > 0;
    return hasPiece && this.#length === this.#bytes.length ? this.#bytes : undefined;
  }

  onMessage(buffer: AtomicBuffer, offset: number, length: number): void {
    const header = new MessageHeaderDecoder();
    if (this.#piece.wrapAndApplyHeader(buffer, offset, header)) {
      this.#onPiece(this.#piece);
      this.#checksum = crc32c().compute(buffer, offset, length, this.#checksum);
      return;
    }
    const begin = new SnapshotBeginDecoder();
    const chunk = new SnapshotChunkDecoder();
    const end = new SnapshotEndDecoder();
    if (chunk.wrapAndApplyHeader(buffer, offset, header)) {
      const room = this.#bytes.length - this.#length;
      if (chunk.payloadLength() > room) {
        throw damaged(`it has more than the ${this.#bytes.length} bytes that it announces`);
      }
      const read = chunk.getPayload(this.#bytes, this.#length);
      this.#checksum = crc32c().compute(buffer, chunk.limit - read, read, this.#checksum);
      this.#length += read;
    } else if (begin.wrapAndApplyHeader(buffer, offset, header)) {
      this.#bytes = new Uint8Array(begin.length());
      const name = new Uint8Array(begin.payloadLength());
      begin.getPayload(name);
      this.#header = {
        format: begin.format(),
        serviceVersion: begin.serviceVersion(),
        service: decode(name) as string,
      };
    } else if (end.wrapAndApplyHeader(buffer, offset, header)) {
      if (end.checksum() !== this.#checksum >>> 0) {
        throw damaged(`its checksum is ${this.#checksum >>> 0}, and should be ${end.checksum()}`);
      }
      this.#isComplete = true;
    } else {
      throw damaged(`it has a message of ${length} bytes that was not written by aeron-ts/kit`);
    }
  }

  #onPiece(piece: SnapshotPageDecoder): void {
    const [length, offset] = [piece.pageLength(), piece.pageOffset()];
    if (offset === 0 && length <= MAX_PAGE_LENGTH) {
      this.#page = this.#scratch?.subarray(0, length).fill(0) ?? new Uint8Array(length);
    }
    const page = this.#page;
    if (page?.length !== length || offset + piece.payloadLength() > length) {
      throw damaged(`page ${this.#pages.length} has no room for the piece at offset ${offset}`);
    }
    // Checking all pages at the end would block the thread for seconds.
    if (offset + piece.getPayload(page, offset) === length) {
      this.#page = undefined;
      let loaded: Page;
      try {
        loaded = Page.load(page);
      } catch (cause) {
        throw damaged(messageOf(cause), cause);
      }
      this.#pages.push(this.#home?.adopt(loaded) ?? loaded);
    }
  }

  finish(): StoredSnapshot {
    if (!this.#isComplete && this.#pages.length > 0) {
      throw damaged(`its tables are incomplete or fail their checksum; ${this.#pages.length} pages were read`);
    }
    if (this.#header === undefined || !this.#isComplete || this.#length < this.#bytes.length) {
      throw damaged(`it ends after ${this.#length} of ${this.#bytes.length} bytes`);
    }
    return { header: this.#header, bytes: this.#bytes, pages: this.#pages };
  }
}
