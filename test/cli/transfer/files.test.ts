import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type } from 'arktype';
import { parse } from 'csv-parse/sync';
import * as fc from 'fast-check';
import { z } from 'zod';
import { mockTable } from './mock-table.ts';

const HEADER = 'id,ownerName,price,at,paid\n';
const FILE = `${HEADER}007,Zoë,-1.5,2026-01-31,true\n8,42,20,2026-02-01T10:00:00+01:00,\n`;
const SEMICOLONS = FILE.replaceAll(',', ';');
const ROWS = [
  { id: '007', ownerName: 'Zoë', price: -1.5, at: new Date('2026-01-31'), paid: true },
  { id: '8', ownerName: '42', price: 20, at: new Date('2026-02-01T09:00Z') },
];

describe('An imported file', () => {
  for (const [name, file] of Object.entries({
    commas: FILE,
    'a space after each comma': FILE.replaceAll(',', ', '),
    semicolons: SEMICOLONS,
    'a byte order mark': `\ufeff${FILE}`,
    tabs: FILE.replaceAll(',', '\t'),
    CRLF: FILE.replaceAll('\n', '\r\n'),
    CR: FILE.replaceAll('\n', '\r').trim(),
    'empty rows': FILE.replaceAll('\n', '\n\n,,,,\n'),
    'empty columns': FILE.replaceAll('\n', ',,\n'),
    'a title': `Orders of 5" disks, by, id\n\n${SEMICOLONS}`,
    'sep=': `sep=^\n${FILE.replaceAll(',', '^')}`,
    'other letter case': FILE.replace(HEADER, 'ID, Owner Name,PRICE,At,Paid\n').replace('true', 'TRUE'),
  })) {
    it(`may have ${name}`, async () => {
      const { load, rows } = mockTable();
      await load(file);
      assert.deepEqual(rows(), ROWS);
    });
  }

  for (const [file, message] of [
    [Buffer.from(FILE, 'latin1'), /line 2: the file is not UTF-8.*windows-1252/],
    [Buffer.from(`\ufeff${FILE}`, 'utf16le'), /line 1: the file is not UTF-8.*UTF-16/],
    [Buffer.from(FILE, 'utf16le').swap16(), /line 1: the file is not UTF-8 text/],
    [Buffer.concat([Buffer.from(FILE), Buffer.of(0xc3)]), /line 4: the file is not UTF-8/],
    ['', /line 1: there is no header/],
    [FILE.replace(HEADER, ''), /line 1: there is no header with the key \(id\)/],
    [FILE.replace('paid', 'price'), /line 1: two columns are named 'price'/],
    [FILE.replace('paid', 'payd'), /line 2: the table has no field 'payd'.*paid/],
    ['id\n1', /line 2: .*field 'ownerName'/],
    [FILE.replace('2026-01-31', '01/02/2026'), /line 2: column 'at' has '01\/02\/2026'.*--date-order/],
    [FILE.replace('2026-01-31', '31/01/26'), /line 2: column 'at' has '31\/01\/26'.*--dates at=.*--date-order/],
    [FILE.replace('2026-01-31', '31/31/2026'), /line 2: column 'at' has '31\/31\/2026'.*Write a date as/],
    [FILE.replace('+01:00', ''), /line 3: column 'at'.*zone/],
    [FILE.replace('01-31', '02-30'), /line 2: column 'at'/],
    [FILE.replace('-1.5', '-200'), /line 2: column 'price' has '-200': Too small/],
    [FILE.replace('-1.5', '1.5 kg'), /line 2: column 'price' has '1.5 kg'.*Write it as -1234.5/],
    [FILE.replace('-1.5', ''), /line 2: column 'price' is empty/],
    [FILE.replace('-1.5', '9007199254740993'), /line 2: .*lose digits/],
    [FILE.replace('-1.5', '007'), /line 2: .*'007'.*lose digits/],
    [FILE.replace('007', '1.23457E+15'), /line 2: .*dropped digits/],
    [FILE.replace(',20,', ',20,5,'), /line 3: cell 6/],
    [`${FILE}Total,18.5`, /line 4: it has 2 of 5 cells/],
    [FILE.replace('42', '"42'), /line 3: a quote is not closed/],
    [FILE.replace('42', '"4"2'), /line 3: a quote is inside/],
    [FILE.replace('Zoë', '"a\r\nb"').replace('\n8', '\n\n007'), /line 5: id = '007' is already in the table/],
    [FILE.replace('Zoë', 'x'.repeat(140_000)), /line 2: .*too long; a row must fit into one call/],
  ] as const) {
    it(`is refused with ${message.source}`, () => assert.rejects(mockTable().load(file), message));
  }

  it('needs --decimal for a number that depends on the locale', async () => {
    for (const [cell, decimal] of [
      ['1,234', 'comma'],
      ['1.234', 'point'],
    ] as const) {
      const { load, rows } = mockTable();
      const file = SEMICOLONS.replace(';20;', `;${cell};`).replace('-1.5', '1');
      await assert.rejects(load(file), /line 3: .*--decimal/);
      await load(file, { decimal });
      assert.equal(rows()[1]!.price, 1.234);
    }
  });

  it('is not converted by the coercions of a schema', async () => {
    const { load, rows } = mockTable(z.object({ id: z.coerce.string(), at: z.coerce.date() }));
    await assert.rejects(load('id,at\n1.50,2026-01-31\n2,01/02/2026'), /line 3: column 'at'/);
    assert.deepEqual(rows(), [{ id: '1.50', at: new Date('2026-01-31') }]);
  });

  it('gets its types from any Standard Schema', async () => {
    const { load, rows } = mockTable(type({ id: 'string', n: 'bigint', note: 'string | null' }));
    await load("ID,N,Note\n1,2,\n2,3,'tis");
    assert.deepEqual(rows(), [
      { id: '1', n: 2n, note: null },
      { id: '2', n: 3n, note: "'tis" },
    ]);
  });

  it('names the bad line of JSON Lines', async () => {
    for (const bad of [
      '{"id":',
      '[]',
      '{"id":true}',
      '{"id":"a"}',
      '{"id":"b","n":1,"n":2}',
      '{"id":"b","n":{"$bigint":1}}',
    ]) {
      const { load } = mockTable(z.looseObject({ id: z.string() }));
      await assert.rejects(load(`\ufeff{"id":"a"}\r\n\r\n${bad}`, { format: 'jsonl' }), /line 3: /);
    }
  });
});

