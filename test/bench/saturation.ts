import { setTimeout as sleep } from 'node:timers/promises';
import type { Stage } from '../interop/stage.ts';
import { type Benchmark, onStage, type Settings } from './compare.ts';
import type { Measure } from './measurement.ts';
import { buildShop, LoadedCluster, type Variant } from './saturation/loaded-cluster.ts';
import { OPERATIONS, type Operation } from './saturation/operations.ts';
import { headingOf, median, type Result, rowOf, sortedValues } from './table.ts';

const SIDE: string = 'typescript';
/** For one operation with its preparation. */
const LIMIT_MS: number = 400_000;

const VARIANTS: readonly Variant[] = [
  { name: 'waiting handlers', command: 'hold' },
  { name: 'throttled members', command: 'hold', isThrottled: true },
  { name: 'computing handlers', command: 'compute' },
  { name: '1,000 sessions, idle', idleSessions: 1000 },
  { name: '1,000 sessions, saturated', command: 'hold', idleSessions: 1000 },
];

interface Row {
  readonly name: string;
  readonly operation: Operation;
  readonly rounds: Measure[];
}

/** How long operations take while batch jobs use all of the service's time. */
export const saturation: Benchmark = {
  names: VARIANTS.flatMap(rowsOf).map(({ name }) => name),
  defaults: { rounds: 1, seconds: 2 },
  reportedSides: [SIDE],
  allowsMissingRows: true,
  run: async (settings, onResult) => {
    if (!settings.sides.includes('typescript')) {
      throw new Error("the benchmark 'saturation' has only the side typescript");
    }
    let failed = 0;
    for (const variant of VARIANTS) {
      failed += await measureVariant(variant, settings, onResult);
    }
    return failed;
  },
  heading: () =>
    headingOf(['Operation', 'Time, s', 'Longest pause of the jobs, s', 'Their calls per second before', 'During']),
  rows: ({ name, sides }) => {
    const rounds = sides[SIDE]!;
    const cell = (key: string, unit: number, digits: number): string => {
      const values = sortedValues(rounds, key);
      return values.length === 0 ? 'n/a' : (median(values) / unit).toFixed(digits);
    };
    const failed = sortedValues(rounds, 'failed').length;
    const title = failed === 0 ? name : `${name} (**${failed} of ${rounds.length} rounds failed**)`;
    return rowOf([title, cell('time', 1e9, 2), cell('pause', 1e9, 2), cell('earlier-rate', 1, 0), cell('rate', 1, 0)]);
  },
};

function rowsOf(variant: Variant): Row[] {
  return Object.entries(OPERATIONS)
    .filter(([name]) => variant.idleSessions === undefined || name === 'failover')
    .map(([name, operation]) => ({ name: `${variant.name}: ${name}`, operation, rounds: [] }));
}

/** The operations of a round share a cluster until one fails. Returns how many have failed. */
async function measureVariant(
  variant: Variant,
  { only, rounds, seconds }: Settings,
  onResult: (result: Result) => void,
): Promise<number> {
  const rows = rowsOf(variant).filter(({ name }) => only.every((text) => name.includes(text)));
  for (let round = 0; round < rounds; round++) {
    const left = [...rows];
    while (left.length > 0) {
      await onStage(async (stage) => {
        for await (const measure of untilFailure(stage, variant, [...left], seconds)) {
          const row = left.shift()!;
          if (row.rounds.push(measure) >= rounds) {
            onResult({ name: row.name, sides: { [SIDE]: row.rounds } });
          }
        }
      });
    }
  }
  return rows.flatMap((row) => sortedValues(row.rounds, 'failed')).length;
}

async function* untilFailure(
  stage: Stage,
  variant: Variant,
  rows: readonly Row[],
  seconds: number,
): AsyncGenerator<Measure> {
  const cluster = new LoadedCluster(stage, variant, await buildShop(stage, 1));
  let step = `${variant.name}: the start`;
  try {
    await cluster.startLoad(AbortSignal.timeout(LIMIT_MS));
    for (const { name, operation } of rows) {
      step = name;
      yield await timeOperation(cluster, operation, seconds);
    }
  } catch (error) {
    console.error(`${step} failed:`, error);
    for (const [id, { state, lastOutput }] of cluster.served.members.entries()) {
      console.error(`--- member ${id}, ${state}:\n${lastOutput}`);
    }
    yield { failed: 1 };
  }
}

async function timeOperation(cluster: LoadedCluster, operation: Operation, seconds: number): Promise<Measure> {
  const signal = AbortSignal.timeout(LIMIT_MS);
  const run = await operation(cluster, signal);
  await cluster.progress();
  await sleep(seconds * 1000);
  const leader = await cluster.served.untilReady(signal);
  const { rate } = await cluster.progress();
  const startMs = performance.now();
  await run(leader);
  const time = (performance.now() - startMs) * 1e6;
  return { time, ...(await cluster.progress()), ...(rate !== undefined && { 'earlier-rate': rate }) };
}
