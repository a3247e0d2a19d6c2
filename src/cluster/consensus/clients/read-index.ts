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
import { quorumThreshold } from '../core/quorum.ts';
import { type LeaderCheck, ReadQuorum } from '../core/read-quorum.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Roster } from '../member/roster.ts';

/** The maximum total length of the reads that wait for one round. */
const MAX_WAITING_LENGTH = MIB;
/** The part of the stream to the service that reads leave free, because other messages on it must not fail. */
const RESERVED_LENGTH = 16 * KIB;
/** When a round takes longer, reads use the log: the quorum may now include members that do not answer checks. */
const OVERDUE_NS = 500 * MILLISECOND_NS;
/** A round first asks only the followers that confirmed the last one. It asks the others if those take longer than this. */
const ASK_ALL_AFTER_NS = MILLISECOND_NS;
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
  #askAgainNs = 0;
  /** The followers that were the first to echo a round, as many as its quorum needed. */
  readonly #quickIds: number[] = [];
  #asksQuickOnly: boolean = false;
  #waitingLength = 0;

  constructor(parts: ReadIndexParts) {
    this.#p = parts;
    this.#quorum = new ReadQuorum(parts.view);
  }

  get isOverdue(): boolean {
    return this.#isRunning && this.#p.view.nowNs - this.#begunNs > OVERDUE_NS;
  }

  /** The time at which the other followers are asked. Later repeats share the wake-up of a heartbeat. */
  get deadlineNs(): number {
    return this.#isRunning && this.#asksQuickOnly && this.#isLeading ? this.#askAgainNs : Number.POSITIVE_INFINITY;
  }

  onAcceptReads(leadershipTermId: number, kind: number): void {
    if (this.#p.context.serviceCount === 1) {
      this.#termId = leadershipTermId;
      this.#kind = kind;
      this.#isSupported = false;
      this.#isRunning = false;
      this.#quickIds.length = 0;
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
    const { memberId, round } = check;
    const hadEchoed = this.#quorum.hasEchoed(memberId);
    if (this.#quorum.onCheck(check)) {
      this.#send(memberId, round);
    } else if (!hadEchoed && this.#quorum.hasEchoed(memberId) && this.#quickIds.length < this.#neededEchoes) {
      this.#quickIds.push(memberId);
    }
  }

  /** Called after the messages of clients were read. Returns the amount of work done. */
  poll(): number {
    if (this.#termId === undefined || !this.#isLeading) {
      return 0;
    }
    const { view } = this.#p;
    const workCount = this.#confirm();
    if (!this.#isRunning && (this.#waitingLength > 0 || !this.#isSupported)) {
      this.#quorum.begin();
      this.#isRunning = true;
      this.#waitingLength = 0;
      this.#begunNs = view.nowNs;
      this.#begunLength = this.passedLength;
      this.#askQuickFollowers();
    } else if (this.#isRunning && view.nowNs >= this.#askAgainNs) {
      this.#askAllFollowers();
    } else {
      return workCount;
    }
    return 1 + this.#confirm();
  }

  get #isLeading(): boolean {
    const { view } = this.#p;
    return view.isLeader && !view.isInElection && view.leadershipTermId === this.#termId;
  }

  get #neededEchoes(): number {
    return quorumThreshold(this.#p.roster.voters.length) - 1;
  }

  #askQuickFollowers(): void {
    const ids = this.#quickIds;
    this.#asksQuickOnly = true;
    this.#askAgainNs = this.#begunNs + ASK_ALL_AFTER_NS;
    if (ids.length < this.#neededEchoes) {
      ids.length = 0;
      this.#askAllFollowers();
    }
    for (let id = ids.pop(); id !== undefined; id = ids.pop()) {
      this.#send(id, this.#quorum.round);
    }
  }

  #askAllFollowers(): void {
    const { context, roster, view } = this.#p;
    this.#asksQuickOnly = false;
    this.#askAgainNs = view.nowNs + context.leaderHeartbeatIntervalNs;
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
