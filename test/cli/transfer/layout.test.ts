import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { mockTable } from './mock-table.ts';
import { afterAdvice, csvOf, imported, withField } from './one-column.ts';

const TEXT = withField(z.string());
const ROWS = [
  { id: 'a', b: 'x' },
  { id: 'c', b: 'y' },
];

describe('A quote in a cell without quotes', () => {
  it('is text', async () => {
    const cells = ['27" monitor', 'monitor 27"', 'the "best" one', 'say "hi"'];
    assert.deepEqual(await imported(z.string(), csvOf(cells)), cells);
    assert.deepEqual(await imported(z.string(), csvOf([...cells, '" a"'], ', ')), [...cells, ' a']);
  });

  it('does not shift the quotes of other cells', async () => {
    const { load, rows } = mockTable(z.object({ id: z.string(), b: z.string().nullable(), c: z.string().nullable() }));
    await load('id,b,c\n5",,""\n6","",\n');
    assert.deepEqual(rows(), [
      { id: '5"', b: null, c: '' },
      { id: '6"', b: '', c: null },
    ]);
  });

  it('is refused if it is the remains of a quoted cell', async () => {
    for (const cell of [
      '"27" monitor"',
      '"a"b',
      '""a',
      ' "a"',
      'a"',
      '27"" monitor',
      '27\\" monitor',
      '="007"',
      '"a\nr1,27" b',
    ]) {
      await assert.rejects(imported(z.string(), csvOf([cell])), /line 2: a quote /, cell);
    }
  });
});

describe('A line that is not data', () => {
  for (const [file, note] of [
    ['id,b\na,x\nid,b\nc,y\n', /line 3, which repeats the header/],
    ['"id","b"\na,x\n\ufeff"id","b"\nc,y\n', /line 3, which repeats the header/],
    ['\ufeffid,b\r\na,x\r\n\ufeffid,b\r\nc,y\r\n', /line 3, which repeats the header/],
    ['\ufeffid,b\r\na,x\r\nid,b\r\nc,y\r\n', /line 3, which repeats the header/],
    ['id,b\n--,-\na,x\nid,b\n--,-\nc,y\n', /line 2, which underlines the header.*line 4, which repeats/],
    ['id|b\n--+--\na|x\nc|y\n', /line 2, which underlines the header/],
  ] as const) {
    it(`is skipped with a note: ${JSON.stringify(file)}`, async () => {
      const { load, compare, rows, notes } = mockTable(TEXT);
      assert.equal((await load(file)).added, 2);
      assert.deepEqual(rows(), ROWS);
      assert.match(notes.join(), note);
      assert.deepEqual({ ...(await load(file)) }, { skipped: 2, added: 0 });
      assert.match((await compare(file)).shown.join(), /0 rows to add, 2 rows unchanged/);
    });
  }

  it('is a row in quotes, and dashes further down are one too', async () => {
    assert.deepEqual(await imported(z.string(), 'id,b\n"-","-"\n"id","b"\n--,--\n'), ['-', '--', 'b']);
  });

  it('is told from the row of an export that equals its header', async () => {
    for (const first of ['--', ':-', ' z']) {
      const [source, target] = [mockTable(TEXT), mockTable(TEXT)];
      for (const row of [
        { id: first, b: '' },
        { id: 'id', b: 'b' },
        { id: 'z', b: 'x' },
      ]) {
        source.mock.add(row);
      }
      await target.load(source.save('csv'));
      assert.deepEqual(target.rows(), source.rows());
      assert.match(target.notes.join(), /Line 3 has the names of the header/);
    }
  });

  it('does not keep an import from resuming that has stored it as a row', async () => {
    for (const start of ['--,-\na,x\n', 'a,x\nid,b\n']) {
      const { load, rows } = mockTable(TEXT);
      await load(`id,b\n${start.replace(/[^,\n]+/g, '"$&"')}`);
      const file = `id,b\n${start}c,y\nid,b\nd,z\n`;
      assert.deepEqual({ ...(await load(file)) }, { skipped: 1, added: 2 });
      assert.deepEqual({ ...(await load(file)) }, { skipped: 3, added: 0 });
      assert.equal(rows().length, 4);
    }
  });
});

describe('A first column without a name', () => {
  it('is skipped with a note if it counts the rows, as in pandas and R', async () => {
    for (const file of [
      ',id,b\n0,a,x\n1,c,y\n',
      '"","id","b"\n"1","a","x"\n"2","c","y"\n',
      ',id,b\n0,a,x\n,id,b\n0,c,y\n',
    ]) {
      const { load, rows, notes } = mockTable(TEXT);
      await load(file);
      assert.deepEqual(rows(), ROWS);
      assert.match(notes.join(), /Skipped the first column/);
    }
  });

  it('needs --skip if it may have data', async () => {
    const refusal = /line 3: the first column has no name.*--skip unnamed/;
    assert.deepEqual(await afterAdvice(z.string(), ',id,b\n0,a,x\n7,c,y\n', refusal, { skip: ['unnamed'] }), [
      'x',
      'y',
    ]);
  });
});

describe('A file whose layout would change its values', () => {
  const Named = z.object({ id: z.string(), b: z.string() });

  it('is refused at a header in another spelling or order, unless that is in quotes', async () => {
    for (const line of ['ID,B', 'b,id']) {
      await assert.rejects(mockTable(Named).load(`id,b\na,x\n${line}\n`), /line 3: it has the names of the header/);
    }
    const { load, rows } = mockTable(Named);
    await load('id,b\n"b","id"\n');
    assert.deepEqual(rows(), [{ id: 'b', b: 'id' }]);
  });

  it('is refused if its columns are aligned, as psql prints them', async () => {
    await assert.rejects(mockTable(Named).load(' id  | b\n-----+---\n a   | x\n'), /line 2: the columns are aligned/);
  });
});
