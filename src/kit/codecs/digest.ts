// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** What the service of one member has done up to a position of the log. The first one is from the service of the leader; members answer it through sessions of their own */
export class DigestEncoder {
  static readonly BLOCK_LENGTH = 60;
  static readonly TEMPLATE_ID = 10;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): DigestEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 60;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): DigestEncoder {
    header.wrap(buffer, offset).blockLength(60).templateId(10).schemaId(211).version(2);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Position of the log at which all members take their digests */
  position(value: number): DigestEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Known to services alone, so that no client can answer for a member */
  token(value: number): DigestEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  memberId(value: number): DigestEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }

  serviceVersion(value: number): DigestEncoder {
    this.buffer.view.setInt32(this.offset + 20, value, true);
    return this;
  }

  /** What calls and timers have changed and answered since the last digest; 0 if not known */
  hash(value: number): DigestEncoder {
    this.buffer.view.setUint32(this.offset + 24, value, true);
    return this;
  }

  /** Position of the last snapshot; -1 if not known */
  snapshotPosition(value: number): DigestEncoder {
    putSafeInteger(this.buffer.view, this.offset + 28, value, true);
    return this;
  }

  /** The state in that snapshot */
  snapshotHash(value: number): DigestEncoder {
    this.buffer.view.setUint32(this.offset + 36, value, true);
    return this;
  }

  /** The null value. */
  static readonly NEWEST_FORMAT_NULL = -2147483648;

  /** The newest format of logs that the member knows. Members that do not say it know format 1 */
  newestFormat(value: number): DigestEncoder {
    this.buffer.view.setInt32(this.offset + 40, value, true);
    return this;
  }

  /** The null value. */
  static readonly NEXT_VERSION_NULL = -2147483648;

  /** The version of the service to which the member could switch; 0 or missing if it has none */
  nextVersion(value: number): DigestEncoder {
    this.buffer.view.setInt32(this.offset + 44, value, true);
    return this;
  }

  /** The null value. */
  static readonly NEXT_HASH_NULL = 4294967295;

  /** The hash of the definition of that version */
  nextHash(value: number): DigestEncoder {
    this.buffer.view.setUint32(this.offset + 48, value, true);
    return this;
  }

  /** The null value. */
  static readonly RUNTIME_NULL = 4294967295;

  /** The system, processor and version of Node.js of the member, for messages only; 0 or missing if not known */
  runtime(value: number): DigestEncoder {
    this.buffer.view.setUint32(this.offset + 52, value, true);
    return this;
  }

  /** The null value. */
  static readonly CONVERSION_NULL = 4294967295;

  /** How far the member has converted the tables of a deploy: 1 plus the percentage, 101 when ready, 255 after a failure; otherwise 0 or missing */
  conversion(value: number): DigestEncoder {
    this.buffer.view.setUint32(this.offset + 56, value, true);
    return this;
  }
}

/** What the service of one member has done up to a position of the log. The first one is from the service of the leader; members answer it through sessions of their own */
export class DigestDecoder {
  static readonly BLOCK_LENGTH = 60;
  static readonly TEMPLATE_ID = 10;
  static readonly SCHEMA_ID = 211;
  static readonly SCHEMA_VERSION = 2;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): DigestDecoder {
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
    return header.templateId() === 10 && header.schemaId() === 211;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Position of the log at which all members take their digests */
  position(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Known to services alone, so that no client can answer for a member */
  token(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
  }

  serviceVersion(): number {
    return this.buffer.view.getInt32(this.offset + 20, true);
  }

  /** What calls and timers have changed and answered since the last digest; 0 if not known */
  hash(): number {
    return this.buffer.view.getUint32(this.offset + 24, true);
  }

  /** Position of the last snapshot; -1 if not known */
  snapshotPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 28, true);
  }

  /** The state in that snapshot */
  snapshotHash(): number {
    return this.buffer.view.getUint32(this.offset + 36, true);
  }

  /** The null value. */
  static readonly NEWEST_FORMAT_NULL = -2147483648;

  /** The newest format of logs that the member knows. Members that do not say it know format 1 */
  newestFormat(): number {
    if (this.actingVersion < 2) {
      return DigestDecoder.NEWEST_FORMAT_NULL;
    }
    return this.buffer.view.getInt32(this.offset + 40, true);
  }

  /** The null value. */
  static readonly NEXT_VERSION_NULL = -2147483648;

  /** The version of the service to which the member could switch; 0 or missing if it has none */
  nextVersion(): number {
    if (this.actingVersion < 2) {
      return DigestDecoder.NEXT_VERSION_NULL;
    }
    return this.buffer.view.getInt32(this.offset + 44, true);
  }

  /** The null value. */
  static readonly NEXT_HASH_NULL = 4294967295;

  /** The hash of the definition of that version */
  nextHash(): number {
    if (this.actingVersion < 2) {
      return DigestDecoder.NEXT_HASH_NULL;
    }
    return this.buffer.view.getUint32(this.offset + 48, true);
  }

  /** The null value. */
  static readonly RUNTIME_NULL = 4294967295;

  /** The system, processor and version of Node.js of the member, for messages only; 0 or missing if not known */
  runtime(): number {
    if (this.actingVersion < 2) {
      return DigestDecoder.RUNTIME_NULL;
    }
    return this.buffer.view.getUint32(this.offset + 52, true);
  }

  /** The null value. */
  static readonly CONVERSION_NULL = 4294967295;

  /** How far the member has converted the tables of a deploy: 1 plus the percentage, 101 when ready, 255 after a failure; otherwise 0 or missing */
  conversion(): number {
    if (this.actingVersion < 2) {
      return DigestDecoder.CONVERSION_NULL;
    }
    return this.buffer.view.getUint32(this.offset + 56, true);
  }
}
