import { MAYBE_THOUSANDS } from './cells.ts';
import { type Conventions, NONE, type Outcome, refused, settled } from './conventions.ts';
import { quoted } from './names.ts';
import { type Amount, amountIn, type DecimalMark, numberSpellingsOf, numbersOf } from './numbers.ts';

const MAX_LENGTH = 1000;
const PLAIN = /^[-+−]?\$?[\d.,][\d\s.,'’]*(?:e[-+]?\d+)?$/i;
const FLAGS = '--decimal point or --decimal comma';

/** Reads the numbers of one column, whose cells settle the decimal mark and must agree on a currency. */
export class ColumnNumbers {
  readonly #name: string;
  readonly #conventions: Conventions;
  /** The marks for which the column has a cell that the other one cannot read. */
  readonly #marks = new Set<DecimalMark>();
  readonly #currencies = new Set<string>();
  #hasPlainComma: boolean = false;
  #hasDoubtfulPoint: boolean = false;

  constructor(name: string, conventions: Conventions) {
    this.#name = name;
    this.#conventions = conventions;
  }

  /** Must see all trimmed cells before one is read. */
  survey(text: string): void {
    const amount = /^\d*$/.test(text) ? undefined : amountOf(text);
    if (amount === undefined) {
      return;
    }
    const { point, comma } = numberSpellingsOf(amount.number);
    if ((point === undefined) !== (comma === undefined) && /\d[.,]|[.,]\d/.test(text)) {
      this.#marks.add(point === undefined ? 'comma' : 'point');
      this.#hasPlainComma ||= point === undefined && amount.number === text;
    }
    if (amount.currency !== undefined && (point ?? comma) !== undefined) {
      this.#currencies.add(amount.currency);
    }
    this.#hasDoubtfulPoint ||= MAYBE_THOUSANDS.test(text);
  }

  /** The mark of numbers that are read before their text. */
  get plainMark(): DecimalMark {
    const { decimal, dialect, hasCommas } = this.#conventions;
    // An amount such as "1,5 €" may be text, so it must not turn the number 2.125 into text too.
    const showsComma = this.#hasPlainComma || (this.#marks.has('comma') && !this.#hasDoubtfulPoint);
    // In an export, a column may have both the number 1.234 and the text 1,5.
    const hasPoint = hasCommas && (dialect === 'spreadsheet' || !showsComma);
    return decimal ?? (hasPoint ? 'point' : undefined);
  }

  read(text: string): Outcome {
    const amount = amountOf(text);
    if (amount === undefined) {
      return NONE;
    }
    const { converts } = this.#conventions;
    const convert = `--convert ${quoted(this.#name)}`;
    const digits = this.#digitsOf(amount);
    if (typeof digits !== 'string') {
      return digits;
    }
    if (amount.currency !== undefined && this.#currencies.size > 1 && !converts) {
      return refused(
        `The column has several currencies (${[...this.#currencies].join(', ')}); make the field a string, or drop them with ${convert}`,
      );
    }
    const values = numbersOf(digits);
    if (values.some((value) => typeof value === 'number')) {
      return { values };
    }
    const advice = `As a number, it would lose digits; make the field a string or a bigint, or round it with ${convert}`;
    return converts && Number.isFinite(Number(digits)) ? { values: [...values, Number(digits)] } : { values, advice };
  }

  /** Returns the text of a number as JavaScript reads it, or why there is none. */
  #digitsOf({ number, currency }: Amount): string | Outcome {
    const { decimal, hasCommas } = this.#conventions;
    const { point, comma } = numberSpellingsOf(number);
    if (point === undefined && comma === undefined) {
      const advice = 'As a number, it would lose digits; shorten it, or make the field a string';
      return /^-?0\d+$/.test(number) ? refused(advice) : NONE;
    }
    const isOpen = point !== undefined && comma !== undefined && point !== comma;
    // Commas between the cells speak for a point, so a stray "1,5" must not turn 2.125 into 2125. Prices rarely have three
    // decimals, so that does not hold for €2.125.
    const suggestsPoint = currency === undefined && !number.includes(',');
    const shown = hasCommas && suggestsPoint ? this.plainMark : settled(this.#marks);
    const mark = decimal ?? (isOpen ? shown : point === undefined ? 'comma' : 'point');
    if (mark === undefined) {
      return refused(`It may be ${point} or ${comma}, and the column does not settle that; add ${FLAGS}`);
    }
    const digits = mark === 'point' ? point : comma;
    return digits === undefined || (mark === 'comma' && this.plainMark === 'point')
      ? refused(`It does not fit the decimal mark of the file; name that with ${FLAGS}`)
      : digits;
  }
}

function amountOf(text: string): Amount | undefined {
  if (text.length > MAX_LENGTH) {
    return undefined;
  }
  return PLAIN.test(text) ? { number: text, currency: text.includes('$') ? '$' : undefined } : amountIn(text);
}
