import type { Stage } from '../interop/stage.ts';
import { request } from './calls/requests.ts';
import { type Benchmark, forEachWanted, inTurn } from './compare.ts';
import type { Measure } from './measurement.ts';
import { RECOVERY_LIMIT_MS, WARM_UP_MS } from './overload/burst.ts';
import { type LoadCurve, loadPlot } from './overload/plot.ts';
import { SUBJECTS, type Subject } from './overload/subjects.ts';
import { startScript } from './start-program.ts';
import { headingOf, median, type Result, rowOf, sortedValues } from './table.ts';

/** Each subject is a row with this one side, so that the report can combine separate runs. */
const SIDE: string = 'subject';
/** Multiples of the capacity. The first is also the load after each burst. */
const LOADS: readonly number[] = [0.5, 1, 2, 5];
const MIN_ON_SCHEDULE_SHARE: number = 0.99;

/** Answers in time against offered load, in an open loop. */
export const overload: Benchmark = {
  names: SUBJECTS.map(({ name }) => name),
  defaults: { rounds: 1, seconds: 4 },
  reportedSides: [SIDE],
  allowsMissingRows: true,
  run: (settings, onResult) => {
    const subjects = SUBJECTS.filter(({ side }) => settings.sides.includes(side));
    return forEachWanted(subjects, settings, async (subject) => {
      const { name } = subject;
      const sides = await inTurn(name, [SIDE], settings.rounds, (stage) => measure(stage, subject, settings.seconds));
      onResult({ name, sides });
    });
  },
  heading: () =>
    headingOf([
      'System',
      'Offered per second',
      'Answered in time',
      'Of capacity',
      'p50',
      'Work in vain',
      'Recovery',
      'Generator kept its rate',
    ]),
  rows: ({ name, sides }) =>
    LOADS.map((load, index) => rowOf([index === 0 ? name : '', ...cellsOf(sides[SIDE]!, load)])).join('\n'),
  picture: (...results) => loadPlot(results.map(curveOf), LOADS),
};

async function measure(stage: Stage, { side, start }: Subject, seconds: number): Promise<Measure> {
  const options = { ...(await start(stage, side)), driver: stage.directory() };
  const generator = startScript(stage, side, 'overload/generator-main', options);
  await request(generator, { kind: 'capacity', seconds: WARM_UP_MS / 1000 });
  const capacity = (await request(generator, { kind: 'capacity', seconds }))['capacity']!;
  const result: Record<string, number> = { capacity };
  for (const load of LOADS) {
    const burst = await request(generator, {
      kind: 'burst',
      rate: load * capacity,
      lightRate: LOADS[0]! * capacity,
      seconds,
    });
    for (const [key, value] of Object.entries({ ...burst, 'capacity-share': burst['rate']! / capacity })) {
      result[`${load} ${key}`] = value;
    }
  }
  return result;
}

/** A round without an answer or without recovery has no time, and counts as the slowest. */
function medianOf(rounds: readonly Measure[], key: string): number {
  return median(Float64Array.from(rounds, (round) => round[key] ?? Number.POSITIVE_INFINITY).sort());
}

/** That of the worst round. */
function onScheduleShare(rounds: readonly Measure[], load: number): number {
  return sortedValues(rounds, `${load} on-schedule-share`)[0]!;
}

function cellsOf(rounds: readonly Measure[], load: number): string[] {
  const figure = (key: string): number => medianOf(rounds, `${load} ${key}`);
  const onSchedule = onScheduleShare(rounds, load);
  return [
    `${(load * medianOf(rounds, 'capacity')).toFixed(0)} (${load} ×)`,
    figure('rate').toFixed(0),
    `${(figure('capacity-share') * 100).toFixed(0)} %`,
    Number.isFinite(figure('p50')) ? `${(figure('p50') / 1e6).toFixed(0)} ms` : 'n/a',
    `${(figure('vain-share') * 100).toFixed(1)} %`,
    Number.isFinite(figure('recovery'))
      ? `${(figure('recovery') / 1e9).toFixed(1)} s`
      : `over ${RECOVERY_LIMIT_MS / 1000} s`,
    onSchedule >= MIN_ON_SCHEDULE_SHARE ? 'yes' : `**no**: ${Math.floor(onSchedule * 100)} % on schedule`,
  ];
}

function curveOf({ name, sides }: Result): LoadCurve {
  const { system, side } = SUBJECTS.find((subject) => subject.name === name)!;
  const points = LOADS.map((load) => ({
    offered: load,
    answered: medianOf(sides[SIDE]!, `${load} capacity-share`),
    isOnSchedule: onScheduleShare(sides[SIDE]!, load) >= MIN_ON_SCHEDULE_SHARE,
  }));
  return { system, isBaseline: side === 'baseline', points };
}
