import { parseSize } from '../../agrona/internal.ts';
import type { DriverView } from '../../observe/mod.ts';
import type { Platform, SocketAddress } from '../../platform/mod.ts';
import { findPathMtu } from '../../platform/native/internal.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import { lookUp } from './look-up.ts';

/** A driver with a lower `mtuLength` splits the frames up to this length. */
const DEFAULT_MTU_LENGTH = 1408;

/** The network path to another machine. */
export interface PathFacts {
  readonly host: string;
  readonly family: 4 | 6;
  /** The length of the longest datagrams that a driver sends there, without headers. */
  readonly datagramLength: number;
  /** Whether encryption adds to that. */
  readonly isEncrypted?: boolean;
  /** The length of the longest packet that arrives without fragmentation, including headers. */
  readonly mtu: number;
}

/**
 * Finds the paths to the hosts of other members, and to the endpoints of publications.
 * @param mtuLength the length of datagrams, unless a channel sets another one
 */
export async function readPaths(
  platform: Platform,
  others: ReadonlyArray<{ readonly host: string; readonly address: SocketAddress | undefined }>,
  drivers: readonly DriverView[],
  mtuLength: number,
  hasCredentials: boolean = false,
): Promise<PathFacts[]> {
  const isEncrypted =
    hasCredentials ||
    drivers.some(({ counters }) => counters.some(({ typeId }) => typeId === AeronCounters.TRANSPORT_SECURITY_TYPE_ID));
  const channels = drivers.flatMap(({ counters, publications }) => {
    const lowered = counters.find(({ typeId }) => typeId === AeronCounters.LOWERED_MTU_TYPE_ID)?.value;
    return [...new Set(publications.map(({ channel }) => channel))].map((channel) => ({ channel, lowered }));
  });
  const ofPublications = channels.map(async ({ channel, lowered }) => {
    const [, host] = /^aeron:udp\?(?:.*\|)?endpoint=\[?([^|]+?)\]?:\d+(?:\||$)/.exec(channel) ?? [];
    const [, mtu] = /[?|]mtu=([^|]+)/.exec(channel) ?? [];
    const frameLength = mtu === undefined ? (lowered ?? mtuLength) : parseSize(mtu);
    const datagramLength = frameLength > DEFAULT_MTU_LENGTH ? frameLength : Math.min(frameLength, lowered ?? Infinity);
    return host === undefined ? [] : [{ host, address: (await lookUp(platform, host)).address, datagramLength }];
  });
  const ways = [
    ...others.map(({ address, host }) => ({ host, address, datagramLength: mtuLength })),
    ...(await Promise.all(ofPublications)).flat(),
  ];
  return ways.flatMap(({ address, datagramLength, host }) => {
    const mtu = address && findPathMtu(address);
    return mtu === undefined ? [] : [{ host, family: address!.family, datagramLength, isEncrypted, mtu }];
  });
}
