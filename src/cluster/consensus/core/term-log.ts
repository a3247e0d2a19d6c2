import { NULL_VALUE } from '../../../agrona/internal.ts';

/**
 * The maximum number of empty terms that are added before a new one. A cluster never has so many in a row: they would
 * come from a forged message with a distant term, and must not fill disk and memory.
 */
const MAX_EMPTY_TERMS = 1000;

/** A term of the recording log. */
export interface TermEntry {
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  /** The position at which the term ends; -1 while it is open. */
  readonly logPosition: number;
}

/** Writes the changes of a term log to the recording log. */
interface TermWriter {
  /** Appends a term. The previous term ends where the new one begins. */
  appendTerm(entry: TermEntry): void;
  commitTerm(leadershipTermId: number, logPosition: number): void;
}

/** The terms of the recording log, in memory. Only this class adds terms. */
export class TermLog {
  #entries: TermEntry[] = [];
  readonly #writer: TermWriter;

  constructor(entries: readonly TermEntry[], writer: TermWriter) {
    this.#writer = writer;
    this.load(entries);
  }

  /** Takes the terms that the recording log has. After a failed write, it lacks some that were added here. */
  load(entries: readonly TermEntry[]): void {
    this.#entries = entries.toSorted((a, b) => a.leadershipTermId - b.leadershipTermId);
  }

  find(leadershipTermId: number): TermEntry | undefined {
    return this.#entries.find((entry) => entry.leadershipTermId === leadershipTermId);
  }

  /** The first known term after the given one. */
  after(leadershipTermId: number): TermEntry | undefined {
    return this.#entries.find((entry) => entry.leadershipTermId > leadershipTermId);
  }

  get last(): TermEntry | undefined {
    return this.#entries.at(-1);
  }

  /** The position at which a term certainly ends, because a later term begins there; -1 when no later term is known. */
  endOf(leadershipTermId: number): number {
    return this.after(leadershipTermId)?.termBaseLogPosition ?? NULL_VALUE;
  }

  /**
   * Whether this log, purged up to `startPosition`, can continue another one that ends at `logPosition` in the given term.
   *
   * The other log loses what it has after the end of that term, so that end counts as well. A member that has copied a
   * purged log does not know where the terms before it have ended: it has entered them as empty ones at the start. The other
   * log may differ long before that position.
   */
  canContinue(startPosition: number, leadershipTermId: number, logPosition: number): boolean {
    const end = this.endOf(leadershipTermId);
    const isEndKnown = (this.find(leadershipTermId)?.termBaseLogPosition ?? startPosition) < startPosition;
    const isTermKept = end === NULL_VALUE || end > startPosition || (end === startPosition && isEndKnown);
    return startPosition === 0 || (logPosition >= startPosition && isTermKept);
  }

  /** Sets the position at which a term ends. Does nothing when the term is unknown. */
  commit(leadershipTermId: number, logPosition: number): void {
    const index = this.#entries.findIndex((entry) => entry.leadershipTermId === leadershipTermId);
    if (index < 0 || this.#entries[index]!.logPosition === logPosition) {
      return;
    }
    this.#entries[index] = { ...this.#entries[index]!, logPosition };
    this.#writer.commitTerm(leadershipTermId, logPosition);
  }

  /**
   * Truncates the log at a position. Removes the terms that began after it, and returns them: in the logs of the
   * others, they may have begun elsewhere.
   */
  truncate(logPosition: number): readonly number[] {
    const end = this.#entries.findLastIndex(({ termBaseLogPosition }) => termBaseLogPosition <= logPosition) + 1;
    const removed = this.#entries.splice(end).map(({ leadershipTermId }) => leadershipTermId);
    if (this.last !== undefined) {
      this.commit(this.last.leadershipTermId, logPosition);
    }
    return removed;
  }

  /**
   * Adds a term, and all missing terms before it. The missing terms are empty, so each of them begins and ends where
   * the last known term ends. When very many are missing, only the last ones are added. Upstream:
   * `io.aeron.cluster.RecordingLog.ensureCoherent`.
   *
   * @param logPosition the position at which the term ends; -1 while it is open
   */
  ensureCoherent(
    initial: { readonly leadershipTermId: number; readonly termBaseLogPosition: number },
    leadershipTermId: number,
    termBaseLogPosition: number,
    logPosition: number,
  ): void {
    const last = this.last;
    const firstEmptyId = leadershipTermId - MAX_EMPTY_TERMS;
    if (last === undefined) {
      for (let termId = Math.max(0, initial.leadershipTermId, firstEmptyId); termId < leadershipTermId; termId++) {
        this.#append(termId, initial.termBaseLogPosition);
      }
      this.#append(leadershipTermId, termBaseLogPosition);
    } else if (last.leadershipTermId < leadershipTermId) {
      this.commit(last.leadershipTermId, termBaseLogPosition);
      for (let termId = Math.max(last.leadershipTermId + 1, firstEmptyId); termId <= leadershipTermId; termId++) {
        this.#append(termId, termBaseLogPosition);
      }
    }
    if (logPosition !== NULL_VALUE) {
      this.commit(leadershipTermId, logPosition);
    }
  }

  #append(leadershipTermId: number, termBaseLogPosition: number): void {
    const last = this.last;
    if (last?.leadershipTermId === leadershipTermId - 1) {
      this.#entries[this.#entries.length - 1] = { ...last, logPosition: termBaseLogPosition };
    }
    const entry = { leadershipTermId, termBaseLogPosition, logPosition: NULL_VALUE };
    this.#entries.push(entry);
    this.#writer.appendTerm(entry);
  }
}
