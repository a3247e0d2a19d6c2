import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect, types } from 'node:util';
import { encode, type LogFormat, roughLength, rulesOfFormat } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';

interface Account {
  owner: string;
  balance: bigint;
  tags?: string[];
}

const bank = (format?: LogFormat) =>
  new TrackedState(
    {
      accounts: new Map<string, Account>([
        ['ada', { owner: 'Ada', balance: 5n }],
        ['bob', { owner: 'Bob', balance: 7n, tags: ['new'] }],
      ]),
      open: new Set(['ada', 'bob']),
      log: [1, 2, 3] as unknown[],
      since: new Date(0),
      key: Uint8Array.of(1, 2),
      names: { a: 1, b: 2, c: 3 } as Record<string, unknown>,
    },
    format,
  );

type Bank = ReturnType<typeof bank>['raw'];

/** Runs a handler, and returns the state after commit; checks that a rollback would have restored everything. */
const run = (handler: (state: Bank) => void): Bank => {
  const tracked = bank();
  const before = encode(tracked.raw);
  handler(tracked.writable);
  tracked.rollback();
  assert.deepEqual(encode(tracked.raw), before);
  handler(tracked.writable);
  tracked.commit();
  return tracked.raw;
};

/** Returns the result, or what identifies the error. */
const outcomeOf = (work: () => unknown): unknown => {
  try {
    return work();
  } catch (error) {
    return (error as { code?: string }).code ?? (error as Error).name;
  }
};

