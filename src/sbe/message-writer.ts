import type {
  BlockLayout,
  ByteRange,
  Count,
  DataLayout,
  FieldLayout,
  GroupLayout,
  Layout,
  MessageLayout,
  ScalarLayout,
  TypeLayout,
} from './layout.ts';
import { isChecked, type SbeRules } from './rules/mod.ts';
import { type SbeBuffer, sbeBuffer } from './runtime.ts';
import { SbeError } from './sbe-error.ts';
import {
  ACCESSORS,
  describeAllowed,
  describeBadByte,
  describeLength,
  describeValue,
  isAllowed,
  limitsFor,
} from './scalars.ts';
import { type CharacterEncoding, PRIMITIVE_LENGTH } from './schema.ts';
import { encodeText } from './text.ts';

/** Checks plain values against a schema, and encodes them. Each `path` names a value for errors. */
export class MessageWriter {
  readonly #layout: Layout;
  #buffer: SbeBuffer = sbeBuffer(new Uint8Array(256));
  #limit = 0;

  constructor(layout: Layout) {
    this.#layout = layout;
  }

  /** @throws SbeError SBE_RANGE */
  write(message: MessageLayout, values: unknown): Uint8Array {
    const { header, id, version } = this.#layout;
    this.#limit = 0;
    this.#reserve(header.length);
    this.#count(0, header.blockLength, message.blockLength);
    this.#count(0, header.templateId, message.id);
    this.#count(0, header.schemaId, id);
    this.#count(0, header.version, version);
    this.#block(message, values, message.name);
    return this.#buffer.u8.slice(0, this.#limit);
  }

  /** Appends zeros, and returns their offset. */
  #reserve(length: number): number {
    const start = this.#limit;
    this.#limit += length;
    if (this.#limit > this.#buffer.u8.length) {
      const larger = new Uint8Array(2 * this.#limit);
      larger.set(this.#buffer.u8);
      this.#buffer = sbeBuffer(larger);
    }
    this.#buffer.u8.fill(0, start, this.#limit);
    return start;
  }

  #count(start: number, count: Count, value: number): void {
    if (typeof count !== 'number') {
      ACCESSORS[count[1]].set(this.#buffer.view, start + count[0], value, this.#layout.littleEndian);
    }
  }

  #block(block: BlockLayout, given: unknown, path: string): void {
    const values = asObject(given, path);
    this.#fields(block.fields, this.#reserve(block.blockLength), values, path);
    for (const group of block.groups) {
      this.#group(group, values[group.name], `${path}.${group.name}`);
    }
    for (const data of block.data) {
      this.#data(data, values[data.name], `${path}.${data.name}`);
    }
  }

