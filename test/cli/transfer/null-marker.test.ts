import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type } from 'arktype';
import { z } from 'zod';
import { mockTable } from './mock-table.ts';
import { afterAdvice, csvOf, imported, JSONL } from './one-column.ts';

const text = z.string().nullable();
const Person = z.object({ id: z.string(), b: text, n: z.number().nullable() });
const ArkPerson = type({ id: 'string', b: 'string | null', n: 'number | null' });
// ArkType compiles these unions at their first use, with a WeakRef, which a handler may not create.
ArkPerson['~standard'].validate({ id: 'a', b: 1, n: 'a' });
ArkPerson['~standard'].validate({});

describe('The null marker of a file', () => {
  for (const word of ['NULL', 'null', 'NA', '\\N']) {
    it(`is ${word} in every column if a field cannot take that as text`, async () => {
      for (const schema of [Person, ArkPerson]) {
        const { load, rows, notes } = mockTable(schema);
        await load(`id,b,n\n1,${word},1\n2,"${word}",${word}\n`);
        assert.deepEqual(rows(), [
          { id: '1', b: null, n: 1 },
          { id: '2', b: word, n: null },
        ]);
        assert.ok(notes.join().includes(word));
        await load(`id,b,n\n3,${word},${word}\n`);
        assert.deepEqual(rows()[2], { id: '3', b: null, n: null });
      }
    });
  }

  it('is found in the files of spreadsheets and databases, and for optional fields', async () => {
    for (const start of ['\ufeffid,b,n\r\n', 'id,b,n\n2,"",1\n']) {
      const { load, rows } = mockTable(
        z.object({ id: z.string(), b: z.string().optional(), n: z.date().or(z.number()).optional() }),
      );
      await load(`${start}1,NULL,NULL\n`);
      assert.deepEqual(rows()[0], { id: '1' });
    }
  });

  it('is shown by the quotes of R', async () => {
    assert.deepEqual(await imported(text, '"","id","b"\n"1","a",NA\n"2","b","DE"\n'), [null, 'DE']);
    assert.deepEqual(await imported(text, csvOf(['NA', '"NA"'])), [null, 'NA']);
    await assert.rejects(imported(text, 'id,b\n"NA",NA\n'), /--null NA/);
  });

  it('needs --null if the word is only in fields that take both', async () => {
    for (const word of ['NA', 'NULL']) {
      const file = csvOf(['DE', word]);
      const refusal = new RegExp(`line 3: column 'b' has ${word},.*--null ${word} .*--null none`);
      assert.deepEqual(await afterAdvice(text, file, refusal, { nullMarker: word }), ['DE', null]);
      assert.deepEqual(await afterAdvice(text, file, refusal, { nullMarker: 'none' }), ['DE', word]);
    }
    const { load, rows } = mockTable((row: object) => row);
    await assert.rejects(load(csvOf(['DE', 'NULL'])), /--null NULL/);
    assert.deepEqual(rows(), []);
  });

  it('may be a list', async () => {
    assert.deepEqual(await imported(text, csvOf(['NA', 'NULL', 'DE']), { nullMarker: 'NULL,NA' }), [null, null, 'DE']);
  });

  it('is not a word in quotes, or one in a field that needs a value', async () => {
    assert.deepEqual(await imported(text, csvOf(['"NULL"', '"NA"', '"null"'])), ['NULL', 'NA', 'null']);
    const { load, rows } = mockTable(z.object({ id: z.string(), b: z.string().default('DE'), c: z.date() }));
    await load('id,b,c\nNA,NA,31.01.2026\n');
    assert.deepEqual(rows(), [{ id: 'NA', b: 'NA', c: new Date('2026-01-31') }]);
  });

  it('leaves other words as text, with a note', async () => {
    for (const blank of ['NULL', '']) {
      const { load, rows, notes } = mockTable(Person);
      await load(`id,b,n\n1,NA,${blank}\n`);
      assert.deepEqual(rows(), [{ id: '1', b: 'NA', n: null }]);
      assert.match(notes.join(), /Column 'b' has the word NA, which is read as text/);
    }
  });

  it('does not become text in a field that needs a value', async () => {
    const { load } = mockTable(Person.extend({ b: z.string() }));
    await assert.rejects(load('id,b,n\n1,NULL,NULL\n'), /line 2: column 'b' has 'NULL'.*missing value in this file/);
  });

  it('may be any word that --null names', async () => {
    const options = { nullMarker: 'N/A' };
    assert.deepEqual(await afterAdvice(z.number().nullable(), csvOf(['N/A']), /--null '?N\/A/, options), [null]);
    assert.deepEqual(await imported(text, csvOf(['N/A', '"N/A"', 'null']), options), [null, 'N/A', 'null']);
    await assert.rejects(imported(text, '{"id":"r"}', { ...JSONL, ...options }), /only for CSV/);
  });

  it('does not let the escapes of a text dump through', async () => {
    const { load, rows } = mockTable(Person);
    const file = 'id\tb\tn\n1\ta\\tb\t\\N\n';
    await assert.rejects(load(file), /line 2: column 'b'.*may be an escape.*--dialect database/);
    await load(file, { dialect: 'database' });
    assert.deepEqual(rows(), [{ id: '1', b: 'a\\tb', n: null }]);
  });

  it('is not seen in an export', async () => {
    const schema = Person.extend({ b: z.string().nullish(), c: z.string() });
    const [source, target] = [mockTable(schema), mockTable(schema)];
    for (const [i, b] of ['NULL', 'null', 'NA', '\\N', '1', '', null].entries()) {
      source.mock.add({ id: `${i}`, b, c: b ?? 'null', n: null });
    }
    await target.load(source.save('csv'));
    assert.deepEqual(target.rows(), source.rows());
  });
});
