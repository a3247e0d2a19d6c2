import type { Publication } from '../../../../src/client/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor, LogBufferDescriptor } from '../../../../src/protocol/internal.ts';
import type { StreamScenario } from './scenario.ts';

const HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;

/** The state of an entry in the log. */
export const EntryState = {
  /** Claimed, but not committed yet: nothing after it may be delivered. */
  CLAIMED: 0,
  /** Sent: it must be delivered. */
  SENT: 1,
  /** Aborted: subscribers must not see it. */
  ABORTED: 2,
  /** Its publisher died before committing it. The driver eventually turns it into padding. */
  ABANDONED: 3,
} as const;
export type EntryState = (typeof EntryState)[keyof typeof EntryState];

export interface JournalEntry {
  readonly startPosition: number;
  readonly endPosition: number;
  readonly length: number;
  /** The publisher and the sequence number of the message, from which its content is derived. */
  readonly publisher: number;
  readonly sequence: number;
  state: EntryState;
}

/** Everything that was ever put into one session of a stream, by position. Subscribers are checked against it. */
export class Journal {
  readonly stream: StreamScenario;
  readonly sessionId: number;
  /** Name of the publisher's host. */
  readonly host: string;
  readonly entries: JournalEntry[] = [];
  /** Length of the longest message with its headers, in bytes, which is also the maximum length of padding. */
  readonly maxFramedLength: number;
  readonly #publishers = new Set<number>();
  readonly #maxPayloadLength: number;
  #isRevoked = false;

  constructor(stream: StreamScenario, host: string, publication: Publication) {
    this.stream = stream;
    this.sessionId = publication.sessionId;
    this.host = host;
    this.maxFramedLength = publication.maxFramedLength;
    this.#maxPayloadLength = publication.maxPayloadLength;
  }

  /** Whether a publisher may still add to it. */
  get isOpen(): boolean {
    return this.#publishers.size > 0;
  }

  /** Whether the publisher revoked what subscribers have not read. */
  get isRevoked(): boolean {
    return this.#isRevoked;
  }

  join(publisher: number): void {
    this.#publishers.add(publisher);
  }

  /** Removes a publisher that has closed or died. What it claimed and did not commit is abandoned. */
  leave(publisher: number, options: { isRevoked?: boolean } = {}): void {
    this.#publishers.delete(publisher);
    this.#isRevoked ||= options.isRevoked ?? false;
    for (const entry of this.entries) {
      if (entry.publisher === publisher && entry.state === EntryState.CLAIMED) {
        entry.state = EntryState.ABANDONED;
      }
    }
  }

  /** Adds an entry. `endPosition` is what the publication returned. */
  add(endPosition: number, length: number, publisher: number, sequence: number, state: EntryState): JournalEntry {
    const startPosition = endPosition - this.#framedLength(length);
    const entry = { startPosition, endPosition, length, publisher, sequence, state };
    this.entries.push(entry);
    return entry;
  }

  /** Index of the first entry that starts at the position or after it. */
  firstFrom(position: number): number {
    let low = 0;
    let high = this.entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.entries[middle]!.startPosition < position) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Position of the first complete message for a subscriber that joins at `position`. */
  firstWholeFrom(position: number): number {
    const index = this.firstFrom(position);
    return this.entries[index]?.startPosition ?? this.entries.at(-1)?.endPosition ?? position;
  }

  /**
   * Index of the first entry, at `index` or later, that must be delivered; the number of entries when there is none.
   */
  nextSent(index: number): number {
    let next = index;
    while (next < this.entries.length && this.entries[next]!.state !== EntryState.SENT) {
      next++;
    }
    return next;
  }

  /** Offset, within a message's part of the log, of the frame that contains the message's byte `from`. */
  frameOffset(from: number): number {
    const frames = from / this.#maxPayloadLength;
    return frames * FrameDescriptor.alignFrameLength(this.#maxPayloadLength + HEADER_LENGTH);
  }

  #framedLength(length: number): number {
    return length <= this.#maxPayloadLength
      ? FrameDescriptor.alignFrameLength(length + HEADER_LENGTH)
      : LogBufferDescriptor.computeFragmentedFrameLength(length, this.#maxPayloadLength);
  }
}

/** The journals of a run. */
export class Journals {
  readonly all: Journal[] = [];
  readonly #bySession = new Map<string, Journal>();

  /** Returns the journal of a session, and creates it for the first publisher. */
  open(stream: StreamScenario, host: string, publication: Publication): Journal {
    const key = `${stream.streamId}/${publication.sessionId}`;
    const known = this.#bySession.get(key);
    if (known !== undefined) {
      return known;
    }
    const journal = new Journal(stream, host, publication);
    this.#bySession.set(key, journal);
    this.all.push(journal);
    return journal;
  }

  of(streamId: number, sessionId: number): Journal | undefined {
    return this.#bySession.get(`${streamId}/${sessionId}`);
  }
}
