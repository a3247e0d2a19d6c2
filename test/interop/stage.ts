import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AERON_VERSIONS, type AeronVersion, classPath, JAVA_OPTIONS } from '../../scripts/java.ts';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { CountersReader } from '../../src/agrona/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { CncFile, CncFileDescriptor } from '../../src/protocol/internal.ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';
import { freePort } from '../ports.ts';
import { Child } from './child.ts';

export type Language = 'java' | 'typescript';
export type Options = Readonly<Record<string, string | number | boolean>>;

export interface DriverOptions {
  readonly language: Language;
  readonly version?: AeronVersion;
  /** Upstream's properties, in addition to those of all drivers here. */
  readonly properties?: Options;
}

/** Options for an archive with its own media driver. */
export interface ArchiveOptions extends Omit<DriverOptions, 'language'> {
  /** Directory of the archive, which may already exist; by default a new one next to the driver's directory. */
  readonly archiveDirectory?: string;
  /** Whether the archive has the authenticator that ChallengeAuthenticator.java implements. */
  readonly isGuarded?: boolean;
}

/** A running archive. */
export interface ArchivePlace {
  readonly child: Child;
  /** Directory of its media driver. */
  readonly directory: string;
  readonly archiveDirectory: string;
  /** The channel for requests from the network. Clients on its driver can also use 'aeron:ipc'. Both use stream 10. */
  readonly controlChannel: string;
  readonly recordingEventsChannel: string;
}

/**
 * A busy machine may keep a client from its work for longer than the usual ten seconds. Java's client then ends, and with it an
 * archive that was about to start.
 */
export const PATIENT_WITH_CLIENTS: Options = {
  'aeron.client.liveness.timeout': '30s',
  'aeron.publication.unblock.timeout': '40s',
  'aeron.driver.timeout': 60_000,
};
/** Response channels are experimental in 1.47. */
const JAVA_PROPERTIES: Options = { ...PATIENT_WITH_CLIENTS, 'aeron.enable.experimental.features': true };
const DRIVER_PROPERTIES: Options = {
  ...PATIENT_WITH_CLIENTS,
  'aeron.threading.mode': 'SHARED',
  'aeron.term.buffer.sparse.file': true,
  'aeron.dir.delete.on.shutdown': true,
  'aeron.timer.interval': '100ms',
};
const SUPPLIER = 'ChallengeAuthenticator$Supplier';

/** Directories that still exist. They are removed when the test process ends for any reason. */
const directories = new Set<string>();
process.on('exit', () => {
  for (const directory of directories) {
    try {
      removeDirectory(directory);
    } catch (error) {
      console.error(error);
    }
  }
});

