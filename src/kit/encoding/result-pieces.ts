/**
 * The result of a query that does not fit one message waits on the leader, and the client fetches it in pieces:
 *
 *     client ── Queries [name, input] ─────────────────────────────▶ leader
 *            ◀─ Results [IN_PIECES, [id, length, piece length]] ───
 *            ── Queries of no client [[id, offset], ...] ──────────▶
 *            ◀─ ResultPiece id, offset, bytes ─────────────────────          no bytes: the leader does not have that result
 *            ── Queries of no client [[id, RELEASE]] ──────────────▶
 *
 * The pieces form the outcome that a short result would have had. Requests change nothing and need no log format.
 */
import type { CallBatch } from './call-batch.ts';

/** The first element of the outcome that announces a long result. */
export const IN_PIECES = 5;
/** In place of an offset: the client has the result, or no longer wants it. */
export const RELEASE = -1;
/** The maximum number of requests in one message. They fit the shortest message limit. */
export const MAX_PIECE_REQUESTS = 32;

const NO_CLIENT = 0;
const PARAMETER = 'result-pieces=true';

/** An id names one run of a query on one leader, so the pieces of two runs are never mixed. Lengths are in bytes. */
export type LongResult = readonly [id: number, length: number, pieceLength: number];
export type PieceRequest = readonly [id: number, offset: number];

export function pieceRequests(requests: readonly Uint8Array[]): CallBatch<Uint8Array> {
  return { clientId: NO_CLIENT, firstSequence: 0, acknowledged: 0, isRead: true, after: 0, calls: requests };
}

export function requestsPieces({ clientId, isRead }: CallBatch): boolean {
  return clientId === NO_CLIENT && isRead === true;
}

/** Marks the egress channel of a client that fetches pieces, which leaders of 0.7.0 look for. Drivers ignore the mark. */
export function acceptingPieces(channel: string): string {
  return `${channel}|${PARAMETER}`;
}
