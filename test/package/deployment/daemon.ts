import { randomUUID } from 'node:crypto';
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import type { Child } from '../../interop/child.ts';
import { LIFETIME_MS, type World } from './world.ts';

const RESTART_MS = 1000;
const LOG_LINES = 30;

interface DaemonOptions {
  /** Gets `running:<id of the run>`, `restarting:` or `exited:`, so that a stand-in can answer frequent questions in the shell. */
  readonly stateFile: string;
  launch(): Child;
  restartsAfter(exitCode: number): boolean;
}

/** A unit or a container: a process that is started again when it exits. */
export class Daemon {
  readonly #world: World;
  readonly #options: DaemonOptions;
  readonly #runs: Child[] = [];
  #current: Child | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(world: World, options: DaemonOptions) {
    this.#world = world;
    this.#options = options;
  }

  get log(): string {
    const lines = this.#runs.flatMap(({ output }) => output.split('\n'));
    return lines.slice(-LOG_LINES).join('\n');
  }

  start(): void {
    const child = this.#options.launch();
    this.#current = child;
    this.#runs.push(child);
    this.#publish(`running:${randomUUID()}`);
    this.#world.place.onClear(() => this.stop('SIGKILL'));
    child.exit(LIFETIME_MS).then((code) => this.#onExit(child, code), this.#world.fail);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    clearTimeout(this.#timer);
    this.#current = undefined;
    if (existsSync(this.#options.stateFile)) {
      this.#publish('exited:');
    }
    await this.#world.stop(this.#runs.at(-1), signal);
  }

  #onExit(child: Child, code: number): void {
    if (child !== this.#current) {
      return;
    }
    const restarts = this.#options.restartsAfter(code);
    this.#publish(restarts ? 'restarting:' : 'exited:');
    if (restarts) {
      this.#timer = setTimeout(() => this.start(), RESTART_MS);
    }
  }

  #publish(state: string): void {
    const { stateFile } = this.#options;
    writeFileSync(`${stateFile}.new`, `${state}\n`);
    renameSync(`${stateFile}.new`, stateFile);
  }
}
