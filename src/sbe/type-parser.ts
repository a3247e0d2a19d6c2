import { assertUnique, attributeOf, descriptionOf, fault, integer, nameOf, required } from './attributes.ts';
import {
  type CharacterEncoding,
  type CompositeType,
  type EnumType,
  encodedLength,
  type Field,
  type NamedType,
  PRIMITIVE_LENGTH,
  type Presence,
  type PrimitiveName,
  type PrimitiveType,
  type SetType,
  type Value,
} from './schema.ts';
import { decodeText } from './text.ts';
import { DEFAULT_LIMITS, parseValue, textBytes, valueAttribute } from './values.ts';
import { MAX_DEPTH, quoted, type XmlElement } from './xml.ts';

/** The `semanticType` of 64-bit integers whose values are safe integers, which are read and written as `number`. */
const SAFE_INTEGER = 'safe-integer';
/** Maximum number of members of a composite at all levels, since its flyweight needs as many objects. */
const MAX_MEMBERS = 10_000;
const MAX_LENGTH = 2 ** 31 - 1;

const ENUM_ENCODINGS: readonly string[] = ['char', 'uint8', 'int8', 'int16', 'uint16', 'int32'];
const SET_ENCODINGS: readonly string[] = ['uint8', 'uint16', 'uint32', 'uint64'];

/** Supported names for character encodings, in upper case. Java knows more; these are the common ones. */
const CHARACTER_ENCODINGS: Readonly<Record<string, CharacterEncoding>> = {
  'US-ASCII': 'US-ASCII',
  ASCII: 'US-ASCII',
  'ISO-8859-1': 'ISO-8859-1',
  ISO8859_1: 'ISO-8859-1',
  LATIN1: 'ISO-8859-1',
  'UTF-8': 'UTF-8',
  UTF8: 'UTF-8',
  'UTF-16': 'UTF-16',
  'UTF-16BE': 'UTF-16BE',
  'UTF-16LE': 'UTF-16LE',
};

/** Parses the types of a schema, both named ones and those within composites. */
export class TypeParser {
  /** All named types, after `resolveAll`. */
  readonly types = new Map<string, NamedType>();
  readonly #version: number;
  readonly #declared = new Map<string, XmlElement>();
  readonly #inProgress = new Set<string>();
  readonly #memberCounts = new Map<NamedType, number>();
  /** Number of types that contain or refer to the one being parsed. */
  #depth = 0;

  constructor(declarations: readonly XmlElement[], version: number) {
    this.#version = version;
    for (const type of declarations) {
      const name = nameOf(type);
      if (this.#declared.has(name) || isPrimitive(name)) {
        throw fault(type, `type '${name}' ${isPrimitive(name) ? 'is a primitive' : 'is declared twice'}`);
      }
      this.#declared.set(name, type);
    }
  }

  resolveAll(): void {
    for (const [name, element] of this.#declared) {
      this.resolve(name, element);
    }
  }

  /** @throws SbeError SBE_SCHEMA when there is no type with this name */
  resolve(name: string, from: XmlElement): NamedType {
    const known = this.types.get(name);
    if (known !== undefined) {
      return known;
    }
    if (isPrimitive(name)) {
      return primitiveType(name, name);
    }
    const element = this.#declared.get(name);
    if (element === undefined) {
      throw fault(from, `unknown type ${quoted(name)}`);
    }
    if (this.#inProgress.has(name)) {
      throw fault(element, `type '${name}' contains itself`);
    }
    this.#inProgress.add(name);
    const type = this.#type(element);
    this.#inProgress.delete(name);
    this.types.set(name, type);
    return type;
  }

  composite(name: string, from: XmlElement): CompositeType {
    const type = this.resolve(name, from);
    if (type.kind !== 'composite') {
      throw fault(from, `'${name}' must be a composite`);
    }
    return type;
  }

  /**
   * The version that added an element. @throws SbeError SBE_SCHEMA when it is greater than the version of the schema, or
   * the version that deprecated the element is not a number
   */
  sinceVersion(element: XmlElement): number {
    integer(element, 'deprecated', 0);
    const version = integer(element, 'sinceVersion', 0);
    if (version > this.#version) {
      throw fault(element, `sinceVersion ${version} is greater than the version of the schema, ${this.#version}`);
    }
    return version;
  }

