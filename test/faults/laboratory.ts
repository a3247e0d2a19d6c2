import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CountersReader, ManyToOneRingBuffer } from '../../src/agrona/internal.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import type { Prng } from '../../src/platform/simulated/mod.ts';
import { CncFile } from '../../src/protocol/internal.ts';
import { LocalMembers } from '../cluster/local-members.ts';
import type { NumberRanges } from '../cluster/number-ranges.ts';
import { checkNumbers } from '../cluster/numbers-client.ts';
import type { Child } from '../interop/child.ts';
import { Stage } from '../interop/stage.ts';
import { type Host, Hosts } from '../network/hosts.ts';
import { Place, until } from '../robustness/place.ts';
import { Disk } from './disk.ts';

const PATIENCE_MS = 120_000;
/** Room for all disks. Only what is written takes memory. */
const SHELF_LENGTH = 7 * 1024 ** 3;
const QUESTION_RETRY_MS = 3000;
const MIB = 2 ** 20;
const CLOCK = new URL('./clock-main.js', import.meta.url).href;
const NEWS_LENGTH = 40;
/** The streams between the consensus modules have the id 108. */
const CONSENSUS_STREAM = / 108 /;
const PROPERTIES = [
  'aeron.timeouts=local-network',
  'aeron.archive.file.sync.level=1',
  'aeron.archive.catalog.file.sync.level=1',
  'aeron.cluster.file.sync.level=1',
  'aeron.cluster.authorisation.service.supplier=ALLOW_ALL',
  // No kernel is asked to lose datagrams, as few have what that takes: the drivers do it.
  'aeron.debug.send.data.loss.rate=0.002',
];

/**
 * Three members and a client as processes, each on a machine of its own, which is a network namespace, and each member with a file
 * system of its own. The client counts, and the members must have every number that was answered, in order and once.
 */
export class Laboratory {
  readonly random: Prng;
  readonly machines: readonly Host[];
  readonly members: LocalMembers;
  readonly disks: readonly Disk[];
  readonly #place = new Place();
  readonly #stage = new Stage();
  readonly #hosts = Hosts.create(this.#place);
  readonly #clientMachine: Host;
  readonly #clocks: readonly string[];
  readonly #answered = new Map<string, NumberRanges>();
  #client!: Child;
  #detour: Child | undefined;
  #clients = 0;
  #questions = 0;

