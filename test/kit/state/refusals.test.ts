import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { produce, setAutoFreeze } from 'immer';
// @ts-expect-error It has no types here.
import _ from 'lodash';
import { z } from 'zod';
import { encode, type LogFormat } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { table } from '../../../src/kit/table/mod.ts';

const Post = z.object({
  id: z.number(),
  views: z.number().default(0),
  likes: z.set(z.string()).default(() => new Set<string>()),
  until: z.date().optional(),
  votes: z.map(z.string(), z.object({ count: z.number() })).optional(),
  files: z.array(z.object({ bytes: z.instanceof(Uint8Array) })).optional(),
});
const posts = table(Post, { key: 'id', indexes: { byViews: 'views' } });
const order = (id: number) => ({ id, fills: [{ size: id }] });

const initial = () => ({
  queue: [order(1), order(2), order(3)],
  byId: new Map<unknown, unknown>([[4, order(4)]]),
  open: new Set<unknown>(),
  other: {} as Record<string, unknown>,
  bits: Uint8Array.of(1),
  since: new Date(0),
  posts: posts.from([1, 2], (id) => ({
    id,
    until: new Date(0),
    votes: new Map([['ada', { count: 1 }]]),
    files: [{ bytes: Uint8Array.of(1) }],
  })),
  log: posts.from([]),
});

type State = ReturnType<typeof initial>;
type Handler = (state: State) => unknown;

const contentOf = ({ posts, log, ...rest }: State) => encode([rest, posts.range(), log.range()]);

function committed(handler: Handler, format?: LogFormat): State {
  const tracked = new TrackedState(initial(), format);
  handler(tracked.writable);
  tracked.commit();
  return tracked.raw;
}

/** Returns the code and the message of the failure of a commit, which must have changed nothing. */
function refusalOf(handler: Handler): string {
  const tracked = new TrackedState(initial());
  const before = contentOf(tracked.raw);
  handler(tracked.writable);
  try {
    tracked.commit();
  } catch (error) {
    tracked.rollback();
    assert.deepEqual([contentOf(tracked.raw), tracked.hash], [before, 0]);
    return `${(error as { code?: string }).code} ${(error as Error).message}`;
  }
  return assert.fail(`accepted: ${handler}`);
}

