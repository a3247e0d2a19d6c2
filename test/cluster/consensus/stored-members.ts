import assert from 'node:assert/strict';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import { ThreeMembers } from './three-members.ts';

const { NEUTRAL, SNAPSHOT } = ClusterControlToggle;
const SECOND_NS = 1_000_000_000;
const DIRECTORIES = [ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY];
/** Is so long that the log has two segments. */
const MESSAGE = 'add 1'.padEnd(900);
const SNAPSHOTS_AFTER = [40, 80];
const MESSAGE_COUNT = 240;

/** The files of a cluster whose members were all killed. Each test begins with the same ones, changes them, and starts the members. */
export class StoredMembers {
  /** The state of the service after the whole log, and in the latest snapshot. */
  whole = '';
  ofSnapshot = '';
  /** What the consensus modules have reported since the last start. */
  readonly reports: string[] = [];
  readonly #members: ThreeMembers;
  #files: ReadonlyMap<string, Uint8Array>[] = [];

  constructor(memberCount: number) {
    this.#members = new ThreeMembers({
      memberCount,
      onError: (id, { message }) => this.reports.push(`${id}: ${message}`),
    });
  }

  /** The platform of a process on the machine of each member. */
  get platforms(): readonly Platform[] {
    return this.#members.cluster.members.map(({ host }) => host.process('operator').platform);
  }

  get leaderId(): number {
    return this.#members.cluster.leader!.id;
  }

  /** The names of all files of the members. */
  get names(): readonly string[] {
    return [...new Set(this.#files.flatMap((files) => [...files.keys()]))].sort();
  }

  /** What `fill` has left in a file of a member. */
  original(id: number, path: string): Uint8Array {
    return this.#files[id]!.get(path)!;
  }

  /** Has the members store a log with two snapshots in it, and kills them. */
  async fill(): Promise<void> {
    const members = this.#members;
    await members.connect();
    for (let i = 1; i <= MESSAGE_COUNT; i++) {
      members.send(MESSAGE);
      if (i % 20 === 0) {
        await members.until(() => members.messages.includes(`sum ${i}`));
      }
      if (SNAPSHOTS_AFTER.includes(i)) {
        this.ofSnapshot = await this.state();
        await members.settle();
      }
    }
    this.whole = this.ofSnapshot.replaceAll(`${SNAPSHOTS_AFTER.at(-1)}`, `${MESSAGE_COUNT}`);
    await members.settle();
    this.kill();
    this.#files = this.platforms.map(({ files }) => {
      const paths = DIRECTORIES.flatMap((directory) => files.list(directory).map((name) => `${directory}/${name}`));
      return new Map(paths.map((path) => [path, files.readWhole(path).slice()]));
    });
  }

  kill(): void {
    for (const member of this.#members.cluster.members) {
      member.kill();
    }
  }

  /** Kills a member, and removes its files. */
  wipe(id: number): void {
    this.#members.cluster.members[id]!.wipe();
  }

  settle(): Promise<void> {
    return this.#members.settle(2 * SECOND_NS);
  }

  /** Kills all members, and gives them the files that `fill` has left. */
  restore(): void {
    this.kill();
    for (const [id, { files }] of this.platforms.entries()) {
      for (const directory of [AERON_DIRECTORY, ...DIRECTORIES]) {
        files.removeTree(directory);
      }
      for (const directory of DIRECTORIES) {
        files.makeDirectories(directory);
      }
      for (const [path, content] of this.#files[id]!) {
        files.writeWhole(path, content);
      }
    }
  }

  /** Starts all members. @throws what the first one throws that cannot start */
  start(): void {
    this.reports.length = 0;
    for (const { id } of this.#members.cluster.members) {
      this.#members.cluster.start(id);
    }
  }

  /** Starts one member. Returns what it throws, or else the first matching error that it reports. */
  async errorOfStart(id: number, pattern: RegExp): Promise<string> {
    this.reports.length = 0;
    try {
      this.#members.cluster.start(id);
    } catch (error) {
      return (error as Error).message;
    }
    const find = () => this.reports.find((report) => pattern.test(report));
    await this.#members.world.settleUntil(() => find() !== undefined, 10 * SECOND_NS);
    return find() ?? this.reports.join('\n');
  }

  /** Starts all members. Returns what `state` does, or why one of them cannot start. */
  async stateAfterStart(): Promise<string> {
    try {
      this.start();
    } catch (error) {
      return `refused: ${(error as Error).message}`;
    }
    return this.state();
  }

  /**
   * Waits until all members follow or lead, or all have ended. Returns whether they run.
   * @param isSuspended whether the leader was told to take no messages
   */
  async ready(isSuspended = false): Promise<boolean> {
    const { members } = this.#members.cluster;
    const isReady = () => members.every((member) => /election state 17/.test(member.describe()));
    const hasEnded = () => members.every(({ isRunning }) => !isRunning);
    const isSettled = () => (isReady() && this.#members.cluster.leader?.isActive === !isSuspended) || hasEnded();
    await this.#members.until(isSettled, 'all members run, or none');
    return !hasEnded();
  }

  /** Returns the state that all members have, or what they have reported before they ended. */
  async state(): Promise<string> {
    const { cluster, logs } = this.#members;
    if (!(await this.ready())) {
      return `ended: ${this.reports.join('\n')}`;
    }
    for (const log of logs) {
      log.length = 0;
    }
    this.#members.toggle(cluster.leader!, NEUTRAL, SNAPSHOT);
    const states = () => cluster.members.map(({ id }) => logs[id]!.find((line) => line.startsWith('SNAPSHOT')));
    await this.#members.until(() => !states().includes(undefined), 'all members take a snapshot');
    const [state, ...others] = states();
    assert(
      others.every((other) => other === state),
      `all members have the same state: ${states()}`,
    );
    return state!;
  }
}
