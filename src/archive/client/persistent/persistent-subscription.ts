import { AeronError } from '../../../agrona/internal.ts';
import {
  ControlledFragmentAction,
  type ControlledFragmentHandler,
  type FragmentHandler,
  type Image,
  ImageControlledFragmentAssembler,
  type Message,
  type MessagesOptions,
  Wait,
} from '../../../client/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../../../protocol/internal.ts';
import { type AeronArchiveContext, runInvokers } from '../context.ts';
import { CatchUp } from './catch-up.ts';
import { PersistentCounters, type PersistentSubscriptionState, STATE_CODES } from './counters.ts';
import { DeliveredTail } from './delivered-tail.ts';
import type { LiveStream } from './live-stream.ts';
import { checkOptions, FROM_LIVE, FROM_START, type PersistentSubscriptionOptions } from './options.ts';

const { UNFRAGMENTED } = FrameDescriptor;
const FLAGS_BEFORE_PAYLOAD = DataHeaderFlyweight.HEADER_LENGTH - HeaderFlyweight.FLAGS_FIELD_OFFSET;

/**
 * Delivers every message of a recorded stream once and in order. It replays the recording, joins the live stream when
 * it has caught up, and returns to the recording whenever it loses the live stream.
 *
 *     using subscription = PersistentSubscription.create({ aeron, recordingId, ... });
 *     for await (const message of subscription) { ... }
 *
 * It makes progress only while it is polled or iterated. Upstream: `io.aeron.archive.client.PersistentSubscription`.
 */
export class PersistentSubscription {
  /** The `startPosition` for the oldest message that the recording still has. */
  static readonly FROM_START = FROM_START;
  /** The `startPosition` for whatever the live stream sends next. */
  static readonly FROM_LIVE = FROM_LIVE;

  readonly #options: PersistentSubscriptionOptions;
  readonly #context: AeronArchiveContext;
  readonly #counters: PersistentCounters;
  /** Reported between steps, so that a listener can close the subscription. */
  readonly #errors: Error[] = [];
  readonly #warnedKinds = new Set<string>();
  #catchUp: CatchUp | undefined;
  #live: LiveStream | undefined;
  #failureReason: Error | undefined;
  #isClosed = false;
  #isStepping = false;

