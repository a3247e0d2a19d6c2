import { SECOND_NS } from '../../agrona/internal.ts';
import type { MemberSettings } from './member-settings.ts';

/** A default of upstream's that works, but is unsafe in production. It does not change the exit code. */
export interface Risk {
  readonly what: string;
  /** The options that remove it, and their properties. */
  readonly advice: string;
  readonly appliesTo: readonly string[];
}

interface Rule extends Omit<Risk, 'appliesTo'> {
  readonly applies: (member: MemberSettings) => boolean | undefined;
}

const RULES: readonly Rule[] = [
  {
    applies: ({ archives, consensusModule }) =>
      [consensusModule, ...archives].some((each) => each?.fileSyncLevel === 0),
    what: 'no fsync: a power failure can lose acknowledged messages and votes',
    advice:
      'fileSyncLevel, catalogFileSyncLevel: -Daeron.archive.file.sync.level=1 -Daeron.archive.catalog.file.sync.level=1 -Daeron.cluster.file.sync.level=1',
  },
  {
    applies: ({ consensusModule: module }) =>
      module && !module.snapshotLogLength && !module.snapshotIntervalNs && !module.retentionSeconds,
    what: 'no automatic snapshots: a restart replays the whole log since the last manual one',
    advice: 'snapshotLogLength: -Daeron.cluster.snapshot.log.length=256m',
  },
  {
    applies: ({ consensusModule }) => consensusModule && !consensusModule.purgeLog,
    what: 'no automatic purge: the log and snapshots grow until the disk is full',
    advice: 'purgeLog, unless there are Java members: -Daeron.cluster.purge.log=true',
  },
  {
    applies: ({ services }) => services.some(({ determinismGuard }) => !determinismGuard),
    what: 'no determinism guard: a service that reads a clock or random numbers makes members diverge unnoticed',
    advice: 'determinismGuard, on all members: -Daeron.cluster.service.determinism.guard=true',
  },
  {
    applies: ({ hasCredentials }) => hasCredentials === false,
    what: 'no credentials: traffic is neither encrypted nor authenticated, so only a firewall protects the data',
    advice: 'credentials, from `aeron credentials`, unless there are Java drivers: -Daeron.credentials=member.key',
  },
  {
    applies: ({ consensusModule }) => consensusModule?.maxConcurrentSessions === 10,
    what: 'a limit of 10 sessions: further clients are rejected',
    advice: 'maxConcurrentSessions: -Daeron.cluster.max.sessions=1000',
  },
  {
    applies: ({ consensusModule }) => Number(consensusModule?.leaderHeartbeatTimeoutNs) >= 10 * SECOND_NS,
    what: "slow failover: the cluster stops for 10 s or more when the leader's machine fails",
    advice: 'timeouts, on all members and in place of leaderHeartbeatTimeoutNs: -Daeron.timeouts=local-network',
  },
];

export function findRisks(members: readonly MemberSettings[]): Risk[] {
  return RULES.flatMap(({ applies, what, advice }) => {
    const appliesTo = members.filter(applies).map(({ name }) => name);
    return appliesTo.length === 0 ? [] : [{ what, advice, appliesTo }];
  });
}
