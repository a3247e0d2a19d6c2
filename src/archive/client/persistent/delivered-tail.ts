import { type AtomicBuffer, KIB, type Procedure } from '../../../agrona/internal.ts';
import {
  ControlledFragmentAction,
  type ControlledFragmentHandler,
  type FragmentHandler,
  type Image,
} from '../../../client/internal.ts';
import { DataHeaderFlyweight } from '../../../protocol/internal.ts';
import { ArchiveError } from '../errors.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;
const CHECKPOINT_DISTANCE = 16 * KIB;
const FRAGMENT_LIMIT = 1024;

/** Fletcher's checksum over words, with a rotation so that high bits count too. A CRC would cost several times as much. */
class Sums {
  plain = 0;
  ordered = 0;

  add({ i32: words }: AtomicBuffer, offset: number, length: number): void {
    const end = (offset + length) >> 2;
    const rest = (length & 3) === 0 ? 0 : words[end]! << (32 - 8 * (length & 3));
    let plain = (this.plain + rest) | 0;
    let ordered = (Math.imul(this.ordered ^ length, 0x01000193) + plain) | 0;
    for (let i = offset >> 2; i < end; i++) {
      plain = (plain + words[i]!) | 0;
      ordered = (((ordered << 5) | (ordered >>> 27)) + plain) | 0;
    }
    this.set(plain, ordered);
  }

  set(plain: number, ordered: number): void {
    this.plain = plain;
    this.ordered = ordered;
  }
}

/** The checksum of everything that was delivered before a position. */
class Checkpoint {
  position: number = Number.POSITIVE_INFINITY;
  readonly sums: Sums = new Sums();
}

/**
 * A running checksum of the delivered fragments, which shows whether a recording ends with the same ones. A publisher that
 * extends a recording reuses the positions of messages that were never recorded. Only their content reveals that: a replay
 * replaces session ids, and the catalog does not say where a recording was extended.
 */
export class DeliveredTail {
  private readonly sums = new Sums();
  private bytesToCheckpoint = 0;
  /** Oldest first. */
  readonly #checkpoints: [Checkpoint, Checkpoint] = [new Checkpoint(), new Checkpoint()];

  beforePoll(image: Image): void {
    if (this.bytesToCheckpoint <= 0) {
      const oldest = this.#checkpoints[0];
      oldest.position = image.position;
      oldest.sums.set(this.sums.plain, this.sums.ordered);
      this.#checkpoints.reverse();
      this.bytesToCheckpoint = CHECKPOINT_DISTANCE;
    }
  }

  add(buffer: AtomicBuffer, offset: number, length: number): void {
    this.bytesToCheckpoint -= HEADER_LENGTH + length;
    this.sums.add(buffer, offset, length);
  }

  /** Returns a handler that also adds each fragment, unless it is aborted. */
  adding(handler: ControlledFragmentHandler): ControlledFragmentHandler {
    return (buffer, offset, length, header) => {
      const { sums, bytesToCheckpoint } = this;
      const { plain, ordered } = sums;
      // Added first, because a handler that throws has consumed the fragment.
      this.add(buffer, offset, length);
      const action = handler(buffer, offset, length, header);
      if (action === ControlledFragmentAction.ABORT) {
        sums.set(plain, ordered);
        this.bytesToCheckpoint = bytesToCheckpoint;
      }
      return action;
    };
  }

  /** Returns the oldest checkpoint from `start` and before `end`. */
  findCheckpoint(start: number, end: number): Checkpoint | undefined {
    return this.#checkpoints.find(({ position }) => position >= start && position < end);
  }

  /**
   * Reads a replay from a checkpoint up to the subscriber's position, and returns whether it has the delivered fragments.
   * @throws ArchiveError when the replay breaks off
   */
  *matches(replay: Image, from: Checkpoint, position: number): Procedure<boolean> {
    const sums = Object.assign(new Sums(), from.sums);
    const add: FragmentHandler = (buffer, offset, length) => sums.add(buffer, offset, length);
    while (replay.position < position) {
      if (replay.isClosed || replay.isEndOfStream) {
        throw new ArchiveError(`the replay ended early, at ${replay.position} instead of ${position}`);
      }
      yield replay.boundedPoll(add, position, FRAGMENT_LIMIT);
    }
    return replay.position === position && sums.plain === this.sums.plain && sums.ordered === this.sums.ordered;
  }
}
