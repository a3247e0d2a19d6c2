import { AeronError } from '../../agrona/internal.ts';
import {
  cursorOf,
  type Following,
  type FollowOptions,
  ON_PASSED,
  type PassOptions,
  parseCursor,
  resetError,
  type TopicGap,
} from '../definition/mod.ts';
import { checkUser, roughLength } from '../encoding/mod.ts';
import type { Follower } from './followed-topics.ts';

/** The parts of the client that a `TopicReader` uses. */
export interface Followed {
  /** There is space again for messages that the service may have to resend. */
  wantMore(): void;
  end(follower: Follower): void;
}

/** `number` and `timeline` are the place of the reader after the item. */
type Item = { readonly number: number; readonly timeline: string | undefined } & (
  | { readonly kind: 'message'; readonly message: unknown; readonly length: number }
  | { readonly kind: 'gap'; readonly gap: TopicGap }
  | { readonly kind: 'start' }
  | { readonly kind: 'reset'; readonly topic: string }
);

/** Reads the messages of a topic, each once and in order, even if the leader or the session changes. */
export class TopicReader implements Following<unknown>, Follower {
  /** The number of the last message received from the service. */
  number: number | undefined;
  timeline: string | undefined;
  readonly user: FollowOptions['user'];
  #items: Item[] = [];
  #place: Pick<Item, 'number' | 'timeline'> | undefined;
  /** The place after the withheld messages that follow the last item. */
  #passed: Pick<Item, 'number' | 'timeline'> | undefined;
  #lastRead: number | undefined;
  readonly #options: FollowOptions & PassOptions;
  readonly #maxQueued: number;
  readonly #maxLength: number;
  #length = 0;
  /** When the queue has drained to this length, the client requests the messages that did not fit. */
  readonly #lowMark: number;
  readonly #followed: Followed;
  #wake: () => void = () => {};
  #end: { readonly reason: unknown } | undefined;

  /** @throws AeronError CONFIGURATION */
  constructor(options: FollowOptions, followed: Followed) {
    const { after, maxQueued = 1024, maxQueuedLength = Infinity } = options;
    this.#place = after === undefined ? undefined : parseCursor(after);
    if (after !== undefined && this.#place === undefined) {
      throw invalid(
        'after',
        after,
        'the number of the last message that you have or its cursor, or 0 for the whole history',
      );
    }
    if (!(maxQueued >= 0)) {
      throw invalid('maxQueued', maxQueued, 'the maximum number of buffered messages, such as 1024');
    }
    if (!(maxQueuedLength > 0)) {
      throw invalid('maxQueuedLength', maxQueuedLength, 'a positive number of bytes');
    }
    checkUser(options.user);
    this.user = options.user;
    this.#options = options;
    this.#maxLength = maxQueuedLength;
    // The queue must hold at least one message.
    this.#maxQueued = Math.max(1, maxQueued);
    this.#lowMark = Math.floor(this.#maxQueued / 2);
    this.#followed = followed;
    this.number = this.#place?.number;
    this.timeline = this.#place?.timeline;
    this.#lastRead = this.number;
  }

  get cursor(): string | undefined {
    return this.#place && cursorOf(this.#place.number, this.#place.timeline);
  }

  get lastNumber(): number | undefined {
    return this.#lastRead;
  }

  hasRoom(): boolean {
    return this.#items.length <= this.#lowMark && this.#length <= this.#maxLength / 2;
  }

  push(number: number, message: unknown): boolean {
    if (this.#items.length >= this.#maxQueued || this.#length >= this.#maxLength) {
      return false;
    }
    const length = this.#maxLength === Infinity ? 0 : roughLength(message);
    this.#length += length;
    this.#add({ kind: 'message', number, timeline: this.timeline, message, length });
    return true;
  }

