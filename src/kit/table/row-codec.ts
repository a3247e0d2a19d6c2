import { AeronError } from '../../platform/mod.ts';
import { decodeFields, encode, encodeFields } from '../encoding/mod.ts';

export type Row = Readonly<Record<string, unknown>>;
/** The names of a row's fields, in their order. */
export type Shape = readonly string[];

const MAX_SHAPES = 255;
const MAX_SHAPE_LENGTH = 2048;
/** Rows of further shapes are stored as the only field of this one, with their names. */
const WRAPPER: Shape = ['row'];

/** Encodes a row as the number of its shape and its values, so that the names of fields are stored once. */
export class RowCodec {
  /** Grows at the end. A rollback shortens it again. */
  readonly shapes: Shape[];

  constructor(shapes: readonly Shape[] = []) {
    this.shapes = [...shapes];
  }

  /**
   * Returns the number of a shape. A new one gets the next number, and must be added to `shapes` with its first row.
   */
  numberOf(shape: Shape): number {
    const { shapes } = this;
    const known = shapes.findIndex(
      (each) => each.length === shape.length && each.every((name, i) => name === shape[i]),
    );
    return known >= 0 ? known : encode(shape).length > MAX_SHAPE_LENGTH ? MAX_SHAPES : shapes.length;
  }

  /** Whether `shapes` needs the shape of this encoded row. */
  lacksShapeOf(bytes: Uint8Array): boolean {
    return bytes[0] === this.shapes.length && bytes[0] < MAX_SHAPES;
  }

  /** @throws AeronError NOT_PLAIN_DATA */
  encode(row: Row, shape: Shape): Uint8Array {
    const number = this.numberOf(shape);
    return number === MAX_SHAPES ? encodeFields(number, { row }, WRAPPER, '') : encodeFields(number, row, shape, 'row');
  }

  /**
   * Returns a frozen row.
   * @throws AeronError MALFORMED_DATA
   */
  decode(bytes: Uint8Array, start: number, end: number, shape: Shape | undefined = this.shapes[bytes[start]!]): Row {
    if (bytes[start] === MAX_SHAPES) {
      return decodeFields(bytes, start + 1, end, WRAPPER, freeze)['row'] as Row;
    }
    if (shape === undefined) {
      throw new AeronError('MALFORMED_DATA', `a row has shape ${bytes[start]} of ${this.shapes.length}`);
    }
    return Object.freeze(decodeFields(bytes, start + 1, end, shape, freeze));
  }
}

/** Dates, bytes, Maps and Sets cannot be frozen. */
function freeze(value: unknown): void {
  if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) {
    Object.values(Object.freeze(value)).forEach(freeze);
  }
}
