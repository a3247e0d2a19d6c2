import { durationMs } from '../../../src/kit/definition/mod.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { type SeedOutcome, type SuiteOptions, withoutOne } from '../../simulation/suites/suite.ts';
import { drawTableScenario, playTableScenario, simplerTableScenarios, TABLE_VISITS } from '../releases/table-run.ts';
import { FAULTS, type Fault, KitRun, type KitScenario, LIMIT_FAULTS } from './kit-run.ts';
import type { Release } from './notebook.ts';

const FAILURES = [
  'HANDLER_FAILED',
  'MEMORY_FULL',
  'RESULT_TOO_LONG',
  'STATE_TOO_LARGE',
  'TOO_MANY_TIMERS',
  'TOO_MANY_TOPICS',
];

/** Services of the kit in whole clusters. Its users wait for promises, so a run is asynchronous, unlike those of other suites. */
export const kitSuite = suiteOf(
  'kit',
  'a defined service against a model: calls, timers, topics, limits, and upgrades with and without a stop',
  drawScenario,
);

/** The same with few users, where every seed has an upgrade, hand-overs, and members that leave and join. */
const rolloutSuite = suiteOf(
  'changes',
  'a defined service whose version, tables, leader and members change at the same time',
  drawChanges,
);

/** Seeds 1000 to 1999, 3000 to 3999 and so on change a table by deploys instead. */
const changesTable = (seed: number): boolean => Math.floor(seed / 1000) % 2 === 1;

export const changesSuite = {
  ...rolloutSuite,
  visitable: [...rolloutSuite.visitable, ...TABLE_VISITS],
  run: (seed: number, options: SuiteOptions = {}) =>
    changesTable(seed) ? playTableScenario(drawTableScenario(seed), options) : rolloutSuite.run(seed, options),
  simplify: (seed: number) =>
    changesTable(seed)
      ? simplest(drawTableScenario(seed), playTableScenario, simplerTableScenarios)
      : rolloutSuite.simplify(seed),
};

function suiteOf(name: string, description: string, scenarioOf: (seed: number) => KitScenario) {
  return {
    name,
    description,
    visitable: [
      ...[...FAULTS, ...LIMIT_FAULTS].map((fault) => `fault: ${fault}`),
      ...FAILURES.filter((code) => code !== 'RESULT_TOO_LONG').map((code) => `timer: waits at ${code}`),
      ...['timer: retried', 'timer: before a command', 'fault: long outage'],
      ...['handOver', 'removeMember', 'addMember'].map((change) => `change: ${change}`),
      ...['command', 'timer', 'NO', ...FAILURES].map((outcome) => `outcome: ${outcome}`),
      ...['CANCELLED', 'CLOSED', 'CLIENT_FORGOTTEN', 'RESULT_FORGOTTEN'].map((code) => `call: ${code} unknown`),
      ...['topic: message', 'topic: gap', 'switch: done', 'switch: a kill in it', 'switch: a removal in it'],
    ],
    run: (seed: number, options: SuiteOptions = {}) => play(scenarioOf(seed), options),
    simplify: (seed: number) => simplest(scenarioOf(seed), play, simpler),
  };
}

/** Simplifies a scenario for as long as it still fails. */
export async function simplest<S>(
  first: S,
  play: (scenario: S, options: SuiteOptions) => Promise<SeedOutcome>,
  simpler: (scenario: S) => readonly S[],
): Promise<SeedOutcome> {
  let scenario = first;
  let outcome = await play(scenario, {});
  for (let way = 0; way < simpler(scenario).length; way++) {
    const next = await play(simpler(scenario)[way]!, {});
    if (next.failure !== undefined) {
      [scenario, outcome, way] = [simpler(scenario)[way]!, next, -1];
    }
  }
  return outcome;
}

async function play(scenario: KitScenario, options: SuiteOptions): Promise<SeedOutcome> {
  const { releases, ...rest } = scenario;
  const run = new KitRun(scenario, options);
  const failure = await run.play().catch((error: Error) => error);
  return {
    seed: scenario.seed,
    scenario: [rest, ...releases].map((part) => JSON.stringify(part)),
    story: run.story.lines,
    visits: run.story.visits,
    traceHash: run.world.traceHash,
    durationNs: run.world.now,
    deliveredMessages: run.model.outcomes.size,
    failure: failure ?? undefined,
  };
}

function simpler(scenario: KitScenario): KitScenario[] {
  const { users, acts, faults, due, limitFaults, handOverMs, outageMs } = scenario;
  return [
    ...withoutOne(faults).map((fewer) => ({ ...scenario, faults: fewer })),
    ...withoutOne(due).map((fewer) => ({ ...scenario, due: fewer })),
    ...withoutOne(limitFaults).map((fewer) => ({ ...scenario, limitFaults: fewer })),
    ...(handOverMs > 0 ? [{ ...scenario, handOverMs: 0 }] : []),
    ...(outageMs > 0 ? [{ ...scenario, outageMs: 0 }] : []),
    ...(users > 1 ? [{ ...scenario, users: users >> 1 }] : []),
    ...(acts > 1 ? [{ ...scenario, acts: acts >> 1 }] : []),
  ];
}

function drawScenario(seed: number): KitScenario {
  const draw = Draw.seeded(seed, 'kit');
  const users = draw.magnitude(1, 12);
  const faults = draw.some(FAULTS, draw.between(0, FAULTS.length));
  const limits = Draw.seeded(seed, 'limit faults');
  return {
    seed,
    members: draw.pick([1, 3, 3]),
    users,
    acts: Math.ceil(draw.between(30, 80) / Math.sqrt(users) / 2),
    loss: draw.pick([0, 0.01, 0.05]),
    hasCopies: draw.chance(0.5),
    faults,
    // Many runs have time for only one or two faults.
    due: faults.includes('rollout') && draw.chance(0.5) ? ['rollout'] : [],
    limitFaults: limits.some(LIMIT_FAULTS, limits.between(0, LIMIT_FAULTS.length)),
    handOverMs: draw.pick([0, 0, 5000]),
    // Longer than a key is promised, and longer than it stays.
    outageMs: Draw.seeded(seed, 'outage').pick([0, 0, 0, 0, 0, 0, durationMs('90m'), durationMs('8d')]),
    releases: [1, 2, 3].map((version) => drawRelease(draw, version)),
  };
}

function drawChanges(seed: number): KitScenario {
  const draw = Draw.seeded(seed, 'changes');
  const faults: Fault[] = ['rollout', 'shrink', draw.pick(['kill', 'kill all', 'separate', 'snapshot'])];
  return {
    ...drawScenario(seed),
    members: 3,
    users: draw.between(1, 2),
    acts: 1,
    faults,
    due: draw.some(faults, faults.length),
    handOverMs: draw.magnitude(1500, 6000),
  };
}

function drawRelease(draw: Draw, version: number): Release {
  const limit = (tight: number, wide: number) => (draw.chance(0.3) ? tight : wide);
  return {
    version,
    history: draw.pick([1, 5, 1000]),
    limits: {
      maxClients: limit(draw.between(2, 5), 10_000),
      clientTimeoutMs: limit(2000, 86_400_000),
      maxInFlight: limit(draw.between(1, 9), 4096),
      maxResultLength: limit(5000, 120_000),
      maxTimers: limit(draw.between(1, 6), 1_000_000),
      maxTopics: limit(1, 1000),
      maxStateLength: limit(20_000, 1e9),
    },
  };
}
