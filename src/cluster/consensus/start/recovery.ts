import { type AtomicBuffer, MILLISECOND_NS, NULL_VALUE, type Procedure, until } from '../../../agrona/internal.ts';
import type { Aeron } from '../../../client/internal.ts';
import { EntryType, type NodeStateFile, type RecordingLog, type RecoveryPlan } from '../../files/mod.ts';
import { asyncAddRecoveryStateCounter, ClusterError } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { ConsensusCore } from '../core/consensus-core.ts';
import type { RecoveredState } from '../core/core-state.ts';
import type { ExtensionHost } from '../extension/extension-host.ts';
import type { LogRecording } from '../log/log-recording.ts';
import type { MemberListSearch } from '../log/member-list-search.ts';
import type { RecoveryPlanner } from '../log/recovery-planner.ts';
import { voidIfRestored } from '../log/void-list.ts';
import { unitNs } from '../member/cluster-clock.ts';
import type { Roster } from '../member/roster.ts';
import type { ModuleCounters } from '../module-counters.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { Services } from '../services/services.ts';
import { EXTENSION_CHECKSUM_ID } from '../snapshots/snapshot-encoder.ts';
import type { SnapshotListener } from '../snapshots/snapshot-loader.ts';
import type { SnapshotRecording } from '../snapshots/snapshot-recording.ts';
import { readPlan, unloadable } from './find-damage.ts';

export interface RecoveryParts {
  readonly context: ConsensusModuleContext;
  readonly aeron: Aeron;
  readonly recordingLog: RecordingLog;
  readonly nodeState: NodeStateFile;
  readonly planner: RecoveryPlanner;
  readonly recording: LogRecording;
  readonly snapshotRecording: SnapshotRecording;
  /** Receives the content of the consensus module's snapshot. */
  readonly snapshotListener: SnapshotListener;
  readonly replicated: ReplicatedState;
  readonly services: Services;
  readonly extension?: ExtensionHost | undefined;
  readonly counters: ModuleCounters;
  readonly lists: MemberListSearch;
  readonly roster: Roster;
}

/**
 * Loads the latest snapshot, makes the services load theirs, and creates the core from the recording log and the
 * archive. The log after the snapshot is replayed by the first election.
 *
 * @throws ClusterError INVALID_SNAPSHOT, APP_VERSION, TIME_UNIT, START_FAILED; AeronError UNKNOWN_RECORDING,
 *   INVALID_RECORDING_LOG; ArchiveError
 */
export function* recover(parts: RecoveryParts): Procedure<ConsensusCore> {
  const { aeron, context, counters, recording, services } = parts;
  const plan = yield* readPlan(parts);
  recording.recordingId = plan.log?.recordingId ?? NULL_VALUE;
  recording.stopPosition = plan.appendedLogPosition;
  const logPosition = yield* loadSnapshot(parts, plan);
  const members = yield* findMembers(parts, logPosition, plan.appendedLogPosition);
  const counterId = asyncAddRecoveryStateCounter(aeron, context.clusterId, plan.snapshots);
  try {
    yield* until(() => aeron.getCounter(counterId));
    yield* services.awaitStart(logPosition);
  } finally {
    if (!aeron.isClosed) {
      aeron.asyncRemoveCounter(counterId);
    }
  }
  const core = createCore(parts, plan, members);
  counters.leadershipTermId.setRelease(core.leadershipTermId);
  return core;
}

/**
 * Returns the position of the snapshot; 0 when there is none. `findDamage` has already verified those of the services.
 */
function* loadSnapshot(parts: RecoveryParts, plan: RecoveryPlan): Procedure<number> {
  const { context, counters, extension, replicated, snapshotListener, snapshotRecording } = parts;
  const [snapshot] = plan.snapshots;
  if (snapshot === undefined) {
    extension?.start(undefined);
    return 0;
  }
  const extensionMessages: AtomicBuffer[] | undefined = extension && [];
  try {
    const checksums = yield* snapshotRecording.load(snapshot.recordingId, snapshotListener, extensionMessages);
    if (extension === undefined && checksums?.some(({ serviceId }) => serviceId === EXTENSION_CHECKSUM_ID)) {
      throw new ClusterError(
        'CONFIGURATION',
        'the snapshot has the state of an extension; start this member with that consensusModuleExtension and serviceCount=0',
      );
    }
    replicated.verifyLoaded();
  } catch (cause) {
    if (cause instanceof ClusterError && ['APP_VERSION', 'TIME_UNIT', 'CONFIGURATION'].includes(cause.code)) {
      throw cause;
    }
    throw unloadable("the consensus module's snapshot", snapshot, context.clusterDir, cause);
  }
  context.agreedClock?.follow(snapshot.timestamp);
  counters.commitPosition.setRelease(snapshot.logPosition);
  extension?.start(extensionMessages);
  return snapshot.logPosition;
}

