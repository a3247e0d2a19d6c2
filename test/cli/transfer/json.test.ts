import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { z } from 'zod';
import { jsonRows } from '../../../src/cli/transfer/json-rows.ts';
import { MAX_ROW_TEXT, textOf } from '../../../src/cli/transfer/text-file.ts';
import { mockTable } from './mock-table.ts';
import { csvOf, imported, JSONL, jsonOf, withField } from './one-column.ts';

const ROWS = [
  { id: 'a', b: { text: '}{"\\', list: [1, { c: null }] } },
  { id: 'b', b: '],[é\n' },
];
const rowsIn = (chunks: Iterable<Uint8Array>): ReturnType<typeof jsonRows> =>
  jsonRows(textOf(chunks, { isJson: true }), {});

describe('A JSON file', () => {
  const [compact, indented] = [0, 2].map((space) => ROWS.map((row) => JSON.stringify(row, null, space)));
  const layouts = {
    'a compact array': JSON.stringify(ROWS),
    'an indented array': JSON.stringify(ROWS, null, '\t').replaceAll('\n', '\r\n'),
    'arrays in sequence': `[]\n[${compact![0]}] [\n${indented![1]}\n]`,
    'indented objects': indented!.join('\n'),
    'objects on one line': compact!.join(''),
    'joined files with byte order marks': compact!.map((text) => `\ufeff${text}\r`).join(''),
    'a sequence of RFC 7464': compact!.map((text) => `\x1e${text}\n`).join(''),
  };
  for (const [layout, file] of Object.entries(layouts)) {
    it(`may be ${layout}`, async () => {
      const { load, rows } = mockTable(withField(z.any()));
      await load(file, JSONL);
      assert.deepEqual(rows(), ROWS);
    });
  }

  it('has the same rows and lines, wherever its chunks end', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'{}[],"\\\r\n a😀') });
    const layout = fc.tuple(fc.constantFrom('\n', '\r\n', '\r'), fc.integer({ min: 1, max: 9 }));
    const property = fc.asyncProperty(fc.array(text), layout, async (texts, [lineEnd, step]) => {
      const rows = texts.map((b) => ({ b }));
      const bytes = Buffer.from(JSON.stringify(rows, null, 1).replaceAll('\n', lineEnd));
      const chunks = Array.from({ length: bytes.length }, (_, i) => bytes.subarray(i * step, (i + 1) * step));
      const found: unknown[] = [];
      for await (const { line, cells } of rowsIn(chunks.filter(({ length }) => length > 0))) {
        found.push([line, cells.get('b')]);
      }
      assert.deepEqual(
        found,
        texts.map((json, i) => [2 + 3 * i, { json }]),
      );
    });
    await fc.assert(property, { seed: Number(process.env['PROPERTY_SEED'] ?? 1), numRuns: 30 });
  });

  it('is read one object at a time, although its only line never ends', async () => {
    const chunk = Buffer.from(`{"b":"${'x'.repeat(65_000)}"},`);
    let [read, count] = [0, 0];
    function* endless(): Generator<Uint8Array> {
      for (yield Buffer.from('['); ; yield chunk) {
        read++;
      }
    }
    for await (const _ of rowsIn(endless())) {
      assert.equal(read, ++count);
      if (count * chunk.length > 2 * MAX_ROW_TEXT) {
        break;
      }
    }
    assert.equal(count, 65);
  });

  it('is refused with the line of its fault, without quoting it', async () => {
    const { load } = mockTable(withField(z.number()));
    const good = '{"id":"a","b":1}';
    const faults: Array<[string, RegExp]> = [
      [`[\n${good},\n{\n"id":"secret"\n"b":1}]`, /line 5: the JSON is not valid in the object from line 3\./],
      [`[\n{\n"id":"a",\n"b":secret}]`, /line 4: the JSON is not valid/],
      [`${good}\n{"id":"secret\n${good}\n`, /line 2: the JSON is not valid at position 13\./],
      [`${good}\n{"id":"secret"\n${good}\n`, /line 2: the object does not end/],
      [`[${good},\n${good},\n\n`, /line 2: the array does not end/],
      [`[${good},"secret"]`, /line 1: what follows object 1 is not a JSON object; write one array of objects/],
      [`[\n[${good}]]`, /line 2: it is not a JSON object/],
      [`[${good}]\n${good}`, /line 2: it comes after the end of the array/],
      [`[${good},{"id":"b","b":1,"b":2}]`, /line 1, object 2: an object has the key "b" twice/],
      [`[${good},{"id":"b","b":"x"}]`, /line 1, object 2: column 'b' has 'x'/],
      [`\n{"rows":["${'secret'.repeat(MAX_ROW_TEXT / 5)}"]}`, /line 2: the object has more than 2097152 characters/],
      ['{"id":"a \\\\"secret\\\\""}', /line 1: .*COPY of Postgres/],
    ];
    for (const [file, fault] of faults) {
      await assert.rejects(load(file, JSONL), ({ message }: Error) => {
        assert.match(message, fault);
        assert.doesNotMatch(message, /secret|jq/);
        return true;
      });
    }
  });

  it('is refused with the name of the field that wraps its rows', async () => {
    const { load, rows } = mockTable(withField(z.number()));
    const wrapped = [{ id: 'a', b: 1 }];
    await assert.rejects(
      load(JSON.stringify({ count: 1, wrapped }), JSONL),
      /If 'wrapped' contains the rows, write only that array/,
    );
    await load(JSON.stringify(wrapped), JSONL);
    assert.deepEqual(rows(), wrapped);
  });

  it("is refused with the name of Python's NaN or Infinity, and what to write instead", async () => {
    for (const word of ['NaN', 'Infinity', '-Infinity']) {
      const { load, rows } = mockTable(withField(z.any()));
      const file = `[\n {\n  "id": "NaN",\n  "b": [1, ${word}]\n }\n]`;
      const refusal = await load(file, JSONL).then(String, ({ message }: Error) => message);
      assert.ok(refusal.startsWith(`line 4: it has ${word}, which Python writes`), refusal);
      await load(file.replace(`${word}]`, `${/\{.*\}/.exec(refusal)![0]}]`), JSONL);
      assert.deepEqual(rows(), [{ id: 'NaN', b: [1, Number(word)] }]);
    }
  });

  it('has its long fractions rounded only in the layout of SQLite', async () => {
    const [a, b] = ['a', 'b'].map((id) => `{"id":"${id}","b":0.1234567890123456789012}`);
    assert.deepEqual(await imported(z.number(), `[${a},\n${b}]\n`, JSONL), Array(2).fill(0.12345678901234568));
    for (const file of [`[${a},${b}]`, `[\n${a},\n${b}]`, `[${a},\n${b}\n]`, `${a}\n${b}`]) {
      await assert.rejects(imported(z.number(), file, JSONL), /--convert b/);
    }
  });

  it('resumes in another layout, and replaces each of the rows on one line', async () => {
    const { load, compare, rows } = mockTable(withField(z.number()));
    const fileOf = (...values: number[]): string => JSON.stringify(values.map((b, i) => ({ id: `r${i}`, b })));
    await load(jsonOf(['1', '2']), JSONL);
    assert.equal((await load(fileOf(1, 2, 3), JSONL)).skipped, 2);
    const { replacer, shown } = await compare(fileOf(5, 2, 7), JSONL);
    assert.deepEqual(shown.slice(0, 3), ["line 1: id = 'r0'", '    b: 1 -> 5', "line 1, object 3: id = 'r2'"]);
    await replacer.apply();
    assert.equal(JSON.stringify(rows()), fileOf(5, 2, 7));
  });
});

