/*
 * What all benchmark programs share. Their options are given as `name=value ...`, and their last line is
 * `RESULT name=value ...`; measurement.ts says what the names mean.
 */

export const options: Readonly<Record<string, string>> = Object.fromEntries(
  process.argv.slice(2).map((word) => [word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)]),
);

/** The nanoseconds of CPU time that all threads of this process have used since `before`, for each of `count` messages. */
export function cpuTimeOfMessage(before: NodeJS.CpuUsage, count: number): number {
  const { user, system } = process.cpuUsage(before);
  return Math.round(((user + system) * 1000) / count);
}

/** The median and the slowest of times in nanoseconds, as words of a RESULT line. Sorts `samples`. */
export function percentiles(samples: Float64Array): string {
  samples.sort();
  const at = (share: number) => Math.round(samples[Math.floor(samples.length * share)]!);
  return `p50=${at(0.5)} p99=${at(0.99)} p99.9=${at(0.999)}`;
}

export function wordsOf(options: Readonly<Record<string, string | number | boolean>>): string[] {
  return Object.entries(options).map(([name, value]) => `${name}=${value}`);
}
