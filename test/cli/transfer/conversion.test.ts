import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type } from 'arktype';
import { z } from 'zod';
import { mockTable } from './mock-table.ts';
import { afterAdvice, csvOf, imported, JSONL, jsonOf, withField } from './one-column.ts';

describe('An assumption about a file', () => {
  it('can be corrected afterwards as its note says', async () => {
    const { load, compare, notes, rows } = mockTable(withField(z.date()));
    const file = csvOf(['2026-01-31 12:00:00']);
    await load(file);
    assert.match(notes.join(), /read as UTC.*import again with --replace and --time-zone/);
    await (await compare(file, { timeZone: 'Europe/Berlin' })).replacer.apply();
    assert.deepEqual(rows(), [{ id: 'r0', b: new Date('2026-01-31T11:00:00Z') }]);
  });

  it('is not made for the NULL of a dump in text format', async () => {
    const [field, file] = [z.string().nullable(), csvOf(['\\N'], '\t')];
    assert.deepEqual(await afterAdvice(field, file, /--null none/, { nullMarker: 'none' }), ['\\N']);
    assert.deepEqual(await afterAdvice(field, file, /--null '\\N'/, { nullMarker: '\\N' }), [null]);
    assert.deepEqual(await imported(field, file, { dialect: 'database' }), ['\\N']);
  });
});

describe('A date column', () => {
  const day = new Date('2026-01-31');

  it('takes each spelling that can mean only one day', async () => {
    const cells = [
      '2026/01/31',
      '2026-1-31',
      '31 Jan 2026',
      '31-JAN-2026',
      'January 31, 2026',
      '31.01.2026',
      '31/01/2026',
      '1/31/2026',
    ];
    const quoted = cells.map((cell) => `"${cell}"`);
    const days = cells.map(() => day);
    assert.deepEqual(await imported(z.date(), csvOf(quoted)), days);
    assert.deepEqual(await imported(z.date(), jsonOf(quoted), JSONL), days);
    assert.deepEqual(await imported(z.string(), csvOf(quoted)), cells);
  });

  it('gets its order from any of its rows', async () => {
    const early = Array.from({ length: 250 }, () => '01/02/2026');
    assert.deepEqual((await imported(z.date(), csvOf([...early, '31/01/2026'])))[0], new Date('2026-02-01'));
    assert.deepEqual((await imported(z.date(), csvOf([...early, '01/31/2026'])))[0], new Date('2026-01-02'));
  });

  it('needs --date-order if its rows show no order, or both', async () => {
    const refusal = /line 3: column 'b' has '01\/02\/2026'.*--date-order dmy or --date-order mdy/;
    assert.deepEqual(await afterAdvice(z.date(), csvOf(['03/03/2026', '01/02/2026']), refusal, { dateOrder: 'mdy' }), [
      new Date('2026-03-03'),
      new Date('2026-01-02'),
    ]);
    await assert.rejects(imported(z.date(), csvOf(['31/01/2026', '01/02/2026', '01/31/2026'])), refusal);
    await assert.rejects(imported(z.date(), csvOf(['31/01/2026']), { dateOrder: 'mdy' }), /no such day/);
  });

  it('reads the times of a dump as UTC and says so, and needs --time-zone for others', async () => {
    const { load, rows, notes } = mockTable(withField(z.date()));
    await load(csvOf(['2026-01-31 18:00:00']));
    assert.deepEqual(rows()[0]!.b, new Date('2026-01-31T18:00Z'));
    assert.match(notes.join(), /Column 'b' .* UTC.*--time-zone/);
    const berlin = { timeZone: 'Europe/Berlin' };
    assert.deepEqual(
      await afterAdvice(z.date(), csvOf(['31.01.2026 18:00', '7/31/2026 6:00 PM']), /line 2: .*--time-zone/, berlin),
      [new Date('2026-01-31T17:00Z'), new Date('2026-07-31T16:00Z')],
    );
    await assert.rejects(imported(z.date(), csvOf(['2026-03-29 02:30:00']), berlin), /skip this time/);
    await assert.rejects(imported(z.date(), csvOf(['2026-10-25 02:30:00']), berlin), /show this time twice/);
  });

  it('cuts microseconds only with --convert', async () => {
    const refusal = /line 2: column 'b'.*only milliseconds.*--convert b/;
    const cut = [new Date('2026-01-31T18:00:00.123Z')];
    for (const time of ['2026-01-31T18:00:00.123456Z', '2026-01-31 18:00:00.123456+00']) {
      assert.deepEqual(await afterAdvice(z.date(), csvOf([time]), refusal, { convert: ['b'] }), cut);
      assert.deepEqual(
        await afterAdvice(z.date(), `\n${jsonOf([`"${time}"`])}`, refusal, { convert: ['b'] }, JSONL),
        cut,
      );
    }
    await assert.rejects(
      imported(z.date(), jsonOf(['{"$date":"2026-01-31T18:00:00.123456Z"}']), JSONL),
      /milliseconds/,
    );
  });
});

