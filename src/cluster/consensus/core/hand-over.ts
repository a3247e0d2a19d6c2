import { formatDuration, MILLISECOND_NS, NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import { ConsensusModuleState } from '../../protocol/mod.ts';
import type { ChangeEnded } from './actions.ts';
import { MAX_SUCCESSOR_LAG_NS, NORMAL_BACKLOG_NS } from './backlogs.ts';
import type { ClusterMember } from './cluster-member.ts';
import type { CoreState } from './core-state.ts';
import { Fitness } from './health-reports.ts';

/** Says why a member takes no part in changes. */
export const IS_STATIC = "is one of Java's, or of an earlier version";

/** How long a transfer waits for a snapshot, if `leaderHeartbeatTimeoutNs` is shorter. */
const SNAPSHOT_WAIT_NS: number = 10 * SECOND_NS;

type Phase = 'catching up' | 'pausing' | 'draining' | 'electing';

/**
 * Hands the leadership to another member. The leader steps down when its whole log is committed and the successor has it, so
 * the election that follows is an ordinary one, with nothing to replicate or to replay:
 *
 *     catching up ─▶ pausing ─▶ draining ─▶ electing
 *     a successor    clients    the log     the successor asks
 *     is close       stop       stands      for votes at once
 *
 * When that has not happened within `leaderHeartbeatTimeoutNs`, counted from the end of a snapshot, the leader continues.
 * The transfer has succeeded once the successor has committed an entry: followers complete their election earlier, while it can
 * still step down for a late service.
 */
export class HandOver {
  readonly #state: CoreState;
  #phase: Phase | undefined = undefined;
  /** The member that was asked for; undefined for any. */
  #named: ClusterMember | undefined = undefined;
  #deadlineNs = 0;
  #startNs: number = 0;
  #hasWaitedForSnapshot = false;
  /** The commit position at the request. Clients do not wait for a member that lacks even that. */
  #startPosition = 0;
  /** The end of the log when the leader stepped down. */
  #endPosition = 0;
  /** How the change ends when the successor leads. */
  #status: ChangeEnded['status'] = 'DONE';

  constructor(state: CoreState) {
    this.#state = state;
  }

  get isUnderWay(): boolean {
    return this.#phase !== undefined;
  }

  /** Whether the leader appends nothing new. */
  get isDraining(): boolean {
    return this.#phase === 'draining';
  }

  /** Whether requests for a snapshot come after this transfer. Otherwise, a series of them could prevent every transfer. */
  get precedesSnapshots(): boolean {
    return this.isUnderWay && this.#hasWaitedForSnapshot;
  }

  /**
   * Called on a leader.
   * @param memberId the successor; -1 for any
   * @param status NOT_LEADER when this is the first step of a change that the successor has to complete
   */
  begin(memberId: number, status: ChangeEnded['status'] = 'DONE'): void {
    const state = this.#state;
    const refusal = this.#refusal(memberId);
    if (memberId === state.thisMember.id) {
      state.endChange('DONE', `member ${memberId} leads`);
    } else if (refusal !== undefined) {
      state.endChange('REFUSED', refusal);
    } else {
      this.#phase = 'catching up';
      this.#status = status;
      this.#named = state.member(memberId);
      this.#deadlineNs = state.nowNs + state.config.leaderHeartbeatTimeoutNs;
      this.#startNs = state.nowNs;
      this.#hasWaitedForSnapshot = false;
      this.#startPosition = state.commitPosition;
    }
  }

  #refusal(memberId: number): string | undefined {
    const { config, health, members, moduleState, thisMember } = this.#state;
    const named = members.find(({ id }) => id === memberId);
    if (memberId !== NULL_VALUE && named === undefined) {
      return `there is no member ${memberId}: the members are ${members.map(({ id }) => id).join(', ')}`;
    }
    if (members.every((member) => member === thisMember)) {
      return 'the leader is the only member';
    }
    if (config.appointedLeaderId !== NULL_VALUE) {
      return `only member ${config.appointedLeaderId} may lead (appointedLeaderId)`;
    }
    if (moduleState === ConsensusModuleState.SUSPENDED) {
      return 'the cluster is suspended: resume it first';
    }
    if (named !== undefined && health.fitnessOf(named) === Fitness.UNABLE && health.fitness !== Fitness.UNABLE) {
      return `member ${memberId} cannot serve, and its log says why: repair it, or name another member`;
    }
    return named?.isStatic === true
      ? `member ${memberId} ${IS_STATIC}, and cannot be told to take over: name another member, or none`
      : undefined;
  }

  onClientsPaused(): void {
    if (this.#phase === 'pausing') {
      this.#phase = 'draining';
    }
  }

  /** Called in every duty cycle of a leader. Returns true when it has named its successor, and has to step down now. */
  onTick(): boolean {
    const state = this.#state;
    if (this.#phase === undefined) {
      return false;
    }
    const isActive = state.moduleState === ConsensusModuleState.ACTIVE;
    if (this.#phase === 'catching up' && state.moduleState === ConsensusModuleState.SNAPSHOT) {
      const laterNs = Math.min(state.nowNs + state.config.leaderHeartbeatTimeoutNs, this.#startNs + SNAPSHOT_WAIT_NS);
      this.#deadlineNs = Math.max(this.#deadlineNs, laterNs);
      this.#hasWaitedForSnapshot = true;
    }
    if (state.nowNs >= this.#deadlineNs) {
      this.#giveUp(isActive);
    } else if (isActive && this.#phase === 'catching up' && this.#successorAt(this.#startPosition) !== undefined) {
      this.#phase = 'pausing';
      state.actions.push({ type: 'pauseClients' });
    } else if (isActive && this.#phase === 'draining' && state.commitPosition >= state.publicationPosition) {
      return this.#nameSuccessor();
    }
    return false;
  }

  #nameSuccessor(): boolean {
    const state = this.#state;
    const successor = this.#successorAt(state.publicationPosition);
    if (successor === undefined) {
      return false;
    }
    this.#phase = 'electing';
    this.#endPosition = state.commitPosition;
    state.sendToOthers({
      type: 'takeOver',
      leadershipTermId: state.appliedTermId,
      logPosition: state.commitPosition,
      leaderMemberId: state.thisMember.id,
      successorMemberId: successor.isStatic === true ? NULL_VALUE : successor.id,
    });
    return true;
  }

  /**
   * A member that may take over, and has the log up to a position. Static members count only when there is no other: they
   * elect one of them when the log ends, which takes longer. A successor answers nobody until it has applied its backlog.
   */
  #successorAt(position: number): ClusterMember | undefined {
    const { health, isLive, members, thisMember } = this.#state;
    const ready = (this.#named === undefined ? members : [this.#named]).filter(
      (member) => member !== thisMember && isLive(member) && member.hasRoom,
    );
    const bestFitness = Math.max(...ready.map((member) => health.fitnessOf(member)));
    const fit = ready.filter((member) => health.fitnessOf(member) === bestFitness);
    const leastLagNs = Math.min(...fit.map(({ id }) => health.backlogs.lagNs(id)));
    const maxLagNs = this.#named === undefined ? leastLagNs + NORMAL_BACKLOG_NS : MAX_SUCCESSOR_LAG_NS;
    const fittest = fit.filter(({ id }) => health.backlogs.lagNs(id) <= maxLagNs);
    const preferred = fittest.filter(({ isStatic }) => isStatic !== true);
    return (preferred.length > 0 ? preferred : fittest).find((each) => this.#state.logPositionOf(each) >= position);
  }

  #giveUp(isActive: boolean): void {
    const state = this.#state;
    if (this.#phase !== 'catching up') {
      state.actions.push({ type: 'resumeClients' });
    }
    this.#phase = undefined;
    const who = this.#named === undefined ? 'no other member has' : `member ${this.#named.id} has not`;
    const within = `within ${formatDuration(state.config.leaderHeartbeatTimeoutNs)} (leaderHeartbeatTimeoutNs)`;
    const waitedNs = Math.round((this.#deadlineNs - this.#startNs) / MILLISECOND_NS) * MILLISECOND_NS;
    const why = isActive
      ? `${who} caught up ${within}: check that it runs, and that its disk has space`
      : `it was busy with a snapshot, or suspended, and was not free after ${formatDuration(waitedNs)}: try again later`;
    state.endChange('REFUSED', `member ${state.thisMember.id} continues to lead, because ${why}`);
  }

  onElectionStarted(): void {
    if (this.#phase !== undefined && this.#phase !== 'electing') {
      this.#phase = undefined;
      this.#state.endChange('NOT_LEADER', 'an election has begun meanwhile');
    }
  }

  onElectionComplete(leader: ClusterMember): void {
    const isWanted = this.#named === undefined ? leader !== this.#state.thisMember : leader === this.#named;
    if (this.#phase === 'electing' && !isWanted) {
      this.#phase = undefined;
      this.#state.endChange('REFUSED', `member ${leader.id} was elected instead of the successor: try again`);
    } else {
      this.onFollowing(leader.id);
    }
  }

  /** Called in every duty cycle of a follower. NOT_LEADER claims no success, so it does not wait for a commit. */
  onFollowing(leaderId: number): void {
    if (this.#phase === 'electing' && (this.#status !== 'DONE' || this.#state.commitPosition > this.#endPosition)) {
      this.#phase = undefined;
      this.#state.endChange(this.#status, `member ${leaderId} leads`);
    }
  }
}
