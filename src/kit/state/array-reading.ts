import { ViewIterator } from '../encoding/mod.ts';

/** An array of the state, as used by read-only methods. */
export interface ArraySource {
  /** The stored elements. */
  readonly source: unknown[];
  readonly view: unknown[];
  /** The current call. */
  readonly call: number;
  /**
   * Returns the length, for an iterator that this call has got.
   * @throws AeronError STALE_STATE
   */
  lengthIn(call: number): number;
  /** Returns the view of an element found by an iteration. */
  show(stored: unknown, index: number): unknown;
  /** Returns the view of an element read by `array[index]`. */
  showAt(stored: unknown, index: number): unknown;
}

type Callback = (...args: unknown[]) => unknown;
type Method = (array: ArraySource, ...args: never[]) => unknown;

/**
 * Read-only array methods that work on the stored elements directly, with callbacks receiving the same views as a
 * handler. The language would execute them through the proxy, with two or three traps per element. Methods that are
 * missing here, or that libraries take from `Array.prototype`, give the same results, but more slowly.
 */
export const READING: ReadonlyMap<string | symbol, Method> = new Map<string | symbol, Method>([
  ...(['every', 'some', 'forEach', 'map', 'flatMap', 'findIndex', 'findLastIndex'] as const).map(
    (name): [string, Method] => [name, (array, callback: Callback, self) => perform(array, name, callback, self)],
  ),
  ...(['find', 'findLast'] as const).map((name): [string, Method] => [
    name,
    // The callback has received this element, so its view already exists.
    (array, callback: Callback, self) => array.showAt(perform(array, name, callback, self), 0),
  ]),
  [
    'filter',
    (array, callback: Callback, self) =>
      (perform(array, 'filter', callback, self) as unknown[]).map((stored) => array.showAt(stored, 0)),
  ],
  ['reduce', (array, ...args: [Callback]) => reduce(array, 'reduce', args)],
  ['reduceRight', (array, ...args: [Callback]) => reduce(array, 'reduceRight', args)],
  ['slice', slice],
  ['concat', (array, ...others: unknown[]) => slice(array).concat(...others)],
  ['indexOf', indexOf],
  ['includes', includes],
  ['entries', (array) => new ArrayIterator(array, true)],
  ...['values', Symbol.iterator].map((name): [string | symbol, Method] => [
    name,
    (array) => new ArrayIterator(array, false),
  ]),
]);

type WithCallback =
  'every' | 'some' | 'forEach' | 'map' | 'flatMap' | 'find' | 'findIndex' | 'findLast' | 'findLastIndex' | 'filter';

function perform(array: ArraySource, name: WithCallback, callback: Callback, self: unknown): unknown {
  const { source, view } = array;
  const method = source[name] as (callback: Callback) => unknown;
  return typeof callback === 'function'
    ? method.call(source, (stored, index) => callback.call(self, array.showAt(stored, index as number), index, view))
    : method.call(view, callback);
}

function reduce(array: ArraySource, name: 'reduce' | 'reduceRight', args: readonly [Callback, ...unknown[]]): unknown {
  const { source, view } = array;
  const [callback, ...initial] = args;
  if (typeof callback !== 'function') {
    return Reflect.apply(Array.prototype[name], view, args);
  }
  // Without an initial value, the first element is the first accumulator.
  let isStored = initial.length === 0;
  const next: Callback = (result, stored, place) => {
    const index = place as number;
    const before = isStored ? array.showAt(result, name === 'reduce' ? index - 1 : index + 1) : result;
    isStored = false;
    return callback(before, array.showAt(stored, index), index, view);
  };
  const result = source[name](next, ...(initial as [unknown]));
  return isStored ? array.showAt(result, 0) : result;
}

function slice(array: ArraySource, start?: number, end?: number): unknown[] {
  const { source } = array;
  const first = startOf(start, source.length);
  const elements = source.slice(first, end);
  for (let i = 0; i < elements.length; i++) {
    if (typeof elements[i] === 'object') {
      elements[i] = array.showAt(elements[i], first + i);
    }
  }
  return elements;
}

function indexOf(array: ArraySource, value: unknown, from?: number): number {
  const { source } = array;
  for (let i = startOf(from, source.length); i < source.length; i++) {
    if (array.showAt(source[i], i) === value && i in source) {
      return i;
    }
  }
  return -1;
}

function includes(array: ArraySource, value: unknown, from?: number): boolean {
  return value === undefined || Number.isNaN(value)
    ? Array.prototype.includes.call(array.view, value, from)
    : indexOf(array, value, from) >= 0;
}

/** Resolves a start index that may be negative, as `slice` and `splice` do. */
export function startOf(start: number | undefined, length: number): number {
  const relative = Math.trunc(Number(start)) || 0;
  return relative < 0 ? Math.max(0, length + relative) : Math.min(relative, length);
}

/** Iterates over an array, including elements added during the iteration, as the language does. */
class ArrayIterator extends ViewIterator<unknown> {
  private readonly array: ArraySource;
  private readonly call: number;
  private readonly hasIndexes: boolean;
  private index = 0;

  constructor(array: ArraySource, hasIndexes: boolean) {
    super();
    this.array = array;
    this.call = array.call;
    this.hasIndexes = hasIndexes;
  }

  next(): IteratorResult<unknown, undefined> {
    const { array, index } = this;
    if (index >= array.lengthIn(this.call)) {
      this.index = Infinity;
      return { done: true, value: undefined };
    }
    this.index++;
    const stored = array.source[index];
    return { done: false, value: this.hasIndexes ? [index, array.showAt(stored, index)] : array.show(stored, index) };
  }
}
