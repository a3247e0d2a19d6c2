/**
 * # replay
 *
 * Reads the log and the snapshots in the directory of a member, which may be running, and runs a copy of its service on them. It
 * needs no media driver, and loads no consensus module.
 */
export { LogCopy, newOutbox, reasonOf, type SavedService } from './log-copy.ts';
export { type EntryHandler, lastEntry, readEntries, timeOfEntry } from './log-entries.ts';
export { directoryWith, MemberFiles } from './member-files.ts';
export { imageOf, MemoryStream } from './memory-stream.ts';
export { asSnapshotError, RecordedStream } from './recorded-stream.ts';
