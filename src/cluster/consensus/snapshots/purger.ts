import { type AtomicCounter, messageOf, type Procedure, SECOND_NS } from '../../../agrona/internal.ts';
import type { AeronArchive } from '../../../archive/client/mod.ts';
import { EntryType, type RecordingLog } from '../../files/mod.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import { KEPT_SNAPSHOTS, listRecordings, planPurge, purge, purgeUnlessReplayed } from '../../purge/mod.ts';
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
 * leader waits for a member that is doing so, unless its disk is short of space.
 */
export class Purger {
  readonly #p: PurgerParts;
  /** The number of snapshots and the space on the disk at the last purge. */
  #snapshotCount: number | undefined;
  #room: Room = Room.PLENTY;
  #retryNs = Number.POSITIVE_INFINITY;

  constructor(parts: PurgerParts) {
    this.#p = parts;
  }

  poll(nowNs: number): void {
    const { background, context, core, disk, snapshotCount } = this.#p;
    const isDue = snapshotCount.get() !== this.#snapshotCount || disk.room < this.#room || nowNs >= this.#retryNs;
    if (context.purgeLog && isDue && background.isEmpty && (disk.room <= Room.SHORT || !core.keepsLog)) {
      this.#snapshotCount = snapshotCount.get();
      this.#room = disk.room;
      this.#retryNs = Number.POSITIVE_INFINITY;
      background.add(this.#attempt());
    }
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

  /** Returns false when a replay has kept something. */
  *#purge(): Procedure<boolean> {
    const { archive, context, recording, recordingLog } = this.#p;
    // A snapshot that is entered later may be missing from the list of recordings.
    const entries = [...recordingLog.entries];
    const recordings = yield* listRecordings(archive);
    const plan = planPurge(entries, recordings, this.#room <= Room.SHORT ? 1 : KEPT_SNAPSHOTS);
    const { heldRecordingId, snapshots, startPosition } = yield* purge(archive, plan);
    recording.startPosition = startPosition;
    const left = new Set(plan.snapshots.slice(snapshots.length).map(({ recordingId }) => recordingId));
    recordingLog.remove(
      ({ type, logPosition, recordingId }) =>
        type !== EntryType.TERM && logPosition < plan.neededPosition && !left.has(recordingId),
    );
    for (const recordingId of context.purgeUnlistedRecordings ? plan.unlisted : []) {
      yield* purgeUnlessReplayed(archive, recordingId);
    }
    if (heldRecordingId !== undefined) {
      yield* this.#stopReplaysIfScarce(heldRecordingId);
    }
    return heldRecordingId === undefined;
  }

  *#stopReplaysIfScarce(recordingId: number): Procedure<void> {
    const { archive, disk, failures, view } = this.#p;
    // In an election, this member and its services may replay the log themselves.
    if (disk.room <= Room.SCARCE && !view.isInElection) {
      failures.report(
        new ClusterEvent(
          `the replays of recording ${recordingId} are stopped: they keep old data on a disk that is filling`,
        ),
      );
      yield* archive.stopAllReplays(recordingId);
    }
  }
}
