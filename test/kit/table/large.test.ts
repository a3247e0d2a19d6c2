import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { table } from '../../../src/kit/table/mod.ts';
import { capture, randomOf, SEED } from './model.ts';

interface Row {
  id: number;
  name: string | null;
}

const random = randomOf(SEED);
const plain = table((row: Row) => row, { key: 'id', indexes: { byName: 'name' } });
const unique = table((row: Row) => row, { key: 'id', unique: { byName: 'name' } });
const rowOf = (id: number): Row => ({ id, name: `n${random(30)}${'x'.repeat(random(4) * 300)}${random(50)}` });
const sorted = (rows: Row[]): Row[] =>
  rows.toSorted((a, b) => (a.name === b.name ? a.id - b.id : a.name! < b.name! ? -1 : 1));

describe('an index that is built from many sorted runs', () => {
  it('keeps its order while groups of pages split and merge', () => {
    const rows = Array.from({ length: 12_000 }, (_, id) => rowOf(id));
    const { all } = capture(new TrackedState({ all: plain.from(rows.slice(0, 6000)) }), { all: plain })().raw;
    assert.deepEqual(all.byName.range(), sorted(rows.slice(0, 6000)));
    for (const row of rows.slice(6000)) {
      all.insert(row);
    }
    assert.deepEqual(all.byName.range(), sorted(rows));
    for (const { id } of rows.slice(100)) {
      all.delete(id);
    }
    assert.deepEqual(all.byName.range(), sorted(rows.slice(0, 100)));
  });

  it('refuses equal values in different runs if it is unique, except for null', () => {
    const rows = Array.from({ length: 2000 }, (_, id) => ({ id, name: id % 9 === 0 ? null : `${id}`.padEnd(300) }));
    assert.equal(unique.from(rows).byName.count(), rows.length);
    assert.throws(() => unique.from([...rows, { ...rows[1]!, id: 2000 }]), { code: 'DUPLICATE_KEY' });
  });
});
