import { AtomicBuffer } from '../../../agrona/internal.ts';
import { BufferClaim, type ExclusivePublication, Publication, SendAttempts } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import {
  type CloseReason,
  type ClusterAction,
  ClusterActionRequestEncoder,
  type ClusterTimeUnit,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  NewLeadershipTermEventEncoder,
  SessionCloseEventEncoder,
  SessionMessageHeaderEncoder,
  SessionOpenEventEncoder,
  TimerEventEncoder,
} from '../../codecs/mod.ts';
import { ClusterError, type Hold, SESSION_HEADER_LENGTH } from '../../protocol/mod.ts';
import type { MemberList } from '../core/member-list.ts';
import { encodeMemberList, memberListLength } from './member-list-entry.ts';

const HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
const attempts = new SendAttempts({
  CLOSED: () => new ClusterError('LOG_CLOSED', 'log publication is closed'),
  MAX_POSITION_EXCEEDED: ({ termBufferLength }) =>
    new ClusterError(
      'LOG_FULL',
      `the log has reached the maximum position for term-length=${termBufferLength} (logChannel); start a new cluster with a longer one from a snapshot`,
    ),
});

/** The fields of a client's session that the log contains. */
interface LoggedSession {
  readonly id: number;
  readonly correlationId: bigint;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  readonly encodedPrincipal: Uint8Array;
  readonly closeReason: CloseReason;
}

/**
 * Appends entries to the log of the cluster, on its leader. Methods return the position after the entry, or 0 or less
 * when it could not be appended now; some return whether it was appended. Upstream: `io.aeron.cluster.LogPublisher`.
 */
export class LogPublisher {
  /** The position from which messages of clients and services are back-pressured. See `AppendLimit`. */
  messageLimit: number = Number.POSITIVE_INFINITY;
  readonly #destinationChannel: string;
  readonly #claim = new BufferClaim();
  readonly #messageHeader = new MessageHeaderEncoder();
  readonly #extensionHeader = new MessageHeaderDecoder();
  readonly #sessionHeaderBuffer = AtomicBuffer.allocate(SESSION_HEADER_LENGTH);
  readonly #sessionHeader = new SessionMessageHeaderEncoder();
  readonly #sessionOpen = new SessionOpenEventEncoder();
  readonly #sessionClose = new SessionCloseEventEncoder();
  readonly #timer = new TimerEventEncoder();
  readonly #action = new ClusterActionRequestEncoder();
  readonly #newTerm = new NewLeadershipTermEventEncoder();
  #publication: ExclusivePublication | undefined;
  /** The endpoints to which the publication sends. */
  #destinations: readonly string[] = [];

  /** @param destinationChannel the log channel, whose parameters the destinations get */
  constructor(destinationChannel: string) {
    this.#destinationChannel = destinationChannel;
    this.#sessionHeader.wrapAndApplyHeader(this.#sessionHeaderBuffer, 0, this.#messageHeader);
  }

  set publication(publication: ExclusivePublication) {
    this.#publication?.close();
    this.#publication = publication;
    this.#destinations = [];
  }

  get isConnected(): boolean {
    return this.#publication !== undefined;
  }

  /** The end of the log; 0 while there is no publication. */
  get position(): number {
    return this.#publication?.position ?? 0;
  }

  /** Why `appendMessage` has returned no position. */
  get hold(): Hold {
    return this.position >= this.messageLimit ? 'follower_log' : 'pipeline';
  }

  get sessionId(): number {
    return this.#open().sessionId;
  }

  get termBufferLength(): number {
    return this.#open().termBufferLength;
  }

  disconnect(): void {
    this.messageLimit = Number.POSITIVE_INFINITY;
    this.#publication?.close();
    this.#publication = undefined;
  }

