import { type IdentityRecord, identityMismatch, readIdentityRecord } from '../cluster/files/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { lastEntry, MemberFiles } from '../replay/mod.ts';
import { sideFiles } from './backup-folder.ts';

type Named = readonly [name: string, identity: IdentityRecord];

export function identityAt(directory: string): IdentityRecord {
  return readIdentityRecord(sideFiles(directory));
}

/**
 * Checks that logs belong to one timeline. One without ids, from Java or an earlier release, can only be on a timeline that no
 * restore has begun. Restored data that was never started matches data with the same fork.
 * @throws AeronError IDENTITY_MISMATCH
 */
export function checkOneTimeline(logs: readonly Named[], advice: string): void {
  const first = logs.find(([, { timeline }]) => timeline !== undefined) ?? logs[0]!;
  const forkOf = ({ ancestors }: IdentityRecord) => `${ancestors.at(-1)?.timeline} ${ancestors.at(-1)?.forkPosition}`;
  const other = logs.find(([, each]) =>
    each.timeline === undefined ? forkOf(each) !== forkOf(first[1]) : each.timeline !== first[1].timeline,
  );
  if (other !== undefined) {
    throw identityMismatch(first, other, advice);
  }
}

/** Returns the last entry up to a position, whose end and time tell logs without ids apart; undefined if it was purged. */
export function entryUpTo(directory: string, limit: number) {
  const files = new MemberFiles(nativePlatform(), directory);
  try {
    return lastEntry(files, ({ position }) => position <= limit);
  } finally {
    files.close();
  }
}
