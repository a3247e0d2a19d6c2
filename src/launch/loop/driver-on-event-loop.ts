import { MILLISECOND_NS } from '../../agrona/internal.ts';
import type { DriverEngine } from '../../driver/internal.ts';
import type { Clock, DriverBell, Platform, ScheduledCall, Scheduler } from '../../platform/mod.ts';
import { LocalDoorbell } from './local-doorbell.ts';

/** The maximum number of duty cycles, or of sends, before the program gets its thread back. */
const MAX_ROUNDS = 16;
/** After this many messages since the last turn, further ones share datagrams: they wait for `BATCH_LENGTH` bytes or a turn. */
const DIRECT_SENDS = 4;
const BATCH_LENGTH = 2048;
/** All listeners are called at this interval, so that they need no timers; see `Doorbell.rest`. */
const TICK_NS = 100 * MILLISECOND_NS;
/** A timer that expires this much too early is kept, because replacing it for each call costs more. */
const TIMER_SLACK_NS = 10 * MILLISECOND_NS;
/** After this long without a message or command, only ticks and datagrams wake the driver. */
const IDLE_AFTER_NS = 200 * MILLISECOND_NS;
const KEEP_ALIVE = { keepAlive: true };

/**
 * Runs a media driver on the event loop of its only Aeron client. It keeps the process alive until it is closed.
 *
 *     offer ──▶ `send`: the sender alone, at once
 *     datagram ──▶ duty cycle without the sender, then the listeners; a turn follows when the program has had the reply
 *     timer or `ring` ──▶ a turn: duty cycle, then the listeners of the doorbell
 *
 * A turn that has only received does not check for more: a socket that is still readable wakes the event loop again.
 */
export class DriverOnEventLoop implements DriverBell {
  readonly doorbell: LocalDoorbell = new LocalDoorbell(this);
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  #engine!: DriverEngine;
  #sendStep!: () => number;
  #sleep!: (wake: () => void) => number;
  #clientId: number | undefined;
  #soon: ScheduledCall | undefined;
  #timer: ScheduledCall | undefined;
  #timerNs: number = Number.POSITIVE_INFINITY;
  #tickNs: number = 0;
  #offerCount: number = 0;
  /** Whether there was more to do than heartbeats and status messages since the last sleep. */
  #wasUsed: boolean = true;
  #idleFromNs: number = 0;
  #unsentLength: number = 0;
  /** Whether the driver may have work that no datagram announces, so that the next turn continues until it is idle. */
  #isBusy: boolean = false;
  #isClosed: boolean = false;

  constructor({ clock, scheduler }: Platform) {
    this.#clock = clock;
    this.#scheduler = scheduler;
  }

  /** @param engine has been launched with `doorbell` */
  start(engine: DriverEngine): void {
    this.#engine = engine;
    this.#sendStep = engine.deferSender();
    this.#sleep = engine.newSleeper(0, () => Number.POSITIVE_INFINITY);
    this.ring();
  }

  register(clientId: number): void {
    this.#clientId = clientId;
  }

  isRegistered(clientId: number): boolean {
    return clientId === this.#clientId;
  }

  ring(): void {
    this.#isBusy = true;
    if (!this.#isClosed) {
      this.#soon ??= this.#scheduler.soon(this.#onSoon);
    }
  }

  send(length: number): void {
    this.#wasUsed = true;
    this.#unsentLength += length;
    const isDue = ++this.#offerCount <= DIRECT_SENDS || this.#unsentLength >= BATCH_LENGTH;
    if (!isDue || this.#runSender() !== 1) {
      // The message has to wait, or is long.
      this.ring();
    } else if (this.#soon === undefined && !this.#isClosed) {
      // Sending may have set a deadline.
      this.#planSleep(this.#clock.nanoTime());
    }
  }

  attach(): void {}

  clear(): void {}

