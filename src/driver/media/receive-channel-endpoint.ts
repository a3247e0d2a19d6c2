import { AeronError, AtomicBuffer, type AtomicCounter } from '../../agrona/internal.ts';
import type { Memory, SocketAddress } from '../../platform/mod.ts';
import {
  ChannelEndpointStatus,
  ControlProtocolError,
  ErrorCode,
  ErrorFlyweight,
  HeaderFlyweight,
  LocalSocketAddressStatus,
  LogBufferDescriptor,
  NakFlyweight,
  PieceFlyweight,
  ResponseSetupFlyweight,
  RttMeasurementFlyweight,
  SetupFlyweight,
  StatusMessageFlyweight,
  SystemCounterDescriptor,
} from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import { DatagramJoiner } from './datagram-pieces.ts';
import { EndpointReferences } from './endpoint-references.ts';
import type { Feedback } from './feedback.ts';
import { logNak } from './frame-events.ts';
import type { DataFrameSink } from './frame-sinks.ts';
import type { ImageConnections } from './image-connection.ts';
import { DESTINATION_ADDRESS_TIMEOUT_NS, MultiRcvDestination } from './multi-rcv-destination.ts';
import type { ReceiveDestinationTransport } from './receive-destination-transport.ts';
import type { UdpChannel } from './udp-channel.ts';
import { UdpChannelTransport } from './udp-channel-transport.ts';

/** The counters that show the state of an endpoint. The endpoint closes them. */
export interface ReceiveChannelEndpointCounters {
  /** The 'rcv-channel' counter. */
  readonly statusIndicator: AtomicCounter;
  /**
   * The 'rcv-local-sockaddr' counter; undefined for a multi-destination subscription, where each destination has one.
   */
  readonly localSocketAddressIndicator: AtomicCounter | undefined;
}

/**
 * Resolves the names of control addresses again. When one has a new address, `Receiver.onResolutionChange` is called.
 */
export interface ControlResolver {
  reResolveControl(
    control: string,
    udpChannel: UdpChannel,
    channelEndpoint: ReceiveChannelEndpoint,
    address: SocketAddress,
  ): void;
}

/** A sender that shares the socket of an endpoint: see `ResponseEndpoint`. */
interface Responder {
  onControlFrame(buffer: AtomicBuffer, offset: number, length: number, source: SocketAddress): void;
}

/** The maximum length of the frames that are sent back to a sender. */
const FEEDBACK_FRAME_MAX_LENGTH = ErrorFlyweight.MAX_ERROR_FRAME_LENGTH;
/** The offset at which the endpoint encodes the frames that it sends, one at a time. */
const FEEDBACK_OFFSET = 0;
const NO_RECEIVER_ID = 0n;
/**
 * The maximum position at which an image can start. Positions must remain exact as numbers for a long time after that.
 */
const MAX_JOIN_POSITION = Number.MAX_SAFE_INTEGER / 2;

/**
 * The receiving end of a channel, shared by all subscriptions to it. Received data and setup frames are passed to
 * `frameSink`; status messages, NAKs, RTT measurements and errors are sent back to the senders.
 *
 * An endpoint usually has one transport, its own, with index 0. With `control-mode=manual` (a multi-destination
 * subscription) it has one transport for each destination instead.
 *
 * The conductor creates, opens and closes the endpoint, and counts the references to it; the receiver uses it in
 * between.
 *
 * Upstream: `io.aeron.driver.media.ReceiveChannelEndpoint`.
 */
export class ReceiveChannelEndpoint extends UdpChannelTransport implements Feedback {
  /** Processes received frames. The receiver sets it when it registers the endpoint; earlier frames are ignored. */
  frameSink: DataFrameSink | undefined;
  /** The credential of the frame that is being dispatched, as 'role:name'; undefined for plain text. */
  framePeer: string | undefined = undefined;
  readonly references = new EndpointReferences();
  readonly responders = new Set<Responder>();
  /** 64 random bits by which senders distinguish receivers. */
  readonly receiverId: bigint;
  private readonly counters: ReceiveChannelEndpointCounters;
  private readonly groupTag: bigint | undefined;
  private readonly feedbackMemory: Memory;
  /** The frame to be sent, from offset 0. */
  protected readonly feedback: AtomicBuffer;
  private readonly shortSends: AtomicCounter;
  private joiner: DatagramJoiner | undefined = undefined;
  private readonly possibleTtlAsymmetry: AtomicCounter;
  private readonly errorFramesSent: AtomicCounter;
  private readonly multiRcvDestination: MultiRcvDestination | undefined;
  private currentControlAddress: SocketAddress;
  private timeOfLastActivityNs: number;

