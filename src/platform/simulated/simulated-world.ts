import type { Cryptography } from '../mod.ts';
import { AeronError, type ScheduledCall, SocketAddress } from '../mod.ts';
import type { Link, LinkFaults } from './link.ts';
import type { HostOptions, HostWorld } from './machine.ts';
import { type NetworkCounts, NetworkFabric } from './network-fabric.ts';
import { Prng } from './prng.ts';
import { RunLoop } from './run-loop.ts';
import { SimulatedHost } from './simulated-host.ts';
import { Trace, type TraceEvent } from './trace.ts';

/** 2026-01-01T00:00Z. */
const DEFAULT_START_EPOCH_MS = 1_767_225_600_000;
const ADDRESS_ALIGNMENT = 4096;
/** How many times pending promises may continue between two rounds. */
const MICROTASK_TURNS = 20;

export interface WorldOptions {
  /** The seed of everything random in the world. */
  readonly seed: number;
  /** The system time when the world begins, in epoch milliseconds; 2026-01-01 by default. */
  readonly startEpochMs?: number;
  /** For drivers with credentials: `new NodeCryptography()` of 'aeron-ts/platform/native'. Session keys come from the seed. */
  readonly cryptography?: Cryptography;
  /** Returns environment variables for a host, such as AERON_CREDENTIALS. Its own options take precedence. */
  readonly variablesOf?: (host: string) => Readonly<Record<string, string>>;
  /** Initial properties of the links between hosts. By default, the latency is 50 µs and there are no faults. */
  readonly links?: Partial<LinkFaults>;
  /** Duration of a round in which an agent did work; 10 µs by default. */
  readonly cycleNs?: number;
  /** Maximum duration of a round in which no agent did any work; 1 ms by default. */
  readonly idleNs?: number;
  /** Called with everything that happens, in order. */
  readonly onTrace?: (event: TraceEvent) => void;
  /** Called with each text that a process prints, after the name of the process. */
  readonly onPrint?: (host: string, text: string) => void;
}

/** A world of hosts under virtual time. The entry file of this folder explains how it works and how to use it. */
export class SimulatedWorld {
  readonly seed: number;
  readonly hosts = new Map<string, SimulatedHost>();
  readonly #random: Prng;
  readonly #loop: RunLoop;
  readonly #trace: Trace;
  readonly #fabric: NetworkFabric;
  readonly #internals: HostWorld;
  readonly #idleNs: number;
  #nextAddress = 0x10000;

