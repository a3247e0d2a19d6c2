import { dirname, join } from 'node:path';
import type { Child } from '../interop/child.ts';
import type { Options, Stage } from '../interop/stage.ts';
import { freePort } from '../ports.ts';
import { cpuTimeNs } from './cpu-time.ts';
import { type Measure, measureOf, type Side } from './measurement.ts';
import { DISK, startClass, startScript } from './start-program.ts';

export interface MemberOptions {
  readonly count: number;
  /** 0 by default, with all files in memory. At level 1, archives and cluster directories are on a disk. */
  readonly syncLevel?: 0 | 1;
  /** Gives each component of our members its own thread. Java's always have several. */
  readonly threads?: 'each';
  /** Runs the ledger by aeron-ts/kit, with its determinism guard, instead of the echo service. */
  readonly isLedger?: boolean;
  /** Records the results of the echo service, as `serveMember` does. Java's cannot. */
  readonly isVerified?: boolean;
  /** The main class of Java's members, for another service than the echo service. */
  readonly javaClass?: string;
  /** More of upstream's properties, for both sides. */
  readonly properties?: Options;
}

/**
 * Which client sends the load: ours, from the clone that is measured, or upstream's, both in a loop of their own; or ours with an
 * event loop, which makes calls of the ledger, or sends messages to the echo service.
 */
export type LoadClient = 'typescript' | 'java' | 'calls' | 'messages';

/** The members of a cluster with a service, each in one process with all its components. */
export class Members {
  readonly nodes: Child[] = [];
  readonly ingressEndpoints: string;
  readonly #stage: Stage;
  readonly #side: Side;
  readonly #javaClass: string;
  readonly #options: Options;
  readonly #properties: Options[];

  constructor(stage: Stage, side: Side, options: MemberOptions) {
    const { count, syncLevel = 0, threads, isLedger, isVerified, properties } = options;
    this.#stage = stage;
    this.#side = side;
    this.#javaClass = options.javaClass ?? 'ClusterBenchNode';
    const ports = Array.from({ length: count }, () => Array.from({ length: 5 }, () => freePort()));
    const members = ports.map((own, id) => [id, ...own.map((port) => `localhost:${port}`)].join(',')).join('|');
    this.ingressEndpoints = ports.map(([ingress], id) => `${id}=localhost:${ingress}`).join(',');
    this.#options = {
      ...(threads === undefined ? {} : { threads }),
      ...(isVerified && side !== 'java' && { verified: true }),
      ...(isLedger && {
        ledger: ports.map(([ingress]) => `localhost:${ingress}`).join(','),
        'aeron.cluster.service.determinism.guard': true,
      }),
    };
    this.#properties = ports.map((own, id) => {
      const directory = stage.directory();
      const files = dirname(syncLevel === 0 ? directory : stage.directory(DISK));
      return {
        'aeron.dir': directory,
        'aeron.archive.dir': join(files, 'archive'),
        'aeron.archive.control.channel': `aeron:udp?endpoint=localhost:${own.at(-1)}`,
        'aeron.archive.replication.channel': 'aeron:udp?endpoint=localhost:0',
        'aeron.archive.file.sync.level': syncLevel,
        'aeron.archive.catalog.file.sync.level': syncLevel,
        'aeron.cluster.file.sync.level': syncLevel,
        'aeron.cluster.dir': join(files, 'cluster'),
        'aeron.cluster.member.id': id,
        'aeron.cluster.members': members,
        'aeron.cluster.ingress.channel': 'aeron:udp?term-length=1m',
        'aeron.cluster.replication.channel': 'aeron:udp?endpoint=localhost:0',
        ...properties,
      };
    });
  }

  /** The directories of all drivers, archives and consensus modules. */
  get directories(): string[] {
    const names = ['aeron.dir', 'aeron.archive.dir', 'aeron.cluster.dir'];
    return this.#properties.flatMap((properties) => names.map((name) => String(properties[name])));
  }

  /** Starts the processes of all members, and does not wait for them. */
  launch(): void {
    this.#properties.forEach((properties, id) => {
      this.nodes[id] =
        this.#side === 'java'
          ? startClass(this.#stage, this.#javaClass, {}, properties)
          : startScript(this.#stage, this.#side, 'cluster-node-main', { ...this.#options, ...properties });
    });
  }

  /**
   * Starts all members with the echo service. Returns how long that took, and how much of it the leader needed to replay its
   * log.
   */
  async start(): Promise<{ replayNs: number; startNs: number }> {
    const startedMs = Date.now();
    this.launch();
    const lines = this.nodes.map((node) => node.line(/^ROLE LEADER/));
    const line = await Promise.any(lines);
    for (const each of lines) {
      each.catch(() => {});
    }
    return { replayNs: Number(/in (\d+) ms/.exec(line)![1]) * 1e6, startNs: (Date.now() - startedMs) * 1e6 };
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill('SIGTERM')));
  }

  load(client: LoadClient, options: Options): Child {
    const all = { dir: this.#stage.directory(), endpoints: this.ingressEndpoints, ...options };
    switch (client) {
      case 'java':
        return startClass(this.#stage, 'ClusterLoad', all);
      case 'typescript':
        return startScript(this.#stage, this.#side, 'cluster-load-main', all);
      default:
        return startScript(this.#stage, this.#side, 'event-loop-load-main', { what: client, ...all });
    }
  }

  /** Writes `count` messages of 32 bytes into the log. */
  async fillLog(count: number): Promise<void> {
    const load = this.load('typescript', { window: 1000, length: 32, count });
    await load.line(/^RESULT/, 120_000);
    await load.exit();
  }

  /** Takes a snapshot on the only member. */
  async takeSnapshot(): Promise<void> {
    const tool = this.#stage.aeron(['cluster-tool', `${this.#properties[0]!['aeron.cluster.dir']}`, 'snapshot']);
    if ((await tool.exit()) !== 0) {
      throw new Error(`the member took no snapshot:\n${tool.output}`);
    }
  }

  /** Measures the load of a client. `cpu` is the CPU time of a message in all members together, without the client. */
  async measure(client: LoadClient, options: Options): Promise<Measure> {
    const load = this.load(client, options);
    await load.line(/^BEGIN/, 120_000);
    const before = this.#cpuTimeNs();
    const { messages, ...measure } = measureOf(await load.line(/^RESULT/, 120_000));
    return { ...measure, cpu: (this.#cpuTimeNs() - before) / messages! };
  }

  #cpuTimeNs(): number {
    return cpuTimeNs(this.nodes.map(({ pid }) => pid));
  }
}