  constructor(udpChannel: UdpChannel, counters: ReceiveChannelEndpointCounters, context: DriverContext) {
    super(
      udpChannel,
      { endPointAddress: udpChannel.remoteData, bindAddress: udpChannel.remoteData, connectAddress: undefined },
      context.receiverPortManager,
      context,
    );
    const { platform, systemCounters } = context;
    this.counters = counters;
    this.groupTag = udpChannel.groupTag ?? context.receiverGroupTag;
    this.receiverId = randomId(context);
    this.feedbackMemory = platform.allocate(FEEDBACK_FRAME_MAX_LENGTH);
    this.feedback = AtomicBuffer.over(this.feedbackMemory);
    this.shortSends = systemCounters.get(SystemCounterDescriptor.SHORT_SENDS);
    this.possibleTtlAsymmetry = systemCounters.get(SystemCounterDescriptor.POSSIBLE_TTL_ASYMMETRY);
    this.errorFramesSent = systemCounters.get(SystemCounterDescriptor.ERROR_FRAMES_SENT);
    this.multiRcvDestination = udpChannel.isManualControlMode ? new MultiRcvDestination() : undefined;
    this.currentControlAddress = udpChannel.localControl;
    this.timeOfLastActivityNs = context.cachedNanoClock.nanoTime();
  }

  get originalUriString(): string {
    return this.udpChannel.originalUriString;
  }

  get statusIndicatorCounterId(): number {
    return this.counters.statusIndicator.id;
  }

  /** One of `ChannelEndpointStatus`. */
  get status(): number {
    return this.counters.statusIndicator.get();
  }

  get hasExplicitControl(): boolean {
    return this.udpChannel.hasExplicitControl;
  }

  /**
   * The address from `control=`, to which the endpoint sends status messages that request a setup frame, and that
   * announce this receiver.
   */
  get explicitControlAddress(): SocketAddress | undefined {
    return this.hasExplicitControl ? this.currentControlAddress : undefined;
  }

  /** Whether this is a multi-destination subscription, which receives only from its destinations. */
  get hasDestinationControl(): boolean {
    return this.multiRcvDestination !== undefined;
  }

  // ---- Called by the conductor ----

  /** @throws AeronError CHANNEL_ENDPOINT_ERROR */
  openChannel(): void {
    if (this.multiRcvDestination === undefined) {
      this.openDatagramChannel(this.counters.statusIndicator);
    }
  }

  /** @throws AeronError ILLEGAL_STATE unless the channel was just opened. */
  indicateActive(): void {
    const { statusIndicator, localSocketAddressIndicator } = this.counters;
    const status = statusIndicator.get();
    if (status !== ChannelEndpointStatus.INITIALIZING) {
      throw new AeronError('ILLEGAL_STATE', `channel cannot be registered unless INITIALIZING: status=${status}`);
    }
    if (this.multiRcvDestination === undefined) {
      statusIndicator.appendToLabel(this.bindAddressAndPort);
    }
    if (localSocketAddressIndicator !== undefined) {
      LocalSocketAddressStatus.updateBindAddress(
        localSocketAddressIndicator,
        this.bindAddressAndPort,
        this.context.countersManager.metaDataBuffer,
      );
      localSocketAddressIndicator.setRelease(ChannelEndpointStatus.ACTIVE);
    }
    statusIndicator.setRelease(ChannelEndpointStatus.ACTIVE);
  }

  indicateClosing(): void {
    this.counters.statusIndicator.setRelease(ChannelEndpointStatus.CLOSING);
  }

  override close(): void {
    super.close();
    this.multiRcvDestination?.close();
    this.counters.statusIndicator.close();
    this.counters.localSocketAddressIndicator?.close();
  }

  /** Whether no subscription and no image is left, and the endpoint is not closing yet. */
  get shouldBeClosed(): boolean {
    const { statusIndicator } = this.counters;
    return (
      this.references.isEmpty && !statusIndicator.isClosed && statusIndicator.get() !== ChannelEndpointStatus.CLOSING
    );
  }

