import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { AeronVersion } from '../../scripts/java.ts';
import { ROOT } from '../../scripts/run.ts';
import { freePort } from '../ports.ts';
import type { Child } from './child.ts';
import { environmentOf, type Language, type Options, PATIENT_WITH_CLIENTS, type Stage } from './stage.ts';

/** Options of components that start together with driver and archive, and wait until a busy machine has started both. */
const PATIENT: Options = { 'aeron.driver.timeout': 120_000, 'aeron.archive.message.timeout': '120s' };
const PORTS_OF_A_MEMBER = ['ingress', 'consensus', 'log', 'catchup', 'archive'] as const;

export interface JavaClusterOptions {
  readonly members?: number;
  /** Number of services of each member. */
  readonly services?: number;
  readonly version?: AeronVersion;
  readonly properties?: Options;
  /** The language of each consensus module, Java by default. Ours has its own process. */
  readonly consensusModules?: readonly Language[];
  /** Whether a member with our consensus module also has our driver and archive, all in one loop. */
  readonly hasWholeNodes?: boolean;
}

/** The members of a cluster. Driver and archive are Java's, and by default the consensus module as well. */
export class JavaCluster {
  readonly ingressEndpoints: string;
  /** The consensus endpoints of all members, as a backup needs them. */
  readonly consensusEndpoints: string;
  /** The value of `aeron.cluster.members`. */
  readonly clusterMembers: string;
  readonly members: readonly JavaMember[];

  constructor(stage: Stage, options: JavaClusterOptions = {}) {
    const { members = 1 } = options;
    const ports = Array.from({ length: members }, () => PORTS_OF_A_MEMBER.map(() => freePort()));
    const clusterMembers = ports.map((own, id) => [id, ...own.map((p) => `localhost:${p}`)].join(',')).join('|');
    this.clusterMembers = clusterMembers;
    this.ingressEndpoints = ports.map(([ingress], id) => `${id}=localhost:${ingress}`).join(',');
    this.consensusEndpoints = ports.map(([, consensus]) => `localhost:${consensus}`).join(',');
    this.members = ports.map((own, id) => new JavaMember(stage, id, own.at(-1)!, clusterMembers, options));
  }

  /** Starts all members. */
  start(): void {
    for (const member of this.members) {
      member.start();
    }
  }
}

export class JavaMember {
  readonly id: number;
  readonly aeronDirectory: string;
  readonly clusterDirectory: string;
  readonly #stage: Stage;
  #properties: Options;
  readonly #version: AeronVersion | undefined;
  readonly #isWhole: boolean;
  /** Language of the consensus module. */
  language: Language;
  /** The process with driver, archive and, if it is Java's, the consensus module. */
  node: Child | undefined;
  /** The process of our consensus module. */
  consensusModule: Child | undefined;

