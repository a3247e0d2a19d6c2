import {
  type CredentialsSupplier,
  defineOptions,
  type GivenOptionsOf,
  NullCredentialsSupplier,
  Option,
  type OptionsOf,
  resolveOptions,
  SECOND_NS,
} from '../../agrona/internal.ts';
import type { AeronArchiveOptions } from '../../archive/client/mod.ts';
import type { Platform } from '../../platform/mod.ts';

/** How standbys and tools reach the members. */
export const ADMIN_OPTIONS = defineOptions({
  sourceType: Option.words(['ANY', 'LEADER', 'FOLLOWER'], {
    property: 'aeron.cluster.backup.source.type',
    default: 'ANY',
    description: 'The members from which to copy. ANY prefers followers, and so spares the leader.',
  }),
  clusterBackupResponseTimeoutNs: Option.duration({
    property: 'aeron.cluster.backup.response.timeout',
    default: 5 * SECOND_NS,
    min: 1,
    description: 'Time that a member and its archive have for an answer.',
  }),
  clusterBackupProgressTimeoutNs: Option.duration({
    property: 'aeron.cluster.backup.progress.timeout',
    default: 10 * SECOND_NS,
    min: 1,
    description:
      'When nothing arrives for this long, the copy of a snapshot is abandoned, and the source of the log is asked whether it ' +
      'still has a leader.',
  }),
  consensusChannel: Option.string({
    property: 'aeron.cluster.consensus.channel',
    default: 'aeron:udp',
    description:
      'Channel for queries to the members. They answer at its endpoint; without one, at a free port of the address that leads to them.',
  }),
  catchupEndpoint: Option.string({
    property: 'aeron.cluster.backup.catchup.endpoint',
    defaultText: 'a free port of the address that leads to the member',
    description: 'Endpoint at which log and snapshots arrive.',
  }),
  catchupChannel: Option.string({
    property: 'aeron.cluster.backup.catchup.channel',
    default: 'aeron:udp?alias=backup|cc=cubic',
    description:
      'Channel on which log and snapshots arrive, without its endpoint. `aeron standby`, `openStandby` and the backup ' +
      'tools omit `cc`, so that the window adapts to the link. Elsewhere, raise `so-rcvbuf` and `rcv-wnd` for a long link.',
  }),
  clusterArchiveContext: Option.object<Omit<AeronArchiveOptions, 'aeron' | 'ownsAeronClient'>>({
    defaultText: 'answers arrive at a free port',
    description: 'Options of the client for the archives of the members, such as its credentials.',
  }),
  credentialsSupplier: Option.object<CredentialsSupplier>({
    defaultText: 'no credentials',
    description: 'Credentials for the `authenticatorSupplier` of the members.',
  }),
  consensusStreamId: Option.int({
    property: 'aeron.cluster.consensus.stream.id',
    default: 108,
    description: 'Stream id for `consensusChannel`.',
  }),
});

export type AdminContext = OptionsOf<typeof ADMIN_OPTIONS> & {
  readonly platform: Platform;
  /** The consensus endpoints of the members. */
  readonly endpoints: readonly string[];
  readonly credentialsSupplier: CredentialsSupplier;
};

/** @throws AeronError CONFIGURATION */
export function createAdminContext(
  platform: Platform,
  endpoints: readonly string[],
  given: GivenOptionsOf<typeof ADMIN_OPTIONS> = {},
): AdminContext {
  const options = resolveOptions(ADMIN_OPTIONS, given, { environment: platform.environment });
  const { credentialsSupplier = new NullCredentialsSupplier() } = options;
  return { ...options, platform, endpoints, credentialsSupplier };
}