function removeDirectory(directory: string): void {
  // A killed process may still be in a system call that creates a file there.
  rmSync(directory, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
  directories.delete(directory);
}

/** The drivers, peers and samples that a test runs in either language. `clear` ends and removes all of them. */
export class Stage {
  readonly #children: Child[] = [];
  readonly #directories: string[] = [];

  /** The path of a new Aeron directory, which does not exist yet; in memory, unless `place` says otherwise. */
  directory(place: string = MEMORY_DIRECTORY): string {
    const parent = mkdtempSync(join(place, 'aeron-interop-'));
    this.#directories.push(parent);
    directories.add(parent);
    return join(parent, 'aeron');
  }

  /** Starts a media driver process, and waits until clients can connect. */
  async driver(language: Language, directory: string, options: Omit<DriverOptions, 'language'> = {}): Promise<Child> {
    const child = this.startDriver(language, directory, options);
    await this.#untilReady(child, directory);
    return child;
  }

  /** Starts a media driver process that may fail to start. */
  startDriver(language: Language, directory: string, options: Omit<DriverOptions, 'language'> = {}): Child {
    const properties: Options = {
      ...DRIVER_PROPERTIES,
      'aeron.dir': directory,
      ...options.properties,
    };
    return language === 'java'
      ? this.java('io.aeron.driver.MediaDriver', [], properties, options.version)
      : this.aeron(['media-driver'], environmentOf(properties));
  }

  /**
   * Starts a media driver and an archive in one process, and waits until clients can connect to the driver. The archive
   * has small segments and its own control port, and sends recording events.
   */
  async archive(language: Language, options: ArchiveOptions = {}): Promise<ArchivePlace> {
    const directory = this.directory();
    const archiveDirectory = options.archiveDirectory ?? join(dirname(directory), 'archive');
    const controlChannel = `aeron:udp?endpoint=localhost:${freePort()}`;
    const recordingEventsChannel = `aeron:udp?control-mode=dynamic|control=localhost:${freePort()}`;
    const properties: Options = {
      ...DRIVER_PROPERTIES,
      'aeron.dir': directory,
      'aeron.archive.dir': archiveDirectory,
      'aeron.archive.control.channel': controlChannel,
      'aeron.archive.replication.channel': 'aeron:udp?endpoint=localhost:0',
      'aeron.archive.recording.events.enabled': true,
      'aeron.archive.recording.events.channel': recordingEventsChannel,
      'aeron.archive.segment.file.length': 128 * 1024,
      'aeron.archive.threading.mode': 'SHARED',
      ...(options.isGuarded && language === 'java' ? { 'aeron.archive.authenticator.supplier': SUPPLIER } : {}),
      ...options.properties,
    };
    const child =
      language === 'java'
        ? this.java('io.aeron.archive.ArchivingMediaDriver', [], properties, options.version)
        : options.isGuarded
          ? this.#guardedArchive(environmentOf(properties))
          : this.aeron(['archiving-media-driver'], environmentOf(properties));
    await this.#untilReady(child, directory);
    return { child, directory, archiveDirectory, controlChannel, recordingEventsChannel };
  }

  /** Starts our command line tool. */
  aeron(words: readonly string[], environment: NodeJS.ProcessEnv = {}): Child {
    const main = join(ROOT, 'build', AERON_MAIN);
    return this.#keep(new Child(`aeron ${words[0]}`, process.execPath, [main, ...words], environment));
  }

  /** Starts the peer program of one language: `publish` or `subscribe`. */
  peer(language: Language, role: 'publish' | 'subscribe', options: Options, version?: AeronVersion): Child {
    const words = Object.entries(options).map(([name, value]) => `${name}=${value}`);
    return language === 'java'
      ? this.java('Peer', [role, ...words], {}, version)
      : this.#keep(
          new Child(`typescript ${role}`, process.execPath, [
            join(ROOT, 'build', 'test', 'interop', 'peer-main.js'),
            role,
            ...words,
          ]),
        );
  }

  /** Starts a program that is neither ours nor upstream's. */
  program(name: string, command: string, args: readonly string[]): Child {
    return this.#keep(new Child(name, command, args));
  }

  /** Starts another program of ours: `node <script> ...`. */
  node(name: string, words: readonly string[], environment: NodeJS.ProcessEnv = {}, directory?: string): Child {
    return this.#keep(new Child(name, process.execPath, words, environment, directory));
  }

  /** Starts a Java main class of Aeron or of these tests. */
  java(
    mainClass: string,
    args: readonly string[],
    properties: Options = {},
    version: AeronVersion = AERON_VERSIONS.current,
  ): Child {
    const definitions = Object.entries({ ...JAVA_PROPERTIES, ...properties }).map(
      ([name, value]) => `-D${name}=${value}`,
    );
    return this.#keep(
      new Child(`java ${mainClass} (${version})`, 'java', [
        ...JAVA_OPTIONS,
        ...definitions,
        '-cp',
        classPath(version),
        mainClass,
        ...args,
      ]),
    );
  }

  /** Ends everything that is running, and removes all directories. */
  async clear(): Promise<void> {
    try {
      await Promise.all(this.#children.map((child) => (child.ended ? undefined : child.kill('SIGKILL'))));
    } finally {
      this.#directories.forEach(removeDirectory);
    }
  }

  #guardedArchive(environment: NodeJS.ProcessEnv): Child {
    const main = join(ROOT, 'build', 'test', 'interop', 'archive-challenge-main.js');
    return this.#keep(new Child('guarded archive', process.execPath, [main], environment));
  }

  async #untilReady(child: Child, directory: string): Promise<void> {
    const deadline = Date.now() + 120_000;
    while (pidOfDriver(directory) !== child.pid) {
      if (Date.now() > deadline || child.ended) {
        throw new Error(`${child.name} did not come up in ${directory}; it printed:\n${child.output}`);
      }
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  #keep(child: Child): Child {
    this.#children.push(child);
    return child;
  }
}

/** The id of the process that created `cnc.dat`; undefined while the file is not ready. */
function pidOfDriver(directory: string): number | undefined {
  try {
    const metaData = readFileSync(CncFile.pathIn(directory)).subarray(0, CncFileDescriptor.META_DATA_LENGTH);
    return metaData.readInt32LE(CncFileDescriptor.CNC_VERSION_FIELD_OFFSET) === CncFileDescriptor.CNC_VERSION
      ? Number(metaData.readBigInt64LE(CncFileDescriptor.PID_FIELD_OFFSET))
      : undefined;
  } catch {
    return undefined;
  }
}

/** The value of the first counter of a type on a driver; undefined when there is none. */
export function counterOf(aeronDirectory: string, typeId: number): number | undefined {
  const cnc = CncFile.tryMap(nativePlatform(), aeronDirectory);
  if (!(cnc instanceof CncFile)) {
    return undefined;
  }
  const counters = new CountersReader(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer);
  const counterId = counters.findAllocated((id) => counters.getCounterTypeId(id) === typeId);
  const value = counterId < 0 ? undefined : counters.getCounterValue(counterId);
  cnc.close();
  return value;
}

/** Converts properties such as 'aeron.term.buffer.length' to the equivalent environment variables. */
export function environmentOf(properties: Options): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(properties).map(([name, value]) => [name.toUpperCase().replaceAll('.', '_'), String(value)]),
  );
}
