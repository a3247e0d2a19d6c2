import { AeronError } from '../../platform/mod.ts';
import {
  decodeFields,
  encode,
  encodeChangedFields,
  encodeFields,
  isOwn,
  Layout,
  type StoredRow,
} from '../encoding/mod.ts';

export type Row = Readonly<Record<string, unknown>>;
/** The names of a row's fields, in their order. */
export type Shape = readonly string[];

/** A row before it becomes an object. The objects among its values are frozen. */
export interface Fields {
  readonly layout: Layout;
  readonly values: readonly unknown[];
}

/** Fields with their encoding, which is for short use. */
export interface EncodedFields extends Fields {
  readonly bytes: Uint8Array;
}

export const MAX_SHAPES = 255;
const MAX_SHAPE_LENGTH = 2048;
/** Rows of further shapes are stored as the only field of this one, with their names. */
const WRAPPER: Shape = ['row'];

/** Encodes a row as the number of its shape and its values, so that the names of fields are stored once. */
export class RowCodec {
  /** Grows at the end. A rollback shortens it again. */
  readonly shapes: Shape[];
  /**
   * Whether any row so far had a date, Map, Set or byte array, whose content cannot be frozen. It differs between members, so it may
   * only save the search for them.
   */
  hasUnfrozenParts: boolean = false;
  /** By the number of a shape. One whose names are not that shape any more is replaced. */
  private readonly layouts: Layout[] = [];

  constructor(shapes: readonly Shape[] = []) {
    this.shapes = [...shapes];
  }

  /**
   * Returns the number of a shape. A new one gets the next number, and must be added to `shapes` with its first row.
   */
  numberOf(shape: Shape): number {
    const { shapes } = this;
    for (let i = 0; i < shapes.length; i++) {
      if (isSameShape(shapes[i]!, shape)) {
        return i;
      }
    }
    return encode(shape).length > MAX_SHAPE_LENGTH ? MAX_SHAPES : shapes.length;
  }

  /** Whether `shapes` needs the shape of this encoded row. */
  lacksShapeOf(bytes: Uint8Array): boolean {
    return bytes[0] === this.shapes.length && bytes[0] < MAX_SHAPES;
  }

  /**
   * Returns the bytes of a row, which are for short use, and what reading them would give.
   * @param before the version that it replaces
   * @throws AeronError NOT_PLAIN_DATA
   */
  encode(row: Row, before?: EncodedFields): EncodedFields {
    const shape = Object.keys(row);
    const number = this.numberOf(shape);
    if (number === MAX_SHAPES) {
      const bytes = encodeFields(number, [row], WRAPPER, '');
      return { ...this.read(bytes, 0, bytes.length), bytes };
    }
    const layout = this.layoutOf(number) ?? new Layout(shape);
    const values = Object.values(row);
    return layout === before?.layout
      ? this.encodeChanged(before, values)
      : this.withCopies(layout, values, encodeFields(number, values, shape, 'row'));
  }

  /**
   * Like `encode`, for new values in the shape of a row that is not stored with its names.
   * @throws AeronError NOT_PLAIN_DATA
   */
  encodeChanged(before: EncodedFields, values: readonly unknown[]): EncodedFields {
    const { layout } = before;
    return this.withCopies(layout, values, encodeChangedFields(before, values, layout.names, 'row'));
  }

  hasNames({ bytes }: EncodedFields): boolean {
    return bytes[0] === MAX_SHAPES;
  }

  /**
   * Returns a frozen row.
   * @throws AeronError MALFORMED_DATA
   */
  decode(bytes: Uint8Array, start: number, end: number): Row {
    const known = bytes[start] === MAX_SHAPES ? undefined : this.layoutOf(bytes[start]!);
    if (known !== undefined) {
      // The result of `read` is a literal, which a long scan must avoid.
      return Object.freeze(known.make(decodeFields(bytes, start + 1, end, known.names, this.freeze)));
    }
    const { layout, values } = this.read(bytes, start, end);
    return Object.freeze(layout.make(values));
  }

  /** Returns undefined for a row that is stored with its names. */
  storedRow(row: Row | undefined, bytes: Uint8Array, start: number): StoredRow | undefined {
    const layout = this.layoutOf(bytes[start]!);
    return layout && { row, layout, bytes, start: start + 1 };
  }

  /** @throws AeronError MALFORMED_DATA */
  read(bytes: Uint8Array, start: number, end: number): Fields {
    if (bytes[start] === MAX_SHAPES) {
      const row = decodeFields(bytes, start + 1, end, WRAPPER, this.freeze)[0] as Row;
      return { layout: new Layout(Object.keys(row)), values: Object.values(row) };
    }
    const layout = this.layoutOf(bytes[start]!);
    if (layout === undefined) {
      throw new AeronError('MALFORMED_DATA', `a row has shape ${bytes[start]} of ${this.shapes.length}`);
    }
    return { layout, values: decodeFields(bytes, start + 1, end, layout.names, this.freeze) };
  }

  /** The handler keeps its objects, so the row needs copies. */
  private withCopies(layout: Layout, values: readonly unknown[], bytes: Uint8Array): EncodedFields {
    const copies = hasObjects(values)
      ? decodeFields(bytes, 1, bytes.length, layout.names, this.freeze, values)
      : values;
    return { layout, values: copies, bytes };
  }

  private readonly freeze = (value: unknown): void => {
    if (!isObject(value)) {
      return;
    }
    if (Array.isArray(value)) {
      value.forEach(this.freeze);
    } else if (Object.getPrototypeOf(value) === Object.prototype) {
      for (const key in value) {
        if (isOwn(value, key)) {
          this.freeze((value as Row)[key]);
        }
      }
    } else {
      this.hasUnfrozenParts = true;
    }
    if (!ArrayBuffer.isView(value)) {
      Object.freeze(value);
    }
  };

  private layoutOf(number: number): Layout | undefined {
    const shape = this.shapes[number];
    if (shape !== undefined && this.layouts[number]?.names !== shape) {
      this.layouts[number] = new Layout(shape);
    }
    return shape && this.layouts[number];
  }
}

function isSameShape(shape: Shape, other: Shape): boolean {
  let i = 0;
  while (i < shape.length && shape[i] === other[i]) {
    i++;
  }
  return i === shape.length && i === other.length;
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

export function hasObjects(values: readonly unknown[]): boolean {
  for (let i = 0; i < values.length; i++) {
    if (isObject(values[i])) {
      return true;
    }
  }
  return false;
}
