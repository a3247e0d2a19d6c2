import {
  AeronError,
  type ErrorHandler,
  formatDuration,
  messageOf,
  NULL_VALUE,
  type Procedure,
  SECOND_NS,
  untilTrue,
  within,
} from '../../../agrona/internal.ts';
import { type AeronArchive, ArchiveError, ArchiveErrorCode } from '../../../archive/client/mod.ts';
import type { Aeron } from '../../../client/internal.ts';
import { type BackupOffer, queryBackup, storeOffer } from '../../admin/mod.ts';
import {
  EntryType,
  type NodeStateFile,
  REPLACEMENT_ADVICE,
  type RecordingLog,
  type RepairNote,
  readLagNote,
  readRepairNote,
} from '../../files/mod.ts';
import { ClusterError, ClusterEvent } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { awaitStopPosition } from '../log/log-recording.ts';
import type { RecordingCopier } from '../log/recording-copier.ts';
import type { RecoveryPlanner } from '../log/recovery-planner.ts';
import type { MemberCore } from '../member/member-core.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import type { Roster } from '../member/roster.ts';
import { encodeStopNotice } from '../member/stop-notice.ts';
import type { Admission } from '../peers/admission.ts';
import type { ConsensusAdapter } from '../peers/consensus-adapter.ts';
import type { MemberLinks } from '../peers/member-links.ts';
import { awaitInvitation } from './await-invitation.ts';
import { type FoundLeader, findLeader } from './find-leader.ts';
import { readTerms } from './read-terms.ts';

const RETRY_INTERVAL_NS = SECOND_NS;
/** How long a member waits for a snapshot that it has requested. */
const SNAPSHOT_TIMEOUT_NS = 60 * SECOND_NS;
/** A leader that is short of space deletes a snapshot as soon as it has the next one, also while it is being copied. */
const MAX_OFFERS = 4;

export interface StartFromLeaderParts {
  readonly core: MemberCore;
  readonly context: ConsensusModuleContext;
  readonly aeron: Aeron;
  readonly archive: AeronArchive;
  readonly recordingLog: RecordingLog;
  readonly nodeState: NodeStateFile;
  readonly planner: RecoveryPlanner;
  readonly admission: Admission;
  readonly links: MemberLinks;
  readonly consensus: ConsensusAdapter;
  readonly copier: RecordingCopier;
  readonly roster: Roster;
  /** Runs the procedures that remove failed copies. */
  readonly background: ProcedureQueue;
  readonly report: ErrorHandler;
  /** Returns the reason why this member cannot read its files; undefined when it can. */
  readonly findDamage: () => Procedure<Error | undefined>;
}

/**
 * Starts a member that has no files, cannot read them, or has fallen behind the purged log of the leader. It copies the log and
 * the snapshots that the leader offers to backups:
 *
 *     CanvassPosition ──▶ others     NewLeadershipTerm ◀── leader    there is a cluster: it can do without this member
 *     BackupQuery ──▶ leader         BackupResponse ◀── leader       the locations of the log and the latest snapshots;
 *                                                                    the leader may first request credentials
 *     archive ◀── replicate ── archive of the leader                 the log, and the snapshots
 *
 * From then on it is like a member that was disconnected for a while. The copy has everything that was committed when
 * the leader answered, so this member never votes with fewer entries than it had acknowledged. This works with leaders
 * of any implementation, because it only uses upstream's protocol; and the member can lead others of any
 * implementation, because it has as much of the log as the leader.
 *
 * When a quorum has no files, the cluster is new. In that case, and when no leader answers, the member starts with its
 * own files. After a failed copy it catches up in the election, without a vote: see `VotingRight`.
 *
 * @throws ClusterError INVALID_SNAPSHOT when its snapshots are damaged and there is no leader to copy from; DAMAGED_LOG
 *   when the only member of a cluster cannot read its log
 */
