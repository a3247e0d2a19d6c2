import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type AttemptEnd, EFFECTS, encode } from '../../../src/kit/encoding/mod.ts';
import { encodeSnapshot } from '../../../src/kit/host/mod.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { FAILED, Log, PAID, withOrder } from './log.ts';
import { till, tillWith } from './till.ts';

describe('The outbox', () => {
  it('hands the effect of a silent worker to another one, and applies only the first outcome', async () => {
    const log = await withOrder();
    const first = await log.claim();
    assert.deepEqual(await log.claim(2999), []);
    const second = await log.claim(11);
    assert.deepEqual(second, [{ ...first[0], attempt: 2, lease: 2 }]);
    await log.report(first, FAILED);
    assert.equal((await log.operate('status')).listed[0]!.status, 'running');
    await log.report(first, PAID);
    await log.report(second, { outcome: encode([false, 'DECLINED']) });
    assert.deepEqual(await log.call('ended'), [[1, 'paid']]);
  });

  it('limits the concurrency of each effect across workers', async () => {
    const log = await withOrder(tillWith({ concurrency: 1 }));
    await log.call('buy');
    await log.call('greet', 'ada');
    const claimed = await log.claim();
    assert.equal(claimed.map(({ name }) => name).join(), 'charge,mail');
    assert.deepEqual(await log.claim(0, 'worker:b'), []);
    await log.report(claimed, PAID);
    assert.equal((await log.claim(0, 'worker:b')).length, 1);
  });

  it('of format 5 keeps an effect whose outcome handler throws, until it is retried or abandoned', async () => {
    const log = await withOrder(till, 5);
    await log.call('breakOutcomes', true);
    const claimed = await log.claim();
    const { key } = claimed[0]!;
    await assert.rejects(log.operate('abandon', key), { code: 'EFFECT_RUNNING' });
    assert.match(String(await log.report(claimed, PAID)), /outcome handler failed/);
    assert.deepEqual([await log.claim(1e6), await log.call('ended')], [[], []]);
    await log.call('breakOutcomes', false);
    const other = log.copy();
    await log.operate('retry');
    await log.report(await log.claim(), PAID);
    await other.operate('abandon', key);
    assert.deepEqual([await log.call('ended'), await other.call('ended')], [[[1, 'paid']], [[1, 'ABANDONED']]]);
    await assert.rejects(log.operate('retry', key), { code: 'UNKNOWN_EFFECT' });
  });

  it('ignores Retry-After in format 5, and a malformed one always', async () => {
    for (const [format, retryAfterMs, count] of [
      [6, 60_000, 0],
      [5, 60_000, 1],
      [6, Number.NaN, 1],
    ] as const) {
      const log = await withOrder(till, format);
      await log.report(await log.claim(), { ...FAILED, retryAfterMs });
      assert.equal((await log.claim(10)).length, count);
    }
  });

  it('reports a missing worker, and uses up no attempts without one', async () => {
    const log = await withOrder();
    assert.equal((await log.operate('status')).kinds[0]!.lacksWorker, false);
    log.nowMs += 1e9;
    assert.equal((await log.operate('status')).kinds[0]!.lacksWorker, true);
    await log.report(await log.claim(), { error: 'closing', next: 'hand over' });
    assert.equal((await log.claim())[0]!.attempt, 1);
  });

  it('does not take a pause or a backlog for a missing worker', async () => {
    const log = await withOrder(tillWith({ concurrency: 1 }));
    await log.call('buy');
    await log.operate('pause');
    log.nowMs += 20_000;
    assert.equal((await log.operate('resume')).kinds[0]!.lacksWorker, false);
    const claimed = await log.claim();
    log.nowMs += 20_000;
    await log.report(claimed, PAID);
    assert.equal((await log.copy().operate('status')).kinds[0]!.lacksWorker, false);
    log.nowMs += 10_000;
    assert.equal((await log.operate('status')).kinds[0]!.lacksWorker, true);
  });

  for (const hasHadRequest of [true, false]) {
    it(`pauses after a restore ${hasHadRequest ? 'after' : 'before'} its first request, keeps old keys and reuses no new one`, async () => {
      const original = await withOrder();
      if (hasHadRequest) {
        await original.operate('status');
      }
      const keys = [];
      for (const log of [original.copy('2'), original.copy('3'), original]) {
        await log.call('buy'); // At the same position and time in all three.
        if (log !== original) {
          const stale = { action: 'claim', names: ['charge'], seen: { clientId: 1, identity: original.identity } };
          await assert.rejects(log.call(EFFECTS, stale), { code: 'TIMELINE_CHANGED' });
          assert.deepEqual([await log.claim(), await log.copy().claim()], [[], []]);
          await log.operate('resume');
        }
        keys.push((await log.claim()).map(({ key }) => key));
      }
      assert.equal(new Set(keys.map(([old]) => old)).size, 1);
      assert.equal(new Set(keys.map(([, fresh]) => fresh)).size, 3);
    });
  }

  it('refuses clients and gateways, and lets workers not operate', async () => {
    const log = await withOrder();
    const claimed = await log.claim();
    for (const peer of ['client:web', 'gateway:web']) {
      await assert.rejects(log.claim(0, peer), { code: 'FORBIDDEN_CALL', message: /--role worker/ });
      await assert.rejects(log.report(claimed, PAID, peer), { code: 'FORBIDDEN_CALL' });
    }
    await assert.rejects(log.call(EFFECTS, { action: 'resume' }, 'worker:a'), { code: 'FORBIDDEN_CALL' });
    assert.deepEqual(await log.call('ended'), []);
  });

  it('refuses malformed requests, and all of them before format 5', async () => {
    const log = await withOrder();
    const { key } = (await log.claim())[0]!;
    const ends = [
      null,
      { outcome: 1 },
      { outcome: Uint8Array.of(0xff) },
      { outcome: encode(7) },
      { error: 'x'.repeat(301) },
    ];
    const others = [{}, { action: 'claim', names: [1] }, { action: 'status', seen: null }, { action: 'abandon' }];
    for (const request of [...others, ...ends.map((end) => ({ action: 'report', key, lease: 1, end }))]) {
      await assert.rejects(log.call(EFFECTS, request), { code: 'MALFORMED_MESSAGE' });
    }
    await assert.rejects(new Log(till, 4).call('buy'), { code: 'EFFECTS_UNAVAILABLE' });
    await assert.rejects(new Log(till, 4).claim(), { code: 'UNKNOWN_CALL' });
  });

  it('behaves the same whether or not a member restarts from snapshots', async () => {
    const play = async (restarts: boolean) => {
      const draw = Draw.seeded(1, 'outbox');
      let log = await withOrder(tillWith({ concurrency: 3, attempts: 2, timeout: '1s' }));
      const claimed = [...(await log.claim())];
      for (let step = 0; step < 300; step++) {
        await draw.pick<() => unknown>([
          () => log.call(draw.pick(['buy', 'greet']), 'twice'),
          async () => claimed.push(...(await log.claim(draw.pick([0, 0, 2000])))),
          () => log.report([draw.pick(claimed.slice(-5))], draw.pick<AttemptEnd>([PAID, FAILED])),
          () => log.operate(draw.pick(['retry', 'pause', 'resume', 'resume'])),
        ])();
        log = restarts && step % 7 === 0 ? log.copy() : log;
      }
      return encodeSnapshot(log.core);
    };
    assert.deepEqual(await play(true), await play(false));
  });
});
