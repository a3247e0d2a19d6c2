import type { AgentInvoker } from '../agrona/internal.ts';
import type { Platform, ScheduledCall } from '../platform/mod.ts';
import type { ClientConductor } from './client-conductor.ts';
import { EventLoopIdle, type Patience } from './event-loop-idle.ts';

const WHILE_AWAITED: Patience = { eagerTurns: 100, sleepMs: 1, keepAlive: true };

/**
 * Runs the duty cycle of the conductor on the event loop: at once while there is work, then when the driver's doorbell
 * rings. Without a doorbell, it runs every millisecond while a command is awaited (which also keeps the process alive),
 * and otherwise every `idleSleepDurationNs`. When the caller invokes the client itself, this only runs while a command
 * is awaited.
 */
export class EventLoopRunner {
  readonly #platform: Platform;
  readonly #conductor: ClientConductor;
  readonly #invoker: AgentInvoker;
  readonly #driverInvoker: AgentInvoker | undefined;
  readonly #onlyWhileAwaited: boolean;
  #next: ScheduledCall | undefined;
  readonly #idle: EventLoopIdle;
  readonly #whileIdle: Patience;
  #isRunning = false;

  constructor(
    platform: Platform,
    conductor: ClientConductor,
    invoker: AgentInvoker,
    options: { onlyWhileAwaited: boolean; driverInvoker?: AgentInvoker | undefined },
  ) {
    this.#platform = platform;
    this.#conductor = conductor;
    this.#invoker = invoker;
    this.#onlyWhileAwaited = options.onlyWhileAwaited;
    this.#driverInvoker = options.driverInvoker;
    this.#idle = new EventLoopIdle(platform.scheduler);
    this.#whileIdle = { eagerTurns: 1, sleepMs: conductor.idleSleepMs, keepAlive: false };
  }

  /** Runs the next duty cycle soon. Called at the start and after a command was sent. */
  wake(): void {
    this.#idle.reset();
    if (!this.#isRunning) {
      this.#next?.cancel();
      this.#next = this.#platform.scheduler.soon(this.#run);
    }
  }

  stop(): void {
    this.#next?.cancel();
    this.#next = undefined;
  }

  readonly #run = (): void => {
    this.#isRunning = true;
    this.#driverInvoker?.invoke();
    const workCount = this.#invoker.invoke();
    this.#isRunning = false;
    const { doorbell } = this.#conductor.commands;
    this.#idle.isAtRest = doorbell?.driver?.isRegistered(this.#conductor.clientId) === true;
    if (workCount > 0) {
      this.#idle.reset();
      if (this.#idle.isAtRest) {
        // Others may have polled after the driver's ring, but before this cycle added their image or publication.
        doorbell?.ring();
      }
    }
    const isAwaited = this.#conductor.pending.hasWaiters;
    const hasEnded = this.#invoker.isClosed || (this.#onlyWhileAwaited && !isAwaited);
    if (doorbell?.rest !== undefined && workCount === 0 && !hasEnded) {
      this.#next = doorbell.rest(this.#run);
      return;
    }
    this.#next = hasEnded
      ? undefined
      : this.#idle.next(this.#run, doorbell, isAwaited ? WHILE_AWAITED : this.#whileIdle);
  };
}
