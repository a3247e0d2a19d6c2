import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { type AnyService, defineService } from '../../../src/kit/definition/mod.ts';
import { shapeProblems, withoutUnusedFields } from '../../../src/kit/host/switch/state-shape.ts';

const serviceOf = (initial: unknown, more: Partial<AnyService> = {}): AnyService => ({
  ...defineService({ name: 'shop', state: () => initial, commands: {} }),
  ...more,
});
const problems = (before: unknown, after: unknown, state: unknown, more?: Partial<AnyService>) =>
  shapeProblems(serviceOf(before), serviceOf(after, more), state, []).map((problem) => problem.split(';')[0]);

describe('The check of the state before a switch', () => {
  it('names a renamed field and the migration that it needs', () => {
    assert.deepEqual(
      shapeProblems(serviceOf({ orders: [] }), serviceOf({ sales: [] }), { orders: [1], sales: [] }, []),
      [
        'state.orders is stored, but the new code has removed or renamed it; set version: 2 and convert the data in migrate[1]',
      ],
    );
  });

  it('names retyped fields, and a retyped state', () => {
    assert.deepEqual(problems({ sum: 0, rows: [] }, { sum: 0n, rows: new Map() }, { sum: 3, rows: [1] }), [
      'state.sum is a number, but the new code expects a bigint',
      'state.rows is an array, but the new code expects a Map',
    ]);
    assert.deepEqual(problems([], {}, [1]), ['state is an array, but the new code expects an object']);
  });

  it('accepts migrated, nullable, union and dynamic fields', () => {
    const same = { winner: null, limit: 'none' };
    const state = { sum: 3n, winner: 'ada', limit: 5, addedByHandler: 1 };
    assert.deepEqual(problems({ ...same, sum: 0, gone: 0 }, { ...same, sum: 0n }, state), []);
  });

  it('checks rows with stateSchema, whose defaults do not count', () => {
    const state = { orders: new Map([['a', { items: [{ fee: 1 }, {}] }]]) };
    const check = (fee: z.ZodType) => {
      const stateSchema = z.object({ orders: z.map(z.string(), z.object({ items: z.array(z.object({ fee })) })) });
      return problems(state, state, state, { stateSchema }).join();
    };
    assert.match(check(z.number()), /^state\.orders\.get\('a'\)\.items\[1\]\.fee does not match stateSchema/);
    assert.match(check(z.number().default(0)), /items\[1\]\.fee matches stateSchema only through a default/);
    assert.match(check(z.any().refine(async () => true)), /asynchronous/);
    assert.equal(check(z.number().optional()), '');
  });

  it('lists at most ten problems', () => {
    assert.deepEqual(problems([], [], new Array(500).fill(0), { stateSchema: z.array(z.string()) }).slice(10), [
      'and more',
    ]);
  });

  it('finds pending timers without a handler', () => {
    const next = serviceOf({}, { timers: { remind() {} } });
    assert.deepEqual(shapeProblems(serviceOf({}), next, {}, ['expire', 'remind', 'expire']), [
      'timers.expire was removed, but has pending timers; keep it until they have run',
    ]);
  });

  it('can drop changed fields that hold no data, and only those', () => {
    const [old, next] = [serviceOf({ empty: [], used: [], sum: 0 }), serviceOf({ sum: 0n })];
    assert.deepEqual(withoutUnusedFields(old, next, { empty: [], used: [1], sum: 0 }), { used: [1], sum: 0n });
  });
});

it('refuses a new field that a migration leaves undefined, instead of resetting it', () => {
  const old = serviceOf({ accounts: new Map() });
  const next = serviceOf({ wallets: new Map() }, { version: 2 });
  assert.deepEqual(shapeProblems(old, next, withoutUnusedFields(old, next, { wallets: undefined }), []), [
    'state.wallets is undefined, but the new code expects a Map; convert the data in migrate[1]',
  ]);
});
