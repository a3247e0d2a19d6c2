/**
 * A live query is an ordinary query that the client repeats when the leader says that its result is stale.
 *
 *     client ── Calls [name, input, watch id] ──────────▶ leader   runs the query, and records what it reads
 *            ◀─ Results [code, value, refresh in ms] ──            0: the client waits for StaleWatches
 *            ◀─ StaleWatches [watch id, ...] ──────────            once, when any of that has changed
 *            ── Unwatch [watch id, ...] ───────────────▶
 */
import { encode } from './encode.ts';

/** The outcome `[WATCH_LATER, milliseconds]`: the watches of this query have used up their share of the leader's time. */
export const WATCH_LATER = 4;
/** The interval at which a query is repeated if it reads `ctx.now`, or if its reads are unknown. */
export const WATCH_REFRESH_MS = 1000;
/** The maximum interval between two `StaleWatches` to a session with watches, so that it notices a lost one. */
export const WATCH_HEARTBEAT_MS = 5000;
/** The maximum number of different watches of one client. */
export const MAX_WATCHES = 50_000;
/** The number of watch ids that fits the shortest message limit. */
export const MAX_WATCH_IDS = 500;

/** Appends an element to an encoded call or outcome. */
export function withElement(array: Uint8Array, value: unknown): Uint8Array {
  const element = encode(value);
  const longer = new Uint8Array(array.length + element.length);
  longer.set(array);
  longer.set(element, array.length);
  longer[0]!++; // The first byte of a short array contains its length.
  return longer;
}

/** Returns the watch id of a decoded call; undefined if it is not watched. */
export function watchIdOf(call: readonly unknown[]): number | undefined {
  const last = call.length > 2 ? call.at(-1) : undefined;
  return typeof last === 'number' ? last : undefined;
}

/** Returns a string with one character for each byte, to compare encoded values or use them as keys. */
export function bytesKey(bytes: Uint8Array): string {
  let key = '';
  for (let start = 0; start < bytes.length; start += 4096) {
    key += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(start, start + 4096));
  }
  return key;
}
