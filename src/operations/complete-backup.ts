import { MIB, messageOf } from '../agrona/internal.ts';
import type { Image } from '../client/internal.ts';
import { NodeStateFile, readIdentity } from '../cluster/files/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { lastEntry, type MemberFiles } from '../replay/mod.ts';
import { readRecording, readState, type SavedState } from './backup/mod.ts';
import {
  type BackupStore,
  CHUNK_LENGTH,
  findRestorePoint,
  LogBuffer,
  type LogChunk,
  type LogEnd,
  randomId,
  TimelineWriter,
} from './continuous/mod.ts';
import type { UploadKey } from './store/mod.ts';

/**
 * Adds to a store the committed log that it lacks of a stopped member. A leader notes its commit position before it answers, so
 * after doing this for all members, the store has every acknowledged call. It gets no entry that an election could take back.
 * @returns why the member's data cannot continue the backup, which a repeat would not change
 * @throws the errors of the store
 */
export async function completeBackup(store: BackupStore<UploadKey>, directory: string): Promise<string | undefined> {
  let state: SavedState;
  try {
    state = readState(nativePlatform(), directory);
  } catch (error) {
    return messageOf(error);
  }
  using _files = state.files;
  try {
    await upload(store, state);
    return undefined;
  } catch (error) {
    if (AeronError.hasCode(error, 'RESTORE_REFUSED')) {
      return error.message.split('. Choose a timeline')[0];
    }
    throw error;
  }
}

async function upload(store: BackupStore<UploadKey>, { files, directory, log }: SavedState): Promise<void> {
  const identity = fromDisk(() => readIdentity(directory));
  if (identity === undefined) {
    return;
  }
  const committed = Math.min(
    log.position,
    fromDisk(() => commitPositionOf(files)),
  );
  const { snapshots, latest } = await findRestorePoint(store, { timeline: identity.timeline });
  const writer = new TimelineWriter(store, identity, randomId());
  await writer.startAt(snapshots.at(-1)!);
  const facts = { ...latest.facts, skippedCalls: directory.read('skipped-calls') };
  while (writer.end.to < committed) {
    const chunk = fromDisk(() => readChunk(files, writer.end, committed));
    if (chunk.bytes.length === 0) {
      return;
    }
    const takenMs = Math.max(latest.takenMs, chunk.timeMs);
    await writer.addLog(chunk, { describe: () => ({ facts, takenMs, log: latest.log }) }, false);
  }
}

function commitPositionOf({ clusterDir }: MemberFiles): number {
  const state = new NodeStateFile(nativePlatform(), clusterDir, false, 0);
  const position = state.commitPosition();
  state.close();
  return position;
}

function readChunk(files: MemberFiles, end: LogEnd, limit: number): LogChunk {
  if (end.to < files.catalog.startPosition(files.logRecordingId)) {
    throw new Error(`the backup ends at position ${end.to}, which the member has purged`);
  }
  // Members whose disks were rolled back keep their timeline.
  const last = lastEntry(files, ({ position }) => position <= end.to);
  if (last && end.lastEntryPosition !== undefined && (last.position !== end.to || last.timeMs !== end.timeMs)) {
    throw new Error(`the backup has another entry at position ${end.to}`);
  }
  const buffer = new LogBuffer(end);
  const poll = (image: Image): number => image.blockPoll(buffer.onBlock, Math.min(MIB, limit - image.position));
  const isEnough = (image: Image): boolean => image.position >= limit || buffer.length >= CHUNK_LENGTH;
  readRecording(files, files.logRecordingId, end.to, (image) => isEnough(image) || poll(image), isEnough);
  return buffer.take();
}

/** Tells the faults of a member's data from those of the store. */
function fromDisk<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new AeronError('RESTORE_REFUSED', messageOf(cause), { cause });
  }
}
