import { AgentInvoker, type OptionSources } from '../../agrona/internal.ts';
import { ConsensusModuleAgent } from './consensus-module-agent.ts';
import { type ConsensusModuleContext, createContext } from './context.ts';
import type { ConsensusModuleOptions } from './options.ts';
import { Resources } from './resources.ts';

/**
 * The consensus module of a member: it agrees with the others on one log, which the services of its node apply.
 *
 *     const consensusModule = ConsensusModuleEngine.launch({ clusterMembers, ... });
 *     loop.add(consensusModule.invoker);
 *
 * Upstream: `io.aeron.cluster.ConsensusModule`.
 */
export class ConsensusModuleEngine {
  readonly context: ConsensusModuleContext;
  /** Runs the consensus module: call `start`, then `invoke` repeatedly, then `close`. */
  readonly invoker: AgentInvoker;

  private constructor(context: ConsensusModuleContext) {
    this.context = context;
    const resources = new Resources(context);
    const agent = new ConsensusModuleAgent(context, resources);
    this.invoker = new AgentInvoker(resources.logErrorHandler, resources.errorCounter, agent);
  }

  /**
   * Creates a consensus module: claims its directory, connects to the driver, and waits for its counters, idling with
   * `idleStrategy`. The member recovers when the invoker runs.
   *
   * @throws AeronError CONFIGURATION, ACTIVE_MARK_FILE; ClusterError INVALID_CLUSTER_MEMBERS, ACTIVE_MODULE;
   * DriverTimeoutError; PlatformError
   */
  static launch(given: ConsensusModuleOptions, sources?: OptionSources): ConsensusModuleEngine {
    return new ConsensusModuleEngine(createContext(given, sources));
  }

  /** Closes the consensus module, after terminating its services. */
  close(): void {
    this.invoker.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
