import { absolutePath, withFile } from '../agrona/internal.ts';
import { ArchiveMarkFile, resolveMarkFileDir, SegmentFiles } from '../archive/server/mod.ts';
import type { Platform } from '../platform/mod.ts';
import { AeronCounters } from '../protocol/internal.ts';
import { CatalogReader } from './catalog-reader.ts';
import type { DriverCounters } from './driver-counters.ts';
import { readErrors } from './errors.ts';
import { FilePart } from './file-part.ts';
import { isAlive, isBusy, lastHeartbeat } from './liveness.ts';
import { Memo } from './memo.ts';
import type { ArchiveView, CounterView, RecordingView } from './observation.ts';

/** Returns the counters of the driver in a directory; undefined if they cannot be read. */
export type CountersOf = (driverDirectory: string) => DriverCounters | undefined;

/** The suffix in the labels of recording positions; missing in versions before 1.44. */
const ARCHIVE_ID_LABEL = / - archiveId=(-?\d+)$/;
const RECORDING_ID_OFFSET = 0;
const ARCHIVE_ID_OFFSET = 0;
const NO_ID = -1n;

/** Reads the files of an archive repeatedly. */
export class ArchiveReader {
  readonly #platform: Platform;
  readonly #directory: string;
  readonly #mark = new FilePart();
  readonly #errors = new FilePart();
  readonly #catalog: CatalogReader;
  readonly #segments = new Memo<ReadonlyMap<number, readonly number[]>>();

  constructor(platform: Platform, directory: string) {
    this.#platform = platform;
    this.#directory = directory;
    this.#catalog = new CatalogReader(platform, directory);
  }

  /** @throws AeronError, PlatformError */
  read(countersOf: CountersOf): ArchiveView {
    const platform = this.#platform;
    const directory = this.#directory;
    const path = `${resolveMarkFileDir(platform, directory)}/${ArchiveMarkFile.FILENAME}`;
    return withFile(platform.files, path, 'r', (file) => {
      const header = ArchiveMarkFile.headerIn(path, this.#mark.read(file, 0, ArchiveMarkFile.HEADER_LENGTH));
      const heartbeatMs = lastHeartbeat(header.activityTimestamp);
      const counters = countersOf(header.aeronDirectory);
      const alive = isAlive(platform, header.pid, heartbeatMs) || isBusy(platform, header.pid, counters, path);
      const idOf = (counter: CounterView) => counters!.keyInt64(counter, ARCHIVE_ID_OFFSET);
      // Mark files of older versions do not contain the archive id. In this case, it is that of the only archive on the driver.
      const clientCount = counters
        ?.ofType(AeronCounters.ARCHIVE_CONTROL_SESSIONS_TYPE_ID)
        .find((counter) => header.archiveId === NO_ID || idOf(counter) === String(header.archiveId));
      const archiveId = clientCount === undefined ? String(header.archiveId) : idOf(clientCount);
      return {
        directory,
        pid: header.pid,
        startMs: header.startTimestamp,
        heartbeatMs,
        isAlive: alive,
        version: clientCount === undefined ? undefined : counters?.versionOfOwner(clientCount),
        archiveId,
        driverDirectory: absolutePath(platform, header.aeronDirectory),
        diskFree: platform.files.usableSpace(directory),
        diskSize: platform.files.totalSpace(directory),
        ...this.#readRecordings(recordingPositions(alive ? counters : undefined, archiveId)),
        errors: readErrors(this.#errors, file, header.headerLength, header.errorBufferLength),
      };
    });
  }

  #readRecordings(
    positions: ReadonlyMap<number, number>,
  ): Pick<ArchiveView, 'recordingCount' | 'bytes' | 'recordings'> {
    const { files } = this.#platform;
    const { recordingCount, recordings, segmentFileLengths } = this.#catalog.read([...positions.keys()]);
    const segments = this.#segments.get(this.#platform, this.#directory, () =>
      SegmentFiles.indexSegments(files, this.#directory),
    );
    const segmentsOf = (recordingId: number) => {
      const count = segments.get(recordingId)?.length ?? 0;
      return { segments: count, bytes: count * (segmentFileLengths.get(recordingId) ?? 0) };
    };
    let bytes = 0;
    for (const recordingId of segments.keys()) {
      bytes += segmentsOf(recordingId).bytes;
    }
    return {
      recordingCount,
      bytes,
      recordings: recordings.map(({ isValid, ...recording }) => ({
        ...recording,
        ...progressOf(isValid, recording.stopPosition, positions.get(recording.recordingId)),
        ...segmentsOf(recording.recordingId),
      })),
    };
  }
}

function progressOf(
  isValid: boolean,
  stopPosition: number | undefined,
  livePosition: number | undefined,
): Pick<RecordingView, 'state' | 'position' | 'stopPosition'> {
  if (livePosition !== undefined) {
    return { state: 'active', position: livePosition, stopPosition: undefined };
  }
  const state = stopPosition === undefined ? 'interrupted' : 'stopped';
  return { state: isValid ? state : 'invalid', position: stopPosition, stopPosition };
}

/** Returns the positions of the active recordings of a running archive, by recording id. */
function recordingPositions(counters: DriverCounters | undefined, archiveId: string): ReadonlyMap<number, number> {
  const positions = new Map<number, number>();
  for (const counter of counters?.ofType(AeronCounters.ARCHIVE_RECORDING_POSITION_TYPE_ID) ?? []) {
    const [, label = archiveId] = ARCHIVE_ID_LABEL.exec(counter.label) ?? [];
    if (label === archiveId) {
      positions.set(Number(counters!.keyInt64(counter, RECORDING_ID_OFFSET)), counter.value);
    }
  }
  return positions;
}
