import { areTermMarks, type IdentityRecord, MAX_KEPT_MARKS, parseIdentity, type TermMark } from '../../files/mod.ts';

/**
 * What a member tells the others about its storage, as JSON in a trailer: with each message of an election, and once a
 * second. Java members and earlier releases neither send nor read it.
 */
export interface MemberStamp extends IdentityRecord {
  readonly memberId: number;
  /** The consensus endpoint in its options. */
  readonly endpoint: string;
  /** Whether it has no log. */
  readonly isEmpty: boolean;
  /** Whether it may have lost entries or votes, and has not caught up since. */
  readonly isNonVoter: boolean;
  /** The leader that it follows, or its own id once it has won a ballot; otherwise -1. */
  readonly leaderId: number;
  /** The term of that leader; in an election, the newest term in which it has taken part. */
  readonly termId: number;
  /** The ids of the voters, and of the members that send no stamps. */
  readonly voters: readonly number[];
  readonly unstamped: readonly number[];
  /** Those of the latest terms in its committed log. */
  readonly marks?: readonly TermMark[] | undefined;
  /** When a leader announces its term: its file `skipped-calls`, which a member needs to apply the log from the start. */
  readonly skippedCalls?: string | undefined;
  /** In a cluster with earlier SBE rules: set if its services know the entry that ends them. */
  readonly changesSbeRules?: true | undefined;
}

/** Returns undefined if the text is invalid. */
export function parseStamp(text: string): MemberStamp | undefined {
  const record = parseIdentity(text);
  const stamp: MemberStamp | undefined = record && JSON.parse(text);
  const isValid =
    typeof stamp?.endpoint === 'string' &&
    typeof (stamp.skippedCalls ?? '') === 'string' &&
    areTermMarks(stamp.marks ?? [], MAX_KEPT_MARKS) &&
    [[stamp.memberId, stamp.leaderId, stamp.termId], stamp.voters, stamp.unstamped].every(
      (numbers) => Array.isArray(numbers) && numbers.every(Number.isSafeInteger),
    );
  return isValid ? stamp : undefined;
}

/** Whether the data was restored, and its new timeline has no id yet. */
export function isForking({ timeline, ancestors }: IdentityRecord): boolean {
  return timeline === undefined && ancestors.length > 0;
}

/** Whether two logs certainly belong to different histories. */
export function areForeign(a: IdentityRecord, b: IdentityRecord): boolean {
  if (a.timeline !== undefined && b.timeline !== undefined) {
    return a.timeline !== b.timeline;
  }
  const [fork, otherFork] = [a.ancestors.at(-1), b.ancestors.at(-1)];
  return fork?.timeline !== otherFork?.timeline || fork?.forkPosition !== otherFork?.forkPosition;
}

/** Whether `other` has a timeline that `record` has never accepted. */
export function lacksTimelineOf(record: IdentityRecord, other: IdentityRecord): boolean {
  return other.timeline !== undefined && other.timeline !== (record.timeline ?? record.proposal?.timeline);
}
