import type { Options } from '../interop/stage.ts';
import { freePort } from '../ports.ts';
import { type Measurement, measureOf } from './measurement.ts';
import { startClass, startScript } from './start-program.ts';

export function udpChannel(): string {
  return `aeron:udp?endpoint=127.0.0.1:${freePort()}`;
}

/** Measures one process with an embedded driver and two threads, of which one sends to the other, or both do. */
function transport(name: string, medium: 'ipc' | 'udp', options: Options): Measurement {
  const channel = () => (medium === 'ipc' ? 'aeron:ipc' : udpChannel());
  return {
    name,
    run: async (stage, side, seconds) => {
      const words = { ...options, seconds, dir: stage.directory(), channel: channel(), replyChannel: channel() };
      const program =
        side === 'java' ? startClass(stage, 'Bench', words) : startScript(stage, side, 'transport-main', words);
      return measureOf(await program.line(/^RESULT/, 120_000));
    },
  };
}

const ipcRate = { what: 'throughput', driverIdle: 'backoff', clientIdle: 'spin' };
const ipcRoundTrip = { what: 'round-trip', length: 32, countPerSecond: 100_000, driverIdle: 'backoff' };
export const udpRate = { what: 'throughput', driverIdle: 'backoff', clientIdle: 'yield' };
export const udpRoundTrip = { what: 'round-trip', length: 32, countPerSecond: 12_500 };

export const ipc: readonly Measurement[] = [
  transport('throughput, exclusive, 32 B', 'ipc', { ...ipcRate, length: 32 }),
  transport('throughput, exclusive, 288 B', 'ipc', { ...ipcRate, length: 288 }),
  transport('throughput, concurrent, 32 B', 'ipc', { ...ipcRate, length: 32, publication: 'concurrent' }),
  // Java has no such method, and offers one message after the other.
  transport('throughput, exclusive, 32 B, offerMany of 32', 'ipc', { ...ipcRate, length: 32, run: 32 }),
  transport('throughput, concurrent, 32 B, offerMany of 32', 'ipc', {
    ...ipcRate,
    length: 32,
    publication: 'concurrent',
    run: 32,
  }),
  transport('round trip 32 B, busy spin', 'ipc', { ...ipcRoundTrip, clientIdle: 'spin' }),
  transport('round trip 32 B, yielding', 'ipc', { ...ipcRoundTrip, clientIdle: 'yield' }),
];

export const udp: readonly Measurement[] = [
  transport('throughput 32 B', 'udp', { ...udpRate, length: 32 }),
  transport('throughput 288 B', 'udp', { ...udpRate, length: 288 }),
  transport('throughput 1344 B', 'udp', { ...udpRate, length: 1344 }),
  transport('round trip 32 B, yielding', 'udp', { ...udpRoundTrip, driverIdle: 'yield', clientIdle: 'yield' }),
  transport('round trip 32 B, backoff', 'udp', { ...udpRoundTrip, driverIdle: 'backoff', clientIdle: 'backoff' }),
];
