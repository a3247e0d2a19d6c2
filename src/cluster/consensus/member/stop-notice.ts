import { AtomicBuffer } from '../../../agrona/internal.ts';
import { BooleanType, MessageHeaderEncoder, type StopNoticeDecoder, StopNoticeEncoder } from '../../codecs/mod.ts';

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
  const buffer = AtomicBuffer.allocate(MessageHeaderEncoder.ENCODED_LENGTH + StopNoticeEncoder.BLOCK_LENGTH);
  new StopNoticeEncoder()
    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
    .leadershipTermId(notice.leadershipTermId)
    .logPosition(notice.logPosition)
    .memberId(notice.memberId)
    .isStopping(notice.isStopping ? BooleanType.TRUE : BooleanType.FALSE)
    .canDefer(notice.canDefer ? BooleanType.TRUE : BooleanType.FALSE)
    .isReleased(notice.isReleased ? BooleanType.TRUE : BooleanType.FALSE);
  return buffer;
}

export function decodeStopNotice(message: StopNoticeDecoder, blockLength: number): StopNotice {
  // The block of 0.5.0 ends after `isStopping`.
  const canDefer = blockLength >= StopNoticeEncoder.BLOCK_LENGTH && message.canDefer() === BooleanType.TRUE;
  return {
    leadershipTermId: message.leadershipTermId(),
    logPosition: message.logPosition(),
    memberId: message.memberId(),
    isStopping: message.isStopping() === BooleanType.TRUE,
    canDefer,
    isReleased: canDefer && message.isReleased() === BooleanType.TRUE,
  };
}
