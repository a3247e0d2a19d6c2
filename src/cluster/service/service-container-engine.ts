import { AgentInvoker, type OptionSources, resolveOptions } from '../../agrona/internal.ts';
import { defaultPlatform } from '../../platform/mod.ts';
import { type GivenServiceOptions, SERVICE_OPTIONS, type ServiceOptions } from './api/container-options.ts';
import { ClusteredServiceAgent } from './clustered-service-agent.ts';
import { ContainerResources } from './container-resources.ts';

/**
 * Runs a service on a member of a cluster. It works with a consensus module on the same media driver, this project's or
 * upstream's.
 *
 *     const container = ServiceContainerEngine.launch({ clusteredService, clusterDir });
 *     loop.add(container.invoker);
 *
 * Upstream: `io.aeron.cluster.service.ClusteredServiceContainer`.
 */
export class ServiceContainerEngine {
  /** The options of the container, including defaults. */
  readonly options: ServiceOptions;
  /** Runs the container: call `start`, then `invoke` repeatedly, then `close`. */
  readonly invoker: AgentInvoker;

  private constructor(resources: ContainerResources) {
    this.options = resources.options;
    const agent = new ClusteredServiceAgent(resources);
    this.invoker = new AgentInvoker(resources.logErrorHandler, resources.errorCounter, agent);
  }

  /**
   * Creates a container: connects to the media driver and claims the mark file. Blocks until there is a driver.
   *
   * @throws AeronError CONFIGURATION, ACTIVE_MARK_FILE when another container uses the directory and the service id;
   *   DriverTimeoutError; PlatformError
   */
  static launch(given: GivenServiceOptions, givenSources?: OptionSources): ServiceContainerEngine {
    const platform = given.platform ?? given.aeron?.context.platform ?? defaultPlatform();
    const sources = givenSources ?? { environment: platform.environment };
    const options = resolveOptions(SERVICE_OPTIONS, given, sources);
    const resources = new ContainerResources(options, platform, sources);
    try {
      return new ServiceContainerEngine(resources);
    } catch (error) {
      resources.markFile.signalFailedStart();
      resources.close();
      throw error;
    }
  }

  get isClosed(): boolean {
    return this.invoker.isClosed;
  }

  /** Closes the container. Calls `onTerminate` of the service unless it was called before. */
  close(): void {
    this.invoker.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
