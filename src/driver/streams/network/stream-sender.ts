import {
  type AtomicBuffer,
  type AtomicCounter,
  MILLISECOND_NS,
  type NanoClock,
  NULL_VALUE,
  WorkHint,
} from '../../../agrona/internal.ts';
import type { SocketAddress } from '../../../platform/mod.ts';
import {
  DataHeaderFlyweight,
  ErrorFlyweight,
  FrameDescriptor,
  HeaderFlyweight,
  LogBufferDescriptor,
  NakFlyweight,
  type PublicationErrorFrame,
  ResponseSetupFlyweight,
  RttMeasurementFlyweight,
  StatusMessageFlyweight,
  SystemCounterDescriptor,
} from '../../../protocol/internal.ts';
import type { PublicationParams } from '../../channel/publication-params.ts';
import type { DriverContext } from '../../driver-context.ts';
import type { FlowControl } from '../../flow-control/flow-control.ts';
import { UnicastFlowControl } from '../../flow-control/unicast-flow-control.ts';
import type { RawLog } from '../../logs/raw-log.ts';
import type { ControlFrameSink } from '../../media/frame-sinks.ts';
import type { SendChannelEndpoint } from '../../media/send-channel-endpoint.ts';
import { alignedIntervalNs } from '../aligned-interval.ts';
import type { Subscribers } from '../subscribers.ts';
import { PacedTransmitter } from './paced-transmitter.ts';
import { PublicationTransmitter, type TransmitBuffers } from './publication-transmitter.ts';
import { ReceiverLivenessTracker } from './receiver-liveness-tracker.ts';
import type { RetransmitHandler, RetransmitSender } from './retransmit-handler.ts';
import { exceedsLoweredMtu, StreamPaths } from './stream-paths.ts';

/**
 * The interval between setup frames while no receiver has responded, or while one requests them. For a new publication,
 * the interval is shorter and grows with its age, because its receiver often starts a few milliseconds later. Upstream
 * always uses the longest interval.
 */
const SHORTEST_SETUP_INTERVAL_NS = 2 * MILLISECOND_NS;
const LONGEST_SETUP_INTERVAL_NS = 100 * MILLISECOND_NS;
const SETUP_INTERVAL_OF_AGE = 1 / 4;
/**
 * The time for which the receiver's port must be closed, without a status message in between. A firewall may briefly
 * reject datagrams, and a cluster client would disconnect from its leader.
 */
const REFUSAL_TIMEOUT_NS = 10 * MILLISECOND_NS;
/**
 * The fraction of a term that may be sent before the stand-in needs a new heartbeat. Receivers ignore a heartbeat
 * whose position is a whole term below their own.
 */
const NOTE_INTERVAL_OF_TERM = 1 / 4;
/** How often a resting publication lets a flow control with several receivers check its timeouts. */
const FLOW_CONTROL_INTERVAL_NS = 10 * MILLISECOND_NS;
/** The time without data after which a heartbeat is sent. */
export const HEARTBEAT_INTERVAL_NS: number = 100 * MILLISECOND_NS;

/** Receives the feedback of a publication's receivers that concerns other components than the sender. */
export interface PublicationEvents {
  /** Called when a receiver has rejected the stream. */
  onPublicationError(frame: PublicationErrorFrame): void;
  /** Called with the session id of the responses to a request publication. */
  onResponseSetup(responseCorrelationId: number, responseSessionId: number): void;
  /** Called when a response publication has its first receiver. */
  onResponseConnected(responseCorrelationId: number): void;
}

