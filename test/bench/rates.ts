import type { Child } from '../interop/child.ts';
import type { Stage } from '../interop/stage.ts';
import { startEcho } from './calls/processes.ts';
import { request } from './calls/requests.ts';
import { type Benchmark, forEachWanted, inTurn } from './compare.ts';
import type { Measure, Side } from './measurement.ts';
import { type Curve, percentilePlot } from './percentile-plot.ts';
import { headingOf, median, type Result, rowOf, sortedValues, spread, TITLES } from './table.ts';

const NAME = 'rates';
/** In percent of the capacity. */
const LOADS = [50, 10, 1];
const WINDOW = 1000;
const COLUMNS: Readonly<Record<string, string>> = {
  rate: 'achieved',
  p50: 'p50',
  p90: 'p90',
  p99: 'p99',
  'p99.9': 'p99.9',
};

/**
 * Round trips of a synced echo service at fixed rates, without coordinated omission. All sides get the same client, Java's,
 * and the same rates: shares of the capacity of the slowest side.
 */
export const rates: Benchmark = {
  names: [NAME],
  defaults: { rounds: 3, seconds: 3 },
  reportedSides: ['typescript', 'java'],
  run: (settings, onResult) =>
    forEachWanted([{ name: NAME }], settings, async () => {
      const { rounds, seconds } = settings;
      const sides = settings.sides.length > 1 ? [...new Set<Side>([...settings.sides, 'java'])] : settings.sides;
      const saturated = await inTurn('capacity', sides, 1, async (stage, side) =>
        request(await warmClient(stage, side, seconds), { window: WINDOW, seconds }),
      );
      const capacityOf = (side: Side): number => saturated[side]![0]!['rate']!;
      const capacity = Math.min(...sides.map(capacityOf));
      const measures = await inTurn(NAME, sides, rounds, async (stage, side) => ({
        capacity: capacityOf(side),
        ...(await measure(await warmClient(stage, side, seconds), capacity, seconds)),
      }));
      onResult({ name: NAME, sides: measures });
    }),
  heading: () => headingOf(['offered', 'members', 'capacity', ...Object.values(COLUMNS)]),
  rows: ({ sides }) =>
    LOADS.toReversed()
      .flatMap((load) =>
        Object.entries(sides).map(([side, rounds]) =>
          rowOf([
            titleOf(sides, load),
            TITLES[side]!,
            spread('rate', [rounds[0]!['capacity']!]),
            ...Object.keys(COLUMNS).map((key) => spread(key, sortedValues(rounds, `${load} ${key}`))),
          ]),
        ),
      )
      .join('\n'),
  picture: ({ sides }) =>
    percentilePlot(
      'Synced round trip at fixed rates',
      LOADS.toReversed().map((load) => ({
        title: titleOf(sides, load),
        curves: Object.entries(sides).map(([side, rounds]) => curveOf(TITLES[side]!, rounds, load)),
      })),
    ),
};

async function warmClient(stage: Stage, side: Side, seconds: number): Promise<Child> {
  const { client } = await startEcho(stage, side);
  await request(client, { window: WINDOW, seconds });
  return client;
}

async function measure(client: Child, capacity: number, seconds: number): Promise<Measure> {
  const result: Record<string, number> = {};
  for (const load of LOADS) {
    const rate = Math.ceil((capacity * load) / 100);
    await request(client, { rate, seconds: seconds / 2 });
    for (const [key, value] of Object.entries({ offered: rate, ...(await request(client, { rate, seconds })) })) {
      result[`${load} ${key}`] = value;
    }
  }
  return result;
}

function titleOf(sides: Result['sides'], load: number): string {
  return `${load} %: ${spread('rate', [Object.values(sides)[0]![0]![`${load} offered`]!])}`;
}

/** Each point is the median of the rounds. */
function curveOf(name: string, rounds: readonly Measure[], load: number): Curve {
  const prefix = `${load} p`;
  const points = Object.keys(rounds[0]!)
    .filter((key) => key.startsWith(prefix))
    .map((key) => ({ percentile: Number(key.slice(prefix.length)), timeNs: median(sortedValues(rounds, key)) }));
  return { name, points };
}
