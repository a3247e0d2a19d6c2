import {
  type AtomicBuffer,
  type AtomicCounter,
  MILLISECOND_NS,
  messageOf,
  NULL_VALUE,
  SECOND_NS,
} from '../../../agrona/internal.ts';
import { ClusterControlToggle, ConsensusModuleState } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ClusterMember } from '../core/cluster-member.ts';
import { quorumThreshold } from '../core/quorum.ts';
import type { MemberCore } from './member-core.ts';
import type { Roster } from './roster.ts';
import { encodeStopNotice, type StopNotice } from './stop-notice.ts';

const REPEAT_NS = 20 * MILLISECOND_NS;
/** How long a member waits for an election, or for a member that does not know the notice, such as Java's. */
const ANSWER_NS = 2 * SECOND_NS;
/** Stops within this time count as simultaneous, so that each of those members gets a snapshot and none has to copy it. */
const TOGETHER_NS = 250 * MILLISECOND_NS;
/** Less than the 25 s after which the thread of a closing node is terminated. */
const COMPLETE_NS = 15 * SECOND_NS;
const NO_SNAPSHOT =
  'WARNING: this member stops without a snapshot, because no leader has taken one for it; its next start replays the log';

export interface StopSnapshotParts {
  readonly core: MemberCore;
  readonly context: ConsensusModuleContext;
  readonly roster: Roster;
  readonly controlToggle: AtomicCounter;
  readonly log: { readonly publishedPosition: number; readonly appliedPosition: number };
  readonly snapshots: { readonly endedAt: number };
  readonly links: () => {
    isConnected(id: number): boolean;
    offer(id: number, buffer: AtomicBuffer, length: number): void;
  };
}

/**
 * Has the cluster take a snapshot before a member stops, so that its next start replays nothing, and can have other code.
 *
 *     stopping follower ── notice ──▶ leader     notes the end of its log, and requests a snapshot unless it has one there
 *                       ◀─ that position ──      the follower stops when its own snapshot at or after it has ended
 *
 * A stopping leader also waits for the snapshots of its followers, because an election would cancel them. While the members that stay
 * are no quorum, the leader takes no new work, so that the snapshot is the last entry that anybody commits.
 *
 * With `deferStopSnapshot`, the leader first asks the other members whether they stay. It alone decides, so simultaneous stops cannot
 * count on each other:
 *
 *     undecided ─▶ deferred    a quorum has answered since the notice; `ReplayCheck` copies a snapshot if the code changes
 *               ─▶ needed      no quorum stays, a member cannot defer or is silent, or another stop needs a snapshot anyway
 */
export class StopSnapshot {
  readonly #p: StopSnapshotParts;
  readonly #canDefer: boolean;
  #termId = NULL_VALUE;
  /** Where each stopping member needs a snapshot, by id. A follower knows only its own position. */
  readonly #needed = new Map<number, number>();
  /** Since when each stopping member waits for the decision of this leader, by id. */
  readonly #undecided = new Map<number, number>();
  /** The members that this leader has let go without a snapshot. */
  readonly #deferred = new Set<number>();
  /** The last notice of each member in this term, by id. */
  readonly #notices = new Map<number, StopNotice & { readonly receivedNs: number }>();
  #beganNs: number | undefined;
  #heardNs = 0;
  #sentNs = Number.NEGATIVE_INFINITY;
  #isDone = false;

  constructor(parts: StopSnapshotParts) {
    this.#p = parts;
    this.#canDefer = parts.context.deferStopSnapshot && admitsCopies(parts.context);
  }

  /** Whether another member has told this leader that it stops. */
  isStopping(memberId: number): boolean {
    return this.#needed.has(memberId) || this.#undecided.has(memberId) || this.#deferred.has(memberId);
  }

  /** A member that stays, if this one still leads and could stop without a snapshot as its follower. */
  get successorId(): number | undefined {
    const sinceNs = this.#undecided.get(this.#p.core.memberId);
    return sinceNs !== undefined && this.#haveAllAnswered(sinceNs) ? this.#staying[0]?.id : undefined;
  }

