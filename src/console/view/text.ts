const SIZES = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];
const AGES: ReadonlyArray<readonly [unit: string, ms: number]> = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1_000],
];

/** Formats a length with up to three digits: '1.2 MB'. */
export function bytesText(bytes: number): string {
  const exponent = Math.min(SIZES.length - 1, Math.floor(Math.log10(Math.max(1, Math.abs(bytes))) / 3));
  const value = bytes / 1000 ** exponent;
  return `${value.toFixed(exponent === 0 || Math.abs(value) >= 100 ? 0 : 1)} ${SIZES[exponent]}`;
}

/** Formats a number with separators: '1,234,567'. */
export function countText(count: number): string {
  return count.toLocaleString('en-US');
}

/** Formats a duration in the largest suitable unit: '3 min'. */
export function ageText(ms: number): string {
  const [unit, length] = AGES.find((age) => ms >= age[1]) ?? AGES.at(-1)!;
  return `${Math.max(0, Math.floor(ms / length))} ${unit}`;
}

/** Formats a number of events per second: '0.4', '1,250'. */
export function rateText(perSecond: number): string {
  return perSecond.toLocaleString('en-US', { maximumFractionDigits: perSecond < 10 ? 1 : 0 });
}

/** Formats a short time, given in nanoseconds, with up to three digits: '4.2 µs'. */
export function durationText(ns: number | undefined): string {
  if (ns === undefined) {
    return '–';
  }
  const [unit, length] = ns < 999_500 ? ['µs', 1e3] : ns < 999_500_000 ? ['ms', 1e6] : ['s', 1e9];
  return `${(ns / length).toFixed(ns / length < 9.95 ? 1 : 0)} ${unit}`;
}

/** Formats a share from 0 to 1: '45%'. */
export function shareText(share: number | undefined): string {
  return share === undefined ? '–' : `${Math.round(100 * share)}%`;
}
