import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ConsensusModuleState } from '../../protocol/mod.ts';
import { ClusterTermination } from './cluster-termination.ts';
import type { CoreState } from './core-state.ts';
import type { TerminationAck, TerminationPosition } from './messages.ts';

/**
 * The termination of the whole cluster at a position of the log that all members reach, on the leader and on the
 * followers.
 */
export class Termination {
  readonly #state: CoreState;
  /** The position at which the cluster terminates; -1 when no termination was requested. */
  position = NULL_VALUE;
  /** On the leader that terminates the cluster: the ids of the other members that have not acknowledged it. */
  unconfirmedIds: readonly number[] = [];
  #leadershipTermId = NULL_VALUE;
  #cluster: ClusterTermination | undefined = undefined;
  #isTerminatingServices = false;

  constructor(state: CoreState) {
    this.#state = state;
  }

  get isRequested(): boolean {
    return this.position !== NULL_VALUE;
  }

  /**
   * Cancels a termination that the leader of an earlier term has requested and not completed. But services that are
   * already terminating cannot be stopped.
   */
  onElectionComplete(leadershipTermId: number): void {
    if (this.#leadershipTermId < leadershipTermId && this.#state.moduleState !== ConsensusModuleState.TERMINATING) {
      this.position = NULL_VALUE;
      this.unconfirmedIds = [];
      this.#cluster = undefined;
    }
  }

  /** Begins the termination of the cluster, on the leader: sends the position to the other members. */
  begin(logPosition: number): void {
    const state = this.#state;
    this.#cluster = new ClusterTermination(state.nowNs + state.config.terminationTimeoutNs);
    this.position = logPosition;
    this.unconfirmedIds = state.members.filter((member) => member !== state.thisMember).map(({ id }) => id);
    this.#leadershipTermId = state.appliedTermId;
    state.sendToOthers({ type: 'terminationPosition', leadershipTermId: state.appliedTermId, logPosition });
  }

  /**
   * Called when the last snapshot is complete, and the services have been told to terminate. The timeout for the other
   * members begins now.
   */
  onServicesTerminating(): void {
    this.#cluster?.extendTo(this.#state.nowNs + this.#state.config.terminationTimeoutNs);
  }

  /**
   * Called when a leader announces the position at which the cluster terminates. That is the end of its log, so it
   * cannot be before the commit position: such a message is refused. Upstream accepts any position. Returns whether the
   * message is from the leader that this member follows.
   */
  onTerminationPosition(message: TerminationPosition): boolean {
    const { isLeader, appliedTermId, commitPosition } = this.#state;
    if (isLeader || message.leadershipTermId !== appliedTermId) {
      return false;
    }
    if (message.logPosition < commitPosition) {
      const positions = `logPosition=${message.logPosition} commitPosition=${commitPosition}`;
      this.#state.report(`termination position refused, as more than that is committed: ${positions}`);
      return false;
    }
    this.position = message.logPosition;
    this.#leadershipTermId = message.leadershipTermId;
    return true;
  }

  onTerminationAck(message: TerminationAck): void {
    const state = this.#state;
    const member = state.member(message.memberId);
    const isForThis = state.isLeader && message.logPosition >= this.position;
    if (isForThis && this.#cluster !== undefined && member !== undefined) {
      member.hasTerminated = true;
      this.unconfirmedIds = this.unconfirmedIds.filter((id) => id !== member.id);
      this.#terminateWhenAllHave(this.position);
    }
  }

  /**
   * Terminates the services of this follower when it has applied the log up to the end of the cluster. Called in every
   * duty cycle.
   */
  onFollowerPosition(logPosition: number): void {
    if (this.isRequested && logPosition >= this.position && !this.#isTerminatingServices) {
      this.#isTerminatingServices = true;
      this.#state.actions.push({ type: 'terminateServices', logPosition: this.position });
    }
  }

  /**
   * Called in every duty cycle. A member that has begun to terminate the cluster as its leader terminates with it, even
   * when the others no longer consider it the leader.
   */
  onTick(): void {
    if (this.#state.moduleState === ConsensusModuleState.TERMINATING) {
      this.#terminateWhenAllHave(this.position);
    }
  }

  onServicesTerminated(logPosition: number): void {
    if (this.#cluster !== undefined) {
      this.#cluster.onServicesTerminated();
      this.#terminateWhenAllHave(logPosition);
      return;
    }
    this.#acknowledge(logPosition);
    this.#terminate(logPosition);
  }

  #acknowledge(logPosition: number): void {
    const { appliedTermId, leader, thisMember } = this.#state;
    if (leader !== undefined && this.#leadershipTermId === appliedTermId) {
      const message = {
        type: 'terminationAck',
        leadershipTermId: appliedTermId,
        logPosition,
        memberId: thisMember.id,
      } as const;
      this.#state.send(leader, message);
    } else {
      this.#state.report('termination ack not sent - different leadership term to request');
    }
  }

  #terminateWhenAllHave(logPosition: number): void {
    const { members, nowNs } = this.#state;
    if (this.#cluster?.canTerminate(members, nowNs)) {
      this.#terminate(logPosition);
    }
  }

  #terminate(logPosition: number): void {
    const { appliedTermId, terms } = this.#state;
    this.#cluster = undefined;
    // If another term has begun since then, it does not end here.
    if (this.#leadershipTermId === appliedTermId) {
      terms.commit(appliedTermId, logPosition);
    }
    this.#state.actions.push({ type: 'terminate' });
  }
}