describe('an object in two places', () => {
  it('fails the call, which names both', () => {
    const made = order(9);
    const cases: Array<[Handler, string]> = [
      [(s) => [s.byId.set(9, made), s.queue.push(made)], 'state.byId.get(9) and state.queue[3]'],
      [(s) => s.byId.set(1, s.queue[0]), 'state.queue[0] and state.byId.get(1)'],
      [(s) => [s.byId.set(1, s.queue[0]), s.queue.reverse()], 'state.queue[2] and state.byId.get(1)'],
      [(s) => s.open.add(s.queue[0]), 'state.queue[0] and state.open.has(...)'],
      [(s) => s.byId.set(1, { ...s.queue[0] }), 'state.queue[0].fills and state.byId.get(1).fills'],
      [(s) => s.byId.set(1, Array(2).fill([])), 'state.byId.get(1)[0] and state.byId.get(1)[1]'],
      [
        (s) =>
          s.byId.set(
            1,
            s.queue.filter(({ id }) => id > 2),
          ),
        'state.queue[2] and state.byId.get(1)[0]',
      ],
      [(s) => s.byId.set(1, _.keyBy(s.queue, 'id')), "state.queue[0] and state.byId.get(1)['1']"],
      [(s) => s.byId.set(1, Object.freeze([s.queue[0]])), 'state.queue[0] and state.byId.get(1)[0]'],
      [(s) => s.byId.set(1, Object.freeze([made])).set(2, made), 'state.byId.get(1)[0] and state.byId.get(2)'],
      [(s) => s.byId.set(1, s.queue[2]!.fills).set(3, s.queue.pop()), 'state.byId.get(3).fills and state.byId.get(1)'],
      [
        (s) => [s.queue[2]!.fills.push(made.fills[0]!), s.byId.set(3, s.queue.pop()).set(9, made)],
        'state.byId.get(9).fills[0] and state.byId.get(3).fills[1]',
      ],
    ];
    for (const [handler, paths] of cases) {
      assert.equal(refusalOf(handler).split(' are the same object')[0], `NOT_PLAIN_DATA ${paths}`);
    }
  });

  it('is avoided by the copy that the error advises', () => {
    assert.match(
      refusalOf((s) => s.byId.set(1, s.queue[0])),
      /refer to it by an id, or store a copy: \{ \.\.\.object \}$/,
    );
    assert.match(
      refusalOf((s) => s.byId.set(1, { ...s.queue[0] })),
      /\[\.\.\.array\]$/,
    );
    const { byId } = committed((s) => s.byId.set(1, { ...s.queue[0], fills: [{ ...s.queue[0]!.fills[0] }] }));
    assert.deepEqual(byId.get(1), order(1));
  });

  it('is no obstacle to moving, reordering and rebuilding objects', (t) => {
    setAutoFreeze(false);
    t.after(() => setAutoFreeze(true));
    const handlers: Handler[] = [
      (s) => s.byId.set(1, s.queue.shift()),
      (s) => [s.byId.set(1, s.queue[0]), s.queue.shift()],
      (s) => [s.byId.set(1, s.queue[0]), s.byId.delete(1)],
      (s) => s.byId.set(5, s.byId.get(4)).delete(4),
      ({ queue }) => ([queue[0], queue[2]] = [queue[2]!, queue[0]!]),
      ({ queue }) => [queue.push(order(0)), queue.sort((a, b) => a.id - b.id)],
      ({ queue }) => [_.reverse(queue), _.remove(queue, { id: 2 }), Array.prototype.unshift.call(queue, order(0))],
      (s) => (s.queue = s.queue.filter(({ id }) => id !== 2)),
      (s) => (s.queue = s.queue.map((each) => ({ ...each, id: 0 }))),
      (s) => (s.queue = [order(0), ..._.sortBy(s.queue, 'id')]),
      (s) => ([s.other['a'], s.queue] = _.partition(s.queue, { id: 1 })),
      (s) => (s.queue = produce(s.queue, (draft) => void draft[1]!.fills.push({ size: 5 }))),
      (s) => (s.other = _.cloneDeep({ queue: s.queue })),
      (s) => (s.byId = new Map([...s.byId, [5, order(5)]])),
      (s) => [s.queue[0]!.fills.push(s.queue.pop()!.fills[0]!), s.byId.set(1, s.queue.shift())],
      (s) => [s.queue[0]!.fills.push(s.queue[1]!.fills[0]!), s.queue.shift()],
    ];
    for (const handler of handlers) {
      const plain = initial();
      handler(plain);
      assert.deepEqual(contentOf(committed(handler)), contentOf(plain), String(handler));
    }
  });

  it('may be a date, a byte array, a row or a frozen constant', () => {
    const constant = Object.freeze({ tags: ['new'] });
    const { other } = committed((s) => {
      const row = s.posts.get(1)!;
      const values = [s.since, s.bits, row, row.likes, constant];
      Object.assign(s.other, { first: values, second: [...values] });
    });
    assert.deepEqual(other['first'], other['second']);
    assert.notEqual((other['first'] as unknown[])[4], (other['second'] as unknown[])[4]);
  });
});

