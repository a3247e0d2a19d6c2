import { AeronError } from '../../agrona/internal.ts';
import { type Draw, type RunOptions, runSeeds } from '../../simulation/internal.ts';
import type { AnyService, EffectsOf, ServiceClient } from '../definition/mod.ts';
import type { StateOf } from './mock-cluster.ts';
import { withQuickEffects } from './simulated-effects.ts';
import { FAULTS, type Fault, play, type Scenario } from './simulated-run.ts';

export interface SimulateOptions<Defined> extends RunOptions {
  /**
   * One step of a client: makes some calls. It must not await anything but the client. Rejections are expected, and end
   * the step; any other error fails the test, so the workload can contain assertions. Take random values from `draw`,
   * so that a seed always produces the same run.
   */
  readonly workload: (client: ServiceClient<Defined>, draw: Draw) => unknown;
  /** Checks the state after each command and timer. It throws or returns false if the state is wrong. */
  readonly invariant?: (state: StateOf<Defined>) => unknown;
  /**
   * Fakes for the effects of the service, or a function that creates them for each run. They run twice, late and out of order, and
   * must not wait for real timers or I/O. Effects without a fake stay pending.
   */
  readonly effects?: NoInfer<Partial<EffectsOf<Defined>> | ((draw: Draw) => Partial<EffectsOf<Defined>>)>;
  /** The number of cluster members; 3 by default. */
  readonly members?: number;
  /** The faults that may occur during the run; all by default. */
  readonly faults?: readonly Fault[];
  /**
   * The previous version of the service, to test an upgrade. The cluster first runs this version. Then the members are
   * replaced one by one while the clients continue, and switch to the new version. If both have the same `version`, all members
   * restart from a snapshot instead. Both versions use the same workload; the invariant applies only to the new one.
   */
  readonly previous?: unknown;
  /**
   * With `previous`: switches as `aeron deploy` does, with its checks of the state, while calls and faults continue. No member is
   * replaced, and both may have the same `version`.
   */
  readonly deploy?: boolean;
}

/**
 * Runs a service in simulated clusters with failing members and clients. If a check fails, it throws an error with the
 * story of the failure. It works in every test runner:
 *
 *     it('keeps the sum of all accounts', () =>
 *       simulate(ledger, {
 *         workload: async (client, draw) => {
 *           const [from, to] = draw.some(['ada', 'bob', 'eve'], 2);
 *           await client.transfer({ from, to, amount: BigInt(draw.between(1, 9)) });
 *         },
 *         invariant: ({ accounts }) => [...accounts.values()].reduce((sum, balance) => sum + balance, 0n) === 300n,
 *       }));
 *
 * It checks your invariant after each command and timer. It also checks that all members have the same state at each
 * log position, that this is the state without any failures, and that the results of all clients are linearizable.
 *
 * The simulated members run in one process, and share the variables of your modules. To detect state that is kept in
 * such a variable by mistake, pass a function that defines the service and contains the variable: each member then has
 * its own copy, and loses it when it is killed.
 *
 * @throws InvariantError with the story, and the options that reproduce it; AeronError CONFIGURATION
 */
export async function simulate<Defined>(
  service: Defined | (() => Defined),
  options: SimulateOptions<Defined>,
): Promise<void> {
  if (options?.deploy === true && options.previous === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      'option deploy needs the option previous: the service that runs before the deploy',
    );
  }
  const ownOptions = { effects: ['object', 'function'], previous: ['object', 'function'], deploy: ['boolean'] };
  await runSeeds(options, ownOptions, FAULTS, (size) =>
    play({
      ...size,
      define: definerOf('the service', service),
      previous: options.previous === undefined ? undefined : definerOf('previous', options.previous),
      isDeploy: options.deploy === true,
      effects: options.effects as Scenario['effects'],
      workload: options.workload as Scenario['workload'],
      invariant: options.invariant as Scenario['invariant'],
    }),
  );
}

/** Leaves out the earlier versions that a definition has: only the option `previous` asks for an upgrade. */
function definerOf(name: string, service: unknown): () => AnyService {
  return () => {
    const defined = (typeof service === 'function' ? service() : service) as AnyService | undefined;
    if (defined?.effects === undefined) {
      throw new AeronError(
        'CONFIGURATION',
        `${name} must be a result of defineService, or a function that returns one`,
      );
    }
    return withQuickEffects({ ...defined, previous: undefined });
  };
}
