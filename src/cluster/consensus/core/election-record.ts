import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ElectionState, electionStateName } from '../../protocol/mod.ts';
import type { ClusterMember } from './cluster-member.ts';
import type { CoreState } from './core-state.ts';
import { LONG_AGO_NS } from './long-ago.ts';
import { Patience } from './patience.ts';
import type { Tenure, TenureStart } from './tenure.ts';

/** The state with which an election begins. */
export interface ElectionStart {
  readonly isNodeStartup: boolean;
  /** A leader that has closed gracefully, so that the election does not wait for its vote; -1 when there is none. */
  readonly gracefulClosedLeaderId: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly logPosition: number;
  readonly appendPosition: number;
}

/**
 * The next state of an election, as returned by a phase. INIT stands for a failure, which is reported: the election
 * starts over from the committed log. CLOSED completes the election.
 */
export interface Transition {
  readonly to: ElectionState;
  /** The reason, for the event log and for the report of a failure. */
  readonly reason: string;
  /** Whether a failure is a part of normal operation, and so appears only in the event log. */
  readonly isExpected?: boolean;
}

export function enter(to: ElectionState, reason = ''): Transition {
  return { to, reason };
}

export function fail(reason: string): Transition {
  return { to: ElectionState.INIT, reason };
}

/** The state that all phases of an election share and update. Only `Election` changes the field `state`. */
export class ElectionRecord {
  readonly core: CoreState;
  readonly isNodeStartup: boolean;
  readonly patience: Patience;
  /** The first term of the known log. It stands for earlier terms, which are unknown. */
  readonly initial: { readonly leadershipTermId: number; readonly termBaseLogPosition: number };
  state: ElectionState = ElectionState.INIT;
  /** The newest term whose leader this member knows, or for which it has won the ballot. */
  electionTermId: number;
  /** The last term in the recording log of this member. Members compare their logs by it. */
  logTermId: number;
  /** The value of `logTermId` when this member was elected. */
  electedLogTermId = NULL_VALUE;
  /** The number of winners of which this member has heard in this election, including itself. */
  turns = 0;
  /** Whether this member has had a vote in this election that may not be binding. See `Vote.isUnstamped`. */
  hasUnstampedVoter = false;
  /** The position up to which the log is applied. */
  logPosition: number;
  /** The position up to which the log is recorded. */
  appendPosition: number;
  timeOfLastStateChangeNs: number;
  /** See `WAITS`. A change of the state is progress too. */
  timeOfLastProgressNs: number;
  /** The time at which this member last sent its periodic messages. */
  timeOfLastUpdateNs = LONG_AGO_NS;
  #gracefulClosedLeaderId: number;
  #termIdOfTurn = NULL_VALUE;

  constructor(core: CoreState, start: ElectionStart) {
    this.core = core;
    this.isNodeStartup = start.isNodeStartup;
    this.initial = start;
    this.electionTermId = start.leadershipTermId;
    this.logTermId = start.leadershipTermId;
    this.logPosition = start.logPosition;
    this.appendPosition = start.appendPosition;
    this.patience = new Patience(core);
    this.timeOfLastStateChangeNs = core.nowNs;
    this.timeOfLastProgressNs = core.nowNs;
    this.#gracefulClosedLeaderId = start.gracefulClosedLeaderId;
  }

  get leader(): ClusterMember | undefined {
    return this.core.tenure?.leader;
  }

  /** Only for the states in which this member is about to lead or to follow. */
  get tenure(): Tenure {
    return this.core.tenure!;
  }

  beginTenure(start: TenureStart): Tenure {
    this.electionTermId = start.termId;
    return this.core.beginTenure(start, this.logPosition);
  }

  noteWinner(termId: number): void {
    if (termId > this.#termIdOfTurn) {
      this.#termIdOfTurn = termId;
      this.turns++;
    }
  }

  /** The leader that has closed gracefully, until it sends a message again; -1 when there is none. */
  get gracefulClosedLeaderId(): number {
    return this.#gracefulClosedLeaderId;
  }

  /** Notes a message from a member. If that member had closed, it is running again. */
  noteAlive(memberId: number): void {
    if (memberId === this.#gracefulClosedLeaderId) {
      this.#gracefulClosedLeaderId = NULL_VALUE;
    }
  }

  /** Whether this member is neither following a leader nor about to lead. */
  get isUndecided(): boolean {
    return this.state >= ElectionState.CANVASS && this.state <= ElectionState.FOLLOWER_BALLOT;
  }

  /** Whether this member is about to follow `leader`. */
  get isFollowing(): boolean {
    return this.state >= ElectionState.FOLLOWER_LOG_REPLICATION && this.state <= ElectionState.FOLLOWER_READY;
  }

  isStateOlderThan(timeoutNs: number): boolean {
    return this.core.nowNs - this.timeOfLastStateChangeNs >= timeoutNs;
  }

  /** @param forNs how long the step takes that has just begun */
  noteProgress(forNs = 0): void {
    this.timeOfLastProgressNs = this.core.nowNs + forNs;
  }

  isUpdateDue(intervalNs: number): boolean {
    return this.core.nowNs - this.timeOfLastUpdateNs >= intervalNs;
  }

  /**
   * Adds the term of this election to the recording log, with all missing terms before it. The log of this member is
   * that of the leader up to the position where the term begins. From then on, a log that lacks a part of it never
   * counts as newer than this one. Does nothing while there is no recording of the log.
   */
  enterTerm(termBaseLogPosition: number): void {
    if (this.logTermId !== this.electionTermId) {
      this.core.ensureTerms(this.initial, this.electionTermId, termBaseLogPosition, NULL_VALUE);
      this.logTermId = this.core.terms.last?.leadershipTermId ?? this.logTermId;
    }
  }

  /** Formats the state in one line, for logs and test failures. */
  toString(): string {
    return (
      `${electionStateName(this.state)} term=${this.electionTermId} candidate=${this.core.candidateTermId}` +
      ` log=${this.logTermId}:${this.appendPosition} applied=${this.logPosition}` +
      ` leader=${this.leader?.id ?? NULL_VALUE}`
    );
  }
}
