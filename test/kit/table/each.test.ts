import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { look } from '../../../src/kit/history/look.ts';
import { Values } from '../../../src/kit/history/values.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { each, storeOf, table, withDeclaredTables } from '../../../src/kit/table/mod.ts';
import { mockTable } from '../../cli/transfer/mock-table.ts';

const Post = z.object({ id: z.number(), tags: z.array(z.string()).nullish(), links: z.array(z.number()).default([]) });
const posts = table(Post, { key: 'id', indexes: { byTag: each('tags'), byLink: [each('links'), 'id'] } });
const untyped = (options: object) => table((row: Record<string, never>) => row, { key: 'id', ...options } as never);
const ids = (rows: Iterable<{ id: number }>) => Array.from(rows, ({ id }) => id);

function blog() {
  const rows = [
    { id: 1, tags: ['b', 'a', 'b'], links: [7, 8] },
    { id: 2, tags: ['b'] },
    { id: 3, tags: null },
    { id: 4 },
  ];
  return new TrackedState({ posts: posts.from(rows) }).writable.posts;
}

describe('An index on each element of an array', () => {
  it('has a row once for each distinct element, with the type of the elements', () => {
    const { byTag, byLink } = blog();
    assert.deepEqual([ids(byTag), ids(byTag.range({ prefix: ['b'] })), byLink.get([8, 1])?.id], [[1, 1, 2], [1, 2], 1]);
    // @ts-expect-error
    assert.equal(byLink.count({ prefix: ['7'] }), 0);
  });

  it('lets deleteRange count each row once, and checks its bounds against the elements', () => {
    const rows = blog();
    assert.throws(() => rows.byLink.deleteRange({ lt: 'z' as never }), /pass a Number, as field 'links' has/);
    assert.deepEqual([rows.byTag.deleteRange({ gte: 'a' }), ids(rows), rows.byLink.count()], [2, [3, 4], 0]);
  });

  it('refuses a declaration that it cannot serve', () => {
    // @ts-expect-error
    assert.throws(() => table(Post, { key: each('tags') }), /each\(\) in its key/);
    assert.throws(() => table(Post, { key: 'id', indexes: { by: [each('tags'), each('links')] } }), /each\(\) twice/);
    // @ts-expect-error
    const wrong = table(Post, { key: 'id', indexes: { by: each('id') } });
    assert.throws(() => wrong.from([{ id: 1 }]), { code: 'INVALID_KEY', message: /field 'id' .* is not an array/ });
  });

  it('is what the error for a plain index on an array advises', () => {
    const state = { rows: untyped({}).from([{ id: 1, tags: ['a'] } as never]) };
    const deploy = (by: unknown) => withDeclaredTables(state, { rows: untyped({ indexes: { by } }) });
    assert.throws(() => deploy('tags'), /is an array; index its elements with each\('tags'\), [^.]*$/);
    assert.doesNotThrow(() => deploy(each('tags')));
  });

  it('refuses elements that cannot be keys or take too much space, and changes nothing', () => {
    const rows = new TrackedState({ rows: untyped({ indexes: { by: [each('list'), 'text'] } }).from([]) }).writable
      .rows;
    const text = 'x'.repeat(1000);
    const insert = (list: unknown) => rows.insert({ id: 1, text, list } as never);
    assert.throws(() => insert([1, {}]), { code: 'INVALID_KEY', message: /field 'list'/ });
    assert.throws(() => insert([...Array(5000).keys()]), /5000 elements .* more than 4194304 bytes/);
    assert.equal(storeOf(rows)!.length, 0);
    assert.doesNotThrow(() => insert(Array(5000).fill(1)));
  });

  it('is not added as unique to rows that share an element', () => {
    const withUnique = untyped({ unique: { by: each('list') } });
    const rowsOf = (...lists: unknown[][]) => lists.map((list, id) => ({ id, list }) as never);
    assert.equal(withUnique.from(rowsOf([1, 1, null], [2, null])).size, 2);
    assert.throws(() => withUnique.from(rowsOf([1, 2], [3, 2])), { code: 'DUPLICATE_KEY', message: /list = 2$/ });
  });

  it("finds rows in an operator's paths", () => {
    const state = { posts: posts.from(blog()) };
    const { children } = look(new Values(), state, 'posts.byTag.get("b")', { position: 0, timeMs: 0 }, {});
    assert.deepEqual(
      children.map(({ path }) => path),
      ['posts.get(1)', 'posts.get(2)'],
    );
  });

  it('follows an import, also one that replaces rows', async () => {
    const schema = z.object({ id: z.string(), tags: z.array(z.string()) });
    const { load, compare, mock } = mockTable(schema, {}, [], {}, { byTag: each('tags') });
    const tagged = (tag: string) => Reflect.get(mock.state.rows, 'byTag').count({ prefix: [tag] });
    await load('id,tags\na,"[""x"",""y""]"\nb,"[""y""]"\n');
    assert.deepEqual(['x', 'y', 'z'].map(tagged), [1, 2, 0]);
    await (await compare('id,tags\na,"[""z""]"\n')).replacer.apply();
    assert.deepEqual(['x', 'y', 'z'].map(tagged), [0, 1, 1]);
  });
});
