import type { Measure } from './measurement.ts';

/** What one run of the benchmark has measured for one row, or for several with the same beginning. */
export interface Result {
  readonly name: string;
  /** The measures of all rounds, by side; those of a peer have its name. */
  readonly sides: Readonly<Record<string, readonly Measure[]>>;
  /** See `Measurement`. */
  readonly command?: string;
}

export const TITLES: Readonly<Record<string, string>> = {
  typescript: 'TypeScript',
  java: 'Java',
  baseline: 'baseline',
  c: 'C driver',
  kit: 'aeron-ts/kit',
  echo: 'echo service',
  etcd: 'etcd',
  postgres: 'Postgres',
  nats: 'NATS request-reply',
  watched: 'with a console',
  unwatched: 'without',
};

/** The first two lines of a table. The ratio is that of the first two sides. */
export function heading(sides: readonly string[], hasCommands: boolean): string {
  const titles = sides.map((side) => TITLES[side]!);
  const hasRatio = sides.length > 1;
  const cells = [
    'what',
    ...titles,
    ...(hasRatio ? ['ratio'] : []),
    ...titles.map((title) => `CPU per message, ${title}`),
    ...(hasRatio ? ['ratio'] : []),
    ...(hasCommands ? ['command'] : []),
  ];
  return headingOf(cells);
}

export function headingOf(titles: readonly string[]): string {
  return `${rowOf(titles)}\n|${'---|'.repeat(titles.length)}`;
}

export function rowOf(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

/** The values of the rounds that have measured `key`. */
export function sortedValues(rounds: readonly Measure[], key: string): number[] {
  return rounds.flatMap((each) => each[key] ?? []).sort((a, b) => a - b);
}

/** One row for each value of a result: the median of its rounds, with the lowest and the highest in brackets. */
export function rows({ name, sides, command }: Result): string {
  const measures = Object.values(sides);
  const valuesOf = (key: string) => measures.map((rounds) => rounds.map((each) => each[key]!).sort((a, b) => a - b));
  const names = Object.keys(measures[0]![0]!).filter((key) => !key.endsWith('cpu'));
  return names
    .map((key) => {
      const values = valuesOf(key);
      const cpuKey = key.endsWith('-rate') ? key.replace('rate', 'cpu') : 'cpu';
      const cpu = measures[0]![0]![cpuKey] === undefined ? undefined : valuesOf(cpuKey).map(median);
      const cells = [
        key === 'rate' ? name : `${name} ${key.replaceAll('-', ' ')}`,
        ...values.map((each) => spread(key, each)),
        ...ratioOf(values.map(median)),
        ...(cpu?.map((each) => spread(cpuKey, [each])) ?? values.map(() => '')),
        ...(cpu === undefined ? values.slice(1, 2).map(() => '') : ratioOf(cpu)),
        ...(command === undefined ? [] : [`\`${command}\``]),
      ];
      return rowOf(cells);
    })
    .join('\n');
}

function ratioOf([first, second]: readonly number[]): string[] {
  return second === undefined ? [] : [second === 0 ? '' : (first! / second).toFixed(2)];
}

export function median(sorted: ArrayLike<number>): number {
  return sorted[Math.floor(sorted.length / 2)]!;
}

/** Formats the median, the lowest and the highest value: '107 µs (100 to 120)'. */
export function spread(key: string, sorted: readonly number[]): string {
  const { unit, size } = unitOf(key, median(sorted));
  const show = (value: number) => short(value / size);
  const range = sorted.length === 1 ? '' : ` (${show(sorted[0]!)} to ${show(sorted.at(-1)!)})`;
  return `${show(median(sorted))} ${unit}${range}`;
}

/** The unit in which a value is easy to read. See `Measure`. */
function unitOf(key: string, value: number): { unit: string; size: number } {
  if (key.endsWith('bytes')) {
    return { unit: 'B', size: 1 };
  }
  if (key.endsWith('share')) {
    return { unit: '%', size: 0.01 };
  }
  if (key.endsWith('rate')) {
    return value >= 1e6 ? { unit: 'M msg/s', size: 1e6 } : { unit: 'k msg/s', size: 1e3 };
  }
  return value >= 1e7 ? { unit: 'ms', size: 1e6 } : { unit: 'µs', size: 1e3 };
}

/** Three digits, or all digits before the point. */
function short(value: number): string {
  return value.toFixed(value < 10 ? 2 : value < 100 ? 1 : 0);
}
