import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type } from 'arktype';
import { z } from 'zod';
import { encode, hashOf } from '../../../src/kit/encoding/mod.ts';
import { outcomeOfError } from '../../../src/kit/host/machine/handlers.ts';
import { ReadIndex, Reads, TrackedState } from '../../../src/kit/state/mod.ts';
import { holdPages, storeOf, table } from '../../../src/kit/table/mod.ts';
import { cursorAt, rangeOf } from '../../../src/kit/table/range.ts';
import { capture } from './model.ts';

const Order = z.object({
  id: z.number(),
  owner: z.string(),
  due: z.date().nullable().default(null),
  tags: z.array(z.string()).default([]),
});
const orders = table(Order, { key: 'id', indexes: { byOwner: ['owner', 'id'] }, unique: { byDue: 'due' } });
const untyped = table((row: Record<string, never>) => row, { key: 'id' });

/** Ada has the even orders from 0 to 8, and Bob the odd ones. */
function shop() {
  return new TrackedState({
    orders: orders.from(Array(10).keys(), (id) => ({ id, owner: id % 2 ? 'bob' : 'ada' })),
    other: {},
  });
}

const ids = (rows: Iterable<{ id: number }>) => Array.from(rows, ({ id }) => id);

describe('The rows of a table', () => {
  it('are the output of the schema, with its types', () => {
    const rows = shop().writable.orders;
    assert.deepEqual(rows.insert({ id: 10, owner: 'eve' }).tags satisfies string[], []);
    // @ts-expect-error
    assert.throws(() => rows.insert({ id: 11 }), { code: 'INVALID_ROW', message: /table 'orders': field 'owner'/ });
    // @ts-expect-error
    assert.throws(() => rows.update(1, { owner: 7 }), { code: 'INVALID_ROW' });
    // @ts-expect-error
    assert.deepEqual(rows.byOwner.range({ prefix: ['ada'], gt: 'text' }), []);
    const seats = table(type({ row: 'string', seat: 'number' }), { key: ['row', 'seat'] });
    assert.deepEqual(seats.from([{ row: 'A', seat: -0 }]).get(['A', 0]), { row: 'A', seat: -0 });
    // @ts-expect-error
    assert.throws(() => seats.get('A'), { code: 'INVALID_KEY', message: /pass \[row, seat\]/ });
  });

  it('stay as they were if a handler catches a refused write', () => {
    const state = shop();
    const rows = state.writable.orders;
    rows.update(1, { due: new Date(5) });
    const [before, hash] = [rows.range(), hashOf(state.raw, 0)];
    const duplicate = (field: string) => ({ code: 'DUPLICATE_KEY', details: { table: 'orders', fields: [field] } });
    assert.throws(() => rows.insert({ id: 1, owner: 'eve' }), duplicate('id'));
    assert.throws(() => rows.update(2, { owner: 'eve', due: new Date(5) }), duplicate('due'));
    assert.throws(() => rows.update(77, {}), { code: 'ROW_NOT_FOUND' });
    assert.throws(() => rows.update(2, { id: 77 }), /cannot change the key/);
    assert.throws(() => rows.update(2, { owner: '日'.repeat(400) }), /'owner' .* longer than 1024 bytes/);
    assert.throws(
      () => rows.update(2, { tags: ['x'.repeat(2 ** 20)] }),
      /has 1048\d{3} bytes, and the limit is 1048576/,
    );
    assert.deepEqual([rows.range(), hashOf(state.raw, 0), rows.byOwner.count({ prefix: ['eve'] })], [before, hash, 0]);
  });

  it('keep the fields that an update leaves undefined, and lose no write silently', () => {
    const rows = shop().writable.orders;
    rows.update(1, { tags: ['kept'], due: new Date(5) });
    assert.deepEqual(rows.update(1, { tags: undefined, due: null }), {
      id: 1,
      owner: 'bob',
      due: null,
      tags: ['kept'],
    });
    assert.throws(() => rows.update(1, { onwer: 'eve' } as never), /has no field 'onwer'/);
    assert.throws(() => Object.assign(rows, { 11: {} }), /not extensible/);
    assert.deepEqual(JSON.parse(JSON.stringify(rows)), rows.range());
  });

  it('need a key that can be sorted, and plain data', () => {
    for (const id of [Number.NaN, undefined, {}, [1], new Date(Number.NaN), 2n ** 9000n, new Uint8Array(2000)]) {
      assert.throws(() => untyped.from([{ id } as never]), { code: 'INVALID_KEY', message: /field 'id'/ });
    }
    assert.throws(() => untyped.from([{ id: 1, run() {} } as never]), /row\.run is a function/);
    assert.throws(() => untyped.from([[1] as never]), { code: 'INVALID_ROW' });
  });

  it('are not found by a key that cannot be stored, which fails in logs before format 9', () => {
    const rows = shop().writable.orders;
    rows.insert({ id: 10, owner: 'b'.repeat(1000) });
    const long = ['b'.repeat(1100), '日'.repeat(400), 'b'.repeat(1e6), 2n ** 9000n, new Uint8Array(2000)];
    for (const key of [...long, Number.NaN, new Date(Number.NaN)] as never[]) {
      const prefix = { prefix: [key] as [string] };
      assert.deepEqual(
        [rows.get(key), rows.has(key), rows.delete(key), rows.byDue.get(key)],
        [undefined, false, false, undefined],
      );
      assert.deepEqual(
        [rows.byOwner.page(prefix).rows, rows.byOwner.count(prefix), rows.byOwner.deleteRange(prefix)],
        [[], 0, 0],
      );
      assert.throws(() => rows.update(key, {}), { code: 'ROW_NOT_FOUND' });
      assert.throws(() => new TrackedState({ orders: orders.from([]) }, 8).writable.orders.get(key), {
        code: 'INVALID_KEY',
      });
    }
    assert.deepEqual(ids(rows.byOwner.range({ lt: 'b'.repeat(1100) })), [0, 2, 4, 6, 8, 10]);
    assert.deepEqual(ids(rows.byOwner.range({ gte: 'b'.repeat(1100) })), [1, 3, 5, 7, 9]);
    assert.throws(() => rows.range({ gt: Number.NaN }), { code: 'INVALID_KEY' });
  });

  it('are inserted or replaced as a whole by upsert, under the key that the schema gives them', () => {
    const User = z.object({ id: z.string().trim(), name: z.string(), note: z.string().optional() });
    const users = table(User, { key: 'id', unique: { byName: 'name' } });
    const rows = new TrackedState({ users: users.from([{ id: 'a', name: 'Ada', note: 'old' }]) }).writable.users;
    assert.deepEqual(rows.upsert({ id: ' a ', name: 'Ada' }), { id: 'a', name: 'Ada' });
    assert.throws(() => rows.upsert({ id: 'b', name: 'Ada' }), { code: 'DUPLICATE_KEY' });
    rows.upsert({ id: 'b', name: 'Bob' });
    assert.deepEqual(rows.range(), [
      { id: 'a', name: 'Ada' },
      { id: 'b', name: 'Bob' },
    ]);
  });

  it('are skipped by an offset, which must be a count', () => {
    const rows = shop().writable.orders;
    for (const offset of [-1, 0.5, Number.NaN, '2', null]) {
      assert.throws(() => rows.range({ offset } as never), { code: 'INVALID_RANGE', message: /offset is .*integer/ });
    }
    assert.throws(() => rows.deleteRange({ offset: undefined }), /offset of deleteRange\(\) is undefined/);
    assert.deepEqual(
      [rows.byOwner.deleteRange({ prefix: ['ada'], reverse: true, offset: 2 }), ids(rows)],
      [3, [1, 3, 5, 6, 7, 8, 9]],
    );
  });

  it('have no upsert, no offset and at most 65,535 bytes in logs before format 9', () => {
    const rows = new TrackedState(
      { orders: orders.from([{ id: 1, owner: 'ada' }]), texts: untyped.from([{ id: 1, text: '' } as never]) },
      8,
    ).writable;
    const long = 'x'.repeat(70_000);
    assert.throws(() => rows.orders.upsert({ id: 1, owner: 'bob' }), { code: 'NOT_ACTIVE_YET', message: /format 8/ });
    assert.throws(() => rows.orders.range({ offset: 1 }), { code: 'INVALID_RANGE' });
    assert.throws(() => rows.orders.insert({ id: 1, owner: 'bob', tags: [long] }), /the limit is 65535/);
    assert.throws(() => rows.texts.update(1 as never, { text: long } as never), /the limit is 65535/);
  });

  it('can have any number of different fields, and the maximum length', () => {
    const given = Array.from({ length: 300 }, (_, id) => ({
      id,
      [id ? `f${id}` : '__proto__']: 'x'.repeat([1, 65_530, 65_531, 2 ** 20 - 8][id] ?? 1),
    }));
    const state = new TrackedState({ rows: untyped.from(given as never[]) });
    assert.deepEqual(capture(state, { rows: untyped })().raw.rows.range(), given);
  });

  it('are refused by a schema that would convert them again at each update, or that is asynchronous', () => {
    const cents = table(z.object({ id: z.number(), price: z.number().transform((price) => price * 100) }), {
      key: 'id',
    });
    assert.throws(() => cents.from([{ id: 1, price: 2 }]), /schema changes field 'price'/);
    const late = table(
      Order.refine(() => Promise.reject(new Error('late'))),
      { key: 'id' },
    );
    assert.throws(() => late.from([{ id: 1, owner: 'ada' }]), /Promise during synchronous parse/);
  });

  it('are frozen copies, and the error log says how to change them', () => {
    const rows = shop().writable.orders;
    const row = rows.update(1, { due: new Date(5) });
    row.due!.setTime(6);
    for (const write of [() => Object.assign(row, { owner: 'eve' }), () => row.tags.push('new')]) {
      let logged = '';
      assert.throws(
        write,
        (error) =>
          outcomeOfError('a command', error, ({ message }) => {
            logged = message;
          }).length > 0,
      );
      assert.match(logged, /update\(key, changes\)/);
    }
    assert.deepEqual(rows.get(1), { id: 1, owner: 'bob', due: new Date(5), tags: [] });
  });

  it('leave no trace in the pages when they are deleted, replaced or rolled back', () => {
    const state = shop();
    for (let id = 10; id < 2000; id++) {
      state.writable.orders.insert({ id, owner: id % 3 ? 'SECRET' : 'ada' });
    }
    for (const { id } of state.writable.orders.byOwner.scan({ prefix: ['SECRET'] })) {
      id % 2 ? state.writable.orders.delete(id) : state.writable.orders.update(id, { owner: '' });
    }
    state.commit();
    state.writable.orders.insert({ id: -1, owner: 'SECRET' });
    state.rollback();
    const stored = Buffer.concat(holdPages(state.tables.values()).map(({ bytes }) => bytes));
    assert.deepEqual([stored.includes('ada'), stored.includes('SECRET')], [true, false]);
  });

  it('survive a stack overflow at any point of a write', () => {
    const state = shop();
    const before = state.raw.orders.range();
    const rows = state.writable.orders;
    let [id, attempts] = [10, 0];
    const dive = () => {
      try {
        dive();
      } catch (error) {
        if (attempts++ < 1500) {
          rows.insert({ id: Math.imul(id++, 0x9e3779b1), owner: 'x'.repeat(900) });
          throw error;
        }
      }
    };
    dive();
    state.rollback();
    const loaded = capture(state, state.raw)().raw.orders;
    assert.deepEqual([loaded.range(), loaded.byDue.range(), loaded.byOwner.count()], [before, before, 10]);
  });

  it('count when tables are compared', () => {
    assert.deepEqual(shop().raw, shop().raw);
    assert.notDeepEqual(shop().raw.orders, orders);
  });
});

