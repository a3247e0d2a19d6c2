import { join } from 'node:path';
import { ClusterNode } from 'aeron-ts';
import { nativePlatform } from 'aeron-ts/platform/native';
import { CommonContext } from 'aeron-ts/protocol';
import { archiveControlChannel, clusterMembers } from './members.ts';

export interface AuctionNodeOptions {
  readonly nodeId: number;
  /** The host name of each node. */
  readonly hostnames: readonly string[];
  /** The first port of node 0. */
  readonly portBase: number;
  /** The folder in which the node keeps its data, as node<id>. */
  readonly baseDir: string;
  /** The URL of the module with the service. */
  readonly serviceModule: URL;
}

/** The directory of a node's media driver: next to `AERON_DIR`, or else in shared memory if that has room. */
function aeronDirectoryOf(nodeId: number): string {
  const platform = nativePlatform();
  const base = platform.environment.get('AERON_DIR');
  const name = `${nodeId}-driver`;
  return base === undefined ? CommonContext.chooseAeronDirectory(platform, name) : `${base}-${name}`;
}

/** Prints an error under the name of its component, such as 'Consensus Module'. */
function errorHandler(component: string, text: string): void {
  console.error(`${component.replace(/\b[a-z]/g, (letter) => letter.toUpperCase())}\n${text}`);
}

/** Launches a node of the auction's cluster: driver, archive, consensus module and service in one loop. */
export function launchAuctionNode(options: AuctionNodeOptions): Promise<ClusterNode> {
  const { nodeId, hostnames, portBase, baseDir, serviceModule } = options;
  const hostname = hostnames[nodeId]!;
  const home = join(baseDir, `node${nodeId}`);
  return ClusterNode.launch(
    {
      driver: {
        aeronDirectoryName: aeronDirectoryOf(nodeId),
        termBufferSparseFile: true,
        multicastFlowControlStrategy: 'min',
      },
      archive: {
        archiveDir: join(home, 'archive'),
        controlChannel: archiveControlChannel(hostnames, nodeId, portBase),
        replicationChannel: `aeron:udp?endpoint=${hostname}:0`,
        recordingEventsEnabled: false,
      },
      consensusModule: {
        clusterMemberId: nodeId,
        clusterMembers: clusterMembers(hostnames, portBase),
        clusterDir: join(home, 'cluster'),
        ingressChannel: 'aeron:udp?term-length=64k',
        replicationChannel: `aeron:udp?endpoint=${hostname}:0`,
      },
      services: [{ serviceModule }],
    },
    { logger: (text) => console.error(text), errorHandler },
  );
}
