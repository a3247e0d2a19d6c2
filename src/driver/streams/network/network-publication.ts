import type { AtomicCounter, WorkHint } from '../../../agrona/internal.ts';
import { ChannelParameters, SystemCounterDescriptor } from '../../../protocol/internal.ts';
import type { PublicationParams } from '../../channel/publication-params.ts';
import type { DriverContext } from '../../driver-context.ts';
import { limitBySpace } from '../../logs/log-space.ts';
import type { RawLog } from '../../logs/raw-log.ts';
import type { SendChannelEndpoint } from '../../media/send-channel-endpoint.ts';
import { PublicationLog } from '../publication-log.ts';
import type { ReadablePosition, Stream, StreamCheck, StreamState, Subscriber, SubscriberNotices } from '../stream.ts';
import { Subscribers } from '../subscribers.ts';
import { StreamSender, type StreamSenderOptions } from './stream-sender.ts';

/** While publishers give hints, their limit moves in steps of up to this length, instead of with each message. */
const MAX_TRIP_GAIN = 16 * 1024;

/** Parameters for creating a network publication. It takes ownership of the counters and the flow control. */
export interface NetworkPublicationOptions extends Omit<StreamSenderOptions, 'spies' | 'isDrained'> {
  readonly isExclusive: boolean;
  readonly publisherPosition: AtomicCounter;
  readonly publisherLimit: AtomicCounter;
}

/**
 * A publication over UDP, as the conductor manages it. Publishers write to the log, which `streamSender` sends. The
 * conductor limits the publishers, so that they do not overwrite data that may have to be retransmitted, or that a spy
 * has not read.
 *
 *     ... cleaned | can be resent      | slowest of sender and spies ... | publishers ... | limit
 *                   one term            window: half a term by default ------------------>|
 *
 * Upstream: `io.aeron.driver.NetworkPublication`.
 */
export class NetworkPublication implements Stream {
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly sourceIdentity = ChannelParameters.IPC_CHANNEL;
  readonly isExclusive: boolean;
  readonly params: PublicationParams;
  readonly rawLog: RawLog;
  readonly channelEndpoint: SendChannelEndpoint;
  readonly streamSender: StreamSender;
  readonly hint: WorkHint;
  private readonly context: DriverContext;
  private readonly log: PublicationLog;
  private readonly spies: Subscribers;
  private currentState: StreamState = 'ACTIVE';
  private refCount = 0;
  private lingerStartNs = 0;
  /** Whether the last update left the limit as it was. */
  private isLimitSettled: boolean = false;

  constructor(options: NetworkPublicationOptions) {
    const { context, params, rawLog } = options;
    this.context = context;
    this.registrationId = options.registrationId;
    this.sessionId = params.sessionId;
    this.streamId = options.streamId;
    this.isExclusive = options.isExclusive;
    this.params = params;
    this.rawLog = rawLog;
    this.channelEndpoint = options.channelEndpoint;
    this.spies = new Subscribers(params);
    this.streamSender = new StreamSender({ ...options, spies: this.spies, isDrained: () => this.isDrained() });
    this.hint = this.streamSender.hint;
    context.platform.workHints?.set(rawLog.fileName, this.hint);
    this.log = new PublicationLog({
      context,
      rawLog,
      initialTermId: params.initialTermId,
      position: this.streamSender.position,
      publisherPosition: options.publisherPosition,
      publisherLimit: options.publisherLimit,
      nowNs: context.cachedNanoClock.nanoTime(),
    });
  }

  get channel(): string {
    return this.channelEndpoint.originalUriString;
  }

  get state(): StreamState {
    return this.currentState;
  }

  get publisherLimitId(): number {
    return this.log.publisherLimit.id;
  }

  get hasSpies(): boolean {
    return !this.spies.isEmpty;
  }

  /** Whether the publishers are gone, and some receivers have not been notified yet, or are missing data. */
  get isEnding(): boolean {
    return this.refCount === 0 && this.streamSender.hasReceivers;
  }

  /** The time until which `updatePublisherLimit` has nothing to do without a hint. */
  get idleUntilNs(): number {
    return this.isLimitSettled ? this.streamSender.idleUntilNs : Number.NEGATIVE_INFINITY;
  }

  get isAcceptingSubscribers(): boolean {
    const { currentState } = this;
    return (
      currentState === 'ACTIVE' ||
      (currentState === 'DRAINING' && this.hasSpies && this.log.producerPosition() > this.streamSender.position)
    );
  }

  /** Returns the position up to which the stream was sent. */
  joinPosition(): number {
    return this.streamSender.position;
  }

  addSubscriber(subscriber: Subscriber, position: ReadablePosition, nowNs: number): void {
    this.hint.give();
    this.spies.add(subscriber, position, nowNs);
    this.updateConnected();
  }

  removeSubscriber(subscriber: Subscriber, position: ReadablePosition): void {
    this.hint.give();
    this.spies.remove(subscriber, position);
    this.updateConnected();
  }

  /** Adds a publisher. */
  incRef(): void {
    this.hint.give();
    this.refCount++;
  }

