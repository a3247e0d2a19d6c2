// Generated from its schema by `npm run generate`; changes belong there.
import { getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Tells another member how well this one works */
export class MemberHealthEncoder {
  static readonly BLOCK_LENGTH = 48;
  static readonly TEMPLATE_ID = 30016;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): MemberHealthEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 48;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): MemberHealthEncoder {
    header.wrap(buffer, offset).blockLength(48).templateId(30016).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** End of the log of a leader; -1 from other members */
  logPosition(value: number): MemberHealthEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Member id of the sender */
  memberId(value: number): MemberHealthEncoder {
    this.buffer.view.setInt32(this.offset + 8, value, true);
    return this;
  }

  /** 0 if it cannot serve, 1 if it is slow, 2 if it is healthy */
  fitness(value: number): MemberHealthEncoder {
    this.buffer.view.setInt32(this.offset + 12, value, true);
    return this;
  }

  /** The leader that it wants to replace; -1 for none */
  suspectId(value: number): MemberHealthEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }

  /** Its longest recent wait for the log to be recorded */
  diskDelayMs(value: number): MemberHealthEncoder {
    this.buffer.view.setInt32(this.offset + 20, value, true);
    return this;
  }

  /** The longest recent stall of its services */
  serviceDelayMs(value: number): MemberHealthEncoder {
    this.buffer.view.setInt32(this.offset + 24, value, true);
    return this;
  }

  /** What a leader has committed and applied; -1 from other members. Version 0.5 ends before this field */
  servedPosition(value: number): MemberHealthEncoder {
    putSafeInteger(this.buffer.view, this.offset + 28, value, true);
    return this;
  }

  /** Against suspectId: 1 if it is silent, 2 if it stands still, 3 if clients cannot reach it */
  complaint(value: number): MemberHealthEncoder {
    this.buffer.view.setInt32(this.offset + 36, value, true);
    return this;
  }

  /** 1 if it has recently redirected a client, 2 if several hosts have come back */
  redirects(value: number): MemberHealthEncoder {
    this.buffer.view.setInt32(this.offset + 40, value, true);
    return this;
  }

  /** Whether a leader has recently heard from no client */
  lacksClients(value: T.BooleanType): MemberHealthEncoder {
    this.buffer.view.setInt32(this.offset + 44, value, true);
    return this;
  }
}

/** Tells another member how well this one works */
export class MemberHealthDecoder {
  static readonly BLOCK_LENGTH = 48;
  static readonly TEMPLATE_ID = 30016;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): MemberHealthDecoder {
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
    return header.templateId() === 30016 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** End of the log of a leader; -1 from other members */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Member id of the sender */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 8, true);
  }

  /** 0 if it cannot serve, 1 if it is slow, 2 if it is healthy */
  fitness(): number {
    return this.buffer.view.getInt32(this.offset + 12, true);
  }

  /** The leader that it wants to replace; -1 for none */
  suspectId(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
  }

  /** Its longest recent wait for the log to be recorded */
  diskDelayMs(): number {
    return this.buffer.view.getInt32(this.offset + 20, true);
  }

  /** The longest recent stall of its services */
  serviceDelayMs(): number {
    return this.buffer.view.getInt32(this.offset + 24, true);
  }

  /** What a leader has committed and applied; -1 from other members. Version 0.5 ends before this field */
  servedPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 28, true);
  }

  /** Against suspectId: 1 if it is silent, 2 if it stands still, 3 if clients cannot reach it */
  complaint(): number {
    return this.buffer.view.getInt32(this.offset + 36, true);
  }

  /** 1 if it has recently redirected a client, 2 if several hosts have come back */
  redirects(): number {
    return this.buffer.view.getInt32(this.offset + 40, true);
  }

  /** Whether a leader has recently heard from no client */
  lacksClients(): T.BooleanType {
    return this.buffer.view.getInt32(this.offset + 44, true) as T.BooleanType;
  }
}
