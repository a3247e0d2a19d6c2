import { AeronError } from '../../agrona/internal.ts';
import type { ConsensusModuleContext } from '../../cluster/consensus/mod.ts';
import type { DriverView } from '../../observe/mod.ts';
import type { Platform, SocketAddress } from '../../platform/mod.ts';
import { ChannelUri } from '../../protocol/internal.ts';
import { type LookUpFacts, lookUp } from './look-up.ts';
import type { OptionFacts } from './options.ts';
import { type PathFacts, readPaths } from './paths.ts';

/** The endpoints in the options, resolved on this machine. */
export interface AddressFacts {
  readonly hosts: readonly HostFacts[];
  /** The endpoints of this member or archive with fixed ports. */
  readonly endpoints: readonly EndpointFacts[];
  readonly paths: readonly PathFacts[];
}

interface HostFacts extends LookUpFacts {
  readonly host: string;
  /** Whether the host belongs to this member or archive, and not only to other members. */
  readonly isOwn: boolean;
}

interface EndpointFacts {
  readonly endpoint: string;
  readonly port: number;
  /** The error when a socket is opened for this endpoint. */
  readonly refusal: { readonly code: string; readonly message: string } | undefined;
}

/**
 * @param drivers the running drivers
 * @param isRunning whether one of them already uses these ports, so that they are not tested
 */
export async function readAddresses(
  platform: Platform,
  { archive, consensusModule, driver }: OptionFacts,
  drivers: readonly DriverView[],
  isRunning: boolean,
): Promise<AddressFacts> {
  const control = archive?.controlChannelEnabled ? ChannelUri.parse(archive.controlChannel!) : undefined;
  const own = withPort([control?.get('endpoint'), ...endpointsOf(consensusModule && [consensusModule.thisMember])]);
  const others = withPort(endpointsOf(consensusModule?.members));
  const ownHosts = new Set(own.map(({ host }) => host));
  const names = [...new Set([...own, ...others].map(({ host }) => host))];
  const hosts = await Promise.all(
    names.map(async (host) => ({ host, isOwn: ownHosts.has(host), ...(await lookUp(platform, host)) })),
  );
  const paths = await readPaths(
    platform,
    hosts.filter(({ isOwn }) => !isOwn),
    drivers,
    driver?.mtuLength ?? 0,
    driver?.credentials !== undefined,
  );
  return {
    hosts,
    paths,
    endpoints: own.map(({ endpoint, host, port }) => {
      const address = hosts.find((known) => known.host === host)?.address;
      return {
        endpoint,
        port,
        refusal: isRunning || address === undefined ? undefined : tryPort(platform, address.withPort(port)),
      };
    }),
  };
}

function endpointsOf(members: ConsensusModuleContext['members'] = []): string[] {
  return members.flatMap(({ endpoints }) => {
    const { ingress, consensus, log, catchup, archive } = endpoints;
    return [ingress, consensus, log, catchup, archive];
  });
}

/**
 * Splits endpoints into host and port. Omits those without a fixed port: the system chooses port 0, and a name
 * resolver knows the others.
 */
function withPort(endpoints: ReadonlyArray<string | undefined>) {
  return [...new Set(endpoints)].flatMap((endpoint) => {
    const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(endpoint ?? '') ?? [];
    return Number(port) > 0 ? [{ endpoint: endpoint!, host: host!, port: Number(port) }] : [];
  });
}

/** Opens a socket in the same way as the driver. */
function tryPort({ network }: Platform, address: SocketAddress): EndpointFacts['refusal'] {
  try {
    network.openUdp({ bind: address }).close();
    return undefined;
  } catch (error) {
    if (!AeronError.is(error)) {
      throw error;
    }
    return { code: error.code, message: error.message };
  }
}
