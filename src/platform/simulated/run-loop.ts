import { AeronError } from '../mod.ts';
import { EventQueue, type WorldEvent } from './event-queue.ts';
import type { Prng } from './prng.ts';

/** The part of a machine that the loop uses. */
export interface Sleeper {
  /**
   * Whether the state may have changed since the last turn of its processes: one of them did work, or a datagram
   * arrived.
   */
  hasNews: boolean;
}

/** The part of a process that the loop uses. */
export interface Runner {
  readonly host: Sleeper;
  readonly isAlive: boolean;
  readonly isPaused: boolean;
  /** Called when the process's code throws an error that it does not catch. */
  onUncaught(error: unknown): void;
  /** @throws PlatformError DEAD_PROCESS when the process has been killed */
  checkAlive(): void;
}

/** Code of a process that is never entered again while it is running: an agent, or the event loop. */
export class Strand {
  readonly runner: Runner;
  /** Whether it is on the call stack: running, or waiting in `park` while the rest of the world runs. */
  isActive = false;
  /** The rest of the syncs that have ended early in this turn. See `RunLoop.sync`. */
  owedNs = 0;
  /** The end of its latest computation. See `RunLoop.compute`. */
  busyUntilNs: number = 0;

  constructor(runner: Runner) {
    this.runner = runner;
  }
}

/** The duty cycle of an agent. */
class DutyCycle extends Strand {
  /** Invokes the agent, and determines how long it may sleep afterwards. */
  readonly takeTurn: () => number;
  sleepNs = 0;
  /** The time of its next turn if nothing changes on the machine before. */
  nextTurnNs = 0;
  isStopped = false;

  constructor(runner: Runner, work: () => number, sleepNs: () => number) {
    super(runner);
    this.takeTurn = () => {
      const workCount = work();
      this.sleepNs = workCount > 0 ? 0 : sleepNs();
      return workCount;
    };
  }
}

/**
 * Maximum number of times the clocks may be read without time passing. Beyond that, the code is in an endless busy
 * wait.
 */
const MAX_READS_WITHOUT_PROGRESS = 20_000_000;
/** The longest time by which the syncs of other processes delay the end of one that is no shorter. */
const MAX_STRETCH_NS = 1_000_000_000;

/**
 * Virtual time and scheduling. One round invokes duty cycles once, in an order drawn from the seed: those of machines
 * whose state may have changed, and those that have slept long enough. Those on the call stack are skipped. Then time
 * passes, and the events that are due are processed.
 */
export class RunLoop {
  /** Set when a callback of an event loop or of a script has run, which may have settled a promise. */
  hasCalledBack = false;
  readonly #random: Prng;
  readonly #cycleNs: number;
  readonly #idleNs: number;
  readonly #events = new EventQueue();
  readonly #stack: Strand[] = [];
  /** The syncs on the call stack. */
  readonly #syncs: { readonly durationNs: number; readonly latestEndNs: number }[] = [];
  /** The duty cycle of each process that computed last. */
  readonly #computing: Map<Runner, DutyCycle> = new Map();
  #dutyCycles: DutyCycle[] = [];
  #now = 0;
  #readsWithoutProgress = 0;
  #failure: { error: unknown } | undefined;

  constructor(random: Prng, cycleNs: number, idleNs: number) {
    this.#random = random;
    this.#cycleNs = cycleNs;
    this.#idleNs = idleNs;
  }

  get now(): number {
    return this.#now;
  }

  /** Reads the time for the clock of a process. Detects loops that wait for the time without letting it pass. */
  readClock(): number {
    if (++this.#readsWithoutProgress > MAX_READS_WITHOUT_PROGRESS) {
      this.#readsWithoutProgress = 0;
      throw new AeronError(
        'SIMULATION_STUCK',
        `a clock was read ${MAX_READS_WITHOUT_PROGRESS} times at ${this.#now} ns: use an idle strategy that parks`,
      );
    }
    return this.#now + (this.#stack.at(-1)?.owedNs ?? 0);
  }

