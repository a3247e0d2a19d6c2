import { AeronError, type AtomicBuffer, type AtomicCounter, NULL_VALUE } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import {
  ChannelEndpointStatus,
  type ChannelUri,
  ErrorFlyweight,
  HeaderFlyweight,
  LocalSocketAddressStatus,
  LogBufferDescriptor,
  NakFlyweight,
  ResponseSetupFlyweight,
  RttMeasurementFlyweight,
  StatusMessageFlyweight,
  SystemCounterDescriptor,
} from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import type { DatagramBatch } from './datagram-batch.ts';
import { logNak } from './frame-events.ts';
import type { ControlFrameSink } from './frame-sinks.ts';
import {
  DESTINATION_TIMEOUT_NS,
  type DestinationSender,
  DynamicSndMultiDestination,
  ManualSndMultiDestination,
  type MultiSndDestination,
} from './multi-snd-destination.ts';
import { NameCheck } from './name-check.ts';
import type { UdpChannel } from './udp-channel.ts';
import { UdpChannelTransport } from './udp-channel-transport.ts';

/** The counters that show the state of an endpoint. The endpoint closes them. */
export interface SendChannelEndpointCounters {
  /** The 'snd-channel' counter. */
  readonly statusIndicator: AtomicCounter;
  /** The 'snd-local-sockaddr' counter. */
  readonly localSocketAddressIndicator: AtomicCounter;
  /** The 'mdc-num-dest' counter of a channel with `isMultiDestination`. */
  readonly mdcDestinations: AtomicCounter | undefined;
}

/** Resolves the names of endpoints again. When one has a new address, `Sender.onResolutionChange` is called. */
export interface EndpointResolver {
  /**
   * @param address the previous address of the name; undefined when it was unknown
   * @param isInUse whether a receiver responds from there: then the address is kept as long as the name still resolves
   *   to it, among others
   */
  reResolveEndpoint(
    endpoint: string,
    channelEndpoint: SendChannelEndpoint,
    address: SocketAddress | undefined,
    isInUse: boolean,
  ): void;
}

/**
 * The sending end of a channel, shared by all of its publications. It sends their datagrams, and passes status
 * messages, NAKs and other frames of receivers to the publication that they concern.
 *
 * The conductor creates, opens and closes the endpoint; the sender uses it in between.
 *
 * Upstream: `io.aeron.driver.media.SendChannelEndpoint`.
 */
export class SendChannelEndpoint extends UdpChannelTransport {
  private readonly counters: SendChannelEndpointCounters;
  /** The publications of the channel, by stream and session. */
  private readonly publications = new Map<number, Map<number, ControlFrameSink>>();
  private readonly multiSndDestination: MultiSndDestination | undefined;
  private readonly manualDestination: ManualSndMultiDestination | undefined;
  private readonly statusMessagesReceived: AtomicCounter;
  private readonly statusMessagesRejected: AtomicCounter;
  private readonly nakMessagesReceived: AtomicCounter;
  private readonly errorMessagesReceived: AtomicCounter;
  private refCount = 0;
  private readonly nameCheck: NameCheck;
  /** The last source that was equal to the connected address. Usually the next source is the same object. */
  private knownSource: SocketAddress | undefined;

