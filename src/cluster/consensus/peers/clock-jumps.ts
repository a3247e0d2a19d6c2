import { type ErrorHandler, messageOf, SECOND_NS } from '../../../agrona/internal.ts';
import { readClockJump } from '../../files/mod.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { encodeClusterMembers } from '../core/cluster-members.ts';
import type { AgreedClock } from '../member/agreed-clock.ts';
import type { ChangeAnswer } from '../member/change-requests.ts';
import type { ClockJump } from '../member/jump-guard.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Roster } from '../member/roster.ts';
import type { MemberClocks } from './member-clocks.ts';

const REMINDER_NS = 3600 * SECOND_NS;
/** A smaller change in the length of a jump comes from drift or a delayed message. */
const TOLERANCE_MS = 60_000;

interface ClockJumpsParts {
  readonly context: ConsensusModuleContext;
  readonly view: MemberView;
  readonly roster: Roster;
  readonly report: ErrorHandler;
}

/** Reports a jump of the clocks that the cluster time has not followed, stores it for a restart, and takes the confirmation. */
export class ClockJumps {
  readonly #p: ClockJumpsParts;
  readonly #clock: AgreedClock | undefined;
  readonly #clocks: MemberClocks | undefined;
  #stored: ClockJump | undefined;
  #remindNs = Number.NEGATIVE_INFINITY;

  constructor(parts: ClockJumpsParts, clocks: MemberClocks | undefined) {
    this.#p = parts;
    this.#clock = parts.context.agreedClock;
    this.#clocks = clocks;
    this.#stored = readClockJump(parts.context.directory);
    if (this.#stored !== undefined) {
      this.#clock?.restoreJump(this.#stored);
    }
  }

  poll(nowNs: number): void {
    if (!this.#clock?.knowsMajority) {
      return;
    }
    const { jump } = this.#clock;
    if (jump === undefined) {
      if (this.#stored !== undefined) {
        this.#p.context.logger('The cluster time follows the clocks again');
        this.#store(undefined);
      }
      return;
    }
    const isNew = this.#stored === undefined || Math.abs(jump.lengthMs - this.#stored.lengthMs) > TOLERANCE_MS;
    if (isNew || nowNs >= this.#remindNs) {
      this.#remindNs = nowNs + REMINDER_NS;
      this.#store(jump);
      this.#p.report(new ClusterEvent(this.#describe(jump)));
    }
  }

  /** Lets the cluster time follow the present jump. Without one it does nothing, so the request may be repeated. */
  confirm(): ChangeAnswer {
    const { roster, view } = this.#p;
    if (view.isInElection || !view.isLeader) {
      return { status: 'NOT_LEADER', text: `member ${view.memberId} is not the leader` };
    }
    if (!this.#clock?.knowsMajority) {
      return { status: 'REFUSED', text: 'there is nothing to confirm: most members run without agreedClusterTime' };
    }
    this.#clock.confirmJump();
    for (const { id } of roster.peers) {
      this.#clocks?.tell(id);
    }
    this.poll(view.nowNs);
    return { status: 'DONE', text: `The cluster time follows the clocks, and is ${dateOf(this.#clock.trustedMs!)}` };
  }

  #describe({ clocksMs, lengthMs }: ClockJump): string {
    const { context, roster } = this.#p;
    return (
      `the clocks of most members have jumped to ${dateOf(clocksMs)}, by more than maxClockJumpSeconds=` +
      `${context.maxClockJumpSeconds}. The cluster keeps serving, and its time continues from ${dateOf(clocksMs - lengthMs)}. ` +
      'If the clocks are wrong, correct them. If they are right, confirm the jump, which fires the timers in between and ' +
      `cannot be undone: run \`aeron cluster-tool '${encodeClusterMembers(roster.voters)}' confirm-time\` on the host of a ` +
      "member. With security on, add --credentials and an operator's key file"
    );
  }

  #store(jump: ClockJump | undefined): void {
    const { context, report } = this.#p;
    this.#stored = jump;
    try {
      context.directory.replace('clock-jump', jump && `${jump.clocksMs} ${jump.lengthMs}\n`);
    } catch (cause) {
      const path = context.directory.path('clock-jump');
      report(
        new ClusterEvent(`cannot update ${path}; check the clocks before a restart: ${messageOf(cause)}`, { cause }),
      );
    }
  }
}

function dateOf(epochMs: number): string {
  return new Date(epochMs).toJSON() ?? `${epochMs} ms after 1970`;
}
