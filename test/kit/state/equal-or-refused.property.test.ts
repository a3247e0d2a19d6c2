import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { encode, type LogFormat, NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { TableConversion, table, viewOf } from '../../../src/kit/table/mod.ts';
import { hasSharedObject, nextState } from './plain-state.ts';

const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);

interface Post {
  id: number;
  views: number;
  until: Date;
  likes: Set<number>;
  votes: Map<number, { count: number }>;
  files: Uint8Array[];
}

interface Posts {
  get(id: number): Post | undefined;
  range(): Post[];
  upsert(row: Post): Post;
  update(id: number, changes: Partial<Post> | ((row: Post) => Post)): Post;
  delete(id: number): boolean;
}

/** A table in plain JavaScript. It hands out the stored rows, so no change to them is lost. */
function plainPosts(rows: Map<number, Post>): Posts {
  const upsert = (row: Post) => rows.set(row.id, structuredClone(row)).get(row.id)!;
  return {
    get: (id) => rows.get(id),
    range: () => [...rows.values()].sort((a, b) => a.id - b.id),
    upsert,
    update: (id, changes) =>
      upsert(typeof changes === 'function' ? changes(rows.get(id)!) : { ...rows.get(id)!, ...changes }),
    delete: (id) => rows.delete(id),
  };
}

const posts = table((row: Post) => row, { key: 'id', indexes: { byUntil: 'until' } });
const post = (id: number): Post => ({
  id,
  views: 0,
  until: new Date(id),
  likes: new Set(),
  votes: new Map([[0, { count: 0 }]]),
  files: [new Uint8Array(4)],
});
const initialData = () => ({
  queue: [{ left: 1, tags: ['a'] }, { left: 2, at: new Date(2) }, [3n, null]],
  byId: new Map<unknown, unknown>([
    [0, { left: 3, bits: Uint8Array.of(1) }],
    [1, new Set([1, { deep: [undefined, true] }])],
  ]),
  more: { 0: Uint8Array.of(1, 2), 1: new Date(0), 2: { 0: { 1: -0.5 } } },
});
const CONSTANT = Object.freeze({ kind: 'none', tags: Object.freeze(['x']) });

/** What a step works on. The kit and plain JavaScript each have their own. */
interface Call {
  readonly data: object;
  readonly posts: Posts;
  /** Objects that earlier steps have made or removed. */
  readonly held: object[];
  /** Returns a number that no other step has used. */
  unique(): number;
  hasChangedRow: boolean;
}

type Step = (call: Call, a: number, b: number, c: number) => unknown;

const pick = <T>(values: readonly T[], index: number): T => values[index % values.length]!;
const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isBinary = (value: object) => value instanceof Date || value instanceof Uint8Array;

function objectsIn(value: unknown, found: Set<object> = new Set()): Set<object> {
  if (isObject(value) && !found.has(value) && !Object.isFrozen(isBinary(value) ? {} : value)) {
    found.add(value);
    const parts = value instanceof Map ? [...value].flat() : value instanceof Set ? [...value] : Object.values(value);
    for (const part of parts) {
      objectsIn(part, found);
    }
  }
  return found;
}

const objectsOf = ({ data, held }: Call): object[] =>
  [...objectsIn(held, objectsIn(data))].filter((each) => each !== held);
const container = (call: Call, index: number): object =>
  pick(
    objectsOf(call).filter((each) => !isBinary(each)),
    index,
  );

function put(target: object, key: number, value: unknown): void {
  if (target instanceof Map) {
    target.set(key % 7 === 0 ? value : key % 3, key % 7 === 0 ? key : value);
  } else if (target instanceof Set) {
    target.add(value);
  } else if (Array.isArray(target)) {
    target.splice(key % (target.length + 1), key % 2, value);
  } else {
    Reflect.set(target, `k${key % 3}`, value);
  }
}

/** Removes one entry, and returns its value. */
function take(target: object, index: number): unknown {
  if (Array.isArray(target)) {
    return target.splice(index % (target.length || 1), 1)[0];
  }
  const isCollection = target instanceof Map || target instanceof Set;
  const [key, value] = pick(isCollection ? [...target.entries()] : Object.entries(target), index) ?? [];
  isCollection ? target.delete(key) : Reflect.deleteProperty(target, key);
  return value;
}

const fresh = (n: number): unknown =>
  pick(
    [
      n,
      `${n}`,
      BigInt(n),
      null,
      new Date(n),
      Uint8Array.of(n),
      { n, list: [{}] },
      [n],
      new Map([[n, {}]]),
      new Set([n]),
      CONSTANT,
    ],
    n,
  );