  constructor(udpChannel: UdpChannel, counters: SendChannelEndpointCounters, context: DriverContext) {
    super(
      udpChannel,
      {
        endPointAddress: udpChannel.remoteControl,
        bindAddress: udpChannel.localControl,
        connectAddress:
          udpChannel.isMultiDestination || udpChannel.isResponseControlMode ? undefined : udpChannel.remoteData,
      },
      context.senderPortManager,
      context,
    );
    const { systemCounters, cachedNanoClock } = context;
    this.counters = counters;
    this.nameCheck = new NameCheck(cachedNanoClock.nanoTime());
    this.statusMessagesReceived = systemCounters.get(SystemCounterDescriptor.STATUS_MESSAGES_RECEIVED);
    this.statusMessagesRejected = systemCounters.get(SystemCounterDescriptor.STATUS_MESSAGES_REJECTED);
    this.nakMessagesReceived = systemCounters.get(SystemCounterDescriptor.NAK_MESSAGES_RECEIVED);
    this.errorMessagesReceived = systemCounters.get(SystemCounterDescriptor.ERROR_FRAMES_RECEIVED);
    const { mdcDestinations } = counters;
    if (mdcDestinations !== undefined && udpChannel.isManualControlMode) {
      this.manualDestination = new ManualSndMultiDestination(cachedNanoClock, mdcDestinations);
      this.multiSndDestination = this.manualDestination;
    } else if (mdcDestinations !== undefined && udpChannel.isDynamicControlMode) {
      this.multiSndDestination = new DynamicSndMultiDestination(cachedNanoClock, mdcDestinations, context);
    }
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

  incRef(): void {
    this.refCount++;
  }

  decRef(): void {
    this.refCount--;
  }

  /** Whether no publication is left, and the endpoint is not closing yet. */
  get shouldBeClosed(): boolean {
    const { statusIndicator } = this.counters;
    return this.refCount === 0 && !statusIndicator.isClosed && statusIndicator.get() !== ChannelEndpointStatus.CLOSING;
  }

  /** @throws AeronError CHANNEL_ENDPOINT_ERROR */
  openChannel(): void {
    const { statusIndicator, localSocketAddressIndicator } = this.counters;
    this.openDatagramChannel(statusIndicator);
    LocalSocketAddressStatus.updateBindAddress(
      localSocketAddressIndicator,
      this.bindAddressAndPort,
      this.context.countersManager.metaDataBuffer,
    );
    localSocketAddressIndicator.setRelease(ChannelEndpointStatus.ACTIVE);
  }

  /** @throws AeronError ILLEGAL_STATE unless the channel was just opened. */
  indicateActive(): void {
    const { statusIndicator } = this.counters;
    const status = statusIndicator.get();
    if (status !== ChannelEndpointStatus.INITIALIZING) {
      throw new AeronError('ILLEGAL_STATE', `channel cannot be registered unless INITIALIZING: status=${status}`);
    }
    statusIndicator.appendToLabel(this.bindAddressAndPort);
    statusIndicator.setRelease(ChannelEndpointStatus.ACTIVE);
  }

  indicateClosing(): void {
    this.counters.statusIndicator.setRelease(ChannelEndpointStatus.CLOSING);
  }

  override close(): void {
    super.close();
    this.counters.statusIndicator.close();
    this.counters.localSocketAddressIndicator.close();
    this.multiSndDestination?.close();
  }

  get publicationCount(): number {
    let count = 0;
    for (const bySessionId of this.publications.values()) {
      count += bySessionId.size;
    }
    return count;
  }

  registerForSend(publication: ControlFrameSink): void {
    let bySessionId = this.publications.get(publication.streamId);
    if (bySessionId === undefined) {
      bySessionId = new Map();
      this.publications.set(publication.streamId, bySessionId);
    }
    bySessionId.set(publication.sessionId, publication);
  }

  unregisterForSend(publication: ControlFrameSink): void {
    const bySessionId = this.publications.get(publication.streamId);
    bySessionId?.delete(publication.sessionId);
    if (bySessionId?.size === 0) {
      this.publications.delete(publication.streamId);
    }
  }

  /**
   * Sends a batch of datagrams of one publication to the address or the destinations of the channel, or to `to` when
   * the channel has none. Returns the number of datagrams, counted from the first, that were sent to every destination.
   */
  send(
    batch: DatagramBatch,
    to: SocketAddress | undefined = this.connectAddress,
    via: DestinationSender = this,
  ): number {
    if (this.multiSndDestination !== undefined) {
      return this.multiSndDestination.send(batch, via);
    }
    return to === undefined ? 0 : via.sendBatchTo(batch, to, 0);
  }

  /**
   * Disconnects the publications of aeron-ts clients when the receiver's host has reported that its port is closed, as
   * after its process was killed. Upstream waits for `publicationConnectionTimeoutNs`.
   */
  checkRefusal(): void {
    if (this.sendSocket?.takeRefusal() === true) {
      for (const bySessionId of this.publications.values()) {
        for (const publication of bySessionId.values()) {
          publication.onRefused();
        }
      }
    }
  }

  /** Processes one received datagram at `offset`. Malformed frames are counted. */
  onDatagram(buffer: AtomicBuffer, offset: number, length: number, source: SocketAddress): void {
    if (!this.isFromConnectedAddress(source) || !this.isValidFrame(buffer, offset, length, source)) {
      return;
    }
    switch (HeaderFlyweight.headerType(buffer, offset)) {
      case HeaderFlyweight.HDR_TYPE_NAK:
        this.onNakMessage(buffer, offset, source);
        break;
      case HeaderFlyweight.HDR_TYPE_SM:
        this.onStatusMessage(buffer, offset, source);
        break;
      case HeaderFlyweight.HDR_TYPE_ERR:
        this.onError(buffer, offset, source);
        break;
      case HeaderFlyweight.HDR_TYPE_RTTM:
        this.onRttMeasurement(buffer, offset, source);
        break;
      case HeaderFlyweight.HDR_TYPE_RSP_SETUP:
        this.onResponseSetup(buffer, offset);
        break;
    }
  }

  protected onStatusMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    const publication = this.findPublication(
      StatusMessageFlyweight.streamId(buffer, offset),
      StatusMessageFlyweight.sessionId(buffer, offset),
    );
    const termLength = publication?.termLength ?? LogBufferDescriptor.TERM_MAX_LENGTH;
    if (!StatusMessageFlyweight.isValid(buffer, offset, termLength)) {
      this.invalidPackets.increment();
      return;
    }
    this.statusMessagesReceived.incrementRelease();
    const flags = HeaderFlyweight.flags(buffer, offset);
    const isSetupRequest = (flags & StatusMessageFlyweight.SEND_SETUP_FLAG) !== 0;
    if (!isSetupRequest && publication !== undefined && !publication.isValidStatusMessage(buffer, offset)) {
      this.statusMessagesRejected.incrementRelease();
      return;
    }
    this.multiSndDestination?.onStatusMessage(buffer, offset, source);
    if (publication === undefined) {
      return;
    }
    if (isSetupRequest) {
      this.nameCheck.onNewReceiver(this.context.cachedNanoClock.nanoTime());
      publication.onSetupRequest(buffer, offset, source);
    } else {
      publication.onStatusMessage(buffer, offset, source);
    }
  }

