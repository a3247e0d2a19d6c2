import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { decode, encode } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';

interface Row {
  id: number;
  value: number;
  note?: string;
  inner?: { value: number };
}

const COUNT = 150;
const rowsOf = (): Row[] =>
  Array.from({ length: COUNT }, (_, id) => ({ id, value: id, ...(id % 7 === 0 && { inner: { value: id } }) }));
const stateOf = () => ({ list: rowsOf(), map: new Map(rowsOf().map((row) => [row.id, row])) });
type State = ReturnType<typeof stateOf>;

const all = ({ list, map }: State) => [...list, ...map.values()];

/** Functions that remember their results by the identity of a row, as selectors do. */
function selectors() {
  const memoized = <T>(select: (row: Row) => T) => {
    const known = new WeakMap<Row, T>();
    return (row: Row) => (known.has(row) ? known : known.set(row, select(row))).get(row)!;
  };
  const flat = memoized((row) => `${row.id} ${row.value} ${row.note}`);
  const itself = memoized((row) => ({ row }));
  const inner = memoized((row) => row.inner);
  return (row: Row, isDeep: boolean) => [flat(row), itself(row).row.value, isDeep && inner(row)?.value];
}
const select = (row: Row, isDeep: boolean) => [
  `${row.id} ${row.value} ${row.note}`,
  row.value,
  isDeep && row.inner?.value,
];

const CHANGES: ReadonlyArray<(state: State, row: Row) => unknown> = [
  () => {},
  (_, row) => row.value++,
  (_, row) => (row.note = 'noted'),
  (_, row) => delete row.note,
  (_, row) => (row.inner = { value: -row.value }),
  (_, row) => row.inner && row.inner.value++,
  (state, row) => (state.list = state.list.filter((each) => each !== row)),
  (state, row) => (state.list = [...state.list.slice(1), { ...row, inner: { value: 0 } }]),
  ({ list }) => list.reverse(),
  ({ map }, { id }) => map.delete(id),
  ({ map }, { id }) => map.set(id, { id, value: -1 }),
];

const step = fc.record({
  kind: fc.constantFrom('query', 'command', 'failing command', 'small command'),
  change: fc.nat(CHANGES.length - 1),
  // Few places, so that steps meet at the same row.
  place: fc.constantFrom(3, 120, 126, 270, 276),
  isDeep: fc.boolean(),
});

describe('handlers that pass over many objects, call after call', () => {
  it('see what they see on plain data, also through selectors that remember their results', async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 4, maxLength: 12 }), (steps) => {
        const plain = stateOf();
        const tracked = new TrackedState(stateOf());
        const remembering = selectors();
        for (const { kind, change, place, isDeep } of steps) {
          const expected = all(plain).map((row) => select(row, isDeep));
          const look = (state: State) => all(state).map((row) => remembering(row, isDeep));
          if (kind !== 'small command') {
            assert.deepEqual(kind === 'query' ? tracked.query(look) : look(tracked.writable), expected);
          }
          const rowIn = ({ list, map }: State) => map.get(place - COUNT) ?? list[place % list.length]!;
          if (kind !== 'query') {
            CHANGES[change]!(tracked.writable, rowIn(tracked.writable));
          }
          if (kind === 'command' || kind === 'small command') {
            CHANGES[change]!(plain, rowIn(plain));
            tracked.commit();
          }
          tracked.rollback();
          assert.deepEqual(encode(tracked.raw), encode(plain));
        }
      }),
      { numRuns: 150 },
    );
  });

  it('have the same hash on a member that has just started, and on one that has answered queries', async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 4, maxLength: 12 }), (steps) => {
        const leader = new TrackedState(stateOf());
        for (const { change, place } of steps) {
          leader.query(all);
          leader.rollback();
          const started = new TrackedState(decode(encode(leader.raw)) as State);
          started.hash = leader.hash;
          const [first, second] = [leader, started].map((member) => {
            CHANGES[change]!(member.writable, all(member.writable)[place]!);
            return [member.commit(), member.hash];
          });
          assert.deepEqual(first, second);
        }
      }),
      { numRuns: 50 },
    );
  });

  it('get the same object by each way, and from the second pass on no new one unless it has changed', () => {
    const tracked = new TrackedState(stateOf());
    const find = (state: State) => {
      const found = all(state).at(-1)!;
      assert.equal(state.map.get(COUNT - 1), found);
      return found;
    };
    for (const run of [() => find(tracked.writable), () => tracked.query(find)]) {
      const pass = () => {
        const found = run();
        tracked.rollback();
        return found;
      };
      pass();
      const before = pass();
      assert.equal(pass(), before);
      tracked.writable.map.get(COUNT - 1)!.value++;
      tracked.commit();
      assert.notEqual(pass(), before);
    }
  });

  it('cannot use an object of an earlier pass that they have not read, nor in format 1 one that they have', () => {
    for (const format of [1, 2] as const) {
      const tracked = new TrackedState(stateOf(), format);
      const row = all(tracked.writable).at(-1)!;
      tracked.commit();
      if (format === 1) {
        all(tracked.writable);
      }
      assert.throws(() => row.value, { code: 'STALE_STATE' });
    }
  });

  it('see in a query what small calls have changed, in whichever order those have read the objects', () => {
    const tracked = new TrackedState(stateOf());
    const sum = (state: State) => all(state).reduce((total, row) => total + row.value, 0);
    for (let round = 0; round < 20; round++) {
      const { list, map } = tracked.writable;
      const rows = [map.get(148)!, list[148]!, map.get(149)!];
      rows[round % 3]!.value += round;
      tracked.commit();
      assert.throws(() => rows[0]!.value, { code: 'STALE_STATE' });
      tracked.writable.map.get(149)!.value++;
      assert.throws(() => map.size, { code: 'STALE_STATE' });
      tracked.commit();
      if (round % 2 === 0) {
        assert.equal(tracked.query(sum), sum(tracked.raw));
        tracked.rollback();
      }
    }
  });

  it('cannot change the last of the objects in a query, and are told which it was', () => {
    const tracked = new TrackedState(stateOf());
    for (const change of CHANGES.slice(1, 3).concat((_, row) => delete (row as Partial<Row>).value)) {
      tracked.query(all);
      tracked.rollback();
      assert.throws(() => tracked.query((state) => change(state, all(state).at(-1)!)), {
        code: 'READ_ONLY_STATE',
        message: /state\.map\.get\(149\)\.(value|note)/,
      });
      tracked.rollback();
    }
    assert.deepEqual(tracked.raw, stateOf());
  });
});

describe('A state that takes over the objects of another one', () => {
  it('commits, hashes and rolls back like a copy, whatever the other has read last', () => {
    for (const access of ['readable', 'writable'] as const) {
      const old = new TrackedState(stateOf());
      all(old[access]);
      old.rollback();
      const [shared, copy] = [new TrackedState(old.raw, old.rules.format, true), new TrackedState(stateOf())];
      for (const state of [shared, copy]) {
        state.writable.list.unshift({ id: -1, value: 0 });
        state.commit();
        CHANGES.forEach((change, index) => {
          change(state.writable, all(state.writable)[120]!);
          state[index % 3 === 2 ? 'rollback' : 'commit']();
        });
      }
      assert.deepEqual([shared.raw, shared.hash], [copy.raw, copy.hash]);
    }
  });
});
