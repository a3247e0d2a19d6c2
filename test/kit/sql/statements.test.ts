import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import * as z from 'zod';
import { ROOT } from '../../../scripts/run.ts';
import { MIB } from '../../../src/agrona/internal.ts';
import { csvLines, jsonResult, tableLines } from '../../../src/cli/output/sql-output.ts';
import { queriesState } from '../../../src/cli/targets/uses.ts';
import { table } from '../../../src/kit/mod.ts';
import { runSql, type SqlRequest, type SqlResult } from '../../../src/kit/sql/mod.ts';
import { storeOf } from '../../../src/kit/table/mod.ts';

const NOON = new Date('2026-01-31T12:00Z');
const COUNT = 'with recursive n(i) as (select 1 union all select i + 1 from n)';
const declared = table((row: { id: number | string }) => row, { key: 'id' });
/** A table whose rows may have any further fields. */
const tableOf = (rows: ReadonlyArray<{ id: number | string; [field: string]: unknown }>) => declared.from(rows);
const shop = {
  users: tableOf([
    { id: 1, name: 'ada', pin: 'secret', cards: [{ last: 4, pin: 'secret' }] },
    { id: 2, name: 'bob', pin: 'secret', cards: [] },
  ]),
  orders: tableOf([{ id: 2, total: 5 }]),
};

const run = (statement: string, state: unknown = shop, more: Partial<SqlRequest> = {}): Promise<SqlResult> =>
  runSql(state, ['pin'], { statement, timeoutMs: 600_000, ...more }, 200 * MIB);
const rowsOf = async (...given: Parameters<typeof run>): Promise<SqlResult['rows']> => (await run(...given)).rows;
const valuesOf = async (...given: Parameters<typeof run>): Promise<unknown[]> => (await rowsOf(...given)).flat();
const refuses = (message: RegExp, ...given: Parameters<typeof run>): Promise<void> =>
  assert.rejects(run(...given), { code: 'SQL_FAILED', message }, given[0]);
/** A table `t` with these values in the column `v`. */
const column = (...values: unknown[]): object => ({ t: tableOf(values.map((v, id) => ({ id, v }))) });

