import { kindOf, setProperty, TABLE } from '../encoding/mod.ts';
import type { TableView } from '../table/mod.ts';
import type { Transaction } from './transaction.ts';
import { NODE, TARGET, type Target } from './view-target.ts';

/** The number of views that are shown, besides the root: the last ones that the handler has read. */
const MAX_VIEWS = 40;
const MAX_ENTRIES = 100;
/** The number of values that are copied for each view. Its entries share it equally. */
const MAX_VALUES = 5000;
const CUT = '... more; read it in the console';

/**
 * Makes the state readable in a debugger. That shows the target of a proxy and the native entries of a Map, and views have none.
 * So they are filled with a copy while the thread is paused.
 */
export class ViewMirror {
  readonly #transaction: Transaction;
  readonly #views = new Set<object>();
  #root: object | undefined;
  #call = -1;
  /** While the thread is paused: fills a view that the debugger has read. */
  #onPeek: ((view: object) => void) | undefined;

  constructor(transaction: Transaction) {
    this.#transaction = transaction;
    const { show } = transaction;
    transaction.show = (stored, parent, key): unknown => {
      const view = show.call(transaction, stored, parent, key);
      if (typeof view === 'object' && view !== null) {
        transaction.isPeeking ? this.#onPeek?.(view) : this.#note(view);
      }
      return view;
    };
  }

  /** Also keeps the debugger from changing the state. Returns a function to call before the handler continues. */
  fill(): () => void {
    const transaction = this.#transaction;
    const { isPeeking, reads, call } = transaction;
    [transaction.isPeeking, transaction.reads] = [true, undefined];
    const undos = new Map<object, (() => void) | undefined>();
    const add = (view: object): void => {
      this.#onPeek = undefined; // The copy reads further views.
      try {
        undos.set(view, undos.has(view) ? undos.get(view) : mirror(view));
      } catch {
        // The debugger has stepped into a change of this object.
      }
      this.#onPeek = add;
    };
    (this.#call === call ? [this.#root!, ...this.#views] : []).forEach(add);
    return () => {
      this.#onPeek = undefined;
      [transaction.isPeeking, transaction.reads] = [isPeeking, reads];
      for (const undo of undos.values()) {
        undo?.();
      }
    };
  }

  #note(view: object): void {
    const views = this.#views;
    if (this.#call !== this.#transaction.call) {
      [this.#call, this.#root] = [this.#transaction.call, view];
      views.clear();
    } else if (view !== this.#root) {
      views.delete(view);
      if (views.add(view).size > MAX_VIEWS) {
        views.delete(views.values().next().value!);
      }
    }
  }
}

function mirror(view: object): (() => void) | undefined {
  if (Reflect.get(view, NODE) === undefined) {
    return undefined; // It is an ordinary object.
  }
  const copy = copyOf(view, MAX_VALUES) as object;
  if (copy instanceof Map || copy instanceof Set) {
    const { clear, entries, set, add } = (copy instanceof Map ? Map : Set).prototype as Map<unknown, unknown> &
      Set<unknown>;
    const put = (content: Iterable<[unknown, unknown]>): void => {
      clear.call(view);
      for (const [key, value] of content) {
        Reflect.apply(set ?? add, view, [key, value]);
      }
    };
    const before = [...entries.call(view)];
    put(copy.entries());
    return () => put(before);
  }
  const target: Target = Reflect.get(view, TARGET);
  Object.assign(target, copy);
  return () => {
    for (const key of Object.keys(target)) {
      Reflect.deleteProperty(target, key);
    }
    if (Array.isArray(target)) {
      target.length = 0;
    }
  };
}

function copyOf(value: unknown, budget: number): unknown {
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  const kind = TABLE in value ? 'table' : kindOf(value);
  if (kind === 'date' || kind === 'bytes') {
    return value;
  }
  if (budget < 1) {
    return CUT;
  }
  if (kind === 'table') {
    const table = value as TableView;
    return { size: table.size, firstRows: table.range({ limit: Math.min(MAX_ENTRIES, Math.ceil(budget / 10)) }) };
  }
  const parts: unknown[] = [];
  for (const part of kind === 'object' ? Object.keys(value) : (value as Iterable<unknown>)) {
    if (parts.push(part) > MAX_ENTRIES) {
      break;
    }
  }
  const isCut = parts.splice(MAX_ENTRIES).length > 0;
  const inner = (part: unknown): unknown => copyOf(part, (budget - 1) / parts.length);
  if (kind === 'map') {
    const entries = (parts as unknown[][]).map(([key, part]): [unknown, unknown] => [inner(key), inner(part)]);
    return new Map(isCut ? [...entries, [CUT, undefined]] : entries);
  }
  if (kind === 'object') {
    const copy: Record<string, unknown> = {};
    for (const key of parts as string[]) {
      setProperty(copy, key, inner(Reflect.get(value, key)));
    }
    return isCut ? { ...copy, [CUT]: undefined } : copy;
  }
  const elements = [...parts.map(inner), ...(isCut ? [CUT] : [])];
  return kind === 'set' ? new Set(elements) : elements;
}
