import { MILLISECOND_NS, NULL_VALUE } from '../../../agrona/internal.ts';
import type { CoreState } from './core-state.ts';
import { LONG_AGO_NS } from './long-ago.ts';
import type { Follower } from './tenure.ts';

const NO_LIMIT = Number.POSITIVE_INFINITY;
/** The longest wait for a minority. It covers a round trip between continents and a sync. */
const MAX_WAIT_NS = 500 * MILLISECOND_NS;
/** The share of its time for which a leader may wait for a minority. */
const WAIT_SHARE = 0.2;
/** A follower that has not reported for so long may be down, and is not waited for. */
const SILENCE_NS = 250 * MILLISECOND_NS;
/** A receiver also drops what is half a term beyond its last status message. This allows for its age, and for one more message. */
const MAX_MARGIN_LENGTH = 128 * 1024;

/**
 * Makes a leader wait briefly for followers that would otherwise miss the live log:
 *
 * - The log is sent at the pace of the fastest follower, and only half a term buffer can be retransmitted. So the leader stays
 *   within that distance of the others.
 * - A catch-up ends when the follower reports the very end of the log, which a busy leader has always moved by then. So the log
 *   stands still for a follower that has come close.
 *
 * A token bucket bounds the waiting. Once it is empty, the leader waits for nobody until it is full again. A member that is
 * being added has to follow for a while, so it is waited for without tokens, as long as it makes progress.
 */
export class AppendLimit {
  readonly #state: CoreState;
  #budgetNs = MAX_WAIT_NS;
  #isExhausted = false;
  #isWaiting = false;
  #updatedNs = LONG_AGO_NS;
  /** The end of the log at `#roundNs`. A follower is close if it has that much `MAX_WAIT_NS` later. */
  #roundPosition = NO_LIMIT;
  #roundNs = LONG_AGO_NS;
  #joining: Follower | undefined;
  #newcomerPosition: number = NULL_VALUE;
  #newcomerProgressNs: number = LONG_AGO_NS;

  constructor(state: CoreState) {
    this.#state = state;
  }

  /** Called in every duty cycle of a leader. Returns the position from which no message may be appended now. */
  update(termBufferLength: number): number {
    const { commitPosition, membership, nowNs, publicationPosition, tenure } = this.#state;
    this.#spend(nowNs);
    const isRoundOver = nowNs - this.#roundNs >= MAX_WAIT_NS;
    let slowest = NO_LIMIT;
    let joining: Follower | undefined;
    for (const member of membership.peers) {
      const follower = tenure!.follower(member);
      const { catchup, isLive, matchPosition, timeOfLastReportNs } = follower;
      if (this.#isExhausted || matchPosition === NULL_VALUE || nowNs - timeOfLastReportNs >= SILENCE_NS) {
        continue;
      }
      if (catchup !== 'none' && (follower === this.#joining || (isRoundOver && matchPosition >= this.#roundPosition))) {
        joining = follower;
      } else if (
        isLive &&
        member !== membership.newcomer?.member &&
        publicationPosition - matchPosition < 0.75 * termBufferLength
      ) {
        slowest = Math.min(slowest, matchPosition);
      }
    }
    if (isRoundOver) {
      this.#roundNs = nowNs;
      this.#roundPosition = publicationPosition;
    }
    this.#joining = joining;
    const distance = termBufferLength / 2 - Math.min(termBufferLength / 4, MAX_MARGIN_LENGTH);
    const limit = joining === undefined ? slowest + distance : publicationPosition;
    // While the quorum is about as far behind, the wait is not for a minority.
    this.#isWaiting =
      joining !== undefined || (publicationPosition >= limit && commitPosition - slowest > distance / 2);
    return Math.min(limit, this.#positionOfNewcomer(termBufferLength) + distance);
  }

  #positionOfNewcomer(termBufferLength: number): number {
    const { membership, nowNs, publicationPosition, tenure } = this.#state;
    if (membership.newcomer?.isAdmitted !== true) {
      return NO_LIMIT;
    }
    const { isLive, matchPosition } = tenure!.follower(membership.newcomer.member);
    if (matchPosition !== this.#newcomerPosition || matchPosition >= publicationPosition) {
      this.#newcomerPosition = matchPosition;
      this.#newcomerProgressNs = nowNs;
    }
    const isNear = matchPosition !== NULL_VALUE && publicationPosition - matchPosition < 0.75 * termBufferLength;
    return isLive && isNear && nowNs - this.#newcomerProgressNs < SILENCE_NS ? matchPosition : NO_LIMIT;
  }

  #spend(nowNs: number): void {
    const rate = this.#isWaiting ? -1 : WAIT_SHARE / (1 - WAIT_SHARE);
    this.#budgetNs = Math.max(0, Math.min(MAX_WAIT_NS, this.#budgetNs + rate * (nowNs - this.#updatedNs)));
    this.#updatedNs = nowNs;
    this.#isExhausted = this.#isExhausted ? this.#budgetNs < MAX_WAIT_NS : this.#budgetNs === 0;
  }
}
