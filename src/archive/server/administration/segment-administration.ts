import { messageOf, NULL_POSITION, NULL_VALUE } from '../../../agrona/internal.ts';
import { FrameDescriptor } from '../../../protocol/internal.ts';
import { ArchiveError, ERASE_FLAG } from '../../client/mod.ts';
import { RecordingSignal } from '../../codecs/mod.ts';
import type { ArchiveContext } from '../archive-context.ts';
import { checkIsKnown, type Recordings } from '../recording/recordings.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import type { Replays } from '../replay/replays.ts';
import {
  detachedSegments,
  listSegments,
  moveSegments,
  range,
  segmentBaseOf,
  segmentFileName,
} from '../segments/segment-files.ts';
import type { ControlSession } from '../sessions/control-session.ts';
import type { Session } from '../sessions/session.ts';
import type { WireInteger } from '../wire-integer.ts';
import type { Deletions } from './deletions.ts';
import { EraseSession } from './erase-session.ts';
import { checkFrameStartsAt, findAttachableSegments } from './segment-changes.ts';

/**
 * Detaches segment files from recordings, attaches them again, and migrates them between recordings. Upstream: part of
 * `ArchiveConductor`.
 */
export class SegmentAdministration {
  private readonly context: ArchiveContext;
  private readonly recordings: Recordings;
  private readonly replays: Replays;
  private readonly deletions: Deletions;
  private readonly addSession: (session: Session) => void;
  /** The latest erasure of each recording. */
  private readonly erasures = new Map<number, EraseSession>();

  constructor(
    context: ArchiveContext,
    recordings: Recordings,
    replays: Replays,
    deletions: Deletions,
    addSession: (session: Session) => void,
  ) {
    this.context = context;
    this.recordings = recordings;
    this.replays = replays;
    this.deletions = deletions;
    this.addSession = addSession;
  }

  /** Makes the recording start at a later segment. The files stay in the directory. */
  detach(correlationId: WireInteger, recordingId: number, position: number, session: ControlSession): void {
    const recording = this.summaryOf(recordingId);
    const newStartPosition = meantStart(recording, position);
    this.checkDetach(recording, newStartPosition);
    this.context.catalog.setStartPosition(recordingId, newStartPosition);
    session.sendOk(correlationId);
  }

  /** Deletes the files before the start of the recording. Responds with their number. */
  deleteDetached(correlationId: WireInteger, recordingId: number, session: ControlSession): void {
    const recording = this.summaryOf(recordingId);
    this.deletions.checkIsAllowed(recordingId);
    const { archiveDir, platform } = this.context;
    const [first] = listSegments(platform.files, archiveDir, recordingId);
    const names = first === undefined ? [] : this.detachedNames(recording, first);
    this.deletions.answer(correlationId, recordingId, names, session);
  }

  /** Detaches segments and deletes their files. Responds with the number of files. */
  purge(correlationId: WireInteger, recordingId: number, position: number, session: ControlSession): void {
    const recording = this.summaryOf(recordingId);
    if (position >= ERASE_FLAG) {
      session.sendOk(correlationId, this.erase(recording, position - ERASE_FLAG) ? 0 : 1);
      return;
    }
    const newStartPosition = meantStart(recording, position);
    this.checkDetach(recording, newStartPosition);
    this.deletions.checkIsAllowed(recordingId);
    this.context.catalog.setStartPosition(recordingId, newStartPosition);
    const names = this.detachedNames(
      { ...recording, startPosition: newStartPosition },
      segmentBaseOf(recording, recording.startPosition),
    );
    this.deletions.answer(correlationId, recordingId, names, session);
  }

  /** Attaches the files that lie before the start of the recording without a gap. Responds with their number. */
  attach(correlationId: WireInteger, recordingId: number, session: ControlSession): void {
    const { archiveDir, catalog, platform } = this.context;
    const recording = this.summaryOf(recordingId);
    const found = findAttachableSegments(platform.files, archiveDir, recording);
    if (found.segmentCount > 0) {
      catalog.setStartPosition(recordingId, found.startPosition);
    }
    if (found.refusal !== undefined) {
      throw new ArchiveError(found.refusal);
    }
    session.sendOk(correlationId, found.segmentCount);
  }

