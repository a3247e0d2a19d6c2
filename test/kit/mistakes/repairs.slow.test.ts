import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { StoppedLog } from '../../../src/launch/member/repair-files.ts';
import type { SimulatedMember as Member } from '../../../src/simulation/internal.ts';
import { CATCHUP_PORT, LOG_PORT } from '../../../src/simulation/member-components.ts';
import { USUAL_CAPACITY } from '../../simulation/suites/cluster/operated-member.ts';
import { NoteSite, onMachineOf } from './note-site.ts';
import { imageOf } from './storage-mistakes.ts';

const told = (site: NoteSite, pattern: RegExp) => site.story.lines.filter(({ text }) => pattern.test(text));
const reported = (site: NoteSite, pattern: RegExp) => site.until(`${pattern}`, () => told(site, pattern).length > 0);
const healed = (site: NoteSite) => site.until('all follow', () => site.cluster.members.every((it) => site.follows(it)));
const released = (site: NoteSite, member: Member) =>
  site.until('the old log is released', () => site.follows(member) && site.asidesOf(member).length === 0);
const setAside = (member: Member, isKept = false) =>
  onMachineOf(member, (platform, directory) => new StoppedLog(platform, directory).setAside('a test', isKept));
const leaveFree = ({ disk }: Member, length: number) => disk.setCapacity(disk.totalLength - disk.usableLength + length);

/** Returns a member with a note that the others have lost to a rollback, and that note. The member is stopped. */
async function withLostNote(site: NoteSite): Promise<[Member, string]> {
  const [holder, rolledBack, behind] = await site.begin();
  await site.pass(1200);
  site.stop(behind);
  const rollBack = imageOf(site, rolledBack);
  const [note] = await site.mustWrite();
  await site.pass(100);
  site.stop(holder, rolledBack);
  rollBack(rolledBack);
  site.start(rolledBack, behind);
  await site.mustWrite();
  return [holder, note!];
}

describe('A member that has fallen behind the purged log', () => {
  it('releases its old log after failovers and restarts of all others, and after they were replaced themselves', async () => {
    const site = new NoteSite(1, 5);
    const [away, ...others] = await site.begin();
    site.stop(away);
    await site.purge();
    for (const member of others) {
      site.stop(member);
      member === others[0] && member.wipe();
      site.start(member);
      await site.until('it is back', () => site.follows(member));
    }
    others[0].isLeader || site.cluster.leader!.askForChange(1n, { type: 'handOver', memberId: others[0].id });
    await site.until('the replaced member leads', () => others[0].isLeader);
    await site.purge();
    site.start(away);
    await reported(site, new RegExp(`^member ${away.id}: .*has copied the latest snapshot`));
    await released(site, away);
    assert.deepEqual(site.applied[away.id], site.applied[others[0].id]);
  });

  it('keeps a call that the others have lost, also after a restart, and lets them purge', async () => {
    const site = new NoteSite(1);
    const [holder, note] = await withLostNote(site);
    await site.purge();
    site.start(holder);
    for (const count of [1, 2]) {
      await site.until('it refuses', () => told(site, /could not copy.*lacks what is committed here/).length === count);
      await site.pass(3000);
      assert(!site.follows(holder) && site.notesOn(holder).live.has(note));
      site.supervisor.restart(holder);
    }
    site.stop(holder);
    setAside(holder);
    site.start(holder);
    await reported(site, /keeps its old log/);
    assert(site.follows(holder) && site.notesOn(holder).aside.has(note));
  });

  it('rejoins without a proof, and keeps its old log until the retention is over', async () => {
    const site = new NoteSite(1, 3, {}, { retentionSeconds: 16 });
    const [holder, note] = await withLostNote(site);
    onMachineOf(holder, (_, directory) => directory.replace('term-marks', undefined));
    await site.purge();
    site.start(holder);
    await reported(site, /keeps its old log/);
    await site.purge();
    assert(site.follows(holder) && site.notesOn(holder).aside.has(note));
    await released(site, holder);
  });

  for (const hasProof of [true, false]) {
    it(`on a disk without room for two logs ${hasProof ? 'deletes its own first' : 'waits if nothing is proved'}`, async () => {
      const site = new NoteSite(1, 3, {}, { lowStorageSpaceThreshold: 64 * 1024 });
      const [, small] = await site.begin();
      const [old] = await site.mustWrite(400, 7000);
      await site.pass(100);
      site.stop(small);
      hasProof || onMachineOf(small, (_, directory) => directory.replace('term-marks', undefined));
      await site.purge();
      await site.mustWrite(300, 7000);
      site.start(small);
      await site.pass(10);
      leaveFree(small, 1.5 * 1024 * 1024);
      await site.pass(8000);
      assert(site.notesOn(small).live.has(old!), 'a brief lack of space deletes nothing');
      assert.equal(await site.pass(25_000, () => site.follows(small)), hasProof);
      assert(hasProof || site.notesOn(small).live.has(old!));
      small.disk.setCapacity(USUAL_CAPACITY);
      await healed(site);
    });
  }
});

