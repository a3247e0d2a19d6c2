import { type AtomicCounter, WorkHint } from '../../agrona/internal.ts';
import { ChannelParameters, SystemCounterDescriptor } from '../../protocol/internal.ts';
import type { PublicationParams } from '../channel/publication-params.ts';
import type { DriverContext } from '../driver-context.ts';
import { limitBySpace } from '../logs/log-space.ts';
import type { RawLog } from '../logs/raw-log.ts';
import { PublicationLog } from './publication-log.ts';
import type { ReadablePosition, Stream, StreamCheck, StreamState, Subscriber, SubscriberNotices } from './stream.ts';
import { Subscribers } from './subscribers.ts';

/** Parameters for creating an IPC publication. It takes ownership of both counters. */
export interface IpcPublicationOptions {
  readonly context: DriverContext;
  readonly registrationId: number;
  readonly channel: string;
  readonly streamId: number;
  readonly isExclusive: boolean;
  readonly params: PublicationParams;
  readonly rawLog: RawLog;
  readonly publisherPosition: AtomicCounter;
  readonly publisherLimit: AtomicCounter;
}

/**
 * A stream between clients of one driver. Publishers write to a log, and subscribers read from it. The conductor sets
 * the publishers' limit to one window beyond the slowest subscriber, and cleans the consumed part of the log.
 *
 *     cleaned ... consumed ... | slowest subscriber      | fastest      | publishers      | limit
 *     ------------------------>+------------------------>+------------->+---------------->|
 *                              |<------------- window: half a term by default ----------->|
 *
 * Upstream: `io.aeron.driver.IpcPublication`.
 */
export class IpcPublication implements Stream {
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly channel: string;
  readonly sourceIdentity = ChannelParameters.IPC_CHANNEL;
  readonly isExclusive: boolean;
  readonly params: PublicationParams;
  readonly rawLog: RawLog;
  readonly hint: WorkHint = new WorkHint();
  private readonly context: DriverContext;
  private readonly log: PublicationLog;
  private readonly subscribers: Subscribers;
  private readonly windowLength: number;
  private currentState: StreamState = 'ACTIVE';
  private refCount = 0;
  /** The position of the fastest subscriber so far. */
  private consumerPosition: number;
  /**
   * The limit is only raised when the new one is at least this, so that publishers do not see it change with every
   * message.
   */
  private tripLimit = 0;
  /** Whether the subscribers have set the limit, rather than a lack of space or of subscribers. */
  private isLimitedByWindow: boolean = false;
  private coolDownEndNs: number | undefined;

  constructor(options: IpcPublicationOptions) {
    const { context, params, rawLog, publisherLimit } = options;
    this.context = context;
    this.registrationId = options.registrationId;
    this.sessionId = params.sessionId;
    this.streamId = options.streamId;
    this.channel = options.channel;
    this.isExclusive = options.isExclusive;
    this.params = params;
    this.rawLog = rawLog;
    this.windowLength = params.publicationWindowLength;
    this.consumerPosition = publisherLimit.get();
    this.subscribers = new Subscribers(params);
    context.platform.workHints?.set(rawLog.fileName, this.hint);
    this.log = new PublicationLog({
      context,
      rawLog,
      initialTermId: params.initialTermId,
      position: this.consumerPosition,
      publisherPosition: options.publisherPosition,
      publisherLimit,
      nowNs: context.cachedNanoClock.nanoTime(),
    });
  }

  get state(): StreamState {
    return this.currentState;
  }

  get publisherLimitId(): number {
    return this.log.publisherLimit.id;
  }

  /** Whether the limit stays as it is until the next hint, even if the subscribers read everything. */
  get isLimitSettled(): boolean {
    return (
      this.currentState !== 'ACTIVE' ||
      (this.hint.publisherCount === this.refCount &&
        this.isLimitedByWindow &&
        this.log.producerPosition() + this.windowLength < this.tripLimit)
    );
  }

  get isAcceptingSubscribers(): boolean {
    if (this.coolDownEndNs !== undefined) {
      return false;
    }
    const { currentState } = this;
    return currentState === 'ACTIVE' || (currentState === 'DRAINING' && !this.isDrained(this.log.producerPosition()));
  }

  /** Returns the position of the slowest subscriber, or that of the last one when there is none left. */
  joinPosition(): number {
    this.subscribers.readPositions();
    return Math.min(this.consumerPosition, this.subscribers.minPosition);
  }

  addSubscriber(subscriber: Subscriber, position: ReadablePosition, nowNs: number): void {
    this.hint.give();
    this.subscribers.add(subscriber, position, nowNs);
    this.log.setConnected(true);
  }

  removeSubscriber(subscriber: Subscriber, position: ReadablePosition): void {
    this.hint.give();
    this.readConsumerPosition();
    this.subscribers.remove(subscriber, position);
    if (this.subscribers.isEmpty) {
      this.log.setConnected(false);
    }
  }

