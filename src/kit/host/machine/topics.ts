import { DEFAULT_HISTORY, type Topic } from '../../definition/mod.ts';

/** A page of consecutive messages of a topic. */
export interface TopicPage {
  readonly topic: string;
  /** The number of the first message; if the page is empty, that of the next message to be published. */
  readonly firstNumber: number;
  readonly oldest: number;
  readonly newest: number;
  /** The encoded messages. */
  readonly messages: readonly Uint8Array[];
}

/** The question to a copy of a service for the page after a number. It answers with the encoded `TopicPage`. */
export interface PageQuestion {
  readonly topic: string;
  readonly number: number;
  /** Of the subscriber, for access rules. */
  readonly principal?: Uint8Array;
}

/** The number of the newest message of each topic at a cluster time. Messages themselves have no timestamps. */
export type TopicMark = readonly [timeMs: number, newest: ReadonlyArray<readonly [name: string, number: number]>];

/** The most recent messages of a topic, numbered from 1. */
export class History {
  /** The number of the newest message; 0 if there is none. */
  newest: number;
  /** The total length of the messages, in bytes. */
  length: number;
  /** Message n is at index n - `#base`. The first `#dropped` elements are unused. */
  #messages: Uint8Array[];
  #dropped = 0;

  constructor(newest = 0, messages: readonly Uint8Array[] = []) {
    this.newest = newest;
    this.#messages = [...messages];
    this.length = messages.reduce((sum, message) => sum + message.length, 0);
  }

  get oldest(): number {
    return this.newest - this.#messages.length + this.#dropped + 1;
  }

  get messages(): readonly Uint8Array[] {
    return this.#messages.slice(this.#dropped);
  }

  /** Adds a message, drops those beyond the limit, and returns the growth of the history in bytes. */
  add(message: Uint8Array, limit: number): number {
    this.newest++;
    this.#messages.push(message);
    this.length += message.length;
    return message.length - this.trim(limit);
  }

  /** Drops the oldest messages beyond the limits, and returns their length in bytes. `maxLength` spares the newest one. */
  trim(limit: number, maxLength: number = Infinity): number {
    const { length } = this;
    while (this.#messages.length - this.#dropped > (this.length > maxLength ? Math.min(limit, 1) : limit)) {
      this.length -= this.#messages[this.#dropped]!.length;
      this.#messages[this.#dropped++] = NOTHING;
    }
    if (this.#dropped > this.#messages.length / 2) {
      this.#messages = this.#messages.slice(this.#dropped);
      this.#dropped = 0;
    }
    return length - this.length;
  }

  /** Returns the messages after `number`, up to `maxLength` bytes in total, but at least one if there is any. */
  after(number: number, maxLength: number): { readonly firstNumber: number; readonly messages: readonly Uint8Array[] } {
    const firstNumber = Math.max(this.oldest, Math.min(number, this.newest) + 1);
    const start = firstNumber - this.oldest + this.#dropped;
    let end = start;
    for (let length = 0; end < this.#messages.length; end++) {
      length += this.#messages[end]!.length;
      if (length > maxLength && end > start) {
        break;
      }
    }
    return { firstNumber, messages: this.#messages.slice(start, end) };
  }
}

const NOTHING = new Uint8Array(0);

/** The topics of the service, with their histories. */
export class Topics {
  readonly #declared: Readonly<Record<string, Topic>>;
  readonly #histories = new Map<string, History>();
  /** The total length of all messages, in bytes. */
  length = 0;
  /** One for each recent expiry, oldest first. */
  marks: readonly TopicMark[] = [];
  /** The topics with new messages, and the number of the last message before these. */
  #published = new Map<string, number>();

  constructor(declared: Readonly<Record<string, Topic>>) {
    this.#declared = declared;
  }

  get size(): number {
    return this.#histories.size;
  }

  /** The approximate memory of the topics besides the bytes of their messages. It takes time for each topic. */
  get overhead(): number {
    let overhead = 0;
    for (const [name, { oldest, newest }] of this.#histories) {
      overhead += String(name).length + 200 * (newest - oldest + 1);
    }
    return overhead;
  }

  has(name: string): boolean {
    return this.#histories.has(name);
  }

  publish(name: string, message: Uint8Array): void {
    this.#add(name, message, Object.hasOwn(this.#declared, name) ? this.#declared[name]!.history : DEFAULT_HISTORY);
  }

  /** Drops the oldest messages of a topic until it has at most `maxLength` bytes, and all topics at most `maxTotal`. */
  shorten(name: string, maxLength: number, maxTotal: number): void {
    const history = this.#histories.get(name)!;
    this.length -= history.trim(Infinity, Math.min(maxLength, history.length + maxTotal - this.length));
  }

  /** Drops the history and passes over one number, so that every subscriber gets a gap. */
  skip(name: string): void {
    this.#add(name, NOTHING, 0);
  }

  #add(name: string, message: Uint8Array, limit: number): void {
    let history = this.#histories.get(name);
    if (history === undefined) {
      history = new History();
      this.#histories.set(name, history);
    }
    if (!this.#published.has(name)) {
      this.#published.set(name, history.newest);
    }
    this.length += history.add(message, limit);
  }

  /** Returns the topics with new messages since the last call, and the number of the last message before these. */
  takePublished(): Iterable<readonly [name: string, number: number]> {
    if (this.#published.size === 0) {
      return NONE;
    }
    const published = this.#published;
    this.#published = new Map();
    return published;
  }

  /** Returns the messages after `number`; for -1, an empty page at the end. */
  page(name: string, number: number, maxLength: number): TopicPage {
    const history = this.#histories.get(name) ?? EMPTY;
    const { oldest, newest } = history;
    return { topic: name, oldest, newest, ...history.after(number < 0 ? newest : number, maxLength) };
  }

  /** Drops the messages that an earlier call has seen at or before `limitMs`. */
  expire(limitMs: number, nowMs: number): void {
    for (const [name, number] of this.marks.findLast(([timeMs]) => timeMs <= limitMs)?.[1] ?? []) {
      const history = this.#histories.get(name)!;
      this.length -= history.trim(history.newest - number);
    }
    const newest = Array.from(this.#histories, ([name, history]) => [name, history.newest] as const);
    this.marks = this.length === 0 ? [] : [...this.marks.filter(([timeMs]) => timeMs > limitMs), [nowMs, newest]];
  }

  restore(name: string, history: History): void {
    this.#histories.set(name, history);
    this.length += history.length;
  }

  [Symbol.iterator](): IterableIterator<[string, History]> {
    return this.#histories.entries();
  }
}

const EMPTY = new History();
const NONE: readonly never[] = [];
