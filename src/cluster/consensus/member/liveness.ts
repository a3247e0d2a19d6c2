import { unexpectedClose } from '../../../client/internal.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { Resources } from '../resources.ts';

/**
 * Sends the heartbeats of the consensus module: to the driver through its Aeron client, and to tools through its mark
 * file.
 */
export class Liveness {
  readonly #context: ConsensusModuleContext;
  readonly #resources: Resources;

  constructor(context: ConsensusModuleContext, resources: Resources) {
    this.#context = context;
    this.#resources = resources;
  }

  /** Runs the conductor of the Aeron client once. Returns the amount of work done. */
  invokeAeron(): number {
    return this.#resources.aeron.conductorAgentInvoker!.invoke();
  }

  /**
   * Sends the heartbeats that are due. Call this about every 10 ms. Returns the amount of work done.
   * @throws AgentTerminationError when the Aeron client has closed
   */
  update(): number {
    const { aeron, markFile } = this.#resources;
    const workCount = this.invokeAeron();
    if (aeron.isClosed) {
      throw unexpectedClose();
    }
    markFile.keepAlive(this.#context.platform.clock.epochTimeMs());
    return workCount;
  }
}
