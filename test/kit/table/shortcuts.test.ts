import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import { z } from 'zod';
import { encode } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { table } from '../../../src/kit/table/mod.ts';
import { plainValue } from '../encoding/plain-values.ts';

type Row = { id: number; value?: unknown; more?: unknown };
const rows = table((row: Row) => row, { key: 'id' });
const stateOf = (values: readonly unknown[]) =>
  new TrackedState({ rows: rows.from(values, (value, id) => (id % 3 ? { id, value } : { value, id, more: [value] })) });
/** A new array, of which the encoder knows nothing. */
const assertEncodes = (array: readonly unknown[]) => assert.deepEqual(encode(array), encode([...array]));

describe('The rows that a query returns', () => {
  it('are encoded like any other objects', () => {
    fc.assert(
      fc.property(fc.array(plainValue, { minLength: 4 }), (values) =>
        assertEncodes(stateOf(values).readable.rows.range()),
      ),
      { seed: 3 },
    );
    assertEncodes(stateOf(['x'.repeat(300), 'é'.repeat(10_000), Array(300).fill(2 ** 40), -1.5]).readable.rows.range());
  });

  it('have what the query has changed in them, or in their array', () => {
    const all = stateOf([0, [new Date(0)], { in: Uint8Array.of(1) }, 3, new Map(), 5, 6, 7]).readable.rows.range();
    (all[1]!.value as Date[])[0]!.setTime(5);
    (all[2]!.value as { in: Uint8Array }).in[0] = 2;
    all[5] = { id: -1 };
    all.splice(6, 1);
    assertEncodes(all);
    (all[4]!.value as Map<unknown, unknown>).set('f', () => {});
    assert.throws(() => encode(all), { code: 'NOT_PLAIN_DATA', message: /\[4\]\.value\.get\('f'\)/ });
  });

  it('keep their values if they outlive the query', () => {
    const state = stateOf([0, 1, 2, 3, 4]);
    const all = state.readable.rows.range();
    const before = encode(all);
    state.writable.rows.update(1, { value: 9 });
    state.writable.rows.delete(0);
    state.commit();
    assert.deepEqual(encode(all), before);
  });
});

describe('A row that is read and then written', () => {
  it('shares nothing with the handler', () => {
    const live = stateOf([0, 1, new Date(0)]).writable.rows;
    assert.notEqual(live.get(1), live.get(1));
    (live.get(2)!.value as Date).setTime(5);
    const more = [1];
    const written = live.update(2, { more });
    more.push(2);
    assert.deepEqual(written, { id: 2, value: new Date(0), more: [1] });
    assert(Object.isFrozen(written) && Object.isFrozen(written.more) && !Object.isFrozen(more));
  });

  it('is the current one after a write or a rollback in between', () => {
    const state = stateOf([0, 1]);
    state.writable.rows.get(1);
    state.writable.rows.update(1, { value: 2 });
    assert.equal(state.writable.rows.update(1, { more: 1 }).value, 2);
    state.writable.rows.get(1);
    state.rollback();
    assert.deepEqual(state.writable.rows.update(1, { more: 3 }), { id: 1, value: 1, more: 3 });
  });
});

describe('A row with nested values', () => {
  for (const [format, expected] of [
    [7, [2, 2]],
    [8, [1, 2]],
  ] as const) {
    it(`is validated ${expected[0]} time(s) in format ${format}, and twice if its schema changes it`, () => {
      let count = 0;
      const Tagged = z.object({ id: z.number(), tags: z.array(z.string().trim()) }).refine(() => ++count);
      const { tagged } = new TrackedState({ tagged: table(Tagged, { key: 'id' }) }, format).writable;
      const counts = ['a', ' b'].map((tag, id) => {
        count = 0;
        assert.deepEqual(tagged.insert({ id, tags: [tag] }).tags, [tag.trim()]);
        return count;
      });
      assert.deepEqual(counts, expected);
    });
  }
});
