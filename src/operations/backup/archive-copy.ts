import { KIB, rethrowingErrorHandler } from '../../agrona/internal.ts';
import {
  ArchiveMarkFile,
  type ArchiveMarkFileDetails,
  Catalog,
  type NewRecording,
  RecordingWriter,
  resolveMarkFileDir,
} from '../../archive/server/mod.ts';
import type { Platform } from '../../platform/mod.ts';

const ERROR_BUFFER_LENGTH = 64 * KIB;
/** The configuration in the mark file: no archive has run here. */
const NO_ARCHIVE: ArchiveMarkFileDetails = {
  controlStreamId: 0,
  localControlStreamId: 0,
  eventsStreamId: 0,
  archiveId: -1n,
  controlChannel: '',
  localControlChannel: '',
  eventsChannel: '',
  aeronDirectory: '',
};

/**
 * Copies recordings into a new directory of an archive, while no archive runs there:
 *
 *     const writer = copy.begin(recording);
 *     writer.onBlock(frames, offset, length);
 *     copy.end(writer);
 *
 * Hashes beside the segments show later whether the data is still as it was written. A mark file makes the directory
 * complete for tools.
 */
export class ArchiveCopy {
  readonly platform: Platform;
  readonly archiveDir: string;
  readonly catalog: Catalog;
  readonly #markFile: ArchiveMarkFile;
  readonly #recordHashes: boolean;

  /** @throws AeronError ACTIVE_MARK_FILE when an archive is running there */
  constructor(platform: Platform, archiveDir: string, catalogFileSyncLevel = 0, recordHashes = true) {
    this.#recordHashes = recordHashes;
    this.platform = platform;
    this.archiveDir = archiveDir;
    platform.files.makeDirectories(archiveDir);
    this.#markFile = ArchiveMarkFile.claim({
      platform,
      archiveDir,
      markFileDir: resolveMarkFileDir(platform, archiveDir),
      errorBufferLength: ERROR_BUFFER_LENGTH,
      logger: () => {},
    });
    this.#markFile.fill(NO_ARCHIVE);
    this.#markFile.signalReady(platform.clock.epochTimeMs());
    this.catalog = Catalog.open({
      platform,
      archiveDir,
      catalogFileSyncLevel,
      recordHashes,
      errorHandler: rethrowingErrorHandler,
    });
  }

  /** Adds a recording without data. It begins at `recording.startPosition`. */
  begin(recording: NewRecording): RecordingWriter {
    const { startPosition, termBufferLength, segmentFileLength } = recording;
    const writer = new RecordingWriter({
      platform: this.platform,
      archiveDir: this.archiveDir,
      recordingId: this.catalog.addNewRecording({ ...recording, stopPosition: -1, stopTimestamp: -1 }),
      startPosition,
      joinPosition: startPosition,
      termBufferLength,
      segmentFileLength,
      fileSyncLevel: 0,
      recordHashes: this.#recordHashes,
      errorHandler: rethrowingErrorHandler,
    });
    writer.init();
    return writer;
  }

  /** Ends a recording where the writer has got to. */
  end(writer: RecordingWriter): void {
    this.catalog.recordingStopped(writer.recordingId, writer.position, this.platform.clock.epochTimeMs());
    writer.close();
  }

  close(): void {
    this.catalog.close();
    this.#markFile.signalTerminated();
    this.#markFile.close();
  }
}
