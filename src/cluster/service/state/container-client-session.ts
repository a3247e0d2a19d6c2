import { AeronError, AtomicBuffer, type ErrorHandler } from '../../../agrona/internal.ts';
import {
  type Aeron,
  type BufferClaim,
  type ConcurrentPublication,
  type DirectBufferVector,
  isAtomic,
  lengthOf,
  type MessageBytes,
  Publication,
  staged,
} from '../../../client/internal.ts';
import { DataHeaderFlyweight, HeaderFlyweight } from '../../../protocol/internal.ts';
import { EventCode, MessageHeaderEncoder, SessionEventEncoder } from '../../codecs/mod.ts';
import {
  ClusterRole,
  claimLengthOf,
  isResponseEgress,
  PROTOCOL_SEMANTIC_VERSION,
  SESSION_HEADER_LENGTH,
  type SessionHeader,
} from '../../protocol/mod.ts';
import { type ClientSession, MOCKED_OFFER } from '../api/client-session.ts';
import type { Cluster } from '../api/cluster.ts';
import type { EntryResults } from './entry-results.ts';
import { describeDropped, type SessionReplies } from './session-replies.ts';

const TWO_32 = 2 ** 32;
const FRAME_HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
/** The maximum length of a datagram, and so of a claim on any channel. */
const MAX_CLAIM_FRAME_LENGTH = 65_504;
const MAX_MOCKED_LENGTH = MAX_CLAIM_FRAME_LENGTH - FRAME_HEADER_LENGTH - SESSION_HEADER_LENGTH;
const MAX_DETAIL_LENGTH: number = 512;

/** The buffer for the claims of members that do not lead. */
const mockedBuffer = AtomicBuffer.allocate(MAX_CLAIM_FRAME_LENGTH);

/** The data of a session, as stored in the log and in snapshots. */
export interface SessionParameters {
  readonly id: number;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  readonly encodedPrincipal: Uint8Array;
}

/** The parts of the cluster that a session uses. */
export interface SessionCluster extends Pick<Cluster, 'role' | 'memberId' | 'getClientSession' | 'closeClientSession'> {
  readonly sessionHeader: SessionHeader;
  readonly sessions: { readonly replies: SessionReplies };
  readonly results?: EntryResults | undefined;
  readonly isSilenced?: boolean;
  /** @throws AeronError CLUSTER_CALL_NOT_ALLOWED in a callback in which a service may not send */
  checkForValidInvocation(): void;
}

/** The container's implementation of a session. Upstream: `io.aeron.cluster.service.ContainerClientSession`. */
export class ContainerClientSession implements ClientSession {
  readonly id: number;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  readonly encodedPrincipal: Uint8Array;
  /** `isClosing` for the container, whose reads do not affect the results. */
  isCloseRequested: boolean = false;
  private readonly idLow: number;
  private readonly idHigh: number;
  private readonly cluster: SessionCluster;
  private registrationId: number | undefined;
  private publication: ConcurrentPublication | undefined;

  constructor(parameters: SessionParameters, cluster: SessionCluster) {
    this.id = parameters.id;
    this.responseStreamId = parameters.responseStreamId;
    this.responseChannel = parameters.responseChannel;
    this.encodedPrincipal = parameters.encodedPrincipal;
    this.idLow = parameters.id | 0;
    this.idHigh = Math.floor(parameters.id / TWO_32);
    this.cluster = cluster;
  }

  /** Members disagree on it: only the leader closes slow clients, and neither a snapshot nor a new leader keeps it. */
  get isClosing(): boolean {
    if (this.isCloseRequested) {
      this.cluster.results?.onLocalFact(this.idLow);
    }
    return this.isCloseRequested;
  }

  close(): void {
    if (this.cluster.getClientSession(this.id) !== undefined) {
      this.cluster.closeClientSession(this.id);
    }
  }

