import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import type { ImportRequest } from '../../../src/kit/host/mod.ts';
import { mockTable } from './mock-table.ts';

const Account = z.object({
  id: z.string(),
  price: z.bigint(),
  paid: z.boolean().default(false),
  b: z.string().optional(),
  pin: z.string(),
  cards: z.array(z.record(z.string(), z.unknown())).default([]),
});
const FIRST = {
  id: '1',
  price: 10n,
  paid: true,
  b: 'note',
  pin: 'secret',
  cards: [{ pin: { secretKey: 'secret' }, n: 1 }],
};
const SECOND = { id: '2', price: 20n, paid: false, pin: 'secret', cards: [] };

function filled(): ReturnType<typeof mockTable> {
  const table = mockTable(Account, {}, ['pin']);
  table.mock.add(FIRST);
  table.mock.add(SECOND);
  return table;
}

describe('An import with --replace', () => {
  it('shows the difference first, and keeps the fields that the file lacks', async () => {
    const { compare, rows } = filled();
    const { replacer, shown } = await compare('id,price,b\n1,11,\n2,20,\n');
    assert.deepEqual(shown, [
      "line 2: id = '1'",
      '    price: 10n -> 11n',
      "    b: 'note' -> (missing)",
      "Table 'rows': 1 row to replace (price in 1, b in 1), 0 rows to add, 1 row unchanged.",
    ]);
    assert.deepEqual(rows(), [FIRST, SECOND]);
    await replacer.apply();
    const { b: _, ...kept } = FIRST;
    assert.deepEqual(rows(), [{ ...kept, price: 11n }, SECOND]);
  });

  it('adds new rows, and shows nothing of hidden fields', async () => {
    const { compare, rows, traffic } = filled();
    const file = '{"id":1,"pin":"secret2","cards":[{"n":2}]}\n{"id":3,"price":30,"pin":"secret"}';
    const { replacer, shown } = await compare(file, { format: 'jsonl' });
    assert.deepEqual(shown.slice(1, -1), [
      '    pin: (hidden) -> (hidden)',
      '    cards.0.pin: (hidden) -> (missing)',
      '    cards.0.n: 1 -> 2',
      "line 2: id = '3' is new",
    ]);
    await replacer.apply();
    assert.deepEqual({ ...replacer }, { added: 1, replaced: 1 });
    assert.deepEqual(rows(), [
      { ...FIRST, pin: 'secret2', cards: [{ n: 2 }] },
      SECOND,
      { ...SECOND, id: '3', price: 30n },
    ]);
    const visible = JSON.stringify(traffic, (key, value) => (key === 'pin' || typeof value === 'bigint' ? 0 : value));
    assert.doesNotMatch(visible, /secret/);
  });

  it('shows where long text differs', async () => {
    const { mock, compare } = filled();
    mock.add({ ...SECOND, id: '3', b: `${'x'.repeat(500)}old` });
    assert.match((await compare(`id,b\n3,${'x'.repeat(500)}new`)).shown[1]!, /xold' -> .*xnew'$/);
  });

  for (const [name, change] of Object.entries({
    changed: ({ mock }) => mock.pay('2'),
    deleted: ({ mock }) => mock.remove('2'),
    added: ({ mock }) => mock.add({ ...SECOND, id: '3' }),
  } satisfies Record<string, (table: ReturnType<typeof filled>) => unknown>)) {
    it(`does not overwrite a row that was ${name} after it was shown`, async () => {
      const table = filled();
      const file = 'id,price,paid,pin\n1,5,true,a\n2,5,false,b\n3,5,false,c\n';
      const { replacer } = await table.compare(file);
      change(table);
      const contested = name === 'added' ? '3' : '2';
      const meanwhile = table.mock.state.rows.get(contested);
      await assert.rejects(replacer.apply(), /line [34]: this row has changed/);
      assert.deepEqual(table.mock.state.rows.get(contested), meanwhile);
      const again = await table.compare(file);
      assert.doesNotMatch(again.shown.join(), /line 2/);
      await again.replacer.apply();
      assert.deepEqual(
        table.rows().map(({ price }) => price),
        [5n, 5n, 5n],
      );
    });
  }

  it('does not write what the file has got after it was shown', async () => {
    const { compare, rows } = filled();
    let file = 'id,price\n1,11';
    const { replacer } = await compare('', { read: () => [Buffer.from(file)] });
    file = 'id,price\n1,99';
    await assert.rejects(replacer.apply(), /line 2: this row has changed/);
    file = 'id,price\n';
    await assert.rejects(replacer.apply(), /has lost rows/);
    assert.deepEqual(rows(), [FIRST, SECOND]);
  });

  it('is suggested for a file that lacks a field, unless a column is misspelled', async () => {
    const { compare, load } = filled();
    await assert.rejects(load('id,price\n1,11'), /no column for field 'pin'.*only --replace can leave it out/);
    await (await compare('id,price\n1,11')).replacer.apply();
    await assert.rejects(load('id,prise,pin\n3,1,x'), /field 'price'.*If column 'prise' is meant, rename it/);
    await load('id,price,pin\n3,1,x');
  });

  it('refuses a bad or repeated row before it changes any', async () => {
    const { compare, rows } = filled();
    await assert.rejects(compare('id,price\n1,11\n2,abc'), /line 3: column 'price' has 'abc'/);
    await assert.rejects(compare('id,price\n1,11\n3,1'), /line 3: there is no column for field 'pin'/);
    await assert.rejects(compare('id,price\n1,11\n1,12'), /line 3: id = '1' is also on line 2/);
    await assert.rejects(compare('id,paid\n1,'), /line 2: column 'paid' is empty/);
    assert.deepEqual(rows(), [FIRST, SECOND]);
  });

  it('splits a difference that is too long for one answer', async () => {
    const { load, compare, rows } = mockTable(z.object({ id: z.string(), b: z.string() }), { maxResultLength: 1024 });
    const fileOf = (text: string): string =>
      `id,b\n${Array.from({ length: 200 }, (_, i) => `r${i},${text.repeat(120)}\n`).join('')}`;
    await load(fileOf('a'));
    await (await compare(fileOf('b'))).replacer.apply();
    assert.equal(rows().filter(({ b }) => b === 'b'.repeat(120)).length, 200);
  });
});

describe('An importer that knows only format 6', () => {
  const mark = ['file', 1, 'digest'] as const;

  it('still imports, with the checks of format 7', async () => {
    const { send, rows } = mockTable(
      z.object({
        id: z.string(),
        b: z.array(z.array(z.object({ qty: z.number().default(1) }))),
        c: z.coerce.date().optional(),
      }),
    );
    const request = (row: object, isText: boolean): ImportRequest => ({ table: 'rows', rows: [row], isText, mark });
    for (const [row, isText, details] of [
      [{ id: 'a', b: [[{ quantity: 5 }]] }, false, /'b.0.0.quantity' is dropped/],
      [{ id: 'a', b: [], c: null }, false, /'c' is changed/],
      [{ id: ['a'], b: [[[{ quantity: 5 }]], 'text'] }, true, /'b.0.0.quantity' is dropped/],
    ] as const) {
      await assert.rejects(send(request(row, isText)), { code: 'INVALID_ROW', details });
    }
    await send(request({ id: [1, 1n, true, '1'], b: [[[{ qty: 5 }]], 'text'], c: [undefined, null, ''] }, true));
    assert.deepEqual(rows(), [{ id: '1', b: [[{ qty: 5 }]] }]);
  });
});
