import { AeronError } from '../../platform/mod.ts';
import { arrayIndexIn } from '../encoding/mod.ts';
import { type ArraySource, READING, startOf } from './array-reading.ts';
import { ALL } from './reads.ts';
import { TrackedNode } from './transaction.ts';
import { arrayTarget, CALL, NODE, REFUSED, TARGET, type Target } from './view-target.ts';

type ArrayTarget = Target<unknown[]>;

/** A range of elements that was replaced. */
interface Splice {
  readonly start: number;
  readonly inserted: readonly unknown[];
}

/** The old value of an element that did not exist. */
const NOTHING = Symbol('nothing');

/** An array of the state. It is also the handler of its own proxy. */
export class ArrayNode extends TrackedNode implements ProxyHandler<ArrayTarget>, ArraySource {
  view: unknown[] = this.newView();
  declare readonly source: unknown[];
  /** Whether the array has holes, or had some during the call. */
  private hasHoles = false;

  protected newView(): unknown[] {
    return new Proxy(arrayTarget(this.transaction.call), this);
  }

  step(place: unknown): string {
    return `[${typeof place === 'object' ? (place as Splice).start : this.hashedKey(place)}]`;
  }

  override undo(place: unknown, old: unknown): void {
    if (old === NOTHING) {
      this.source.length = place as number;
    } else if (typeof place === 'number') {
      this.source[place] = old;
    } else {
      const { start, inserted } = place as Splice;
      const rest = this.source.splice(start).slice(inserted.length);
      for (const element of [...(old as unknown[]), ...rest]) {
        this.source.push(element);
      }
    }
  }

  override changed(place: unknown, old: unknown): [path: string, value: unknown] {
    if (typeof place === 'number') {
      return [this.path() + this.step(place), this.show(this.source[place], place)];
    }
    const { start, inserted } = place as Splice;
    const path = `${this.path()}.splice(${start}, ${(old as unknown[]).length})`;
    return [path, inserted.map((element, index) => this.show(element, start + index))];
  }

  get(target: ArrayTarget, key: string | symbol): unknown {
    if (key === NODE || key === TARGET) {
      return key === NODE ? this : target;
    }
    const call = target[CALL];
    this.transaction.check(this, call);
    // An insertion moves elements, so the list counts as one value. The content of its elements does not.
    this.transaction.reads?.add(this, ALL);
    const value = this.source[key as unknown as number];
    if (typeof value === 'function') {
      const method = METHODS.get(key) ?? READING.get(key);
      return method === undefined
        ? value
        : (...args: never[]) => {
            this.transaction.check(this, call);
            return method(this, ...args);
          };
    }
    return typeof value === 'object' && Object.hasOwn(this.source, key) ? this.show(value, key) : value;
  }

  has(target: ArrayTarget, key: string | symbol): boolean {
    this.transaction.check(this, target[CALL]);
    this.transaction.reads?.add(this, ALL);
    return key in this.source;
  }

  ownKeys(target: ArrayTarget): Array<string | symbol> {
    this.transaction.check(this, target[CALL]);
    this.transaction.reads?.add(this, ALL);
    return Reflect.ownKeys(this.source);
  }

  getOwnPropertyDescriptor(target: ArrayTarget, key: string | symbol): PropertyDescriptor | undefined {
    this.transaction.reads?.add(this, ALL);
    const descriptor = Object.getOwnPropertyDescriptor(this.source, key);
    return descriptor && { ...descriptor, value: this.get(target, key) };
  }

