import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../run.ts';

/** The time of a test file in seconds. On Linux, `cpu` includes the processes that it has started and waited for. */
export interface Time {
  readonly wall: number;
  /** NaN if the table has none. */
  readonly cpu: number;
}

/** Times by the name of the file, such as 'kit/host/timers'. */
export type Times = ReadonlyMap<string, Time>;

const TABLE = join(ROOT, 'test', 'times.tsv');
const HEADER = 'wall s\tCPU s\tfile';
/** What a file counts for until it has been measured. */
const UNKNOWN_SECONDS = 5;

export function readTimes(): Times {
  const rows = readFileSync(TABLE, 'utf8').trim().split(/\r?\n/).slice(1);
  return new Map(
    rows
      .map((row) => row.split('\t'))
      .map(([wall, cpu, name]) => [name!, { wall: Number(wall), cpu: Number.parseFloat(cpu!) }]),
  );
}

/** Writes a row for each of `names` that has a time. */
export function writeTimes(times: Times, names: readonly string[]): void {
  const rows = names.toSorted().flatMap((name) => {
    const time = times.get(name);
    return time === undefined
      ? []
      : [`${time.wall.toFixed(1)}\t${Number.isNaN(time.cpu) ? '' : time.cpu.toFixed(1)}\t${name}`];
  });
  writeFileSync(TABLE, `${[HEADER, ...rows].join('\n')}\n`);
}

export function secondsOf(name: string, times: Times): number {
  return times.get(name)?.wall ?? UNKNOWN_SECONDS;
}

/** The CPU seconds of a file: 0 without a row, and its wall time if the row has nothing else. */
export function costOf(name: string, times: Times): number {
  const { cpu, wall } = times.get(name) ?? { cpu: 0, wall: 0 };
  return Number.isNaN(cpu) ? wall : cpu;
}
