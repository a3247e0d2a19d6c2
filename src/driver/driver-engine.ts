import {
  AgentInvoker,
  anchoredPath,
  createIdleStrategy,
  forOption,
  type IdleStrategy,
  type LoopDriver,
  MILLISECOND_NS,
  type Option,
  type OptionSources,
  type Quiet,
  resolveOptions,
} from '../agrona/internal.ts';
import { type Doorbell, defaultPlatform, type Platform } from '../platform/mod.ts';
import { CommonContext } from '../protocol/internal.ts';
import type { HostNames } from './channel/host-names.ts';
import { refuseSecuredDriver } from './channel/protections.ts';
import { DriverConductor } from './conductor/driver-conductor.ts';
import { RequestQueue } from './conductor/request-queue.ts';
import { validateOptions, validateSocketBufferLengths } from './configuration-checks.ts';
import { DriverCycle } from './driver-cycle.ts';
import { DRIVER_OPTIONS, type DriverOptions, type GivenDriverOptions } from './driver-options.ts';
import { DriverRuntime } from './driver-runtime.ts';
import { recreateDirectory } from './logs/driver-directory.ts';
import { DriverMemory } from './logs/driver-memory.ts';
import { probeSocketBuffers } from './media/system-socket-buffers.ts';
import { type DriverNames, openNames } from './names/open-names.ts';
import { Receiver } from './receiver/receiver.ts';
import { Sender } from './sender/sender.ts';

const CLIENT_INTERVAL_NS = 4 * MILLISECOND_NS;

/**
 * A media driver without a thread of its own. It owns an Aeron directory, and serves the clients of that directory
 * whenever its invoker is called.
 *
 *     const driver = DriverEngine.launch({ aeronDirectoryName });
 *     while (running) driver.sharedAgentInvoker.invoke();
 *     driver.close();
 *
 * Upstream: `io.aeron.driver.MediaDriver`.
 */
export class DriverEngine {
  readonly aeronDirectoryName: string;
  readonly options: DriverOptions;
  /** Runs one duty cycle of the driver in each call. */
  readonly sharedAgentInvoker: AgentInvoker;
  readonly #conductor: DriverConductor;
  readonly #runtime: DriverRuntime;
  readonly #cycle: DriverCycle;
  readonly #doorbell: Doorbell | undefined;
  readonly #sender: Sender;

