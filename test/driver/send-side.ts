import {
  AtomicBuffer,
  type AtomicCounter,
  CachedNanoClock,
  CountersManager,
  DutyCycleTracker,
} from '../../src/agrona/internal.ts';
import type { PublicationParams } from '../../src/driver/channel/publication-params.ts';
import type { DriverContext } from '../../src/driver/driver-context.ts';
import type { FlowControl, FlowControlDefaults } from '../../src/driver/flow-control/flow-control.ts';
import {
  defaultUnicastFlowControlSupplier,
  multicastFlowControlSupplier,
} from '../../src/driver/flow-control/flow-control-suppliers.ts';
import type { RawLog } from '../../src/driver/logs/raw-log.ts';
import {
  DebugSendChannelEndpoint,
  type SendLossGenerators,
} from '../../src/driver/loss-injection/debug-send-channel-endpoint.ts';
import { ReadableSockets } from '../../src/driver/media/readable-sockets.ts';
import type { EndpointResolver, SendChannelEndpoint } from '../../src/driver/media/send-channel-endpoint.ts';
import { WildcardPortManager } from '../../src/driver/media/wildcard-port-manager.ts';
import { Sender } from '../../src/driver/sender/sender.ts';
import { StaticDelayGenerator } from '../../src/driver/streams/feedback-delay.ts';
import { NetworkPublication } from '../../src/driver/streams/network/network-publication.ts';
import { TransmitBuffers } from '../../src/driver/streams/network/publication-transmitter.ts';
import { RetransmitHandler } from '../../src/driver/streams/network/retransmit-handler.ts';
import type { PublicationEvents } from '../../src/driver/streams/network/stream-sender.ts';
import type { StreamCheck, SubscriberNotices } from '../../src/driver/streams/stream.ts';
import { type Memory, type Platform, SocketAddress, type UdpSocket } from '../../src/platform/mod.ts';
import { type SimulatedHost, SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import {
  DataHeaderFlyweight,
  FrameDescriptor,
  HeaderFlyweight,
  LogBufferDescriptor,
  NakFlyweight,
  StatusMessageFlyweight,
  SystemCounterDescriptor,
  writePaddingFrame,
} from '../../src/protocol/internal.ts';
import { newRawLog } from './new-raw-log.ts';
import { parseChannel } from './parse-channel.ts';

export const TERM_LENGTH = 64 * 1024;
export const MTU_LENGTH = 1408;
export const INITIAL_TERM_ID = -3;
export const STREAM_ID = 1001;
export const SESSION_ID = 42;
const RECEIVER_PORT = 20700;
const CHANNEL = `aeron:udp?endpoint=10.0.0.2:${RECEIVER_PORT}`;
export const MS = 1_000_000;
export const SECOND = 1_000 * MS;

export const FLOW_CONTROL_DEFAULTS: FlowControlDefaults = {
  flowControlReceiverTimeoutNs: 5 * SECOND,
  flowControlGroupTag: -1n,
  flowControlGroupMinSize: 0,
  unicastFlowControlRetransmitReceiverWindowMultiple: 16,
  multicastFlowControlRetransmitReceiverWindowMultiple: 4,
};

const OPTIONS = {
  ...FLOW_CONTROL_DEFAULTS,
  statusMessageTimeoutNs: 200 * MS,
  publicationConnectionTimeoutNs: 5 * SECOND,
  publicationUnblockTimeoutNs: 15 * SECOND,
  sendToStatusMessagePollRatio: 6,
  reResolutionCheckIntervalNs: SECOND,
  socketRcvbufLength: 128 * 1024,
  osMaxSocketRcvbufLength: 4 * 1024 * 1024,
  socketSndbufLength: 0,
  socketMulticastTtl: 0,
};

const PARAMS: PublicationParams = {
  lingerTimeoutNs: 5 * SECOND,
  entityTag: -1,
  untetheredWindowLimitTimeoutNs: 5 * SECOND,
  untetheredLingerTimeoutNs: 5 * SECOND,
  untetheredRestingTimeoutNs: 10 * SECOND,
  termLength: TERM_LENGTH,
  mtuLength: MTU_LENGTH,
  publicationWindowLength: TERM_LENGTH / 2,
  initialTermId: INITIAL_TERM_ID,
  termId: INITIAL_TERM_ID,
  termOffset: 0,
  sessionId: SESSION_ID,
  maxResend: 16,
  signalEos: true,
  isSparse: true,
  spiesSimulateConnection: false,
  isResponse: false,
  responseCorrelationId: -1,
};

/** One datagram that the sender sent. */
export interface Datagram {
  readonly type: number;
  readonly flags: number;
  readonly buffer: AtomicBuffer;
  readonly length: number;
}

export interface StatusMessageValues {
  readonly flags: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly windowLength: number;
  readonly receiverId: bigint;
  readonly groupTag: bigint | undefined;
}

/** A receiving host without a driver. Tests look at what it gets, and write its answers byte by byte. */
export class WireReceiver {
  readonly datagrams: Datagram[] = [];
  readonly socket: UdpSocket;
  /** The buffer from whose start `sendRaw` sends. */
  readonly buffer: AtomicBuffer;
  readonly #memory: Memory;
  readonly #to: () => SocketAddress;
  readonly #poll: () => void;

  constructor(platform: Platform, bind: SocketAddress, to: () => SocketAddress) {
    this.#memory = platform.allocate(64 * 1024);
    this.buffer = AtomicBuffer.over(this.#memory);
    this.#to = to;
    this.socket = platform.network.openUdp({ bind, receiveBufferLength: 4 * 1024 * 1024 });
    const batch = platform.network.createReceiveBatch(16, 2048);
    const received = AtomicBuffer.over(batch.memory);
    this.#poll = () => {
      for (let count = this.socket.receive(batch); count > 0; count = this.socket.receive(batch)) {
        for (let i = 0; i < count; i++) {
          const length = batch.lengths[i]!;
          const buffer = AtomicBuffer.copyOf(received.copyBytes(i * 2048, length));
          const type = HeaderFlyweight.headerType(buffer, 0);
          this.datagrams.push({ type, flags: HeaderFlyweight.flags(buffer, 0), buffer, length });
        }
      }
    };
  }

  /** Returns all datagrams of one type so far. */
  received(type: number): Datagram[] {
    this.#poll();
    return this.datagrams.filter((datagram) => datagram.type === type);
  }

  setups(): Datagram[] {
    return this.received(HeaderFlyweight.HDR_TYPE_SETUP);
  }

  heartbeats(): Datagram[] {
    return this.received(HeaderFlyweight.HDR_TYPE_DATA).filter(({ buffer }) => buffer.getInt32(0) === 0);
  }

  /** Returns data and padding frames as [position, datagram length]. */
  frames(): Array<[position: number, length: number]> {
    this.#poll();
    return this.datagrams
      .filter(({ type, buffer }) => (type === 0 || type === 1) && buffer.getInt32(0) !== 0)
      .map(({ buffer, length }) => [positionOf(buffer), length]);
  }

  forget(): void {
    this.#poll();
    this.datagrams.length = 0;
  }

  /** Sends a status message for a position, by default with a window of 8 KiB. */
  statusMessage(position: number, values: Partial<StatusMessageValues> = {}): void {
    const length = encodeStatusMessage(this.buffer, position, values);
    this.sendRaw(length);
  }

  requestSetup(values: Partial<StatusMessageValues> = {}): void {
    this.statusMessage(0, { ...values, flags: StatusMessageFlyweight.SEND_SETUP_FLAG, windowLength: 0 });
  }

  nak(position: number, length: number): void {
    const termId = INITIAL_TERM_ID + Math.floor(position / TERM_LENGTH);
    NakFlyweight.encode(this.buffer, 0, SESSION_ID, STREAM_ID, termId, position % TERM_LENGTH, length);
    this.sendRaw(NakFlyweight.HEADER_LENGTH);
  }

  sendRaw(length: number): void {
    this.socket.send(this.#memory, 0, length, this.#to());
  }
}

/** Writes a status message at the start of a buffer. Returns its length. */
export function encodeStatusMessage(
  buffer: AtomicBuffer,
  position: number,
  values: Partial<StatusMessageValues> = {},
): number {
  return StatusMessageFlyweight.encode(
    buffer,
    0,
    values.flags ?? 0,
    values.sessionId ?? SESSION_ID,
    values.streamId ?? STREAM_ID,
    (INITIAL_TERM_ID + Math.floor(position / TERM_LENGTH)) | 0,
    ((position % TERM_LENGTH) + TERM_LENGTH) % TERM_LENGTH,
    values.windowLength ?? 8192,
    values.receiverId ?? 7n,
    values.groupTag,
  );
}

function positionOf(buffer: AtomicBuffer): number {
  const termCount = DataHeaderFlyweight.termId(buffer, 0) - INITIAL_TERM_ID;
  return termCount * TERM_LENGTH + DataHeaderFlyweight.termOffset(buffer, 0);
}

export interface SendSideOptions {
  readonly seed?: number;
  readonly channel?: string;
  readonly params?: Partial<PublicationParams>;
  readonly isExclusive?: boolean;
  readonly lossGenerators?: SendLossGenerators;
  readonly retransmitDelayNs?: number;
  readonly context?: Partial<DriverContext>;
}

export interface PublicationCounters {
  readonly publisherPosition: AtomicCounter;
  readonly publisherLimit: AtomicCounter;
  readonly senderPosition: AtomicCounter;
  readonly senderLimit: AtomicCounter;
  readonly senderBpe: AtomicCounter;
  readonly senderNaksReceived: AtomicCounter;
}

/**
 * The send side of a driver on a simulated host with one publication, and hosts that it sends to. Client and conductor
 * are parts of the test.
 */
export class SendSide {
  readonly world: SimulatedWorld;
  readonly platform: Platform;
  readonly receiverHost: SimulatedHost;
  readonly countersManager: CountersManager;
  readonly context: DriverContext;
  readonly errors: unknown[] = [];
  /** What the conductor was asked for, in words. */
  readonly events: string[] = [];
  readonly sender: Sender;
  readonly endpoint: SendChannelEndpoint;
  readonly counters: PublicationCounters;
  readonly publication: NetworkPublication;
  readonly rawLog: RawLog;
  readonly mdcDestinations: AtomicCounter;
  readonly #options: SendSideOptions;

  constructor(options: SendSideOptions = {}) {
    this.#options = options;
    this.world = new SimulatedWorld({ seed: options.seed ?? 1 });
    this.receiverHost = this.world.host('receiver', { addresses: ['10.0.0.2', '10.0.0.3'] });
    const process = this.world.host('sender', { addresses: ['10.0.0.1'] }).process('driver');
    this.platform = process.platform;
    this.countersManager = new CountersManager(
      AtomicBuffer.allocate(1024 * 512),
      AtomicBuffer.allocate(1024 * 128),
      this.platform.clock,
    );
    this.mdcDestinations = this.countersManager.newCounter('mdc-num-dest');
    this.context = this.#createContext();
    this.context.cachedNanoClock.update(this.platform.clock.nanoTime());
    this.sender = new Sender({ context: this.context, resolver: this.requests });
    this.endpoint = this.#newEndpoint(options.channel ?? CHANNEL);
    this.rawLog = newPublicationLog(this.platform);
    this.counters = this.#newCounters();
    this.publication = this.#newPublication();
    this.sender.onStart();
    this.sender.onRegisterSendChannelEndpoint(this.endpoint);
    this.endpoint.incRef();
    this.publication.incRef();
    this.sender.onNewPublication(this.publication.streamSender);
    process.run(() => this.sender.doWork() + this.publication.updatePublisherLimit());
  }

  newReceiver(bind = `10.0.0.2:${RECEIVER_PORT}`): WireReceiver {
    const [host, port] = bind.split(':');
    return new WireReceiver(this.receiverHost.process('receiver').platform, SocketAddress.of(host!, Number(port)), () =>
      SocketAddress.of('10.0.0.1', this.endpoint.receiveSocket!.localAddress.port),
    );
  }

  counter(id: SystemCounterDescriptor): number {
    return this.context.systemCounters.get(id).get();
  }

  get invalidPackets(): number {
    return this.counter(SystemCounterDescriptor.INVALID_PACKETS);
  }

  get senderPosition(): number {
    return this.counters.senderPosition.get();
  }

  get senderLimit(): number {
    return this.counters.senderLimit.get();
  }

  /** Lets the world run until the condition holds. @throws Error after a simulated minute */
  until(what: string, condition: () => boolean): void {
    if (!this.world.runUntil(condition, 60 * SECOND)) {
      throw new Error(`not within a minute: ${what}`);
    }
  }

  run(durationNs: number): void {
    const end = this.world.now + durationNs;
    this.world.runUntil(() => this.world.now >= end, durationNs);
  }

  /** Connects the publication to a receiver at its position. */
  connect(receiver: WireReceiver, values: Partial<StatusMessageValues> = {}): void {
    receiver.statusMessage(this.senderPosition, values);
    this.until('connected', () => LogBufferDescriptor.isConnected(this.rawLog.metaData));
  }

  /** Appends one message of `payloadLength` bytes, as a client would. Returns the position after it. */
  publish(payloadLength: number): number {
    const frameLength = DataHeaderFlyweight.HEADER_LENGTH + payloadLength;
    const aligned = FrameDescriptor.alignFrameLength(frameLength);
    const { metaData } = this.rawLog;
    const termCount = LogBufferDescriptor.activeTermCount(metaData);
    const index = LogBufferDescriptor.indexByTermCount(termCount);
    const offset = LogBufferDescriptor.getAndAddRawTail(metaData, index, aligned);
    const termId = LogBufferDescriptor.rawTailTermId();
    const term = this.rawLog.termBuffers[index]!;
    if (offset + aligned > TERM_LENGTH) {
      if (offset < TERM_LENGTH) {
        writePaddingFrame(metaData, term, offset, termId, TERM_LENGTH - offset);
      }
      LogBufferDescriptor.rotateLog(metaData, termCount, termId);
      return this.publish(payloadLength);
    }
    DataHeaderFlyweight.encode(term, offset, -frameLength, 0xc0, 1, offset, SESSION_ID, STREAM_ID, termId);
    term.setMemory(offset + DataHeaderFlyweight.HEADER_LENGTH, payloadLength, offset & 0x7f);
    FrameDescriptor.frameLengthRelease(term, offset, frameLength);
    return termCount * TERM_LENGTH + offset + aligned;
  }

  /** Looks after the publication as the conductor does in each timer interval. */
  check(): StreamCheck {
    return this.publication.check(this.platform.clock.nanoTime(), this.#notices);
  }

  readonly #notices: SubscriberNotices = {
    onUnavailableImage: () => this.events.push('unavailable'),
    onUntetheredChange: () => {},
    onAvailableImage: () => this.events.push('available'),
  };

  /** Writes down what the conductor is asked for. */
  readonly requests: EndpointResolver & PublicationEvents = {
    reResolveEndpoint: (endpoint, _channelEndpoint, _address, isInUse) =>
      this.events.push(`re-resolve ${endpoint}${isInUse ? ' in use' : ''}`),
    onResponseSetup: (id, sessionId) => this.events.push(`response setup ${id} ${sessionId}`),
    onResponseConnected: (id) => this.events.push(`response connected ${id}`),
    onPublicationError: ({ destinationRegistrationId, sessionId, streamId, receiverId, groupTag, errorMessage }) => {
      const ids = `${destinationRegistrationId} ${sessionId} ${streamId} ${receiverId} ${groupTag}`;
      this.events.push(`publication error ${ids} ${errorMessage}`);
    },
  };

  #createContext(): DriverContext {
    const systemCounters = new Map(
      Object.entries(SystemCounterDescriptor).map(([name, id]) => [id, this.countersManager.newCounter(name)]),
    );
    const context: Partial<DriverContext> = {
      ...OPTIONS,
      platform: this.platform,
      cachedNanoClock: new CachedNanoClock(),
      countersManager: this.countersManager,
      systemCounters: { get: (id: SystemCounterDescriptor) => systemCounters.get(id)! } as never,
      errorHandler: (error) => this.errors.push(error),
      senderDutyCycleTracker: new DutyCycleTracker(
        this.countersManager.newCounter('max'),
        this.countersManager.newCounter('exceeded'),
        SECOND,
      ),
      senderPortManager: new WildcardPortManager({ low: 0, high: 0 }, true),
      readableSockets: new ReadableSockets(this.platform.network.createPoller()),
      ...this.#options.context,
    };
    return context as DriverContext;
  }

  #newEndpoint(channel: string): SendChannelEndpoint {
    const udpChannel = parseChannel(this.platform, channel);
    const counters = {
      statusIndicator: this.countersManager.newCounter('snd-channel'),
      localSocketAddressIndicator: this.countersManager.newCounter('snd-local-sockaddr', 14),
      mdcDestinations: this.mdcDestinations,
    };
    const endpoint = new DebugSendChannelEndpoint(
      udpChannel,
      counters,
      this.context,
      this.#options.lossGenerators ?? { data: undefined, control: undefined },
    );
    endpoint.openChannel();
    endpoint.indicateActive();
    return endpoint;
  }

  #newCounters(): PublicationCounters {
    const newCounter = (label: string) => this.countersManager.newCounter(label);
    return {
      publisherPosition: newCounter('pub-pos'),
      publisherLimit: newCounter('pub-lmt'),
      senderPosition: newCounter('snd-pos'),
      senderLimit: newCounter('snd-lmt'),
      senderBpe: newCounter('snd-bpe'),
      senderNaksReceived: newCounter('snd-naks-received'),
    };
  }

  #newFlowControl(): FlowControl {
    const { udpChannel } = this.endpoint;
    const supplier = udpChannel.hasGroupSemantics
      ? multicastFlowControlSupplier('max')
      : defaultUnicastFlowControlSupplier;
    return supplier({
      udpChannel,
      streamId: STREAM_ID,
      sessionId: SESSION_ID,
      registrationId: 1,
      defaults: this.context,
      newReceiversCounter: () => this.countersManager.newCounter('fc-receivers'),
      onError: this.context.errorHandler,
    });
  }

  #newPublication(): NetworkPublication {
    const { isExclusive = true, retransmitDelayNs = 0 } = this.#options;
    return new NetworkPublication({
      registrationId: 1,
      context: this.context,
      params: { ...PARAMS, ...this.#options.params },
      channelEndpoint: this.endpoint,
      rawLog: this.rawLog,
      ...this.counters,
      streamId: STREAM_ID,
      flowControl: this.#newFlowControl(),
      retransmitHandler: new RetransmitHandler(
        new StaticDelayGenerator(retransmitDelayNs),
        new StaticDelayGenerator(10 * MS),
        this.endpoint.udpChannel.hasGroupSemantics,
        16,
        this.context.systemCounters.get(SystemCounterDescriptor.RETRANSMIT_OVERFLOW),
      ),
      transmitBuffers: new TransmitBuffers(this.platform, 16),
      isExclusive,
      events: this.requests,
      hasForeignPublisher: () => false,
    });
  }
}

/** Makes the log of a publication that starts at position 0. */
function newPublicationLog(platform: Platform): RawLog {
  const rawLog = newRawLog(platform, TERM_LENGTH);
  LogBufferDescriptor.initialiseTails(rawLog.metaData, INITIAL_TERM_ID, INITIAL_TERM_ID, 0);
  LogBufferDescriptor.storeDefaultFrameHeader(
    rawLog.metaData,
    DataHeaderFlyweight.createDefaultHeader(SESSION_ID, STREAM_ID, INITIAL_TERM_ID),
  );
  return rawLog;
}
