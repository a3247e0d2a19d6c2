import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { AeronError, MIB } from '../agrona/internal.ts';
import { findMemoryLimit } from './memory-limit.ts';

/** What a copy may allocate between a check and its end. A small limit has a twentieth of itself instead. */
const MAX_RESERVE = 64 * MIB;
/** No thread fills new memory faster. */
const BYTES_PER_MS = 4 * MIB;
const MIN_INTERVAL_MS = 5;
const MAX_INTERVAL_MS = 1000;

/**
 * Calls `onFull` once, shortly before the system would kill this process for lack of memory. The thread that allocates must be
 * another one. Returns a function that stops the checks.
 */
export function monitorBudget(onFull: (error: AeronError) => void): () => void {
  const limit = findMemoryLimit();
  const total = limit ?? totalmem();
  const reserve = Math.min(MAX_RESERVE, total / 20);
  const check = (): void => {
    const room = roomWithin(limit);
    if (room > reserve) {
      const intervalMs = Math.max(MIN_INTERVAL_MS, Math.min((room - reserve) / BYTES_PER_MS, MAX_INTERVAL_MS));
      timer = setTimeout(check, intervalMs).unref();
      return;
    }
    const [left, all] = [room, total].map((length) => Math.round(Math.max(0, length) / MIB));
    const owner = limit === undefined ? "the machine's" : "the member's";
    onFull(
      new AeronError(
        'MEMORY_FULL',
        `only ${left} of ${owner} ${all} MiB of memory were left, so the copy of the state was ended. The member keeps serving. ` +
          'Give all members more memory, or delete data',
      ),
    );
  };
  let timer = setTimeout(check).unref();
  return () => clearTimeout(timer);
}

/** Linux reclaims mapped files and uses up its swap before it kills a process. Other systems add swap without a limit. */
function roomWithin(limit: number | undefined): number {
  return limit === undefined
    ? (sumIn('/proc/meminfo', ['MemAvailable', 'SwapFree']) ?? Infinity)
    : limit - (sumIn('/proc/self/status', ['RssAnon', 'RssShmem']) ?? process.memoryUsage.rss());
}

/** Returns bytes, or undefined if the file or one of the fields is missing. */
function sumIn(path: string, fields: readonly string[]): number | undefined {
  try {
    const text = readFileSync(path, 'utf8');
    const sum = fields.reduce((kib, field) => kib + Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(text)?.[1]), 0);
    return Number.isNaN(sum) ? undefined : 1024 * sum;
  } catch {
    return undefined;
  }
}
