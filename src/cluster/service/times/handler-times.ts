import { machineClock } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { Clock } from '../../../platform/mod.ts';
import type { ServiceContext } from '../api/service-options.ts';
import type { BusySign } from './busy-sign.ts';
import type { HandlerNames, SlowHandlers } from './slow-handlers.ts';

/**
 * Several consecutive runs are reported only if they took at least this many budgets together. Otherwise, possibly none
 * of them was slow.
 */
const CERTAINLY_SLOW = 10;

/**
 * Finds the handlers of a service that block its thread for longer than their budget.
 *
 * Reading the clock takes a twentieth of the time in which a member handles a short message. So consecutive runs of the
 * same handler are measured together, at their end. After they took long once, each run is measured on its own.
 */
export class HandlerTimes {
  private readonly clock: Clock;
  private readonly budgetNs: number;
  private readonly sign: BusySign;
  private readonly slowHandlers: SlowHandlers;
  private readonly callbackNames: HandlerNames;
  /** The names of a service that names its handlers itself. */
  private ownNames: HandlerNames | undefined;
  private handler = '';
  private input: unknown;
  /** The number of consecutive runs that are being measured; 0 while the service is idle. */
  private runs = 0;
  private startNs = 0;
  /** The time at which the service last returned control to its thread. */
  private sinceMs = 0;
  /** Whether a slow handler is not in the counters yet. */
  private isLate = false;
  private isExact = false;

  constructor(
    clock: Clock,
    { handlerBudgetNs, serviceId }: ServiceContext,
    sign: BusySign,
    slowHandlers: SlowHandlers,
  ) {
    this.clock = machineClock(clock);
    this.budgetNs = handlerBudgetNs;
    this.sign = sign;
    this.slowHandlers = slowHandlers;
    this.callbackNames = { service: `service ${serviceId}`, option: 'handlerBudgetNs', lengthOf: Number };
  }

  /** Notes the time. Must be called once per millisecond, after all other work of the thread. */
  tick(): void {
    this.startNs = this.clock.nanoTime();
    this.sinceMs = this.clock.epochTimeMs();
    if (this.isLate && this.slowHandlers.show()) {
      this.isLate = false;
      this.sign.clear();
    }
  }

  /**
   * Sets the names of the service's own handlers. The service then calls `run` for each of them, and callbacks are no
   * longer named.
   */
  nameHandlers(names: HandlerNames): void {
    this.ownNames = names;
  }

  /** Called before the service receives a message, of `length` bytes, or a timer. */
  call(callback: string, length?: number): void {
    if (this.ownNames === undefined) {
      this.run(callback, length);
    }
  }

  /** Called before a handler runs. */
  run(handler: string, input?: unknown): void {
    if (this.isExact || handler !== this.handler) {
      this.measure();
    }
    this.handler = handler;
    this.input = input;
    if (this.runs++ === 0) {
      this.sign.show(handler, this.sinceMs);
    }
  }

  /** Called when the service has finished its current work. */
  end(): void {
    this.measure();
    this.input = undefined;
  }

  /** Called after a callback that does not belong to the log. */
  finish(callback: string): void {
    this.handler = callback;
    this.runs = 1;
    this.end();
  }

  /** Called when the service waits. Returns whether a handler was running: then call `resume` when it continues. */
  pause(): boolean {
    const isAtWork = this.runs > 0;
    this.measure();
    return isAtWork;
  }

  resume(): void {
    this.tick();
    this.runs = 1;
    this.sign.show(this.handler, this.sinceMs);
  }

  private measure(): void {
    const { runs } = this;
    if (runs === 0) {
      return;
    }
    const nowNs = this.clock.nanoTime();
    const elapsedNs = nowNs - this.startNs;
    this.startNs = nowNs;
    this.runs = 0;
    if (elapsedNs > this.budgetNs && !this.ownNames?.isExpected?.(this.handler, elapsedNs)) {
      if (runs === 1 || elapsedNs > CERTAINLY_SLOW * this.budgetNs) {
        // This may run within a callback that the determinism guard watches.
        unguarded(() => this.report(elapsedNs, runs));
        this.isLate = true;
      }
      this.isExact = true;
    }
    if (!this.isLate) {
      this.sign.clear();
    }
  }

  private report(elapsedNs: number, runs: number): void {
    const { callbackNames, handler, input, ownNames: names = callbackNames } = this;
    const inputLength = input === undefined ? undefined : names.lengthOf(input);
    this.slowHandlers.add({ handler, elapsedNs, runs, inputLength }, names, this.clock.epochTimeMs());
  }

  close(): void {
    this.slowHandlers.close();
  }
}
