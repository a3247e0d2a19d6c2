import { AeronError } from '../agrona/internal.ts';
import type { GivenArchiveOptions } from '../archive/server/mod.ts';
import type { ConsensusModuleOptions } from '../cluster/consensus/mod.ts';
import type { GivenServiceOptions } from '../cluster/service/mod.ts';
import type { GivenDriverOptions } from '../driver/internal.ts';
import type { ServiceModule } from '../threads/mod.ts';
import type { LaunchSettings } from './launch-settings.ts';
import { LaunchedNode, launchNode } from './node.ts';

/** The options of the components of a member. The launcher sets those by which the components find each other. */
export interface ClusterNodeOptions {
  readonly driver?: GivenDriverOptions;
  readonly archive: GivenArchiveOptions;
  readonly consensusModule: ConsensusModuleOptions;
  /** One service, or one for each service id. A module is loaded in the thread of its service; an object runs in this thread. */
  readonly services: ReadonlyArray<ServiceModule | GivenServiceOptions>;
}

/**
 * A complete member of a cluster: media driver, archive, consensus module and services.
 *
 *     await using node = await ClusterNode.launch({
 *       driver: { aeronDirectoryName: '/dev/shm/aeron-member-0' },
 *       archive: { archiveDir: 'member-0/archive', controlChannel, replicationChannel },
 *       consensusModule: { clusterDir: 'member-0/cluster', clusterMemberId: 0, clusterMembers, ingressChannel, ... },
 *       services: [{ serviceModule: new URL('./auction-service.ts', import.meta.url) }],
 *     });
 *     await new ShutdownSignalBarrier().await(node);
 *
 * By default, all components share one worker thread, which waits on the sockets of the driver when it is idle. With the setting
 * `{ threads: ['services'] }`, each service has its own thread, so that a slow service does not block the rest.
 */
export class ClusterNode extends LaunchedNode {
  declare readonly aeronDirectoryName: string;

  /**
   * Launches a member. Resolves when all components have started.
   * @throws AeronError CONFIGURATION when a part is missing; and as `launch` of the components
   */
  static async launch(options: ClusterNodeOptions, settings: LaunchSettings = {}): Promise<ClusterNode> {
    for (const part of ['archive', 'consensusModule', 'services'] as const) {
      if (options[part] === undefined) {
        throw new AeronError(
          'CONFIGURATION',
          `option ${part} must be set: a node needs archive, consensusModule and services`,
        );
      }
    }
    return new ClusterNode(await launchNode('cluster-node', { driver: {}, ...options }, settings));
  }
}
