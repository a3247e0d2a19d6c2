import {
  type Clock,
  type Environment,
  type Memory,
  type Network,
  type NetworkInterface,
  type Platform,
  PlatformError,
  type Processes,
  type RandomSource,
  type ReceiveBatch,
  type ScheduledCall,
  type Scheduler,
  type SocketPoller,
  type UdpSocket,
  type UdpSocketOptions,
} from '../mod.ts';
import { CURRENT_DIRECTORY, type HostWorld, type Machine } from './machine.ts';
import type { Prng } from './prng.ts';
import { ProcessFiles } from './process-files.ts';
import { type Runner, Strand } from './run-loop.ts';
import { SimulatedPoller } from './simulated-poller.ts';
import { SimulatedReceiveBatch, SimulatedSocket } from './simulated-socket.ts';

/**
 * A process of a simulated host. Its code sees the world through `platform`. The simulation runs its duty cycles with
 * `run`, and can kill or pause it.
 */
export class SimulatedProcess implements Runner {
  readonly name: string;
  readonly pid: number;
  readonly host: Machine;
  readonly platform: Platform;
  readonly #world: HostWorld;
  readonly #eventLoop: Strand;
  /** The open sockets by their descriptors. */
  readonly #sockets = new Map<number, SimulatedSocket>();
  readonly #files: ProcessFiles;
  #deferred: (() => void)[] = [];
  #isAlive = true;
  #isPaused = false;
  #operationsLeft = Number.POSITIVE_INFINITY;
  #countedOperation: string | undefined;
  #onLastOperation = () => this.kill();
  #endedSyncs = 0;

  constructor(world: HostWorld, host: Machine, name: string, pid: number, variables: Map<string, string>) {
    this.name = name;
    this.pid = pid;
    this.host = host;
    this.#world = world;
    this.#eventLoop = new Strand(this);
    const random = host.random.fork(`process ${pid}`);
    this.#files = new ProcessFiles(host, (operation) => this.#countOperation(operation), {
      checkAlive: () => this.checkAlive(),
      takeAddress: (length) => world.takeAddress(length),
      pass: (durationNs) => {
        world.loop.sync(this.#eventLoop, durationNs);
        this.#runDeferred();
      },
      after: (durationNs, run) => world.loop.schedule({ timeNs: world.loop.timeOf(this) + durationNs, run }),
      onSyncEnd: () => {
        this.#endedSyncs++;
        host.hasNews = true;
      },
    });
    this.platform = this.#createPlatform(random, variables);
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /**
   * Adds a duty cycle, which is invoked again and again until `stop` is called or the process dies. It returns the work
   * done; while there is none, virtual time passes faster. An error that it throws ends the process, and is thrown
   * again by the step of the world.
   * @param sleepNs returns how long the duty cycle need not be invoked while nothing reaches the host and no other process of
   *   it does any work; `WorldOptions.idleNs` when that is longer
   */
  run(dutyCycle: () => number, sleepNs: () => number = () => 0): { stop(): void } {
    this.checkAlive();
    return this.#world.loop.addDutyCycle(this, dutyCycle, sleepNs);
  }

  /**
   * Kills the process, like SIGKILL: it runs no more code, its sockets are closed and its mappings removed, but what it
   * wrote to files remains. Every later call of its platform throws DEAD_PROCESS. Does nothing when the process is
   * dead.
   */
  kill(): void {
    if (!this.#isAlive) {
      return;
    }
    this.#isAlive = false;
    this.#deferred = [];
    this.#world.loop.removeRunner(this);
    this.host.forget(this.pid);
    for (const socket of this.#sockets.values()) {
      socket.close();
    }
    this.#files.releaseAll();
    this.#world.record('kill', this.host.name, `${this.name} pid ${this.pid}`);
  }

  /**
   * Kills the process in the middle of its code, after this many more file or network operations.
   * @param name counts only those of this name, such as 'sync', 'write' or 'rename'
   * @param kill replaces `kill`, for example by a crash of the host
   */
  killAfter(operations: number, name?: string, kill = () => this.kill()): void {
    this.#operationsLeft = operations;
    this.#countedOperation = name;
    this.#onLastOperation = kill;
  }

