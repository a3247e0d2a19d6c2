import type { Platform } from '../../platform/mod.ts';
import { MemberDirectory } from '../files/mod.ts';
import { Members } from './members.ts';

/**
 * The content of the file `member-count`, which describes the data in the same directory: '3' is a cluster of three
 * members, and '3.9' one whose kit log has format 9. The earliest versions of aeron-ts reject that as an invalid number of
 * members, instead of misinterpreting the data.
 */
export interface MemberCount {
  readonly members: number;
  /** Missing until the kit has chosen one. */
  readonly format?: number | undefined;
}

export const memberCountFile = (directory: string) => `${directory}/member-count`;

/** Returns undefined if the file is missing or invalid. Once the members have changed, their number is that of the log. */
export function readMemberCount(directory: string, { files }: Platform): MemberCount | undefined {
  const [members = 0, format] =
    new MemberDirectory(files, directory).read('member-count')?.split('.').map(Number) ?? [];
  return members > 0 ? { members: changedMemberCount(directory, { files }) ?? members, format } : undefined;
}

/** The number of members in the log; undefined unless members were added or removed. */
export function changedMemberCount(
  directory: string,
  { files }: Pick<Platform, 'files'>,
  clusterDir?: string,
): number | undefined {
  return Members.read(new MemberDirectory(files, directory, clusterDir))?.all.length;
}

/** Writes the file durably, so that it cannot be lost in a power failure while the data remains. */
export function writeMemberCount(directory: string, { members, format }: MemberCount, { files }: Platform): void {
  new MemberDirectory(files, directory).replace(
    'member-count',
    `${members}${format === undefined ? '' : `.${format}`}\n`,
  );
}
