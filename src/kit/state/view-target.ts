const INSPECT = Symbol.for('nodejs.util.inspect.custom');

/** The key under which a target has the number of the call that created its view. */
export const CALL = Symbol('call');

/** The key under which a view returns its node, also after the call. */
export const NODE = Symbol('node');

/** The key under which a view returns its target. */
export const TARGET = Symbol('target');

/** The target of a proxy, which its traps get as the first argument. */
export type Target<T extends object = object> = T & { readonly [CALL]: number };

type Marks = { [CALL]?: number; [INSPECT]?: unknown };

/**
 * Returns the target for the view of a plain object. Targets are empty, because with the stored object as its target, a proxy
 * could not return views without violating the invariants of the language. They also make `console.log` show the view.
 */
export function objectTarget(call: number): Target {
  // Assignments are faster than a literal with computed keys.
  const target: Marks = {};
  target[CALL] = call;
  target[INSPECT] = showObject;
  return target as Target;
}

/** Returns the target for the view of an array. */
export function arrayTarget(call: number): Target<unknown[]> {
  const target: unknown[] & Marks = [];
  target[CALL] = call;
  target[INSPECT] = showArray;
  return target as Target<unknown[]>;
}

function showObject(this: object): object {
  return { ...this };
}

function showArray(this: unknown[]): unknown[] {
  return [...this];
}

/**
 * A trap for operations that plain data does not support: hidden, read-only or computed properties, other prototypes,
 * and frozen objects. The language then throws a TypeError.
 */
export const REFUSED = () => false;
