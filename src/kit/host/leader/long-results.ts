import { KIB, MIB, parseSize, SECOND_NS } from '../../../agrona/internal.ts';
import type { ClientSession } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { Platform } from '../../../platform/mod.ts';
import { encode, IN_PIECES, type LongResult, MAX_PIECE_REQUESTS, RELEASE } from '../../encoding/mod.ts';
import type { LongAnswers, Question } from '../machine/answers.ts';
import { failureOf, isResult } from '../machine/outcome-encoding.ts';

/** The longest message with a piece. Clients with short term buffers get shorter ones. */
const MAX_PIECE_LENGTH = 128 * KIB;
/** The longest message with a whole result, which is the highest `maxMessageLength` of a client. */
export const MAX_WHOLE_LENGTH: number = 512 * KIB;
/** The room in such a message for its headers, a stamp and a remark. */
const OVERHEAD = 512;
const MESSAGES_PER_TERM = 8;
/** The bytes that may wait for one session, and for all. A single result may be longer, if `maxResultLength` allows it. */
const MAX_SESSION_LENGTH = 64 * MIB;
const MAX_TOTAL_LENGTH = 128 * MIB;
/** Up to this many waiting bytes, the free memory is not measured, which takes longer than sending them. */
const UNMEASURED_LENGTH = 4 * MIB;
/** The free memory that a result requires, as a multiple of its length: the next one is encoded and copied before it is counted. */
const MEMORY_FACTOR = 4;
/** How long results wait for a session that requests no piece. */
const MAX_STALL_NS = 10 * SECOND_NS;
const NO_BYTES = new Uint8Array(0);

type Session = Pick<ClientSession, 'id' | 'responseChannel'>;

/** What `LongResults` needs from the leader. */
export interface LongResultsHost<S> {
  readonly platform: Pick<Platform, 'clock' | 'random'>;
  /** False if replies reach no client. A result then stays as it is. */
  isAnswering(): boolean;
  /** Returns undefined if the process has that many free bytes, and otherwise the reason. */
  lackOfMemory(length: number): string | undefined;
  sendPiece(id: number, offset: number, piece: Uint8Array, to: S): void;
  onResult?(name: string, length: number): void;
}

interface Waiting {
  readonly id: number;
  readonly key: string;
  readonly outcome: Uint8Array;
}

/** A session with waiting results. */
interface Reader {
  readonly byId: Map<number, Waiting>;
  readonly byQuery: Map<string, Waiting>;
  length: number;
  requestedNs: number;
}

/**
 * The results of queries that wait on the leader until their clients have fetched them: see `result-pieces.ts`. They are not
 * replicated. A client that loses one repeats its query.
 */
export class LongResults<S extends Session = ClientSession> implements LongAnswers<S> {
  /** The total length of the waiting results, in bytes. */
  length: number = 0;
  readonly #host: LongResultsHost<S>;
  /** The room in one message, by session id. */
  readonly #rooms: Map<number, number> = new Map();
  readonly #readers: Map<number, Reader> = new Map();
  #nextId: number | undefined;

  constructor(host: LongResultsHost<S>) {
    this.#host = host;
  }

  isTooLong(length: number, session: S): boolean {
    return length > this.#roomOf(session);
  }

  announcementOf(question: Question, session: S): Uint8Array | undefined {
    const waiting = this.length === 0 ? undefined : this.#readers.get(session.id)?.byQuery.get(keyOf(question));
    return waiting && this.#announce(waiting, session);
  }

  hold(question: Question, outcome: Uint8Array, session: S): Uint8Array {
    if (!isResult(outcome) || !this.#host.isAnswering()) {
      return outcome;
    }
    this.#host.onResult?.(question.name, outcome.length);
    const { clock, random } = this.#host.platform;
    const nowNs = clock.nanoTime();
    this.poll(nowNs);
    const reader = this.#readers.get(session.id) ?? {
      byId: new Map(),
      byQuery: new Map(),
      length: 0,
      requestedNs: nowNs,
    };
    const problem = this.#lackOfRoom(reader, outcome.length);
    if (problem !== undefined) {
      return failureOf(
        'MEMORY_FULL',
        `the leader cannot keep the ${outcome.length} bytes of the result of query '${question.name}' until they are sent: ` +
          `${problem}. Ask again later, or for less at a time`,
      );
    }
    // The last pieces of an earlier leader can reach the client after the first ones of this one.
    this.#nextId ??= Math.floor(unguarded(() => random.nextDouble()) * 2 ** 52);
    const waiting = { id: this.#nextId++, key: keyOf(question), outcome };
    this.#readers.set(session.id, reader);
    reader.byId.set(waiting.id, waiting);
    reader.byQuery.set(waiting.key, waiting);
    reader.length += outcome.length;
    this.length += outcome.length;
    return this.#announce(waiting, session);
  }

