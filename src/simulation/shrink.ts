import { messageOf } from '../agrona/internal.ts';
import { InvariantError } from './invariant-error.ts';
import { formatStoryLine, type StoryLine } from './story.ts';

/** The options of `simulate` that reproduce a run. */
export interface RunSize<Fault extends string = string> {
  readonly seed: number;
  readonly members: number;
  readonly clients: number;
  readonly steps: number;
  readonly faults: readonly Fault[];
}

export interface RunOutcome {
  readonly failure: unknown;
  readonly story: readonly StoryLine[];
  readonly hasReachedService: boolean;
}

/** The maximum number of replays to find a shorter scenario for a failure. */
const MAX_REPLAYS = 10;
/** The maximum number of lines printed from the end of a story. */
const MAX_LINES = 50;

/**
 * Plays a scenario. If it fails, searches for smaller ones that also fail.
 * @throws InvariantError that describes the smallest
 */
export async function playOrExplain<Scenario extends RunSize>(
  scenario: Scenario,
  play: (scenario: Scenario) => Promise<RunOutcome>,
): Promise<RunOutcome> {
  let smallest = scenario;
  let shortest = await play(scenario);
  if (shortest.failure === undefined) {
    return shortest;
  }
  let candidates = smallerThan(scenario);
  for (let replays = 0; replays < MAX_REPLAYS && candidates.length > 0; replays++) {
    const candidate = candidates.shift()!;
    const result = await play(candidate);
    if (result.failure !== undefined) {
      smallest = candidate;
      shortest = result;
      candidates = smallerThan(candidate);
    }
  }
  const { failure, story } = shortest;
  const { seed, clients, steps, faults } = smallest;
  const lines = story.slice(-MAX_LINES).map(formatStoryLine);
  const left = story.length - lines.length;
  const again = `seeds: [${seed}], clients: ${clients}, steps: ${steps}, faults: [${faults.map((fault) => `'${fault}'`).join(', ')}]`;
  throw new InvariantError(
    [
      `seed ${seed}: ${messageOf(failure).trim()}`,
      '',
      ...(left > 0 ? [`(${left} lines before)`] : []),
      ...lines,
      '',
      `To repeat it: simulate(service, { ...options, ${again} })`,
    ].join('\n'),
    { cause: failure },
  );
}

/** Returns smaller scenarios, ordered by how much they save. */
function smallerThan<Scenario extends RunSize>(scenario: Scenario): Scenario[] {
  const { clients, steps, faults } = scenario;
  return [
    ...(faults.length > 0 ? [{ ...scenario, faults: [] }] : []),
    ...(steps > 1
      ? [
          { ...scenario, steps: Math.ceil(steps / 4) },
          { ...scenario, steps: Math.ceil(steps / 2) },
        ]
      : []),
    ...(clients > 1 ? [{ ...scenario, clients: clients - 1 }] : []),
    ...(faults.length > 1 ? faults.map((fault) => ({ ...scenario, faults: [fault] })) : []),
    ...(steps > 1 ? [{ ...scenario, steps: steps - 1 }] : []),
  ];
}