  private constructor(runtime: DriverRuntime, options: DriverOptions) {
    const resolver = openNamesOrClose(runtime);
    const requests = new RequestQueue();
    const { context } = runtime;
    const sender = new Sender({ context, resolver: requests });
    const receiver = new Receiver({ context, requests });
    this.#runtime = runtime;
    this.#sender = sender;
    this.options = options;
    this.aeronDirectoryName = context.aeronDirectoryName;
    this.#doorbell = context.platform.doorbell(context.aeronDirectoryName);
    this.#doorbell?.driver?.attach(context.readableSockets.poller);
    this.#conductor = this.#newConductor(sender, receiver, requests, resolver?.names);
    this.#cycle = new DriverCycle({
      runtime,
      sender,
      receiver,
      resolver: resolver?.agent,
      conductor: this.#conductor,
      doorbell: this.#doorbell,
    });
    this.sharedAgentInvoker = new AgentInvoker(runtime.logErrorHandler, runtime.errorCounter, this.#cycle);
  }

  /**
   * Creates a driver, and starts its agents.
   *
   * @throws AeronError ACTIVE_DRIVER, CONFIGURATION, CNC_VERSION, DRIVER_TIMEOUT; PlatformError ENOSPC, EACCES, ...
   */
  static launch(given: GivenDriverOptions = {}, sources?: OptionSources): DriverEngine {
    const platform = given.platform ?? defaultPlatform();
    const from = sources ?? { environment: platform.environment };
    refuseSecuredDriver(from);
    const options = resolveOptions(DRIVER_OPTIONS, given, from);
    const runtime = newRuntime(platform, options, directoryOf(platform, options));
    const driver = new DriverEngine(runtime, options);
    runtime.signalReady();
    driver.sharedAgentInvoker.start();
    return driver;
  }

  /**
   * Creates the idle strategy selected by the options, for the thread that runs this driver, alone or with other
   * components. The strategy 'backoff' sleeps on the driver's sockets.
   * @param localClientCount the number of clients that the same thread runs
   * @param nextDeadlineNs returns the time at which these clients need the thread again, by the clock of the driver's
   *   platform; by default every 4 ms
   */
  newIdleStrategy(
    localClientCount = 0,
    nextDeadlineNs = () => (localClientCount === 0 ? Number.POSITIVE_INFINITY : this.#nanoTime() + CLIENT_INTERVAL_NS),
  ): IdleStrategy {
    const { platform, readableSockets } = this.#runtime.context;
    const { sharedIdleStrategy, sharedIdleStrategyInitArgs: initArgs } = this.options;
    return createIdleStrategy(sharedIdleStrategy, platform, {
      poller: readableSockets.poller,
      quiet: this.#newQuiet(localClientCount, nextDeadlineNs),
      ...(initArgs === undefined ? {} : { initArgs }),
    });
  }

  /**
   * The counterpart of `newIdleStrategy` for the event loop. The result arranges for `wake` to be called when a datagram arrives or
   * a sync ends, and returns the longest time to wait for that; 0 if the caller has to keep polling.
   * @internal
   */
  newSleeper(localClientCount: number, nextDeadlineNs: () => number): (wake: () => void) => number {
    const { readableSockets } = this.#runtime.context;
    const { poller } = readableSockets;
    const quiet = this.#newQuiet(localClientCount, nextDeadlineNs);
    return (wake) => {
      if (poller.notify === undefined || !quiet.isAlone()) {
        return 0;
      }
      if (!readableSockets.isKnown) {
        // Duty cycles do not use the poller then, so nothing else takes the signal of an earlier sync.
        poller.wait(0);
      }
      return poller.notify(wake) ? Math.max(MILLISECOND_NS, quiet.parkNs()) : 0;
    };
  }

  /**
   * Takes the sender out of the driver's duty cycle, and returns its step. A loop that runs it after the driver's clients gets from
   * a datagram to the reply in one pass.
   * @internal
   */
  deferSender(): () => number {
    const { logErrorHandler, errorCounter } = this.#runtime;
    const sender = this.#sender;
    const invoker = new AgentInvoker(logErrorHandler, errorCounter, {
      roleName: sender.roleName,
      onStart: () => sender.onStart(),
      doWork: () => sender.doWork(this.#nanoTime(), this.#cycle.defersPeriodicWork),
    });
    invoker.start();
    this.#cycle.isSenderDeferred = true;
    return () => {
      const workCount = this.sharedAgentInvoker.isRunning ? invoker.invoke() : 0;
      if (workCount > 0) {
        this.#doorbell?.ring();
      }
      return workCount;
    };
  }

  /** @internal Whether a sleep on the sockets would end at once. */
  get hasDatagrams(): boolean {
    return this.#runtime.context.readableSockets.poller.wait(0) > 0;
  }

  /** @internal For `AgentLoop.dispatchBy`. */
  get loopDriver(): LoopDriver {
    return this.#cycle;
  }

  /**
   * Whether any receiver has not been told yet that its stream has ended. If the driver is closed now, these receivers
   * only notice it by their timeouts.
   */
  get hasEndingStreams(): boolean {
    return this.#conductor.hasEndingStreams;
  }

  /**
   * Closes sockets, logs and files. It can also be called within the duty cycle, for example by the termination hook.
   * Clients find out by the driver's heartbeat.
   */
  close(): void {
    this.sharedAgentInvoker.close();
  }

  #newQuiet(localClientCount: number, nextDeadlineNs: () => number): Required<Quiet> {
    const { context } = this.#runtime;
    const quietCount = (): number =>
      localClientCount +
      (this.#conductor.isAlone(localClientCount) ? 0 : this.#conductor.countRinging(this.#doorbell?.driver));
    return {
      parkNs: () => this.#sleepNs(quietCount(), nextDeadlineNs()),
      isAlone: () => this.#conductor.isAlone(quietCount()),
      receivedCount: () => this.#cycle.receivedCount,
      nanoTime: () => this.#nanoTime(),
      isSettled: () => this.#cycle.isSettled,
      onWake: () => {
        context.readableSockets.hasWaited = true;
      },
    };
  }

  /** How long the thread may sleep on its sockets; 0 if it has to poll. Every way of running a driver asks this. */
  #sleepNs(quietCount: number, deadlineNs: number): number {
    return this.#cycle.isSettled ? Math.min(this.#conductor.quietParkNs(quietCount), deadlineNs - this.#nanoTime()) : 0;
  }

  #newConductor(
    sender: Sender,
    receiver: Receiver,
    requests: RequestQueue,
    names: HostNames | undefined,
  ): DriverConductor {
    const runtime = this.#runtime;
    return new DriverConductor({
      ...runtime.context,
      toDriverCommands: runtime.toDriverCommands,
      clientProxy: runtime.clientProxy,
      logFactory: runtime.logFactory,
      sender,
      receiver,
      requests,
      names,
    });
  }

  #nanoTime(): number {
    return this.#runtime.context.platform.clock.nanoTime();
  }
}

function newRuntime(platform: Platform, options: DriverOptions, aeronDirectoryName: string): DriverRuntime {
  const system = probeSocketBuffers(platform);
  const logger = options.logger ?? (() => {});
  validateOptions(options, platform);
  validateSocketBufferLengths(options, system, logger);
  recreateDirectory({ ...options, platform, aeronDirectoryName, logger });
  if (options.printConfigurationOnStart) {
    platform.environment.print(describeConfiguration(options, aeronDirectoryName));
  }
  let memory: DriverMemory | undefined;
  try {
    memory = forOption(
      DRIVER_OPTIONS,
      'aeronDirectoryName',
      () => new DriverMemory(platform, aeronDirectoryName, options),
    );
    return new DriverRuntime(platform, aeronDirectoryName, options, system, memory);
  } catch (error) {
    memory?.close();
    // Otherwise the next driver would wait for this one to complete its start.
    platform.files.removeTree(aeronDirectoryName);
    throw error;
  }
}

function openNamesOrClose(runtime: DriverRuntime): DriverNames | undefined {
  const { context } = runtime;
  try {
    return openNames(context);
  } catch (error) {
    runtime.close();
    context.platform.files.removeTree(context.aeronDirectoryName);
    throw error;
  }
}

function directoryOf(platform: Platform, options: DriverOptions): string {
  const name = options.aeronDirectoryName ?? CommonContext.chooseAeronDirectory(platform);
  return anchoredPath(platform, name);
}

function describeConfiguration(options: DriverOptions, aeronDirectoryName: string): string {
  const lines = Object.entries<Option.Option>(DRIVER_OPTIONS).map(([name, option]) => {
    return `    ${name}=${option.format(options[name as keyof DriverOptions])}`;
  });
  return [`MediaDriver in ${aeronDirectoryName} {`, ...lines, '}'].join('\n');
}