describe('An exported file', () => {
  const words = ['007', '1', '1.5', '1.2E+15', 'null', 'NULL', 'true', '2026-01-31', '[]', '\\u0000', '\ud800', 'é'];
  const text = fc.string({ unit: fc.constantFrom(...words, ...'=+-@\'"\t\r\n\0 ,;\ufeff'), maxLength: 4 });
  const date = fc.date({ noInvalidDate: true });
  const leaf = fc.oneof(
    text,
    fc.double(),
    fc.integer(),
    fc.bigInt(),
    fc.boolean(),
    date,
    fc.uint8Array(),
    fc.constant(null),
  );
  const any = fc.oneof(
    text,
    leaf,
    leaf.map((it) => ({ $a: [it, new Map([['k', new Set([it])]])] })),
  );
  const names = ['=a', 'b;-c', ' d\n', 'ID', "'1"];
  const loose = fc.record({ id: text, ...Object.fromEntries(names.map((it) => [it, any])) }, { requiredKeys: ['id'] });
  const typed = fc.record(
    { id: text, a: fc.option(text), b: fc.option(fc.bigInt()), c: text },
    { requiredKeys: ['id', 'b', 'c'] },
  );
  const Typed = z.object({ id: z.string(), a: z.string().nullish(), b: z.bigint().nullable(), c: z.string() });

  for (const [name, schema, row] of [
    ['without', (it: object) => it, loose],
    ['with', Typed, typed],
  ] as const) {
    it(`gives the same rows and has no formula, ${name} a schema`, async () => {
      const source = mockTable(schema);
      const rows = await fc.sample<{ id: string }>(row, {
        seed: Number(process.env['PROPERTY_SEED'] ?? 1),
        numRuns: 400,
      });
      for (const each of new Map(rows.map((it) => [it.id, it])).values()) {
        source.mock.add({ ...each });
      }
      for (const format of ['csv', 'jsonl'] as const) {
        const target = mockTable(schema);
        await target.load(source.save(format), { format });
        assert.deepEqual(target.rows(), source.rows());
      }
      const cells = parse(source.save('csv'), { bom: true }).flat();
      assert.deepEqual(
        cells.filter((it) => /^[\t\r]|(^|[;\t\r\n]) *[-+=@]/.test(it) && !(Number(it) < 0)),
        [],
      );
    });
  }

  it('may have deeply nested objects', async () => {
    const [source, target] = [mockTable((it: object) => it), mockTable((it: object) => it)];
    source.mock.add({ id: 'a', b: Array.from({ length: 200 }).reduce((b) => ({ b }), 1) });
    await target.load(source.save('csv'));
    assert.deepEqual(target.rows(), source.rows());
  });

  it('has plain cells where the schema tells their type', () => {
    const { mock, save } = mockTable(Typed.extend({ n: z.number() }));
    mock.add({ id: '42', b: -5n, c: '-5', n: -1.5 });
    mock.add({ id: '007', b: null, c: '', n: 0 });
    assert.equal(save('csv'), "\ufeffid,b,c,n\r\n'007,,,0\r\n42,-5,'-5,-1.5\r\n");
  });

  it('has hidden fields only on request', () => {
    const { mock, save } = mockTable((it: object) => it);
    mock.add({ id: 'a', pin: 'secret', cards: [{ pin: 'secret' }, new Map([['pin', 'secret']])] });
    for (const format of ['csv', 'jsonl'] as const) {
      assert.doesNotMatch(save(format, ['pin']), /secret|pin/);
      assert.equal(save(format, ['pin'], true).match(/secret/g)!.length, 3);
      assert.throws(() => save(format, ['rows']), /--with-hidden/);
    }
  });
});