  /** Begins to stop at the first call. Returns whether the member may end now. */
  prepareToClose(): boolean {
    const { context, core, log, snapshots } = this.#p;
    if (this.#isDone) {
      return true;
    }
    const { nowNs } = core;
    if (this.#beganNs === undefined) {
      this.#beganNs = this.#heardNs = nowNs;
    }
    this.#forgetEarlierTerm();
    if (core.isLeader && !core.isInElection) {
      this.#onStopping(core.memberId, this.#canDefer);
    }
    this.#isDone = nowNs - this.#beganNs >= COMPLETE_NS || !this.#isWaiting(nowNs);
    if (this.#isDone && this.#leaderNotice?.isReleased && !this.#needed.has(core.memberId)) {
      this.#noteDeferral(`${log.appliedPosition}`);
    } else if (
      this.#isDone &&
      core.state !== ConsensusModuleState.TERMINATING &&
      snapshots.endedAt < log.appliedPosition &&
      !this.#hasSnapshot
    ) {
      context.logger(NO_SNAPSHOT);
    }
    if (!core.isInElection && (this.#isDone || nowNs - this.#sentNs >= REPEAT_NS)) {
      this.#sentNs = nowNs;
      for (const id of core.isLeader ? this.#p.roster.peers.map(({ id }) => id) : [core.leaderMemberId]) {
        this.#send(id);
      }
    }
    return this.#isDone;
  }

  /** Call this regularly, whether or not this member stops. */
  poll(): void {
    const { controlToggle, core, roster, snapshots } = this.#p;
    if (this.#needed.size + this.#undecided.size > 0) {
      this.#forgetEarlierTerm();
    }
    if (this.#undecided.size > 0) {
      this.#decide();
    }
    const isAsked = this.#needed.size > 0 && core.isLeader;
    core.isHeld =
      isAsked && this.#staying.filter((member) => this.#isLive(member)).length < quorumThreshold(roster.voters.length);
    if (
      isAsked &&
      core.state === ConsensusModuleState.ACTIVE &&
      snapshots.endedAt < Math.max(...this.#needed.values())
    ) {
      controlToggle.compareAndSet(ClusterControlToggle.NEUTRAL, ClusterControlToggle.SNAPSHOT);
    }
  }

  onNotice(notice: StopNotice): void {
    const { leadershipTermId, logPosition, memberId, isStopping, canDefer = false } = notice;
    const { core, roster } = this.#p;
    this.#forgetEarlierTerm();
    if (core.isInElection || leadershipTermId !== core.leadershipTermId) {
      return;
    }
    const isFirst = !this.#notices.has(memberId);
    this.#notices.set(memberId, { ...notice, receivedNs: core.nowNs });
    if (core.isLeader) {
      if (isStopping && this.#canTakeSnapshot) {
        const mayDefer = canDefer && this.#canDefer;
        if (!notice.isReleased) {
          this.#onStopping(memberId, mayDefer);
        } else if (this.#hasQuorumWithout(memberId)) {
          this.#onStopping(memberId, false);
        }
        for (const id of canDefer ? roster.peers.map(({ id }) => id) : [memberId]) {
          this.#send(id, canDefer);
        }
      }
    } else if (memberId === core.leaderMemberId) {
      if (canDefer && this.#canDefer) {
        this.#heardNs = core.nowNs;
      }
      if (logPosition !== NULL_VALUE) {
        this.#needed.set(core.memberId, logPosition);
      }
      // A stopping follower sends by itself. If it also answered, the two would never fall silent.
      if (isStopping && this.#beganNs === undefined) {
        if (isFirst) {
          // The leader now counts on this member, which therefore cannot count on a quorum of the others.
          this.#noteDeferral(undefined);
        }
        this.#send(memberId);
      }
    }
  }

  /** A member that canvasses has started again, or repeats its notice after the election. */
  onCanvass(memberId: number): void {
    this.#needed.delete(memberId);
    this.#undecided.delete(memberId);
    this.#notices.delete(memberId);
    if (this.#deferred.delete(memberId)) {
      // The answers that released it say nothing about who runs now.
      this.#notices.clear();
    }
  }

  #decide(): void {
    const { core, log, roster, snapshots } = this.#p;
    const isInevitable =
      this.#staying.length < quorumThreshold(roster.voters.length) ||
      snapshots.endedAt < Math.max(...this.#needed.values()) ||
      this.#staying.some(({ id }) => this.#notices.get(id)?.canDefer === false);
    for (const [id, sinceNs] of this.#undecided) {
      if (isInevitable || core.nowNs - sinceNs >= ANSWER_NS) {
        this.#undecided.delete(id);
        this.#needed.set(id, log.publishedPosition);
      } else if (id !== core.memberId && this.#haveAllAnswered(sinceNs + TOGETHER_NS)) {
        this.#undecided.delete(id);
        this.#deferred.add(id);
      }
    }
  }

  /** A snapshot that only the returning member could commit would keep it from joining with a verified replay. */
  #hasQuorumWithout(memberId: number): boolean {
    const { core, roster } = this.#p;
    const hasAnswered = ({ id }: ClusterMember): boolean =>
      id === core.memberId ||
      (id !== memberId && core.nowNs - (this.#notices.get(id)?.receivedNs ?? Number.NEGATIVE_INFINITY) < ANSWER_NS);
    return roster.voters.filter(hasAnswered).length >= quorumThreshold(roster.voters.length);
  }

  /** A member that has just crashed, or still catches up, counts as live but does not answer. */
  #haveAllAnswered(sinceNs: number): boolean {
    return this.#staying.every(
      ({ id }) => id === this.#p.core.memberId || (this.#notices.get(id)?.receivedNs ?? sinceNs) > sinceNs,
    );
  }

  /** The voters that seem to keep running. A new leader has no report yet from those that are still joining its term. */
  get #staying(): ClusterMember[] {
    const { core, links, roster } = this.#p;
    const isJoining = (member: ClusterMember): boolean =>
      core.reportOf(member).ageNs === undefined && links().isConnected(member.id);
    return roster.voters.filter((member) => !this.isStopping(member.id) && (this.#isLive(member) || isJoining(member)));
  }

  /** The last notice of the leader, if it decides when this member stops. */
  get #leaderNotice(): StopNotice | undefined {
    const notice = this.#notices.get(this.#p.core.leaderMemberId);
    return this.#canDefer && notice?.canDefer ? notice : undefined;
  }

  /** A member that left before the others had their snapshots could cause an election, which cancels those. */
  #isReleased(memberId: number): boolean {
    const { core, roster, snapshots } = this.#p;
    const needed = this.#needed.get(memberId);
    if (needed === undefined) {
      return this.#deferred.has(memberId);
    }
    const isBehind = (member: ClusterMember): boolean =>
      member.id !== memberId &&
      (this.#notices.get(member.id)?.logPosition ?? needed) < (this.#needed.get(member.id) ?? needed) &&
      this.#isPresent(member);
    return !core.isHeld || (snapshots.endedAt >= needed && !roster.voters.some(isBehind));
  }

  #isPresent(member: ClusterMember): boolean {
    return !this.#deferred.has(member.id) && this.#p.links().isConnected(member.id) && this.#isLive(member);
  }

