import type { AtomicBuffer, ErrorHandler } from '../../../agrona/internal.ts';
import type { ClusterEventLog } from '../../../events/mod.ts';
import {
  ConsensusModuleState,
  LATER_ACK_ID,
  type SumsReport,
  type TimerOrigin,
  timeUnitName,
} from '../../protocol/mod.ts';
import type { ClientSessions } from '../clients/client-sessions.ts';
import type { ReadIndex } from '../clients/read-index.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { encodeClusterMembers } from '../core/cluster-members.ts';
import type { Change, ConsensusEvent } from '../core/events.ts';
import type { ServiceLog } from '../log/service-log.ts';
import type { ChangeRequests } from '../member/change-requests.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Roster } from '../member/roster.ts';
import type { SumsRelay } from '../peers/sums-relay.ts';
import type { MissingOffers } from '../replicated/missing-offers.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { ServiceListener } from '../services/consensus-module-adapter.ts';
import type { ServiceProxy } from '../services/service-proxy.ts';
import type { Services } from '../services/services.ts';
import type { SnapshotTaker } from '../snapshots/snapshot-taker.ts';

export interface ServiceHandlerParts {
  readonly view: MemberView;
  readonly context: ConsensusModuleContext;
  readonly services: Services;
  readonly serviceLog?: ServiceLog;
  readonly proxy: Pick<ServiceProxy, 'clusterMembersResponse' | 'clusterMembersExtendedResponse' | 'changeResponse'>;
  readonly changes: ChangeRequests;
  readonly roster: Roster;
  readonly replicated: ReplicatedState;
  readonly offers?: MissingOffers | undefined;
  readonly sessions: ClientSessions;
  readonly snapshots: SnapshotTaker;
  /** undefined when events are not logged. */
  readonly events: ClusterEventLog | undefined;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
  readonly reads?: ReadIndex;
  readonly sums?: SumsRelay;
  readonly report: ErrorHandler;
}

/** Handles the messages of this node's services and tools. */
export class ServiceHandler implements ServiceListener {
  readonly #p: ServiceHandlerParts;

  constructor(parts: ServiceHandlerParts) {
    this.#p = parts;
  }

  onAcceptReads(leadershipTermId: number, kind: number): void {
    this.#p.reads?.onAcceptReads(leadershipTermId, kind);
  }

  onServiceMessage(serviceId: number, buffer: AtomicBuffer, offset: number, length: number): void {
    this.#p.replicated.enqueueMessage(serviceId, buffer, offset, length);
  }

  onServiceHealth(serviceId: number, reason: string): void {
    this.#p.services.onHealth(serviceId, reason);
  }

  onServiceSums(report: SumsReport): void {
    this.#p.sums?.fromService(report);
  }

  onServiceCloseSession(clusterSessionId: number): void {
    const { sessions, view } = this.#p;
    const isActiveLeader = view.isLeader && !view.isInElection && view.state === ConsensusModuleState.ACTIVE;
    sessions.onServiceClose(clusterSessionId, view.leadershipTermId, isActiveLeader);
  }

  onScheduleTimer(correlationId: bigint, deadline: bigint, origin?: TimerOrigin): void {
    this.#p.replicated.timers.schedule(correlationId, deadline, origin);
  }

  onCancelTimer(correlationId: bigint): void {
    this.#p.replicated.timers.cancel(correlationId);
  }

  onServiceAck(ack: {
    readonly logPosition: number;
    readonly timestamp: bigint;
    readonly ackId: number;
    readonly relevantId: number;
    readonly serviceId: number;
  }): void {
    const { context, events, report, services, snapshots, step, view } = this.#p;
    const { logPosition, timestamp, ackId, relevantId, serviceId } = ack;
    events?.log('SERVICE_ACK', {
      memberId: view.memberId,
      logPosition,
      timestamp,
      timeUnit: timeUnitName(context.clock.timeUnit),
      ackId,
      relevantId,
      serviceId,
    });
    if (ackId === LATER_ACK_ID) {
      snapshots.onLaterRecording(serviceId, logPosition, relevantId);
      return;
    }
    try {
      if (!services.onAck(serviceId, { ackId, logPosition, relevantId })) {
        return;
      }
    } catch (error) {
      report(error);
      return;
    }
    this.#p.offers?.onAck(serviceId, logPosition);
    if (this.#p.serviceLog?.isAckOfReplay(logPosition) === true) {
      return;
    }
    if (view.state === ConsensusModuleState.SNAPSHOT) {
      snapshots.onServiceAck(logPosition, timestamp);
    } else if (view.state === ConsensusModuleState.TERMINATING && services.takeAcks(logPosition) !== undefined) {
      step({ type: 'servicesTerminated', logPosition });
    }
  }

  onChangeRequest(correlationId: bigint, change: Change): void {
    this.#p.proxy.changeResponse(correlationId, this.#p.changes.ask(correlationId, change));
  }

  onClusterMembersQuery(correlationId: bigint, isExtended: boolean): void {
    const { context, proxy, view } = this.#p;
    const { leaderMemberId, memberId } = view;
    const { platform } = context;
    const members = this.#p.roster.voters;
    if (!isExtended) {
      proxy.clusterMembersResponse(correlationId, leaderMemberId, encodeClusterMembers(members));
      return;
    }
    const epochNs = platform.clock.epochTimeNs();
    proxy.clusterMembersExtendedResponse(
      correlationId,
      epochNs,
      leaderMemberId,
      memberId,
      members.map((member) => {
        const { id, endpoints } = member;
        const { ageNs, logPosition, logTermId } = view.reportOf(member);
        return {
          id,
          leadershipTermId: logTermId,
          logPosition,
          timeOfLastAppendNs: ageNs === undefined ? -1n : epochNs - BigInt(ageNs),
          ingressEndpoint: endpoints.ingress,
          consensusEndpoint: endpoints.consensus,
          logEndpoint: endpoints.log,
          catchupEndpoint: endpoints.catchup,
          archiveEndpoint: endpoints.archive,
        };
      }),
    );
  }
}
