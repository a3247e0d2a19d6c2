import type { AtomicBuffer } from '../../../agrona/internal.ts';
import type { ConsensusModuleState } from '../../protocol/mod.ts';
import { ClusterError, SESSION_HEADER_LENGTH } from '../../protocol/mod.ts';
import type { ClusterSession } from '../clients/cluster-session.ts';
import type { SessionTable } from '../clients/session-table.ts';
import type { MemberList } from '../core/member-list.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import { type ClusterClock, nsUntil } from '../member/cluster-clock.ts';
import {
  type PendingServiceMessage,
  PendingServiceMessages,
  serviceIdOfLogMessage,
} from './pending-service-messages.ts';
import { ReplicatedTimers } from './replicated-timers.ts';
import { Uncommitted } from './uncommitted.ts';

/** The content of the replicated state in a snapshot, in this order. */
export interface ConsensusModuleContent {
  readonly nextSessionId: number;
  readonly sessions: readonly ClusterSession[];
  readonly forEachTimer: (consumer: (correlationId: bigint, deadline: bigint) => void) => void;
  readonly pendingMessages: readonly PendingServiceMessages[];
  readonly memberList?: MemberList | undefined;
}

/**
 * The state that is the same on all members at the same position of the log: sessions, timers, and messages of
 * services. The leader changes it, and appends each change to the log; the other members apply the log. A snapshot
 * contains it.
 */
export class ReplicatedState {
  /** The sessions in the log. `ClientSessions` has what each member does for their clients. */
  readonly sessions: SessionTable;
  readonly timers = new ReplicatedTimers();
  /** The last list of members; undefined while they are those of the options. */
  memberList: MemberList | undefined = undefined;
  readonly #pendingMessages: readonly PendingServiceMessages[];
  readonly #uncommitted = new Uncommitted();
  #leading: { log: LogPublisher; leadershipTermId: number; now: bigint } | undefined;

  constructor(sessions: SessionTable, serviceCount: number) {
    this.sessions = sessions;
    this.#pendingMessages = Array.from(
      { length: serviceCount },
      (_, serviceId) => new PendingServiceMessages(serviceId),
    );
  }

  /** The content of the state, for a snapshot. */
  get content(): ConsensusModuleContent {
    return {
      nextSessionId: this.sessions.nextCommittedSessionId,
      sessions: this.sessions.sessions,
      forEachTimer: (consumer) => this.timers.pending.forEach(consumer),
      pendingMessages: this.#pendingMessages,
      memberList: this.memberList,
    };
  }

  /** The pending messages of a service. @throws ClusterError UNKNOWN_SERVICE */
  pendingMessages(serviceId: number): PendingServiceMessages {
    const messages = this.#pendingMessages[serviceId];
    if (messages === undefined) {
      throw new ClusterError(
        'UNKNOWN_SERVICE',
        `serviceId=${serviceId} invalid for serviceCount=${this.#pendingMessages.length}`,
      );
    }
    return messages;
  }

  /** Called when a message of a service is in the log. */
  onReplayServiceMessage(clusterSessionId: bigint): void {
    this.pendingMessages(serviceIdOfLogMessage(clusterSessionId)).onReplayed(clusterSessionId);
  }

  /** Called when a service offers a message to the cluster. */
  enqueueMessage(serviceId: number, buffer: AtomicBuffer, offset: number, length: number): void {
    this.pendingMessages(serviceId).enqueue(buffer, offset, length);
  }

  /** Appends timers that are due, and messages of services, on the leader. Returns their number. */
  lead(log: LogPublisher, leadershipTermId: number, clock: ClusterClock): number {
    let workCount = 0;
    if (this.timers.pending.size > 0) {
      this.#leading = { log, leadershipTermId, now: clock.time() };
      workCount += this.timers.pending.poll(this.#leading.now, this.#appendTimer);
    }
    for (const messages of this.#pendingMessages) {
      if (!messages.isEmpty) {
        this.#leading = { log, leadershipTermId, now: clock.time() };
        workCount += messages.poll(this.#appendMessage);
      }
    }
    return workCount;
  }

  /** The nanoseconds until the next timer expires; Infinity when there is none. */
  nsToNextTimer(clock: ClusterClock): number {
    const { nextDeadline } = this.timers.pending;
    return nextDeadline === undefined ? Number.POSITIVE_INFINITY : nsUntil(clock, nextDeadline);
  }

  /** Called when this leader has appended a cluster action that ends a state of the module. */
  onAction(logPosition: number, previousState: ConsensusModuleState): void {
    this.#uncommitted.onAction(logPosition, previousState);
  }

  /** Called when this leader has appended a list of members. */
  onOwnMemberList(list: MemberList): void {
    const before = this.memberList;
    this.memberList = list;
    this.#uncommitted.onChange(list.logPosition, () => {
      this.memberList = before;
    });
  }

  /** Called when this leader has committed the log up to a position. */
  onCommitted(commitPosition: number): void {
    for (const messages of this.#pendingMessages) {
      messages.onCommitted(commitPosition);
    }
    this.#uncommitted.onCommitted(commitPosition);
    this.sessions.onCommitted(commitPosition);
  }

  /**
   * Reverts uncommitted changes, because the log may lose them in an election. Returns the state of the module that an
   * uncommitted action has ended; undefined when there was no such action.
   */
  restoreUncommitted(commitPosition: number): ConsensusModuleState | undefined {
    const state = this.#uncommitted.restore(commitPosition);
    for (const messages of this.#pendingMessages) {
      messages.restoreUncommitted(commitPosition);
    }
    this.sessions.restoreUncommitted(commitPosition);
    return state;
  }

  /** Checks the state after a snapshot was loaded. @throws ClusterError INVALID_SNAPSHOT */
  verifyLoaded(): void {
    for (const messages of this.#pendingMessages) {
      messages.verify();
    }
  }

  readonly #appendTimer = (correlationId: bigint): boolean => {
    const { log, leadershipTermId, now } = this.#leading!;
    const position = log.appendTimer(correlationId, leadershipTermId, now);
    if (position > 0) {
      this.#uncommitted.onChange(position, this.timers.onExpiry(correlationId, now, position));
    }
    return position > 0;
  };

  readonly #appendMessage = ({ clusterSessionId, buffer }: PendingServiceMessage): number => {
    const { log, leadershipTermId, now } = this.#leading!;
    const length = buffer.capacity - SESSION_HEADER_LENGTH;
    return log.appendMessage(leadershipTermId, clusterSessionId, now, buffer, SESSION_HEADER_LENGTH, length);
  };
}
