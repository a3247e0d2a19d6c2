import { RECEIVERS_MAX } from '../../flow-control/min-multicast-flow-control.ts';

interface Receiver {
  readonly receiverId: bigint;
  timeOfLastStatusMessageNs: number;
}

/**
 * Tracks the live receivers of one publication: those that have sent feedback within the connection timeout, and have
 * not reported the end of the stream.
 *
 * Upstream: `io.aeron.driver.ReceiverLivenessTracker`.
 */
export class ReceiverLivenessTracker {
  private readonly receivers: Receiver[] = [];

  get hasReceivers(): boolean {
    return this.receivers.length > 0;
  }

  /** The time at which the most silent receiver was last heard; -Infinity without receivers. */
  get timeOfOldestNs(): number {
    let timeNs = this.hasReceivers ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY;
    for (const receiver of this.receivers) {
      timeNs = Math.min(timeNs, receiver.timeOfLastStatusMessageNs);
    }
    return timeNs;
  }

  /** Tracks the receiver, unless there are too many: the others keep the publication connected too. */
  onStatusMessage(receiverId: bigint, nowNs: number): void {
    const index = this.indexOf(receiverId);
    if (index >= 0) {
      this.receivers[index]!.timeOfLastStatusMessageNs = nowNs;
    } else if (this.receivers.length < RECEIVERS_MAX) {
      this.receivers.push({ receiverId, timeOfLastStatusMessageNs: nowNs });
    }
  }

  /** Removes a receiver. Returns whether it was known. */
  onRemoteClose(receiverId: bigint): boolean {
    const index = this.indexOf(receiverId);
    if (index >= 0) {
      this.removeAt(index);
    }
    return index >= 0;
  }

  /** Removes all receivers. */
  clear(): void {
    this.receivers.length = 0;
  }

  /** Removes the receivers that have been silent for `timeoutNs`. */
  onIdle(nowNs: number, timeoutNs: number): void {
    for (let i = this.receivers.length - 1; i >= 0; i--) {
      if (this.receivers[i]!.timeOfLastStatusMessageNs + timeoutNs <= nowNs) {
        this.removeAt(i);
      }
    }
  }

  private indexOf(receiverId: bigint): number {
    const { receivers } = this;
    for (let i = 0; i < receivers.length; i++) {
      if (receivers[i]!.receiverId === receiverId) {
        return i;
      }
    }
    return -1;
  }

  private removeAt(index: number): void {
    this.receivers[index] = this.receivers[this.receivers.length - 1]!;
    this.receivers.pop();
  }
}
