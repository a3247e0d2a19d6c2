import { MILLISECOND_NS } from '../numbers.ts';
import type { DispatchedAgent } from './agent.ts';
import { AgentInputs } from './agent-inputs.ts';
import type { AgentInvoker } from './agent-invoker.ts';
import type { IdleStrategy } from './idle-strategy.ts';

/**
 * Timeouts and the requests of Java's tools give no hint, so agents poll for them. After the first of these times, they do so when
 * the thread is awake for any deadline, usually a heartbeat. Only after the second do they wake it themselves.
 */
const POLL_INTERVAL_NS = 10 * MILLISECOND_NS;
const LONGEST_POLL_INTERVAL_NS = 25 * MILLISECOND_NS;
/** Without input for this long, no call is on its way, and any wake-up serves for periodic work. Peers then answer each other's frames at once. */
const PAUSE_NS = 2 * MILLISECOND_NS;
/** The work count of a few short messages. The driver counts bytes. */
const LIGHT_WORK = 1024;

/** The media driver of a loop, which is its first agent. */
export interface LoopDriver {
  /** The time at which the current duty cycle began. */
  readonly nowNs: number;
  /** Whether it has nothing to do until a datagram arrives or a deadline comes. */
  readonly isDrained: boolean;
  /** See `AgentInputs.defersPeriodicWork`. */
  deferPeriodicWork?(defers: boolean): void;
  /** Whether hints announce all news for its clients: they all run in this thread, and no resource or limit has just changed. */
  hintsAll(localClientCount: number): boolean;
}

/** Which agents run: those with input and only for that, also those with work that is due, or all. */
type Turn = 'input' | 'due' | 'all';

interface Member {
  readonly invoker: AgentInvoker;
  /** Whether the agent is on the call stack: it waits, and the other agents run meanwhile. */
  isBusy: boolean;
  /** Its agent, if duty cycles may leave it out. */
  readonly dispatched: DispatchedAgent | undefined;
  /** The time until which it has nothing to do without an input; undefined while it has work. */
  restsUntilNs: number | undefined;
  /** The time of its last periodic work. */
  polledNs: number;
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
  /** The turn with which the next duty cycle begins. */
  #firstTurn: Turn = 'all';
  /** The last time at which an agent had input. */
  #inputNs: number = 0;
  /** Whether each agent with a part in the last turn has finished its work. */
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
    return (
      workCount === 0 ||
      (workCount < LIGHT_WORK && this.#isFinished && !this.#members.some(isRaised) && this.#driver?.isDrained === true)
    );
  }

