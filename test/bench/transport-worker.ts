import { parentPort, workerData } from 'node:worker_threads';
import type { AtomicBuffer as Buffer } from '../../src/agrona/internal.ts';
import { AtomicBuffer, createIdleStrategy } from '../../src/agrona/internal.ts';
import { Aeron, type ExclusivePublication, type Subscription } from '../../src/client/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { Prng } from '../../src/platform/simulated/prng.ts';
import { cpuTimeNs } from './cpu-time.ts';
import { percentiles } from './program.ts';

interface Options {
  readonly dir: string;
  readonly driverPid?: string;
  readonly channel: string;
  readonly replyChannel: string;
  readonly length: string;
  /** If set, messages have random lengths from this up to `length`. */
  readonly minLength?: string;
  readonly clientIdle: string;
  readonly publication?: string;
  /** The number of messages for each call of `offerMany`; by default, `offer` is called. */
  readonly run?: string;
  /** How long to measure, after a warm-up of the same length. */
  readonly seconds: string;
  /** The number of round trips that are measured for each of the seconds. */
  readonly countPerSecond: string;
}

const { role, options, control } = workerData as { role: string; options: Options; control: SharedArrayBuffer };
/** Word 0 is set to a value other than 0 when the benchmark has ended. */
const stop = new Int32Array(control);
const platform = nativePlatform();
const aeron = Aeron.connectBlocking({
  platform,
  aeronDirectoryName: options.dir,
  useConductorAgentInvoker: true,
  errorHandler: (error) => parentPort!.postMessage(`ERROR ${error}`),
});
const conductor = aeron.conductorAgentInvoker!;
const idle = createIdleStrategy(options.clientIdle, platform);
const length = Number(options.length);

switch (role) {
  case 'publisher':
    (options.minLength === undefined ? publish : publishMixed)();
    break;
  case 'subscriber':
    subscribe();
    break;
  case 'echo':
    echo();
    break;
  default:
    ping();
}
aeron.close();

function publish(): void {
  const publication =
    options.publication === 'concurrent'
      ? added(
          () => aeron.asyncAddPublication(options.channel, 1001),
          (id) => aeron.getPublication(id),
        )
      : exclusive(options.channel, 1001);
  const buffer = AtomicBuffer.allocate(length);
  const run = options.run === undefined ? undefined : Array.from({ length: Number(options.run) }, () => ({ buffer }));
  while (Atomics.load(stop, 0) === 0) {
    conductor.invoke();
    for (let i = 0; i < 1000; i++) {
      if ((run === undefined ? publication.offer(buffer, 0, length) : publication.offerMany(run)) < 0) {
        idle.idle(0);
      } else {
        idle.reset();
      }
    }
  }
}

function publishMixed(): void {
  const publication = exclusive(options.channel, 1001);
  const buffer = AtomicBuffer.allocate(length);
  const random = Prng.seeded(1);
  const min = Number(options.minLength);
  const lengths = Int32Array.from({ length: 4096 }, () => min + random.nextDouble() * (length - min + 1));
  let sent = 0;
  while (Atomics.load(stop, 0) === 0) {
    conductor.invoke();
    for (let i = 0; i < 1000; i++) {
      if (publication.offer(buffer, 0, lengths[sent]!) < 0) {
        idle.idle(0);
      } else {
        sent = (sent + 1) % lengths.length;
        idle.reset();
      }
    }
  }
}

function subscribe(): void {
  const subscription = subscriptionTo(options.channel, 1001);
  let received = 0;
  const handler = () => {
    received++;
  };
  while (subscription.imageCount === 0) {
    idle.idle(conductor.invoke());
  }
  const pollUntil = (deadlineNs: number): number => {
    for (;;) {
      conductor.invoke();
      for (let i = 0; i < 100; i++) {
        idle.idle(subscription.poll(handler, 256));
      }
      const nowNs = platform.clock.nanoTime();
      if (nowNs >= deadlineNs) {
        return nowNs;
      }
    }
  };
  const durationNs = Number(options.seconds) * 1e9;
  const from = pollUntil(platform.clock.nanoTime() + durationNs);
  const before = received;
  const cpuBefore = usedNs();
  const to = pollUntil(from + durationNs);
  const count = received - before;
  const rate = Math.round((count * 1e9) / (to - from));
  parentPort!.postMessage(`RESULT rate=${rate} cpu=${Math.round((usedNs() - cpuBefore) / count)}`);
  Atomics.store(stop, 0, 1);
}

function echo(): void {
  const pings = subscriptionTo(options.channel, 1001);
  const pong = exclusive(options.replyChannel, 1002);
  const handler = (buffer: Buffer, offset: number, size: number) => {
    while (pong.offer(buffer, offset, size) < 0 && Atomics.load(stop, 0) === 0) {
      // This measures the round trip, so the loop does not idle.
    }
  };
  while (Atomics.load(stop, 0) === 0) {
    conductor.invoke();
    for (let i = 0; i < 100; i++) {
      idle.idle(pings.poll(handler, 10));
    }
  }
}

function ping(): void {
  const pongs = subscriptionTo(options.replyChannel, 1002);
  const publication = exclusive(options.channel, 1001);
  while (!publication.isConnected || pongs.imageCount === 0) {
    idle.idle(conductor.invoke());
  }
  const buffer = AtomicBuffer.allocate(length);
  let answered = 0;
  const handler = () => {
    answered++;
  };
  const count = Number(options.countPerSecond) * Number(options.seconds);
  const samples = new Float64Array(count);
  let cpuBefore = usedNs();
  for (let i = -count; i < count; i++) {
    if (i === 0) {
      cpuBefore = usedNs();
    }
    const sentNs = platform.clock.nanoTime();
    while (publication.offer(buffer, 0, length) < 0) {
      // No idling here either.
    }
    const expected = answered + 1;
    while (answered < expected) {
      idle.idle(pongs.poll(handler, 10));
    }
    if (i >= 0) {
      samples[i] = platform.clock.nanoTime() - sentNs;
    }
    if ((i & 1023) === 0) {
      conductor.invoke();
    }
  }
  const cpu = Math.round((usedNs() - cpuBefore) / count);
  Atomics.store(stop, 0, 1);
  parentPort!.postMessage(`RESULT ${percentiles(samples)} cpu=${cpu}`);
}

/** The CPU time of both clients and the driver. */
function usedNs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) * 1000 + cpuTimeNs(options.driverPid === undefined ? [] : [Number(options.driverPid)]);
}

function exclusive(channel: string, streamId: number): ExclusivePublication {
  return added(
    () => aeron.asyncAddExclusivePublication(channel, streamId),
    (id) => aeron.getExclusivePublication(id),
  );
}

function subscriptionTo(channel: string, streamId: number): Subscription {
  return added(
    () => aeron.asyncAddSubscription(channel, streamId),
    (id) => aeron.getSubscription(id),
  );
}

function added<T>(add: () => number, get: (id: number) => T | undefined): T {
  const id = add();
  for (;;) {
    idle.idle(conductor.invoke());
    const resource = get(id);
    if (resource !== undefined) {
      return resource;
    }
  }
}
