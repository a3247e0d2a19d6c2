import { AtomicBuffer, MILLISECOND_NS } from '../../../agrona/internal.ts';
import { SendAttempts } from '../../../client/internal.ts';
import {
  AdminRequestType,
  AdminResponseCode,
  AdminResponseEncoder,
  ChallengeEncoder,
  EventCode,
  LimitIngressEncoder,
  MembersEventEncoder,
  MessageHeaderEncoder,
  NewLeaderEventEncoder,
  PauseIngressEncoder,
  SessionEventEncoder,
  UnavailableEventEncoder,
} from '../../codecs/mod.ts';
import { PROTOCOL_SEMANTIC_VERSION } from '../../protocol/mod.ts';
import type { ClusterSession, EventName } from './cluster-session.ts';
import type { SessionResponse } from './session-response.ts';

const MAX_LENGTH = 64 * 1024;
/** The maximum length of the part of a refused message that is sent back. */
const MAX_REFUSED_LENGTH = 64;
const NOTHING: Uint8Array = new Uint8Array(0);
const attempts = new SendAttempts<SessionResponse>();

/**
 * Sends the messages of the consensus module to clients. No method waits: each returns false when the message could not
 * be sent now. Upstream: `io.aeron.cluster.EgressPublisher`.
 */
export class EgressPublisher {
  readonly #leaderHeartbeatTimeoutNs: number;
  readonly #buffer = AtomicBuffer.allocate(MAX_LENGTH);
  readonly #header = new MessageHeaderEncoder();
  readonly #sessionEvent = new SessionEventEncoder();
  readonly #newLeaderEvent = new NewLeaderEventEncoder();
  readonly #challenge = new ChallengeEncoder();
  readonly #adminResponse = new AdminResponseEncoder();

  constructor(leaderHeartbeatTimeoutNs: number) {
    this.#leaderHeartbeatTimeoutNs = leaderHeartbeatTimeoutNs;
  }

  event(
    session: ClusterSession,
    leadershipTermId: number,
    leaderMemberId: number,
    code: EventName,
    detail: string,
  ): boolean {
    const encoder = this.#sessionEvent
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .clusterSessionId(session.id)
      .correlationId(session.correlationId)
      .leadershipTermId(leadershipTermId)
      .leaderMemberId(leaderMemberId)
      .code(EventCode[code])
      .version(PROTOCOL_SEMANTIC_VERSION)
      .leaderHeartbeatTimeoutNs(this.#leaderHeartbeatTimeoutNs)
      .detail(detail);
    return this.#offered(session, encoder.encodedLength());
  }

  newLeader(
    session: ClusterSession,
    leadershipTermId: number,
    leaderMemberId: number,
    ingressEndpoints: string,
  ): boolean {
    const encoder = this.#newLeaderEvent
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .leadershipTermId(leadershipTermId)
      .clusterSessionId(session.id)
      .leaderMemberId(leaderMemberId)
      .ingressEndpoints(ingressEndpoints);
    return this.#offered(session, encoder.encodedLength());
  }

  members(session: ClusterSession, leadershipTermId: number, ingressEndpoints: string): boolean {
    const encoder = new MembersEventEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .leadershipTermId(leadershipTermId)
      .clusterSessionId(session.id)
      .ingressEndpoints(ingressEndpoints);
    return this.#offered(session, encoder.encodedLength());
  }

  unavailable(session: ClusterSession, leadershipTermId: number, reason: string): boolean {
    const encoder = new UnavailableEventEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .leadershipTermId(leadershipTermId)
      .clusterSessionId(session.id)
      .reason(reason);
    return this.#offered(session, encoder.encodedLength());
  }

  /** Asks a client to send nothing for a time, or until another member leads. A duration of 0 ends the pause. */
  pause(session: ClusterSession, leadershipTermId: number, durationNs: number): boolean {
    const encoder = new PauseIngressEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .leadershipTermId(leadershipTermId)
      .clusterSessionId(session.id)
      .durationMs(Math.ceil(durationNs / MILLISECOND_NS));
    return this.#offered(session, encoder.encodedLength());
  }

  limit(
    session: ClusterSession,
    leadershipTermId: number,
    publicationSessionId: number,
    position: number,
    durationNs: number,
  ): boolean {
    const encoder = new LimitIngressEncoder()
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .leadershipTermId(leadershipTermId)
      .clusterSessionId(session.id)
      .position(position)
      .publicationSessionId(publicationSessionId)
      .durationMs(Math.ceil(durationNs / MILLISECOND_NS));
    return this.#offered(session, encoder.encodedLength());
  }

  challenge(session: ClusterSession, encodedChallenge: Uint8Array): boolean {
    const encoder = this.#challenge
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .correlationId(session.correlationId)
      .clusterSessionId(session.id)
      .putEncodedChallenge(encodedChallenge);
    return this.#offered(session, encoder.encodedLength());
  }

  adminResponse(
    session: ClusterSession,
    correlationId: bigint,
    requestType: AdminRequestType,
    code: keyof typeof AdminResponseCode,
    message: string,
    payload = NOTHING,
  ): boolean {
    const encoder = this.#adminResponse
      .wrapAndApplyHeader(this.#buffer, 0, this.#header)
      .clusterSessionId(session.id)
      .correlationId(correlationId)
      .requestType(requestType)
      .responseCode(AdminResponseCode[code])
      .message(message)
      .putPayload(payload);
    return this.#offered(session, encoder.encodedLength());
  }

  /**
   * Notifies a client that its message is not in the log. This is sent as the answer to a request that the client has
   * not made: its correlation id is the position that `offer` returned for the message, and its payload is the
   * beginning of the message. Upstream has no such answer.
   */
  refusal(
    session: ClusterSession,
    position: number,
    reason: string,
    message: AtomicBuffer,
    offset: number,
    length: number,
  ): boolean {
    const payload = message.u8.subarray(offset, offset + Math.min(length, MAX_REFUSED_LENGTH));
    return this.adminResponse(session, BigInt(position), AdminRequestType.NULL_VAL, 'ERROR', reason, payload);
  }

  /** Offers the message in the buffer; it is sent in fragments when it is longer than the client's MTU. */
  #offered(session: ClusterSession, encodedLength: number): boolean {
    const length = MessageHeaderEncoder.ENCODED_LENGTH + encodedLength;
    return attempts.offer(session.response, this.#buffer, 0, length) > 0;
  }
}
