import { type Conventions, type DateForm, NONE, type Outcome, refused, settled } from './conventions.ts';
import { DATE_UNITS, type DateUnit, dateOfNumber, evidentUnitOf, isDateNumber } from './date-numbers.ts';
import { type DateOrder, type DateSpelling, dateSpellingOf, momentsIn } from './dates.ts';
import { quoted } from './names.ts';

/** What may be assumed: that the times of a dump are UTC, and the unit that all numbers of the column suggest. */
interface Assumptions {
  readonly utc: boolean;
  readonly unit: boolean;
}

const SQL_TIME = /^\d{4}-\d\d-\d\d([T ])\d\d:\d\d:\d\d/;
const ORDER_FLAGS = '--date-order dmy or --date-order mdy';

/** Reads a form of `--dates`. Returns undefined for any other word. */
export function dateFormOf(word: string): DateForm | undefined {
  const unit = DATE_UNITS.find((each) => each === word);
  const [, first, last] = /^(\d{4})-(\d{4})$/.exec(word) ?? [];
  return unit ? { unit } : Number(last) - Number(first) === 99 ? { firstYear: Number(first) } : undefined;
}

/** Reads the dates of one column, whose cells settle the order of day and month, and the unit of numbers. */
export class ColumnDates {
  readonly #name: string;
  readonly #conventions: Conventions;
  /** The orders for which the column has a cell that the other one cannot read. */
  readonly #orders = new Set<DateOrder>();
  /** The first number that suggests each unit, or none. */
  readonly #units = new Map<ReturnType<typeof evidentUnitOf>, string>();
  /** Whether a date with a two-digit year shows that the month is first. */
  #hasShortMdy: boolean = false;
  #hasFractions: boolean = false;

  constructor(name: string, conventions: Conventions) {
    this.#name = name;
    this.#conventions = conventions;
  }

