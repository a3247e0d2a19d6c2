import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect, types } from 'node:util';
import { roughLength } from '../../../src/kit/encoding/mod.ts';
import { standsFor } from '../../../src/kit/state/collection-node.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';

const first = () => ({
  list: [{ n: 3 }, { n: 1 }, { n: 2 }] as { n: unknown }[],
  values: [0, undefined, Number.NaN, 'text'] as unknown[],
  names: { a: { n: 1 }, b: 'text' } as Record<string, unknown>,
  map: new Map<unknown, unknown>([['a', 'a long text']]),
});
type State = ReturnType<typeof first>;
type Handler = (state: State) => unknown;

function refusalOf(handler: Handler, access: 'readable' | 'writable' = 'writable'): string {
  const tracked = new TrackedState(first());
  try {
    handler(tracked[access]);
    tracked.commit();
    return 'none';
  } catch (error) {
    return `${(error as { code?: string }).code} ${/state[.[][\w.[\]]*[\w\]]/.exec((error as Error).message)?.[0]}`;
  }
}

describe('the views of a state', () => {
  it('give a handler what plain data gives it, and account for what it adds and removes', () => {
    const handlers: Handler[] = [
      ({ values }) => [0, undefined, Number.NaN, 'text', 'other'].map((value) => values.includes(value)),
      ({ values }) => [values.includes(0, -9), values.includes(0, 1), values.indexOf(0, -9), values.slice(-9, 9)],
      ({ values }) => [values.splice(9, 1, 'end'), values.splice(-9, 1), values.splice(2), values.pop(), values.pop()],
      ({ values }) => [(values.length = 4), (values.length = 0), values.pop()],
      ({ values }) => [(values[5] = 'last'), (values[4] = 'between'), values.length],
      ({ values }) => [(values[6] = 'far'), values.length, values.fill('filled', 4).length],
      ({ values }) => [delete values[3], delete values[9], (values[3] = 'again')],
      ({ list }) => [delete list[0], (list[0] = { n: 'again' })],
      ({ list }) => list.sort((a, b) => Number(a.n) - Number(b.n)).map(({ n }) => n),
      ({ list }) => [list.push({ n: 0 }), list.sort((a, b) => Number(a.n) - Number(b.n)).map(({ n }) => n)],
      ({ list }) => [Object.getOwnPropertyDescriptor(list, 1)!.value === list[1], inspect(list)],
      ({ names }) => Object.getOwnPropertyDescriptor(names, 'b'),
      ({ names }) => Object.getOwnPropertyDescriptors(Object.assign(Object.create(names), { b: 'own' })),
      ({ map }) => [map.delete('b'), map.set('a', 'short').size, map.delete('a'), map.size],
      ({ map }) => [map.keys().next(), map.delete('a'), map.keys().next()],
      ({ values }) => [(values[4] = 'next'), Reflect.get(values, '__proto__') === Array.prototype],
      ({ values }) => [delete values[3], values.includes(undefined, 2), (values[3] = 1)],
      ({ values }) => [...values.sort((a, b) => String(b).localeCompare(String(a)))],
      ({ list }) => list.sort().map(({ n }) => n),
      ({ names }) => [delete names['a'], (names['a'] = 1), (names['0'] = 2), Object.keys(names)],
      ({ map }) => [map.set('b', undefined).set('b', 1).size, map.constructor === Map, inspect(map)],
      ({ map }) => {
        const key = { id: 1 };
        return [map.set(key, 1).delete(key), map.set(key, 2).size];
      },
      ({ values }) => {
        const iterator = values.values();
        return [iterator.next(), [...iterator].length, values.push(1), iterator.next()];
      },
    ];
    for (const handler of handlers) {
      const [tracked, plain] = [new TrackedState(first()), first()];
      assert.deepEqual(handler(tracked.writable), handler(plain), String(handler));
      tracked.rollback();
      assert.deepEqual(tracked.raw, first(), String(handler));
      handler(tracked.writable);
      assert.equal(tracked.commit(), roughLength(plain) - roughLength(first()), String(handler));
      assert.deepEqual(tracked.raw, plain, String(handler));
    }
  });

  it('name the place of what they refuse', () => {
    const bad = Symbol() as never;
    const refusals: [Handler, string][] = [
      [({ values }) => values.push(1, bad), 'NOT_PLAIN_DATA state.values[5]'],
      [({ values }) => values.splice(1, 0, 1, bad), 'NOT_PLAIN_DATA state.values[2]'],
      [({ values }) => delete values[0], 'NOT_PLAIN_DATA state.values[0]'],
      [({ values }) => (values[5] = 1), 'NOT_PLAIN_DATA state.values[4]'],
      [({ values }) => (values.length = -1), 'NOT_PLAIN_DATA state.values[length]'],
      [({ values }) => (values.length = 5), 'NOT_PLAIN_DATA state.values[length]'],
      [({ values }) => (values.length = 1.5), 'NOT_PLAIN_DATA state.values[length]'],
      [({ values }) => Object.assign(values, { name: 1 }), 'NOT_PLAIN_DATA state.values[name]'],
      [({ list }) => (list.shift()!.n = bad), 'NOT_PLAIN_DATA state.list[0].n'],
      [({ list }) => (list.splice(1, 2)[1]!.n = bad), 'NOT_PLAIN_DATA state.list[2].n'],
      [({ list }) => (list.reduce((kept) => kept).n = bad), 'NOT_PLAIN_DATA state.list[0].n'],
      [({ list }) => (list.reduceRight((kept) => kept).n = bad), 'NOT_PLAIN_DATA state.list[2].n'],
    ];
    assert.deepEqual(
      refusals.map(([handler]) => refusalOf(handler)),
      refusals.map(([, refusal]) => refusal),
    );
  });

  it('have the same hash whether a handler calls their methods, or a library those of Array.prototype', () => {
    const change = (row: { n: unknown }) => Object.assign(row, { n: 0 });
    for (const name of ['reduce', 'reduceRight', 'find', 'findLast', 'filter', 'map'] as const) {
      for (const length of [1, 3]) {
        const [own, borrowed] = [undefined, Array.prototype].map((methods) => {
          const tracked = new TrackedState(first().list.slice(0, length));
          const list = tracked.writable;
          assert.throws(() => Reflect.apply(list[name], list, []), TypeError);
          tracked.rollback();
          change([Reflect.apply((methods ?? tracked.writable)[name], tracked.writable, [change])].flat()[0]);
          tracked.commit();
          return [tracked.raw, tracked.hash];
        });
        assert.deepEqual(own, borrowed, `${name} of ${length}`);
      }
    }
  });

  it('look like the Maps and Sets for which they stand, in each format', () => {
    for (const format of [1, 2] as const) {
      const { map, set } = new TrackedState({ map: new Map([[1, 2]]), set: new Set([3]) }, format).readable;
      assert.deepEqual([map instanceof Map, set instanceof Set], [true, true]);
      assert.deepEqual([inspect(map), inspect(set)], ['Map(1) { 1 => 2 }', 'Set(1) { 3 }']);
    }
  });

  it('have the methods that a later release of Node.js adds to a collection', () => {
    class LaterSet extends Set<number> {
      hasAll(...elements: number[]): boolean {
        return elements.every((element) => this.has(element));
      }
    }
    class View {
      *[Symbol.iterator]() {
        yield* [1, 2];
      }
    }
    standsFor(View, LaterSet);
    const view = new View() as unknown as LaterSet;
    assert.deepEqual([view.hasAll(1, 2), view.hasAll(1, 3)], [true, false]);
  });

  it('sort a hole to the end, without comparing it', () => {
    const { list } = new TrackedState(first()).writable;
    delete list[1];
    assert.deepEqual([...list.sort((a, b) => Number(a.n) - Number(b.n))], [{ n: 2 }, { n: 3 }, undefined]);
  });

  it('follow the rules of format 1 only in that format', () => {
    const rules: [Handler, inFormat1: unknown, inFormat2: unknown][] = [
      [({ values }) => (values[4] = 1), 1, 1],
      [({ values }) => (values[5] = 1), 'NOT_PLAIN_DATA', 1],
      [({ values }) => Reflect.set(values, Symbol(), 1), 'NOT_PLAIN_DATA', 'NOT_PLAIN_DATA'],
      [({ names }) => Reflect.get(names, '__proto__'), Object.prototype, undefined],
      [({ names }) => Reflect.preventExtensions(names), false, 'NOT_PLAIN_DATA'],
      [({ names }) => typeof Object.assign(names, { a: undefined })['a'], 'object', 'undefined'],
    ];
    for (const [handler, ...expected] of rules) {
      for (const format of [1, 2] as const) {
        let result: unknown;
        try {
          result = handler(new TrackedState(first(), format).writable);
        } catch (error) {
          result = (error as { code?: string }).code;
        }
        assert.equal(result, expected[format - 1], `${handler} in format ${format}`);
      }
    }
  });

  it('track an object under the key __proto__ like any other', () => {
    const tracked = new TrackedState(JSON.parse('{"__proto__":{"n":1}}'));
    Reflect.get(tracked.writable, '__proto__').n++;
    tracked.rollback();
    assert.equal(JSON.stringify(tracked.raw), '{"__proto__":{"n":1}}');
  });

  it('may fill the room for the state to the last byte, and are seen before each commit', () => {
    for (const format of [1, 2] as const) {
      const tracked = new TrackedState({ text: 'a' }, format);
      const seen: unknown[] = [];
      tracked.beforeCommit = () => seen.push(...tracked.changes().values());
      tracked.writable.text = 'abc';
      assert.equal(tracked.commit(2), 2);
      tracked.writable.text = 'abcdef';
      assert.throws(() => tracked.commit(2), { code: 'STATE_TOO_LARGE' });
      assert.deepEqual(seen, ['abc', 'abcdef']);
    }
  });

  it('have notes about a state that is nothing but bytes', () => {
    const tracked = new TrackedState(Uint8Array.of(1));
    tracked.writable.fill(2);
    assert.deepEqual(tracked.notesAbout([])?.copies.get(tracked.raw), Uint8Array.of(1));
  });

  it('copy a removed object from which a part was moved elsewhere, in log format 9', () => {
    const tracked = new TrackedState({ list: [{ inner: {} }] as Array<{ inner?: object }> }, 9);
    const [old] = tracked.writable.list;
    tracked.writable.list = [old!.inner!, old!];
    tracked.commit();
    const [inner, outer] = tracked.raw.list;
    assert.notEqual(outer!.inner, inner);
  });

  it('tell a query that it cannot add an entry, whatever the key is', () => {
    assert.match(
      refusalOf(({ map }) => map.set(/key/, 1), 'readable'),
      /^READ_ONLY_STATE state.map/,
    );
  });

  it('cannot be sorted or reversed by a query', () => {
    for (const query of [({ list }: State) => list.sort(() => -1), ({ list }: State) => list.reverse()]) {
      assert.equal(refusalOf(query, 'readable'), 'READ_ONLY_STATE state.list[0]');
    }
  });

  it('refuse every way to read them after their call', () => {
    const tracked = new TrackedState(first());
    const { list, names, map } = tracked.writable;
    tracked.commit();
    const reads = [
      () => Reflect.ownKeys(list),
      () => Reflect.ownKeys(names),
      () => Object.hasOwn(names, 'b'),
      () => map.has('a'),
    ];
    for (const read of reads) {
      assert.throws(read, { code: 'STALE_STATE' }, String(read));
    }
  });

  it('report an insertion into an array with the inserted elements', () => {
    const tracked = new TrackedState(first());
    tracked.writable.values.splice(1, 2, 'x');
    assert.deepEqual(tracked.changes(), new Map([['state.values.splice(1, 2)', ['x']]]));
  });

  it('hash calls differently that write another value, key or place, or that follow other calls', () => {
    const calls: Handler[] = [
      ({ names }) => (names['b'] = 1),
      ({ names }) => (names['b'] = 2),
      ({ names }) => (names['c'] = 1),
      ({ map }) => map.set('b', 1),
      ({ map }) => map.set('b', 1).delete('a'),
      ({ map }) => [map.delete('a'), map.set('a', 1)],
      ({ map }) => [map.delete('a'), map.set('a', 1).delete('a')],
    ];
    const hashes = calls.flatMap((call) => {
      const tracked = new TrackedState(first());
      return [call, ({ values }: State) => values.pop()].map((handler) => {
        handler(tracked.writable);
        tracked.commit();
        return tracked.hash;
      });
    });
    assert.equal(new Set(hashes).size, hashes.length);
  });

  it('are replaced by frozen copies in a long pass of a query, unless they contain other objects', () => {
    const tracked = new TrackedState({
      list: Array.from({ length: 200 }, (_, n) => (n % 2 === 0 ? { n } : { n, inner: {} })),
    });
    const frozenAtEnd = () => {
      const result = tracked.query(({ list }) => list.map((each) => !types.isProxy(each)).slice(-2));
      tracked.rollback();
      return result;
    };
    assert.deepEqual([frozenAtEnd(), frozenAtEnd()][1], [true, false]);
  });

  it('move what remains of a filtered array, and copy what would be in two places or was changed, in log format 9', () => {
    const tracked = new TrackedState(
      {
        list: [{ tags: ['a', null], inner: { n: 1 } }, { n: 2 }, { at: { date: new Date(0) } }, { n: 4 }] as object[],
        other: [{ n: 5 }] as object[],
      },
      9,
    );
    const before = [...tracked.raw.list, ...tracked.raw.other];
    const state = tracked.writable;
    Object.assign(state.list[1]!, { n: 3 });
    state.list = [...state.list, state.list[3]!, state.other[0]!];
    tracked.commit();
    assert.deepEqual(
      tracked.raw.list.map((each) => before.indexOf(each)),
      [0, -1, -1, 3, -1, -1],
    );
  });
});
