import { AeronError } from '../../platform/mod.ts';
import {
  type CallError,
  checkCallOptions,
  type Following,
  type FollowOptions,
  parseCursor,
  type Rejection,
  resetError,
  type TopicGap,
  type TopicReset,
  type WatchOptions,
} from '../definition/mod.ts';
import type { GatewayFrame, Subscribe } from '../wire/mod.ts';
import { errorOf, toJson } from '../wire/mod.ts';
import { Backoff, canResume } from './retries.ts';

/** The connection that carries the subscriptions of a client. */
export interface Carrier {
  /** Starts or continues a subscription whose reader has taken all of its frames. */
  pull(subscription: Subscription): void;
  stop(subscription: Subscription): void;
}

let lastId = 0;

/** Returns an id for a call or a subscription. */
export function nextId(): number {
  return ++lastId;
}

/** A topic or a watch in a client. It outlives connections. */
export class Subscription {
  readonly id = nextId();
  readonly type: Subscribe['type'];
  readonly name: string;
  /** The cursor of the last frame received. */
  after: number | string | undefined;
  /** The length of the JSON in the queue. */
  length = 0;
  /** Whether a gateway has ever served it. */
  hasStarted = false;
  readonly #input: string;
  readonly #carrier: Carrier;
  readonly #signal: AbortSignal | undefined;
  #queue: Array<readonly [frame: GatewayFrame, length: number]> = [];
  #end: { readonly error: unknown } | undefined;
  readonly #backoff = new Backoff();
  /** Set while it waits after a temporary error. */
  #retry: ReturnType<typeof setTimeout> | undefined;
  /** Set while the reader waits. */
  #wake: (() => void) | undefined;
  readonly #abort = () => this.end();

  constructor(carrier: Carrier, { type, name, input, after }: Omit<Subscribe, 'id'>, signal: AbortSignal | undefined) {
    this.type = type;
    this.name = name;
    this.after = after;
    this.#input = toJson(input);
    this.#carrier = carrier;
    this.#signal = signal;
    signal?.addEventListener('abort', this.#abort);
  }

  /** The frame that opens the subscription, or resumes it. */
  get request(): string {
    const { type, id, name, after } = this;
    return withInput({ type, id, name, after }, this.#input);
  }

  receive(frame: GatewayFrame, length: number): void {
    if (frame.type === 'error') {
      this.#fail(errorOf(frame.value));
    } else if (this.#end === undefined) {
      this.hasStarted = true;
      this.#backoff.reset();
      this.after = frame.cursor ?? this.after;
      this.length += length;
      this.#queue.push([frame, length]);
      this.#wake?.();
    }
  }

  /** Returns the next frame; undefined at the end. */
  async take(): Promise<GatewayFrame | undefined> {
    this.#signal?.throwIfAborted();
    if (this.#queue.length === 0 && this.#end === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        this.#pull();
      });
      this.#wake = undefined;
      this.#signal?.throwIfAborted();
    }
    const [frame, length = 0] = this.#queue.shift() ?? [];
    this.length -= length;
    if (frame === undefined && this.#end?.error !== undefined) {
      throw this.#end.error;
    }
    return frame;
  }

  /** The reader gets the queued frames first. */
  end(error?: unknown): void {
    this.#end ??= { error };
    clearTimeout(this.#retry);
    this.#signal?.removeEventListener('abort', this.#abort);
    this.#carrier.stop(this);
    this.#wake?.();
  }

  #pull(): void {
    if (this.#wake !== undefined && this.#retry === undefined) {
      this.#carrier.pull(this);
    }
  }

  #fail(error: Rejection | CallError): void {
    // A topic without a cursor would skip the messages that are published during the pause.
    if ((this.type === 'follow' && this.after === undefined) || !canResume(error, this.hasStarted)) {
      this.end(error);
      return;
    }
    this.#carrier.stop(this);
    this.#retry = setTimeout(() => {
      this.#retry = undefined;
      this.#pull();
    }, this.#backoff.nextMs());
  }
}

/** Adds an input that is already JSON to a frame. */
export function withInput(frame: object, input: string): string {
  return `${JSON.stringify(frame).slice(0, -1)},"input":${input}}`;
}

/** @param subscribe called when the iteration starts */
export function following(subscribe: () => Subscription, options: FollowOptions): Following<unknown> {
  const { after, onGap, onReset, onStart } = options;
  const reader = {
    lastNumber: parseCursor(after ?? '')?.number,
    cursor: after?.toString(),
    async *[Symbol.asyncIterator]() {
      const subscription = subscribe();
      try {
        for (let frame = await subscription.take(); frame !== undefined; frame = await subscription.take()) {
          const { type, cursor, value } = frame;
          const number = Number.parseInt(cursor!, 10);
          checkExpected(type, value, options, reader.lastNumber);
          reader.cursor = cursor ?? reader.cursor;
          if (type === 'message') {
            reader.lastNumber = number;
            yield value;
          } else if (type === 'start') {
            onStart?.(number);
          } else if (type === 'gap') {
            onGap?.(value as TopicGap);
          } else if (type === 'reset') {
            reader.lastNumber = number;
            onReset!(value as TopicReset);
          }
        }
      } finally {
        subscription.end();
      }
    },
  };
  return reader;
}

export function watching(
  carrier: Carrier,
  name: string,
  input: unknown,
  options?: WatchOptions,
): AsyncIterableIterator<unknown> {
  checkCallOptions(name, input, options);
  const subscription = new Subscription(carrier, { type: 'watch', name, input }, options?.signal);
  async function* changes() {
    let last: string | undefined;
    for (let frame = await subscription.take(); frame !== undefined; frame = await subscription.take()) {
      // Each new connection starts with the current value.
      const text = toJson(frame.value);
      if (text !== last) {
        last = text;
        yield frame.value;
      }
    }
  }
  const values = changes();
  return {
    next: () => values.next(),
    return() {
      // The generator alone would wait for a pending `next`.
      subscription.end();
      return values.return();
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}

/** @throws AeronError TOPIC_GAP, TOPIC_RESET if the program has no callback for such an event */
function checkExpected(
  event: string,
  value: unknown,
  { after, onGap, onReset }: FollowOptions,
  lastNumber: number | undefined,
): void {
  if (event === 'reset' && onReset === undefined) {
    throw resetError(value as TopicReset);
  }
  // A reader that asks for the whole history does not miss what was dropped before it came.
  if (event === 'gap' && onGap === undefined && (Number(after) !== 0 || lastNumber !== 0)) {
    const { from, to, topic } = value as TopicGap;
    throw new AeronError(
      'TOPIC_GAP',
      `messages ${from} to ${to} of topic '${topic}' are no longer in the history of the service. Query the state and follow ` +
        'again, or set onGap to continue',
    );
  }
}
