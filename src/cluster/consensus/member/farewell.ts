import { NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import type { Health } from '../core/health.ts';
import { quorumThreshold } from '../core/quorum.ts';
import type { ChangeRequests } from './change-requests.ts';
import type { MemberView } from './member-view.ts';
import type { Roster } from './roster.ts';
import type { StopSnapshot } from './stop-snapshot.ts';

/** The longest time by which handing over delays the end of a leader. */
const FAREWELL_NS = SECOND_NS;
/** The longest time for which it keeps serving before that, so that a ready follower can work off its backlog. */
const CATCH_UP_NS = 6 * SECOND_NS;

export interface FarewellParts {
  readonly view: MemberView;
  readonly roster: Roster;
  readonly changes: ChangeRequests;
  readonly links: { isConnected(memberId: number): boolean };
  readonly stops: StopSnapshot | undefined;
  readonly core: { readonly health: Health };
  readonly snapshots: { readonly endedAt: number };
}

/** Hands the leadership over when this member is told to end, and then waits for its last snapshot. */
export class Farewell {
  readonly #p: FarewellParts;
  /** The time at which the member may end; undefined until it is told to. */
  #endNs: number | undefined;
  #hasHandedOver = false;
  #catchUpEndNs: number | undefined;

  constructor(parts: FarewellParts) {
    this.#p = parts;
  }

  /** Begins to hand over at the first call. Returns whether the member may end now. */
  poll(): boolean {
    this.#hasHandedOver ||= this.#handOver();
    // The first attempt has failed, or this member has become the successor of another one that stops.
    const memberId = this.#p.stops?.successorId;
    if (memberId !== undefined) {
      this.#p.changes.ask(undefined, { type: 'handOver', memberId });
    }
    return this.#hasHandedOver && (this.#p.stops?.prepareToClose() ?? true);
  }

  #handOver(): boolean {
    const { changes, view } = this.#p;
    if (!this.#canOthersContinue(() => true)) {
      return true;
    }
    if (this.#endNs === undefined) {
      this.#catchUpEndNs ??= view.nowNs + CATCH_UP_NS;
      if (view.isLeader && view.nowNs < this.#catchUpEndNs && !this.#canOthersContinue((id) => this.#canJoin(id))) {
        return false;
      }
      const { status } = changes.ask(undefined, { type: 'handOver', memberId: NULL_VALUE }, () => {
        this.#endNs = view.nowNs;
      });
      this.#endNs = view.nowNs + (status === 'UNDER_WAY' ? FAREWELL_NS : 0);
    }
    return view.nowNs >= this.#endNs;
  }

  /** A member with a snapshot in its backlog joins the next leader only when its service has got there. */
  #canJoin(memberId: number): boolean {
    const { core, snapshots } = this.#p;
    return !core.health.backlogs.includes(memberId, snapshots.endedAt);
  }

  /** Whether a quorum of able members remains without this one. It does not when the whole cluster is closed. */
  #canOthersContinue(isAble: (memberId: number) => boolean): boolean {
    const { links, roster, stops } = this.#p;
    const others = roster.voters.filter(({ id }) => links.isConnected(id) && !stops?.isStopping(id) && isAble(id));
    return others.length >= quorumThreshold(roster.voters.length);
  }
}
