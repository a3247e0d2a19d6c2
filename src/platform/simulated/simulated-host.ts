import type { CrashOptions } from './file-node.ts';
import { type HostOptions, type HostWorld, Machine } from './machine.ts';
import type { Prng } from './prng.ts';
import { SimulatedProcess } from './simulated-process.ts';

/** A machine of the simulated world. Tests start its processes and cause its power failures. */
export class SimulatedHost extends Machine {
  readonly #variables: Readonly<Record<string, string>>;
  #nextPid: number;

  constructor(world: HostWorld, name: string, random: Prng, options: HostOptions) {
    super(world, name, random, options);
    this.#variables = options.variables ?? {};
    this.#nextPid = 1000 + random.fork('pids').below(1000);
  }

  /** Starts a process. To restart one, start another. */
  process(name: string, options: { variables?: Readonly<Record<string, string>> } = {}): SimulatedProcess {
    this.network.isDown = false;
    const pid = this.#nextPid++;
    const variables = new Map(
      Object.entries({ ...this.world.variablesOf?.(this.name), ...this.#variables, ...options.variables }),
    );
    const started = new SimulatedProcess(this.world, this, name, pid, variables);
    this.processes.set(pid, started);
    this.record('start', `${name} pid ${pid}`);
    return started;
  }

  /**
   * Simulates a power failure: the processes of the host die, and unsynced data is lost or torn. The host is up again
   * when a process is started on it.
   */
  crash(options: CrashOptions = {}): void {
    for (const running of [...this.processes.values()]) {
      running.kill();
    }
    for (const disk of this.disks) {
      disk.crash(options);
    }
    this.network.isDown = true;
    this.boots++;
    this.record('crash', options.unsynced ?? 'torn');
  }
}