describe('TrackedState', () => {
  it('keeps committed changes, and restores everything at a rollback', () => {
    const state = run(({ accounts, open, log, since, key, names }) => {
      accounts.get('ada')!.balance += 1n;
      accounts.delete('bob');
      accounts.set('cyd', { owner: 'Cyd', balance: 0n });
      open.delete('ada');
      open.add('ada');
      log.splice(1, 1, 'x', 'y');
      since.setTime(1000);
      key[0] = 9;
      delete names['a'];
      names['a'] = 4;
      names['toString'] = 5;
    });
    assert.deepEqual(
      [...state.accounts.entries()],
      [
        ['ada', { owner: 'Ada', balance: 6n }],
        ['cyd', { owner: 'Cyd', balance: 0n }],
      ],
    );
    assert.deepEqual([...state.open], ['bob', 'ada']);
    assert.deepEqual(state.log, [1, 'x', 'y', 3]);
    assert.deepEqual([state.since, state.key], [new Date(1000), Uint8Array.of(9, 2)]);
    assert.deepEqual(Object.entries(state.names), [
      ['b', 2],
      ['c', 3],
      ['a', 4],
      ['toString', 5],
    ]);
  });

  it('returns the same object at each access, also the one that the handler has written', () => {
    run((state) => {
      const ada = state.accounts.get('ada')!;
      assert.equal(state.accounts.get('ada'), ada);
      assert.equal([...state.accounts.values()][0], ada);
      const written = { owner: 'Cyd', balance: 1n };
      state.accounts.set('cyd', written);
      written.balance = 2n;
      assert.equal(state.accounts.get('cyd'), written);
      state.log.push(written, ada);
      assert.deepEqual([state.log.indexOf(written), state.log.includes(ada)], [3, true]);
      ada.balance = 8n;
      assert.equal((state.log[4] as Account).balance, 8n);
      state.log.length = 3;
    });
  });

  it('returns the same object, whichever method finds it', () => {
    const { list } = new TrackedState({ list: [{ id: 0 }, { id: 1 }, { id: 2 }] }).writable;
    const found = [
      list.reduce((first) => first),
      list.reduceRight((_, each) => each),
      [...list.values()][0],
      [...list.entries()][0]![1],
      list.find(({ id }) => id === 0),
      list.filter(({ id }) => id === 0)[0],
      list.slice(0, 1)[0],
      list.concat()[0],
      list.at(0),
    ];
    assert.ok(found.every((each) => each === list[0]));
    assert.equal(
      list.reduceRight((last) => last),
      list[2],
    );
  });

  it('returns the same object at each access when a call reads many', () => {
    const { writable } = new TrackedState({ objects: Array.from({ length: 50 }, (_, number) => ({ number })) });
    const first = [...writable.objects];
    assert.deepEqual(
      first.map(({ number }) => number),
      Array.from(first.keys()),
    );
    assert.ok(writable.objects.every((object, index) => object === first[index]));
  });

  it('refuses access to all that a handler has kept from an earlier call, also when this call has read the same', () => {
    const rows = Array.from({ length: 20 }, (_, number) => ({ number, list: [number], map: new Map([[1, number]]) }));
    const tracked = new TrackedState({ rows, set: new Set([1]), copy: null as unknown });
    const read = () => {
      const { rows, set } = tracked.writable;
      for (const { list, map } of rows) {
        assert.equal(list[0], map.get(1));
      }
      return { row: rows[1]!, list: rows[1]!.list, map: rows[1]!.map, set };
    };
    const { row, list, map, set } = read();
    const [{ push, map: each }, elements, entries, members] = [list, list.values(), map.entries(), set.values()];
    tracked.commit();
    for (const use of [
      () => row.number,
      () => 'number' in row,
      () => Object.keys(row),
      () => (row.number = 7),
      () => delete (row as { number?: number }).number,
      () => list[0],
      () => list.length,
      () => (list[0] = 7),
      () => (list.length = 0),
      () => list.push(7),
      () => push(7),
      () => each(String),
      () => elements.next(),
      () => map.get(1),
      () => map.size,
      () => map.set(1, 7),
      () => map.delete(1),
      () => map.clear(),
      () => [...map],
      () => entries.next(),
      () => delete list[0],
      () => 0 in list,
      () => Object.keys(list),
      () => set.size,
      () => set.has(1),
      () => set.add(7),
      () => set.delete(1),
      () => set.clear(),
      () => [...set],
      () => members.next(),
      () => {
        tracked.writable.copy = row;
        tracked.commit();
      },
      () => {
        tracked.writable.rows = tracked.writable.rows.filter(({ number }) => number !== 1).concat(row);
        tracked.commit();
      },
    ]) {
      assert.throws(use, { code: 'STALE_STATE' }, `${use}, before this call has read it`);
      tracked.rollback();
      assert.notEqual(read().row, row);
      assert.throws(use, { code: 'STALE_STATE' }, `${use}, after this call has read it`);
      tracked.rollback();
    }
    assert.deepEqual(tracked.raw, { rows, set: new Set([1]), copy: null });
  });

  it('gives access to objects that were read before the log format changed', () => {
    const tracked = new TrackedState({ rows: Array.from({ length: 20 }, (_, value) => ({ value })) }, 1);
    const sum = () => tracked.writable.rows.reduce((total, { value }) => total + value, 0);
    assert.equal(sum(), 190);
    tracked.commit();
    tracked.rules = rulesOfFormat(2);
    assert.equal(sum(), 190);
  });

  it('copies an object that is in two places when a call of log format 9 has ended', () => {
    const tracked = bank(9);
    const shared = { owner: 'Cyd', balance: 1n };
    tracked.writable.accounts.set('cyd', shared).set('dan', shared);
    tracked.writable.names['ada'] = tracked.writable.accounts.get('ada');
    tracked.commit();
    shared.balance = 100n;
    tracked.writable.accounts.get('cyd')!.balance = 2n;
    tracked.writable.accounts.get('ada')!.balance = 3n;
    tracked.commit();
    assert.equal(tracked.raw.accounts.get('dan')!.balance, 1n);
    assert.deepEqual(tracked.raw.names['ada'], { owner: 'Ada', balance: 5n });
  });

  it('can be encoded, spread, printed and serialised', () => {
    run((state) => {
      state.accounts.get('ada')!.tags = ['x'];
      state.accounts.delete('bob');
      const expected = new Map([['ada', { owner: 'Ada', balance: 5n, tags: ['x'] }]]);
      assert.deepEqual(encode(state.accounts), encode(expected));
      assert.equal(inspect(state.accounts), inspect(expected));
      assert.deepEqual({ ...state.names, d: [...state.log] }, { a: 1, b: 2, c: 3, d: [1, 2, 3] });
      assert.equal(JSON.stringify([state.names, state.log]), '[{"a":1,"b":2,"c":3},[1,2,3]]');
      assert.ok(state.accounts instanceof Map && state.open instanceof Set && Array.isArray(state.log));
    });
  });

  it('reports the place where a value that is not plain data was written', () => {
    const tracked = bank();
    const refuses = (handler: (state: Bank) => void, message: RegExp) => {
      assert.throws(
        () => {
          handler(tracked.writable);
          tracked.commit();
        },
        { code: 'NOT_PLAIN_DATA', message },
      );
      tracked.rollback();
      assert.deepEqual(encode(tracked.raw), encode(bank().raw));
    };
    refuses((state) => state.log.push(() => 1), /^state\.log\[3\] is a function/);
    refuses((state) => {
      state.accounts.get('ada')!.tags = [new URL('http://a') as unknown as string];
    }, /^state\.accounts\.get\('ada'\)\.tags\[0\] is an instance of URL/);
    refuses((state) => {
      state.names['self'] = { of: state.names };
    }, /^state\.names\.self.* is nested more than 256 levels deep, or contains itself/);
    refuses((state) => {
      state.log[5] = 1;
    }, /^state\.log\[3\] is a hole in an array/);
  });

  it('reports what the current transaction has changed', () => {
    const tracked = bank();
    const { accounts, open, log, names, since } = tracked.writable;
    accounts.get('ada')!.balance = 6n;
    accounts.delete('bob');
    open.add('cyd').delete('ada');
    log.shift();
    log.push(4);
    names['first name'] = 'x';
    since.setTime(5);
    assert.deepEqual(
      [...tracked.changes()],
      [
        ["state.accounts.get('ada').balance", 6n],
        ["state.accounts.get('bob')", undefined],
        ["state.open.has('cyd')", true],
        ["state.open.has('ada')", false],
        ['state.log.splice(0, 1)', []],
        ['state.log[2]', 4],
        ["state.names['first name']", 'x'],
        ['state.since', new Date(5)],
      ],
    );
    tracked.commit();
    assert.equal(tracked.changes().size, 0);
  });

  it('has the same results as plain data, also for what the same call has changed before', () => {
    const initial = () => ({
      list: [{ id: 1 }, { id: 2 }, 3, 'four', null, { id: 6 }] as unknown[],
      map: new Map<unknown, unknown>([
        ['a', { id: 1 }],
        ['b', 2],
        ['c', undefined],
      ]),
      names: { a: 1, b: { id: 2 }, c: null } as Record<string, unknown>,
    });
    type State = ReturnType<typeof initial>;
    const id = (value: unknown) => (value as { id?: number } | null)?.id ?? value;
    const actions: ReadonlyArray<(state: State) => unknown> = [
      ({ list }) => [list.pop(), list.shift(), list.splice(1, 1), list.splice(-1), list.splice(0, undefined), list],
      ({ list }) => [list.indexOf(3), list.indexOf(list[1], 1), list.indexOf(7), list.indexOf(undefined), list.at(-1)],
      ({ list }) => [list.includes(null), list.includes(undefined), list.slice(-2), list.slice(1, -1), list.concat(1)],
      ({ list }) => [list.reduce((a, b) => `${id(a)}${id(b)}`), list.reduceRight((a, b) => `${id(a)}${id(b)}`)],
      ({ list }) => [list.reduce((a, b) => `${a}${id(b)}`, '0'), list.find((each) => id(each) === 6), [].length],
      ({ list }) => [
        list.sort((a, b) => `${id(b)}`.localeCompare(`${id(a)}`)),
        list.reverse(),
        (list.length = 2),
        list,
      ],
      ({ list }) => [delete list[5], list.pop(), [...list.entries()], list.fill(0, 3), list.map(id)],
      ({ map }) => [
        map.delete('a'),
        map.set('a', 5),
        map.set('d', 6),
        map.delete('a'),
        map.size,
        [...map],
        [...map.keys()],
      ],
      ({ map }) => [
        map.clear(),
        map.size,
        map.has('b'),
        [...map],
        map.set('b', 1).get('b'),
        map.set('b', 2),
        [...map.values()],
      ],
      ({ names }) => [delete names['a'], (names['a'] = 5), Object.keys(names), 'a' in names, names['c'], { ...names }],
      ({ names }) => [delete names['b'], names['b'], Object.entries(names), typeof names['toString'], 'b' in names],
    ];
    for (const action of actions) {
      const [plain, tracked] = [initial(), new TrackedState(initial())];
      assert.deepEqual(encode(action(tracked.writable)), encode(action(plain)), `${action}`);
      tracked.commit();
      assert.deepEqual(encode(tracked.raw), encode(plain), `the state after ${action}`);
    }
  });

  it('names the present places of objects that earlier calls have read elsewhere', () => {
    const rows = Array.from({ length: 60 }, (_, id) => ({ id, tags: ['new'] }));
    const tracked = new TrackedState({ rows, byId: new Map(rows.map((row) => [row.id, row])), old: [] as unknown[] });
    const touchAll = () => {
      const { rows, byId } = tracked.writable;
      for (const row of [...rows, ...byId.values()]) {
        row.tags[0] = `tag ${row.id}`;
      }
      return [...tracked.changes().keys()];
    };
    const first = touchAll();
    assert.deepEqual([first.length, first[1], first[61]], [120, 'state.rows[1].tags[0]', 'state.byId.get(1).tags[0]']);
    tracked.commit();
    const { writable } = tracked;
    writable.rows.shift();
    writable.old = writable.rows.splice(5, 1);
    writable.byId.delete(0);
    tracked.commit();
    tracked.writable.rows[0]!.tags[0] = 'changed';
    (tracked.writable.old[0] as (typeof rows)[0]).tags.push('changed');
    assert.deepEqual([...tracked.changes().keys()], ['state.rows[0].tags[0]', 'state.old[0].tags[1]']);
  });

  it('accepts data nested 239 levels deep, as a snapshot does, whether it is written at once or in several calls', () => {
    interface Box {
      inner?: Box;
    }
    const nested = (depth: number): Box => (depth === 0 ? {} : { inner: nested(depth - 1) });
    const accepts = (depth: number, isAtOnce: boolean) => {
      const tracked = new TrackedState<{ box: Box }>({ box: isAtOnce ? {} : nested(depth - 3) });
      try {
        for (let added = isAtOnce ? 0 : depth - 3; added < depth; added = isAtOnce ? depth : added + 1) {
          let last = tracked.writable.box;
          while (last.inner !== undefined) {
            last = last.inner;
          }
          last.inner = nested(isAtOnce ? depth - 1 : 0);
          tracked.commit();
        }
        return true;
      } catch (error) {
        return (error as { code?: string }).code;
      }
    };
    assert.deepEqual([accepts(239, true), accepts(239, false)], [true, true]);
    assert.deepEqual([accepts(240, true), accepts(240, false)], ['NOT_PLAIN_DATA', 'NOT_PLAIN_DATA']);
  });

  it('has the methods of Maps and Sets, also those that a release of Node.js may not have', () => {
    const state = run((state) => {
      const { accounts, open } = state;
      const created: string[] = [];
      const create = (key: string) => {
        created.push(key);
        return { owner: key, balance: 0n };
      };
      const upsert = accounts as typeof accounts & {
        getOrInsert(key: string, value: Account): Account;
        getOrInsertComputed(key: string, create: (key: string) => Account): Account;
      };
      assert.equal(upsert.getOrInsertComputed('ada', create), accounts.get('ada'));
      upsert.getOrInsertComputed('eve', create).balance = 5n;
      upsert.getOrInsert('eve', { owner: 'other', balance: 0n }).balance++;
      assert.deepEqual(created, ['eve']);
      const seen: unknown[] = [];
      accounts.forEach(function (this: unknown, { balance }, key, map) {
        seen.push(key, balance, map === accounts, this);
      }, 'this');
      open.forEach((element, again, set) => void seen.push(element, again, set === open));
      assert.deepEqual(seen, [
        ...['ada', 5n, true, 'this', 'bob', 7n, true, 'this', 'eve', 6n, true, 'this'],
        ...['ada', 'ada', true, 'bob', 'bob', true],
      ]);
      assert.deepEqual([...open.entries()], [...new Set(open).entries()]);
      assert.equal(`${accounts} ${open}`, '[object Map] [object Set]');
    });
    assert.deepEqual(state.accounts.get('eve'), { owner: 'eve', balance: 6n });
  });

  it('returns by how much the state has grown, also when a call empties or fills an object that it removes', () => {
    const cart = () => ({ items: new Map([['x', { count: 1 }]]), tags: new Set(['new']), notes: ['a note'] });
    const tracked = new TrackedState({ carts: new Map(Array.from({ length: 9 }, (_, id) => [id, cart()])) });
    const changes: Array<(cart: ReturnType<typeof tracked.raw.carts.get> & object) => void> = [
      ({ items, tags }) => [items.clear(), tags.clear()],
      ({ items, tags }) => [items.set('y', { count: 2 }), tags.add('old')],
      ({ items }) => items.delete('x') && items.set('x', { count: 2 }),
      ({ notes }) => notes.splice(0, 1, 'another note', 'and another'),
    ];
    let length = roughLength(tracked.raw);
    for (const [id, change] of [...changes, ...changes].entries()) {
      const { carts } = tracked.writable;
      const removed = carts.get(id)!;
      if (id < changes.length) {
        change(removed);
      }
      carts.delete(id);
      if (id >= changes.length) {
        change(removed);
      }
      length += tracked.commit();
      assert.equal(length, roughLength(tracked.raw), `${change}`);
    }
  });

  it('returns by how much the state has grown when a list with the same object twice is reordered', () => {
    const tracked = new TrackedState({ list: [{ value: 1 }, { value: 2 }] }, 9);
    const before = roughLength(tracked.raw);
    const { list } = tracked.writable;
    list.push(list[0]!);
    assert.throws(() =>
      list.sort(() => {
        throw new Error('not comparable');
      }),
    );
    list.reverse();
    assert.equal(tracked.commit(), roughLength(tracked.raw) - before);
    assert.deepEqual(tracked.raw.list, [{ value: 1 }, { value: 2 }, { value: 1 }]);
  });

  it('lets queries read but not write', () => {
    const tracked = bank();
    assert.equal(tracked.readable.accounts.get('ada')!.balance, 5n);
    const refused = {
      code: 'READ_ONLY_STATE',
      message: /A query cannot change the state, here state\.accounts\.get\('ada'\)/,
    };
    assert.throws(() => tracked.readable.accounts.delete('ada'), refused);
    assert.throws(() => tracked.readable.accounts.get('ada')!.balance++, refused);
    assert.throws(() => tracked.readable.log.push(1), { code: 'READ_ONLY_STATE' });
  });

  it('refuses each way to change it in a query, and keeps what a query does to dates and bytes out of it', () => {
    const tracked = bank();
    const before = encode(tracked.raw);
    const changes: ReadonlyArray<(state: Bank) => unknown> = [
      ({ names }) => (names['a'] = 2),
      ({ names }) => delete names['a'],
      ({ names }) => Object.assign(names, { d: 1 }),
      ({ log }) => (log[0] = 2),
      ({ log }) => (log[7] = 2),
      ({ log }) => (log.length = 0),
      ({ log }) => delete log[0],
      ({ log }) => log.pop(),
      ({ log }) => log.shift(),
      ({ log }) => log.unshift(0),
      ({ log }) => log.splice(1, 1),
      ({ log }) => log.reverse(),
      ({ log }) => log.sort(),
      ({ log }) => log.fill(0),
      ({ accounts }) => accounts.set('ada', { owner: 'Eve', balance: 0n }),
      ({ accounts }) => accounts.clear(),
      ({ accounts }) => accounts.get('bob')!.tags!.sort((a, b) => a.length - b.length),
      ({ open }) => open.add('eve'),
      ({ open }) => open.delete('ada'),
      ({ open }) => open.clear(),
    ];
    for (const change of changes) {
      assert.throws(() => change(tracked.readable), { code: 'READ_ONLY_STATE' }, `${change}`);
    }
    tracked.readable.since.setTime(5);
    tracked.readable.key.fill(5);
    tracked.commit();
    assert.deepEqual(encode(tracked.raw), before);
  });

  it('refuses what plain data does not have: hidden and computed fields, and other prototypes', () => {
    const { names, log } = bank().writable;
    for (const part of [names, log]) {
      assert.throws(() => Object.defineProperty(part, 'a', { get: () => 5 }), TypeError);
      assert.throws(() => Object.setPrototypeOf(part, null), TypeError);
      assert.throws(() => Object.freeze(part), { code: 'NOT_PLAIN_DATA' });
    }
    assert.throws(() => Object.assign(log, { name: 'log' }), { code: 'NOT_PLAIN_DATA' });
    assert.throws(() => Object.assign(names, { [Symbol('key')]: 1 }), { code: 'NOT_PLAIN_DATA' });
    assert.equal(Reflect.get(names, '__proto__'), undefined);
    const heir = Object.create(names);
    heir.a = 5;
    assert.deepEqual([names['a'], heir.b, Object.entries(heir)], [1, 2, [['a', 5]]]);
  });

  it('ends a call once, and applies the rules of the log format to the calls after it has changed', () => {
    const tracked = new TrackedState({ map: new Map(), set: new Set(), list: [1, 2], total: 0 }, 1);
    const look = ({ map, set, list }: typeof tracked.raw) => [
      types.isMap(map),
      types.isSet(set),
      outcomeOf(() => delete list[1] && list.pop()),
      outcomeOf(() => Object.freeze(list)),
    ];
    assert.deepEqual([tracked.commit(), tracked.hash], [0, 0]);
    assert.deepEqual(look(tracked.writable), [false, false, 'NOT_PLAIN_DATA', 'TypeError']);
    tracked.rules = rulesOfFormat(2);
    assert.equal(types.isMap(tracked.writable.map), false);
    tracked.rollback();
    assert.deepEqual(look(tracked.writable), [true, true, undefined, 'NOT_PLAIN_DATA']);
    tracked.commit();
    const { hash } = tracked;
    assert.deepEqual([tracked.commit(), tracked.hash], [0, hash]);
    tracked.rollback();
    tracked.rules = rulesOfFormat(1);
    assert.equal(types.isMap(tracked.writable.map), false);
    assert.deepEqual(tracked.raw, { map: new Map(), set: new Set(), list: [1], total: 0 });
  });

  it('refuses access to an object that a handler has kept from an earlier call', () => {
    const tracked = bank();
    const { accounts, names, log } = tracked.writable;
    tracked.commit();
    const stale = { code: 'STALE_STATE', message: /^state\.\w+ was used after the call/ };
    for (const use of [
      () => accounts.get('ada'),
      () => names['a'],
      () => log[0],
      () => log.push(1),
      () => accounts.size,
    ]) {
      assert.throws(use, stale);
    }
  });
});
