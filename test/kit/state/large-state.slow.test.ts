import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { TrackedState } from '../../../src/kit/state/mod.ts';

describe('a tracked state of any size', () => {
  for (const count of [3, 20, 132_000]) {
    it(`returns another object after a change of ${count} entries, for functions that remember results by their argument`, () => {
      const tracked = new TrackedState({ rows: new Map(Array.from({ length: count }, (_, i) => [i, { value: i }])) });
      let last: [object, number] | undefined;
      const sumOf = (rows: typeof tracked.raw.rows) => {
        if (last?.[0] !== rows) {
          last = [rows, [...rows.values()].reduce((sum, { value }) => sum + value, 0)];
        }
        return last[1];
      };
      const { rows } = tracked.readable;
      const sum = sumOf(rows);
      assert.equal(rows.get(count - 1), rows.get(count - 1), 'within a call, it is the same object');
      for (let call = 1; call <= 3; call++) {
        tracked.writable.rows.get(call - 1)!.value += 10;
        assert.equal(sumOf(tracked.writable.rows), sum + 10 * call);
        tracked.commit();
        assert.equal(sumOf(tracked.readable.rows), sum + 10 * call);
        tracked.rollback();
      }
    });
  }
});
