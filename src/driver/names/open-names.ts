import { AeronError, type Agent, describeOption, MILLISECOND_NS, messageOf } from '../../agrona/internal.ts';
import type { Platform, SocketAddress } from '../../platform/mod.ts';
import type { HostNames } from '../channel/host-names.ts';
import type { DriverContext } from '../driver-context.ts';
import { DRIVER_OPTIONS } from '../driver-options.ts';
import { resolveBindAddress } from '../media/interface-search.ts';
import { parseHostAndPort } from '../media/socket-address-parser.ts';
import { GossipResolver } from './gossip-resolver.ts';
import { DRIVER_NAME, GossipTransport } from './gossip-transport.ts';
import { LocalNames } from './local-names.ts';

const MAX_BOOTSTRAP_NEIGHBORS = 20;

/** The name resolution of a driver, and the agent that runs and closes it. */
export interface DriverNames {
  readonly names: HostNames;
  readonly agent: Agent;
}

/** Returns undefined if the options leave all names to the system. @throws AeronError CONFIGURATION, MODULE_FAILED */
export function openNames(context: DriverContext): DriverNames | undefined {
  const { resolverName, resolverInterface, resolverBootstrapNeighbor } = context;
  const hasGossip = Boolean(resolverName && resolverInterface);
  if (!hasGossip && (resolverInterface || resolverBootstrapNeighbor)) {
    // Not an error, because earlier releases ignored these properties.
    context.platform.environment.warn(
      'name resolution between drivers is off: set both resolverName and resolverInterface',
    );
  }
  if (!hasGossip && context.customNameResolver === undefined) {
    return undefined;
  }
  const local = new LocalNames(context);
  try {
    const gossip = hasGossip ? openGossip(context, local) : undefined;
    const onClose = () => {
      gossip?.close();
      local.close();
    };
    return {
      names: gossip ?? local,
      agent: { roleName: 'name-resolver', doWork: () => gossip?.doWork() ?? 0, onClose },
    };
  } catch (error) {
    local.close();
    throw error;
  }
}

function openGossip(context: DriverContext, local: LocalNames): GossipResolver {
  const { platform, resolverNeighborTimeoutNs, resolverSelfResolutionIntervalNs } = context;
  const withOption = <T>(name: keyof typeof DRIVER_OPTIONS, use: (value: string) => T): T => {
    const value = String(context[name] ?? '');
    try {
      return use(value);
    } catch (cause) {
      const message = `option ${describeOption(DRIVER_OPTIONS, name)} = '${value}': ${messageOf(cause)}`;
      throw new AeronError('CONFIGURATION', message, { cause });
    }
  };
  withOption('resolverName', (name) =>
    check(DRIVER_NAME.test(name), 'with resolverInterface, it must have 1 to 512 printable ASCII characters'),
  );
  withOption('resolverNeighborTimeoutNs', () =>
    check(
      resolverNeighborTimeoutNs > resolverSelfResolutionIntervalNs,
      `it must be above resolverSelfResolutionIntervalNs=${resolverSelfResolutionIntervalNs}`,
    ),
  );
  const bootstrap = withOption('resolverBootstrapNeighbor', (list) => {
    const endpoints = list.split(/[\s,]+/).filter((endpoint) => endpoint !== '');
    check(endpoints.length <= MAX_BOOTSTRAP_NEIGHBORS, `it may have at most ${MAX_BOOTSTRAP_NEIGHBORS} entries`);
    return endpoints.filter((endpoint) => acceptNeighbor(platform, endpoint));
  });
  const transport = withOption('resolverInterface', (value) => {
    const environment = { network: platform.network, addressOf: (host: string) => waitForAddress(platform, host) };
    return new GossipTransport(context, resolveBindAddress(value, environment));
  });
  return new GossipResolver(context, local, transport, bootstrap);
}

/** Warns of a malformed entry. Drivers often share one list, so an error would stop them all. */
function acceptNeighbor({ environment }: Platform, endpoint: string): boolean {
  try {
    check(parseHostAndPort(endpoint, 'neighbor').port !== 0, 'a neighbor cannot have port 0');
    return true;
  } catch (error) {
    environment.warn(`resolverBootstrapNeighbor '${endpoint}' is ignored: ${messageOf(error)}; write it as host:port`);
    return false;
  }
}

function check(isValid: boolean, problem: string): void {
  if (!isValid) {
    throw new Error(problem);
  }
}

/** Blocks, which delays nobody before the driver has started. */
function waitForAddress(platform: Platform, host: string): SocketAddress | undefined {
  const lookUp = platform.network.lookUp(host);
  for (;;) {
    const addresses = lookUp.addresses();
    if (addresses !== undefined) {
      return addresses.find(({ family }) => family === 4) ?? addresses[0];
    }
    platform.park(MILLISECOND_NS);
  }
}
