import { createHash } from 'node:crypto';
import { ElectionState, electionStateName } from '../../../../src/cluster/protocol/mod.ts';
import { Draw } from '../../../../src/simulation/internal.ts';
import { newSuite, type Suite, withoutOne } from '../../../simulation/suites/suite.ts';
import { ElectionRun, type ElectionScenario, type Step } from './election-run.ts';

const SECOND_NS = 1_000_000_000;
/** More messages than a member gets while it may be deaf. */
const ALL = 1000;
const STATES = Object.values(ElectionState).filter((state) => state !== ElectionState.INIT);

/** When leaders are deposed, see `Deposition`: half of them when they have just committed something. */
const MOMENTS = ['NOMINATE', 'CANDIDATE_BALLOT', 'LEADER_LOG_REPLICATION', 'LEADER_REPLAY', 'CLOSED'] as const;

/** What can happen apart from depositions, the most frequent more than once. Each seed has its own choice. */
const KINDS = [
  'crash',
  'close',
  'snapshot',
  'fail',
  'restart',
  'restart',
  'pause',
  'pause',
  'stall',
  'continue',
  'continue',
  'isolate',
  'isolate',
  'part',
  'cut',
  'heal',
  'offer',
  'offer',
  'offer',
  'run',
  'run',
  'run',
  'await',
  'await',
] as const;

/**
 * The consensus cores of a few members, and the state that their modules replicate, with simple logs, disks, services and a
 * network. Nothing else runs, so a seed takes milliseconds, and goes through many elections.
 */
export const electionSuite: Suite = newSuite({
  name: 'election',
  description:
    'consensus cores alone: one leader per term, equal logs and sessions, nothing committed is lost, a leader in the end',
  visitable: STATES.map((state) => `election: ${electionStateName(state)}`).concat(
    'change: added',
    'change: removed',
    'change: DONE',
    'change: REFUSED',
    'change: NOT_LEADER',
  ),
  draw: drawElection,
  describe: ({ steps, ...rest }) => [JSON.stringify(rest), ...steps.map((step) => Object.values(step).join(' '))],
  newRun: (scenario) => {
    const run = new ElectionRun(scenario);
    return {
      story: run.story,
      world: {
        get now() {
          return run.world.nowNs;
        },
        get traceHash() {
          return createHash('sha256').update(JSON.stringify(run.story.lines)).digest('hex');
        },
      },
      get deliveredMessages() {
        return run.world.committed.length;
      },
      play: () => run.play(),
    };
  },
  simpler: (scenario) => withoutOne(scenario.steps).map((steps) => ({ ...scenario, steps })),
});

function drawElection(seed: number): ElectionScenario {
  const draw = Draw.seeded(seed, 'election');
  const size = draw.pick([1, 2, 3, 3, 3, 5, 5]);
  const scenario = {
    seed,
    size,
    isReordering: draw.chance(0.2),
    loss: draw.pick([0, 0.05, 0.2]),
    leaderHeartbeatTimeoutNs: draw.pick([1, 2, 10]) * SECOND_NS,
    steps: drawSteps(draw, size),
  };
  return seed % 2 === 1 ? withChanges(draw, scenario) : scenario;
}

/** Adds requests of an operator, each of which has some time before the next step. */
function withChanges(draw: Draw, scenario: ElectionScenario): ElectionScenario {
  const share = draw.real(0.5);
  const { size } = scenario;
  const kinds =
    size > 1 && draw.chance(0.8) ? (['transfer', 'add', 'add', 'add again', 'remove', 'remove'] as const) : undefined;
  const request = (): Step => {
    const what = kinds === undefined ? 'transfer' : draw.pick(kinds);
    return what === 'transfer'
      ? { what, successor: draw.between(-1, size - 1) }
      : { what, id: draw.between(0, size - 1) };
  };
  const change = (): Step[] => [
    request(),
    { what: 'run', rounds: draw.chance(0.5) ? draw.magnitude(1, 100) : draw.between(200, 500) },
  ];
  return {
    ...scenario,
    founders: kinds === undefined ? size : draw.between(1, size),
    steps: scenario.steps.flatMap((step) => (draw.chance(share) ? [...change(), step] : [step])),
  };
}

function drawSteps(draw: Draw, size: number): readonly Step[] {
  const kinds = ['depose', ...draw.some(KINDS, draw.between(0, KINDS.length))] as const;
  const steps: Step[] = [];
  for (const length = draw.between(10, 150); steps.length < length;) {
    const kind = draw.pick(kinds);
    if (kind === 'depose') {
      steps.push(...Array.from({ length: draw.between(1, 8) }, () => drawDeposition(draw)));
    } else {
      steps.push(drawStep(draw, size, kind));
    }
  }
  return steps;
}

function drawDeposition(draw: Draw): Step {
  return {
    what: 'depose',
    once: draw.chance(0.5) ? 'commit' : draw.pick(MOMENTS),
    afterRounds: draw.chance(0.6) ? 0 : draw.magnitude(1, 100),
    meanwhile: draw.pick(['pause', 'pause', 'stall', 'continue']),
    heard: draw.pick([0, 1, ALL, ALL]),
  };
}

function drawStep(draw: Draw, size: number, kind: (typeof KINDS)[number]): Step {
  const someone = () => draw.between(0, size - 1);
  switch (kind) {
    case 'part':
      return { what: kind, group: draw.between(0, 2 ** size - 1) };
    case 'cut':
      return { what: kind, one: someone(), other: someone() };
    case 'heal':
      return { what: kind };
    case 'offer':
      return { what: kind, count: draw.between(1, 5) };
    case 'run':
      return { what: kind, rounds: draw.magnitude(1, 1000) };
    case 'await':
      return { what: kind, state: electionStateName(draw.pick(STATES)) };
    default:
      return { what: kind, member: draw.pick([someone(), 'leader', 'awaited']) };
  }
}
