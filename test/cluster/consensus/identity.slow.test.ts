import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { readIdentity, readIdentityRecord } from '../../../src/cluster/files/mod.ts';
import { ElectionState } from '../../../src/cluster/protocol/mod.ts';
import type { SimulatedMember as Member } from '../../../src/simulation/mod.ts';
import { ForeignVolume } from '../../simulation/suites/cluster/foreign-volume.ts';
import { directoryOf, filesOf, Operated } from './operated.ts';

const identityOf = (member: Member) => readIdentity(directoryOf(member));

describe('a member that has lost storage', () => {
  for (const joinsCluster of [false, true]) {
    it(`does not elect a lagging member, and votes again after catching up (joinsCluster=${joinsCluster})`, async () => {
      const three = new Operated();
      const [a, b, c] = await three.begin();
      c.kill();
      await three.add(10);
      a.crash();
      b.wipe();
      b.joinsCluster = joinsCluster;
      three.start(b, c);
      await three.staysWithoutLeader();
      await three.reported(new RegExp(`^${b.id}: .*without data, while member ${c.id} has data.* waits for a leader`));
      three.start(a);
      await three.caughtUp(a, b, c);
      a.kill();
      assert.equal(await three.add(1), 12);
    });
  }

  it('founds no cluster with a second empty one, and follows the third once that is recovered', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    const position = a.commitPosition!;
    b.wipe();
    c.wipe();
    three.start(a, b, c);
    await three.staysWithoutLeader();
    three.load(three.save(a), [a], position);
    three.start(a);
    assert.equal(await three.add(1), 2);
    await three.caughtUp(a, b, c);
    assert.deepEqual([identityOf(b), identityOf(c)], [identityOf(a), identityOf(a)]);
  });

  it('does not follow a leader that it has helped to replace', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    a.pause();
    three.world.partition([a.host.name], [b.host.name, c.host.name]);
    await three.add(10);
    c.kill();
    b.wipe();
    three.start(b);
    three.world.heal();
    a.resume();
    await three.until(() => !a.isLeader);
    await three.staysWithoutLeader();
    three.start(c);
    assert.equal(await three.add(1), 12);
  });

  it('remembers an interrupted copy, and founds no cluster with another empty member', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    b.wipe();
    three.start(b);
    const directory = directoryOf(b);
    await three.until(() => directory.has('joining'));
    a.kill();
    c.wipe();
    three.start(b, c);
    await three.staysWithoutLeader();
    await three.reported(/has not finished its copy/);
  });

  it('does not vote when its replaced disk comes back', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    const oldDisk = three.save(b);
    b.wipe();
    three.start(b);
    await three.caughtUp(b);
    await three.settle();
    c.kill();
    await three.add(10);
    a.kill();
    three.load(oldDisk, [b]);
    three.start(b, c);
    await three.staysWithoutLeader();
    await three.reported(/storage that has been replaced/);
    three.start(a);
    await three.caughtUp(a, b, c);
    a.kill();
    assert.equal(await three.add(1), 12);
  });

  it('does not vote when the end of its log is gone', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    const shorter = three.save(b);
    c.kill();
    await three.add(10);
    await three.caughtUp(b);
    a.kill();
    const nodeState = filesOf(b).readWhole('/cluster/node-state.dat').slice();
    three.load(shorter, [b]);
    filesOf(b).writeWhole('/cluster/node-state.dat', nodeState);
    three.start(b, c);
    await three.staysWithoutLeader();
    await three.reported(/has lost committed entries/);
    three.start(a);
    assert.equal(await three.add(1), 12);
  });

  it('recovers from the only other member of two', async () => {
    const two = new Operated(2);
    const [a, b] = await two.begin();
    a.wipe();
    two.start(a, b);
    assert.equal(await two.add(1), 2);
  });
});

describe('a restarted member', () => {
  it('keeps its committed entries when the others were rolled back', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    const before = [three.save(b), three.save(c)];
    await three.add(10);
    a.kill();
    [b, c].forEach((member, i) => void three.load(before[i]!, [member]));
    three.start(b, c);
    await three.caughtUp(b, c);
    three.start(a);
    await three.reported(/the log of the leader lacks what is committed here/);
    three.load(three.save(a), [a, b, c]);
    three.start(a, b, c);
    assert.equal(await three.add(1), 12);
  });
});

