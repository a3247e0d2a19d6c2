/** What the benchmarks share that have a column for each system. */
import type { Stage } from '../interop/stage.ts';
import { type Benchmark, inTurn } from './compare.ts';
import type { Measure } from './measurement.ts';
import { findProgram } from './peers.ts';
import { headingOf, median, type Result, rowOf, sortedValues, spread } from './table.ts';

export type Run = (stage: Stage, seconds: number) => Promise<Measure>;

/** @param check throws if the measures of the systems contradict each other */
export function sideBySide(
  name: string,
  systems: Readonly<Record<string, Run>>,
  check?: (sides: Result['sides']) => void,
): Omit<Benchmark, 'rows'> {
  return {
    names: [name],
    defaults: { rounds: 3, seconds: 3 },
    async run({ only, rounds, seconds }, onResult) {
      const wanted = Object.keys(systems)
        .filter((system) => system !== 'baseline' || process.env['BENCH_BASELINE'] !== undefined)
        .filter((system) => only.length === 0 || only.some((text) => system.includes(text)));
      const sides = await inTurn(name, wanted, rounds, (stage, each) => systems[each]!(stage, seconds));
      check?.(sides);
      onResult({ name, sides });
      return 0;
    },
    heading: (sides) => headingOf(['Median (range)', ...sides]),
  };
}

/** @throws Error if it is not on the PATH */
export function requireProgram(name: string): string {
  const program = findProgram(name);
  if (program === undefined) {
    throw new Error(`${name} is not on the PATH: install it, or choose other systems with --only`);
  }
  return program;
}

export function row({ sides }: Result, title: string, cell: (rounds: readonly Measure[]) => string): string {
  return rowOf([title, ...Object.values(sides).map(cell)]);
}

export function timeRow(result: Result, title: string, key: string): string {
  return row(result, title, (rounds) => (key in rounds[0]! ? spread(key, sortedValues(rounds, key)) : ''));
}

/** The window with the highest median of `<prefix><window>-rate`. */
export function bestWindow(rounds: readonly Measure[], windows: readonly number[], prefix: string): number {
  const rateAt = (window: number) => median(sortedValues(rounds, `${prefix}${window}-rate`));
  return windows.toSorted((a, b) => rateAt(b) - rateAt(a))[0]!;
}

export function rateOf(rounds: readonly Measure[], key: string, scale: number): string {
  const rates = sortedValues(rounds, key);
  const show = (rate: number) => (scale * rate).toLocaleString('en-US', { maximumSignificantDigits: 3 });
  return `${show(median(rates))}${rates.length > 1 ? ` (${show(rates[0]!)} to ${show(rates.at(-1)!)})` : ''}`;
}