  serve(requests: readonly unknown[], session: S): void {
    for (const request of requests.slice(0, MAX_PIECE_REQUESTS)) {
      const [id, offset] = Array.isArray(request) ? request : [];
      if (offset === RELEASE) {
        this.#release(session.id, id);
      } else if (Number.isSafeInteger(id) && Number.isSafeInteger(offset) && offset >= 0) {
        this.#host.sendPiece(id, offset, this.#pieceAt(id, offset, session), session);
      }
    }
  }

  /** Drops the results of the sessions that have stalled. */
  poll(nowNs: number): void {
    if (this.length === 0) {
      return;
    }
    for (const [sessionId, { requestedNs }] of this.#readers) {
      if (nowNs - requestedNs >= MAX_STALL_NS) {
        this.#drop(sessionId);
      }
    }
  }

  leave(sessionId: number): void {
    this.#drop(sessionId);
    this.#rooms.delete(sessionId);
  }

  /** Drops all results. Returns whether there were any. */
  clear(): boolean {
    const hadResults = this.length > 0;
    this.#readers.clear();
    this.length = 0;
    return hadResults;
  }

  #pieceLengthOf(session: S): number {
    return Math.min(this.#roomOf(session), MAX_PIECE_LENGTH - OVERHEAD);
  }

  #roomOf({ id, responseChannel }: S): number {
    let length = this.#rooms.get(id);
    if (length === undefined) {
      length = roomIn(responseChannel);
      this.#rooms.set(id, length);
    }
    return length;
  }

  #announce({ id, outcome }: Waiting, session: S): Uint8Array {
    return encode([IN_PIECES, [id, outcome.length, this.#pieceLengthOf(session)] satisfies LongResult]);
  }

  #lackOfRoom(reader: Reader, length: number): string | undefined {
    if (reader.length > 0 && reader.length + length > MAX_SESSION_LENGTH) {
      return `${reader.length} bytes are waiting for this client, and the limit is ${MAX_SESSION_LENGTH}`;
    }
    if (this.length > 0 && this.length + length > MAX_TOTAL_LENGTH) {
      return `${this.length} bytes are waiting for all clients, and the limit is ${MAX_TOTAL_LENGTH}`;
    }
    return this.length + length > UNMEASURED_LENGTH ? this.#host.lackOfMemory(MEMORY_FACTOR * length) : undefined;
  }

  #pieceAt(id: number, offset: number, session: S): Uint8Array {
    const reader = this.#readers.get(session.id);
    const waiting = reader?.byId.get(id);
    if (reader === undefined || waiting === undefined) {
      return NO_BYTES;
    }
    reader.requestedNs = this.#host.platform.clock.nanoTime();
    return waiting.outcome.subarray(offset, offset + this.#pieceLengthOf(session));
  }

  #release(sessionId: number, id: number): void {
    const reader = this.#readers.get(sessionId);
    const waiting = reader?.byId.get(id);
    if (reader === undefined || waiting === undefined) {
      return;
    }
    reader.byId.delete(id);
    reader.byQuery.delete(waiting.key);
    reader.length -= waiting.outcome.length;
    this.length -= waiting.outcome.length;
    if (reader.byId.size === 0) {
      this.#readers.delete(sessionId);
    }
  }

  #drop(sessionId: number): void {
    this.length -= this.#readers.get(sessionId)?.length ?? 0;
    this.#readers.delete(sessionId);
  }
}

function keyOf({ caller, sequence }: Question): string {
  return `${caller.clientId} ${sequence}`;
}

/** The consensus module has checked the term length, and may have replaced the one that the client chose. */
function roomIn(responseChannel: string): number {
  const termLength = parseSize(/[?|]term-length=(\d+[kmg]?)/i.exec(responseChannel)?.[1] ?? '64k');
  return Math.min(MAX_WHOLE_LENGTH, Math.max(termLength, 64 * KIB) / MESSAGES_PER_TERM) - OVERHEAD;
}
