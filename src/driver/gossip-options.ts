import { MILLISECOND_NS, Option, SECOND_NS } from '../agrona/internal.ts';

function duration(name: string, seconds: number, description: string) {
  return Option.duration({
    property: `aeron.driver.resolver.${name}`,
    default: seconds * SECOND_NS,
    min: MILLISECOND_NS,
    description,
  });
}

/** The part of `DRIVER_OPTIONS` for name resolution between drivers. */
export const GOSSIP_OPTIONS = {
  resolverName: Option.string({
    property: 'aeron.driver.resolver.name',
    defaultText: 'none',
    description:
      'Name of this driver, shown by its counters. With `resolverInterface`, channels can use it as a host name.',
  }),
  resolverInterface: Option.string({
    property: 'aeron.driver.resolver.interface',
    defaultText: 'none',
    description:
      "Local address on which to exchange names with other drivers, such as '0.0.0.0:8050'. Requires `resolverName`.",
  }),
  resolverBootstrapNeighbor: Option.string({
    property: 'aeron.driver.resolver.bootstrap.neighbor',
    defaultText: 'none',
    description: "The resolvers through which to find the others: up to 20 'host:port', separated by commas.",
  }),
  resolverNeighborTimeoutNs: duration('neighbor.timeout', 10, 'A driver that is silent for this long is forgotten.'),
  resolverSelfResolutionIntervalNs: duration(
    'self.resolution.interval',
    1,
    "Interval at which this driver announces its name. Keep it well below the neighbors' timeout.",
  ),
  resolverNeighborResolutionIntervalNs: duration(
    'neighbor.resolution.interval',
    2,
    'Interval at which this driver passes on the names of others.',
  ),
  resolverBootstrapNeighborResolutionIntervalNs: duration(
    'bootstrap.neighbor.resolution.interval',
    10,
    'Interval at which the host names of silent bootstrap neighbors are resolved again.',
  ),
  resolverNeighborLimit: Option.int({
    property: 'aeron.driver.resolver.neighbor.limit',
    default: 256,
    min: 1,
    max: 4096,
    description: 'Maximum number of names, and of neighbors. Further ones are ignored until others have timed out.',
  }),
};
