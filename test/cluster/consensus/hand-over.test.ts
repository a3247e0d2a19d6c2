import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { ThreeMembers } from './three-members.ts';

const MILLISECOND_NS = 1_000_000;
const SECOND_NS = 1000 * MILLISECOND_NS;
const LONG_TIMEOUTS = { publicationConnectionTimeoutNs: 30 * SECOND_NS, imageLivenessTimeoutNs: 30 * SECOND_NS };

function transfer({ host }: SimulatedMember, ...words: string[]): string {
  const lines: string[] = [];
  const out = (line: string) => lines.push(line);
  const code = runClusterTool(host.process('tool').platform, ['/cluster', 'transfer-leadership', ...words], { out });
  return `${code} ${lines.join('\n')}`;
}

/** Lets the cluster run until a promise is settled. */
async function settled<T>(three: ThreeMembers, promise: Promise<T>): Promise<T> {
  let isSettled = false;
  const note = () => (isSettled = true);
  promise.then(note, note);
  await three.until(() => isSettled);
  return promise;
}

/** Returns a function that stops, and returns the number of messages. */
function keepSending(three: ThreeMembers, intervalNs: number): () => number {
  let sent = 0;
  let isSending = true;
  const send = () => {
    if (isSending) {
      sent++;
      three.send('add 1');
      three.world.after(intervalNs, send);
    }
  };
  send();
  return () => {
    isSending = false;
    return sent;
  };
}

/** Member 0 leads, and the service of member 1 applies nothing for a while. */
async function withLateService(lateMs: number, timeoutMs = 1000, client = {}, driver = {}): Promise<ThreeMembers> {
  const three = new ThreeMembers({
    isOneLoop: false,
    consensusModule: {
      authorisationServiceName: 'ALLOW_ALL',
      leaderHeartbeatTimeoutNs: timeoutMs * MILLISECOND_NS,
      leaderHeartbeatIntervalNs: 20 * MILLISECOND_NS,
    },
  });
  await three.connect('', undefined, client, driver);
  assert.equal((await three.leader()).id, 0);
  three.world.after(lateMs * MILLISECOND_NS, three.cluster.members[1]!.pauseComponent('service-0'));
  return three;
}

/** Separates the members for longer than a client's pause, as soon as the leader has stepped down. */
async function transferIntoPartition({ driver = {}, isLeaderCutOff = false }) {
  const three = await withLateService(4000, 1000, { newLeaderTimeoutNs: 60 * SECOND_NS }, driver);
  let inDoubt = 0;
  three.client.on('leaderLost', ({ lastSent }) => (inDoubt = lastSent));
  const stop = keepSending(three, 100 * MILLISECOND_NS);
  await three.settle(300 * MILLISECOND_NS);
  three.client.transferLeadership(1).catch(() => {});
  await three.until(() => three.cluster.leader?.id !== 0);
  three.world.partition(['member-0'], ['member-1', 'member-2', ...(isLeaderCutOff ? ['client 10.0.0.100'] : [])]);
  three.world.partition(['member-1'], ['member-2']);
  await three.settle(15 * SECOND_NS);
  three.world.heal();
  await three.settle(5 * SECOND_NS);
  const sent = stop();
  await three.settle();
  return { lost: sent - Number(three.messages.at(-1)!.split(' ')[1]), inDoubt };
}

