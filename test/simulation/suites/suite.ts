import { formatError } from '../../../src/agrona/internal.ts';
import type { SimulatedWorld, TraceEvent, WorldOptions } from '../../../src/platform/simulated/mod.ts';
import type { Story, StoryLine } from '../../../src/simulation/story.ts';

/** A kind of simulation. Each seed is one run, in which the same invariants must hold. */
export interface Suite {
  readonly name: string;
  /** The purpose of the suite, in one line. */
  readonly description: string;
  /** All events and states that runs can reach; see `SeedOutcome.visits`. */
  readonly visitable: readonly string[];
  /** Runs the scenario of a seed. Failures are returned, not thrown. */
  run(seed: number, options?: SuiteOptions): SeedOutcome;
  /** Simplifies the scenario of a failing seed for as long as it still fails. Returns the outcome of the simplest one. */
  simplify(seed: number): SeedOutcome;
}

export interface SuiteOptions extends Pick<WorldOptions, 'cryptography' | 'variablesOf'> {
  /** Called for every event in the world, in order: each datagram, each file operation. */
  readonly onTrace?: (event: TraceEvent) => void;
}

export interface SeedOutcome {
  readonly seed: number;
  /** A description of the scenario that was drawn from the seed. */
  readonly scenario: readonly string[];
  readonly story: readonly StoryLine[];
  /** How often the run has reached each event or state: kinds of faults, states of elections, ... */
  readonly visits: ReadonlyMap<string, number>;
  /** A hash of all events. Runs with the same hash were identical. */
  readonly traceHash: string;
  /** Duration of the run in virtual nanoseconds. */
  readonly durationNs: number;
  /** Number of messages that subscribers received. */
  readonly deliveredMessages: number;
  /** The first violated invariant or unexpected error; undefined when there was none. */
  readonly failure: Error | undefined;
}

/** One run of a suite. */
interface SimulatedRun {
  readonly world: Pick<SimulatedWorld, 'now' | 'traceHash'>;
  readonly story: Story;
  readonly deliveredMessages: number;
  /**
   * Runs the scenario.
   * @throws the first violated invariant or unexpected error
   */
  play(): void;
}

/** The definition of a suite with scenarios of type `S`. */
export interface SuiteParts<S> extends Pick<Suite, 'name' | 'description' | 'visitable'> {
  /** Draws all random values of a run from its seed. */
  draw(seed: number): S;
  /** Describes a scenario in words. */
  describe(scenario: S): readonly string[];
  newRun(scenario: S, options: SuiteOptions): SimulatedRun;
  /** Returns slightly simpler scenarios, each reduced in a different way, for example without one of its faults. */
  simpler(scenario: S): readonly S[];
}

export function newSuite<S>({ draw, describe, newRun, simpler, ...suite }: SuiteParts<S>): Suite {
  const play = (seed: number, scenario: S, options: SuiteOptions): SeedOutcome =>
    outcomeOf(seed, describe(scenario), newRun(scenario, options));
  return {
    ...suite,
    run: (seed, options = {}) => play(seed, draw(seed), options),
    simplify(seed) {
      let scenario = draw(seed);
      let outcome = play(seed, scenario, {});
      for (let way = 0; outcome.failure !== undefined;) {
        const candidate = simpler(scenario)[way];
        if (candidate === undefined) {
          break;
        }
        const next = play(seed, candidate, {});
        if (next.failure === undefined) {
          way++;
        } else {
          scenario = candidate;
          outcome = next;
        }
      }
      return outcome;
    },
  };
}

/** Returns all lists that result from removing one of the items. */
export function withoutOne<T>(items: readonly T[]): readonly (readonly T[])[] {
  return items.map((item) => items.filter((other) => other !== item));
}

function outcomeOf(seed: number, scenario: readonly string[], run: SimulatedRun): SeedOutcome {
  let failure: Error | undefined;
  try {
    run.play();
  } catch (error) {
    failure = error instanceof Error ? error : new Error(formatError(error));
  }
  return {
    seed,
    scenario,
    story: run.story.lines,
    visits: run.story.visits,
    traceHash: run.world.traceHash,
    durationNs: run.world.now,
    deliveredMessages: run.deliveredMessages,
    failure,
  };
}