describe('the cluster id and the timeline', () => {
  it('are drawn by a majority before it serves, and reach a founder that starts late', async () => {
    const three = new Operated();
    const late = three.cluster.members[2]!;
    late.wipe();
    await three.until(() => three.cluster.leader !== undefined);
    const identity = identityOf(three.cluster.leader!);
    assert.match(identity!.cluster, /^[0-9a-f]{16}$/);
    three.start(late);
    await three.begin();
    assert.deepEqual(three.cluster.members.map(identityOf), [identity, identity, identity]);
  });

  for (const [field, count] of [
    ['proposal', 1],
    ['proposal', 2],
    ['timeline', 1],
  ] as const) {
    it(`are agreed after a power cut in the first election, with a ${field} on ${count} of 3 disks`, async () => {
      const three = new Operated();
      const { members } = three.cluster;
      const directories = members.map(directoryOf);
      await three.until(() => directories.filter((each) => readIdentityRecord(each)[field]).length >= count);
      for (const member of members) {
        member.crash();
      }
      three.start(...members.slice(1));
      await three.caughtUp(...members.slice(1));
      three.start(members[0]!);
      await three.begin();
      assert.equal(new Set(members.map((member) => identityOf(member)!.timeline)).size, 1);
    });
  }

  it('are given to data that has none', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    for (const member of [a, b, c]) {
      member.kill();
      directoryOf(member).replace('identity.json', undefined);
    }
    three.start(b, c);
    assert.equal(await three.add(1), 2);
    three.start(a);
    await three.caughtUp(a);
    assert.equal(identityOf(a)!.timeline, identityOf(b)!.timeline);
  });

  it('keep a member with the volume of another cluster outside', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    c.kill();
    new ForeignVolume(1).mount(c.host);
    three.start(c, a, b);
    await three.reported(
      new RegExp(`^${c.id}: .*${identityOf(c)!.cluster}.*${identityOf(a)!.cluster}.*right directory`),
    );
    assert.equal(await three.add(1), 2);
    assert.equal(c.electionState, ElectionState.CANVASS);
  });

  it('differ after each restore of the same backup, and exclude the members of earlier timelines', async () => {
    const three = new Operated();
    const [a, b, c] = await three.begin();
    const { cluster, timeline } = identityOf(a)!;
    const [backup, forkPosition] = [three.save(a), a.commitPosition!];
    for (let restores = 0; restores < 2; restores++) {
      await three.add(10);
      three.load(backup, [a, b], forkPosition);
      three.start(c, a, b);
      assert.equal(await three.add(1), 2);
      const restored = identityOf(a)!;
      assert.deepEqual([restored.cluster, restored.ancestors], [cluster, [{ timeline, forkPosition }]]);
      await three.reported(
        new RegExp(`^${c.id}: .*timeline ${identityOf(c)!.timeline}.*timeline ${restored.timeline}`),
      );

      three.load(backup, [c], forkPosition);
      three.start(c);
      await three.caughtUp(c);
      assert.deepEqual(identityOf(c), restored);
    }
  });

  it('are repaired from their copy, on all members at once and again after that', async () => {
    const three = new Operated();
    const members = await three.begin();
    await three.until(() => members.every(identityOf));
    const texts = () => members.map((member) => directoryOf(member).read('identity.json'));
    const before = texts();
    let sum = 1;
    for (const [file, text] of [
      ['identity.json', '{"cluster":'],
      ['identity.copy', '{'],
      ['identity.json', ''],
      ['identity.json', before[0]?.replace(/(?<="timeline":")./, (digit) => (digit === '0' ? '1' : '0'))],
    ] as const) {
      for (const member of members) {
        directoryOf(member).replace(file, text);
      }
      three.start(...members);
      assert.equal(await three.add(1), ++sum);
      assert.deepEqual(texts(), before);
    }
  });

  it('are not guessed when their file and its copy are damaged', async () => {
    const three = new Operated();
    const [, b] = await three.begin();
    directoryOf(b).replace('identity.json', '{"cluster":');
    directoryOf(b).replace('identity.copy', '');
    three.start(b);
    await three.reported(/identity.json is damaged and has no intact copy/);
  });
});
