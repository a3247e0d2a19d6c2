import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { encode } from '../../../src/kit/encoding/mod.ts';
import { defineService, Rejection, watch } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { collect, turn } from './watched.ts';

const rowOf = (n: number) => ({ n, tags: [n], at: new Date(n), bytes: new Uint8Array(2) });
type Row = ReturnType<typeof rowOf>;
const initial = (length: number) => ({
  map: new Map([[0, rowOf(0)]]),
  record: { k0: 0 } as Record<string, number | undefined>,
  list: [rowOf(1), rowOf(2)],
  set: new Set([1]),
  dates: new Set([new Date(0)]),
  many: Array.from({ length }, () => ({ n: 0 })),
});
type State = ReturnType<typeof initial>;
type Step = (state: State, a: number, b: number) => unknown;

const ON_ROW: Array<(row: Row, n: number) => unknown> = [
  (row) => row.n++,
  (row, n) => row.tags.push(n),
  (row, n) => row.at.setTime(n),
  (row, n) => row.bytes.fill(n),
];

const WRITES: Step[] = [
  (s, a, b) => s.map.set(a, rowOf(b)),
  (s, a) => s.map.delete(a),
  (s, a, b) => s.map.delete(a) && s.map.set(a, rowOf(b)),
  (s) => s.map.clear(),
  (s, a) => s.list.length > 0 && s.map.set(a, s.list.pop()!),
  (s, a, b) => Object.assign(s.record, { [`k${a}`]: b || undefined }),
  (s, a, b) => Object.assign(s.record, { [a]: b }),
  (s, a) => delete s.record[`k${a}`],
  (s, a) => delete s.record[a],
  (s, a) => s.list.push(rowOf(a)),
  (s, a, b) => s.list.splice(a, b, rowOf(b)),
  (s) => s.list.shift(),
  (s) => Array.prototype.shift.call(s.list),
  (s) => s.list.reverse(),
  (s) => s.list.sort((x, y) => x.n - y.n),
  (s, a) => Object.assign(s, { list: s.list.filter(({ n }) => n !== a) }),
  (s, a) => s.set.add(a),
  (s, a) => s.set.delete(a),
  (s, a) => [...s.dates][0]!.setTime(a),
  (s, a) => s.many.at(-1 - a)!.n++,
  (s) => Object.assign(s, { many: s.many.toReversed() }),
  ...ON_ROW.flatMap((change): Step[] => [
    (s, a, b) => s.map.has(a) && change(s.map.get(a)!, b),
    (s, a, b) => a < s.list.length && change(s.list[a]!, b),
  ]),
];

const memo = new WeakMap<object, number>();
const memoized = (row: { n: number }) => memo.get(row) ?? memo.set(row, row.n).get(row)!;

const READS: Array<(state: State, a: number) => unknown> = [
  (s, a) => s.map.get(a),
  (s, a) => s.map.get(a)?.at.getTime(),
  (s, a) => s.map.has(a),
  (s) => s.map.size,
  (s) => [...s.map.keys()],
  (s) => [...s.map.values()].map(({ n }) => n),
  (s) => s.map,
  (s, a) => [s.record[`k${a}`], s.record[a]],
  (s, a) => `k${a}` in s.record,
  (s, a) => Object.hasOwn(s.record, a),
  (s) => Reflect.ownKeys(s.record),
  (s) => s.record,
  (s) => s.list.length,
  (s, a) => a in s.list,
  (s, a) => s.list[a]?.bytes[0],
  (s, a) => s.list.find(({ n }) => n === a)?.tags,
  (s) => s.list,
  (s, a) => (s.set.has(a) ? s.list.at(-1)?.n : s.map.get(a)?.n),
  (s) => s.set,
  (s) => s.dates,
  (s) => s.many.reduce((sum, { n }, index) => sum + n * index, 0),
  (s) => s.many.reduce((sum, row) => sum + memoized(row), 0),
];

const serviceOf = (length: number) =>
  defineService({
    name: 'shapes',
    state: () => initial(length),
    commands: {
      write(state, { steps, fails }: { steps: Array<[number, number, number]>; fails: boolean }) {
        for (const [write, a, b] of steps) {
          WRITES[write]!(state, a, b);
        }
        if (fails) {
          throw new Rejection('UNDONE');
        }
      },
    },
    queries: { read: (state, [read, a]: readonly [number, number]) => READS[read]!(state, a) },
  });

const command = fc.record({
  steps: fc.array(fc.tuple(fc.noBias(fc.nat(WRITES.length - 1)), fc.nat(2), fc.nat(2)), { minLength: 1, maxLength: 3 }),
  fails: fc.nat(7).map((n) => n === 3),
});
const INPUTS = READS.flatMap((read, index) => (read.length > 1 ? [0, 1, 2] : [0]).map((a) => [index, a] as const));

describe('after random commands, each watch equals its query run afresh', () => {
  for (const [title, length, numRuns] of [
    ['with exact reads', 150, 30],
    ['with more reads than are recorded', 4200, 3],
  ] as const) {
    it(title, async () => {
      const bursts = fc.array(fc.array(command, { minLength: 1, maxLength: 2 }), { minLength: 15, maxLength: 20 });
      const property = fc.property(bursts, async (all) => {
        const mock = mockCluster(serviceOf(length));
        const watches = INPUTS.map((input) => ({ input, ...collect(watch(mock).read(input)) }));
        for (const burst of all) {
          for (const each of burst) {
            (each.fails ? assert.throws : assert.doesNotThrow)(() => mock.write(each));
          }
          await turn();
          for (const { input, values } of watches) {
            // The encoding includes the order of keys.
            assert.deepEqual(encode(values.at(-1)), encode(mock.read(input)), `${READS[input[0]]} with ${input[1]}`);
          }
        }
      });
      await fc.assert(property, { numRuns, seed: Number(process.env.PROPERTY_SEED ?? 1) });
    });
  }
});
