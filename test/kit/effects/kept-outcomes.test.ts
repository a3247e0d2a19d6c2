import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type ClaimedEffect, decode, encode } from '../../../src/kit/encoding/mod.ts';
import { placeOf } from '../../../src/kit/host/machine/skipped-calls.ts';
import { encodeSnapshot } from '../../../src/kit/host/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { FAILED, Log, PAID, withOrder } from './log.ts';
import { tillWith } from './till.ts';

describe('The outcome of an effect whose handler fails', () => {
  it('is listed, survives a restore, and is applied by a retry without a worker', async () => {
    const original = await withOrder();
    await original.call('breakOutcomes', true);
    const claimed = await original.claim();
    await original.report(claimed, PAID);
    await original.report(claimed, { outcome: encode([false, 'DECLINED']) });
    assert.deepEqual(await original.claim(1e6), []);
    for (const log of [original.copy('2'), original]) {
      const { kinds, listed } = await log.operate('status');
      assert.deepEqual([kinds[0]!.kept, listed[0]!.status, listed[0]!.isKept], [1, 'gave up', true]);
      await assert.rejects(
        log.operate('abandon', claimed[0]!.key),
        /would lose its outcome.*remove the cause and retry/,
      );
      await log.call('breakOutcomes', false);
      assert.deepEqual((await log.operate('retry')).listed, []);
      assert.deepEqual(await log.call('ended'), [[1, 'paid']]);
    }
  });

  it('waits for a full outbox without giving up, and gets the next free place', async () => {
    const log = new Log(tillWith({ attempts: 1 }, { maxPending: 1 }));
    await log.call('greet', 'ada');
    const mail = await log.claim();
    await log.call('buy', 'receipt');
    await log.report(await log.claim(), PAID);
    assert.deepEqual(await log.claim(600_000), []);
    assert.match((await log.operate('status')).listed[0]!.error, /'mail' is at maxPending/);
    await log.report(mail, PAID);
    assert.deepEqual(await log.call('ended'), [[1, 'paid']]);
  });

  it('waits for memory without giving up', async () => {
    const log = await withOrder(tillWith({ attempts: 1 }));
    const result = 'x'.repeat(10_000);
    log.core.isGrowthLimited = true;
    await log.report(await log.claim(), { outcome: encode([true, result]) });
    assert.deepEqual([await log.claim(1e6), await log.call('ended')], [[], []]);
    log.core.isGrowthLimited = false;
    assert.deepEqual([await log.claim(1e6), await log.call('ended')], [[], [[1, result]]]);
  });

  it('waits for an operator if the run was skipped', async () => {
    const log = await withOrder();
    const claimed = await log.claim();
    log.core.skipped = new Set([placeOf(log.position + 1, 0)]);
    await log.report(claimed, PAID);
    assert.deepEqual([await log.claim(1e6), await log.call('ended')], [[], []]);
    await log.operate('retry');
    assert.deepEqual(await log.call('ended'), [[1, 'paid']]);
  });

  it('stops new attempts once 8 MiB are kept, and does not count against the state that it goes into', async () => {
    const service = tillWith({ concurrency: 1 });
    const log = new Log({ ...service, limits: { ...service.limits, maxStateLength: 1_000_000 } });
    const work = async (afterMs: number) => {
      let charges = 0;
      for (let claimed = await log.claim(afterMs); claimed.length > 0; claimed = await log.claim()) {
        await log.report(claimed, { outcome: encode([true, String(++charges).padEnd(65_000)]) });
      }
      return charges;
    };
    await log.call('breakOutcomes', true);
    for (let order = 0; order < 135; order++) {
      await log.call('buy');
    }
    assert.deepEqual([await work(0), await work(20_000)], [130, 0]);
    const { kept, lacksWorker } = (await log.operate('status')).kinds[0]!;
    assert.deepEqual([kept, lacksWorker], [130, false]);
    await log.call('breakOutcomes', false);
    assert.equal(await work(20_000), 5);
  });

  it('waits for a full outbox in a mock cluster too', async () => {
    const shop = mockCluster(tillWith({}, { maxPending: 1 }), { effects: { charge: () => 'paid' } });
    shop.buy('receipt');
    shop.buy('receipt');
    await shop.runEffects();
    assert.deepEqual([shop.ended(), shop.effects[0]!.isKept], [[[1, 'paid']], true]);
  });

  it('is applied once and never fetched again, whether or not a member restarts from snapshots', async () => {
    const play = async (seed: number, restarts: boolean) => {
      const draw = Draw.seeded(seed, 'kept outcomes');
      let log = new Log(tillWith({ attempts: 3 }, { maxPending: 2 }));
      let placed = 0;
      const running: ClaimedEffect[] = [];
      const answered = new Set<string>();
      const claim = async (afterMs: number) => {
        for (const effect of await log.claim(afterMs)) {
          assert.ok(!answered.has(effect.key), `${JSON.stringify(decode(effect.input))} runs again`);
          running.push(effect);
        }
      };
      const report = async (succeeds: boolean) => {
        for (const effect of running.splice(0, 2)) {
          succeeds && answered.add(effect.key);
          await log.report([effect], succeeds ? PAID : FAILED);
        }
      };
      for (let step = 0; step < 200; step++) {
        await draw.pick<() => unknown>([
          () => log.call('buy', 'receipt').then(() => placed++),
          () => log.call('breakOutcomes', draw.pick([true, false, false])),
          () => claim(draw.pick([0, 2000, 40_000])),
          () => report(draw.pick([true, true, false])),
          () => log.operate(draw.pick(['retry', 'status'])),
        ])();
        log = restarts && step % 5 === 0 ? log.copy() : log;
      }
      await log.call('breakOutcomes', false);
      while ((await log.operate('retry')).listed.length > 0) {
        await claim(1000);
        await report(true);
      }
      const orders = ((await log.call('ended')) as [number][]).map(([order]) => order);
      assert.deepEqual([orders.length, new Set(orders).size, log.core.outbox.length], [placed, placed, 0]);
      return encodeSnapshot(log.core);
    };
    for (const seed of [1, 2, 3]) {
      assert.deepEqual(await play(seed, true), await play(seed, false));
    }
  });
});
