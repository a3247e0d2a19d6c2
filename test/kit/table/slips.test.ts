import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { rulesOfFormat } from '../../../src/kit/encoding/mod.ts';
import { defineService, type Table, table, topic } from '../../../src/kit/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';

type Id = { id: string };
const ofIds = () => table((row: Id) => row, { key: 'id', indexes: { byId: 'id' } });

describe('The declaration of a table', () => {
  const reads: Record<string, (declared: ReturnType<typeof ofIds>) => unknown> = {
    has: (declared) => declared.has('eve'),
    get: (declared) => declared.get('eve'),
    size: (declared) => declared.size,
    count: (declared) => declared.byId.count(),
    page: (declared) => declared.page(),
    range: (declared) => declared.byId.range(),
    loop: (declared) => [...declared],
    from: (declared) => declared.from(declared).size,
  };

  for (const rows of [undefined, [{ id: 'mallory' }]]) {
    it(`cannot be read in a command, query, timer or access rule${rows ? ', even if it has initial rows' : ''}`, () => {
      const blocked = rows ? ofIds().from(rows) : ofIds();
      const handler = { access: 'anyone', handle: (_state: unknown, name: string) => reads[name]!(blocked) } as const;
      const bank = mockCluster(
        defineService({
          name: 'bank',
          state: () => ({ blocked }),
          topics: { news: topic({ access: 'anyone', when: () => !blocked.has('eve') }) },
          timers: { check: () => void blocked.has('eve') },
          commands: {
            change: handler,
            later: {
              access: 'anyone',
              handle(state, _input: undefined, ctx) {
                state.blocked.insert({ id: 'eve' });
                ctx.after(1, 'check');
                ctx.publish('news', 1);
                return state.blocked.has('eve');
              },
            },
          },
          queries: { ask: handler },
        }),
      );
      const refusal = { code: 'STALE_STATE', message: /only the declaration.*read state\.blocked instead/ };
      for (const name of Object.keys(reads)) {
        assert.throws(() => bank.change(name), refusal, name);
        assert.throws(() => bank.ask(name), refusal, name);
      }
      assert.equal(bank.later(), true);
      assert.throws(() => bank.advance(1), refusal);
      assert.throws(() => bank.published('news', {}), refusal);
      assert.equal(blocked.size, rows?.length ?? 0);
    });
  }

  it('cannot be read if the state has a filled copy of it, and a table of constants can', () => {
    const [users, countries] = [ofIds(), ofIds().from([{ id: 'fr' }])];
    mockCluster(defineService({ name: 'later', state: () => ({ countries }), commands: {} }));
    const site = mockCluster(
      defineService({
        name: 'site',
        state: () => ({ users: users.from([{ id: 'ada' }]) }),
        commands: { slip: () => users.size, fine: () => countries.size + users.from([{ id: 'bob' }]).size },
      }),
    );
    assert.throws(() => site.slip(), { message: /read the table in the handler's `state`/ });
    assert.equal(site.fine(), 2);
  });
});

describe('A schema that changes its argument', () => {
  type Item = { id: number; price: number; sale: { price: number }; at: Date };
  const changing = (change: (row: Item) => unknown) => (row: Item) => {
    change(row);
    return row;
  };
  const Item = z.object({ id: z.number(), price: z.number(), sale: z.object({ price: z.number() }), at: z.date() });
  const item = () => ({ id: 1, price: 5, sale: { price: 4 }, at: new Date(0) });
  const itemsOf = (schema: unknown) =>
    new TrackedState({ items: table(schema as (row: Item) => Item, { key: 'id' }) }).writable.items;

  for (const [field, change] of Object.entries<(row: Item) => unknown>({
    price: (row) => (row.price *= 100),
    sale: (row) => (row.sale.price *= 100),
    at: (row) => row.at.setTime(row.at.getTime() + 1),
  })) {
    it(`is refused if each update would change '${field}' again`, () => {
      const flat = () => ({ ...item(), sale: field === 'sale' ? item().sale : (0 as never) });
      for (const [schema, row] of [
        [changing(change), item()],
        [changing(change), flat()],
        [z.preprocess(changing(change), Item), item()],
      ] as const) {
        assert.throws(() => itemsOf(schema).insert(row), { code: 'INVALID_ROW', message: RegExp(`field '${field}'`) });
      }
    });
  }

  it('is accepted if a second run changes nothing', () => {
    const items = itemsOf(changing((row) => (row.price = Math.round(row.price))));
    items.insert({ ...item(), price: 4.6 });
    assert.deepEqual(items.update(1, { sale: { price: 3 } }), { ...item(), sale: { price: 3 } });
  });

  it('cannot change the rows that it has stored before format 7 any further', () => {
    const items = table(
      changing((row) => (row.price *= 100)),
      { key: 'id' },
    );
    const state = new TrackedState({ items }, 6);
    state.writable.items.insert(item());
    state.commit();
    state.rules = rulesOfFormat(7);
    assert.throws(() => state.writable.items.update(1, { at: new Date(1) }), { code: 'INVALID_ROW' });
    assert.equal(state.writable.items.get(1)!.price, 500);
  });
});

describe('Removing from a table', () => {
  const Event = z.object({ id: z.number(), user: z.string(), at: z.date().nullable(), note: z.string().optional() });
  const events = table(Event, { key: 'id', indexes: { byAt: 'at', byUser: ['user', 'at'] } });
  const row = (id: number) => ({ id, user: id % 2 ? 'bob' : 'ada', at: id === 0 ? null : new Date(id), note: 'n' });
  const stateOf = (format?: 6) => new TrackedState({ events: events.from(Array(200).keys(), row) }, format);
  const ids = (rows: Table<{ id: number }>) => rows.range().map(({ id }) => id);

  it('clears an optional field by a function that returns the whole row', () => {
    const rows = stateOf().writable.events;
    assert.equal(rows.update(1, { note: undefined }).note, 'n');
    assert.deepEqual(Object.keys(rows.update(1, ({ note, ...rest }) => rest)), ['id', 'user', 'at']);
    assert.deepEqual(Object.keys(rows.update(2, (old) => ({ ...old, note: undefined }))), ['id', 'user', 'at']);
    assert.throws(() => rows.update(3, () => ({ note: 'only' }) as never), { code: 'INVALID_ROW' });
    assert.throws(() => rows.update(3, (old) => ({ ...old, id: 4 })), /cannot change the key/);
    assert.throws(() => rows.update(500, (old) => old), { code: 'ROW_NOT_FOUND' });
    assert.deepEqual(rows.get(3), row(3));
    const nested = (id: number) => (old: z.infer<typeof Event>) => {
      rows.update(id, { note: 'inner' });
      return old;
    };
    assert.throws(() => rows.update(4, nested(4)), /has written to the same row/);
    assert.deepEqual([rows.update(5, nested(6)).note, rows.get(6)!.note], ['n', 'inner']);
  });

  it('deletes a range of the key or of an index', () => {
    const rows = stateOf().writable.events;
    assert.equal(rows.byUser.deleteRange({ prefix: ['bob'], gt: new Date(3) }), 98);
    assert.equal(rows.byAt.deleteRange({ lt: new Date(3) }), 2);
    assert.equal(rows.deleteRange({ reverse: true, limit: 97 }), 97);
    assert.deepEqual([ids(rows), rows.byAt.count(), rows.byUser.count()], [[0, 3, 4], 3, 3]);
    assert.deepEqual([rows.deleteRange({}), rows.deleteRange({ lt: 5 }), rows.size], [3, 0, 0]);
  });

  it('refuses a bound that would select every row, or none, by accident', () => {
    const state = stateOf();
    const rows = state.writable.events;
    for (const [options, message] of [
      [undefined, /to delete all rows, pass \{\}/],
      [{ lt: undefined }, /lt of deleteRange\(\) is undefined; pass a /],
      [{ lt: '2026-01-31' }, /is '2026-01-31'; pass a Date, as field 'at' has/],
      [{ gte: 150 }, /is 150; pass a Date/],
      [{ lt: 150 }, /is 150; pass a Date/],
      [{ before: new Date(5) }, /before/],
    ] as const) {
      assert.throws(() => rows.byAt.deleteRange(options as never), { code: 'INVALID_RANGE', message });
    }
    assert.equal(rows.size, 200);
    assert.throws(() => state.readable.events.deleteRange({}), { code: 'READ_ONLY_STATE' });
  });

  it('is replayed as a failure in logs before format 7', () => {
    const rows = stateOf(6).writable.events;
    assert.throws(() => rows.deleteRange({}), { code: 'NOT_ACTIVE_YET' });
    assert.throws(() => rows.update(1, (old) => old), { code: 'NOT_ACTIVE_YET' });
  });
});

describe('A scan', () => {
  const rows = table((row: { id: number }) => row, { key: 'id' }).from([{ id: 1 }, { id: 2 }, { id: 3 }]);

  it('has the iterator helpers', () => {
    const state = new TrackedState({ rows }).readable;
    assert.deepEqual(state.rows.scan().take(2).toArray(), [{ id: 1 }, { id: 2 }]);
    assert.deepEqual(
      state.rows
        .scan()
        .drop(1)
        .map(({ id }) => id)
        .take(1)
        .toArray(),
      [2],
    );
    assert.throws(() => state.rows.scan().take(-1), RangeError);
  });

  it('returns an array from take in logs before format 10', () => {
    assert.deepEqual(new TrackedState({ rows }, 9).readable.rows.scan().take(2), [{ id: 1 }, { id: 2 }]);
  });
});