describe('A file of mongoexport', () => {
  const OID = '659012345678901234567890';
  const oid = `{"$oid":"${OID}"}`;

  it('fills the fields of a table, in the relaxed and the canonical form', async () => {
    const schema = z.object({ id: z.string(), at: z.date(), lines: z.array(z.object({ of: z.string(), n: z.int() })) });
    for (const [at, n] of [
      ['"2026-01-31T18:00:00.5Z"', '2'],
      ['{"$numberLong":"1769882400500"}', '{"$numberInt":"2"}'],
    ]) {
      const { load, compare, rows } = mockTable(schema);
      const file = `[{"_id":${oid},"at":{"$date":${at}},"lines":[{"of":${oid},"n":${n}}]}]`;
      await load(file, JSONL);
      assert.deepEqual(rows(), [{ id: OID, at: new Date('2026-01-31T18:00:00.500Z'), lines: [{ of: OID, n: 2 }] }]);
      assert.match((await compare(file, JSONL)).shown[0]!, /1 row unchanged/);
    }
  });

  it('keeps the exact value of each number and date', async () => {
    const cases: Array<[z.ZodType, string, unknown]> = [
      [z.number(), '{"$numberLong":"-5"}', -5],
      [z.bigint(), '{"$numberLong":"9223372036854775807"}', 9223372036854775807n],
      [z.string(), '{"$numberLong":"9007199254740993"}', '9007199254740993'],
      [z.number(), '{"$numberDouble":"1.2345678921232E+18"}', 1.2345678921232e18],
      [z.number(), '{"$numberDouble":"-0.0"}', -0],
      [z.nan(), '{"$numberDouble":"NaN"}', Number.NaN],
      [z.literal(-Infinity), '{"$numberDouble":"-Infinity"}', -Infinity],
      [z.number(), '{"$numberDecimal":"12.50"}', 12.5],
      [z.string(), '{"$numberDecimal":"12.50"}', '12.50'],
      [z.coerce.string(), oid, OID],
      [z.date(), '{"$date":{"$numberLong":"-86400000"}}', new Date('1969-12-31')],
      [z.date(), '{"$date":"2026-01-31T18:00:00.500-0430"}', new Date('2026-01-31T22:30:00.500Z')],
    ];
    for (const [field, value, expected] of cases) {
      assert.deepEqual(await imported(field, jsonOf([value]), JSONL), [expected], value);
    }
  });

  it('is refused where a value would change', async () => {
    const cases: Array<[z.ZodType, string]> = [
      [z.number(), '{"$numberLong":"9007199254740993"}'],
      [z.number(), '{"$numberDecimal":"0.1234567890123456789012345"}'],
      [z.number(), '{"$numberLong":"5","unit":"kg"}'],
      [z.number(), '{"$$numberLong":"5"}'],
      [z.bigint(), oid],
      [z.date(), '{"$date":{"$numberLong":"9223372036854775807"}}'],
    ];
    for (const [field, value] of cases) {
      await assert.rejects(
        imported(field, jsonOf([value]), JSONL),
        /line 1: (column 'b'|a \$date is more than)/,
        value,
      );
    }
  });

  it('keeps the objects in a field that accepts them, and the text in a cell of CSV', async () => {
    const values = [oid, '{"$numberLong":"5"}'];
    for (const field of [z.any(), z.record(z.string(), z.string())]) {
      for (const convert of [[], ['b']]) {
        const objects = values.map((value) => JSON.parse(value));
        assert.deepEqual(await imported(field, jsonOf(values), { ...JSONL, convert }), objects);
      }
    }
    const date = '{"$date":{"$numberLong":"5"}}';
    assert.deepEqual(await imported(z.any(), csvOf([`"${date.replaceAll('"', '""')}"`])), [date]);
  });

  it('gives a table without a Standard Schema its key, and says that other values stay objects', async () => {
    const { load, rows, notes } = mockTable((row: object) => row);
    await load(`{"_id":${oid},"b":${oid}}`, JSONL);
    assert.deepEqual(rows(), [{ id: OID, b: { $oid: OID } }]);
    assert.match(notes.join(), /Column 'b' has values of MongoDB/);
  });
});
