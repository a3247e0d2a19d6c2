import { AtomicBuffer } from '../../../agrona/internal.ts';
import { BooleanType, MessageHeaderEncoder, type StopNoticeDecoder, StopNoticeEncoder } from '../../codecs/mod.ts';

/*
 * A word of flags extends the block of the schema, whose codecs are public and keep their length. Version 0.5.0 skips it.
 *
 *     │ header │ StopNotice │ flags (i32, little-endian) │
 */
const FLAGS_OFFSET = StopNoticeEncoder.BLOCK_LENGTH;
const BLOCK_LENGTH = FLAGS_OFFSET + 4;
const CAN_DEFER = 1;
const IS_RELEASED = 2;

export interface StopNotice {
  readonly leadershipTermId: number;
  /** From a leader: where the receiver needs a snapshot, or -1. From a follower: where it has ended its last one. */
  readonly logPosition: number;
  readonly memberId: number;
  /** From a leader: whether any member stops, so that the receiver must answer. */
  readonly isStopping: boolean;
  /** Whether the sender can stop without a snapshot. Such a leader also sets `isReleased`. */
  readonly canDefer?: boolean;
  /** From a leader: whether the other members no longer need the receiver. From a starting member: it requests its deferred snapshot. */
  readonly isReleased?: boolean;
}

export function encodeStopNotice(notice: StopNotice): AtomicBuffer {
  const buffer = AtomicBuffer.allocate(MessageHeaderEncoder.ENCODED_LENGTH + BLOCK_LENGTH);
  const header = new MessageHeaderEncoder();
  new StopNoticeEncoder()
    .wrapAndApplyHeader(buffer, 0, header)
    .leadershipTermId(notice.leadershipTermId)
    .logPosition(notice.logPosition)
    .memberId(notice.memberId)
    .isStopping(notice.isStopping ? BooleanType.TRUE : BooleanType.FALSE);
  header.blockLength(BLOCK_LENGTH);
  const flags = (notice.canDefer ? CAN_DEFER : 0) | (notice.isReleased ? IS_RELEASED : 0);
  buffer.putInt32(MessageHeaderEncoder.ENCODED_LENGTH + FLAGS_OFFSET, flags);
  return buffer;
}

export function decodeStopNotice(message: StopNoticeDecoder, blockLength: number): StopNotice {
  const flags = blockLength >= BLOCK_LENGTH ? message.buffer.view.getInt32(message.offset + FLAGS_OFFSET, true) : 0;
  const canDefer = (flags & CAN_DEFER) !== 0;
  return {
    leadershipTermId: message.leadershipTermId(),
    logPosition: message.logPosition(),
    memberId: message.memberId(),
    isStopping: message.isStopping() === BooleanType.TRUE,
    canDefer,
    isReleased: canDefer && (flags & IS_RELEASED) !== 0,
  };
}
