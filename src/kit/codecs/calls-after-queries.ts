// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getBytes, getSafeInteger, putBytes, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Since log format 5: like Calls, but skips the sequence numbers of the Queries before it */
export class CallsAfterQueriesEncoder {
  static readonly BLOCK_LENGTH = 32;
  static readonly TEMPLATE_ID = 71;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): CallsAfterQueriesEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 32;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): CallsAfterQueriesEncoder {
    header.wrap(buffer, offset).blockLength(32).templateId(71).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a client: the log position of its OpenClient, so it is unique for ever */
  clientId(value: number): CallsAfterQueriesEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Number of a call among those of one client, from 1 */
  firstSequence(value: number): CallsAfterQueriesEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Number of a call among those of one client, from 1 */
  acknowledged(value: number): CallsAfterQueriesEncoder {
    putSafeInteger(this.buffer.view, this.offset + 16, value, true);
    return this;
  }

  /** The last earlier call that was not sent in Queries; 0 for none */
  after(value: number): CallsAfterQueriesEncoder {
    putSafeInteger(this.buffer.view, this.offset + 24, value, true);
    return this;
  }

  putPayload(source: Uint8Array, sourceOffset = 0, length = source.length - sourceOffset): CallsAfterQueriesEncoder {
    checkCount('length of payload', length, 1073741824);
    const start = this.limit;
    this.buffer.view.setUint32(start, length, true);
    putBytes(this.buffer, start + 4, source, sourceOffset, length);
    this.limit = start + 4 + length;
    return this;
  }
}

/** Since log format 5: like Calls, but skips the sequence numbers of the Queries before it */
export class CallsAfterQueriesDecoder {
  static readonly BLOCK_LENGTH = 32;
  static readonly TEMPLATE_ID = 71;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): CallsAfterQueriesDecoder {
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
    return header.templateId() === 71 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a client: the log position of its OpenClient, so it is unique for ever */
  clientId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Number of a call among those of one client, from 1 */
  firstSequence(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Number of a call among those of one client, from 1 */
  acknowledged(): number {
    return getSafeInteger(this.buffer.view, this.offset + 16, true);
  }

  /** The last earlier call that was not sent in Queries; 0 for none */
  after(): number {
    return getSafeInteger(this.buffer.view, this.offset + 24, true);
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
