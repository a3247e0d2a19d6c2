import { type AnyService, isHidden } from '../definition/mod.ts';
import { NO_VALUE } from '../state/mod.ts';
import { storeOf } from '../table/mod.ts';
import { OBJECT_KEYS } from './path.ts';
import type { Shown } from './results.ts';
import { Selection, storedKey } from './table-rows.ts';

/** A value that the definition hides. It has no children and no text, but can be compared. */
export class Hidden {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

export function typeOf(value: unknown): Shown['type'] {
  if (typeof value !== 'object') {
    return typeof value as Shown['type'];
  }
  if (value === null) {
    return 'null';
  }
  if (Object.getPrototypeOf(value) === Object.prototype) {
    return 'object';
  }
  if (Array.isArray(value)) {
    return 'array';
  }
  if (value instanceof Map || value instanceof Set) {
    return value instanceof Map ? 'map' : 'set';
  }
  if (value instanceof Hidden) {
    return 'hidden';
  }
  if (storeOf(value) !== undefined || value instanceof Selection) {
    return 'table';
  }
  return value instanceof Uint8Array ? 'bytes' : 'date';
}

/** Returns the number of children of a container; undefined for other values. */
export function sizeOf(value: unknown): number | undefined {
  switch (typeOf(value)) {
    case 'object':
      return Object.keys(value as object).length;
    case 'array':
      return (value as unknown[]).length;
    case 'map':
    case 'set':
    case 'table':
      return (value as Set<unknown>).size;
    default:
      return undefined;
  }
}

/** Creates an array, an object, a Map or a Set from its keys and their values. A table becomes an array of rows. */
export function containerOf(type: Shown['type'], entries: ReadonlyArray<readonly [unknown, unknown]>): unknown {
  switch (type) {
    case 'object':
      return Object.fromEntries(entries as Array<[string, unknown]>);
    case 'array':
    case 'table':
      return entries.map(([, element]) => element);
    case 'set':
      return new Set(entries.map(([element]) => element));
    default:
      return new Map(entries);
  }
}

/** Converts a key of a path to the one that a container has: `list["3"]` is `list[3]`, and `object[3]` is `object["3"]`. */
export function keyIn(container: unknown, key: unknown): unknown {
  const type = typeOf(container);
  if (type === 'object' && typeof key === 'number') {
    return String(key);
  }
  return type === 'array' && typeof key === 'string' && /^(0|[1-9]\d*)$/.test(key) ? Number(key) : key;
}

/**
 * Reads plain data as a tree. Everything that this module shows is read through it, so that the fields that a definition
 * hides are replaced here, and nowhere else.
 */
export class Values {
  /** Whether values are shown with their data, besides their text. */
  readonly withData: boolean;
  #service: Pick<AnyService, 'hidden'>;

  /** @param services the versions of a service; what one of them hides is hidden */
  constructor(services: ReadonlyArray<Partial<Pick<AnyService, 'hidden'>>> = [], withData = false) {
    this.#service = { hidden: services.flatMap(({ hidden = [] }) => hidden) };
    this.withData = withData;
  }

  /** Also hides what a release hides. */
  add({ hidden }: Pick<AnyService, 'hidden'>): void {
    this.#service = { hidden: [...new Set([...this.#service.hidden, ...hidden])] };
  }

  get hidden(): readonly string[] {
    return this.#service.hidden;
  }

  /** Returns the child under a key; NO_VALUE if there is none. The child for an element of a Set is `true`. */
  child(container: unknown, key: unknown): unknown {
    return this.asChild(container, key, storedChild(container, key));
  }

  /** Returns what `child` would return if the container had this value under the key. */
  asChild(container: unknown, key: unknown, value: unknown): unknown {
    if (value === NO_VALUE) {
      return value;
    }
    if (container instanceof Set && key !== OBJECT_KEYS) {
      return true;
    }
    // Paths, searches and the order of rows would all reveal a hidden primary key.
    const hasHiddenKey = storeOf(value)?.primary.fields.some((field) => isHidden(this.#service, field));
    return hasHiddenKey || isHidden(this.#service, key) ? new Hidden(value) : value;
  }

  /** Returns the keys of the children, in their order. */
  *keys(container: unknown): Generator<unknown> {
    const type = typeOf(container);
    if (type === 'object' || type === 'array') {
      yield* type === 'object' ? Object.keys(container as object) : (container as unknown[]).keys();
    } else if (container instanceof Selection) {
      for (let position = 0, { size } = container; position < size; position++) {
        yield position;
      }
    } else if (type === 'table') {
      const store = storeOf(container)!;
      for (const row of store.rows()) {
        yield store.keyIn(row);
      }
    } else if (type === 'map' || type === 'set') {
      let hasObjectKeys = false;
      for (const key of (container as Set<unknown>).keys()) {
        if (isObject(key)) {
          hasObjectKeys = true;
        } else {
          yield key;
        }
      }
      if (hasObjectKeys) {
        yield OBJECT_KEYS;
      }
    }
  }
}

function storedChild(container: unknown, key: unknown): unknown {
  switch (typeOf(container)) {
    case 'object':
      return typeof key === 'string' && Object.hasOwn(container as object, key)
        ? (container as Record<string, unknown>)[key]
        : NO_VALUE;
    case 'array':
      return typeof key === 'number' && key in (container as unknown[]) ? (container as unknown[])[key] : NO_VALUE;
    case 'map':
    case 'set':
      return childOfCollection(container as Set<unknown>, key);
    case 'table': {
      if (container instanceof Selection) {
        return container.at(key as number) ?? NO_VALUE;
      }
      const store = storeOf(container)!;
      const stored = storedKey(store, key);
      return stored === undefined ? NO_VALUE : (store.get(stored) ?? NO_VALUE);
    }
    default:
      return NO_VALUE;
  }
}

function childOfCollection(collection: Map<unknown, unknown> | Set<unknown>, key: unknown): unknown {
  if (key === OBJECT_KEYS) {
    const entries = objectEntriesOf(collection);
    return entries.length === 0 ? NO_VALUE : entries;
  }
  if (!collection.has(key)) {
    return NO_VALUE;
  }
  return collection instanceof Map ? collection.get(key) : true;
}

function objectEntriesOf(collection: Map<unknown, unknown> | Set<unknown>): unknown[] {
  const entries: unknown[] = [];
  collection.forEach((value: unknown, key: unknown) => {
    if (isObject(key)) {
      entries.push(collection instanceof Map ? [key, value] : key);
    }
  });
  return entries;
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
