import type { IdentityRecord } from './log-identity.ts';
import type { MemberDirectory } from './member-directory.ts';
import { sealed, unsealed } from './sealed-json.ts';

/**
 * Identifies the first entry of a term in a committed log. Term numbers do not: after a disk was rolled back, a second leader can
 * be elected with the same number. Each leader writes its own time into that entry, and all that follows until the next one is
 * its work. So two logs with the same marks have the same content, unless it is damaged.
 *
 * A mark is a fact by itself: the entry ends at `position`, has `time` as the low half of its timestamp, and no other term
 * begins between `from` and there. Marks may therefore be lost in any order, without causing a false alarm.
 */
export type TermMark = readonly [from: number, position: number, time: number];

export function termMark(from: number, position: number, timestamp: bigint): TermMark {
  return [Math.min(from, position), position, Number(BigInt.asUintN(32, timestamp))];
}

/** Returns the first position at which two lists of marks contradict each other; undefined if they do not. */
export function findFork(marks: readonly TermMark[], others: readonly TermMark[]): number | undefined {
  const positions = marks.flatMap((a) => others.flatMap((b) => [forkOf(a, b) ?? forkOf(b, a) ?? []].flat()));
  return positions.length === 0 ? undefined : Math.min(...positions);
}

function forkOf([, position, time]: TermMark, [otherFrom, otherPosition, otherTime]: TermMark): number | undefined {
  const differs = position === otherPosition ? time !== otherTime : otherFrom < position && position < otherPosition;
  return differs ? position : undefined;
}

/** Checks marks from a file or a peer. */
export function areTermMarks(marks: unknown, maxCount: number): marks is readonly TermMark[] {
  const isMark = (mark: unknown): boolean =>
    Array.isArray(mark) && mark.length === 3 && mark.every(Number.isSafeInteger);
  return Array.isArray(marks) && marks.length <= maxCount && marks.every(isMark);
}

/** A member keeps more marks than it sends, so that it can also judge a member that has been away for long. */
export const MAX_KEPT_MARKS: number = 64;
export const MAX_SENT_MARKS: number = 6;

/** The file `term-marks`. */
interface StoredMarks {
  /** Names the log for which they hold. */
  readonly log: string;
  readonly marks: readonly TermMark[];
}

export function formatTermMarks(marks: readonly TermMark[], { timeline }: IdentityRecord, recordingId: number): string {
  return sealed({ log: `${timeline}/${recordingId}`, marks } satisfies StoredMarks);
}

/**
 * Returns none if the file is missing, damaged, or of a log that was restored or replaced. It is not synced, so a power cut may have
 * torn it. The identity and the recording of the log are undefined if they are unknown.
 */
export function readTermMarks(
  directory: MemberDirectory,
  identity: IdentityRecord | undefined,
  recordingId: number | undefined,
): readonly TermMark[] {
  const { log = '', marks = [] } = unsealed<StoredMarks>(directory.read('term-marks')) ?? {};
  const [timeline, id] = log.split('/');
  const isOfTimeline = identity === undefined || timeline === `${identity.timeline}`;
  return isOfTimeline && (recordingId === undefined || id === `${recordingId}`) ? marks : [];
}