describe('A damaged member', () => {
  it('keeps an entry that only a copy of a damaged one contradicts', async () => {
    const site = new NoteSite(1);
    const [a, b, intact] = await site.begin();
    site.stop(b);
    const [note] = await site.mustWrite();
    // The last blocks have a hash of their own.
    await site.mustWrite();
    site.stop(a, intact);
    site.flip(a, note!);
    onMachineOf(a, ({ files }) => files.remove('/archive/0-0.rec.sums'));
    site.start(a, b);
    await site.mustWrite();
    site.start(intact);
    await reported(site, /keeps its old log/);
    await healed(site);
    assert(site.notesOn(intact).aside.has(note!));
  });

  it('is outvoted by a member that returns after the others would have purged', async () => {
    const site = new NoteSite(1);
    const [damaged, other, away] = await site.begin();
    const [note] = await site.mustWrite();
    await site.mustWrite();
    site.stop(damaged, other, away);
    site.flip(damaged, note!);
    onMachineOf(damaged, ({ files }) => files.remove('/archive/0-0.rec.sums'));
    site.start(damaged, other);
    await reported(site, /takes no snapshot until one does: start the missing members/);
    assert(await site.purge());
    site.start(away);
    await site.until('all have the note', () => site.applied.every((notes) => notes.has(note!)));
    await healed(site);
    await site.purge();
    assert(!onMachineOf(other, ({ files }) => files.exists('/archive/0-0.rec')), 'the log is purged again');
  });

  it('is outvoted by two of five members if the others have started from a later snapshot', async () => {
    const site = new NoteSite(1, 5);
    const [leader, damaged, ...others] = await site.begin();
    const [note] = await site.mustWrite();
    await site.mustWrite();
    site.stop(damaged);
    site.flip(damaged, note!);
    onMachineOf(damaged, ({ files }) => files.remove('/archive/0-0.rec.sums'));
    leader.takeSnapshot();
    await site.pass(300);
    for (const member of others.slice(1)) {
      site.supervisor.restart(member);
      await site.until('it is back', () => site.follows(member));
    }
    site.start(damaged);
    await reported(site, /a majority agrees, and this member does not/);
    await site.until('all have the note', () => site.applied.every((notes) => notes.has(note!)));
  });

  it('keeps the committed calls in its last blocks after a power cut', async () => {
    const site = new NoteSite(1);
    const [damaged, other, behind] = await site.begin();
    site.stop(behind);
    const notes = await site.mustWrite(3);
    await site.pass(30);
    site.stop(damaged, other);
    damaged.host.crash({ unsynced: 'kept' });
    other.wipe();
    site.flip(damaged, notes[1]!);
    site.start(damaged, other, behind);
    await reported(site, /the last blocks are not what was written/);
    await site.pass(10_000);
    assert(site.notesOn(damaged).live.has(notes[2]!));
  });

  for (const remedy of ['copies from the leader', 'rebuilds the file once it is deleted']) {
    it(`with a wrong term in its recording log ${remedy}`, async () => {
      const site = new NoteSite(1);
      const [first, ...others] = await site.begin();
      site.stop(first);
      await site.mustWrite();
      const damaged = others.find((member) => !member.isLeader)!;
      site.start(first);
      await healed(site);
      site.stop(damaged);
      onMachineOf(damaged, ({ files }) => {
        const bytes = files.readWhole('/cluster/recording.log');
        files.writeWhole('/cluster/recording.log', bytes.with(8 - 64, bytes.at(8 - 64)! ^ 96));
      });
      site.start(damaged);
      await reported(site, /recording.log is damaged: its checksum is wrong/);
      if (remedy.startsWith('rebuilds')) {
        site.stop(damaged);
        onMachineOf(damaged, ({ files }) => files.remove('/cluster/recording.log'));
        site.start(damaged);
        await reported(site, /was restored from the log in the archive/);
      }
      await site.mustWrite();
      await healed(site);
    });
  }

  it('is not asked for ever by a new member, and is repaired after that', async () => {
    const site = new NoteSite(1);
    const [leader, empty] = await site.begin();
    const notes = await site.mustWrite(30, 7000);
    await site.pass(1200);
    site.stop(empty);
    empty.wipe();
    site.flip(leader, notes[12]!);
    site.start(empty);
    await reported(site, new RegExp(`^member ${leader.id}: .*has copied log and snapshots`));
    await released(site, leader);
    await healed(site);
    assert(site.cluster.members.every((member) => site.notesOn(member).live.has(notes[12]!)));
    assert(told(site, /is not what was recorded/).length < 30);
  });

  it('stays while the disk of another follower hangs', async () => {
    const site = new NoteSite(1);
    const [, damaged, hung] = await site.begin();
    const [note] = await site.mustWrite(30, 7000);
    hung.disk.set({ syncLatencyNs: 3600 * SECOND_NS });
    await site.mustWrite();
    await site.pass(3000);
    site.flip(damaged, note!);
    await reported(site, /unhealthy: its log or its latest snapshot is damaged/);
    await site.pass(5000);
    assert.deepEqual(told(site, new RegExp(`^member ${damaged.id} starts|has damaged files`)), []);
    await site.mustWrite();
  });

  it('that has started without a leader, and cannot finish an election, copies when the others have one', async () => {
    const site = new NoteSite(1);
    const [damaged, ...others] = await site.begin();
    const [note] = await site.mustWrite();
    await site.mustWrite();
    await site.pass(1200);
    site.stop(damaged, ...others);
    site.flip(damaged, note!);
    site.start(damaged);
    await site.until('it looks for votes', () => (damaged.electionState ?? 0) > 0);
    site.start(...others);
    await released(site, damaged);
    assert(site.applied[damaged.id]!.has(note!));
  });

  for (const file of ['/cluster/node-state.dat', '/archive/archive.catalog']) {
    it(`replaces only the files of the log when ${file} is cut short`, async () => {
      const site = new NoteSite(1);
      const [, member] = await site.begin();
      await site.pass(100);
      site.stop(member);
      const others = ['/archive/7-0.rec', '/java-compatible', '/releases/a', '/cluster/notes.txt'];
      onMachineOf(member, ({ files }) => {
        files.makeDirectories('/releases');
        others.forEach((path) => void files.writeWhole(path, Uint8Array.of(1)));
        files.writeWhole(file, files.readWhole(file).slice(0, 20));
      });
      site.start(member);
      await reported(site, /has copied log and snapshots/);
      await released(site, member);
      onMachineOf(member, ({ files }) => {
        assert.deepEqual(
          others.filter((path) => files.exists(path) && files.readWhole(path)[0] === 1),
          others,
        );
      });
    });
  }

  it('keeps its old log whole through a power cut at any step of setting it aside', async () => {
    const site = new NoteSite(1);
    const [, member] = await site.begin();
    for (let step = 0, isInterrupted = true; isInterrupted; step++) {
      const [note] = await site.mustWrite();
      await site.until('it has the note', () => site.follows(member));
      site.stop(member);
      const process = member.host.process('repair');
      process.killAfter(step, 'rename', () => member.host.crash());
      try {
        new StoppedLog(process.platform, new MemberDirectory(process.platform.files, '')).setAside('a test', true);
        isInterrupted = false;
        assert(step > 8, `only ${step} steps`);
      } catch (error) {
        assert(!process.isAlive, error as Error);
      }
      site.start(member);
      await healed(site);
      const { aside } = site.notesOn(member);
      assert.equal(aside.has(note!), site.asidesOf(member).length === 1, `step ${step}`);
      assert(site.asidesOf(member).length <= 1 && site.applied[member.id]!.has(note!));
      onMachineOf(member, ({ files }) => files.removeTree('/cluster/replaced'));
    }
  });
});

describe('A follower that has heard of a commit beyond its log', () => {
  for (const isLeaderLost of [false, true]) {
    it(`elects no member that lacks it, until ${isLeaderLost ? 'it is restarted' : 'the leader is back'}`, async () => {
      const site = new NoteSite(1);
      const [leader, rolledBack, witness] = await site.begin();
      const rollBack = imageOf(site, rolledBack);
      const link = site.world.link(leader.host.name, witness.host.name);
      link.set({ blockedPorts: [LOG_PORT, CATCHUP_PORT] });
      const [note] = await site.mustWrite();
      await site.pass(1500);
      site.stop(leader, rolledBack);
      link.set({ blockedPorts: [] });
      rollBack(rolledBack);
      site.start(rolledBack);
      await reported(site, /none of the running members has that much.*restart this member/);
      assert.equal(await site.pass(3000, () => site.cluster.leader !== undefined), false);
      isLeaderLost ? site.supervisor.restart(witness) : site.start(leader);
      await site.mustWrite();
      assert.equal(site.applied[site.cluster.leader!.id]!.has(note!), !isLeaderLost);
    });
  }
});
