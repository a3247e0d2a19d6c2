import { NULL_VALUE, unlessRefused } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { type IdentityRecord, mayShareTimeline, readIdentityRecord } from './log-identity.ts';
import type { MemberDirectory } from './member-directory.ts';
import { NodeStateFile } from './node-state-file.ts';
import { RecordingLog } from './recording-log.ts';
import { type Entry, isValidSnapshot, isValidTerm } from './recording-log-entry.ts';
import { readRepairNote } from './repair-note.ts';
import { findFork, readTermMarks, type TermMark } from './term-mark.ts';

/** The aligned length of the first entry of a term. */
const TERM_ENTRY_LENGTH: number = 96;
/** That entry may follow padding of up to this length, if it begins at a multiple of the shortest term buffer. */
const MAX_PADDING_LENGTH: number = 64;
const MIN_TERM_BUFFER_LENGTH: number = 64 * 1024;
/** Unlike Infinity, this can be stored as JSON. */
const FAR: number = Number.MAX_SAFE_INTEGER;

/** What is known of a log without reading it. It outlasts a purge. */
export interface LogHistory {
  /** undefined if it is unknown. */
  readonly lineage?: IdentityRecord | undefined;
  readonly marks: readonly TermMark[];
  /** No term begins between the last mark and this position. */
  readonly markedTo: number;
  /** Bounds for the end of the part that counts. They differ if files are damaged. */
  readonly minEnd: number;
  readonly maxEnd: number;
  /** Set if a majority has other content in one entry, or in several. */
  readonly outvoted?: 'misread' | 'diverged' | undefined;
}

export type Proof = 'contains' | 'lacks' | 'unknown';

/**
 * Decides whether a log has all committed entries of an old one. It does if both have the mark of the old log's last term, and that
 * term lasts long enough in it: one leader wrote all of that, and had taken over everything before. Lengths alone prove nothing.
 * Nor does a majority against a single entry, because its members may have copied the damage from each other.
 */
export function prove(old: LogHistory, log: LogHistory): Proof {
  if (old.maxEnd === 0) {
    return 'contains';
  }
  const [, last = FAR] = old.marks.at(-1) ?? [];
  const [nextFrom = 0, next] = log.marks.find(([, position]) => position > last) ?? [];
  const nextStart = next === undefined ? FAR : next - TERM_ENTRY_LENGTH;
  if (
    isForeign(old, log) ||
    old.outvoted === 'diverged' ||
    findFork(old.marks, log.marks) !== undefined ||
    nextStart < Math.min(old.minEnd, old.markedTo) ||
    log.maxEnd < old.minEnd
  ) {
    return 'lacks';
  }
  const padding = nextStart % MIN_TERM_BUFFER_LENGTH === 0 ? MAX_PADDING_LENGTH : 0;
  const termEnd = next === undefined ? log.markedTo : nextFrom <= last ? nextStart - padding : last;
  const sharesTerm = log.marks.some(([, position]) => position === last);
  const isCovered = old.maxEnd <= Math.min(old.markedTo, termEnd, log.minEnd);
  return sharesTerm && isCovered && old.outvoted === undefined ? 'contains' : 'unknown';
}

/** Whether the old log is of another cluster, or from before a restore. */
export function isForeign({ lineage: own }: LogHistory, { lineage }: LogHistory): boolean {
  return own?.timeline !== undefined && lineage !== undefined && !mayShareTimeline(own, lineage);
}

/** The history of a running member, whose log counts up to `end`. */
export function liveHistory(
  { lineage, marks = [] }: Pick<Partial<LogHistory>, 'lineage'> & { readonly marks?: readonly TermMark[] | undefined },
  lastTermBaseLogPosition: number,
  end: number,
): LogHistory {
  const [, last = 0] = marks.at(-1) ?? [];
  return { lineage, marks, markedTo: lastTermBaseLogPosition < last ? FAR : last, minEnd: end, maxEnd: end };
}

/**
 * The history in a member's files, up to what it knew to be committed. Damaged files widen the bounds.
 * @param entries those of the recording log; undefined if that is unreadable
 * @param stopPosition that of the log's recording; -1 if it is unknown
 */
export function storedHistory(
  platform: Platform,
  directory: MemberDirectory,
  entries: readonly Entry[] | undefined,
  stopPosition: number = NULL_VALUE,
): LogHistory {
  const logEnd = stopPosition === NULL_VALUE ? FAR : stopPosition;
  const lineage = unlessRefused(() => readIdentityRecord(directory));
  const terms = entries?.filter(isValidTerm);
  const marks = readTermMarks(directory, lineage, terms?.at(-1)?.recordingId);
  const [, last = 0] = marks.at(-1) ?? [];
  const applied = Math.max(last, entries?.findLast(isValidSnapshot)?.logPosition ?? 0);
  const committed = NodeStateFile.commitPositionIn(platform, directory.clusterDir) ?? 0;
  const isCurrent = committed > 0 && committed >= applied;
  const nextTerm = terms?.find(({ termBaseLogPosition }) => termBaseLogPosition >= last);
  const note = readRepairNote(directory);
  return {
    lineage,
    marks,
    markedTo: terms === undefined ? last : (nextTerm?.termBaseLogPosition ?? FAR),
    minEnd: Math.min(Math.max(committed, applied), logEnd),
    maxEnd: isCurrent ? committed : Math.max(applied, logEnd),
    outvoted: note === 'misread' || note === 'diverged' ? note : undefined,
  };
}

/** The recording of a stopped member's log and its stored commit position, unless a file is missing or unreadable. */
export function committedLog(
  platform: Platform,
  clusterDir: string,
): { readonly recordingId: number; readonly position: number } | undefined {
  const term = unlessRefused(() => RecordingLog.read(platform, clusterDir))?.findLast(isValidTerm);
  return term && { recordingId: term.recordingId, position: NodeStateFile.commitPositionIn(platform, clusterDir) ?? 0 };
}