  constructor(options: WorldOptions) {
    const { seed, cycleNs = 10_000, idleNs = 1_000_000 } = options;
    this.seed = seed;
    this.#idleNs = idleNs;
    this.#random = Prng.seeded(seed);
    this.#loop = new RunLoop(this.#random.fork('turns'), cycleNs, idleNs);
    this.#trace = new Trace(options.onTrace);
    this.#fabric = new NetworkFabric(this.#loop, this.#trace, this.#random.fork('links'), options.links ?? {});
    this.#internals = {
      loop: this.#loop,
      turnNs: cycleNs,
      fabric: this.#fabric,
      startEpochMs: options.startEpochMs ?? DEFAULT_START_EPOCH_MS,
      cryptography: options.cryptography,
      variablesOf: options.variablesOf,
      takeAddress: (length) => this.#takeAddress(length),
      record: (kind, host, detail, bytes) => {
        this.#trace.record(this.#loop.now, kind, host, detail, bytes);
        if (kind === 'print') {
          options.onPrint?.(host, detail);
        }
      },
    };
  }

  /** Virtual nanoseconds since the world began. */
  get now(): number {
    return this.#loop.now;
  }

  /** Hash of everything that has happened so far. Two runs with the same hash were identical. */
  get traceHash(): string {
    return this.#trace.hash;
  }

  get networkCounts(): Readonly<NetworkCounts> {
    return this.#fabric.counts;
  }

  /** A separate random sequence for the caller, which depends on the seed and the label. */
  random(label: string): Prng {
    return this.#random.fork(`user ${label}`);
  }

  /**
   * Creates a host, whose name can be resolved from all hosts. @throws AeronError DUPLICATE_HOST, DUPLICATE_ADDRESS,
   * INVALID_ADDRESS
   */
  host(name: string, options: HostOptions = {}): SimulatedHost {
    if (this.hosts.has(name)) {
      throw new AeronError('DUPLICATE_HOST', `there is already a host ${name}`);
    }
    const host = new SimulatedHost(this.#internals, name, this.#random.fork(`host ${name}`), options);
    this.#fabric.attach(host.network);
    this.hosts.set(name, host);
    this.#nameHost(host);
    return host;
  }

  /**
   * Changes the addresses of a host, and resolves its name to them, as when a machine is replaced by another one with
   * the same name and disks. Stop its processes first: datagrams to the old addresses are lost.
   * @throws AeronError UNKNOWN_HOST, DUPLICATE_ADDRESS, INVALID_ADDRESS
   */
  move(name: string, addresses: readonly string[]): void {
    this.#checkHost(name);
    const host = this.hosts.get(name)!;
    this.#fabric.move(host.network, addresses);
    this.#nameHost(host);
  }

  /**
   * Sets the addresses of a host name, in this order; without any, the name is unknown. A lookup takes `lookUpNs`, 1 ms
   * by default.
   */
  setName(name: string, addresses: readonly string[], lookUpNs?: number): void {
    const known = addresses.map((address) => SocketAddress.of(address, 0));
    this.#fabric.names.set(name, known, lookUpNs);
  }

  /** The link from one host to another. The link from a host to itself is its loopback. */
  link(from: string, to: string): Link {
    this.#checkHost(from);
    this.#checkHost(to);
    return this.#fabric.link(from, to);
  }

  /** Changes the links between all hosts in both directions, except loopbacks. */
  setLinks(faults: Partial<LinkFaults>): void {
    for (const link of this.#links()) {
      link.set(faults);
    }
  }

  /** Cuts all links between the hosts of two groups, in both directions. */
  partition(group: readonly string[], others: readonly string[]): void {
    this.partitionOneWay(group, others);
    this.partitionOneWay(others, group);
  }

  /** Cuts the links from the hosts of one group to those of the other. The opposite direction remains. */
  partitionOneWay(from: readonly string[], to: readonly string[]): void {
    for (const a of from) {
      for (const b of to) {
        this.link(a, b).set({ isDown: true });
      }
    }
  }

  /** Restores all links that were cut. Their other faults remain. */
  heal(): void {
    this.setLinks({ isDown: false, blockedPorts: [] });
  }

  /** Calls back after a time, to script faults. */
  after(delayNs: number, callback: () => void): ScheduledCall {
    let isCancelled = false;
    this.#loop.schedule({
      timeNs: this.now + delayNs,
      run: () => {
        if (!isCancelled) {
          callback();
          this.#loop.hasCalledBack = true;
          this.#loop.wakeAll();
        }
      },
    });
    return {
      cancel: () => {
        isCancelled = true;
      },
    };
  }

  /**
   * @internal Call it in a handler, or other code of a duty cycle, to let that take virtual time. Its thread is held and its
   * clock advances, while all other threads run, or compute as well.
   */
  compute(durationNs: number): void {
    this.#loop.compute(Math.round(durationNs));
  }

  /** Lets time pass: datagrams arrive and callbacks are called, but no duty cycle is invoked. */
  advance(durationNs: number): void {
    this.#loop.advance(durationNs);
  }

  /**
   * Invokes every duty cycle once that is due, in an order drawn from the seed, and lets time pass: `cycleNs` when
   * there was work, otherwise up to the next event, but at most `idleNs`. Returns the work done. Changes that the
   * caller has made to shared memory are noticed a little later than with `run` and `runUntil`, which invoke all duty
   * cycles each time.
   * @throws any uncaught error of a duty cycle or callback, whose process is then dead
   */
  step(): number {
    return this.#loop.step(this.now + this.#idleNs);
  }

  /** Steps for a duration. */
  run(durationNs: number): void {
    this.runUntil(() => false, durationNs);
  }

  /**
   * Steps until the condition holds, and returns true; returns false after `withinNs`. The condition is evaluated
   * between steps.
   */
  runUntil(condition: () => boolean, withinNs: number): boolean {
    const deadlineNs = this.now + withinNs;
    while (!condition()) {
      if (this.now >= deadlineNs) {
        return false;
      }
      this.#loop.wakeAll();
      this.#loop.step(deadlineNs);
    }
    return true;
  }

  /**
   * Steps like `runUntil`, for programs that `await`: pending promises continue after each step in which a callback has
   * run, and otherwise within `idleNs`. What they change in shared memory is noticed within that time as well.
   */
  async settleUntil(condition: () => boolean, withinNs: number): Promise<boolean> {
    const deadlineNs = this.now + withinNs;
    let wakeNs = this.now;
    await turns();
    while (!condition()) {
      if (this.now >= deadlineNs) {
        return false;
      }
      const isWaking = this.now >= wakeNs;
      if (isWaking) {
        wakeNs = this.now + this.#idleNs;
        this.#loop.wakeAll();
      }
      this.#loop.hasCalledBack = false;
      this.#loop.step(isWaking ? deadlineNs : Math.min(wakeNs, deadlineNs));
      // Test runners follow each promise, which would take most of the time if there were turns after every step.
      if (isWaking || this.#loop.hasCalledBack) {
        await turns();
      }
    }
    return true;
  }

  #nameHost({ name, network }: SimulatedHost): void {
    const addresses = network.interfaces.filter(({ isLoopback }) => !isLoopback).map(({ address }) => address.host);
    this.setName(name, addresses);
  }

  *#links(): Iterable<Link> {
    for (const from of this.hosts.keys()) {
      for (const to of this.hosts.keys()) {
        if (from !== to) {
          yield this.#fabric.link(from, to);
        }
      }
    }
  }

  #takeAddress(length: number): number {
    const address = this.#nextAddress;
    this.#nextAddress += Math.ceil((length + 1) / ADDRESS_ALIGNMENT) * ADDRESS_ALIGNMENT;
    return address;
  }

  #checkHost(name: string): void {
    if (!this.hosts.has(name)) {
      throw new AeronError(
        'UNKNOWN_HOST',
        `there is no host ${name}; the hosts are: ${[...this.hosts.keys()].join(', ')}`,
      );
    }
  }
}

/** Resolving with a thenable takes a turn and, unlike `await`, makes no promise that a test runner would have to follow. */
function turns(): Promise<unknown> {
  let left = MICROTASK_TURNS;
  // biome-ignore lint/suspicious/noThenProperty: see above
  const turn = { then: (resolve: (next: unknown) => void): void => resolve(--left > 0 ? turn : undefined) };
  return Promise.resolve<unknown>(turn);
}
