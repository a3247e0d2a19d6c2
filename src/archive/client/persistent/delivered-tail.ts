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

/** The checksum of everything that was delivered before a position. */
class Checkpoint {
  position = Number.POSITIVE_INFINITY;
  readonly sums: Int32Array = new Int32Array(2);
}

/**
 * A running checksum of the delivered fragments, which shows whether a recording ends with the same ones. A publisher that
 * extends a recording reuses the positions of messages that were never recorded. Only their content reveals that: a replay
 * replaces session ids, and the catalog does not say where a recording was extended.
 */
export class DeliveredTail {
  private readonly sums = new Int32Array(2);
  private bytesToCheckpoint = 0;
  /** Oldest first. */
  readonly #checkpoints: [Checkpoint, Checkpoint] = [new Checkpoint(), new Checkpoint()];

  beforePoll(image: Image): void {
    if (this.bytesToCheckpoint <= 0) {
      const oldest = this.#checkpoints[0];
      oldest.position = image.position;
      oldest.sums.set(this.sums);
      this.#checkpoints.reverse();
      this.bytesToCheckpoint = CHECKPOINT_DISTANCE;
    }
  }

  add(buffer: AtomicBuffer, offset: number, length: number): void {
    this.bytesToCheckpoint -= HEADER_LENGTH + length;
    addFragment(this.sums, buffer, offset, length);
  }

  /** Returns a handler that also adds each fragment, unless it is aborted. */
  adding(handler: ControlledFragmentHandler): ControlledFragmentHandler {
    return (buffer, offset, length, header) => {
      const { sums, bytesToCheckpoint } = this;
      const plain = sums[0]!;
      const ordered = sums[1]!;
      // Added first, because a handler that throws has consumed the fragment.
      this.add(buffer, offset, length);
      const action = handler(buffer, offset, length, header);
      if (action === ControlledFragmentAction.ABORT) {
        sums[0] = plain;
        sums[1] = ordered;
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
    const sums = from.sums.slice();
    const add: FragmentHandler = (buffer, offset, length) => addFragment(sums, buffer, offset, length);
    while (replay.position < position) {
      if (replay.isClosed || replay.isEndOfStream) {
        throw new ArchiveError(`the replay ended early, at ${replay.position} instead of ${position}`);
      }
      yield replay.boundedPoll(add, position, FRAGMENT_LIMIT);
    }
    return replay.position === position && sums.every((sum, i) => sum === this.sums[i]);
  }
}

/** Fletcher's checksum over words, with a rotation so that high bits count too. A CRC would cost several times as much. */
function addFragment(sums: Int32Array, { i32: words }: AtomicBuffer, offset: number, length: number): void {
  const end = (offset + length) >> 2;
  const rest = (length & 3) === 0 ? 0 : words[end]! << (32 - 8 * (length & 3));
  let plain = (sums[0]! + rest) | 0;
  let ordered = (Math.imul(sums[1]! ^ length, 0x01000193) + plain) | 0;
  for (let i = offset >> 2; i < end; i++) {
    plain = (plain + words[i]!) | 0;
    ordered = (((ordered << 5) | (ordered >>> 27)) + plain) | 0;
  }
  sums[0] = plain;
  sums[1] = ordered;
}
