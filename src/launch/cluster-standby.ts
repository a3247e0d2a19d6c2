import { AeronError } from '../agrona/internal.ts';
import type { GivenArchiveOptions } from '../archive/server/mod.ts';
import type { GivenServiceOptions } from '../cluster/service/mod.ts';
import type { StandbyOptions } from '../cluster/standby/mod.ts';
import type { GivenDriverOptions } from '../driver/internal.ts';
import type { ServiceModule } from '../threads/mod.ts';
import type { LaunchSettings } from './launch-settings.ts';
import { LaunchedNode, launchNode } from './node.ts';

const UNUSED_ENDPOINT = 'localhost:0';

/** The options of the components of a standby. The launcher sets those by which the components find each other. */
export interface ClusterStandbyOptions {
  readonly driver?: GivenDriverOptions;
  readonly archive: GivenArchiveOptions;
  readonly standby: StandbyOptions;
  /** None, or the same services as those of a member. */
  readonly services?: ReadonlyArray<ServiceModule | GivenServiceOptions>;
}

/**
 * A standby of a cluster: media driver, archive, the follower of the log, and optionally the services. Without
 * services, it is upstream's `ClusterBackupMediaDriver`.
 *
 *     await using standby = await ClusterStandby.launch({
 *       archive: { archiveDir: 'standby/archive' },
 *       standby: { clusterDir: 'standby/cluster', clusterConsensusEndpoints: 'a:9001,b:9001,c:9001' },
 *     });
 *     await new ShutdownSignalBarrier().await(standby);
 *
 * Among the causes with which `ended` rejects are STANDBY_REFUSED, and STANDBY_BEHIND, after which it can be launched again.
 */
export class ClusterStandby extends LaunchedNode {
  declare readonly aeronDirectoryName: string;

  /**
   * Launches a standby. Resolves when all components have started, whether or not a member answers.
   * @throws AeronError CONFIGURATION; and as `launch` of the components
   */
  static async launch(options: ClusterStandbyOptions, settings: LaunchSettings = {}): Promise<ClusterStandby> {
    const { driver = {}, archive, standby, services = [] } = options;
    if (archive === undefined || standby === undefined) {
      throw new AeronError('CONFIGURATION', 'the options archive and standby must be set');
    }
    const parts = {
      driver,
      // An archive has to have these channels, even if nobody copies from it, and it replicates nothing.
      archive: {
        controlChannel: `aeron:udp?endpoint=${standby.archiveEndpoint ?? UNUSED_ENDPOINT}`,
        replicationChannel: `aeron:udp?endpoint=${UNUSED_ENDPOINT}`,
        recordingEventsEnabled: false,
        ...archive,
      },
      standby: { serviceCount: services.length, ...standby },
      services,
    };
    return new ClusterStandby(await launchNode('cluster-standby', parts, settings));
  }
}
