import { ClusterControlToggle, type ConsensusModuleOptions } from '../../../src/cluster/consensus/mod.ts';
import { isValidSnapshot, RecordingLog } from '../../../src/cluster/files/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import type { SimulatedHost, SimulatedMember } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { ThreeMembers } from './three-members.ts';

/** The length of a segment file in simulations. */
export const SEGMENT = 128 * 1024;
/** Twenty of them are longer than a segment. */
export const LONG_MESSAGE = 'add 1'.padEnd(7000);

/** The positions of the valid snapshots in the recording log of a member. */
export function snapshotsOf({ host }: { host: SimulatedHost }): number[] {
  const entries = RecordingLog.read(readerOf(host), CLUSTER_DIRECTORY).filter(isValidSnapshot);
  return entries.filter(({ serviceId }) => serviceId === -1).map(({ logPosition }) => logPosition);
}

/** The position of the first segment file of the log, and the number of other recordings that have files. */
export function filesOf({ host }: { host: SimulatedHost }): { logStart: number; others: number } {
  const reader = readerOf(host);
  const logId = RecordingLog.read(reader, CLUSTER_DIRECTORY)[0]!.recordingId;
  const segments = reader.files
    .list(ARCHIVE_DIRECTORY)
    .filter((name) => name.includes('.rec'))
    .map((name) => name.split(/[-.]/, 2).map(Number));
  return {
    logStart: Math.min(...segments.filter(([id]) => id === logId).map(([, position]) => position!)),
    others: new Set(segments.map(([id]) => id)).size - 1,
  };
}

export function segmentOf(position: number): number {
  return position - (position % SEGMENT);
}

/** Shrinks or grows the disk of a member. */
export function leaveFreeOn(host: SimulatedHost, free: number): void {
  const disk = host.disk(ARCHIVE_DIRECTORY);
  disk.setCapacity(disk.totalLength - disk.usableLength + free);
}

const readers = new WeakMap<SimulatedHost, Platform>();

function readerOf(host: SimulatedHost): Platform {
  readers.set(host, readers.get(host) ?? host.process('reader').platform);
  return readers.get(host)!;
}

/** Three members that purge their logs. */
export class PurgingMembers extends ThreeMembers {
  readonly errors: string[];
  #sum = 0;

  constructor(options: ConsensusModuleOptions = {}, idleNs: number = IDLE_NS) {
    const errors: string[] = [];
    super({
      idleNs,
      consensusModule: { purgeLog: true, purgeUnlistedRecordings: true, ...options },
      onError: (id, { message }) => errors.push(`${id}: ${message}`),
    });
    this.errors = errors;
  }

  /** Returns the leader, and the followers. */
  async begin(): Promise<[SimulatedMember, SimulatedMember, SimulatedMember]> {
    await this.connect();
    const leader = await this.leader();
    const [first, second] = this.cluster.members.filter((member) => member !== leader);
    return [leader, first!, second!];
  }

  /** Makes the log longer by more than a segment, and waits for the right answer. */
  async write(): Promise<void> {
    for (let i = 0; i < 20; i++) {
      this.send(LONG_MESSAGE);
    }
    this.#sum += 20;
    await this.until(() => this.messages.includes(`sum ${this.#sum}`), `the sum is ${this.#sum}`);
  }

  /** Writes and takes a snapshot, so many times. */
  async snapshots(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      await this.write();
      const leader = await this.leader();
      const before = snapshotsOf(leader).at(-1);
      this.toggle(leader, ClusterControlToggle.NEUTRAL, ClusterControlToggle.SNAPSHOT);
      await this.settle(200_000_000);
      await this.until(() => snapshotsOf(leader).at(-1) !== before, 'the leader has a snapshot');
    }
  }

  /** Starts a member, like an operator who knows that it has ended. */
  restart(member: SimulatedMember): void {
    member.kill();
    member.removeMarkFiles();
    this.logs[member.id]!.length = 0;
    this.cluster.start(member.id);
  }

  /** Waits until a member terminates because it lacks log, starts it again, and returns what its service has started from. */
  async restartWhenBehind(member: SimulatedMember): Promise<string> {
    await this.until(() => !member.isRunning, 'it terminates');
    this.restart(member);
    await this.until(() => this.logs[member.id]!.length > 0, 'its service starts');
    return this.logs[member.id]![0]!;
  }
}
