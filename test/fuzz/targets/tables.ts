import assert from 'node:assert/strict';
import { Rejection } from '../../../src/kit/definition/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { holdPages, table } from '../../../src/kit/table/mod.ts';
import { capture } from '../../kit/table/model.ts';
import { bytesOf, type Target, textOf } from '../target.ts';

const notes = table((row: { id: number; owner: string; value: unknown }) => row, {
  key: 'id',
  indexes: { byOwner: 'owner' },
});
const VALUES = ['ä', 5n, new Date(0), [{ a: 1.5 }], 'x'.repeat(260), '\ud800'];
const state = new TrackedState({
  notes: notes.from(VALUES, (value, id) => ({ id, owner: id % 2 ? 'ada' : 'bob', value })),
});
const HEAD = 4 + 2 * VALUES.length;

/** An input is the number of a page, and its bytes without the zeros in the middle. */
const pages: Target = {
  name: 'table-pages',
  examples: () =>
    holdPages(state.tables.values()).map(({ bytes, top }, i) =>
      Uint8Array.of(i, ...bytes.subarray(0, HEAD), ...bytes.subarray(top)),
    ),
  read(input) {
    const tail = input.subarray(1 + HEAD);
    const page = new Uint8Array(Math.max(8192, input.length));
    page.set(input.subarray(1, 1 + HEAD));
    page.set(tail, page.length - tail.length);
    const loaded = capture(state, { notes })((stored) => stored.with(input[0]! & 1, page)).raw.notes;
    assert.equal(loaded.byOwner.range().length, VALUES.length);
    for (const { id } of loaded.range({ reverse: true })) {
      loaded.delete(id);
    }
  },
};

const cursors: Target = {
  name: 'table-cursors',
  examples: () =>
    ['ada', 'bob'].map((owner) => bytesOf(state.raw.notes.byOwner.page({ prefix: [owner], limit: 1 }).next!)),
  read(input) {
    try {
      const { rows } = state.raw.notes.byOwner.page({ prefix: ['ada'], after: textOf(input) });
      assert.ok(rows.every(({ owner }) => owner === 'ada'));
    } catch (error) {
      if (!Rejection.is(error, 'INVALID_CURSOR')) {
        throw error;
      }
    }
  },
};

export const TABLE_TARGETS: readonly Target[] = [pages, cursors];
