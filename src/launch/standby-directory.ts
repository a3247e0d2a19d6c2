import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { Option } from '../agrona/internal.ts';
import type { StandbyOptions } from '../cluster/standby/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { CommonContext, possibleAeronDirectories } from '../protocol/internal.ts';
import { withProperties } from '../threads/mod.ts';
import { ClusterStandby, type ClusterStandbyOptions } from './cluster-standby.ts';
import { ownDirectory, removeAbandoned } from './directory-owner.ts';
import type { LaunchSettings } from './launch-settings.ts';
import { catchupChannelFor, withNetworkDefaults } from './network-defaults.ts';
import { namedAeronDirectory } from './node-parts.ts';
import type { StandbyWatch } from './standby-watch.ts';

/** Upstream's defaults are those of a backup that may pause for a minute, and whose operator frees its disk. */
const PRESET = {
  'aeron.cluster.backup.interval': '10s',
  'aeron.cluster.backup.progress.timeout': '2s',
  'aeron.cluster.backup.cool.down.interval': '1s',
  'aeron.cluster.backup.snapshots.kept': '2',
  'cluster.backup.initial.replay.start': 'LATEST_SNAPSHOT',
  'aeron.archive.file.sync.level': '1',
  'aeron.archive.catalog.file.sync.level': '1',
  'aeron.low.file.store.warning.threshold': '0',
};

/**
 * Launches a standby that looks after itself, in a directory like that of a member. Properties and variables override
 * its settings. This process owns the directory until the standby has ended.
 * @throws AeronError ACTIVE_MARK_FILE; as `ClusterStandby.launch`
 */
export async function launchStandbyIn(
  directory: string,
  options: Omit<ClusterStandbyOptions, 'archive'>,
  settings: LaunchSettings,
): Promise<ClusterStandby> {
  const { environment } = nativePlatform();
  const path = resolve(directory);
  const name = createHash('sha256').update(path).digest('hex').slice(0, 12);
  const platform = withProperties(nativePlatform(), settings.properties ?? new Map());
  const isNamed = namedAeronDirectory(options.driver ?? {}, platform) !== undefined;
  const aeronDirectoryName = isNamed ? undefined : CommonContext.chooseAeronDirectory(platform, `standby-${name}`);
  const preset = Object.entries({
    ...PRESET,
    ...(aeronDirectoryName !== undefined && { 'aeron.dir': aeronDirectoryName }),
  })
    .filter(([property]) => environment.get(Option.variableOf(property)) === undefined)
    .map(([property, value]) => [property, { value, origin: 'the defaults of a standby' }] as const);
  const driver = withNetworkDefaults(options.driver ?? {}, platform);
  const leaveDirectory = ownDirectory(path, [], 0o700);
  try {
    for (const base of possibleAeronDirectories(environment)) {
      removeAbandoned(base);
    }
    const standby = await ClusterStandby.launch(
      {
        ...options,
        driver,
        archive: { archiveDir: `${path}/archive` },
        standby: {
          catchupChannel: catchupChannelFor(driver, platform),
          ...options.standby,
          clusterDir: `${path}/cluster`,
        },
      },
      { ...settings, properties: new Map([...preset, ...(settings.properties ?? [])]) },
    );
    standby.ended.then(leaveDirectory, leaveDirectory);
    if (aeronDirectoryName !== undefined) {
      ownDirectory(aeronDirectoryName, [], undefined, path);
    }
    return standby;
  } catch (error) {
    leaveDirectory();
    throw error;
  }
}

/** Connects a watch to a running standby. Its code is loaded only now, so that other programs do not load that of a cluster. */
export async function watchStandby(options: StandbyOptions): Promise<StandbyWatch> {
  const watch = new (await import('./standby-watch.ts')).StandbyWatch(options);
  await watch.connect();
  return watch;
}
