import { type FileSystem, PlatformError } from '../../../platform/mod.ts';
import {
  findFork,
  formatTermMarks,
  isValidTerm,
  MAX_KEPT_MARKS,
  type MemberDirectory,
  type RecordingLog,
  readIdentityRecord,
  readTermMarks,
  type TermMark,
  termMark,
} from '../../files/mod.ts';

/** The marks of the latest terms in the committed log of this member, and their file. See `TermMark`. */
export class TermMarks {
  /** In the order of the log. */
  list: readonly TermMark[] = [];
  readonly #files: FileSystem;
  readonly #directory: MemberDirectory;
  readonly #recordingLog: RecordingLog;
  /** Since this position, the member has seen the beginning of every term. */
  #from: number = Number.POSITIVE_INFINITY;
  /** The entry with which this member has begun its own term, until that is committed. */
  #own: readonly [position: number, timestamp: bigint] | undefined;

  constructor(files: FileSystem, directory: MemberDirectory, recordingLog: RecordingLog) {
    this.#files = files;
    this.#directory = directory;
    this.#recordingLog = recordingLog;
  }

  /** Called when the member begins to apply its log, which ends at `appendPosition`, from a position. */
  load(logPosition: number, appendPosition: number): void {
    const recordingLog = this.#recordingLog;
    const identity = readIdentityRecord(this.#directory);
    const stored = readTermMarks(this.#directory, identity, recordingLog.findLastTermRecordingId());
    this.list = stored.filter(([, position]) => position <= appendPosition);
    // The recording log shows whether the term of the last mark lasts up to there, so that a restart leaves no gap.
    const [, last = logPosition] = this.list.findLast(([, position]) => position <= logPosition) ?? [];
    const hasGap = recordingLog.entries.some(
      (entry) => isValidTerm(entry) && last <= entry.termBaseLogPosition && entry.termBaseLogPosition < logPosition,
    );
    this.#from = hasGap ? logPosition : last;
  }

  /** Stores the marks of a log that this member has just copied, for `load`. `more` fills the gaps of the first list. */
  inherit(marks: readonly TermMark[], more: readonly TermMark[]): void {
    const added = more.filter(([, position]) => marks.every((mark) => mark[1] !== position));
    this.#write([...marks, ...added]);
  }

  /** Called with the first entry of a term, before the services apply it. */
  add(position: number, timestamp: bigint): void {
    const mark = termMark(this.#from, position, timestamp);
    this.#from = position;
    const kept = this.list.filter((each) => findFork([each], [mark]) === undefined);
    if (!kept.some((each) => each[1] === position)) {
      this.#write([...kept, mark]);
    }
  }

  /** A leader does not read its log. */
  onAppended(position: number, timestamp: bigint): void {
    this.#own = [position, timestamp];
  }

  onCommitted(position: number): void {
    if (this.#own !== undefined && position >= this.#own[0]) {
      this.add(...this.#own);
      this.#own = undefined;
    }
  }

  onElectionStarted(): void {
    this.#from = this.#own?.[0] ?? this.#from;
    this.#own = undefined;
  }

  /** A failover must not wait for a sync, nor fail for lack of space. */
  #write(marks: TermMark[]): void {
    this.list = marks.sort((a, b) => a[1] - b[1]).slice(-MAX_KEPT_MARKS);
    try {
      const identity = readIdentityRecord(this.#directory);
      const text = formatTermMarks(this.list, identity, this.#recordingLog.findLastTermRecordingId());
      this.#files.writeWhole(this.#directory.path('term-marks'), new TextEncoder().encode(text));
    } catch (error) {
      if (!(error instanceof PlatformError)) {
        throw error;
      }
    }
  }
}