describe('SQL on a state', () => {
  it('returns each value of a table with its type', async () => {
    const row = {
      id: 1,
      text: '\ufeffa\0b 😀',
      empty: '',
      real: 0.1,
      least: -(2n ** 63n),
      small: 5n,
      wide: -(10n ** 30n) - 1n,
      flag: false,
      at: NOON,
      end: new Date(8.64e15),
      bytes: Uint8Array.of(0, 255),
      none: new Uint8Array(),
      list: [{ a: true }, null],
      nothing: null,
    };
    const { columns, rows } = await run('select * from t', { t: tableOf([row]) });
    assert.deepEqual([columns, rows], [Object.keys(row), [Object.values(row)]]);
    assert.deepEqual(await valuesOf('select v from t order by v', column('7', 7.5, 7, undefined)), [null, 7, 7.5, '7']);
  });

  it('has nested values as JSON, whose parts compare like columns', async () => {
    const state = column({ n: 2n ** 62n + 1n, at: NOON, m: new Map([[1, new Set(['x'])]]), k: new Map([[NOON, 1]]) });
    const statement = `select v ->> 'n', v ->> 'at' = datetime('2026-01-31T12:00Z'), v ->> '$.m.1[0]', v from t`;
    const at = '2026-01-31 12:00:00';
    assert.deepEqual(await valuesOf(statement, state), [
      2n ** 62n + 1n,
      1,
      'x',
      { n: '4611686018427387905', at, m: { 1: ['x'] }, k: [[at, 1]] },
    ]);
  });

  it('compares dates as moments in any spelling, and refuses what is none', async () => {
    const state = column(new Date(8.64e15), new Date(+NOON + 1), NOON, new Date(+NOON - 1));
    const noons = `'2026-01-31 12:00', '2026-01-31T13:00+01:00', '${NOON.toJSON()}', datetime('now'), datetime('now', 'subsec')`;
    const statement = `select ${noons.split(/, (?!'subsec)/).map((each) => `sum(v = ${each}) || sum(v > ${each})`)} from t`;
    assert.deepEqual(await valuesOf(statement, state, { nowMs: +NOON }), new Array(5).fill('12'));
    assert.deepEqual(await valuesOf('select id from t order by v', state), [3, 2, 1, 0]);
    await refuses(
      /cannot compare 'yesterday' with a date; write '2026-01-31'/,
      "select 1 from t where v > 'yesterday'",
      state,
    );
    assert.deepEqual(await valuesOf("select count(*) from t where v > '2026-01-31'", state), [4]);
  });

  it('compares, sorts and adds integers beyond 64 bits exactly', async () => {
    const values = [-(10n ** 21n), -(10n ** 20n), -5n, 30n, 10n ** 20n, 10n ** 20n + 1n];
    const state = column(...values.toReversed());
    const { rows, warnings } = await run('select v from t order by v', state);
    assert.deepEqual(rows.flat(), values);
    assert.match(warnings.join(), /^t.v has integers beyond 64 bits.*decimal_sum\(\).*single quotes/);
    assert.deepEqual(await valuesOf("select v from t where v > '100000000000000000000' or v between -5 and 4", state), [
      10n ** 20n + 1n,
      -5n,
    ]);
    const large = column(2n ** 63n - 1n, 2n, null);
    await refuses(/limit of 64 bits; use decimal_sum\(\)/, 'select sum(v) from t', large);
    assert.deepEqual(await valuesOf('select decimal_sum(v), decimal_sum(null) from t', large), [
      `${2n ** 63n + 1n}`,
      null,
    ]);
    await refuses(/adds integers, not 0.5; use sum\(\)/, 'select decimal_sum(0.5)');
  });

  it('has a table for each Map, with its key', async () => {
    const state = {
      people: new Map<string, object>([
        ['ada', { age: 36, key: 'own' }],
        ['bob', { constructor: 'x' }],
      ]),
      coins: new Map([['bob', 5n]]),
      count: 1,
    };
    assert.deepEqual(await rowsOf('', state), [
      ['people', 2, 'key, age, "key:1", constructor'],
      ['coins', 1, 'key, value'],
    ]);
    assert.deepEqual(await rowsOf('select * from people left join coins using (key)', state), [
      ['ada', 36, 'own', null, null],
      ['bob', null, null, 'x', 5n],
    ]);
  });

  it('knows the fields that no row has yet, and those of rows of any shape', async () => {
    const empty = table(z.object({ id: z.int(), at: z.date().optional() }), { key: 'id' }).from([]);
    assert.deepEqual(await valuesOf('select count(at) from empty', { empty }), [0]);
    const varied = tableOf(Array.from({ length: 2100 }, (_, id) => ({ id, [`f${id}`]: id })));
    const { rows, warnings } = await run('select sum(f1), sum(f70), sum(f1998) from varied', { varied });
    assert.deepEqual(rows, [[1, 70, 1998]]);
    assert.deepEqual(warnings, ['varied has more fields than the limit of 2000 columns. 101 were left out.']);
  });

  it('reads only the tables, and copies only the columns, that a statement needs', async (test) => {
    const other = test.mock.method(storeOf(shop.orders)!, 'rows');
    assert.deepEqual(await valuesOf('select count(*) from USERS'), [2]);
    assert.equal(other.mock.callCount(), 0);
    assert.deepEqual(await valuesOf('select name from users natural join orders'), ['bob']);
    const body = 'x'.repeat(MIB);
    const state = { posts: new Map(Array.from({ length: 30 }, (_, id) => [id, { body, n: 1 }])) };
    const within = (statement: string) => runSql(state, [], { statement, timeoutMs: 600_000 }, 16 * MIB);
    await assert.rejects(
      within('select max(body) from posts'),
      /more memory than the limit of 16 MiB; name fewer columns/,
    );
    assert.deepEqual((await within('select sum(n) from (select * from posts)')).rows, [[30]]);
  });

  it('has an index for a subquery that runs for each row', async () => {
    const state = column(...Array.from({ length: 100 }, (_, i) => 2 * i));
    const statement = 'select count(*) from t a where not exists (select 1 from t b where b.v = a.id)';
    assert.deepEqual(await valuesOf(statement, state), [50]);
    assert.match(`${await valuesOf(`explain query plan ${statement}`, state)}`, /SEARCH b USING COVERING INDEX/);
  });

  it('never has hidden values, at any depth', async () => {
    const state = {
      ...shop,
      pin: new Map([['a', 'secret']]),
      byPin: table((row: { pin: string }) => row, { key: 'pin' }).from([{ pin: 'secret' }]),
      settings: tableOf([{ id: 'pin', v: 'secret' }, { id: 'a' }]),
      map: new Map<unknown, unknown>([
        ['pin', 'secret'],
        [{ pin: 'secret' }, { pin: 'secret', inner: new Map([['pin', 'secret']]), set: new Set([{ pin: 'secret' }]) }],
      ]),
    };
    assert.deepEqual(await valuesOf('select * from users where id = 1', state), [1, 'ada', [{ last: 4 }]]);
    assert.deepEqual(await valuesOf('select * from settings', state), ['a', null]);
    assert.deepEqual(await valuesOf('select * from map', state), [{}, {}, [{}]]);
    assert.deepEqual(await valuesOf("select id from users where cards like '%secret%'", state), []);
    assert.doesNotMatch(`${await rowsOf('', state)}`, /pin/i);
    await refuses(/^'PIN' is hidden/, "select id from users u where u.PIN like 's%'", state);
    await refuses(/^'pin' is hidden/, 'select * from pin', state);
    await refuses(/no table 'byPin'/, 'select * from byPin', state);
  });

  it('runs one statement that reads, and reaches no file', async () => {
    const path = join(tmpdir(), `aeron-sql-${process.pid}.db`);
    for (const statement of [
      'delete from users',
      'update users set id = 3 returning id',
      'drop table users',
      'create table x as select 1',
      `attach '${path}' as other`,
      `vacuum into '${path}'`,
      'pragma hard_heap_limit = 0',
      'select * from pragma_database_list',
      'begin',
    ]) {
      await refuses(/^SQL can only read/, statement);
    }
    assert(!existsSync(path));
    await refuses(/no such function/, `select readfile('${path}'), load_extension('${path}')`);
    await refuses(/more than one statement/, 'select 1; select 2');
    await refuses(/has a parameter/, 'select * from users where name = $name');
    assert.deepEqual(await valuesOf("select ';'; -- done"), [';']);
  });

  it('lists the real names for a misspelled one', async () => {
    await refuses(
      /^there is no table 'user'; did you mean 'users'\? The tables are: users, orders\.$/,
      'select * from user',
    );
    await refuses(/^there is no table 'sqlite_master'\. The tables are: users/, 'select * from sqlite_master');
    await refuses(
      /'u.nam'; did you mean 'name'\? The columns of users are: id, name, cards\.$/,
      'select u.nam from users u',
    );
    await refuses(/no column 'ada'.* Put text in single quotes/, 'select id from users where name = "ada"');
    const state = { order: shop.orders };
    await refuses(/near "order": syntax error.* keyword needs double quotes/, 'select id from order', state);
    assert.deepEqual(await valuesOf('select id from "order"', state), [2]);
  });

  it('accepts any name of a table or a field', async () => {
    const odd = 'a"); drop table x; --';
    const state = { sqlite_x: tableOf([{ id: 1, ID: 2, [odd]: 3, '\x1b\0': 4, '': 5 }]) };
    const [name, , listed] = await valuesOf('', state);
    const { columns, rows } = await run(`select ${listed} from ${name}`, state);
    assert.deepEqual([columns, rows], [['id', 'ID:1', odd, '\\x1b\\x00', ''], [[1, 2, 3, 4, 5]]]);
  });

  it('ends a statement that runs too long or grows too large', async () => {
    await refuses(/within the limit of 0.05 s/, `${COUNT} select count(*) from n`, shop, { timeoutMs: 50 });
    const search = "select instr(printf('%.*c', 8000000, 'a'), printf('%.*c', 4000000, 'a') || 'b')";
    await refuses(/within the limit of 0.2 s/, search, shop, { timeoutMs: 200 });
    await refuses(/more memory than the limit of 200 MiB/, `${COUNT} select randomblob(1e6), i from n order by 2 desc`);
    await refuses(/longer than the limit of 64 MiB/, 'select zeroblob(1e8)');
    const long = `${COUNT} select zeroblob(1e6) from n`;
    await refuses(/exceeds the limit of 64 MiB in row 68; add LIMIT/, long);
    assert.equal((await rowsOf(`${long} limit 2`)).length, 2);
    const { rows, hasMore } = await run(`${COUNT} select i from n`, shop, { maxRows: 2 });
    assert.deepEqual([rows, hasMore], [[[1], [2]], true]);
  });
});

