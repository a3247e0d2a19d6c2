import { type ErrorHandler, formatDuration } from '../../../agrona/internal.ts';
import { ClusterError, ClusterEvent } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Roster } from '../member/roster.ts';

/** Handles services that do not start or join a log in time. */
export class LateServices {
  readonly #view: MemberView;
  readonly #context: ConsensusModuleContext;
  readonly #report: ErrorHandler;
  readonly #roster: Roster;

  constructor(view: MemberView, context: ConsensusModuleContext, report: ErrorHandler, roster: Roster) {
    this.#roster = roster;
    this.#view = view;
    this.#context = context;
    this.#report = report;
  }

  onLateStart(serviceIds: readonly number[]): void {
    this.#report(
      new ClusterEvent(
        `service=${serviceIds.join(',')} has not started yet: this member waits for it. It may be loading its snapshot,` +
          ` or not be running (serviceCount=${this.#context.serviceCount})`,
      ),
    );
  }

  /**
   * Called when services have not joined the log in time. A hanging service must not stop the whole cluster: a leader
   * that cannot continue without the service steps down, by an error that ends its election, and does not lead again
   * before the service has joined. A follower does not delay the others, and no other member can replace a single one:
   * these only report it.
   *
   * @throws ClusterError SERVICE_LATE on a leader that can be replaced
   */
  onLateJoin(serviceIds: readonly number[], logPosition: number): void {
    const { joinTimeoutNs } = this.#context;
    const stepsDown = this.#view.isLeader && !this.#roster.isAlone;
    const error = new ClusterError(
      'SERVICE_LATE',
      `service=${serviceIds.join(',')} has not joined the log at logPosition=${logPosition} within` +
        ` ${formatDuration(joinTimeoutNs)} (leaderHeartbeatTimeoutNs, at least 1s): this member` +
        (stepsDown ? ' steps down and' : '') +
        ' waits for it. If it is not busy, it hangs in one of its callbacks: restart the node',
    );
    if (stepsDown) {
      throw error;
    }
    this.#report(error);
  }
}
