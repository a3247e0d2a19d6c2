import { Draw, type SeedOutcome } from '../../../src/simulation/internal.ts';
import { type SuiteOptions, withoutOne } from '../../../src/simulation/suite.ts';
import { simplest } from '../simulation/kit-suite.ts';
import { FAULTS, type Incident, MISTAKES, OperatorRun, type OperatorScenario } from './operator-run.ts';
import { STORAGE_MISTAKES } from './storage-mistakes.ts';

const STORAGE = Object.keys(STORAGE_MISTAKES) as (keyof typeof STORAGE_MISTAKES)[];

export const operatorSuite = {
  name: 'operator',
  description:
    'lost, foreign, cloned, old and damaged disks, changed code and restores, with other faults and live clients',
  visitable: [
    ...[...MISTAKES, ...STORAGE, ...FAULTS].map((fault) => `fault: ${fault}`),
    ...['ANSWERS_CHANGED', 'COPY_DIFFERS', 'IDENTITY_MISMATCH'].map((code) => `reported: ${code}`),
    ...['client: timeline changed', 'client: topic reset'],
  ],
  run: (seed: number, options: SuiteOptions = {}) => play(drawScenario(seed), options),
  simplify: (seed: number) =>
    simplest(drawScenario(seed), play, (scenario) =>
      withoutOne(scenario.incidents).map((incidents) => ({ ...scenario, incidents })),
    ),
};

function drawScenario(seed: number): OperatorScenario {
  const draw = Draw.seeded(seed, 'operator');
  const members = draw.chance(0.15) ? 1 : 3;
  // Nothing can save the only copy from a lost disk.
  const possible = MISTAKES.filter((mistake) => members > 1 || !['lost disk', 'foreign volume'].includes(mistake));
  const incidents: Incident[] = Array.from({ length: draw.pick([1, 1, 2]) }, () => ({
    mistakes: draw.some(possible, draw.between(1, 2)),
    faults: FAULTS.filter(() => draw.chance(0.5)),
  }));
  const loss = draw.pick([0, 0.01]);
  if (members > 1) {
    const mistake = draw.pick(STORAGE);
    const excluded: readonly string[] = STORAGE_MISTAKES[mistake];
    incidents.push({
      mistakes: [mistake],
      faults: FAULTS.filter((fault) => draw.chance(0.5) && !excluded.includes(fault)),
    });
  }
  return { seed, members, loss, incidents };
}

async function play(scenario: OperatorScenario, options: SuiteOptions): Promise<SeedOutcome> {
  const run = new OperatorRun(scenario, options);
  const failure = await run.play().catch((error: Error) => error);
  const { story, world } = run.site;
  return {
    seed: scenario.seed,
    scenario: [JSON.stringify(scenario)],
    story: story.lines,
    visits: story.visits,
    traceHash: world.traceHash,
    durationNs: world.now,
    deliveredMessages: run.customers.acknowledged.last,
    failure: failure ?? undefined,
  };
}
