import { AeronError } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import type { UdpChannel } from './udp-channel.ts';

/** The first and the last port, both inclusive. Both are 0 when the system chooses the ports. */
export interface PortRange {
  readonly low: number;
  readonly high: number;
}

/**
 * Assigns ports from a configured range (`senderWildcardPortRange`, `receiverWildcardPortRange`) to channels with port
 * 0, instead of ports that the system chooses. Only the conductor uses it.
 */
export class WildcardPortManager {
  private readonly range: PortRange;
  private readonly isSender: boolean;
  /** The number of channels that have each port, or are trying to bind to it. */
  private readonly ports = new Map<number, number>();
  private nextPort: number;

  constructor(range: PortRange, isSender: boolean) {
    this.range = range;
    this.isSender = isSender;
    this.nextPort = range.low;
  }

  /**
   * Returns the address to bind to. A publication without explicit control keeps port 0, because its port need not be
   * known in advance.
   *
   * @throws AeronError EADDRINUSE when all ports of the range are in use
   */
  getManagedPort(udpChannel: UdpChannel, bindAddress: SocketAddress): SocketAddress {
    if (bindAddress.port !== 0) {
      this.ports.set(bindAddress.port, (this.ports.get(bindAddress.port) ?? 0) + 1);
      return bindAddress;
    }
    const systemChooses = this.range.high === 0 || (this.isSender && !udpChannel.hasExplicitControl);
    return systemChooses ? bindAddress : bindAddress.withPort(this.allocateOpenPort());
  }

  freeManagedPort(bindAddress: SocketAddress): void {
    const count = this.ports.get(bindAddress.port) ?? 0;
    if (count > 1) {
      this.ports.set(bindAddress.port, count - 1);
    } else {
      this.ports.delete(bindAddress.port);
    }
  }

  private allocateOpenPort(): number {
    const { low, high } = this.range;
    for (let count = high - low + 1, port = this.nextPort; count > 0; count--) {
      const next = port === high ? low : port + 1;
      if (!this.ports.has(port)) {
        this.ports.set(port, 1);
        this.nextPort = next;
        return port;
      }
      port = next;
    }
    throw new AeronError('EADDRINUSE', `no available ports in range ${low} ${high}; widen the range`);
  }
}

/**
 * Parses a range like '20700 20799', two ports separated by spaces. For undefined or '', the system chooses the ports.
 *
 * @throws AeronError CONFIGURATION
 */
export function parsePortRange(value: string | undefined): PortRange {
  if (value === undefined || value === '') {
    return { low: 0, high: 0 };
  }
  const match = /^(\d{1,5}) +(\d{1,5})$/.exec(value);
  if (match === null) {
    throw new AeronError(
      'CONFIGURATION',
      `port range "${value}" incorrect format: write two ports with a space between them, as in '20000 20100'`,
    );
  }
  const low = Number(match[1]);
  const high = Number(match[2]);
  if (low > 65535 || high > 65535) {
    throw new AeronError('CONFIGURATION', `port range "${value}": port must be an integer value between 0 and 65535`);
  }
  if (low > high) {
    throw new AeronError('CONFIGURATION', `port range "${value}": low port value must be lower than high port value`);
  }
  return { low, high };
}
