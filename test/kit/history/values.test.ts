import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { AppliedCall, BRIEF, type CallFacts, FULL } from '../../../src/kit/history/applied-call.ts';
import { changesOf, compare } from '../../../src/kit/history/differences.ts';
import { look } from '../../../src/kit/history/look.ts';
import type { LookOptions } from '../../../src/kit/history/mod.ts';
import { parsePath, pathTo } from '../../../src/kit/history/path.ts';
import { showValue } from '../../../src/kit/history/show-value.ts';
import { Values } from '../../../src/kit/history/values.ts';
import { failureOf, resultOf } from '../../../src/kit/host/machine/outcome-encoding.ts';
import { NO_VALUE, TrackedState } from '../../../src/kit/state/mod.ts';

const values = new Values([{ hidden: ['password'] }]);
const AT = { position: 0, timeMs: 0 };
const text = (value: unknown) => (value === NO_VALUE ? 'none' : showValue(values, value, 100_000).text);

/** Runs a handler, and returns its changes at a path. */
function changesBy<S>(state: TrackedState<S>, path: string, handler: (state: S) => void): string[] {
  handler(state.writable);
  const notes = state.notesAbout(parsePath(path));
  state.commit();
  const changes: string[] = [];
  if (notes !== undefined) {
    changesOf(values, state.raw, notes, parsePath(path), (at, a, b) => changes.push(`${at}: ${text(a)} to ${text(b)}`));
  }
  return changes;
}

describe('A path', () => {
  it('has fields, indexes and keys of all primitive types', () => {
    const path = parsePath(`a.get('it\\'s')[3]["x y"].has(-5n).get( null ).get(1.5).get`);
    assert.deepEqual(path, ['a', "it's", 3, 'x y', -5n, null, 1.5, 'get']);
    assert.deepEqual(parsePath(' '), []);
  });

  it('is printed without control characters, and read again', async () => {
    const key = fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.double({ noNaN: false }).filter((n) => n !== 0),
      fc.bigInt(),
    );
    await fc.assert(
      fc.property(key, fc.constantFrom<unknown>({}, new Map(), new Set()), (each, container) => {
        const printed = pathTo('', container, each);
        assert.doesNotMatch(printed, /[\p{Cc}\u202e]/u);
        assert.deepEqual(parsePath(printed), [each]);
      }),
    );
  });

  it('is not code', () => {
    for (const path of [
      'a.clear()',
      'a.set("x", 1)',
      'a = 1',
      'a.get(b)',
      'a.get("x"',
      'a..b',
      '`a`',
      'a'.repeat(20_000),
    ]) {
      assert.throws(() => parsePath(path), { code: 'INVALID_STATE_PATH' }, path);
    }
    for (const path of ['__proto__', 'constructor', 'list.length']) {
      assert.throws(() => look(values, { list: [] }, path, AT, {}), { code: 'UNKNOWN_STATE_PATH' }, path);
    }
  });
});

describe('A page of the state', () => {
  const state = { big: new Map(Array.from({ length: 100_000 }, (_, i) => [`Key${99_999 - i}`, i])) };
  const page = (options: LookOptions) => look(values, state, 'big', AT, options);

  it('has some children, and the offset of the next ones', () => {
    const { value, children, next } = page({ offset: 50_000, limit: 2 });
    assert.deepEqual(
      [value.size, children.map(({ key }) => key), next],
      [100_000, ['"Key49999"', '"Key49998"'], 50_002],
    );
    assert.match(value.text, /^Map \{ "Key99999" => 0, .{100,250}, … \}$/);
    assert.equal(page({ offset: 99_998, limit: 2 }).next, undefined);
  });

  it('finds each matching key once, the exact one first', () => {
    const found: string[] = [];
    for (let offset: number | undefined = 0; offset !== undefined;) {
      const { children, next }: ReturnType<typeof page> = page({ search: 'Key1234', offset, limit: found.length || 1 });
      found.push(...children.map(({ key }) => key));
      offset = next;
    }
    assert.deepEqual([found[0], found[1], found.length, new Set(found).size], ['"Key1234"', '"Key12349"', 11, 11]);
    assert.equal(page({ search: 'KEY1234' }).children.length, 11);
    assert.equal(page({ search: '.*' }).children.length, 0);
  });

  it('reaches entries whose keys are objects, and hides fields there too', () => {
    const odd = new Map<unknown, unknown>([
      ['password', 1],
      [{ password: 2 }, { password: 3, at: new Date(0) }],
    ]);
    assert.deepEqual(
      look(values, { odd }, 'odd', AT, {}).children.map(({ path, value }) => [path, value.text]),
      [
        ['odd.get("password")', '(hidden)'],
        ['odd.entries()', '[[{ password: (hidden) }, { password: (hidden), at: Date(1970-01-01T00:00:00.000Z) }]]'],
      ],
    );
  });
});