  protected onNakMessage(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    const { eventLog } = this.context;
    if (eventLog !== undefined) {
      logNak(eventLog, 'NAK_RECEIVED', source, buffer, offset, this.originalUriString);
    }
    const publication = this.findPublication(
      NakFlyweight.streamId(buffer, offset),
      NakFlyweight.sessionId(buffer, offset),
    );
    if (publication === undefined) {
      return;
    }
    if (!NakFlyweight.isValid(buffer, offset, publication.termLength)) {
      this.invalidPackets.increment();
      return;
    }
    this.nakMessagesReceived.incrementRelease();
    publication.onNak(buffer, offset, source);
  }

  protected onRttMeasurement(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    this.findPublication(
      RttMeasurementFlyweight.streamId(buffer, offset),
      RttMeasurementFlyweight.sessionId(buffer, offset),
    )?.onRttMeasurement(buffer, offset, source);
  }

  private onError(buffer: AtomicBuffer, offset: number, source: SocketAddress): void {
    this.errorMessagesReceived.incrementRelease();
    const destinationRegistrationId =
      this.multiSndDestination?.findRegistrationId(buffer, offset, source) ?? NULL_VALUE;
    this.findPublication(ErrorFlyweight.streamId(buffer, offset), ErrorFlyweight.sessionId(buffer, offset))?.onError(
      buffer,
      offset,
      source,
      destinationRegistrationId,
    );
  }

  private onResponseSetup(buffer: AtomicBuffer, offset: number): void {
    this.findPublication(
      ResponseSetupFlyweight.streamId(buffer, offset),
      ResponseSetupFlyweight.sessionId(buffer, offset),
    )?.onResponseSetup(buffer, offset);
  }

  /** @throws AeronError INVALID_CHANNEL unless clients can add destinations to the channel. */
  validateAllowsManualControl(): void {
    if (this.manualDestination === undefined) {
      throw new AeronError('INVALID_CHANNEL', `channel does not allow manual control: ${this.originalUriString}`);
    }
  }

  /**
   * @throws AeronError TOO_MANY_DESTINATIONS; INVALID_CHANNEL when the address does not belong to the socket's family
   */
  addDestination(channelUri: ChannelUri, address: SocketAddress | undefined, registrationId: number): void {
    if (address !== undefined) {
      this.checkFamily(address, channelUri.toString());
    }
    this.manualDestination?.addDestination(channelUri.get('endpoint')!, address, registrationId);
  }

  /** Returns the destination from which feedback has come; undefined when its source is not the address of any. */
  destinationAt(source: SocketAddress): SocketAddress | undefined {
    return this.multiSndDestination?.addressOf(source);
  }

