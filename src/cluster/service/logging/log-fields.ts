/** The approximate number of characters in the fields of one line. */
const MAX_LENGTH = 8192;
const MAX_DEPTH = 6;
const MAX_ENTRIES = 100;
const MAX_BYTES = 64;
/** What a number, or the punctuation around a value, counts. */
const VALUE_LENGTH = 8;
const CUT = '...';

/** What a service knows about the values that it logs. */
export interface FieldRules {
  /** Returns what to log in place of an object. */
  replace(value: object): object;
  hides(name: string): boolean;
}

/**
 * Copies values as JSON of limited size. Only one member logs, so it runs no code of the service: no getter, `toJSON` or iterator
 * of its own.
 */
export class FieldCopier {
  #left = MAX_LENGTH;
  readonly #rules: FieldRules | undefined;

  constructor(rules?: FieldRules) {
    this.#rules = rules;
  }

  /** An error becomes the field `err`, and anything else that has no names the field `value`. */
  fields(given: unknown): Record<string, unknown> {
    const copy = given === undefined ? {} : this.#copy(given, 0);
    const hasNames = typeof copy === 'object' && copy !== null && !Array.isArray(copy);
    return tagOf(given) === 'Error' ? { err: copy } : hasNames ? (copy as Record<string, unknown>) : { value: copy };
  }

  text(text: string): string {
    const kept = text.length > this.#left ? text.slice(0, Math.max(0, this.#left)) + CUT : text;
    this.#left -= kept.length;
    return kept;
  }

  #copy(value: unknown, depth: number): unknown {
    this.#left -= VALUE_LENGTH;
    if (typeof value === 'function') {
      return '[function]';
    }
    if (typeof value !== 'object' || value === null) {
      const isJson = value === undefined || value === null || typeof value === 'boolean' || Number.isFinite(value);
      return isJson ? (value ?? null) : this.text(String(value));
    }
    try {
      return depth > MAX_DEPTH ? CUT : this.#object(this.#rules?.replace(value) ?? value, depth + 1);
    } catch {
      return '[unreadable]'; // Such as a part of the state that an earlier call has read.
    }
  }

  #object(value: object, depth: number): unknown {
    switch (tagOf(value)) {
      case 'Array':
      case 'Set':
        return this.#list(value as Iterable<unknown>, depth);
      case 'Map':
        return this.#list(value as Iterable<unknown>, depth - 1);
      case 'Date':
        return Date.prototype.toJSON.call(new Date(Date.prototype.getTime.call(value)));
      case 'Uint8Array': {
        const bytes = value as Uint8Array;
        const digits = Array.from(bytes.subarray(0, MAX_BYTES), (byte) => byte.toString(16).padStart(2, '0'));
        return this.text(`0x${digits.join('')}${bytes.length > MAX_BYTES ? CUT : ''}`);
      }
      case 'Error': {
        const { name, message, stack, cause } = value as Error;
        const own = { type: name, message, stack, ...(cause !== undefined && { cause }) };
        return { ...this.#record(own, depth), ...this.#record(value, depth) };
      }
      default:
        return ArrayBuffer.isView(value) ? `[${tagOf(value)}]` : this.#record(value, depth);
    }
  }

  #list(values: Iterable<unknown>, depth: number): unknown[] {
    const copy: unknown[] = [];
    for (const value of values) {
      if (copy.length === MAX_ENTRIES || this.#left <= 0) {
        return [...copy, CUT];
      }
      copy.push(this.#copy(value, depth));
    }
    return copy;
  }

  #record(record: object, depth: number): Record<string, unknown> {
    const entries: Array<[string, unknown]> = [];
    for (const name of Object.keys(record)) {
      if (entries.length === MAX_ENTRIES || this.#left <= 0) {
        entries.push([CUT, CUT]);
        break;
      }
      const { get, value } = Object.getOwnPropertyDescriptor(record, name)!;
      if (this.#rules?.hides(name)) {
        entries.push([this.text(name), '[hidden]']);
      } else if (get !== undefined || value !== undefined) {
        entries.push([this.text(name), get === undefined ? this.#copy(value, depth) : '[getter]']);
      }
    }
    return Object.fromEntries(entries);
  }
}

/** Unlike `instanceof`, it works for objects of other realms, which test runners create. */
function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}