  /** Adds a publisher. */
  incRef(): void {
    this.hint.give();
    this.refCount++;
  }

  /** Removes a publisher. The stream ends with the last one. */
  decRef(): void {
    this.hint.give();
    this.hint.publisherCount--;
    if (--this.refCount === 0) {
      this.log.end();
      if (!this.log.isRevoked) {
        this.currentState = 'DRAINING';
      }
    }
  }

  /** Revokes the stream, which ends it immediately, even if subscribers have not read all data. */
  revoke(): void {
    this.log.revoke();
  }

  /**
   * Drops all subscribers, because one of them has rejected the stream, and accepts none for the image liveness
   * timeout.
   */
  startCoolDown(nowNs: number): void {
    this.hint.give();
    this.log.setConnected(false);
    this.subscribers.close();
    this.coolDownEndNs = nowNs + this.context.imageLivenessTimeoutNs;
  }

  /** Returns true once, when the cool-down is over and subscribers can join again, unless the stream has ended. */
  endCoolDown(nowNs: number): boolean {
    const hasEnded = this.currentState !== 'ACTIVE' || this.log.isRevoked;
    const isOver = !hasEnded && this.coolDownEndNs !== undefined && this.coolDownEndNs < nowNs;
    if (isOver) {
      this.coolDownEndNs = undefined;
    }
    return isOver;
  }

  /** Updates the publishers' limit; called in each duty cycle of the conductor. Returns 1 when it has changed. */
  updatePublisherLimit(): number {
    if (this.currentState !== 'ACTIVE') {
      return 0;
    }
    const producerPosition = this.log.updatePublisherPosition();
    this.isLimitedByWindow = false;
    if (!this.subscribers.isEmpty) {
      return this.followSubscribers(producerPosition);
    }
    const { consumerPosition } = this;
    const { publisherLimit } = this.log;
    if (publisherLimit.get() <= consumerPosition) {
      return 0;
    }
    this.tripLimit = consumerPosition;
    publisherLimit.setRelease(consumerPosition);
    this.log.cleanTo(consumerPosition);
    return 1;
  }

  check(nowNs: number, notices: SubscriberNotices): StreamCheck {
    switch (this.currentState) {
      case 'ACTIVE':
        return this.checkActive(nowNs, notices);
      case 'DRAINING':
        this.checkUntethered(nowNs, notices);
        return this.checkDraining();
      case 'LINGER':
        return this.refCount === 0 ? 'gone' : 'keep';
    }
  }

  close(): void {
    this.context.platform.workHints?.delete(this.rawLog.fileName);
    this.log.close();
    this.subscribers.close();
  }

  private followSubscribers(producerPosition: number): number {
    const { subscribers, log } = this;
    this.readConsumerPosition();
    const { minPosition } = subscribers;

    const windowLimit = minPosition + this.windowLength;
    const newLimit = limitBySpace(this.rawLog, producerPosition, windowLimit);
    this.isLimitedByWindow = newLimit === windowLimit;
    const tripLimit = newLimit < windowLimit ? log.publisherLimit.get() + 1 : this.tripLimit;
    if (newLimit < tripLimit) {
      return 0;
    }
    log.cleanTo(minPosition);
    log.publisherLimit.setRelease(newLimit);
    this.tripLimit = newLimit + (this.windowLength >> 3);
    return 1;
  }

  private readConsumerPosition(): void {
    this.subscribers.readPositions();
    this.consumerPosition = Math.max(this.consumerPosition, this.subscribers.maxPosition);
  }

  private checkActive(nowNs: number, notices: SubscriberNotices): StreamCheck {
    const { log, subscribers, consumerPosition } = this;
    if (log.isRevoked) {
      log.end();
      log.setConnected(false);
      this.context.systemCounters.get(SystemCounterDescriptor.PUBLICATIONS_REVOKED).incrementRelease();
      return this.linger();
    }
    this.checkUntethered(nowNs, notices);
    log.setConnected(!subscribers.isEmpty);
    const producerPosition = log.updatePublisherPosition();
    if (!this.isExclusive) {
      log.checkForBlockedPublisher(producerPosition, consumerPosition, nowNs);
    }
    return 'keep';
  }

  private checkUntethered(nowNs: number, notices: SubscriberNotices): void {
    const { consumerPosition, windowLength } = this;
    this.subscribers.checkUntethered(nowNs, consumerPosition - windowLength + (windowLength >> 2), this, notices);
  }

  private checkDraining(): StreamCheck {
    if (this.isDrained(this.log.updatePublisherPosition())) {
      return this.linger();
    }
    // An unblocked range may end within a message. The next part of it is unblocked when subscribers have reached it.
    this.readConsumerPosition();
    this.log.unblock(this.consumerPosition, { isAbandoned: true });
    return 'keep';
  }

  private linger(): StreamCheck {
    this.currentState = 'LINGER';
    return 'linger';
  }

  private isDrained(producerPosition: number): boolean {
    return this.subscribers.haveConsumed(producerPosition);
  }
}
