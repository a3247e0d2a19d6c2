import { AeronError, NULL_POSITION } from '../../../agrona/internal.ts';
import type { Platform } from '../../../platform/mod.ts';
import { Catalog } from '../catalog/catalog.ts';
import { recoverStopPosition } from '../catalog/stop-position.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { listSegments, segmentBaseOf, segmentFilePath } from '../segments/segment-files.ts';
import { SegmentReader } from '../segments/segment-reader.ts';
import type { Mismatch } from '../segments/segment-sums.ts';

/**
 * Decides whether data that did not match its hash is damaged. A reader outside the archive also sees mismatches in intact
 * recordings:
 *
 * - a hash may be written before its data, and a killed archive leaves it that way;
 * - a truncation or a purge changes the data before the hashes;
 * - upstream's archive does not update hashes at all.
 *
 * The catalog and the end of the recording explain all of these. They may change at any moment, so they count only if the
 * mismatch is the same before and after they are read.
 * @param position a position in the part that did not match
 * @returns an error with the code DAMAGED_RECORDING; undefined if there is no damage
 * @throws AeronError INVALID_POSITION if the position was purged; as `Catalog.openForTool`
 */
export function confirmDamage(
  platform: Platform,
  archiveDir: string,
  recording: RecordingSummary,
  position: number,
): AeronError | undefined {
  const base = segmentBaseOf(recording, position);
  const compare = (): Mismatch | undefined => {
    const reader = new SegmentReader(platform.files, archiveDir, recording, position);
    try {
      return reader.open() ? reader.findMismatch(position) : undefined;
    } finally {
      reader.close();
    }
  };
  for (let before = compare(); before !== undefined;) {
    const current = currentRecording(platform, archiveDir, recording.recordingId, position);
    if (current === undefined || !reaches(platform, archiveDir, current, base + before.to)) {
      return undefined;
    }
    const after = compare();
    if (after?.to === before.to && after.difference === before.difference) {
      const { from, to } = after;
      return new AeronError(
        'DAMAGED_RECORDING',
        `the data from offset ${from} to ${to} of ${segmentFilePath(archiveDir, recording.recordingId, base)} is not what was ` +
          `recorded (positions ${base + from} to ${base + to}); use the directory of another member, or a backup`,
      );
    }
    before = after;
  }
  return undefined;
}

/** Reads the catalog again. Returns undefined if the recording was deleted, or if its hashes are stale. */
function currentRecording(
  platform: Platform,
  archiveDir: string,
  recordingId: number,
  position: number,
): RecordingSummary | undefined {
  const catalog = Catalog.openForTool({ platform, archiveDir });
  try {
    const recording = catalog.hasRecording(recordingId) ? catalog.recordingSummary(recordingId) : undefined;
    if (recording !== undefined && position < recording.startPosition) {
      throw new AeronError(
        'INVALID_POSITION',
        `position ${position} of recording ${recordingId} in ${archiveDir} was erased by a purge; start from a later snapshot`,
      );
    }
    return catalog.isAsLeft ? recording : undefined;
  } finally {
    catalog.close();
  }
}

/** Whether a recording has its data up to a position. An active one ends where recovery would stop it. */
function reaches(platform: Platform, archiveDir: string, recording: RecordingSummary, position: number): boolean {
  if (recording.stopPosition !== NULL_POSITION) {
    return position <= recording.stopPosition;
  }
  const segments = listSegments(platform.files, archiveDir, recording.recordingId);
  if (position <= (segments.at(-1) ?? 0)) {
    return true;
  }
  try {
    const options = { platform, archiveDir, purpose: 'look', isTornStraddle: (): boolean => true } as const;
    return position <= recoverStopPosition(recording, segments, options).stopPosition;
  } catch (error) {
    if (AeronError.hasCode(error, 'DAMAGED_RECORDING')) {
      return true;
    }
    throw error;
  }
}
