import type { AgentInvoker } from './agent-invoker.ts';
import type { IdleStrategy } from './idle-strategy.ts';

interface Member {
  readonly invoker: AgentInvoker;
  /** Whether the agent is on the call stack: it waits, and the other agents run meanwhile. */
  isBusy: boolean;
}

/**
 * Runs several components in one thread, each by its invoker, for example a whole cluster node.
 *
 * Unlike with a `CompositeAgent`, a component may wait, for example during its start or a snapshot. It then calls
 * `idleStrategy`, which runs a duty cycle of all other components; those that are already on the call stack are left
 * out. The thread only idles when no component has work.
 *
 *     const driver = DriverEngine.launch();
 *     const loop = new AgentLoop(driver.newIdleStrategy());
 *     loop.add(driver.sharedAgentInvoker);
 *     loop.add(ArchiveEngine.launch({ idleStrategy: loop.idleStrategy }).invoker);
 *     loop.run(() => isToldToStop);
 *
 * Add a component before those that depend on it: duty cycles run in that order, and closing in the opposite one. If
 * two components wait, the one that started to wait last must not depend on the other, which is below it on the call
 * stack.
 */
export class AgentLoop {
  /**
   * The idle strategy for the components. `idle(0)` runs a duty cycle of the others, and sleeps when none of them had
   * work.
   */
  readonly idleStrategy: IdleStrategy;
  readonly #threadIdleStrategy: IdleStrategy;
  readonly #members: Member[] = [];
  /** The number of idle calls of components on the call stack. */
  #waiting = 0;
  #isClosed = false;
  readonly #endCycle: (() => number) | undefined;

  /**
   * @param threadIdleStrategy idles the thread when no component has work
   * @param endCycle runs after the agents in each duty cycle, and returns its work count
   */
  constructor(threadIdleStrategy: IdleStrategy, endCycle?: () => number) {
    this.#endCycle = endCycle;
    this.#threadIdleStrategy = threadIdleStrategy;
    this.idleStrategy = {
      alias: 'agent-loop',
      idle: (workCount) => {
        if (workCount <= 0) {
          this.#waiting++;
          try {
            this.#threadIdleStrategy.idle(this.doWork());
          } finally {
            this.#waiting--;
          }
        }
      },
      reset: () => this.#threadIdleStrategy.reset(),
    };
  }

  /** Adds an agent, and starts it if needed while the others continue to run. */
  add(invoker: AgentInvoker): void {
    const member = { invoker, isBusy: true };
    this.#members.push(member);
    try {
      invoker.start();
    } finally {
      member.isBusy = false;
    }
  }

  /** Whether all agents run: none has failed to start, has terminated or was closed. */
  get isRunning(): boolean {
    return !this.#isClosed && this.#members.every(({ invoker }) => invoker.isRunning);
  }

  /** Runs one duty cycle of each agent that is not on the call stack. Returns the work count. */
  doWork(): number {
    let workCount = 0;
    for (let i = 0; i < this.#members.length; i++) {
      const member = this.#members[i]!;
      if (!member.isBusy) {
        member.isBusy = true;
        try {
          workCount += member.invoker.invoke();
        } finally {
          member.isBusy = false;
        }
      }
    }
    return workCount + (this.#endCycle?.() ?? 0);
  }

  /** The earliest deadline of the agents (`Agent.nextDeadlineNs`); the current time while one of them waits. */
  nextDeadlineNs(): number {
    let deadlineNs = this.#waiting > 0 ? 0 : Number.POSITIVE_INFINITY;
    for (const { invoker } of this.#members) {
      deadlineNs = Math.min(deadlineNs, invoker.agent.nextDeadlineNs?.() ?? deadlineNs);
    }
    return deadlineNs;
  }

  /**
   * Runs in the current thread until an agent ends or `shouldStop`, which is called in each round, returns true. Then
   * closes all agents.
   */
  run(shouldStop?: () => boolean): void {
    while (this.isRunning && shouldStop?.() !== true) {
      this.#threadIdleStrategy.idle(this.doWork());
    }
    this.close();
  }

  /** Closes all agents, the last one first. The others continue to run while one closes. */
  close(): void {
    if (this.#isClosed) {
      return;
    }
    this.#isClosed = true;
    for (let member = this.#members.at(-1); member !== undefined; member = this.#members.at(-1)) {
      member.isBusy = true;
      member.invoker.close();
      this.#members.pop();
    }
  }
}
