import { AtomicBuffer } from '../../../agrona/internal.ts';
import { BufferClaim, type ExclusivePublication, SendAttempts } from '../../../client/internal.ts';
import type { StandInNotes } from '../../../platform/mod.ts';
import {
  AppendPositionEncoder,
  BackupResponseEncoder,
  BooleanType,
  CanvassPositionEncoder,
  CatchupPositionEncoder,
  CommitPositionEncoder,
  HeartbeatResponseEncoder,
  HelloEncoder,
  HelloKind,
  LogPurgedEncoder,
  MessageHeaderEncoder,
  NewLeadershipTermEncoder,
  RequestVoteEncoder,
  StampCarrierEncoder,
  StopCatchupEncoder,
  TakeOverEncoder,
  TerminationAckEncoder,
  TerminationPositionEncoder,
  VoteEncoder,
} from '../../codecs/mod.ts';
import type { Entry, Snapshot } from '../../files/mod.ts';
import { ClusterError, CONSENSUS_PROTOCOL_VERSION, putTrailer } from '../../protocol/mod.ts';
import type { ClusterSession } from '../clients/cluster-session.ts';
import type { SessionResponse } from '../clients/session-response.ts';
import type { ConsensusMessage, NewLeadershipTerm } from '../core/messages.ts';
import { encodeChangeAnswer } from '../member/change-messages.ts';
import type { ChangeAnswer } from '../member/change-requests.ts';

/** The maximum length of a message. The longest one is the answer to a backup, which contains all members. */
const MAX_LENGTH = 65 * 1024;
const HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
/** A flag of `AppendPosition`. */
const CATCHUP_FLAG = 1;
const LACKS_ROOM_FLAG = 2;
/** Set by all members that are not static, see `AppendPosition.isStatic`. */
const CHANGES_FLAG = 4;
const REPLAYING_FLAG = 8;
const attempts = new SendAttempts({
  CLOSED: () => new ClusterError('CONSENSUS_CHANNEL', 'the publication to another member is closed'),
  MAX_POSITION_EXCEEDED: ({ termBufferLength }) =>
    new ClusterError(
      'CONSENSUS_CHANNEL',
      `the publication to another member has reached its maximum position: set a longer term-length than ${termBufferLength} in consensusChannel`,
    ),
});
const answerAttempts = new SendAttempts<SessionResponse>();

/** The values of the fields that the core does not know. */
export interface ConsensusPublisherContext {
  readonly appVersion: number;
  readonly standIn?: StandInNotes | undefined;
  /** The cluster time. */
  time(): bigint;
  /** The trailer of an answer to a backup. */
  backupTrailer?(): string;
}

/**
 * Sends messages to the other members, and answers to backups and standbys. No method waits: each returns false when
 * the message could not be sent now. Upstream: `io.aeron.cluster.ConsensusPublisher`.
 */
export class ConsensusPublisher {
  readonly #context: ConsensusPublisherContext;
  readonly #claim = new BufferClaim();
  readonly #buffer = AtomicBuffer.allocate(MAX_LENGTH);
  readonly #header = new MessageHeaderEncoder();
  readonly #appendPosition = new AppendPositionEncoder();
  readonly #commitPosition = new CommitPositionEncoder();

  constructor(context: ConsensusPublisherContext) {
    this.#context = context;
  }

