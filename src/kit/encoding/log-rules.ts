import { type LogFormat, NEWEST_FORMAT } from './log-format.ts';

/** The strictness from which each rule refuses calls that used to work. It is the log format that was the newest at the time. */
const REFUSALS = {
  /** Validator issues, rejections and failures have a maximum length. */
  longRejections: 5,
  /** While growth is limited, idempotency keys and long results count as growth. */
  outcomesInFullMemory: 5,
  /** A handler must not read the declaration of a table. */
  readDeclarations: 7,
  /** The schema of a table must not change the row that it is given, if it would do so again. */
  changingSchemas: 7,
  /** An array of rows has a maximum length. */
  longRanges: 7,
  /** A call must not add more than `maxStateLength` to tables, even if it removes the rows again. */
  temporaryGrowth: 7,
  /** `aeron import` stops at a word that may be text or a null marker, and at a row that may be a header. */
  unclearImports: 8,
} as const satisfies Record<string, LogFormat>;

export type Refusal = keyof typeof REFUSALS;

/**
 * The rules by which a service applies the current log entry. The format says what handlers can do, and rises by itself after an
 * upgrade. The strictness says what they must not do, and changes only at the request of the code.
 */
export class LogRules {
  format: LogFormat;
  /** The strictness that the log has kept from an earlier format. Undefined if it has that of its format. */
  keptStrictness: number | undefined = undefined;
  /** The option `strictness` of the code in use. */
  askedStrictness: number | undefined = undefined;
  /** Hears of each call that a higher strictness would refuse, unless the code has chosen its own. */
  onTolerated: ((refusal: Refusal, strictness: number, problem: () => string) => void) | undefined = undefined;

  constructor(format: LogFormat = NEWEST_FORMAT) {
    this.format = format;
  }

  /** @param keepsStrictness false in a new log, and in the entries of versions before 0.6.0 */
  adopt(format: LogFormat, keepsStrictness: boolean): void {
    if (format > this.format) {
      this.keptStrictness = keepsStrictness ? (this.keptStrictness ?? this.format) : undefined;
    }
    this.format = format;
  }

  enforces(refusal: Refusal): boolean {
    return Math.min(this.format, this.askedStrictness ?? this.keptStrictness ?? this.format) >= REFUSALS[refusal];
  }

  /** Called when a call breaks a rule. Returns whether it must fail, and warns otherwise. */
  refuses(refusal: Refusal, problem: () => string): boolean {
    const isEnforced = this.enforces(refusal);
    if (!isEnforced && this.askedStrictness === undefined) {
      this.onTolerated?.(refusal, REFUSALS[refusal], problem);
    }
    return isEnforced;
  }

  /** Like `refuses`, but throws the error. */
  violate(refusal: Refusal, error: () => Error): void {
    if (this.refuses(refusal, () => error().message)) {
      throw error();
    }
  }
}
