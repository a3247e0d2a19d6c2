import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { RecordingLog } from '../../../src/cluster/files/mod.ts';
import { DisputingMembers } from './disputing-members.ts';

const DECIDE = /member \d gave results that no majority reproduces\. To keep them, restart the others with its code/;
const REPAIR = /Restart each one that is not ready with the code.* of the leader.* `aeron repair`/;
const overrideIn = (advice: string) => /AERON_ACCEPT_CHANGED_REPLAY=(\S+)/.exec(advice)![1]!;

describe('After a leader has answered differently from the majority', () => {
  it('all members wait with the same advice, also after restarts, until the others get its code', async () => {
    const members = await DisputingMembers.afterSaleAt(7, 1, 1);
    const [leader, ...followers] = members.ids;
    const advice = await members.advice(DECIDE);
    assert.match(advice, new RegExp(`member ${leader} gave`));
    await members.expectSilence();
    for (const ids of [[leader], members.ids]) {
      await members.restart(ids);
      await members.expectSilence();
      assert.equal(await members.advice(DECIDE), advice);
    }
    for (const id of followers) {
      await members.restart([id], { price: 7 });
      assert.equal(await members.paid(), 7);
    }
    await members.expectSettled(7);
  });

  it('fixing it changes no acknowledged result until the operator gives the override', async () => {
    const members = await DisputingMembers.afterSaleAt(7, 1, 1);
    const advice = await members.advice(DECIDE);
    await members.restart(members.ids, { price: 1, override: '1-1' });
    await members.expectSilence();
    assert.equal(await members.advice(DECIDE), advice);
    await members.restart(members.ids, { override: overrideIn(advice) });
    await members.expectSettled(1);
  });

  it('the override lets the majority serve, and the former leader then asks for repair', async () => {
    const members = await DisputingMembers.afterSaleAt(7, 1, 1);
    const [leader, ...followers] = members.ids;
    await members.restart(followers, { override: overrideIn(await members.advice(DECIDE)) });
    assert.equal(await members.simulated.settled(members.client.buy(1)), 2);
    await members.advice(REPAIR);
    await members.restart([leader], { price: 1, meanwhile: (id) => members.simulated.cluster.members[id]!.wipe() });
    await members.expectSettled(2);
  });

  it('five members serve again once three have its code', async () => {
    const members = await DisputingMembers.afterSaleAt(7, 1, 1, 1, 1);
    await members.advice(DECIDE);
    await members.restart([members.ids[1]], { price: 7 });
    await members.expectSilence();
    await members.restart([members.ids[2]], { price: 7 });
    assert.equal(await members.paid(), 7);
    await members.advice(REPAIR);
  });

  for (const moment of ['before', 'after']) {
    it(`the verdict outlasts a snapshot just ${moment} the digests were taken`, async () => {
      const members = await DisputingMembers.afterSaleAt(7, 1, 1);
      const [leader, ...followers] = members.ids;
      const { simulated, services } = members;
      await simulated.until(moment, () => moment === 'before' || services[leader]!.core.state.hash === 0);
      assert(simulated.cluster.leader!.takeSnapshot());
      const advice = await members.advice(DECIDE);
      await members.restart(members.ids);
      await members.expectSilence();
      assert.equal(await members.advice(DECIDE), advice);
      const invalidateSnapshot = (id: number) => {
        const [, clusterDir] = /cluster-tool (\S+) invalidate-latest-snapshot/.exec(members.logs[id]!.join())!;
        const { platform } = simulated.cluster.members[id]!.host.process('operator');
        const log = new RecordingLog(platform, clusterDir!, false);
        assert(log.invalidateLatestSnapshot());
        log.close();
      };
      if (moment === 'before') {
        await members.restart(followers, { price: 7, meanwhile: invalidateSnapshot });
        await members.expectSettled(7);
      } else {
        const override = overrideIn(advice);
        await members.restart([leader], { price: 1, override, meanwhile: invalidateSnapshot });
        await members.restart(followers, { override });
        await members.expectSettled(1);
      }
    });
  }
});

describe('After a follower has diverged', () => {
  it('the others serve, also after restarts and a failover, until it gets their code', async () => {
    const members = await DisputingMembers.afterSaleAt(1, 7, 1);
    await members.advice(REPAIR);
    await members.restart(members.ids);
    assert.equal(await members.paid(), 1);
    await members.advice(REPAIR);
    const leader = members.simulated.cluster.leader!;
    leader.kill();
    assert.equal(await members.simulated.settled(members.client.buy(1)), 2);
    await members.restart([leader.id, members.ids[1]], { price: 1 });
    await members.expectSettled(2);
  });

  it('an empty directory repairs it if its snapshot has the difference', async () => {
    const members = await DisputingMembers.afterSaleAt(1, 7, 1);
    const odd = [members.ids[1]];
    await members.snapshot();
    await members.advice(REPAIR);
    await members.restart(odd, { price: 1 });
    await members.advice(REPAIR);
    await members.restart(odd, { meanwhile: (id) => members.simulated.cluster.members[id]!.wipe() });
    await members.expectSettled(1);
  });
});

describe('When no majority agrees', () => {
  it('only the member with the acknowledged results serves, until the others get its code', async () => {
    const members = await DisputingMembers.afterSaleAt(7, 2, 3);
    const [leader, ...followers] = members.ids;
    await members.advice(DECIDE);
    assert.equal(await members.paid(), 7);
    members.simulated.cluster.members[leader]!.kill();
    await members.expectSilence();
    await members.restart([leader]);
    assert.equal(await members.paid(), 7);
    await members.restart(followers, { price: 7 });
    await members.expectSettled(7);
  });

  it('the override takes effect only once the cause is fixed', async () => {
    const members = await DisputingMembers.afterSaleAt(7, 2, 3);
    const advice = await members.advice(DECIDE);
    members.prices.splice(0, 3, 4, 5, 6);
    await members.restart(members.ids, { override: overrideIn(advice) });
    await members.expectSilence();
    assert.equal(await members.advice(DECIDE), advice);
    await members.restart(members.ids, { price: 1, override: overrideIn(advice) });
    await members.expectSettled(1);
  });
});
