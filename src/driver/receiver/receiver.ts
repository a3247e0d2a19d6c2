import {
  type Agent,
  type AtomicCounter,
  type CachedNanoClock,
  type DutyCycleTracker,
  ReadySet,
  SECOND_NS,
} from '../../agrona/internal.ts';
import { AeronEvent, type SocketAddress } from '../../platform/mod.ts';
import { SystemCounterDescriptor } from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import { DataTransportPoller } from '../media/data-transport-poller.ts';
import type { ControlResolver, ReceiveChannelEndpoint } from '../media/receive-channel-endpoint.ts';
import type { ReceiveDestinationTransport } from '../media/receive-destination-transport.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import { alignedIntervalNs, MANY_STREAMS, rareIntervalNs } from '../streams/aligned-interval.ts';
import type { PublicationImage } from '../streams/image/publication-image.ts';
import {
  DataPacketDispatcher,
  type ImageRequests,
  type PendingSetups,
  SessionState,
} from './data-packet-dispatcher.ts';
import type { PendingSetupMessage } from './pending-setup-message.ts';

const PENDING_SETUPS_TIMEOUT_NS = SECOND_NS;
/** The maximum number of pending setup requests caused by data frames. Further sessions have to wait. */
const PENDING_SETUPS_LIMIT = 1024;

/** Requests from the receiver to the conductor. */
export interface ReceiverRequests extends ControlResolver, ImageRequests {}

/** Parameters for creating a receiver. */
export interface ReceiverOptions {
  readonly context: DriverContext;
  readonly requests: ReceiverRequests;
}

/**
 * The agent that receives. It passes datagrams from the sockets of all receive channel endpoints to their images, sends
 * the images' feedback to the senders, and requests setup frames.
 *
 * The `on...` methods are commands of the conductor, which runs in the same thread.
 *
 * Upstream: `io.aeron.driver.Receiver`.
 */
export class Receiver implements Agent, PendingSetups {
  readonly roleName = 'receiver';
  private readonly ctx: DriverContext;
  private readonly requests: ReceiverRequests;
  private readonly poller: DataTransportPoller;
  private readonly cachedNanoClock: CachedNanoClock;
  private readonly dutyCycleTracker: DutyCycleTracker;
  private readonly bytesReceived: AtomicCounter;
  private readonly resolutionChanges: AtomicCounter;
  private readonly dispatchers = new Map<ReceiveChannelEndpoint, DataPacketDispatcher>();
  private images: PublicationImage[] = [];
  private readonly readySet: ReadySet<PublicationImage> = new ReadySet();
  private statusMessageIntervalNs: number;
  private pendingSetups: PendingSetupMessage[] = [];
  private isPendingSetupsLimitReported = false;
  private reResolutionDeadlineNs = 0;

  constructor({ context: ctx, requests }: ReceiverOptions) {
    this.ctx = ctx;
    this.requests = requests;
    this.dutyCycleTracker = ctx.receiverDutyCycleTracker;
    this.poller = new DataTransportPoller(
      ctx.platform.network,
      ctx.readableSockets,
      ctx.receiverIoVectorCapacity,
      ctx.errorHandler,
    );
    this.cachedNanoClock = ctx.cachedNanoClock;
    this.statusMessageIntervalNs = ctx.statusMessageTimeoutNs;
    this.bytesReceived = ctx.systemCounters.get(SystemCounterDescriptor.BYTES_RECEIVED);
    this.resolutionChanges = ctx.systemCounters.get(SystemCounterDescriptor.RESOLUTION_CHANGES);
  }

  onStart(): void {
    const nowNs = this.ctx.platform.clock.nanoTime();
    this.cachedNanoClock.update(nowNs);
    this.dutyCycleTracker.update(nowNs);
    this.reResolutionDeadlineNs = nowNs + this.ctx.reResolutionCheckIntervalNs;
  }