  set(target: ArrayTarget, key: string | symbol, value: unknown, receiver: unknown): boolean {
    this.transaction.check(this, target[CALL]);
    const { length } = this.source;
    const index = this.indexOf(key);
    if (receiver !== this.view || (index < 0 && key !== 'length')) {
      throw this.refusal(String(key), 'is not an element; use an object');
    }
    const isBeyond = index > length;
    if ((isBeyond && !this.transaction.rules.temporaryHoles) || (index < 0 && !isLength(value, length))) {
      throw this.refusal(String(key), `would leave holes after ${length} elements; use push, or a Map`);
    }
    if (isBeyond) {
      this.transaction.checkWritable(this, index);
      this.transaction.note(this, length, NOTHING);
      this.source.length = index + 1;
      this.fillLater();
    }
    if (index < 0) {
      this.replace(value as number, length, []);
    } else if (index === length) {
      this.push(value);
    } else if (!(index in this.source) || !this.transaction.isShownAs(this.source[index], value)) {
      this.transaction.checkWritable(this, index);
      const stored = this.transaction.toStored(value, this, index);
      if (index in this.source) {
        this.transaction.release(this.source[index]);
      }
      this.transaction.note(this, index, this.source[index], stored);
      this.source[index] = stored;
    }
    return true;
  }

  /** `pop`, `splice` and the like of `Array.prototype` delete elements before they shorten the array. */
  deleteProperty(target: ArrayTarget, key: string | symbol): boolean {
    this.transaction.check(this, target[CALL]);
    const index = this.indexOf(key);
    if (!this.transaction.rules.temporaryHoles || key === 'length') {
      throw this.refusal(String(key), 'would leave a hole; use splice');
    }
    if (index >= 0 && index in this.source) {
      this.transaction.checkWritable(this, index);
      this.transaction.release(this.source[index]);
      this.transaction.note(this, index, this.source[index]);
      this.fillLater();
      delete this.source[index];
    }
    return true;
  }

  /** Schedules a check for holes, which the handler must fill before it returns. */
  private fillLater(): void {
    if (!this.hasHoles) {
      this.hasHoles = true;
      this.isReusable = false;
      this.transaction.finishLater(this);
    }
  }

  override check(): void {
    for (let index = 0; index < this.source.length; index++) {
      if (!(index in this.source)) {
        throw this.refusal(String(index), 'is a hole in an array; use push and splice, or a Map');
      }
    }
  }

  preventExtensions(): boolean {
    return this.transaction.refuseFreeze(this);
  }

  /** Returns the index for a key; -1 if the key is not an index. */
  private indexOf(key: string | symbol): number {
    return typeof key === 'string' ? arrayIndexIn(this.transaction.rules)(key) : -1;
  }

  push(...values: unknown[]): number {
    const { length } = this.source;
    this.transaction.checkWritable(this, length);
    for (let i = 0; i < values.length; i++) {
      const stored = this.transaction.toStored(values[i], this, length + i);
      this.transaction.note(this, length + i, NOTHING, stored);
      this.source.push(stored);
    }
    return this.source.length;
  }

  unshift(...values: unknown[]): number {
    this.replace(0, 0, values);
    return this.source.length;
  }

  pop(): unknown {
    const last = Math.max(0, this.source.length - 1);
    return this.show(this.replace(last, 1, [])[0], last);
  }

  shift(): unknown {
    return this.show(this.replace(0, 1, [])[0], 0);
  }

  splice(...args: [start?: number, deleteCount?: number, ...values: unknown[]]): unknown[] {
    const [from, deleteCount, ...values] = args;
    const { length } = this.source;
    const start = startOf(from, length);
    const count = args.length === 1 ? length - start : Number(deleteCount) || 0;
    return this.replace(start, count, values).map((element, index) => this.show(element, start + index));
  }

  sort(compare?: (a: unknown, b: unknown) => number): unknown[] {
    const { source } = this;
    if (typeof compare !== 'function' || this.hasHoles || this.transaction.hasWritten || !source.every(isObject)) {
      return this.rearrange((elements) => elements.sort(compare));
    }
    // Each element is a different object, so sorting a list of indexes gives the same result.
    this.transaction.checkWritable(this, 0);
    const before = [...source];
    const shown = before.map((stored, index) => this.show(stored, index));
    const order = Array.from(before.keys()).sort((a, b) => compare(shown[a], shown[b]));
    return this.reorder(
      before,
      order.map((index) => before[index]),
    );
  }

