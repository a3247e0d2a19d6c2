import { AeronError } from '../../platform/mod.ts';
import type { AgentInputs } from './agent-inputs.ts';

/**
 * An active component. Its runner calls `onStart` once, then `doWork` repeatedly, and then `onClose` once, all in one
 * thread. None of these methods blocks or awaits.
 */
export interface Agent {
  /** A short, constant name: 'conductor', 'sender', ... */
  readonly roleName: string;
  onStart?(): void;
  /** Runs one duty cycle. Returns the amount of work done; 0 if there was none. */
  doWork(): number;
  /**
   * Returns the next time, by the clock of its platform, at which the agent has to be invoked even if no messages
   * arrive: when a timer expires, or a heartbeat is due. A time in the past means as soon as possible. Called before
   * the thread sleeps. Without this method, the agent may be invoked some 10 ms late.
   */
  nextDeadlineNs?(): number;
  /**
   * Called again and again when a node is told to end, which continues its duty cycles until this returns true. It has to
   * return true within a second or so, also when `doWork` is not called meanwhile.
   */
  prepareToClose?(): boolean;
  onClose?(): void;
}

/** An agent that an `AgentLoop` leaves out while it has no input and no due deadline. */
export interface DispatchedAgent extends Agent {
  readonly inputs: AgentInputs;
  /** Whether it has to run for something that gives no hint, such as a counter or a file. */
  hasInput(): boolean;
  /** Whether its next duty cycle may be long, so that the output of the agents before it should be sent first. */
  readonly mayRunLong?: boolean;
}

/** An agent throws this in `doWork` to terminate. Unless `isExpected` is true, it counts as an error. */
export class AgentTerminationError extends AeronError {
  readonly isExpected: boolean;

  constructor(message: string = 'agent terminates', options?: { isExpected?: boolean; cause?: unknown }) {
    super('AGENT_TERMINATION', message, options);
    this.isExpected = options?.isExpected ?? false;
  }
}

/** Runs several agents as one, in the given order. */
export class CompositeAgent implements Agent {
  readonly roleName: string;
  readonly #agents: readonly Agent[];
  /** The index of the next agent. After an agent has thrown, the next duty cycle continues with the one after it. */
  #nextIndex = 0;

  /** @throws AeronError CONFIGURATION when there is none */
  constructor(agents: readonly Agent[]) {
    if (agents.length === 0) {
      throw new AeronError('CONFIGURATION', 'a composite agent needs at least one agent');
    }
    this.#agents = [...agents];
    this.roleName = `[${agents.map((agent) => agent.roleName).join(',')}]`;
  }

  /** Starts every agent, even if one throws. @throws AggregateError of all errors */
  onStart(): void {
    this.#forEach('start', (agent) => agent.onStart?.());
  }

  doWork(): number {
    const agents = this.#agents;
    let workCount = 0;
    while (this.#nextIndex < agents.length) {
      workCount += agents[this.#nextIndex++]!.doWork();
    }
    this.#nextIndex = 0;
    return workCount;
  }

  /** Closes every agent, even if one throws. @throws AggregateError of all errors */
  onClose(): void {
    this.#forEach('close', (agent) => agent.onClose?.());
  }

  #forEach(what: string, action: (agent: Agent) => void): void {
    const errors: unknown[] = [];
    for (const agent of this.#agents) {
      try {
        action(agent);
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) {
      throw new AggregateError(errors, `${errors.length} of the agents ${this.roleName} failed to ${what}`);
    }
  }
}
