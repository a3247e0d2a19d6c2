import { AeronError, NULL_POSITION } from '../../agrona/internal.ts';
import { CATALOG_JOURNAL_NAME, SegmentFiles, SegmentSumsReader } from '../../archive/server/mod.ts';
import type { FragmentHandler, Image } from '../../client/internal.ts';
import {
  type EntryFields,
  isValidSnapshot,
  MemberDirectory,
  RecordingLog,
  timestampMs,
} from '../../cluster/files/mod.ts';
import { MessageHeaderDecoder, SnapshotBeginDecoder } from '../../kit/codecs/mod.ts';
import { decode } from '../../kit/encoding/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { MemberFiles } from '../../replay/mod.ts';
import { ArchiveCopy } from './archive-copy.ts';
import { checkSnapshots } from './check-snapshots.ts';
import { type ArchiveFiles, type EntryFilter, type LogContent, readLog, readRecording } from './read-log.ts';

/** The latest state in the directory of a backup, or of a stopped member or standby. All of it was read, and found intact. */
export interface SavedState {
  readonly files: MemberFiles;
  readonly directory: MemberDirectory;
  /** The snapshots of the services, followed by that of the consensus module; empty when there are none. */
  readonly snapshots: readonly EntryFields[];
  /** The log after the snapshots. */
  readonly log: LogContent;
}

/**
 * Reads the latest state in a directory, up to the first entry of the log that is not wanted. Close its `files`.
 * @throws ClusterError INVALID_SNAPSHOT, DAMAGED_LOG; AeronError DAMAGED_RECORDING, INVALID_POSITION when it has nothing that
 *   is wanted, ACTIVE_MARK_FILE for a member or standby that is running; as `MemberFiles`
 */
export function readState(platform: Platform, directory: string, isWanted: EntryFilter = () => true): SavedState {
  const files = openFiles(platform, directory);
  try {
    const valid = files.entries.filter(isValidSnapshot);
    const last = valid.findLast(({ logPosition, timestamp }) => isWanted(logPosition, timestampMs(timestamp)));
    const [first] = valid;
    if (last === undefined && first !== undefined && files.catalog.startPosition(files.logRecordingId) > 0) {
      throw new AeronError(
        'INVALID_POSITION',
        `${directory} begins at position ${first.logPosition}, a snapshot of ${new Date(timestampMs(first.timestamp)).toISOString()}, and ` +
          'has nothing from before: use an earlier backup',
      );
    }
    const snapshots = valid.filter(({ logPosition }) => logPosition === last?.logPosition);
    for (const { recordingId } of [...snapshots, { recordingId: files.logRecordingId }]) {
      checkHashes(files, recordingId);
    }
    checkSnapshots(files, snapshots);
    const log = readLog(files, files.logRecordingId, snapshots.at(-1), isWanted);
    return { files, snapshots, log, directory: new MemberDirectory(platform.files, directory, files.clusterDir) };
  } catch (error) {
    files.close();
    throw error;
  }
}

/** Extends a state by the entries that `readState` has left out, as far as they are readable. */
export function withWholeLog(state: SavedState): SavedState {
  const read = (isWanted: EntryFilter) =>
    readLog(state.files, state.files.logRecordingId, state.snapshots.at(-1), isWanted);
  let reached = 0;
  try {
    const log = read((position) => {
      reached = position;
      return true;
    });
    return { ...state, log };
  } catch (error) {
    if (!AeronError.hasCode(error, 'DAMAGED_LOG')) {
      throw error;
    }
    return { ...state, log: read((position) => position < reached) };
  }
}

/**
 * The files of an archive that was not closed are recovered first, as at its next start. After a power failure, the catalog may
 * be out of date, and the last frames incomplete.
 */
function openFiles(platform: Platform, directory: string): MemberFiles {
  const files = new MemberFiles(platform, directory);
  if (!platform.files.exists(`${files.archiveDir}/${CATALOG_JOURNAL_NAME}`)) {
    return files;
  }
  files.close();
  new ArchiveCopy(platform, files.archiveDir, 1).close();
  return new MemberFiles(platform, directory);
}

/** Writes the recording log of a state into the directory of a consensus module. */
export function writeRecordingLog(
  platform: Platform,
  clusterDir: string,
  terms: readonly EntryFields[],
  snapshots: readonly EntryFields[],
): void {
  platform.files.makeDirectories(clusterDir);
  RecordingLog.rewrite(
    platform,
    clusterDir,
    [...terms, ...snapshots].map((entry) => ({ ...entry, isValid: true })),
  );
}

/** Compares a recording with its hashes from its start, including what a restore does not read. @throws AeronError DAMAGED_RECORDING */
export function checkHashes({ archiveDir, catalog, platform: { files } }: ArchiveFiles, recordingId: number): void {
  const { segmentFileLength, startPosition, stopPosition } = catalog.recordingSummary(recordingId);
  if (!catalog.isAsLeft || stopPosition === NULL_POSITION) {
    return;
  }
  for (const base of SegmentFiles.listSegments(files, archiveDir, recordingId)) {
    const segment = files.open(SegmentFiles.segmentFilePath(archiveDir, recordingId, base), 'r');
    const sums = SegmentSumsReader.open(files, segment);
    try {
      // What a purge erases loses its hashes only afterwards.
      sums?.checkAll(Math.min(stopPosition - base, segmentFileLength), Math.max(0, startPosition - base));
    } finally {
      sums?.close();
      segment.close();
    }
  }
}

/** Returns the name of the aeron-ts/kit service whose snapshot is in a state; undefined if there is none. */
export function serviceIn({ files, snapshots }: Pick<SavedState, 'files' | 'snapshots'>): string | undefined {
  const [snapshot] = snapshots;
  const begin = new SnapshotBeginDecoder();
  const header = new MessageHeaderDecoder();
  let name: string | undefined;
  const onFragment: FragmentHandler = (buffer, offset) => {
    if (name === undefined && begin.wrapAndApplyHeader(buffer, offset, header)) {
      const bytes = new Uint8Array(begin.payloadLength());
      begin.getPayload(bytes);
      name = decode(bytes) as string;
    }
  };
  if (snapshot !== undefined) {
    const poll = (image: Image) => image.poll(onFragment, 1);
    readRecording(files, snapshot.recordingId, NULL_POSITION, poll, () => name !== undefined);
  }
  return name;
}
