import { setImmediate } from 'node:timers/promises';
import { type Doorbell, derivedPlatform, type Platform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

export const MS = 1_000_000;
export const SECOND = 1000 * MS;
const EPOCH_MS = 1_767_225_600_000;

interface Call {
  readonly dueNs: number;
  readonly text: string;
  readonly callback: () => void;
}

/** A platform with simulated files, whose clock and event loop move only when the test says so. */
export class ManualPlatform {
  nowNs = 100 * SECOND;
  /** The shortest time that `park` takes. */
  minParkNs = 0;
  onPark = () => {};
  doorbell: Doorbell | undefined;
  readonly warnings: string[] = [];
  readonly host = new SimulatedWorld({ seed: 1 }).host('a');
  readonly platform: Platform;
  readonly openFiles: readonly string[];
  readonly #calls = new Set<Call>();

  constructor(variables: Record<string, string> = {}) {
    const { platform, openFiles } = watchFiles(this.host.process('test', { variables }).platform);
    this.openFiles = openFiles;
    this.platform = derivedPlatform(platform, {
      clock: {
        nanoTime: () => this.nowNs,
        epochTimeMs: () => this.nowMs,
        epochTimeNs: () => BigInt(this.nowMs) * BigInt(MS),
      },
      scheduler: {
        soon: (callback) => this.#add(0, 'soon', callback),
        after: (delayMs, callback, options) =>
          this.#add(delayMs, `${delayMs} ms${options?.keepAlive ? ', alive' : ''}`, callback),
      },
      environment: { ...platform.environment, warn: (text) => this.warnings.push(text) },
      doorbell: () => this.doorbell,
      park: (durationNs) => {
        this.nowNs += Math.max(durationNs, this.minParkNs);
        this.onPark();
      },
    });
  }

  get nowMs(): number {
    return EPOCH_MS + Math.floor(this.nowNs / MS);
  }

  /** The calls that wait: 'soon', '16 ms', or '16 ms, alive' for one that keeps the process alive. */
  get scheduled(): string[] {
    return [...this.#calls].map(({ text }) => text);
  }

  /** Moves the clock, and makes the calls that are due then. */
  run(durationNs = 0): void {
    this.nowNs += durationNs;
    for (const call of [...this.#calls]) {
      if (call.dueNs <= this.nowNs && this.#calls.delete(call)) {
        call.callback();
      }
    }
  }

  /** Runs the event loop until it sleeps. Returns the number of turns. */
  runUntilAsleep(): number {
    let turns = 0;
    for (; turns < 1000 && this.scheduled.includes('soon'); turns++) {
      this.run();
    }
    return turns;
  }

  /** Does the same as `run`, and lets promises continue. */
  async turn(durationNs = 0): Promise<void> {
    this.run(durationNs);
    await setImmediate();
  }

  #add(delayMs: number, text: string, callback: () => void) {
    const call = { dueNs: this.nowNs + delayMs * MS, text, callback };
    this.#calls.add(call);
    return { cancel: () => void this.#calls.delete(call) };
  }
}

/** A doorbell that the test rings. */
export function manualBell() {
  const listeners = new Set<() => void>();
  const listen = (listener: () => void) => {
    listeners.add(listener);
    return { cancel: () => void listeners.delete(listener) };
  };
  const ring = () => {
    for (const listener of [...listeners]) {
      listeners.delete(listener);
      listener();
    }
  };
  return { bell: { listen } as Doorbell, listeners, ring };
}

/** Returns a platform that lists the paths of the files that it has opened or mapped, until they are closed. */
function watchFiles(platform: Platform): { platform: Platform; openFiles: readonly string[] } {
  const openFiles: string[] = [];
  const endings: Record<string, string> = { open: 'close', map: 'unmap', createMapped: 'unmap' };
  const files = new Proxy(platform.files, {
    get:
      (target, name: string) =>
      (path: string, ...rest: unknown[]) => {
        const file = Reflect.get(target, name).call(target, path, ...rest);
        const ending = endings[name];
        if (ending !== undefined) {
          const end = file[ending];
          openFiles.push(path);
          file[ending] = () => {
            openFiles.splice(openFiles.indexOf(path), 1);
            file[ending] = end;
            end.call(file);
          };
        }
        return file;
      },
  });
  return { platform: derivedPlatform(platform, { files }), openFiles };
}

/** Shows how a promise has settled so far; empty while it is pending. */
export function outcomeOf<T>(promise: Promise<T>): { value?: T; error?: Error & { code?: string } } {
  const outcome = {};
  promise.then(
    (value) => Object.assign(outcome, { value }),
    (error) => Object.assign(outcome, { error }),
  );
  return outcome;
}

/** Returns the properties of an object that `expected` names, and `expected`: the arguments for `deepEqual`. */
export function partOf<T extends object>(actual: T, expected: { [Name in keyof T]?: unknown }): [object, object] {
  return [Object.fromEntries(Object.keys(expected).map((name) => [name, actual[name as keyof T]])), expected];
}