  /** Sends a message to a member. Also returns false while there is no publication to the member. */
  send(publication: ExclusivePublication | undefined, message: ConsensusMessage, stamp?: string): boolean {
    if (publication === undefined) {
      return false;
    }
    const length = HEADER_LENGTH + this.#encode(message);
    if (stamp !== undefined || message.type === 'hello') {
      // It may be longer than a frame.
      return attempts.offer(publication, this.#buffer, 0, this.#withTrailer(length, stamp)) > 0;
    }
    if (attempts.tryClaim(publication, length, this.#claim) < 0) {
      return false;
    }
    this.#claim.putBytes(0, this.#buffer, 0, length);
    this.#claim.commit();
    this.#noteHeartbeat(publication, message, length);
    return true;
  }

  sendStamp(publication: ExclusivePublication, memberId: number, stamp: string): boolean {
    const encoder = new StampCarrierEncoder().wrapAndApplyHeader(this.#buffer, 0, this.#header).memberId(memberId);
    return (
      attempts.offer(publication, this.#buffer, 0, this.#withTrailer(HEADER_LENGTH + encoder.encodedLength(), stamp)) >
      0
    );
  }

  #withTrailer(length: number, text: string | undefined): number {
    return text === undefined ? length : putTrailer(this.#buffer, length, text);
  }

  /** Stores the last position sent to a member, which is repeated as a heartbeat while this member is busy. */
  #noteHeartbeat({ sessionId, streamId }: ExclusivePublication, { type }: ConsensusMessage, length: number): void {
    const { standIn } = this.#context;
    if (standIn !== undefined && (type === 'commitPosition' || type === 'appendPosition')) {
      standIn.say(sessionId, streamId, this.#buffer.u8, length);
    }
  }

  /** Answers a backup with the locations of the log and the snapshots. */
  backupResponse(
    session: ClusterSession,
    response: {
      readonly commitPositionCounterId: number;
      readonly leaderMemberId: number;
      readonly memberId: number;
      readonly lastTerm: Entry;
      readonly clusterMembers: string;
      readonly snapshots: readonly Snapshot[];
    },
  ): boolean {
    const { lastTerm } = response;
    const encoder = new BackupResponseEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .correlationId(session.correlationId)
      .logRecordingId(lastTerm.recordingId)
      .logLeadershipTermId(lastTerm.leadershipTermId)
      .logTermBaseLogPosition(lastTerm.termBaseLogPosition)
      .lastLeadershipTermId(lastTerm.leadershipTermId)
      .lastTermBaseLogPosition(lastTerm.termBaseLogPosition)
      .commitPositionCounterId(response.commitPositionCounterId)
      .leaderMemberId(response.leaderMemberId)
      .memberId(response.memberId);
    const group = encoder.snapshotsCount(response.snapshots.length);
    for (const snapshot of response.snapshots) {
      group
        .next()
        .recordingId(snapshot.recordingId)
        .leadershipTermId(snapshot.leadershipTermId)
        .termBaseLogPosition(snapshot.termBaseLogPosition)
        .logPosition(snapshot.logPosition)
        .timestamp(snapshot.timestamp)
        .serviceId(snapshot.serviceId);
    }
    encoder.clusterMembers(response.clusterMembers);
    return this.#respond(session, encoder.encodedLength(), this.#context.backupTrailer?.());
  }

  /** Answers the heartbeat of a standby. */
  heartbeatResponse(session: ClusterSession): boolean {
    const encoder = new HeartbeatResponseEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .correlationId(session.correlationId);
    return this.#respond(session, encoder.encodedLength());
  }

  /** Answers an operator who has asked for a change. */
  changeResponse(session: ClusterSession, correlationId: bigint, answer: ChangeAnswer): boolean {
    return this.#respond(session, encodeChangeAnswer(this.#buffer, correlationId, answer));
  }

  #respond(session: ClusterSession, encodedLength: number, trailer?: string): boolean {
    return (
      answerAttempts.offer(
        session.response,
        this.#buffer,
        0,
        this.#withTrailer(HEADER_LENGTH + encodedLength, trailer),
      ) > 0
    );
  }

  /** Encodes a message into the buffer. Returns its length without the message header. */
  #encode(message: ConsensusMessage): number {
    switch (message.type) {
      case 'canvassPosition':
        return new CanvassPositionEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .logLeadershipTermId(message.logLeadershipTermId)
          .logPosition(message.logPosition)
          .leadershipTermId(message.leadershipTermId)
          .followerMemberId(message.followerMemberId)
          .protocolVersion(CONSENSUS_PROTOCOL_VERSION)
          .encodedLength();
      case 'requestVote':
        return new RequestVoteEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .logLeadershipTermId(message.logLeadershipTermId)
          .logPosition(message.logPosition)
          .candidateTermId(message.candidateTermId)
          .candidateMemberId(message.candidateMemberId)
          .protocolVersion(CONSENSUS_PROTOCOL_VERSION)
          .encodedLength();
      case 'vote':
        return new VoteEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .candidateTermId(message.candidateTermId)
          .logLeadershipTermId(message.logLeadershipTermId)
          .logPosition(message.logPosition)
          .candidateMemberId(message.candidateMemberId)
          .followerMemberId(message.followerMemberId)
          .vote(message.vote ? BooleanType.TRUE : BooleanType.FALSE)
          .encodedLength();
      case 'newLeadershipTerm':
        return this.#encodeNewLeadershipTerm(message);
      case 'logPurged':
        return new LogPurgedEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .logPosition(message.logPosition)
          .logStartPosition(message.logStartPosition)
          .followerLogPosition(message.followerLogPosition)
          .leaderMemberId(message.leaderMemberId)
          .encodedLength();
      case 'appendPosition':
        return this.#appendPosition
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .logPosition(message.logPosition)
          .followerMemberId(message.followerMemberId)
          .flags(
            (message.isCatchup ? CATCHUP_FLAG : 0) |
              (message.isReplaying === true ? REPLAYING_FLAG : 0) |
              (message.lacksRoom === true ? LACKS_ROOM_FLAG : 0) |
              (message.isStatic === true ? 0 : CHANGES_FLAG),
          )
          .encodedLength();
      case 'commitPosition':
        return this.#commitPosition
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .logPosition(message.logPosition)
          .leaderMemberId(message.leaderMemberId)
          .encodedLength();
      case 'catchupPosition':
        return new CatchupPositionEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .logPosition(message.logPosition)
          .followerMemberId(message.followerMemberId)
          .catchupEndpoint(message.catchupEndpoint)
          .encodedLength();
      case 'stopCatchup':
        return new StopCatchupEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .followerMemberId(message.followerMemberId)
          .encodedLength();
      case 'hello':
        return new HelloEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .logPosition(message.logPosition)
          .origin(message.origin)
          .kind(HelloKind[message.kind])
          .memberId(message.memberId)
          .receiverMemberId(message.receiverMemberId)
          .isCommitted(message.isCommitted ? BooleanType.TRUE : BooleanType.FALSE)
          .endpoints(message.endpoints)
          .members(message.members)
          .encodedLength();
      case 'takeOver':
        return new TakeOverEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .logPosition(message.logPosition)
          .leaderMemberId(message.leaderMemberId)
          .successorMemberId(message.successorMemberId)
          .encodedLength();
      case 'terminationPosition':
        return new TerminationPositionEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .logPosition(message.logPosition)
          .encodedLength();
      case 'terminationAck':
        return new TerminationAckEncoder()
          .wrapAndApplyHeader(this.#buffer, 0, this.#header)
          .leadershipTermId(message.leadershipTermId)
          .logPosition(message.logPosition)
          .memberId(message.memberId)
          .encodedLength();
    }
  }

  #encodeNewLeadershipTerm(message: NewLeadershipTerm): number {
    return new NewLeadershipTermEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .logLeadershipTermId(message.logLeadershipTermId)
      .nextLeadershipTermId(message.nextLeadershipTermId)
      .nextTermBaseLogPosition(message.nextTermBaseLogPosition)
      .nextLogPosition(message.nextLogPosition)
      .leadershipTermId(message.leadershipTermId)
      .termBaseLogPosition(message.termBaseLogPosition)
      .logPosition(message.logPosition)
      .leaderRecordingId(message.leaderRecordingId)
      .timestamp(this.#context.time())
      .leaderMemberId(message.leaderMemberId)
      .logSessionId(message.logSessionId)
      .appVersion(this.#context.appVersion)
      .isStartup(message.isStartup ? BooleanType.TRUE : BooleanType.FALSE)
      .commitPosition(message.commitPosition)
      .encodedLength();
  }
}
