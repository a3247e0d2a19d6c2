import {
  AeronError,
  type AgentInvoker,
  AgentLoop,
  AgentTerminationError,
  createIdleStrategy,
  formatError,
  type IdleStrategy,
  livedTime,
  messageOf,
} from '../agrona/internal.ts';
import type { DriverEngine } from '../driver/internal.ts';
import { derivedPlatform, type Platform } from '../platform/mod.ts';
import type { ClientComponent, Components, ComponentWorld } from './components.ts';
import { BACKOFF_AMONG_THREADS } from './node-parts.ts';

/** Receivers for the output of components that have no `logger` or `errorHandler`. */
export interface NodeReports {
  /** Receives startup messages and warnings. */
  readonly logger: (text: string) => void;
  /** Receives an error of a component, which may continue or end. */
  readonly errorHandler: (component: string, text: string) => void;
}

/** Facts about a node that has started. */
export interface NodeFacts {
  /** The directory of the media driver; absent if the node has none. */
  readonly aeronDirectoryName?: string;
  readonly archiveDir?: string;
  readonly archiveId?: bigint;
}

/** A running node, in one or more threads. */
export interface RunningNode {
  readonly facts: NodeFacts;
  /** Resolves when the node has ended, after `close` or by itself. Rejects if a component failed. */
  readonly ended: Promise<void>;
  /** The loop that the caller has to run; undefined when a thread or the event loop runs it. */
  readonly invoked?: NodeLoop | undefined;
  /** Lets a leader hand over. `close` does so as well, but too late for a leader whose services have other threads. */
  prepareToClose?(): Promise<void>;
  /** Ends the node. Resolves when it has ended, even if `ended` rejects. */
  close(): Promise<void>;
}

interface Member {
  readonly name: string;
  /** Whether the node ends when this component ends, which is the case for media driver and archive. */
  readonly isVital: boolean;
  readonly invoker: AgentInvoker;
}

/**
 * How long the other components may continue after a consensus module or a service has ended: the cluster
 * needs time to shut down.
 */
export const TERMINATION_NS = 10_000_000_000;
/**
 * How long the driver keeps running so that receivers learn that their streams have ended: a few
 * heartbeats, of which some may be lost.
 */
const FAREWELL_NS = 500_000_000;

/**
 * Runs the components of a node in one thread: the media driver first, then its clients. While one component waits, for
 * instance during its start or for a snapshot, the loop runs the others.
 */
export class NodeLoop {
  facts: NodeFacts = {};
  /** For the event loop, after a duty cycle without work; see `DriverEngine.newSleeper`. */
  readonly sleep: ((wake: () => void) => number) | undefined;
  readonly #platform: Platform;
  readonly #loop: AgentLoop;
  readonly #driver: DriverEngine | undefined;
  readonly #threadIdleStrategy: IdleStrategy;
  readonly #isToldToEnd: () => boolean;
  readonly #members: Member[] = [];
  #endDeadlineNs: number | undefined;
  /** The last error reported by a component. */
  #lastError: unknown;
  /**
   * The first component that failed, and its error. The failures of others that depend on it follow, and are less informative.
   */
  #firstFailure: { readonly name: string; readonly error: AgentTerminationError } | undefined;
  /** Whether a client has terminated the driver. */
  #isTerminated = false;
  #isClosing = false;

