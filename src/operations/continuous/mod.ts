/**
 * # operations/continuous
 *
 * Backups in an object store. docs/operate/continuous-backup.md describes the format.
 *
 *     leader   ── LeaderLog ───── LogUploader ──────┐                     ┌─ findRestorePoint
 *                                                   ├─ TimelineWriter ─▶ store ─▶ download ─▶ an ordinary backup
 *     follower ── SnapshotSpool ─ SnapshotUploader ─┘                     └─ checkStore, freeSpace
 *
 * Only committed log is stored, and that is the same on all members of a timeline. So objects may overlap, and neither a
 * second writer nor a repeated upload needs a lock. A manifest is written after its data.
 *
 * Several processes all read the log, and drop what they find in the store. The one that wrote the last chunk uploads the
 * next; the others wait a little longer (UploadSchedule). A wrong guess only stores a chunk twice.
 */
export { BackupStore } from './backup-store.ts';
export { download } from './download.ts';
export { type BackupEvents, QUIET } from './events.ts';
export { randomId } from './layout.ts';
export { CHUNK_LENGTH } from './leader-log.ts';
export { LogBuffer, type LogChunk, type LogEnd } from './log-buffer.ts';
export { findRestorePoint, findSettledPoint, waitForMigration } from './restore-point.ts';
export type { Retention } from './retention.ts';
export { TimelineWriter } from './timeline-writer.ts';
export { Uploader } from './uploader.ts';
