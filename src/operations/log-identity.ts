import { type IdentityRecord, identityMismatch, mayShareTimeline, readIdentityRecord } from '../cluster/files/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { lastEntry, MemberFiles } from '../replay/mod.ts';
import { sideFiles } from './backup-folder.ts';

type Named = readonly [name: string, identity: IdentityRecord];

export function identityAt(directory: string): IdentityRecord {
  return readIdentityRecord(sideFiles(directory));
}

/** @throws AeronError IDENTITY_MISMATCH unless the logs belong to one timeline */
export function checkOneTimeline(logs: readonly Named[], advice: string): void {
  const first = logs.find(([, { timeline }]) => timeline !== undefined) ?? logs[0]!;
  const other = logs.find(([, each]) => !mayShareTimeline(each, first[1]));
  if (other !== undefined) {
    throw identityMismatch(first, other, advice);
  }
}

/** Returns the last entry up to a position, whose end and time tell logs without ids apart; undefined if it was purged. */
export function entryUpTo(directory: string, limit: number) {
  using files = new MemberFiles(nativePlatform(), directory);
  return lastEntry(files, ({ position }) => position <= limit);
}
