/**
 * A message schema with all types resolved and all offsets and lengths computed. Offsets are in bytes from the
 * beginning of the block or composite.
 */
export interface Schema {
  readonly packageName: string;
  readonly id: number;
  readonly version: number;
  readonly semanticVersion: string;
  readonly description: string;
  readonly littleEndian: boolean;
  readonly header: CompositeType;
  readonly types: ReadonlyMap<string, NamedType>;
  readonly messages: readonly Message[];
}

export type PrimitiveName =
  'char' | 'int8' | 'uint8' | 'int16' | 'uint16' | 'int32' | 'uint32' | 'int64' | 'uint64' | 'float' | 'double';

export type Presence = 'required' | 'optional' | 'constant';

/** Supported character encodings, by their IANA names as used in Java. */
export type CharacterEncoding = 'US-ASCII' | 'ISO-8859-1' | 'UTF-8' | 'UTF-16' | 'UTF-16BE' | 'UTF-16LE';

/**
 * A value in a schema: a bigint for integers and single characters, a number for floating-point values, a string for
 * text.
 */
export type Value = bigint | number | string;

export interface PrimitiveType {
  readonly kind: 'primitive';
  readonly name: string;
  readonly primitive: PrimitiveName;
  /** Number of elements: 1 for a scalar, 0 for the variable-length part of data. */
  readonly length: number;
  readonly presence: Presence;
  /** Declared in the schema, or the default of the primitive type; a bigint for all integers. */
  readonly nullValue: bigint | number;
  readonly minValue: bigint | number;
  readonly maxValue: bigint | number;
  /** Set if the schema states that limit, even if it equals the default. */
  readonly hasMinValue?: true;
  readonly hasMaxValue?: true;
  /** The limits of the type itself, if a field has replaced them. */
  readonly typeLimits?: Pick<PrimitiveType, 'minValue' | 'maxValue'>;
  /** The value of a constant. */
  readonly constant: Value | undefined;
  /** undefined when the bytes are not text. */
  readonly characterEncoding: CharacterEncoding | undefined;
  /** Whether a 64-bit integer is declared to be a safe integer, and is a `number` instead of a `bigint`. */
  readonly isSafeInteger: boolean;
  readonly semanticType: string;
  readonly sinceVersion: number;
  readonly description: string;
}

export interface EnumType {
  readonly kind: 'enum';
  readonly name: string;
  readonly primitive: PrimitiveName;
  readonly values: readonly EnumValue[];
  readonly nullValue: bigint;
  /** Set if its encoding type is optional, so that every field of this type may be null. */
  readonly isOptional?: true;
  readonly semanticType: string;
  readonly sinceVersion: number;
  readonly description: string;
}

export interface EnumValue {
  readonly name: string;
  readonly value: bigint;
  readonly description: string;
}

export interface SetType {
  readonly kind: 'set';
  readonly name: string;
  readonly primitive: PrimitiveName;
  readonly choices: readonly SetChoice[];
  readonly semanticType: string;
  readonly sinceVersion: number;
  readonly description: string;
}

export interface SetChoice {
  readonly name: string;
  readonly bit: number;
  readonly description: string;
}

export interface CompositeType {
  readonly kind: 'composite';
  readonly name: string;
  readonly fields: readonly Field[];
  readonly length: number;
  readonly semanticType: string;
  readonly sinceVersion: number;
  readonly description: string;
}

export type NamedType = PrimitiveType | EnumType | SetType | CompositeType;

export interface Field {
  readonly name: string;
  readonly id: number;
  readonly type: NamedType;
  readonly offset: number;
  readonly presence: Presence;
  /** The value of a constant field. */
  readonly constant: Value | undefined;
  readonly sinceVersion: number;
  readonly description: string;
}

export interface Group {
  readonly name: string;
  readonly id: number;
  readonly blockLength: number;
  readonly dimension: CompositeType;
  readonly sinceVersion: number;
  readonly description: string;
  readonly fields: readonly Field[];
  readonly groups: readonly Group[];
  readonly data: readonly VariableData[];
}

export interface VariableData {
  readonly name: string;
  readonly id: number;
  readonly lengthType: PrimitiveType;
  /** Maximum length of the data in bytes. */
  readonly maxLength: number;
  /** The type of its bytes, if the schema limits their values. */
  readonly byteType?: PrimitiveType;
  /** undefined when the bytes are not text. */
  readonly characterEncoding: CharacterEncoding | undefined;
  readonly sinceVersion: number;
  readonly description: string;
}

export interface Message {
  readonly name: string;
  readonly id: number;
  readonly blockLength: number;
  readonly sinceVersion: number;
  /** The version that deprecated the message. */
  readonly deprecated: number | undefined;
  readonly description: string;
  readonly fields: readonly Field[];
  readonly groups: readonly Group[];
  readonly data: readonly VariableData[];
}

export const PRIMITIVE_LENGTH: Readonly<Record<PrimitiveName, number>> = {
  char: 1,
  int8: 1,
  uint8: 1,
  int16: 2,
  uint16: 2,
  int32: 4,
  uint32: 4,
  int64: 8,
  uint64: 8,
  float: 4,
  double: 8,
};

/** Number of bytes that a value of the type takes in a block; 0 for constants. */
export function encodedLength(type: NamedType): number {
  switch (type.kind) {
    case 'composite':
      return type.length;
    case 'primitive':
      return type.presence === 'constant' ? 0 : PRIMITIVE_LENGTH[type.primitive] * type.length;
    default:
      return PRIMITIVE_LENGTH[type.primitive];
  }
}
