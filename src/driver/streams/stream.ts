import type { AtomicCounter } from '../../agrona/internal.ts';
import type { RawLog } from '../logs/raw-log.ts';

/** A counter with a position in a stream. Another component updates it. */
export type ReadablePosition = Pick<AtomicCounter, 'id' | 'get' | 'close'>;

/** The part of a subscription that its streams use. */
export interface Subscriber {
  readonly registrationId: number;
  readonly streamId: number;
  readonly channel: string;
  /** Whether the stream waits for this subscriber when it is slow. */
  readonly isTether: boolean;
  /** Whether it rejoins after it was dropped for being too slow. */
  readonly isRejoin: boolean;
}

/** Notifies clients about changes to the images of single subscribers. */
export interface SubscriberNotices {
  /** Called when the subscriber is too slow for the stream, and must close its image. */
  onUnavailableImage(stream: Stream, subscriber: Subscriber): void;
  /** Called when the subscriber rejoins the stream, at its `joinPosition()`. */
  onAvailableImage(stream: Stream, subscriber: Subscriber, position: ReadablePosition): void;
  /** Called when the state of an untethered subscriber changes. */
  onUntetheredChange(
    stream: Stream,
    subscriber: Subscriber,
    oldState: UntetheredState,
    newState: UntetheredState,
  ): void;
}

/** The state of an untethered subscriber: active, about to be dropped, or waiting to rejoin. */
export type UntetheredState = 'ACTIVE' | 'LINGER' | 'RESTING';

/**
 *     ACTIVE --no more is written--> DRAINING --all was read--> LINGER --no longer needed--> (gone)
 *
 * While a stream lingers, its clients have time to release it, and remote receivers can still request missing data. A
 * stream that was revoked lingers at once.
 */
export type StreamState = 'ACTIVE' | 'DRAINING' | 'LINGER';

/**
 * The result of checking a stream, which tells the conductor what to do:
 *
 *     keep      nothing
 *     linger    the stream has started to linger: notify its subscribers that their images are unavailable
 *     gone      the stream is no longer needed: close it, and free its log
 */
export type StreamCheck = 'keep' | 'linger' | 'gone';

/**
 * A stream to which clients can subscribe: an IPC publication, a network publication that is read by spies, or the
 * image of a remote publication. The conductor owns it.
 */
export interface Stream {
  /** The id by which clients identify their images of the stream. */
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly channel: string;
  /** The source of the stream, as clients see it: 'host:port', or 'aeron:ipc'. */
  readonly sourceIdentity: string;
  /** The sender's credential as 'role:name', if the stream is a secured image. */
  readonly peer?: string | undefined;
  readonly rawLog: RawLog;
  readonly state: StreamState;
  readonly isAcceptingSubscribers: boolean;
  /** Returns the position at which a subscriber that joins now starts. */
  joinPosition(): number;
  addSubscriber(subscriber: Subscriber, position: ReadablePosition, nowNs: number): void;
  /** Removes a subscriber, and closes its position. */
  removeSubscriber(subscriber: Subscriber, position: ReadablePosition): void;
  /** Checks timeouts and moves the stream through its states; called once in each timer interval. */
  check(nowNs: number, notices: SubscriberNotices): StreamCheck;
  /** Frees the counters. The conductor frees the log later. */
  close(): void;
}
