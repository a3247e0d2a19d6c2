import { AeronError, type Platform, type SocketPoller } from '../../platform/mod.ts';
import { MILLISECOND_NS } from '../numbers.ts';
import { parseDuration } from '../options/units.ts';

/** Decides what a thread does between two duty cycles. An instance belongs to one thread. */
export interface IdleStrategy {
  /** The name that upstream uses: 'backoff', 'spin', ... */
  readonly alias: string;
  /** Idles, unless the `workCount` of the last duty cycle is greater than 0. */
  idle(workCount: number): void;
  /** Resets the strategy, as if there had been work. */
  reset(): void;
}

/** The part of the platform that idle strategies need. */
type Parking = Pick<Platform, 'park'>;

/** Never idles. This has the lowest latency and uses a whole core. Also for callers that idle by themselves. */
export class NoOpIdleStrategy implements IdleStrategy {
  readonly alias = 'noop';

  idle(_workCount: number): void {}

  reset(): void {}
}

/**
 * Never idles either. Upstream's strategy executes a spin-wait hint, which JavaScript does not have. It exists because
 * configurations name it.
 */
export class BusySpinIdleStrategy implements IdleStrategy {
  readonly alias = 'spin';

  idle(_workCount: number): void {}

  reset(): void {}
}

/** Lets other threads use the core, and continues at once if there are none. */
export class YieldingIdleStrategy implements IdleStrategy {
  readonly alias = 'yield';
  private readonly platform: Parking;

  constructor(platform: Parking) {
    this.platform = platform;
  }

  idle(workCount: number): void {
    if (workCount <= 0) {
      this.platform.park(0);
    }
  }

  reset(): void {}
}

const DEFAULT_SLEEP_NS = 1_000;

/** Sleeps for a fixed time when there was no work. */
export class SleepingIdleStrategy implements IdleStrategy {
  readonly alias = 'sleep-ns';
  private readonly platform: Parking;
  private readonly sleepNs: number;

  constructor(platform: Parking, sleepNs: number = DEFAULT_SLEEP_NS) {
    checkPeriod('sleep period', sleepNs);
    this.platform = platform;
    this.sleepNs = sleepNs;
  }

  idle(workCount: number): void {
    if (workCount <= 0) {
      this.platform.park(this.sleepNs);
    }
  }

  reset(): void {}
}

/** Like `SleepingIdleStrategy`, with a time in milliseconds; 1 by default. */
export class SleepingMillisIdleStrategy implements IdleStrategy {
  readonly alias = 'sleep-ms';
  private readonly sleeping: SleepingIdleStrategy;

  constructor(platform: Parking, sleepMs: number = 1) {
    this.sleeping = new SleepingIdleStrategy(platform, sleepMs * MILLISECOND_NS);
  }

  idle(workCount: number): void {
    this.sleeping.idle(workCount);
  }

  reset(): void {}
}

/** The limits of the phases of a backoff: it first spins, then yields, then sleeps. */
export interface BackoffOptions {
  /** The number of idle calls that do nothing; 10 by default. */
  readonly maxSpins?: number;
  /** The number of idle calls after them that yield; 20 by default. */
  readonly maxYields?: number;
  /** The duration of the first sleep, which then doubles each time; 1 us by default. */
  readonly minParkPeriodNs?: number;
  /** The maximum duration of a sleep, and so the maximum delay of the first message after a pause; 1 ms by default. */
  readonly maxParkPeriodNs?: number;
}

/** The state of a backoff, which two strategies share. */
class Backoff {
  private readonly maxSpins: number;
  private readonly maxIdlesBeforePark: number;
  private readonly minParkPeriodNs: number;
  private readonly maxParkPeriodNs: number;
  private idles = 0;
  private parkPeriodNs: number;

  constructor(options: BackoffOptions) {
    const { maxSpins = 10, maxYields = 20, minParkPeriodNs = 1_000, maxParkPeriodNs = 1_000_000 } = options;
    checkPeriod('minParkPeriodNs', minParkPeriodNs);
    checkPeriod('maxParkPeriodNs', maxParkPeriodNs);
    this.maxSpins = maxSpins;
    this.maxIdlesBeforePark = maxSpins + maxYields;
    this.minParkPeriodNs = minParkPeriodNs;
    this.maxParkPeriodNs = Math.max(minParkPeriodNs, maxParkPeriodNs);
    this.parkPeriodNs = minParkPeriodNs;
  }

  /** Whether the next idle call only spins. */
  spin(): boolean {
    if (this.idles >= this.maxSpins) {
      return false;
    }
    this.idles++;
    return true;
  }

  /** Returns SPIN, 0 to yield, or the time to sleep in nanoseconds. */
  next(): number {
    if (this.idles < this.maxIdlesBeforePark) {
      return this.idles++ < this.maxSpins ? SPIN : 0;
    }
    const parkNs = this.parkPeriodNs;
    this.parkPeriodNs = Math.min(parkNs * 2, this.maxParkPeriodNs);
    return parkNs;
  }

  reset(): void {
    this.idles = 0;
    this.parkPeriodNs = this.minParkPeriodNs;
  }
}

