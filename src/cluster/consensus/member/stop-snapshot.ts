import { AtomicBuffer, type AtomicCounter, MILLISECOND_NS, NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import { BooleanType, MessageHeaderEncoder, StopNoticeEncoder } from '../../codecs/mod.ts';
import { ClusterControlToggle, ConsensusModuleState } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ClusterMember } from '../core/cluster-member.ts';
import { quorumThreshold } from '../core/quorum.ts';
import type { MemberCore } from './member-core.ts';
import type { Roster } from './roster.ts';

const NOTICE_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + StopNoticeEncoder.BLOCK_LENGTH;
const REPEAT_NS = 20 * MILLISECOND_NS;
/** How long a member waits for an election, or for a member that does not know the notice, such as Java's. */
const ANSWER_NS = 2 * SECOND_NS;
/** Less than the 20 s after which the thread of a closing node is terminated. */
const COMPLETE_NS = 15 * SECOND_NS;
const NO_SNAPSHOT =
  'WARNING: this member stops without a snapshot, because no leader has taken one for it; its next start replays the log';

export interface StopNotice {
  readonly leadershipTermId: number;
  /** From a leader: where the receiver needs a snapshot, or -1. From a follower: where it has ended its last one. */
  readonly logPosition: number;
  readonly memberId: number;
  readonly isStopping: boolean;
}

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
 */
export class StopSnapshot {
  readonly #p: StopSnapshotParts;
  readonly #buffer = AtomicBuffer.allocate(NOTICE_LENGTH);
  #termId = NULL_VALUE;
  /** Where each stopping member needs a snapshot, by id. A follower knows only its own position. */
  readonly #needed = new Map<number, number>();
  /** Where each follower has ended its last snapshot, by id. */
  readonly #reported = new Map<number, number>();
  #beganNs: number | undefined;
  #heardNs = 0;
  #sentNs = Number.NEGATIVE_INFINITY;
  #isDone = false;

  constructor(parts: StopSnapshotParts) {
    this.#p = parts;
  }

  /** Whether another member has told this leader that it stops. */
  isStopping(memberId: number): boolean {
    return this.#needed.has(memberId);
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
      this.#onStopping(core.memberId);
    }
    this.#isDone = nowNs - this.#beganNs >= COMPLETE_NS || !this.#isWaiting(nowNs);
    if (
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
    if (this.#needed.size > 0) {
      this.#forgetEarlierTerm();
    }
    const isAsked = this.#needed.size > 0 && core.isLeader;
    core.isHeld =
      isAsked &&
      roster.voters.filter((member) => !this.isStopping(member.id) && this.#isLive(member)).length <
        quorumThreshold(roster.voters.length);
    if (
      isAsked &&
      core.state === ConsensusModuleState.ACTIVE &&
      snapshots.endedAt < Math.max(...this.#needed.values())
    ) {
      controlToggle.compareAndSet(ClusterControlToggle.NEUTRAL, ClusterControlToggle.SNAPSHOT);
    }
  }

  onNotice({ leadershipTermId, logPosition, memberId, isStopping }: StopNotice): void {
    const { core } = this.#p;
    this.#forgetEarlierTerm();
    if (core.isInElection || leadershipTermId !== core.leadershipTermId) {
      return;
    }
    if (core.isLeader) {
      this.#reported.set(memberId, logPosition);
      if (isStopping && this.#canTakeSnapshot) {
        this.#onStopping(memberId);
        this.#send(memberId);
      }
    } else if (memberId === core.leaderMemberId) {
      if (logPosition !== NULL_VALUE) {
        this.#needed.set(core.memberId, logPosition);
      }
      // A stopping follower sends by itself. If it also answered, the two would never fall silent.
      if (isStopping && this.#beganNs === undefined) {
        this.#send(memberId);
      }
    }
  }

  /** A member that canvasses has started again, or repeats its notice after the election. */
  onCanvass(memberId: number): void {
    this.#needed.delete(memberId);
  }

  #isWaiting(nowNs: number): boolean {
    const { core, links, roster } = this.#p;
    const needed = this.#needed.get(core.memberId);
    if (!this.#canTakeSnapshot) {
      return false;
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
      const reported = this.#reported.get(member.id);
      const isWorking =
        reported === undefined ? nowNs - this.#heardNs < ANSWER_NS : reported < (this.#needed.get(member.id) ?? needed);
      return isWorking && links().isConnected(member.id) && this.#isLive(member);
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

  #onStopping(memberId: number): void {
    if (!this.isStopping(memberId)) {
      this.#needed.set(memberId, this.#p.log.publishedPosition);
      this.poll();
    }
  }

  #forgetEarlierTerm(): void {
    const { isInElection, leadershipTermId } = this.#p.core;
    if (isInElection || leadershipTermId !== this.#termId) {
      this.#termId = leadershipTermId;
      this.#needed.clear();
      this.#reported.clear();
    }
  }

  #send(memberId: number): void {
    const { core, links, snapshots } = this.#p;
    new StopNoticeEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, new MessageHeaderEncoder())
      .leadershipTermId(core.leadershipTermId)
      .logPosition(core.isLeader ? (this.#needed.get(memberId) ?? NULL_VALUE) : snapshots.endedAt)
      .memberId(core.memberId)
      .isStopping(this.#beganNs === undefined ? BooleanType.FALSE : BooleanType.TRUE);
    links().offer(memberId, this.#buffer, NOTICE_LENGTH);
  }
}