  constructor(stage: Stage, id: number, archivePort: number, clusterMembers: string, options: JavaClusterOptions) {
    this.#stage = stage;
    this.#version = options.version;
    this.#isWhole = options.hasWholeNodes === true;
    this.language = options.consensusModules?.[id] ?? 'java';
    this.id = id;
    this.aeronDirectory = stage.directory();
    const home = join(this.aeronDirectory, '..');
    this.clusterDirectory = join(home, 'cluster');
    this.#properties = {
      ...PATIENT_WITH_CLIENTS,
      'aeron.dir': this.aeronDirectory,
      'aeron.dir.delete.on.start': true,
      'aeron.threading.mode': 'SHARED',
      'aeron.term.buffer.sparse.file': true,
      'aeron.term.buffer.length': '64k',
      'aeron.ipc.term.buffer.length': '1m',
      'aeron.archive.dir': join(home, 'archive'),
      'aeron.archive.threading.mode': 'SHARED',
      'aeron.archive.control.channel': `aeron:udp?endpoint=localhost:${archivePort}`,
      'aeron.archive.replication.channel': 'aeron:udp?endpoint=localhost:0',
      'aeron.archive.segment.file.length': '4m',
      'aeron.archive.recording.events.enabled': false,
      'aeron.cluster.dir': this.clusterDirectory,
      'aeron.cluster.member.id': id,
      'aeron.cluster.members': clusterMembers,
      'aeron.cluster.service.count': options.services ?? 1,
      'aeron.cluster.ingress.channel': 'aeron:udp?term-length=64k',
      'aeron.cluster.log.channel': 'aeron:udp?term-length=256k',
      'aeron.cluster.replication.channel': 'aeron:udp?endpoint=localhost:0',
      ...options.properties,
    };
  }

  /** Gives it another list of members for its next start. */
  list(clusterMembers: string): void {
    this.configure({ 'aeron.cluster.members': clusterMembers });
  }

  /** Sets properties for its next start. */
  configure(properties: Options): void {
    this.#properties = { ...this.#properties, ...properties };
  }

  start(): Child {
    // The driver does this as well, but another component may already have mistaken the previous driver for the new
    // one.
    rmSync(this.aeronDirectory, { recursive: true, force: true });
    if (this.language === 'typescript' && this.#isWhole) {
      this.node = this.#stage.aeron(['clustered-media-driver'], environmentOf(this.#properties));
      return this.node;
    }
    const mainClass =
      this.language === 'java' ? 'io.aeron.cluster.ClusteredMediaDriver' : 'io.aeron.archive.ArchivingMediaDriver';
    this.node = this.#stage.java(mainClass, [], this.#properties, this.#version);
    if (this.language === 'typescript') {
      this.startConsensusModule();
    }
    return this.node;
  }

  /** Starts our consensus module, for a Java driver and archive that are running or starting. */
  startConsensusModule(): Child {
    this.consensusModule = this.#stage.aeron(['consensus-module'], environmentOf({ ...this.#properties, ...PATIENT }));
    return this.consensusModule;
  }

  /** Stops the processes of the node that are running. */
  async stop(): Promise<void> {
    await this.consensusModule?.kill('SIGTERM');
    await this.node!.kill('SIGTERM');
  }

  /** Kills the processes of the node. Its services have their own processes. */
  async kill(): Promise<void> {
    await Promise.all([this.consensusModule?.kill('SIGKILL'), this.node!.kill('SIGKILL')]);
    // Otherwise a component that starts before the next driver would mistake the old one for it.
    rmSync(this.aeronDirectory, { recursive: true, force: true });
  }

  /** Removes all files of the node. */
  wipe(): void {
    rmSync(this.clusterDirectory, { recursive: true });
    rmSync(String(this.#properties['aeron.archive.dir']), { recursive: true });
  }

  /** Copies the files of a backup to the node, which must not be running. */
  restore(backup: { readonly clusterDirectory: string; readonly archiveDirectory: string }): void {
    cpSync(backup.clusterDirectory, this.clusterDirectory, { recursive: true });
    cpSync(backup.archiveDirectory, String(this.#properties['aeron.archive.dir']), { recursive: true });
    this.forgetOwners();
  }

  /** Removes the mark files of killed processes, which would otherwise count as active for ten seconds. */
  forgetOwners(): void {
    for (const name of readdirSync(this.clusterDirectory)) {
      if (name.startsWith('cluster-mark')) {
        rmSync(join(this.clusterDirectory, name));
      }
    }
    rmSync(join(String(this.#properties['aeron.archive.dir']), 'archive-mark.dat'), { force: true });
  }

  /** Starts our service container with a service of the tests. */
  service(kind: 'text' | 'auction', serviceId = 0): Child {
    const words = [
      join(ROOT, 'build', 'test', 'interop', 'service-main.js'),
      kind,
      `dir=${this.aeronDirectory}`,
      `clusterDir=${this.clusterDirectory}`,
      `serviceId=${serviceId}`,
    ];
    return this.#stage.node(`${kind} service ${serviceId} of member ${this.id}`, words, environmentOf(PATIENT));
  }

  /** Starts our service container with a service of aeron-ts/kit, as docs/aeron/migrating-from-java.md does. */
  definedService(path: string): Child {
    const properties = { ...PATIENT, ...this.#properties };
    return this.#stage.aeron(['clustered-service-container', '--definition', path], environmentOf(properties));
  }

  /** Starts Java's service container with a service from the class path. */
  javaService(className: string, serviceId = 0): Child {
    return this.#stage.java(
      'io.aeron.cluster.service.ClusteredServiceContainer',
      [],
      {
        ...PATIENT,
        'aeron.dir': this.aeronDirectory,
        'aeron.cluster.dir': this.clusterDirectory,
        'aeron.cluster.service.class.name': className,
        'aeron.cluster.service.id': serviceId,
      },
      this.#version,
    );
  }

  /** Runs our cluster tool on the directory of this member. @throws Error when it fails */
  async ourTool(command: string, ...words: string[]): Promise<string> {
    const tool = this.#stage.aeron(['cluster-tool', this.clusterDirectory, command, ...words]);
    const exitCode = await tool.exit();
    if (exitCode !== 0) {
      throw new Error(`cluster-tool ${command} ended with ${exitCode}; it printed:\n${tool.output}`);
    }
    return tool.output;
  }

  /** Runs Java's ClusterTool on the directory of this member. @throws Error when it fails */
  async tool(command: string): Promise<string> {
    const tool = this.#stage.java('io.aeron.cluster.ClusterTool', [this.clusterDirectory, command], {}, this.#version);
    const exitCode = await tool.exit();
    if (exitCode !== 0) {
      throw new Error(`ClusterTool ${command} ended with ${exitCode}; it printed:\n${tool.output}`);
    }
    return tool.output;
  }
}

export interface JavaClusterBackupOptions {
  /** The language of its driver and archive, Java by default. */
  readonly driver?: Language;
  readonly properties?: Options;
}

/** Starts Java's backup of a cluster, with its own driver and archive. Ours are in a process of their own. */
export function javaClusterBackup(stage: Stage, cluster: JavaCluster, options: JavaClusterBackupOptions = {}) {
  const aeronDirectory = stage.directory();
  const clusterDirectory = join(aeronDirectory, '..', 'cluster');
  const archiveDirectory = join(aeronDirectory, '..', 'archive');
  const properties: Options = {
    'aeron.dir': aeronDirectory,
    'aeron.threading.mode': 'SHARED',
    'aeron.term.buffer.sparse.file': true,
    'aeron.spies.simulate.connection': true,
    'aeron.archive.dir': archiveDirectory,
    'aeron.archive.threading.mode': 'SHARED',
    'aeron.archive.control.channel': `aeron:udp?endpoint=localhost:${freePort()}`,
    'aeron.archive.control.response.channel': 'aeron:udp?endpoint=localhost:0',
    'aeron.archive.replication.channel': 'aeron:udp?endpoint=localhost:0',
    'aeron.archive.segment.file.length': '4m',
    'aeron.archive.recording.events.enabled': false,
    'aeron.cluster.dir': clusterDirectory,
    'aeron.cluster.consensus.channel': `aeron:udp?endpoint=localhost:${freePort()}`,
    'aeron.cluster.consensus.endpoints': cluster.consensusEndpoints,
    'aeron.cluster.backup.catchup.endpoint': `localhost:${freePort()}`,
    ...options.properties,
  };
  if (options.driver === 'typescript') {
    stage.aeron(['archiving-media-driver'], environmentOf(properties));
  }
  const mainClass = options.driver === 'typescript' ? 'Backup' : 'io.aeron.cluster.ClusterBackupMediaDriver';
  const child = stage.java(mainClass, [], { ...PATIENT, ...properties });
  return {
    child,
    aeronDirectory,
    clusterDirectory,
    archiveDirectory,
    /** The contents of its recording log. */
    recordingLog: (): Buffer => {
      const path = join(clusterDirectory, 'recording.log');
      return existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
    },
    tool: async (command: string): Promise<string> => {
      const tool = stage.java('io.aeron.cluster.ClusterTool', [clusterDirectory, command]);
      await tool.exit();
      return tool.output;
    },
  };
}

/** Starts Java's client, which sends one message per line of input. */
export function javaClusterClient(stage: Stage, ingressEndpoints: string, version?: AeronVersion): Child {
  return stage.java('ClusterClient', [`dir=${stage.directory()}`, `endpoints=${ingressEndpoints}`], {}, version);
}
