/** Undefined if the file may be from a locale that writes a thousand as 1.000. */
export type DecimalMark = 'point' | 'comma' | undefined;

/** The text of a number as JavaScript reads it, for each decimal mark with which a cell is one. */
export type NumberSpellings = { readonly [Mark in NonNullable<DecimalMark>]: string | undefined };

/** A number as accounts write it. */
export interface Amount {
  /** Has its sign in front, and no currency except a leading dollar, which implies a decimal point. */
  readonly number: string;
  readonly currency: string | undefined;
}

const AMOUNT = /^([^\d.,]*)([\d.,](?:[\d\s.,'’]*\d)?)(\D*)$/;
const SIGNS = new Map([
  ['#', ''],
  ['+#', ''],
  ['-#', '-'],
  ['#-', '-'],
  ['(#)', '-'],
]);
const SPELLINGS = { point: spellingWith('\\.', ','), comma: spellingWith(',', '\\.') };

/** Reads numbers with thousands separators, such as 1,234.5 and 1 234,5, and the dollars of Postgres. */
export function numberSpellingsOf(cell: string): NumberSpellings {
  const read = (spelling: RegExp): string | undefined => {
    const [match, sign, whole = '', , fraction, exponent = ''] = spelling.exec(cell) ?? [];
    const isNumber = match !== undefined && (whole !== '' || fraction !== undefined);
    const digits = `${whole.replace(/\D/g, '') || 0}${fraction ? `.${fraction}` : ''}`;
    return isNumber ? `${sign && sign !== '+' ? '-' : ''}${digits}${exponent}` : undefined;
  };
  return { point: read(SPELLINGS.point), comma: cell.includes('$') ? undefined : read(SPELLINGS.comma) };
}

/** Reads (310.75), 310.75-, €12.50 and their combinations. Returns undefined for other text. */
export function amountIn(text: string): Amount | undefined {
  const [match, before = '', digits = '', after = ''] = AMOUNT.exec(text) ?? [];
  if (match === undefined || before + after === '') {
    return undefined;
  }
  const frame = `${before}#${after}`.replace(/\s/g, '').replace('−', '-');
  const currency = /\p{Sc}/u.exec(frame)?.[0];
  const sign = SIGNS.get(frame.replace(/\p{Sc}/u, ''));
  const number = `${/[1-9]/.test(digits) ? sign : ''}${before.includes('$') ? '$' : ''}${digits}`;
  return sign === undefined ? undefined : { number, currency };
}

/** Returns the number and the bigint that have exactly this value. */
export function numbersOf(text: string): unknown[] {
  const whole = /^(-?\d+)(?:\.0+)?$/.exec(text)?.[1];
  return [exactNumber(text) ?? printedFloat(text), whole && BigInt(whole)].filter((value) => value !== undefined);
}

/** Returns undefined if a number would lose digits. */
export function exactNumber(text: string): number | undefined {
  const number = Number(text);
  const digits = digitsOf(text);
  const isExact =
    digits === digitsOf(`${number}`) || digits === digitsOf(number.toPrecision(Math.min(digits.length || 1, 100)));
  return isExact ? number : undefined;
}

/** SQLite prints a float with up to 20 digits, and does not round the last one correctly. */
function printedFloat(text: string): number | undefined {
  const number = Number(text);
  const digits = digitsOf(text);
  if (!text.includes('.') || digits.length < 18 || digits.length > 20 || !Number.isFinite(number) || number === 0) {
    return undefined;
  }
  const error = BigInt(digits.padEnd(20, '0')) - BigInt(digitsOf(number.toPrecision(20)).padEnd(20, '0'));
  return error >= -10n && error <= 10n ? number : undefined;
}

function digitsOf(number: string): string {
  const digits = number.replace(/e.*|\D/gi, '').replace(/^0+/, '');
  return digits.slice(0, digits.search(/(?<!0)0*$/));
}

/** The groups are the sign, the whole part, its separator, the fraction and the exponent. India has groups of two. */
function spellingWith(mark: string, separator: string): RegExp {
  const grouped = `[1-9]\\d{0,2}([${separator} '’\\u00a0\\u202f])(?:(?:\\d{3}\\3)*|(?:\\d\\d\\3)+)\\d{3}`;
  return new RegExp(`^([-+−]?)\\$?(${grouped}|0|[1-9]\\d*)?(?:${mark}(\\d+))?(e[-+]?\\d+)?$`, 'i');
}
