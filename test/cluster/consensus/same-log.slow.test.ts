import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { SimulatedMember as Member } from '../../../src/simulation/mod.ts';
import { directoryOf, filesOf, Operated } from './operated.ts';

const SECOND_NS = 1_000_000_000;
const LOG = '/archive/0-0.rec';

/** Turns 'add 10' into 'add 90' in the log of a member. */
function flip(member: Member, text = 'add 10'): void {
  const files = filesOf(member);
  const at = Buffer.from(files.readWhole(LOG)).indexOf(text) + 'add '.length;
  assert(at > 'add '.length, `${text} is not in the log`);
  const file = files.open(LOG, 'r+');
  file.write(Uint8Array.of(text.charCodeAt(4) ^ 8), 0, 1, at);
  file.close();
}

/** Starts a member again when it has ended in order to copy, as `serve` does. */
async function relaunch(three: Operated, member: Member): Promise<void> {
  await three.until(() => !member.isRunning, `member ${member.id} ends`);
  three.start(member);
  await three.reported(new RegExp(`^${member.id}: .*has copied log and snapshots from the leader`));
  await three.caughtUp(member);
}

/** Returns the sum that a member answers with as the leader. */
async function sumOf(three: Operated, member: Member): Promise<number> {
  for (let id = 1n; !member.isLeader; id++) {
    three.cluster.leader?.askForChange(id, { type: 'handOver', memberId: member.id });
    await three.settle();
    assert(id < 20n, `member ${member.id} does not take over`);
  }
  return three.add(0);
}

describe('a disk that was rolled back', () => {
  for (const hasMarks of [true, false]) {
    it(`does not make a member with the lost calls follow a second leader of the same term (marks: ${hasMarks})`, async () => {
      const three = new Operated();
      const [c, a, b] = await three.begin();
      const before = three.save(b);
      c.kill();
      assert.equal(await three.add(10), 11);
      await three.caughtUp(a, b);
      const termId = a.leadershipTermId;
      a.kill();
      three.load(before, [b]);
      three.start(b, c);
      assert.equal(await three.add(100), 101);
      assert.equal(await three.add(100), 201);
      assert.equal(three.cluster.leader!.leadershipTermId, termId);
      if (!hasMarks) {
        directoryOf(a).replace('term-marks', undefined);
      }
      three.start(a);
      await three.reported(new RegExp(`^${a.id}: .*have committed different logs`));
      assert.equal(await three.add(1), 202);
      await three.settle(5 * SECOND_NS);
      assert(!(a.isRunning && !a.isInElection), 'it follows');
      assert(Buffer.from(filesOf(a).readWhole(LOG)).includes('add 10'));
      a.wipe();
      three.start(a);
      await three.caughtUp(a);
      assert.equal(await sumOf(three, a), 202);
    });
  }

  it('gets no vote from a member that has committed more', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    const before = [three.save(b), three.save(c)];
    for (let i = 0; i < 5; i++) {
      await three.add(10);
    }
    a.kill();
    [b, c].forEach((member, i) => void three.load(before[i]!, [member]));
    three.start(b, c);
    await three.caughtUp(b, c);
    c.kill();
    three.start(a, b);
    await three.reported(new RegExp(`^${a.id}: .*member ${b.id} gets no vote`));
    assert.equal(await three.world.settleUntil(() => b.hasWon, 5 * SECOND_NS), false);
  });
});

describe('a clone of the directory of another member', () => {
  it('does not vote until it has caught up, also after a restart', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    c.kill();
    await three.add(10);
    a.kill();
    three.load(three.save(c), [b]);
    three.start(b, c);
    await three.reported(new RegExp(`^${b.id}: .*runs on a copy of the directory of another member`));
    three.start(b);
    await three.staysWithoutLeader();
    three.start(a);
    await three.caughtUp(a, b, c);
    a.kill();
    three.start(b);
    assert.equal(await three.add(1), 12);
  });

  it('has not caught up just because it has heard of a longer log', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    c.kill();
    await three.add(10);
    three.load(three.save(c), [b]);
    three.world.partition([a.host.name], [c.host.name]);
    three.start(a, b, c);
    await three.staysWithoutLeader();
    three.world.heal();
    assert.equal(await three.add(1), 12);
  });

  it('votes if all members were started from one copy', async () => {
    const three = new Operated();
    const members = await three.begin();
    three.load(three.save(members[0]), members);
    three.start(...members);
    assert.equal(await three.add(1), 2);
    await three.caughtUp(...members);
    three.cluster.leader!.kill();
    assert.equal(await three.add(1), 3);
  });
});

