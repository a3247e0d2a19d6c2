import assert from 'node:assert/strict';
import { beginTimeline, MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { ElectionState } from '../../../src/cluster/protocol/mod.ts';
import type { SimulatedMember as Member, SimulatedHost } from '../../../src/simulation/mod.ts';
import { copyMember } from '../../simulation/suites/cluster/copy-member.ts';
import { ThreeMembers } from './three-members.ts';

const SECOND_NS = 1_000_000_000;
export const filesOf = ({ host }: Member) => host.process('operator').platform.files;
export const directoryOf = (member: Member) => new MemberDirectory(filesOf(member), '');

/** A cluster whose operator moves disks around. */
export class Operated extends ThreeMembers {
  readonly reports: string[];
  #copies = 0;

  constructor(memberCount = 3) {
    const reports: string[] = [];
    super({ memberCount, fileSyncLevel: 1, onError: (id, { message }) => reports.push(`${id}: ${message}`) });
    this.reports = reports;
  }

  /** Commits a sum of 1 on all members. Returns them, the leader first. */
  async begin(): Promise<[Member, Member, Member]> {
    await this.add(1);
    await this.caughtUp(...this.cluster.members);
    const leader = this.cluster.leader!;
    const [b, c] = this.cluster.members.filter((member) => member !== leader);
    return [leader, b!, c!];
  }

  /** Returns the new sum. */
  async add(amount: number): Promise<number> {
    await this.until(() => this.cluster.leader !== undefined);
    await this.connect();
    this.messages.length = 0;
    this.send(`add ${amount}`);
    const answer = () => this.messages.find((text) => text.startsWith('sum '));
    await this.until(() => answer() !== undefined);
    return Number(answer()!.slice(4));
  }

  /** Starts members, after killing those that run. */
  start(...members: Member[]): void {
    for (const member of members) {
      member.kill();
    }
    for (const member of members) {
      member.removeMarkFiles();
      this.cluster.start(member.id);
    }
  }

  caughtUp(...members: Member[]): Promise<void> {
    const follows = (member: Member) =>
      member.electionState === ElectionState.CLOSED && member.commitPosition === this.cluster.leader?.commitPosition;
    return this.until(() => members.every(follows));
  }

  reported(pattern: RegExp): Promise<void> {
    return this.until(() => this.reports.some((text) => pattern.test(text)), String(pattern));
  }

  async staysWithoutLeader(): Promise<void> {
    assert.equal(await this.world.settleUntil(() => this.cluster.leader !== undefined, 12 * SECOND_NS), false);
  }

  save(member: Member): SimulatedHost {
    const copy = this.world.host(`copy ${++this.#copies}`, { addresses: [`10.0.9.${this.#copies}`] });
    copyMember(member.host, copy);
    return copy;
  }

  /** Kills members and gives them a copy; with a position, as a restore does. */
  load(copy: SimulatedHost, members: Member[], forkPosition?: number): void {
    for (const member of members) {
      member.wipe();
      copyMember(copy, member.host);
      if (forkPosition !== undefined) {
        beginTimeline(directoryOf(member), directoryOf(member), forkPosition);
      }
    }
  }
}