  /**
   * Charges the running duty cycle for a computation. Waiting here would stop all code below it on the one call stack, so it
   * runs ahead of the world instead: its clock jumps, its datagrams leave when the world has caught up, and so long it gets no
   * other turn. Only its writes to memory and files are visible early. Code outside of duty cycles computes for free.
   */
  compute(durationNs: number): void {
    const current = this.#stack.at(-1);
    if (current instanceof DutyCycle) {
      current.busyUntilNs = Math.max(this.#now, current.busyUntilNs) + durationNs;
      this.#computing.set(current.runner, current);
    }
  }

  /**
   * The time that the running code of a process has reached. Each duty cycle is a thread with its own time. Callbacks and calls
   * from outside follow the computation, because they share its state and must not see its clock go back.
   */
  timeOf(runner: Runner): number {
    if (this.#computing.size === 0) {
      return this.#now;
    }
    const current = this.#stack.at(-1);
    const thread = current instanceof DutyCycle && current.runner === runner ? current : this.#computing.get(runner);
    return Math.max(this.#now, thread?.busyUntilNs ?? 0);
  }

  schedule(event: WorldEvent): void {
    this.#events.add(event);
  }

  /** @param sleepNs see `SimulatedProcess.run` */
  addDutyCycle(runner: Runner, work: () => number, sleepNs: () => number): { stop(): void } {
    const dutyCycle = new DutyCycle(runner, work, sleepNs);
    this.#dutyCycles.push(dutyCycle);
    runner.host.hasNews = true;
    return {
      stop: () => {
        dutyCycle.isStopped = true;
        this.#dutyCycles = this.#dutyCycles.filter((other) => other !== dutyCycle);
      },
    };
  }

  removeRunner(runner: Runner): void {
    this.#computing.delete(runner);
    this.#dutyCycles = this.#dutyCycles.filter((dutyCycle) => dutyCycle.runner !== runner);
  }

  /** Makes all duty cycles take part in the next round, because the caller may have changed any state. */
  wakeAll(): void {
    for (const { runner } of this.#dutyCycles) {
      runner.host.hasNews = true;
    }
  }

  /** Whether the code of a process is on the call stack, rather than only the caller's. */
  get isInProcess(): boolean {
    return this.#stack.length > 0;
  }

  /** Lets time pass and handles the events that are due, without invoking any duty cycle. */
  advance(durationNs: number): void {
    this.#advanceTo(this.#now + durationNs, undefined);
    this.#throwFailure();
  }

  /** Runs one round of all duty cycles and lets its time pass, at most up to `limitNs`. Returns the work done. */
  step(limitNs: number): number {
    const work = this.#roundAndAdvance(limitNs, undefined);
    this.#throwFailure();
    return work;
  }

  /**
   * Lets the rest of the world run while code of a process waits, for `durationNs` or until the condition holds. Duty
   * cycles on the call stack wait as well.
   */
  letRun(eventLoop: Strand, durationNs: number, until: (() => boolean) | undefined): void {
    const current = this.#stack.at(-1);
    const isCallerOnStack = current !== undefined && current.runner === eventLoop.runner;
    const strand = isCallerOnStack ? current : eventLoop;
    const { host } = strand.runner;
    // The code may have changed shared memory before it waits, and will do so after it.
    host.hasNews = true;
    this.#enter(strand, () => {
      const startNs = this.timeOf(strand.runner);
      while (this.#now < startNs) {
        this.#roundAndAdvance(startNs, undefined);
        strand.runner.checkAlive();
      }
      const deadlineNs = this.#now + Math.max(this.#cycleNs, durationNs);
      do {
        this.#roundAndAdvance(deadlineNs, until);
        strand.runner.checkAlive();
      } while (this.#now < deadlineNs && until?.() !== true);
    });
    host.hasNews = true;
    if (this.#stack.length === 0) {
      this.#throwFailure();
    }
  }

  /**
   * Blocks the code of a process in a sync. All processes share one call stack, so a sync cannot end before those that begin
   * during it, and busy disks could stretch it without limit. Instead, such a sync ends early, and its duty cycle stands
   * still for the rest after its turn. Until then, its clock is ahead by as much.
   */
  sync(eventLoop: Strand, durationNs: number): void {
    const current = this.#stack.at(-1);
    let waitNs = durationNs;
    if (current instanceof DutyCycle && current.runner === eventLoop.runner) {
      for (const outer of this.#syncs.filter((each) => each.durationNs >= durationNs)) {
        waitNs = Math.min(waitNs, Math.max(0, outer.latestEndNs - this.#now));
      }
      current.owedNs += durationNs - waitNs;
    }
    this.#syncs.push({ durationNs, latestEndNs: this.#now + durationNs + MAX_STRETCH_NS });
    try {
      if (waitNs > 0) {
        this.letRun(eventLoop, waitNs, undefined);
      }
    } finally {
      this.#syncs.pop();
    }
  }

  /** Runs code of a process. An uncaught error ends the process and is later thrown by the outermost step. */
  runOn(strand: Strand, code: () => number): number {
    return this.#enter(strand, () => {
      try {
        return code();
      } catch (error) {
        if (strand.runner.isAlive) {
          this.#failure ??= { error };
          strand.runner.onUncaught(error);
        }
        return 0;
      }
    });
  }

  #enter<T>(strand: Strand, code: () => T): T {
    const wasActive = strand.isActive;
    strand.isActive = true;
    this.#stack.push(strand);
    try {
      return code();
    } finally {
      this.#stack.pop();
      strand.isActive = wasActive;
    }
  }