  /** Adds an agent, and starts it if needed while the others continue to run. */
  add(invoker: AgentInvoker): void {
    const agent = invoker.agent as DispatchedAgent;
    // Components can share an Aeron client.
    const hasOwnInputs =
      agent.inputs instanceof AgentInputs &&
      !this.#members.some(({ dispatched }) => dispatched?.inputs === agent.inputs);
    const dispatched = hasOwnInputs ? agent : undefined;
    const member = { invoker, isBusy: true, dispatched, restsUntilNs: undefined, polledNs: 0 };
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

  /**
   * Runs one duty cycle, and returns its work count. In a member's loop, a call is served before any periodic work:
   *
   *     wait -> receive -> agents with input -> send -> the same for the work that is due, if a deadline has come or no call did
   */
  doWork(): number {
    let workCount = 0;
    if (this.#firstTurn === 'input' && this.#waiting === 0) {
      workCount = this.#receive('input') + this.#runAgents('input') + this.#send();
      if (this.#firstTurn === 'input' && this.#driver!.nowNs < this.#inputNs + PAUSE_NS && !this.#isDue) {
        return workCount;
      }
    }
    workCount += this.#receive('due') + this.#runAgents('due') + this.#send();
    if (this.#firstTurn !== 'all') {
      this.#firstTurn = this.#isDue ? 'due' : 'input';
    }
    return workCount;
  }

  /**
   * The time until which the thread may sleep: the earliest deadline of the agents (`Agent.nextDeadlineNs`) and of their polls. It is
   * in the past while one of them waits.
   */
  nextDeadlineNs(): number {
    let deadlineNs = this.#waiting > 0 ? 0 : Number.POSITIVE_INFINITY;
    for (let i = 0; i < this.#members.length; i++) {
      const member = this.#members[i]!;
      const ownNs = (isRaised(member) ? undefined : member.restsUntilNs) ?? member.invoker.agent.nextDeadlineNs?.();
      const pollNs = this.#firstTurn === 'all' ? deadlineNs : member.polledNs + LONGEST_POLL_INTERVAL_NS;
      deadlineNs = Math.min(deadlineNs, ownNs ?? deadlineNs, pollNs);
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
    this.#driver?.deferPeriodicWork?.(false);
    this.#driver = undefined;
    this.#firstTurn = 'all';
    for (let member = this.#members.at(-1); member !== undefined; member = this.#members.at(-1)) {
      member.isBusy = true;
      member.invoker.close();
      this.#members.pop();
    }
  }

  get #isDue(): boolean {
    const { nowNs } = this.#driver!;
    for (let i = 0; i < this.#members.length; i++) {
      const { restsUntilNs, polledNs } = this.#members[i]!;
      if (nowNs >= polledNs + LONGEST_POLL_INTERVAL_NS || (restsUntilNs !== undefined && nowNs >= restsUntilNs)) {
        return true;
      }
    }
    return false;
  }

  /** Runs the first agent, which is the driver if there is one. */
  #receive(turn: Turn): number {
    const first = this.#members[0];
    this.#driver?.deferPeriodicWork?.(turn === 'input');
    const workCount = first === undefined ? 0 : this.#invoke(first);
    if (first !== undefined && turn === 'due') {
      first.polledNs = this.#driver?.nowNs ?? 0;
    }
    return workCount;
  }

  /** Runs the other agents, except those on the call stack. Without hints for all their inputs, all of them run. */
  #runAgents(turn: Turn): number {
    const members = this.#members;
    const driver = this.#driver;
    const hasHints = this.#waiting === 0 && driver?.hintsAll(members.length - 1) === true;
    let workCount = 0;
    this.#firstTurn = hasHints ? turn : 'all';
    this.#isFinished = hasHints;
    for (let i = 1; i < members.length; i++) {
      const member = members[i]!;
      const canRun = !member.isBusy && member.invoker.isRunning;
      if (canRun && (member.invoker.agent as DispatchedAgent).mayRunLong === true) {
        workCount += this.#send();
      }
      if (hasHints && canRun && member.dispatched !== undefined) {
        workCount += this.#dispatch(member, member.dispatched, turn, driver.nowNs);
      } else {
        this.#isFinished = false;
        member.polledNs = driver?.nowNs ?? 0;
        workCount += this.#invoke(member);
      }
    }
    return workCount;
  }

  #send(): number {
    return this.#endCycle?.() ?? 0;
  }

  #dispatch(member: Member, agent: DispatchedAgent, turn: Turn, nowNs: number): number {
    const { inputs } = agent;
    const { restsUntilNs } = member;
    const isDue = turn === 'due' && nowNs >= Math.min(restsUntilNs ?? 0, member.polledNs + POLL_INTERVAL_NS);
    if (restsUntilNs !== undefined && !isDue && !inputs.isRaised && !agent.hasInput()) {
      return 0;
    }
    if (turn === 'due') {
      member.polledNs = nowNs;
    } else {
      this.#inputNs = nowNs;
    }
    inputs.beginCycle(turn === 'input');
    const workCount = this.#invoke(member);
    inputs.endCycle(workCount);
    this.#isFinished &&= inputs.isFinished;
    if (!inputs.isRaised && member.invoker.isRunning) {
      member.restsUntilNs = agent.nextDeadlineNs?.() ?? Number.POSITIVE_INFINITY;
    }
    return workCount;
  }

  #invoke(member: Member): number {
    if (member.isBusy) {
      return 0;
    }
    member.restsUntilNs = undefined;
    member.isBusy = true;
    try {
      return member.invoker.invoke();
    } finally {
      member.isBusy = false;
    }
  }
}

function isRaised(member: Member): boolean {
  return member.dispatched?.inputs.isRaised === true;
}
