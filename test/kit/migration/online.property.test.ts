import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { hashOf } from '../../../src/kit/encoding/mod.ts';
import { sharingCore } from '../../../src/kit/host/machine/snapshot.ts';
import { encodeSnapshot, migratedCore, migrationReportOf, ServiceCore } from '../../../src/kit/host/mod.ts';
import { Conversions } from '../../../src/kit/host/switch/conversions.ts';
import { defineService, each, type Table, table } from '../../../src/kit/mod.ts';
import { Place, type TableStore } from '../../../src/kit/table/mod.ts';
import { randomOf, SEED } from '../table/model.ts';

// biome-ignore lint/suspicious/noExplicitAny: each change has its own rows
type Row = any;

const FIELDS = {
  id: z.int(),
  owner: z.string(),
  at: z.date(),
  code: z.int().nullable(),
  cents: z.int(),
  note: z.string().optional(),
  words: z.array(z.string()).optional(),
  tags: z.array(z.object({ name: z.string() })).optional(),
  counts: z.map(z.string(), z.int()),
};
const INDEXES = { key: 'id', indexes: { byOwner: ['owner', 'at'], byCents: 'cents', byWord: each('words') } };

interface Change {
  /** The fields of the next schema that differ; undefined removes one. */
  readonly fields?: Record<string, z.ZodType | undefined>;
  readonly options?: object;
  readonly convert?: (row: Row) => Row;
  readonly isFilled?: true;
}

const CHANGES: Record<string, Change> = {
  'adds a field': { fields: { currency: z.string().default('EUR') }, isFilled: true },
  'gives an optional field a default': { fields: { note: z.string().default('') }, isFilled: true },
  'adds a nested field': {
    fields: { tags: z.array(z.object({ name: z.string(), weight: z.int().default(1) })).optional() },
    isFilled: true,
  },
  'adds a field with an index': {
    fields: { stage: z.string().default('new') },
    options: { indexes: { ...INDEXES.indexes, byStage: ['stage', 'cents'] } },
    isFilled: true,
  },
  'renames an indexed field': {
    fields: { owner: undefined, buyer: z.string() },
    options: { indexes: { byOwner: ['buyer', 'at'], byCents: 'cents' } },
    convert: ({ owner, ...row }) => ({ ...row, buyer: owner }),
  },
  'retypes an indexed field': {
    fields: { cents: z.bigint() },
    convert: (row) => ({ ...row, cents: BigInt(row.cents) }),
  },
  'changes an indexed field of a few rows': {
    convert: (row) => (row.cents === 77 ? { ...row, owner: 'nobody' } : row),
  },
  'retypes the key': { fields: { id: z.string() }, convert: (row) => ({ ...row, id: `#${row.id}` }) },
  'changes the key': { options: { key: 'code' }, convert: (row) => ({ ...row, code: row.code ?? -1 - row.id }) },
  'removes a field': { fields: { note: undefined }, convert: ({ note: _, ...row }) => row },
  'adds an index': { options: { indexes: { ...INDEXES.indexes, byTime: 'at' } } },
  'adds a unique index': { options: { unique: { byCode: 'code' } } },
  'adds a unique index on a renamed field': {
    fields: { code: undefined, number: z.int().nullable() },
    options: { unique: { byNumber: 'number' } },
    convert: ({ code, ...row }) => ({ ...row, number: code }),
  },
  'adds an index of elements': { options: { indexes: { byWord: [each('words'), 'at'] } } },
  'renames an indexed array': {
    fields: { words: undefined, terms: z.array(z.string()).optional() },
    options: { indexes: { byWord: each('terms') } },
    convert: ({ words, ...row }) => ({ ...row, ...(words && { terms: words }) }),
  },
  'changes an indexed array of a few rows': {
    convert: (row) =>
      row.cents < 9 ? { ...row, words: row.words?.map((word: string) => `${word}s`) ?? ['none'] } : row,
  },
  'turns a field into an array with a unique index': {
    fields: { code: z.array(z.int().nullable()) },
    options: { unique: { byCode: each('code') } },
    convert: (row) => ({ ...row, code: [row.code, row.code && -row.code] }),
  },
  'changes an indexed date in place': {
    convert: (row) => {
      row.at.setTime(row.at.getTime() + 30);
      return row;
    },
  },
  'changes a date in the key in place': {
    options: { key: ['at', 'id'] },
    convert: (row) => ({ ...row, at: row.at.setTime(row.at.getTime() + 30) && row.at }),
  },
  'changes a Map in place': {
    convert: (row) => ({ ...row, counts: row.counts.set('views', row.counts.get('views') + 1) }),
  },
  'adds a field to the key': {
    fields: { tenant: z.string().default('main') },
    options: { key: ['tenant', 'id'] },
    isFilled: true,
  },
  'renames the key beside an index of elements': {
    fields: { id: undefined, slug: z.string() },
    options: { key: 'slug' },
    convert: ({ id, ...row }) => ({ ...row, slug: `order ${id}` }),
  },
  'drops an index': { options: { indexes: { byCents: 'cents' } } },
};

function declare({ fields = {}, options }: Change): Table<Row> {
  const shape = Object.entries({ ...FIELDS, ...fields }).filter(([, field]) => field !== undefined);
  return table(z.object(Object.fromEntries(shape)) as never, { ...INDEXES, ...options } as never) as never;
}

function serviceOf(orders: unknown, version: number, step?: unknown): AnyService {
  const parts = { version, migrate: step ? { 1: step } : {} };
  return defineService({ name: 'orders', state: () => ({ orders }), commands: {}, ...(parts as object) }) as never;
}

const fail = (error: Error) => assert.fail(error);

