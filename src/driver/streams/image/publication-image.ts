import { AeronEvent, type AtomicBuffer, type AtomicCounter, WorkHint } from '../../../agrona/internal.ts';
import type { SocketAddress } from '../../../platform/mod.ts';
import {
  DataHeaderFlyweight,
  FrameDescriptor,
  LogBufferDescriptor,
  RttMeasurementFlyweight,
  SetupFlyweight,
  SystemCounterDescriptor,
} from '../../../protocol/internal.ts';
import { AdaptiveCongestionControl } from '../../congestion-control/adaptive-congestion-control.ts';
import {
  type CongestionControl,
  outcomeForcesStatusMessage,
  outcomeWindowLength,
} from '../../congestion-control/congestion-control.ts';
import { StaticWindowCongestionControl } from '../../congestion-control/static-window-congestion-control.ts';
import type { DriverContext } from '../../driver-context.ts';
import type { RawLog } from '../../logs/raw-log.ts';
import type { ReceiveChannelEndpoint } from '../../media/receive-channel-endpoint.ts';
import type { FeedbackDelayGenerator } from '../feedback-delay.ts';
import type { ReadablePosition, Stream, StreamCheck, StreamState, Subscriber, SubscriberNotices } from '../stream.ts';
import { Subscribers, type UntetheredTimeouts } from '../subscribers.ts';
import { INVALID_PACKET, stampReceiveTime, validateDataPacket } from './data-packet-validation.ts';
import { ImageLog } from './image-log.ts';
import { ImageSources, type ImageSourcesOptions } from './image-sources.ts';
import { LossRecovery } from './loss-recovery.ts';
import { StatusMessages } from './status-messages.ts';

/** The number of status message intervals for which an image notifies the senders that it has ended. */
const SM_EOS_MULTIPLE = 5;

/** Parameters for creating an image. It takes ownership of the counters and the congestion control. */
export interface PublicationImageOptions extends ImageSourcesOptions {
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly initialTermId: number;
  readonly activeTermId: number;
  readonly termOffset: number;
  /** The flags of the setup frame. */
  readonly flags: number;
  /** Whether lost data is requested again. The gaps of an unreliable stream are filled with padding instead. */
  readonly isReliable: boolean;
  readonly untetheredTimeouts: UntetheredTimeouts;
  readonly delayGenerator: FeedbackDelayGenerator;
  readonly hwmPosition: AtomicCounter;
  readonly rebuildPosition: AtomicCounter;
  readonly receiverNaksSent: AtomicCounter;
  readonly sourceIdentity: string;
  readonly peer?: string | undefined;
  readonly congestionControl: CongestionControl;
}

/**
 * The local copy of a remote publication: the receiver rebuilds its log from datagrams, and clients read it.
 *
 *     datagrams --> insertPacket --> ImageLog <-- subscribers
 *                                      |   \
 *     senders <--- StatusMessages <----+    +--> LossRecovery ---> NAKs to the senders
 *
 * The receiver inserts packets and sends feedback. In between, the conductor determines the positions up to which the
 * log is rebuilt and consumed (`trackRebuild`).
 *
 * An image drains when its stream has ended and all data has arrived, when its senders were silent for the liveness
 * timeout, or when its last subscription was removed.
 *
 * Upstream: `io.aeron.driver.PublicationImage`.
 */
export class PublicationImage implements Stream {
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly sourceIdentity: string;
  peer: string | undefined;
  readonly channelEndpoint: ReceiveChannelEndpoint;
  readonly rawLog: RawLog;
  /** Whether the sender has requested the session id of its responses. */
  readonly hasSendResponseSetup: boolean;
  readonly sources: ImageSources;
  readonly hint: WorkHint = new WorkHint();

  private readonly context: DriverContext;
  private readonly log: ImageLog;
  private readonly statusMessages: StatusMessages;
  private readonly lossRecovery: LossRecovery;
  private readonly congestionControl: CongestionControl;
  private readonly adaptive: AdaptiveCongestionControl | undefined;
  private readonly subscribers: Subscribers;
  private readonly termLength: number;
  private readonly maxMessageLength: number;
  /** The offset of the receive timestamp in a data frame, or -1 when the channel has none. */
  private readonly timestampOffset: number;
  private readonly invalidPackets: AtomicCounter;
  private readonly heartbeatsReceived: AtomicCounter;
  private readonly flowControlUnderRuns: AtomicCounter;
  private readonly flowControlOverRuns: AtomicCounter;
  private currentState: StreamState = 'ACTIVE';
  private timeOfLastStateChangeNs: number;
  private isInvalidPacketReported = false;
  /** The position up to which data in order concerns only the subscribers: consuming it causes no status message. */
  private quietLimit: number = -1;

