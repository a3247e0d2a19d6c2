import { Wait } from '../../client/internal.ts';
import { AeronError, type Platform, PlatformError, type SocketAddress, type UdpSocket } from '../../platform/mod.ts';
import type { MemberAddress } from '../member-addresses.ts';

/**
 * Binds the ports of a member, to check that they are free and that the address belongs to this machine. Returns a
 * function that releases them. Until then, no other process can start the same member.
 * @throws AeronError UNKNOWN_HOST; PlatformError EADDRINUSE, EADDRNOTAVAIL
 */
export async function holdPorts(
  { host, port }: MemberAddress,
  member: number,
  platform: Platform,
  endpoints: readonly string[],
): Promise<() => void> {
  const ports = endpoints
    .filter((each) => each.startsWith(`${host}:`))
    .map((each) => Number(each.slice(host.length + 1)));
  const local = await addressOf(host, platform);
  const sockets: UdpSocket[] = [];
  const release = () => {
    for (const socket of sockets) {
      socket.close();
    }
  };
  try {
    for (const each of ports) {
      sockets.push(platform.network.openUdp({ bind: local.withPort(each) }));
    }
    return release;
  } catch (error) {
    release();
    throw explained(error as PlatformError, `member ${member}, '${host}:${port}',`, ports[sockets.length]!, local);
  }
}

function explained(error: PlatformError, member: string, port: number, local: SocketAddress): Error {
  switch (error.code) {
    case 'EADDRINUSE':
      return new PlatformError(
        'EADDRINUSE',
        error.operation,
        `${member} needs the UDP port ${port}, which is in use: the member is already running, or another program uses the port. Stop it, ` +
          'or give the members other ports',
        { cause: error },
      );
    case 'EADDRNOTAVAIL':
      return new PlatformError(
        'EADDRNOTAVAIL',
        error.operation,
        local.isLoopback
          ? `${member} has a loopback address that this machine lacks: give each member 127.0.0.1 and its own ports`
          : `${member} has an address of another machine: start each member on the machine that is listed for it in the option members`,
        { cause: error },
      );
    default:
      return error;
  }
}

export async function addressOf(host: string, platform: Platform): Promise<SocketAddress> {
  const lookUp = platform.network.lookUp(host.replace(/^\[|\]$/g, ''));
  const wait = new Wait(platform, undefined);
  for (;;) {
    const addresses = lookUp.addresses();
    if (addresses !== undefined) {
      if (addresses[0] === undefined) {
        throw new AeronError(
          'UNKNOWN_HOST',
          `option members: the host name '${host}' cannot be resolved on this machine`,
        );
      }
      return addresses[0];
    }
    await wait.next();
  }
}