  /** @throws AeronError INVALID_CHANNEL when the tags match and the addresses do not. */
  matchesTag(udpChannel: UdpChannel): boolean {
    return udpChannel.matchesTag(this.udpChannel, this.currentControlAddress);
  }

  /** @throws ControlProtocolError INVALID_CHANNEL */
  validateAllowsDestinationControl(): void {
    if (this.multiRcvDestination === undefined) {
      throw new ControlProtocolError(
        ErrorCode.INVALID_CHANNEL,
        `channel does not allow manual control: ${this.originalUriString}`,
      );
    }
  }

  // ---- Called by the receiver ----

  /** Returns the transport index of the destination. */
  addDestination(transport: ReceiveDestinationTransport): number {
    return this.destinations().add(transport);
  }

  removeDestination(transportIndex: number): void {
    this.destinations().remove(transportIndex);
  }

  /** Returns the transport index of the destination with an equal channel, or -1 when there is none. */
  indexOfDestination(udpChannel: UdpChannel): number {
    return this.destinations().indexOf(udpChannel);
  }

  destination(transportIndex: number): ReceiveDestinationTransport | undefined {
    return this.destinations().get(transportIndex);
  }

  hasDestination(transportIndex: number): boolean {
    return this.multiRcvDestination === undefined
      ? transportIndex === 0
      : this.multiRcvDestination.get(transportIndex) !== undefined;
  }

  /** Returns the address for feedback to a source: the group's control address, or the source itself. */
  controlAddressFor(transportIndex: number, source: SocketAddress): SocketAddress {
    const transport = this.multiRcvDestination?.get(transportIndex) ?? this;
    return transport.isMulticast ? transport.udpChannel.remoteControl : source;
  }

  /** Counts senders whose multicast datagrams have a longer time to live than the feedback from here. */
  checkTtl(transportIndex: number, setupTtl: number): void {
    const transport = this.multiRcvDestination?.get(transportIndex) ?? this;
    if (transport.isMulticast && transport.multicastTtl < setupTtl) {
      this.possibleTtlAsymmetry.incrementRelease();
    }
  }

  /**
   * Processes one received datagram at an 8-aligned `offset`. Malformed frames are counted, and frames that are not
   * meant for a receiver go to the responders.
   */
  onFrame(buffer: AtomicBuffer, offset: number, length: number, source: SocketAddress, transportIndex: number): void {
    if (!PieceFlyweight.isPiece(buffer, offset, length)) {
      this.onDatagram(buffer, offset, length, source, transportIndex);
      return;
    }
    this.joiner ??= new DatagramJoiner();
    const whole = this.joiner.add(buffer, offset, length, source, this.framePeer);
    if (whole !== undefined) {
      this.onDatagram(whole, 0, PieceFlyweight.totalLength(buffer, offset), source, transportIndex);
    }
  }

  private onDatagram(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    source: SocketAddress,
    transportIndex: number,
  ): void {
    if (!this.isValidFrame(buffer, offset, length, source)) {
      return;
    }
    switch (HeaderFlyweight.headerType(buffer, offset)) {
      case HeaderFlyweight.HDR_TYPE_DATA:
      case HeaderFlyweight.HDR_TYPE_PAD:
        this.onDataPacket(buffer, offset, length, source, transportIndex);
        break;
      case HeaderFlyweight.HDR_TYPE_SETUP:
        this.onSetupMessage(buffer, offset, source, transportIndex);
        break;
      case HeaderFlyweight.HDR_TYPE_RTTM:
        this.onRttMeasurement(buffer, offset, source, transportIndex);
        this.passToResponders(buffer, offset, length, source);
        break;
      default:
        this.passToResponders(buffer, offset, length, source);
    }
  }

  private passToResponders(buffer: AtomicBuffer, offset: number, length: number, source: SocketAddress): void {
    for (const responder of this.responders) {
      responder.onControlFrame(buffer, offset, length, source);
    }
  }

