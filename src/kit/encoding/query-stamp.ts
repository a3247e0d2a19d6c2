/**
 * A query whose reply is lost runs again, possibly after later commands of its client. The client detects this by a stamp: the
 * sequence number of its last call that was applied to the state which the query has read.
 *
 *     client ── Calls [name, input, true] ──────▶ leader
 *            ◀─ Results [code, value, stamp] ────
 *
 * Only the leader runs queries, so this needs no log format.
 */
import { withElement } from './watch-protocol.ts';

export function withStampRequest(call: Uint8Array): Uint8Array {
  return withElement(call, true);
}

export function requestsStamp(call: readonly unknown[]): boolean {
  return call.length > 2 && call.at(-1) === true;
}