  /** Sends the log to these endpoints, and no longer to any others. */
  setDestinations(endpoints: readonly string[]): void {
    const channelOf = (endpoint: string) => ChannelUri.createDestinationUri(this.#destinationChannel, endpoint);
    const wanted = [...new Set(endpoints)];
    for (const endpoint of this.#destinations.filter((each) => !wanted.includes(each))) {
      this.#publication?.asyncRemoveDestination(channelOf(endpoint));
    }
    for (const endpoint of wanted.filter((each) => !this.#destinations.includes(each))) {
      this.#publication?.asyncAddDestination(channelOf(endpoint));
    }
    this.#destinations = wanted;
  }

  /** Returns why a list of members cannot be appended; undefined when it can. */
  refusalOf(members: string): string | undefined {
    const length = memberListLength(members);
    const { maxPayloadLength } = this.#open();
    return length > maxPayloadLength
      ? `the list of members has ${length} bytes, and a frame of the log ${maxPayloadLength}: use shorter host names`
      : undefined;
  }

  /** Appends a list of members. Returns it with its position; undefined when it could not be appended now. */
  appendMemberList(entry: Omit<MemberList, 'logPosition'>, timestamp: bigint): MemberList | undefined {
    const logPosition = this.#tryClaim(memberListLength(entry.members));
    if (logPosition <= 0) {
      return undefined;
    }
    const list = { ...entry, logPosition };
    encodeMemberList(this.#claim.buffer, this.#claim.offset, list, timestamp);
    this.#claim.commit();
    return list;
  }

  appendMessage(
    leadershipTermId: number,
    clusterSessionId: bigint,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): number {
    const publication = this.#open();
    if (publication.position >= this.messageLimit) {
      return Publication.BACK_PRESSURED;
    }
    this.#sessionHeader.leadershipTermId(leadershipTermId).clusterSessionId(clusterSessionId).timestamp(timestamp);
    return attempts.offerTwo(publication, this.#sessionHeaderBuffer, 0, SESSION_HEADER_LENGTH, buffer, offset, length);
  }

  /** @throws ClusterError MALFORMED_MESSAGE for a message that members would mistake for one of their own */
  appendExtensionMessage(buffer: AtomicBuffer, offset: number, length: number): number {
    const { SCHEMA_ID } = SessionMessageHeaderEncoder;
    if (length < HEADER_LENGTH || this.#extensionHeader.wrap(buffer, offset).schemaId() === SCHEMA_ID) {
      throw new ClusterError(
        'MALFORMED_MESSAGE',
        `cannot append this message of ${length} bytes: it must begin with an SBE header whose schemaId is not ${SCHEMA_ID}`,
      );
    }
    return attempts.offer(this.#open(), buffer, offset, length);
  }

  appendSessionOpen(session: LoggedSession, leadershipTermId: number, timestamp: bigint): number {
    const publication = this.#open();
    const length = 64 + 4 * session.responseChannel.length + session.encodedPrincipal.length;
    const buffer = AtomicBuffer.allocate(HEADER_LENGTH + SessionOpenEventEncoder.BLOCK_LENGTH + length);
    const encoder = this.#sessionOpen
      .wrapAndApplyHeader(buffer, 0, this.#messageHeader)
      .leadershipTermId(leadershipTermId)
      .correlationId(session.correlationId)
      .clusterSessionId(session.id)
      .timestamp(timestamp)
      .responseStreamId(session.responseStreamId)
      .responseChannel(session.responseChannel)
      .putEncodedPrincipal(session.encodedPrincipal);
    return attempts.offer(publication, buffer, 0, HEADER_LENGTH + encoder.encodedLength());
  }

  /** Appends the close of a session, with its reason. */
  appendSessionClose(session: LoggedSession, leadershipTermId: number, timestamp: bigint): boolean {
    if (this.#tryClaim(HEADER_LENGTH + SessionCloseEventEncoder.BLOCK_LENGTH) <= 0) {
      return false;
    }
    this.#sessionClose
      .wrapAndApplyHeader(this.#claim.buffer, this.#claim.offset, this.#messageHeader)
      .leadershipTermId(leadershipTermId)
      .clusterSessionId(session.id)
      .timestamp(timestamp)
      .closeReason(session.closeReason);
    this.#claim.commit();
    return true;
  }

  appendTimer(correlationId: bigint, leadershipTermId: number, timestamp: bigint): number {
    const position = this.#tryClaim(HEADER_LENGTH + TimerEventEncoder.BLOCK_LENGTH);
    if (position > 0) {
      this.#timer
        .wrapAndApplyHeader(this.#claim.buffer, this.#claim.offset, this.#messageHeader)
        .leadershipTermId(leadershipTermId)
        .correlationId(correlationId)
        .timestamp(timestamp);
      this.#claim.commit();
    }
    return position;
  }

  appendClusterAction(leadershipTermId: number, timestamp: bigint, action: ClusterAction, flags: number): boolean {
    const length = HEADER_LENGTH + ClusterActionRequestEncoder.BLOCK_LENGTH;
    const position = this.#tryClaim(length);
    if (position <= 0) {
      return false;
    }
    this.#action
      .wrapAndApplyHeader(this.#claim.buffer, this.#claim.offset, this.#messageHeader)
      .leadershipTermId(leadershipTermId)
      .logPosition(position)
      .timestamp(timestamp)
      .action(action)
      .flags(flags);
    this.#claim.commit();
    return true;
  }

  /** Appends the first entry of a term. */
  appendNewLeadershipTermEvent(event: {
    readonly leadershipTermId: number;
    readonly timestamp: bigint;
    readonly termBaseLogPosition: number;
    readonly leaderMemberId: number;
    readonly timeUnit: ClusterTimeUnit;
    readonly appVersion: number;
  }): boolean {
    const position = this.#tryClaim(HEADER_LENGTH + NewLeadershipTermEventEncoder.BLOCK_LENGTH);
    if (position <= 0) {
      return false;
    }
    this.#newTerm
      .wrapAndApplyHeader(this.#claim.buffer, this.#claim.offset, this.#messageHeader)
      .leadershipTermId(event.leadershipTermId)
      .logPosition(position)
      .timestamp(event.timestamp)
      .termBaseLogPosition(event.termBaseLogPosition)
      .leaderMemberId(event.leaderMemberId)
      .logSessionId(this.sessionId)
      .timeUnit(event.timeUnit)
      .appVersion(event.appVersion);
    this.#claim.commit();
    return true;
  }

  #tryClaim(length: number): number {
    return attempts.tryClaim(this.#open(), length, this.#claim);
  }

  #open(): ExclusivePublication {
    if (this.#publication === undefined) {
      throw new ClusterError('LOG_CLOSED', 'there is no log publication: this member is not the leader');
    }
    return this.#publication;
  }
}