describe('a leader that hands over', () => {
  it('loses no message of a client that sends all the time, and reports no problem', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({
      consensusModule: { authorisationServiceName: 'ALLOW_ALL' },
      onError: (_, error) => errors.push(error.message),
    });
    await three.connect();
    const stop = keepSending(three, MILLISECOND_NS / 2);
    for (const successor of [2, 1, undefined]) {
      await three.settle(50 * MILLISECOND_NS);
      const before = three.cluster.leader!.id;
      const leaderId = await settled(three, three.client.transferLeadership(successor));
      assert.equal(leaderId, three.cluster.leader!.id);
      assert(successor === undefined ? leaderId !== before : leaderId === successor);
    }
    const sent = stop();
    await three.until(() => three.messages.length === sent);
    assert.equal(three.messages.at(-1), `sum ${sent}`);
    assert.deepEqual(errors, []);
  });

  for (const [lateMs, timeoutMs] of [
    [4000, 300],
    [700, 500],
    [1100, 1000],
    [4000, 1000],
    [4000, 2000],
  ] as const) {
    it(`loses no message if its successor is ${lateMs} ms late, with a heartbeat timeout of ${timeoutMs} ms`, async () => {
      const three = await withLateService(lateMs, timeoutMs);
      const stop = keepSending(three, 10 * MILLISECOND_NS);
      await settled(three, Promise.allSettled([three.client.transferLeadership(1)]));
      const sent = stop();
      await three.settle(3000 * MILLISECOND_NS);
      assert(sent > timeoutMs / 10, 'the transfer outlasts the timeout');
      assert.equal(three.messages.at(-1), `sum ${sent}`);
    });
  }

  it('loses no message in an election of 15 s, even if the timeouts of the driver are longer', async () => {
    assert.equal((await transferIntoPartition({ driver: LONG_TIMEOUTS })).lost, 0);
  });

  it('loses no message if it is cut off after it has stepped down', async () => {
    assert.equal((await transferIntoPartition({ isLeaderCutOff: true })).lost, 0);
  });

  it('causes an ordinary failover if it is cut off, and the driver notices that only after the pause', async () => {
    const { lost, inDoubt } = await transferIntoPartition({ driver: LONG_TIMEOUTS, isLeaderCutOff: true });
    assert(lost <= inDoubt, `${lost} messages are lost, but leaderLost reports only ${inDoubt}`);
  });

  it('reports success only for a successor that serves', async () => {
    const three = await withLateService(4000);
    assert.match(transfer(three.cluster.leader!, '1'), /^255 .* was elected instead of the successor: try again$/);
    await three.settle(4000 * MILLISECOND_NS);
    assert.equal(transfer(await three.leader(), '1'), '0 Member [0]: member 1 leads');
    assert.equal(three.cluster.leader?.id, 1);
  });

  it('waits for one snapshot, and refuses the requests that would keep it waiting', async () => {
    const three = await withLateService(0);
    const leader = three.cluster.leader!;
    three.world.after(500 * MILLISECOND_NS, leader.pauseComponent('service-0'));
    await settled(three, three.client.takeSnapshot());
    await three.settle(100 * MILLISECOND_NS);
    const later = Promise.allSettled(Array.from({ length: 5 }, () => three.client.takeSnapshot()));
    await three.settle(100 * MILLISECOND_NS);
    assert.equal(transfer(leader, '2'), '0 Member [0]: member 2 leads');
    for (const outcome of await settled(three, later)) {
      assert.match(String(outcome.status === 'rejected' && outcome.reason), /being transferred: ask the next leader/);
    }
    await three.leader();
    await settled(three, three.client.takeSnapshot());
  });

  it('does so for the tool, which says why when it does not', async () => {
    const three = new ThreeMembers();
    await three.connect();
    const [first, second, third] = three.cluster.members as [SimulatedMember, SimulatedMember, SimulatedMember];
    assert.equal(await three.leader(), first);
    await assert.rejects(settled(three, three.client.transferLeadership()), /TRANSFER_LEADERSHIP .* not authorised/);
    await assert.rejects(three.client.transferLeadership(1.5), /memberId = 1.5 must be the id of a member/);
    assert.match(transfer(first, 'b'), /^255 ERR: 'b' must be the id of the member/);
    assert.match(transfer(first, '7'), /^255 .* there is no member 7: the members are 0, 1, 2$/);
    assert.match(transfer(second), /^255 .* member 1 does not lead: member 0 does$/);
    assert.equal(transfer(first, '2'), '0 Member [0]: member 2 leads');
    assert.equal(await three.leader(), third);

    second.pause();
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 1'));
    assert.match(
      transfer(third, '1'),
      /^255 .* member 2 continues to lead, because member 1 has not caught up within 2s/,
    );
    three.send('add 1');
    await three.until(() => three.messages.includes('sum 2'));
  });
});