  /**
   * Resolves a reference `Enum.VALUE`.
   * @throws SbeError SBE_SCHEMA when there is no such value, or it has a different type
   */
  referencedValue(reference: string, from: XmlElement, primitive: PrimitiveName): bigint {
    const [typeName = '', valueName, ...more] = reference.split('.');
    const type = typeName === '' ? undefined : this.resolve(typeName, from);
    const value = type?.kind === 'enum' ? type.values.find(({ name }) => name === valueName) : undefined;
    if (type?.kind !== 'enum' || value === undefined || more.length > 0) {
      throw fault(from, `valueRef ${quoted(reference)} does not refer to a value of an enum`);
    }
    if (type.primitive !== primitive) {
      throw fault(from, `valueRef ${quoted(reference)} is a ${type.primitive}, not a ${primitive}`);
    }
    return value.value;
  }

  #type(element: XmlElement): NamedType {
    if (this.#depth === MAX_DEPTH) {
      throw fault(element, `types refer to each other more than ${MAX_DEPTH} levels deep`);
    }
    integer(element, 'offset', 0);
    if (presenceOf(element) === 'constant' && element.name !== 'type') {
      throw fault(element, `<${element.name}> cannot be constant: its fields can`);
    }
    this.#depth++;
    const type = this.#typeOf(element);
    this.#depth--;
    return type;
  }

  #typeOf(element: XmlElement): NamedType {
    switch (element.name) {
      case 'type':
        return this.#primitive(element);
      case 'enum':
        return this.#enum(element);
      case 'set':
        return this.#set(element);
      case 'composite':
        return this.#composite(element);
      default:
        throw fault(element, `<${element.name}> is not a type`);
    }
  }

  #primitive(element: XmlElement): PrimitiveType {
    const name = nameOf(element);
    const primitive = required(element, 'primitiveType');
    if (!isPrimitive(primitive)) {
      throw fault(element, `${quoted(primitive)} is not a primitive type`);
    }
    const semanticType = attributeOf(element, 'semanticType') ?? '';
    const isSafeInteger = semanticType === SAFE_INTEGER;
    if (isSafeInteger && primitive !== 'int64') {
      throw fault(element, `a ${SAFE_INTEGER} must be an int64, not a ${primitive}`);
    }
    const presence = presenceOf(element) ?? 'required';
    const type: PrimitiveType = {
      ...withLimits(primitiveType(name, primitive), element),
      presence,
      length: integer(element, 'length', 1),
      nullValue: valueAttribute(element, 'nullValue', primitive, DEFAULT_LIMITS[primitive].nullValue),
      characterEncoding: characterEncodingOf(element, primitive),
      isSafeInteger,
      semanticType,
      sinceVersion: this.sinceVersion(element),
      description: descriptionOf(element),
    };
    if (presence !== 'constant') {
      if (attributeOf(element, 'valueRef') !== undefined) {
        throw fault(element, 'a type with a valueRef needs presence="constant"');
      }
      return type;
    }
    const constant = this.#constant(element, type);
    return { ...type, constant, length: typeof constant === 'string' ? Math.max(type.length, constant.length) : 1 };
  }

  #constant(element: XmlElement, type: PrimitiveType): Value {
    const { primitive, characterEncoding = 'US-ASCII' } = type;
    const reference = attributeOf(element, 'valueRef');
    if (reference !== undefined) {
      return this.referencedValue(reference, element, primitive);
    }
    if (element.text === '') {
      throw fault(element, 'a constant needs a value');
    }
    const isText = primitive === 'char' && (element.text.length > 1 || type.length > 1);
    if (!isText) {
      return parseValue(element, element.text, primitive, characterEncoding);
    }
    const bytes = textBytes(element, element.text, characterEncoding);
    if (attributeOf(element, 'length') !== undefined && bytes.length > type.length) {
      throw fault(element, `${quoted(element.text)} is longer than ${type.length}, the length of the constant`);
    }
    return decodeText(bytes, characterEncoding);
  }

  #encoding(element: XmlElement, allowed: readonly string[]): PrimitiveType {
    const name = required(element, 'encodingType');
    const type = isPrimitive(name) && !allowed.includes(name) ? undefined : this.resolve(name, element);
    if (type?.kind !== 'primitive' || type.length !== 1) {
      throw fault(element, `encodingType ${quoted(name)} must be ${allowed.join(', ')} or a type of length 1`);
    }
    return type;
  }

  #enum(element: XmlElement): EnumType {
    const encoding = this.#encoding(element, ENUM_ENCODINGS);
    const { primitive, minValue, maxValue } = encoding;
    if (primitive === 'float' || primitive === 'double') {
      throw fault(element, `the values of an enum must be integers, not ${primitive}`);
    }
    const nullValue = valueAttribute(element, 'nullValue', primitive, encoding.nullValue) as bigint;
    const values = childrenOf(element, 'validValue').map((child) => {
      const value = parseValue(child, child.text, primitive) as bigint;
      const name = nameOf(child);
      this.sinceVersion(child);
      if (primitive !== 'char' && (value < minValue || value > maxValue || value === nullValue)) {
        const why = value === nullValue ? 'is the null value' : `is not between ${minValue} and ${maxValue}`;
        throw fault(child, `value '${name}' is ${value}, which ${why}`);
      }
      return [child, { name, value, description: descriptionOf(child) }] as const;
    });
    assertUnique(values, ({ name }) => name, 'value');
    return {
      kind: 'enum',
      name: nameOf(element),
      primitive,
      values: values.map(([, value]) => value),
      nullValue,
      ...(encoding.presence === 'optional' && { isOptional: true }),
      semanticType: attributeOf(element, 'semanticType') ?? '',
      sinceVersion: this.sinceVersion(element),
      description: descriptionOf(element),
    };
  }

  #set(element: XmlElement): SetType {
    const { primitive } = this.#encoding(element, SET_ENCODINGS);
    const bits = PRIMITIVE_LENGTH[primitive] * 8;
    const choices = childrenOf(element, 'choice').map((child) => {
      const name = nameOf(child);
      this.sinceVersion(child);
      const bit = /^\d{1,2}$/.test(child.text) ? Number(child.text) : Number.NaN;
      if (!(bit < bits)) {
        throw fault(
          child,
          `choice '${name}' is bit ${quoted(child.text)}, but a ${primitive} has bits 0 to ${bits - 1}`,
        );
      }
      return [child, { name, bit, description: descriptionOf(child) }] as const;
    });
    assertUnique(choices, ({ name }) => name, 'choice');
    return {
      kind: 'set',
      name: nameOf(element),
      primitive,
      choices: choices.map(([, choice]) => choice),
      semanticType: attributeOf(element, 'semanticType') ?? '',
      sinceVersion: this.sinceVersion(element),
      description: descriptionOf(element),
    };
  }

  #composite(element: XmlElement): CompositeType {
    const members: Array<readonly [XmlElement, Field]> = [];
    let offset = 0;
    let memberCount = 1;
    for (const child of element.children) {
      const typeName = child.name === 'ref' ? required(child, 'type') : undefined;
      const declared = typeName === undefined ? child : this.#declared.get(typeName);
      if (declared === undefined) {
        throw fault(child, `unknown type ${quoted(typeName!)}: a <ref> needs one that the schema declares`);
      }
      const type = typeName === undefined ? this.#type(child) : this.resolve(typeName, child);
      const ownOffset = integer(declared, 'offset', offset);
      const member = this.field(child, type, offset, integer(child, 'offset', ownOffset));
      offset = endOf(child, member);
      memberCount += this.#memberCounts.get(type) ?? 1;
      members.push([child, member]);
    }
    if (memberCount > MAX_MEMBERS) {
      throw fault(element, `a composite may have ${MAX_MEMBERS} members, including nested ones, not ${memberCount}`);
    }
    assertUnique(members, ({ name }) => name, 'member');
    const type: CompositeType = {
      kind: 'composite',
      name: nameOf(element),
      fields: members.map(([, member]) => member),
      length: offset,
      semanticType: attributeOf(element, 'semanticType') ?? '',
      sinceVersion: this.sinceVersion(element),
      description: descriptionOf(element),
    };
    this.#memberCounts.set(type, memberCount);
    return type;
  }

  /** Creates a field of a message or group, or a member of a composite, at an offset of at least `minimum`. */
  field(element: XmlElement, type: NamedType, minimum: number, offset: number): Field {
    const name = nameOf(element);
    if (offset < minimum) {
      throw fault(element, `offset ${offset} of '${name}' is before the end of the previous field, ${minimum}`);
    }
    const isPrimitiveType = type.kind === 'primitive';
    const ownPresence = isPrimitiveType ? type.presence : 'required';
    // Only a field can differ from its type, a member of a composite cannot.
    const presence =
      ownPresence === 'constant' || element.name !== 'field' ? ownPresence : (presenceOf(element) ?? ownPresence);
    return {
      name,
      id: -1,
      type: isPrimitiveType && element.name === 'field' ? withFieldLimits(type, element) : type,
      offset,
      presence,
      constant: isPrimitiveType ? type.constant : undefined,
      sinceVersion: Math.max(this.sinceVersion(element), type.sinceVersion),
      // A field without a description gets that of its scalar type.
      description: descriptionOf(element) || (isPrimitiveType ? type.description : ''),
    };
  }
}

