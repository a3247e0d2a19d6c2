import {
  type Agent,
  type AtomicCounter,
  type DutyCycleTracker,
  type ReadyEntry,
  ReadySet,
} from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { type ChannelUri, SystemCounterDescriptor } from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import { ControlTransportPoller } from '../media/control-transport-poller.ts';
import type { EndpointResolver, SendChannelEndpoint } from '../media/send-channel-endpoint.ts';
import { MANY_STREAMS, rareIntervalNs } from '../streams/aligned-interval.ts';
import { HEARTBEAT_INTERVAL_NS, type StreamSender } from '../streams/network/stream-sender.ts';

/** Parameters for creating a sender. */
export interface SenderOptions {
  readonly context: DriverContext;
  readonly resolver: EndpointResolver;
}

const isWaiting = ({ item }: ReadyEntry<StreamSender>): boolean => item.isWaiting;

/**
 * The agent that sends. In each duty cycle, every ready publication can send. The feedback of receivers is read when
 * nothing was sent, when the system did not accept all datagrams, every `sendToStatusMessagePollRatio` duty cycles, and
 * at least twice in each status message interval.
 *
 * The `on...` methods are commands of the conductor, which runs in the same thread.
 *
 * Upstream: `io.aeron.driver.Sender`.
 */
export class Sender implements Agent {
  readonly roleName = 'sender';
  private readonly context: DriverContext;
  private readonly resolver: EndpointResolver;
  private readonly dutyCycleTracker: DutyCycleTracker;
  private readonly controlTransportPoller: ControlTransportPoller;
  private readonly totalBytesSent: AtomicCounter;
  private readonly resolutionChanges: AtomicCounter;
  private readonly shortSends: AtomicCounter;
  private readonly statusMessageReadTimeoutNs: number;
  private publications: StreamSender[] = [];
  private readonly readySet: ReadySet<StreamSender> = new ReadySet({ readsData: true });
  private roundRobinIndex = 0;
  private dutyCycleCounter = 0;
  private controlPollDeadlineNs = 0;
  private reResolutionDeadlineNs = 0;

  constructor({ context, resolver }: SenderOptions) {
    const { systemCounters } = context;
    this.context = context;
    this.resolver = resolver;
    this.dutyCycleTracker = context.senderDutyCycleTracker;
    this.controlTransportPoller = new ControlTransportPoller(
      context.platform,
      context.readableSockets,
      context.errorHandler,
    );
    this.totalBytesSent = systemCounters.get(SystemCounterDescriptor.BYTES_SENT);
    this.resolutionChanges = systemCounters.get(SystemCounterDescriptor.RESOLUTION_CHANGES);
    this.shortSends = systemCounters.get(SystemCounterDescriptor.SHORT_SENDS);
    this.statusMessageReadTimeoutNs = Math.floor(context.statusMessageTimeoutNs / 2);
  }

  onStart(): void {
    const nowNs = this.context.platform.clock.nanoTime();
    this.context.cachedNanoClock.update(nowNs);
    this.dutyCycleTracker.update(nowNs);
    this.reResolutionDeadlineNs = nowNs + this.context.reResolutionCheckIntervalNs;
  }

  /** The earliest `StreamSender.timerDeadlineNs`. A publication that has one does not rest. */
  get deadlineNs(): number {
    let deadlineNs = Number.POSITIVE_INFINITY;
    for (const { item } of this.readySet.ready()) {
      deadlineNs = Math.min(deadlineNs, item.timerDeadlineNs);
    }
    return deadlineNs;
  }

  /** Whether every publication rests. */
  get isDrained(): boolean {
    return this.readySet.ready().length === 0;
  }