  offer(buffer: MessageBytes, offset = 0, length = lengthOf(buffer) - offset): number {
    if (!isAtomic(buffer)) {
      return this.offer(staged(buffer, offset, length), 0, length);
    }
    this.cluster.checkForValidInvocation();
    this.cluster.results?.onReply(this.idLow, buffer, offset, length);
    if (this.isMocked) {
      return MOCKED_OFFER;
    }
    const { replies } = this.cluster.sessions;
    try {
      return this.noted(
        this.publication && replies.offer(this.publication, this.stampHeader(), buffer, offset, length),
      );
    } catch (error) {
      this.onFailure(error);
      return MOCKED_OFFER;
    }
  }

  offerVector(vectors: readonly DirectBufferVector[]): number {
    this.cluster.checkForValidInvocation();
    this.cluster.results?.onVector(this.idLow, vectors);
    if (this.isMocked) {
      return MOCKED_OFFER;
    }
    this.stampHeader();
    try {
      return this.noted(this.makeWay() ?? this.publication?.offerVector(this.cluster.sessionHeader.before(vectors)));
    } catch (error) {
      this.onFailure(error);
      return MOCKED_OFFER;
    }
  }

  /** @throws AeronError MESSAGE_TOO_LONG */
  tryClaim(length: number, bufferClaim: BufferClaim): number {
    const { cluster } = this;
    cluster.checkForValidInvocation();
    checkClaimLength(length);
    cluster.results?.settleClaim();
    const position = this.noted(this.claim(length, bufferClaim), length);
    if (position > 0) {
      cluster.results?.onReplyClaim(this.idLow, bufferClaim);
    }
    return position;
  }

  private get isMocked(): boolean {
    return this.cluster.role !== ClusterRole.LEADER || this.cluster.isSilenced === true;
  }

  /** @param result undefined without a publication */
  private noted(result: number = Publication.NOT_CONNECTED, claimLength?: number): number {
    const { results, sessions } = this.cluster;
    if (results !== undefined && !sessions.replies.isQueueing) {
      results.onOutcome(this.idLow, result > 0, claimLength);
    }
    return result;
  }

  private claim(length: number, bufferClaim: BufferClaim): number | undefined {
    if (this.isMocked) {
      return mockClaim(length, bufferClaim);
    }
    try {
      const { publication } = this;
      if (publication !== undefined && claimLengthOf(length) > publication.maxPayloadLength) {
        return this.makeWay() ?? this.claimFragmented(publication, length, bufferClaim);
      }
      const position = this.makeWay() ?? publication?.tryClaim(claimLengthOf(length), bufferClaim);
      if (position !== undefined && position > 0) {
        bufferClaim.putBytes(0, this.stampHeader(), 0, SESSION_HEADER_LENGTH);
      }
      return position;
    } catch (error) {
      this.onFailure(error);
      return mockClaim(length, bufferClaim);
    }
  }

  /** Only the leader knows the MTU, so a longer claim must not throw. It gets a buffer that `commit` sends. */
  private claimFragmented(to: Publication, length: number, bufferClaim: BufferClaim): number {
    if (!to.isConnected || to.availableWindow <= 0) {
      return to.isConnected ? Publication.BACK_PRESSURED : Publication.NOT_CONNECTED;
    }
    const offset = FRAME_HEADER_LENGTH + SESSION_HEADER_LENGTH;
    const buffer = AtomicBuffer.allocate(offset + length);
    mockClaim(length, bufferClaim, buffer);
    bufferClaim.onCommit = () => {
      try {
        this.cluster.sessions.replies.sendOrQueue(to, this.stampHeader(), buffer, offset, length);
      } catch (error) {
        this.onFailure(error);
      }
    };
    return MOCKED_OFFER;
  }

  private onFailure(error: unknown): void {
    this.cluster.sessions.replies.onFailure(error);
    this.tellDropped(error);
  }

