import { MILLISECOND_NS } from '../numbers.ts';
import type { DispatchedAgent } from './agent.ts';
import { AgentInputs } from './agent-inputs.ts';
import type { AgentInvoker } from './agent-invoker.ts';
import type { IdleStrategy } from './idle-strategy.ts';

/** How long duty cycles may leave out an agent. Its timeouts and the requests of operators give no hint. */
const LONGEST_REST_NS = 10 * MILLISECOND_NS;
/** The work count of a few short messages. The driver counts bytes. */
const LIGHT_WORK = 1024;

/** The media driver of a loop, which is its first agent. */
export interface LoopDriver {
  /** The time at which the current duty cycle began. */
  readonly nowNs: number;
  /** Whether it has nothing to do until a datagram arrives or a deadline comes. */
  readonly isDrained: boolean;
  /** Whether hints announce all news for its clients: they all run in this thread, and no resource or limit has just changed. */
  hintsAll(localClientCount: number): boolean;
}

interface Member {
  readonly invoker: AgentInvoker;
  /** Whether the agent is on the call stack: it waits, and the other agents run meanwhile. */
  isBusy: boolean;
  /** Its agent, if duty cycles may leave it out. */
  readonly dispatched: DispatchedAgent | undefined;
  /** Whether it has nothing to do before an input or `dueNs`. */
  isResting: boolean;
  /** While it rests: its `nextDeadlineNs`. */
  deadlineNs: number;
  dueNs: number;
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
  #driver: LoopDriver | undefined;
  /** Whether each agent with a part in the last duty cycle has finished its work. */
  #isFinished: boolean = false;

  /**
   * @param threadIdleStrategy idles the thread when no component has work
   * @param endCycle sends, and returns its work count. It runs after the agents, and before a service that has much to do.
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

  /**
   * From now on, an agent without input or a due deadline is left out of duty cycles, while the driver `hintsAll`.
   * @internal
   */
  dispatchBy(driver: LoopDriver): void {
    this.#driver = driver;
  }

  /**
   * Whether the thread may sleep on its sockets after a duty cycle. After much work, more is likely to have arrived.
   * @internal
   */
  isDrainedAfter(workCount: number): boolean {
    return workCount === 0 || (workCount < LIGHT_WORK && this.#isFinished && this.#driver?.isDrained === true);
  }

  /** Adds an agent, and starts it if needed while the others continue to run. */
  add(invoker: AgentInvoker): void {
    const agent = invoker.agent as DispatchedAgent;
    // Components can share an Aeron client.
    const hasOwnInputs =
      agent.inputs instanceof AgentInputs &&
      !this.#members.some(({ dispatched }) => dispatched?.inputs === agent.inputs);
    const dispatched = hasOwnInputs ? agent : undefined;
    const member = { invoker, isBusy: true, dispatched, isResting: false, deadlineNs: 0, dueNs: 0 };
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

  /** Runs one duty cycle of each agent that is neither on the call stack nor resting without input. Returns the work count. */
  doWork(): number {
    const members = this.#members;
    let workCount = members.length > 0 ? this.#invoke(members[0]!) : 0;
    const driver = this.#driver;
    const isByEvent = this.#waiting === 0 && driver?.hintsAll(members.length - 1) === true;
    this.#isFinished = isByEvent;
    for (let i = 1; i < members.length; i++) {
      const member = members[i]!;
      if (!member.isBusy && member.invoker.isRunning && (member.invoker.agent as DispatchedAgent).mayRunLong === true) {
        workCount += this.#endCycle?.() ?? 0;
      }
      if (isByEvent && member.dispatched !== undefined && !member.isBusy && member.invoker.isRunning) {
        workCount += this.#dispatch(member, member.dispatched, driver.nowNs);
      } else {
        this.#isFinished = false;
        workCount += this.#invoke(member);
      }
    }
    workCount += this.#endCycle?.() ?? 0;
    for (let i = 1; this.#isFinished && i < members.length; i++) {
      this.#isFinished = !members[i]!.dispatched!.inputs.isRaised;
    }
    return workCount;
  }

  /** The earliest deadline of the agents (`Agent.nextDeadlineNs`); the current time while one of them waits. */
  nextDeadlineNs(): number {
    let deadlineNs = this.#waiting > 0 ? 0 : Number.POSITIVE_INFINITY;
    for (let i = 0; i < this.#members.length; i++) {
      const member = this.#members[i]!;
      const isKnown = member.isResting && !member.dispatched!.inputs.isRaised;
      const ownNs = isKnown ? member.deadlineNs : member.invoker.agent.nextDeadlineNs?.();
      deadlineNs = Math.min(deadlineNs, ownNs ?? deadlineNs);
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
    this.#driver = undefined;
    for (let member = this.#members.at(-1); member !== undefined; member = this.#members.at(-1)) {
      member.isBusy = true;
      member.invoker.close();
      this.#members.pop();
    }
  }

  #invoke(member: Member): number {
    if (member.isBusy) {
      return 0;
    }
    member.isResting = false;
    member.isBusy = true;
    try {
      return member.invoker.invoke();
    } finally {
      member.isBusy = false;
    }
  }

  #dispatch(member: Member, agent: DispatchedAgent, nowNs: number): number {
    const { inputs } = agent;
    if (member.isResting && !inputs.isRaised && nowNs < member.dueNs && !agent.hasInput(nowNs)) {
      return 0;
    }
    inputs.beginCycle();
    const workCount = this.#invoke(member);
    inputs.endCycle(workCount);
    this.#isFinished &&= inputs.isFinished;
    if (!inputs.isRaised && member.invoker.isRunning) {
      member.isResting = true;
      member.deadlineNs = agent.nextDeadlineNs?.() ?? Number.POSITIVE_INFINITY;
      member.dueNs = Math.min(member.deadlineNs, nowNs + LONGEST_REST_NS);
    }
    return workCount;
  }
}