describe('The command aeron sql', () => {
  const result: SqlResult = {
    columns: ['=type', 'type', 'text'],
    rows: [
      ['=1+1', 2n ** 64n, NOON],
      ['a,\n\x1b[2J\u202e', null, ['x']],
      [Uint8Array.of(1), 1e19, true],
    ],
    hasMore: false,
    warnings: [],
  };

  it('prints a table without control characters, in which a rounded number has an exponent', () =>
    assert.deepEqual(
      [...tableLines(result)],
      [
        '=type                                type  text\n',
        '-------------------  --------------------  -------------------\n',
        '=1+1                 18446744073709551616  2026-01-31 12:00:00\n',
        'a,\\x0a\\x1b[2J\\u202e                  null  ["x"]\n',
        "x'01'                               1e+19  true\n",
      ],
    ));

  it('prints CSV without formulas, and without control characters on a terminal', () => {
    assert.deepEqual([...csvLines(result, false)].slice(0, 3), [
      "\ufeff'=type,type,text\r\n",
      "'=1+1,18446744073709551616,2026-01-31T12:00:00.000Z\r\n",
      '"a,\n\x1b[2J\u202e",,"[""x""]"\r\n',
    ]);
    assert.equal([...csvLines(result, true)][2], '"a,\n\\x1b[2J\\u202e",,"[""x""]"\n');
  });

  it('prints JSON in the format of the gateway', () => {
    const line = jsonResult({ position: 32, timeMs: 1 }, result);
    assert.match(line, /^[ -~]+\n$/);
    const { rows, ...rest } = JSON.parse(line);
    assert.deepEqual(rest, { position: 32, timeMs: 1, columns: result.columns });
    assert.deepEqual(rows[0], { '=type': '=1+1', type: { $bigint: `${2n ** 64n}` }, text: { $date: NOON.toJSON() } });
  });

  it('tells a statement from a directory', () => {
    const useOf = (...words: string[]) =>
      queriesState({ words, flags: {}, properties: new Map(), trapSignals: () => assert.fail() });
    assert.deepEqual(useOf('select 4/2'), { takes: 'directory', readsRemotely: true });
    assert.deepEqual([useOf('data/shop-0'), useOf('my data', 'select 1')], [undefined, undefined]);
    assert.throws(() => useOf('select', '1'), /put it in double quotes/);
    assert.throws(() => useOf('select 1', 'backups'), /the directory first/);
  });

  it('is alone with the console in loading SQLite', () => {
    const dist = join(ROOT, 'build/dist');
    const texts = new Map(
      readdirSync(dist).flatMap((name) =>
        name.endsWith('.js') ? [[name, readFileSync(join(dist, name), 'utf8')]] : [],
      ),
    );
    const loadsIt = (entry: string): boolean => {
      const reached = new Set([entry]);
      for (const name of reached) {
        for (const [, other] of texts.get(name)!.matchAll(/(?:from |import |import\()"\.\/([^"]+\.js)"/g)) {
          reached.add(other!);
        }
      }
      return [...reached].some((name) => texts.get(name)!.includes('"@sqlite.org/'));
    };
    assert(loadsIt('history-thread.js'));
    assert.deepEqual(['kit.js', 'node-thread.js', 'service-in-thread.js', 'copy-thread.js'].filter(loadsIt), []);
  });
});
