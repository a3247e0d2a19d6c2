import type { HealthReport } from '../../../../src/cluster/consensus/core/health-reports.ts';
import type { MemberStamp } from '../../../../src/cluster/consensus/core/member-stamp.ts';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import type { LeaderCheck } from '../../../../src/cluster/consensus/core/read-quorum.ts';

export const PORTS = ['consensus', 'log', 'catchup', 'archive'] as const;
export type Port = (typeof PORTS)[number];

/** Everything on the consensus stream. */
export type Packet =
  ConsensusMessage | HealthReport | (LeaderCheck & { readonly type: 'leaderCheck' }) | { readonly type: 'stamp' };

/** The publication of one process to one member. It keeps the order of its packets. */
export interface Stream {
  readonly from: number;
  readonly to: number;
  lastDueNs: number;
  /** What has been delayed; undefined unless the stream is held. */
  held: Flight[] | undefined;
  /** The latest stamp that the receiver has read from it. */
  stamp: MemberStamp | undefined;
}

export interface Flight {
  readonly stream: Stream;
  readonly packet: Packet;
  readonly stamp: MemberStamp | undefined;
  readonly dueNs: number;
  /** Whether it was held, and has been released. */
  isLate?: boolean;
}

/** The packets between members, and the ports that they cannot reach. */
export class CoreNetwork {
  readonly #size: number;
  /** For each sender and receiver, one bit for each blocked port. */
  readonly #blocked: Uint8Array;
  readonly #streams: (Stream | undefined)[] = [];
  /** They include streams of processes that have ended, which those of their successors overtake. */
  #heldStreams: Stream[] = [];
  #flights: Flight[] = [];
  /** The type of packets that is lost, for each sender. */
  readonly #lost = new Map<number, string>();

  constructor(size: number) {
    this.#size = size;
    this.#blocked = new Uint8Array(size * size);
  }

  get heldStreams(): readonly Stream[] {
    return this.#heldStreams;
  }

  get hasBlocks(): boolean {
    return this.#lost.size > 0 || this.#blocked.some((ports) => ports !== 0);
  }

  block(from: number, to: number, ports: readonly Port[] = PORTS): void {
    for (const port of ports) {
      this.#blocked[from * this.#size + to]! |= 1 << PORTS.indexOf(port);
    }
  }

  /** Loses all packets of one type that a member sends, without its knowledge. */
  drop(from: number, type: string): void {
    this.#lost.set(from, type);
  }

  heal(): void {
    this.#lost.clear();
    this.#blocked.fill(0);
  }

  isOpen(from: number, to: number, port: Port): boolean {
    return (this.#blocked[from * this.#size + to]! & (1 << PORTS.indexOf(port))) === 0;
  }

  stream(from: number, to: number): Stream {
    this.#streams[from * this.#size + to] ??= { from, to, lastDueNs: 0, held: undefined, stamp: undefined };
    return this.#streams[from * this.#size + to]!;
  }

  /** Delays a stream until `release`, as a lost datagram does until it is retransmitted. */
  hold(from: number, to: number): void {
    const stream = this.stream(from, to);
    if (stream.held === undefined) {
      stream.held = [];
      this.#heldStreams.push(stream);
    }
  }

  /** Delivers what the matching streams have held. With a count, only so many packets pass, and the streams stay held. */
  release(matches: (stream: Stream) => boolean = () => true, count?: number): void {
    for (const stream of this.#heldStreams.filter(matches)) {
      const released = stream.held!.splice(0, count ?? Infinity);
      this.putBack(released.map((flight) => ({ ...flight, isLate: true })));
      if (count === undefined) {
        stream.held = undefined;
      }
    }
    this.#heldStreams = this.#heldStreams.filter(({ held }) => held !== undefined);
  }

  add(flight: Flight): void {
    if (this.#lost.get(flight.stream.from) !== flight.packet.type) {
      flight.stream.lastDueNs = flight.dueNs;
      this.#flights.push(flight);
    }
  }

  /** Makes packets the next ones to arrive. */
  putBack(flights: readonly Flight[]): void {
    this.#flights = [...flights, ...this.#flights];
  }

  /** Removes the packets that arrive now, and returns them. */
  takeDue(nowNs: number): Flight[] {
    const due: Flight[] = [];
    const later: Flight[] = [];
    for (const flight of this.#flights) {
      const arrivals = flight.isLate ? due : (flight.stream.held ?? due);
      (flight.dueNs > nowNs ? later : arrivals).push(flight);
    }
    this.#flights = later;
    return due;
  }

  /** Drops the packets for a member whose process has ended. Its next process has new streams. */
  disconnect(id: number): void {
    this.#flights = this.#flights.filter(({ stream }) => stream.to !== id);
    this.#heldStreams = this.#heldStreams.filter(({ to }) => to !== id);
    for (let other = 0; other < this.#size; other++) {
      this.#streams[id * this.#size + other] = undefined;
      this.#streams[other * this.#size + id] = undefined;
    }
  }
}
