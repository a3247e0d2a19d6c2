import { type Agent, MILLISECOND_NS } from '../../agrona/internal.ts';
import type { DriverBell, SocketAddress } from '../../platform/mod.ts';
import { ChannelParameters, type PublicationErrorFrame, SystemCounterDescriptor } from '../../protocol/internal.ts';
import { ChannelParser } from '../channel/channel-parser.ts';
import { LogFreer } from '../logs/log-freer.ts';
import type { ReceiveChannelEndpoint } from '../media/receive-channel-endpoint.ts';
import type { SendChannelEndpoint } from '../media/send-channel-endpoint.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import type { ImageRequest } from '../receiver/data-packet-dispatcher.ts';
import type { Stream } from '../streams/stream.ts';
import { ClientCommandAdapter } from './client-command-adapter.ts';
import { ClientRegistry } from './client-registry.ts';
import type { ConductorContext } from './conductor-context.ts';
import { CounterCommands } from './counter-commands.ts';
import { DestinationCommands } from './destination-commands.ts';
import { DriverResources } from './driver-resources.ts';
import { ImageCreator } from './image-creator.ts';
import { IpcPublicationAdder } from './ipc-publication-adder.ts';
import { NetworkPublicationAdder } from './network-publication-adder.ts';
import { PublicationCommands } from './publication-commands.ts';
import { ReResolutions } from './re-resolutions.ts';
import { ReceiveChannelEndpoints } from './receive-channel-endpoints.ts';
import { Rejections } from './rejections.ts';
import type { ConductorRequests } from './request-queue.ts';
import { ResourceLifecycle } from './resource-lifecycle.ts';
import { SendChannelEndpoints } from './send-channel-endpoints.ts';
import { SubscriptionCommands } from './subscription-commands.ts';
import { SubscriptionLinker } from './subscription-linker.ts';

const CLOCK_UPDATE_INTERVAL_NS = MILLISECOND_NS;
/** The maximum delay of commands, heartbeats and timers of a quiet driver: well below their intervals and timeouts. */
const QUIET_PARK_NS = 25 * MILLISECOND_NS;
/** The maximum difference between the time that has passed on the machine's clock and for this thread. */
const LONGEST_MISSED_MS = 500;
/** The heartbeat value that tells clients that the driver has closed. */
const NO_HEARTBEAT = -1;
/** The maximum number of commands, and of new images, in one duty cycle. Clients read more events than that in theirs. */
const DRAIN_LIMIT = 64;
/**
 * Commands and new images get as much time as the rest of the last duty cycle took, within these bounds. With a fixed
 * time, a busy thread would hardly get to them. Mapping a log takes a while.
 */
const MIN_DRAIN_NS = 2 * MILLISECOND_NS;
const MAX_DRAIN_NS = 50 * MILLISECOND_NS;

/**
 * The agent that owns all resources: clients, publications, subscriptions, images and counters. It executes the
 * commands of clients and the requests of the sender and the receiver.
 *
 *     clients --commands--> ring buffer --> ClientCommandAdapter --> ...Commands --> DriverResources
 *     sender, receiver --requests--> RequestQueue ------------------> ImageCreator ------^
 *     in each timer interval: ResourceLifecycle checks all of them, and removes those that have ended
 *     in each duty cycle: positions and limits of the ready streams follow their consumers
 *
 * Upstream: `io.aeron.driver.DriverConductor`.
 */
