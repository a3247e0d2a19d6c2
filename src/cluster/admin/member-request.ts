import { AtomicBuffer, type CredentialsSupplier, type Procedure, until } from '../../agrona/internal.ts';
import { type Aeron, FragmentAssembler } from '../../client/internal.ts';
import { type SbeBuffer, sbeBuffer } from '../../sbe/mod.ts';
import {
  ChallengeDecoder,
  ChallengeResponseEncoder,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  SessionEventDecoder,
} from '../codecs/mod.ts';
import { ClusterError } from '../protocol/mod.ts';

const FRAGMENT_LIMIT = 10;
/** The maximum length of a request without its credentials. */
const MAX_REQUEST_LENGTH = 16 * 1024;

/** A connection to the consensus channel of a member. */
export interface MemberLink {
  /** The channel on which the member answers. It may have port 0. */
  readonly responseChannel: string;
  readonly streamId: number;
  readonly credentialsSupplier: CredentialsSupplier;
  readonly nowNs: () => number;
  /** Sends a message, which may be lost. */
  readonly send: (message: AtomicBuffer, length: number) => void;
}

interface MemberRequest<T> {
  readonly correlationId: bigint;
  /** The request is sent again after this time without a response. */
  readonly retryNs: number;
  /** Writes the request at the start of the buffer, and returns its length. */
  encode(buffer: AtomicBuffer, responseChannel: string, credentials: Uint8Array): number;
  /** Returns the result if the message is the final response. `repeatIn` schedules the request again. */
  decode(message: SbeBuffer, repeatIn: (delayNs: number) => void): T | undefined;
}

/**
 * Sends a request with credentials, answers the member's challenges, and returns the response.
 * @throws ClusterError BACKUP_REFUSED when the member rejects the credentials or the request
 */
export function* request<T>(
  aeron: Aeron,
  link: MemberLink,
  { correlationId, retryNs, encode, decode }: MemberRequest<T>,
): Procedure<T> {
  const id = aeron.asyncAddSubscription(link.responseChannel, link.streamId);
  try {
    const subscription = yield* until(() => aeron.getSubscription(id));
    const responseChannel = yield* until(() => subscription.tryResolveChannelEndpointPort());
    const credentials = link.credentialsSupplier.encodedCredentials();
    const encoded = AtomicBuffer.allocate(MAX_REQUEST_LENGTH + credentials.length);
    const encodedLength = encode(encoded, responseChannel, credentials);
    let result: T | undefined;
    let sendNs = link.nowNs();
    const repeatIn = (delayNs: number) => {
      sendNs = link.nowNs() + delayNs;
    };
    const assembler = new FragmentAssembler((buffer, offset, length) => {
      const message = sbeBuffer(buffer.u8.subarray(offset, offset + length));
      if (authenticate(link, correlationId, message)) {
        repeatIn(retryNs);
      } else {
        result ??= decode(message, repeatIn);
      }
    });
    while (result === undefined) {
      if (link.nowNs() >= sendNs) {
        repeatIn(retryNs);
        link.send(encoded, encodedLength);
      }
      subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
      yield;
    }
    return result;
  } finally {
    aeron.asyncRemoveSubscription(id);
  }
}

/** Handles rejections and challenges. Returns whether the message was a challenge for the request. */
function authenticate({ credentialsSupplier, send }: MemberLink, correlationId: bigint, message: SbeBuffer): boolean {
  const [header, event, challenge] = [new MessageHeaderDecoder(), new SessionEventDecoder(), new ChallengeDecoder()];
  if (event.wrapAndApplyHeader(message, 0, header)) {
    throw new ClusterError(
      'BACKUP_REFUSED',
      `member=${event.leaderMemberId()} has refused the request: ${event.detail()}`,
    );
  }
  if (!challenge.wrapAndApplyHeader(message, 0, header) || challenge.correlationId() !== correlationId) {
    return false;
  }
  const question = new Uint8Array(Math.min(challenge.encodedChallengeLength(), message.u8.length));
  challenge.getEncodedChallenge(question);
  const credentials = credentialsSupplier.onChallenge(question);
  const response = AtomicBuffer.allocate(MAX_REQUEST_LENGTH + credentials.length);
  const { limit } = new ChallengeResponseEncoder()
    .wrapAndApplyHeader(response, 0, new MessageHeaderEncoder())
    .correlationId(correlationId)
    .clusterSessionId(challenge.clusterSessionId())
    .putEncodedCredentials(credentials);
  send(response, limit);
  return true;
}