  /** Sends a session event in the place of a reply that the publication has refused with an error. */
  tellDropped(error: unknown): void {
    const { memberId, sessionHeader, sessions } = this.cluster;
    if (this.publication === undefined) {
      return;
    }
    const detail = describeDropped(error).slice(0, MAX_DETAIL_LENGTH);
    const event = AtomicBuffer.allocate(2 * MAX_DETAIL_LENGTH);
    const { limit } = new SessionEventEncoder()
      .wrapAndApplyHeader(event, 0, new MessageHeaderEncoder())
      .clusterSessionId(this.id)
      .correlationId(-1n)
      .leadershipTermId(sessionHeader.leadershipTermId)
      .leaderMemberId(memberId)
      .code(EventCode.ERROR)
      .version(PROTOCOL_SEMANTIC_VERSION)
      .leaderHeartbeatTimeoutNs(SessionEventEncoder.LEADER_HEARTBEAT_TIMEOUT_NS_NULL)
      .detail(detail);
    try {
      sessions.replies.sendOrQueue(
        this.publication,
        event,
        event,
        SESSION_HEADER_LENGTH,
        limit - SESSION_HEADER_LENGTH,
      );
    } catch {
      // The publication takes nothing, and the warning of this member has the reason.
    }
  }

  /** Begins to connect to the client. Does nothing if that has already begun. */
  connect(aeron: Aeron, errorHandler: ErrorHandler): void {
    if (this.registrationId === undefined) {
      try {
        this.registrationId = aeron.asyncAddPublication(this.responseChannel, this.responseStreamId);
      } catch (error) {
        errorHandler(this.connectError(error));
      }
    }
  }

  /** Whether the driver has answered. If it has refused the channel, the client gets no messages. */
  isConnectSettled(aeron: Aeron, errorHandler: ErrorHandler): boolean {
    if (this.registrationId === undefined || this.publication !== undefined) {
      return true;
    }
    try {
      this.publication = aeron.getPublication(this.registrationId);
    } catch (error) {
      this.registrationId = undefined;
      // A response channel ends with its leader or its client, which is no error.
      if (!isResponseEgress(this.responseChannel)) {
        errorHandler(this.connectError(error));
      }
      return true;
    }
    return this.publication !== undefined;
  }

  /** See `SessionReplies.closeAfter`. */
  closeAfterReplies(tryClose: () => boolean): boolean {
    return this.publication !== undefined && this.cluster.sessions.replies.closeAfter(this.publication, tryClose);
  }

  disconnect(aeron: Aeron): void {
    if (this.publication !== undefined) {
      this.makeWay();
      this.cluster.sessions.replies.forget(this.publication);
    }
    if (this.registrationId !== undefined && !aeron.isClosed) {
      aeron.asyncRemovePublication(this.registrationId);
    }
    this.registrationId = undefined;
    this.publication = undefined;
  }

  private makeWay(): number | undefined {
    return this.publication && this.cluster.sessions.replies.makeWay(this.publication);
  }

  private stampHeader(): AtomicBuffer {
    return this.cluster.sessionHeader.stamp(this.idLow, this.idHigh);
  }

  private connectError(cause: unknown): AeronError {
    return new AeronError(
      'EGRESS_NOT_CONNECTED',
      `failed to connect session ${this.id} to ${this.responseChannel} stream ${this.responseStreamId}: ` +
        (cause as Error).message,
      { cause },
    );
  }
}

function checkClaimLength(length: number): void {
  if (!(length >= 0 && length <= MAX_MOCKED_LENGTH)) {
    throw new AeronError(
      'MESSAGE_TOO_LONG',
      `the length of a claim must be from 0 to ${MAX_MOCKED_LENGTH}, not ${length}`,
    );
  }
}

function mockClaim(length: number, bufferClaim: BufferClaim, buffer: AtomicBuffer = mockedBuffer): number {
  bufferClaim.wrap(buffer, 0, FRAME_HEADER_LENGTH + SESSION_HEADER_LENGTH + length);
  // As in a real claim, bytes that the service does not write are 0.
  buffer.u8.fill(0, bufferClaim.offset, bufferClaim.offset + bufferClaim.length);
  bufferClaim.headerType = HeaderFlyweight.HDR_TYPE_DATA;
  return MOCKED_OFFER;
}
