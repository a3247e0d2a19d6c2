import { type AtomicBuffer, type ErrorHandler, NULL_VALUE } from '../../../agrona/internal.ts';
import { FragmentAssembler, type Header, type Subscription } from '../../../client/internal.ts';
import { UnknownTemplates } from '../../../protocol/internal.ts';
import { type SbeBuffer, sbeBuffer } from '../../../sbe/mod.ts';
import {
  AppendPositionDecoder,
  BackupQueryDecoder,
  BackupResponseDecoder,
  BooleanType,
  CanvassPositionDecoder,
  CatchupPositionDecoder,
  ChallengeDecoder,
  ChallengeResponseDecoder,
  ChangeRequestDecoder,
  ChangeResponseDecoder,
  CommitPositionDecoder,
  ExtensionFailuresDecoder,
  HeartbeatRequestDecoder,
  HeartbeatResponseDecoder,
  HelloDecoder,
  HelloKind,
  LeaderCheckDecoder,
  LogPurgedDecoder,
  MemberBacklogDecoder,
  MemberClockDecoder,
  MemberHealthDecoder,
  MemberSumsDecoder,
  MessageHeaderDecoder,
  NewLeadershipTermDecoder,
  RequestVoteDecoder,
  SessionEventDecoder,
  StampCarrierDecoder,
  StandbySnapshotDecoder,
  StopCatchupDecoder,
  StopNoticeDecoder,
  TakeOverDecoder,
  TerminationAckDecoder,
  TerminationPositionDecoder,
  VoteDecoder,
} from '../../codecs/mod.ts';
import type { Snapshot } from '../../files/mod.ts';
import { ClusterError, decodeSumsReport, readTrailer, type SumsReport } from '../../protocol/mod.ts';
import type { BacklogReport } from '../core/backlogs.ts';
import { parseClusterMembers, parseMemberEndpoints } from '../core/cluster-members.ts';
import type { Change } from '../core/events.ts';
import type { HealthReport } from '../core/health-reports.ts';
import type { ConsensusMessage, Hello } from '../core/messages.ts';
import type { LeaderCheck } from '../core/read-quorum.ts';
import { decodeFailureReport } from '../extension/failure-codec.ts';
import type { FailureReport } from '../extension/failure-comparison.ts';
import { readChange } from '../member/change-messages.ts';
import type { Control } from '../member/control-requests.ts';
import { decodeStopNotice, type StopNotice } from '../member/stop-notice.ts';
import { readBytes, readLooseInteger, readSnapshot } from '../member/wire.ts';
import type { LeaderContext } from './consensus-events.ts';
import { decodeBacklogReport, decodeHealthReport } from './health-codec.ts';

/** Enough for the positions that all other members send during a long duty cycle, so that none of them is read late. */
const FRAGMENT_LIMIT = 256;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const SCHEMA_ID = CanvassPositionDecoder.SCHEMA_ID;
/** A flag of `AppendPosition`. */
const CATCHUP_FLAG = 1;
const LACKS_ROOM_FLAG = 2;
const CHANGES_FLAG = 4;
const REPLAYING_FLAG = 8;
/** The first schema version with a log position in backup queries. */
const BACKUP_LOG_POSITION_SINCE = 16;

/** A request of a backup or a standby, which is answered on a channel of its own. */
export interface BackupRequest {
  readonly correlationId: bigint;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  readonly encodedCredentials: Uint8Array;
  readonly header: Header;
}

/** A snapshot in the archive of a standby. */
export interface StandbySnapshot extends Snapshot {
  readonly archiveEndpoint: string;
}

/** Receives the messages of members, backups and standbys. */
export interface ConsensusListener {
  /**
   * @param extra a field that only the event log needs: the protocol version of a canvass position or of a request for
   *   a vote, or the flags of an append position; 0 for other messages
   * @param leader only given for a new leadership term
   */
  onConsensusMessage(message: ConsensusMessage, extra: number, header: Header, leader?: LeaderContext): void;
  /** @param logPosition the highest position of the snapshots; undefined for the latest snapshots */
  onBackupQuery(request: BackupRequest, version: number, logPosition: number | undefined): void;
  onHeartbeatRequest(request: BackupRequest): void;
  onChangeRequest(request: BackupRequest, change: Change | Control): void;
  onStandbySnapshot(request: BackupRequest, version: number, snapshots: readonly StandbySnapshot[]): void;
  /** Called when a backup has answered a challenge. Clients answer theirs on the ingress. */
  onConsensusChallengeResponse(correlationId: bigint, encodedCredentials: Uint8Array, header: Header): void;
  /** Called with the clock of a member, in milliseconds since 1970. */
  onMemberClock(memberId: number, epochMs: number, header: Header, trustedMs?: number): void;
  onHealthReport?(report: HealthReport | BacklogReport, header: Header): void;
  onExtensionFailures?(report: FailureReport, header: Header): void;
  onMemberSums?(report: SumsReport, header: Header): void;
  onStopNotice?(notice: StopNotice, header: Header): void;
  onLeaderCheck?(check: LeaderCheck, header: Header): void;
  /** Called with the trailer of a message, before the message itself. */
  onStamp?(text: string, header: Header): void;
  /** Called when a message is truncated, or does not belong to this protocol. */
  onMalformedConsensusMessage(reason: unknown, header: Header): void;
}

