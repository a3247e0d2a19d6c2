import {
  AeronError,
  type AtomicBuffer,
  CountersReader,
  findOption,
  withReadOnlyMappings,
} from '../../agrona/internal.ts';
import { SERVICE_OPTIONS } from '../../cluster/service/mod.ts';
import type { MemberView, Observation } from '../../observe/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import {
  AeronCounters,
  CncFile,
  isDriverSecured,
  type PublishedSettings,
  settingsInKey,
} from '../../protocol/internal.ts';
import type { OptionFacts } from './options.ts';

/** The settings of a configured or running member. Components that do not tell are left out. */
export interface MemberSettings {
  /** Such as 'member 0 in /data/cluster'. */
  readonly name: string;
  readonly consensusModule: PublishedSettings<'consensusModule'> | undefined;
  readonly archives: readonly PublishedSettings<'archive'>[];
  readonly services: readonly PublishedSettings<'service'>[];
  readonly hasCredentials: boolean | undefined;
}

/** Returns the member that the options describe, if any, and the running ones. */
export function readMemberSettings(
  platform: Platform,
  options: OptionFacts,
  { drivers, members }: Observation,
): MemberSettings[] {
  const readable = new Set(drivers.map(({ directory }) => directory));
  const running = members.filter(
    ({ driverDirectory, isAlive, standby }) => isAlive && standby === undefined && readable.has(driverDirectory),
  );
  return [...readConfigured(platform, options), ...running.flatMap((member) => readRunningMember(platform, member))];
}

function readConfigured(platform: Platform, { archive, consensusModule, driver }: OptionFacts): MemberSettings[] {
  if (consensusModule === undefined) {
    return [];
  }
  return [
    {
      name: 'the given options',
      consensusModule,
      archives: archive === undefined ? [] : [archive],
      services: consensusModule.serviceCount === 0 ? [] : [{ determinismGuard: isGuardEnabled(platform) }],
      hasCredentials: driver && Boolean(driver.credentials),
    },
  ];
}

/** An invalid value counts as off, so that the advice shows a valid one. */
function isGuardEnabled(platform: Platform): boolean {
  try {
    return findOption(SERVICE_OPTIONS, 'determinismGuard', {}, platform) === true;
  } catch (error) {
    if (!AeronError.is(error)) {
      throw error;
    }
    return false;
  }
}

function readRunningMember(platform: Platform, member: MemberView): MemberSettings[] {
  const cnc = CncFile.tryMap(withReadOnlyMappings(platform), member.driverDirectory);
  if (typeof cnc === 'string') {
    return [];
  }
  try {
    const counters = new CountersReader(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer);
    const ofCluster = (typeId: number): AtomicBuffer[] =>
      keysOf(counters, typeId).filter((key) => key.getInt32(0) === member.clusterId);
    const [module] = ofCluster(AeronCounters.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID);
    const archives = keysOf(counters, AeronCounters.ARCHIVE_ERROR_COUNT_TYPE_ID);
    // While the service of `serve` is stuck, an unguarded placeholder runs instead.
    const services =
      member.unhealthyReason === undefined
        ? ofCluster(AeronCounters.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID)
        : [];
    return [
      {
        name: `member ${member.memberId} in ${member.directory}`,
        consensusModule: module && settingsInKey('consensusModule', module),
        // With several archives on one driver, the member's is unknown.
        archives: archives.length > 1 ? [] : archives.flatMap((key) => settingsInKey('archive', key) ?? []),
        services: services.flatMap((key) => settingsInKey('service', key) ?? []),
        hasCredentials: isDriverSecured(counters),
      },
    ];
  } finally {
    cnc.close();
  }
}

function keysOf(counters: CountersReader, typeId: number): AtomicBuffer[] {
  const keys: AtomicBuffer[] = [];
  counters.forEachMetaData((counterId, counterTypeId) => {
    if (counterTypeId === typeId) {
      keys.push(counters.keyBuffer(counterId));
    }
  });
  return keys;
}
