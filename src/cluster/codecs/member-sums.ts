// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Running checksums of a service, which consensus modules pass on to the services of other members */
export class MemberSumsEncoder {
  static readonly BLOCK_LENGTH = 28;
  static readonly TEMPLATE_ID = 30023;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): MemberSumsEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 28;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): MemberSumsEncoder {
    header.wrap(buffer, offset).blockLength(28).templateId(30023).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Start of a range for which the sender wants more sums */
  askFrom(value: number): MemberSumsEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Its end; 0 for none */
  askTo(value: number): MemberSumsEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Member id of the sender */
  memberId(value: number): MemberSumsEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }

  /** Number of voters, from the consensus module of the receiver */
  memberCount(value: number): MemberSumsEncoder {
    this.buffer.view.setInt32(this.offset + 20, value, true);
    return this;
  }

  /** Hash of the scripts of the service */
  program(value: number): MemberSumsEncoder {
    this.buffer.view.setInt32(this.offset + 24, value, true);
    return this;
  }

  readonly #sums = new MemberSumsSumsEncoder();

  /** In log order */
  sumsCount(count: number): MemberSumsSumsEncoder {
    return this.#sums.begin(this, count);
  }
}

/** In log order */
export class MemberSumsSumsEncoder {
  message!: { buffer: SbeBuffer; limit: number };
  buffer!: SbeBuffer;
  offset = 0;
  /** Number of entries in the group. */
  count = 0;
  /** Index of the current entry; -1 before the first one. */
  index = -1;

  begin(message: { buffer: SbeBuffer; limit: number }, count: number): MemberSumsSumsEncoder {
    checkCount('entries of sums', count, 65534);
    const start = message.limit;
    this.message = message;
    this.buffer = message.buffer;
    this.count = count;
    this.index = -1;
    message.buffer.view.setUint16(start, 32, true);
    message.buffer.view.setUint16(start + 2, count, true);
    message.limit = start + 4;
    return this;
  }

  /** Moves to the next entry. */
  next(): MemberSumsSumsEncoder {
    checkCount('entry of sums', this.index + 1, this.count - 1);
    this.index++;
    this.offset = this.message.limit;
    this.message.limit = this.offset + 32;
    return this;
  }

  /** End of an entry */
  logPosition(value: number): MemberSumsSumsEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** Sum of the hashes of the entries since the service started */
  log(value: number): MemberSumsSumsEncoder {
    this.buffer.view.setInt32(this.offset + 8, value, true);
    return this;
  }

  /** Sum of the hashes of their results */
  results(value: number): MemberSumsSumsEncoder {
    this.buffer.view.setInt32(this.offset + 12, value, true);
    return this;
  }

  /** Number of entries whose results are unknown */
  gaps(value: number): MemberSumsSumsEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }

  /** Number of entries that the sender has answered as the leader */
  answers(value: number): MemberSumsSumsEncoder {
    this.buffer.view.setInt32(this.offset + 20, value, true);
    return this;
  }

  /** Sum of the hashes of the replies to their senders; absent in a block of 24 bytes */
  replies(value: number): MemberSumsSumsEncoder {
    this.buffer.view.setInt32(this.offset + 24, value, true);
    return this;
  }

  /** Number of entries for which that reply is unknown; likewise absent */
  replyGaps(value: number): MemberSumsSumsEncoder {
    this.buffer.view.setInt32(this.offset + 28, value, true);
    return this;
  }
}

/** Running checksums of a service, which consensus modules pass on to the services of other members */
export class MemberSumsDecoder {
  static readonly BLOCK_LENGTH = 28;
  static readonly TEMPLATE_ID = 30023;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): MemberSumsDecoder {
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
    return header.templateId() === 30023 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** Start of a range for which the sender wants more sums */
  askFrom(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Its end; 0 for none */
  askTo(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Member id of the sender */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
  }

  /** Number of voters, from the consensus module of the receiver */
  memberCount(): number {
    return this.buffer.view.getInt32(this.offset + 20, true);
  }

  /** Hash of the scripts of the service */
  program(): number {
    return this.buffer.view.getInt32(this.offset + 24, true);
  }

  readonly #sums = new MemberSumsSumsDecoder();

  /** In log order */
  sums(): MemberSumsSumsDecoder {
    return this.#sums.begin(this, this.actingVersion);
  }
}

/** In log order */
export class MemberSumsSumsDecoder {
  message!: { buffer: SbeBuffer; limit: number };
  buffer!: SbeBuffer;
  offset = 0;
  /** Number of entries in the group. */
  count = 0;
  /** Index of the current entry; -1 before the first one. */
  index = -1;
  actingBlockLength = 0;
  actingVersion = 0;

  begin(message: { buffer: SbeBuffer; limit: number }, actingVersion: number): MemberSumsSumsDecoder {
    const start = message.limit;
    this.message = message;
    this.buffer = message.buffer;
    this.actingVersion = actingVersion;
    this.index = -1;
    this.actingBlockLength = message.buffer.view.getUint16(start, true);
    this.count = message.buffer.view.getUint16(start + 2, true);
    message.limit = start + 4;
    return this;
  }

  /** Makes this an empty group, for a message that is older than the group. */
  none(message: { buffer: SbeBuffer; limit: number }): MemberSumsSumsDecoder {
    this.message = message;
    this.buffer = message.buffer;
    this.index = -1;
    this.count = 0;
    return this;
  }

  hasNext(): boolean {
    return this.index + 1 < this.count;
  }

  /** Moves to the next entry. */
  next(): MemberSumsSumsDecoder {
    checkCount('entry of sums', this.index + 1, this.count - 1);
    this.index++;
    this.offset = this.message.limit;
    this.message.limit = this.offset + this.actingBlockLength;
    return this;
  }

  /** End of an entry */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** Sum of the hashes of the entries since the service started */
  log(): number {
    return this.buffer.view.getInt32(this.offset + 8, true);
  }

  /** Sum of the hashes of their results */
  results(): number {
    return this.buffer.view.getInt32(this.offset + 12, true);
  }

  /** Number of entries whose results are unknown */
  gaps(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
  }

  /** Number of entries that the sender has answered as the leader */
  answers(): number {
    return this.buffer.view.getInt32(this.offset + 20, true);
  }

  /** Sum of the hashes of the replies to their senders; absent in a block of 24 bytes */
  replies(): number {
    return this.buffer.view.getInt32(this.offset + 24, true);
  }

  /** Number of entries for which that reply is unknown; likewise absent */
  replyGaps(): number {
    return this.buffer.view.getInt32(this.offset + 28, true);
  }
}
