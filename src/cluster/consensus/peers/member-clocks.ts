import { AtomicBuffer, type AtomicCounter, type ErrorHandler, SECOND_NS } from '../../../agrona/internal.ts';
import { MemberClockEncoder, MessageHeaderEncoder } from '../../codecs/mod.ts';
import { ClusterEvent, describeClockDifference, describeTimeAhead } from '../../protocol/mod.ts';
import type { AgreedClock } from '../member/agreed-clock.ts';
import type { Roster } from '../member/roster.ts';
import type { MemberLinks } from './member-links.ts';

const INTERVAL_NS = SECOND_NS;
/**
 * The number of consecutive checks after which a difference is reported. A shorter one comes from a pause, or from a
 * delayed message.
 */
const TIMES_SEEN = 5;
const LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + MemberClockEncoder.BLOCK_LENGTH;

export interface MemberClocksParts {
  readonly clock: AgreedClock;
  readonly memberId: number;
  readonly roster: Pick<Roster, 'peers'>;
  readonly links: Pick<MemberLinks, 'offer'>;
  /** Shows the difference between the clock of this member and the others. */
  readonly difference: AtomicCounter | undefined;
  readonly report: ErrorHandler;
}

/** Sends the clock of this member to the others, and warns operators when it differs from theirs. */
export class MemberClocks {
  readonly #p: MemberClocksParts;
  readonly #buffer = AtomicBuffer.allocate(LENGTH);
  readonly #encoder = new MemberClockEncoder().wrapAndApplyHeader(this.#buffer, 0, new MessageHeaderEncoder());
  #nextNs = Number.NEGATIVE_INFINITY;
  /**
   * The number of consecutive checks in which the clock of this member has differed from the others, and in which the
   * cluster time has differed from most clocks.
   */
  #timesDifferent = 0;
  #timesAhead = 0;

  constructor(parts: MemberClocksParts) {
    this.#p = parts;
    this.#encoder.memberId(parts.memberId);
  }

  /** Sends the time to one member at once: a candidate must know the clocks of a majority before it leads. */
  tell(memberId: number): void {
    const { ownMs, trustedMs = 0 } = this.#p.clock;
    this.#encoder.epochMs(Math.floor(ownMs)).trustedMs(trustedMs);
    this.#p.links.offer(memberId, this.#buffer, LENGTH);
  }

  poll(nowNs: number): void {
    if (nowNs < this.#nextNs) {
      return;
    }
    if (nowNs > this.#nextNs + INTERVAL_NS) {
      // While this thread was busy, the messages of the others were waiting, so their clocks seem to be slow.
      this.#timesDifferent = 0;
      this.#timesAhead = 0;
    }
    this.#nextNs = nowNs + INTERVAL_NS;
    const { clock, memberId, roster } = this.#p;
    clock.hear(memberId, clock.ownMs);
    for (const { id } of roster.peers) {
      this.tell(id);
    }
    this.#compare();
  }

  #compare(): void {
    const { clock, difference, memberId } = this.#p;
    const differenceMs = clock.differenceMs(memberId);
    const text = describeClockDifference(memberId, differenceMs);
    this.#timesDifferent = this.#reportLasting(
      this.#timesDifferent,
      text && `${text}; let all machines synchronise their clocks, for example with chrony`,
    );
    if (text === undefined || this.#timesDifferent >= TIMES_SEEN) {
      difference?.setRelease(Math.round(differenceMs));
    }
    this.#timesAhead = this.#reportLasting(this.#timesAhead, describeTimeAhead(clock.aheadMs));
  }

  /** Reports a difference once, when it has lasted for long enough. Returns the number of consecutive checks. */
  #reportLasting(timesSeen: number, text: string | undefined): number {
    if (text !== undefined && timesSeen + 1 === TIMES_SEEN) {
      this.#p.report(new ClusterEvent(text));
    }
    return text === undefined ? 0 : timesSeen + 1;
  }
}