describe('The changes of a call', () => {
  it('are the smallest parts that differ, however the handler has written them', () => {
    const state = new TrackedState({ users: new Map([['ada', { coins: 1, password: { hash: 'a' } }]]) });
    const replace = ({ users }: typeof state.raw) => users.set('ada', { ...users.get('ada')!, coins: 2 });
    assert.deepEqual(changesBy(state, 'users', replace), ['users.get("ada").coins: 1 to 2']);
    assert.deepEqual(changesBy(state, 'users', replace), []);
    const renew = ({ users }: typeof state.raw) => Object.assign(users.get('ada')!.password, { hash: 'b' });
    assert.deepEqual(changesBy(state, '', renew), ['users.get("ada").password: (hidden) to (hidden)']);
    assert.deepEqual(
      changesBy(state, 'users.get("ada").coins', ({ users }) => users.clear()),
      ['users.get("ada").coins: 2 to none'],
    );
  });

  it('tell nothing about the parts of a hidden value', () => {
    const state = new TrackedState({ password: { a: 1 } });
    assert.deepEqual(
      changesBy(state, 'password.a', ({ password }) => password.a++),
      [],
    );
  });

  it('show a queue that has moved as what left and what came', () => {
    const state = new TrackedState({ queue: [1, 2, 3, 4, 5] });
    assert.deepEqual(
      changesBy(state, 'queue', ({ queue }) => queue.push(queue.shift()! + 5)),
      ['queue.splice(0, 1): [1] to none', 'queue.splice(4, 0): none to [6]'],
    );
    assert.deepEqual(
      changesBy(state, 'queue[1]', ({ queue }) => queue.shift()),
      ['queue[1]: 3 to 4'],
    );
  });

  it('are those between copies of the state, for any handler and path', async () => {
    const initial = () => ({
      map: new Map([0, 1, 2].map((n) => [`k${n}`, { n, list: [n] }])),
      list: [0, 1, 2, 3].map((n) => ({ n, list: [n] })),
      record: { 1: { n: 1, list: [1] }, a: { n: 2, list: [2] } } as Record<string, { n: number; list: number[] }>,
      set: new Set([1]),
      byObject: new Map([[{ id: 1 }, { n: 0 }]]),
      date: new Date(0),
      bytes: new Uint8Array(2),
    });
    type State = ReturnType<typeof initial>;
    const item = (s: State, n: number) =>
      [s.map.get(`k${n % 3}`), s.list[n % 4], s.record[n % 2 ? 'a' : 1]][n % 3] ?? { n, list: [] };
    const copyOf = ({ n, list }: State['list'][number]) => ({ n, list: [...list] });
    const steps: Array<(s: State, n: number) => unknown> = [
      (s, n) => item(s, n).n++,
      (s, n) => item(s, n).list.push(n),
      (s, n) => item(s, n).list.shift(),
      (s, n) => s.map.set(`k${n % 4}`, copyOf(item(s, n))),
      (s, n) => s.map.delete(`k${n % 3}`),
      (s, n) => s.list.splice(n % 4, n % 2, { n, list: [] }),
      (s, n) => s.list.push(copyOf(item(s, n))),
      (s) => s.list.pop(),
      (s) => s.list.reverse(),
      (s) => s.list.sort((a, b) => b.n - a.n),
      (s) => Array.prototype.unshift.call(s.list, { n: 7, list: [] }, { n: 8, list: [] }),
      (s, n) => Object.assign(s, { list: s.list.filter((each) => each.n !== n % 4) }),
      (s, n) => delete s.record[n % 2 ? 'a' : 1],
      (s, n) => Object.assign(s.record, { [n % 2 ? 'a' : 1]: { n, list: [] } }),
      (s, n) => s.set.delete(n % 3) || s.set.add(n % 3),
      (s, n) => (n % 2 ? [...s.byObject.values()][0]!.n++ : s.byObject.set({ id: n }, { n })),
      (s, n) => s.date.setTime(n % 2),
      (s, n) => s.bytes.fill(n % 2),
    ];
    const paths = fc.constantFrom(
      ...'map map.get("k1") map.get("k3").n map.get("k0").list[0] list list[0] list[2].n list[4] list["1"].list'.split(
        ' ',
      ),
      ...'record record[1].n record.a set set.has(1) byObject byObject.entries()[0][1].n date bytes'.split(' '),
      '',
    );
    const call = fc.tuple(paths, fc.array(fc.tuple(fc.constantFrom(...steps), fc.nat(11)), { maxLength: 5 }));
    const valueAt = (root: unknown, path: string) => {
      const keys = parsePath(path.replace('record[1]', 'record["1"]').replace('list["1"]', 'list[1]'));
      return keys.reduce((value, key) => values.child(value, key), root);
    };
    await fc.assert(
      fc.property(fc.array(call, { maxLength: 4 }), (calls) => {
        const state = new TrackedState(initial());
        for (const [path, program] of calls) {
          const copy = structuredClone(state.raw);
          const changes = changesBy(state, path, (s) => program.map(([step, n]) => step(s, n)));
          const [before, after] = [valueAt(copy, path), valueAt(state.raw, path)];
          assert.equal(changes.length === 0, isDeepStrictEqual(before, after));
          const expected: string[] = [];
          const start = path.replace('record[1]', 'record["1"]').replace('list["1"]', 'list[1]');
          compare(values, start, before, after, (at, a, b) => expected.push(`${at}: ${text(a)} to ${text(b)}`));
          // Several assignments to an array can also be described as a splice, and a path that is gone has no certain form.
          if (![...changes, ...expected].some((change) => change.includes('splice')) && before !== NO_VALUE) {
            assert.deepEqual(changes.sort(), expected.sort());
          }
        }
      }),
      { numRuns: 2000 },
    );
  });
});

