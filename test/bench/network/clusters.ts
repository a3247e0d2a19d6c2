import type { Child } from '../../interop/child.ts';
import type { Options } from '../../interop/stage.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { LOCAL_NETWORK } from '../cluster.ts';
import type { Side } from '../measurement.ts';
import { DISK, startClass, startScript } from '../start-program.ts';
import { WINDOW } from './blocks.ts';
import { BLOCK_LENGTH, COPIED_BLOCKS } from './digest.ts';
import type { EmulatedNetwork } from './emulated-network.ts';

const PORTS: readonly number[] = [9000, 9001, 9002, 9003, 9004];

export interface ClusterPrograms {
  /** Starts a member with empty directories. It prints LAUNCHED, and APPLIED after `COPIED_BLOCKS`. */
  startMember(id: number): Child;
  /** It prints READY, and answers the requests `connect` and `write`. */
  startClient(): Child;
}

export function kitCluster({ servers, client }: EmulatedNetwork, side: Side): ClusterPrograms {
  const members = servers.map(({ host }) => `${host.address}:${PORTS[0]}`).join();
  return {
    startMember: (member) => {
      const machine = servers[member]!;
      return startScript(machine, side, 'network/member-main', {
        member,
        members,
        dir: machine.directory(DISK),
        driver: machine.directory(),
        credentials: JSON.stringify(MEMBER),
      });
    },
    startClient: () =>
      startScript(client, side, 'network/client-main', {
        members,
        driver: client.directory(),
        credentials: JSON.stringify(issue('client:load')),
      }),
  };
}

/** Upstream's defaults, but with the fsync and the timeouts of the kit. It has no encryption. */
export function javaCluster({ servers, client }: EmulatedNetwork): ClusterPrograms {
  const addresses = servers.map(({ host }) => host.address);
  return {
    startMember: (id) => {
      const machine = servers[id]!;
      const channel = (port: number): string => `aeron:udp?endpoint=${addresses[id]}:${port}`;
      const properties: Options = {
        ...LOCAL_NETWORK,
        'aeron.dir': machine.directory(),
        'aeron.archive.dir': machine.directory(DISK),
        'aeron.archive.control.channel': channel(PORTS.at(-1)!),
        'aeron.archive.replication.channel': channel(0),
        'aeron.archive.file.sync.level': 1,
        'aeron.archive.catalog.file.sync.level': 1,
        'aeron.cluster.file.sync.level': 1,
        'aeron.cluster.dir': machine.directory(DISK),
        'aeron.cluster.member.id': id,
        'aeron.cluster.members': addresses
          .map((address, i) => [i, ...PORTS.map((port) => `${address}:${port}`)].join())
          .join('|'),
        'aeron.cluster.ingress.channel': 'aeron:udp',
        'aeron.cluster.replication.channel': channel(0),
      };
      return startClass(machine, 'NetworkNode', { copiedBlocks: COPIED_BLOCKS }, properties);
    },
    startClient: () =>
      startClass(client, 'NetworkClient', {
        endpoints: addresses.map((address, id) => `${id}=${address}:${PORTS[0]}`).join(),
        address: client.host.address,
        driver: client.directory(),
        length: BLOCK_LENGTH,
        window: WINDOW,
      }),
  };
}
