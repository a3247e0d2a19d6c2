import { formatDuration, NULL_VALUE, type Procedure, SECOND_NS, untilTrue, within } from '../../../agrona/internal.ts';
import { type BackupOffer, queryBackup, storeOffer } from '../../admin/mod.ts';
import { NewLeadershipTermEventDecoder } from '../../codecs/mod.ts';
import {
  type EntryFields,
  EntryType,
  type LogHistory,
  liveHistory,
  type NodeStateFile,
  prove,
  type RecordingLog,
  recordingsAside,
  recordingsOf,
  setAside,
  storedHistory,
  type TermMark,
  termMark,
} from '../../files/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';
import { isOfLog, listRecordings } from '../../purge/mod.ts';
import { awaitStopPosition } from '../log/log-recording.ts';
import type { ReadingParts } from '../log/log-replay.ts';
import { messageReader } from '../log/message-reader.ts';
import type { RecordingCopier } from '../log/recording-copier.ts';
import type { TermMarks } from '../log/term-marks.ts';
import type { MemberCore } from '../member/member-core.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import type { Roster } from '../member/roster.ts';
import { encodeStopNotice } from '../member/stop-notice.ts';
import type { Admission } from '../peers/admission.ts';
import type { MemberLinks } from '../peers/member-links.ts';
import type { FoundLeader } from './find-leader.ts';
import type { OldLogs } from './old-logs.ts';
import { readTerms } from './read-terms.ts';

/** How long a member waits for a snapshot that it has requested. */
const SNAPSHOT_TIMEOUT_NS: number = 60 * SECOND_NS;

export interface CopyParts extends ReadingParts {
  readonly core: MemberCore;
  readonly recordingLog: RecordingLog;
  readonly nodeState: NodeStateFile;
  readonly admission: Admission;
  readonly links: MemberLinks;
  readonly copier: RecordingCopier;
  readonly roster: Roster;
  readonly marks: TermMarks;
  readonly oldLogs: OldLogs;
  /** Runs the procedures that remove failed copies. */
  readonly background: ProcedureQueue;
}

interface CopyRequest {
  /** Why the member needs a copy. */
  readonly reason: string;
  /** The log position at or after which it needs a snapshot; 0 for any. */
  readonly snapshotPosition: number;
  /** Whether the disk cannot hold the copy beside the old data. */
  readonly lacksRoom: boolean;
}

/**
 * Makes one attempt to replace the log and the snapshots of this member by those that a leader offers to backups:
 *
 *     prove ─▶ copy ─▶ set the old log aside ─▶ later, `OldLogs` releases it
 *
 * The old log stays in place during the copy, so that a failure leaves a member that can vote. Without room for both, it is released
 * first, if the leader provably has it.
 *
 * The copy has everything that was committed when the leader answered, so this member never votes with fewer entries than it had
 * acknowledged. It takes only upstream's protocol, so the leader may be of any implementation.
 *
 * @throws ClusterError MEMBERS_DIFFER if the leader lacks entries that this member has committed; any error of the copy
 */
export function* copyFromLeader(parts: CopyParts, leader: FoundLeader, request: CopyRequest): Procedure<void> {
  const { admission, context, marks, nodeState, oldLogs } = parts;
  // Before it lost its files, this member may have voted in any term up to this one. It must not vote in them again.
  nodeState.proposeMaxCandidateTermId(leader.leadershipTermId, 0, context.platform.clock.epochTimeMs());
  const offer = yield* awaitOffer(parts, leader, request.snapshotPosition);
  const { identity, lineage, snapshots } = offer;
  admission.checkSource(leader.leaderMemberId, identity);
  if (snapshots.length > 0 && snapshots.length !== context.serviceCount + 1) {
    throw new ClusterError(
      'INVALID_SNAPSHOT',
      `the leader has snapshots of ${snapshots.length - 1} services, this member has serviceCount=${context.serviceCount}`,
    );
  }
  const stopPosition = Math.max(leader.logPosition, snapshots[0]?.logPosition ?? 0);
  const theirs = liveHistory(offer, offer.termBaseLogPosition, stopPosition);
  const own = yield* ownHistory(parts);
  const proof = own === undefined ? 'contains' : prove(own, theirs);
  if (proof === 'lacks') {
    throw new ClusterError(
      'MEMBERS_DIFFER',
      `the log of the leader lacks what is committed here, up to position ${own!.minEnd}. This member keeps its data, which may be ` +
        'the only copy of calls that were answered: see "A member cannot follow" in docs/operate/troubleshooting.md',
    );
  }
  const isEmptied = request.lacksRoom && proof === 'contains';
  if (isEmptied || (admission.right.isNew && stopPosition > 0)) {
    admission.beginCopy();
  }
  if (isEmptied) {
    swapLog(parts, request.reason, own, []);
    yield* oldLogs.release(theirs);
    yield* purgeEarlierCopies(parts);
  }
  const copy = yield* copyOffer(parts, leader, offer, stopPosition);
  try {
    if (lineage !== undefined && own === undefined) {
      admission.identity.adopt(lineage);
    }
    storeOffer(context.directory, { ...offer, lineage: undefined });
    swapLog(parts, request.reason, own, copy.entries);
  } catch (error) {
    discard(parts, copy.entries);
    throw error;
  }
  marks.inherit(theirs.marks, copy.marks);
  context.directory.replace('disputed-results', undefined);
  admission.onCaughtUp(stopPosition);
}