  /**
   * Moves all files of a recording to another one that it continues or that continues it. Responds with their number.
   */
  migrate(correlationId: WireInteger, srcRecordingId: number, dstRecordingId: number, session: ControlSession): void {
    const { archiveDir, catalog, options, platform } = this.context;
    const source = this.summaryOf(srcRecordingId);
    const target = this.summaryOf(dstRecordingId);
    if (source.stopPosition === NULL_POSITION || this.recordings.session(srcRecordingId) !== undefined) {
      throw new ArchiveError(`recording ${srcRecordingId} is still active`);
    }
    checkSameStream(source, target);
    const joinPosition = joinPositionOf(source, target);
    if (source.stopPosition !== target.startPosition && this.recordings.session(dstRecordingId) !== undefined) {
      throw new ArchiveError(`recording ${dstRecordingId} is still active`);
    }
    checkIsSegmentBase('src', source, joinPosition);
    checkIsSegmentBase('dst', target, joinPosition);
    const { startPosition, stopPosition, segmentFileLength } = source;
    const positions = range(segmentBaseOf(source, startPosition), stopPosition, segmentFileLength);
    try {
      const isDurable = options.fileSyncLevel > 0;
      moveSegments(platform.files, archiveDir, srcRecordingId, dstRecordingId, positions, isDurable);
    } catch (error) {
      throw new ArchiveError((error as Error).message);
    }
    // The next segment file may exist already, without data: the recording would have continued in it.
    const isNextThere = segmentBaseOf(source, stopPosition) === stopPosition;
    const emptySegments = isNextThere ? [segmentFileName(srcRecordingId, stopPosition)] : [];
    const deletedCount = this.deletions.begin(correlationId, srcRecordingId, emptySegments, session);
    catalog.recordingMigrated(srcRecordingId, dstRecordingId);
    session.sendOk(correlationId, positions.length);
    if (positions.length > 0 && deletedCount === 0) {
      session.sendSignal(correlationId, srcRecordingId, NULL_VALUE, NULL_VALUE, RecordingSignal.DELETE);
    }
  }

  /** See `eraseBefore`. Returns whether everything before the position is overwritten or detached. */
  private erase(before: RecordingSummary, position: number): boolean {
    const { recordingId, termBufferLength } = before;
    if (position > before.startPosition) {
      this.checkErase(before, position);
      const base = segmentBaseOf(before, position);
      const stored = Math.min(position, base + termBufferLength - FrameDescriptor.FRAME_ALIGNMENT);
      this.context.catalog.setStartPosition(recordingId, position, position === base ? undefined : stored);
    }
    const recording = this.summaryOf(recordingId);
    if (recording.storedStartPosition === undefined) {
      return true;
    }
    let erasure = this.erasures.get(recordingId);
    if (erasure?.recording.startPosition !== recording.startPosition) {
      erasure = new EraseSession(this.context, this.recordings, recording);
      this.erasures.set(recordingId, erasure);
      this.addSession(erasure);
    }
    if (erasure.failure !== undefined) {
      this.erasures.delete(recordingId);
      throw new ArchiveError(`recording ${recordingId} was not erased: ${messageOf(erasure.failure)}`);
    }
    return erasure.isDone;
  }

  private checkErase(recording: RecordingSummary, position: number): void {
    const { recordingId } = recording;
    const endPosition = this.recordings.session(recordingId)?.get() ?? recording.stopPosition;
    if (position >= endPosition) {
      throw new ArchiveError(
        `invalid erase: position=${position} must be less than the recorded position=${endPosition}`,
      );
    }
    if (this.replays.of(recordingId).some((replay) => replay.position < position)) {
      throw new ArchiveError(`invalid erase: replay in progress before position=${position}`);
    }
    try {
      checkFrameStartsAt(this.context.platform.files, this.context.archiveDir, recording, position);
    } catch (error) {
      throw new ArchiveError(`invalid erase: ${messageOf(error)}`);
    }
  }