/** Changes a part of a row in place, and returns its field. */
function change(row: Post, which: number, amount: number): keyof Post {
  const changes = {
    until: () => row.until.setTime(row.until.getTime() + 2 ** (amount % 40)),
    likes: () => row.likes.add(amount),
    votes: () => (row.votes.get(0)!.count += 2 ** (amount % 40)),
    files: () => row.files[0]!.set([amount], amount % 4),
  };
  const [field, run] = pick(Object.entries(changes), which);
  run();
  return field as keyof Post;
}

function rowStepOf(which: number, amount: number): (row: Post) => Post {
  return (row) => {
    change(row, which, amount);
    return row;
  };
}

function withRow(use: (call: Call, row: Post, b: number, c: number) => unknown): Step {
  return (call, a, b, c) => {
    const row = a % 2 === 0 ? call.posts.get(a % 3) : pick(call.posts.range(), a);
    return row && use(call, row, b, c);
  };
}

/** Steps that are right in every log format. */
const COMMON: readonly Step[] = [
  (call, a, b, c) => put(container(call, a), b, fresh(c)),
  (call, a, b) => take(container(call, a), b),
  (call, a, b, c) => {
    const value = take(container(call, a), b);
    put(container(call, c), b, c % 3 === 0 ? { value } : value);
  },
  (call, a, b) => {
    const target = pick(objectsOf(call), a);
    if (target instanceof Date) {
      target.setTime(b);
    } else if (target instanceof Uint8Array) {
      target.fill(b);
    } else if (Array.isArray(target)) {
      b % 2 === 0 ? target.reverse() : target.sort((x, y) => (typeof x).localeCompare(typeof y, 'en'));
    }
  },
  (call, a) => {
    const target = container(call, a);
    for (const [key, part] of Object.entries(target)) {
      if (Array.isArray(part)) {
        Reflect.set(target, key, part.filter(isObject));
      } else if (part instanceof Map) {
        Reflect.set(target, key, new Map([...part].reverse()));
      } else if (part?.constructor === Object) {
        Reflect.set(target, key, { ...part, a });
      }
    }
  },
  (call, a) => call.posts.upsert(post(a % 3)),
  (call, a) => a % 3 === 0 && call.posts.delete(a % 2),
  withRow((call, { id, views }) => call.posts.update(id, { views: views + 1 })),
  withRow((call, row, b, c) => {
    const field = change(row, b, call.unique());
    call.posts.update(row.id, pick([row, { [field]: row[field] }, { [field]: structuredClone(row[field]) }], c));
  }),
  withRow((call, { id }, b) => call.posts.update(id, rowStepOf(b, call.unique()))),
  // A plain table returns the stored row, where the kit returns a value.
  withRow((call, row, b, c) => call.hasChangedRow || put(container(call, b), c, Object.freeze(structuredClone(row)))),
  (_, a) => {
    if (a % 3 === 0) {
      throw new Error('thrown by the handler');
    }
  },
];

/** Steps that meet a fault of log format 9. */
const FAULTY = {
  'an object in two places': [
    (call, a, b, c) => put(container(call, a), b, c % 2 === 0 ? pick(objectsOf(call), c) : [pick(objectsOf(call), c)]),
    (call, a, b, c) => call.held.push([take(container(call, a), b), fresh(c)].find(isObject) ?? {}),
  ],
  'a lost change of a row': [
    withRow((call, row, b, c) => {
      call.hasChangedRow = true;
      change(c % 2 === 0 ? row : call.posts.update(row.id, { views: c }), b, call.unique());
    }),
  ],
  'a failed call that is half applied': [
    (call, a, b, c) => {
      const owners = objectsOf(call).filter((each) => Object.values(each).some((part) => part instanceof Uint8Array));
      const owner = pick(owners, a) ?? {};
      for (const [key, part] of Object.entries(owner).filter(([, each]) => each instanceof Uint8Array)) {
        const grown = new Uint8Array(part.buffer.transfer(b % 5));
        c % 4 === 0 || Reflect.set(owner, key, grown);
      }
    },
  ],
  'a row step that runs twice': [],
} satisfies Record<string, readonly Step[]>;

type Fault = keyof typeof FAULTY;
type State = { data: object; posts: Posts };

const number = fc.nat(999);
const program = fc.array(
  fc.oneof(
    { arbitrary: fc.array(fc.tuple(number, number, number, number), { minLength: 1, maxLength: 5 }), weight: 9 },
    { arbitrary: number, weight: 1 },
  ),
  { minLength: 4, maxLength: 10 },
);

/** A member of a cluster. */
class Member {
  tracked: TrackedState<State>;

  constructor(format: LogFormat) {
    this.tracked = new TrackedState({ data: initialData(), posts: posts.from([0, 1, 2], post) as never }, format);
  }

  get content(): Uint8Array {
    return encode([this.tracked.raw.data, this.tracked.raw.posts.range()]);
  }

