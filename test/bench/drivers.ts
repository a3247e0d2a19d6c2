/*
 * Our media driver beside upstream's C driver, each in a process of its own, with the same clients. AERONMD names the C
 * driver, unless `aeronmd` is on the PATH. Its own clients are two of upstream's samples, in the same folder.
 */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AeronCounters, DataHeaderFlyweight, FrameDescriptor } from '../../src/protocol/mod.ts';
import type { Child } from '../interop/child.ts';
import { counterOf, type Options, type Stage } from '../interop/stage.ts';
import { until } from '../robustness/place.ts';
import { type Benchmark, comparison } from './compare.ts';
import { cpuTimeNs } from './cpu-time.ts';
import { type Measurement, measureOf, type Side } from './measurement.ts';
import { findProgram } from './peers.ts';
import { commandOf, startScript } from './start-program.ts';
import { udpChannel, udpRate, udpRoundTrip } from './transport.ts';

export const aeronmd = process.env['AERONMD'] ?? findProgram('aeronmd');
const ENDLESS = String(10 ** 15);

/** Starts the C driver, ours, or that of the baseline. Clients wait until it is ready. */
function startDriver(stage: Stage, side: Side, directory: string, idle: string): Child {
  const properties = { 'aeron.dir': directory, 'aeron.threading.mode': 'SHARED', 'aeron.shared.idle.strategy': idle };
  const words = Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
  return side === 'c'
    ? startInstalled(stage, aeronmd!, words)
    : stage.program(`${side} driver`, process.execPath, [commandOf(side), 'media-driver', ...words]);
}

/** @throws Error if there is no such program */
function startInstalled(stage: Stage, path: string, words: readonly string[]): Child {
  if (!existsSync(path)) {
    throw new Error(`there is no ${path}; AERONMD must name the C driver, in a folder that also has its C samples`);
  }
  return stage.program(path, path, words);
}

function withOurClients(what: string, options: Options): Measurement {
  return {
    name: `${what}, TypeScript clients`,
    run: async (stage, side, seconds) => {
      const dir = stage.directory();
      const driverPid = startDriver(stage, side, dir, String(options['driverIdle'])).pid;
      const words = { ...options, seconds, dir, driverPid, channel: udpChannel(), replyChannel: udpChannel() };
      return measureOf(await startScript(stage, 'typescript', 'transport-main', words).line(/^RESULT/, 120_000));
    },
  };
}

/** The rate is read from the position of the subscriber. */
function withItsClients(length: number): Measurement {
  return {
    name: `UDP throughput ${length} B, C clients`,
    run: async (stage, side, seconds) => {
      const dir = stage.directory();
      const channel = udpChannel();
      const sample = (name: string, ...words: string[]) =>
        startInstalled(stage, join(dirname(aeronmd!), name), ['-p', dir, '-c', channel, ...words]);
      const pids = [
        startDriver(stage, side, dir, udpRate.driverIdle),
        sample('rate_subscriber', '-f', '256'),
        sample('streaming_exclusive_publisher', '-L', String(length), '-m', ENDLESS),
      ].map(({ pid }) => pid);
      const position = () => counterOf(dir, AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID);
      await until('the subscriber has a message', () => position() || undefined);
      const look = async () => {
        await sleep(seconds * 1000);
        return { position: position()!, cpuNs: cpuTimeNs(pids), ms: performance.now() };
      };
      const [from, to] = [await look(), await look()];
      const frameLength = FrameDescriptor.alignFrameLength(length + DataHeaderFlyweight.HEADER_LENGTH);
      const count = (to.position - from.position) / frameLength;
      return { rate: (count * 1000) / (to.ms - from.ms), cpu: (to.cpuNs - from.cpuNs) / count };
    },
  };
}

export const besideC: readonly Measurement[] = [
  ...[32, 1344].map(withItsClients),
  ...[32, 1344].map((length) => withOurClients(`UDP throughput ${length} B`, { ...udpRate, length })),
  // The C publisher sends only one length.
  withOurClients('UDP throughput mixed 32–512 B', { ...udpRate, minLength: 32, length: 512 }),
  // The C samples for round trips spin, and would need three cores.
  withOurClients('UDP round trip 32 B, yielding', { ...udpRoundTrip, driverIdle: 'yield', clientIdle: 'yield' }),
];

const inTurn = comparison(besideC);

export const drivers: Benchmark = {
  ...inTurn,
  run: (settings, onResult) => {
    if (aeronmd === undefined) {
      throw new Error("the benchmark 'drivers' needs upstream's C driver: name it with AERONMD=<path of aeronmd>");
    }
    const sides = settings.sides.map((side) => (side === 'java' ? 'c' : side));
    return inTurn.run({ ...settings, sides }, onResult);
  },
};
