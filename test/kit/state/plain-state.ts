/** Whether an object is a date, a byte array or frozen, which a state may have in several places. */
const isValue = (object: object): boolean =>
  object instanceof Date || object instanceof Uint8Array || Object.isFrozen(object);

/** Whether plain data has an object in two places, other than a value. */
export function hasSharedObject(data: unknown, seen: Set<object> = new Set()): boolean {
  if (typeof data !== 'object' || data === null || isValue(data)) {
    return false;
  }
  if (seen.has(data)) {
    return true;
  }
  seen.add(data);
  const parts = data instanceof Map ? [...data].flat() : data instanceof Set ? [...data] : Object.values(data);
  return parts.some((part) => hasSharedObject(part, seen));
}

/** Copies plain data. An object in two places stays one object, and each place gets its own copy of a value. */
export function nextState<T>(data: T, copies: Map<object, object> = new Map()): T {
  if (typeof data !== 'object' || data === null) {
    return data;
  }
  if (isValue(data)) {
    return structuredClone(data);
  }
  if (copies.has(data)) {
    return copies.get(data) as T;
  }
  const copy = new (data.constructor as new () => object)();
  copies.set(data, copy);
  const entries = data instanceof Map || data instanceof Set ? data.entries() : Object.entries(data);
  for (const [key, part] of entries) {
    if (copy instanceof Map) {
      copy.set(nextState(key, copies), nextState(part, copies));
    } else if (copy instanceof Set) {
      copy.add(nextState(key, copies));
    } else {
      Reflect.set(copy, key, nextState(part, copies));
    }
  }
  return copy as T;
}