describe('A table in the state', () => {
  it('cannot be nested, replaced, returned, kept, or written by a query or through its declaration', () => {
    const state = shop();
    const { writable } = state;
    const kept = writable.orders.scan();
    assert.throws(
      () => new TrackedState({ shop: { orders } }),
      /state\.shop\.orders is a table, which must stay a top-level/,
    );
    assert.throws(() => Object.assign(writable, { other: writable.orders }), { code: 'NOT_PLAIN_DATA' });
    assert.throws(() => Object.assign(writable, { orders: [] }), /only a migration/);
    assert.throws(() => Reflect.deleteProperty(writable, 'orders'), /only a migration/);
    assert.throws(() => encode(writable), /page\(\) or range\(\)/);
    assert.throws(() => state.readable.orders.delete(1), { code: 'READ_ONLY_STATE' });
    assert.throws(() => kept.next(), { code: 'STALE_STATE' });
    assert.throws(() => orders.insert({ id: 1, owner: 'ada' }), /only a declaration/);
  });

  it('refuses a wrong definition', () => {
    for (const options of [
      undefined,
      {},
      { key: [] },
      { key: 'id', index: {} },
      { key: 'id', indexes: ['owner'] },
      { key: 'id', indexes: { count: 'owner' } },
    ]) {
      assert.throws(() => table(Order, options as never), { code: 'INVALID_DEFINITION' });
    }
  });

  it('refuses to read a damaged row', () => {
    const state = new TrackedState({ orders: orders.from([{ id: 1, owner: '\ud800' }]) });
    const { raw } = capture(
      state,
      state.raw,
    )((pages) => pages.map((page) => page.map((byte, at) => (at > 8 && byte === 0xed ? 0xfd : byte))));
    assert.throws(() => raw.orders.get(1), { code: 'MALFORMED_DATA' });
  });

  it('refuses a missing, misplaced or damaged page', () => {
    const load = capture(shop(), shop().raw);
    const damages: Array<(pages: Uint8Array[]) => Uint8Array[]> = [
      (pages) => pages.slice(1),
      (pages) => [...pages, pages[0]!],
      (pages) => pages.map((page) => page.copyWithin(4, 6, 8)),
      (pages) => pages.map((page) => page.subarray(0, 8000)),
    ];
    for (const damage of damages) {
      assert.throws(() => load(damage), { code: 'MALFORMED_DATA' });
    }
  });
});