  doWork(nowNs: number = this.ctx.platform.clock.nanoTime(), defersPeriodicWork: boolean = false): number {
    this.cachedNanoClock.update(nowNs);
    this.dutyCycleTracker.measureAndUpdate(nowNs);

    const bytesReceived = this.poller.pollTransports(nowNs);
    if (bytesReceived > 0) {
      this.bytesReceived.getAndAddRelease(bytesReceived);
    }
    let workCount = bytesReceived;
    const ready = this.readySet.readyAt(nowNs, defersPeriodicWork);
    for (let i = ready.length - 1; i >= 0; i--) {
      const entry = ready[i]!;
      workCount += this.serveImage(entry.item, nowNs);
      this.readySet.rest(entry, nowNs, entry.item.idleUntilNs);
    }
    workCount += this.checkPendingSetups(nowNs);
    this.checkForReResolutions(nowNs);
    return workCount;
  }

  /** Repeats the last status messages of all images, for the notes of a stand-in. */
  repeatStatusMessages(): void {
    for (const image of this.images) {
      image.repeatStatusMessage();
    }
  }

  /** Closes the endpoints that are still open. */
  onClose(): void {
    this.poller.close();
  }

  /** Returns false when too many setups of unknown sessions are pending. Periodic requests are always accepted. */
  addPendingSetupMessage(
    sessionId: number,
    streamId: number,
    transportIndex: number,
    channelEndpoint: ReceiveChannelEndpoint,
    periodic: boolean,
    controlAddress: SocketAddress,
  ): boolean {
    if (!periodic && this.pendingSetups.length >= PENDING_SETUPS_LIMIT) {
      this.reportPendingSetupsLimit(streamId, controlAddress);
      return false;
    }
    this.pendingSetups.push({
      sessionId,
      streamId,
      transportIndex,
      channelEndpoint,
      isPeriodic: periodic,
      controlAddress,
      timeOfStatusMessageNs: this.cachedNanoClock.nanoTime(),
    });
    return true;
  }

  /** Subscribes to one session of a stream, or to all of them. */
  onAddSubscription(channelEndpoint: ReceiveChannelEndpoint, streamId: number, sessionId?: number): void {
    this.dispatchers.get(channelEndpoint)?.addSubscription(streamId, sessionId);
    if (sessionId !== undefined) {
      this.onRequestSetup(channelEndpoint, streamId, sessionId);
    }
  }

  onRemoveSubscription(channelEndpoint: ReceiveChannelEndpoint, streamId: number, sessionId?: number): void {
    this.dispatchers.get(channelEndpoint)?.removeSubscription(streamId, sessionId);
    if (sessionId !== undefined) {
      this.removePendingSetups(
        (pending) =>
          pending.channelEndpoint === channelEndpoint &&
          pending.streamId === streamId &&
          pending.sessionId === sessionId,
      );
    }
  }

  /** Requests the setup of a session from the sender at the control address, if the channel has one. */
  onRequestSetup(channelEndpoint: ReceiveChannelEndpoint, streamId: number, sessionId: number): void {
    const controlAddress = channelEndpoint.explicitControlAddress;
    if (controlAddress !== undefined) {
      channelEndpoint.sendSetupElicitingStatusMessage(0, controlAddress, sessionId, streamId);
    }
  }

  onNewPublicationImage(channelEndpoint: ReceiveChannelEndpoint, image: PublicationImage): void {
    for (const other of this.images) {
      if (
        other.channelEndpoint === channelEndpoint &&
        other.streamId === image.streamId &&
        other.sessionId === image.sessionId
      ) {
        other.onSuccessor();
      }
    }
    this.images.push(image);
    this.readySet.add(image, image.hint);
    this.chooseStatusMessageInterval();
    this.dispatchers.get(channelEndpoint)?.addPublicationImage(image);
    this.ctx.platform.standIn?.note(false, () => image.repeatStatusMessage());
  }

  onRemovePublicationImage(image: PublicationImage): void {
    this.images = this.images.filter((other) => other !== image);
    this.readySet.remove(image);
    this.chooseStatusMessageInterval();
    this.dispatchers.get(image.channelEndpoint)?.removePublicationImage(image);
  }