  reverse(): unknown[] {
    return this.rearrange((elements) => elements.reverse());
  }

  lengthIn(call: number): number {
    this.transaction.check(this, call);
    return this.source.length;
  }

  show(stored: unknown, key: unknown): unknown {
    return this.transaction.show(stored, this, key);
  }

  showAt(stored: unknown, index: number): unknown {
    return typeof stored === 'object' ? this.transaction.show(stored, this, ~index) : stored;
  }

  /**
   * Array indexes reach the proxy as strings. Creating strings is slow, so an index is stored as a negative number
   * until it is needed as a string.
   */
  override hashedKey(key: unknown): unknown {
    return typeof key === 'number' && key < 0 ? String(~key) : key;
  }

  private replace(start: number, count: number, values: readonly unknown[]): unknown[] {
    this.transaction.checkWritable(this, start);
    const stored = values.map((value, index) => this.transaction.toStored(value, this, start + index));
    const removed = this.source.slice(start, start + Math.max(0, Math.trunc(count)));
    const place: Splice = { start, inserted: stored };
    const { lastNote } = this.transaction;
    try {
      this.transaction.note(this, place, removed, removed.length);
      this.source.splice(start, count, ...stored);
    } catch (error) {
      // The stack is exhausted. Unlike other notes, this one cannot be undone unless it has happened.
      this.transaction.lastNote = lastNote;
      throw error;
    }
    // Holes are skipped: what was there has been released.
    removed.forEach((element) => {
      this.transaction.release(element);
    });
    return removed;
  }

  /** Reorders the elements. Each keeps its stored object. */
  private rearrange(rearrange: (elements: unknown[]) => void): unknown[] {
    this.transaction.checkWritable(this, 0);
    const before = [...this.source];
    const storedOf = new Map<unknown, unknown>();
    /** The stored objects of what the handler has inserted twice, which is stored again. */
    const replaced: unknown[] = [];
    const elements = before.map((stored, index) => {
      const shown = this.show(stored, index);
      if (typeof shown === 'object' && storedOf.has(shown)) {
        replaced.push(storedOf.get(shown));
      }
      storedOf.set(shown, stored);
      return shown;
    });
    rearrange(elements);
    const after = elements.map((shown, index) => {
      // An object that the handler has inserted twice is stored twice.
      const stored = storedOf.has(shown) ? storedOf.get(shown) : this.transaction.toStored(shown, this, index);
      if (typeof shown === 'object') {
        storedOf.delete(shown);
      }
      return stored;
    });
    for (const stored of replaced) {
      this.transaction.release(stored);
    }
    return this.reorder(before, after);
  }

  private reorder(before: readonly unknown[], after: readonly unknown[]): unknown[] {
    const place: Splice = { start: 0, inserted: after };
    this.transaction.note(this, place, before);
    for (let index = 0; index < after.length; index++) {
      this.source[index] = after[index];
    }
    return this.view;
  }

  private refusal(key: string, problem: string): AeronError {
    return new AeronError('NOT_PLAIN_DATA', `${this.path()}[${key}] ${problem}`);
  }
}
Object.assign(ArrayNode.prototype, { defineProperty: REFUSED, setPrototypeOf: REFUSED });

/** Methods that would be much slower if the language executed them through the proxy, element by element. */
const METHODS = new Map<string | symbol, (array: ArrayNode, ...args: never[]) => unknown>([
  ['push', (array, ...values) => array.push(...values)],
  ['unshift', (array, ...values) => array.unshift(...values)],
  ['pop', (array) => array.pop()],
  ['shift', (array) => array.shift()],
  ['splice', (array, ...args) => array.splice(...(args as unknown as [number]))],
  ['sort', (array, compare) => array.sort(compare)],
  ['reverse', (array) => array.reverse()],
]);

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function isLength(value: unknown, most: number): boolean {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) <= most;
}
