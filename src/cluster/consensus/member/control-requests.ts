import { type AtomicCounter, type ErrorHandler, MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import {
  ClusterControlToggle,
  ClusterEvent,
  ConsensusModuleState,
  consensusModuleStateName,
  describeUnconfirmedStop,
} from '../../protocol/mod.ts';
import type { ChangeAnswer } from './change-requests.ts';
import type { MemberView } from './member-view.ts';

/** How long a leader that has stopped its cluster waits to be asked for the result, and then for the answer to be sent. */
const ASK_NS = 2 * SECOND_NS;
const SEND_NS = 300 * MILLISECOND_NS;
/**
 * How long the result of a stop waits for the other members. A node exits ten seconds after its services, whatever
 * `terminationTimeoutNs` is, and the operator must have been told by then.
 */
const CONFIRMATION_NS = 8 * SECOND_NS;
/** The number of requests that are remembered, so that a repetition is not carried out again. */
const KEPT_REQUESTS = 64;

export const CONTROL_ACTIONS = ['SNAPSHOT', 'SUSPEND', 'RESUME', 'SHUTDOWN', 'ABORT', 'CONFIRM_TIME'] as const;
/** The actions that have a toggle. */
type Action = Exclude<Control['action'], 'CONFIRM_TIME'>;

export interface Control {
  readonly type: 'control';
  readonly action: (typeof CONTROL_ACTIONS)[number];
}

type View = MemberView & { readonly unterminatedIds: readonly number[] };
type Counters = Readonly<Record<'controlToggle' | 'snapshotCount', AtomicCounter>>;

/**
 * Sets the control toggle for operators on the network, as `cluster-tool` does through shared memory. Like a change of
 * members, a request is repeated with the same id until it is complete.
 */
export class ControlRequests {
  readonly #view: View;
  readonly #report: ErrorHandler;
  readonly #counters: Counters;
  readonly #begun = new Map<bigint, { readonly termId: number; readonly snapshotCount: number }>();
  #isStopRequested = false;
  #exit: (() => never) | undefined;
  #exitNs = 0;
  #confirmationDeadlineNs: number | undefined;
  #hasStopped = false;

  constructor(view: View, counters: Counters, report: ErrorHandler) {
    this.#report = report;
    this.#view = view;
    this.#counters = counters;
  }

  ask(id: bigint, action: Action): ChangeAnswer {
    const { isInElection, isLeader, leadershipTermId, memberId, nowNs, unterminatedIds } = this.#view;
    if (isInElection || !isLeader) {
      return { status: 'NOT_LEADER', text: `member ${memberId} is not the leader` };
    }
    const begun = this.#begun.get(id);
    // An election resets the toggle.
    if (begun?.termId !== leadershipTermId) {
      return this.#begin(id, action);
    }
    if (!this.#isComplete(action)) {
      return { status: 'UNDER_WAY', text: `${action} is in progress` };
    }
    const absent = unterminatedIds.length > 0 ? `; ${describeUnconfirmedStop(unterminatedIds)}` : '';
    this.#exitNs = Math.min(this.#exitNs, nowNs + SEND_NS);
    const needsSnapshot = action === 'SNAPSHOT' || action === 'SHUTDOWN';
    return needsSnapshot && this.#counters.snapshotCount.get() === begun.snapshotCount
      ? { status: 'REFUSED', text: `${action} finished without a snapshot; see the errors of member ${memberId}` }
      : { status: 'DONE', text: `Member [${memberId}]: ${action} applied successfully${absent}` };
  }

  /** Called when the cluster has stopped. Calls `exit` at once, or from `poll` when the operator has been told. */
  beforeExit(exit: () => never): void {
    this.#onStopped();
    if (!this.#isStopRequested) {
      exit();
    }
    this.#exit = exit;
    this.#exitNs = this.#view.nowNs + ASK_NS;
  }

  poll(): void {
    if (this.#view.state === ConsensusModuleState.TERMINATING && this.#view.unterminatedIds.length > 0) {
      this.#confirmationDeadlineNs ??= this.#view.nowNs + CONFIRMATION_NS;
      if (this.#view.nowNs >= this.#confirmationDeadlineNs) {
        this.#onStopped();
      }
    }
    if (this.#exit !== undefined && this.#view.nowNs >= this.#exitNs) {
      this.#exit();
    }
  }

  #onStopped(): void {
    const { unterminatedIds } = this.#view;
    if (!this.#hasStopped && unterminatedIds.length > 0) {
      this.#report(new ClusterEvent(describeUnconfirmedStop(unterminatedIds)));
    }
    this.#hasStopped = true;
  }

  #begin(id: bigint, action: Action): ChangeAnswer {
    const { leadershipTermId: termId, state } = this.#view;
    const { controlToggle, snapshotCount } = this.#counters;
    const { ACTIVE, SNAPSHOT, SUSPENDED } = ConsensusModuleState;
    if (state !== SNAPSHOT && state !== (action === 'RESUME' ? SUSPENDED : ACTIVE)) {
      return { status: 'REFUSED', text: `unable to ${action} while the cluster is ${consensusModuleStateName(state)}` };
    }
    const free = state === SUSPENDED ? controlToggle.get() : ClusterControlToggle.NEUTRAL;
    if (state === SNAPSHOT || !controlToggle.compareAndSet(free, ClusterControlToggle[action])) {
      return { status: 'UNDER_WAY', text: 'an earlier snapshot or request is in progress' };
    }
    this.#begun.set(id, { termId, snapshotCount: snapshotCount.get() });
    if (this.#begun.size > KEPT_REQUESTS) {
      this.#begun.delete(this.#begun.keys().next().value!);
    }
    this.#isStopRequested = action === 'SHUTDOWN' || action === 'ABORT';
    return { status: 'UNDER_WAY', text: `${action} is in progress` };
  }

  #isComplete(action: Action): boolean {
    if (action === 'SHUTDOWN' || action === 'ABORT') {
      return this.#hasStopped;
    }
    const isSuspended = action === 'SUSPEND' && this.#view.state === ConsensusModuleState.SUSPENDED;
    return isSuspended || this.#counters.controlToggle.get() !== ClusterControlToggle[action];
  }
}