describe('A number column', () => {
  it('takes each spelling that can mean only one number', async () => {
    const cells = ['1,234.5', '1.234,5', '1 234,5', "1'234.5", '1234,5', '$1,234.50'].map((cell) => `"${cell}"`);
    const numbers = cells.map(() => 1234.5);
    assert.deepEqual(await imported(z.number(), csvOf(cells)), numbers);
    assert.deepEqual(await imported(z.number(), csvOf(cells, ';')), numbers);
    assert.deepEqual(await imported(z.bigint(), csvOf(['1,234,567', '-1.234.567', '12,34,567'], ';')), [
      1234567n,
      -1234567n,
      1234567n,
    ]);
  });

  it('gets its decimal mark from any of its rows', async () => {
    assert.deepEqual(await imported(z.number(), csvOf(['1,234', '1.234', '0,5'], ';')), [1.234, 1234, 0.5]);
    assert.deepEqual(await imported(z.number(), csvOf(['1,234', '1.234', '0.5'], ';')), [1234, 1.234, 0.5]);
    assert.deepEqual(await imported(z.number(), csvOf(['"1,234"', '"0,5"'])), [1.234, 0.5]);
  });

  it('needs --decimal if a row contradicts the commas between the cells', async () => {
    const [file, refusal] = [csvOf(['2.125', '"0,5"']), /line 2: column 'b' has '2.125'.*--decimal/];
    assert.deepEqual(await afterAdvice(z.number(), file, refusal, { decimal: 'comma' }), [2125, 0.5]);
  });

  it('needs --decimal otherwise, and resumes with it', async () => {
    const { load, rows } = mockTable(z.object({ id: z.string(), b: z.number(), c: z.number() }));
    const file = 'id;b;c\nr0;1,5;1\nr1;2;1,234\n';
    await assert.rejects(load(file), /line 3: column 'c' has '1,234'.* 1234 or 1.234.*--decimal/);
    await load(file, { decimal: 'comma' });
    assert.deepEqual(rows(), [
      { id: 'r0', b: 1.5, c: 1 },
      { id: 'r1', b: 2, c: 1.234 },
    ]);
    await assert.rejects(imported(z.number(), csvOf(['"1,234"'])), /--decimal/);
  });

  it('rounds only with --convert', async () => {
    const digits = '0.12345678901234567891';
    const refusal = /line 2: column 'b'.*lose digits.*--convert b/;
    const rounded = [Number(digits)];
    await assert.rejects(
      imported(
        z.custom((it) => typeof it === 'number'),
        jsonOf(['1e400']),
        { ...JSONL, convert: ['b'] },
      ),
      /line 1: column 'b'/,
    );
    assert.deepEqual(await afterAdvice(z.number(), csvOf([digits]), refusal, { convert: ['b'] }), rounded);
    assert.deepEqual(
      await afterAdvice(z.number(), `\n${jsonOf([digits])}`, refusal, { convert: ['b'] }, JSONL),
      rounded,
    );
    assert.deepEqual(await imported(z.string(), jsonOf([digits, '12.50']), JSONL), [digits, '12.50']);
    assert.deepEqual(await imported(z.bigint(), jsonOf(['9007199254740993', '1']), JSONL), [9007199254740993n, 1n]);
  });
});

