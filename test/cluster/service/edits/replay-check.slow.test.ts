import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Edition, FIRST } from './bank.ts';
import { EditedCluster } from './edited-cluster.ts';

const edited = (changes: Partial<Edition>): Edition => ({ ...FIRST, code: 'second', ...changes });
const DEARER = edited({ fee: 10 });

/** A cluster that was killed after four deposits and a bonus. */
async function killedBank(edition = FIRST, memberCount = 1) {
  const bank = new EditedCluster({ memberCount, edition });
  await bank.deposit(4);
  await bank.run(200);
  bank.kill();
  return bank;
}

async function assertServesItsPast(bank: EditedCluster) {
  assert.deepEqual([...bank.refusals], []);
  await bank.deposit();
  assert.deepEqual(await bank.brokenReplies(), []);
}

describe('a replay by changed code', () => {
  for (const [what, changes, callback] of [
    ['reply', { fee: 10 }, 'onSessionMessage'],
    ['claimed reply', { fee: 10, style: 'claim' }, 'onSessionMessage'],
    ['missing reply', { style: 'only as leader' }, 'onSessionMessage'],
    ['timer', { bonusDelayMs: 60 }, 'onSessionMessage'],
    ['service message', { bonus: 6 }, 'onTimerEvent'],
  ] as const) {
    it(`is refused at the first other ${what}, at every start`, async () => {
      const bank = await killedBank();
      await bank.startAll(edited(changes));
      const refusal = bank.refusals.get(0)!;
      assert.match(refusal, new RegExp(`${callback} at log position \\d+ \\(2026-01-01T.*other replies`));
      await bank.startAll();
      assert.equal(bank.refusals.get(0), refusal);
    });
  }

  it('names the first entry that differs', async () => {
    const positions = [];
    for (const changes of [{ fee: 10 }, { bonusDelayMs: 60 }, { fee: 10, bonusDelayMs: 60 }]) {
      const bank = await killedBank();
      await bank.startAll(edited(changes));
      positions.push(Number(/position (\d+)/.exec(bank.refusals.get(0)!)![1]));
    }
    const [ofReply] = positions;
    assert.deepEqual(positions, [ofReply, ofReply! + 2 * 96, ofReply]);
  });

  it('keeps the past if the operator starts the previous code, stops it and starts the new one', async () => {
    const bank = await killedBank(FIRST, 3);
    await bank.startAll(DEARER);
    assert(bank.refusals.size >= 2);
    bank.kill();
    await bank.startAll(FIRST);
    await bank.stop();
    await bank.startAll(DEARER);
    assert.equal(await bank.deposit(), 4 * 99 + 5 + 90);
    await assertServesItsPast(bank);
  });

  it('replaces the past only for the code that the operator has accepted', async () => {
    const bank = await killedBank(FIRST, 3);
    await bank.startAll(DEARER);
    bank.accepted = /AERON_ACCEPT_CHANGED_REPLAY=(\w+)$/.exec([...bank.refusals.values()][0]!)![1];
    bank.kill();
    await bank.startAll();
    assert.equal(await bank.deposit(), 5 * 90 + 5);
    assert.match(bank.messages.join(), /member 0 rewrites its past/);
    bank.kill();
    await bank.startAll(edited({ code: 'third', fee: 20 }));
    assert.match([...bank.refusals.values()].join(), /'second' does not name this code/);
    bank.kill();
    bank.accepted = undefined;
    await bank.startAll(DEARER);
    assert.equal(await bank.deposit(), 6 * 90 + 5);
  });

  for (const [before, after] of [
    ['offer', 'claim'],
    ['claim', 'vector'],
    ['vector', 'offer'],
  ] as const) {
    it(`starts if '${after}' sends the same bytes as '${before}', and goes on to check that code`, async () => {
      const bank = await killedBank({ ...FIRST, style: before });
      await bank.startAll(edited({ style: after, version: 2 }));
      await assertServesItsPast(bank);
      bank.kill();
      await bank.startAll(edited({ code: 'third', fee: 10 }));
      assert.equal(bank.refusals.size, 1);
    });
  }

  it('starts if the leader could not deliver replies', async () => {
    for (const style of ['offer', 'claim'] as const) {
      const bank = new EditedCluster({ memberCount: 1, edition: { ...FIRST, style } });
      await bank.deposit();
      bank.world.setLinks({ blockedPorts: [20_001] });
      bank.loadIntervalMs = 0.5;
      await bank.until(() => bank.banks[0]!.refusedClaimCount > 0 || /are dropped/.test(bank.messages.join()));
      await bank.run(5);
      bank.loadIntervalMs = undefined;
      bank.kill();
      await bank.startAll(edited({ style }));
      assert.deepEqual([...bank.refusals], []);
    }
  });

  it('handles the entry at which earlier code has terminated the member', async () => {
    const bank = new EditedCluster({ memberCount: 1, edition: { ...FIRST, stopsAt: 2 } });
    await bank.deposit();
    bank.loadIntervalMs = 10;
    await bank.until(() => !bank.members[0]!.isRunning);
    bank.loadIntervalMs = undefined;
    await bank.startAll(edited({}));
    await assertServesItsPast(bank);
    assert.equal(bank.banks[0]!.balances.get(2), 198);
  });

  it('is refused if a power cut may have lost results, until the previous code has recorded them again', async () => {
    const bank = new EditedCluster({ memberCount: 1 });
    await bank.deposit(2);
    bank.kill();
    bank.members[0]!.host.crash({ unsynced: 'lost' });
    await bank.startAll(DEARER);
    assert.match(bank.refusals.get(0)!, /the machine went down before it had stored the results/);
    await bank.startAll(FIRST);
    bank.kill();
    await bank.startAll(DEARER);
    assert.match(bank.refusals.get(0)!, /gives other replies/);
    await bank.startAll(edited({}));
    await assertServesItsPast(bank);
  });

  it('is not refused after a power cut if the previous code has caught up, although no call was newer than its start', async () => {
    const bank = new EditedCluster();
    await bank.deposit(2);
    await bank.run(200);
    const [member] = bank.followers;
    member!.kill();
    member!.host.crash({ unsynced: 'lost' });
    await bank.startAll(FIRST);
    member!.kill();
    await bank.deposit(2);
    await bank.startAll(edited({}));
    await assertServesItsPast(bank);
  });

  it('lets a member that refuses join others that serve, once it has an empty directory', async () => {
    const bank = new EditedCluster();
    await bank.deposit(2);
    await bank.run(50);
    const [killed] = bank.followers;
    killed!.kill();
    await bank.run(2000);
    await bank.stop();
    await bank.startAll(DEARER);
    assert.deepEqual([...bank.refusals.keys()], [killed!.id]);
    killed!.wipe();
    await bank.startAll();
    await assertServesItsPast(bank);
  });

  it('copies the snapshot of the others instead of applying entries that it has missed', async () => {
    const bank = new EditedCluster();
    await bank.deposit();
    await bank.stop(bank.followers.slice(0, 1));
    await bank.deposit(3);
    await bank.stop();
    await bank.startAll(DEARER);
    await assertServesItsPast(bank);
    assert.equal(bank.copyCount, 1);
  });

  it('copies only once, although the others take another snapshot during each copy', async () => {
    const bank = new EditedCluster({ consensusModule: { snapshotIntervalNs: 1_000_000_000 } });
    await bank.deposit();
    const slow = bank.followers[0]!;
    bank.kill([slow]);
    bank.loadIntervalMs = 50;
    await bank.run(1500);
    slow.disk.set({ syncLatencyNs: 100_000_000 });
    bank.edition = DEARER;
    bank.start(slow);
    await bank.run(20_000);
    assert.deepEqual([bank.copyCount, slow.isRunning], [1, true]);
  });

  it('copies that snapshot also after an accepted difference, and after an interrupted copy', async () => {
    const bank = new EditedCluster();
    await bank.deposit(2);
    await bank.run(50);
    bank.kill(bank.followers.slice(0, 1));
    await bank.run(2000);
    await bank.stop();
    await bank.run(100);
    bank.edition = DEARER;
    bank.accepted = DEARER.code;
    bank.start(...bank.members);
    await bank.until(() => bank.copyCount > 0);
    bank.kill();
    await bank.startAll();
    await assertServesItsPast(bank);
  });

  it('refuses those entries, also if accepted, while the others have no leader without it, and copies at a later start', async () => {
    const bank = new EditedCluster();
    await bank.deposit();
    const [early, late] = bank.followers;
    await bank.stop([early!]);
    await bank.deposit(3);
    await bank.stop();
    await bank.run(100);
    bank.edition = DEARER;
    bank.accepted = DEARER.code;
    bank.start(...bank.members.filter((member) => member !== late));
    await bank.until(() => bank.refusals.size > 0);
    assert.match(bank.refusals.get(early!.id)!, /found no leader to copy a snapshot from/);
    await bank.startAll();
    await assertServesItsPast(bank);
  });
});

describe('a replay by unchanged code', () => {
  for (const style of ['clock', 'role', 'only as leader'] as const) {
    it(`starts with a warning if the replies differ by '${style}'`, async () => {
      const bank = await killedBank({ ...FIRST, style });
      await bank.startAll();
      await assertServesItsPast(bank);
      assert.equal(bank.messages.filter((text) => text.includes('with unchanged code')).length, 1);
      bank.members[0]!.crash();
      await bank.startAll();
      await assertServesItsPast(bank);
    });
  }

  it('says nothing if the results are the same', async () => {
    const bank = await killedBank(FIRST, 3);
    await bank.startAll();
    await assertServesItsPast(bank);
    assert.doesNotMatch(bank.messages.join(), /unchanged code/);
  });
});