  /** Like `destinationAt`, but also for a channel with one unicast destination. */
  receiverAt(source: SocketAddress): SocketAddress | undefined {
    return this.isMulticast ? undefined : (this.connectAddress ?? this.destinationAt(source));
  }

  /** Whether a destination was added with this 'host:port'. */
  hasDestination(endpoint: string): boolean {
    return this.manualDestination?.has(endpoint) ?? false;
  }

  removeDestination(endpoint: string, address: SocketAddress | undefined): void {
    this.manualDestination?.removeDestination(endpoint, address);
  }

  removeDestinationById(registrationId: number): void {
    this.manualDestination?.removeDestinationById(registrationId);
  }

  /**
   * Requests a new lookup for the name of the endpoint, or of each destination, when it has been silent for a while, or
   * when its address may now belong to another machine.
   */
  checkForReResolution(nowNs: number, resolver: EndpointResolver): void {
    if (this.manualDestination !== undefined) {
      this.manualDestination.checkForReResolution(nowNs, (endpoint, address, isInUse) =>
        resolver.reResolveEndpoint(endpoint, this, address, isInUse),
      );
      return;
    }
    const endpoint = this.udpChannel.channelUri.get('endpoint');
    const isNamed = endpoint !== undefined && !this.udpChannel.isMulticast && this.connectAddress !== undefined;
    if (!isNamed) {
      return;
    }
    const isInUse = !this.isWithoutStatusMessages(nowNs);
    if (this.nameCheck.poll(nowNs, !isInUse)) {
      resolver.reResolveEndpoint(endpoint, this, this.connectAddress!, isInUse);
    }
  }

  /**
   * Whether the new address of the endpoint's name should replace the current one: it differs, and the current one has
   * been silent for a while.
   */
  isOutdatedBy(address: SocketAddress): boolean {
    const { connectAddress } = this;
    return (
      connectAddress !== undefined &&
      !connectAddress.equals(address) &&
      this.isWithoutStatusMessages(this.context.cachedNanoClock.nanoTime())
    );
  }

  /**
   * Changes the address of the endpoint, or of the destinations with this endpoint.
   * @throws AeronError INVALID_CHANNEL when a destination's new address does not belong to the socket's family; the old
   *   one stays
   */
  resolutionChange(endpoint: string, newAddress: SocketAddress): void {
    if (this.manualDestination === undefined) {
      this.updateEndpoint(newAddress);
      this.counters.statusIndicator.setRelease(ChannelEndpointStatus.ACTIVE);
    } else {
      this.checkFamily(newAddress, endpoint);
      this.manualDestination.updateDestination(endpoint, newAddress);
    }
  }

  /** @throws AeronError INVALID_CHANNEL when the tags match and the channels do not. */
  matchesTag(udpChannel: UdpChannel): boolean {
    return udpChannel.matchesTag(this.udpChannel, undefined, this.connectAddress);
  }

  /**
   * Filters by source address, like a connected socket: a unicast publication has one peer, and ignores all others.
   * Receivers of a multicast group and of destinations may respond from any address.
   */
  private isFromConnectedAddress(source: SocketAddress): boolean {
    const { connectAddress } = this;
    if (connectAddress === undefined || connectAddress.isMulticast || source === this.knownSource) {
      return true;
    }
    const isKnown =
      source.port === connectAddress.port && (source.host === connectAddress.host || connectAddress.isAny);
    if (isKnown) {
      this.knownSource = source;
    }
    return isKnown;
  }

  override updateEndpoint(newAddress: SocketAddress): void {
    super.updateEndpoint(newAddress);
    this.knownSource = undefined;
  }

  /** The slowest destination limits the stream, so one that cannot receive anything would stop it. */
  private checkFamily(address: SocketAddress, destination: string): void {
    if (address.family !== this.udpChannel.family) {
      throw new AeronError(
        'INVALID_CHANNEL',
        `an IPv${this.udpChannel.family} channel cannot send to ${address}: ` +
          `destination=${destination} channel=${this.originalUriString}`,
      );
    }
  }

  private findPublication(streamId: number, sessionId: number): ControlFrameSink | undefined {
    return this.publications.get(streamId)?.get(sessionId);
  }

  private isWithoutStatusMessages(nowNs: number): boolean {
    for (const bySessionId of this.publications.values()) {
      for (const publication of bySessionId.values()) {
        if (publication.timeOfLastStatusMessageNs + DESTINATION_TIMEOUT_NS >= nowNs) {
          return false;
        }
      }
    }
    return true;
  }
}
