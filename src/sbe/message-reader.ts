import type {
  BlockLayout,
  ByteRange,
  Count,
  DataLayout,
  FieldLayout,
  GroupLayout,
  Layout,
  ScalarLayout,
  TypeLayout,
} from './layout.ts';
import { isChecked, type SbeRules } from './rules/mod.ts';
import { getText, type SbeBuffer } from './runtime.ts';
import { ACCESSORS, describeAllowed, describeBadByte, describeLength, isAllowed, limitsFor } from './scalars.ts';
import { type CharacterEncoding, PRIMITIVE_LENGTH } from './schema.ts';
import { encodeText } from './text.ts';

/** Entries of a group may take no bytes, so the length of a message alone does not limit their number. */
const MAX_EMPTY_ENTRIES = 65_535;

/** Ends the reading of a message. It never reaches the caller of `dispatch`. */
export class Unreadable extends Error {
  readonly reason: 'truncated' | 'invalid-value';

  constructor(reason: Unreadable['reason'], message: string) {
    super(message);
    this.reason = reason;
  }
}

/** Decodes one untrusted message into plain values, without reading beyond it. Its methods throw `Unreadable`. */
export class MessageReader {
  /** The schema version of the sender. */
  version = 0;
  acceptsInvalidText: boolean = false;
  acceptsNullValues: boolean = false;
  readonly #buffer: SbeBuffer;
  readonly #littleEndian: boolean;
  readonly #rules: SbeRules | undefined;
  readonly #start: number;
  readonly #length: number;
  #taken = 0;
  #entries = 0;

  constructor(buffer: SbeBuffer, offset: number, length: number, { littleEndian, rules }: Layout) {
    this.#rules = rules;
    this.#buffer = buffer;
    this.#start = offset;
    this.#length = length;
    this.#littleEndian = littleEndian;
  }

  /** Moves past `length` bytes, and returns their offset in the buffer. */
  take(length: number, path: string): number {
    const start = this.#start + this.#taken;
    this.#taken += length;
    if (length < 0) {
      throw new Unreadable('invalid-value', `${path} has the negative length ${length}`);
    }
    if (this.#taken > this.#length) {
      throw new Unreadable(
        'truncated',
        `the message has ${this.#length} bytes, but ${path} ends at byte ${this.#taken}`,
      );
    }
    return start;
  }

  count(start: number, count: Count): number {
    return typeof count === 'number'
      ? count
      : Number(ACCESSORS[count[1]].get(this.#buffer.view, start + count[0], this.#littleEndian));
  }

  block(block: BlockLayout, blockLength: number, path: string): Record<string, unknown> {
    const values = this.#fields(block.fields, this.take(blockLength, path), path);
    for (const group of block.groups) {
      values[group.name] = this.#has(group) ? this.#group(group, `${path}.${group.name}`) : [];
    }
    for (const data of block.data) {
      values[data.name] = this.#data(data, `${path}.${data.name}`);
    }
    return values;
  }

  #has({ since = 0 }: { readonly since?: number }): boolean {
    return since === 0 || since <= this.version;
  }

  #group(group: GroupLayout, path: string): unknown[] {
    const start = this.take(group.header.length, path);
    const blockLength = this.count(start, group.header.blockLength);
    const length = this.count(start, group.header.numInGroup);
    if (length < group.min || length > group.max) {
      throw new Unreadable('invalid-value', `${path} must have ${group.min} to ${group.max} entries, not ${length}`);
    }
    this.#entries += length;
    if (this.#entries > this.#length + MAX_EMPTY_ENTRIES) {
      throw new Unreadable('truncated', `the message has ${this.#length} bytes, but ${path} has ${length} entries`);
    }
    return Array.from({ length }, (_, index) => this.block(group, blockLength, `${path}[${index}]`));
  }

