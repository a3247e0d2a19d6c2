import type { BufferClaim, DirectBufferVector, MessageBytes } from '../../../client/internal.ts';

/**
 * The result of a session's `offer` and `tryClaim` on members that do not lead. Nothing is sent there, but the service
 * takes the same path as on the leader. Upstream: `ClientSession.MOCKED_OFFER`.
 */
export const MOCKED_OFFER = 1;

/**
 * A client's session, as the API for services. At the same position of the log, all members have the same sessions.
 * Only the leader is connected to the clients.
 *
 * `offer`, `offerVector` and `tryClaim` return a position when the message is sent, `MOCKED_OFFER` on a member that
 * does not lead, or one of the negative constants of `Publication`. `NOT_CONNECTED` means that the client is gone. Do
 * not retry then: the cluster closes its session after a timeout.
 *
 * A message that is too long for the channel of its client is dropped with a warning, and the client gets a session event
 * with the code `ERROR` in its place. The call returns `MOCKED_OFFER`: an error would reach only the leader.
 *
 * These methods must not be called in `onStart`, `onRoleChange`, `onTerminate` and `doBackgroundWork`, as members run
 * these callbacks at different positions of the log. They throw an AeronError CLUSTER_CALL_NOT_ALLOWED there.
 *
 * Upstream: `io.aeron.cluster.service.ClientSession`.
 */
export interface ClientSession {
  /** The id of the session. The cluster never uses it for another one. */
  readonly id: number;
  /** The stream id on `responseChannel` to which the client subscribes. */
  readonly responseStreamId: number;
  /** The channel to which the client subscribes. */
  readonly responseChannel: string;
  /** The client's identity, encoded by the authenticator of the consensus module; empty without one. */
  readonly encodedPrincipal: Uint8Array;
  /** Whether this service has asked to close the session, and the close is not in the log yet. Members may disagree. */
  readonly isClosing: boolean;

  /** Asks the cluster to close the session. Does nothing when it is closed. */
  close(): void;

  /** Sends a message to the client: `length` bytes at `offset` of `buffer`, by default all of it. */
  offer(buffer: MessageBytes, offset?: number, length?: number): number;

  /** Sends a message that consists of several parts. */
  offerVector(vectors: readonly DirectBufferVector[]): number;

  /**
   * Claims space for a message of `length` bytes, to be written in place. The claim begins with a header of
   * `SESSION_HEADER_LENGTH` bytes, which is filled in already: write the message after it, and commit. A claim above the MTU
   * is copied and sent by `commit`.
   */
  tryClaim(length: number, bufferClaim: BufferClaim): number;
}
