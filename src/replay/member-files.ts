import { AeronError, absolutePath } from '../agrona/internal.ts';
import { CATALOG_FILE_NAME, Catalog } from '../archive/server/mod.ts';
import { type Entry, isValidSnapshot, isValidTerm, RecordingLog } from '../cluster/files/mod.ts';
import type { Platform } from '../platform/mod.ts';

/** The files of a member, which may be running: its recording log, and the recordings of its archive. Access is read-only. */
export class MemberFiles {
  readonly platform: Platform;
  readonly archiveDir: string;
  readonly clusterDir: string;
  readonly catalog: Catalog;
  /** The entries of the recording log, in the order of the log, without those of snapshots that a purge has deleted. */
  readonly entries: readonly Entry[];

  /**
   * @param directory contains the directories of the consensus module and the archive, under any names
   * @param clusterDirectory the directory of the consensus module, if it is elsewhere
   * @throws AeronError CONFIGURATION when they do not exist; and as `Catalog` and `RecordingLog`
   */
  constructor(platform: Platform, directory: string, clusterDirectory = directory) {
    this.platform = platform;
    this.archiveDir = directoryWith(platform, directory, CATALOG_FILE_NAME);
    this.clusterDir = directoryWith(platform, clusterDirectory, RecordingLog.FILE_NAME);
    const entries = RecordingLog.read(platform, this.clusterDir);
    this.catalog = Catalog.openForTool({ platform, archiveDir: this.archiveDir, isWritable: false });
    this.entries = withoutPurged(entries, this.catalog);
  }

  /**
   * The id of the recording of the log.
   * @throws AeronError UNKNOWN_RECORDING when the member has none yet
   */
  get logRecordingId(): number {
    const recordingId = this.entries.findLast(isValidTerm)?.recordingId;
    if (recordingId === undefined) {
      throw new AeronError(
        'UNKNOWN_RECORDING',
        `the recording log for ${this.archiveDir} has no leadership term, so there is no log yet`,
      );
    }
    return recordingId;
  }

  /** The snapshots of a service from which a replay can start, in log order. */
  snapshotsOf(serviceId: number): Entry[] {
    const { startPosition } = this.catalog.recordingSummary(this.logRecordingId);
    return this.entries.filter(
      (entry) => isValidSnapshot(entry) && entry.serviceId === serviceId && entry.logPosition >= startPosition,
    );
  }

  close(): void {
    this.catalog.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** A purge deletes recordings before it removes their entries. It never deletes the latest snapshot: that would be damage. */
function withoutPurged(entries: readonly Entry[], catalog: Catalog): Entry[] {
  const snapshots = entries.filter(isValidSnapshot);
  const purged = snapshots.filter(({ recordingId }) => !catalog.hasRecording(recordingId));
  const positions = new Set(purged.map(({ logPosition }) => logPosition));
  positions.delete(snapshots.at(-1)?.logPosition ?? 0);
  return entries.filter((entry) => !(isValidSnapshot(entry) && positions.has(entry.logPosition)));
}

/** Returns the directory, or the one in it, that has a file. @throws AeronError CONFIGURATION */
export function directoryWith(platform: Platform, directory: string, fileName: string): string {
  const { files } = platform;
  const path = absolutePath(platform, directory);
  const below = files.stat(path)?.kind === 'directory' ? files.list(path).map((name) => `${path}/${name}`) : [];
  const found = [path, ...below].find((each) => files.exists(`${each}/${fileName}`));
  if (found === undefined) {
    const advice = path.endsWith('.tar.gz')
      ? 'unpack the file with tar -xf, and give that directory'
      : 'give the directory that contains those of the archive and the cluster';
    throw new AeronError('CONFIGURATION', `there is no ${fileName} in ${path} or its subdirectories: ${advice}`);
  }
  return found;
}
