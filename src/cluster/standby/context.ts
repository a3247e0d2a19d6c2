import {
  AeronError,
  createIdleStrategy,
  type IdleStrategy,
  NullCredentialsSupplier,
  type OptionsOf,
  resolveOptions,
} from '../../agrona/internal.ts';
import { type LocalArchiveOptions, localArchiveOptions } from '../../archive/client/mod.ts';
import { defaultPlatform } from '../../platform/mod.ts';
import { findAeronDirectory } from '../../protocol/internal.ts';
import type { AdminContext } from '../admin/mod.ts';
import { MemberDirectory } from '../files/mod.ts';
import { STANDBY_OPTIONS, type StandbyOptions } from './options.ts';

/** The options of a standby, complete and validated. */
export type StandbyContext = OptionsOf<typeof STANDBY_OPTIONS> &
  AdminContext & {
    readonly aeronDirectoryName: string;
    readonly directory: MemberDirectory;
    readonly idleStrategy: IdleStrategy;
    readonly logger: (text: string) => void;
    readonly localArchive: LocalArchiveOptions;
  };

/** @throws AeronError CONFIGURATION, NO_PLATFORM */
export function createStandbyContext(given: StandbyOptions): StandbyContext {
  const platform = given.platform ?? defaultPlatform();
  const sources = { environment: platform.environment };
  const options = resolveOptions(STANDBY_OPTIONS, given, sources);
  const { clusterConsensusEndpoints = '', clusterId } = options;
  const endpoints = clusterConsensusEndpoints.split(',').map((endpoint) => endpoint.trim());
  if (!endpoints.every((endpoint) => /^[^|=]+:\d+$/.test(endpoint))) {
    throw new AeronError(
      'CONFIGURATION',
      `option clusterConsensusEndpoints = '${clusterConsensusEndpoints}' must list the consensus endpoints of the members, as in ` +
        "'a:9001,b:9001,c:9001'",
    );
  }
  return {
    ...options,
    platform,
    endpoints,
    directory: MemberDirectory.ofCluster(platform.files, options.clusterDir),
    aeronDirectoryName: options.aeronDirectoryName ?? findAeronDirectory(platform),
    credentialsSupplier: options.credentialsSupplier ?? new NullCredentialsSupplier(),
    idleStrategy: options.idleStrategy ?? createIdleStrategy('backoff', platform),
    logger: options.logger ?? (() => {}),
    localArchive: localArchiveOptions(options.archiveContext ?? {}, sources, {
      responseStreamOffset: clusterId * 100 + 100,
      requestAlias: `standby-archive-ctrl-req-cluster-${clusterId}`,
      responseAlias: `standby-archive-ctrl-resp-cluster-${clusterId}`,
    }),
  };
}