describe('NULL', () => {
  it('stays null beside a default, and apart from empty text', async () => {
    const days = z.number().nullable().default(30);
    assert.deepEqual(await imported(days, csvOf(['', '7'])), [null, 7]);
    assert.deepEqual(await imported(days, `\ufeff${csvOf(['', '7'])}`), [null, 7]);
    assert.deepEqual(await imported(z.string().nullish(), csvOf(['', '""', 'null', 'NULL', ' ', "'42"])), [
      null,
      '',
      'null',
      'NULL',
      ' ',
      "'42",
    ]);
  });

  it('becomes a default only with --convert', async () => {
    const refusal = /line 2: column 'b' (is empty|has null): the schema would store 30 instead.*--convert b/;
    const days = z.number().default(30);
    assert.deepEqual(await afterAdvice(days, csvOf(['']), refusal, { convert: ['b'] }), [30]);
    assert.deepEqual(await afterAdvice(days, `\n${jsonOf(['null'])}`, refusal, { convert: ['b'] }, JSONL), [30]);
  });

  it('becomes empty text with a note, and not at all in a file that has both', async () => {
    const { load, notes } = mockTable(withField(z.string()));
    await load(csvOf(['']));
    assert.match(notes.join(), /Column 'b' has empty cells, which are read as empty text/);
    const refusal = /line 2: column 'b' is empty.*--dialect spreadsheet/;
    assert.deepEqual(await afterAdvice(z.string(), csvOf(['', '""']), refusal, { dialect: 'spreadsheet' }), ['', '']);
  });

  it('is not what empty text becomes, unless every cell has quotes', async () => {
    await assert.rejects(imported(z.string().min(1).nullable(), csvOf(['""'])), /line 2: column 'b' has empty text/);
    assert.deepEqual(await imported(z.number().nullable(), '"id","b"\n"r0",""\n'), [null]);
  });
});

