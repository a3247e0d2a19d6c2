import { AtomicBuffer, KIB, MIB, MILLISECOND_NS } from '../../../agrona/internal.ts';
import type { Publication } from '../../../client/internal.ts';
import {
  LeaderCheckEncoder,
  MessageHeaderEncoder,
  ReadHeaderEncoder,
  ReadsConfirmedEncoder,
} from '../../codecs/mod.ts';
import { framedLength } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { type LeaderCheck, ReadQuorum } from '../core/read-quorum.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Roster } from '../member/roster.ts';

/** The maximum total length of the reads that wait for one round. */
const MAX_WAITING_LENGTH = MIB;
/** The part of the stream to the service that reads leave free, because other messages on it must not fail. */
const RESERVED_LENGTH = 16 * KIB;
/** When a round takes longer, reads use the log: the quorum may now include members that do not answer checks. */
const OVERDUE_NS = 500 * MILLISECOND_NS;
const HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
/** The offset of the template id and the schema id in a message header. */
const KIND_OFFSET = 2;

export interface ReadIndexParts {
  readonly view: MemberView;
  readonly context: Pick<ConsensusModuleContext, 'leaderHeartbeatIntervalNs' | 'serviceCount'>;
  readonly roster: Pick<Roster, 'voters'>;
  readonly toService: Publication;
  readonly toMember: (memberId: number, buffer: AtomicBuffer, length: number) => void;
}

/**
 * Passes read-only messages to the leader's service without logging them: `ReadQuorum` decides when that is safe.
 *
 *     client ── read ─▶ leader ── ReadHeader: end of the log, next round ─▶ service
 *                       leader ◀─ LeaderCheck of that round ─▶ followers
 *                       leader ── ReadsConfirmed, after a quorum ─────────▶ service ── answer ─▶ client
 *
 * One round runs at a time, for all reads that arrived before it began. Time only decides when to resend and when to use the log.
 */
export class ReadIndex {
  /** The total `framedLength` of the reads that were passed to the service, and of those whose round is confirmed. */
  passedLength: number = 0;
  confirmedLength: number = 0;
  #begunLength = 0;
  readonly #p: ReadIndexParts;
  readonly #buffer = AtomicBuffer.allocate(HEADER_LENGTH + ReadHeaderEncoder.BLOCK_LENGTH);
  readonly #header = new MessageHeaderEncoder();
  readonly #read = new ReadHeaderEncoder();
  readonly #check = new LeaderCheckEncoder();
  readonly #confirmation = new ReadsConfirmedEncoder();
  readonly #quorum: ReadQuorum;
  /** The term in which the service accepts reads, and their kind. */
  #termId: number | undefined;
  #kind = 0;
  /** Whether a quorum has answered in this term. Java members and older releases never do. */
  #isSupported = false;
  #isRunning = false;
  #begunNs = 0;
  #sentNs = 0;
  #waitingLength = 0;

  constructor(parts: ReadIndexParts) {
    this.#p = parts;
    this.#quorum = new ReadQuorum(parts.view);
  }

  get isOverdue(): boolean {
    return this.#isRunning && this.#p.view.nowNs - this.#begunNs > OVERDUE_NS;
  }

  onAcceptReads(leadershipTermId: number, kind: number): void {
    if (this.#p.context.serviceCount === 1) {
      this.#termId = leadershipTermId;
      this.#kind = kind;
      this.#isSupported = false;
      this.#isRunning = false;
    }
  }

  /**
   * Passes a message to the service if it is a read. Returns false if it has to be logged.
   * @param log its end covers everything committed, the first entry of this term, and the earlier messages of the client
   */
  offer(
    sessionId: number,
    log: { readonly position: number },
    time: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): boolean {
    if (!this.#isSupported || length < HEADER_LENGTH || buffer.getInt32(offset + KIND_OFFSET) !== this.#kind) {
      return false;
    }
    const { toService, view } = this.#p;
    const total = this.#buffer.capacity + length;
    const isOverdue = this.isOverdue && view.intake === 'take';
    // At the end of a term buffer, padding can take as much space as the message.
    const fits = total <= toService.maxMessageLength && 2 * total + RESERVED_LENGTH <= toService.availableWindow;
    if (!this.#isLeading || isOverdue || !fits || this.#waitingLength + total > MAX_WAITING_LENGTH) {
      return false;
    }
    const { limit } = this.#read
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .round(this.#quorum.nextRound)
      .logPosition(log.position)
      .clusterSessionId(sessionId)
      .timestamp(time);
    // The first attempt fails at the end of a term buffer.
    for (let attempt = 0; attempt < 2; attempt++) {
      if (toService.offerTwo(this.#buffer, 0, limit, buffer, offset, length) > 0) {
        this.#waitingLength += total;
        this.passedLength += framedLength(length);
        return true;
      }
    }
    return false;
  }

  onLeaderCheck(check: LeaderCheck): void {
    if (this.#quorum.onCheck(check)) {
      this.#send(check.memberId, check.round);
    }
  }

  /** Called after the messages of clients were read. Returns the amount of work done. */
  poll(): number {
    if (this.#termId === undefined || !this.#isLeading) {
      return 0;
    }
    const { context, view } = this.#p;
    const workCount = this.#confirm();
    if (!this.#isRunning && (this.#waitingLength > 0 || !this.#isSupported)) {
      this.#quorum.begin();
      this.#isRunning = true;
      this.#waitingLength = 0;
      this.#begunNs = view.nowNs;
      this.#begunLength = this.passedLength;
    } else if (!this.#isRunning || view.nowNs - this.#sentNs < context.leaderHeartbeatIntervalNs) {
      return workCount;
    }
    this.#askFollowers();
    return 1 + this.#confirm();
  }

  get #isLeading(): boolean {
    const { view } = this.#p;
    return view.isLeader && !view.isInElection && view.leadershipTermId === this.#termId;
  }

  #askFollowers(): void {
    const { roster, view } = this.#p;
    this.#sentNs = view.nowNs;
    for (const { id } of roster.voters) {
      if (!this.#quorum.hasEchoed(id)) {
        this.#send(id, this.#quorum.round);
      }
    }
  }

  #confirm(): number {
    if (!this.#isRunning || !this.#quorum.isConfirmed(this.#p.roster.voters)) {
      return 0;
    }
    const { toService } = this.#p;
    const { limit } = this.#confirmation.wrapAndApplyHeader(this.#buffer, 0, this.#header).round(this.#quorum.round);
    this.#isSupported = true;
    this.confirmedLength = this.#begunLength;
    this.#isRunning = toService.offer(this.#buffer, 0, limit) < 0 && toService.offer(this.#buffer, 0, limit) < 0;
    return this.#isRunning ? 0 : 1;
  }

  #send(memberId: number, round: number): void {
    const { toMember, view } = this.#p;
    const { limit } = this.#check
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .leadershipTermId(view.leadershipTermId)
      .round(round)
      .memberId(view.memberId);
    toMember(memberId, this.#buffer, limit);
  }
}