  constructor(options: PublicationImageOptions) {
    const { context, channelEndpoint, rawLog, congestionControl, sessionId, streamId } = options;
    const { udpChannel } = channelEndpoint;
    const { systemCounters } = context;
    this.registrationId = options.registrationId;
    this.sessionId = sessionId;
    this.streamId = streamId;
    this.sourceIdentity = options.sourceIdentity;
    this.peer = options.peer;
    this.channelEndpoint = channelEndpoint;
    this.rawLog = rawLog;
    this.hasSendResponseSetup = (options.flags & SetupFlyweight.SEND_RESPONSE_SETUP_FLAG) !== 0;
    this.context = context;
    this.congestionControl = congestionControl;
    this.adaptive = congestionControl instanceof AdaptiveCongestionControl ? congestionControl : undefined;
    this.subscribers = new Subscribers(options.untetheredTimeouts);
    this.termLength = rawLog.termLength;
    this.maxMessageLength = FrameDescriptor.computeMaxMessageLength(rawLog.termLength);
    this.timestampOffset = udpChannel.isChannelReceiveTimestampEnabled
      ? DataHeaderFlyweight.HEADER_LENGTH + udpChannel.channelReceiveTimestampOffset
      : -1;
    this.invalidPackets = systemCounters.get(SystemCounterDescriptor.INVALID_PACKETS);
    this.heartbeatsReceived = systemCounters.get(SystemCounterDescriptor.HEARTBEATS_RECEIVED);
    this.flowControlUnderRuns = systemCounters.get(SystemCounterDescriptor.FLOW_CONTROL_UNDER_RUNS);
    this.flowControlOverRuns = systemCounters.get(SystemCounterDescriptor.FLOW_CONTROL_OVER_RUNS);

    this.timeOfLastStateChangeNs = context.cachedNanoClock.nanoTime();
    this.sources = new ImageSources(options);

    const position = LogBufferDescriptor.computePosition(
      options.activeTermId,
      options.termOffset,
      LogBufferDescriptor.positionBitsToShift(rawLog.termLength),
      options.initialTermId,
    );
    this.log = new ImageLog({ ...options, position, maxWindowLength: congestionControl.maxWindowLength() });
    context.platform.workHints?.set(rawLog.fileName, this.hint);
    const { connections } = this.sources;
    const feedbackOptions = { context, log: this.log, feedback: channelEndpoint, connections };
    this.statusMessages = new StatusMessages({
      ...feedbackOptions,
      sessionId,
      streamId,
      position,
      windowLength: congestionControl.initialWindowLength(),
    });
    this.lossRecovery = new LossRecovery({
      ...feedbackOptions,
      stream: this,
      adaptive: this.adaptive,
      isReliable: options.isReliable,
      delayGenerator: options.delayGenerator,
      receiverNaksSent: options.receiverNaksSent,
    });
  }

  get channel(): string {
    return this.channelEndpoint.originalUriString;
  }

  get state(): StreamState {
    return this.currentState;
  }

  /** Whether only a packet can change the log or the window. Other congestion controls follow the time. */
  private get isSteady(): boolean {
    return (
      this.log.rebuilt === this.log.hwm &&
      (this.adaptive !== undefined || this.congestionControl instanceof StaticWindowCongestionControl)
    );
  }

  private get hasFixedWindow(): boolean {
    return this.congestionControl instanceof StaticWindowCongestionControl || this.adaptive?.isFixed === true;
  }

  // ---- Called by the conductor ----

  /** Whether the last `trackRebuild` has left nothing to do until the next hint. */
  get isConsumed(): boolean {
    const { log } = this;
    return (
      this.currentState !== 'ACTIVE' ||
      (log.rebuilt === log.hwm && log.hwm <= this.quietLimit) ||
      (this.isSteady && this.subscribers.minPosition === log.hwm && log.spaceEnd > log.hwm + log.maxWindowLength)
    );
  }

