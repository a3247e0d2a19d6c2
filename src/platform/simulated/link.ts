import type { Prng } from './prng.ts';

/**
 * The properties of one direction of a link between two hosts. Probabilities are from 0 to 1 and apply to each
 * datagram.
 */
export interface LinkFaults {
  /** Transmission time of a datagram. */
  readonly latencyNs: number;
  /** Maximum additional time, drawn for each datagram. It never changes the order. */
  readonly jitterNs: number;
  /** Probability that a datagram is lost. */
  readonly loss: number;
  /** Probability that a datagram arrives twice. */
  readonly duplicate: number;
  /** Probability that a datagram is delayed by up to `reorderDelayNs`, so that later ones overtake it. */
  readonly reorder: number;
  readonly reorderDelayNs: number;
  /** Probability that a datagram arrives with a wrong bit that the 16-bit checksum of UDP does not detect. */
  readonly damage: number;
  /**
   * Probability that the sender's system does not accept a datagram: `send` returns false, and `sendBatch` stops early.
   */
  readonly refuse: number;
  /** Bytes per second, including IP and UDP headers; 0 for no limit. */
  readonly bandwidth: number;
  /** Maximum number of bytes that wait because of the bandwidth. Further datagrams are lost. */
  readonly queueLength: number;
  /** Whether the bandwidth is that of a policer: nothing waits, and `queueLength` is the longest burst that passes. */
  readonly isPoliced?: boolean;
  /** Whether all datagrams in this direction are lost. */
  readonly isDown: boolean;
  /** Datagrams to these ports are lost, as behind a firewall. */
  readonly blockedPorts?: readonly number[];
  /** Longer packets, including IP and UDP headers, are lost, as in a tunnel that drops fragments; 0 for no limit. */
  readonly mtu?: number;
}

export const CLEAN_LINK: LinkFaults = {
  latencyNs: 50_000,
  jitterNs: 0,
  loss: 0,
  duplicate: 0,
  reorder: 0,
  reorderDelayNs: 1_000_000,
  damage: 0,
  refuse: 0,
  bandwidth: 0,
  queueLength: 1024 * 1024,
  isDown: false,
};

/** Length of IPv4 and UDP headers, which count towards the bandwidth. */
const HEADER_LENGTH = 28;

/** In half of all damaged datagrams, the wrong bit is among the first bytes, where protocols have their headers. */
const LIKELY_DAMAGED_LENGTH = 40;

/** The fate of a datagram: the reason for its loss, or the arrival times of its copies. */
export interface Fate {
  readonly lostTo: 'down' | 'loss' | 'queue' | undefined;
  readonly arrivalsNs: readonly number[];
}

/**
 * One direction between two hosts, or a host's loopback. Datagrams arrive in the order in which they were sent, except
 * for the effects of `reorder` and `duplicate`.
 */
export class Link {
  /** Number of datagrams that have been sent and have not arrived. */
  inFlight = 0;
  readonly #random: Prng;
  readonly #clean: LinkFaults;
  #faults: LinkFaults;
  #lastArrivalNs = 0;
  #busyUntilNs = 0;

  constructor(random: Prng, faults: LinkFaults) {
    this.#random = random;
    this.#clean = faults;
    this.#faults = faults;
  }

  get faults(): LinkFaults {
    return this.#faults;
  }

  /** Changes the given properties and keeps the others. Applies to datagrams sent from now on. */
  set(faults: Partial<LinkFaults>): void {
    this.#faults = { ...this.#faults, ...faults };
  }

  /** Restores the initial properties. */
  reset(): void {
    this.#faults = this.#clean;
  }

  refuses(): boolean {
    return this.#random.chance(this.#faults.refuse);
  }

  /** Returns a datagram as it arrives: the same bytes, or a copy with a wrong bit. */
  carry(bytes: Uint8Array): Uint8Array {
    const random = this.#random;
    if (bytes.length === 0 || !random.chance(this.#faults.damage)) {
      return bytes;
    }
    const damaged = bytes.slice();
    const length = random.chance(0.5) ? Math.min(LIKELY_DAMAGED_LENGTH, bytes.length) : bytes.length;
    damaged[random.below(length)]! ^= 1 << random.below(8);
    return damaged;
  }

  /** @param port the destination */
  transmit(nowNs: number, length: number, port = 0): Fate {
    const { blockedPorts, isDown, mtu, loss, duplicate, reorder, reorderDelayNs, latencyNs } = this.#faults;
    if (isDown || blockedPorts?.includes(port) === true || length + HEADER_LENGTH > (mtu || Infinity)) {
      return DOWN;
    }
    const departureNs = this.#depart(nowNs, length + HEADER_LENGTH);
    if (departureNs === undefined) {
      return QUEUE_FULL;
    }
    if (this.#random.chance(loss)) {
      return LOST;
    }
    let arrivalNs = departureNs + latencyNs + this.#jitter();
    if (this.#random.chance(reorder)) {
      arrivalNs += this.#random.below(reorderDelayNs + 1);
    } else {
      arrivalNs = Math.max(arrivalNs, this.#lastArrivalNs);
      this.#lastArrivalNs = arrivalNs;
    }
    if (this.#random.chance(duplicate)) {
      return { lostTo: undefined, arrivalsNs: [arrivalNs, arrivalNs + this.#random.below(reorderDelayNs + 1)] };
    }
    return { lostTo: undefined, arrivalsNs: [arrivalNs] };
  }

  /** The time at which the last bit has been sent; undefined when the queue is full. */
  #depart(nowNs: number, length: number): number | undefined {
    const { bandwidth, queueLength } = this.#faults;
    if (bandwidth === 0) {
      return nowNs;
    }
    const startNs = Math.max(nowNs, this.#busyUntilNs);
    const waitingBytes = ((startNs - nowNs) * bandwidth) / 1e9;
    if (waitingBytes + length > queueLength) {
      return undefined;
    }
    this.#busyUntilNs = startNs + Math.ceil((length * 1e9) / bandwidth);
    return this.#faults.isPoliced ? nowNs : this.#busyUntilNs;
  }

  #jitter(): number {
    const { jitterNs } = this.#faults;
    return jitterNs === 0 ? 0 : this.#random.below(jitterNs + 1);
  }
}

const DOWN: Fate = { lostTo: 'down', arrivalsNs: [] };
const LOST: Fate = { lostTo: 'loss', arrivalsNs: [] };
const QUEUE_FULL: Fate = { lostTo: 'queue', arrivalsNs: [] };
