import { MILLISECOND_NS } from '../../../agrona/internal.ts';
import type { SocketAddress } from '../../../platform/mod.ts';
import { LOSS_MEMORY_NS } from '../../congestion-control/adaptive-congestion-control.ts';
import type { RoundTrip } from '../../congestion-control/round-trip.ts';
import { Pacer } from './pacer.ts';
import type { PublicationTransmitter } from './publication-transmitter.ts';
import { RepairQueue } from './repair-queue.ts';

/** Upstream's receivers repeat a NAK until the data arrives, which takes a little more than the base round-trip time. */
const LINGER_ROUND_TRIPS = 1.125;
const SHORTEST_TAIL_DELAY_NS = 2 * MILLISECOND_NS;

/** Retransmits a part of the log if it is still there. Returns the number of bytes sent. */
type Resend = (position: number, length: number, to: SocketAddress | undefined) => number;

/** The sender's half of adaptive congestion control: it sends repairs and then new data, at the pace of the path. */
export class PacedTransmitter {
  readonly roundTrip: RoundTrip;
  /** The time at which `send` can continue; Infinity unless it was held back. */
  deadlineNs: number = Number.POSITIVE_INFINITY;
  /** Until this time, the path counts as lossy. */
  lossyUntilNs: number = Number.NEGATIVE_INFINITY;
  private readonly transmitter: PublicationTransmitter;
  private readonly resend: Resend;
  private readonly pacer: Pacer;
  private readonly repairs: RepairQueue = new RepairQueue();

  constructor(transmitter: PublicationTransmitter, mtuLength: number, resend: Resend) {
    this.transmitter = transmitter;
    this.resend = resend;
    this.pacer = new Pacer(mtuLength);
    this.roundTrip = this.pacer.roundTrip;
  }

  /** The time from the last data to a heartbeat on a lossy path. Nothing else shows that the last datagram was lost. */
  get tailDelayNs(): number {
    return Math.max(Math.ceil(this.roundTrip.baseNs / 4), SHORTEST_TAIL_DELAY_NS);
  }

  /** Returns the bytes of new data that were sent from `position`, as `PublicationTransmitter.sendLog` does. */
  send(nowNs: number, position: number, window: number): number {
    const { pacer, repairs } = this;
    this.deadlineNs = Number.POSITIVE_INFINITY;
    while (repairs.length > 0 || window > 0) {
      const allowance = pacer.allowance(nowNs, Math.max(window, 0) + repairs.length);
      if (allowance === 0) {
        this.deadlineNs = pacer.deadlineNs;
        break;
      }
      if (repairs.length === 0) {
        const length = this.transmitter.sendLog(position, Math.min(window, allowance));
        pacer.onSent(length);
        return length;
      }
      const { next } = repairs;
      const length = this.resend(next.position, Math.min(next.end - next.position, allowance), next.to);
      repairs.onSent(length, nowNs);
      pacer.onResent(length);
    }
    return 0;
  }

  /** Measures the round trip if that is due. @param position the position of the sender */
  onFeedback(nowNs: number, position: number, isLoss: boolean): void {
    if (this.pacer.takeMeasurement(nowNs, position, isLoss)) {
      this.transmitter.sendRttRequest();
    }
  }

  /** Queues a repair for one destination, or for all. Returns false when too many are queued. */
  onNak(nowNs: number, position: number, length: number, to: SocketAddress | undefined): boolean {
    this.lossyUntilNs = nowNs + LOSS_MEMORY_NS;
    this.deadlineNs = nowNs;
    const lingerNs = Math.max(this.roundTrip.baseNs * LINGER_ROUND_TRIPS, MILLISECOND_NS);
    return length === 0 || this.repairs.add(position, position + length, to, nowNs - lingerNs);
  }
}
