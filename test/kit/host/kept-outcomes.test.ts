import assert from 'node:assert/strict';
import { describe, it } from 'node:test';

import { KeptOutcomes } from '../../../src/kit/host/machine/kept-outcomes.ts';
import { OutcomeList } from '../../../src/kit/host/machine/outcome-list.ts';

describe('the stored outcomes of calls', () => {
  it('are found by their sequence numbers until they are removed', () => {
    const outcomes = new KeptOutcomes();
    let list = new OutcomeList();
    const expected = new Map<number, Uint8Array>();
    for (let sequence = 1; sequence <= 300; sequence++) {
      // Those of queries are not kept.
      if (sequence % 3 !== 0) {
        const outcome = new Uint8Array(sequence % 50).fill(sequence);
        list = sequence % 10 === 0 ? new OutcomeList() : list;
        list.add(outcome);
        outcomes.add(sequence, list);
        expected.set(sequence, outcome);
      }
      if (sequence % 7 === 0) {
        const removed = [...expected].filter(([each]) => each <= sequence - 20);
        assert.equal(
          outcomes.removeUpTo(sequence - 20),
          removed.reduce((sum, [, { length }]) => sum + length, 0),
        );
        for (const [each] of removed) {
          expected.delete(each);
        }
      }
      assert.equal(outcomes.size, expected.size);
      assert.deepEqual([...outcomes], [...expected]);
      for (let each = Math.max(1, sequence - 40); each <= sequence + 1; each++) {
        assert.deepEqual(outcomes.get(each), expected.get(each));
      }
    }
  });
});

describe('the outcomes of calls in one message', () => {
  it('remain unchanged when later ones are removed', () => {
    const [short, long] = [new Uint8Array(20).fill(1), new Uint8Array(5000).fill(2)];
    const list = OutcomeList.of(short, long, short);
    list.removeFrom(3);
    assert.deepEqual([...list], [short, long, short]);
    list.removeFrom(1);
    list.add(long);
    assert.deepEqual([...list], [short, long]);
    assert.equal(list.joined(0, 0).length, 0);
    assert.equal(list.hashOfLast(7), OutcomeList.of(long).hashOfLast(7));
    assert.notEqual(list.hashOfLast(7), OutcomeList.of(short).hashOfLast(7));
  });
});
