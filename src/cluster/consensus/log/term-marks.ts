import { type FileSystem, PlatformError } from '../../../platform/mod.ts';
import {
  findFork,
  formatTermMarks,
  MAX_KEPT_MARKS,
  type MemberDirectory,
  type RecordingLog,
  readIdentity,
  readTermMarks,
  type TermMark,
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
    this.#from = logPosition;
    const stored = readTermMarks(this.#directory);
    if (stored?.log === this.#logName) {
      this.list = stored.marks.filter(([, position]) => position <= appendPosition);
    }
  }

  /** Called with the first entry of a term, before the services apply it. */
  add(position: number, timestamp: bigint): void {
    const mark: TermMark = [Math.min(this.#from, position), position, Number(BigInt.asUintN(32, timestamp))];
    this.#from = position;
    const kept = this.list.filter((each) => findFork([each], [mark]) === undefined);
    if (!kept.some((each) => each[1] === position)) {
      this.list = [...kept, mark].sort((a, b) => a[1] - b[1]).slice(-MAX_KEPT_MARKS);
      this.#write();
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

  /** The marks are void for a log that was restored or replaced. */
  get #logName(): string {
    return `${readIdentity(this.#directory)?.timeline}/${this.#recordingLog.findLastTermRecordingId()}`;
  }

  /** A failover must not wait for a sync, nor fail for lack of space. */
  #write(): void {
    try {
      const text = formatTermMarks({ log: this.#logName, marks: this.list });
      this.#files.writeWhole(this.#directory.path('term-marks'), new TextEncoder().encode(text));
    } catch (error) {
      if (!(error instanceof PlatformError)) {
        throw error;
      }
    }
  }
}