export function* startFromLeader(parts: StartFromLeaderParts): Procedure<void> {
  const { context, core, recordingLog, report } = parts;
  const isEmpty = recordingLog.entries.length === 0;
  parts.admission.onFilesOpened();
  if (isEmpty && (context.joinsCluster || readRepairNote(context.directory) === 'emptied') && (yield* join(parts))) {
    context.directory.replace('needs-repair', undefined);
    return;
  }
  const { isAlone } = parts.roster;
  const repair = takeRepairNote(parts);
  const noted = repair && new ClusterError('DAMAGED_LOG', `its last run has found damaged data. ${REPLACEMENT_ADVICE}`);
  const damage = isEmpty ? undefined : ((yield* parts.findDamage()) ?? noted);
  const isCopied = isEmpty && !isAlone && (yield* tryToCopy(parts, yield* findLeader(parts)));
  if (!isCopied && damage === undefined) {
    yield* copyAsNoted(parts);
  }
  context.directory.replace('copy-from-leader.json', undefined);
  // Its service has found that changed code would apply entries that a snapshot of the others covers. If the file
  // remains, the service learns that there was no copy.
  const needsSnapshot = context.directory.has('needs-snapshot');
  if (!isAlone && (damage !== undefined || needsSnapshot)) {
    if (damage !== undefined) {
      report(new ClusterEvent(`this member has damaged files, and looks for a leader to copy from: ${damage.message}`));
    }
    // The others may start at the same time as this member, and need this time to elect a leader.
    const deadlineNs = core.nowNs + context.startupCanvassTimeoutNs + context.joinTimeoutNs;
    while (core.nowNs < deadlineNs || repair === 'misread') {
      if (yield* tryToCopy(parts, yield* findLeader(parts))) {
        context.directory.replace('needs-repair', undefined);
        context.directory.replace('needs-snapshot', undefined);
        report(new ClusterEvent('this member has copied log and snapshots from the leader, and continues'));
        return;
      }
      const retryNs = core.nowNs + RETRY_INTERVAL_NS;
      yield* untilTrue(() => core.nowNs >= retryNs);
    }
  }
  if (isAlone && needsSnapshot) {
    context.directory.replace('needs-snapshot', 'alone');
  }
  if (damage !== undefined && (isAlone || AeronError.hasCode(damage, 'INVALID_SNAPSHOT'))) {
    throw damage;
  }
}

/** Copies the data of a running cluster. Returns false for one of two members, without which the other cannot lead. */
function* join(parts: StartFromLeaderParts): Procedure<boolean> {
  for (let leader = yield* awaitInvitation(parts); leader !== undefined; leader = yield* awaitInvitation(parts)) {
    if (yield* tryToCopy(parts, leader)) {
      return true;
    }
    const retryNs = parts.core.nowNs + RETRY_INTERVAL_NS;
    yield* untilTrue(() => parts.core.nowNs >= retryNs);
  }
  return false;
}

/** Returns what the last run has found wrong with the data, if a copy can still help. @throws ClusterError MEMBERS_DIFFER */
function takeRepairNote({ context, recordingLog, roster }: StartFromLeaderParts): RepairNote | undefined {
  const note = readRepairNote(context.directory);
  if (recordingLog.entries.length === 0 || note === 'emptied' || (note === 'damaged' && roster.voters.length < 3)) {
    context.directory.replace('needs-repair', undefined);
    return undefined;
  }
  if (note === 'diverged') {
    throw new ClusterError(
      'MEMBERS_DIFFER',
      'this member has committed another log than a majority of the members. Keep its data, because it may have the only copy ' +
        'of calls that were answered, and see "A member cannot follow" in docs/operate/troubleshooting.md',
    );
  }
  return note;
}

/**
 * Copies from the member that has told this one to. That member need not lead any more: without this one, it may have no
 * quorum. Its snapshot is committed and comes after all that is committed here, so the copy loses nothing. If it fails,
 * this member starts with its own files, and the next leader tells it again.
 */
function* copyAsNoted(parts: StartFromLeaderParts): Procedure<void> {
  const { context, planner, report } = parts;
  const note = readLagNote(context.directory);
  if (note !== undefined && parts.roster.find(note.leaderMemberId) === undefined && !parts.roster.isAlone) {
    // A member that was added while this one was away introduces itself.
    yield* findLeader(parts);
  }
  const isOfMember = note !== undefined && parts.roster.find(note.leaderMemberId) !== undefined;
  if (
    isOfMember &&
    note?.followerLogPosition === (yield* planner.refresh()).appendedLogPosition &&
    (yield* tryToCopy(parts, note))
  ) {
    report(
      new ClusterEvent(
        `this member had fallen behind the log, and has copied the latest snapshot from member ${note.leaderMemberId}`,
      ),
    );
  }
}

/** Returns whether there was a leader, and this member has copied everything that it offers. */
function* tryToCopy(parts: StartFromLeaderParts, leader: FoundLeader | undefined): Procedure<boolean> {
  const { context, nodeState, report } = parts;
  const { platform } = context;
  if (leader === undefined) {
    return false;
  }
  // Before it lost its files, this member may have voted in any term up to this one. It must not vote in them again.
  nodeState.proposeMaxCandidateTermId(leader.leadershipTermId, 0, platform.clock.epochTimeMs());
  for (let offers = 1; ; offers++) {
    try {
      yield* copyFromLeader(parts, leader);
      return true;
    } catch (cause) {
      const isDeleted = cause instanceof ArchiveError && cause.errorCode === ArchiveErrorCode.UNKNOWN_RECORDING;
      if (!isDeleted || offers === MAX_OFFERS) {
        const why = messageOf(cause);
        report(new ClusterEvent(`this member could not copy log and snapshots from the leader: ${why}`, { cause }));
        return false;
      }
    }
  }
}