/** Parameters for creating a stream sender. It takes ownership of the counters and the flow control. */
export interface StreamSenderOptions {
  readonly context: DriverContext;
  readonly registrationId: number;
  readonly streamId: number;
  readonly params: PublicationParams;
  readonly channelEndpoint: SendChannelEndpoint;
  readonly rawLog: RawLog;
  /** The position up to which the stream was sent. */
  readonly senderPosition: AtomicCounter;
  /** The position up to which it may be sent. */
  readonly senderLimit: AtomicCounter;
  /** Counts how often the sender had to stop at its limit. */
  readonly senderBpe: AtomicCounter;
  readonly senderNaksReceived: AtomicCounter;
  readonly flowControl: FlowControl;
  /** Whether data and repairs are paced once a receiver answers from another address than loopback. */
  readonly isAdaptive?: boolean;
  readonly retransmitHandler: RetransmitHandler;
  readonly transmitBuffers: TransmitBuffers;
  readonly events: PublicationEvents;
  /** The local subscribers that read the stream from the log. */
  readonly spies: Subscribers;
  /** Returns whether all data was sent, and a hint will announce the next. */
  readonly isDrained: () => boolean;
  /**
   * Returns whether a client of another implementation publishes. A closed port then does not disconnect the stream,
   * because such clients rely on upstream's timeout: Go's cluster client stops listening for a new leader without it.
   */
  readonly hasForeignPublisher: () => boolean;
}

/**
 * Sends the log of one publication as fast as flow control allows, sends setup frames and heartbeats, and processes the
 * feedback of its receivers, including requests for retransmission. Only the sender uses it.
 *
 *     ... sent, can be resent     | position ... limit | written, waits for the receivers
 *         half a term               in flight
 *
 * Positions are in bytes from the start of the stream.
 */
export class StreamSender implements ControlFrameSink, RetransmitSender {
  readonly sessionId: number;
  readonly streamId: number;
  readonly termLength: number;
  readonly channelEndpoint: SendChannelEndpoint;
  readonly hint: WorkHint = new WorkHint();
  timeOfLastStatusMessageNs = 0;
  /** The position up to which the stream was sent; the counter that shows it has no other writer. */
  position: number;
  /** Whether any receiver has sent feedback within the connection timeout. */
  hasReceivers = false;
  /** Whether the only receiver of a unicast channel has received the whole stream. */
  hasReceivedEndOfStream = false;
  /** The position at which the stream ends; Infinity while there are publishers. Set by the publication. */
  endPosition = Number.POSITIVE_INFINITY;
  /** The position from which the limit of the publishers has to follow. Set by the publication. */
  tripPosition: number = 0;
  private readonly context: DriverContext;
  private readonly nanoClock: NanoClock;
  private readonly registrationId: number;
  private readonly params: PublicationParams;
  private readonly metaData: AtomicBuffer;
  private readonly positionBitsToShift: number;
  private readonly flowControl: FlowControl;
  private readonly retransmitHandler: RetransmitHandler;
  private readonly livenessTracker = new ReceiverLivenessTracker();
  private readonly transmitter: PublicationTransmitter;
  private readonly events: PublicationEvents;
  private readonly spies: Subscribers;
  private readonly isDrained: () => boolean;
  private readonly hasForeignPublisher: () => boolean;
  private readonly senderPosition: AtomicCounter;
  private readonly senderLimit: AtomicCounter;
  private readonly senderBpe: AtomicCounter;
  private readonly senderNaksReceived: AtomicCounter;
  private readonly totalBytesSent: AtomicCounter;
  private readonly heartbeatsSent: AtomicCounter;
  private readonly retransmitsSent: AtomicCounter;
  private readonly retransmittedBytes: AtomicCounter;
  private readonly senderFlowControlLimits: AtomicCounter;
  private readonly isAdaptive: boolean;
  private paced: PacedTransmitter | undefined = undefined;
  /** Whether the next heartbeat is an early one, which reveals the loss of the last data. */
  private isTailUnannounced: boolean = false;
  /** The time of the first paced data since the last heartbeat. */
  private busySinceNs: number = Number.POSITIVE_INFINITY;
  private limit: number;
  private highestResentPosition: number = NULL_VALUE;
  /** Whether the last retransmission was probably the second of its data. A third gives reason to probe the path. */
  private hasResentAgain: boolean = false;
  private heartbeatDeadlineNs: number;
  private timeOfLastSetupNs: number;
  private readonly timeOfStartNs: number;
  /** Whether data was sent since the sender last stopped at its limit: each stop is counted once. */
  private isTrackingSenderLimits = false;
  private isSetupElicited = false;
  /** Whether the sender was at its limit, so that pending data, if any, could not be sent. */
  private isAtLimit = false;
  private hasInitialConnection = false;
  private hasSentSetup = false;
  private timeOfIdleNs: number = 0;
  /** The position at which the stand-in needs a new heartbeat. */
  private nextNotePosition = Number.POSITIVE_INFINITY;
  /** The time at which the receiver's port was first found closed since the last status message. */
  private timeOfRefusalNs = Number.NEGATIVE_INFINITY;

