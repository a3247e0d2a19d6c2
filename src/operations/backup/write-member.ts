import { withFile } from '../../agrona/internal.ts';
import { CatalogEntry } from '../../archive/server/mod.ts';
import { BACKUP_FILES, beginTimeline, type EntryFields, MemberDirectory } from '../../cluster/files/mod.ts';
import type { FileSystem, Platform } from '../../platform/mod.ts';
import { ArchiveCopy } from './archive-copy.ts';
import { type ArchiveFiles, readRecording } from './read-log.ts';
import { type SavedState, writeRecordingLog } from './saved-state.ts';

/** Writes a state durably into the directory of a new member, whose cluster begins a new timeline. */
export function writeMember(platform: Platform, state: SavedState, directory: string): void {
  const { position, terms } = state.log;
  const target = copyState(platform, state, directory);
  target.replace('restored-term', `${terms.at(-1)?.leadershipTermId ?? -1}`);
  beginTimeline(state.directory, target, position);
  // Later positions will belong to other calls.
  const skipped = target.read('skipped-calls')?.split(/\s+/) ?? [];
  const kept = skipped.filter((call) => Number.parseInt(call, 10) <= position);
  target.replace('skipped-calls', kept.length === 0 ? undefined : `${kept.join('\n')}\n`);
}

/** Writes a state durably into a new directory, from which it can be restored. */
export function copyState(platform: Platform, state: SavedState, directory: string): MemberDirectory {
  const { files, snapshots, log } = state;
  const copy = new ArchiveCopy(platform, `${directory}/archive`);
  try {
    const from = snapshots.at(-1)?.logPosition ?? 0;
    const logRecordingId = copyRecording(files, files.logRecordingId, from, log.position, copy);
    const copies = snapshots.map((snapshot): EntryFields => {
      const { stopPosition } = files.catalog.recordingSummary(snapshot.recordingId);
      return { ...snapshot, recordingId: copyRecording(files, snapshot.recordingId, 0, stopPosition, copy) };
    });
    const terms = log.terms.map((term) => ({ ...term, recordingId: logRecordingId }));
    writeRecordingLog(platform, `${directory}/cluster`, terms, copies);
  } finally {
    copy.close();
  }
  const target = new MemberDirectory(platform.files, directory);
  for (const name of BACKUP_FILES) {
    target.replace(name, state.directory.read(name));
  }
  syncTree(platform.files, directory);
  return target;
}

/** Calls fsync for a file, or for a directory and everything in it. */
export function syncTree(files: FileSystem, path: string): void {
  if (files.stat(path)?.kind === 'directory') {
    for (const name of files.list(path)) {
      syncTree(files, `${path}/${name}`);
    }
    files.syncDirectory(path);
    return;
  }
  withFile(files, path, 'r+', (file) => file.sync(true));
}

/** Copies a part of a recording to another archive. Returns the id of the copy. */
function copyRecording(source: ArchiveFiles, recordingId: number, from: number, to: number, copy: ArchiveCopy): number {
  const entry = new CatalogEntry();
  source.catalog.wrap(recordingId, entry);
  const writer = copy.begin({
    ...entry.summary(),
    startPosition: from,
    startTimestamp: entry.descriptor.startTimestamp(),
    strippedChannel: entry.strippedChannel(),
    originalChannel: entry.originalChannel(),
    sourceIdentity: entry.sourceIdentity(),
  });
  try {
    readRecording(
      source,
      recordingId,
      from,
      (image) =>
        image.blockPoll((buffer, offset, length) => writer.onBlock(buffer, offset, length), to - image.position),
      (image) => image.position === to,
    );
    copy.end(writer);
    return writer.recordingId;
  } finally {
    writer.close();
  }
}
