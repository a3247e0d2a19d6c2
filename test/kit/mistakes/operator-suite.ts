import { Draw } from '../../../src/simulation/internal.ts';
import { type SeedOutcome, type SuiteOptions, withoutOne } from '../../simulation/suites/suite.ts';
import { simplest } from '../simulation/kit-suite.ts';
import { FAULTS, type Incident, MISTAKES, OperatorRun, type OperatorScenario } from './operator-run.ts';
import { CIRCUMSTANCES, drawRepairScenario, HARMS, RepairRun, type RepairScenario } from './repair-run.ts';
import type { Site } from './site.ts';
import { STORAGE_MISTAKES } from './storage-mistakes.ts';

const STORAGE = Object.keys(STORAGE_MISTAKES) as (keyof typeof STORAGE_MISTAKES)[];

export const operatorSuite = {
  name: 'operator',
  description:
    'lost, foreign, cloned, old and damaged disks, changed code and restores, with other faults and live clients; then all repairs together',
  visitable: [
    ...[...MISTAKES, ...STORAGE, ...FAULTS, ...HARMS, ...CIRCUMSTANCES].map((fault) => `fault: ${fault}`),
    ...['copied', 'of unreadable files', 'interrupted', 'old log kept', 'by the operator'].map(
      (what) => `repair: ${what}`,
    ),
    ...['ANSWERS_CHANGED', 'COPY_DIFFERS', 'IDENTITY_MISMATCH'].map((code) => `reported: ${code}`),
    ...['client: timeline changed', 'client: topic reset'],
  ],
  /** A seed has two parts: the mistakes with a kit service, and the repairs with one whose entries can be found on the disks. */
  async run(seed: number, options: SuiteOptions = {}): Promise<SeedOutcome> {
    const first = await play(drawScenario(seed), options);
    return first.failure === undefined ? joined(first, await playRepairs(drawRepairScenario(seed), options)) : first;
  },
  async simplify(seed: number): Promise<SeedOutcome> {
    const first = await play(drawScenario(seed), {});
    return first.failure === undefined
      ? simplest(drawRepairScenario(seed), playRepairs, withoutAnIncident)
      : simplest(drawScenario(seed), play, withoutAnIncident);
  },
};

function withoutAnIncident<Scenario extends { readonly incidents: readonly unknown[] }>(
  scenario: Scenario,
): Scenario[] {
  return withoutOne(scenario.incidents).map((incidents) => ({ ...scenario, incidents }));
}

function joined(first: SeedOutcome, second: SeedOutcome): SeedOutcome {
  const visits = new Map(first.visits);
  for (const [what, count] of second.visits) {
    visits.set(what, (visits.get(what) ?? 0) + count);
  }
  return {
    ...second,
    scenario: [...first.scenario, ...second.scenario],
    story: [...first.story, ...second.story],
    visits,
    traceHash: `${first.traceHash} ${second.traceHash}`,
    durationNs: first.durationNs + second.durationNs,
    deliveredMessages: first.deliveredMessages + second.deliveredMessages,
  };
}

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
  return outcomeOf(scenario, run.site, run.customers.acknowledged.last, failure);
}

async function playRepairs(scenario: RepairScenario, options: SuiteOptions): Promise<SeedOutcome> {
  const run = new RepairRun(scenario, options);
  const failure = await run.play().catch((error: Error) => error);
  return outcomeOf(scenario, run.site, run.site.acknowledged.size, failure);
}

function outcomeOf(
  scenario: { readonly seed: number },
  { story, world }: Pick<Site, 'story' | 'world'>,
  deliveredMessages: number,
  failure: unknown,
): SeedOutcome {
  return {
    seed: scenario.seed,
    scenario: [JSON.stringify(scenario)],
    story: story.lines,
    visits: story.visits,
    traceHash: world.traceHash,
    durationNs: world.now,
    deliveredMessages,
    failure: failure as Error | undefined,
  };
}