  /** Returns the message of the error, if the call fails. */
  call(handler: (state: State) => void): string | undefined {
    try {
      handler(this.tracked.writable);
      this.tracked.commit();
      return undefined;
    } catch (error) {
      this.tracked.rollback();
      return (error as Error).message;
    }
  }

  /** Drops all that is cached, as a start from a snapshot does. */
  restart(rowStep?: (row: Post) => Post): void {
    const { raw, rules, tables, hash } = this.tracked;
    const store = tables.get('posts')!;
    const { schema, indexes } = store;
    const next = rowStep
      ? new TableConversion(store, { schema, indexes, converters: [rowStep as never], isFilled: false, rules }).finish()
      : store;
    this.tracked = new TrackedState({ data: raw.data, posts: viewOf(next) as never }, rules.format);
    this.tracked.hash = hash;
  }
}

/** Runs programs on two members and on plain values. Returns the numbers of calls by their outcome. */
async function compare(format: LogFormat, faults: readonly Fault[], numRuns: number) {
  const steps = [...COMMON, ...faults.flatMap((fault): readonly Step[] => FAULTY[fault])];
  const counts = { accepted: 0, thrown: 0, shared: 0, lost: 0, other: 0, rowSteps: 0 };
  for (const calls of await fc.sample(program, { numRuns, seed: SEED })) {
    const [member, restarted] = [new Member(format), new Member(format)];
    let plain = { data: initialData() as object, rows: new Map([0, 1, 2].map((id) => [id, post(id)])) };
    for (const [index, call] of calls.entries()) {
      const where = `in call ${index} of ${JSON.stringify(calls)}`;
      const next = nextState(plain);
      if (typeof call !== 'number') {
        const handler = ({ data, posts }: State): void => {
          let count = 6 * index;
          const scope: Call = { data, posts, held: [], unique: () => ++count, hasChangedRow: false };
          for (const [which, a, b, c] of call) {
            pick(steps, which)(scope, a, b, c);
          }
        };
        const before = member.content;
        restarted.restart();
        const failure = member.call(handler);
        assert.deepEqual([restarted.call(handler), restarted.tracked.hash], [failure, member.tracked.hash], where);
        const thrown = errorOf(() => handler({ data: next.data, posts: plainPosts(next.rows) }));
        if (failure !== undefined) {
          assert.deepEqual(member.content, before, `a failed call has changed the state ${where}`);
          const kind = thrown
            ? 'thrown'
            : /same object/.test(failure)
              ? 'shared'
              : /not stored/.test(failure)
                ? 'lost'
                : 'other';
          assert.ok(kind !== 'shared' || hasSharedObject(next.data), `${failure} ${where}`);
          counts[kind]++;
          continue;
        }
        assert.equal(thrown, undefined, where);
        counts.accepted++;
      } else if (faults.includes('a row step that runs twice')) {
        const rowStep = rowStepOf(call, 6 * index);
        member.restart(rowStep);
        restarted.restart(rowStep);
        next.rows.forEach(rowStep);
        counts.rowSteps++;
      }
      const rows = plainPosts(next.rows).range();
      assert.deepEqual(member.content, encode([next.data, rows]), `the states differ ${where}`);
      const byUntil = Reflect.get(member.tracked.raw.posts, 'byUntil');
      assert.ok(
        rows.every(({ id, until }) => byUntil.range({ prefix: [until] }).some((row: Post) => row.id === id)),
        `the index differs ${where}`,
      );
      plain = next;
    }
  }
  return counts;
}

function errorOf(work: () => void): unknown {
  try {
    return work();
  } catch (error) {
    return error;
  }
}

describe('a generated handler', () => {
  it('leaves the same state as on plain values, or fails and changes nothing, whatever a member has cached', async () => {
    const counts = await compare(NEWEST_FORMAT, Object.keys(FAULTY) as Fault[], 150);
    const { accepted, thrown, shared, lost, other, rowSteps } = counts;
    assert.ok(accepted > thrown + shared + lost + other, JSON.stringify(counts));
    assert.ok(Math.min(thrown, shared, lost, other, rowSteps) >= 20, JSON.stringify(counts));
  });

  it('is hardly ever refused if it moves objects and writes its changes of rows, in log format 9 too', async () => {
    for (const format of [9, NEWEST_FORMAT] as const) {
      const { accepted, shared, lost, other } = await compare(format, [], 30);
      assert.deepEqual([shared, lost], [0, 0]);
      assert.ok(accepted > 20 * other, `${other} calls were refused, and ${accepted} accepted`);
    }
  });

  for (const fault of Object.keys(FAULTY) as Fault[]) {
    it(`finds ${fault} by the rules of log format 9`, async () => {
      const message = fault.includes('half') ? /^a failed call has changed the state/ : /^the states differ/;
      await assert.rejects(compare(9, [fault], 300), { message });
    });
  }
});
