import {
  AeronError,
  AeronEvent,
  AgentTerminationError,
  type AtomicBuffer,
  type ErrorHandler,
  SemanticVersion,
} from '../../../agrona/internal.ts';
import { ControlledFragmentAction, type Header } from '../../../client/internal.ts';
import { NEW_SBE_RULES_MARK } from '../../../sbe/rules/mod.ts';
import {
  ClusterAction,
  ClusterActionRequestDecoder,
  type NewLeadershipTermEventDecoder,
  type SessionCloseEventDecoder,
  type SessionOpenEventDecoder,
} from '../../codecs/mod.ts';
import { ClusterActionFlags, ClusterRole, timeUnitOf } from '../../protocol/mod.ts';
import type { ClusteredService } from '../api/clustered-service.ts';
import { ContainerClientSession } from '../state/container-client-session.ts';
import type { ServiceCluster } from '../state/service-cluster.ts';

const { ABORT, CONTINUE } = ControlledFragmentAction;

/** Length of the last field of the session header, which ends where the message begins. */
const TIMESTAMP_LENGTH = 8;

export interface ServiceLogHandlerParameters {
  readonly cluster: ServiceCluster;
  readonly service: ClusteredService;
  readonly errorHandler: ErrorHandler;
  /**
   * Takes a snapshot at this position, and notifies the consensus module.
   * @param mayContinue whether the service may continue while a copy of it takes the snapshot
   */
  readonly takeSnapshot: (logPosition: number, leadershipTermId: number, mayContinue: boolean) => void;
}

/** Applies the messages of the log: updates the sessions, the time and the leadership term, and calls the service. */
export class ServiceLogHandler {
  /** Whether the service also takes the snapshots that are for standby nodes. */
  isStandby = false;
  private readonly cluster: ServiceCluster;
  private readonly service: ClusteredService;
  private readonly errorHandler: ErrorHandler;
  private readonly takeSnapshot: ServiceLogHandlerParameters['takeSnapshot'];
  /**
   * Sessions that the driver is connecting, by id. The log waits for the first of them: its open event is read again
   * until then.
   */
  private readonly opening = new Map<number, ContainerClientSession>();
  private hasWarnedOfSilence = false;

  constructor(parameters: ServiceLogHandlerParameters) {
    this.cluster = parameters.cluster;
    this.service = parameters.service;
    this.errorHandler = parameters.errorHandler;
    this.takeSnapshot = parameters.takeSnapshot;
  }

  /** Whether the driver is connecting a session, for which the log may have to wait. */
  get isAwaitingSession(): boolean {
    return this.opening.size > 0 || this.cluster.sessions.connects !== undefined;
  }

  /** Called when the current part of the log has ended. */
  onLogClosed(): void {
    for (const session of this.opening.values()) {
      session.disconnect(this.cluster.aeron);
    }
    this.opening.clear();
  }