  /** Whether there is a gap before the highest received position. */
  get hasGap(): boolean {
    return this.currentState === 'ACTIVE' && this.log.rebuilt < this.log.hwm;
  }

  get isAcceptingSubscribers(): boolean {
    const { currentState } = this;
    return (
      !this.subscribers.isEmpty &&
      (currentState === 'ACTIVE' || (currentState === 'DRAINING' && !this.subscribers.haveConsumed(this.log.rebuilt)))
    );
  }

  /** Returns the position of the slowest subscriber, or the rebuilt position if that is lower. */
  joinPosition(): number {
    this.subscribers.readPositions();
    return Math.min(this.log.rebuilt, this.subscribers.minPosition);
  }

  addSubscriber(subscriber: Subscriber, position: ReadablePosition, nowNs: number): void {
    this.hint.give();
    this.subscribers.add(subscriber, position, nowNs);
  }

  removeSubscriber(subscriber: Subscriber, position: ReadablePosition): void {
    this.subscribers.remove(subscriber, position);
  }

  /**
   * Determines the rebuilt position, the first gap, and whether the subscribers have consumed enough for a status
   * message; called in each duty cycle. Returns 1 when a status message is to be sent.
   */
  trackRebuild(nowNs: number): number {
    const { subscribers, log, lossRecovery, statusMessages } = this;
    if (this.currentState !== 'ACTIVE' || subscribers.isEmpty) {
      return 0;
    }
    subscribers.readPositions();
    log.takeSpace();
    const searchPosition = log.searchPosition(subscribers.maxPosition);
    const rebuiltPosition = lossRecovery.search(searchPosition, nowNs);
    log.proposeRebuilt(rebuiltPosition);

    const { minPosition } = subscribers;
    const outcome = this.congestionControl.onTrackRebuild(
      nowNs,
      minPosition,
      statusMessages.position,
      log.hwm,
      searchPosition,
      rebuiltPosition,
      lossRecovery.lossFound,
    );
    const windowLength = outcomeWindowLength(outcome);
    const isQuiet = this.hasFixedWindow && log.spaceEnd === Number.MAX_SAFE_INTEGER;
    this.quietLimit = isQuiet ? statusMessages.position + (windowLength >> 2) : -1;
    if (
      outcomeForcesStatusMessage(outcome) ||
      minPosition > statusMessages.position + (windowLength >> 2) ||
      windowLength !== statusMessages.windowLength
    ) {
      log.cleanTo(minPosition - this.termLength);
      statusMessages.schedule(minPosition, windowLength);
      if (this.adaptive !== undefined) {
        log.maxWindowLength = this.adaptive.maxWindowLength();
        statusMessages.repeatDelayNs = this.adaptive.statusRepeatDelayNs(nowNs);
      }
      this.hint.give();
      return 1;
    }
    return 0;
  }

  check(nowNs: number, notices: SubscriberNotices): StreamCheck {
    switch (this.currentState) {
      case 'ACTIVE':
        this.checkActive(nowNs, notices);
        return 'keep';
      case 'DRAINING':
        if (!this.log.isRevoked && !this.isDrained(nowNs)) {
          this.subscribers.checkUntethered(nowNs, this.untetheredWindowLimit(), this, notices);
          return 'keep';
        }
        this.transitionTo('LINGER', nowNs);
        return 'linger';
      case 'LINGER':
        return this.subscribers.isEmpty || this.hasLingered(nowNs) ? 'gone' : 'keep';
    }
  }

  close(): void {
    this.context.platform.workHints?.delete(this.rawLog.fileName);
    this.log.close();
    this.lossRecovery.close();
    this.subscribers.close();
    this.congestionControl.close();
  }

  /**
   * For a response channel: sets the session id of the responses, which is sent to the requester; undefined when it is
   * no longer needed.
   */
  setResponseSession(sessionId: number | undefined): void {
    this.hint.give();
    this.statusMessages.responseSessionId = sessionId;
    if (sessionId !== undefined) {
      this.statusMessages.sendSoon();
    }
  }

  // ---- Called by the receiver ----

  /** After `sendFeedback`: the time until which it has nothing to do without a hint. */
  get idleUntilNs(): number {
    return this.isSteady
      ? Math.min(this.statusMessages.deadlineNs, this.sources.aliveUntilNs)
      : Number.NEGATIVE_INFINITY;
  }