type RecoveredMembers = Pick<RecoveredState, 'memberLists' | 'isUnread' | 'restoredTermId'>;

/** Collects the lists of members: that of the loaded snapshot, and those of the log from there to its end. */
function* findMembers(parts: RecoveryParts, from: number, to: number): Procedure<RecoveredMembers> {
  const { context, lists, recording, replicated, roster } = parts;
  if (from === 0) {
    // `seed-recording-log-from-snapshot` has made the snapshot the beginning of a new cluster.
    replicated.memberList = undefined;
  }
  const restoredTermId = Number(context.directory.read('restored-term') ?? NULL_VALUE);
  const memberLists = replicated.memberList === undefined ? [] : [replicated.memberList];
  lists.position = from;
  if (from < to && (roster.hasChanged || !roster.isAlone)) {
    try {
      memberLists.push(
        ...(lists.recall(recording.recordingId, from, to) ?? (yield* lists.read(recording.recordingId, from, to))),
      );
    } catch {
      // The replay of the election reports what is wrong with the log.
      return { memberLists, restoredTermId, isUnread: true };
    }
  }
  lists.position = to;
  if (restoredTermId !== NULL_VALUE && roster.hasChanged && memberLists.length === 0) {
    // The log was restored to before the members changed. A void list makes the leader append the current one.
    memberLists.push({ leadershipTermId: restoredTermId, logPosition: from, origin: 0, members: '' });
  }
  return { memberLists, restoredTermId };
}

function createCore(
  { context, nodeState, recording, recordingLog }: RecoveryParts,
  plan: RecoveryPlan,
  recoveredMembers: RecoveredMembers,
): ConsensusCore {
  const { platform, members, thisMember } = context;
  const [snapshot] = plan.snapshots;
  return new ConsensusCore(
    {
      memberId: thisMember.id,
      members,
      appointedLeaderId: context.appointedLeaderId,
      keepsSessions: context.directory.has('java-compatible'),
      startupCanvassTimeoutNs: context.startupCanvassTimeoutNs,
      electionTimeoutNs: context.electionTimeoutNs,
      electionStatusIntervalNs: context.electionStatusIntervalNs,
      leaderHeartbeatTimeoutNs: context.leaderHeartbeatTimeoutNs,
      leaderHeartbeatIntervalNs: context.leaderHeartbeatIntervalNs,
      joinTimeoutNs: context.joinTimeoutNs,
      terminationTimeoutNs: context.terminationTimeoutNs,
      snapshotLogLength: context.snapshotLogLength,
      snapshotIntervalNs: context.snapshotIntervalNs,
      retentionSeconds: context.retentionSeconds,
      random: () => platform.random.nextDouble(),
    },
    {
      logLeadershipTermId: plan.lastLeadershipTermId,
      termBaseLogPosition: plan.lastTermBaseLogPosition,
      snapshotLeadershipTermId: snapshot?.leadershipTermId ?? NULL_VALUE,
      commitPosition: snapshot?.logPosition ?? 0,
      snapshotAgeNs: ageNs(context, (snapshot ?? recordingLog.entries[0])?.timestamp),
      appendPosition: plan.appendedLogPosition,
      logRecordingId: recording.recordingId,
      candidateTermId: nodeState.candidateTermId(),
      knownCommitPosition: nodeState.commitPosition(),
      terms: recordingLog.entries.filter(({ type, isValid }) => isValid && type === EntryType.TERM),
      ...recoveredMembers,
      memberLists: (recoveredMembers.memberLists ?? []).map((list) => voidIfRestored(list, context.directory)),
    },
  );
}

/** The age of an entry of the recording log, by the clock of this machine; 0 when there is none. */
function ageNs({ agreedClock, clock }: ConsensusModuleContext, timestamp: bigint | undefined): number {
  const unit = unitNs(clock.timeUnit);
  // The agreed time stands at that of the snapshot until the others have told theirs.
  const nowNs = agreedClock === undefined ? Number(clock.time()) * unit : agreedClock.ownMs * MILLISECOND_NS;
  return timestamp === undefined ? 0 : nowNs - Number(timestamp) * unit;
}
