import type { GivenArchiveOptions } from '../archive/server/mod.ts';
import type { ConsensusModuleOptions } from '../cluster/consensus/mod.ts';
import type { GivenDriverOptions } from '../driver/internal.ts';
import type { LaunchSettings } from './launch-settings.ts';
import { LaunchedNode, launchNode } from './node.ts';

/**
 * A member of a cluster without its services: media driver, archive and consensus module. Each service is launched as a
 * `ClusteredServiceContainer`. Upstream: `io.aeron.cluster.ClusteredMediaDriver`.
 *
 *     await using node = await ClusteredMediaDriver.launch(driver, archive, consensusModule);
 *     await using container = await ClusteredServiceContainer.launch({
 *       serviceModule: new URL('./auction-service.ts', import.meta.url),
 *       aeronDirectoryName: node.aeronDirectoryName,
 *       clusterDir,
 *     });
 *     await new ShutdownSignalBarrier().await(node, container);
 */
export class ClusteredMediaDriver extends LaunchedNode {
  declare readonly aeronDirectoryName: string;

  /**
   * Launches all three. Resolves when they have started. The archive and the consensus module always use this driver.
   * @throws as `MediaDriver.launch`, `Archive.launch` and `ConsensusModule.launch`
   */
  static async launch(
    driver: GivenDriverOptions,
    archive: GivenArchiveOptions,
    consensusModule: ConsensusModuleOptions,
    settings: LaunchSettings = {},
  ): Promise<ClusteredMediaDriver> {
    const parts = { driver, archive, consensusModule };
    return new ClusteredMediaDriver(await launchNode('clustered-media-driver', parts, settings));
  }
}
