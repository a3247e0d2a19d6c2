import { AeronError, type NetworkInterface } from '../mod.ts';
import type { Datagram, HostNetwork } from './host-network.ts';
import { CLEAN_LINK, Link, type LinkFaults } from './link.ts';
import { NameServer } from './name-server.ts';
import { PayloadSlab } from './payload-slab.ts';
import type { Prng } from './prng.ts';
import type { RunLoop } from './run-loop.ts';
import type { Trace } from './trace.ts';

/** Numbers of datagrams since the world began. A datagram that arrives twice counts as delivered twice. */
export interface NetworkCounts {
  sent: number;
  delivered: number;
  /** Lost at random, in a full queue, or on a link that is down. */
  lost: number;
  /** Dropped because the receive buffer was full. */
  overflowed: number;
  /** Dropped because no host has the address, or no socket has the port. */
  unheard: number;
}

/** The network between the hosts: addresses, names, a link between every two hosts, and multicast within a segment. */
export class NetworkFabric {
  readonly counts: NetworkCounts = { sent: 0, delivered: 0, lost: 0, overflowed: 0, unheard: 0 };
  readonly payloads = new PayloadSlab();
  readonly names: NameServer;
  readonly #loop: RunLoop;
  readonly #trace: Trace;
  readonly #random: Prng;
  readonly #linkDefaults: LinkFaults;
  readonly #hosts: HostNetwork[] = [];
  readonly #hostByAddress = new Map<string, HostNetwork>();
  /** The links by sender and receiver. */
  readonly #links = new Map<string, Map<string, Link>>();

  constructor(loop: RunLoop, trace: Trace, random: Prng, linkDefaults: Partial<LinkFaults>) {
    this.names = new NameServer(loop);
    this.#loop = loop;
    this.#trace = trace;
    this.#random = random;
    this.#linkDefaults = { ...CLEAN_LINK, ...linkDefaults };
  }

  /** @throws AeronError DUPLICATE_ADDRESS when another host has one of its addresses */
  attach(host: HostNetwork): void {
    this.#claimAddresses(host);
    this.#hosts.push(host);
  }

  /** Changes the addresses of a host. @throws AeronError DUPLICATE_ADDRESS when another host has one of them */
  move(host: HostNetwork, addresses: readonly string[]): void {
    for (const { address } of host.interfaces) {
      this.#hostByAddress.delete(address.host);
    }
    host.setAddresses(addresses);
    this.#claimAddresses(host);
  }

  #claimAddresses(host: HostNetwork): void {
    for (const { address, isLoopback } of host.interfaces) {
      if (isLoopback) {
        continue;
      }
      const owner = this.#hostByAddress.get(address.host);
      if (owner !== undefined) {
        throw new AeronError('DUPLICATE_ADDRESS', `${address.host} of host ${host.name} belongs to host ${owner.name}`);
      }
      this.#hostByAddress.set(address.host, host);
    }
  }

  /**
   * The link from one host to another. The link from a host to itself is its loopback, which has no faults and no
   * latency.
   */
  link(from: string, to: string): Link {
    const known = this.#links.get(from)?.get(to);
    if (known !== undefined) {
      return known;
    }
    const faults = from === to ? { ...CLEAN_LINK, latencyNs: 0 } : this.#linkDefaults;
    const link = new Link(this.#random.fork(`${from} > ${to}`), faults);
    this.#links.set(from, (this.#links.get(from) ?? new Map<string, Link>()).set(to, link));
    return link;
  }

  /** Returns false when the sender's system does not accept the datagram at the moment. */
  sendUnicast(from: HostNetwork, datagram: Datagram): boolean {
    const { to } = datagram;
    const target = this.#hostByAddress.get(to.host) ?? (to.isLoopback || to.isAny ? from : undefined);
    if (target !== undefined && this.link(from.name, target.name).refuses()) {
      return false;
    }
    this.#countSent(from, datagram);
    if (target === undefined) {
      this.#drop('unheard', from, datagram);
    } else {
      this.#transmit(from, target, datagram, undefined);
    }
    return true;
  }

  /** Sends to every host that has a member of the group on the segment of the interface. */
  sendMulticast(from: HostNetwork, via: NetworkInterface, toSelf: boolean, datagram: Datagram): boolean {
    this.#countSent(from, datagram);
    for (const target of this.#hosts) {
      if (target === from ? !toSelf : via.isLoopback) {
        continue;
      }
      const arrivesOn = target === from ? via : target.interfaceOnSegmentOf(from, via);
      if (arrivesOn !== undefined && target.hasMember(datagram.to, arrivesOn.index)) {
        this.#transmit(from, target, datagram, arrivesOn);
      }
    }
    return true;
  }

  #transmit(from: HostNetwork, target: HostNetwork, datagram: Datagram, on: NetworkInterface | undefined): void {
    const link = this.link(from.name, target.name);
    const fate = link.transmit(this.#loop.now, datagram.bytes.length, datagram.to.port);
    if (fate.lostTo !== undefined) {
      this.counts.lost++;
      this.#record(`lose by ${fate.lostTo}`, from, datagram);
    }
    for (const timeNs of fate.arrivalsNs) {
      const bytes = link.carry(datagram.bytes);
      const arriving = bytes === datagram.bytes ? datagram : { ...datagram, bytes };
      if (timeNs <= this.#loop.now && link.inFlight === 0) {
        this.#deliver(target, arriving, on);
        continue;
      }
      link.inFlight++;
      this.#loop.schedule({
        timeNs,
        run: () => {
          link.inFlight--;
          this.#deliver(target, arriving, on);
        },
      });
    }
  }

  #deliver(target: HostNetwork, datagram: Datagram, on: NetworkInterface | undefined): void {
    const sockets = target.socketsFor(datagram.to, on);
    target.onArrival();
    if (sockets.length === 0) {
      this.#drop('unheard', target, datagram);
      if (on === undefined) {
        this.#refuse(target, datagram);
      }
    }
    for (const socket of sockets) {
      if (socket.enqueue(datagram)) {
        this.counts.delivered++;
        this.#record('deliver', target, datagram);
      } else {
        this.#drop('overflowed', target, datagram);
      }
    }
  }

  /** Reports to the sender that no socket uses the destination port, as ICMP does. */
  #refuse(by: HostNetwork, { source, to }: Datagram): void {
    const sender = this.#hostByAddress.get(source.host) ?? by;
    const { isDown, latencyNs } = this.link(by.name, sender.name).faults;
    if (!isDown && !by.isDown) {
      const tell = () => {
        sender.onArrival();
        for (const socket of sender.socketsFor(source, undefined)) {
          socket.onRefused(to);
        }
      };
      this.#loop.schedule({ timeNs: this.#loop.now + latencyNs, run: tell });
    }
  }

  #countSent(from: HostNetwork, datagram: Datagram): void {
    this.counts.sent++;
    this.#record('send', from, datagram, datagram.bytes);
  }

  #drop(why: 'unheard' | 'overflowed', at: HostNetwork, datagram: Datagram): void {
    this.counts[why]++;
    this.#record(why, at, datagram);
  }

  #record(kind: string, at: HostNetwork, datagram: Datagram, bytes?: Uint8Array): void {
    this.#trace.record(this.#loop.now, kind, at.name, datagram.text, bytes);
  }
}
