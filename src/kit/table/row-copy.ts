import { kindOf, setProperty } from '../encoding/mod.ts';
import { hasObjects, isObject, type Row } from './row-codec.ts';

/**
 * Returns a row that shares nothing changeable with the given one. Its parts are frozen where those are. Instances of classes stay
 * as they are, because a later step or the schema may still convert them.
 */
export function ownRow(row: Row): Row {
  if (hasObjects(Object.values(row))) {
    return copyOf(row) as Row;
  }
  return Object.isFrozen(row) ? row : { ...row };
}

function copyOf(value: unknown): unknown {
  if (!isObject(value)) {
    return value;
  }
  const frozenAlike = (copy: object): object => (Object.isFrozen(value) ? Object.freeze(copy) : copy);
  switch (kindIfPlain(value)) {
    case 'object': {
      const copy = {};
      for (const [name, each] of Object.entries(value)) {
        setProperty(copy, name, copyOf(each));
      }
      return frozenAlike(copy);
    }
    case 'array':
      return frozenAlike((value as unknown[]).map(copyOf));
    case 'map':
      return new Map(Array.from(value as Map<unknown, unknown>, ([key, each]) => [copyOf(key), copyOf(each)]));
    case 'set':
      return new Set(Array.from(value as Set<unknown>, copyOf));
    case 'date':
      return new Date((value as Date).getTime());
    case 'bytes':
      return Uint8Array.prototype.slice.call(value);
    default:
      return value;
  }
}

function kindIfPlain(value: object): ReturnType<typeof kindOf> | undefined {
  try {
    return kindOf(value);
  } catch {
    return undefined;
  }
}
