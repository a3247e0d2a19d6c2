import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { type Cluster, readSnapshot, writeSnapshot } from '../../../src/cluster/mod.ts';
import { type ResultComparison, verifiedService } from '../../../src/cluster/service/mod.ts';
import { ThreeMembers } from '../consensus/three-members.ts';

const SECOND_NS = 1_000_000_000;

/** Three members that add their own fee to a total for each message, and reply with the total. */
async function launch() {
  const settings = [0, 1, 2].map(() => ({
    fee: 1,
    program: 0,
    accepted: '',
    compareResults: 'enforce' as ResultComparison,
  }));
  const snapshots = [0, 0, 0];
  const three = new ThreeMembers({
    newService: (id) => {
      let total = 0;
      let cluster: Cluster;
      return verifiedService(
        {
          onStart(started, snapshot) {
            cluster = started;
            readSnapshot(cluster, snapshot, (buffer, offset) => void (total = buffer.getUint8(offset)));
          },
          onSessionMessage(session) {
            total += settings[id]!.fee;
            session?.offer(AtomicBuffer.ofString(`${total}`));
          },
          onTakeSnapshot(publication) {
            snapshots[id]!++;
            writeSnapshot(cluster, publication, [Uint8Array.of(total)]);
          },
        },
        {
          code: 'a',
          accepted: settings[id]!.accepted,
          get program() {
            return settings[id]!.program;
          },
          compareResults: settings[id]!.compareResults,
        },
      );
    },
  });
  await three.connect();
  const leader = await three.leader();
  const [a, b] = three.cluster.members.filter((member) => member !== leader);
  /** Returns the reply, if there is one. */
  const ask = async () => {
    const before = three.messages.length;
    three.send('pay');
    await three.settle(4 * SECOND_NS);
    return three.messages[before];
  };
  const restart = async (...members: (typeof leader)[]) => {
    members.forEach((member) => void member.kill());
    await three.settle(SECOND_NS / 2);
    for (const member of members) {
      member.removeMarkFiles();
      three.cluster.start(member.id);
    }
    await three.settle(10 * SECOND_NS);
  };
  const isSilent = ({ host }: typeof leader) =>
    host.process('reader').platform.files.exists('/cluster/disputed-results');
  return { three, settings, snapshots, leader, a: a!, b: b!, ask, restart, isSilent };
}

describe("members with compareResults 'enforce'", () => {
  it('keep a follower that differs from answering and from snapshots, until it has the settings of the others', async () => {
    const { three, settings, snapshots, leader, a, b, ask, restart, isSilent } = await launch();
    settings[a.id]!.fee = 5;
    assert.equal(await ask(), '1');
    assert.deepEqual([leader, a, b].map(isSilent), [false, true, false]);
    assert.match(three.componentErrors.join(), /has stopped answering: its results at log position \d+ differ/);
    leader.takeSnapshot();
    await restart(a);
    assert.deepEqual([snapshots[leader.id], snapshots[a.id], isSilent(a)], [1, 0, true]);

    leader.kill();
    await three.until(() => three.cluster.leader === b);
    await three.connect();
    assert.equal(await ask(), '2');
    await restart(leader);
    settings[a.id]!.fee = 1;
    three.componentErrors.length = 0;
    await restart(a);
    assert.match(three.componentErrors.join(), /answers again/);
    assert.doesNotMatch(three.componentErrors.join(), /stopped answering|unchanged code/);
    assert.deepEqual([leader, a, b].map(isSilent), [false, false, false]);
  });

  for (const [kept, reply] of [
    ['leader', '15'],
    ['majority', '3'],
  ]) {
    it(`all stop if a majority contradicts what clients have seen, until the results of the ${kept} are chosen`, async () => {
      const { three, settings, leader, a, b, ask, restart, isSilent } = await launch();
      settings[leader.id]!.fee = 5;
      assert.equal(await ask(), '5');
      assert.equal(await ask(), undefined);
      await restart(leader, a, b);
      assert.deepEqual([leader, a, b].map(isSilent), [true, true, true]);

      for (const member of kept === 'leader' ? [a, b] : [leader]) {
        settings[member.id]!.fee = kept === 'leader' ? 5 : 1;
        await restart(member);
      }
      if (kept === 'majority') {
        assert(!leader.isRunning);
        settings[leader.id]!.accepted = /AERON_ACCEPT_CHANGED_REPLAY=(a-\d+)/.exec(three.componentErrors.join())![1]!;
        await restart(leader);
        settings[leader.id]!.accepted = '';
      }
      await restart(leader, a, b);
      assert([leader, a, b].every(({ isRunning }) => isRunning));
      assert.deepEqual([leader, a, b].map(isSilent), [false, false, false]);
      await three.connect();
      // The second message may have been refused before the log.
      assert([reply, `${(Number(reply) / 3) * 2}`].includes(await ask()));
    });
  }

  it('go on if a former leader returns with other settings than it has answered with', async () => {
    const { three, settings, leader, a, b, ask, restart, isSilent } = await launch();
    assert.equal(await ask(), '1');
    settings[leader.id]!.fee = 5;
    await restart(leader);
    assert.match(three.componentErrors.join(), /refuses to serve: with unchanged code/);
    assert.deepEqual([leader.isRunning, isSilent(a), isSilent(b)], [false, false, false]);
    await three.connect();
    assert.equal(await ask(), '2');
  });

  it("only warn about a member with other scripts, and answer again with 'warn'", async () => {
    const { three, settings, leader, a, b, ask, restart, isSilent } = await launch();
    Object.assign(settings[a.id]!, { fee: 5, program: 1 });
    await restart(a);
    await ask();
    assert.deepEqual([leader, a, b].map(isSilent), [false, false, false]);
    assert.match(three.componentErrors.join(), /this member differs from/);
    settings[a.id]!.program = 0;
    await restart(a);
    assert(isSilent(a));
    settings[a.id]!.compareResults = 'warn';
    await restart(a);
    assert(!isSilent(a));
  });
});
