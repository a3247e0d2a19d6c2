import type { FileSystem } from '../../platform/mod.ts';

const FILE_NAME = 'copy-from-leader.json';

/**
 * What a member writes down when it has fallen behind the purged log of the leader. Its services have an older state, so it
 * has to terminate; its next start finds the note, and copies the latest snapshot.
 */
export interface LagNote {
  readonly leaderMemberId: number;
  readonly leadershipTermId: number;
  /** The end of the log of the leader. */
  readonly logPosition: number;
  /** The end of the log of this member. The note is void for any other log. */
  readonly followerLogPosition: number;
}

/** Writes the note. It need not survive a crash: the leader tells the member again. @throws PlatformError */
export function writeLagNote(files: FileSystem, clusterDir: string, note: LagNote): void {
  const { leaderMemberId, leadershipTermId, logPosition, followerLogPosition } = note;
  const text = JSON.stringify({ leaderMemberId, leadershipTermId, logPosition, followerLogPosition });
  files.writeWhole(`${clusterDir}/${FILE_NAME}`, new TextEncoder().encode(text));
}

/** Reads the note; undefined when there is none, or a crash has left it incomplete. */
export function readLagNote(files: FileSystem, clusterDir: string): LagNote | undefined {
  try {
    const note: LagNote = JSON.parse(new TextDecoder().decode(files.readWhole(`${clusterDir}/${FILE_NAME}`)));
    const numbers = [note.leaderMemberId, note.leadershipTermId, note.logPosition, note.followerLogPosition];
    return numbers.every(Number.isSafeInteger) ? note : undefined;
  } catch {
    return undefined;
  }
}

/** @throws PlatformError */
export function removeLagNote(files: FileSystem, clusterDir: string): void {
  if (files.exists(`${clusterDir}/${FILE_NAME}`)) {
    files.remove(`${clusterDir}/${FILE_NAME}`);
  }
}
