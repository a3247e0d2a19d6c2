import type { SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import type { Story } from '../../../../src/simulation/story.ts';
import type { LogJournal } from './log-journal.ts';
import type { ClusterScenario, Edge } from './scenario.ts';

/** The shared state of the parts of a run. */
export interface ClusterStage {
  readonly world: SimulatedWorld;
  readonly story: Story;
  /** One journal for each service. */
  readonly journals: readonly LogJournal[];
  readonly scenario: ClusterScenario;
  readonly ingressEndpoints: string;
  readonly keys: readonly string[];
  /** Whether clients must stop sending requests. */
  readonly isEnding: boolean;
  /** Called when a member has reached a state for which faults may wait. */
  onEdge(edge: Edge, memberId: number): void;
  /** Called in each handler of a service. */
  onApplied(memberId: number, logPosition: number, what: string): void;
  /**
   * Ends the run.
   * @throws InvariantError
   */
  fail(message: string): never;
}
