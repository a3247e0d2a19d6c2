import type { AtomicBuffer, ErrorHandler } from '../../../agrona/internal.ts';
import {
  ControlledFragmentAction,
  ControlledFragmentAssembler,
  type Header,
  type Subscription,
} from '../../../client/internal.ts';
import { UnknownTemplates } from '../../../protocol/internal.ts';
import {
  AcceptReadsDecoder,
  BooleanType,
  CancelTimerDecoder,
  ChangeRequestDecoder,
  CloseSessionDecoder,
  ClusterMembersQueryDecoder,
  MemberSumsDecoder,
  MessageHeaderDecoder,
  ScheduleTimerDecoder,
  ServiceAckDecoder,
  ServiceHealthDecoder,
  SessionMessageHeaderDecoder,
} from '../../codecs/mod.ts';
import {
  ClusterError,
  decodeSumsReport,
  getTimerOrigin,
  SESSION_HEADER_LENGTH,
  type SumsReport,
  type TimerOrigin,
} from '../../protocol/mod.ts';
import type { Change } from '../core/events.ts';

const { BREAK, CONTINUE } = ControlledFragmentAction;
const FRAGMENT_LIMIT = 25;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
/** The lengths of the known messages, without their header and their variable data. */
const BODY_LENGTHS = new Map<number, number>(
  [
    SessionMessageHeaderDecoder,
    CloseSessionDecoder,
    ScheduleTimerDecoder,
    CancelTimerDecoder,
    ServiceAckDecoder,
    ClusterMembersQueryDecoder,
    AcceptReadsDecoder,
    ServiceHealthDecoder,
    ChangeRequestDecoder,
    MemberSumsDecoder,
  ].map(({ TEMPLATE_ID, BLOCK_LENGTH }) => [TEMPLATE_ID, BLOCK_LENGTH]),
);

/** Receives the messages of services and tools for the consensus module. */
export interface ServiceListener {
  /** Called when a service offers a message to its own cluster. */
  onServiceMessage(serviceId: number, buffer: AtomicBuffer, offset: number, length: number): void;
  onAcceptReads?(leadershipTermId: number, kind: number): void;
  onServiceHealth?(serviceId: number, reason: string): void;
  onServiceSums?(report: SumsReport): void;
  onServiceCloseSession(clusterSessionId: number): void;
  onScheduleTimer(correlationId: bigint, deadline: bigint, origin: TimerOrigin | undefined): void;
  onCancelTimer(correlationId: bigint): void;
  onServiceAck(ack: {
    readonly logPosition: number;
    readonly timestamp: bigint;
    readonly ackId: number;
    readonly relevantId: number;
    readonly serviceId: number;
  }): void;
  onClusterMembersQuery(correlationId: bigint, isExtended: boolean): void;
  onChangeRequest(correlationId: bigint, change: Change): void;
}

/** Reads the messages of services and tools. Upstream: `io.aeron.cluster.ConsensusModuleAdapter`. */
export class ConsensusModuleAdapter {
  readonly #subscription: Subscription;
  readonly #listener: ServiceListener;
  readonly #unknown: UnknownTemplates;
  readonly #header = new MessageHeaderDecoder();
  readonly #assembler: ControlledFragmentAssembler;

