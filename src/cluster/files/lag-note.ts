import type { MemberDirectory } from './member-directory.ts';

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

/** @throws PlatformError */
export function writeLagNote(directory: MemberDirectory, note: LagNote): void {
  const { leaderMemberId, leadershipTermId, logPosition, followerLogPosition } = note;
  const text = JSON.stringify({ leaderMemberId, leadershipTermId, logPosition, followerLogPosition });
  directory.replace('copy-from-leader.json', text);
}

/** Reads the note; undefined when there is none, or a crash has left it incomplete. */
export function readLagNote(directory: MemberDirectory): LagNote | undefined {
  try {
    const note: LagNote = JSON.parse(directory.read('copy-from-leader.json') ?? '');
    const numbers = [note.leaderMemberId, note.leadershipTermId, note.logPosition, note.followerLogPosition];
    return numbers.every(Number.isSafeInteger) ? note : undefined;
  } catch {
    return undefined;
  }
}