  private summaryOf(recordingId: number): RecordingSummary {
    checkIsKnown(this.context.catalog, recordingId);
    return this.context.catalog.recordingSummary(recordingId);
  }

  private detachedNames(recording: RecordingSummary, previousStartPosition: number): string[] {
    return detachedSegments(recording, previousStartPosition).map((base) =>
      segmentFileName(recording.recordingId, base),
    );
  }

  private checkDetach(recording: RecordingSummary, position: number): void {
    const { recordingId, segmentFileLength, startPosition, stopPosition } = recording;
    const lowerBound = segmentBaseOf(recording, startPosition) + segmentFileLength;
    if (position !== segmentBaseOf(recording, position)) {
      throw new ArchiveError(`invalid segment start: newStartPosition=${position}`);
    }
    if (position < lowerBound) {
      throw new ArchiveError(`invalid detach: newStartPosition=${position} lowerBound=${lowerBound}`);
    }
    const endPosition =
      stopPosition === NULL_POSITION ? (this.recordings.session(recordingId)?.get() ?? startPosition) : stopPosition;
    const upperBound = segmentBaseOf(recording, endPosition);
    if (position > upperBound) {
      throw new ArchiveError(`invalid detach: in use, newStartPosition=${position} upperBound=${upperBound}`);
    }
    const [replay] = this.replays
      .of(recordingId)
      .filter(({ segmentFileBasePosition }) => segmentFileBasePosition < position)
      .sort((a, b) => a.segmentFileBasePosition - b.segmentFileBasePosition);
    if (replay !== undefined) {
      const { publication } = replay;
      throw new ArchiveError(
        `invalid detach: replay in progress -  state=${replay.state} newStartPosition=${position} ` +
          `upperBound=${replay.segmentFileBasePosition} sessionId=${publication.sessionId} ` +
          `streamId=${publication.streamId} channel=${publication.channel}`,
      );
    }
  }
}

/** Clients compute segment boundaries from the start position, so those of an erased recording are too high. */
function meantStart(recording: RecordingSummary, position: number): number {
  const { startPosition, termBufferLength, segmentFileLength } = recording;
  const isBoundary = position === segmentBaseOf({ startPosition, termBufferLength, segmentFileLength }, position);
  return isBoundary ? segmentBaseOf(recording, position) : position;
}

function checkSameStream(source: RecordingSummary, target: RecordingSummary): void {
  for (const name of ['segmentFileLength', 'termBufferLength', 'initialTermId', 'streamId', 'mtuLength'] as const) {
    if (source[name] !== target[name]) {
      const suffix = name[0]!.toUpperCase() + name.slice(1);
      throw new ArchiveError(`invalid migrate: src${suffix}=${source[name]} dst${suffix}=${target[name]}`);
    }
  }
}

function joinPositionOf(source: RecordingSummary, target: RecordingSummary): number {
  if (source.stopPosition === target.startPosition) {
    return source.stopPosition;
  }
  if (source.startPosition === target.stopPosition) {
    return source.startPosition;
  }
  throw new ArchiveError(
    'invalid migrate: src and dst are not contiguous ' +
      `srcStartPosition=${source.startPosition} srcStopPosition=${source.stopPosition} ` +
      `dstStartPosition=${target.startPosition} dstStopPosition=${target.stopPosition}`,
  );
}

function checkIsSegmentBase(label: string, recording: RecordingSummary, position: number): void {
  if (segmentBaseOf(recording, position) !== position) {
    const { startPosition, stopPosition, termBufferLength, segmentFileLength } = recording;
    throw new ArchiveError(
      `invalid migrate: join position is not on segment boundary of ${label} recording seamPosition=${position} ` +
        `startPosition=${startPosition} stopPosition=${stopPosition} termBufferLength=${termBufferLength} ` +
        `segmentFileLength=${segmentFileLength}`,
    );
  }
}
