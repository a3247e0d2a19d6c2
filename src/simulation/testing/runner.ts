import { AeronError } from '../../agrona/internal.ts';
import { InvariantError } from '../invariant-error.ts';
import { playOrExplain, type RunOutcome, type RunSize } from '../shrink.ts';
import { checkInteger, checkOneOf, checkOptions, type OptionTypes, wrongValue } from './test-options.ts';

/** The options that `simulate` has for every kind of service. */
export interface RunOptions {
  /** The number of seeds to run, starting with 1, or a list of seeds; 10 by default. */
  readonly seeds?: number | readonly number[];
  /** The number of concurrent clients; 3 by default. */
  readonly clients?: number;
  /** The number of times that each client runs the workload; 20 by default. */
  readonly steps?: number;
}

/**
 * Checks the options of `simulate`, and plays each seed.
 * @param ownOptions the options that only this kind of service has
 * @throws AeronError CONFIGURATION; INVARIANT_BROKEN if a run fails, or if the workload never reaches the service
 */
export async function runSeeds<Fault extends string>(
  options: RunOptions & { readonly workload: unknown; readonly members?: number; readonly faults?: readonly Fault[] },
  ownOptions: OptionTypes,
  allFaults: readonly Fault[],
  play: (size: RunSize<Fault>) => Promise<RunOutcome>,
): Promise<void> {
  if (typeof options?.workload !== 'function') {
    throw new AeronError('CONFIGURATION', 'simulate needs the option workload: a function that calls its client');
  }
  checkOptions(options, { workload: [], seeds: [], clients: [], steps: [], faults: ['array'], ...ownOptions });
  const { seeds = 10, clients = 3, steps = 20, members = 3, faults = allFaults } = options;
  const list: readonly number[] | undefined = Array.isArray(seeds) ? seeds : undefined;
  const count = list?.length ?? (seeds as number);
  for (const [name, value] of Object.entries({ 'the number of seeds': count, clients, steps, members })) {
    checkInteger(name, value, 1);
  }
  for (const seed of list ?? []) {
    if (!Number.isFinite(seed)) {
      throw wrongValue('each seed', 'a finite number', seed);
    }
  }
  for (const fault of faults) {
    checkOneOf('fault', fault, allFaults);
  }
  // Judged over all seeds, because a fault may take the only call of a short run.
  let hasReachedService = false;
  for (let index = 0; index < count; index++) {
    const outcome = await playOrExplain({ seed: list?.[index] ?? index + 1, clients, steps, members, faults }, play);
    hasReachedService ||= outcome.hasReachedService;
  }
  if (!hasReachedService) {
    throw new InvariantError(
      'the simulation has tested nothing: the service has handled no call in any seed. The workload must call its client ' +
        `and await the result. If calls are denied, pass a user; if faults interrupt them, use more steps than ${steps}`,
    );
  }
}