  constructor(subscription: Subscription, listener: ServiceListener, report: ErrorHandler) {
    this.#unknown = new UnknownTemplates('CLUSTER_EVENT', 'controlChannel', report);
    this.#subscription = subscription;
    this.#listener = listener;
    this.#assembler = new ControlledFragmentAssembler((buffer, offset, length, frame) =>
      this.#onMessage(buffer, offset, length, frame),
    );
  }

  /** Returns the number of fragments that were read. A poll ends after an ack. */
  poll(): number {
    return this.#subscription.controlledPoll(this.#assembler.onFragment, FRAGMENT_LIMIT);
  }

  close(): void {
    this.#subscription.close();
  }

  #onMessage(buffer: AtomicBuffer, offset: number, length: number, frame: Header): ControlledFragmentAction {
    const header = this.#header.wrap(buffer, offset);
    if (header.schemaId() !== SessionMessageHeaderDecoder.SCHEMA_ID) {
      throw new ClusterError(
        'UNKNOWN_SCHEMA',
        `expected schemaId=${SessionMessageHeaderDecoder.SCHEMA_ID}, actual=${header.schemaId()}, on the controlChannel`,
      );
    }
    if (length < HEADER_LENGTH + (BODY_LENGTHS.get(header.templateId()) ?? 0)) {
      throw new ClusterError(
        'MALFORMED_MESSAGE',
        `a message on the controlChannel is damaged: it has ${length} bytes and templateId=${header.templateId()}`,
      );
    }
    const bodyOffset = offset + HEADER_LENGTH;
    const blockLength = header.blockLength();
    const version = header.version();
    switch (header.templateId()) {
      case SessionMessageHeaderDecoder.TEMPLATE_ID:
        // A service has no session: the message contains its own id in place of the session id.
        this.#listener.onServiceMessage(
          buffer.getInt32(bodyOffset + 8),
          buffer,
          offset + SESSION_HEADER_LENGTH,
          length - SESSION_HEADER_LENGTH,
        );
        return CONTINUE;
      case CloseSessionDecoder.TEMPLATE_ID:
        this.#listener.onServiceCloseSession(
          new CloseSessionDecoder().wrap(buffer, bodyOffset, blockLength, version).clusterSessionId(),
        );
        return CONTINUE;
      case ScheduleTimerDecoder.TEMPLATE_ID: {
        const timer = new ScheduleTimerDecoder().wrap(buffer, bodyOffset, blockLength, version);
        const origin = getTimerOrigin(buffer, bodyOffset + blockLength, length - HEADER_LENGTH - blockLength);
        this.#listener.onScheduleTimer(timer.correlationId(), timer.deadline(), origin);
        return CONTINUE;
      }
      case CancelTimerDecoder.TEMPLATE_ID:
        this.#listener.onCancelTimer(
          new CancelTimerDecoder().wrap(buffer, bodyOffset, blockLength, version).correlationId(),
        );
        return CONTINUE;
      case ServiceAckDecoder.TEMPLATE_ID: {
        const ack = new ServiceAckDecoder().wrap(buffer, bodyOffset, blockLength, version);
        this.#listener.onServiceAck({
          logPosition: ack.logPosition(),
          timestamp: ack.timestamp(),
          ackId: ack.ackId(),
          relevantId: ack.relevantId(),
          serviceId: ack.serviceId(),
        });
        return BREAK;
      }
      case ClusterMembersQueryDecoder.TEMPLATE_ID: {
        const query = new ClusterMembersQueryDecoder().wrap(buffer, bodyOffset, blockLength, version);
        this.#listener.onClusterMembersQuery(query.correlationId(), query.extended() === BooleanType.TRUE);
        return CONTINUE;
      }
      case ChangeRequestDecoder.TEMPLATE_ID: {
        const request = new ChangeRequestDecoder().wrap(buffer, bodyOffset, blockLength, version);
        // Tools on this machine only ask for a successor.
        this.#listener.onChangeRequest(request.correlationId(), { type: 'handOver', memberId: request.memberId() });
        return CONTINUE;
      }
      case AcceptReadsDecoder.TEMPLATE_ID: {
        const accept = new AcceptReadsDecoder().wrap(buffer, bodyOffset, blockLength, version);
        this.#listener.onAcceptReads?.(accept.leadershipTermId(), accept.kind());
        return CONTINUE;
      }
      case ServiceHealthDecoder.TEMPLATE_ID: {
        const health = new ServiceHealthDecoder().wrap(buffer, bodyOffset, blockLength, version);
        this.#listener.onServiceHealth?.(health.serviceId(), health.reason());
        return CONTINUE;
      }
      case MemberSumsDecoder.TEMPLATE_ID:
        this.#listener.onServiceSums?.(
          decodeSumsReport(new MemberSumsDecoder().wrap(buffer, bodyOffset, blockLength, version)),
        );
        return CONTINUE;
      default:
        this.#unknown.onMessage(header.templateId(), frame.image?.sourceIdentity);
        return CONTINUE;
    }
  }
}
