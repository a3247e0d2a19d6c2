import { MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import { RttMeasurementFlyweight } from '../../../protocol/internal.ts';

/** With IP, UDP and encryption, these fit an MTU of 1500, of 1404 to 1460 (most tunnels), of 1280 (all of IPv6), and of 576. */
const LENGTHS = [1408, 1344, 1184, 480];
export const SHORTEST_PROBE_LENGTH: number = RttMeasurementFlyweight.HEADER_LENGTH;

/** A length counts as lost when so many of the shortest probes have come back since it last did. Each follows two long ones. */
const ROUNDS_PER_VERDICT = 4;
/** A wrong verdict only costs some speed, so it comes early. The user is told later. */
const ROUNDS_PER_REPORT = 3 * ROUNDS_PER_VERDICT;

const SEARCH_INTERVAL_NS = 10 * MILLISECOND_NS;
const DOUBT_INTERVAL_NS = SECOND_NS;
/** How often a narrow path is tried again. */
const RAISE_INTERVAL_NS = 30 * SECOND_NS;

/**
 * Finds the longest datagram that reaches one receiver, from the echoes of padded probes, as in RFC 8899. ICMP cannot tell: the
 * networks that drop fragments usually drop that too.
 */
export class PathLimit {
  /** The longest datagram that is known to arrive, or the MTU of the stream while there is no such doubt. */
  length: number;
  /** Whether the receiver joins pieces; undefined until it has answered. */
  joinsPieces: boolean | undefined;
  /** The lengths of one round, in the order in which they are sent. */
  readonly probeLengths: readonly number[];
  readonly #mtuLength: number;
  #probedNs = Number.NEGATIVE_INFINITY;
  /** The rounds since a probe of the MTU came back; -1 until the end of that one. */
  #rounds = 0;
  #longestEcho = 0;
  #isWide = false;

  constructor(mtuLength: number) {
    this.length = mtuLength;
    this.#mtuLength = mtuLength;
    this.probeLengths = [mtuLength, mtuLength, ...LENGTHS.filter((each) => each < mtuLength), SHORTEST_PROBE_LENGTH];
  }

  /**
   * Returns whether to send a round of probes now.
   * @param isLoss whether a retransmission has failed; otherwise the receiver has only reported its status
   */
  takeTurn(nowNs: number, isLoss: boolean): boolean {
    const isSettled = this.#isWide || this.#rounds >= ROUNDS_PER_REPORT;
    const statusIntervalNs = this.#isWide ? Number.POSITIVE_INFINITY : RAISE_INTERVAL_NS;
    const settledIntervalNs = isLoss ? DOUBT_INTERVAL_NS : statusIntervalNs;
    if (nowNs - this.#probedNs < (isSettled ? settledIntervalNs : SEARCH_INTERVAL_NS)) {
      return false;
    }
    this.#probedNs = nowNs;
    return true;
  }

  /** Returns whether it is now certain that long datagrams are lost. */
  onEcho(length: number, joinsPieces: boolean): boolean {
    this.joinsPieces = joinsPieces;
    if (length === this.#mtuLength) {
      this.length = length;
      this.#rounds = -1;
      this.#longestEcho = 0;
      this.#isWide = true;
      return false;
    }
    if (this.#rounds >= 0 && this.probeLengths.includes(length)) {
      this.#longestEcho = Math.max(this.#longestEcho, length);
    }
    if (length !== SHORTEST_PROBE_LENGTH || ++this.#rounds === 0) {
      return false;
    }
    this.#isWide = false;
    if (this.#rounds % ROUNDS_PER_VERDICT === 0) {
      this.length = this.#longestEcho;
      this.#longestEcho = this.#rounds < ROUNDS_PER_REPORT ? this.length : 0;
    }
    return this.#rounds >= ROUNDS_PER_REPORT;
  }
}