function* copyFromLeader(parts: StartFromLeaderParts, leader: FoundLeader): Procedure<void> {
  const { admission, archive, background, context, copier, nodeState, recordingLog } = parts;
  const offer = yield* awaitOffer(parts, leader);
  const { identity, lineage, snapshots, logRecordingId } = offer;
  admission.checkSource(leader.leaderMemberId, identity);
  if (snapshots.length > 0 && snapshots.length !== context.serviceCount + 1) {
    throw new ClusterError(
      'INVALID_SNAPSHOT',
      `the leader has snapshots of ${snapshots.length - 1} services, this member has serviceCount=${context.serviceCount}`,
    );
  }
  const { archive: endpoint } = parts.roster.find(leader.leaderMemberId)!.endpoints;
  const replaced = recordingLog.entries.filter(({ isValid, type }) => isValid && type !== EntryType.STANDBY_SNAPSHOT);
  const stopPosition = Math.max(leader.logPosition, snapshots[0]?.logPosition ?? 0);
  if (stopPosition < nodeState.commitPosition()) {
    throw new ClusterError(
      'REPLICATION_FAILED',
      `its log ends at position ${stopPosition}, and this member keeps its own, which is committed up to ${nodeState.commitPosition()}`,
    );
  }
  if (admission.right.isNew && stopPosition > 0) {
    admission.beginCopy();
  }
  const log = { recordingId: logRecordingId, stopPosition };
  const recordingId = yield* copier.copyRecording(endpoint, log, 'LEADER_SNAPSHOT');
  try {
    yield* awaitStopPosition(archive, recordingId);
    if ((yield* archive.getStartPosition(recordingId)) > (snapshots[0]?.logPosition ?? 0)) {
      throw new ClusterError(
        'INVALID_SNAPSHOT',
        'the leader has no snapshot at which its log begins, or has purged it meanwhile',
      );
    }
    const terms = yield* readTerms(parts, recordingId, snapshots[0], stopPosition);
    const copies = yield* copier.copySnapshots(endpoint, snapshots, 'LEADER_SNAPSHOT');
    const entries = copies.map((copy) => ({ ...copy, type: EntryType.SNAPSHOT, archiveEndpoint: undefined }));
    if (lineage !== undefined && replaced.length === 0) {
      admission.identity.adopt(lineage);
    }
    storeOffer(context.directory, { ...offer, lineage: undefined });
    recordingLog.replaceAll([...terms, ...entries]);
  } catch (error) {
    background.addCleanUp(copier.purge(recordingId));
    throw error;
  }
  context.directory.replace('disputed-results', undefined);
  admission.onCaughtUp(stopPosition);
  // An archive that has lost its catalog assigns the same ids again.
  const inUse = new Set(recordingLog.entries.map((entry) => entry.recordingId));
  for (const each of new Set(replaced.map((entry) => entry.recordingId))) {
    if (!inUse.has(each)) {
      background.addCleanUp(copier.purge(each));
    }
  }
}

/** Returns the offer of the leader. If changed code needs a later snapshot, it first requests the one that its stop has deferred. */
function* awaitOffer(
  parts: StartFromLeaderParts,
  { leaderMemberId, leadershipTermId }: FoundLeader,
): Procedure<BackupOffer> {
  const { context, core, links } = parts;
  const needed = Number(context.directory.read('needs-snapshot')) || 0;
  const request = encodeStopNotice({
    leadershipTermId,
    logPosition: NULL_VALUE,
    memberId: core.memberId,
    isStopping: true,
    canDefer: true,
    isReleased: true,
  });
  const deadlineNs = core.nowNs + SNAPSHOT_TIMEOUT_NS;
  while (core.nowNs < deadlineNs) {
    const offer = yield* askLeader(parts, leaderMemberId);
    if ((offer.snapshots[0]?.logPosition ?? 0) >= needed) {
      return offer;
    }
    links.offer(leaderMemberId, request, request.capacity);
    const retryNs = core.nowNs + RETRY_INTERVAL_NS / 4;
    yield* untilTrue(() => core.nowNs >= retryNs);
  }
  throw new ClusterError('SNAPSHOT_FAILED', `the leader has taken no snapshot at or after log position ${needed}`);
}

function* askLeader(parts: StartFromLeaderParts, leaderMemberId: number): Procedure<BackupOffer> {
  const { aeron, context, core, links } = parts;
  // A leader ignores the query while its election ends, so there must be time to repeat it.
  const timeoutNs = Math.max(context.joinTimeoutNs, 3 * RETRY_INTERVAL_NS);
  const deadlineNs = core.nowNs + timeoutNs;
  const query = queryBackup(aeron, {
    responseChannel: context.replicationChannel,
    streamId: context.consensusStreamId,
    credentialsSupplier: context.credentialsSupplier,
    nowNs: () => core.nowNs,
    send: (message, length) => links.offer(leaderMemberId, message, length),
  });
  function* connected(): Procedure<BackupOffer> {
    // A member that knows the leader from its note has sent nothing yet.
    while (!links.isConnected(leaderMemberId)) {
      links.poll(core.nowNs);
      yield;
    }
    return yield* query;
  }
  return yield* within(
    connected(),
    () => core.nowNs >= deadlineNs,
    () =>
      new ClusterError(
        'LEADER_SILENT',
        `the leader has not answered a backup query within ${formatDuration(timeoutNs)}`,
      ),
  );
}