  #noteDeferral(position: string | undefined): void {
    const { directory, logger } = this.#p.context;
    try {
      directory.replace('deferred-snapshot', position);
    } catch (error) {
      logger(
        `WARNING: this member cannot record how it has stopped, so changed code may refuse to start: ${messageOf(error)}`,
      );
    }
  }

  #isWaiting(nowNs: number): boolean {
    const { core, links, roster } = this.#p;
    const needed = this.#needed.get(core.memberId);
    if (!this.#canTakeSnapshot) {
      return false;
    }
    if (this.#undecided.has(core.memberId)) {
      this.#heardNs = nowNs;
      return true;
    }
    const notice = this.#leaderNotice;
    if (notice !== undefined && (needed === undefined || this.#hasSnapshot)) {
      return !notice.isReleased && links().isConnected(notice.memberId) && nowNs - this.#heardNs < ANSWER_NS;
    }
    if (needed === undefined) {
      const connected = roster.voters.filter(({ id }) => id === core.memberId || links().isConnected(id));
      return connected.length >= quorumThreshold(roster.voters.length) && nowNs - this.#heardNs < ANSWER_NS;
    }
    if (!this.#hasSnapshot) {
      this.#heardNs = nowNs;
      return true;
    }
    const isBehind = (member: ClusterMember): boolean => {
      const reported = this.#notices.get(member.id)?.logPosition;
      const isWorking =
        reported === undefined ? nowNs - this.#heardNs < ANSWER_NS : reported < (this.#needed.get(member.id) ?? needed);
      return isWorking && this.#isPresent(member);
    };
    return core.isLeader && roster.voters.some(isBehind);
  }

  get #hasSnapshot(): boolean {
    return this.#p.snapshots.endedAt >= (this.#needed.get(this.#p.core.memberId) ?? Number.POSITIVE_INFINITY);
  }

  get #canTakeSnapshot(): boolean {
    const { state } = this.#p.core;
    return state === ConsensusModuleState.ACTIVE || state === ConsensusModuleState.SNAPSHOT;
  }

  #isLive(member: ClusterMember): boolean {
    const { context, core } = this.#p;
    const { ageNs = Number.POSITIVE_INFINITY } = core.reportOf(member);
    return member.id === core.memberId || ageNs < context.leaderHeartbeatTimeoutNs;
  }

  #onStopping(memberId: number, mayDefer: boolean): void {
    if (!this.isStopping(memberId)) {
      if (mayDefer) {
        this.#undecided.set(memberId, this.#p.core.nowNs);
      } else {
        this.#needed.set(memberId, this.#p.log.publishedPosition);
      }
      this.poll();
    }
  }

  #forgetEarlierTerm(): void {
    const { isInElection, leadershipTermId } = this.#p.core;
    if (isInElection || leadershipTermId !== this.#termId) {
      this.#termId = leadershipTermId;
      this.#needed.clear();
      this.#undecided.clear();
      this.#deferred.clear();
      this.#notices.clear();
    }
  }

  #send(memberId: number, needsAnswer: boolean = false): void {
    const { core, links, snapshots } = this.#p;
    const buffer = encodeStopNotice({
      leadershipTermId: core.leadershipTermId,
      logPosition: core.isLeader ? (this.#needed.get(memberId) ?? NULL_VALUE) : snapshots.endedAt,
      memberId: core.memberId,
      isStopping: needsAnswer || this.#beganNs !== undefined,
      canDefer: this.#canDefer,
      isReleased: core.isLeader && this.#isReleased(memberId),
    });
    links().offer(memberId, buffer, buffer.capacity);
  }
}

/** Whether a member with these options is sure to let another one copy its snapshot. */
function admitsCopies(context: ConsensusModuleContext): boolean {
  const { authenticatorModule, authenticatorSupplier, authorisationServiceName, authorisationServiceSupplier } =
    context;
  return (
    !(authenticatorModule || authenticatorSupplier || authorisationServiceSupplier) &&
    authorisationServiceName !== 'DENY_ALL'
  );
}