/** Returns undefined if this member has no log. */
function* ownHistory({ archive, context, recordingLog }: CopyParts): Procedure<LogHistory | undefined> {
  const logId = recordingLog.findLastTermRecordingId();
  const end = (yield* listRecordings(archive)).find(({ recordingId }) => recordingId === logId)?.stopPosition;
  return recordingLog.entries.length === 0
    ? undefined
    : storedHistory(context.platform, context.directory, recordingLog.entries, end);
}

function swapLog(
  { context, recordingLog }: CopyParts,
  reason: string,
  history: LogHistory | undefined,
  entries: readonly EntryFields[],
): void {
  const swap = (): void => recordingLog.replaceAll(entries);
  if (recordingLog.entries.length === 0) {
    swap();
    return;
  }
  // An archive that has lost its files assigns the same ids again.
  const recordingIds = recordingsOf(recordingLog.entries).filter((id) => !recordingsOf(entries).includes(id));
  setAside(context.directory, { reason, timeMs: context.platform.clock.epochTimeMs(), history, recordingIds }, swap);
}

/** Copies the log and the snapshots into new recordings. Returns their entries, and the marks that a replay will not pass. */
function* copyOffer(
  parts: CopyParts,
  { leaderMemberId }: FoundLeader,
  { logRecordingId, snapshots }: BackupOffer,
  stopPosition: number,
): Procedure<{ readonly entries: EntryFields[]; readonly marks: TermMark[] }> {
  const { archive, background, copier, roster } = parts;
  const { archive: endpoint } = roster.find(leaderMemberId)!.endpoints;
  const snapshotPosition = snapshots[0]?.logPosition ?? 0;
  const log = { recordingId: logRecordingId, stopPosition };
  const recordingId = yield* copier.copyRecording(endpoint, log, 'LEADER_SNAPSHOT');
  try {
    yield* awaitStopPosition(archive, recordingId);
    const startPosition = yield* archive.getStartPosition(recordingId);
    if (startPosition > snapshotPosition) {
      throw new ClusterError(
        'INVALID_SNAPSHOT',
        'the leader has no snapshot at which its log begins, or has purged it meanwhile',
      );
    }
    const marks: TermMark[] = [];
    const onFragment = messageReader(NewLeadershipTermEventDecoder, (event, position) => {
      if (position <= snapshotPosition) {
        marks.push(termMark(marks.at(-1)?.[1] ?? startPosition, position, event.timestamp()));
      }
    });
    const terms = yield* readTerms(parts, recordingId, snapshots[0], stopPosition, onFragment);
    const copies = yield* copier.copySnapshots(endpoint, snapshots, 'LEADER_SNAPSHOT');
    const entries = copies.map((copy) => ({ ...copy, type: EntryType.SNAPSHOT, archiveEndpoint: undefined }));
    return { entries: [...terms, ...entries], marks };
  } catch (error) {
    background.addCleanUp(copier.purge(recordingId));
    throw error;
  }
}

/** Deletes a copy, unless the recording log has taken it. */
function discard({ background, copier, recordingLog }: CopyParts, entries: readonly EntryFields[]): void {
  const inUse = recordingsOf(recordingLog.entries);
  for (const id of recordingsOf(entries).filter((each) => !inUse.includes(each))) {
    background.addCleanUp(copier.purge(id));
  }
}

/** Deletes what earlier processes of this member, which has no log, have left of their copies. */
function* purgeEarlierCopies({ archive, context, copier }: CopyParts): Procedure<void> {
  const kept = recordingsAside(context.directory);
  for (const recording of context.purgeUnlistedRecordings ? yield* listRecordings(archive) : []) {
    if (isOfLog(recording, context) && !kept.includes(recording.recordingId)) {
      yield* copier.purge(recording.recordingId);
    }
  }
}

/** Returns the offer of the leader. If changed code needs a later snapshot, it first requests the one that its stop has deferred. */
function* awaitOffer(
  parts: CopyParts,
  { leaderMemberId, leadershipTermId }: FoundLeader,
  needed: number,
): Procedure<BackupOffer> {
  const { core, links } = parts;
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
    const retryNs = core.nowNs + SECOND_NS / 4;
    yield* untilTrue(() => core.nowNs >= retryNs);
  }
  throw new ClusterError('SNAPSHOT_FAILED', `the leader has taken no snapshot at or after log position ${needed}`);
}

function* askLeader(parts: CopyParts, leaderMemberId: number): Procedure<BackupOffer> {
  const { aeron, context, core, links } = parts;
  // A leader ignores the query while its election ends, so there must be time to repeat it.
  const timeoutNs = Math.max(context.joinTimeoutNs, 3 * SECOND_NS);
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
