import { AeronEvent, type AtomicCounter, MILLISECOND_NS } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import type { Announcement } from './gossip-transport.ts';

interface Sighting {
  readonly address: SocketAddress;
  /** When anybody last heard from the driver. */
  readonly heardNs: number;
}

export interface Neighbor extends Sighting {
  /** Whether it has announced itself to this driver. */
  readonly isDirect: boolean;
}

/** The names and neighbors that a driver has learned. Both expire, and both are limited by `resolverNeighborLimit`. */
export class NeighborTable {
  /** By the key of the address. */
  readonly neighbors = new Map<string, Neighbor>();
  readonly #names = new Map<string, Sighting>();
  readonly #context: DriverContext;
  readonly #neighborCount: AtomicCounter;
  readonly #nameCount: AtomicCounter;
  #hasReportedLimit = false;

  constructor(context: DriverContext, localAddress: SocketAddress) {
    this.#context = context;
    this.#neighborCount = context.countersManager.newCounter(
      `Resolver neighbors: bound ${localAddress}`,
      AeronCounters.NAME_RESOLVER_NEIGHBORS_COUNTER_TYPE_ID,
    );
    this.#nameCount = context.countersManager.newCounter(
      `Resolver cache entries: name=${context.resolverName}`,
      AeronCounters.NAME_RESOLVER_CACHE_ENTRIES_COUNTER_TYPE_ID,
    );
  }

  addressOf(name: string): SocketAddress | undefined {
    return this.#names.get(name)?.address;
  }

  announcements(nowNs: number): Announcement[] {
    return Array.from(this.#names, ([name, { address, heardNs }]) => ({
      name,
      address,
      ageMs: Math.ceil((nowNs - heardNs) / MILLISECOND_NS),
      isSelf: false,
    }));
  }

  /** The latest sighting wins, so that old gossip cannot move a name back. */
  addName(name: string, sighting: Sighting): void {
    const known = this.#names.get(name);
    if (known === undefined ? this.#hasRoom(this.#names.size, sighting) : sighting.heardNs >= known.heardNs) {
      this.#names.set(name, sighting);
      this.#nameCount.setRelease(this.#names.size);
    }
  }

  /** @param reserved the number of places that must stay free for others */
  addNeighbor(neighbor: Neighbor, reserved = 0): void {
    const { neighbors } = this;
    const { key, host, port } = neighbor.address;
    if (neighbors.has(key)) {
      if (neighbor.isDirect) {
        neighbors.set(key, neighbor);
      }
    } else if (this.#hasRoom(neighbors.size + reserved, neighbor)) {
      neighbors.set(key, neighbor);
      this.#neighborCount.setRelease(neighbors.size);
      this.#context.eventLog?.log('NAME_RESOLUTION_NEIGHBOR_ADDED', { address: host, port });
    }
  }

  expire(nowNs: number): void {
    const oldestNs = nowNs - this.#context.resolverNeighborTimeoutNs;
    for (const [name, { heardNs }] of this.#names) {
      if (heardNs <= oldestNs) {
        this.#names.delete(name);
      }
    }
    for (const { address, heardNs } of this.neighbors.values()) {
      if (heardNs <= oldestNs) {
        this.neighbors.delete(address.key);
        this.#context.eventLog?.log('NAME_RESOLUTION_NEIGHBOR_REMOVED', { address: address.host, port: address.port });
      }
    }
    this.#nameCount.setRelease(this.#names.size);
    this.#neighborCount.setRelease(this.neighbors.size);
  }

  #hasRoom(count: number, { address }: Sighting): boolean {
    const { resolverNeighborLimit: limit, errorHandler } = this.#context;
    if (count >= limit && !this.#hasReportedLimit) {
      this.#hasReportedLimit = true;
      const message = `the name resolver has no room for the driver at ${address}: raise resolverNeighborLimit=${limit}`;
      errorHandler(new AeronEvent('TOO_MANY_NEIGHBORS', message));
    }
    return count < limit;
  }
}
