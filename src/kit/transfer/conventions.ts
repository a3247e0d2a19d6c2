import type { DateUnit } from './date-numbers.ts';
import type { DateOrder } from './dates.ts';
import type { DecimalMark } from './numbers.ts';

/**
 * In CSV of a database, an empty cell is NULL, and text has no escapes. In that of a spreadsheet or an export, an empty cell is
 * whatever is blank, and an apostrophe marks text.
 */
type Dialect = 'database' | 'spreadsheet';

/** What the cells of a column do not say about their dates. */
export interface DateForm {
  readonly unit?: DateUnit;
  /** The earliest year that two digits can mean. */
  readonly firstYear?: number;
}

/** What is known about the way in which a file is written. */
export interface Conventions {
  /** Undefined if the file does not show it. */
  readonly dialect?: Dialect | 'json' | undefined;
  /** Whether commas separate the cells, which suggests a decimal point. */
  readonly hasCommas?: boolean | undefined;
  /** Whether the file has quotes that it does not need, so that `""` may be any blank. */
  readonly quotesAll?: boolean | undefined;
  /** Whether each number with a fraction or an exponent was a float, however many digits it has. */
  readonly hasFloats?: boolean | undefined;
  /** The words that are a missing value in every column, unless they are in quotes. */
  readonly nullWords?: readonly string[];
  /** The word that the operator has named for that, or `none`. */
  readonly nullMarker?: string | undefined;
  /** Whether a backslash may begin an escape, as in the text format of Postgres and MySQL. */
  readonly hasEscapes?: boolean;
  readonly decimal?: DecimalMark;
  readonly dateOrder?: DateOrder | undefined;
  readonly timeZone?: string | undefined;
  /** Whether the table has a validator, which can refuse a wrong reading. */
  readonly isTyped: boolean;
  readonly hidden?: readonly string[];
  /** Whether values of this column may be rounded, and empty cells get defaults. */
  readonly converts?: boolean;
  /** Whether this column belongs to the primary key, which cannot be an object. */
  readonly isKey?: boolean;
  /** What the operator says about the dates of this column. */
  readonly dateForm?: DateForm | undefined;
}

/** Values, or why a cell that resembles one has none. */
export interface Outcome {
  readonly values: readonly unknown[];
  readonly advice?: string;
}

export const NONE: Outcome = { values: [] };

export function refused(advice: string): Outcome {
  return { values: [], advice };
}

/** Returns the convention that the cells of a column show, unless they show several. */
export function settled<T>(shown: ReadonlySet<T>): T | undefined {
  return shown.size === 1 ? [...shown][0] : undefined;
}
