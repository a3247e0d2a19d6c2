import { randomUUID } from 'node:crypto';
import { type AgentInvoker, absolutePath } from '../agrona/internal.ts';
import type { GivenDriverOptions } from '../driver/internal.ts';
import type { Platform } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { CommonContext, possibleAeronDirectories } from '../protocol/internal.ts';
import { ownDirectory, removeAbandoned } from './directory-owner.ts';
import type { LaunchSettings } from './launch-settings.ts';
import { LaunchedNode, launchNode } from './node.ts';
import type { RunningNode } from './node-loop.ts';
import { namedAeronDirectory } from './node-parts.ts';

/**
 * An embedded media driver. It runs in a worker thread. With `threadingMode` INVOKER, the caller runs it instead, by
 * calling `sharedAgentInvoker.invoke()` in every duty cycle. Upstream: `io.aeron.driver.MediaDriver`.
 *
 *     await using driver = await MediaDriver.launch({ aeronDirectoryName: '/dev/shm/aeron-mine' });
 *     await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
 */
export class MediaDriver extends LaunchedNode {
  declare readonly aeronDirectoryName: string;
  /** Runs the driver in threading mode INVOKER; undefined in any other mode. */
  readonly sharedAgentInvoker: AgentInvoker | undefined;

  private constructor(node: RunningNode) {
    super(node);
    this.sharedAgentInvoker = node.invoked?.invokerOf('media driver');
  }

  /**
   * Launches a media driver. Resolves when clients can connect.
   * @throws AeronError CONFIGURATION, ACTIVE_DRIVER when another driver uses the directory; PlatformError when the
   *   directory or its files cannot be created, such as ENOSPC
   */
  static async launch(options: GivenDriverOptions = {}, settings: LaunchSettings = {}): Promise<MediaDriver> {
    return new MediaDriver(await launchNode('media-driver', { driver: options }, settings));
  }

  /**
   * Launches a driver for this program alone. It creates a new directory next to AERON_DIR, or else in `/dev/shm` if that has
   * room, or else in the temporary directory.
   * The directory is deleted when the driver is closed; if the program was killed, the next embedded driver deletes it.
   * Connect clients with its `aeronDirectoryName`.
   *
   *     await using driver = await MediaDriver.launchEmbedded();
   *     await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
   *
   * @throws as `launch`
   */
  static async launchEmbedded(options: GivenDriverOptions = {}, settings: LaunchSettings = {}): Promise<MediaDriver> {
    if (options.aeronDirectoryName !== undefined) {
      return MediaDriver.launch({ dirDeleteOnShutdown: true, ...options }, settings);
    }
    const aeronDirectoryName = newEmbeddedDirectory(options, options.platform ?? settings.platform ?? nativePlatform());
    const driver = await MediaDriver.launch({ dirDeleteOnShutdown: true, ...options, aeronDirectoryName }, settings);
    ownDirectory(aeronDirectoryName, []);
    return driver;
  }
}

/** Returns a name for the directory of an embedded driver, and deletes those of killed programs. */
export function newEmbeddedDirectory(options: GivenDriverOptions, platform: Platform): string {
  removeAbandonedDrivers(false, options, platform);
  const named = namedAeronDirectory(options, platform);
  return named === undefined
    ? absolutePath(platform, CommonContext.chooseAeronDirectory(platform, randomUUID()))
    : `${absolutePath(platform, named)}-${randomUUID()}`;
}

/** Runs `removeAbandoned` wherever embedded drivers with these options have their directories. */
export function removeAbandonedDrivers(
  isEnding: boolean,
  options: GivenDriverOptions = {},
  platform: Platform = nativePlatform(),
): void {
  const named = namedAeronDirectory(options, platform);
  const bases = named === undefined ? possibleAeronDirectories(platform.environment) : [absolutePath(platform, named)];
  for (const base of bases) {
    removeAbandoned(base, isEnding);
  }
}