  #data(data: DataLayout, path: string): string | Uint8Array {
    const { lengthType, min = 0, max, encoding } = data;
    const length = this.#has(data) ? this.count(this.take(PRIMITIVE_LENGTH[lengthType], path), [0, lengthType]) : 0;
    const start = this.take(length, path);
    if (length > max || (length < min && this.#has(data))) {
      const hasMin = min > 0 && isChecked(this.#rules, 'limit', path);
      if (hasMin || length > max) {
        throw new Unreadable(
          'invalid-value',
          `${path} must have ${describeLength(hasMin ? data : { max })}, not ${length}`,
        );
      }
    }
    if (encoding === undefined || !this.acceptsInvalidText) {
      checkBytes(this.#buffer.u8.subarray(start, start + length), data.range, this.#rules, path);
    }
    // `slice` would not copy a Buffer of Node.js.
    return encoding === undefined
      ? new Uint8Array(this.#buffer.u8.subarray(start, start + length))
      : this.#text(start, length, false, encoding, path);
  }

  #fields(fields: readonly FieldLayout[], start: number, owner: string): Record<string, unknown> {
    const values: Record<string, unknown> = {};
    for (const field of fields) {
      const at = start + field.offset;
      const path = `${owner}.${field.name}`;
      if (this.#has(field) && !(field.optional && this.#isNull(field.type, at, path))) {
        values[field.name] = this.#value(field.type, at, path);
      }
    }
    return values;
  }

  #value(type: TypeLayout, at: number, path: string): unknown {
    switch (type.kind) {
      case 'composite':
        return this.#fields(type.fields, at, path);
      case 'text': {
        this.#checkInBlock(at + type.length, path);
        const text = this.#text(at, type.length, true, type.encoding, path);
        if (type.range !== undefined && !this.acceptsInvalidText) {
          checkBytes(encodeText(text, type.encoding), type.range, this.#rules, path);
        }
        return text;
      }
      case 'array':
      case 'bytes': {
        const values = elementOffsets(type, at).map((offset, i) => this.#value(type.of, offset, `${path}[${i}]`));
        return type.kind === 'bytes' ? Uint8Array.from(values as number[]) : values;
      }
      default: {
        const stored = this.#scalar(type, at, path);
        const value = typeof type.min === 'number' ? Number(stored) : stored;
        if (this.acceptsNullValues && Object.is(stored, type.none)) {
          return value;
        }
        const limits = limitsFor(type, value, this.#rules, path);
        if (!isAllowed(limits, value)) {
          throw new Unreadable('invalid-value', `${path} must be ${describeAllowed(limits)}, not ${stored}`);
        }
        return value;
      }
    }
  }

  #isNull(type: TypeLayout, at: number, path: string): boolean {
    switch (type.kind) {
      case 'composite': {
        // In SBE, the first member of a composite tells whether it is null.
        const [first] = type.fields;
        return first !== undefined && this.#isNull(first.type, at + first.offset, path);
      }
      case 'text':
        return this.#value(type, at, path) === '';
      case 'array':
      case 'bytes':
        return elementOffsets(type, at).every((offset) => this.#isNull(type.of, offset, path));
      default:
        return Object.is(this.#scalar(type, at, path), type.none);
    }
  }

  #scalar({ primitive }: ScalarLayout, at: number, path: string): number | bigint {
    this.#checkInBlock(at + PRIMITIVE_LENGTH[primitive], path);
    return ACCESSORS[primitive].get(this.#buffer.view, at, this.#littleEndian);
  }

  #checkInBlock(end: number, path: string): void {
    if (end > this.#start + this.#taken) {
      throw new Unreadable('truncated', `${path} ends beyond the blockLength in its header`);
    }
  }

  /** Refuses invalid bytes: a service that stored their replacement, U+FFFD, might be unable to write its snapshot. */
  #text(at: number, length: number, isFixed: boolean, encoding: CharacterEncoding, path: string): string {
    const text = getText(this.#buffer, at, length, isFixed, encoding);
    const differs = (byte: number, i: number): boolean => i >= length || byte !== this.#buffer.u8[at + i];
    if (
      !this.acceptsInvalidText &&
      text.includes('\ufffd') &&
      (encoding === 'US-ASCII' || encodeText(text, encoding).some(differs))
    ) {
      throw new Unreadable('invalid-value', `${path} is not valid ${encoding}`);
    }
    return text;
  }
}

function checkBytes(bytes: Uint8Array, range: ByteRange | undefined, rules: SbeRules | undefined, path: string): void {
  const problem = describeBadByte(bytes, range);
  if (problem !== undefined && isChecked(rules, 'limit', path)) {
    throw new Unreadable('invalid-value', `${path} ${problem}`);
  }
}

function elementOffsets({ length, of }: { readonly length: number; readonly of: ScalarLayout }, at: number): number[] {
  return Array.from({ length }, (_, i) => at + i * PRIMITIVE_LENGTH[of.primitive]);
}
