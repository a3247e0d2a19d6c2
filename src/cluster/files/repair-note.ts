import type { MemberDirectory } from './member-directory.ts';

/**
 * What is wrong with the data of a member, for its next start:
 *
 *     damaged    a part cannot be read                   it copies the leader's data if there is a leader
 *     misread    it has applied one damaged entry        it waits for a leader, and copies its data
 *     diverged   a majority has other entries            it refuses to start
 *     emptied    its data was set aside                  it waits for the others, and never founds a cluster
 */
export type RepairNote = (typeof NOTES)[number];
const NOTES = ['damaged', 'misread', 'diverged', 'emptied'] as const;

/** Never replaces a note by a milder one. @throws PlatformError */
export function writeRepairNote(directory: MemberDirectory, note: RepairNote): void {
  if (NOTES.indexOf(note) > NOTES.indexOf(directory.read('needs-repair') as RepairNote)) {
    directory.replace('needs-repair', note);
  }
}

/** @throws PlatformError */
export function readRepairNote(directory: MemberDirectory): RepairNote | undefined {
  const text = directory.read('needs-repair');
  return NOTES.find((note) => note === text);
}
