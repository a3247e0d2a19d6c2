import type { Stage } from '../interop/stage.ts';
import { measureKit, resultOf } from './application/kit.ts';
import { BLOCK_LENGTH, type Load, measureShop, type Shop, WINDOWS } from './application/phases.ts';
import { postgresShop } from './application/postgres.ts';
import { redisShop } from './application/redis.ts';
import type { Benchmark } from './compare.ts';
import type { Side } from './measurement.ts';
import { bestWindow, type Run, rateOf, requireProgram, row, sideBySide, timeRow } from './side-by-side.ts';

const LOADS: readonly Load[] = ['cold', 'add', 'place', 'latest', 'warm', 'store'];
const RATES = [
  ['add', 'Increments per second', 1],
  ['place', 'Orders per second', 1],
  ['latest', 'Reads of 20 orders per second', 1],
  ['store', 'Writes of 8 KiB, MiB/s', BLOCK_LENGTH / 2 ** 20],
] as const;

/** Orders with Zod and tables, on a release with encryption and fsync, beside the same application on Postgres and Redis. */
export const application: Benchmark = {
  ...sideBySide('application', {
    'aeron-ts': kitOf('typescript'),
    baseline: kitOf('baseline'),
    Postgres: peerOf('postgres', postgresShop),
    Redis: peerOf('redis-server', redisShop),
  }),
  rows: (result) =>
    [
      ...RATES.flatMap(([load, title, scale]) => [
        row(result, `${title}, at best`, (rounds) => {
          const window = bestWindow(rounds, WINDOWS[load], `${load}-`);
          return `${rateOf(rounds, `${load}-${window}-rate`, scale)} with ${window}`;
        }),
        row(result, 'The same with 16 in flight', (rounds) => rateOf(rounds, `${load}-16-rate`, scale)),
      ]),
      timeRow(result, 'Writes of 8 KiB with 200 in flight, p99', 'store-200-p99'),
      timeRow(result, 'An order after each pause of 10 ms, cold, p50', 'cold-1-p50'),
      timeRow(result, 'The same, p99', 'cold-1-p99'),
      timeRow(result, 'An order after each pause of 10 ms, warm, p50', 'warm-1-p50'),
      timeRow(result, 'The same, p99', 'warm-1-p99'),
      timeRow(result, "The handler's CPU time per order", 'handler'),
    ].join('\n'),
};

/** What tracing and a disabled log level cost. */
export const telemetry: Benchmark = {
  ...sideBySide('telemetry', {
    baseline: (stage, seconds) => measureKit(stage, 'baseline', { loads: 'add', seconds }),
    'Tracing off': (stage, seconds) => measureKit(stage, 'typescript', { loads: 'add', seconds }),
    '1 % sampled': (stage, seconds) => measureKit(stage, 'typescript', { loads: 'add', seconds, sampled: 0.01 }),
    'A disabled line': (stage, seconds) => measureKit(stage, 'typescript', { loads: 'add', seconds, logs: true }),
  }),
  rows: (result) =>
    WINDOWS.add
      .map((window) =>
        row(result, `Increments per second, ${window} in flight`, (rounds) => rateOf(rounds, `add-${window}-rate`, 1)),
      )
      .join('\n'),
};

function kitOf(side: Side): Run {
  return async (stage, seconds) => ({
    ...(await resultOf(stage, side, 'application/handler-main', {})),
    ...(await measureKit(stage, side, { loads: LOADS.join(), seconds })),
  });
}

function peerOf(name: string, start: (stage: Stage, program: string) => Promise<Shop & AsyncDisposable>): Run {
  return async (stage, seconds) => {
    await using shop = await start(stage, requireProgram(name));
    return await measureShop(shop, LOADS, seconds);
  };
}
