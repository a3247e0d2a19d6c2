import type { SimulatedHost, SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import type { SimulatedMediaDriver } from '../../../../src/simulation/simulated-media-driver.ts';
import type { Story } from '../../../../src/simulation/story.ts';
import type { Content } from './content.ts';
import type { Excuses } from './excuses.ts';
import type { Journals } from './journal.ts';

/** The shared state of the programs of a run. */
export interface Stage {
  readonly world: SimulatedWorld;
  readonly story: Story;
  readonly content: Content;
  readonly journals: Journals;
  readonly excuses: Excuses;
  /** Whether the faults have ended: subscribers are no longer slow, and clients that end are not restarted. */
  readonly isCalm: boolean;
  /** Whether the network may corrupt data. */
  readonly isDamaging: boolean;
  /** Whether all clients are closing. */
  readonly isEnding: boolean;
  /** Virtual time since the traffic began. */
  readonly trafficNs: number;
  host(name: string): HostStage;
  /** Called with the error of a promise that nothing waits for. */
  onLateError(error: unknown): void;
  /**
   * Ends the run because an invariant is violated.
   * @throws InvariantError
   */
  fail(message: string): never;
}

export interface HostStage {
  readonly host: SimulatedHost;
  readonly driver: SimulatedMediaDriver;
  /** Whether the driver is alive and not paused. */
  readonly isServing: boolean;
}
