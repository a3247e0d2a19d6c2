import { type MemberDirectory, readIdentityRecord, writeIdentity } from '../../cluster/files/mod.ts';
import { readMemberCount } from '../../cluster/protocol/mod.ts';
import type { Platform } from '../../platform/mod.ts';

/** The kit's log format of 0.5.0. */
const FORMAT_OF_0_5 = 7;

/**
 * Records the SBE rules of the version that last ran this member, which its files show. That works only once, because this
 * version writes the same files. Restored data has no timeline yet, and none of those files.
 */
export function recordEarlierRules(directory: MemberDirectory, platform: Platform): void {
  if (directory.has('origin-checked')) {
    return;
  }
  const identity = readIdentityRecord(directory);
  if (identity.sbe === undefined && identity.timeline !== undefined && !directory.has('joining')) {
    const format = readMemberCount(directory.root, platform)?.format ?? 1;
    const rules = directory.has('replay-results') || format >= FORMAT_OF_0_5 ? '0.5' : '0.4';
    writeIdentity(directory, { ...identity, sbe: { rules, sinceMs: Math.floor(platform.clock.epochTimeMs()) } });
  }
  directory.replace('origin-checked', '');
}
