import { AeronError, type AtomicBuffer, type ErrorHandler } from '../../../agrona/internal.ts';
import { FragmentAssembler, type Header, type Subscription } from '../../../client/internal.ts';
import { UnknownTemplates } from '../../../protocol/internal.ts';
import { sbeBuffer } from '../../../sbe/mod.ts';
import {
  BooleanType,
  ChangeResponseDecoder,
  ClusterMembersExtendedResponseDecoder,
  ClusterMembersResponseDecoder,
  JoinLogDecoder,
  MemberSumsDecoder,
  MessageHeaderDecoder,
  ReadHeaderDecoder,
  ReadsConfirmedDecoder,
  RequestServiceAckDecoder,
  ServiceTerminationPositionDecoder,
} from '../../codecs/mod.ts';
import { ClusterRole, decodeSumsReport, type SumsReport } from '../../protocol/mod.ts';

const FRAGMENT_LIMIT = 1;
const ALL_FRAGMENTS = 2 ** 30;

/** The part of the log that the service reads next. Upstream: `ActiveLogEvent`. */
export interface ActiveLog {
  /** The position at which this part begins. */
  readonly logPosition: number;
  /** The position at which it ends; about 2^63 for the live log. */
  readonly maxLogPosition: number;
  readonly memberId: number;
  readonly sessionId: number;
  readonly streamId: number;
  /** Whether the member is starting. Its consensus module then closes the sessions that are left from before. */
  readonly isStartup: boolean;
  readonly role: ClusterRole;
  readonly isStandby: boolean;
  readonly channel: string;
}

export interface ConsensusModuleListener {
  readonly reads?: { add(header: ReadHeaderDecoder, message: Uint8Array): void; onConfirmed(round: number): void };
  readonly comparison?: { hear(report: SumsReport): void } | undefined;
  onJoinLog(log: ActiveLog): void;
  onServiceTerminationPosition(logPosition: number, isAckRequired: boolean): void;
  onRequestServiceAck(logPosition: number): void;
}

/** Receives the requests of the consensus module. Upstream: `io.aeron.cluster.service.ServiceAdapter`. */
export class ServiceAdapter {
  private readonly subscription: Subscription;
  private readonly listener: ConsensusModuleListener;
  private readonly unknown: UnknownTemplates;
  private readonly messageHeader = new MessageHeaderDecoder();
  private readonly joinLogDecoder = new JoinLogDecoder();
  private readonly requestServiceAckDecoder = new RequestServiceAckDecoder();
  private readonly terminationPositionDecoder = new ServiceTerminationPositionDecoder();
  private readonly readHeaderDecoder = new ReadHeaderDecoder();
  private readonly readsConfirmedDecoder = new ReadsConfirmedDecoder();
  private readonly assembler = new FragmentAssembler((buffer, offset, length, frame) =>
    this.onMessage(buffer, offset, length, frame),
  );

  constructor(subscription: Subscription, listener: ConsensusModuleListener, report: ErrorHandler) {
    this.unknown = new UnknownTemplates('CLUSTER_EVENT', 'controlChannel', report);
    this.subscription = subscription;
    this.listener = listener;
  }

  poll(): number {
    return this.subscription.poll(this.assembler.onFragment, FRAGMENT_LIMIT);
  }

  /** Receives everything that was sent before this call. That can span two term buffers, and a poll reads only one. */
  drain(): number {
    const { assembler, subscription } = this;
    return (
      subscription.poll(assembler.onFragment, ALL_FRAGMENTS) + subscription.poll(assembler.onFragment, ALL_FRAGMENTS)
    );
  }

  close(): void {
    this.subscription.close();
  }

  private onMessage(buffer: AtomicBuffer, offset: number, length: number, frame: Header): void {
    // The buffer ends where the message ends, so that reading beyond it throws.
    const message = sbeBuffer(buffer.u8.subarray(offset, offset + length));
    const header = this.messageHeader.wrap(message, 0);
    checkSchema(header.schemaId());
    const bodyOffset = MessageHeaderDecoder.ENCODED_LENGTH;
    const blockLength = header.blockLength();
    const version = header.version();
    switch (header.templateId()) {
      case ReadHeaderDecoder.TEMPLATE_ID: {
        const read = this.readHeaderDecoder.wrap(message, bodyOffset, blockLength, version);
        this.listener.reads?.add(read, message.u8.subarray(read.limit));
        break;
      }
      case ReadsConfirmedDecoder.TEMPLATE_ID:
        this.listener.reads?.onConfirmed(
          this.readsConfirmedDecoder.wrap(message, bodyOffset, blockLength, version).round(),
        );
        break;
      case MemberSumsDecoder.TEMPLATE_ID:
        this.listener.comparison?.hear(
          decodeSumsReport(new MemberSumsDecoder().wrap(message, bodyOffset, blockLength, version)),
        );
        break;
      case JoinLogDecoder.TEMPLATE_ID:
        this.listener.onJoinLog(toActiveLog(this.joinLogDecoder.wrap(message, bodyOffset, blockLength, version)));
        break;
      case ServiceTerminationPositionDecoder.TEMPLATE_ID: {
        const decoder = this.terminationPositionDecoder.wrap(message, bodyOffset, blockLength, version);
        // Consensus modules that do not have this field wait for an acknowledgement.
        const isAckRequired = decoder.ackRequired() !== BooleanType.FALSE;
        this.listener.onServiceTerminationPosition(decoder.logPosition(), isAckRequired);
        break;
      }
      case RequestServiceAckDecoder.TEMPLATE_ID: {
        const decoder = this.requestServiceAckDecoder.wrap(message, bodyOffset, blockLength, version);
        this.listener.onRequestServiceAck(decoder.logPosition());
        break;
      }
      // Tools get their responses on the stream of the services.
      case ClusterMembersResponseDecoder.TEMPLATE_ID:
      case ClusterMembersExtendedResponseDecoder.TEMPLATE_ID:
      case ChangeResponseDecoder.TEMPLATE_ID:
        break;
      default:
        this.unknown.onMessage(header.templateId(), frame.image?.sourceIdentity);
    }
  }
}

/** @throws AeronError UNKNOWN_SCHEMA */
export function checkSchema(schemaId: number): void {
  if (schemaId !== JoinLogDecoder.SCHEMA_ID) {
    throw new AeronError('UNKNOWN_SCHEMA', `expected schemaId=${JoinLogDecoder.SCHEMA_ID}, actual=${schemaId}`);
  }
}

function toActiveLog(decoder: JoinLogDecoder): ActiveLog {
  return {
    logPosition: decoder.logPosition(),
    maxLogPosition: Number(decoder.maxLogPosition()),
    memberId: decoder.memberId(),
    sessionId: decoder.logSessionId(),
    streamId: decoder.logStreamId(),
    isStartup: decoder.isStartup() === BooleanType.TRUE,
    role: toRole(decoder.role()),
    isStandby: decoder.isStandby() === BooleanType.TRUE,
    channel: decoder.logChannel(),
  };
}

function toRole(code: number): ClusterRole {
  switch (code) {
    case ClusterRole.FOLLOWER:
    case ClusterRole.CANDIDATE:
    case ClusterRole.LEADER:
      return code;
    default:
      throw new AeronError(
        'MALFORMED_MESSAGE',
        `unknown role ${code} of the member: expected 0 (follower), 1 (candidate) or 2 (leader)`,
      );
  }
}
