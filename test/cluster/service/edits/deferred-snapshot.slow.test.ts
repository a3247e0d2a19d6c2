import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Draw } from '../../../../src/simulation/draw.ts';
import { FIRST } from './bank.ts';
import { EditedCluster } from './edited-cluster.ts';

/** STOP_SEEDS=101-300 runs others. */
const [firstSeed = 1, lastSeed = 8] = process.env['STOP_SEEDS']?.split('-').map(Number) ?? [];
const DEARER = { ...FIRST, code: 'second', fee: 10 };

async function busyBank(options: ConstructorParameters<typeof EditedCluster>[0] = {}) {
  const bank = new EditedCluster({
    ...options,
    consensusModule: { deferStopSnapshot: true, ...options.consensusModule },
  });
  await bank.settle();
  await bank.deposit();
  bank.loadIntervalMs = 10;
  await bank.run(100);
  return bank;
}

async function assertKeepsPast(bank: EditedCluster, edition = DEARER) {
  bank.loadIntervalMs = undefined;
  await bank.startAll(edition);
  assert.deepEqual([...bank.refusals], []);
  await bank.deposit();
  assert.deepEqual((await bank.brokenReplies()).slice(0, 3), []);
  assert(bank.members.every(({ isRunning }) => isRunning));
}

describe('a stop that leaves a quorum', () => {
  it('takes no snapshot in a rolling restart', async () => {
    const bank = await busyBank({ edition: { ...FIRST, style: 'clock' } });
    for (const member of [...bank.followers, bank.cluster.leader!]) {
      assert((await bank.stop([member])) < 1000);
      await bank.startAll();
    }
    await assertKeepsPast(bank, bank.edition);
    assert.deepEqual([bank.totalSnapshotCount, bank.copyCount], [0, 0]);
    assert.doesNotMatch(bank.messages.join(), /without a snapshot/);
  });

  it('takes none for the leader and a follower of five', async () => {
    const bank = await busyBank({ memberCount: 5 });
    for (let index = 0; index < 2; index++) {
      await bank.stop([bank.cluster.leader!, bank.followers[index]!]);
      await bank.startAll();
    }
    assert.equal(bank.totalSnapshotCount, 0);
  });

  it('allows a rolling upgrade of a service whose replies no replay reproduces, and loses no reply', async () => {
    const bank = await busyBank({ edition: { ...FIRST, style: 'clock' } });
    for (const member of [...bank.followers, bank.cluster.leader!]) {
      await bank.stop([member]);
      await bank.startAll({ ...FIRST, code: 'second', style: 'role', version: 2 });
    }
    await assertKeepsPast(bank, bank.edition);
    assert.equal(bank.confirmed.size, Math.max(...bank.confirmed.keys()));
    assert.equal(bank.copyCount, 3);
  });

  it('takes a snapshot if the member could not copy one', async () => {
    const bank = await busyBank({ consensusModule: { authorisationServiceName: 'DENY_ALL' } });
    await bank.stop([bank.followers[0]!]);
    assert.deepEqual(bank.snapshotCounts, [1, 1, 1]);
  });

  it('lets a harmless edit restore a quorum that was lost meanwhile', async () => {
    const bank = await busyBank();
    const [stopped, lost] = bank.followers;
    await bank.stop([stopped!]);
    bank.loadIntervalMs = undefined;
    lost!.kill();
    bank.edition = { ...FIRST, code: 'second' };
    bank.start(stopped!);
    await bank.until(() => bank.copyCount > 0 && stopped!.electionState === 17);
    await bank.deposit();
    assert.deepEqual(await bank.brokenReplies(), []);
  });
});

describe('stop, edit and start with deferred snapshots', () => {
  for (let seed = firstSeed; seed <= lastSeed; seed++) {
    it(`keeps the past in any order and with any gaps: seed ${seed}`, async () => {
      const draw = Draw.seeded(seed, 'stops');
      const memberCount = [3, 1, 2, 3, 5, 3, 5, 3][seed % 8]!;
      const bank = await busyBank({ seed, memberCount, loss: draw.pick([0, 0.01]) });
      for (const fee of [10, 20]) {
        bank.loadIntervalMs = draw.pick([undefined, 4, 20]);
        const apartMs = draw.between(0, draw.pick([10, 150, 400, 400, 1500]));
        await bank.stop(draw.some(bank.members, memberCount), apartMs);
        await assertKeepsPast(bank, { ...FIRST, code: `fee-${fee}`, fee });
      }
    });
  }

  it('gives each member its own snapshot if they stop together', async () => {
    const bank = await busyBank();
    assert((await bank.stop([...bank.followers, bank.cluster.leader!], 50)) < 1000);
    await assertKeepsPast(bank);
    assert.equal(bank.copyCount, 0);
  });

  it('does not count on a member that has just crashed', async () => {
    const bank = await busyBank();
    const [crashed, stopped] = bank.followers;
    crashed!.kill();
    await bank.stop([stopped!]);
    assert.equal(bank.snapshotCounts[stopped!.id], 1);
    await bank.stop();
    crashed!.wipe();
    await assertKeepsPast(bank);
  });

  it('keeps the past if only a setting has changed', async () => {
    const bank = await busyBank();
    await bank.stop(bank.members, 600);
    await assertKeepsPast(bank, { ...FIRST, fee: 10 });
  });

  for (const advice of ['Start them', 'start all with the previous code']) {
    it(`has the first member wait for the others, and advises: ${advice}`, async () => {
      const bank = await busyBank();
      const [early, second] = bank.members;
      await bank.stop(bank.members, 600);
      bank.loadIntervalMs = undefined;
      bank.edition = DEARER;
      bank.start(early!, second!);
      await bank.until(() => bank.messages.some((text) => text.includes(advice)));
      if (advice !== 'Start them') {
        await bank.stop();
        bank.edition = FIRST;
        bank.start(early!, second!);
        await bank.deposit();
        await bank.stop();
      }
      await assertKeepsPast(bank);
    });
  }
});
