import { AtomicBuffer } from '../../agrona/internal.ts';
import type { DirectBufferVector } from '../../client/internal.ts';
import { MessageHeaderEncoder, SessionMessageHeaderEncoder } from '../codecs/mod.ts';

/*
 * The header of every application message, on the ingress, in the log and on the egress:
 *
 *      0                 8                    16                24                32
 *     +-----------------+--------------------+-----------------+-----------------+----------
 *     | message header: | leadership term id | session id      | timestamp       | message
 *     | template 1,     |                    |                 |                 | ...
 *     | schema 111      |                    |                 |                 |
 *     +-----------------+--------------------+-----------------+-----------------+----------
 *
 * Messages that a service offers to its own cluster carry the id of the service in place of the session id.
 */
/** The offset of the session id in the header. */
export const SESSION_ID_OFFSET: number = MessageHeaderEncoder.ENCODED_LENGTH + 8;
const TIMESTAMP_OFFSET = SESSION_ID_OFFSET + 8;

/**
 * The length in bytes of the header of an application message. A claim of `tryClaim` begins with the header; write the
 * message at `claim.offset + SESSION_HEADER_LENGTH`.
 */
export const SESSION_HEADER_LENGTH: number =
  MessageHeaderEncoder.ENCODED_LENGTH + SessionMessageHeaderEncoder.BLOCK_LENGTH;

/**
 * The length to claim for a message of `length` bytes and its header. A negative length stays negative, so that the
 * publication refuses it before anything is claimed.
 */
export function claimLengthOf(length: number): number {
  return length < 0 ? length : SESSION_HEADER_LENGTH + length;
}

/** The header for the messages of one sender. It stays encoded, and is changed in place. */
export class SessionHeader {
  /** The encoded header. Only the methods of this class may change it. */
  readonly buffer: AtomicBuffer = AtomicBuffer.allocate(SESSION_HEADER_LENGTH);
  private readonly encoder = new SessionMessageHeaderEncoder();
  private readonly vectors: DirectBufferVector[] = [{ buffer: this.buffer }];

  constructor() {
    this.encoder.wrapAndApplyHeader(this.buffer, 0, new MessageHeaderEncoder());
  }

  get leadershipTermId(): number {
    return this.buffer.getInt64(MessageHeaderEncoder.ENCODED_LENGTH);
  }

  set leadershipTermId(leadershipTermId: number) {
    this.encoder.leadershipTermId(leadershipTermId);
  }

  set clusterSessionId(clusterSessionId: number) {
    this.encoder.clusterSessionId(BigInt(clusterSessionId));
  }

  set timestamp(timestamp: bigint) {
    this.encoder.timestamp(timestamp);
  }

  /** Copies the timestamp from `offset` of `source`. Copying two words is much faster than creating a bigint. */
  copyTimestamp(source: AtomicBuffer, offset: number): void {
    const { view } = this.buffer;
    view.setInt32(TIMESTAMP_OFFSET, source.view.getInt32(offset, true), true);
    view.setInt32(TIMESTAMP_OFFSET + 4, source.view.getInt32(offset + 4, true), true);
  }

  /** Sets the session id, given as its low and its high 32 bits, and returns the encoded header. */
  stamp(low: number, high: number): AtomicBuffer {
    const { view } = this.buffer;
    view.setInt32(SESSION_ID_OFFSET, low, true);
    view.setInt32(SESSION_ID_OFFSET + 4, high, true);
    return this.buffer;
  }

  /** The header followed by the parts of a message. The list is valid until the next call. */
  before(parts: readonly DirectBufferVector[]): readonly DirectBufferVector[] {
    this.vectors.length = 1;
    for (const part of parts) {
      this.vectors.push(part);
    }
    return this.vectors;
  }
}
