import { cpuTimeNs } from '../cpu-time.ts';
import { cpuTimeOfMessage } from '../program.ts';
import type { Servers } from './peer.ts';

/** Operations per second, and times in nanoseconds. CPU time and log bytes are per operation. */
type Figures = Readonly<Record<'rate' | 'p50' | 'p99' | 'p99.9' | 'cpu' | 'clientCpu' | 'logBytes', number>>;

/** Keeps `window` operations in flight for `seconds`, after a warm-up of the same length. */
export async function underLoad(
  servers: Servers,
  operation: () => Promise<unknown>,
  window: number,
  seconds: number,
): Promise<Figures> {
  const logBytes = async () => (await servers.logBytes?.()) ?? Number.NaN;
  await repeat(operation, window, seconds);
  const pids = servers.pids?.() ?? servers.members.map(({ pid }) => pid);
  const bytesBefore = await logBytes();
  const [cpuBefore, usage, fromMs] = [cpuTimeNs(pids), process.cpuUsage(), performance.now()];
  const timesMs = await repeat(operation, window, seconds);
  const count = timesMs.length;
  const costs = {
    rate: (count * 1000) / (performance.now() - fromMs),
    cpu: (cpuTimeNs(pids) - cpuBefore) / count,
    clientCpu: cpuTimeOfMessage(usage, count),
    logBytes: ((await logBytes()) - bytesBefore) / count,
  };
  const sorted = Float64Array.from(timesMs).sort();
  const at = (share: number) => sorted[Math.floor(count * share)]! * 1e6;
  return { ...costs, p50: at(0.5), p99: at(0.99), 'p99.9': at(0.999) };
}

/** Returns the duration of each operation in milliseconds. */
async function repeat(operation: () => Promise<unknown>, window: number, seconds: number): Promise<number[]> {
  const timesMs: number[] = [];
  const endMs = performance.now() + seconds * 1000;
  const lane = async () => {
    for (let fromMs = performance.now(); fromMs < endMs;) {
      await operation();
      const nowMs = performance.now();
      timesMs.push(nowMs - fromMs);
      fromMs = nowMs;
    }
  };
  await Promise.all(Array.from({ length: window }, lane));
  return timesMs;
}