const withData = new Values([{ hidden: ['password'] }], true);
const range = (length: number, first = 0) => Array.from({ length }, (_, index) => first + index);
const x = (length: number) => 'x'.repeat(length);

describe('a value in a history', () => {
  it('has its type, its text, its size, and on request a copy of its data', () => {
    const table: [value: unknown, type: string, text: string, size?: number][] = [
      [undefined, 'undefined', 'undefined'],
      [null, 'null', 'null'],
      [-0, 'number', '-0'],
      [5n, 'bigint', '5n'],
      ['a"', 'string', '"a\\""'],
      [new Date(0), 'date', 'Date(1970-01-01T00:00:00.000Z)'],
      [Uint8Array.of(1, 171), 'bytes', 'Bytes(01ab)'],
      [[], 'array', '[]', 0],
      [[1, [2]], 'array', '[1, [2]]', 2],
      [{}, 'object', '{}', 0],
      [{ a: 1, 'b c': 2 }, 'object', '{ a: 1, "b c": 2 }', 2],
      [new Set(), 'set', 'Set {}', 0],
      [new Set(['a', [1]]), 'set', 'Set { "a", ...[[1]] }', 2],
      [
        new Map<unknown, number>([
          ['a', 1],
          [{}, 2],
        ]),
        'map',
        'Map { "a" => 1, ...[[{}, 2]] }',
        2,
      ],
    ];
    for (const [value, type, text, size] of table) {
      const shown = { type, text, ...(size !== undefined && { size }) };
      assert.deepEqual(
        [showValue(values, value, 200), showValue(withData, value, 200)],
        [shown, { ...shown, data: value }],
      );
      assert.equal(showValue(withData, value, 200).data !== value, value instanceof Object, text);
    }
    assert.deepEqual(showValue(withData, [{ password: 1 }], 200).data, [{ password: '(hidden)' }]);
  });

  it('is cut where its room ends, but keeps 20 characters or 8 bytes', () => {
    const table: [value: unknown, room: number, text: string][] = [
      [x(30), 30, `"${x(30)}"`],
      [x(31), 30, `"${x(30)}"…`],
      [x(21), 1, `"${x(20)}"…`],
      [new Uint8Array(11), 20, `Bytes(${'00'.repeat(10)}…)`],
      [new Uint8Array(9), 1, `Bytes(${'00'.repeat(8)}…)`],
      [range(9), 8, '[0, 1, …]'],
      [range(9), 9, '[0, 1, 2, …]'],
      [{ name: x(99) }, 40, `{ name: "${x(30)}"… }`],
      [{ [x(30)]: 1 }, 34, `{ ${x(30)}: 1 }`],
      [{ [x(31)]: 1 }, 34, `{ "${x(30)}"…: 1 }`],
    ];
    assert.deepEqual(
      table.map(([value, room]) => showValue(values, value, room).text),
      table.map(([, , text]) => text),
    );
  });

  it('has no data beyond a hundred parts for each character, and hides fields up to the last part', () => {
    const dataOf = (count: number) =>
      showValue(withData, [...range(count), { password: 1 }], 2).data as unknown[] | undefined;
    assert.deepEqual([dataOf(198)?.at(-1), dataOf(199)], [{ password: '(hidden)' }, undefined]);
  });
});