  private readonly tail = new DeliveredTail();
  private handler: FragmentHandler = () => {};
  #controlledHandler: ControlledFragmentHandler | undefined;
  /** Shared by all images and both kinds of poll, because a switch can fall in the middle of a message. */
  readonly #assembler = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
    if (this.#controlledHandler !== undefined) {
      return this.#controlledHandler(buffer, offset, length, header);
    }
    this.handler(buffer, offset, length, header);
    return ControlledFragmentAction.CONTINUE;
  });
  readonly #onControlledFragment = this.tail.adding(this.#assembler.onFragment);
  readonly #onFragment: FragmentHandler = (buffer, offset, length, header) => {
    this.tail.add(buffer, offset, length);
    if ((buffer.u8[offset - FLAGS_BEFORE_PAYLOAD]! & UNFRAGMENTED) === UNFRAGMENTED) {
      this.handler(buffer, offset, length, header);
    } else {
      this.#assembler.onFragment(buffer, offset, length, header);
    }
  };

  private constructor(options: PersistentSubscriptionOptions) {
    this.#options = options;
    this.#context = checkOptions(options);
    this.#counters = new PersistentCounters(options);
    this.#startCatchUp();
  }

  /** Returns at once; the first polls connect to the archive. @throws AeronError CONFIGURATION, INVALID_CHANNEL */
  static create(options: PersistentSubscriptionOptions): PersistentSubscription {
    return new PersistentSubscription({ ...options });
  }

  get state(): PersistentSubscriptionState {
    return this.#isClosed ? 'CLOSED' : this.#openState;
  }

  get isLive(): boolean {
    return this.#live !== undefined;
  }

  get isReplaying(): boolean {
    return this.#catchUp?.image !== undefined;
  }

  /** Whether it has stopped for good, because of `failureReason`. It must still be closed. */
  get hasFailed(): boolean {
    return this.#failureReason !== undefined;
  }

  get failureReason(): Error | undefined {
    return this.#failureReason;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /**
   * Passes whole messages to the handler, and returns the number of fragments read. It never blocks, and runs the
   * client's conductor if that has an invoker.
   *
   * @throws `failureReason`, unless the listener has `onError`
   */
  poll(handler: FragmentHandler, fragmentLimit: number): number {
    const image = this.#currentImage();
    this.handler = handler;
    this.#controlledHandler = undefined;
    return image === undefined ? 0 : image.poll(this.#onFragment, fragmentLimit);
  }

  /** Like `poll`. A message that the handler aborts is delivered again, even across a switch. */
  controlledPoll(handler: ControlledFragmentHandler, fragmentLimit: number): number {
    const image = this.#currentImage();
    this.#controlledHandler = handler;
    return image === undefined ? 0 : image.controlledPoll(this.#onControlledFragment, fragmentLimit);
  }

  /**
   * Iterates over copies of the messages until the subscription is closed. Leaving the loop keeps it open, and the next
   * loop continues with the next message.
   *
   * @throws `failureReason`; the reason of the signal
   */
  async *messages({ signal }: MessagesOptions = {}): AsyncGenerator<Message, void, void> {
    let message: Message | undefined;
    const copy: FragmentHandler = (buffer, offset, length, { sessionId, streamId, position, reservedValue }) => {
      message = { data: buffer.copyBytes(offset, length), sessionId, streamId, position, reservedValue };
    };
    const wait = new Wait(this.#context.platform, signal);
    while (!this.#isClosed) {
      signal?.throwIfAborted();
      const fragments = this.poll(copy, 1);
      if (this.#failureReason !== undefined) {
        throw this.#failureReason;
      }
      if (message !== undefined) {
        yield message;
        message = undefined;
      }
      await (fragments > 0 ? wait.afterProgress() : wait.next(this.#live?.subscription.doorbell));
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<Message, void, void> {
    return this.messages();
  }

  /** Stops the replay and releases the subscriptions, the archive session and the counters. */
  close(): void {
    if (this.#isClosed) {
      return;
    }
    this.#isClosed = true;
    if (!this.#isStepping) {
      this.#release();
    }
    for (const counter of this.#counters.all) {
      counter.close();
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  get #openState(): keyof typeof STATE_CODES {
    return this.#catchUp?.state ?? (this.isLive ? 'LIVE' : 'FAILED');
  }

  #currentImage(): Image | undefined {
    runInvokers(this.#context);
    const live = this.#live;
    if (live?.image?.isClosed === false) {
      live.drainOthers();
    } else if (!this.#isClosed) {
      this.#advance();
    }
    const image = this.#live?.image ?? this.#catchUp?.image;
    if (image !== undefined) {
      this.tail.beforePoll(image);
    }
    return image;
  }

  #advance(): void {
    const { listener } = this.#options;
    const { state, liveJoined, liveLeft } = this.#counters;
    const wasLive = this.isLive;
    if (!this.hasFailed) {
      this.#step();
    }
    state.set(STATE_CODES[this.#openState]);
    if (wasLive) {
      liveLeft.set(liveLeft.value + 1);
      listener?.onLiveLeft?.();
    } else if (this.isLive) {
      liveJoined.set(liveJoined.value + 1);
      listener?.onLiveJoined?.();
    }
    while (this.#errors.length > 0) {
      const error = this.#errors.shift()!;
      if (listener?.onError !== undefined) {
        listener.onError(error);
      } else if (error !== this.#failureReason) {
        this.#warn(error);
      }
    }
    if (this.hasFailed && listener?.onError === undefined) {
      throw this.#failureReason;
    }
  }

  #step(): void {
    // Connecting runs the client's conductor, whose handlers may call `close`.
    this.#isStepping = true;
    try {
      if (this.#context.aeron.isClosed) {
        throw new AeronError('CLOSED', 'the Aeron client of the persistent subscription is closed');
      }
      if (this.#catchUp === undefined) {
        this.#startCatchUp();
      } else {
        this.#continueCatchUp(this.#catchUp);
      }
    } catch (error) {
      this.#failureReason = this.#report(error);
    }
    this.#isStepping = false;
    if (this.#isClosed || this.hasFailed) {
      this.#release();
    }
  }

  #startCatchUp(): void {
    const lostImage = this.#live?.image;
    this.#release();
    this.#catchUp = new CatchUp(this.#options, this.#context, this.tail, (error) => this.#report(error), lostImage);
  }

  #continueCatchUp(catchUp: CatchUp): void {
    for (const counter of this.#counters.all) {
      counter.resolve();
    }
    this.#live = catchUp.step();
    this.#counters.joinDifference.set(catchUp.joinDifference);
    if (this.#live !== undefined) {
      this.#catchUp = undefined;
      catchUp.close();
    }
  }

  #report(thrown: unknown): Error {
    const error = thrown instanceof Error ? thrown : new Error(String(thrown));
    this.#errors.push(error);
    return error;
  }

  #warn(error: Error): void {
    const { errorHandler, platform } = this.#context;
    const kind = error instanceof AeronError ? error.code : error.name;
    if (errorHandler !== undefined) {
      errorHandler(error);
    } else if (!this.#warnedKinds.has(kind)) {
      this.#warnedKinds.add(kind);
      platform.environment.warn(
        `a persistent subscription keeps trying after an error (see listener.onError): ${error.message}`,
      );
    }
  }

  #release(): void {
    this.#catchUp?.close();
    this.#catchUp = undefined;
    this.#live?.subscription.close();
    this.#live = undefined;
  }
}