  constructor(options: StreamSenderOptions) {
    const { context, params, channelEndpoint, rawLog } = options;
    const { systemCounters } = context;
    this.sessionId = params.sessionId;
    this.streamId = options.streamId;
    this.termLength = rawLog.termLength;
    this.channelEndpoint = channelEndpoint;
    this.context = context;
    this.nanoClock = context.cachedNanoClock;
    this.registrationId = options.registrationId;
    this.params = params;
    this.metaData = rawLog.metaData;
    this.positionBitsToShift = LogBufferDescriptor.positionBitsToShift(rawLog.termLength);
    this.flowControl = options.flowControl;
    this.retransmitHandler = options.retransmitHandler;
    this.isAdaptive = options.isAdaptive === true;
    this.events = options.events;
    this.spies = options.spies;
    this.isDrained = options.isDrained;
    this.hasForeignPublisher = options.hasForeignPublisher;
    this.senderPosition = options.senderPosition;
    this.senderLimit = options.senderLimit;
    this.senderBpe = options.senderBpe;
    this.senderNaksReceived = options.senderNaksReceived;
    this.totalBytesSent = systemCounters.get(SystemCounterDescriptor.BYTES_SENT);
    this.heartbeatsSent = systemCounters.get(SystemCounterDescriptor.HEARTBEATS_SENT);
    this.retransmitsSent = systemCounters.get(SystemCounterDescriptor.RETRANSMITS_SENT);
    this.retransmittedBytes = systemCounters.get(SystemCounterDescriptor.RETRANSMITTED_BYTES);
    this.senderFlowControlLimits = systemCounters.get(SystemCounterDescriptor.SENDER_FLOW_CONTROL_LIMITS);
    this.position = this.senderPosition.get();
    this.limit = this.senderLimit.get();
    const nowNs = this.nanoClock.nanoTime();
    this.heartbeatDeadlineNs = nowNs - 1;
    this.timeOfLastSetupNs = nowNs - LONGEST_SETUP_INTERVAL_NS - 1;
    this.timeOfStartNs = nowNs;
    this.transmitter = new PublicationTransmitter({
      params,
      streamId: options.streamId,
      channelEndpoint,
      rawLog,
      buffers: options.transmitBuffers,
      shortSends: systemCounters.get(SystemCounterDescriptor.SHORT_SENDS),
      clock: context.platform.clock,
    });
    if (exceedsLoweredMtu(context, params.mtuLength)) {
      this.transmitter.paths = this.newPaths();
    }
  }

  /** Whether all data was sent, and the stream has ended. Heartbeats then have the end-of-stream flag. */
  get isEndOfStream(): boolean {
    return this.position >= this.endPosition;
  }

  /** Whether there are as many receivers as the flow control requires. */
  get isConnected(): boolean {
    return this.hasReceivers && this.flowControl.hasRequiredReceivers;
  }

  /** Whether feedback that has arrived since the last `send` may require an action. */
  get isWaiting(): boolean {
    return this.isAtLimit || this.isSetupElicited || (this.paced !== undefined && this.isResending);
  }

  get isResending(): boolean {
    return this.timerDeadlineNs < Number.POSITIVE_INFINITY;
  }

  /** The time at which `send` has paced data, a repair or an early heartbeat to send; Infinity when there is none. */
  get timerDeadlineNs(): number {
    if (this.retransmitHandler.isActive) {
      return 0;
    }
    const deadlineNs = this.paced?.deadlineNs ?? Number.POSITIVE_INFINITY;
    return this.isTailUnannounced ? Math.min(deadlineNs, this.heartbeatDeadlineNs) : deadlineNs;
  }

