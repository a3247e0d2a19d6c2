import { encode, type LongResult, MAX_PIECE_REQUESTS, type PieceRequest, RELEASE } from '../encoding/mod.ts';

/** The pieces that are requested and have not arrived. The other replies to this client wait behind no more than these. */
const MAX_REQUESTED = 4;

/** A query of this client. */
export interface QueryId {
  readonly clientId: number;
  readonly sequence: number;
}

/** What the transfers need from their client. */
export interface TransferOwner {
  /** Whether the query is still open, and its caller waits for it. */
  isAwaited(query: QueryId): boolean;
  /** @param outcome undefined if the query is no longer awaited */
  onEnd(query: QueryId, outcome: Uint8Array | undefined): void;
  /** The leader no longer has a result, so its query must be sent again. */
  onLost(): void;
}

interface Transfer extends QueryId {
  readonly id: number;
  readonly pieceLength: number;
  readonly bytes: Uint8Array;
  requestedLength: number;
  receivedLength: number;
  /** The offset of the piece that it was waiting for at the last check. */
  awaitedOffset?: number | undefined;
}

/**
 * Fetches the long results of one client: see `result-pieces.ts`. It does no I/O, and has no clock.
 *
 * A query stays open in `Calls` until its last piece has arrived. So a transfer can be dropped at any time: the query is sent
 * again, and its result is announced again.
 */
export class ResultTransfers {
  readonly #owner: TransferOwner;
  /** By id, in the order in which they get their next piece. They take turns, so that a short one need not wait for a long one. */
  readonly #transfers: Map<number, Transfer> = new Map();
  readonly #released: number[] = [];
  #requestedCount: number = 0;

  constructor(owner: TransferOwner) {
    this.#owner = owner;
  }

  /** A query that is repeated may be announced several times. */
  onAnnounced(query: QueryId, [id, length, pieceLength]: LongResult): void {
    if (!this.#owner.isAwaited(query)) {
      this.#end(id, query, undefined);
    } else if (!this.#transfers.has(id)) {
      const bytes = new Uint8Array(length);
      this.#transfers.set(id, { ...query, id, pieceLength, bytes, requestedLength: 0, receivedLength: 0 });
    }
  }

  /** Returns whether the piece was the next one of a result. */
  onPiece(id: number, offset: number, piece: Uint8Array): boolean {
    const transfer = this.#transfers.get(id);
    if (transfer === undefined || offset !== transfer.receivedLength || offset >= transfer.requestedLength) {
      return false;
    }
    const { bytes, pieceLength } = transfer;
    if (piece.length !== Math.min(pieceLength, bytes.length - offset)) {
      this.#remove(id);
      this.#owner.onLost();
      return false;
    }
    bytes.set(piece, offset);
    transfer.receivedLength += pieceLength;
    this.#requestedCount--;
    if (transfer.receivedLength >= bytes.length) {
      this.#end(id, transfer, bytes);
    }
    return true;
  }

  /** Returns the next encoded requests; undefined if none are due. */
  take(): Uint8Array[] | undefined {
    if (this.#transfers.size + this.#released.length === 0) {
      return undefined;
    }
    const requests: PieceRequest[] = [];
    for (const transfer of this.#transfers.values()) {
      if (this.#requestedCount >= MAX_REQUESTED) {
        break;
      }
      if (!this.#owner.isAwaited(transfer)) {
        this.#end(transfer.id, transfer, undefined);
      } else if (transfer.requestedLength < transfer.bytes.length) {
        requests.push([transfer.id, transfer.requestedLength]);
        transfer.requestedLength += transfer.pieceLength;
        this.#requestedCount++;
        // This loop meets it again, after the others.
        this.#transfers.delete(transfer.id);
        this.#transfers.set(transfer.id, transfer);
      }
    }
    const releases = this.#released.splice(0, MAX_PIECE_REQUESTS - requests.length).map((id) => [id, RELEASE]);
    return releases.length + requests.length === 0 ? undefined : [...releases, ...requests].map((each) => encode(each));
  }

  /** Called at a long interval. A transfer that still waits for the same piece starts again: a message may have been dropped. */
  check(): void {
    for (const transfer of this.#transfers.values()) {
      const { id, requestedLength, receivedLength, awaitedOffset } = transfer;
      transfer.awaitedOffset = receivedLength < requestedLength ? receivedLength : undefined;
      if (awaitedOffset === receivedLength) {
        this.#remove(id);
        this.#owner.onLost();
      }
    }
  }

  /** Drops what has arrived, as for a new leader or session. */
  clear(): void {
    this.#transfers.clear();
    this.#requestedCount = 0;
  }

  #end(id: number, query: QueryId, outcome: Uint8Array | undefined): void {
    this.#remove(id);
    this.#released.push(id);
    this.#owner.onEnd(query, outcome);
  }

  #remove(id: number): void {
    const transfer = this.#transfers.get(id);
    if (transfer !== undefined) {
      this.#requestedCount -= (transfer.requestedLength - transfer.receivedLength) / transfer.pieceLength;
      this.#transfers.delete(id);
    }
  }
}
