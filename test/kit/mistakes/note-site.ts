import assert from 'node:assert/strict';
import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../../src/agrona/internal.ts';
import { ClusterClient } from '../../../src/cluster/client/mod.ts';
import type { ConsensusModuleOptions } from '../../../src/cluster/consensus/mod.ts';
import { listAsides, MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { type Cluster, type ClusteredService, readSnapshot, writeSnapshot } from '../../../src/cluster/service/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import {
  type SimulatedMember as Member,
  SimulatedCluster,
  SimulatedMediaDriver,
  SimulatedWorld,
} from '../../../src/simulation/internal.ts';
import { Story } from '../../../src/simulation/story.ts';
import type { SuiteOptions } from '../../simulation/suites/suite.ts';
import { Supervisor } from './supervisor.ts';

const ELECTION_CLOSED = 17;
const NOTE = /note-\d{5}!/g;
const variables = { AERON_TIMEOUTS: 'local-network' };

/** Runs a function in a process of its own on the machine of a member. */
export function onMachineOf<Result>(member: Member, use: (platform: Platform, directory: MemberDirectory) => Result) {
  const process = member.host.process('operator');
  try {
    return use(process.platform, new MemberDirectory(process.platform.files, ''));
  } finally {
    process.kill();
  }
}

/** Members that store numbered notes, and purge as those of `serve` do. The notes can be found in their files. */
export class NoteSite {
  readonly world: SimulatedWorld;
  readonly story: Story;
  readonly cluster: SimulatedCluster;
  readonly supervisor: Supervisor;
  /** The notes that the client was answered for, with the log position of each. */
  readonly acknowledged = new Map<string, number>();
  /** The state of each member's service. */
  readonly applied: Set<string>[] = [];
  /** Called with each report of a member. */
  onReport = (_member: Member, _text: string): void => {};
  readonly #driver: SimulatedMediaDriver;
  #count = 0;

