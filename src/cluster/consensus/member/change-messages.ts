import { AtomicBuffer } from '../../../agrona/internal.ts';
import { sbeBuffer } from '../../../sbe/mod.ts';
import {
  ChangeKind,
  type ChangeRequestDecoder,
  ChangeRequestEncoder,
  ChangeResponseDecoder,
  ChangeResponseEncoder,
  ChangeStatus,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
} from '../../codecs/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { Change } from '../core/events.ts';
import type { ChangeAnswer } from './change-requests.ts';

const KINDS = { handOver: ChangeKind.HAND_OVER, addMember: ChangeKind.ADD, removeMember: ChangeKind.REMOVE } as const;
/** The maximum length of a request without its texts and credentials. */
const FIXED_LENGTH = 64;

/** Where and with which credentials a request is answered. */
interface Asker {
  readonly responseChannel: string;
  readonly streamId: number;
  readonly credentials: Uint8Array;
}

export function encodeChangeRequest(correlationId: bigint, change: Change, asker: Asker): AtomicBuffer {
  const endpoints = change.type === 'addMember' ? change.endpoints : '';
  const { credentials, responseChannel, streamId } = asker;
  const buffer = AtomicBuffer.allocate(FIXED_LENGTH + 4 * (responseChannel + endpoints).length + credentials.length);
  const { limit } = new ChangeRequestEncoder()
    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
    .correlationId(correlationId)
    .kind(KINDS[change.type])
    .memberId(change.memberId)
    .responseStreamId(streamId)
    .responseChannel(responseChannel)
    .putEncodedCredentials(credentials)
    .endpoints(endpoints);
  return AtomicBuffer.copyOf(buffer.copyBytes(0, limit));
}

/**
 * Reads the change of a request. For ADD, its response channel and its credentials must have been read.
 * @throws ClusterError MALFORMED_MESSAGE
 */
export function readChange(request: ChangeRequestDecoder): Change {
  const memberId = request.memberId();
  switch (request.kind()) {
    case ChangeKind.HAND_OVER:
      return { type: 'handOver', memberId };
    case ChangeKind.ADD:
      return { type: 'addMember', memberId, endpoints: request.endpoints() };
    case ChangeKind.REMOVE:
      return { type: 'removeMember', memberId };
    default:
      throw new ClusterError('MALFORMED_MESSAGE', `a change of kind ${request.kind()} is unknown to this release`);
  }
}

/** Encodes an answer at the beginning of a buffer. Returns its length without the message header. */
export function encodeChangeAnswer(buffer: AtomicBuffer, correlationId: bigint, answer: ChangeAnswer): number {
  return new ChangeResponseEncoder()
    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
    .correlationId(correlationId)
    .status(ChangeStatus[answer.status])
    .text(answer.text)
    .encodedLength();
}

/** Decodes the answer to a request; undefined for any other message. */
export function readChangeAnswer(bytes: Uint8Array, correlationId: bigint): ChangeAnswer | undefined {
  const response = new ChangeResponseDecoder();
  if (
    !response.wrapAndApplyHeader(sbeBuffer(bytes), 0, new MessageHeaderDecoder()) ||
    response.correlationId() !== correlationId
  ) {
    return undefined;
  }
  const statuses = ['DONE', 'UNDER_WAY', 'NOT_LEADER'] as const;
  return {
    status: statuses.find((name) => ChangeStatus[name] === response.status()) ?? 'REFUSED',
    text: response.text(),
  };
}
