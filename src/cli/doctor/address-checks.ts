import { ENCRYPTION_OVERHEAD, FrameDescriptor } from '../../protocol/internal.ts';
import type { Facts, Finding } from './facts.ts';
import type { PathFacts } from './paths.ts';

const SLOW_LOOK_UP_MS = 1_000;
/** The length of the IP and UDP headers, by IP version. */
const HEADERS_LENGTH = { 4: 28, 6: 48 } as const;

export function checkHosts({ addresses: { hosts } }: Facts): Finding[] {
  const areOthersElsewhere = hosts.some(({ address, isOwn }) => !isOwn && address?.isLoopback === false);
  return hosts.flatMap(({ address, host, isOwn, lookUpMs }): Finding[] => {
    if (address === undefined) {
      return [
        {
          severity: isOwn ? 'error' : 'warning',
          what: `this machine knows no address of '${host}'${isOwn ? '' : ', and cannot reach that member'}`,
          advice: `echo "<address> ${host}" | sudo tee -a /etc/hosts   # or correct the name, or the name server`,
        },
      ];
    }
    if (isOwn && address.isLoopback && areOthersElsewhere) {
      return [
        {
          severity: 'error',
          what: `'${host}' is ${address.host} on this machine, where the members on other machines cannot reach it`,
          advice: `grep -n "${host}" /etc/hosts   # names the line to correct`,
        },
      ];
    }
    return lookUpMs < SLOW_LOOK_UP_MS
      ? []
      : [
          {
            severity: 'warning',
            what: `it took ${lookUpMs} ms to look up '${host}', and members and clients find each other as late`,
            advice: 'cat /etc/resolv.conf   # names the name servers, of which one does not answer',
          },
        ];
  });
}

export function checkPorts({ machine: { system }, addresses: { endpoints } }: Facts): Finding[] {
  return endpoints.flatMap(({ endpoint, port, refusal }): Finding[] => {
    if (refusal === undefined) {
      return [];
    }
    const isMac = system === 'darwin';
    const advice =
      refusal.code === 'EADDRINUSE'
        ? `sudo ${isMac ? `lsof -nP -iUDP:${port}` : `ss -lunp 'sport = :${port}'`}   # names the process that has it`
        : `${isMac ? 'ifconfig' : 'ip address'}   # lists the addresses of this machine`;
    return [{ severity: 'error', what: `endpoint ${endpoint}: ${refusal.message}`, advice }];
  });
}

/** Finds ports in the ephemeral range, which the system may assign to any other socket, so that a start fails occasionally. */
export function checkTemporaryPorts({ machine: { temporaryPorts }, addresses: { endpoints } }: Facts): Finding[] {
  if (temporaryPorts === undefined) {
    return [];
  }
  const { first, last, reserved } = temporaryPorts;
  const isReserved = (port: number) =>
    reserved.split(',').some((range) => {
      const [from, to = from] = range.split('-').map(Number);
      return port >= from! && port <= to!;
    });
  const ports = endpoints.map(({ port }) => port).filter((port) => port >= first && port <= last && !isReserved(port));
  if (ports.length === 0) {
    return [];
  }
  return [
    {
      severity: 'warning',
      what: `the system gives ports from ${first} to ${last} to any program, and may give away ${ports.join(', ')} before a start`,
      advice: `sudo sysctl -w net.ipv4.ip_local_reserved_ports=${[...(reserved === '' ? [] : [reserved]), ...ports].join(',')}`,
    },
  ];
}

/** Finds paths on which IP fragments datagrams of maximum length. */
export function checkPaths({ addresses: { paths } }: Facts): Finding[] {
  const roomOf = ({ family, isEncrypted, mtu }: PathFacts) =>
    mtu - HEADERS_LENGTH[family] - (isEncrypted ? ENCRYPTION_OVERHEAD : 0);
  const narrow = paths.filter((path) => path.datagramLength > roomOf(path));
  if (narrow.length === 0) {
    return [];
  }
  const places = [...new Set(narrow.map(({ datagramLength, host, mtu }) => `${host}: ${datagramLength}, MTU ${mtu}`))];
  const room = Math.min(...narrow.map(roomOf));
  return [
    {
      severity: 'warning',
      what: `datagrams are too long for the path and are sent in pieces, of which none may be lost (${places.join('; ')})`,
      advice: `-Daeron.mtu.length=${room - (room % FrameDescriptor.FRAME_ALIGNMENT)}   # or mtu in the channel`,
    },
  ];
}
