// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Precedes a message of a client that reaches the service without the log */
export class ReadHeaderEncoder {
  static readonly BLOCK_LENGTH = 32;
  static readonly TEMPLATE_ID = 30013;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): ReadHeaderEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 32;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): ReadHeaderEncoder {
    header.wrap(buffer, offset).blockLength(32).templateId(30013).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** The first round of LeaderCheck that begins after its arrival */
  round(value: number): ReadHeaderEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** End of the log at its arrival */
  logPosition(value: number): ReadHeaderEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Id of a client's session, from 1 */
  clusterSessionId(value: number): ReadHeaderEncoder {
    putSafeInteger(this.buffer.view, this.offset + 16, value, true);
    return this;
  }

  /** Epoch time in the cluster's time unit */
  timestamp(value: bigint): ReadHeaderEncoder {
    this.buffer.view.setBigInt64(this.offset + 24, value, true);
    return this;
  }
}

/** Precedes a message of a client that reaches the service without the log */
export class ReadHeaderDecoder {
  static readonly BLOCK_LENGTH = 32;
  static readonly TEMPLATE_ID = 30013;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): ReadHeaderDecoder {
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
    return header.templateId() === 30013 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** The first round of LeaderCheck that begins after its arrival */
  round(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** End of the log at its arrival */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Id of a client's session, from 1 */
  clusterSessionId(): number {
    return getSafeInteger(this.buffer.view, this.offset + 16, true);
  }

  /** Epoch time in the cluster's time unit */
  timestamp(): bigint {
    return this.buffer.view.getBigInt64(this.offset + 24, true);
  }
}
