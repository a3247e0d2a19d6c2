import type { Source, When } from '../../kit/history/mod.ts';
import { copyForReading } from '../../operations/internal.ts';
import { withTemporaryDirectory } from '../../operations/temporary/mod.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { announceCode, type HistoryLine, note, sourceOf } from '../output/history-output.ts';

/** The command line of a command that reads a directory, or else the cluster with these members. */
export type ReadingLine = HistoryLine & AdminLine<{ members: string[] }>;

/** A log to read. */
export interface Reading {
  readonly source: Source;
  /** Set for a temporary copy, which Ctrl-C must not leave behind. */
  readonly signal: AbortSignal | undefined;
}

/** Returns the arguments after the directory. */
export function wordsAfterDirectory({ words, flags }: ReadingLine): readonly string[] {
  return flags.members === undefined ? words.slice(1) : words;
}

/**
 * Passes on the directory of a command line, or a temporary copy of the cluster.
 * @param maxWords including the directory
 * @param from the earliest moment that a copy needs; by default the present
 * @param runsCode whether the reader runs the code of the service
 */
export async function withLog<T>(
  line: ReadingLine,
  { maxWords, from, runsCode = true }: { maxWords: number; from: When | undefined; runsCode?: boolean },
  read: (reading: Reading) => Promise<T>,
): Promise<T> {
  const { members } = line.flags;
  if (members === undefined) {
    const source = sourceOf(line, maxWords);
    if (runsCode) {
      announceCode(source);
    }
    return read({ source, signal: undefined });
  }
  return withTemporaryDirectory(async (directory) => {
    const source = sourceOf({ ...line, words: [directory, ...line.words] }, maxWords);
    const admin = { ...(await adminOptionsOf(line)), members };
    const what = from === undefined ? 'the latest snapshot and log' : 'snapshots and log';
    note(`Copying ${what}${runsCode ? ", to replay them on this machine with the cluster's code" : ''}.`);
    await copyForReading(admin, directory, from, note);
    return read({ source, signal: admin.signal });
  });
}