  /** Pauses the process until `resume`, like SIGSTOP or a long garbage collection. Meanwhile its sockets fill up. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.host.hasNews = true;
    this.#runDeferred();
  }

  /** @throws PlatformError DEAD_PROCESS when the process has been killed */
  checkAlive(): void {
    this.#check('run');
  }

  /** Called by the run loop. */
  onUncaught(error: unknown): void {
    this.#world.record('uncaught', this.host.name, `${this.name} pid ${this.pid}: ${error}`);
    this.kill();
  }

  #createPlatform(random: Prng, variables: Map<string, string>): Platform {
    return {
      name: 'simulated',
      clock: this.#createClock(random.fork('clock')),
      files: this.#files,
      network: this.#createNetwork(),
      processes: this.#createProcesses(),
      random: this.#createRandom(random),
      environment: this.#createEnvironment(variables),
      scheduler: this.#createScheduler(),
      cryptography: this.#world.cryptography,
      allocate: (length) => this.#allocate(length),
      doorbell: () => undefined,
      park: (durationNs) => {
        this.#check('park');
        this.#sleep(durationNs, () => false);
      },
    };
  }

  #createClock(random: Prng): Clock {
    const { loop } = this.#world;
    // Each process has an origin of its own, so that code that compares times of different processes fails.
    const originNs = 1 + random.below(1_000_000_000) * 1_000;
    const startNs = this.host.elapsedNs(loop.now);
    const elapsedNs = (): number => {
      this.#check('clock');
      return this.host.elapsedNs(loop.readClock() + (loop.timeOf(this) - loop.now));
    };
    return {
      nanoTime: () => originNs + elapsedNs() - startNs,
      epochTimeMs: () => this.host.epochTimeMs(elapsedNs()),
      epochTimeNs: () => this.host.epochTimeNs(elapsedNs()),
    };
  }

  #createNetwork(): Network {
    return {
      lookUp: (host) => {
        this.#check('lookUp');
        const answer = this.host.lookUp(host);
        return {
          addresses: () => {
            this.#check('addresses');
            return answer();
          },
        };
      },
      sourceTowards: (to) => {
        this.#check('sourceTowards');
        return this.host.sourceTowards(to);
      },
      interfaces: (): NetworkInterface[] => {
        this.#check('interfaces');
        return [...this.host.network.interfaces];
      },
      openUdp: (options) => this.#openUdp(options),
      sendFrom: (descriptor, _family, memory, offset, length, to) =>
        this.#sockets.get(descriptor)?.send(memory, offset, length, to) === true,
      createPoller: (): SocketPoller =>
        new SimulatedPoller(
          (operation) => this.#check(operation),
          (durationNs, condition) => this.#sleep(durationNs, condition),
        ),
      createReceiveBatch: (slots, slotLength): ReceiveBatch =>
        new SimulatedReceiveBatch((length) => this.#allocate(length), slots, slotLength),
    };
  }

  #openUdp(options: UdpSocketOptions): UdpSocket {
    this.#countOperation('openUdp');
    const gate = (operation: string): void => this.#countOperation(operation);
    const forget = (closed: SimulatedSocket): void => {
      this.#sockets.delete(closed.descriptor);
    };
    // As on a real system, the descriptor of a closed socket is reused.
    let descriptor = 0;
    while (this.#sockets.has(descriptor)) {
      descriptor++;
    }
    const socket = new SimulatedSocket(gate, this.host.fabric, this.host.network, options, descriptor, forget, (send) =>
      this.#depart(send),
    );
    this.#sockets.set(descriptor, socket);
    return socket;
  }

  /** A datagram that follows a computation leaves at its end, unless the process dies first. */
  #depart(send: () => boolean): boolean {
    const { loop } = this.#world;
    const timeNs = loop.timeOf(this);
    if (timeNs === loop.now) {
      return send();
    }
    loop.schedule({ timeNs, run: () => this.#isAlive && send() });
    return true;
  }

  #createProcesses(): Processes {
    return {
      pid: this.pid,
      bootId: this.host.bootId,
      isAlive: (pid) => {
        this.#check('isAlive');
        return this.host.isProcessAlive(pid);
      },
    };
  }

  #createRandom(random: Prng): RandomSource {
    return random.fork('random');
  }

  #createEnvironment(variables: Map<string, string>): Environment {
    return {
      get: (name) => variables.get(name),
      originOf: (name) => name,
      userName: 'sim',
      hostName: this.host.name,
      temporaryDirectory: '/tmp',
      sharedMemoryDirectory: '/dev/shm',
      currentDirectory: CURRENT_DIRECTORY,
      print: (text) => this.host.record('print', `${this.name}: ${text}`),
      warn: (text) => this.host.record('warn', `${this.name}: ${text}`),
    };
  }

  #createScheduler(): Scheduler {
    return {
      soon: (callback) => this.#callAfter(0, callback),
      after: (delayMs, callback) => this.#callAfter(Math.ceil(delayMs * 1e6), callback),
    };
  }

  #callAfter(delayNs: number, callback: () => void): ScheduledCall {
    this.#check('schedule');
    let isCancelled = false;
    const call = (): void => {
      if (!isCancelled) {
        this.#runOnEventLoop(call, callback);
      }
    };
    const { loop, turnNs } = this.#world;
    loop.schedule({ timeNs: loop.timeOf(this) + Math.max(turnNs, delayNs), run: call });
    return {
      cancel: () => {
        isCancelled = true;
      },
    };
  }

  /** Delays a callback while the process is paused, or while other code of its event loop waits in `park`. */
  #runOnEventLoop(call: () => void, callback: () => void): void {
    if (!this.#isAlive) {
      return;
    }
    if (this.#isPaused || this.#eventLoop.isActive) {
      this.#deferred.push(call);
      return;
    }
    this.#world.loop.runOn(this.#eventLoop, () => {
      callback();
      return 1;
    });
    this.#world.loop.hasCalledBack = true;
    this.host.hasNews = true;
    this.#runDeferred();
  }

  #runDeferred(): void {
    const calls = this.#deferred;
    this.#deferred = [];
    for (const run of calls) {
      this.#world.loop.schedule({ timeNs: this.#world.loop.now, run });
    }
  }

  /** Waits until the condition holds, a sync ends, or the time has passed. */
  #sleep(durationNs: number, condition: () => boolean): void {
    const before = this.#endedSyncs;
    this.#letRun(durationNs, () => condition() || this.#endedSyncs !== before);
  }

  /** Waits within the code of this process while the rest of the world runs. */
  #letRun(durationNs: number, until?: () => boolean): void {
    this.#world.loop.letRun(this.#eventLoop, durationNs, until);
    this.#runDeferred();
  }

  #allocate(length: number): Memory {
    this.#check('allocate');
    if (!Number.isSafeInteger(length) || length < 0) {
      throw new PlatformError('EINVAL', 'allocate', `length must be 0 or more bytes, not ${length}`);
    }
    return { arrayBuffer: new ArrayBuffer(length), byteOffset: 0, length, address: this.#world.takeAddress(length) };
  }

  #check(operation: string): void {
    if (!this.#isAlive) {
      const who = `process ${this.name} (pid ${this.pid}) of host ${this.host.name}`;
      throw new PlatformError('DEAD_PROCESS', operation, `${who} is dead`);
    }
    if (!this.#world.loop.isInProcess) {
      // Code outside of duty cycles and callbacks, such as a test, may write to shared memory next.
      this.host.hasNews = true;
    }
  }

  #countOperation(operation: string): void {
    this.#check(operation);
    const counts = this.#countedOperation === undefined || operation === this.#countedOperation;
    if (counts && --this.#operationsLeft < 0) {
      this.#onLastOperation();
      this.#check(operation);
    }
  }
}