  onRegisterReceiveChannelEndpoint(channelEndpoint: ReceiveChannelEndpoint): void {
    const { streamSessionLimit, errorHandler } = this.ctx;
    const dispatcher = new DataPacketDispatcher(channelEndpoint, this.requests, this, streamSessionLimit, errorHandler);
    this.dispatchers.set(channelEndpoint, dispatcher);
    channelEndpoint.frameSink = dispatcher;
    if (channelEndpoint.hasDestinationControl) {
      return;
    }
    this.poller.registerForRead(channelEndpoint, channelEndpoint, 0);
    this.elicitSetupsPeriodically(channelEndpoint, 0, channelEndpoint.explicitControlAddress);
  }

  /** Removes an endpoint without images, so that the conductor can close it. */
  onCloseReceiveChannelEndpoint(channelEndpoint: ReceiveChannelEndpoint): void {
    this.poller.cancelReadForAllTransports(channelEndpoint);
    this.removePendingSetups((pending) => pending.channelEndpoint === channelEndpoint);
    this.dispatchers.delete(channelEndpoint);
  }

  onRemoveCoolDown(channelEndpoint: ReceiveChannelEndpoint, sessionId: number, streamId: number): void {
    this.forgetSession(channelEndpoint, sessionId, streamId, SessionState.ON_COOL_DOWN);
  }

  onRemoveInitInProgress(channelEndpoint: ReceiveChannelEndpoint, sessionId: number, streamId: number): void {
    this.forgetSession(channelEndpoint, sessionId, streamId, SessionState.INIT_IN_PROGRESS);
  }

  onAddDestination(channelEndpoint: ReceiveChannelEndpoint, transport: ReceiveDestinationTransport): void {
    const transportIndex = channelEndpoint.addDestination(transport);
    this.poller.registerForRead(channelEndpoint, transport, transportIndex);
    this.elicitSetupsPeriodically(channelEndpoint, transportIndex, transport.explicitControlAddress);
    for (const image of this.images) {
      if (image.channelEndpoint === channelEndpoint) {
        image.sources.addDestination(transportIndex, transport);
      }
    }
  }

  /** Returns the transport of the destination, for the conductor to close; undefined when there is no such destination. */
  onRemoveDestination(
    channelEndpoint: ReceiveChannelEndpoint,
    udpChannel: UdpChannel,
  ): ReceiveDestinationTransport | undefined {
    const transportIndex = channelEndpoint.indexOfDestination(udpChannel);
    const transport = channelEndpoint.destination(transportIndex);
    if (transport === undefined) {
      return undefined;
    }
    this.poller.cancelRead(channelEndpoint, transport);
    channelEndpoint.removeDestination(transportIndex);
    this.removePendingSetups(
      (pending) => pending.channelEndpoint === channelEndpoint && pending.transportIndex === transportIndex,
    );
    for (const image of this.images) {
      if (image.channelEndpoint === channelEndpoint) {
        image.sources.removeDestination(transportIndex);
      }
    }
    return transport;
  }

  /** Called when the control name of a channel or of a destination has a new address. */
  onResolutionChange(channelEndpoint: ReceiveChannelEndpoint, udpChannel: UdpChannel, newAddress: SocketAddress): void {
    const transportIndex = channelEndpoint.hasDestinationControl ? channelEndpoint.indexOfDestination(udpChannel) : 0;
    for (const pending of this.pendingSetups) {
      if (
        pending.isPeriodic &&
        pending.channelEndpoint === channelEndpoint &&
        pending.transportIndex === transportIndex
      ) {
        pending.controlAddress = newAddress;
        this.resolutionChanges.getAndAddRelease(1);
      }
    }
    channelEndpoint.updateControlAddress(transportIndex, newAddress);
  }

  onRejectImage(registrationId: number, reason: string): void {
    this.images.find((image) => image.registrationId === registrationId)?.reject(reason);
  }

