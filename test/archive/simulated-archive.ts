import { errorsIn, KIB } from '../../src/agrona/internal.ts';
import { ArchiveEngine, ArchiveMarkFile, type GivenArchiveOptions } from '../../src/archive/server/mod.ts';
import type { SimulatedHost, SimulatedProcess } from '../../src/platform/simulated/mod.ts';
import { sleepUntilDue } from '../../src/simulation/sleep-until-due.ts';

/** Small files, because all simulated machines share the memory of this one. For all other options, the usual defaults apply. */
const DEFAULTS = {
  archiveDir: '/archive',
  controlChannel: 'aeron:udp?endpoint=localhost:8010',
  replicationChannel: 'aeron:udp?endpoint=localhost:0',
  segmentFileLength: 128 * KIB,
  lowStorageSpaceThreshold: 0,
  catalogCapacity: 64 * KIB,
} satisfies GivenArchiveOptions;

/**
 * An archive in a process of its own, on a simulated host that has a media driver. The simulated world runs it.
 *
 *     const driver = SimulatedMediaDriver.launch(world.host('a', { addresses: ['10.0.0.1'] }));
 *     const archive = SimulatedArchive.launch(driver.host);
 *     const client = AeronArchive.connectBlocking({ aeron, ...archive.clientOptions });
 *     archive.kill();
 *
 * To restart an archive, launch a new one with the same directory.
 */
export class SimulatedArchive {
  readonly host: SimulatedHost;
  readonly archive: ArchiveEngine;
  readonly #archiveProcess: SimulatedProcess;

  private constructor(host: SimulatedHost, archiveProcess: SimulatedProcess, archive: ArchiveEngine) {
    this.host = host;
    this.archive = archive;
    this.#archiveProcess = archiveProcess;
  }

  /**
   * Starts an archive. `options` are those of `ArchiveEngine.launch`. By default the archive uses the directory `/archive`,
   * port 8010 of the loopback address for requests, and segments of 128 KiB. `prepare` gets its process before it starts.
   * @throws AeronError like `ArchiveEngine.launch`
   */
  static launch(
    host: SimulatedHost,
    options: GivenArchiveOptions = {},
    prepare: (archiveProcess: SimulatedProcess) => void = () => {},
  ): SimulatedArchive {
    const archiveProcess = host.process('archive');
    prepare(archiveProcess);
    const archive = ArchiveEngine.launch({
      ...DEFAULTS,
      ...options,
      platform: archiveProcess.platform,
      threadingMode: 'INVOKER',
    });
    const invoker = archive.invoker!;
    archiveProcess.run(() => invoker.invoke(), sleepUntilDue(invoker.agent, archiveProcess.platform.clock));
    return new SimulatedArchive(host, archiveProcess, archive);
  }

  get archiveDir(): string {
    return this.archive.archiveDir;
  }

  /** Whether its process is alive. */
  get isAlive(): boolean {
    return this.#archiveProcess.isAlive;
  }

  /** Whether the archive was closed or has lost its driver. */
  get isClosed(): boolean {
    return this.archive.isClosed;
  }

  /** The entries of its distinct error log. */
  errors(): string[] {
    const observer = this.host.process('archive-observer');
    const markFile = ArchiveMarkFile.openExisting(observer.platform, this.archiveDir, 1000);
    const errors = errorsIn(markFile.errorBuffer).map(({ count, text }) => `${count} times: ${text}`);
    markFile.close();
    observer.kill();
    return errors;
  }

  /** Kills the process, like SIGKILL. */
  kill(): void {
    this.#archiveProcess.kill();
  }

  /** Kills the process in the middle of its code: see `SimulatedProcess.killAfter`. */
  killAfter(operations: number, name?: string, kill?: () => void): void {
    this.#archiveProcess.killAfter(operations, name, kill);
  }

  /** Pauses the process until `resume`, like SIGSTOP. */
  pause(): void {
    this.#archiveProcess.pause();
  }

  resume(): void {
    this.#archiveProcess.resume();
  }

  /** Closes the archive, unless it is dead. */
  close(): void {
    if (this.isAlive) {
      this.archive.close();
      this.#archiveProcess.kill();
    }
  }
}