describe('A schema', () => {
  it('never coerces a value', async () => {
    assert.deepEqual(await imported(z.coerce.boolean(), jsonOf(['"false"', '0', '"t"']), JSONL), [false, false, true]);
    assert.deepEqual(await imported(z.coerce.date().optional(), jsonOf(['null', '"2026-01-31"']), JSONL), [
      undefined,
      new Date('2026-01-31'),
    ]);
    for (const [field, value] of [
      [z.coerce.date(), 'null'],
      [z.coerce.date(), '"01/02/2026"'],
      [z.coerce.number(), '""'],
      [z.coerce.boolean(), '"maybe"'],
      [z.coerce.string(), 'null'],
      [z.array(z.object({ at: z.coerce.date() })), '[{"at":null}]'],
    ] as const) {
      for (const convert of [[], ['b']]) {
        await assert.rejects(
          imported(field, jsonOf([value]), { ...JSONL, convert }),
          /line 1: column 'b'.* would store/,
        );
      }
    }
  });

  it('may have defaults that it cannot describe', async () => {
    const { load, rows } = mockTable(
      z.object({ id: z.string(), b: z.bigint().default(5n), c: z.number().default(() => Math.random()) }),
    );
    await load('id,c\nr,1');
    assert.deepEqual(rows(), [{ id: 'r', b: 5n, c: 1 }]);
  });

  it('adjusts a value only with --convert', async () => {
    const refusal = /line 2: column 'b' has 'Ada': the schema would store 'ada' instead.*--convert b/;
    assert.deepEqual(await afterAdvice(z.string().toLowerCase(), csvOf(['Ada']), refusal, { convert: ['b'] }), ['ada']);
  });

  it('cannot hide a change by making it in its argument', async () => {
    const { load } = mockTable((row: { b: number[] }) => {
      row.b.length = 1;
      return row;
    });
    await assert.rejects(load(jsonOf(['[1,2]']), JSONL), /line 1: column 'b'.*'b.1'/);
  });

  it('is followed into each variant of a union', async () => {
    const zips = Object.fromEntries([...'abcdefghij'].map((name) => [name, '10115']));
    const fields = <T>(value: T): Record<string, T> =>
      Object.fromEntries(Object.keys(zips).map((name) => [name, value]));
    const zod = [z.object, z.strictObject].map((object) =>
      z.union([
        object({ id: z.string(), kind: z.literal('person'), age: z.number() }),
        object({ id: z.string(), kind: z.literal('company'), ...fields(z.string()) }),
      ]),
    );
    const ark = type({ '+': 'reject', id: 'string', kind: 'string', age: 'number' }).or({
      '+': 'reject',
      id: 'string',
      kind: 'string',
      ...fields('string' as const),
    });
    const file = `id,kind,age,${Object.keys(zips)}\n1,person,40${','.repeat(10)}\n2,company,,${Object.values(zips)}\n`;
    for (const schema of [...zod, ark]) {
      const { load, rows } = mockTable(schema);
      await load(file);
      assert.deepEqual(rows(), [
        { id: '1', kind: 'person', age: 40 },
        { id: '2', kind: 'company', ...zips },
      ]);
    }
    await assert.rejects(
      mockTable(zod[0]).load('id,kind,age\n1,person,old'),
      /line 2: the row fits no variant.*column 'age' has 'old'/,
    );
  });

  it('is searched if its issues have no path, and a rule about the row is reported as such', async () => {
    const validate = (value: { id: unknown; b: unknown }): object =>
      typeof value.id === 'string' && typeof value.b === 'bigint' ? { value } : { issues: [{ message: 'no' }] };
    const { load, rows } = mockTable({ '~standard': { version: 1, vendor: 'own', validate } });
    await load('id,b,c\n1,2,3');
    assert.deepEqual(rows(), [{ id: '1', b: 2n, c: 3 }]);
    const ordered = z
      .object({ id: z.string(), b: z.number(), c: z.number() })
      .refine(({ b, c }) => b < c, 'b comes first');
    await assert.rejects(
      mockTable(ordered).load('id,b,c\nr,3,2'),
      /line 2: the schema refuses the row: b comes first$/,
    );
  });
});

