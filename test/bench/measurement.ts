import type { Stage } from '../interop/stage.ts';

/**
 * Whose programs are measured: this clone's, upstream's, or those of the clone that BENCH_BASELINE names; or the C driver. Only the benchmarks of the
 * kit have the others: its calls, and beside them our echo service, etcd, NATS and Postgres.
 */
export type Side = 'typescript' | 'java' | 'baseline' | 'c' | 'kit' | 'echo' | 'etcd' | 'nats' | 'postgres';

/**
 * What one run has measured, by name: names that end with `rate` are messages per second, those that end with `share` are
 * shares of a core, those that end with `bytes` are sizes,
 * and all others are times in nanoseconds. `cpu` is the CPU time of a message.
 */
export type Measure = Readonly<Record<string, number>>;

/** One row of a benchmark, or several with the same beginning. */
export interface Measurement {
  readonly name: string;
  /** The command that measures it alone, if the table shows it. */
  readonly command?: string;
  /** @param seconds how long to measure, after a warm-up of the same length */
  readonly run: (stage: Stage, side: Side, seconds: number) => Promise<Measure>;
}

/** @throws Error when there is no such row */
export function named(measurements: readonly Measurement[], name: string): Measurement {
  const measurement = measurements.find((each) => each.name === name);
  if (measurement === undefined) {
    throw new Error(`no benchmark has the row '${name}'`);
  }
  return measurement;
}

/** Parses `RESULT name=value ...`, the last line of all benchmark programs. */
export function measureOf(line: string): Measure {
  return Object.fromEntries(
    line
      .split(' ')
      .slice(1)
      .map((word) => [word.split('=')[0]!, Number(word.split('=')[1])]),
  );
}
