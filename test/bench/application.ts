import type { Stage } from '../interop/stage.ts';
import { measureKit, resultOf } from './application/kit.ts';
import { BLOCK_LENGTH, type Load, measureShop, type Shop, WINDOWS } from './application/phases.ts';
import { postgresShop } from './application/postgres.ts';
import { redisShop } from './application/redis.ts';
import { type Benchmark, inTurn } from './compare.ts';
import type { Measure, Side } from './measurement.ts';
import { findProgram } from './peers.ts';
import { headingOf, median, type Result, rowOf, sortedValues, spread } from './table.ts';

type Run = (stage: Stage, seconds: number) => Promise<Measure>;

const LOADS: readonly Load[] = ['add', 'place', 'latest', 'paced', 'store'];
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
          const window = bestWindow(rounds, load);
          return `${rateOf(rounds, `${load}-${window}-rate`, scale)} with ${window}`;
        }),
        row(result, 'The same with 16 in flight', (rounds) => rateOf(rounds, `${load}-16-rate`, scale)),
      ]),
      timeRow(result, 'Writes of 8 KiB with 200 in flight, p99', 'store-200-p99'),
      timeRow(result, 'An order after each pause of 10 ms, p50', 'paced-1-p50'),
      timeRow(result, 'The same, p99', 'paced-1-p99'),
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

function sideBySide(name: string, systems: Readonly<Record<string, Run>>): Omit<Benchmark, 'rows'> {
  return {
    names: [name],
    defaults: { rounds: 3, seconds: 3 },
    async run({ only, rounds, seconds }, onResult) {
      const wanted = Object.keys(systems)
        .filter((system) => system !== 'baseline' || process.env['BENCH_BASELINE'] !== undefined)
        .filter((system) => only.length === 0 || only.some((text) => system.includes(text)));
      onResult({ name, sides: await inTurn(name, wanted, rounds, (stage, each) => systems[each]!(stage, seconds)) });
      return 0;
    },
    heading: (sides) => headingOf(['Median (range)', ...sides]),
  };
}

function kitOf(side: Side): Run {
  return async (stage, seconds) => ({
    ...(await resultOf(stage, side, 'handler-main', {})),
    ...(await measureKit(stage, side, { loads: LOADS.join(), seconds })),
  });
}

function peerOf(name: string, start: (stage: Stage, program: string) => Promise<Shop & AsyncDisposable>): Run {
  return async (stage, seconds) => {
    const program = findProgram(name);
    if (program === undefined) {
      throw new Error(`${name} is not on the PATH: install it, or choose other systems with --only`);
    }
    await using shop = await start(stage, program);
    return await measureShop(shop, LOADS, seconds);
  };
}

function row({ sides }: Result, title: string, cell: (rounds: readonly Measure[]) => string): string {
  return rowOf([title, ...Object.values(sides).map(cell)]);
}

function timeRow(result: Result, title: string, key: string): string {
  return row(result, title, (rounds) => (key in rounds[0]! ? spread(key, sortedValues(rounds, key)) : ''));
}

function bestWindow(rounds: readonly Measure[], load: keyof typeof WINDOWS): number {
  const rateAt = (window: number) => median(sortedValues(rounds, `${load}-${window}-rate`));
  return WINDOWS[load].toSorted((a, b) => rateAt(b) - rateAt(a))[0]!;
}

function rateOf(rounds: readonly Measure[], key: string, scale: number): string {
  const rates = sortedValues(rounds, key);
  const show = (rate: number) => (scale * rate).toLocaleString('en-US', { maximumSignificantDigits: 3 });
  return `${show(median(rates))}${rates.length > 1 ? ` (${show(rates[0]!)} to ${show(rates.at(-1)!)})` : ''}`;
}