describe('A range of a table', () => {
  it('is refused if a condition would be ignored', () => {
    const { byOwner } = shop().readable.orders;
    for (const options of [
      'ada',
      ['ada'],
      { owner: 'ada' },
      { prefix: 'ada' },
      { prefix: undefined },
      { prefix: ['ada', 1], gt: 1 },
      { limit: -1 },
      { limit: Number.NaN },
    ]) {
      assert.throws(() => byOwner.range(options as never), { code: 'INVALID_RANGE' });
    }
    assert.throws(() => byOwner.range({ prefix: [undefined as never] }), { code: 'INVALID_KEY' });
  });

  it('has null first, but not below a bound', () => {
    const rows = shop().writable.orders;
    rows.update(0, { due: new Date(5) });
    assert.deepEqual([rows.byDue.range().at(-1)?.id, rows.byDue.count({ prefix: [null] })], [0, 9]);
    assert.deepEqual(ids(rows.byDue.range({ lt: new Date(9) })), [0]);
  });

  it('shows the writes of its loop, unless they could make it endless', () => {
    const rows = shop().writable.orders;
    const seen: unknown[] = [];
    for (const { id, tags } of rows.byOwner.scan({ prefix: ['bob'], reverse: true })) {
      seen.push(id, ...tags);
      rows.update(id, { owner: 'ada' });
      rows.update(1, { tags: ['late'] });
      rows.delete(5);
    }
    assert.deepEqual(seen, [9, 7, 3, 1, 'late']);
    const double = (each: Iterable<{ id: number }>, by: number) =>
      Array.from(each, ({ id }) => rows.insert({ id: id + by, owner: '' }));
    assert.throws(() => double(rows, 100), /ahead of itself; loop over the array that range\(\) returns/);
    assert.equal(double(rows.range(), 1000).length, 10);
  });

  it('continues at a cursor whose row is gone, also after a restart', () => {
    const state = shop();
    const { next } = state.writable.orders.byOwner.page({ prefix: ['ada'], limit: 2 });
    state.writable.orders.delete(2);
    state.writable.orders.update(1, { owner: 'ada' });
    state.writable.orders.update(3, { owner: 'ada' });
    state.commit();
    const page = capture(state, state.raw)().readable.orders.byOwner.page({ prefix: ['ada'], after: next });
    assert.deepEqual([ids(page.rows), page.next], [[3, 4, 6, 8], null]);
  });

  it('refuses the cursor of another range, and stays within its own for a forged one', () => {
    const rows = shop().readable.orders;
    const options = { prefix: ['bob'], gte: 3, lte: 7 } as const;
    const foreign = [{ prefix: ['ada'] }, { prefix: ['bob'], reverse: true }, {}] as const;
    for (const after of [...foreign.map((each) => rows.byOwner.page({ ...each, limit: 1 }).next), '', 7 as never]) {
      assert.throws(() => rows.byOwner.page({ ...options, after }), { code: 'INVALID_CURSOR' });
    }
    const store = storeOf(rows)!;
    for (const [reverse, suffix] of [
      [false, ''],
      [true, '\xff\xff'],
    ] as const) {
      const range = rangeOf(store, store.indexes[1]!, { onRead() {} }, { ...options, reverse });
      const after = cursorAt(store, range, range.prefix + suffix);
      assert.deepEqual(ids(rows.byOwner.page({ ...options, reverse, after }).rows).sort(), [3, 5, 7]);
    }
  });

  it('makes a live query depend on nothing else', () => {
    const queries: Record<string, (rows: typeof orders) => unknown> = {
      row: (rows) => rows.get(3),
      page: (rows) => rows.byOwner.page({ prefix: ['ada'], limit: 2 }),
      count: (rows) => rows.byOwner.count({ prefix: ['ada'] }),
    };
    const affectedBy = (write: (rows: typeof orders) => unknown) => {
      const [state, stale] = [shop(), new Set<string>()];
      const index = new ReadIndex<{ name: string }>(({ name }) => stale.add(name));
      for (const [name, query] of Object.entries(queries)) {
        const reads = new Reads();
        state.recordReads(reads);
        query(state.readable.orders);
        index.add({ name }, reads);
      }
      state.recordReads(undefined);
      state.reportCommits(index);
      write(state.writable.orders);
      state.commit();
      return [...stale].sort().join();
    };
    assert.equal(
      affectedBy((rows) => rows.update(3, { tags: ['x'] })),
      'row',
    );
    assert.equal(
      affectedBy((rows) => rows.update(2, { tags: ['x'] })),
      'page',
    );
    assert.equal(
      affectedBy((rows) => rows.update(4, { tags: ['x'] })),
      '',
    );
    assert.equal(
      affectedBy((rows) => rows.delete(1)),
      '',
    );
    assert.equal(
      affectedBy((rows) => rows.delete(8)),
      'count',
    );
    assert.equal(
      affectedBy((rows) => rows.update(1, { owner: 'ada' })),
      'count,page',
    );
  });
});