describe('a bit that flips', () => {
  for (const isInLastPart of [true, false]) {
    it(`in new data of the leader is not copied: it hands over, and repairs itself (in the last 64 KiB: ${isInLastPart})`, async () => {
      const three = new Operated();
      const [a, b, c] = await three.begin();
      b.kill();
      await three.add(10);
      if (!isInLastPart) {
        Array.from({ length: 9 }, () => three.send('add 0'.padEnd(8000)));
        await three.until(() => three.messages.length === 10);
      }
      flip(a);
      three.start(b);
      await three.until(() => !a.isRunning, 'the old leader ends');
      // It cannot extend a log whose end is damaged, so it does not wait then.
      assert(isInLastPart || (c.isLeader && !b.isInElection));
      assert(three.componentErrors.some((text) => /copies the data of the leader at its next start/.test(text)));
      await relaunch(three, a);
      assert.deepEqual([await sumOf(three, b), await sumOf(three, a)], [11, 11]);
      assert.equal(directoryOf(a).has('needs-repair'), false);
    });
  }

  it('on both followers is found while they are idle, and they repair themselves in turn', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    await three.add(10);
    await three.caughtUp(b, c);
    const termId = a.leadershipTermId;
    flip(b);
    flip(c);
    await relaunch(three, b);
    await relaunch(three, c);
    assert.equal(a.leadershipTermId, termId);
    assert.equal(await sumOf(three, c), 11);
  });

  it('does not stop a member that the quorum needs', async () => {
    const three = new Operated();
    const [, b, c] = await three.begin();
    await three.add(10);
    c.kill();
    flip(b);
    await three.reported(new RegExp(`^${b.id}: .*unhealthy: its log or its latest snapshot is damaged`));
    await three.settle(5 * SECOND_NS);
    assert.equal(await three.add(1), 12);
  });

  it('in the last data of a killed member is found at its start', async () => {
    const three = new Operated();
    const [, b] = await three.begin();
    await three.add(10);
    await three.settle(2 * SECOND_NS);
    b.kill();
    flip(b);
    three.start(b);
    await three.reported(new RegExp(`^${b.id}: .*has copied log and snapshots from the leader`));
    assert.equal(await sumOf(three, b), 11);
  });

  /** A power cut can lose the hashes. */
  async function startWithUnhashedDamage(...texts: string[]) {
    const three = new Operated();
    const [, b] = await three.begin();
    await three.add(10);
    await three.add(12);
    await three.add(0);
    await three.caughtUp(b);
    b.kill();
    filesOf(b).remove(`${LOG}.sums`);
    texts.forEach((text) => void flip(b, text));
    three.start(b);
    return { three, b };
  }

  it('where the disk has no hash is found by the other members, and repaired', async () => {
    const { three, b } = await startWithUnhashedDamage('add 10');
    await relaunch(three, b);
    assert.equal(await sumOf(three, b), 23);
  });

  it('in several such entries keeps the member out with its data, until an operator moves that aside', async () => {
    const { three, b } = await startWithUnhashedDamage('add 10', 'add 12');
    await three.until(() => !b.isRunning);
    three.start(b);
    await three.until(() =>
      three.componentErrors.some((text) => /has committed another log than a majority/.test(text)),
    );
    assert(Buffer.from(filesOf(b).readWhole(LOG)).includes('add 92'));
    b.wipe();
    three.start(b);
    await three.caughtUp(b);
    assert.equal(await sumOf(three, b), 23);
  });
});
