import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { type ClientSession, type Cluster, readSnapshot, writeSnapshot } from '../../../src/cluster/mod.ts';
import { type ResultComparison, verifiedService } from '../../../src/cluster/service/mod.ts';
import { ThreeMembers } from '../consensus/three-members.ts';

const SECOND_NS = 1_000_000_000;

/** Sends a tick to a slow client. `lagging` has the ids of sessions, and is not replicated. */
type Publish = (to: ClientSession, lagging: Set<number>, cluster: Cluster) => void;

const TICK = new Uint8Array(4000);

/** Three members that add their own fee to a total for each payment, and reply with the total. Other messages are ticks. */
async function launch(publish?: Publish) {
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
      const lagging = new Set<number>();
      return verifiedService(
        {
          onStart(started, snapshot) {
            cluster = started;
            readSnapshot(cluster, snapshot, (buffer, offset) => void (total = buffer.getUint8(offset)));
          },
          onSessionMessage(session, _time, buffer, offset, length) {
            if (buffer.getStringWithoutLength(offset, length) !== 'pay') {
              for (const each of cluster.clientSessions.filter((other) => other !== session)) {
                publish!(each, lagging, cluster);
              }
              return;
            }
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
  /** Connects a client with a small buffer, and sends more ticks at once than it has room for. */
  const addSlowClient = async () => {
    const { client } = three;
    await three.connect('|term-length=64k', undefined, { onMessage() {} });
    three.client = client;
    for (let burst = 0; burst < 3; burst++) {
      Array.from({ length: 30 }, () => three.send('tick'));
      await three.settle(SECOND_NS / 3);
    }
  };
  return { three, addSlowClient, settings, snapshots, leader, a: a!, b: b!, ask, restart, isSilent };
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

describe("a service that reacts to slow clients, with compareResults 'enforce'", () => {
  const skip: Publish = (to, lagging) => void (lagging.has(to.id) || to.offer(TICK) > 0 || lagging.add(to.id));
  const reactions: Record<string, Publish> = {
    'closes them': (to) => void (!to.isClosing && to.offer(TICK) < 0 && to.close()),
    'stops a list': (to) => void [1, 2, 3].some((byte) => to.offer(TICK.with(0, byte)) < 0),
    'skips them from then on': skip,
    'sets a timer': (to, _, cluster) => void (to.offer(TICK) < 0 && cluster.scheduleTimer(1n, cluster.time)),
  };
  for (const [what, publish] of Object.entries(reactions)) {
    it(`keeps answering, and restarts, if it ${what}`, async () => {
      const { three, addSlowClient, leader, ask, restart } = await launch(publish);
      await addSlowClient();
      assert.equal(await ask(), '1');
      await restart(leader);
      assert(leader.isRunning);
      assert.equal(await ask(), '2');
      assert.doesNotMatch(three.componentErrors.join(), /differs|stopped answering|unchanged code/);
    });
  }

  it('stops a member with another state while a slow client is skipped, also the leader', async () => {
    for (const isLeaderOdd of [false, true]) {
      const { addSlowClient, settings, leader, a, b, ask, isSilent } = await launch(skip);
      await addSlowClient();
      settings[(isLeaderOdd ? leader : a).id]!.fee = 5;
      await ask();
      assert.deepEqual([leader, a, b].map(isSilent), [isLeaderOdd, true, isLeaderOdd]);
    }
  });

  it('refuses a replay with other settings of what it has answered meanwhile', async () => {
    const { three, addSlowClient, settings, leader, ask, restart } = await launch(skip);
    await addSlowClient();
    await ask();
    settings[leader.id]!.fee = 5;
    await restart(leader);
    assert.match(three.componentErrors.join(), /refuses to serve: with unchanged code/);
  });

  it('only warns about the records of 0.6.0, which may lack refused replies, and enforces later ones', async () => {
    let isNew = false;
    const { three, addSlowClient, settings, leader, a, b, ask, restart } = await launch(
      (to) => void (isNew && to.offer(TICK)),
    );
    await addSlowClient();
    for (const member of [leader, a, b]) {
      member.kill();
      const { files } = member.host.process('operator').platform;
      MemberDirectory.ofCluster(files, '/cluster').replace('replay-results', '{"code":"a"}');
    }
    isNew = true;
    await restart(leader, a, b);
    await three.connect();
    assert.equal(await ask(), '1');
    assert.match(three.componentErrors.join(), /with unchanged code/);
    settings[leader.id]!.fee = 5;
    await restart(leader);
    assert(!leader.isRunning);
  });
});