const SPIN = -1;

/** A thread without work whose sleeps have reached this duration sleeps for as long as possible. */
const QUIET_FROM_NS = MILLISECOND_NS;

/** Spins, then yields, then sleeps for increasing times. This is the usual choice. */
export class BackoffIdleStrategy implements IdleStrategy {
  readonly alias = 'backoff';
  private readonly platform: Parking;
  private readonly backoff: Backoff;

  constructor(platform: Parking, options: BackoffOptions = {}) {
    this.platform = platform;
    this.backoff = new Backoff(options);
  }

  idle(workCount: number): void {
    if (workCount > 0) {
      this.backoff.reset();
      return;
    }
    const parkNs = this.backoff.next();
    if (parkNs !== SPIN) {
      this.platform.park(parkNs);
    }
  }

  reset(): void {
    this.backoff.reset();
  }
}

/** Tells a thread that sleeps on sockets how long it may sleep, given events that do not wake it. */
export interface Quiet {
  /** The duration that replaces sleeps of 1 ms and more when only sockets and timers matter; 0 when other events do. */
  parkNs(): number;
  /** Whether all clients run in this thread or wake it, so that spinning between two datagrams is pointless. */
  isAlone(): boolean;
  /**
   * The part of the last work count that was for datagrams. If it equals the whole work count, the datagrams were
   * heartbeats: anything else gives the clients work in the same duty cycle.
   */
  receivedCount(): number;
  /** The monotonic time. With it, a thread that is alone only yields while it has work frequently. */
  nanoTime?(): number;
  /** Whether the clients have had time to read all responses of the driver, which they do only once per millisecond. */
  isSettled?(): boolean;
  /** Called after each wait on the poller. */
  onWake?(): void;
}

const NEVER_QUIET: Quiet = { parkNs: () => 0, isAlone: () => false, receivedCount: () => 0 };

/**
 * The work count between two sleeps from which on more work is expected. A thread that wakes at each datagram may
 * preempt the sender on its core, and then both work in small pieces. So when more work is expected, it lets other
 * threads run first. The value comes from measurements of clusters on two cores: a single message counts less than
 * this, a thousand messages count more.
 */
const BUSY_WORK = 4096;

/** Work is frequent if this many duty cycles have some within this time. The heartbeats of a small cluster stay below that. */
const FREQUENT_CYCLES = 32;
const FREQUENT_WITHIN_NS = 64 * MILLISECOND_NS;

/**
 * A `BackoffIdleStrategy` that sleeps on the sockets of a poller. It wakes at the first datagram, so the longest sleep
 * only limits the latency of shared memory, and can be long. If all clients run in the same thread, it sleeps at once:
 * the process that sends the next datagram may be waiting for this core. With an explicit `maxSpins`, it first yields that often.
 *
 * After a millisecond without work, such a thread becomes quiet: it sleeps until the next deadline, and continues
 * to do so after a heartbeat.
 */
export class SocketWaitIdleStrategy implements IdleStrategy {
  readonly alias = 'socket-wait';
  private readonly platform: Parking;
  private readonly poller: SocketPoller;
  private readonly backoff: Backoff;
  private readonly quiet: Quiet;
  private isAtRest = false;
  private workSinceSleep = 0;
  /** Whether a datagram has ended the last sleep within a millisecond. More may follow immediately. */
  private hasNews = true;
  private isWorkFrequent = true;
  private readonly yieldsAlone: boolean;
  private workingCycles = 0;
  private countedSinceNs = 0;

  constructor(platform: Parking, poller: SocketPoller, options: BackoffOptions = {}, quiet: Quiet = NEVER_QUIET) {
    this.platform = platform;
    this.poller = poller;
    this.backoff = new Backoff(options);
    this.quiet = quiet;
    this.yieldsAlone = options.maxSpins !== undefined;
  }

  idle(workCount: number): void {
    if (workCount > 0 && !(this.isAtRest && workCount <= this.quiet.receivedCount())) {
      this.workSinceSleep += workCount;
      this.countWorkingCycle();
      this.reset();
    } else if (this.quiet.isAlone()) {
      this.idleAlone();
    } else {
      this.idleAmongOthers();
    }
  }

  reset(): void {
    this.backoff.reset();
    this.isAtRest = false;
  }

  private countWorkingCycle(): void {
    if (++this.workingCycles === FREQUENT_CYCLES) {
      const nowNs = this.quiet.nanoTime?.() ?? 0;
      this.isWorkFrequent = nowNs - this.countedSinceNs < FREQUENT_WITHIN_NS;
      this.countedSinceNs = nowNs;
      this.workingCycles = 0;
    }
  }

  private idleAlone(): void {
    if (this.isAtRest) {
      this.wait(Math.max(QUIET_FROM_NS, this.quiet.parkNs()));
      return;
    }
    if (this.yieldsAlone && this.hasNews && this.isWorkFrequent && this.backoff.spin()) {
      this.platform.park(0);
      return;
    }
    // Some components poll for messages only once per millisecond.
    this.wait(this.quiet.isSettled?.() ? Math.max(QUIET_FROM_NS, this.quiet.parkNs()) : QUIET_FROM_NS);
    this.isAtRest = !this.hasNews;
  }

