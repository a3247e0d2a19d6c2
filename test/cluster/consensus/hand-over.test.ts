import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { ThreeMembers } from './three-members.ts';

const MILLISECOND_NS = 1_000_000;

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

describe('a leader that hands over', () => {
  it('loses no message of a client that sends all the time, and reports no problem', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({
      consensusModule: { authorisationServiceName: 'ALLOW_ALL' },
      onError: (_, error) => errors.push(error.message),
    });
    await three.connect();
    let sent = 0;
    let isSending = true;
    const send = () => {
      if (isSending) {
        sent++;
        three.send('add 1');
        three.world.after(MILLISECOND_NS / 2, send);
      }
    };
    send();
    for (const successor of [2, 1, undefined]) {
      await three.settle(50 * MILLISECOND_NS);
      const before = three.cluster.leader!.id;
      const leaderId = await settled(three, three.client.transferLeadership(successor));
      assert.equal(leaderId, three.cluster.leader!.id);
      assert(successor === undefined ? leaderId !== before : leaderId === successor);
    }
    isSending = false;
    await three.until(() => three.messages.length === sent);
    assert.equal(three.messages.at(-1), `sum ${sent}`);
    assert.deepEqual(errors, []);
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
