import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EffectAttempt } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';
import { till, tillWith } from './till.ts';

describe('Effects in a simulation', () => {
  it('run twice, late and out of order, and have one outcome each, through failovers and an upgrade', async () => {
    const runs: { order: number; key: string; isLate: boolean }[] = [];
    let last = { placed: 0, orders: [0] };
    await simulate(
      { ...tillWith(), version: 2 },
      {
        previous: tillWith(),
        seeds: 1,
        steps: 4,
        faults: ['kill', 'restart', 'reconnect'],
        workload: (shop) => shop.buy(),
        effects: {
          charge({ order }, { key, signal }) {
            runs.push({ order, key, isLate: signal.aborted });
            return 'paid';
          },
        },
        invariant({ placed, ended }) {
          last = { placed, orders: ended.map(([order]) => order) };
        },
      },
    );
    const all = Array.from({ length: last.placed }, (_, index) => index + 1);
    assert.deepEqual(
      last.orders.toSorted((a, b) => a - b),
      all,
    );
    assert.notDeepEqual(last.orders, all);
    assert.equal(new Set(runs.map(({ key }) => key)).size, last.placed);
    assert.ok(runs.length > last.placed && runs.some(({ isLate }) => isLate));
  });

  it('can be methods of a class, do not wait for a Retry-After, and get through a full outbox', async () => {
    class Effects {
      readonly mailed = new Set<string>();
      charge(_input: unknown, { attempt }: EffectAttempt): string {
        if (attempt === 1) {
          throw Object.assign(new Error('busy'), { retryAfter: '1d' });
        }
        return 'paid';
      }
      mail(_to: string, { key }: EffectAttempt): void {
        this.mailed.add(key);
      }
    }
    const effects = new Effects();
    await simulate(tillWith({}, { maxPending: 1 }), {
      seeds: 1,
      members: 1,
      clients: 1,
      steps: 4,
      faults: [],
      workload: (shop) => shop.buy('receipt'),
      effects,
    });
    assert.equal(effects.mailed.size, 4);
  });

  it('expose a provider that ignores the key', async () => {
    const effects = () => {
      const charged = new Set<number>();
      return {
        charge({ order }: { order: number }) {
          assert.ok(!charged.has(order), 'charged twice');
          charged.add(order);
          return 'paid';
        },
      };
    };
    await assert.rejects(
      simulate(till, {
        seeds: 1,
        members: 1,
        clients: 1,
        steps: 8,
        faults: [],
        workload: (shop) => shop.buy(),
        effects,
      }),
      /charged twice[\s\S]*attempt 2 of effect charge/,
    );
  });
});