  /** Requests the setup frame of a session from a sender; session and stream 0 mean all of its sessions. */
  sendSetupElicitingStatusMessage(
    transportIndex: number,
    controlAddress: SocketAddress,
    sessionId: number,
    streamId: number,
  ): void {
    const length = StatusMessageFlyweight.encode(
      this.feedback,
      FEEDBACK_OFFSET,
      StatusMessageFlyweight.SEND_SETUP_FLAG,
      sessionId,
      streamId,
      0,
      0,
      0,
      this.receiverId,
      this.groupTag,
    );
    this.sendFeedback(transportIndex, length, controlAddress);
  }

  sendStatusMessage(
    connections: ImageConnections,
    sessionId: number,
    streamId: number,
    termId: number,
    termOffset: number,
    windowLength: number,
    flags: number,
  ): void {
    const length = StatusMessageFlyweight.encode(
      this.feedback,
      FEEDBACK_OFFSET,
      flags,
      sessionId,
      streamId,
      termId,
      termOffset,
      windowLength,
      this.receiverId,
      this.groupTag,
    );
    this.sendToAll(connections, length);
  }

  sendNakMessage(
    connections: ImageConnections,
    sessionId: number,
    streamId: number,
    termId: number,
    termOffset: number,
    length: number,
  ): void {
    NakFlyweight.encode(this.feedback, FEEDBACK_OFFSET, sessionId, streamId, termId, termOffset, length);
    this.sendToAll(connections, NakFlyweight.HEADER_LENGTH);
    const { eventLog } = this.context;
    for (let i = 0; eventLog !== undefined && i < connections.length; i++) {
      const address = connections.get(i)?.controlAddress;
      if (address !== undefined) {
        logNak(eventLog, 'NAK_SENT', address, this.feedback, FEEDBACK_OFFSET, this.originalUriString);
      }
    }
  }

  sendRttMeasurement(connections: ImageConnections, sessionId: number, streamId: number, timestampNs: number): void {
    RttMeasurementFlyweight.encode(
      this.feedback,
      FEEDBACK_OFFSET,
      RttMeasurementFlyweight.REPLY_FLAG,
      sessionId,
      streamId,
      BigInt(timestampNs),
      0n,
      this.receiverId,
    );
    this.sendToAll(connections, RttMeasurementFlyweight.HEADER_LENGTH);
  }

  /** Replies to the sender's RTT measurement at `offset`. */
  replyToRttMeasurement(
    transportIndex: number,
    controlAddress: SocketAddress,
    measurement: AtomicBuffer,
    offset: number,
  ): void {
    RttMeasurementFlyweight.encode(
      this.feedback,
      FEEDBACK_OFFSET,
      HeaderFlyweight.flags(measurement, offset) & RttMeasurementFlyweight.PROBE_FLAG,
      RttMeasurementFlyweight.sessionId(measurement, offset),
      RttMeasurementFlyweight.streamId(measurement, offset),
      RttMeasurementFlyweight.echoTimestampNs(measurement, offset),
      0n,
      this.receiverId,
    );
    this.sendFeedback(transportIndex, RttMeasurementFlyweight.HEADER_LENGTH, controlAddress);
  }

  sendResponseSetup(
    connections: ImageConnections,
    sessionId: number,
    streamId: number,
    responseSessionId: number,
  ): void {
    ResponseSetupFlyweight.encode(this.feedback, FEEDBACK_OFFSET, sessionId, streamId, responseSessionId);
    this.sendToAll(connections, ResponseSetupFlyweight.HEADER_LENGTH);
  }

  sendErrorFrame(
    connections: ImageConnections,
    sessionId: number,
    streamId: number,
    errorCode: number,
    errorMessage: string,
  ): void {
    this.errorFramesSent.increment();
    const length = ErrorFlyweight.encode(
      this.feedback,
      FEEDBACK_OFFSET,
      sessionId,
      streamId,
      this.receiverId,
      this.groupTag,
      errorCode,
      errorMessage,
    );
    this.sendToAll(connections, length);
  }

  /** Updates the address of a transport's control name. */
  updateControlAddress(transportIndex: number, newAddress: SocketAddress): void {
    if (this.multiRcvDestination !== undefined) {
      this.multiRcvDestination.get(transportIndex)?.updateControlAddress(newAddress);
    } else if (this.hasExplicitControl) {
      this.currentControlAddress = newAddress;
    }
  }

