import assert from 'node:assert/strict';
import { AeronError } from '../../src/agrona/mod.ts';
import { DriverEngine, type GivenDriverOptions } from '../../src/driver/mod.ts';
import { derivedPlatform, type Platform } from '../../src/platform/mod.ts';
import { type SimulatedHost, SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import {
  errorCodeName,
  LogBufferDescriptor,
  type LogBuffers,
  RejectImageFlyweight,
  SystemCounterDescriptor,
} from '../../src/protocol/internal.ts';
import { CommandClient, DIRECTORY, type DriverEvent, Event, MS, TERM_LENGTH } from './command-client.ts';
import {
  data,
  encodeFrame,
  type Fields,
  type Frame,
  type FrameType,
  INITIAL_TERM_ID,
  PEER,
  STREAM_ID,
  setup,
  status,
} from './frames.ts';
import { ScriptedNetwork, type ScriptedSocket } from './scripted-network.ts';

export const IPC = 'aeron:ipc';
export const OUTGOING = `aeron:udp?endpoint=${PEER}`;
export const INCOMING = 'aeron:udp?endpoint=10.0.0.1:5000';
export const MANUAL = 'aeron:udp?control-mode=manual';
export const DYNAMIC = 'aeron:udp?control=10.0.0.1:6000|control-mode=dynamic';
export const MULTICAST = 'aeron:udp?endpoint=224.0.1.1:7000';
export const SPY = `aeron-spy:${OUTGOING}`;

type SystemCounter = keyof typeof SystemCounterDescriptor;

interface Surroundings {
  /** The value of AERON_EVENT_LOG. */
  readonly events?: string;
  readonly host?: Parameters<SimulatedWorld['host']>[1];
  readonly platform?: Partial<Platform>;
}

/** Returns the parameters of a publication that starts at a position. */
export function startingAt(position: number): string {
  const { termId, termOffset } = data(position, 0);
  return `init-term-id=${INITIAL_TERM_ID}|term-id=${termId}|term-offset=${termOffset}`;
}

/**
 * A whole driver with one client, whose peers are played by the test. Duty cycles take no time, and timeouts are checked
 * whenever time has passed, so that they can be tested to the nanosecond, and minutes cost nothing.
 */
export class SteppedDriver {
  readonly world: SimulatedWorld;
  readonly host: SimulatedHost;
  readonly platform: Platform;
  readonly network: ScriptedNetwork;
  readonly engine: DriverEngine;
  readonly client: CommandClient;
  /** Distinct errors, as 'CODE: message'. */
  readonly errors: string[] = [];
  readonly #printed: string[] = [];
  readonly #defects: unknown[] = [];

  constructor(options: GivenDriverOptions = {}, { events = 'none', host, platform: changes }: Surroundings = {}) {
    this.world = new SimulatedWorld({ seed: 1, onPrint: (_host, text) => this.#printed.push(text) });
    this.host = this.world.host('a', { addresses: ['10.0.0.1'], ...host });
    const { platform } = this.host.process('driver', { variables: { AERON_EVENT_LOG: events } });
    this.network = new ScriptedNetwork(platform);
    const random = { nextInt32: () => INITIAL_TERM_ID, nextDouble: () => 0.5, fill: () => {} };
    this.platform = derivedPlatform(platform, { network: this.network.forPlatform, random, ...changes });
    this.engine = DriverEngine.launch({
      platform: this.platform,
      threadingMode: 'INVOKER',
      aeronDirectoryName: DIRECTORY,
      publicationTermBufferLength: TERM_LENGTH,
      ipcTermBufferLength: TERM_LENGTH,
      counterValuesBufferLength: 1024 * 1024,
      receiverIoVectorCapacity: 2,
      timerIntervalNs: 0,
      errorHandler: (error) =>
        AeronError.is(error) && error.code !== 'ILLEGAL_STATE'
          ? this.errors.push(`${error.code}: ${error.message}`)
          : this.#defects.push(error),
      ...options,
    });
    this.client = this.newClient();
    this.logged();
  }

  get nowNs(): number {
    return this.platform.clock.nanoTime();
  }

  /** The oldest open socket. */
  get socket(): ScriptedSocket {
    return this.network.sockets[0]!;
  }

  newClient(): CommandClient {
    return new CommandClient(this.world, this.platform);
  }

  /** Runs one duty cycle, and returns its work count. */
  cycle(): number {
    const workCount = this.engine.sharedAgentInvoker.invoke();
    assert.deepEqual(this.#defects, []);
    assert(workCount >= 0, `work count ${workCount}`);
    return workCount;
  }

  /** Runs duty cycles until the driver is idle. */
  settle(): void {
    for (let i = 0, idleCount = 0; idleCount < 2; i++) {
      assert(i < 2000, 'the driver never rests');
      idleCount = this.cycle() === 0 ? idleCount + 1 : 0;
    }
  }

  /** Lets each duration pass at once, and the driver work after it. The client stays alive. */
  pass(...durationsNs: number[]): void {
    for (const durationNs of durationsNs) {
      this.world.advance(durationNs);
      this.client.keepAlive();
      this.settle();
    }
  }

  /** Returns the time until the next multiple of an interval, at which periodic frames are due; a quarter of it at least. */
  untilMultipleOf(intervalNs: number): number {
    return Math.max(intervalNs - (this.nowNs % intervalNs), intervalNs / 4);
  }

  /** Returns what is observed after a duration, and one nanosecond later. */
  around<T>(durationNs: number, observe: () => T): T[] {
    return [durationNs, 1].map((ns) => {
      this.pass(ns);
      return observe();
    });
  }

  /** Returns the answer to a command that succeeds. */
  answer(correlationId: number): DriverEvent {
    const event = this.#outcome(correlationId);
    assert.equal(event.errorMessage, undefined);
    return event;
  }

  /** Returns the error of a command, as 'CODE: message'. */
  refusal(correlationId: number): string {
    const event = this.#outcome(correlationId);
    assert.equal(event.type, Event.ON_ERROR);
    return `${errorCodeName(event.errorCode as never)}: ${event.errorMessage}`;
  }

  /** Takes the messages of one type that the client has got. */
  told(type: number): DriverEvent[] {
    this.client.poll();
    const events = this.client.events.splice(0);
    this.client.events.push(...events.filter((event) => event.type !== type));
    return events.filter((event) => event.type === type);
  }

  /** Returns the subscriptions that have got an image since the last call. */
  readonly gained = () => this.told(Event.ON_AVAILABLE_IMAGE).map((event) => event.subscriptionRegistrationId);
  /** Returns the subscriptions that have lost an image since the last call. */
  readonly lost = () => this.told(Event.ON_UNAVAILABLE_IMAGE).map((event) => event.subscriptionRegistrationId);

  publish(channel: string, streamId = STREAM_ID): Publisher {
    return new Publisher(this, this.answer(this.client.addPublication(channel, streamId)));
  }

  publishExclusively(channel: string, streamId = STREAM_ID): Publisher {
    return new Publisher(this, this.answer(this.client.addExclusivePublication(channel, streamId)));
  }

  /** Adds the first publication, lets a receiver answer, and forgets what was sent until then. */
  connect(channel = OUTGOING, answer = status(0)): Publisher {
    const publisher = this.publish(channel);
    this.receive(answer);
    this.sent();
    return publisher;
  }

  subscribe(channel: string, streamId = STREAM_ID): number {
    return this.answer(this.client.addSubscription(channel, streamId)).correlationId as number;
  }

  unsubscribe(subscription: number): void {
    this.answer(this.client.removeSubscription(subscription));
  }

  /** Takes the only image that has become available. */
  image(): Reader {
    const events = this.told(Event.ON_AVAILABLE_IMAGE);
    assert.equal(events.length, 1, `images; ${this.errors}`);
    return new Reader(this, events[0]!);
  }

  /** Subscribes to a stream that the driver has already. */
  join(channel: string): Reader {
    this.subscribe(channel);
    return this.image();
  }

  /** Adds the first subscription, lets a sender set its stream up, and forgets what was sent until then. */
  accept(channel = INCOMING, first = setup(0)): Reader {
    this.subscribe(channel);
    this.receive(first);
    this.sent();
    return this.image();
  }

  /** Adds or removes a destination, and returns the id of the command. */
  destination(command: number, registrationId: number, channel: string): number {
    const answer = this.answer(this.client.destination(command, registrationId, channel));
    assert.equal(answer.type, Event.ON_OPERATION_SUCCESS);
    return answer.correlationId as number;
  }

  receive(...frames: Frame[]): void {
    this.receiveAt(0, ...frames);
  }

  receiveAt(socketIndex: number, ...frames: Frame[]): void {
    for (const frame of frames) {
      this.network.sockets[socketIndex]!.inbox.push(frame);
      this.settle();
    }
  }

  /** Returns the datagrams since the last call: all, or those of one type. */
  sent(type?: FrameType): Frame[] {
    return this.network.sent.splice(0).filter((frame) => type === undefined || frame.type === type);
  }

  /** Returns the lines of the event log since the last call, without their times. */
  logged(): string[] {
    return this.#printed.splice(0).map((line) => line.replace(/^.*? DRIVER: /, ''));
  }

  /** Returns the values of the counters whose labels begin with the names, in the order of the names. */
  values(...names: string[]): number[] {
    const counters: [string, number][] = [];
    this.client.counters.forEach((value, _id, label) => {
      counters.push([label, Number(value)]);
    });
    return names.flatMap((name) => counters.filter(([label]) => label.startsWith(name)).map(([, value]) => value));
  }

  count(name: SystemCounter): number {
    return this.client.systemCounter(SystemCounterDescriptor[name]);
  }

  assertCounts(expected: Partial<Record<SystemCounter, number>>): void {
    const names = Object.keys(expected) as SystemCounter[];
    assert.deepEqual(Object.fromEntries(names.map((name) => [name, this.count(name)])), expected);
  }

  /** Returns the counters, files and sockets that the driver holds for streams. */
  held(): string[] {
    const labels = this.client.labels().slice(Object.keys(SystemCounterDescriptor).length);
    return [
      ...labels.filter((label) => !label.startsWith('client-heartbeat')),
      ...['publications', 'images'].flatMap((name) => this.platform.files.list(`${DIRECTORY}/${name}`)),
      ...this.network.sockets.map(({ localAddress }) => localAddress.key),
    ];
  }

  #outcome(id: number): DriverEvent {
    const find = () =>
      this.client.poll().find((event) => event.correlationId === id || event.offendingCommandCorrelationId === id);
    this.settle();
    if (find() === undefined) {
      // A name is being looked up.
      this.pass(MS);
    }
    return find() ?? assert.fail(`no answer to ${id}`);
  }
}

/** A log that the driver has announced to the client. */
class ClientLog {
  readonly driver: SteppedDriver;
  readonly event: DriverEvent;
  readonly id: number;
  readonly log: LogBuffers;

  constructor(driver: SteppedDriver, event: DriverEvent) {
    this.driver = driver;
    this.event = event;
    this.id = event.correlationId as number;
    this.log = driver.client.mapLog(event);
  }

  get exists(): boolean {
    return this.driver.platform.files.exists(this.log.path);
  }

  get endPosition(): number {
    return LogBufferDescriptor.endOfStreamPosition(this.log.metaData);
  }

  /** Returns the 32 bits at a position, which are the length of the frame that starts there. */
  wordAt(position: number): number {
    return this.termAt(position).getInt32(position % TERM_LENGTH);
  }

  termAt(position: number) {
    return this.log.termBuffers[Math.floor(position / TERM_LENGTH) % 3]!;
  }
}

class Publisher extends ClientLog {
  get limit(): number {
    return this.driver.client.counter(this.event.publicationLimitCounterId);
  }

  get isConnected(): boolean {
    return LogBufferDescriptor.isConnected(this.log.metaData);
  }

  /** Appends frames that fit into their terms, while the driver stands still. */
  append(length: number, count = 1, fields: Fields = {}): void {
    const { metaData } = this.log;
    const { sessionId, streamId } = this.event;
    for (let i = 0; i < count; i++) {
      const termCount = LogBufferDescriptor.activeTermCount(metaData);
      const offset = LogBufferDescriptor.getAndAddRawTail(metaData, termCount % 3, length);
      const position = termCount * TERM_LENGTH + offset;
      const header = encodeFrame(data(position, length, { sessionId, streamId, bytes: 32, ...fields }));
      this.termAt(position).setMemory(offset, length, 0xff);
      this.termAt(position).putBytes(offset, header, 0, header.length);
      if (offset + length === TERM_LENGTH) {
        LogBufferDescriptor.rotateLog(metaData, termCount, INITIAL_TERM_ID + termCount);
      }
    }
  }

  /** Appends frames, and lets the driver work. */
  offer(length: number, count = 1, fields: Fields = {}): void {
    this.append(length, count, fields);
    this.driver.settle();
  }

  close({ revoke = false } = {}): void {
    this.driver.answer(this.driver.client.removePublication(this.id, revoke));
  }
}

class Reader extends ClientLog {
  get subscription(): number {
    return this.event.subscriptionRegistrationId as number;
  }

  get position(): number {
    return this.driver.client.counter(this.event.subscriberPositionId);
  }

  get transportCount(): number {
    return LogBufferDescriptor.activeTransportCount(this.log.metaData);
  }

  /** Moves the subscriber, and returns the work count of the duty cycle that follows. */
  readTo(position: number): number {
    this.driver.client.setCounter(this.event.subscriberPositionId, position);
    const workCount = this.driver.cycle();
    this.driver.settle();
    return workCount;
  }

  /** Returns the id of the command. */
  reject(reason: string): number {
    return this.driver.client.command(Event.REJECT_IMAGE, RejectImageFlyweight.encode, {
      imageCorrelationId: this.id,
      position: this.position,
      reason,
    });
  }
}