/** Writes as calls do, some of which are rolled back. No two rows ever have the same code, but codes move between them. */
function writerOf({ state }: ServiceCore, random: (below: number) => number, size: number): () => void {
  const rowOf = (id: number, code: number | null) => ({
    id,
    owner: `user ${random(9)}`,
    at: new Date(random(50)),
    code,
    cents: random(400),
    counts: new Map([['views', id % 5]]),
    ...(random(3) === 0 && { note: 'n'.repeat(random(random(40) ? 200 : 90_000)) }),
    ...(random(3) > 0 && { words: Array.from({ length: random(4) }, () => `word ${random(9)}`) }),
    ...(random(60) === 0 && { tags: [{ name: 'rare' }] }),
  });
  let lastCode = 0;
  const write = (orders: Table<Row> & { deleteRange(options: object): number }): void => {
    const [id, otherId] = [random(size), random(size)];
    const [row, other] = [orders.get(id), orders.get(otherId)];
    const choice = random(20);
    if (row === undefined) {
      orders.insert(rowOf(id, random(4) ? ++lastCode : null));
    } else if (choice === 0) {
      orders.deleteRange({ gte: id, limit: random(8) });
    } else if (choice < 4) {
      orders.delete(id);
    } else if (choice < 9 && other !== undefined) {
      orders.update(id, { code: other.code });
      orders.update(otherId, { code: row.code });
    } else {
      orders.update(id, choice < 14 ? { cents: random(400) } : ((() => rowOf(id, row.code)) as never));
    }
  };
  return () => {
    const { orders } = state.writable as { orders: never };
    for (let count = 1 + random(random(30) ? 4 : 300); count > 0; count--) {
      write(orders);
    }
    random(6) === 0 ? state.rollback() : state.commit();
  };
}

function contentOf(store: TableStore) {
  const entries = store.indexes.map(({ name, tree }) => {
    const keyAt = ({ page, slot }: Place) => page.keyAt(slot);
    return [name, Array.from({ length: tree.size }, (_, rank) => keyAt(tree.seek(rank, new Place())))];
  });
  return { rows: [...store.rows()], entries, hash: store.hash, length: store.length };
}

function check(change: Change, seed: number): void {
  const random = randomOf(seed);
  const size = 20 + random(500);
  const first = serviceOf(declare({}), 1);
  const old = new ServiceCore(first, first.state(), fail);
  const write = writerOf(old, random, size);
  for (let i = 0; i < size / 4; i++) {
    write();
  }
  const orders = declare(change);
  const { convert } = change;
  const next = serviceOf(orders, 2, convert && { orders: convert });
  const plan = { filled: change.isFilled ? ['orders'] : [], early: ['orders'] };
  const conversions = new Conversions(old, next, '', plan, true);
  for (let turns = random(60); turns > 0; turns--) {
    random(2) === 0 ? write() : conversions.step();
  }
  conversions.close();
  while (conversions.step()) {}

  const online = sharingCore(old, next, fail, old.state.raw, conversions);
  const replayed = sharingCore(old, next, fail, old.state.raw, { filled: plan.filled });
  const whole = (state: { orders: Table<Row> }) => ({ orders: orders.from(state.orders, convert ?? ((row) => row)) });
  const blocking = migratedCore(old, serviceOf(orders, 2, whole), fail);
  const storeIn = ({ state }: ServiceCore) => state.tables.get('orders')!;
  assert.deepEqual(contentOf(storeIn(online)), contentOf(storeIn(blocking)));
  assert.equal(hashOf(online.state.raw, 0), hashOf(blocking.state.raw, 0));
  assert.deepEqual(encodeSnapshot(online), encodeSnapshot(replayed));
  // Without the key, a comparison of whole states has to guess the pairs.
  if (
    convert !== undefined &&
    !/key/.test(JSON.stringify(Object.keys(change.options ?? {}))) &&
    !change.fields?.['id']
  ) {
    const { losses, collections } = conversions.comparisons.get('orders')!;
    const report = migrationReportOf(old, blocking);
    assert.deepEqual(
      [losses, collections[0]!.changedRows],
      [report.losses.map(({ isDeclared: _, ...loss }) => loss), report.collections[0]!.changedRows],
    );
  }
}

describe('A change of a table under random writes equals the same blocking migration, if it', () => {
  for (const [title, change] of Object.entries(CHANGES)) {
    it(title, () => {
      for (let seed = SEED; seed < SEED + 8; seed++) {
        assert.doesNotThrow(() => check(change, seed), `seed ${seed}`);
      }
    });
  }
});

describe('A table whose rows have more shapes than there are numbers', () => {
  it('is the same whenever its conversion has followed the writes', () => {
    const rows = table((row: Row) => row, { key: 'id' });
    const rowOf = (id: number, shape: number) => ({ id, [`field${shape}`]: id });
    const old = new ServiceCore(
      serviceOf(rows, 1),
      { orders: rows.from(Array.from({ length: 300 }, (_, id) => rowOf(id, id))) },
      fail,
    );
    const next = serviceOf(rows, 2, { orders: (row: Row) => ({ ...row, isNew: false }) });
    const conversions = new Conversions(old, next, '', { filled: [], early: ['orders'] }, false);
    while (conversions.step()) {}
    (old.state.writable as Row).orders.update(0, () => rowOf(0, 1000));
    old.state.commit();
    assert.equal(conversions.dependsOnOrder, true);
    conversions.close();
    const [online, replayed] = [conversions, undefined].map((work) =>
      sharingCore(old, next, fail, old.state.raw, work),
    );
    assert.deepEqual(encodeSnapshot(online!), encodeSnapshot(replayed!));
  });
});
