import { AgentTerminationError, type AtomicCounter, type ErrorHandler, MIB } from '../../../agrona/internal.ts';
import { type SbeBuffer, sbeBuffer } from '../../../sbe/mod.ts';
import type { ReadHeaderDecoder } from '../../codecs/mod.ts';
import { framedLength } from '../../protocol/mod.ts';
import type { ClientSession } from '../api/client-session.ts';
import type { ConsensusModuleProxy } from '../consensus-module/consensus-module-proxy.ts';
import type { HandlerTimes } from '../times/handler-times.ts';

/** Beyond this, reads are dropped and clients resend them. Only a service whose log has stalled gets here. */
const MAX_LENGTH = 16 * MIB;
/** The approximate memory of a read without its message, in bytes. */
const OVERHEAD = 512;

/** Answers read-only messages on the leader. It must not change replicated state, schedule timers or offer to the cluster. */
export interface Reader {
  /** The ids in the SBE header of those messages. */
  readonly schemaId: number;
  readonly templateId: number;
  onRead(session: ClientSession, timestamp: bigint, message: SbeBuffer): void;
}

interface Read {
  readonly round: number;
  readonly logPosition: number;
  readonly sessionId: number;
  readonly timestamp: bigint;
  readonly bytes: Uint8Array;
}

interface Container {
  readonly handlerTimes: HandlerTimes | undefined;
  getClientSession(id: number): ClientSession | undefined;
}

/**
 * The reads that `ReadIndex` has passed to the service. Each runs exactly where it would have been in the log, so it keeps its
 * place among the messages of its client.
 */
export class PendingReads {
  /** See `SERVICE_READS_TYPE_ID`. */
  finishedLength: number = 0;
  readonly #finished: AtomicCounter;
  readonly #container: Container;
  readonly #proxy: ConsensusModuleProxy;
  readonly #report: ErrorHandler;
  #termId = -1;
  #reader: Reader | undefined;
  #reads: Read[] = [];
  #length = 0;
  #confirmedRound = 0;

  constructor(container: Container, proxy: ConsensusModuleProxy, report: ErrorHandler, finished: AtomicCounter) {
    this.#finished = finished;
    this.#container = container;
    this.#proxy = proxy;
    this.#report = report;
  }

  get isAccepting(): boolean {
    return this.#reader !== undefined;
  }

  onTerm(leadershipTermId: number): void {
    this.#termId = leadershipTermId;
  }

  accept(reader: Reader): void {
    if (!this.isAccepting && this.#proxy.acceptReads(this.#termId, reader.templateId | (reader.schemaId << 16))) {
      this.#reader = reader;
    }
  }

  add(header: ReadHeaderDecoder, bytes: Uint8Array): void {
    if (this.isAccepting && this.#length < MAX_LENGTH) {
      this.#length += OVERHEAD + bytes.length;
      this.#reads.push({
        round: header.round(),
        logPosition: header.logPosition(),
        sessionId: header.clusterSessionId(),
        timestamp: header.timestamp(),
        bytes: new Uint8Array(bytes),
      });
    } else {
      this.#finish(bytes);
    }
  }

  onConfirmed(round: number): void {
    this.#confirmedRound = round;
  }

  get isEmpty(): boolean {
    return this.#reads.length === 0;
  }

  /** An entry that was appended after a read and is committed proves the leadership too, so the log never waits for a round. */
  runBeforeEntry(endPosition: number): void {
    this.#run(endPosition - 1, Infinity, Infinity);
  }

  /** Returns the number of reads that were run. */
  runConfirmed(appliedPosition: number, limit: number): number {
    return this.#run(appliedPosition, this.#confirmedRound, limit);
  }

  /** Called when the term has ended. Clients resend their reads to the next leader. */
  clear(): void {
    this.#reader = undefined;
    for (const { bytes } of this.#reads) {
      this.#finish(bytes);
    }
    this.#reads = [];
    this.#length = 0;
  }

  #finish(bytes: Uint8Array): void {
    this.finishedLength += framedLength(bytes.length);
    this.#finished.setRelease(this.finishedLength);
  }

  #run(position: number, round: number, limit: number): number {
    const reads = this.#reads;
    let count = 0;
    for (
      ;
      count < limit && reads.length > 0 && reads[0]!.logPosition <= position && reads[0]!.round <= round;
      count++
    ) {
      const { bytes, sessionId, timestamp } = reads.shift()!;
      const session = this.#container.getClientSession(sessionId);
      this.#length -= OVERHEAD + bytes.length;
      this.#finish(bytes);
      try {
        if (session !== undefined) {
          this.#container.handlerTimes?.call('onSessionMessage', bytes.length);
          this.#reader!.onRead(session, timestamp, sbeBuffer(bytes));
        }
      } catch (error) {
        if (error instanceof AgentTerminationError) {
          throw error;
        }
        // Throwing would make this member skip the entry that follows.
        this.#report(error);
      }
    }
    return count;
  }
}
