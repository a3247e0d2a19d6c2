import type { ByteRange, DataLayout, Scalar, ScalarLayout } from './layout.ts';
import { isChecked, type SbeRules } from './rules/mod.ts';
import type { PrimitiveName } from './schema.ts';

interface Accessor {
  get(view: DataView, offset: number, littleEndian: boolean): Scalar;
  set(view: DataView, offset: number, value: Scalar, littleEndian: boolean): void;
}

export const ACCESSORS: Readonly<Record<PrimitiveName, Accessor>> = {
  char: { get: (v, at) => v.getUint8(at), set: (v, at, x) => v.setUint8(at, Number(x)) },
  int8: { get: (v, at) => v.getInt8(at), set: (v, at, x) => v.setInt8(at, Number(x)) },
  uint8: { get: (v, at) => v.getUint8(at), set: (v, at, x) => v.setUint8(at, Number(x)) },
  int16: { get: (v, at, le) => v.getInt16(at, le), set: (v, at, x, le) => v.setInt16(at, Number(x), le) },
  uint16: { get: (v, at, le) => v.getUint16(at, le), set: (v, at, x, le) => v.setUint16(at, Number(x), le) },
  int32: { get: (v, at, le) => v.getInt32(at, le), set: (v, at, x, le) => v.setInt32(at, Number(x), le) },
  uint32: { get: (v, at, le) => v.getUint32(at, le), set: (v, at, x, le) => v.setUint32(at, Number(x), le) },
  int64: { get: (v, at, le) => v.getBigInt64(at, le), set: (v, at, x, le) => v.setBigInt64(at, BigInt(x), le) },
  uint64: { get: (v, at, le) => v.getBigUint64(at, le), set: (v, at, x, le) => v.setBigUint64(at, BigInt(x), le) },
  float: { get: (v, at, le) => v.getFloat32(at, le), set: (v, at, x, le) => v.setFloat32(at, Number(x), le) },
  double: { get: (v, at, le) => v.getFloat64(at, le), set: (v, at, x, le) => v.setFloat64(at, Number(x), le) },
};

const isReal = ({ primitive }: ScalarLayout): boolean => primitive === 'float' || primitive === 'double';

/** Whether the schema allows a value. Writer and reader share this rule, so what was read can be written again. */
export function isAllowed(
  type: ScalarLayout,
  value: unknown,
  { min, max }: Pick<ScalarLayout, 'min' | 'max'> = type,
): value is Scalar {
  if (type.among !== undefined) {
    return type.among.includes(value as Scalar);
  }
  if (typeof value !== typeof type.min) {
    return false;
  }
  const stored = type.primitive === 'float' ? Math.fround(value as number) : (value as Scalar);
  return stored >= min && stored <= max && (typeof value === 'bigint' || isReal(type) || Number.isInteger(value));
}

/** Returns a type with the limits that apply to this value. */
export function limitsFor(type: ScalarLayout, value: unknown, rules: SbeRules | undefined, path: string): ScalarLayout {
  if (type.earlier === undefined) {
    return type;
  }
  const isUndisputed = isAllowed(type, value) && isAllowed(type, value, type.earlier);
  return isUndisputed || isChecked(rules, 'limit', path) ? type : { ...type, ...type.earlier };
}

/** Returns what is wrong with the first byte that is out of range, as the rest of a sentence about its field. */
export function describeBadByte(bytes: Uint8Array, range: ByteRange | undefined): string | undefined {
  const index = range === undefined ? -1 : bytes.findIndex((byte) => byte < range[0] || byte > range[1]);
  return index < 0 ? undefined : `must have bytes from ${range!.join(' to ')}, not ${bytes[index]} at index ${index}`;
}

export function describeLength({ min = 0, max }: Pick<DataLayout, 'min' | 'max'>): string {
  return min > 0 ? `${min} to ${max} bytes` : `at most ${max} bytes`;
}

export function describeAllowed(type: ScalarLayout): string {
  if (type.among !== undefined) {
    return `a value of its enum (${type.among.map(describeValue).join(', ')})`;
  }
  const kind = typeof type.min === 'bigint' ? 'a bigint' : isReal(type) ? 'a number' : 'an integer';
  return `${kind} from ${type.min} to ${type.max}`;
}

export function describeValue(value: unknown): string {
  if (typeof value === 'string') {
    return JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}...` : value);
  }
  if (Array.isArray(value) || value instanceof Uint8Array) {
    return `${Array.isArray(value) ? 'an array' : 'a Uint8Array'} of length ${value.length}`;
  }
  return typeof value === 'bigint' ? `${value}n` : Object(value) === value ? 'an object' : String(value);
}