/** Offset of the next field. */
export function endOf(element: XmlElement, field: Field): number {
  const end = field.presence === 'constant' ? field.offset : field.offset + encodedLength(field.type);
  if (end > MAX_LENGTH) {
    throw fault(element, `'${field.name}' ends at ${end}, but a block has at most ${MAX_LENGTH} bytes`);
  }
  return end;
}

function isPrimitive(name: string): name is PrimitiveName {
  return Object.hasOwn(PRIMITIVE_LENGTH, name);
}

function primitiveType(name: string, primitive: PrimitiveName): PrimitiveType {
  return {
    kind: 'primitive',
    name,
    primitive,
    length: 1,
    presence: 'required',
    ...DEFAULT_LIMITS[primitive],
    constant: undefined,
    characterEncoding: primitive === 'char' ? 'US-ASCII' : undefined,
    isSafeInteger: false,
    semanticType: '',
    sinceVersion: 0,
    description: '',
  };
}

function withLimits(type: PrimitiveType, element: XmlElement): PrimitiveType {
  return {
    ...type,
    minValue: valueAttribute(element, 'minValue', type.primitive, type.minValue),
    maxValue: valueAttribute(element, 'maxValue', type.primitive, type.maxValue),
    ...(attributeOf(element, 'minValue') !== undefined && { hasMinValue: true }),
    ...(attributeOf(element, 'maxValue') !== undefined && { hasMaxValue: true }),
  };
}

