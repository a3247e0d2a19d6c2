import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { FIRST } from './bank.ts';
import { EditedCluster } from './edited-cluster.ts';

const DEARER = { ...FIRST, code: 'second', fee: 10 };

async function busyBank(options: ConstructorParameters<typeof EditedCluster>[0] = {}) {
  const bank = new EditedCluster(options);
  await bank.deposit();
  bank.loadIntervalMs = 2;
  await bank.run(100);
  return bank;
}

describe('a graceful stop under load', () => {
  for (const [memberCount, apartMs, leaderAt] of [
    [1, 0, 0],
    [2, 0, 0],
    [3, 0, 0],
    [3, 5, 2],
    [3, 40, 0],
    [3, 500, 0],
    [3, 500, 1],
    [3, 500, 2],
    [5, 200, 1],
  ] as const) {
    it(`keeps the past for other code: ${memberCount} members, ${apartMs} ms apart, the leader as number ${leaderAt}`, async () => {
      const bank = await busyBank({ memberCount });
      const order = bank.followers.toSpliced(leaderAt, 0, bank.cluster.leader!);
      const tookMs = await bank.stop(order, apartMs);
      assert(tookMs < (memberCount - 1) * apartMs + 2500, `${tookMs} ms`);
      bank.loadIntervalMs = undefined;
      await bank.startAll(DEARER);
      assert.deepEqual([...bank.refusals], []);
      await bank.deposit();
      assert.deepEqual(await bank.brokenReplies(), []);
    });
  }

  it('allows a rolling upgrade of a service whose replies no replay reproduces, and loses no reply', async () => {
    const bank = await busyBank({ edition: { ...FIRST, style: 'clock' } });
    for (const member of [...bank.followers, bank.cluster.leader!]) {
      await bank.stop([member]);
      await bank.startAll({ ...FIRST, code: 'second', style: 'role', version: 2 });
      assert.deepEqual([...bank.refusals], []);
    }
    bank.loadIntervalMs = undefined;
    assert.deepEqual(await bank.brokenReplies(), []);
    assert.equal(bank.confirmed.size, Math.max(...bank.confirmed.keys()));
    assert.equal(bank.copyCount, 0);
  });

  it('takes work again when a stopped member has returned', async () => {
    const bank = await busyBank();
    const [first, second] = bank.followers;
    await bank.stop([first!]);
    await bank.startAll();
    await bank.stop([second!]);
    const count = bank.confirmed.size;
    await bank.run(100);
    assert(bank.confirmed.size > count + 30);
  });
});

describe('a graceful stop', () => {
  it('takes one snapshot for all members of an idle cluster', async () => {
    const bank = new EditedCluster();
    await bank.deposit();
    await bank.run(50);
    await bank.stop([...bank.followers, bank.cluster.leader!], 300);
    assert.deepEqual(bank.snapshotCounts, [1, 1, 1]);
    assert.doesNotMatch(bank.messages.join(), /without a snapshot/);
  });

  it('takes none without the option', async () => {
    const bank = new EditedCluster({ consensusModule: { snapshotOnStop: false } });
    await bank.deposit();
    await bank.stop();
    assert.deepEqual(bank.snapshotCounts, [0, 0, 0]);
  });

  it('does not wait long without a quorum, or while the cluster is suspended', async () => {
    const lonely = new EditedCluster();
    await lonely.deposit();
    lonely.kill(lonely.followers);
    assert((await lonely.stop()) < 4500);

    const suspended = new EditedCluster();
    await suspended.deposit();
    assert(suspended.cluster.leader!.request('SUSPEND'));
    await suspended.run(100);
    assert((await suspended.stop(suspended.followers)) < 100);
    assert.match(suspended.messages.join(), /stops without a snapshot/);
  });
});