  #group(group: GroupLayout, entries: unknown, path: string): void {
    if (!Array.isArray(entries) || entries.length < group.min || entries.length > group.max) {
      throw refusal(path, `an array of ${group.min} to ${group.max} entries`, entries);
    }
    const start = this.#reserve(group.header.length);
    this.#count(start, group.header.blockLength, group.blockLength);
    this.#count(start, group.header.numInGroup, entries.length);
    for (const [index, entry] of entries.entries()) {
      this.#block(group, entry, `${path}[${index}]`);
    }
  }

  #data(data: DataLayout, value: unknown, path: string): void {
    const { min = 0, lengthType } = data;
    let bytes: Uint8Array;
    try {
      bytes = dataBytes(data, value, path);
    } catch (error) {
      if (min === 0 || isChecked(this.#layout.rules, 'limit', path)) {
        throw error;
      }
      bytes = dataBytes({ ...data, min: 0 }, value, path);
    }
    checkBytes(bytes, data.range, this.#layout.rules, path);
    this.#count(this.#reserve(PRIMITIVE_LENGTH[lengthType]), [0, lengthType], bytes.length);
    const start = this.#reserve(bytes.length);
    this.#buffer.u8.set(bytes, start);
  }

  #fields(fields: readonly FieldLayout[], start: number, values: Record<string, unknown>, path: string): void {
    for (const { name, offset, optional, type } of fields) {
      const value = values[name];
      if (optional && value === undefined) {
        this.#null(type, start + offset);
      } else {
        this.#value(type, start + offset, value, `${path}.${name}`);
        if (optional) {
          this.#refuseNull(type, start + offset, value, `${path}.${name}`);
        }
      }
    }
  }

  /** Refuses the value of an optional field, already written, if a reader would take it for a missing one. */
  #refuseNull(type: TypeLayout, at: number, value: unknown, path: string): void {
    const reason = this.#whyNull(type, at, value, path);
    if (reason !== undefined && isChecked(this.#layout.rules, type.kind === 'text' ? 'empty-text' : 'null', path)) {
      throw new SbeError(
        'SBE_RANGE',
        `${reason}, so ${path} would be read as absent; leave it out, or use another value`,
      );
    }
  }

  #whyNull(type: TypeLayout, at: number, value: unknown, path: string): string | undefined {
    switch (type.kind) {
      case 'composite': {
        const [first] = type.fields;
        const member = first && (value as Record<string, unknown> | undefined)?.[first.name];
        return first && this.#whyNull(first.type, at + first.offset, member, `${path}.${first.name}`);
      }
      case 'text':
        return value === '' || value === undefined ? `${path} is "", which is its null value` : undefined;
      case 'array':
      case 'bytes': {
        const { of, length } = type;
        const offsets = Array.from({ length }, (_, i) => at + i * PRIMITIVE_LENGTH[of.primitive]);
        const isNull = offsets.every((offset) => this.#isNone(of, offset));
        return isNull ? `all elements of ${path} are ${describeValue(of.none)}, which is their null value` : undefined;
      }
      default:
        return this.#isNone(type, at) ? `${path} is ${describeValue(value)}, which is its null value` : undefined;
    }
  }

  #isNone({ primitive, none }: ScalarLayout, at: number): boolean {
    return Object.is(ACCESSORS[primitive].get(this.#buffer.view, at, this.#layout.littleEndian), none);
  }

  #value(type: TypeLayout, at: number, value: unknown, path: string): void {
    switch (type.kind) {
      case 'composite':
        this.#fields(type.fields, at, asObject(value, path), path);
        break;
      case 'text': {
        const bytes = textBytes(value, type.encoding, { max: type.length }, path);
        if ((value as string).includes('\0')) {
          throw refusal(path, 'a string without U+0000, which would end it', value);
        }
        checkBytes(bytes, type.range, this.#layout.rules, path);
        this.#buffer.u8.set(bytes, at);
        break;
      }
      case 'array':
      case 'bytes':
        if (!(Array.isArray(value) || value instanceof Uint8Array) || value.length !== type.length) {
          throw refusal(path, `${type.kind === 'bytes' ? 'a Uint8Array' : 'an array'} of length ${type.length}`, value);
        }
        for (let i = 0; i < type.length; i++) {
          this.#value(type.of, at + i * PRIMITIVE_LENGTH[type.of.primitive], value[i], `${path}[${i}]`);
        }
        break;
      default: {
        // Choices that are combined with `|` are negative if one of them is bit 31.
        const isMask = type.kind === 'set' && typeof value === 'number' && value === (value | 0);
        const scalar = isMask ? value >>> 0 : value;
        const limits = limitsFor(type, scalar, this.#layout.rules, path);
        if (!isAllowed(limits, scalar)) {
          throw refusal(path, describeAllowed(limits), value);
        }
        ACCESSORS[type.primitive].set(this.#buffer.view, at, scalar, this.#layout.littleEndian);
      }
    }
  }

  #null(type: TypeLayout, at: number): void {
    if (type.kind === 'composite') {
      for (const field of type.fields) {
        this.#null(field.type, at + field.offset);
      }
    } else if ('of' in type) {
      for (let i = 0; i < type.length; i++) {
        this.#null(type.of, at + i * PRIMITIVE_LENGTH[type.of.primitive]);
      }
    } else if (type.kind !== 'text') {
      ACCESSORS[type.primitive].set(this.#buffer.view, at, type.none, this.#layout.littleEndian);
    }
  }
}

function asObject(value: unknown, path: string): Record<string, unknown> {
  if (typeof value !== 'object' || value === null) {
    throw refusal(path, 'an object', value);
  }
  return value as Record<string, unknown>;
}

function dataBytes(data: DataLayout, value: unknown, path: string): Uint8Array {
  const { encoding, min = 0, max } = data;
  const bytes = encoding === undefined ? value : textBytes(value, encoding, data, path);
  if (!(bytes instanceof Uint8Array) || bytes.length < min || bytes.length > max) {
    throw refusal(path, `a Uint8Array of ${describeLength(data)}`, value);
  }
  return bytes;
}

function textBytes(
  value: unknown,
  encoding: CharacterEncoding,
  limits: Pick<DataLayout, 'min' | 'max'>,
  path: string,
): Uint8Array {
  let bytes: Uint8Array | undefined;
  try {
    bytes = typeof value === 'string' ? encodeText(value, encoding) : undefined;
  } catch (error) {
    throw new SbeError('SBE_RANGE', `${path}: ${(error as Error).message}`);
  }
  if (bytes === undefined || bytes.length < (limits.min ?? 0) || bytes.length > limits.max) {
    throw refusal(path, `a string of ${describeLength(limits)}`, value);
  }
  return bytes;
}

function checkBytes(bytes: Uint8Array, range: ByteRange | undefined, rules: SbeRules | undefined, path: string): void {
  const problem = describeBadByte(bytes, range);
  if (problem !== undefined && isChecked(rules, 'limit', path)) {
    throw new SbeError('SBE_RANGE', `${path} ${problem}`);
  }
}

function refusal(path: string, allowed: string, value: unknown): SbeError {
  const text =
    value === undefined ? `is missing; it must be ${allowed}` : `must be ${allowed}, not ${describeValue(value)}`;
  return new SbeError('SBE_RANGE', `${path} ${text}`);
}
