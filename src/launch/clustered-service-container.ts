import type { GivenServiceOptions } from '../cluster/service/mod.ts';
import type { ServiceModule } from '../threads/mod.ts';
import type { LaunchSettings } from './launch-settings.ts';
import { LaunchedNode, launchNode } from './node.ts';

/**
 * A container with one service. It uses a media driver, an archive and a consensus module that are already running.
 * Upstream: `io.aeron.cluster.service.ClusteredServiceContainer`.
 *
 *     await using container = await ClusteredServiceContainer.launch({
 *       serviceModule: new URL('./auction-service.ts', import.meta.url),
 *       aeronDirectoryName,
 *       clusterDir,
 *     });
 *     await container.ended;     // resolves when the cluster shuts down
 *
 * The service has a worker thread. If you pass an object as `clusteredService` instead of a `serviceModule`, it runs on the
 * event loop of this thread.
 */
export class ClusteredServiceContainer extends LaunchedNode {
  /**
   * Launches the container. Resolves when it has started. The service itself starts when the consensus module is running.
   * @throws AeronError CONFIGURATION, ACTIVE_MARK_FILE when another container uses the directory and the service
   *   id; DriverTimeoutError
   */
  static async launch(
    options: ServiceModule | GivenServiceOptions,
    settings: LaunchSettings = {},
  ): Promise<ClusteredServiceContainer> {
    return new ClusteredServiceContainer(
      await launchNode('clustered-service-container', { services: [options] }, settings),
    );
  }
}
