import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { startPostgres, WITHOUT_POSTGRES } from '../../postgres.ts';
import { mockTable } from './mock-table.ts';

/** A type of SQL, the field for it, and pairs of a literal and the value that must arrive. Each also gets NULL. */
type Column = readonly [
  sqlType: string,
  field: z.ZodType,
  ...values: ReadonlyArray<readonly [sql: string, value: unknown]>,
];

const WITHOUT_SQLITE =
  spawnSync('sqlite3', ['-version']).status !== 0 && !process.env['CI'] && 'needs SQLite: apt install sqlite3';
const bytes = z.instanceof(Uint8Array);
const floats = z.custom<number>((value) => typeof value === 'number');
const quoted = (text: string): [string, string] => [`'${text.replaceAll("'", "''")}'`, text];
const same = (...values: unknown[]): Array<[string, unknown]> => values.map((value) => [`'${value}'`, value]);
const dated = (sql: string, iso: string): [string, Date] => [`'${sql}'`, new Date(iso)];
const TEXTS = [
  '',
  ' a ',
  'NULL',
  'null',
  '007',
  '42',
  "'42",
  '=A1',
  't',
  '{a}',
  '1.23457E+15',
  'a,"b"\r\nc\\n',
  '"a;-b"',
  'Zoë 😀',
].map(quoted);
const NESTED = z.object({ at: z.date(), n: z.bigint(), tags: z.array(z.string()) });
const NESTED_VALUE = [
  `'{"at":"2026-01-31T18:00:00Z","n":9007199254740993,"tags":["1",""]}'`,
  { at: new Date('2026-01-31T18:00Z'), n: 9007199254740993n, tags: ['1', ''] },
] as const;

const POSTGRES: readonly Column[] = [
  ['boolean', z.boolean(), ...same(true, false)],
  ['smallint', z.int(), ...same(0, 1, -32768)],
  ['integer', z.int(), ...same(2147483647)],
  ['bigint', z.bigint(), ...same(1n, -9223372036854775808n)],
  ['bigint', z.string(), ...same('1', '9007199254740993')],
  ['numeric(12,2)', z.number(), ...same(12.5, -0.01, 1234567890.12)],
  ['numeric', z.string(), ...same('12.50', '0.123456789012345678901234567890')],
  ['numeric(30,2)', z.bigint(), ...same(10n ** 25n + 1n)],
  ['real', z.number(), ...same(1.234, 1e-7)],
  ['double precision', floats, ...same(0.1 + 0.2, 1e300, 2 ** 60, Number.NaN, Infinity, -Infinity)],
  ['money', z.number(), ...same(1234.5, -0.05)],
  ['text', z.string(), ...TEXTS],
  ['varchar(9)', z.string(), quoted('1.50')],
  ['char(3)', z.string(), ["'a'", 'a  ']],
  ['uuid', z.uuid(), quoted('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11')],
  ['mood', z.enum(['1', 'ok']), ...same('1', 'ok')],
  ['bytea', bytes, ["'\\x00ff27'", Uint8Array.of(0, 255, 39)], ["''", new Uint8Array()]],
  ['date', z.date(), dated('2026-01-31', '2026-01-31'), dated('0099-02-01', '0099-02-01')],
  ['date', z.iso.date(), quoted('2026-01-31')],
  ['timestamp', z.date(), dated('2026-01-31 18:00:00.12', '2026-01-31T18:00:00.120Z')],
  [
    'timestamptz',
    z.date(),
    dated('2026-01-31 18:00:00.123+02', '2026-01-31T16:00:00.123Z'),
    dated('1850-01-01 00:00+00', '1850-01-01'),
  ],
  ['time', z.string(), quoted('18:00:00.123456')],
  ['interval', z.string(), quoted('1 day 02:00:00')],
  ['inet', z.string(), quoted('192.0.2.1')],
  ['json', z.unknown(), [`'{"$ref": [1.5, null]}'`, { $ref: [1.5, null] }]],
  ['jsonb', NESTED, NESTED_VALUE],
  ['integer[]', z.array(z.int().nullable()), ["'{1,NULL}'", [1, null]], ["'{}'", []]],
  [
    'bigint[][]',
    z.array(z.array(z.bigint())),
    [
      "'{{1,2},{3,4}}'",
      [
        [1n, 2n],
        [3n, 4n],
      ],
    ],
  ],
  [
    'text[]',
    z.array(z.string().nullable()),
    [`array[${TEXTS.map(([sql]) => sql)},null]`, [...TEXTS.map(([, text]) => text), null]],
  ],
  ['boolean[]', z.array(z.boolean()), ["'{t,f}'", [true, false]]],
  ['timestamptz[]', z.array(z.date()), [`'{"2026-01-31 18:00+00"}'`, [new Date('2026-01-31T18:00Z')]]],
];