describe('A name in a file', () => {
  const schemas = {
    Zod: z.object({
      id: z.string(),
      isActive: z.boolean().default(true),
      lines: z.array(z.object({ unitQty: z.number().default(1) })),
    }),
    ArkType: type({ id: 'string', isActive: 'boolean = true', lines: type({ unitQty: 'number = 1' }).array() }),
  };

  for (const [name, schema] of Object.entries({
    ...schemas,
    'a function': (row: object) => ({ isActive: true, ...row }),
  })) {
    it(`finds its field in an empty table, with ${name}`, async () => {
      for (const [file, options] of [
        ['id,is_active,lines\nr,false,[]', {}],
        ['{"id":"r","is_active":false,"lines":[]}', JSONL],
      ] as const) {
        const { load, rows } = mockTable(schema);
        await load(file, options);
        assert.deepEqual(rows(), [{ id: 'r', isActive: false, lines: [] }]);
      }
    });
  }

  for (const [name, schema] of Object.entries(schemas)) {
    it(`is not passed over for a default, at any depth, with ${name}`, async () => {
      const { load, rows } = mockTable(schema);
      await assert.rejects(
        load('{"id":"r","lines":[{"quantity":5}]}', JSONL),
        /line 1: column 'lines'.*'lines.0.quantity'.*unitQty/,
      );
      await assert.rejects(load('id,lines\nr,"[{},{""unit_qty"":5}]"'), /line 2: column 'lines'.*'lines.1.unit_qty'/);
      const file = 'id,enabled now,lines\nr,false,[]';
      await assert.rejects(load(file), /line 2: the table has no field 'enabled now'.*--skip 'enabled now'/);
      await assert.rejects(
        load(file, { skip: ['enabled-now'] }),
        /no column 'enabled-now'; did you mean 'enabled now'/,
      );
      await load(file, { skip: ['enabled now'] });
      assert.deepEqual(rows(), [{ id: 'r', isActive: true, lines: [] }]);
    });
  }

  it('may be kept beside a default on request', async () => {
    const { load, rows } = mockTable(schemas.ArkType);
    const file = 'id,enabled,lines\nr,false,[]';
    await assert.rejects(load(file), /'isActive' would get its default.*--convert enabled/);
    await load(file, { convert: ['enabled'] });
    assert.deepEqual(rows(), [{ id: 'r', enabled: false, isActive: true, lines: [] }]);
  });

  it('is not passed over if the schema cannot list its fields', async () => {
    const { load } = mockTable((row: { b: { c: object } }) => ({ ...row, b: { c: { isActive: true, ...row.b.c } } }));
    await assert.rejects(load(jsonOf(['{"c":{"is_active":false}}']), JSONL), /'isActive' for 'b.c.is_active'/);
  });
});

describe('An apostrophe before a number', () => {
  it('needs --dialect if the file does not show what wrote it', async () => {
    const refusal = /line 2: column 'b'.*--dialect spreadsheet.*--dialect database/;
    assert.deepEqual(await afterAdvice(z.string(), csvOf(["'007"]), refusal, { dialect: 'spreadsheet' }), ['007']);
    assert.deepEqual(await afterAdvice(z.string(), csvOf(["'007"]), refusal, { dialect: 'database' }), ["'007"]);
  });
});

describe('A row whose readings do not fit into one message', () => {
  const bytes = z.instanceof(Uint8Array);
  const numbers = Array.from({ length: 12_000 }, (_, i) => 1000 + (i % 1000));

  it('is imported from an export', async () => {
    const schema = z.object({ id: z.string(), b: bytes, c: bytes.or(z.string()) });
    const source = mockTable(schema);
    source.mock.add({ id: '1', b: new Uint8Array(30_000).fill(1), c: new Uint8Array(30_000).fill(2) });
    source.mock.add({ id: '2', b: new Uint8Array(), c: JSON.stringify(numbers.map((it) => (it % 90) + 0.1)) });
    const target = mockTable(schema);
    await target.load(source.save('csv'));
    assert.deepEqual(target.rows(), source.rows());
  });

  it('is converted at every depth, or refused with its cause', async () => {
    assert.deepEqual(await imported(z.array(z.bigint()), jsonOf([`[${numbers}]`]), JSONL), [numbers.map(BigInt)]);
    await assert.rejects(
      imported(z.array(z.number()), csvOf([`"[${numbers},true]"`])),
      /line 2: column 'b' at b.12000 has true/,
    );
  });
});

describe('A hidden field', () => {
  it('is in neither a refusal nor the text of another cell', async () => {
    const schema = type({ id: 'string', 'pin?': '"a" | "b"', 'cards?': type({ pin: 'string' }).array() });
    const { load, traffic, rows } = mockTable(schema, {}, ['pin']);
    await assert.rejects(
      load('id,pin\nr,secret'),
      ({ message }) => /column 'pin'/.test(message) && !/secret/.test(message),
    );
    await load('id,cards\nr,"[{""pin"":""secret""}]"');
    assert.deepEqual(rows(), [{ id: 'r', cards: [{ pin: 'secret' }] }]);
    assert.doesNotMatch(
      JSON.stringify(traffic, (key, value) => (key === 'pin' ? 0 : value)),
      /secret/,
    );
  });
});
