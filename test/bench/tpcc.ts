import { equal } from 'node:assert/strict';
import type { Stage } from '../interop/stage.ts';
import { resultOf, startKit } from './application/kit.ts';
import type { Benchmark } from './compare.ts';
import type { Measure, Side } from './measurement.ts';
import { bestWindow, type Run, rateOf, requireProgram, row, sideBySide, timeRow } from './side-by-side.ts';
import { type Result, sortedValues, spread } from './table.ts';
import { measureDatabase } from './tpcc/phases.ts';
import { postgresDatabase } from './tpcc/postgres.ts';

/** The numbers of transactions in flight. Postgres needs a connection for each, and more of them only wait for locks. */
const KIT_WINDOWS = [1, 16, 64, 256, 1000];
const POSTGRES_WINDOWS = [1, 4, 8, 16, 32];
const NOTICE =
  'This workload is derived from TPC-C. It is not an audited result, and not comparable to published ones.';

/** The TPC-C mix without think times, on the kit and on Postgres, with the set-up of `application`. */
export const tpcc: Benchmark = {
  ...sideBySide(
    'tpcc',
    { 'aeron-ts': kitOf('typescript'), baseline: kitOf('baseline'), Postgres: measurePostgres },
    compareResults,
  ),
  defaults: { rounds: 1, seconds: 4 },
  rows: (result) =>
    [
      row(
        result,
        'Transactions per second, at best',
        (rounds) => `${rateOf(rounds, `${best(rounds)}-rate`, 1)} with ${best(rounds)}`,
      ),
      row(result, 'Their p99', (rounds) => spread('p99', sortedValues(rounds, `${best(rounds)}-p99`))),
      row(result, 'Transactions per second with 16 in flight', (rounds) => rateOf(rounds, '16-rate', 1)),
      timeRow(result, 'One at a time, p50', '1-p50'),
      '',
      NOTICE,
    ].join('\n'),
};

function kitOf(side: Side): Run {
  return (stage, seconds) =>
    resultOf(stage, side, 'tpcc/client-main', {
      ...startKit(stage, side, 'tpcc/service'),
      seconds,
      windows: KIT_WINDOWS.join(),
    });
}

async function measurePostgres(stage: Stage, seconds: number): Promise<Measure> {
  await using database = await postgresDatabase(stage, requireProgram('postgres'), POSTGRES_WINDOWS.at(-1)!);
  return await measureDatabase(database, POSTGRES_WINDOWS, seconds);
}

function compareResults(sides: Result['sides']): void {
  const checksums = new Set(Object.values(sides).flatMap((rounds) => sortedValues(rounds, 'checksum')));
  equal(checksums.size <= 1, true, 'the systems have returned different results for the same transactions');
}

function best(rounds: readonly Measure[]): number {
  const measured = [...KIT_WINDOWS, ...POSTGRES_WINDOWS].filter((window) => `${window}-rate` in rounds[0]!);
  return bestWindow(rounds, measured, '');
}
