// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, getSafeInteger, putBytes, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Messages of a topic that follow each other; none, to report the numbers */
export class TopicMessagesEncoder {
  static readonly BLOCK_LENGTH = 24;
  static readonly TEMPLATE_ID = 9;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): TopicMessagesEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 24;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): TopicMessagesEncoder {
    header.wrap(buffer, offset).blockLength(24).templateId(9).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Number of the first message, or of the next one if there is none */
  firstNumber(value: number): TopicMessagesEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Number of the oldest message in the history */
  oldest(value: number): TopicMessagesEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Number of the newest message in the history. If these messages end before it, ask for the next ones with Follow */
  newest(value: number): TopicMessagesEncoder {
    putSafeInteger(this.buffer.view, this.offset + 16, value, true);
    return this;
  }

  /** [topic, [message, ...]]. If the message before firstNumber is too long for the client: [topic, [], the true oldest] */
  putPayload(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): TopicMessagesEncoder {
    checkCount('length of payload', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }
}

/** Messages of a topic that follow each other; none, to report the numbers */
export class TopicMessagesDecoder {
  static readonly BLOCK_LENGTH = 24;
  static readonly TEMPLATE_ID = 9;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): TopicMessagesDecoder {
    this.buffer = buffer;
    this.offset = offset;
    this.actingBlockLength = actingBlockLength;
    this.actingVersion = actingVersion;
    this.limit = offset + actingBlockLength;
    return this;
  }

  /** Reads the message header at `offset`, and wraps the message after it. Returns false for another template. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderDecoder): boolean {
    header.wrap(buffer, offset);
    this.wrap(buffer, offset + T.MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
    return header.templateId() === 9 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Number of the first message, or of the next one if there is none */
  firstNumber(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Number of the oldest message in the history */
  oldest(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Number of the newest message in the history. If these messages end before it, ask for the next ones with Follow */
  newest(): number {
    return getSafeInteger(this.buffer.view, this.offset + 16, true);
  }

  /** Length of the data in bytes. Does not move past it. */
  payloadLength(): number {
    return this.buffer.view.getUint32(this.limit, true);
  }

  /** Copies as much as fits, moves past the data, and returns the number of bytes copied. */
  getPayload(target: Uint8Array, targetOffset = 0): number {
    const start = this.limit + 4;
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit = start + length;
    return getBytes(this.buffer, start, target, targetOffset, length);
  }

  /** Moves past the data and returns its length. */
  skipPayload(): number {
    const length = this.buffer.view.getUint32(this.limit, true);
    this.limit += 4 + length;
    return length;
  }
}