  /** Sends what the client has left, such as the request to close its session, and closes the driver. */
  close(): void {
    this.#isClosed = true;
    this.#soon?.cancel();
    this.#timer?.cancel();
    this.#runSender();
    this.#runCycles(true);
    this.#engine.close();
    this.doorbell.deliver(true);
  }

  readonly #onSoon = (): void => {
    this.#soon = undefined;
    this.#turn();
  };

  readonly #onTimer = (): void => {
    this.#timerNs = Number.POSITIVE_INFINITY;
    this.#turn();
  };

  readonly #onDatagram = (): void => {
    if (this.#isBusy) {
      this.#turn();
      return;
    }
    this.#offerCount = 0;
    this.doorbell.isInDutyCycle = true;
    const workCount = this.#engine.sharedAgentInvoker.invoke();
    this.doorbell.isInDutyCycle = false;
    if (workCount > 0 || this.#runSender() > 0) {
      this.#wasUsed ||= workCount > 0;
      this.#soon ??= this.#scheduler.soon(this.#onSoon);
    } else {
      this.#planSleep(this.#clock.nanoTime());
    }
    this.doorbell.deliver(false);
  };

  readonly #turn = (): void => {
    const nowNs = this.#clock.nanoTime();
    const isTick = nowNs >= this.#tickNs;
    if (isTick) {
      this.#tickNs = nowNs + TICK_NS - TIMER_SLACK_NS;
    }
    // If the program blocks the event loop, each turn is a tick, and has a backlog.
    const workCount = this.#runCycles(this.#isBusy || isTick);
    this.#planSleep(nowNs);
    if (this.#isBusy && workCount > 0) {
      this.ring();
    }
    this.doorbell.deliver(isTick);
  };

  /** Returns the number of steps that had work. */
  #runSender(): number {
    let rounds = 0;
    this.#unsentLength = 0;
    this.doorbell.isInDutyCycle = true;
    while (rounds < MAX_ROUNDS && this.#sendStep() > 0) {
      rounds++;
      if (this.#engine.loopDriver.isDrained) {
        break;
      }
    }
    this.doorbell.isInDutyCycle = false;
    return rounds;
  }

  /** Returns the work count of the last duty cycle. */
  #runCycles(isUntilIdle: boolean): number {
    let workCount = 0;
    let goesOn = true;
    this.#offerCount = 0;
    this.#unsentLength = 0;
    this.doorbell.isInDutyCycle = true;
    for (let round = 0; round < MAX_ROUNDS && goesOn; round++) {
      workCount = this.#engine.sharedAgentInvoker.invoke();
      this.#wasUsed ||= workCount > 0;
      const sentCount = this.#sendStep();
      workCount += sentCount;
      goesOn = (isUntilIdle ? workCount : sentCount) > 0;
    }
    this.doorbell.isInDutyCycle = false;
    this.#isBusy = goesOn;
    return workCount;
  }

  #planSleep(nowNs: number): void {
    const isInUse = this.#clientId !== undefined && this.#engine.sharedAgentInvoker.isRunning;
    const sleepNs = isInUse ? this.#sleep(this.#onDatagram) : TICK_NS;
    this.#isBusy ||= sleepNs <= MILLISECOND_NS;
    if (this.#wasUsed) {
      this.#wasUsed = false;
      this.#idleFromNs = nowNs + IDLE_AFTER_NS;
    }
    const limitNs = this.#isBusy || nowNs < this.#idleFromNs ? sleepNs : TICK_NS;
    const deadlineNs = nowNs + Math.max(MILLISECOND_NS, Math.min(limitNs, this.#tickNs + TIMER_SLACK_NS - nowNs));
    if (this.#timerNs > deadlineNs + MILLISECOND_NS || this.#timerNs < deadlineNs - TIMER_SLACK_NS) {
      this.#timer?.cancel();
      this.#timerNs = deadlineNs;
      this.#timer = this.#scheduler.after(Math.ceil((deadlineNs - nowNs) / MILLISECOND_NS), this.#onTimer, KEEP_ALIVE);
    }
  }
}
