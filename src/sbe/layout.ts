import type { SbeRules } from './rules/mod.ts';
import type { CharacterEncoding, PrimitiveName } from './schema.ts';

/**
 * What `encode` and `dispatch` know of a schema. Users commit it as a part of their generated code, so later versions
 * must keep reading this form.
 */
export interface Layout {
  readonly id: number;
  readonly version: number;
  readonly littleEndian: boolean;
  readonly rules?: SbeRules;
  readonly header: Counts<'blockLength' | 'templateId' | 'schemaId' | 'version'>;
  readonly messages: readonly MessageLayout[];
}

/** A number in a header: its place, or its value if it is constant. */
export type Count = readonly [offset: number, primitive: PrimitiveName] | number;

type Counts<Name extends string> = { readonly length: number } & Readonly<Record<Name, Count>>;

export type Scalar = number | bigint;

/** A number, enum or set. Its values have the JavaScript type of `min`. */
export interface ScalarLayout {
  readonly kind: 'number' | 'set';
  readonly primitive: PrimitiveName;
  readonly min: Scalar;
  readonly max: Scalar;
  /** The limits by rules 0.4, if they are others. */
  readonly earlier?: { readonly min: Scalar; readonly max: Scalar };
  /** The null value as it is stored: a bigint for 64-bit integers. */
  readonly none: Scalar;
  /** The values of an enum. */
  readonly among?: readonly Scalar[];
}

/** The limits that a schema states for each byte of a text or of data. */
export type ByteRange = readonly [min: number, max: number];

export type TypeLayout =
  | ScalarLayout
  | { readonly kind: 'text'; readonly length: number; readonly encoding: CharacterEncoding; readonly range?: ByteRange }
  | { readonly kind: 'array' | 'bytes'; readonly length: number; readonly of: ScalarLayout }
  | { readonly kind: 'composite'; readonly fields: readonly FieldLayout[] };

interface Part {
  readonly name: string;
  /** The version that added it; 0 by default. */
  readonly since?: number;
}

export interface FieldLayout extends Part {
  readonly offset: number;
  readonly optional?: boolean;
  readonly type: TypeLayout;
}

export interface DataLayout extends Part {
  readonly lengthType: PrimitiveName;
  /** The limits of its length in bytes; `min` is 0 by default. */
  readonly min?: number;
  readonly max: number;
  readonly encoding?: CharacterEncoding;
  readonly range?: ByteRange;
}

export interface BlockLayout extends Part {
  readonly blockLength: number;
  readonly fields: readonly FieldLayout[];
  readonly groups: readonly GroupLayout[];
  readonly data: readonly DataLayout[];
}

export interface GroupLayout extends BlockLayout {
  readonly header: Counts<'blockLength' | 'numInGroup'>;
  readonly min: number;
  readonly max: number;
}

export interface MessageLayout extends BlockLayout {
  readonly id: number;
}