describe('a change to the copy of a row', () => {
  const like = <Row extends { likes: Set<string> }>(row: Row | undefined, name: string = 'ada'): Row => {
    row!.likes.add(name);
    return row!;
  };

  it('fails the call if it is not written, however the handler has got the row', () => {
    const cases: Array<[Handler, string]> = [
      [({ posts }) => like(posts.get(1)), 'likes'],
      [({ posts }) => posts.range()[0]!.until!.setTime(5), 'until'],
      [({ posts }) => posts.page().rows[0]!.votes!.get('ada')!.count++, 'votes'],
      [({ posts }) => posts.byViews.get(0)!.files![0]!.bytes.fill(7), 'files'],
      [({ posts }) => posts.scan().forEach((row) => void like(row)), 'likes'],
      [({ posts }) => like(posts.update(1, { views: 1 })), 'likes'],
      [({ posts }) => like(posts.upsert({ id: 1 })), 'likes'],
      [({ posts }) => posts.delete(1) && like(posts.insert({ id: 1 })), 'likes'],
      [({ posts }) => posts.update(1, { views: like(posts.get(1)).likes.size }), 'likes'],
      [({ posts }) => [like(posts.get(1)), posts.update(1, like(posts.get(1), 'bob'))], 'likes'],
      [({ posts, log }) => log.insert(like(posts.get(1))), 'likes'],
      [({ posts }) => posts.get(1)!.likes.add(new (class {})() as never), 'likes'],
      [({ posts }) => [posts.get(1)].map((row) => [posts.update(1, like(row)), like(row, 'bob')]), 'likes'],
    ];
    for (const [handler, field] of cases) {
      assert.equal(
        refusalOf(handler),
        `READ_ONLY_STATE state.posts.get(1).${field} was changed, but a row is a copy, and the change was not stored; write it with state.posts.update(1, { ${field}: changed }), or copy the value before you change it`,
      );
    }
  });

  it('is stored by a write, in each form', () => {
    const handlers: Handler[] = [
      ({ posts }) => posts.update(1, { likes: like(posts.get(1)).likes }),
      ({ posts }) => posts.update(1, like(posts.get(1))),
      ({ posts }) => posts.update(1, (row) => like(row)),
      ({ posts }) => posts.upsert(like(posts.get(1))),
      ({ posts }) =>
        posts
          .range()
          .map((row) => like(row))
          .map((row) => posts.update(row.id, row)),
      ({ posts }) => posts.update(1, { likes: new Set([...like(like(posts.get(1), 'bob')).likes].slice(1)) }),
      ({ posts }) =>
        [like(posts.get(1))].map(({ likes }) => posts.get(1) && posts.update(1, { likes: new Set(likes) })),
      ({ posts }) => [posts.get(1)].map((row) => [posts.update(1, { likes: new Set(['ada']) }), like(row)]),
      ({ posts }) => posts.upsert({ ...like(posts.get(2)), id: 1 }),
    ];
    for (const handler of handlers) {
      assert.deepEqual(committed(handler).posts.get(1)!.likes, new Set(['ada']), String(handler));
    }
  });

  it('is allowed if it is undone, if the row is deleted, and in a query', () => {
    assert.equal(committed(({ posts }) => like(posts.get(1)).likes.clear()).posts.get(1)!.likes.size, 0);
    assert.equal(committed(({ posts }) => like(posts.get(1)) && posts.delete(1)).posts.size, 1);
    const tracked = new TrackedState(initial());
    assert.equal(tracked.query(({ posts }) => like(posts.get(1))).likes.size, 1);
    tracked.commit();
    assert.equal(tracked.raw.posts.get(1)!.likes.size, 0);
  });

  it('is found after a scan of more rows than a call keeps', () => {
    const files = [{ bytes: new Uint8Array(500_000) }];
    const refusal = refusalOf(({ posts }) => {
      posts.update(2, { files });
      like(posts.get(1));
      for (let i = 0; i < 40; i++) {
        posts.get(2);
      }
    });
    assert.match(refusal, /state\.posts\.get\(1\)\.likes was changed/);
  });

  it('is dropped in log format 9', () => {
    assert.equal(committed(({ posts }) => like(posts.get(1)), 9).posts.get(1)!.likes.size, 0);
  });
});

describe('a commit', () => {
  const transferred = ({ buffer }: Uint8Array) => new Uint8Array((buffer as ArrayBuffer).transfer(2));
  const grow: Handler = (s) => [s.byId.delete(4), (s.bits = transferred(s.bits))];

  it('stores a byte array that was grown by a transfer', () => {
    const { byId, bits } = committed(grow);
    assert.deepEqual([byId.size, bits], [0, Uint8Array.of(1, 0)]);
  });

  it('changes nothing if the state keeps a byte array whose buffer was transferred or resized', () => {
    const advice = 'is a byte array whose buffer was transferred or resized; assign a new array to it afterwards';
    assert.equal(
      refusalOf((s) => [s.byId.delete(4), s.since.setTime(1), transferred(s.bits)]),
      `NOT_PLAIN_DATA state.bits ${advice}`,
    );
    for (const length of [1, 3]) {
      const buffer = new ArrayBuffer(2, { maxByteLength: 3 });
      assert.equal(
        refusalOf((s) => [s.byId.delete(4), (s.bits = new Uint8Array(buffer)), buffer.resize(length)]),
        `NOT_PLAIN_DATA state.bits ${advice}`,
      );
    }
  });

  it('changes nothing if a date cannot be read', () => {
    const getTime = () => 1n;
    assert.match(
      refusalOf((s) => [s.byId.delete(4), Object.assign(s.since, { getTime })]),
      /BigInt/,
    );
  });

  it('stays half applied in log format 9', () => {
    const tracked = new TrackedState(initial(), 9);
    grow(tracked.writable);
    assert.throws(() => tracked.commit(), TypeError);
    tracked.rollback();
    assert.deepEqual([tracked.raw.byId.size, tracked.raw.bits], [0, Uint8Array.of(1)]);
  });
});

describe('a rollback', () => {
  it('restores an array that the handler was changing when the stack ran out', () => {
    const tracked = new TrackedState({ list: [1, 2, 3] });
    const { list } = tracked.writable;
    let attempts = 0;
    const descend = (): void => {
      try {
        descend();
      } catch (error) {
        // Each level has a little more stack, so that one of them ends at each point of the change.
        if (attempts++ < 500) {
          list.splice(1, 1, 7, 8);
          throw error;
        }
      }
    };
    descend();
    tracked.rollback();
    assert.deepEqual(tracked.raw.list, [1, 2, 3]);
  });
});