export class DriverConductor implements Agent, ConductorRequests {
  readonly roleName = 'driver-conductor';
  /** The number of timer checks that had nothing to tell clients. */
  silentCheckCount = 0;
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;
  readonly #reResolutions: ReResolutions;
  readonly #receiveEndpoints: ReceiveChannelEndpoints;
  readonly #images: ImageCreator;
  readonly #rejections: Rejections;
  readonly #lifecycle: ResourceLifecycle;
  readonly #logFreer: LogFreer;
  readonly #clientCommandAdapter: ClientCommandAdapter;
  readonly #damagedStreams = new WeakSet<Stream>();
  #isSpaceScarce: boolean = false;
  /** When the last duty cycle reached its limit for commands and images; undefined if it did not. */
  #drainStoppedNs: number | undefined;
  #timerCheckDeadlineNs = 0;
  #clockUpdateDeadlineNs = 0;
  #timeOfLastToDriverPositionChangeNs = 0;
  #lastCommandConsumerPosition: number;

  constructor(ctx: ConductorContext) {
    const resources = new DriverResources(ctx);
    const linker = new SubscriptionLinker(ctx, resources);
    const channels = new ChannelParser(ctx, ctx.names);
    const clients = new ClientRegistry(ctx, resources);
    const sendEndpoints = new SendChannelEndpoints(ctx, resources);
    const receiveEndpoints = new ReceiveChannelEndpoints(ctx, resources);
    const publications = new PublicationCommands(ctx, resources, clients);
    const subscriptions = new SubscriptionCommands(ctx, resources, clients, channels, receiveEndpoints, linker);
    const logFreer = new LogFreer(ctx.resourceFreeLimit, ctx.systemCounters.get(SystemCounterDescriptor.FREE_FAILS));
    this.#ctx = ctx;
    this.#resources = resources;
    this.#reResolutions = new ReResolutions(channels, ctx.errorHandler);
    this.#receiveEndpoints = receiveEndpoints;
    this.#images = new ImageCreator(ctx, resources, linker);
    this.#rejections = new Rejections(ctx, resources, linker);
    this.#logFreer = logFreer;
    this.#lifecycle = new ResourceLifecycle({
      ctx,
      resources,
      linker,
      sendEndpoints,
      receiveEndpoints,
      subscriptions,
      logFreer,
    });
    this.#clientCommandAdapter = new ClientCommandAdapter(ctx, {
      clients,
      publications,
      ipcPublications: new IpcPublicationAdder(ctx, resources, clients, publications, linker),
      networkPublications: new NetworkPublicationAdder(
        ctx,
        resources,
        clients,
        channels,
        publications,
        sendEndpoints,
        linker,
      ),
      subscriptions,
      destinations: new DestinationCommands(ctx, resources, channels, sendEndpoints, subscriptions, linker),
      counters: new CounterCommands(ctx, resources, clients),
      rejections: this.#rejections,
    });
    this.#lastCommandConsumerPosition = ctx.toDriverCommands.consumerPosition();
  }

  /**
   * Returns how long the thread may sleep on its sockets when it has nothing to do: 0 while a command waits for a name
   * lookup, while lost data is missing, or when clients in other threads may write to a stream at any time. Without
   * streams, only commands can arrive, which may be read a little later.
   * @param localClientCount the number of clients in this thread
   */
  quietParkNs(localClientCount: number): number {
    const { clients, ipcPublications, networkPublications, publicationImages } = this.#resources;
    if (this.#clientCommandAdapter.isWaiting) {
      return 0;
    }
    if (ipcPublications.length === 0 && networkPublications.length === 0 && publicationImages.length === 0) {
      return QUIET_PARK_NS;
    }
    const isBusy =
      clients.length > localClientCount || this.#resources.readyImages.ready().some(({ item }) => item.hasGap);
    const { sender, cachedNanoClock } = this.#ctx;
    return isBusy ? 0 : Math.max(0, Math.min(QUIET_PARK_NS, sender.deadlineNs - cachedNanoClock.nanoTime()));
  }

  /** The number of clients that wake the driver, and so need no more polling than those in its thread. */
  countRinging(bell: DriverBell | undefined): number {
    const { clients } = this.#resources;
    let count = 0;
    for (let i = 0; bell !== undefined && i < clients.length; i++) {
      count += bell.isRegistered(clients[i]!.clientId) ? 1 : 0;
    }
    return count;
  }

  /** Whether there are clients, and all of them run in this thread. */
  isAlone(localClientCount: number): boolean {
    const { length } = this.#resources.clients;
    return length > 0 && length <= localClientCount;
  }

  /**
   * Whether any receiver may still have to be told that its stream has ended. This includes commands that have not been
   * read, because they may end a stream.
   */
  get hasEndingStreams(): boolean {
    return (
      this.#ctx.toDriverCommands.size() > 0 || this.#resources.networkPublications.some(({ isEnding }) => isEnding)
    );
  }

  onStart(): void {
    const ctx = this.#ctx;
    const nowNs = ctx.platform.clock.nanoTime();
    ctx.cachedNanoClock.update(nowNs);
    ctx.cachedEpochClock.update(ctx.platform.clock.epochTimeMs());
    ctx.conductorDutyCycleTracker.update(nowNs);
    this.#timerCheckDeadlineNs = nowNs + ctx.timerIntervalNs;
    this.#clockUpdateDeadlineNs = nowNs + CLOCK_UPDATE_INTERVAL_NS;
    this.#timeOfLastToDriverPositionChangeNs = nowNs;
  }

  /** Whether no command, request or stream waits for the next duty cycle. */
  get isDrained(): boolean {
    const { readyImages, readyPublications, readyIpcPublications } = this.#resources;
    const streamCount = readyImages.ready().length + readyPublications.ready().length;
    const hasIpcWork = readyIpcPublications.ready().some(({ item }) => !item.isLimitSettled);
    return streamCount === 0 && !hasIpcWork && this.#ctx.requests.isEmpty && this.#ctx.toDriverCommands.size() === 0;
  }

  doWork(nowNs: number = this.#ctx.platform.clock.nanoTime(), defersPeriodicWork: boolean = false): number {
    this.#trackTime(nowNs);
    let workCount = defersPeriodicWork ? 0 : this.#processTimers(nowNs);
    workCount += this.#drainRequests();
    workCount += this.#clientCommandAdapter.resume();
    workCount += this.#drainCommandsAndImages(nowNs);
    workCount += this.#reResolutions.poll();
    workCount += this.#trackStreamPositions(nowNs, defersPeriodicWork);
    return workCount + this.#logFreer.freeSome() + this.#ctx.logFactory.takeSpace();
  }

  /**
   * Frees all resources. The sender and the receiver are closed before, so that no socket and no log is still in use.
   */
  onClose(): void {
    const resources = this.#resources;
    this.#drainRequests();
    for (const endpoint of resources.receiveChannelEndpoints.values()) {
      endpoint.close();
    }
    for (const endpoint of resources.sendChannelEndpoints.values()) {
      endpoint.close();
    }
    for (const stream of [
      ...resources.publicationImages,
      ...resources.networkPublications,
      ...resources.ipcPublications,
    ]) {
      stream.rawLog.free();
    }
    this.#logFreer.close();
    this.#ctx.toDriverCommands.setConsumerHeartbeatTime(NO_HEARTBEAT);
  }

  // ---- Requests from the sender and the receiver ----

  createImage(request: ImageRequest): void {
    this.#images.add(request);
  }

  reResolveEndpoint(
    endpoint: string,
    channelEndpoint: SendChannelEndpoint,
    before: SocketAddress | undefined,
    isInUse: boolean,
  ): void {
    const { udpChannel } = channelEndpoint;
    this.#reResolutions.begin(
      channelEndpoint,
      udpChannel,
      endpoint,
      ChannelParameters.ENDPOINT_PARAM_NAME,
      { address: before, isInUse },
      (address) => this.#ctx.sender.onResolutionChange(channelEndpoint, endpoint, address),
    );
  }

  reResolveControl(
    control: string,
    udpChannel: UdpChannel,
    channelEndpoint: ReceiveChannelEndpoint,
    before: SocketAddress,
  ): void {
    this.#reResolutions.begin(
      channelEndpoint,
      udpChannel,
      control,
      ChannelParameters.MDC_CONTROL_PARAM_NAME,
      { address: before, isInUse: false },
      (address) => this.#ctx.receiver.onResolutionChange(channelEndpoint, udpChannel, address),
    );
  }

  onPublicationError(frame: PublicationErrorFrame): void {
    this.#rejections.onPublicationError(frame);
  }

  /** Restricts the response subscription to the session of the response publication. */
  onResponseSetup(responseCorrelationId: number, responseSessionId: number): void {
    const link = this.#resources.findNetworkSubscriptionLink(responseCorrelationId);
    if (link === undefined) {
      return;
    }
    if (link.hasSessionId) {
      this.#ctx.receiver.onRequestSetup(link.channelEndpoint, link.streamId, link.sessionId);
      return;
    }
    link.restrictToSession(responseSessionId);
    this.#receiveEndpoints.addSubscription(link);
    link.channelEndpoint.references.removeResponseStream(link.streamId);
  }

  /** Called when the response publication has a receiver. The requester then no longer needs its session id. */
  onResponseConnected(responseCorrelationId: number): void {
    const image = this.#resources.findImage(responseCorrelationId);
    if (image?.hasSendResponseSetup) {
      image.setResponseSession(undefined);
    }
  }

  // ---- The duty cycle ----

  #trackTime(nowNs: number): void {
    const ctx = this.#ctx;
    ctx.cachedNanoClock.update(nowNs);
    ctx.conductorDutyCycleTracker.measureAndUpdate(nowNs);
    if (nowNs > this.#clockUpdateDeadlineNs) {
      const livedNs = nowNs - this.#clockUpdateDeadlineNs + CLOCK_UPDATE_INTERVAL_NS;
      const nowMs = ctx.platform.clock.epochTimeMs();
      const missedMs = nowMs - ctx.cachedEpochClock.epochTimeMs() - livedNs / MILLISECOND_NS;
      this.#clockUpdateDeadlineNs = nowNs + CLOCK_UPDATE_INTERVAL_NS;
      ctx.cachedEpochClock.update(nowMs);
      if (missedMs > LONGEST_MISSED_MS) {
        this.#onMissedTime(nowMs);
      }
    }
  }

  /**
   * Called when more time has passed on the machine's clock than for this thread: the thread was paused, perhaps with
   * clients in it, or the clock was set forward. The heartbeats of the driver and its clients then look old, although
   * all of them are alive.
   */
  #onMissedTime(nowMs: number): void {
    this.#ctx.toDriverCommands.setConsumerHeartbeatTime(nowMs);
    for (const client of this.#resources.clients) {
      client.onKeepalive(nowMs);
    }
  }

  #processTimers(nowNs: number): number {
    if (nowNs <= this.#timerCheckDeadlineNs) {
      return 0;
    }
    this.#timerCheckDeadlineNs = nowNs + this.#ctx.timerIntervalNs;
    const nowMs = this.#ctx.cachedEpochClock.epochTimeMs();
    this.#ctx.toDriverCommands.setConsumerHeartbeatTime(nowMs);
    const { sentCount } = this.#ctx.clientProxy;
    this.#lifecycle.checkResources(nowNs, nowMs);
    this.silentCheckCount += this.#ctx.clientProxy.sentCount === sentCount ? 1 : 0;
    this.#ctx.logFactory.checkSpace();
    this.#checkForBlockedToDriverCommands(nowNs);
    return 1;
  }

  /** Unblocks the ring buffer when a client died while it was writing a command, so that later commands can be read. */
  #checkForBlockedToDriverCommands(nowNs: number): void {
    const { toDriverCommands, clientLivenessTimeoutNs, systemCounters } = this.#ctx;
    const consumerPosition = toDriverCommands.consumerPosition();
    const isBlocked =
      consumerPosition === this.#lastCommandConsumerPosition && toDriverCommands.producerPosition() > consumerPosition;
    if (!isBlocked) {
      this.#timeOfLastToDriverPositionChangeNs = nowNs;
      this.#lastCommandConsumerPosition = consumerPosition;
    } else if (nowNs - this.#timeOfLastToDriverPositionChangeNs > clientLivenessTimeoutNs) {
      if (toDriverCommands.unblock()) {
        systemCounters.get(SystemCounterDescriptor.UNBLOCKED_COMMANDS).incrementRelease();
      }
    }
  }

  /** Takes one of each, like upstream, and more while there is time and the events cannot lap a slow client. */
  #drainCommandsAndImages(nowNs: number): number {
    const { clientProxy, platform } = this.#ctx;
    clientProxy.unread.advance(nowNs);
    let workCount = 0;
    let deadlineNs: number | undefined;
    const stoppedNs = this.#drainStoppedNs;
    this.#drainStoppedNs = undefined;
    for (let i = 0; i < DRAIN_LIMIT; i++) {
      const count = this.#clientCommandAdapter.receive() + this.#drainRequests() + this.#createNextImage();
      workCount += count;
      if (count === 0 || !clientProxy.unread.hasRoom) {
        break;
      }
      // Not from `nowNs`, because a busy sender and receiver would use up the time.
      const doneNs = platform.clock.nanoTime();
      deadlineNs ??= doneNs + Math.min(Math.max(doneNs - (stoppedNs ?? doneNs), MIN_DRAIN_NS), MAX_DRAIN_NS);
      if (doneNs >= deadlineNs || i === DRAIN_LIMIT - 1) {
        this.#drainStoppedNs = doneNs;
        break;
      }
    }
    return workCount;
  }

  #drainRequests(): number {
    return this.#ctx.requests.drain(this, this.#ctx.errorHandler);
  }

  #createNextImage(): number {
    try {
      return this.#images.createNext();
    } catch (error) {
      this.#ctx.errorHandler(error);
      return 1;
    }
  }

  #trackStreamPositions(nowNs: number, defersPeriodicWork: boolean): number {
    const { readyImages, readyPublications, readyIpcPublications } = this.#resources;
    if (this.#isSpaceScarce !== this.#ctx.logFactory.isScarce) {
      this.#isSpaceScarce = !this.#isSpaceScarce;
      readyImages.wakeAll();
      readyPublications.wakeAll();
      readyIpcPublications.wakeAll();
    }
    let workCount = 0;
    for (const entry of readyImages.ready()) {
      try {
        workCount += entry.item.trackRebuild(nowNs);
        if (entry.item.isConsumed) {
          readyImages.rest(entry);
        }
      } catch (error) {
        this.#onStreamError(entry.item, error);
      }
    }
    for (const entry of readyPublications.readyAt(nowNs, defersPeriodicWork)) {
      try {
        workCount += entry.item.updatePublisherLimit();
        readyPublications.rest(entry, nowNs, entry.item.idleUntilNs);
      } catch (error) {
        this.#onStreamError(entry.item, error);
      }
    }
    for (const entry of readyIpcPublications.ready()) {
      try {
        workCount += entry.item.updatePublisherLimit();
        if (entry.item.isLimitSettled) {
          readyIpcPublications.rest(entry);
        }
      } catch (error) {
        this.#onStreamError(entry.item, error);
      }
    }
    return workCount;
  }

  /**
   * Reports an error in one stream, for example because a client has overwritten a position or a log. It recurs in each
   * duty cycle, but is reported once. Other streams are not affected.
   */
  #onStreamError(stream: Stream, error: unknown): void {
    if (!this.#damagedStreams.has(stream)) {
      this.#damagedStreams.add(stream);
      this.#ctx.errorHandler(error);
    }
  }
}
