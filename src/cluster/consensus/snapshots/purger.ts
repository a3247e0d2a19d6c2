import { type AtomicCounter, messageOf, type Procedure, SECOND_NS } from '../../../agrona/internal.ts';
import type { AeronArchive } from '../../../archive/client/mod.ts';
import {
  EntryType,
  keptUndoPoints,
  type RecordingLog,
  recordingsAside,
  timestampMs,
  undoWindowMs,
} from '../../files/mod.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import {
  isQuiet,
  KEPT_SNAPSHOTS,
  lengthOf,
  listRecordings,
  planPurge,
  purge,
  purgeUnlessReplayed,
} from '../../purge/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { LogRecording } from '../log/log-recording.ts';
import { type DiskRoom, Room } from '../member/disk-room.ts';
import type { Failures } from '../member/failures.ts';
import type { MemberView } from '../member/member-view.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';

/** The delay before the next attempt when a replay has kept something, or the purge has failed. */
const RETRY_NS = 5 * SECOND_NS;

export interface PurgerParts {
  readonly view: MemberView;
  readonly core: { readonly keepsLog: boolean };
  readonly context: ConsensusModuleContext;
  readonly archive: AeronArchive;
  readonly recordingLog: RecordingLog;
  readonly recording: LogRecording;
  readonly snapshotCount: AtomicCounter;
  readonly disk: DiskRoom;
  readonly background: ProcedureQueue;
  readonly failures: Failures;
}

/**
 * Deletes old snapshots and old log: after the start, after each snapshot, and when the disk fills. Each member decides alone,
 * by its own snapshots, and waits for no member that is away: that one copies a snapshot when it is back. Only the
 * leader waits for a member that is doing so, as long as its disk can spare the space.
 */
export class Purger {
  readonly #p: PurgerParts;
  /** The number of snapshots and the space on the disk at the last purge. */
  #snapshotCount: number | undefined;
  #room: Room = Room.PLENTY;
  #retryNs = Number.POSITIVE_INFINITY;
  /** The bytes that the last attempt has left for a member that copies. */
  #keptLength = 0;
  /** The position up to which a purge was complete, and the time at which that last advanced. */
  #purgedPosition = 0;
  #advancedNs: number | undefined;
  #isOverdue = false;

  constructor(parts: PurgerParts) {
    this.#p = parts;
  }

  poll(nowNs: number): void {
    const { background, context, core, disk, snapshotCount } = this.#p;
    this.#watchRetention(nowNs);
    const isDue =
      snapshotCount.get() !== this.#snapshotCount ||
      disk.room < this.#room ||
      nowNs >= this.#retryNs ||
      (this.#keptLength > 0 && !this.#keeps(this.#keptLength));
    if (context.purgeLog && isDue && background.isEmpty && (disk.room <= Room.SHORT || !core.keepsLog)) {
      this.#snapshotCount = snapshotCount.get();
      this.#room = disk.room;
      this.#retryNs = Number.POSITIVE_INFINITY;
      this.#keptLength = 0;
      background.add(this.#attempt());
    }
  }

  #keeps(length: number): boolean {
    return this.#p.core.keepsLog && this.#p.disk.canSpare(length);
  }

  /** Purging advances four times per retention, and at first after two snapshots. */
  #watchRetention(nowNs: number): void {
    const { retentionSeconds } = this.#p.context;
    const retentionNs = retentionSeconds * SECOND_NS;
    this.#advancedNs ??= nowNs + retentionNs / 4;
    const isOverdue = retentionNs > 0 && nowNs - this.#advancedNs > retentionNs / 2;
    if (isOverdue && !this.#isOverdue) {
      this.#retryNs = nowNs;
      this.#p.failures.report(
        new ClusterEvent(
          `retention is overdue: this member has deleted no old data for ${retentionSeconds / 2} s; check that there is a leader with ` +
            'the same retention, and that snapshots succeed',
        ),
      );
    }
    this.#isOverdue = isOverdue;
  }

  *#attempt(): Procedure<void> {
    const { failures, view } = this.#p;
    let isComplete = false;
    try {
      isComplete = yield* this.#purge();
    } catch (cause) {
      failures.terminateWithoutStorage(cause);
      failures.report(new ClusterEvent(`the log was not purged, which is tried again: ${messageOf(cause)}`, { cause }));
    }
    if (!isComplete) {
      this.#retryNs = view.nowNs + RETRY_NS;
    }
  }

  /** Returns false when a replay or a member that copies has kept something, or the archive is still erasing. */
  *#purge(): Procedure<boolean> {
    const { archive, context, recording, recordingLog } = this.#p;
    // A snapshot that is entered later may be missing from the list of recordings.
    const entries = [...recordingLog.entries];
    const recordings = yield* listRecordings(archive);
    const plan =
      this.#room <= Room.SHORT
        ? planPurge(entries, recordings, 1)
        : planPurge(entries, recordings, KEPT_SNAPSHOTS, this.#holdUndoPoint());
    const length = lengthOf(plan);
    if (this.#keeps(length)) {
      this.#keptLength = length;
      return false;
    }
    const erases = context.retentionSeconds > 0 && isQuiet(plan);
    const { erasure, heldRecordingId, snapshots, startPosition } = yield* purge(archive, plan, erases);
    recording.startPosition = startPosition;
    const left = new Set(plan.snapshots.slice(snapshots.length).map(({ recordingId }) => recordingId));
    recordingLog.remove(
      ({ type, logPosition, recordingId }) =>
        type !== EntryType.TERM && logPosition < plan.neededPosition && !left.has(recordingId),
    );
    const old = recordingsAside(context.directory);
    for (const recordingId of plan.unlisted.filter((id) => context.purgeUnlistedRecordings && !old.includes(id))) {
      yield* purgeUnlessReplayed(archive, recordingId);
    }
    if (heldRecordingId !== undefined) {
      yield* this.#stopReplaysIfUrgent(heldRecordingId);
    } else if (erasure === 'unsupported') {
      this.#p.failures.report(
        new ClusterEvent('retention is not met: this archive deletes only whole files; use that of aeron-ts'),
      );
    } else if (plan.neededPosition > this.#purgedPosition) {
      this.#purgedPosition = plan.neededPosition;
      this.#advancedNs = this.#p.view.nowNs;
    }
    return heldRecordingId === undefined && erasure !== 'running';
  }

  /** Returns the position before the oldest migration that can still be undone, and schedules a purge for when it expires. */
  #holdUndoPoint(): number | undefined {
    const { context, view } = this.#p;
    const nowMs = timestampMs(view.time);
    const [point] = keptUndoPoints(context, nowMs);
    if (point !== undefined) {
      this.#retryNs = view.nowNs + (point.timeMs + undoWindowMs(context.retentionSeconds) - nowMs) * 1e6;
    }
    return point?.position;
  }

  *#stopReplaysIfUrgent(recordingId: number): Procedure<void> {
    const { archive, disk, failures, view } = this.#p;
    // In an election, this member and its services may replay the log themselves.
    if ((disk.room <= Room.SCARCE || this.#isOverdue) && !view.isInElection) {
      const reason = this.#isOverdue ? 'beyond its retention' : 'on a disk that is filling';
      failures.report(
        new ClusterEvent(`the replays of recording ${recordingId} are stopped: they keep old data ${reason}`),
      );
      yield* archive.stopAllReplays(recordingId);
    }
  }
}
