import { CatalogEntry } from '../../archive/server/mod.ts';
import { type EntryFields, MemberDirectory } from '../../cluster/files/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { ArchiveCopy } from './archive-copy.ts';
import { type ArchiveFiles, readRecording } from './read-log.ts';
import { type SavedState, writeRecordingLog } from './saved-state.ts';

/** Writes a state into the directory of a new member, which does not exist yet. */
export function writeMember(platform: Platform, { files, snapshots, log }: SavedState, directory: string): void {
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
    new MemberDirectory(platform.files, directory).replace('restored-term', `${terms.at(-1)?.leadershipTermId ?? -1}`);
  } finally {
    copy.close();
  }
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