  constructor(seed: number, memberCount = 3, options: SuiteOptions = {}, module: ConsensusModuleOptions = {}) {
    this.world = new SimulatedWorld({ seed, idleNs: 4 * MILLISECOND_NS, links: { latencyNs: 200_000 }, ...options });
    this.story = new Story(() => this.world.now);
    this.supervisor = new Supervisor(this.world, this.story, () => this.cluster);
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount,
      fileSyncLevel: 1,
      consensusModule: { purgeLog: true, purgeUnlistedRecordings: true, maxConcurrentSessions: 100, ...module },
      variables,
      newService: (id) => this.#newService(id),
      onError: (id, _component, error) => {
        this.supervisor.report(id, error);
        this.onReport(this.cluster.members[id]!, String(error));
      },
    });
    this.#driver = SimulatedMediaDriver.launch(this.world.host('client', { addresses: ['10.0.1.1'], variables }));
  }

  /** Waits until all members follow. Returns them, the leader first. */
  async begin(): Promise<[Member, Member, Member, ...Member[]]> {
    await this.until('the cluster is founded', () => this.cluster.members.every((member) => this.follows(member)));
    await this.mustWrite();
    const leader = this.cluster.leader!;
    return [leader, ...this.cluster.members.filter((member) => member !== leader)] as never;
  }

  follows({ isRunning, electionState, commitPosition }: Member): boolean {
    return isRunning && electionState === ELECTION_CLOSED && commitPosition === this.cluster.leader?.commitPosition;
  }

  /** Lets time pass until a condition holds, and starts members that have exited. Returns whether it does. */
  async pass(ms: number, isDone = () => false): Promise<boolean> {
    const { supervisor, world } = this;
    for (const endNs = world.now + ms * MILLISECOND_NS; world.now < endNs;) {
      if (await world.settleUntil(isDone, Math.min(SECOND_NS, endNs - world.now))) {
        return true;
      }
      for (const member of this.cluster.members) {
        if (!(member.isRunning || member.isBusy || supervisor.held.has(member) || supervisor.isRepairing(member))) {
          supervisor.restart(member);
        }
      }
    }
    return isDone();
  }

  async until(what: string, condition: () => boolean, ms = 60_000): Promise<void> {
    const describe = () => this.cluster.members.map((member) => member.describe()).join('; ');
    assert(await this.pass(ms, condition), `not within ${ms} ms: ${what}; ${describe()}`);
  }

  /** Keeps members down until `start`. */
  stop(...members: Member[]): void {
    for (const member of members) {
      this.story.tell(`member ${member.id} is stopped`);
      this.supervisor.held.add(member);
      this.supervisor.kill(member);
    }
  }

  start(...members: Member[]): void {
    for (const member of members.filter((each) => this.supervisor.held.delete(each))) {
      this.supervisor.restart(member);
    }
  }

  /** Sends new notes in a session of their own. Returns them if all are answered in time. */
  async write(count = 1, length = 0, ms = 3000): Promise<string[] | undefined> {
    const notes = Array.from({ length: count }, () => `note-${`${++this.#count}`.padStart(5, '0')}!`);
    const process = this.#driver.host.process('client');
    const { ingressEndpoints } = this.cluster;
    const send = async () => {
      const egressChannel = 'aeron:udp?endpoint=10.0.1.1:0';
      const { platform } = process;
      const client = await ClusterClient.connect({
        platform,
        ingressChannel: 'aeron:udp',
        ingressEndpoints,
        egressChannel,
      });
      for (const note of notes) {
        await client.send(note.padEnd(length));
      }
      for await (const { data } of client.messages()) {
        const [note, position] = new TextDecoder().decode(data).split(' ');
        this.acknowledged.set(note!, Number(position));
      }
    };
    send().catch(() => {});
    const isAnswered = await this.pass(ms, () => notes.every((note) => this.acknowledged.has(note)));
    process.kill();
    return isAnswered ? notes : undefined;
  }

  async mustWrite(count = 1, length = 0): Promise<string[]> {
    for (let attempt = 0; attempt < 20; attempt++) {
      const notes = await this.write(count, length);
      if (notes !== undefined) {
        return notes;
      }
    }
    assert.fail(`no call is answered; ${this.cluster.members.map((member) => member.describe()).join('; ')}`);
  }

  /** Makes the running members delete the log that they have now. Returns false if they do not serve. */
  async purge(): Promise<boolean> {
    for (let round = 0; round < 3; round++) {
      if (!(await this.write(20, 7000))) {
        return false;
      }
      this.cluster.leader?.takeSnapshot();
      await this.pass(300);
    }
    return true;
  }

  /** The notes that are intact in a member's recordings: in its archive, or in the old logs that it has set aside. */
  notesOn(member: Member): { readonly live: Set<string>; readonly aside: Set<string> } {
    return onMachineOf(member, ({ files }, directory) => {
      const notesIn = (folder: string) =>
        (files.exists(folder) ? files.list(folder) : [])
          .filter((name) => name.endsWith('.rec'))
          .flatMap(
            (name) =>
              Buffer.from(files.readWhole(`${folder}/${name}`))
                .toString('latin1')
                .match(NOTE) ?? [],
          );
      const aside = listAsides(directory).flatMap(({ path }) => notesIn(`${path}/archive`));
      return { live: new Set(notesIn(directory.archiveDir)), aside: new Set(aside) };
    });
  }

  asidesOf(member: Member): string[] {
    return onMachineOf(member, (_, directory) => listAsides(directory).map(({ path }) => path));
  }

  /** Changes a note in a member's log, and nothing else. Returns false if the log does not have it. */
  flip(member: Member, note: string): boolean {
    return onMachineOf(member, ({ files }, { archiveDir }) => {
      const names = files.exists(archiveDir) ? files.list(archiveDir) : [];
      for (const path of names.filter((name) => name.endsWith('.rec')).map((name) => `${archiveDir}/${name}`)) {
        const offset = Buffer.from(files.readWhole(path)).indexOf(note);
        if (offset >= 0) {
          this.story.tell(`a bit of ${note} flips in ${path} of member ${member.id}`);
          const file = files.open(path, 'r+');
          file.write(Uint8Array.of(note.charCodeAt(0) ^ 2), 0, 1, offset);
          file.sync(true);
          file.close();
          return true;
        }
      }
      return false;
    });
  }

  #newService(id: number): ClusteredService {
    const notes = new Set<string>();
    const read = (buffer: AtomicBuffer, offset: number, length: number) => {
      const note = buffer.getStringWithoutLength(offset, length).trim();
      notes.add(note);
      return note;
    };
    let cluster: Cluster;
    this.applied[id] = notes;
    return {
      onStart(started, snapshot) {
        cluster = started;
        readSnapshot(cluster, snapshot, read);
      },
      onSessionMessage(session, _timestamp, buffer, offset, length) {
        session?.offer(AtomicBuffer.ofString(`${read(buffer, offset, length)} ${cluster.logPosition}`));
      },
      onTakeSnapshot: (publication) =>
        writeSnapshot(
          cluster,
          publication,
          [...notes].map((note) => AtomicBuffer.ofString(note)),
        ),
    };
  }
}
