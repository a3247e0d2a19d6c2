import assert from 'node:assert/strict';
import type { Steps } from '../../src/agrona/internal.ts';
import { AeronError, AtomicBuffer } from '../../src/agrona/mod.ts';
import {
  AeronArchive,
  PersistentSubscription,
  type PersistentSubscriptionOptions,
} from '../../src/archive/client/mod.ts';
import { Aeron, type ExclusivePublication } from '../../src/client/mod.ts';
import type { SimulatedHost } from '../../src/platform/simulated/mod.ts';
import { SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/internal.ts';
import { SimulatedArchive } from './simulated-archive.ts';

export const SECOND_NS = 1_000_000_000;
export const STREAM_ID = 33;
const CONTROL = 'aeron:udp?endpoint=10.0.0.1:8010';
const MDC = 'aeron:udp?control-mode=dynamic|control=10.0.0.1:8050';
const LOCAL = { controlRequestChannel: 'aeron:ipc', controlResponseChannel: 'aeron:ipc' };
const REMOTE = { controlRequestChannel: CONTROL, controlResponseChannel: 'aeron:udp?endpoint=10.0.0.2:0' };
const UDP = { published: `${MDC}|term-length=64k|ssc=true`, live: `${MDC}|endpoint=10.0.0.2:0` };

export const ROUTES = {
  ipc: { published: 'aeron:ipc?term-length=64k', live: 'aeron:ipc?tether=false', replay: 'aeron:ipc' },
  spy: { ...UDP, live: `aeron-spy:${MDC}|tether=false`, replay: 'aeron:ipc' },
  udp: { ...UDP, replay: 'aeron:udp?endpoint=10.0.0.2:0' },
  fixedPorts: { ...UDP, live: `${MDC}|endpoint=10.0.0.2:8061`, replay: 'aeron:udp?endpoint=10.0.0.2:8060' },
  responseChannel: { ...UDP, replay: 'aeron:udp?control-mode=response|control=10.0.0.1:8070' },
};

/** Every third message has three fragments. */
export function messageOf(n: number): string {
  return `message ${n}`.padEnd(n % 3 === 0 ? 3000 : 20, `${n}.`);
}

/** A recorded publisher on host a, and a persistent subscriber there or on host b that checks every message. */
export class PersistentWorld {
  readonly world: SimulatedWorld;
  readonly publisher: Aeron;
  readonly subscriber: Aeron;
  readonly recordingId: number;
  /** 'joined', 'left' and error codes. */
  readonly events: string[] = [];
  readonly warnings: string[] = [];
  archive: SimulatedArchive;
  recorder: AeronArchive;
  publication: ExclusivePublication;
  subscription!: PersistentSubscription;
  sent = 0;
  received = 0;
  readonly #route: typeof ROUTES.ipc;
  readonly #isLocal: boolean;
  #nextSendNs = 0;

  constructor(route = ROUTES.ipc, seed = 1) {
    this.#route = route;
    this.#isLocal = route.replay === 'aeron:ipc';
    this.world = new SimulatedWorld({
      seed,
      links: { latencyNs: 200_000, loss: 0.02 },
      onTrace: ({ kind, detail }) => kind === 'warn' && this.warnings.push(detail),
    });
    const a = this.#host('a', '10.0.0.1');
    this.archive = SimulatedArchive.launch(a, { controlChannel: CONTROL });
    this.publisher = connect(a, 'publisher');
    this.subscriber = connect(this.#isLocal ? a : this.#host('b', '10.0.0.2'), 'subscriber');
    this.recorder = AeronArchive.connectBlocking({ aeron: this.publisher, ...LOCAL });
    this.publication = this.run(this.recorder.addRecordedExclusivePublication(route.published, STREAM_ID));
    this.publish(150);
    this.recordingId = this.run(this.recorder.awaitRecorded(this.publication));
  }

  subscribe(options: Partial<PersistentSubscriptionOptions> = {}): PersistentSubscription {
    this.subscription = PersistentSubscription.create({
      aeron: this.subscriber,
      aeronArchiveContext: { ...(this.#isLocal ? LOCAL : REMOTE), messageTimeoutNs: SECOND_NS },
      recordingId: this.recordingId,
      startPosition: PersistentSubscription.FROM_START,
      liveChannel: this.#route.live,
      liveStreamId: STREAM_ID,
      replayChannel: this.#route.replay,
      replayStreamId: STREAM_ID + 1,
      listener: {
        onLiveJoined: () => this.events.push('joined'),
        onLiveLeft: () => this.events.push('left'),
        onError: (error) => this.events.push(error instanceof AeronError ? error.code : String(error)),
      },
      ...options,
    });
    return this.subscription;
  }

  readonly onMessage = (buffer: AtomicBuffer, offset: number, length: number): void => {
    assert.equal(buffer.getStringWithoutLength(offset, length), messageOf(this.received++));
  };

  poll = (): number => this.subscription.poll(this.onMessage, 2);

  until(condition: () => boolean): void {
    const isDone = this.world.runUntil(condition, 60 * SECOND_NS);
    const { subscription, received, sent, events } = this;
    assert(isDone, `${subscription?.state} at ${received} of ${sent} after [${events}] ${subscription?.failureReason}`);
  }

  run<T>(steps: Steps<T>): T {
    const procedure = steps[Symbol.iterator]();
    for (let step = procedure.next(); ; step = procedure.next()) {
      if (step.done) {
        return step.value;
      }
      this.world.run(100_000);
    }
  }

  /** Publishes without reading. */
  publish(count: number): void {
    const target = this.sent + count;
    this.until(() => this.#offer() === target);
  }

  /** Reads, and publishes a hundred messages a second. */
  flowUntil(condition: () => boolean): void {
    this.until(() => {
      if (this.#nowNs >= this.#nextSendNs) {
        this.#nextSendNs = this.#nowNs + SECOND_NS / 100;
        this.#offer();
      }
      this.poll();
      return condition();
    });
  }

  flowFor(durationNs: number): void {
    const endNs = this.#nowNs + durationNs;
    this.flowUntil(() => this.#nowNs >= endNs);
  }

  /** Runs until the subscriber has all earlier messages and some live ones. */
  reachLive(): void {
    this.flowUntil(() => this.subscription.isLive && this.received === this.sent);
    const target = this.sent + 5;
    this.flowUntil(() => this.subscription.isLive && this.received >= target && this.received === this.sent);
  }

  /** Returns the stop position. */
  stopRecording(): number {
    this.run(this.recorder.awaitRecorded(this.publication));
    this.run(this.recorder.stopRecording(this.publication));
    this.world.run(SECOND_NS / 10);
    return this.run(this.recorder.getStopPosition(this.recordingId));
  }

  restartArchive(): void {
    this.archive = SimulatedArchive.launch(this.archive.host, { controlChannel: CONTROL });
    this.recorder = AeronArchive.connectBlocking({ aeron: this.publisher, ...LOCAL });
  }

  get #nowNs(): number {
    return this.publisher.context.platform.clock.nanoTime();
  }

  #offer(): number {
    return this.publication.offer(AtomicBuffer.ofString(messageOf(this.sent))) > 0 ? ++this.sent : this.sent;
  }

  #host(name: string, address: string): SimulatedHost {
    const host = this.world.host(name, { addresses: [address] });
    SimulatedMediaDriver.launch(host, {
      timerIntervalNs: '100ms',
      imageLivenessTimeoutNs: '1s',
      publicationConnectionTimeoutNs: '1s',
      untetheredWindowLimitTimeoutNs: '200ms',
    });
    return host;
  }
}

/** The values of the counters whose labels match. */
export function countersOf({ countersReader }: Aeron, label: RegExp): number[] {
  const values: number[] = [];
  countersReader.findAllocated((id) => {
    if (label.test(countersReader.getCounterLabel(id))) {
      values.push(countersReader.getCounterValue(id));
    }
    return false;
  });
  return values;
}

function connect(host: SimulatedHost, name: string): Aeron {
  const process = host.process(name);
  const aeron = Aeron.connectBlocking({ platform: process.platform, useConductorAgentInvoker: true });
  process.run(() => aeron.conductorAgentInvoker!.invoke());
  return aeron;
}
