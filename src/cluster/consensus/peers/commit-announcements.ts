import { KIB, MILLISECOND_NS, NULL_VALUE } from '../../../agrona/internal.ts';
import { ConsensusModuleState } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { CommitPosition, ConsensusMessage } from '../core/messages.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Backlog } from '../services/backlog.ts';
import type { MemberLinks } from './member-links.ts';

/** The longest wait, if the next heartbeat is further away. */
const LONGEST_WAIT_NS = 20 * MILLISECOND_NS;
/** Followers hear at once of this much log, or of work that takes this long. They would otherwise be busy during the next call. */
const URGENT_LENGTH = 4 * KIB;
const URGENT_WORK_NS = MILLISECOND_NS;
/** If commits are this far apart, followers hear of each in the pause after its reply. */
const PACED_INTERVAL_NS: number = 8 * MILLISECOND_NS;
const PACED_WAIT_NS: number = PACED_INTERVAL_NS / 2;
/** The leader's work, that wait and a follower's work fit into the interval. So waiting cannot make a series of long calls look paced. */
const PACED_URGENT_WORK_NS: number = (PACED_INTERVAL_NS - PACED_WAIT_NS) / 2;

export interface CommitAnnouncementsParts {
  readonly context: Pick<ConsensusModuleContext, 'leaderHeartbeatIntervalNs'>;
  readonly view: Pick<MemberView, 'isHandingOver' | 'isInElection' | 'nowNs' | 'state'>;
  readonly links: Pick<MemberLinks, 'send'>;
  readonly backlog: Pick<Backlog, 'nsOf'>;
}

interface Announcement {
  readonly memberId: number;
  readonly message: { -readonly [K in keyof CommitPosition]: CommitPosition[K] };
  /** Below the position of `message` while that waits. */
  sentPosition: number;
  sentNs: number;
  /** The time at which the position of `message` last advanced. */
  advancedNs: number;
}

/**
 * Sends the messages of the consensus core. A new commit position waits for a pause or the next heartbeat, because no reply depends on it, and its datagrams
 * would leave before the reply. Messages keep their order, so to the core this is a delay in the network.
 */
export class CommitAnnouncements {
  /** The time at which the waiting positions are sent. */
  deadlineNs: number = Number.POSITIVE_INFINITY;
  readonly #p: CommitAnnouncementsParts;
  readonly #latest = new Map<number, Announcement>();

  constructor(parts: CommitAnnouncementsParts) {
    this.#p = parts;
  }

  /** Returns false if the message could not be sent. */
  send(memberId: number, message: ConsensusMessage): boolean {
    const { context, links, view } = this.#p;
    if (message.type !== 'commitPosition') {
      this.#flush();
      return links.send(memberId, message);
    }
    const latest = this.#latestTo(memberId, message);
    const isPaced = view.nowNs - latest.advancedNs >= PACED_INTERVAL_NS;
    const mayWait = this.#mayWait(latest, message, isPaced ? PACED_URGENT_WORK_NS : URGENT_WORK_NS);
    if (message.logPosition > latest.message.logPosition) {
      latest.advancedNs = view.nowNs;
    }
    latest.message.leadershipTermId = message.leadershipTermId;
    latest.message.logPosition = message.logPosition;
    if (!mayWait) {
      return this.#announce(latest);
    }
    const heartbeatNs = latest.sentNs + context.leaderHeartbeatIntervalNs;
    this.deadlineNs = Math.min(this.deadlineNs, heartbeatNs, view.nowNs + (isPaced ? PACED_WAIT_NS : LONGEST_WAIT_NS));
    return true;
  }

  poll(nowNs: number): void {
    if (nowNs >= this.deadlineNs) {
      this.#flush();
    }
  }

  /** Heartbeats do not wait, nor does anything during an election, a hand-over, a snapshot or a shutdown. */
  #mayWait(latest: Announcement, { leadershipTermId, logPosition }: CommitPosition, urgentWorkNs: number): boolean {
    const { backlog, view } = this.#p;
    const length = logPosition - latest.sentPosition;
    return (
      leadershipTermId === latest.message.leadershipTermId &&
      logPosition > latest.message.logPosition &&
      length < URGENT_LENGTH &&
      view.state === ConsensusModuleState.ACTIVE &&
      !view.isInElection &&
      !view.isHandingOver &&
      backlog.nsOf(length) < urgentWorkNs
    );
  }

  #latestTo(memberId: number, message: CommitPosition): Announcement {
    let latest = this.#latest.get(memberId);
    if (latest === undefined) {
      latest = {
        memberId,
        message: { ...message, leadershipTermId: NULL_VALUE },
        sentPosition: 0,
        sentNs: 0,
        advancedNs: 0,
      };
      this.#latest.set(memberId, latest);
    }
    return latest;
  }

  /** A position that cannot be sent follows with the next heartbeat. */
  #flush(): void {
    if (this.deadlineNs === Number.POSITIVE_INFINITY) {
      return;
    }
    this.deadlineNs = Number.POSITIVE_INFINITY;
    for (const latest of this.#latest.values()) {
      if (latest.sentPosition < latest.message.logPosition) {
        this.#announce(latest);
      }
    }
  }

  #announce(latest: Announcement): boolean {
    latest.sentPosition = latest.message.logPosition;
    latest.sentNs = this.#p.view.nowNs;
    return this.#p.links.send(latest.memberId, latest.message);
  }
}