/** Upstream's tool ignores limits on a field, so a schema that it accepts may have some that are no values of the type. */
function withFieldLimits(type: PrimitiveType, field: XmlElement): PrimitiveType {
  try {
    const { minValue, maxValue } = type;
    const limited = withLimits(type, field);
    const isSame = limited.minValue === minValue && limited.maxValue === maxValue;
    return isSame ? limited : { ...limited, typeLimits: { minValue, maxValue } };
  } catch {
    return type;
  }
}

export function presenceOf(element: XmlElement): Presence | undefined {
  const text = attributeOf(element, 'presence');
  if (text === undefined || text === 'required' || text === 'optional' || text === 'constant') {
    return text;
  }
  throw fault(element, `presence must be required, optional or constant, not ${quoted(text)}`);
}

function characterEncodingOf(element: XmlElement, primitive: PrimitiveName): CharacterEncoding | undefined {
  const text = attributeOf(element, 'characterEncoding')?.trim();
  if (text === undefined || text === '') {
    return primitive === 'char' ? 'US-ASCII' : undefined;
  }
  const name = text.toUpperCase();
  if (!Object.hasOwn(CHARACTER_ENCODINGS, name)) {
    const known = [...new Set(Object.values(CHARACTER_ENCODINGS))].join(', ');
    throw fault(element, `characterEncoding ${quoted(text)} must be one of ${known}`);
  }
  return CHARACTER_ENCODINGS[name];
}

function childrenOf(element: XmlElement, name: string): readonly XmlElement[] {
  const other = element.children.find((child) => child.name !== name);
  if (other !== undefined) {
    throw fault(other, `<${other.name}> is not allowed in <${element.name}>`);
  }
  return element.children;
}