const SQLITE: readonly Column[] = [
  ['boolean', z.boolean(), ['true', true], ['false', false]],
  ['integer', z.int(), ...same(0, 1, -2147483648)],
  ['bigint', z.bigint(), ...same(1n, 9223372036854775807n)],
  ['real', floats, ...same(0.1, 19.99, 100, 1.234, 1e-7, 1e20), ['9e999', Infinity]],
  ['decimal(12,2)', z.number(), ...same(12.5, 3)],
  // The shell of SQLite drops a carriage return before a line feed from its input.
  ['text', z.string(), ...TEXTS.map(([sql, text]) => [sql.replace('\r', "'||char(13)||'"), text] as const)],
  ['date', z.date(), ["date('2026-01-31')", new Date('2026-01-31')]],
  [
    'datetime',
    z.date(),
    ["datetime('2026-01-31 20:00+02:00')", new Date('2026-01-31T18:00Z')],
    dated('2026-01-31 18:00:00.123', '2026-01-31T18:00:00.123Z'),
  ],
  ['json', NESTED, NESTED_VALUE],
];

function tableOf(columns: readonly Column[]): { sql: string; schema: object; rows: object[] } {
  const valuesIn = (row: number): Array<readonly [string, unknown]> =>
    columns.map(([, , ...values]) => values[row] ?? ['null', null]);
  const numbers = Array.from({ length: TEXTS.length + 1 }, (_, row) => row);
  const named = <T>(parts: readonly T[]): Record<string, T> =>
    Object.fromEntries(parts.map((each, i) => [`field${i}`, each]));
  return {
    sql: `create table t (id integer primary key, ${columns.map(([type], i) => `field_${i} ${type}`)});
      ${numbers.map((row) => `insert into t values (${row}, ${valuesIn(row).map(([sql]) => sql)});`).join('\n')}`,
    schema: z.object({ id: z.int(), ...named(columns.map(([, field]) => field.nullish())) }),
    rows: numbers.map((id) => ({ id, ...named(valuesIn(id).map(([, value]) => value)) })),
  };
}

async function imported(schema: object, file: Uint8Array, format: 'csv' | 'jsonl'): Promise<unknown> {
  const { load, rows } = mockTable(schema);
  await load(file, { format });
  return rows();
}

describe('A dump of Postgres', { skip: WITHOUT_POSTGRES }, () => {
  it('arrives with equal values, as CSV and as JSON Lines', async () => {
    await using postgres = await startPostgres();
    const { sql, schema, rows } = tableOf(POSTGRES);
    await postgres.pool.query(`create type mood as enum ('1', 'ok'); ${sql}`);
    for (const PGTZ of ['UTC', 'Asia/Kolkata', 'America/New_York']) {
      const psql = (...words: string[]): Buffer =>
        execFileSync('psql', [postgres.url, '-X', ...words], {
          env: { ...process.env, PGTZ, PGCLIENTENCODING: 'UTF8' },
        });
      assert.deepEqual(await imported(schema, psql('-c', '\\copy t to stdout csv header'), 'csv'), rows);
      assert.deepEqual(await imported(schema, psql('-Atc', 'select row_to_json(t) from t'), 'jsonl'), rows);
    }
  });
});

describe('A dump of SQLite', { skip: WITHOUT_SQLITE }, () => {
  const sqlite = (input: string, ...words: string[]): Buffer => execFileSync('sqlite3', ['-bail', ...words], { input });

  it('arrives with equal values, as CSV, as JSON and as JSON Lines', async () => {
    const { sql, schema, rows } = tableOf(SQLITE);
    assert.deepEqual(await imported(schema, sqlite(`${sql} select * from t;`, '-csv', '-header'), 'csv'), rows);
    const json = sqlite(`${sql} select * from t;`, '-json');
    assert.deepEqual(await imported(schema, json, 'jsonl'), rows);
    const lines = json.toString().replace(/^\[|[,\]]$/gm, '');
    assert.deepEqual(await imported(schema, Buffer.from(lines), 'jsonl'), rows);
  });

  it('needs quote() for a blob, which SQLite otherwise cuts at a zero byte', async () => {
    const { sql, schema, rows } = tableOf([
      ['blob', bytes, ["x'4100ff'", Uint8Array.of(65, 0, 255)], ["x''", new Uint8Array()]],
    ]);
    for (const [format, ...words] of [
      ['csv', '-csv', '-header'],
      ['jsonl', '-json'],
    ] as const) {
      const dump = (columns: string): Promise<unknown> =>
        imported(schema, sqlite(`${sql} select ${columns} from t;`, ...words), format);
      await assert.rejects(dump('*'), /line [12]: .*select nullif\(quote\(\w+\), 'NULL'\)/);
      assert.deepEqual(await dump("id, nullif(quote(field_0), 'NULL') as field_0"), rows);
    }
  });
});