  /**
   * Launches the components in this thread, and blocks until all have started. If one of them fails, the others are
   * closed, and the directory of the driver is deleted.
   * @param isToldToEnd called in every duty cycle, and while a component waits
   * @throws AeronError NODE_ENDED when the node is told to end, START_FAILED when a component could not start, after
   *   `reports` received the reason; and whatever the components throw when they are launched
   */
  constructor({ driver, clients }: Components, platform: Platform, reports: NodeReports, isToldToEnd = () => false) {
    if (isToldToEnd()) {
      throw endedBeforeStart();
    }
    // Checked here because it also rejects unknown idle strategies, while there is nothing to close yet.
    warnOfIdleStrategies(driver === undefined ? clients.slice(1) : clients, platform);
    this.#platform = driver !== undefined && clients.length > 0 ? livedTime(platform) : platform;
    this.#isToldToEnd = () => isToldToEnd() && this.prepareToClose();
    const worldOf = (name: string, { logger, errorHandler }: Partial<ComponentWorld>): ComponentWorld => ({
      platform: this.#platform,
      logger: logger ?? reports.logger,
      errorHandler: (error) => {
        this.#lastError = error;
        const isEnd = error instanceof AgentTerminationError;
        if (isEnd) {
          this.#firstFailure ??= { name, error };
        }
        if (!(isEnd && isToldToEnd())) {
          errorHandler === undefined ? reports.errorHandler(name, formatError(error)) : errorHandler(error);
        }
      },
    });
    // Most errors of the driver are caused by its clients, which report them themselves. They cannot see a refused send.
    const reportSendError = (error: unknown) => {
      if (AeronError.hasCode(error, 'SEND_FAILED')) {
        reports.errorHandler('media driver', formatError(error));
      }
    };
    const { logger, errorHandler = reportSendError } = driver?.options ?? {};
    this.#driver = driver?.launch(worldOf('media driver', { logger, errorHandler }), () => {
      this.#isTerminated = true;
    });
    this.#threadIdleStrategy =
      this.#driver?.newIdleStrategy(clients.length, () => this.#loop.nextDeadlineNs()) ??
      clients[0]?.idleStrategy(platform) ??
      createIdleStrategy('backoff', platform, { initArgs: BACKOFF_AMONG_THREADS });
    this.#loop = new AgentLoop(this.#threadIdleStrategy, clients.length > 0 ? this.#driver?.deferSender() : undefined);
    if (this.#driver !== undefined && clients.length > 0 && platform.workHints !== undefined) {
      this.#loop.dispatchBy(this.#driver.loopDriver);
    }
    this.sleep = this.#driver?.newSleeper(clients.length, () => this.#loop.nextDeadlineNs());
    try {
      if (this.#driver !== undefined) {
        this.facts = { aeronDirectoryName: this.#driver.aeronDirectoryName };
        this.#add('media driver', true, this.#driver.sharedAgentInvoker);
      }
      for (const { name, isVital, options, launch } of clients) {
        const { platform, endLaunch } = this.#newLaunchPlatform();
        const world = { ...worldOf(name, options), platform, idleStrategy: this.#newIdleStrategy(name) };
        const { invoker, facts } = launch(world);
        endLaunch();
        this.facts = { ...this.facts, ...facts };
        this.#add(name, isVital, invoker);
      }
    } catch (error) {
      this.#loop.close();
      if (this.#driver !== undefined) {
        platform.files.removeTree(this.#driver.aeronDirectoryName);
      }
      throw isToldToEnd() ? endedBeforeStart() : error;
    }
  }

  /** Whether the node still has to run: no component has ended, or the others still have time to shut down. */
  get isRunning(): boolean {
    let running = 0;
    let ended = 0;
    for (const { invoker, isVital } of this.#members) {
      if (invoker.isRunning) {
        running += isVital ? 0 : 1;
      } else if (isVital) {
        return false;
      } else {
        ended++;
      }
    }
    if (ended === 0 || this.#isTerminated) {
      return !this.#isTerminated;
    }
    const nowNs = this.#platform.clock.nanoTime();
    this.#endDeadlineNs ??= nowNs + TERMINATION_NS;
    return running > 0 && nowNs < this.#endDeadlineNs;
  }

  /**
   * The reason why the node ended by itself: its driver or archive has ended, or another component failed. undefined
   * after a graceful shutdown. Valid until the node is closed.
   */
  get failure(): AeronError | undefined {
    const ended = this.#members.find(({ invoker, isVital }) => isVital && !invoker.isRunning);
    const { name, error } = this.#firstFailure ?? { name: ended?.name, error: undefined };
    if (name === undefined || this.#isTerminated) {
      return undefined;
    }
    const others = this.#members.length > 1 ? ', and the node with it' : '';
    const why = error === undefined ? '' : `: ${error.message}`;
    return new AeronError('COMPONENT_FAILED', `${name} has ended${others}${why}`, { cause: error });
  }

  invokerOf(component: string): AgentInvoker | undefined {
    return this.#members.find(({ name }) => name === component)?.invoker;
  }

  /** Lets a leader hand over while the duty cycles continue. Returns whether the node can be closed now. */
  prepareToClose(): boolean {
    return (
      this.#isClosing ||
      this.#members.some(({ invoker }) => !invoker.isRunning) ||
      // The services come last, and must know while the consensus module prepares.
      this.#members.findLast(({ invoker }) => invoker.agent.prepareToClose?.() === false) === undefined
    );
  }

  /** Runs one duty cycle of all components. Returns the amount of work done. */
  doWork(): number {
    return this.#loop.doWork();
  }

  /** See `AgentLoop.isDrainedAfter`. */
  isDrainedAfter(workCount: number): boolean {
    return this.#loop.isDrainedAfter(workCount);
  }

  /**
   * Runs the node in the current thread until it ends or is told to end, then closes it.
   * @param yields makes it return false after a duty cycle, to be called again
   * @throws its `failure`
   */
  run(yields?: () => boolean): boolean {
    while (this.isRunning && !this.#isToldToEnd()) {
      const workCount = this.#loop.doWork();
      this.#threadIdleStrategy.idle(this.isDrainedAfter(workCount) ? 0 : workCount);
      if (yields?.() === true) {
        return false;
      }
    }
    const failure = this.#isToldToEnd() ? undefined : this.failure;
    this.close();
    if (failure !== undefined) {
      throw failure;
    }
    return true;
  }

  /**
   * Closes the components in reverse order. The driver closes only after receivers have learned that the streams of the
   * other components have ended. When the leader closes, its followers can therefore elect a new one at once.
   */
  close(): void {
    this.#isClosing = true;
    const driver = this.#driver;
    for (const { invoker } of [...this.#members].reverse()) {
      if (invoker !== driver?.sharedAgentInvoker) {
        invoker.close();
      }
    }
    if (driver !== undefined && this.#members.length > 1) {
      const { clock } = this.#platform;
      const deadlineNs = clock.nanoTime() + FAREWELL_NS;
      while (driver.sharedAgentInvoker.isRunning && driver.hasEndingStreams && clock.nanoTime() < deadlineNs) {
        this.#threadIdleStrategy.idle(this.#loop.doWork());
      }
    }
    this.#loop.close();
  }

  #add(name: string, isVital: boolean, invoker: AgentInvoker): void {
    this.#members.push({ name, isVital, invoker });
    this.#loop.add(invoker);
    if (!invoker.isRunning) {
      const why = messageOf(this.#lastError);
      throw new AeronError('START_FAILED', `${name} did not start: ${why}`, { cause: this.#lastError });
    }
  }

  /**
   * Returns the platform for a component. Until `endLaunch` is called, it aborts waits of the component, such as that
   * for a driver, when the node is told to end.
   */
  #newLaunchPlatform(): { readonly platform: Platform; endLaunch(): void } {
    const platform = this.#platform;
    let isLaunching = true;
    const endLaunch = () => {
      isLaunching = false;
    };
    const park = (durationNs: number) => {
      if (isLaunching && this.#isToldToEnd()) {
        endLaunch();
        throw new AgentTerminationError('told to end', { isExpected: true });
      }
      platform.park(durationNs);
    };
    return { platform: derivedPlatform(platform, { park }), endLaunch };
  }

  /**
   * Returns the idle strategy for a component. It aborts waits of the component when the node is told to end. Waits
   * during the shutdown of the component are not aborted, such as that for the archive to stop recording the log.
   */
  #newIdleStrategy(name: string): IdleStrategy {
    const { idleStrategy } = this.#loop;
    const { clock } = this.#platform;
    let deadlineNs: number | undefined;
    return {
      alias: idleStrategy.alias,
      idle: (workCount) => {
        if (this.#isToldToEnd() && (deadlineNs === undefined || clock.nanoTime() >= deadlineNs)) {
          const isInItsEnd = deadlineNs === undefined && (this.#isClosing || this.invokerOf(name)?.isClosed);
          deadlineNs = clock.nanoTime() + TERMINATION_NS;
          if (!isInItsEnd) {
            throw new AgentTerminationError('told to end', { isExpected: true });
          }
        }
        idleStrategy.idle(workCount);
      },
      reset: () => idleStrategy.reset(),
    };
  }
}

/** Creates the error of a cancelled launch. */
export function endedBeforeStart(): AeronError {
  return new AeronError('NODE_ENDED', 'the node was told to end before it had started');
}

/**
 * @param clients components whose own idle strategy is ignored, because another component determines that of the thread
 * @throws AeronError CONFIGURATION when there is no idle strategy with the name that a component has
 */
function warnOfIdleStrategies(clients: readonly ClientComponent[], platform: Platform): void {
  const names = clients.filter((client) => client.idleStrategy(platform) !== undefined).map(({ name }) => name);
  if (names.length > 0) {
    platform.environment.warn(
      `idleStrategy of ${names.join(', ')} has no effect in a shared thread, which uses the idle strategy of its first component ` +
        '(`sharedIdleStrategy` of a media driver): set it there, or use separate threads with the setting `threads`',
    );
  }
}
