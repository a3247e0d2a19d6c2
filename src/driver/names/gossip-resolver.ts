import { AeronEvent, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import { parseIp, type SocketAddress } from '../../platform/mod.ts';
import { ChannelParser } from '../channel/channel-parser.ts';
import type { HostLookUp, HostNames } from '../channel/host-names.ts';
import type { DriverContext } from '../driver-context.ts';
import { BootstrapNeighbor } from './bootstrap-neighbor.ts';
import type { Announcement, AnnouncementHandler, GossipTransport } from './gossip-transport.ts';
import { NeighborTable } from './neighbor-table.ts';

/** Half of the time for which clients wait for their driver by default. */
const MAX_WARM_UP_NS = 5 * SECOND_NS;

/**
 * Learns the names of other drivers. Each driver regularly announces itself to its neighbors and passes on the names that
 * it knows. Every driver that it hears of becomes a neighbor, so one bootstrap neighbor is enough to join.
 *
 * Upstream: `io.aeron.driver.DriverNameResolver`.
 */
export class GossipResolver implements HostNames {
  readonly #context: DriverContext;
  readonly #fallback: HostNames;
  readonly #transport: GossipTransport;
  readonly #table: NeighborTable;
  readonly #bootstrap: readonly BootstrapNeighbor[];
  readonly #self: Announcement;
  /** Until then, an unknown name may just not have arrived yet. */
  readonly #warmNs: number;
  /** The neighbors that have yet to get the names in this round. One per duty cycle keeps streams flowing. */
  #recipients: SocketAddress[] = [];
  #nextSelfNs: number;
  #nextRoundNs: number;
  #hasReportedNamesake = false;

  constructor(context: DriverContext, fallback: HostNames, transport: GossipTransport, bootstrap: readonly string[]) {
    const nowNs = context.platform.clock.nanoTime();
    const channels = new ChannelParser(context, fallback);
    this.#context = context;
    this.#fallback = fallback;
    this.#transport = transport;
    this.#table = new NeighborTable(context, transport.localAddress);
    this.#bootstrap = bootstrap.map((endpoint, index) => new BootstrapNeighbor(context, channels, endpoint, index));
    this.#self = { name: context.resolverName!, address: transport.localAddress, ageMs: 0, isSelf: true };
    const warmUpNs = 2 * context.resolverSelfResolutionIntervalNs + context.resolverNeighborResolutionIntervalNs;
    this.#warmNs = nowNs + Math.min(warmUpNs, MAX_WARM_UP_NS);
    this.#nextSelfNs = nowNs;
    this.#nextRoundNs = nowNs;
  }

  translate(value: string, uriParamName: string, isRepeated: boolean): string {
    return this.#fallback.translate(value, uriParamName, isRepeated);
  }

  lookUp(host: string, uriParamName: string, isRepeated: boolean): HostLookUp {
    // No neighbor may redirect these.
    if (parseIp(host) !== undefined || host.toLowerCase() === 'localhost') {
      return this.#fallback.lookUp(host, uriParamName, isRepeated);
    }
    let learned = this.#addressOf(host);
    const fallback = learned === undefined ? this.#fallback.lookUp(host, uriParamName, isRepeated) : undefined;
    return {
      get resolverName() {
        return learned === undefined ? (fallback?.resolverName ?? 'system') : 'driver';
      },
      addresses: () => {
        learned ??= this.#addressOf(host);
        const found = learned === undefined ? fallback?.addresses() : [learned.withPort(0)];
        return found?.length === 0 && this.#context.cachedNanoClock.nanoTime() < this.#warmNs ? undefined : found;
      },
    };
  }

  doWork(): number {
    const nowNs = this.#context.cachedNanoClock.nanoTime();
    const workCount = this.#transport.poll(this.#onAnnouncement);
    if (nowNs >= this.#nextSelfNs) {
      this.#nextSelfNs = nowNs + this.#context.resolverSelfResolutionIntervalNs;
      this.#table.expire(nowNs);
      this.#announceSelf();
    }
    for (let i = 0; i < this.#bootstrap.length; i++) {
      const found = this.#bootstrap[i]!.poll(nowNs, this.#table);
      if (found !== undefined) {
        this.#transport.send([this.#self], found);
      }
    }
    return workCount + this.#passOnNames(nowNs);
  }

  close(): void {
    this.#transport.close();
  }

  #addressOf(name: string): SocketAddress | undefined {
    return name === this.#self.name ? this.#self.address : this.#table.addressOf(name);
  }

  #announceSelf(): void {
    const { neighbors } = this.#table;
    for (const { address } of neighbors.values()) {
      this.#transport.send([this.#self], address);
    }
    for (const { address } of this.#bootstrap) {
      if (address !== undefined && !neighbors.has(address.key)) {
        this.#transport.send([this.#self], address);
      }
    }
  }

  #passOnNames(nowNs: number): number {
    if (nowNs >= this.#nextRoundNs && this.#recipients.length === 0) {
      this.#nextRoundNs = nowNs + this.#context.resolverNeighborResolutionIntervalNs;
      // Otherwise one frame could direct the whole table at many addresses that never asked for it.
      const direct = [...this.#table.neighbors.values()].filter(({ isDirect }) => isDirect);
      this.#recipients = direct.map(({ address }) => address);
    }
    const recipient = this.#recipients.pop();
    if (recipient === undefined) {
      return 0;
    }
    this.#transport.send(this.#table.announcements(nowNs), recipient);
    return 1;
  }

  readonly #onAnnouncement: AnnouncementHandler = ({ name, address, ageMs, isSelf }, source, peer) => {
    const { cachedNanoClock, resolverNeighborTimeoutNs, resolverNeighborLimit } = this.#context;
    const ageNs = ageMs * MILLISECOND_NS;
    const heardNs = cachedNanoClock.nanoTime() - ageNs;
    if (ageNs >= resolverNeighborTimeoutNs || (address.isLoopback && !source.isLoopback)) {
      return;
    }
    if (peer !== undefined && !peer.startsWith('member:')) {
      // Clients and operators only listen, and cannot crowd out members.
      this.#table.addNeighbor({ address: source, heardNs, isDirect: true }, resolverNeighborLimit >> 1);
    } else if (name !== this.#self.name) {
      this.#table.addName(name, { address, heardNs });
      if (isSelf || address.family === this.#self.address.family) {
        this.#table.addNeighbor({ address: isSelf ? source : address, heardNs, isDirect: isSelf });
      }
    } else if (isSelf) {
      this.#checkNamesake(address);
    }
  };

  /** A driver also hears itself, if it is among its bootstrap neighbors. */
  #checkNamesake(other: SocketAddress): void {
    const { name, address: own } = this.#self;
    const { platform, errorHandler } = this.#context;
    const isOwnHost = own.isAny
      ? other.isLoopback || platform.network.sourceTowards(other)?.host === other.host
      : own.host === other.host;
    if (!this.#hasReportedNamesake && (!isOwnHost || own.port !== other.port)) {
      this.#hasReportedNamesake = true;
      const message = `the driver at ${other} also has resolverName '${name}'; give each driver its own name`;
      errorHandler(new AeronEvent('CONFIGURATION', message));
    }
  }
}
