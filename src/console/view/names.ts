import type { MemberView, Observation } from '../../observe/mod.ts';

export function memberName({ memberId, standby }: MemberView): string {
  return standby === undefined ? `member ${memberId}` : 'standby';
}

/** Returns a short name for a driver and its components: that of its cluster member, or the end of its directory path. */
export function nameOf({ members }: Observation, driverDirectory: string): string {
  const member = members.find((each) => each.driverDirectory === driverDirectory);
  if (member !== undefined) {
    return memberName(member);
  }
  // Drivers are often in subdirectories called 'aeron', so the name includes the parent directory.
  const parts = driverDirectory.split('/');
  return parts.at(-1) === 'aeron' ? parts.slice(-2).join('/') : parts.at(-1)!;
}