  /** Must see all trimmed cells before one is read. */
  survey(text: string): void {
    if (isDateNumber(text)) {
      const unit = evidentUnitOf(text);
      this.#units.set(unit, this.#units.get(unit) ?? text);
      this.#hasFractions ||= /[.,]0*[1-9]/.test(text);
    } else if (/^\d\d?[-/.]/.test(text)) {
      const long = dateSpellingOf(text);
      const order = onlyOrderOf(long ?? this.#shortDateIn(text));
      if (order !== undefined && (long !== undefined || this.#conventions.dateForm?.firstYear !== undefined)) {
        this.#orders.add(order);
      }
      this.#hasShortMdy ||= long === undefined && order === 'mdy';
    }
  }

  /** What the operator has to know if the unit of numbers is assumed. */
  get assumption(): string {
    const unit = this.#evidentUnit;
    const meaning = unit === 'yyyymmdd' ? 'year, month and day' : `${unit} since 1970`;
    return `has numbers for dates, which are read as ${meaning}. If they are not, import again with --replace and --dates.`;
  }

  /** What the operator has to know if a number suggests another unit than the one that they have named. */
  get doubt(): string | undefined {
    const named = this.#conventions.dateForm?.unit;
    const other = DATE_UNITS.find((unit) => named !== undefined && unit !== named && this.#units.has(unit));
    return (
      other &&
      `has numbers that look like ${other}, which are read as ${named}. If that is wrong, correct them and import again with --replace.`
    );
  }

  read(text: string, assumes: Assumptions): Outcome {
    if (isDateNumber(text)) {
      return this.#ofNumber(text, assumes);
    }
    const date = dateSpellingOf(text);
    if (date === undefined) {
      return this.#ofShortDate(text);
    }
    const { dateOrder, dialect } = this.#conventions;
    const order =
      dateOrder ?? (date.wallMs.dmy === date.wallMs.mdy ? 'dmy' : onlyOrderOf(date)) ?? settled(this.#orders);
    if (order === undefined) {
      return refused(`The column does not settle whether the day or the month is first; add ${ORDER_FLAGS}`);
    }
    // SQLite defines such a time as UTC, and a `timestamp` of Postgres usually is.
    const separator = SQL_TIME.exec(text)?.[1];
    const isOfDump = dialect === undefined ? separator === ' ' : dialect !== 'spreadsheet' && separator !== undefined;
    return this.#momentOf(date, order, isOfDump && assumes.utc);
  }

  #ofNumber(text: string, assumes: Assumptions): Outcome {
    const unit = this.#conventions.dateForm?.unit ?? (assumes.unit ? this.#evidentUnit : undefined);
    const likely =
      DATE_UNITS.find((each) => each === evidentUnitOf(text)) ?? DATE_UNITS.find((each) => this.#units.has(each));
    const odd = [...this.#units].find(([each]) => each !== likely)?.[1];
    if (unit === undefined && likely !== undefined && odd !== undefined) {
      const shown = this.#conventions.hidden?.length ? 'another number' : odd;
      return refused(
        `The column has dates as ${likely}, but ${shown} does not look like one. Correct that, or add ${this.#flag(likely)} if it is right`,
      );
    }
    if (unit === undefined) {
      return refused(
        `If it is a date, say what it counts: add ${this.#flag('serial1900')} for the days of a spreadsheet (serial1904 in its ` +
          `1904 date system), or ${this.#flag('seconds')} for Unix time. The other forms are milliseconds and yyyymmdd`,
      );
    }
    const date = dateOfNumber(text, unit, this.#hasFractions);
    return date === undefined
      ? refused(
          `It is out of range for ${this.#flag(unit)}; write the date as 2026-01-31, or import again with --replace and another form`,
        )
      : this.#momentOf(date, 'dmy', false);
  }

  #ofShortDate(text: string): Outcome {
    const date = this.#shortDateIn(text);
    if (date === undefined) {
      const isSimilar = /^\d{1,4}([-/. ])(?:\d\d?|[a-z]{3,9})\1\d{1,4}/i.test(text);
      return isSimilar ? refused('Write a date as 2026-01-31, or with a time and zone as 2026-01-31T18:00:00Z') : NONE;
    }
    const { dateOrder, dateForm } = this.#conventions;
    // No cell can show that the day is first: 31/01/26 may also begin with its year.
    const shown = this.#hasShortMdy && !this.#orders.has('dmy') ? 'mdy' : undefined;
    const order = /^\d+.[a-z]/i.test(text) ? 'dmy' : (dateOrder ?? shown);
    if (dateForm?.firstYear !== undefined && order !== undefined) {
      return this.#momentOf(date, order, false);
    }
    const ofYears = `The year has no century; name the 100 years that it can mean, as in ${this.#flag('1950-2049')}`;
    const ofOrder = `The column does not settle the order of day, month and year; if the year is last, add ${ORDER_FLAGS}`;
    return refused([...(dateForm?.firstYear === undefined ? [ofYears] : []), ...(order ? [] : [ofOrder])].join('. '));
  }

  #shortDateIn(text: string): DateSpelling | undefined {
    return dateSpellingOf(text, this.#conventions.dateForm?.firstYear ?? 2000);
  }

  #momentOf(date: DateSpelling, order: DateOrder, isUtc: boolean): Outcome {
    const { timeZone, converts } = this.#conventions;
    const wallMs = date.wallMs[order];
    if (wallMs === undefined) {
      return refused(`There is no such day with --date-order ${order}`);
    }
    if (date.isTooPrecise && !converts) {
      return refused(
        `A date holds only milliseconds; make the field a string, or cut the rest with --convert ${quoted(this.#name)}`,
      );
    }
    if (date.offsetMs !== undefined) {
      return { values: [new Date(wallMs - date.offsetMs)] };
    }
    if (timeZone !== undefined) {
      const moments = momentsIn(timeZone, wallMs);
      const problem = `Clocks in ${timeZone} ${moments.length === 0 ? 'skip this time' : 'show this time twice'}`;
      return moments.length === 1
        ? { values: [new Date(moments[0]!)] }
        : refused(`${problem}; add its offset, such as +01:00`);
    }
    return isUtc
      ? { values: [new Date(wallMs)] }
      : refused('The time has no zone; name one, as in --time-zone UTC or --time-zone Europe/Berlin');
  }

  get #evidentUnit(): DateUnit | undefined {
    const units = [...this.#units.keys()].filter((unit) => unit !== 'secondsOrHours');
    return units.length === 1 && (units[0] === 'seconds' || this.#units.size === 1) ? units[0] : undefined;
  }

  #flag(form: string): string {
    return `--dates ${quoted(this.#name)}=${form}`;
  }
}

/** Returns the order in which a date exists, unless it exists in both. */
function onlyOrderOf(date: DateSpelling | undefined): DateOrder | undefined {
  const { dmy, mdy } = date?.wallMs ?? {};
  return (dmy === undefined) === (mdy === undefined) ? undefined : dmy === undefined ? 'mdy' : 'dmy';
}
