import type { AtomicBuffer } from '../../agrona/internal.ts';
import { CloseReason, ClusterAction, ClusterTimeUnit } from '../codecs/mod.ts';
import type { MemberList } from '../consensus/mod.ts';
import {
  ClusterSession,
  encodeSnapshot,
  type LogListener,
  type OpenSnapshot,
  ReplicatedState,
  type SessionResponse,
  SessionTable,
  type SnapshotListener,
} from '../consensus/mod.ts';
import { ClusterActionFlags } from '../protocol/mod.ts';

/** A standby answers no client. */
const NO_RESPONSE: SessionResponse = {
  connect: () => {},
  poll: () => 'pending',
  failure: undefined,
  isConnected: false,
  availableWindow: 0,
  offer: () => 0,
  close: () => {},
};

/** A request for a snapshot in the log. */
export interface SnapshotRequest {
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly timestamp: bigint;
  /** Whether the members leave it to standbys. */
  readonly isForStandbys: boolean;
}

type EventOf<Method extends (event: never) => void> = Parameters<Method>[0];

/** The state that the consensus modules of the members have at a position of the log: sessions, timers, messages of services. */
export class ModuleReplica implements LogListener, SnapshotListener {
  readonly state: ReplicatedState;
  /** The request at which the log has stopped, until its snapshot is taken. */
  request: SnapshotRequest | undefined;
  #appVersion = 0;
  #timeUnit: ClusterTimeUnit = ClusterTimeUnit.MILLIS;

  constructor(serviceCount: number) {
    this.state = new ReplicatedState(new SessionTable(), serviceCount);
  }

  encode({ leadershipTermId, logPosition }: SnapshotRequest): OpenSnapshot {
    const marks = { leadershipTermId, logPosition, appVersion: this.#appVersion, timeUnit: this.#timeUnit };
    return encodeSnapshot(marks, this.state.content);
  }

  onReplayServiceMessage(clusterSessionId: bigint): void {
    this.state.onReplayServiceMessage(clusterSessionId);
  }

  onReplayTimerEvent(correlationId: bigint, timestamp: bigint, logPosition: number): void {
    this.state.timers.onExpiry(correlationId, timestamp, logPosition);
  }

  onReplaySessionOpen(event: EventOf<LogListener['onReplaySessionOpen']>): void {
    this.onLoadClusterSession({ ...event, openedLogPosition: event.logPosition, closeReason: CloseReason.NULL_VAL });
  }

  onReplaySessionClose(clusterSessionId: number): void {
    const session = this.state.sessions.get(clusterSessionId);
    if (session !== undefined) {
      this.state.sessions.remove(session);
    }
  }

  onReplayClusterAction(
    leadershipTermId: number,
    logPosition: number,
    timestamp: bigint,
    action: ClusterAction,
    flags: number,
  ): void {
    const isForStandbys = (flags & ClusterActionFlags.STANDBY_SNAPSHOT) !== 0;
    if (action === ClusterAction.SNAPSHOT && (isForStandbys || flags === ClusterActionFlags.DEFAULT)) {
      this.request = { leadershipTermId, logPosition, timestamp, isForStandbys };
    }
  }

  onReplayNewLeadershipTermEvent({
    appVersion,
    timeUnit,
  }: EventOf<LogListener['onReplayNewLeadershipTermEvent']>): void {
    this.onLoadBegin(appVersion, timeUnit);
  }

  onLoadBegin(appVersion: number, timeUnit: ClusterTimeUnit): void {
    this.#appVersion = appVersion;
    this.#timeUnit = timeUnit;
  }

  onLoadState(state: EventOf<SnapshotListener['onLoadState']>): void {
    this.state.sessions.loadNextSessionId(state.nextSessionId);
    this.onLoadPendingMessageTracker({ ...state, serviceId: 0 });
  }

  onLoadClusterSession(loaded: EventOf<SnapshotListener['onLoadClusterSession']>): void {
    const { clusterSessionId: id, responseChannel, responseStreamId } = loaded;
    const session = new ClusterSession({ id, responseChannel, responseStreamId, response: NO_RESPONSE });
    session.loadSnapshotState(loaded.correlationId, loaded.openedLogPosition, loaded.closeReason);
    this.state.sessions.addCommitted(session);
  }

  onMemberList(list: MemberList): void {
    this.state.memberList = list;
  }

  onLoadTimer(correlationId: bigint, deadline: bigint): void {
    this.state.timers.load(correlationId, deadline);
  }

  onLoadPendingMessageTracker(tracker: EventOf<SnapshotListener['onLoadPendingMessageTracker']>): void {
    this.state.pendingMessages(tracker.serviceId).loadState(tracker.nextServiceSessionId, tracker.logServiceSessionId);
  }

  onLoadPendingMessage(serviceId: number, buffer: AtomicBuffer, offset: number, length: number): void {
    this.state.pendingMessages(serviceId).load(buffer, offset, length);
  }
}