/**
 * Reads the consensus channel. Messages that cannot be decoded are reported to the listener, and dropped.
 * Upstream: `io.aeron.cluster.ConsensusAdapter`.
 */
export class ConsensusAdapter {
  readonly #subscription: Subscription;
  readonly #listener: ConsensusListener;
  readonly #unknown: UnknownTemplates;
  readonly #header = new MessageHeaderDecoder();
  readonly #appendPosition = new AppendPositionDecoder();
  readonly #commitPosition = new CommitPositionDecoder();
  readonly #leaderCheck = new LeaderCheckDecoder();
  readonly #assembler: FragmentAssembler;

  constructor(subscription: Subscription, listener: ConsensusListener, report: ErrorHandler) {
    this.#unknown = new UnknownTemplates('CLUSTER_EVENT', 'consensusChannel', report);
    this.#subscription = subscription;
    this.#listener = listener;
    this.#assembler = new FragmentAssembler((buffer, offset, length, header) =>
      this.#onMessage(buffer, offset, length, header),
    );
  }

  poll(): number {
    return this.#subscription.poll(this.#assembler.onFragment, FRAGMENT_LIMIT);
  }

  /** Drops the incomplete message of an image that is no longer available. */
  freeSessionBuffer(sessionId: number): void {
    this.#assembler.freeSessionBuffer(sessionId);
  }

  close(): void {
    this.#subscription.close();
  }

  /**
   * Decodes a message completely before it calls the listener, so that an error of the listener does not make the
   * message count as malformed.
   */
  #onMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    const messageHeader = this.#header.wrap(buffer, offset);
    if (length < HEADER_LENGTH || messageHeader.schemaId() !== SCHEMA_ID) {
      const what = length < HEADER_LENGTH ? `${length} bytes` : `schemaId=${messageHeader.schemaId()}`;
      this.#listener.onMalformedConsensusMessage(`expected schemaId=${SCHEMA_ID}, actual: ${what}`, header);
      return;
    }
    let tell: (() => void) | undefined;
    try {
      // The message may come from any sender, and its lengths cannot be trusted. With this buffer, reading beyond the
      // end of the message throws.
      tell = isWholePosition(messageHeader.templateId(), length)
        ? this.#decode(buffer, offset + HEADER_LENGTH, header)
        : this.#decode(sbeBuffer(buffer.u8.subarray(offset, offset + length)), HEADER_LENGTH, header);
    } catch (error) {
      this.#listener.onMalformedConsensusMessage(error, header);
      return;
    }
    const stamp = readTrailer(buffer, offset, length);
    if (stamp !== undefined) {
      this.#listener.onStamp?.(stamp, header);
    }
    tell?.();
  }

  #decode(buffer: SbeBuffer, offset: number, header: Header): (() => void) | undefined {
    const blockLength = this.#header.blockLength();
    const version = this.#header.version();
    const listener = this.#listener;
    const messageOf =
      (message: ConsensusMessage, extra = 0) =>
      () =>
        listener.onConsensusMessage(message, extra, header);
    switch (this.#header.templateId()) {
      case AppendPositionDecoder.TEMPLATE_ID: {
        const message = this.#appendPosition.wrap(buffer, offset, blockLength, version);
        const givenFlags = message.flags();
        const flags = givenFlags === AppendPositionDecoder.FLAGS_NULL ? 0 : givenFlags;
        return messageOf(
          {
            type: 'appendPosition',
            leadershipTermId: message.leadershipTermId(),
            logPosition: message.logPosition(),
            followerMemberId: message.followerMemberId(),
            isCatchup: (flags & CATCHUP_FLAG) !== 0,
            ...((flags & REPLAYING_FLAG) !== 0 && { isReplaying: true }),
            ...((flags & LACKS_ROOM_FLAG) !== 0 && { lacksRoom: true }),
            ...((flags & CHANGES_FLAG) === 0 && { isStatic: true }),
          },
          flags & ~(CHANGES_FLAG | REPLAYING_FLAG),
        );
      }
      case CommitPositionDecoder.TEMPLATE_ID: {
        const message = this.#commitPosition.wrap(buffer, offset, blockLength, version);
        return messageOf({
          type: 'commitPosition',
          leadershipTermId: message.leadershipTermId(),
          logPosition: message.logPosition(),
          leaderMemberId: message.leaderMemberId(),
        });
      }
      case LeaderCheckDecoder.TEMPLATE_ID: {
        const message = this.#leaderCheck.wrap(buffer, offset, blockLength, version);
        const check = {
          leadershipTermId: message.leadershipTermId(),
          round: message.round(),
          memberId: message.memberId(),
        };
        return () => listener.onLeaderCheck?.(check, header);
      }
      case CanvassPositionDecoder.TEMPLATE_ID: {
        const message = new CanvassPositionDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf(
          {
            type: 'canvassPosition',
            logLeadershipTermId: message.logLeadershipTermId(),
            logPosition: message.logPosition(),
            leadershipTermId: message.leadershipTermId(),
            followerMemberId: message.followerMemberId(),
          },
          message.protocolVersion(),
        );
      }
      case RequestVoteDecoder.TEMPLATE_ID: {
        const message = new RequestVoteDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf(
          {
            type: 'requestVote',
            logLeadershipTermId: message.logLeadershipTermId(),
            logPosition: message.logPosition(),
            candidateTermId: message.candidateTermId(),
            candidateMemberId: message.candidateMemberId(),
          },
          message.protocolVersion(),
        );
      }
      case VoteDecoder.TEMPLATE_ID: {
        const message = new VoteDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf({
          type: 'vote',
          candidateTermId: message.candidateTermId(),
          logLeadershipTermId: message.logLeadershipTermId(),
          logPosition: message.logPosition(),
          candidateMemberId: message.candidateMemberId(),
          followerMemberId: message.followerMemberId(),
          vote: message.vote() === BooleanType.TRUE,
        });
      }
      case NewLeadershipTermDecoder.TEMPLATE_ID:
        return this.#decodeNewLeadershipTerm(
          new NewLeadershipTermDecoder().wrap(buffer, offset, blockLength, version),
          header,
        );
      case LogPurgedDecoder.TEMPLATE_ID: {
        const message = new LogPurgedDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf({
          type: 'logPurged',
          leadershipTermId: message.leadershipTermId(),
          logPosition: message.logPosition(),
          logStartPosition: message.logStartPosition(),
          followerLogPosition: message.followerLogPosition(),
          leaderMemberId: message.leaderMemberId(),
        });
      }
      case CatchupPositionDecoder.TEMPLATE_ID: {
        const message = new CatchupPositionDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf({
          type: 'catchupPosition',
          leadershipTermId: message.leadershipTermId(),
          logPosition: message.logPosition(),
          followerMemberId: message.followerMemberId(),
          catchupEndpoint: message.catchupEndpoint(),
        });
      }
      case StopCatchupDecoder.TEMPLATE_ID: {
        const message = new StopCatchupDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf({
          type: 'stopCatchup',
          leadershipTermId: message.leadershipTermId(),
          followerMemberId: message.followerMemberId(),
        });
      }
      case HelloDecoder.TEMPLATE_ID:
        return messageOf(readHello(new HelloDecoder().wrap(buffer, offset, blockLength, version)));
      case TakeOverDecoder.TEMPLATE_ID: {
        const message = new TakeOverDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf({
          type: 'takeOver',
          leadershipTermId: message.leadershipTermId(),
          logPosition: message.logPosition(),
          leaderMemberId: message.leaderMemberId(),
          successorMemberId: message.successorMemberId(),
        });
      }
      case TerminationPositionDecoder.TEMPLATE_ID: {
        const message = new TerminationPositionDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf({
          type: 'terminationPosition',
          leadershipTermId: message.leadershipTermId(),
          logPosition: message.logPosition(),
        });
      }
      case TerminationAckDecoder.TEMPLATE_ID: {
        const message = new TerminationAckDecoder().wrap(buffer, offset, blockLength, version);
        return messageOf({
          type: 'terminationAck',
          leadershipTermId: message.leadershipTermId(),
          logPosition: message.logPosition(),
          memberId: message.memberId(),
        });
      }
      case MemberHealthDecoder.TEMPLATE_ID: {
        const report = decodeHealthReport(
          new MemberHealthDecoder().wrap(buffer, offset, blockLength, version),
          blockLength,
        );
        return () => listener.onHealthReport?.(report, header);
      }
      case MemberBacklogDecoder.TEMPLATE_ID: {
        const report = decodeBacklogReport(new MemberBacklogDecoder().wrap(buffer, offset, blockLength, version));
        return () => listener.onHealthReport?.(report, header);
      }
      case MemberSumsDecoder.TEMPLATE_ID: {
        const report = decodeSumsReport(new MemberSumsDecoder().wrap(buffer, offset, blockLength, version));
        return () => listener.onMemberSums?.(report, header);
      }
      case StopNoticeDecoder.TEMPLATE_ID: {
        const message = new StopNoticeDecoder().wrap(buffer, offset, blockLength, version);
        const notice = decodeStopNotice(message, blockLength);
        return () => listener.onStopNotice?.(notice, header);
      }
      case ExtensionFailuresDecoder.TEMPLATE_ID: {
        const report = decodeFailureReport(new ExtensionFailuresDecoder().wrap(buffer, offset, blockLength, version));
        return () => listener.onExtensionFailures?.(report, header);
      }
      case MemberClockDecoder.TEMPLATE_ID: {
        const message = new MemberClockDecoder().wrap(buffer, offset, blockLength, version);
        const memberId = message.memberId();
        const epochMs = message.epochMs();
        const trustedMs = blockLength < MemberClockDecoder.BLOCK_LENGTH ? 0 : message.trustedMs();
        return () => listener.onMemberClock(memberId, epochMs, header, trustedMs || undefined);
      }
      default:
        return this.#decodeBackupRequest(buffer, offset, header);
    }
  }

  #decodeNewLeadershipTerm(message: NewLeadershipTermDecoder, header: Header): () => void {
    const commitPosition = message.commitPosition();
    const leader = { timestamp: message.timestamp(), appVersion: message.appVersion() };
    const decoded: ConsensusMessage = {
      type: 'newLeadershipTerm',
      logLeadershipTermId: message.logLeadershipTermId(),
      nextLeadershipTermId: message.nextLeadershipTermId(),
      nextTermBaseLogPosition: message.nextTermBaseLogPosition(),
      nextLogPosition: message.nextLogPosition(),
      leadershipTermId: message.leadershipTermId(),
      termBaseLogPosition: message.termBaseLogPosition(),
      logPosition: message.logPosition(),
      commitPosition: commitPosition === NewLeadershipTermDecoder.COMMIT_POSITION_NULL ? NULL_VALUE : commitPosition,
      leaderRecordingId: message.leaderRecordingId(),
      leaderMemberId: message.leaderMemberId(),
      logSessionId: message.logSessionId(),
      isStartup: message.isStartup() === BooleanType.TRUE,
    };
    return () => this.#listener.onConsensusMessage(decoded, 0, header, leader);
  }

  #decodeBackupRequest(buffer: SbeBuffer, offset: number, header: Header): (() => void) | undefined {
    const blockLength = this.#header.blockLength();
    const version = this.#header.version();
    const listener = this.#listener;
    switch (this.#header.templateId()) {
      case BackupQueryDecoder.TEMPLATE_ID: {
        const query = new BackupQueryDecoder().wrap(buffer, offset, blockLength, version);
        const protocolVersion = query.version();
        const request = readBackupRequest(query, header);
        const upTo = backupLogPosition(buffer, offset, version);
        return () => listener.onBackupQuery(request, protocolVersion, upTo);
      }
      case HeartbeatRequestDecoder.TEMPLATE_ID: {
        const request = readBackupRequest(
          new HeartbeatRequestDecoder().wrap(buffer, offset, blockLength, version),
          header,
        );
        return () => listener.onHeartbeatRequest(request);
      }
      case ChangeRequestDecoder.TEMPLATE_ID: {
        const decoder = new ChangeRequestDecoder().wrap(buffer, offset, blockLength, version);
        const request = readBackupRequest(decoder, header);
        const change = readChange(decoder);
        return () => listener.onChangeRequest(request, change);
      }
      case StandbySnapshotDecoder.TEMPLATE_ID: {
        const notification = new StandbySnapshotDecoder().wrap(buffer, offset, blockLength, version);
        const protocolVersion = notification.version();
        const snapshots: StandbySnapshot[] = [];
        for (const group = notification.snapshots(); group.hasNext();) {
          const entry = group.next();
          snapshots.push({ ...readSnapshot(entry), archiveEndpoint: entry.archiveEndpoint() });
        }
        const request = readBackupRequest(notification, header);
        return () => listener.onStandbySnapshot(request, protocolVersion, snapshots);
      }
      case ChallengeResponseDecoder.TEMPLATE_ID: {
        const response = new ChallengeResponseDecoder().wrap(buffer, offset, blockLength, version);
        const correlationId = response.correlationId();
        const credentials = readBytes(response.encodedCredentialsLength(), (target) =>
          response.getEncodedCredentials(target),
        );
        return () => listener.onConsensusChallengeResponse(correlationId, credentials, header);
      }
      // The first has only a trailer. The others are late responses to a member that has copied data before its start.
      case StampCarrierDecoder.TEMPLATE_ID:
      case BackupResponseDecoder.TEMPLATE_ID:
      case ChallengeDecoder.TEMPLATE_ID:
      case ChangeResponseDecoder.TEMPLATE_ID:
      case HeartbeatResponseDecoder.TEMPLATE_ID:
      case SessionEventDecoder.TEMPLATE_ID:
        return undefined;
      default:
        return () => this.#unknown.onMessage(this.#header.templateId(), header.image?.sourceIdentity);
    }
  }
}