describe('a look at a state', () => {
  const keysOf = (state: unknown, options = {}) => {
    const { children, next } = look(values, state, '', AT, options);
    return [children.map(({ key }) => key), next] as const;
  };

  it('has a hundred children by default, and a long text only for a value without any', () => {
    assert.deepEqual([keysOf(range(100))[1], keysOf(range(101))[1]], [undefined, 100]);
    const state = [x(10_001)];
    assert.deepEqual(look(values, state, 'state', AT, {}), {
      at: AT,
      path: '',
      value: { type: 'array', text: `["${x(198)}"…]`, size: 1 },
      children: [{ key: '0', path: '[0]', value: { type: 'string', text: `"${x(200)}"…` } }],
    });
    assert.equal(look(values, state, '["0"]', AT, {}).value.text, `"${x(10_000)}"…`);
  });

  it('labels keys as source code, cuts long ones, and finds a number by its digits', () => {
    assert.deepEqual(keysOf({ 'a b': 1, [x(200)]: 1, [`y${x(200)}`]: 1 })[0], ['"a b"', x(200), `y${x(199)}…`]);
    const keys = new Set(['rent', 15, 5n, {}]);
    assert.deepEqual(keysOf(keys)[0], ['"rent"', '15', '5n', '(keys that are objects)']);
    assert.deepEqual(
      [{ search: 'ENT' }, { search: '5', limit: 1 }, { search: '5', offset: 1 }].map((options) =>
        keysOf(keys, options),
      ),
      [
        [['"rent"'], undefined],
        [['5n'], 2],
        [['15'], undefined],
      ],
    );
  });

  it('follows a path to what the state itself has, and to nothing inherited', () => {
    const state = { state: { 3: 'three' }, list: [1], tags: new Set(['a']) };
    const textAt = (path: string) => look(values, state, path, AT, {}).value.text;
    assert.deepEqual(['state[3]', 'tags.has("a")'].map(textAt), ['"three"', 'true']);
    for (const path of [
      'list.length',
      'list[1]',
      'list["00"]',
      'toString',
      'tags.entries()',
      'tags.has("b")',
      'state[3n]',
    ]) {
      assert.throws(() => textAt(path), { code: 'UNKNOWN_STATE_PATH' }, path);
    }
  });

  it('reads all words and escapes, in paths of up to 10,000 characters', () => {
    assert.deepEqual(parsePath(String.raw`[true][false][null][undefined][-12n]['\n\r\t\b\f\x41\u00e4\'']`), [
      true,
      false,
      null,
      undefined,
      -12n,
      "\n\r\t\b\fAä'",
    ]);
    assert.equal(parsePath(`.${x(9999)}`).length, 1);
    assert.throws(() => parsePath(`.${x(10_000)}`), { code: 'INVALID_STATE_PATH' });
  });
});

