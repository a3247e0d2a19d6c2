import { NULL_POSITION } from '../../../agrona/internal.ts';
import { FrameDescriptor } from '../../../protocol/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../client/mod.ts';
import { RecordingState } from '../../codecs/mod.ts';
import type { ArchiveContext } from '../archive-context.ts';
import { checkIsKnown, type Recordings } from '../recording/recordings.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import type { Replays } from '../replay/replays.ts';
import { listAllSegments, range, segmentBaseOf, segmentFileName } from '../segments/segment-files.ts';
import type { ControlSession } from '../sessions/control-session.ts';
import type { WireInteger } from '../wire-integer.ts';
import type { Deletions } from './deletions.ts';
import { checkFrameStartsAt, eraseSegmentFrom } from './segment-changes.ts';

const { FRAME_ALIGNMENT } = FrameDescriptor;

/**
 * Answers requests about the positions of recordings, truncates recordings and purges them. Upstream: part of
 * `ArchiveConductor`.
 */
export class RecordingAdministration {
  private readonly context: ArchiveContext;
  private readonly recordings: Recordings;
  private readonly replays: Replays;
  private readonly deletions: Deletions;

  constructor(context: ArchiveContext, recordings: Recordings, replays: Replays, deletions: Deletions) {
    this.context = context;
    this.recordings = recordings;
    this.replays = replays;
    this.deletions = deletions;
  }

  startPosition(correlationId: WireInteger, recordingId: number, session: ControlSession): void {
    session.sendOk(correlationId, this.summaryOf(recordingId).startPosition);
  }

  /** Responds with the stop position, or -1 while the recording is active. */
  stopPosition(correlationId: WireInteger, recordingId: number, session: ControlSession): void {
    session.sendOk(correlationId, this.summaryOf(recordingId).stopPosition);
  }

  /** Responds with the position recorded so far, or -1 when the recording is not active. */
  recordingPosition(correlationId: WireInteger, recordingId: number, session: ControlSession): void {
    this.summaryOf(recordingId);
    session.sendOk(correlationId, this.recordings.session(recordingId)?.get() ?? NULL_POSITION);
  }

  maxRecordedPosition(correlationId: WireInteger, recordingId: number, session: ControlSession): void {
    const { stopPosition } = this.summaryOf(recordingId);
    session.sendOk(correlationId, this.recordings.session(recordingId)?.get() ?? stopPosition);
  }

  /** Truncates a recording at a position, after stopping its replays. Responds with the number of files to delete. */
  truncate(correlationId: WireInteger, recordingId: number, position: number, session: ControlSession): void {
    const recording = this.summaryOf(recordingId);
    const { startPosition, stopPosition } = recording;
    if (this.isActive(recording)) {
      throw new ArchiveError('cannot truncate active recording', ArchiveErrorCode.ACTIVE_RECORDING);
    }
    if (position < startPosition || position > stopPosition || position % FRAME_ALIGNMENT !== 0) {
      throw new ArchiveError(
        `invalid position ${position}: start=${startPosition} stop=${stopPosition} alignment=${FRAME_ALIGNMENT}`,
        ArchiveErrorCode.INVALID_POSITION,
      );
    }
    this.deletions.checkIsAllowed(recordingId);
    const names = this.segmentsAfter(recording, position);
    this.context.catalog.setStopPosition(recordingId, position);
    this.eraseAfter(recording, position);
    this.replays.stopAll(recordingId);
    this.deletions.answer(correlationId, recordingId, names, session, () => this.replays.of(recordingId).length > 0);
  }

  /** Removes a recording. Responds with the number of files to delete. */
  purge(correlationId: WireInteger, recordingId: number, session: ControlSession): void {
    const recording = this.summaryOf(recordingId);
    if (this.replays.of(recordingId).length > 0) {
      throw new ArchiveError(
        `cannot purge recording with active replay ${recordingId}`,
        ArchiveErrorCode.ACTIVE_RECORDING,
      );
    }
    if (this.isActive(recording)) {
      throw new ArchiveError(`cannot purge active recording ${recordingId}`, ArchiveErrorCode.ACTIVE_RECORDING);
    }
    this.deletions.checkIsAllowed(recordingId);
    const { archiveDir, catalog, platform } = this.context;
    catalog.changeState(recordingId, RecordingState.DELETED);
    const names = listAllSegments(platform.files, archiveDir, recordingId);
    this.deletions.answer(correlationId, recordingId, names, session);
    catalog.compactIfDue(this.context.errorHandler);
  }

  private summaryOf(recordingId: number): RecordingSummary {
    checkIsKnown(this.context.catalog, recordingId);
    return this.context.catalog.recordingSummary(recordingId);
  }

  private isActive({ recordingId, stopPosition }: RecordingSummary): boolean {
    return stopPosition === NULL_POSITION || this.recordings.session(recordingId) !== undefined;
  }

  /**
   * The files to delete when the recording is truncated at `position`.
   * @throws ArchiveError when the position is within a frame
   */
  private segmentsAfter(recording: RecordingSummary, position: number): string[] {
    const { recordingId, segmentFileLength, startPosition, stopPosition } = recording;
    if (position === startPosition) {
      return listAllSegments(this.context.platform.files, this.context.archiveDir, recordingId);
    }
    const segmentBase = segmentBaseOf(recording, position);
    if (position !== segmentBase && position !== stopPosition) {
      this.checkFrame(recording, position);
    }
    const firstDeleted = position === segmentBase ? segmentBase : segmentBase + segmentFileLength;
    return range(firstDeleted, stopPosition + 1, segmentFileLength).map((base) => segmentFileName(recordingId, base));
  }

  private checkFrame(recording: RecordingSummary, position: number): void {
    try {
      checkFrameStartsAt(this.context.platform.files, this.context.archiveDir, recording, position);
    } catch (error) {
      throw new ArchiveError((error as Error).message);
    }
  }

  /** Overwrites the rest of the last segment with zeros. */
  private eraseAfter(recording: RecordingSummary, position: number): void {
    const { startPosition, stopPosition } = recording;
    const isWhole =
      position === startPosition || position === stopPosition || position === segmentBaseOf(recording, position);
    if (!isWhole) {
      const { archiveDir, options, platform } = this.context;
      eraseSegmentFrom(platform.files, archiveDir, recording, position, options.fileSyncLevel > 0);
    }
  }
}