/**
 * Whether the message has its full length. Append and commit positions are so frequent that they are then read in
 * place.
 */
function isWholePosition(templateId: number, length: number): boolean {
  const bodyLength = length - HEADER_LENGTH;
  return (
    (templateId === AppendPositionDecoder.TEMPLATE_ID && bodyLength >= AppendPositionDecoder.BLOCK_LENGTH) ||
    (templateId === LeaderCheckDecoder.TEMPLATE_ID && bodyLength >= LeaderCheckDecoder.BLOCK_LENGTH) ||
    (templateId === CommitPositionDecoder.TEMPLATE_ID && bodyLength >= CommitPositionDecoder.BLOCK_LENGTH)
  );
}

/** The log position of a backup query; undefined when it has none. It may be the highest 64-bit number. */
function backupLogPosition(buffer: SbeBuffer, offset: number, version: number): number | undefined {
  const logPosition = version < BACKUP_LOG_POSITION_SINCE ? NULL_VALUE : readLooseInteger(buffer, offset + 16);
  return logPosition < 0 ? undefined : logPosition;
}

/** No member can send longer texts in a `Hello`. The time for parsing a list grows with the square of its length. */
const MAX_HELLO_TEXT_LENGTH = 65 * 1024;

/** @throws ClusterError MALFORMED_MESSAGE, INVALID_CLUSTER_MEMBERS, so that the core gets only texts that it can parse */
function readHello(message: HelloDecoder): Hello {
  const endpoints = message.endpoints();
  const members = message.members();
  if (message.memberId() < 0 || endpoints.length + members.length > MAX_HELLO_TEXT_LENGTH) {
    throw new ClusterError('MALFORMED_MESSAGE', 'a Hello has a negative member id, or texts that are too long');
  }
  parseMemberEndpoints(endpoints);
  if (members !== '') {
    parseClusterMembers(members);
  }
  return {
    type: 'hello',
    kind: (['INVITATION', 'JOINING'] as const).find((name) => HelloKind[name] === message.kind()) ?? 'NEWS',
    memberId: message.memberId(),
    endpoints,
    receiverMemberId: message.receiverMemberId(),
    leadershipTermId: message.leadershipTermId(),
    logPosition: message.logPosition(),
    origin: message.origin(),
    members,
    isCommitted: message.isCommitted() === BooleanType.TRUE,
  };
}

function readBackupRequest(
  decoder: BackupQueryDecoder | HeartbeatRequestDecoder | StandbySnapshotDecoder | ChangeRequestDecoder,
  header: Header,
): BackupRequest {
  const responseChannel = decoder.responseChannel();
  return {
    correlationId: decoder.correlationId(),
    responseStreamId: decoder.responseStreamId(),
    responseChannel,
    encodedCredentials: readBytes(decoder.encodedCredentialsLength(), (target) =>
      decoder.getEncodedCredentials(target),
    ),
    header,
  };
}
