import { AeronError, printable } from '../agrona/internal.ts';

/** The address of a member: its host, and the first of its ports. */
export interface MemberAddress {
  readonly host: string;
  readonly port: number;
}

/** The number of consecutive ports of a member: for clients, consensus, the log, catch-up and its archive. */
export const PORTS_OF_MEMBER = 5;

const HOST_AND_PORT = /^(\[[^\s[\]]+\]|[^\s[\]:/@,;=|?#]+):(\d+)$/;

/** What people write in place of a host and a port, with the advice for it. */
const MISTAKES: ReadonlyArray<readonly [pattern: RegExp, advice: string]> = [
  [
    /^(https?|wss?):\/\//i,
    "is a URL, but members talk UDP: write only the host and the port, as in 'a:9000'. To call a gateway, use httpClient of " +
      'aeron-ts/kit/browser',
  ],
  [/:\/\/|^aeron:\D/, "is a URL or a channel: write only the host and the port, as in 'a:9000'"],
  [/^\d+[=,]/, "begins with the id of a member: its place in the list is its id, as in ['a:9000', 'b:9000', 'c:9000']"],
  [/:\d+[\s,;|]+\S/, "names several members: give each its own text, as in ['a:9000', 'b:9000', 'c:9000']"],
  [/^[\da-f]*:[\da-f]*:[\da-f:]+$/i, "needs brackets around its IPv6 address, and then a port, as in '[::1]:9000'"],
];

/**
 * Parses the list of members that is passed to `serve` and `connect`: ['a:9000', 'b:9000', 'c:9000'].
 * @throws AeronError CONFIGURATION
 */
export function parseMembers(members: readonly string[]): readonly MemberAddress[] {
  if (!Array.isArray(members) || members.length === 0) {
    throw new AeronError(
      'CONFIGURATION',
      `option members must list the members of the cluster, as in ['a:9000', 'b:9000', 'c:9000']`,
    );
  }
  const addresses = members.map(parseMember);
  addresses.forEach(({ host, port }, id) => {
    const other = addresses.findIndex(
      (each, otherId) => otherId < id && each.host === host && Math.abs(each.port - port) < PORTS_OF_MEMBER,
    );
    if (other >= 0) {
      throw new AeronError(
        'CONFIGURATION',
        `option members: '${members[other]}' and '${members[id]}' share ports, because a member uses ${PORTS_OF_MEMBER}, starting with the ` +
          `one in the list: on the same machine, leave gaps, as in ['${host}:9000', '${host}:9010', '${host}:9020']`,
      );
    }
  });
  return addresses;
}

function parseMember(member: string): MemberAddress {
  const text = String(member).trim();
  const [, host, digits] = HOST_AND_PORT.exec(text) ?? [];
  const port = Number(digits);
  if (host === undefined || port < 1 || port + PORTS_OF_MEMBER > 65_536) {
    const advice =
      MISTAKES.find(([pattern]) => pattern.test(text))?.[1] ??
      `must have a host and a port from 1 to ${65_536 - PORTS_OF_MEMBER}, as in 'a:9000'`;
    throw new AeronError('CONFIGURATION', `option members: '${printable(text)}' ${advice}`);
  }
  return { host, port };
}

/** Formats all endpoints of the members as upstream does: '0,a:9000,a:9001,a:9002,a:9003,a:9004|1,...'. */
export function clusterMembersOf(addresses: readonly MemberAddress[]): string {
  return addresses.map((address, id) => [id, ...endpointsOf(address)].join(',')).join('|');
}

export function endpointsOf({ host, port }: MemberAddress): readonly string[] {
  return Array.from({ length: PORTS_OF_MEMBER }, (_, offset) => `${host}:${port + offset}`);
}
