import {
  AtomicBuffer,
  type AtomicCounter,
  CachedEpochClock,
  CachedNanoClock,
  CountersManager,
  DutyCycleTracker,
} from '../../src/agrona/internal.ts';
import { StaticWindowCongestionControl } from '../../src/driver/congestion-control/static-window-congestion-control.ts';
import type { DriverContext } from '../../src/driver/driver-context.ts';
import {
  DebugReceiveChannelEndpoint,
  type ReceiveLossGenerators,
} from '../../src/driver/loss-injection/debug-receive-channel-endpoint.ts';
import { ReadableSockets } from '../../src/driver/media/readable-sockets.ts';
import type { ReceiveChannelEndpoint } from '../../src/driver/media/receive-channel-endpoint.ts';
import { ReceiveDestinationTransport } from '../../src/driver/media/receive-destination-transport.ts';
import type { UdpChannel } from '../../src/driver/media/udp-channel.ts';
import { WildcardPortManager } from '../../src/driver/media/wildcard-port-manager.ts';
import type { ImageRequest } from '../../src/driver/receiver/data-packet-dispatcher.ts';
import { Receiver, type ReceiverRequests } from '../../src/driver/receiver/receiver.ts';
import { type FeedbackDelayGenerator, StaticDelayGenerator } from '../../src/driver/streams/feedback-delay.ts';
import { PublicationImage } from '../../src/driver/streams/image/publication-image.ts';
import type { StreamCheck, Subscriber, SubscriberNotices } from '../../src/driver/streams/stream.ts';
import {
  type Memory,
  type Platform,
  SocketAddress,
  type UdpSocket,
  type UdpSocketOptions,
} from '../../src/platform/mod.ts';
import { type SimulatedHost, SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import {
  DataHeaderFlyweight,
  HeaderFlyweight,
  LossReport,
  NakFlyweight,
  SetupFlyweight,
  StatusMessageFlyweight,
  SystemCounterDescriptor,
} from '../../src/protocol/internal.ts';
import { newRawLog } from './new-raw-log.ts';
import { newSubscriber } from './new-subscriber.ts';
import { parseChannel } from './parse-channel.ts';

export const TERM_LENGTH = 64 * 1024;
const MTU_LENGTH = 1408;
export const WINDOW_LENGTH = 32 * 1024;
export const INITIAL_TERM_ID = -7;
export const STREAM_ID = 1001;
export const SESSION_ID = 42;
const CHANNEL = 'aeron:udp?endpoint=10.0.0.2:20800';

const MS = 1_000_000;
const OPTIONS = {
  imageLivenessTimeoutNs: 10_000 * MS,
  statusMessageTimeoutNs: 200 * MS,
  reResolutionCheckIntervalNs: 1_000 * MS,
  socketRcvbufLength: 128 * 1024,
  osMaxSocketRcvbufLength: 4 * 1024 * 1024,
  socketSndbufLength: 0,
  socketMulticastTtl: 0,
  receiverGroupTag: undefined,
  receiverIoVectorCapacity: 16,
};

/** One frame that was sent back to the sender. */
export interface Feedback {
  readonly type: number;
  readonly flags: number;
  readonly buffer: AtomicBuffer;
  readonly source: SocketAddress;
}

/** A sending host without a driver. Tests write what it sends byte by byte, and look at what it gets. */
export class WireSender {
  readonly feedback: Feedback[] = [];
  readonly socket: UdpSocket;
  readonly #memory: Memory;
  readonly #buffer: AtomicBuffer;
  readonly #to: SocketAddress;
  readonly #receive: () => void;

  constructor(platform: Platform, options: UdpSocketOptions, to: SocketAddress) {
    this.#memory = platform.allocate(64 * 1024);
    this.#buffer = AtomicBuffer.over(this.#memory);
    this.#to = to;
    this.socket = platform.network.openUdp(options);
    const batch = platform.network.createReceiveBatch(16, 2048);
    const received = AtomicBuffer.over(batch.memory);
    this.#receive = () => {
      for (let count = this.socket.receive(batch); count > 0; count = this.socket.receive(batch)) {
        for (let i = 0; i < count; i++) {
          const buffer = AtomicBuffer.copyOf(received.copyBytes(i * 2048, batch.lengths[i]!));
          const type = HeaderFlyweight.headerType(buffer, 0);
          this.feedback.push({ type, flags: HeaderFlyweight.flags(buffer, 0), buffer, source: batch.source(i) });
        }
      }
    };
  }

  get address(): SocketAddress {
    return this.socket.localAddress;
  }

  /** Reads what has arrived into `feedback`. */
  poll(): void {
    this.#receive();
  }

  statusMessages(): Feedback[] {
    this.poll();
    return this.feedback.filter(({ type }) => type === HeaderFlyweight.HDR_TYPE_SM);
  }

  setupRequests(): Feedback[] {
    return this.statusMessages().filter(({ flags }) => (flags & StatusMessageFlyweight.SEND_SETUP_FLAG) !== 0);
  }

  naks(): Array<[termId: number, termOffset: number, length: number]> {
    this.poll();
    return this.feedback
      .filter(({ type }) => type === HeaderFlyweight.HDR_TYPE_NAK)
      .map(({ buffer }) => [
        NakFlyweight.termId(buffer, 0),
        NakFlyweight.termOffset(buffer, 0),
        NakFlyweight.length(buffer, 0),
      ]);
  }

  setup(values: Partial<SetupValues> = {}): void {
    const setup = { ...DEFAULT_SETUP, ...values };
    SetupFlyweight.encode(
      this.#buffer,
      0,
      setup.flags,
      setup.termOffset,
      setup.sessionId,
      STREAM_ID,
      setup.initialTermId,
      setup.activeTermId,
      setup.termLength,
      setup.mtuLength,
      setup.ttl,
    );
    this.sendRaw(SetupFlyweight.HEADER_LENGTH);
  }

  /** Sends one frame with `payload` at a position of the stream. */
  data(position: number, payload: Uint8Array, sessionId = SESSION_ID): void {
    const length = DataHeaderFlyweight.HEADER_LENGTH + payload.length;
    this.#encode(position, length, 0xc0, HeaderFlyweight.HDR_TYPE_DATA, sessionId);
    this.#buffer.putBytes(DataHeaderFlyweight.HEADER_LENGTH, payload, 0, payload.length);
    this.sendRaw((length + 31) & ~31);
  }

  padding(position: number, length: number): void {
    this.#encode(position, length, 0xc0, HeaderFlyweight.HDR_TYPE_PAD, SESSION_ID);
    this.sendRaw(DataHeaderFlyweight.HEADER_LENGTH);
  }

  heartbeat(position: number, flags = 0xc0, sessionId = SESSION_ID): void {
    this.#encode(position, 0, flags, HeaderFlyweight.HDR_TYPE_DATA, sessionId);
    this.sendRaw(DataHeaderFlyweight.HEADER_LENGTH);
  }

  /** The buffer from whose start `sendRaw` sends. */
  get buffer(): AtomicBuffer {
    return this.#buffer;
  }

  sendRaw(length: number): void {
    this.socket.send(this.#memory, 0, length, this.#to);
  }

  #encode(position: number, length: number, flags: number, type: number, sessionId: number): void {
    const termId = (INITIAL_TERM_ID + Math.floor(position / TERM_LENGTH)) | 0;
    const termOffset = position % TERM_LENGTH;
    this.#buffer.setMemory(0, 2048, 0);
    DataHeaderFlyweight.encode(this.#buffer, 0, length, flags, type, termOffset, sessionId, STREAM_ID, termId);
  }
}

interface SetupValues {
  flags: number;
  termOffset: number;
  sessionId: number;
  initialTermId: number;
  activeTermId: number;
  termLength: number;
  mtuLength: number;
  ttl: number;
}

const DEFAULT_SETUP: SetupValues = {
  flags: 0,
  termOffset: 0,
  sessionId: SESSION_ID,
  initialTermId: INITIAL_TERM_ID,
  activeTermId: INITIAL_TERM_ID,
  termLength: TERM_LENGTH,
  mtuLength: MTU_LENGTH,
  ttl: 0,
};

export interface ImagePositions {
  readonly hwm: AtomicCounter;
  readonly rebuild: AtomicCounter;
  readonly subscriber: AtomicCounter;
}

export interface ReceiveSideOptions {
  readonly seed?: number;
  readonly channel?: string;
  readonly isReliable?: boolean;
  readonly delayGenerator?: FeedbackDelayGenerator;
  readonly streamSessionLimit?: number;
  /** Whether the conductor refuses to make images. */
  readonly refusesImages?: boolean;
  readonly lossGenerators?: ReceiveLossGenerators;
  readonly context?: Partial<DriverContext>;
}

/**
 * The receive side of a driver on a simulated host, and a host that sends to it. The conductor is a part of the test:
 * it makes images as the real one does, with one subscriber each.
 */
export class ReceiveSide {
  readonly world: SimulatedWorld;
  readonly senderHost: SimulatedHost;
  readonly platform: Platform;
  readonly context: DriverContext;
  readonly counters: CountersManager;
  readonly errors: unknown[] = [];
  readonly receiver: Receiver;
  readonly endpoint: ReceiveChannelEndpoint;
  readonly images: PublicationImage[] = [];
  readonly lossReportBuffer = AtomicBuffer.allocate(4096);
  /** What the conductor was asked for, in words. */
  readonly events: string[] = [];
  readonly #positions = new Map<PublicationImage, ImagePositions>();
  readonly #options: ReceiveSideOptions;
  readonly #requests: (() => void)[] = [];
  #nextId = 1;

  constructor(options: ReceiveSideOptions = {}) {
    this.#options = options;
    this.world = new SimulatedWorld({ seed: options.seed ?? 1 });
    this.senderHost = this.world.host('sender', { addresses: ['10.0.0.1'] });
    const process = this.world.host('receiver', { addresses: ['10.0.0.2'] }).process('driver');
    this.platform = process.platform;
    this.counters = new CountersManager(
      AtomicBuffer.allocate(1024 * 512),
      AtomicBuffer.allocate(1024 * 128),
      this.platform.clock,
    );
    this.context = this.#createContext();
    this.receiver = new Receiver({ context: this.context, requests: this.#createRequests() });
    this.endpoint = this.newEndpoint(options.channel ?? CHANNEL);
    this.receiver.onStart();
    process.run(() => this.#runRequests() + this.#trackImages() + this.receiver.doWork());
    this.receiver.onRegisterReceiveChannelEndpoint(this.endpoint);
  }

  newSender(to = '10.0.0.2', port = 20800): WireSender {
    const { platform } = this.senderHost.process('sender');
    return new WireSender(platform, { bind: SocketAddress.of('10.0.0.1', 0) }, SocketAddress.of(to, port));
  }

  /** Makes a sender that sends to a multicast group and listens to the group of its control address. */
  newMulticastSender(group: string, controlGroup: string, port: number): WireSender {
    const { platform } = this.senderHost.process('sender');
    const multicastInterface = platform.network.interfaces().find(({ address }) => address.host === '10.0.0.1')!;
    const options = {
      bind: SocketAddress.of('0.0.0.0', port),
      reuseAddress: true,
      multicastGroup: SocketAddress.of(controlGroup, port),
      multicastInterface,
    };
    return new WireSender(platform, options, SocketAddress.of(group, port));
  }

  newEndpoint(channel: string): ReceiveChannelEndpoint {
    const endpoint = new DebugReceiveChannelEndpoint(
      this.parse(channel),
      { statusIndicator: this.counters.newCounter('rcv-channel'), localSocketAddressIndicator: undefined },
      this.context,
      this.#options.lossGenerators ?? { data: undefined, control: undefined },
    );
    endpoint.openChannel();
    endpoint.indicateActive();
    return endpoint;
  }

  parse(channel: string, isDestination = false): UdpChannel {
    return parseChannel(this.platform, channel, isDestination);
  }

  addDestination(channel: string): ReceiveDestinationTransport {
    const indicator = this.counters.newCounter('rcv-local-sockaddr', 14);
    const transport = new ReceiveDestinationTransport(
      this.parse(channel, true),
      indicator,
      this.endpoint,
      this.context,
    );
    transport.openChannel();
    transport.indicateActive();
    this.receiver.onAddDestination(this.endpoint, transport);
    return transport;
  }

  counter(id: SystemCounterDescriptor): number {
    return this.context.systemCounters.get(id).get();
  }

  get invalidPackets(): number {
    return this.counter(SystemCounterDescriptor.INVALID_PACKETS);
  }

  /** The only image. @throws Error when there is none */
  get image(): PublicationImage {
    const [image] = this.images;
    if (image === undefined) {
      throw new Error('there is no image');
    }
    return image;
  }

  /** Lets the world run until the condition holds. @throws Error after a simulated minute */
  until(what: string, condition: () => boolean): void {
    if (!this.world.runUntil(condition, 60_000 * MS)) {
      throw new Error(`not within a minute: ${what}`);
    }
  }

  /** Subscribes to the stream, and has `sender` send a setup frame, which makes the image. */
  connect(sender: WireSender, setup: Partial<SetupValues> = {}): PublicationImage {
    this.receiver.onAddSubscription(this.endpoint, STREAM_ID);
    sender.setup(setup);
    this.until('image', () => this.images.length === 1 && this.image.state === 'ACTIVE');
    return this.image;
  }

  /** Returns the counters of an image. */
  positions(image: PublicationImage = this.image): ImagePositions {
    return this.#positions.get(image)!;
  }

  get hwm(): number {
    return this.positions().hwm.get();
  }

  get rebuilt(): number {
    return this.positions().rebuild.get();
  }

  /** The subscriber of every image. */
  readonly subscriber: Subscriber = newSubscriber();

  /** The subscriber has read the image up to a position. */
  consumeTo(position: number): void {
    this.positions().subscriber.setRelease(position);
  }

  readonly #notices: SubscriberNotices = {
    onUnavailableImage: () => this.events.push('unavailable'),
    onUntetheredChange: () => {},
    onAvailableImage: () => this.events.push('available'),
  };

  /** Looks after the image as the conductor does in each timer interval. */
  check(): StreamCheck {
    return this.image.check(this.platform.clock.nanoTime(), this.#notices);
  }

  #createContext(): DriverContext {
    const systemCounters = new Map(
      Object.entries(SystemCounterDescriptor).map(([name, id]) => [id, this.counters.newCounter(name)]),
    );
    const context: Partial<DriverContext> = {
      ...OPTIONS,
      streamSessionLimit: this.#options.streamSessionLimit ?? 0x7fffffff,
      platform: this.platform,
      cachedNanoClock: new CachedNanoClock(),
      cachedEpochClock: new CachedEpochClock(),
      countersManager: this.counters,
      systemCounters: { get: (id: SystemCounterDescriptor) => systemCounters.get(id)! } as never,
      errorHandler: (error) => this.errors.push(error),
      receiverDutyCycleTracker: new DutyCycleTracker(
        this.counters.newCounter('max'),
        this.counters.newCounter('exceeded'),
        1_000 * MS,
      ),
      lossReport: new LossReport(this.lossReportBuffer),
      receiverPortManager: new WildcardPortManager({ low: 0, high: 0 }, false),
      readableSockets: new ReadableSockets(this.platform.network.createPoller()),
      ...this.#options.context,
    };
    return context as DriverContext;
  }

  #createRequests(): ReceiverRequests {
    return {
      createImage: (request) => this.#requests.push(() => this.#createImage(request)),
      reResolveControl: (control) => this.events.push(`re-resolve ${control}`),
    };
  }

  #createImage(request: ImageRequest): void {
    const { sessionId, streamId, initialTermId, activeTermId, termOffset, termLength, transportIndex, flags } = request;
    const { controlAddress, sourceAddress, channelEndpoint } = request;
    if (this.#options.refusesImages === true) {
      this.events.push('image refused');
      this.receiver.onRemoveInitInProgress(channelEndpoint, sessionId, streamId);
      return;
    }
    const { isReliable = true, delayGenerator = new StaticDelayGenerator(1_000, 100_000) } = this.#options;
    const hwm = this.counters.newCounter('rcv-hwm');
    const rebuild = this.counters.newCounter('rcv-pos');
    const subscriber = this.counters.newCounter('sub-pos');
    const image = new PublicationImage({
      context: this.context,
      registrationId: this.#nextId++,
      channelEndpoint,
      transportIndex,
      controlAddress,
      sessionId,
      streamId,
      initialTermId,
      activeTermId,
      termOffset,
      flags,
      isReliable,
      untetheredTimeouts: {
        untetheredWindowLimitTimeoutNs: 5_000 * MS,
        untetheredLingerTimeoutNs: 1_000 * MS,
        untetheredRestingTimeoutNs: 10_000 * MS,
      },
      rawLog: newRawLog(this.platform, termLength),
      delayGenerator: isReliable ? delayGenerator : new StaticDelayGenerator(0),
      hwmPosition: hwm,
      rebuildPosition: rebuild,
      receiverNaksSent: this.counters.newCounter('rcv-naks-sent'),
      sourceIdentity: sourceAddress.key,
      congestionControl: new StaticWindowCongestionControl(Math.min(WINDOW_LENGTH, termLength >> 1)),
    });
    subscriber.setRelease(image.joinPosition());
    image.addSubscriber(this.subscriber, subscriber, this.platform.clock.nanoTime());
    this.#positions.set(image, { hwm, rebuild, subscriber });
    channelEndpoint.references.addImage();
    this.images.push(image);
    this.receiver.onNewPublicationImage(channelEndpoint, image);
  }

  #runRequests(): number {
    const requests = this.#requests.splice(0);
    for (const request of requests) {
      request();
    }
    return requests.length;
  }

  #trackImages(): number {
    const nowNs = this.platform.clock.nanoTime();
    let workCount = 0;
    for (const image of this.images) {
      workCount += image.trackRebuild(nowNs);
    }
    return workCount;
  }
}
