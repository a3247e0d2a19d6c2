import {
  type CompositeType,
  type Field,
  type Group,
  getText,
  type Message,
  type PrimitiveName,
  type PrimitiveType,
  type SbeBuffer,
  type Schema,
  sbeBuffer,
} from '../../sbe/mod.ts';

type Fields = Record<string, unknown>;

const READERS = {
  char: ['getUint8', 1],
  int8: ['getInt8', 1],
  uint8: ['getUint8', 1],
  int16: ['getInt16', 2],
  uint16: ['getUint16', 2],
  int32: ['getInt32', 4],
  uint32: ['getUint32', 4],
  int64: ['getBigInt64', 8],
  uint64: ['getBigUint64', 8],
  float: ['getFloat32', 4],
  double: ['getFloat64', 8],
} as const;

/**
 * Decodes an SBE message as plain data, by its schema and without generated code. Enums become names, sets lists of names, and
 * absent optional fields null. Fields that are newer than the message are left out.
 * @throws Error, whose message says why the bytes are not a message of the schema
 */
export function decodeSbe(schema: Schema, bytes: Uint8Array): { readonly name: string; readonly fields: Fields } {
  try {
    return new SbeReader(schema, bytes).read();
  } catch (error) {
    throw error instanceof RangeError ? new Error(`it ends after ${bytes.length} bytes, before its last field`) : error;
  }
}

class SbeReader {
  readonly #schema: Schema;
  readonly #buffer: SbeBuffer;
  #version = Infinity;
  /** The offset of the next block, group or data. */
  #limit = 0;
  /** Entries of groups may have no bytes, so their number needs a limit of its own. */
  #entriesLeft: number;

  constructor(schema: Schema, bytes: Uint8Array) {
    this.#schema = schema;
    this.#buffer = sbeBuffer(bytes);
    this.#entriesLeft = bytes.length + 1000;
  }

  read(): ReturnType<typeof decodeSbe> {
    const { id, header, messages } = this.#schema;
    const { blockLength, templateId, schemaId, version } = this.#counts(header);
    const message = messages.find((each) => each.id === templateId);
    if (schemaId !== id || message === undefined) {
      throw new Error(
        schemaId === id
          ? `the schema has no message with the id ${templateId}`
          : `its schema id is ${schemaId}, not ${id}`,
      );
    }
    this.#version = version!;
    return { name: message.name, fields: this.#block(message, blockLength!) };
  }

  /** Reads the header of a message or a group. */
  #counts({ fields, length }: CompositeType): Record<string, number> {
    const start = this.#take(length);
    return Object.fromEntries(fields.map((field) => [field.name, Number(this.#field(field, start))]));
  }

  #block({ fields, groups, data }: Message | Group, length: number): Fields {
    const entries = this.#entries(fields, this.#take(length));
    for (const group of this.#present(groups)) {
      const { blockLength, numInGroup } = this.#counts(group.dimension);
      this.#entriesLeft -= numInGroup!;
      if (this.#entriesLeft < 0) {
        throw new RangeError();
      }
      entries.push([group.name, Array.from({ length: numInGroup! }, () => this.#block(group, blockLength!))]);
    }
    for (const { name, lengthType, characterEncoding } of this.#present(data)) {
      const { primitive } = lengthType;
      const dataLength = Number(this.#number(primitive, this.#take(READERS[primitive][1])));
      const start = this.#take(dataLength);
      const value =
        characterEncoding === undefined
          ? this.#buffer.u8.slice(start, start + dataLength)
          : getText(this.#buffer, start, dataLength, false, characterEncoding);
      entries.push([name, value]);
    }
    return Object.fromEntries(entries);
  }

  #entries(fields: readonly Field[], start: number): Array<[string, unknown]> {
    return this.#present(fields).map((field) => [field.name, this.#field(field, start)]);
  }

  #field({ type, offset, presence, constant }: Field, start: number): unknown {
    const at = start + offset;
    switch (type.kind) {
      case 'composite':
        return Object.fromEntries(this.#entries(type.fields, at));
      case 'set': {
        const bits = BigInt(this.#number(type.primitive, at));
        return type.choices.filter(({ bit }) => ((bits >> BigInt(bit)) & 1n) === 1n).map(({ name }) => name);
      }
      case 'enum': {
        const code = BigInt(constant ?? this.#number(type.primitive, at));
        const known = type.values.find(({ value }) => value === code);
        return known?.name ?? (code === type.nullValue ? null : Number(code));
      }
      default:
        return constant === undefined && type.length !== 1
          ? this.#array(type, at)
          : scalarOf(type, constant ?? this.#number(type.primitive, at), presence === 'optional');
    }
  }

  #array(type: PrimitiveType, at: number): unknown {
    const { primitive, length, characterEncoding } = type;
    if (primitive === 'char' || characterEncoding !== undefined) {
      return getText(this.#buffer, at, length, true, characterEncoding ?? 'US-ASCII');
    }
    const elementAt = (index: number) => this.#number(primitive, at + index * READERS[primitive][1]);
    elementAt(Math.max(0, length - 1));
    return Array.from({ length }, (_, index) => scalarOf(type, elementAt(index), false));
  }

  #number(primitive: PrimitiveName, at: number): number | bigint {
    return this.#buffer.view[READERS[primitive][0]](at, this.#schema.littleEndian);
  }

  #present<T extends { readonly sinceVersion: number }>(parts: readonly T[]): T[] {
    return parts.filter(({ sinceVersion }) => sinceVersion <= this.#version);
  }

  /** Passes over some bytes, and returns their offset. */
  #take(length: number): number {
    const start = this.#limit;
    this.#limit += length;
    if (!(length >= 0 && this.#limit <= this.#buffer.u8.length)) {
      throw new RangeError();
    }
    return start;
  }
}

function scalarOf(type: PrimitiveType, value: number | bigint | string, isOptional: boolean): unknown {
  const { primitive, nullValue, isSafeInteger } = type;
  if (typeof value === 'string') {
    return value;
  }
  if (isOptional && String(value) === String(nullValue)) {
    return null;
  }
  if (primitive === 'char') {
    return String.fromCharCode(Number(value));
  }
  const isLong = primitive.endsWith('64') && !(isSafeInteger && Number.isSafeInteger(Number(value)));
  return isLong ? value : Number(value);
}
