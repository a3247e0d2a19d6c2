import { type AeronError, AtomicBuffer } from '../../../src/agrona/mod.ts';
import { type ClientSession, type Cluster, ClusterRole } from '../../../src/cluster/mod.ts';
import { ClusterControlToggle } from '../../../src/cluster/protocol/mod.ts';
import * as Codecs from '../../../src/kit/codecs/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decode, encode } from '../../../src/kit/encoding/mod.ts';
import {
  appVersionOf,
  type ClientMessage,
  type Copy,
  type CopyMessage,
  decodeMessage,
  KitService,
  type ServiceThread,
} from '../../../src/kit/host/mod.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';

/** A copy of a service, which says what the test puts into `messages`. */
export class PlayedCopy implements Copy {
  position = 0;
  isClosed = false;
  readonly asked: Array<Parameters<Copy['ask']>[0]> = [];
  readonly messages: CopyMessage[] = [];

  ask(question: Parameters<Copy['ask']>[0]): void {
    this.asked.push(question);
  }

  take(): CopyMessage | undefined {
    return this.messages.shift();
  }

  close(): void {
    this.isClosed = true;
  }

  answer(answer: unknown, elapsedMs = 50, errors: readonly AeronError[] = []): void {
    this.messages.push({ kind: 'answer', answer, elapsedMs, errors });
  }
}

export class PlayedThread implements ServiceThread {
  lackOfMemory = (): string | undefined => undefined;
  readonly heap = { share: 0, collect() {} };
  readonly copies: PlayedCopy[] = [];
  /** The time limits of the queries that were watched, in milliseconds. */
  readonly limits: number[] = [];
  interrupts = false;

  runWithin(limitMs: number, task: () => void): boolean {
    this.limits.push(limitMs);
    if (!this.interrupts) {
      task();
    }
    return !this.interrupts;
  }

  openCopy(): PlayedCopy {
    this.copies.push(new PlayedCopy());
    return this.copies.at(-1)!;
  }
}

interface Encoded {
  readonly limit: number;
}
type Start = readonly [buffer: AtomicBuffer, offset: number, header: Codecs.MessageHeaderEncoder];

/** The ids of the two timers of service 2, as logs have them. */
const TIMER_IDS = { handlers: 0x4b49_5400_0000_0002n, check: 0x4b49_5400_0000_0102n };
const BACK_PRESSURED = -2;

/** A `KitService` whose cluster is played by the test. Each offer and timer meets back pressure until the service idles. */
export class HostedService {
  readonly service: KitService;
  readonly platform = new SimulatedWorld({ seed: 1 }).host('member').process('service').platform;
  readonly cluster;
  readonly errors: AeronError[] = [];
  readonly warnings: string[] = [];
  readonly sessions = new Map<number, ClientSession>();
  /** The deadlines of the timers that are set. */
  readonly timers: { handlers?: number; check?: number } = {};
  /** The counter by which a service asks its consensus module for a snapshot. */
  readonly toggle = AtomicBuffer.allocate(128);
  /** What the service has offered, and the log does not have yet. */
  readonly offers: Uint8Array[] = [];
  nowNs = 0;
  clientId = 0;
  sequence = 1;
  readonly #sent: unknown[][] = [];
  #hasIdled = false;

