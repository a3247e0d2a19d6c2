/**
 * # archive/server
 *
 * An archive: it records streams into files, replays them, and answers the requests of its clients.
 *
 *     clients ── requests ──▶ ControlSessionAdapter ─▶ ControlSession ─▶ ControlRequests
 *             ◀── responses, signals ── ControlResponseProxy ◀──┘            │
 *                                                                            ├▶ Recordings ─ Recorder ─ RecordingSession
 *     streams ── images ─────────────────────────────────────────────────────│───────────────▶ RecordingWriter ─▶ files
 *     replays ◀── publications ── ReplaySession ─ Replayer ─ Replays ◀───────┤            SegmentReader ◀─
 *                                                                            ├▶ Listings, RecordingAdministration
 *     other archives ◀── AeronArchive ── ReplicationSession ─ Replications ◀─┘  SegmentAdministration, Deletions
 *
 * `ArchiveConductor` is the agent that drives all of these in one duty cycle, which never blocks.
 *
 *     const archive = ArchiveEngine.launch({ controlChannel, replicationChannel });
 *     while (running) archive.invoker.invoke();
 *
 * Its directory:
 *
 *     archive.catalog     Catalog          one descriptor per recording
 *     7-0.rec ...         RecordingWriter  >  segment files  >  SegmentReader (replay), RecordingReader (tools)
 *     archive-mark.dat    ArchiveMarkFile  who uses the directory, whether the process is alive, its error log
 *
 * The files have upstream's format, byte for byte. The journal of the catalog, and the notes after the end of a segment
 * file that is being written, exist only here: they tell recovery what a crash interrupted (see `catalog-journal.ts`
 * and `segment-note.ts`). So do the hashes beside segment files, which show data that has changed on the disk (`segment-sums.ts`).
 */

export { type Checksum, crc32, crc32c, newChecksum } from '../../agrona/internal.ts';
export { ArchiveEngine } from './archive-engine.ts';
export {
  ArchiveMarkFile,
  type ArchiveMarkFileDetails,
  type ArchiveMarkFileHeader,
  type ArchiveMarkFileOptions,
  resolveMarkFileDir,
} from './archive-mark-file.ts';
export {
  ARCHIVE_OPTIONS,
  type ArchiveOptions,
  checkArchiveOptions,
  type GivenArchiveOptions,
} from './archive-options.ts';
export { ARCHIVE_SEMANTIC_VERSION } from './archive-version.ts';
export {
  Catalog,
  type CatalogOptions,
  type CatalogToolOptions,
  DEFAULT_CATALOG_CAPACITY,
  MAX_CATALOG_CAPACITY,
  MIN_CATALOG_CAPACITY,
} from './catalog/catalog.ts';
export { CatalogEntry } from './catalog/catalog-entry.ts';
export { CATALOG_FILE_NAME, replaceCatalog } from './catalog/catalog-file.ts';
export type { NewRecording } from './catalog/catalog-format.ts';
export { CATALOG_JOURNAL_NAME } from './catalog/catalog-journal.ts';
export { recoverStopPosition } from './catalog/stop-position.ts';
export { RecordingWriter, type RecordingWriterOptions } from './recording/recording-writer.ts';
export type { RecordingSummary } from './recording-summary.ts';
export { type RecordedFrameHandler, RecordingReader } from './replay/recording-reader.ts';
export * as SegmentFiles from './segments/segment-files.ts';
export { hasValidChecksum, isFrameLength } from './segments/segment-reader.ts';
export { SegmentSumsReader } from './segments/segment-sums.ts';
