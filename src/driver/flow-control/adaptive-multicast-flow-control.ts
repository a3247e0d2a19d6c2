import { type AtomicBuffer, MILLISECOND_NS } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { LogBufferDescriptor, StatusMessageFlyweight } from '../../protocol/internal.ts';
import { MaxMulticastFlowControl } from './max-multicast-flow-control.ts';

/** More than two of upstream's intervals between status messages. */
const RECEIVER_TIMEOUT_NS = 500 * MILLISECOND_NS;
/** Further receivers do not hold the stream back. */
const MAX_RECEIVERS = 64;

interface Receiver {
  readonly address: string;
  limit: number;
  timeNs: number;
}

/**
 * Follows the fastest receiver up to the initial window, and the slowest one beyond it. So no receiver makes the stream slower
 * than it is with `max` and static windows. With `max` alone, a window of half a term would leave behind, for good, any
 * receiver that waits for a retransmission.
 */
export class AdaptiveMulticastFlowControl extends MaxMulticastFlowControl {
  private readonly initialWindowLength: number;
  private readonly receivers: Receiver[] = [];

  constructor(retransmitReceiverWindowMultiple: number, initialWindowLength: number) {
    super(retransmitReceiverWindowMultiple);
    this.initialWindowLength = initialWindowLength;
  }

  override onStatusMessage(
    buffer: AtomicBuffer,
    offset: number,
    receiverAddress: SocketAddress,
    senderLimit: number,
    initialTermId: number,
    positionBitsToShift: number,
    timeNs: number = 0,
  ): number {
    const position = LogBufferDescriptor.computePosition(
      StatusMessageFlyweight.consumptionTermId(buffer, offset),
      StatusMessageFlyweight.consumptionTermOffset(buffer, offset),
      positionBitsToShift,
      initialTermId,
    );
    const windowLength = StatusMessageFlyweight.receiverWindowLength(buffer, offset);
    const lowestLimit = this.track(receiverAddress.key, position + windowLength, timeNs);
    return Math.max(senderLimit, lowestLimit, position + Math.min(windowLength, this.initialWindowLength));
  }

  /** Returns the lowest limit of the live receivers. */
  private track(address: string, limit: number, timeNs: number): number {
    const { receivers } = this;
    let lowestLimit = limit;
    let isKnown = false;
    for (let i = receivers.length - 1; i >= 0; i--) {
      const receiver = receivers[i]!;
      if (receiver.address === address) {
        isKnown = true;
        receiver.limit = limit;
        receiver.timeNs = timeNs;
      } else if (timeNs - receiver.timeNs > RECEIVER_TIMEOUT_NS) {
        receivers.splice(i, 1);
      } else {
        lowestLimit = Math.min(lowestLimit, receiver.limit);
      }
    }
    if (!isKnown && receivers.length < MAX_RECEIVERS) {
      receivers.push({ address, limit, timeNs });
    }
    return lowestLimit;
  }
}