  /** The time until which there is nothing to do without a hint. Other flow controls have timeouts of their own. */
  get idleUntilNs(): number {
    return this.isDrained() && !this.isSetupElicited && !this.isResending && this.hasInitialConnection
      ? Math.min(
          this.flowControl instanceof UnicastFlowControl
            ? Number.POSITIVE_INFINITY
            : this.timeOfIdleNs + FLOW_CONTROL_INTERVAL_NS,
          this.heartbeatDeadlineNs,
          this.livenessTracker.timeOfOldestNs + this.context.publicationConnectionTimeoutNs,
        )
      : Number.NEGATIVE_INFINITY;
  }

  close(): void {
    this.senderPosition.close();
    this.senderLimit.close();
    this.senderBpe.close();
    this.senderNaksReceived.close();
    this.flowControl.close();
  }

  /**
   * Sends the data and frames that are due; called in each duty cycle. Returns the number of bytes of the stream that
   * were sent.
   * @param isAligned whether heartbeats are sent together with those of other streams
   * @param intervalNs the time between two heartbeats. The first one after data, which reveals a loss, is not delayed.
   */
  send(nowNs: number, isAligned: boolean = false, intervalNs: number = HEARTBEAT_INTERVAL_NS): number {
    // A stream that has ended before it was connected does not look for receivers any more.
    if (this.isSetupElicited || (!this.hasInitialConnection && !this.isEndOfStream)) {
      this.sendSetupIfDue(nowNs);
      if (!this.hasSentSetup) {
        this.hasSentSetup = true;
        this.noteHeartbeat();
      }
    }
    const bytesSent = this.sendData(nowNs);
    if (bytesSent === 0) {
      this.sendHeartbeatIfDue(nowNs, isAligned, intervalNs);
      this.onIdle(nowNs);
    }
    this.retransmitHandler.processTimeouts(nowNs, this);
    return bytesSent;
  }

  /** Sends a heartbeat before it is due, for the notes of a stand-in. A receiver has an image before its answer is read here. */
  repeatHeartbeat(): void {
    if (this.hasInitialConnection || this.hasSentSetup) {
      this.nextNotePosition = this.position + this.termLength * NOTE_INTERVAL_OF_TERM;
      this.transmitter.sendHeartbeat(this.position, this.heartbeatFlags());
    }
  }

  resend(termId: number, termOffset: number, length: number, to?: SocketAddress): number {
    if (!this.canResend(termId, termOffset)) {
      return 0;
    }
    const { sessionId, streamId } = this;
    const channel = this.channelEndpoint.originalUriString;
    this.context.eventLog?.log('RESEND', { sessionId, streamId, termId, termOffset, resendLength: length, channel });
    const position = this.positionOf(termId, termOffset);
    this.hasResentAgain = position <= this.highestResentPosition;
    this.highestResentPosition = Math.max(this.highestResentPosition, position);
    const bytesSent = this.transmitter.resendLog(position, length, to);
    if (bytesSent > 0) {
      this.retransmitsSent.incrementRelease();
      this.retransmittedBytes.getAndAddRelease(bytesSent);
    }
    return bytesSent;
  }

  // ---- Feedback from receivers ----

  onSetupRequest(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    this.hint.give();
    if (this.isEndOfStream) {
      return;
    }
    this.timeOfLastStatusMessageNs = this.nanoClock.nanoTime();
    this.isSetupElicited = true;
    this.flowControl.onTriggerSendSetup(buffer, offset, source, this.timeOfLastStatusMessageNs);
    this.transmitter.onSetupRequested(source);
  }

  /**
   * A receiver can only be within half a term of the sender. Padding, which receivers do not count, can take the sender
   * beyond its limit; a receiver with the largest window is then still at that limit. Its status messages must be
   * accepted, otherwise the sender would never continue. (Upstream ignores them.)
   */
  isValidStatusMessage(buffer: AtomicBuffer, offset: number): boolean {
    const position = this.positionOf(
      StatusMessageFlyweight.consumptionTermId(buffer, offset),
      StatusMessageFlyweight.consumptionTermOffset(buffer, offset),
    );
    const window = this.termLength >> 1;
    const lowest = Math.max(0, Math.min(this.position, this.limit) - window);
    return position >= lowest && position <= this.position + window;
  }

  onStatusMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    this.hint.give();
    const timeNs = this.nanoClock.nanoTime();
    const receiverId = StatusMessageFlyweight.receiverId(buffer, offset);
    if ((HeaderFlyweight.flags(buffer, offset) & StatusMessageFlyweight.END_OF_STREAM_FLAG) !== 0) {
      this.livenessTracker.onRemoteClose(receiverId);
      this.hasReceivedEndOfStream ||= !this.channelEndpoint.udpChannel.hasGroupSemantics;
    } else {
      this.livenessTracker.onStatusMessage(receiverId, timeNs);
    }
    if (!this.hasReceivers && this.livenessTracker.hasReceivers && this.params.responseCorrelationId !== NULL_VALUE) {
      this.events.onResponseConnected(this.params.responseCorrelationId);
    }
    this.hasReceivers = this.livenessTracker.hasReceivers;
    this.timeOfLastStatusMessageNs = timeNs;
    if (!this.hasInitialConnection) {
      this.hasInitialConnection = true;
      this.noteHeartbeat();
    }
    this.probePath(source, false);
    if (this.isAdaptive && !source.isLoopback) {
      this.paced ??= this.newPacedTransmitter();
      this.paced.onFeedback(timeNs, this.position, false);
    }
    this.updateLimit(
      this.flowControl.onStatusMessage(
        buffer,
        offset,
        source,
        this.limit,
        this.params.initialTermId,
        this.positionBitsToShift,
        timeNs,
      ),
    );
  }

  /**
   * A NAK for data that cannot be retransmitted is ignored here, so that it does not use up one of the retransmit
   * actions.
   */
  onNak(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    this.hint.give();
    this.senderNaksReceived.incrementRelease();
    const termId = NakFlyweight.termId(buffer, offset);
    const termOffset = NakFlyweight.termOffset(buffer, offset);
    if (!this.canResend(termId, termOffset)) {
      return;
    }
    if (this.hasResentAgain && this.positionOf(termId, termOffset) <= this.highestResentPosition) {
      this.transmitter.paths ??= this.newPaths();
      this.probePath(source, true);
    }
    if (this.paced !== undefined) {
      this.queueRepair(this.paced, termId, termOffset, NakFlyweight.length(buffer, offset), source);
      return;
    }
    this.retransmitHandler.onNak(
      termId,
      termOffset,
      NakFlyweight.length(buffer, offset),
      this.termLength,
      this.params.mtuLength,
      this.flowControl,
      this,
      this.nanoClock.nanoTime(),
    );
  }

  onError(buffer: AtomicBuffer, offset: number, source: SocketAddress, destinationRegistrationId: number): void {
    this.hint.give();
    this.flowControl.onError(buffer, offset, source, this.nanoClock.nanoTime());
    const receiverId = ErrorFlyweight.receiverId(buffer, offset);
    if (this.livenessTracker.onRemoteClose(receiverId)) {
      this.events.onPublicationError({
        registrationId: this.registrationId,
        destinationRegistrationId,
        sessionId: this.sessionId,
        streamId: this.streamId,
        receiverId,
        groupTag: ErrorFlyweight.groupTag(buffer, offset),
        sourceAddress: source,
        errorCode: ErrorFlyweight.errorCode(buffer, offset),
        errorMessage: ErrorFlyweight.errorMessage(buffer, offset),
      });
    }
  }

  onRefused(): void {
    this.hint.give();
    const nowNs = this.nanoClock.nanoTime();
    if (this.timeOfLastStatusMessageNs >= this.timeOfRefusalNs) {
      this.timeOfRefusalNs = nowNs;
    } else if (this.hasReceivers && nowNs - this.timeOfRefusalNs >= REFUSAL_TIMEOUT_NS && !this.hasForeignPublisher()) {
      this.livenessTracker.clear();
      this.hasReceivers = false;
    }
  }

  onRttMeasurement(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    if ((HeaderFlyweight.flags(buffer, offset) & RttMeasurementFlyweight.REPLY_FLAG) !== 0) {
      this.transmitter.sendRttReply(
        RttMeasurementFlyweight.echoTimestampNs(buffer, offset),
        RttMeasurementFlyweight.receiverId(buffer, offset),
      );
    } else if (RttMeasurementFlyweight.echoTimestampNs(buffer, offset) < 0n) {
      this.transmitter.paths?.onEcho(buffer, offset, this.transmitter.receiverAt(source) ?? source);
    } else {
      const nowNs = this.context.platform.clock.nanoTime();
      this.paced?.roundTrip.add(nowNs, nowNs - Number(RttMeasurementFlyweight.echoTimestampNs(buffer, offset)));
    }
  }

  onResponseSetup(buffer: AtomicBuffer, offset: number): void {
    const { responseCorrelationId } = this.params;
    if (responseCorrelationId !== NULL_VALUE) {
      this.events.onResponseSetup(responseCorrelationId, ResponseSetupFlyweight.responseSessionId(buffer, offset));
    }
  }

  private newPaths(): StreamPaths {
    const { sessionId, streamId } = this;
    return new StreamPaths(
      this.context,
      { sessionId, streamId, mtuLength: this.params.mtuLength },
      this.channelEndpoint,
    );
  }

  private probePath(source: SocketAddress, isLoss: boolean): void {
    const { paths } = this.transmitter;
    const receiver = paths && this.transmitter.receiverAt(source);
    if (receiver !== undefined) {
      paths!.onFeedback(receiver, this.nanoClock.nanoTime(), isLoss);
    }
  }

  private newPacedTransmitter(): PacedTransmitter {
    return new PacedTransmitter(this.transmitter, this.params.mtuLength, (position, length, to) =>
      this.resend(this.transmitter.termIdAt(position), position & (this.termLength - 1), length, to),
    );
  }

  private queueRepair(
    paced: PacedTransmitter,
    termId: number,
    termOffset: number,
    nakLength: number,
    source: SocketAddress,
  ): void {
    const nowNs = this.nanoClock.nanoTime();
    const position = this.positionOf(termId, termOffset);
    const sentLength = Math.min(nakLength, this.position - position);
    const length = this.flowControl.maxRetransmissionLength(
      termOffset,
      sentLength,
      this.termLength,
      this.params.mtuLength,
    );
    paced.onFeedback(nowNs, this.position, true);
    if (!paced.onNak(nowNs, position, length, this.channelEndpoint.destinationAt(source))) {
      this.context.systemCounters.get(SystemCounterDescriptor.RETRANSMIT_OVERFLOW).increment();
    }
  }

  /** Whether a frame starts there that was already sent, and is neither overwritten nor about to be. */
  private canResend(termId: number, termOffset: number): boolean {
    const position = this.positionOf(termId, termOffset);
    const bottom = this.position - (this.termLength >> 1) - FrameDescriptor.computeMaxMessageLength(this.termLength);
    return (
      position >= 0 && position >= bottom && position < this.position && this.transmitter.isFrameAt(termId, termOffset)
    );
  }

  private positionOf(termId: number, termOffset: number): number {
    return LogBufferDescriptor.computePosition(termId, termOffset, this.positionBitsToShift, this.params.initialTermId);
  }

  private sendData(nowNs: number): number {
    const availableWindow = this.limit - this.position;
    const { paced } = this;
    let bytesSent = 0;
    if (paced !== undefined) {
      bytesSent = paced.send(nowNs, this.position, availableWindow);
    } else if (availableWindow > 0) {
      bytesSent = this.transmitter.sendLog(this.position, availableWindow);
    }
    this.isAtLimit = bytesSent === 0 && (availableWindow <= 0 || this.transmitter.isWindowTooShort);
    if (bytesSent > 0) {
      this.heartbeatDeadlineNs = nowNs + HEARTBEAT_INTERVAL_NS;
      if (paced !== undefined) {
        // A receiver that loses all data, because it is too long for the path, learns of that only from a heartbeat.
        this.busySinceNs = Math.min(this.busySinceNs, nowNs);
        this.heartbeatDeadlineNs = Math.min(this.heartbeatDeadlineNs, this.busySinceNs + 2 * HEARTBEAT_INTERVAL_NS);
      }
      if (paced !== undefined && nowNs < paced.lossyUntilNs) {
        this.isTailUnannounced = true;
        this.heartbeatDeadlineNs = Math.min(this.heartbeatDeadlineNs, nowNs + paced.tailDelayNs);
      }
      this.isTrackingSenderLimits = true;
      this.position += bytesSent;
      this.senderPosition.setRelease(this.position);
      if (this.position >= this.tripPosition) {
        this.hint.give();
      }
      if (this.position >= this.nextNotePosition) {
        this.noteHeartbeat();
      }
    } else if (this.isAtLimit) {
      this.onSenderLimit();
    }
    return bytesSent;
  }

  private noteHeartbeat(): void {
    this.context.platform.standIn?.note(false, () => this.repeatHeartbeat());
  }

  private onSenderLimit(): void {
    if (this.isTrackingSenderLimits) {
      this.isTrackingSenderLimits = false;
      this.senderBpe.incrementRelease();
      this.senderFlowControlLimits.incrementRelease();
    }
  }

  private sendSetupIfDue(nowNs: number): void {
    const ofAgeNs = (nowNs - this.timeOfStartNs) * SETUP_INTERVAL_OF_AGE;
    const intervalNs = Math.min(Math.max(ofAgeNs, SHORTEST_SETUP_INTERVAL_NS), LONGEST_SETUP_INTERVAL_NS);
    if (this.timeOfLastSetupNs + intervalNs >= nowNs) {
      return;
    }
    this.timeOfLastSetupNs = nowNs;
    if (this.isSetupElicited) {
      this.flowControl.onSetup(this.limit, nowNs);
    }
    this.transmitter.sendSetup(this.position);
    if (this.hasReceivers) {
      this.isSetupElicited = false;
    }
  }

  private sendHeartbeatIfDue(nowNs: number, isAligned: boolean, intervalNs: number): void {
    if (!this.hasInitialConnection || this.heartbeatDeadlineNs >= nowNs) {
      return;
    }
    this.heartbeatDeadlineNs = nowNs + (isAligned ? alignedIntervalNs(nowNs, intervalNs) : intervalNs);
    this.isTailUnannounced = false;
    this.busySinceNs = Number.POSITIVE_INFINITY;
    this.heartbeatsSent.incrementRelease();
    this.totalBytesSent.getAndAddRelease(this.transmitter.sendHeartbeat(this.position, this.heartbeatFlags()));
  }

  private heartbeatFlags(): number {
    if (LogBufferDescriptor.isPublicationRevoked(this.metaData)) {
      return DataHeaderFlyweight.BEGIN_END_EOS_AND_REVOKED_FLAGS;
    }
    return this.params.signalEos && this.isEndOfStream
      ? DataHeaderFlyweight.BEGIN_END_AND_EOS_FLAGS
      : DataHeaderFlyweight.BEGIN_AND_END_FLAGS;
  }

  /**
   * Updates the limit while there is nothing to send. When there are only spies, and they simulate a connection, they
   * advance the sender's position.
   */
  private onIdle(nowNs: number): void {
    let { limit } = this;
    const wasConnected = this.isConnected;
    this.timeOfIdleNs = nowNs;
    if (this.params.spiesSimulateConnection && !this.hasReceivers && !this.spies.isEmpty) {
      this.spies.readPositions();
      this.position = Math.max(this.position, this.spies.maxPosition);
      this.senderPosition.setRelease(this.position);
      limit = this.position;
      if (limit >= this.tripPosition) {
        this.hint.give();
      }
    }
    this.updateLimit(this.flowControl.onIdle(nowNs, limit, this.position, this.isEndOfStream));
    this.livenessTracker.onIdle(nowNs, this.context.publicationConnectionTimeoutNs);
    this.hasReceivers = this.livenessTracker.hasReceivers;
    if (this.isConnected !== wasConnected) {
      this.hint.give();
    }
  }

  private updateLimit(newLimit: number): void {
    if (newLimit !== this.limit) {
      this.limit = newLimit;
      this.senderLimit.setRelease(newLimit);
    }
  }
}
