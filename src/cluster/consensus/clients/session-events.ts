import { enumName } from '../../../agrona/internal.ts';
import type { ClusterEventLog } from '../../../events/mod.ts';
import { CloseReason, type ClusterTimeUnit } from '../../codecs/mod.ts';
import type { Snapshot } from '../../files/mod.ts';
import { timeUnitName } from '../../protocol/mod.ts';
import type { ClusterSession, SessionStateListener } from './cluster-session.ts';

/** The purpose of a session. Upstream: `ClusterSession.Action`. */
export type SessionAction = 'CLIENT' | 'BACKUP' | 'HEARTBEAT' | 'STANDBY_SNAPSHOT' | 'CHANGE';

/** Writes the events of sessions to the event log, with upstream's names. */
export class SessionEvents {
  readonly #log: ClusterEventLog;
  readonly #memberId: number;
  readonly #timeUnit: string;

  constructor(log: ClusterEventLog, memberId: number, timeUnit: ClusterTimeUnit) {
    this.#log = log;
    this.#memberId = memberId;
    this.#timeUnit = timeUnitName(timeUnit);
  }

  /** Returns the listener for a new session. */
  listener(sessionId: number, action: SessionAction): SessionStateListener {
    return (oldState, newState, reason) =>
      this.#log.log('CLUSTER_SESSION_STATE_CHANGE', {
        memberId: this.#memberId,
        sessionId,
        action,
        oldState,
        newState,
        reason,
      });
  }

  /** Called when a snapshot that a standby has announced is added to the recording log. */
  onStandbySnapshot(snapshot: Snapshot & { readonly archiveEndpoint: string }): void {
    this.#log.log('STANDBY_SNAPSHOT_NOTIFICATION', {
      memberId: this.#memberId,
      ...snapshot,
      timeUnit: this.#timeUnit,
    });
  }

  /** Called when the leader has appended the opening of a session to its log. */
  onAppendOpen(session: ClusterSession, leadershipTermId: number, timestamp: bigint): void {
    this.#log.log('APPEND_SESSION_OPEN', {
      memberId: this.#memberId,
      sessionId: session.id,
      leadershipTermId,
      logPosition: session.openedLogPosition,
      timestamp,
      timeUnit: this.#timeUnit,
    });
  }

  /** Called when the leader has appended the close of a session to its log. */
  onAppendClose(session: ClusterSession, leadershipTermId: number, timestamp: bigint): void {
    this.#log.log('APPEND_SESSION_CLOSE', {
      memberId: this.#memberId,
      sessionId: session.id,
      closeReason: enumName(CloseReason, session.closeReason),
      leadershipTermId,
      timestamp,
      timeUnit: this.#timeUnit,
    });
  }
}