  /** Called when the image has lost its last subscription, or its senders are silent. */
  deactivate(): void {
    if (this.currentState === 'ACTIVE') {
      if (!this.sources.isEndOfStream || this.log.rebuilt === this.log.hwm) {
        this.statusMessages.endStream();
      }
      this.transitionTo('DRAINING', this.context.cachedNanoClock.nanoTime());
    }
  }

  /**
   * Inserts a datagram of data, padding or a heartbeat at an 8-aligned `offset`, if it is well-formed and within the
   * window. Returns the number of bytes that were inserted or could be ignored; 0 when the datagram was refused.
   */
  insertPacket(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    transportIndex: number,
    source: SocketAddress,
  ): number {
    const { log, statusMessages, sources } = this;
    if (statusMessages.isRejected) {
      return 0;
    }
    const coveredLength = validateDataPacket(buffer, offset, length, this.termLength);
    if (coveredLength === INVALID_PACKET) {
      this.onInvalidPacket(buffer, offset, length, source);
      return 0;
    }
    const termOffset = DataHeaderFlyweight.termOffset(buffer, offset);
    const position = log.positionOf(DataHeaderFlyweight.termId(buffer, offset), termOffset);
    if (this.isOverrun(position, length, coveredLength)) {
      this.hint.give();
      this.flowControlOverRuns.incrementRelease();
      return length;
    }
    if (coveredLength === 0) {
      this.onHeartbeat(buffer, offset, position, transportIndex, source);
      return length;
    }

    if (position < statusMessages.sentPosition) {
      this.flowControlUnderRuns.incrementRelease();
      if (position >= statusMessages.sentPosition - log.maxWindowLength) {
        sources.onOtherFrame(transportIndex, source);
      }
      return length;
    }
    sources.onPacket(transportIndex, source);
    if (this.timestampOffset >= 0) {
      stampReceiveTime(buffer, offset, length, this.timestampOffset, this.context.platform.clock.epochTimeNs());
    }
    const isInOrder = position === log.hwm && position === log.rebuilt;
    log.insert(position, termOffset, buffer, offset, length, position + coveredLength);
    this.hint.position = log.hwm;
    if (isInOrder && log.hwm <= this.quietLimit) {
      log.proposeRebuilt(log.hwm);
      this.hint.giveData();
    } else {
      this.hint.give();
    }
    return length;
  }

  /**
   * Sends the feedback that is due; called in each duty cycle. Returns the number of frames.
   * @param intervalNs the interval between two status messages of an active image without news
   */
  sendFeedback(nowNs: number, intervalNs: number): number {
    if (this.sources.isEndOfStream && this.currentState === 'ACTIVE' && this.log.rebuilt === this.log.hwm) {
      this.statusMessages.endStream();
      this.transitionTo('DRAINING', nowNs);
    }
    let workCount = 0;
    // The end of the image is repeated more often, because it is not sent for long.
    const isActive = this.currentState === 'ACTIVE';
    if (this.statusMessages.sendIfDue(nowNs, isActive ? intervalNs : this.context.statusMessageTimeoutNs)) {
      this.sources.updateActiveTransportCount();
      workCount++;
    }
    return (
      workCount +
      (isActive ? this.lossRecovery.recover(nowNs, this.statusMessages.sentPosition + this.termLength / 2) : 0) +
      this.measureRtt(nowNs)
    );
  }

  /** Repeats the last status message, for the notes of a stand-in. */
  repeatStatusMessage(): void {
    this.statusMessages.repeat();
  }

  /** Called when a sender measures the round trip, which only adaptive ones do. */
  onRttRequest(): void {
    if (this.adaptive !== undefined) {
      this.adaptive.mayGrow = true;
    }
  }

  /** Processes the reply to an RTT measurement. */
  onRttMeasurement(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    const nowNs = this.context.platform.clock.nanoTime();
    const elapsedNs =
      BigInt(nowNs) -
      RttMeasurementFlyweight.echoTimestampNs(buffer, offset) -
      RttMeasurementFlyweight.receptionDeltaNs(buffer, offset);
    this.congestionControl.onRttMeasurement(nowNs, Number(elapsedNs), source);
  }

  /** Rejects all further data, and sends error frames instead of status messages. */
  reject(reason: string): void {
    this.statusMessages.reject(reason);
  }

  /** Called when another image of the same session is about to replace this one, unless this one is still active. */
  onSuccessor(): void {
    if (this.currentState !== 'ACTIVE') {
      this.statusMessages.stop();
    }
  }