  /** @param random decides what happens, but not in which order processes do their work */
  constructor(random: Prng) {
    this.random = random;
    const shelf = this.#place.mountTmpfs(SHELF_LENGTH)!;
    this.#clocks = [0, 1, 2].map((id) => join(shelf, `clock-${id}`));
    this.machines = this.#clocks.map((clock, id) => {
      writeFileSync(clock, '0');
      return this.#hosts.add(`node-${id}`, 10 + id, { NODE_OPTIONS: `--import=${CLOCK}`, TEST_CLOCK: clock });
    });
    this.#clientMachine = this.#hosts.add('client', 1);
    // Machines have copies of all mounts. Only those of shared ones end with the original.
    spawnSync('mount', ['--make-shared', shelf]);
    this.members = new LocalMembers(this.#stage, PROPERTIES, {
      service: 'numbers-service-worker',
      place: shelf,
      machines: this.machines,
    });
    this.disks = this.members.homes.map((home) => new Disk(this.#place, home));
  }

  /** The number of messages that clients had answers to. */
  get answers(): number {
    return [...this.#answered.values()].flat().reduce((sum, [first, last]) => sum + last - first + 1, 0);
  }

  start(): Promise<void> {
    this.members.startAll();
    return this.newClient();
  }

  /** Lets machines lose their power, all at the same time. They have it again when this resolves. */
  async losePower(ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.members.nodes[id]!.kill('SIGKILL')));
    for (const id of ids) {
      this.disks[id]!.writeSome(this.random);
      this.disks[id]!.vanish();
    }
    for (const id of ids) {
      this.disks[id]!.replug();
      rmSync(this.members.directories[id]!, { recursive: true, force: true });
    }
  }

  /** Lets the clock of a machine be wrong by some milliseconds, and waits until its driver has noticed. */
  async setClock(id: number, errorMs: number): Promise<void> {
    writeFileSync(this.#clocks[id]!, `${errorMs}`);
    await until(
      `member ${id} looks at its clock`,
      () => Math.abs(this.#heartbeatMs(id) - Date.now() - errorMs) < 60_000,
    );
  }

  #heartbeatMs(id: number): number {
    const cnc = CncFile.tryMap(nativePlatform(), this.members.directories[id]!);
    if (!(cnc instanceof CncFile)) {
      return 0;
    }
    const heartbeatMs = new ManyToOneRingBuffer(cnc.toDriverBuffer).consumerHeartbeatTime();
    cnc.close();
    return heartbeatMs;
  }

  /** Starts what `delay` needs. Returns why it can't, if it can't. */
  async startDetour(): Promise<string | undefined> {
    try {
      this.#detour = await this.#hosts.startDetour('test/faults/detour-main.js', `${this.random.below(1000)}`);
      return undefined;
    } catch (error) {
      return `needs the network device /dev/net/tun: ${(error as Error).message}`;
    }
  }

  /** Lets what a machine sends arrive late, and in another order. */
  delay(id: number): void {
    this.#hosts.detour(this.machines[id]!);
  }

  /** Ends `delay`. */
  endDelay(id: number): void {
    this.#hosts.endDetour(this.machines[id]!);
  }

  /** The number of frames that were late, and that of those which others have overtaken. */
  get delayed(): readonly [late: number, overtaken: number] {
    const [, late, overtaken] = [...(this.#detour?.output ?? '').matchAll(/^LATE (\d+) (\d+)$/gm)].at(-1) ?? [0, 0, 0];
    return [Number(late), Number(overtaken)];
  }

  /** Ends the client, if there is one, and starts another. */
  async newClient(): Promise<void> {
    if (this.#clients > 0) {
      const ranges = /^RANGES (.*)$/m;
      this.#client.finish(PATIENCE_MS).catch(() => {});
      this.#answered.set(`client-${this.#clients}`, JSON.parse(ranges.exec(await this.#client.line(ranges))![1]!));
    }
    const name = `client-${++this.#clients}`;
    this.#client = this.#clientMachine.node('test/faults/numbers-client-main.js', [
      this.#stage.directory(),
      this.members.ingressEndpoints,
      name,
      this.#clientMachine.name,
    ]);
    await this.#client.line(/^ANSWERED/, PATIENCE_MS);
  }

  /**
   * Lets something happen, and waits for an answer after it. Starts another client if this one has lost its session for good.
   * Returns the longest time without an answer, in milliseconds.
   */
  async longestPause(happening: () => Promise<unknown>): Promise<number> {
    const client = this.#client;
    const pauses = () => [...client.output.matchAll(/^ANSWERED \d+ after (\d+) ms$/gm)].map(([, ms]) => Number(ms));
    const begin = performance.now();
    const before = pauses().length;
    await happening();
    const end = performance.now();
    for (const count = pauses().length; pauses().length === count;) {
      if (/^RANGES/m.test(client.output)) {
        await this.newClient();
        return performance.now() - begin;
      }
      if (performance.now() - end > PATIENCE_MS) {
        throw new Error(`no answer for ${PATIENCE_MS} ms; the client printed:\n${client.lastOutput}`);
      }
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return Math.max(...pauses().slice(before));
  }

  /** Checks that all members have the same numbers, and all that clients had answers to. */
  async compare(): Promise<void> {
    const states = await this.#ask('state');
    if (new Set(states).size !== 1) {
      throw new Error(`the members differ:\n${states.join('\n')}`);
    }
    checkNumbers(JSON.parse(states[0]!), this.#answered);
  }

  /**
   * What each member uses: the objects in the heap of its thread after garbage was collected, the memory of the process that is in no file, its open
   * files, and the files in shared memory, of which only what was written takes space.
   */
  async footprints(): Promise<string[]> {
    const objects = await this.#ask('memory');
    return this.members.nodes.map(({ pid }, id) => {
      const memory = /RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]!;
      const files = readdirSync(`/proc/${pid}/fd`).length;
      const shared = (...options: readonly string[]) =>
        spawnSync('du', ['-sm', ...options, this.members.directories[id]!], { encoding: 'utf8' }).stdout.split('\t')[0];
      return (
        `member ${id}: ${(Number(objects[id]) / MIB).toFixed(1)} MiB of objects, ${Math.round(Number(memory) / 1024)} MiB of memory, ` +
        `${files} open files, ${shared()} of ${shared('--apparent-size')} MiB shared`
      );
    });
  }

  /** Sends a question to the service, and returns what each member answers. */
  async #ask(what: 'state' | 'memory'): Promise<string[]> {
    const name = `question-${++this.#questions}`;
    const beginning = `${what.toUpperCase()} ${name} `;
    // The question may be lost together with the leader that it was sent to.
    const ask = () => this.#client.type(`${what} ${name}\n`);
    ask();
    const again = setInterval(ask, QUESTION_RETRY_MS);
    try {
      const lines = this.members.nodes.map((node) => node.line(new RegExp(`^${beginning}`), PATIENCE_MS));
      return (await Promise.all(lines)).map((line) => line.slice(beginning.length));
    } finally {
      clearInterval(again);
    }
  }

  /** What members and client have printed last, apart from answers, and how the drivers of the members are. */
  get news(): string {
    return [...this.members.nodes, this.#client]
      .flatMap(({ name, output }) => [`--- ${name}:`, ...output.split('\n').filter(isNews).slice(-NEWS_LENGTH)])
      .concat(this.machines.flatMap((_, id) => this.#driverOf(id)))
      .join('\n');
  }

  /** Whether the driver of a member runs, and its streams to and from the others: a member that is silent may do nothing, or not be heard. */
  #driverOf(id: number): string[] {
    const cnc = CncFile.tryMap(nativePlatform(), this.members.directories[id]!);
    if (!(cnc instanceof CncFile)) {
      return [`--- member ${id} has no driver`];
    }
    const lines = [`--- the driver of member ${id} was last active ${Date.now() - this.#heartbeatMs(id)} ms ago`];
    new CountersReader(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer).forEach((value, _, label) => {
      if (CONSENSUS_STREAM.test(label)) {
        lines.push(`${label}: ${value}`);
      }
    });
    cnc.close();
    return lines;
  }

  async clear(): Promise<void> {
    // The members end, and their file systems go, before the directories of these.
    await this.#place.clear();
    await this.#stage.clear();
  }
}

function isNews(line: string): boolean {
  return !/^(?:ANSWERED|RANGES|STATE|MEMORY) /.test(line);
}
