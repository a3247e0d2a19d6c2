import { CountersReader, errorsIn, KIB, MIB } from '../agrona/internal.ts';
import { DriverEngine, type GivenDriverOptions } from '../driver/internal.ts';
import { AeronError } from '../platform/mod.ts';
import type { SimulatedHost, SimulatedProcess } from '../platform/simulated/mod.ts';
import { CncFile } from '../protocol/internal.ts';
import { sleepUntilDue } from './sleep-until-due.ts';

/** Small files, because all simulated machines share the memory of this one. For all other options, the usual defaults apply. */
const DEFAULTS: GivenDriverOptions = {
  publicationTermBufferLength: 64 * KIB,
  ipcTermBufferLength: 64 * KIB,
  counterValuesBufferLength: MIB,
  termBufferSparseFile: true,
};

/**
 * A media driver in a process of its own on a simulated host. The simulated world runs it. Unless the driver was given
 * a directory, a client on the same host needs no options but `platform` to find it.
 *
 *     const driver = SimulatedMediaDriver.launch(world.host('a', { addresses: ['10.0.0.1'] }));
 *     const aeron = Aeron.connectBlocking({ platform: driver.host.process('mine').platform });
 *     driver.kill();
 *
 * To restart a driver, launch a new one. Set `dirDeleteOnStart`, or wait for `driverTimeoutMs` until the old driver
 * counts as dead.
 */
export class SimulatedMediaDriver {
  readonly host: SimulatedHost;
  readonly driver: DriverEngine;
  readonly #driverProcess: SimulatedProcess;
  /** A process that reads the driver's files from outside, even when the driver is dead. */
  readonly #observer: SimulatedProcess;
  readonly #cnc: CncFile;
  readonly #counters: CountersReader;

  private constructor(
    host: SimulatedHost,
    driverProcess: SimulatedProcess,
    driver: DriverEngine,
    observer: SimulatedProcess,
    cnc: CncFile,
  ) {
    this.host = host;
    this.#driverProcess = driverProcess;
    this.driver = driver;
    this.#observer = observer;
    this.#cnc = cnc;
    this.#counters = new CountersReader(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer);
  }

  /**
   * Starts a driver. `options` are those of `DriverEngine.launch`; terms have 64 KiB by default.
   * @throws AeronError ACTIVE_DRIVER, CONFIGURATION; PlatformError ENOSPC, ...
   */
  static launch(host: SimulatedHost, options: GivenDriverOptions = {}): SimulatedMediaDriver {
    const driverProcess = host.process('driver');
    const { platform } = driverProcess;
    const driver = DriverEngine.launch({ ...DEFAULTS, ...options, platform, threadingMode: 'INVOKER' });
    const invoker = driver.sharedAgentInvoker!;
    driverProcess.run(() => invoker.invoke(), sleepUntilDue(invoker.agent, platform.clock));
    const observer = host.process('driver-observer');
    const cnc = CncFile.tryMap(observer.platform, driver.aeronDirectoryName);
    if (!(cnc instanceof CncFile)) {
      throw new AeronError('ILLEGAL_STATE', `the driver is not ready after its launch: ${cnc}`);
    }
    return new SimulatedMediaDriver(host, driverProcess, driver, observer, cnc);
  }

  get aeronDirectoryName(): string {
    return this.driver.aeronDirectoryName;
  }

  get isAlive(): boolean {
    return this.#driverProcess.isAlive;
  }

  get isPaused(): boolean {
    return this.#driverProcess.isPaused;
  }

  /** Counters of the driver and its clients. They can be read even when the driver is dead. */
  get counters(): CountersReader {
    return this.#counters;
  }

  /** The entries of its distinct error log. */
  errors(): string[] {
    return errorsIn(this.#cnc.errorLogBuffer).map(({ count, text }) => `${count} times: ${text}`);
  }

  /** Names of the existing log buffer files of publications and images. */
  logFiles(): string[] {
    const { files } = this.#observer.platform;
    return ['publications', 'images'].flatMap((folder) =>
      files.list(`${this.aeronDirectoryName}/${folder}`).map((name) => `${folder}/${name}`),
    );
  }

  /** Kills the process, like SIGKILL. Its counters and errors can be read until `close`. */
  kill(): void {
    this.#driverProcess.kill();
  }

  /** Kills the process in the middle of its code, after this many more file or network operations. */
  killAfter(operations: number): void {
    this.#driverProcess.killAfter(operations);
  }

  /** Pauses the process until `resume`, like SIGSTOP. Meanwhile its sockets fill up. */
  pause(): void {
    this.#driverProcess.pause();
  }

  resume(): void {
    this.#driverProcess.resume();
  }

  /** Closes the driver, unless it is dead. Its counters and errors can no longer be read. */
  close(): void {
    if (this.isAlive) {
      this.driver.close();
      this.#driverProcess.kill();
    }
    this.#cnc.close();
    this.#observer.kill();
  }
}