  /** Requests a new lookup for the names of control addresses that have been silent for a while. */
  checkForReResolution(nowNs: number, resolver: ControlResolver): void {
    if (this.multiRcvDestination !== undefined) {
      this.multiRcvDestination.checkForReResolution(nowNs, (control, udpChannel, address) =>
        resolver.reResolveControl(control, udpChannel, this, address),
      );
    } else if (this.hasExplicitControl && nowNs - this.timeOfLastActivityNs > DESTINATION_ADDRESS_TIMEOUT_NS) {
      this.timeOfLastActivityNs = nowNs;
      resolver.reResolveControl(
        this.udpChannel.channelUri.get('control')!,
        this.udpChannel,
        this,
        this.currentControlAddress,
      );
    }
  }

  protected onDataPacket(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    source: SocketAddress,
    transportIndex: number,
  ): void {
    if (this.frameSink?.onDataPacket(buffer, offset, length, source, transportIndex)) {
      this.onActivity(transportIndex);
    }
  }

  protected onSetupMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress, transportIndex: number): void {
    if (!isSetupPossible(buffer, offset)) {
      this.invalidPackets.increment();
      return;
    }
    if (this.frameSink?.onSetupMessage(buffer, offset, source, transportIndex)) {
      this.onActivity(transportIndex);
    }
  }

  protected onRttMeasurement(
    buffer: AtomicBuffer,
    offset: number,
    source: SocketAddress,
    transportIndex: number,
  ): void {
    const receiverId = RttMeasurementFlyweight.receiverId(buffer, offset);
    if (receiverId !== this.receiverId && receiverId !== NO_RECEIVER_ID) {
      return;
    }
    this.frameSink?.onRttMeasurement(buffer, offset, source, transportIndex);
  }

  /**
   * Called when a frame of a subscribed stream has arrived. Other streams are not considered: a sender sends all of its
   * streams to every receiver, so they do not show that the publishers for this endpoint still have the same address.
   */
  private onActivity(transportIndex: number): void {
    const nowNs = this.context.cachedNanoClock.nanoTime();
    if (this.multiRcvDestination === undefined) {
      this.timeOfLastActivityNs = nowNs;
    } else {
      this.multiRcvDestination.onActivity(transportIndex, nowNs);
    }
  }

  private sendToAll(connections: ImageConnections, length: number): void {
    if (this.multiRcvDestination === undefined) {
      this.sendFeedback(0, length, connections.get(0)!.controlAddress);
      return;
    }
    const nowNs = this.context.cachedNanoClock.nanoTime();
    for (let i = connections.length - 1; i >= 0; i--) {
      const connection = connections.get(i);
      if (connection !== undefined && nowNs - connection.timeOfLastActivityNs < DESTINATION_ADDRESS_TIMEOUT_NS) {
        this.sendFeedback(i, length, connection.controlAddress);
      }
    }
  }

  /** Sends `length` bytes of `feedback`. */
  protected sendFeedback(transportIndex: number, length: number, to: SocketAddress): void {
    const isSent =
      this.multiRcvDestination === undefined
        ? this.sendTo(this.feedbackMemory, FEEDBACK_OFFSET, length, to)
        : this.multiRcvDestination.sendTo(transportIndex, this.feedbackMemory, FEEDBACK_OFFSET, length, to);
    if (!isSent) {
      this.shortSends.increment();
    }
  }

  private destinations(): MultiRcvDestination {
    if (this.multiRcvDestination === undefined) {
      throw new AeronError('ILLEGAL_STATE', `channel has no destinations: ${this.originalUriString}`);
    }
    return this.multiRcvDestination;
  }
}

/** Whether an image can start at the position in a setup frame. */
function isSetupPossible(buffer: AtomicBuffer, offset: number): boolean {
  if (!SetupFlyweight.isValid(buffer, offset)) {
    return false;
  }
  const joinPosition = LogBufferDescriptor.computePosition(
    SetupFlyweight.activeTermId(buffer, offset),
    SetupFlyweight.termOffset(buffer, offset),
    LogBufferDescriptor.positionBitsToShift(SetupFlyweight.termLength(buffer, offset)),
    SetupFlyweight.initialTermId(buffer, offset),
  );
  return joinPosition >= 0 && joinPosition <= MAX_JOIN_POSITION;
}

function randomId(context: DriverContext): bigint {
  const { random } = context.platform;
  return (BigInt(random.nextInt32()) << 32n) | BigInt(random.nextInt32() >>> 0);
}