  constructor(definition: unknown, endpoints?: readonly string[], thread?: ServiceThread, isReporting = false) {
    this.service = new KitService(definition as AnyService, endpoints, thread, { isReporting });
    const { files, random } = this.platform;
    files.makeDirectories('/data/cluster');
    this.toggle.putInt32(0, ClusterControlToggle.NEUTRAL);
    this.cluster = {
      memberId: 0,
      role: ClusterRole.LEADER as ClusterRole,
      logPosition: 0,
      time: 1000n,
      maxMessageLength: 8000,
      context: {
        clusterDir: '/data/cluster',
        clusterId: 7,
        serviceId: 2,
        appVersion: appVersionOf(definition as AnyService),
      },
      idleStrategy: { reset() {}, idle: (workCount: number) => (this.#hasIdled = workCount === 0) },
      clientSessions: this.sessions.values(),
      getClientSession: (id: number) => this.sessions.get(id),
      offer: (buffer: AtomicBuffer, offset: number, length: number) =>
        this.#hasRoom() ? this.offers.push(buffer.copyBytes(offset, length)) : BACK_PRESSURED,
      scheduleTimer: (id: bigint, deadline: bigint) => {
        const [name] = Object.entries(TIMER_IDS).find(([, each]) => each === id)!;
        return this.#hasRoom() && Reflect.set(this.timers, name, Number(deadline));
      },
      aeron: {
        countersReader: { findAllocated: () => 0, valuesBuffer: this.toggle },
        context: {
          aeronDirectoryName: '/data',
          platform: {
            files,
            random,
            processes: { pid: 77 },
            clock: { nanoTime: () => this.nowNs },
            environment: { warn: (text: string) => this.warnings.push(text) },
          },
          errorHandler: (error: AeronError) => this.errors.push(error),
        },
      },
    };
  }

  start(snapshot?: readonly Uint8Array[]): this {
    const rest = [...(snapshot ?? [])];
    const image = {
      get isEndOfStream() {
        return rest.length === 0;
      },
      poll(onFragment: (...fragment: unknown[]) => void) {
        const message = rest.shift()!;
        onFragment(AtomicBuffer.copyOf(message), 0, message.length, { flags: 0xc0 });
        return 1;
      },
    };
    this.service.onStart(this.cluster as unknown as Cluster, snapshot && (image as never));
    return this;
  }

  /** Starts with a new log, whose first leader has the given program, and opens a client in session 1. */
  begin(ofLeader?: unknown): this {
    this.start().term(ofLeader);
    this.open();
    this.commit();
    this.takeSent();
    return this;
  }

  /** Starts from a snapshot of another member, whose client continues. */
  startFrom(other: HostedService): this {
    Object.assign(this.cluster, { logPosition: other.cluster.logPosition, time: other.cluster.time });
    Object.assign(this, { clientId: other.clientId, sequence: other.sequence });
    return this.start(other.snapshot());
  }

  snapshot(): Uint8Array[] {
    const messages: Uint8Array[] = [];
    const offer = (buffer: AtomicBuffer, offset: number, length: number) =>
      messages.push(buffer.copyBytes(offset, length));
    this.service.onTakeSnapshot({ maxMessageLength: 8192, offer } as never);
    return messages;
  }

  term(ofLeader?: unknown): void {
    const appVersion = ofLeader === undefined ? this.cluster.context.appVersion : appVersionOf(ofLeader as AnyService);
    this.cluster.logPosition += 100;
    this.service.onNewLeadershipTermEvent({ appVersion, timestamp: this.cluster.time } as never);
  }

  session(id: number, responseChannel = 'aeron:udp'): ClientSession {
    if (!this.sessions.has(id)) {
      const offer = (buffer: AtomicBuffer, offset: number, length: number) =>
        this.#sent.push([id, ...egressOf(AtomicBuffer.copyOf(buffer.copyBytes(offset, length)))]);
      this.sessions.set(id, { id, responseChannel, encodedPrincipal: new Uint8Array(), offer } as never);
    }
    return this.sessions.get(id)!;
  }

  /** Applies a message of a session, or else of a service. */
  apply(write: (...start: Start) => Encoded, sessionId?: number): void {
    const buffer = AtomicBuffer.allocate(4096);
    this.#apply(buffer.copyBytes(0, write(buffer, 0, new Codecs.MessageHeaderEncoder()).limit), sessionId);
  }

  open(sessionId = 1): void {
    this.apply((...start) => new Codecs.OpenClientEncoder().wrapAndApplyHeader(...start).correlationId(9), sessionId);
    this.clientId = [...this.service.core.clients].at(-1)!.id;
    this.sequence = 1;
  }

  /** Applies calls of the client in session 1, and returns what was sent. */
  call(...calls: unknown[][]): unknown[][] {
    this.apply(
      (...start) =>
        new Codecs.CallsEncoder()
          .wrapAndApplyHeader(...start)
          .clientId(this.clientId)
          .firstSequence(this.sequence)
          .acknowledged(this.sequence - 1)
          .putPayload(encode(calls)),
      1,
    );
    this.sequence += calls.length;
    return this.takeSent();
  }

  /** Returns the result of one call, or the code and the details of its error. */
  result(name: string, input?: unknown): unknown {
    return (this.call([name, input])[0]!.at(-1) as unknown[][])[0]![1];
  }

  follow(sessionId: number, topic: string): void {
    this.apply(
      (...start) =>
        new Codecs.FollowEncoder()
          .wrapAndApplyHeader(...start)
          .number(-1)
          .putPayload(encode(topic)),
      sessionId,
    );
  }

  /** Takes the offers of the service, without putting them into the log. */
  takeOffers(): ClientMessage[] {
    return this.offers.splice(0).map((bytes) => decodeMessage(AtomicBuffer.copyOf(bytes), 0, bytes.length)!);
  }

  /** Puts the offers of the service into the log, and returns them. */
  commit(): ClientMessage[] {
    const offers = [...this.offers];
    const messages = this.takeOffers();
    for (const bytes of offers) {
      this.#apply(bytes);
    }
    return messages;
  }

  /** Lets a timer that is set expire at its deadline. */
  expire(name: keyof typeof TIMER_IDS): void {
    this.cluster.time = BigInt(Math.max(Number(this.cluster.time), this.timers[name]!));
    this.cluster.logPosition += 100;
    delete this.timers[name];
    this.service.onTimerEvent(TIMER_IDS[name], this.cluster.time);
  }

  /** Lets the time of the machine pass, and runs one duty cycle. */
  work(afterNs = 0): number {
    this.nowNs += afterNs;
    return this.service.doBackgroundWork!(this.nowNs);
  }

  /** Returns the messages to clients since the last call: the id of the session, the kind, and all fields. */
  takeSent(): unknown[][] {
    return this.#sent.splice(0);
  }

  #apply(bytes: Uint8Array, sessionId?: number): void {
    this.cluster.logPosition += 100;
    const session = sessionId === undefined ? undefined : this.session(sessionId);
    const buffer = AtomicBuffer.copyOf(Uint8Array.of(...new Uint8Array(32), ...bytes));
    this.service.onSessionMessage(session, this.cluster.time, buffer, 32, bytes.length);
  }

  #hasRoom(): boolean {
    const hasRoom = this.#hasIdled;
    this.#hasIdled = false;
    return hasRoom;
  }
}

function egressOf(buffer: AtomicBuffer): unknown[] {
  const start = [buffer, 0, new Codecs.MessageHeaderDecoder()] as const;
  const results = new Codecs.ResultsDecoder();
  const opened = new Codecs.ClientOpenedDecoder();
  const resume = new Codecs.ResumeFromDecoder();
  const unknown = new Codecs.ClientUnknownDecoder();
  const topic = new Codecs.TopicMessagesDecoder();
  const payloadOf = ({ limit }: Encoded) => decode(buffer.copyBytes(limit + 4, buffer.getInt32(limit)));
  if (results.wrapAndApplyHeader(...start)) {
    return ['results', results.clientId(), results.firstSequence(), payloadOf(results)];
  }
  if (opened.wrapAndApplyHeader(...start)) {
    return ['opened', opened.correlationId(), opened.clientId(), payloadOf(opened)];
  }
  if (resume.wrapAndApplyHeader(...start)) {
    return ['resume', resume.clientId(), resume.sequence()];
  }
  if (unknown.wrapAndApplyHeader(...start)) {
    return ['unknown', unknown.clientId(), unknown.firstSequence()];
  }
  topic.wrapAndApplyHeader(...start);
  return ['topic', topic.firstNumber(), payloadOf(topic)];
}
