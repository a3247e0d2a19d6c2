import type { ReadablePosition, Stream, Subscriber, SubscriberNotices, UntetheredState } from './stream.ts';

/** Durations in nanoseconds. */
export interface UntetheredTimeouts {
  /** The maximum time for which a subscriber may be too slow: `aeron.untethered.window.limit.timeout`. */
  readonly untetheredWindowLimitTimeoutNs: number;
  /**
   * The time for which it then still limits the stream, so that it can close its image:
   * `aeron.untethered.linger.timeout`.
   */
  readonly untetheredLingerTimeoutNs: number;
  /** The time after which it rejoins: `aeron.untethered.resting.timeout`. */
  readonly untetheredRestingTimeoutNs: number;
}

interface UntetheredSubscriber {
  readonly subscriber: Subscriber;
  readonly position: ReadablePosition;
  state: UntetheredState;
  /** The time at which the state changed, or an active subscriber was last fast enough. */
  timeOfLastUpdateNs: number;
}

/**
 * The subscribers of one stream, with their positions. The slowest one limits the stream, except that untethered
 * subscribers are dropped when they are too slow:
 *
 *     ACTIVE --too slow for too long--> LINGER --rejoin=true--> RESTING --rested--> ACTIVE
 *                                         \---- rejoin=false: forgotten
 *
 * Upstream: `io.aeron.driver.UntetheredSubscription`, and `checkUntetheredSubscriptions` of publications and images.
 */
export class Subscribers {
  /** The lowest position at the last `readPositions`; `Number.MAX_SAFE_INTEGER` without subscribers. */
  minPosition = Number.MAX_SAFE_INTEGER;
  /** The highest position at the last `readPositions`; 0 without subscribers. */
  maxPosition = 0;
  private readonly timeouts: UntetheredTimeouts;
  /** The positions that limit the stream. */
  private positions: ReadablePosition[] = [];
  private untethered: UntetheredSubscriber[] = [];

  constructor(timeouts: UntetheredTimeouts) {
    this.timeouts = timeouts;
  }

  /** Whether no subscriber limits the stream. */
  get isEmpty(): boolean {
    return this.positions.length === 0;
  }

  add(subscriber: Subscriber, position: ReadablePosition, nowNs: number): void {
    this.positions.push(position);
    if (!subscriber.isTether) {
      this.untethered.push({ subscriber, position, state: 'ACTIVE', timeOfLastUpdateNs: nowNs });
    }
  }

  /** Removes a subscriber, and closes its position. */
  remove(subscriber: Subscriber, position: ReadablePosition): void {
    this.removePosition(position);
    this.untethered = this.untethered.filter((other) => other.subscriber !== subscriber);
    position.close();
  }

  /** Reads all positions into `minPosition` and `maxPosition`. */
  readPositions(): void {
    const { positions } = this;
    let min = Number.MAX_SAFE_INTEGER;
    let max = 0;
    for (let i = 0; i < positions.length; i++) {
      const position = positions[i]!.get();
      min = Math.min(min, position);
      max = Math.max(max, position);
    }
    this.minPosition = min;
    this.maxPosition = max;
  }

  /** Whether all of them have consumed the stream up to a position. */
  haveConsumed(position: number): boolean {
    this.readPositions();
    return this.minPosition >= position;
  }

  /** @param windowLimit an untethered subscriber at or below this position is too slow */
  checkUntethered(nowNs: number, windowLimit: number, stream: Stream, notices: SubscriberNotices): void {
    const transition = (one: UntetheredSubscriber, state: UntetheredState) => {
      notices.onUntetheredChange(stream, one.subscriber, one.state, state);
      one.state = state;
      one.timeOfLastUpdateNs = nowNs;
    };
    for (const one of this.untethered) {
      const sinceUpdateNs = nowNs - one.timeOfLastUpdateNs;
      if (one.state === 'ACTIVE') {
        if (one.position.get() > windowLimit) {
          one.timeOfLastUpdateNs = nowNs;
        } else if (sinceUpdateNs >= this.timeouts.untetheredWindowLimitTimeoutNs) {
          notices.onUnavailableImage(stream, one.subscriber);
          transition(one, 'LINGER');
        }
      } else if (one.state === 'LINGER' && sinceUpdateNs >= this.timeouts.untetheredLingerTimeoutNs) {
        if (one.subscriber.isRejoin) {
          this.removePosition(one.position);
          transition(one, 'RESTING');
        } else {
          this.remove(one.subscriber, one.position);
        }
      } else if (
        one.state === 'RESTING' &&
        stream.state !== 'DRAINING' &&
        sinceUpdateNs >= this.timeouts.untetheredRestingTimeoutNs
      ) {
        notices.onAvailableImage(stream, one.subscriber, one.position);
        this.positions.push(one.position);
        transition(one, 'ACTIVE');
      }
    }
  }

  /** Closes all positions. */
  close(): void {
    for (const position of this.positions) {
      position.close();
    }
    for (const { position } of this.untethered) {
      position.close();
    }
    this.positions = [];
    this.untethered = [];
  }

  private removePosition(position: ReadablePosition): void {
    this.positions = this.positions.filter((other) => other !== position);
  }
}