  /** Removes a publisher. The stream ends with the last one. */
  decRef(): void {
    this.hint.give();
    // If this one gave no hints, the count is too low from now on, and the stream is polled.
    this.hint.publisherCount--;
    if (--this.refCount === 0) {
      const endPosition = this.log.end();
      if (!this.log.isRevoked) {
        this.streamSender.endPosition = endPosition;
        this.currentState = 'DRAINING';
      }
    }
  }

  /** Revokes the stream, which ends it immediately, even if some data was not sent yet. */
  revoke(): void {
    this.log.revoke();
  }

  /** Updates the publishers' limit; called in each duty cycle of the conductor. Returns 1 when that may matter to one. */
  updatePublisherLimit(): number {
    if (this.currentState !== 'ACTIVE') {
      return 0;
    }
    const { log } = this;
    const { position: senderPosition } = this.streamSender;
    const producerPosition = log.updatePublisherPosition();
    if (this.updateConnected()) {
      return this.followConsumers(producerPosition, senderPosition);
    }
    this.streamSender.tripPosition = 0;
    if (log.publisherLimit.get() <= senderPosition) {
      return 0;
    }
    log.publisherLimit.setRelease(senderPosition);
    log.cleanTo(senderPosition - this.rawLog.termLength);
    return 1;
  }

  check(nowNs: number, notices: SubscriberNotices): StreamCheck {
    switch (this.currentState) {
      case 'ACTIVE':
        return this.checkActive(nowNs, notices);
      case 'DRAINING':
        this.checkUntethered(nowNs, notices);
        return this.checkDraining(nowNs);
      case 'LINGER':
        return this.refCount === 0 && this.hasLingered(nowNs) ? 'gone' : 'keep';
    }
  }

  close(): void {
    this.context.platform.workHints?.delete(this.rawLog.fileName);
    this.log.close();
    this.streamSender.close();
    this.spies.close();
  }

  private isDrained(): boolean {
    return this.hint.publisherCount === this.refCount && this.log.producerPosition() === this.streamSender.position;
  }

  /** Updates whether the stream is connected, for publishers, and returns that. An ended stream stays disconnected. */
  private updateConnected(): boolean {
    const isConnected =
      this.currentState === 'ACTIVE' &&
      ((this.params.spiesSimulateConnection && !this.spies.isEmpty) || this.streamSender.isConnected);
    this.log.setConnected(isConnected);
    return isConnected;
  }

  private followConsumers(producerPosition: number, senderPosition: number): number {
    const { log, spies } = this;
    spies.readPositions();
    const minPosition = Math.min(senderPosition, spies.minPosition);
    const newLimit = limitBySpace(this.rawLog, producerPosition, minPosition + this.params.publicationWindowLength);
    const limit = log.publisherLimit.get();
    const { publicationWindowLength: windowLength } = this.params;
    const gain = newLimit === minPosition + windowLength ? Math.min(windowLength >> 3, MAX_TRIP_GAIN) : 0;
    this.streamSender.tripPosition = minPosition + gain;
    this.isLimitSettled = newLimit === limit && limit > producerPosition && senderPosition <= minPosition + gain;
    if (newLimit <= limit) {
      return 0;
    }
    log.cleanTo(minPosition - this.rawLog.termLength);
    if (!log.isCleanUpTo(newLimit)) {
      return 1;
    }
    log.publisherLimit.setRelease(newLimit);
    this.isLimitSettled = newLimit > producerPosition && senderPosition < minPosition + gain;
    // While half of the window is free, nobody waits for the limit. To count it as work would cost a duty cycle for each message.
    return limit - producerPosition > this.params.publicationWindowLength >> 1 ? 0 : 1;
  }

  private checkActive(nowNs: number, notices: SubscriberNotices): StreamCheck {
    const { log, streamSender } = this;
    if (log.isRevoked) {
      log.end();
      log.setConnected(false);
      streamSender.endPosition = 0;
      this.context.systemCounters.get(SystemCounterDescriptor.PUBLICATIONS_REVOKED).increment();
      return this.linger(nowNs);
    }
    this.checkUntethered(nowNs, notices);
    const producerPosition = log.updatePublisherPosition();
    if (!this.isExclusive) {
      log.checkForBlockedPublisher(producerPosition, streamSender.position, nowNs);
    }
    return 'keep';
  }

  private checkUntethered(nowNs: number, notices: SubscriberNotices): void {
    const { publicationWindowLength: windowLength } = this.params;
    const windowLimit = this.streamSender.position - windowLength + (windowLength >> 2);
    this.spies.checkUntethered(nowNs, windowLimit, this, notices);
  }

  private checkDraining(nowNs: number): StreamCheck {
    const { log, streamSender } = this;
    const producerPosition = log.updatePublisherPosition();
    if (producerPosition > streamSender.position) {
      if (log.unblock(streamSender.position, { isAbandoned: true }) || streamSender.hasReceivers) {
        return 'keep';
      }
    }
    return this.spies.haveConsumed(producerPosition) ? this.linger(nowNs) : 'keep';
  }

  private linger(nowNs: number): StreamCheck {
    this.lingerStartNs = nowNs;
    this.currentState = 'LINGER';
    return 'linger';
  }

  private hasLingered(nowNs: number): boolean {
    return this.streamSender.hasReceivedEndOfStream || this.lingerStartNs + this.params.lingerTimeoutNs < nowNs;
  }
}
