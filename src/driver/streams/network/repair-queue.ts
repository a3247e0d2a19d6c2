import type { SocketAddress } from '../../../platform/mod.ts';

/** The maximum number of repairs that wait or linger. Further NAKs are ignored until receivers repeat them. */
const MAX_REPAIRS = 1024;

/** A part of one term that a receiver has requested. */
interface Repair {
  readonly start: number;
  readonly end: number;
  /** The destination that needs it; undefined for all. */
  readonly to: SocketAddress | undefined;
  /** The position up to which it was sent. */
  position: number;
  sentNs: number;
}

/** The retransmissions of a paced publication, in the order of their NAKs. */
export class RepairQueue {
  /** The bytes that wait. */
  length: number = 0;
  /** Those before `sentCount` are complete, and linger. */
  private readonly repairs: Repair[] = [];
  private sentCount: number = 0;

  /** The repair to continue with, while `length` is above 0. */
  get next(): Readonly<Repair> {
    return this.repairs[this.sentCount]!;
  }

  /**
   * Adds a request, without what waits already or may still be on its way. Returns false when the queue is full.
   * @param arrivedNs what was sent before this time had arrived when the receiver sent its NAK, or is lost
   */
  add(position: number, end: number, to: SocketAddress | undefined, arrivedNs: number): boolean {
    const { repairs } = this;
    while (this.sentCount > 0 && repairs[0]!.sentNs < arrivedNs) {
      repairs.shift();
      this.sentCount--;
    }
    if (repairs.some((repair) => repair.to === to && repair.start <= position && position < repair.end)) {
      return true;
    }
    if (repairs.length >= MAX_REPAIRS) {
      return false;
    }
    repairs.push({ start: position, end, to, position, sentNs: 0 });
    this.length += end - position;
    return true;
  }

  /** Advances `next`. If nothing could be sent, it is given up: the receiver asks again. */
  onSent(length: number, nowNs: number): void {
    const repair = this.repairs[this.sentCount]!;
    const position = length === 0 ? repair.end : Math.min(repair.position + length, repair.end);
    this.length -= position - repair.position;
    repair.position = position;
    if (position === repair.end) {
      repair.sentNs = nowNs;
      this.sentCount++;
    }
  }
}
