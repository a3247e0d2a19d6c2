import { type ErrorHandler, messageOf, type Procedure, SECOND_NS } from '../../../agrona/internal.ts';
import { type AeronArchive, findArchiveDirectory } from '../../../archive/client/mod.ts';
import type { Aeron } from '../../../client/internal.ts';
import {
  type Aside,
  deleteAsides,
  type LogHistory,
  listAsides,
  liveHistory,
  moveRecordings,
  prove,
  type RecordingLog,
  recordingsOf,
  timestampMs,
  writeNote,
} from '../../files/mod.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import { isOfLog, listRecordings, purgeUnlessReplayed } from '../../purge/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { TermMarks } from '../log/term-marks.ts';
import type { MemberView } from '../member/member-view.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import type { Admission } from '../peers/admission.ts';

const CHECK_INTERVAL_NS: number = SECOND_NS;
/** The archive's scrub keeps a moved file open for up to a second, during which Windows cannot delete its folder. */
const FIRST_CHECK_NS: number = 1.5 * SECOND_NS;

interface OldLogsParts {
  readonly view: MemberView;
  readonly context: ConsensusModuleContext;
  readonly aeron: Aeron;
  readonly archive: AeronArchive;
  readonly recordingLog: RecordingLog;
  readonly admission: Admission;
  readonly marks: TermMarks;
  readonly commitPosition: { getPlain(): number };
  readonly background: ProcedureQueue;
  readonly report: ErrorHandler;
}

/**
 * Looks after the logs that were set aside. It deletes one when the member has applied a log that provably contains it, or when the
 * retention is over. The others stay until an operator removes their folders.
 */
export class OldLogs {
  readonly #p: OldLogsParts;
  #nextCheckNs: number | undefined;
  readonly #reported: Set<string> = new Set();

  constructor(parts: OldLogsParts) {
    this.#p = parts;
  }

  /**
   * Moves old recordings out of the archive, where that is possible. It must precede each copy, because an archive that has lost its
   * files assigns the same ids again.
   * @throws PlatformError, ArchiveError
   */
  *settle(): Procedure<void> {
    const { aeron, archive, context, recordingLog } = this.#p;
    const { directory } = context;
    const { files } = context.platform;
    const inUse = recordingsOf(recordingLog.entries);
    // A crash has come before the member gave up its log.
    const isVoid = ({ note, path }: Aside): boolean =>
      note?.recordingIds.some((id) => inUse.includes(id)) === true && !files.exists(`${path}/archive`);
    yield* deleteAsides(directory, listAsides(directory).filter(isVoid));
    for (const { note, path } of listAsides(directory)) {
      if (note === undefined || note.recordingIds.length === 0) {
        continue;
      }
      const recordings = new Map((yield* listRecordings(archive)).map((each) => [each.recordingId, each]));
      // A damaged recording log may name a recording of the application.
      const ids = note.recordingIds.filter(
        (id) => !inUse.includes(id) && (!recordings.has(id) || isOfLog(recordings.get(id)!, context)),
      );
      const archiveDir = findArchiveDirectory(aeron, archive.archiveId);
      const isMoved = archiveDir !== undefined && moveRecordings(files, path, archiveDir, ids);
      const known = ids.filter((id) => recordings.has(id));
      const left = isMoved ? yield* this.#purge(known) : known;
      if (left.length < note.recordingIds.length) {
        writeNote(files, path, { ...note, recordingIds: left });
      }
    }
  }

  /** Deletes the old logs that another log provably contains, and those from before a time. Returns the others. */
  *release(log: LogHistory, expiredMs: number = Number.NEGATIVE_INFINITY): Procedure<Aside[]> {
    const { directory } = this.#p.context;
    for (const aside of listAsides(directory)) {
      const { history, recordingIds = [], timeMs = Number.POSITIVE_INFINITY } = aside.note ?? {};
      const isObsolete = timeMs <= expiredMs || (history !== undefined && prove(history, log) === 'contains');
      if (isObsolete && (yield* this.#purge(recordingIds)).length === 0) {
        yield* deleteAsides(directory, [aside]);
      }
    }
    return listAsides(directory);
  }

  /** Called while the member runs. */
  poll(nowNs: number): void {
    const { background, context, view } = this.#p;
    this.#nextCheckNs ??= nowNs + FIRST_CHECK_NS;
    if (nowNs >= this.#nextCheckNs && !view.isInElection && background.isEmpty) {
      const hasAny = context.directory.has('replaced');
      this.#nextCheckNs = hasAny ? nowNs + CHECK_INTERVAL_NS : Number.POSITIVE_INFINITY;
      if (hasAny) {
        background.add(this.#check());
      }
    }
  }

  *#check(): Procedure<void> {
    const { admission, commitPosition, context, marks, recordingLog, view } = this.#p;
    const own = { lineage: admission.identity.record, marks: marks.list };
    const log = liveHistory(own, recordingLog.findLastTerm()?.termBaseLogPosition ?? 0, commitPosition.getPlain());
    const retentionMs = context.retentionSeconds * 1000 || Number.POSITIVE_INFINITY;
    try {
      for (const { path } of yield* this.release(log, timestampMs(view.time) - retentionMs)) {
        this.#reportOnce(
          `this member keeps its old log in ${path}, because nothing proves that the new one contains it`,
        );
      }
    } catch (cause) {
      this.#reportOnce(`an old log was not deleted, which is tried again: ${messageOf(cause)}`);
    }
  }

  #reportOnce(text: string): void {
    if (!this.#reported.has(text)) {
      this.#reported.add(text);
      this.#p.report(new ClusterEvent(text));
    }
  }

  /** Returns the recordings that a replay keeps. */
  *#purge(recordingIds: readonly number[]): Procedure<number[]> {
    const left: number[] = [];
    for (const id of recordingIds) {
      if (!(yield* purgeUnlessReplayed(this.#p.archive, id))) {
        left.push(id);
      }
    }
    return left;
  }
}
