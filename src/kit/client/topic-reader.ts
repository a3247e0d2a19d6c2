import { AeronError } from '../../agrona/internal.ts';
import type { Following, FollowOptions, TopicGap } from '../definition/mod.ts';
import type { Follower } from './followed-topics.ts';

/** The parts of the client that a `TopicReader` uses. */
export interface Followed {
  /** There is space again for messages that the service may have to resend. */
  wantMore(): void;
  end(follower: Follower): void;
}

type Item =
  | { readonly number: number; readonly message: unknown }
  | { readonly gap: TopicGap }
  | { readonly after: number };

/** Reads the messages of a topic, each once and in order, even if the leader or the session changes. */
export class TopicReader implements Following<unknown>, Follower {
  /** The number of the last message received from the service. */
  number: number | undefined;
  #items: Item[] = [];
  #lastRead: number | undefined;
  readonly #options: FollowOptions;
  readonly #maxQueued: number;
  /** When the queue has drained to this length, the client requests the messages that did not fit. */
  readonly #lowMark: number;
  readonly #followed: Followed;
  #wake: () => void = () => {};
  #end: { readonly reason: unknown } | undefined;

  /** @throws AeronError CONFIGURATION */
  constructor(options: FollowOptions, followed: Followed) {
    const { after = 0, maxQueued = 1024 } = options;
    if (!Number.isSafeInteger(after) || after < 0) {
      throw invalid('after', after, 'the number of the last message that you have, or 0 for the whole history');
    }
    if (!(maxQueued >= 0)) {
      throw invalid('maxQueued', maxQueued, 'the maximum number of buffered messages, such as 1024');
    }
    this.#options = options;
    // The queue must hold at least one message.
    this.#maxQueued = Math.max(1, maxQueued);
    this.#lowMark = Math.floor(this.#maxQueued / 2);
    this.#followed = followed;
    this.number = options.after;
    this.#lastRead = options.after;
  }

  get lastNumber(): number | undefined {
    return this.#lastRead;
  }

  hasRoom(): boolean {
    return this.#items.length <= this.#lowMark;
  }

  push(number: number, message: unknown): boolean {
    if (this.#items.length >= this.#maxQueued) {
      return false;
    }
    this.#add({ number, message });
    return true;
  }

  miss(gap: TopicGap): void {
    const last = this.#items.at(-1);
    if (last !== undefined && 'gap' in last) {
      // While the queue is full, each new message pushes another one out of the history.
      this.#items[this.#items.length - 1] = { gap: { ...gap, from: last.gap.from } };
    } else {
      this.#add({ gap });
    }
  }

  start(after: number): void {
    if (this.#options.onStart !== undefined) {
      this.#add({ after });
    }
  }

  /** Ends the iteration after the messages already received; with an error if there is a `reason`. */
  finish(reason: unknown): void {
    this.#end ??= { reason };
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<unknown, void, void> {
    const { signal, onGap, onStart } = this.#options;
    const abort = () => this.#wake();
    signal?.addEventListener('abort', abort);
    try {
      for (;;) {
        signal?.throwIfAborted();
        const item = this.#items.shift();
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
        if (this.#items.length === this.#lowMark) {
          this.#followed.wantMore();
        }
        if ('after' in item) {
          onStart?.(item.after);
          continue;
        }
        if ('gap' in item) {
          // A new follower that asks for the whole history does not miss messages that were dropped before it came.
          const isBeginning = this.#options.after === 0 && this.#lastRead === 0;
          if (onGap === undefined && !isBeginning) {
            throw gapError(item.gap);
          }
          onGap?.(item.gap);
          continue;
        }
        this.#lastRead = item.number;
        yield item.message;
      }
    } finally {
      signal?.removeEventListener('abort', abort);
      this.#followed.end(this);
    }
  }

  #add(item: Item): void {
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