  /** Returns ABORT, so that the message is read again, until the session can be answered. */
  onSessionMessage(
    logPosition: number,
    clusterSessionId: number,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction {
    const { cluster } = this;
    if (cluster.sessions.isAwaited(clusterSessionId)) {
      return ABORT;
    }
    cluster.sessions.senders.add(clusterSessionId);
    cluster.positionBeforeMessage = cluster.logPosition;
    cluster.logPosition = logPosition;
    cluster.setTimeFrom(buffer, offset - TIMESTAMP_LENGTH, timestamp);
    const session = cluster.sessions.get(clusterSessionId);
    cluster.begin('onSessionMessage', length);
    let result: unknown;
    try {
      result = this.service.onSessionMessage(session, timestamp, buffer, offset, length, header);
    } catch (error) {
      if (session !== undefined && cluster.role === ClusterRole.LEADER) {
        this.warnOfSilence();
      }
      throw error;
    }
    if (result !== undefined) {
      cluster.promisedCallbacks.check('onSessionMessage', result);
    }
    return CONTINUE;
  }

  /** Reports this advice only once, unlike the error itself. */
  private warnOfSilence(): void {
    if (!this.hasWarnedOfSilence) {
      this.hasWarnedOfSilence = true;
      this.errorHandler(
        new AeronEvent(
          'SERVICE_SILENT',
          'the service has thrown an error in onSessionMessage, and the client gets no answer: catch in the service what ' +
            'clients can cause, and answer them',
        ),
      );
    }
  }

  onTimerEvent(logPosition: number, correlationId: bigint, timestamp: bigint): void {
    const { cluster } = this;
    cluster.logPosition = logPosition;
    cluster.time = timestamp;
    cluster.begin('onTimerEvent');
    cluster.promisedCallbacks.check('onTimerEvent', this.service.onTimerEvent?.(correlationId, timestamp));
  }

  /** Returns ABORT, so that the event is read again, until the driver has connected the session. */
  onSessionOpen(logPosition: number, event: SessionOpenEventDecoder): ControlledFragmentAction {
    const { cluster, errorHandler } = this;
    const session = this.connectSession(event);
    if (!session.isConnectSettled(cluster.aeron, errorHandler)) {
      return ABORT;
    }
    this.opening.delete(session.id);
    cluster.logPosition = logPosition;
    cluster.time = event.timestamp();
    cluster.sessions.add(session);
    cluster.begin('onSessionOpen');
    cluster.promisedCallbacks.check('onSessionOpen', this.service.onSessionOpen?.(session, cluster.time));
    return CONTINUE;
  }

  /** Begins to connect a session whose open event is committed and will be read soon. */
  connectSession(event: SessionOpenEventDecoder): ContainerClientSession {
    const { cluster, errorHandler, opening } = this;
    let session = opening.get(event.clusterSessionId());
    if (session === undefined) {
      session = this.newSession(event);
      opening.set(session.id, session);
      if (cluster.role === ClusterRole.LEADER && cluster.context.isRespondingService) {
        session.connect(cluster.aeron, errorHandler);
      }
    }
    return session;
  }

  onSessionClose(logPosition: number, event: SessionCloseEventDecoder): void {
    const { cluster } = this;
    cluster.logPosition = logPosition;
    cluster.time = event.timestamp();
    const id = event.clusterSessionId();
    const session = cluster.sessions.remove(id);
    if (session === undefined) {
      this.errorHandler(
        new AeronError(
          'UNKNOWN_SESSION',
          `unknown session close: clusterSessionId=${id} closeReason=${event.closeReason()} ` +
            `leadershipTermId=${event.leadershipTermId()} logPosition=${logPosition}`,
        ),
      );
      return;
    }
    session.disconnect(cluster.aeron);
    cluster.begin('onSessionClose');
    const result: unknown = this.service.onSessionClose?.(session, cluster.time, event.closeReason());
    cluster.promisedCallbacks.check('onSessionClose', result);
  }

  /** A list of members is not for services. But the log may end with it, and they terminate at that position. */
  onMemberList(logPosition: number): void {
    this.cluster.logPosition = logPosition;
  }

  onServiceAction(event: ClusterActionRequestDecoder): void {
    const { cluster } = this;
    cluster.logPosition = event.logPosition();
    cluster.time = event.timestamp();
    cluster.hasNewSbeRules ||= event.flags() === NEW_SBE_RULES_MARK;
    if (event.action() === ClusterAction.SNAPSHOT) {
      const flags = event.flags();
      const isForAll = flags === ClusterActionFlags.DEFAULT || flags === ClusterActionRequestDecoder.FLAGS_NULL;
      if (isForAll || (this.isStandby && (flags & ClusterActionFlags.STANDBY_SNAPSHOT) !== 0)) {
        // Nobody waits for the snapshot of a standby, which is no member.
        this.takeSnapshot(cluster.logPosition, event.leadershipTermId(), !isForAll || cluster.memberId < 0);
      }
    }
  }

  /** @throws AgentTerminationError when `appVersionValidator` refuses the version of the log */
  onNewLeadershipTermEvent(event: NewLeadershipTermEventDecoder): void {
    const { cluster } = this;
    const { appVersion, appVersionValidator } = cluster.context;
    if (!appVersionValidator(appVersion, event.appVersion())) {
      this.errorHandler(
        new AeronError(
          'APP_VERSION',
          `incompatible version: ${SemanticVersion.format(appVersion)} log=${SemanticVersion.format(event.appVersion())}` +
            ' (appVersion, appVersionValidator)',
        ),
      );
      throw new AgentTerminationError();
    }
    cluster.reads?.onTerm(event.leadershipTermId());
    cluster.sessionHeader.leadershipTermId = event.leadershipTermId();
    cluster.logPosition = event.logPosition();
    cluster.time = event.timestamp();
    cluster.timeUnit = timeUnitOf(event.timeUnit());
    cluster.begin('onNewLeadershipTermEvent');
    const result: unknown = this.service.onNewLeadershipTermEvent?.({
      leadershipTermId: event.leadershipTermId(),
      logPosition: cluster.logPosition,
      timestamp: cluster.time,
      termBaseLogPosition: event.termBaseLogPosition(),
      leaderMemberId: event.leaderMemberId(),
      logSessionId: event.logSessionId(),
      timeUnit: cluster.timeUnit,
      appVersion: event.appVersion(),
    });
    cluster.promisedCallbacks.check('onNewLeadershipTermEvent', result);
  }

  private newSession(event: SessionOpenEventDecoder): ContainerClientSession {
    const id = event.clusterSessionId();
    if (this.cluster.sessions.get(id) !== undefined) {
      throw new AeronError(
        'CLASHING_SESSION',
        `clashing open clusterSessionId=${id} leadershipTermId=${event.leadershipTermId()}`,
      );
    }
    const responseStreamId = event.responseStreamId();
    const responseChannel = event.responseChannel();
    const encodedPrincipal = new Uint8Array(event.encodedPrincipalLength());
    event.getEncodedPrincipal(encodedPrincipal);
    return new ContainerClientSession({ id, responseStreamId, responseChannel, encodedPrincipal }, this.cluster);
  }
}