  private chooseStatusMessageInterval(): void {
    const { statusMessageTimeoutNs, publicationConnectionTimeoutNs } = this.ctx;
    this.statusMessageIntervalNs =
      this.images.length < MANY_STREAMS
        ? statusMessageTimeoutNs
        : rareIntervalNs(statusMessageTimeoutNs, publicationConnectionTimeoutNs);
  }

  private serveImage(image: PublicationImage, nowNs: number): number {
    if (image.sources.isAlive(nowNs)) {
      const intervalNs = this.statusMessageIntervalNs;
      return image.sendFeedback(
        nowNs,
        this.images.length < MANY_STREAMS ? alignedIntervalNs(nowNs, intervalNs) : intervalNs,
      );
    }
    this.onRemovePublicationImage(image);
    return 1;
  }

  private forgetSession(
    channelEndpoint: ReceiveChannelEndpoint,
    sessionId: number,
    streamId: number,
    state: SessionState,
  ): void {
    this.dispatchers.get(channelEndpoint)?.removeSessionInterestByState(sessionId, streamId, state);
  }

  private elicitSetupsPeriodically(
    channelEndpoint: ReceiveChannelEndpoint,
    transportIndex: number,
    controlAddress: SocketAddress | undefined,
  ): void {
    if (controlAddress !== undefined) {
      this.addPendingSetupMessage(0, 0, transportIndex, channelEndpoint, true, controlAddress);
      channelEndpoint.sendSetupElicitingStatusMessage(transportIndex, controlAddress, 0, 0);
    }
  }

  private checkPendingSetups(nowNs: number): number {
    let workCount = 0;
    let hasExpired = false;
    for (const pending of this.pendingSetups) {
      if (nowNs - pending.timeOfStatusMessageNs <= PENDING_SETUPS_TIMEOUT_NS) {
        continue;
      }
      if (!pending.isPeriodic) {
        hasExpired = true;
      } else if (this.dispatchers.get(pending.channelEndpoint)?.shouldElicitSetupMessage()) {
        pending.timeOfStatusMessageNs = nowNs;
        pending.channelEndpoint.sendSetupElicitingStatusMessage(
          pending.transportIndex,
          pending.controlAddress,
          pending.sessionId,
          pending.streamId,
        );
        workCount++;
      }
    }
    if (hasExpired) {
      workCount += this.removePendingSetups(
        (pending) => !pending.isPeriodic && nowNs - pending.timeOfStatusMessageNs > PENDING_SETUPS_TIMEOUT_NS,
      );
    }
    return workCount;
  }

  /** Returns the number of removed entries. */
  private removePendingSetups(isRemoved: (pending: PendingSetupMessage) => boolean): number {
    const kept: PendingSetupMessage[] = [];
    for (const pending of this.pendingSetups) {
      if (isRemoved(pending)) {
        const { channelEndpoint, sessionId, streamId } = pending;
        this.forgetSession(channelEndpoint, sessionId, streamId, SessionState.PENDING_SETUP_FRAME);
      } else {
        kept.push(pending);
      }
    }
    const removedCount = this.pendingSetups.length - kept.length;
    this.pendingSetups = kept;
    this.isPendingSetupsLimitReported = this.isPendingSetupsLimitReported && removedCount === 0;
    return removedCount;
  }

  private reportPendingSetupsLimit(streamId: number, controlAddress: SocketAddress): void {
    if (!this.isPendingSetupsLimitReported) {
      this.isPendingSetupsLimitReported = true;
      this.ctx.errorHandler(
        new AeronEvent(
          'PENDING_SETUPS_LIMIT',
          `${PENDING_SETUPS_LIMIT} new streams are being set up, which is the limit: a session of stream ${streamId} from ` +
            `${controlAddress} waits until some of them are ready or have timed out`,
        ),
      );
    }
  }

  private checkForReResolutions(nowNs: number): void {
    const intervalNs = this.ctx.reResolutionCheckIntervalNs;
    if (intervalNs > 0 && nowNs > this.reResolutionDeadlineNs) {
      this.reResolutionDeadlineNs = nowNs + intervalNs;
      this.poller.checkForReResolutions(nowNs, this.requests);
    }
  }
}