  doWork(nowNs: number = this.context.platform.clock.nanoTime(), defersPeriodicWork: boolean = false): number {
    const { context } = this;
    context.cachedNanoClock.update(nowNs);
    this.dutyCycleTracker.measureAndUpdate(nowNs);

    const shortSendsBefore = this.shortSends.getPlain();
    const bytesSent = this.doSend(nowNs, defersPeriodicWork);
    context.readableSockets.hasSent = bytesSent > 0;
    let bytesReceived = 0;
    if (
      bytesSent === 0 ||
      ++this.dutyCycleCounter >= context.sendToStatusMessagePollRatio ||
      this.controlPollDeadlineNs < nowNs ||
      this.shortSends.getPlain() > shortSendsBefore
    ) {
      bytesReceived = this.controlTransportPoller.pollTransports();
      this.dutyCycleCounter = 0;
      this.controlPollDeadlineNs = nowNs + this.statusMessageReadTimeoutNs;
    }
    if (context.reResolutionCheckIntervalNs > 0 && this.reResolutionDeadlineNs < nowNs) {
      this.reResolutionDeadlineNs = nowNs + context.reResolutionCheckIntervalNs;
      this.controlTransportPoller.checkForReResolutions(nowNs, this.resolver);
    }
    // Feedback that no publication was waiting for does not count as work, so that the thread may sleep at once.
    return bytesReceived > 0 && !this.readySet.ready().some(isWaiting) ? bytesSent : bytesSent + bytesReceived;
  }

  /** Repeats the heartbeats of all publications, as if there were no new data, for the notes of a stand-in. */
  repeatHeartbeats(): void {
    for (const publication of this.publications) {
      publication.repeatHeartbeat();
    }
  }

  /** Closes the endpoints that are still open. */
  onClose(): void {
    this.controlTransportPoller.close();
  }

  onRegisterSendChannelEndpoint(channelEndpoint: SendChannelEndpoint): void {
    this.controlTransportPoller.registerForRead(channelEndpoint);
  }

  /** Removes an endpoint without publications, so that the conductor can close it. */
  onCloseSendChannelEndpoint(channelEndpoint: SendChannelEndpoint): void {
    this.controlTransportPoller.cancelRead(channelEndpoint);
  }

  onNewPublication(publication: StreamSender): void {
    this.publications = [...this.publications, publication];
    this.readySet.add(publication, publication.hint);
    publication.channelEndpoint.registerForSend(publication);
  }

  onRemovePublication(publication: StreamSender): void {
    this.publications = this.publications.filter((candidate) => candidate !== publication);
    this.readySet.remove(publication);
    publication.channelEndpoint.unregisterForSend(publication);
  }

  onAddDestination(
    channelEndpoint: SendChannelEndpoint,
    channelUri: ChannelUri,
    address: SocketAddress | undefined,
    registrationId: number,
  ): void {
    channelEndpoint.addDestination(channelUri, address, registrationId);
  }

  onRemoveDestination(
    channelEndpoint: SendChannelEndpoint,
    endpoint: string,
    address: SocketAddress | undefined,
  ): void {
    channelEndpoint.removeDestination(endpoint, address);
  }

  onRemoveDestinationById(channelEndpoint: SendChannelEndpoint, registrationId: number): void {
    channelEndpoint.removeDestinationById(registrationId);
  }

  onResolutionChange(channelEndpoint: SendChannelEndpoint, endpoint: string, newAddress: SocketAddress): void {
    channelEndpoint.resolutionChange(endpoint, newAddress);
    this.resolutionChanges.incrementRelease();
  }

  /** Lets every ready publication send, starting with a different one each time. Returns the number of bytes sent. */
  private doSend(nowNs: number, defersPeriodicWork: boolean): number {
    const ready = this.readySet.readyAt(nowNs, defersPeriodicWork);
    const { length } = ready;
    if (this.roundRobinIndex >= length) {
      this.roundRobinIndex = 0;
    }
    const areFew = this.publications.length < MANY_STREAMS;
    const intervalNs = areFew
      ? HEARTBEAT_INTERVAL_NS
      : rareIntervalNs(HEARTBEAT_INTERVAL_NS, this.context.imageLivenessTimeoutNs);
    let index = this.roundRobinIndex++;
    let bytesSent = 0;
    for (let i = 0; i < length; i++) {
      const entry = ready[index]!;
      const sent = entry.item.send(nowNs, areFew, intervalNs);
      this.readySet.rest(entry, nowNs, entry.item.idleUntilNs);
      bytesSent += sent;
      index = index + 1 === length ? 0 : index + 1;
    }
    if (bytesSent > 0) {
      this.totalBytesSent.getAndAddRelease(bytesSent);
    }
    return bytesSent;
  }
}