  miss(gap: TopicGap): void {
    const last = this.#items.at(-1);
    const item = { kind: 'gap', number: gap.to, timeline: this.timeline, gap } as const;
    if (last?.kind === 'gap') {
      // While the queue is full, each new message pushes another one out of the history.
      this.#items.pop();
      this.#add({ ...item, gap: { ...gap, from: last.gap.from } });
    } else {
      this.#add(item);
    }
  }

  pass(number: number): void {
    this.#passed = { number, timeline: this.timeline };
    this.#wake();
  }

  start(number: number): void {
    this.#place = { number, timeline: this.timeline };
    if (this.#options.onStart !== undefined) {
      this.#add({ kind: 'start', ...this.#place });
    }
  }

  reset(topic: string, number: number): void {
    // Unread messages of the abandoned timeline may describe changes that no longer exist.
    this.#items = this.#items.filter(({ kind }) => kind === 'start');
    this.#length = 0;
    this.#add({ kind: 'reset', number, timeline: this.timeline, topic });
  }

  /** Ends the iteration after the messages already received; with an error if there is a `reason`. */
  finish(reason: unknown): void {
    this.#end ??= { reason };
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<unknown, void, void> {
    const { signal } = this.#options;
    const abort = () => this.#wake();
    signal?.addEventListener('abort', abort);
    try {
      for (;;) {
        signal?.throwIfAborted();
        const item = this.#take();
        if (item === undefined && this.#passed !== undefined) {
          [this.#place, this.#passed] = [this.#passed, undefined];
          await this.#options[ON_PASSED]?.(this.#place.number);
          continue;
        }
        if (item === undefined) {
          if (this.#end !== undefined) {
            if (this.#end.reason !== undefined) {
              throw this.#end.reason;
            }
            return;
          }
          await new Promise<void>((resolve) => {
            this.#wake = resolve;
          });
          continue;
        }
        if (item.kind !== 'message') {
          this.#notify(item);
          continue;
        }
        this.#place = item;
        this.#lastRead = item.number;
        yield item.message;
      }
    } finally {
      signal?.removeEventListener('abort', abort);
      this.#followed.end(this);
    }
  }

  #take(): Item | undefined {
    const hadRoom = this.hasRoom();
    const item = this.#items.shift();
    this.#length -= item?.kind === 'message' ? item.length : 0;
    if (!hadRoom && this.hasRoom()) {
      this.#followed.wantMore();
    }
    return item;
  }

  /** @throws AeronError TOPIC_GAP, TOPIC_RESET if the program has no callback for them; the cursor then stays where it was */
  #notify(item: Exclude<Item, { kind: 'message' }>): void {
    const { after, onGap, onReset, onStart } = this.#options;
    if (item.kind === 'start') {
      onStart?.(item.number);
    } else if (item.kind === 'gap') {
      // A new follower that asks for the whole history does not miss messages that were dropped before it came.
      const isBeginning = Number(after) === 0 && this.#lastRead === 0;
      if (onGap === undefined && !isBeginning) {
        throw gapError(item.gap);
      }
      this.#place = item;
      onGap?.(item.gap);
    } else {
      const reset = { topic: item.topic, from: this.cursor!, to: cursorOf(item.number, item.timeline) };
      if (onReset === undefined) {
        throw resetError(reset);
      }
      this.#place = item;
      this.#lastRead = item.number;
      onReset(reset);
    }
  }

  #add(item: Item): void {
    this.#passed = undefined;
    this.#items.push(item);
    this.#wake();
  }
}

function invalid(option: string, value: unknown, meaning: string): AeronError {
  return new AeronError('CONFIGURATION', `option ${option} = ${value} of follow() must be ${meaning}`);
}

function gapError({ topic, from, to }: TopicGap): AeronError {
  return new AeronError(
    'TOPIC_GAP',
    `messages ${from} to ${to} of topic '${topic}' are no longer in the history of the service. Query the state and ` +
      'follow again, set onGap to continue, or declare a longer history for the topic',
  );
}
