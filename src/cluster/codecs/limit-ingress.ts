// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Tells a client how far it may write while the leader is busy */
export class LimitIngressEncoder {
  static readonly BLOCK_LENGTH = 32;
  static readonly TEMPLATE_ID = 30021;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): LimitIngressEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 32;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): LimitIngressEncoder {
    header.wrap(buffer, offset).blockLength(32).templateId(30021).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(value: number): LimitIngressEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Id of a client's session, from 1 */
  clusterSessionId(value: number): LimitIngressEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** The last position of the ingress at which a message may begin */
  position(value: number): LimitIngressEncoder {
    putSafeInteger(this.buffer.view, this.offset + 16, value, true);
    return this;
  }

  /** Session id of the ingress publication */
  publicationSessionId(value: number): LimitIngressEncoder {
    this.buffer.view.setInt32(this.offset + 24, value, true);
    return this;
  }

  /** Time after which the limit ends, unless it is renewed */
  durationMs(value: number): LimitIngressEncoder {
    this.buffer.view.setInt32(this.offset + 28, value, true);
    return this;
  }
}

/** Tells a client how far it may write while the leader is busy */
export class LimitIngressDecoder {
  static readonly BLOCK_LENGTH = 32;
  static readonly TEMPLATE_ID = 30021;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): LimitIngressDecoder {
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
    return header.templateId() === 30021 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Id of a leadership term, from 0; -1 for none */
  leadershipTermId(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Id of a client's session, from 1 */
  clusterSessionId(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** The last position of the ingress at which a message may begin */
  position(): number {
    return getSafeInteger(this.buffer.view, this.offset + 16, true);
  }

  /** Session id of the ingress publication */
  publicationSessionId(): number {
    return this.buffer.view.getInt32(this.offset + 24, true);
  }

  /** Time after which the limit ends, unless it is renewed */
  durationMs(): number {
    return this.buffer.view.getInt32(this.offset + 28, true);
  }
}
