// Generated from its schema by `npm run generate`; changes belong there.
import { checkCount, getSafeInteger, putSafeInteger, type SbeBuffer } from '../../sbe/mod.ts';
import * as T from './types.ts';

/** Tells another member at which log entries the extension has thrown */
export class ExtensionFailuresEncoder {
  static readonly BLOCK_LENGTH = 20;
  static readonly TEMPLATE_ID = 30019;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;

  wrap(buffer: SbeBuffer, offset: number): ExtensionFailuresEncoder {
    this.buffer = buffer;
    this.offset = offset;
    this.limit = offset + 20;
    return this;
  }

  /** Writes the message header at `offset`, and wraps the message after it. */
  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: T.MessageHeaderEncoder): ExtensionFailuresEncoder {
    header.wrap(buffer, offset).blockLength(20).templateId(30019).schemaId(111).version(17);
    return this.wrap(buffer, offset + T.MessageHeaderEncoder.ENCODED_LENGTH);
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** The list is complete from this position */
  firstPosition(value: number): ExtensionFailuresEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }

  /** End of the last applied entry */
  lastPosition(value: number): ExtensionFailuresEncoder {
    putSafeInteger(this.buffer.view, this.offset + 8, value, true);
    return this;
  }

  /** Member id of the sender */
  memberId(value: number): ExtensionFailuresEncoder {
    this.buffer.view.setInt32(this.offset + 16, value, true);
    return this;
  }

  readonly #failures = new ExtensionFailuresFailuresEncoder();

  /** In log order */
  failuresCount(count: number): ExtensionFailuresFailuresEncoder {
    return this.#failures.begin(this, count);
  }
}

/** In log order */
export class ExtensionFailuresFailuresEncoder {
  message!: { buffer: SbeBuffer; limit: number };
  buffer!: SbeBuffer;
  offset = 0;
  /** Number of entries in the group. */
  count = 0;
  /** Index of the current entry; -1 before the first one. */
  index = -1;

  begin(message: { buffer: SbeBuffer; limit: number }, count: number): ExtensionFailuresFailuresEncoder {
    checkCount('entries of failures', count, 65534);
    const start = message.limit;
    this.message = message;
    this.buffer = message.buffer;
    this.count = count;
    this.index = -1;
    message.buffer.view.setUint16(start, 8, true);
    message.buffer.view.setUint16(start + 2, count, true);
    message.limit = start + 4;
    return this;
  }

  /** Moves to the next entry. */
  next(): ExtensionFailuresFailuresEncoder {
    checkCount('entry of failures', this.index + 1, this.count - 1);
    this.index++;
    this.offset = this.message.limit;
    this.message.limit = this.offset + 8;
    return this;
  }

  /** End of the entry */
  logPosition(value: number): ExtensionFailuresFailuresEncoder {
    putSafeInteger(this.buffer.view, this.offset, value, true);
    return this;
  }
}

/** Tells another member at which log entries the extension has thrown */
export class ExtensionFailuresDecoder {
  static readonly BLOCK_LENGTH = 20;
  static readonly TEMPLATE_ID = 30019;
  static readonly SCHEMA_ID = 111;
  static readonly SCHEMA_VERSION = 17;
  buffer!: SbeBuffer;
  offset = 0;
  limit = 0;
  actingBlockLength = 0;
  actingVersion = 0;

  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): ExtensionFailuresDecoder {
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
    return header.templateId() === 30019 && header.schemaId() === 111;
  }

  /** Length of the message up to what was last written or read, in bytes, without the message header. */
  encodedLength(): number {
    return this.limit - this.offset;
  }

  /** The list is complete from this position */
  firstPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }

  /** End of the last applied entry */
  lastPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset + 8, true);
  }

  /** Member id of the sender */
  memberId(): number {
    return this.buffer.view.getInt32(this.offset + 16, true);
  }

  readonly #failures = new ExtensionFailuresFailuresDecoder();

  /** In log order */
  failures(): ExtensionFailuresFailuresDecoder {
    return this.#failures.begin(this, this.actingVersion);
  }
}

/** In log order */
export class ExtensionFailuresFailuresDecoder {
  message!: { buffer: SbeBuffer; limit: number };
  buffer!: SbeBuffer;
  offset = 0;
  /** Number of entries in the group. */
  count = 0;
  /** Index of the current entry; -1 before the first one. */
  index = -1;
  actingBlockLength = 0;
  actingVersion = 0;

  begin(message: { buffer: SbeBuffer; limit: number }, actingVersion: number): ExtensionFailuresFailuresDecoder {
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
  none(message: { buffer: SbeBuffer; limit: number }): ExtensionFailuresFailuresDecoder {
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
  next(): ExtensionFailuresFailuresDecoder {
    checkCount('entry of failures', this.index + 1, this.count - 1);
    this.index++;
    this.offset = this.message.limit;
    this.message.limit = this.offset + this.actingBlockLength;
    return this;
  }

  /** End of the entry */
  logPosition(): number {
    return getSafeInteger(this.buffer.view, this.offset, true);
  }
}