  #roundAndAdvance(limitNs: number, until: (() => boolean) | undefined): number {
    const round = this.#dueDutyCycles();
    this.#random.shuffle(round);
    let work = 0;
    for (const dutyCycle of round) {
      if (isRunnable(dutyCycle)) {
        work += this.#takeTurn(dutyCycle);
      }
    }
    if (until?.() !== true) {
      this.#advanceTo(Math.min(limitNs, this.#nextRoundNs()), until);
    }
    return work;
  }

  #dueDutyCycles(): DutyCycle[] {
    const due = this.#dutyCycles.filter(({ runner, nextTurnNs }) => runner.host.hasNews || nextTurnNs <= this.#now);
    for (const { runner } of due) {
      runner.host.hasNews = false;
    }
    return due;
  }

  #takeTurn(dutyCycle: DutyCycle): number {
    const work = this.runOn(dutyCycle, dutyCycle.takeTurn);
    if (work > 0) {
      dutyCycle.runner.host.hasNews = true;
    }
    dutyCycle.nextTurnNs = this.#now + Math.max(this.#idleNs, dutyCycle.sleepNs);
    if (dutyCycle.owedNs > 0 || dutyCycle.busyUntilNs > this.#now) {
      this.#standStill(dutyCycle);
    }
    return work;
  }

  #standStill(dutyCycle: DutyCycle): void {
    dutyCycle.isActive = true;
    const run = (): void => {
      dutyCycle.isActive = false;
      dutyCycle.owedNs = 0;
      dutyCycle.runner.host.hasNews = true;
    };
    this.schedule({ timeNs: Math.max(this.#now, dutyCycle.busyUntilNs) + dutyCycle.owedNs, run });
  }

  #nextRoundNs(): number {
    const soonest = this.#now + this.#cycleNs;
    const nextEventNs = this.#events.nextTimeNs;
    let nextTurnNs = Number.POSITIVE_INFINITY;
    for (const dutyCycle of this.#dutyCycles) {
      if (isRunnable(dutyCycle)) {
        nextTurnNs = Math.min(nextTurnNs, dutyCycle.runner.host.hasNews ? soonest : dutyCycle.nextTurnNs);
      }
    }
    return nextTurnNs === Number.POSITIVE_INFINITY ? nextEventNs : Math.max(soonest, Math.min(nextEventNs, nextTurnNs));
  }

  #advanceTo(targetNs: number, until: (() => boolean) | undefined): void {
    if (targetNs === Number.POSITIVE_INFINITY) {
      throw new AeronError('SIMULATION_STUCK', 'a process waits without a limit, but no event will ever happen');
    }
    while (this.#events.nextTimeNs <= targetNs) {
      const event = this.#events.take();
      this.#setNow(event.timeNs);
      event.run();
      if (until?.() === true) {
        return;
      }
    }
    this.#setNow(targetNs);
  }

  #setNow(timeNs: number): void {
    if (timeNs > this.#now) {
      this.#now = timeNs;
      this.#readsWithoutProgress = 0;
    }
  }

  #throwFailure(): void {
    const failure = this.#failure;
    if (failure !== undefined) {
      this.#failure = undefined;
      throw failure.error;
    }
  }
}

function isRunnable({ isActive, isStopped, runner }: DutyCycle): boolean {
  return !isActive && !isStopped && runner.isAlive && !runner.isPaused;
}