describe('the differences between two values', () => {
  function differences(before: unknown, after: unknown): string[] {
    const found: string[] = [];
    compare(values, '', before, after, (path, old, now) => found.push(`${path} ${text(old)} ${text(now)}`));
    return found;
  }

  it('are insertions, removals or changed elements of a list', () => {
    const table: [before: string, after: string, ...string[]][] = [
      ['123', '123'],
      ['11', '111', 'splice(2, 0) none [1]'],
      ['111', '11', 'splice(2, 1) [1] none'],
      ['1234', '134', 'splice(1, 1) [2] none'],
      ['12345', '17385', '[1] 2 7', '[3] 4 8'],
      ['129', '1789', 'splice(1, 1) [2] [7, 8]'],
      ['01239', '02349', 'splice(1, 1) [1] none', 'splice(3, 0) none [4]'],
      ['02349', '01239', 'splice(1, 0) none [1]', 'splice(4, 1) [4] none'],
      ['12', '23', '[0] 1 2', '[1] 2 3'],
      ['12345', '3456', 'splice(0, 2) [1, 2] none', 'splice(3, 0) none [6]'],
    ];
    for (const [before, after, ...expected] of table) {
      assert.deepEqual(differences([...before].map(Number), [...after].map(Number)), expected);
    }
    assert.deepEqual(differences([undefined], []), ['splice(0, 1) [undefined] none']);
    assert.deepEqual(differences([], [undefined]), ['splice(0, 0) none [undefined]']);
    assert.deepEqual(
      [64, 65].map((shift) => differences(range(200), range(200, shift)).length),
      [2, 200],
    );
  });

  it('are those of the content, for dates, bytes, Sets and hidden values', () => {
    const state = (n: number) => ({
      at: new Date(n),
      key: Uint8Array.of(n),
      tags: new Set(range(n)),
      password: [n],
      kind: n === 1 ? [] : {},
    });
    assert.deepEqual(differences(state(1), state(1)), []);
    assert.deepEqual(
      differences(state(1), state(2)).map((line) => line.split(' ')[0]),
      ['at', 'key', 'tags.has(1)', 'password', 'kind'],
    );
  });
});

describe('the description of a call', () => {
  const callOf = (facts: Partial<CallFacts>, detail = BRIEF) =>
    new AppliedCall(
      {
        ...AT,
        index: 2,
        name: 'pay',
        caller: undefined,
        responseChannel: undefined,
        input: () => null,
        outcome: resultOf(1),
        error: undefined,
        ...facts,
      },
      values,
      detail,
    );

  it('names the principal, and cuts long names and messages', () => {
    const caller = { clientId: 7, principal: new TextEncoder().encode('a') };
    assert.deepEqual(
      callOf({ name: `y${x(300)}`, caller, outcome: failureOf(x(300), x(500)), error: new Error() }).describe(),
      {
        ...AT,
        id: '0.2',
        kind: 'command',
        name: `y${x(199)}`,
        caller: { clientId: 7, principal: 'a' },
        input: { type: 'null', text: 'null' },
        answer: { kind: 'failure', code: x(200), message: x(400) },
        changes: [],
        moreChanges: 0,
      },
    );
    assert.equal(callOf({ name: 5 }).describe().name, '(malformed)');
  });

  it('lists 20 changes in a history and 10,000 by itself, as they were at the time', () => {
    for (const [detail, count] of [
      [BRIEF, 20],
      [FULL, 10_000],
    ] as const) {
      const call = callOf({}, detail);
      const list: number[] = [];
      call.addChange('list', NO_VALUE, list);
      for (const index of range(count + 2)) {
        call.addChange('n', list.push(index), NO_VALUE);
      }
      const { changes, moreChanges } = call.describe();
      assert.deepEqual(
        [changes.length, moreChanges, changes[0], changes[1]],
        [
          count,
          3,
          { path: 'list', after: { type: 'array', text: '[]', size: 0 } },
          { path: 'n', before: { type: 'number', text: '1' } },
        ],
      );
    }
  });
});
