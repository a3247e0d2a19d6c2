import { type MemberDirectory, sealed, unsealed } from '../../files/mod.ts';
import type { Sums } from '../../protocol/mod.ts';
import type { EntrySums } from '../state/entry-sums.ts';
import { type Difference, type SumsComparison, sumBetween } from './sums-comparison.ts';

/** The file `disputed-results`. That of 0.6.0 has no subject. */
type Note = Pick<Difference, 'from' | 'to' | 'sum' | 'answeredBy' | 'hasAnswered'> &
  Partial<Pick<Difference, 'subject'>>;

/** Whether a member has stopped answering over results that it has never sent, so that a replay may replace them. */
export function hasUnseenResults(directory: MemberDirectory): boolean {
  return unsealed<Note>(directory.read('disputed-results'))?.hasAnswered === false;
}

/**
 * Decides whether a member may answer, by the rule of the kit: unless it is outvoted, or contradicts what clients have seen.
 *
 *     a follower differs from the others    ─▶ it stops answering
 *     no two members agree                  ─▶ only the one that has answered continues
 *     a majority contradicts that member    ─▶ nobody answers, until the operator gives one side the settings of the other
 *
 * The verdict outlasts restarts and the absence of other members. It ends when this member replays the range to other results, which
 * are then judged anew, or when a majority agrees with it that includes the member that has answered. A member in dispute takes no
 * snapshot, so that a restart does replay the range.
 *
 * Members with other scripts only get a warning: in a rolling upgrade, the same reply may have another encoding.
 */
export class ResultDispute {
  readonly #directory: MemberDirectory;
  readonly #sums: EntrySums;
  readonly #comparison: SumsComparison;
  #note: Note | undefined;
  #start: Sums | undefined;

  constructor(directory: MemberDirectory, sums: EntrySums, comparison: SumsComparison) {
    this.#directory = directory;
    this.#sums = sums;
    this.#comparison = comparison;
    this.#note = unsealed<Note>(directory.read('disputed-results'));
  }

  /** Why this member must not answer; undefined if it may. Readiness probes show the first 300 bytes. */
  get reason(): string | undefined {
    if (this.#note === undefined) {
      return undefined;
    }
    const { answeredBy, hasAnswered, to } = this.#note;
    const results = `its results at log position ${to}`;
    if (hasAnswered) {
      return `clients have seen ${results}, which a majority contradicts. To keep them, restart the others with its settings`;
    }
    const [whose, source] =
      answeredBy === undefined
        ? ['a majority', 'the others']
        : [`member ${answeredBy}, which clients have seen`, 'that member'];
    return `${results} differ from those of ${whose}. Restart it with the settings of ${source}. If it still differs, run \`aeron repair\``;
  }

  /** @param difference one of the results, once the members have had the time to narrow it down @throws PlatformError */
  judge(difference: Difference | undefined): void {
    if (this.#note !== undefined && this.#isSettled(this.#note)) {
      this.#write(undefined);
    } else if (difference !== undefined && (difference.wrong === 'this' || difference.answeredBy !== undefined)) {
      const { subject, from, to, sum, answeredBy, hasAnswered } = difference;
      if (this.#note === undefined || (this.#note.answeredBy === undefined && answeredBy !== undefined)) {
        this.#write({ subject, from, to, sum, answeredBy, hasAnswered });
      }
    }
  }

  #isSettled({ subject = 'results', from, to, sum, answeredBy }: Note): boolean {
    this.#start ??= this.#sums.at(from);
    const end = this.#sums.at(to);
    const isOther = this.#start !== undefined && end !== undefined && sumBetween(subject, this.#start, end) !== sum;
    const agreeing = this.#comparison.majorityAgreeingOn(subject, from, to);
    return isOther || agreeing?.includes(answeredBy ?? agreeing[0]!) === true;
  }

  #write(note: Note | undefined): void {
    this.#note = note;
    this.#start = undefined;
    this.#directory.replace('disputed-results', note && sealed(note));
  }
}
