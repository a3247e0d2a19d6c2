import type { SocketAddress } from '../mod.ts';
import { libc } from './libc.ts';
import { localAddressOf } from './local-address.ts';
import { NativeMemory } from './native-memory.ts';
import { encodeAddress, FAMILY_IPV4, MAX_ADDRESS_LENGTH } from './native-socket-address.ts';
import { LEVEL_IPV4, LEVEL_IPV6 } from './socket-options.ts';
import { system } from './system.ts';

const SOCK_DGRAM = 2;

/** Finds the address from which datagrams to `to` are sent. */
export function findSource(to: SocketAddress): SocketAddress | undefined {
  return onRoute(to, (fd) => localAddressOf(fd)?.withPort(0));
}

/**
 * The MTU of the path to `to`, as far as the system knows: the length of the longest packet, in bytes with all headers,
 * that arrives unfragmented. It is the MTU of the interface, or less when a router has reported a lower one. Undefined
 * without a route, and on macOS.
 */
export function findPathMtu(to: SocketAddress): number | undefined {
  const [level, name] = to.family === 4 ? [LEVEL_IPV4, system.ipMtu] : [LEVEL_IPV6, system.ipv6Mtu];
  return name === 0
    ? undefined
    : onRoute(to, (fd) => {
        const memory = new NativeMemory(8);
        const words = new Int32Array(memory.arrayBuffer);
        words[1] = 4;
        return libc().getsockopt(fd, level, name, memory.address, memory.address + 4) === 0 ? words[0] : undefined;
      });
}

/** Connecting a datagram socket sends nothing; the system only selects a route. */
function onRoute<T>(to: SocketAddress, ask: (fd: number) => T): T | undefined {
  const lib = libc();
  const fd = lib.socket(to.family === 4 ? FAMILY_IPV4 : system.familyIpv6, SOCK_DGRAM, 0);
  if (fd < 0) {
    return undefined;
  }
  const memory = new NativeMemory(MAX_ADDRESS_LENGTH);
  // macOS does not connect to port 0 (XNU: `in_pcbladdr`).
  const length = encodeAddress(new Uint8Array(memory.arrayBuffer), 0, to.withPort(to.port || 1), to.family);
  const answer = lib.connect(fd, memory.address, length) === 0 ? ask(fd) : undefined;
  lib.close(fd);
  return answer;
}
