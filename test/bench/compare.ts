import { cpus } from 'node:os';
import { Stage } from '../interop/stage.ts';
import { stolenTimeNs } from './cpu-time.ts';
import type { Measure, Measurement, Side } from './measurement.ts';
import { heading, type Result, rows } from './table.ts';

/** A host that takes a fifth of the processor time makes the round trips of a cluster four times as long. */
const MAX_STOLEN_SHARE = 0.04;
/** For all sides and rounds of a row together, so that a busy host cannot multiply the length of a run. */
const MAX_REPEATS: number = 2;

/** What the options of the command line say. */
export interface Settings {
  /** Texts that the name of a row must contain. */
  readonly only: readonly string[];
  readonly rounds: number;
  readonly seconds: number;
  readonly sides: readonly Side[];
}

export interface Benchmark {
  /** The names of all rows, in their order. */
  readonly names: readonly string[];
  /** Other values than the usual ones for `--rounds` and `--seconds`. */
  readonly defaults?: Pick<Settings, 'rounds' | 'seconds'>;
  /** Measures one row after another. Returns how many have failed. */
  readonly run: (settings: Settings, onResult: (result: Result) => void) => Promise<number>;
  /** The first two lines of the table. */
  readonly heading: (sides: readonly string[]) => string;
  readonly rows: (result: Result) => string;
  /** If given, the report takes these sides from a single run, with at least the default rounds and seconds. */
  readonly reportedSides?: readonly string[];
  /** With `reportedSides`: the report shows the rows that have results, instead of waiting for all. */
  readonly allowsMissingRows?: boolean;
  /** An SVG file for the report, from the results of its rows. */
  readonly picture?: (...results: Result[]) => string;
}

/** A benchmark that measures all sides in turn, `rounds` times, with fresh processes each time. */
export function comparison(measurements: readonly Measurement[]): Benchmark {
  return {
    names: measurements.map(({ name }) => name),
    run: (settings, onResult) =>
      forEachWanted(measurements, settings, async (measurement) => {
        const { name, command } = measurement;
        const sides = await measureInTurn(measurement, settings);
        onResult({ name, sides, ...(command === undefined ? {} : { command }) });
      }),
    heading: (sides) =>
      heading(
        sides,
        measurements.some(({ command }) => command !== undefined),
      ),
    rows,
  };
}

export function measureInTurn({ name, run }: Measurement, settings: Settings): Promise<Result['sides']> {
  return inTurn(name, settings.sides, settings.rounds, (stage, side) => run(stage, side, settings.seconds));
}

/** Returns the measures of all rounds, by side. The order alternates, because a side gains from memory that another has just freed. */
export async function inTurn<Name extends string>(
  name: string,
  sideNames: readonly Name[],
  rounds: number,
  run: (stage: Stage, side: Name) => Promise<Measure>,
): Promise<Result['sides']> {
  const sides = new Map<Name, Measure[]>(sideNames.map((side) => [side, []]));
  let repeatsLeft = rounds > 1 ? MAX_REPEATS : 0;
  const takeRepeat = (): boolean => repeatsLeft-- > 0;
  for (let round = 0; round < rounds; round++) {
    for (const [side, measures] of round % 2 === 0 ? sides : [...sides].reverse()) {
      measures.push(await undisturbed(`${name} (${side})`, takeRepeat, (stage) => run(stage, side)));
    }
  }
  return Object.fromEntries(sides);
}

/** Measures again, whatever the result, when the host of a virtual machine has taken its cores away. The last attempt counts. */
async function undisturbed(
  what: string,
  takeRepeat: () => boolean,
  run: (stage: Stage) => Promise<Measure>,
): Promise<Measure> {
  const [stolenNs, startMs] = [stolenTimeNs(), performance.now()];
  const measure = await onStage(run);
  const share = (stolenTimeNs() - stolenNs) / ((performance.now() - startMs) * 1e6 * cpus().length);
  if (share <= MAX_STOLEN_SHARE) {
    return measure;
  }
  const isRepeated = takeRepeat();
  const outcome = isRepeated ? 'it is measured again' : 'the result counts all the same';
  console.error(`The host took ${Math.round(share * 100)} % of the processor time during ${what}; ${outcome}.`);
  return isRepeated ? undisturbed(what, takeRepeat, run) : measure;
}

/** Measures the rows that are wanted. One that fails does not end a long run. Returns how many have failed. */
export async function forEachWanted<Row extends { readonly name: string }>(
  all: readonly Row[],
  { only }: Settings,
  measure: (row: Row) => Promise<void>,
): Promise<number> {
  let failed = 0;
  for (const row of all.filter(({ name }) => only.every((text) => name.includes(text)))) {
    try {
      await measure(row);
    } catch (error) {
      failed++;
      console.error(`${row.name} failed:`, error);
    }
  }
  return failed;
}

/** Runs with a stage, whose processes and directories are gone afterwards. */
export async function onStage<T>(run: (stage: Stage) => Promise<T>): Promise<T> {
  const stage = new Stage();
  try {
    return await run(stage);
  } finally {
    await stage.clear();
  }
}