  private idleAmongOthers(): void {
    this.isAtRest = false;
    const parkNs = this.backoff.next();
    if (parkNs === SPIN) {
      return;
    }
    if (parkNs === 0) {
      this.platform.park(0);
      return;
    }
    this.wait(parkNs >= QUIET_FROM_NS ? Math.max(parkNs, this.quiet.parkNs()) : parkNs);
  }

  private wait(durationNs: number): void {
    const isReadable = this.poller.wait(durationNs) > 0;
    this.quiet.onWake?.();
    this.hasNews = isReadable && !this.isAtRest;
    if (isReadable) {
      this.backoff.reset();
      if (this.workSinceSleep > BUSY_WORK) {
        this.platform.park(0);
      }
    }
    this.workSinceSleep = 0;
  }
}

/** All names of the strategies: Agrona's aliases, those of the C driver, and the Java classes. */
const STRATEGY_NAMES: Readonly<Record<string, string>> = {
  noop: 'noop',
  aeron_idle_strategy_noop: 'noop',
  'org.agrona.concurrent.NoOpIdleStrategy': 'noop',
  spin: 'spin',
  busy_spin: 'spin',
  aeron_idle_strategy_busy_spinning: 'spin',
  'org.agrona.concurrent.BusySpinIdleStrategy': 'spin',
  yield: 'yield',
  yielding: 'yield',
  aeron_idle_strategy_yielding: 'yield',
  'org.agrona.concurrent.YieldingIdleStrategy': 'yield',
  'sleep-ns': 'sleep-ns',
  sleeping: 'sleep-ns',
  aeron_idle_strategy_sleeping: 'sleep-ns',
  'org.agrona.concurrent.SleepingIdleStrategy': 'sleep-ns',
  'sleep-ms': 'sleep-ms',
  'org.agrona.concurrent.SleepingMillisIdleStrategy': 'sleep-ms',
  backoff: 'backoff',
  aeron_idle_strategy_backoff: 'backoff',
  'org.agrona.concurrent.BackoffIdleStrategy': 'backoff',
};

/** The preferred names for `createIdleStrategy`, for help texts. */
export const IDLE_STRATEGY_WORDS: readonly string[] = [...new Set(Object.values(STRATEGY_NAMES))];

/**
 * Creates the strategy with a name from a configuration. `initArgs` has the format of the C driver's
 * `..._IDLE_STRATEGY_INIT_ARGS`: a duration for sleeping strategies ('5us'), or 'spins-yields-min-max' for backoff
 * ('10-20-1us-1ms'). With a `poller`, 'backoff' sleeps on its sockets, and `quiet` tells when it may sleep sooner and
 * longer.
 * @throws AeronError CONFIGURATION, which names the invalid part
 */
export function createIdleStrategy(
  name: string,
  platform: Parking,
  options: { initArgs?: string; poller?: SocketPoller; quiet?: Quiet } = {},
): IdleStrategy {
  const { initArgs, poller, quiet } = options;
  switch (STRATEGY_NAMES[name]) {
    case 'noop':
      return new NoOpIdleStrategy();
    case 'spin':
      return new BusySpinIdleStrategy();
    case 'yield':
      return new YieldingIdleStrategy(platform);
    case 'sleep-ns':
      return new SleepingIdleStrategy(platform, parsePeriod(initArgs));
    case 'sleep-ms':
      return new SleepingIdleStrategy(platform, parsePeriod(initArgs) ?? 1_000_000);
    case 'backoff': {
      const backoff = initArgs === undefined ? {} : parseBackoffArguments(initArgs);
      return poller === undefined
        ? new BackoffIdleStrategy(platform, backoff)
        : new SocketWaitIdleStrategy(platform, poller, backoff, quiet);
    }
    default:
      throw new AeronError(
        'CONFIGURATION',
        `'${name}' is not an idle strategy; use one of ${IDLE_STRATEGY_WORDS.join(', ')}`,
      );
  }
}

function parsePeriod(initArgs: string | undefined): number | undefined {
  return initArgs === undefined ? undefined : parseDuration(initArgs);
}

function parseBackoffArguments(initArgs: string): BackoffOptions {
  const match = /^(\d+)-(\d+)-(\d+[a-z]*)-(\d+[a-z]*)$/i.exec(initArgs);
  if (match === null) {
    throw new AeronError(
      'CONFIGURATION',
      `backoff takes spins-yields-minPark-maxPark, for example 10-20-1us-1ms, not '${initArgs}'`,
    );
  }
  return {
    maxSpins: Number(match[1]),
    maxYields: Number(match[2]),
    minParkPeriodNs: parseDuration(match[3]!),
    maxParkPeriodNs: parseDuration(match[4]!),
  };
}

function checkPeriod(name: string, periodNs: number): void {
  if (!Number.isSafeInteger(periodNs) || periodNs < 1) {
    throw new AeronError('CONFIGURATION', `${name} of an idle strategy must be at least 1 ns, not ${periodNs}`);
  }
}
