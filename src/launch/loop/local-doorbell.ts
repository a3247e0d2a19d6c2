import type { Doorbell, DriverBell, ScheduledCall } from '../../platform/mod.ts';

class Listener implements ScheduledCall {
  callback: (() => void) | undefined;
  readonly hasWork: (() => boolean) | undefined;

  constructor(callback: () => void, hasWork: (() => boolean) | undefined) {
    this.callback = callback;
    this.hasWork = hasWork;
  }

  cancel(): void {
    this.callback = undefined;
  }
}

/** The doorbell of a driver in the thread of its clients. A ring is only noted, so that no client runs inside a duty cycle. */
export class LocalDoorbell implements Doorbell {
  readonly driver: DriverBell;
  /** Whether the driver is running, whose rings need no further turn. */
  isInDutyCycle: boolean = false;
  #hasRung: boolean = false;
  #listeners: Listener[] = [];

  constructor(driver: DriverBell) {
    this.driver = driver;
  }

  ring(): void {
    this.#hasRung = true;
    if (!this.isInDutyCycle) {
      this.driver.ring();
    }
  }

  listen(callback: () => void): ScheduledCall {
    return this.rest(callback);
  }

  rest(callback: () => void, hasWork?: () => boolean): ScheduledCall {
    const listener = new Listener(callback, hasWork);
    this.#listeners.push(listener);
    return listener;
  }

  /** Calls the listeners that have work after a ring, or all of them. */
  deliver(isForAll: boolean): void {
    if (!this.#hasRung && !isForAll) {
      return;
    }
    const listeners = this.#listeners;
    this.#listeners = [];
    this.#hasRung = false;
    let next = 0;
    try {
      while (next < listeners.length) {
        const listener = listeners[next++]!;
        if (listener.callback !== undefined && !isForAll && listener.hasWork?.() === false) {
          this.#listeners.push(listener);
        } else {
          listener.callback?.();
        }
      }
    } finally {
      if (next < listeners.length) {
        // A listener has thrown.
        this.#listeners.push(...listeners.slice(next));
        this.ring();
      }
    }
  }
}