  /**
   * Whether a packet is too far ahead: more than half a term beyond the slowest subscriber, or where the space of the
   * log is not allocated yet.
   *
   * Senders do not count padding, of which they send only the header, so padding may exceed the limit by up to a
   * message with its headers. Heartbeats are accepted as long as the missing data can still be retransmitted; after
   * that the image must end, so that its subscribers join a new one. Upstream refuses both, and loses the image of a
   * subscriber that was paused with a window of half a term.
   */
  private isOverrun(position: number, length: number, coveredLength: number): boolean {
    const { log, termLength, maxMessageLength } = this;
    if (position + Math.max(length, coveredLength) >= log.spaceEnd) {
      return true;
    }
    const threshold = this.statusMessages.sentPosition + termLength / 2;
    if (coveredLength === 0) {
      return position > Math.max(threshold, log.rebuilt + termLength / 2 + maxMessageLength);
    }
    return position + length > threshold || position + coveredLength > threshold + 2 * maxMessageLength;
  }

  private onInvalidPacket(buffer: AtomicBuffer, offset: number, length: number, source: SocketAddress): void {
    this.invalidPackets.increment();
    if (!this.isInvalidPacketReported) {
      this.isInvalidPacketReported = true;
      const termOffset = DataHeaderFlyweight.termOffset(buffer, offset);
      this.context.errorHandler(
        new AeronEvent(
          'INVALID_FRAME',
          `dropped a datagram: ${length} bytes at term offset ${termOffset} exceed the term of ${this.termLength} bytes: ` +
            `session ${this.sessionId} of stream ${this.streamId} from ${source} on ${this.channel}`,
        ),
      );
    }
  }

  private onHeartbeat(
    buffer: AtomicBuffer,
    offset: number,
    position: number,
    transportIndex: number,
    source: SocketAddress,
  ): void {
    if (position < Math.max(0, this.statusMessages.sentPosition - this.termLength)) {
      this.flowControlUnderRuns.incrementRelease();
      return;
    }
    this.sources.onPacket(transportIndex, source);
    const isEndOfStream = DataHeaderFlyweight.isEndOfStream(buffer, offset);
    if (isEndOfStream || position > this.log.hwm) {
      this.hint.give();
    }
    if (isEndOfStream) {
      this.sources.onEndOfStream(transportIndex, position, DataHeaderFlyweight.isRevoked(buffer, offset));
    }
    this.log.proposeHwm(position);
    this.hint.position = this.log.hwm;
    this.heartbeatsReceived.incrementRelease();
  }

  private measureRtt(nowNs: number): number {
    if (!this.congestionControl.shouldMeasureRtt(nowNs)) {
      return 0;
    }
    const preciseTimeNs = this.context.platform.clock.nanoTime();
    this.channelEndpoint.sendRttMeasurement(this.sources.connections, this.sessionId, this.streamId, preciseTimeNs);
    this.congestionControl.onRttMeasurementSent(preciseTimeNs);
    return 1;
  }

  private checkActive(nowNs: number, notices: SubscriberNotices): void {
    if (this.log.isRevoked) {
      this.transitionTo('DRAINING', nowNs);
    } else {
      this.subscribers.checkUntethered(nowNs, this.untetheredWindowLimit(), this, notices);
    }
  }

  /** Returns the position at which the slowest subscriber blocks the sender, plus a quarter of the window. */
  private untetheredWindowLimit(): number {
    const { windowLength } = this.statusMessages;
    this.subscribers.readPositions();
    return this.subscribers.maxPosition - windowLength + (windowLength >> 2);
  }

  /** Whether all data was consumed, and the senders were notified that the image has ended. */
  private isDrained(nowNs: number): boolean {
    return (
      nowNs - this.timeOfLastStateChangeNs > SM_EOS_MULTIPLE * this.context.statusMessageTimeoutNs &&
      this.subscribers.haveConsumed(this.log.rebuilt)
    );
  }

  private hasLingered(nowNs: number): boolean {
    return nowNs - this.timeOfLastStateChangeNs > this.context.imageLivenessTimeoutNs;
  }

  private transitionTo(state: StreamState, nowNs: number): void {
    this.hint.give();
    this.quietLimit = -1;
    this.currentState = state;
    this.timeOfLastStateChangeNs = nowNs;
  }
}
