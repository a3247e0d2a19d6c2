import {
  AeronError,
  type AtomicBuffer,
  type Checksum,
  type ErrorHandler,
  NULL_POSITION,
} from '../../../agrona/internal.ts';
import type { Platform } from '../../../platform/mod.ts';
import { describeGeometry, isPossibleRecording, type RecordingSummary } from '../recording-summary.ts';
import { createSegment, indexSegments, segmentBaseOf, segmentFileName } from '../segments/segment-files.ts';
import { CATALOG_FILE_NAME } from './catalog-file.ts';
import { cutAfterStop, recoverStopPosition, type SyncedPosition } from './stop-position.ts';

/** The options with which an archive recovers its recordings when it opens its catalog. */
export interface RecoveryOptions {
  readonly platform: Platform;
  readonly archiveDir: string;
  /** Checksum for descriptors, and for the frames that recovery reads to find the end of a recording. */
  readonly checksum?: Checksum | undefined;
  /** A buffer of at least 64 KiB for reading segment files. */
  readonly buffer?: AtomicBuffer | undefined;
  /** Called once for each recording that recovery has truncated or refused. */
  readonly errorHandler: ErrorHandler;
  /** Whether the last archive was killed while the machine ran on, so that segment files that are missing or short were damaged. */
  readonly isAsWritten?: boolean;
  readonly syncedPosition?: SyncedPosition | undefined;
}

/**
 * Finds the stop position of a recording that was not stopped properly, and repairs its segment files.
 * @param storeStop stores the position in the catalog, which has to happen before the rest is cut off
 * @throws AeronError DAMAGED_RECORDING when it cannot be recovered; PlatformError
 */
export function recoverRecording(
  recording: RecordingSummary,
  segments: readonly number[],
  options: RecoveryOptions,
  storeStop: (stopPosition: number) => void,
): void {
  checkDescriptor(recording);
  const { recordingId, startPosition, stopPosition, segmentFileLength } = recording;
  if (stopPosition !== NULL_POSITION) {
    return;
  }
  const base = segmentBaseOf(recording, startPosition);
  const own = segments.filter((position) => position >= base);
  const { archiveDir, platform, checksum, buffer, errorHandler } = options;
  const isTornStraddle = (path: string): boolean => {
    throw new AeronError(
      'DAMAGED_RECORDING',
      `recording ${recordingId} may have an incomplete last fragment straddling a page boundary in file ${path}; ` +
        `run 'aeron archive-tool ${archiveDir} verify ${recordingId}' for corrective action`,
    );
  };
  const end = recoverStopPosition(recording, own, {
    platform,
    archiveDir,
    checksum,
    buffer,
    isTornStraddle,
    isAsWritten: options.isAsWritten,
    syncedPosition: options.syncedPosition,
  });
  if (end.torn !== undefined) {
    const name = segmentFileName(recordingId, own.at(-1)!);
    errorHandler(
      new AeronError(
        'TORN_RECORDING',
        `recording ${recordingId} was cut at position ${end.stopPosition}, in ${name}: ${end.torn}`,
      ),
    );
  }
  // The archive was killed after the end of one segment file and before it created the next.
  if (own.length > 0 && end.stopPosition === own.at(-1)! + segmentFileLength) {
    createSegment(platform.files, archiveDir, recording, end.stopPosition);
  }
  const missing = missingSegment(own, base, segmentFileLength);
  if (missing !== undefined) {
    errorHandler(
      new AeronError(
        'MISSING_SEGMENT',
        `recording ${recordingId} has lost ${segmentFileName(recordingId, missing)}; replay from there will be refused ` +
          'until the file is restored',
      ),
    );
  }
  storeStop(end.stopPosition);
  cutAfterStop(recording, own, end.stopPosition, options);
}

/**
 * Reports that the catalog was lost, if the directory has segment files: the archive is about to create an empty one.
 * Returns the first id whose recording would overwrite none of them.
 */
export function reportLostCatalog({ platform, archiveDir, errorHandler }: RecoveryOptions): number {
  const segments = indexSegments(platform.files, archiveDir);
  const { size } = segments;
  if (size > 0) {
    errorHandler(
      new AeronError(
        'INVALID_CATALOG',
        `${archiveDir}/${CATALOG_FILE_NAME} is missing or empty, although there are files of ${size} recordings, which cannot be replayed ` +
          'without it; stop the archive and restore the file from a backup',
      ),
    );
  }
  return [...segments.keys()].reduce((next, id) => Math.max(next, id + 1), 0);
}

/** @throws AeronError DAMAGED_RECORDING when the numbers of the descriptor are impossible */
function checkDescriptor(recording: RecordingSummary): void {
  if (!isPossibleRecording(recording)) {
    throw new AeronError(
      'DAMAGED_RECORDING',
      `the descriptor of recording ${recording.recordingId} is damaged: ${describeGeometry(recording)}; ` +
        'restore the catalog from a backup, or mark the recording invalid with the archive tool',
    );
  }
}

function missingSegment(segments: readonly number[], base: number, segmentLength: number): number | undefined {
  let expected = base;
  for (const position of segments) {
    if (position !== expected) {
      return expected;
    }
    expected += segmentLength;
  }
  return undefined;
}
