import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { mockTable } from './mock-table.ts';
import { tables } from './random-schemas.ts';

type Row = { id: string } & Record<string, unknown>;

const seed = Number(process.env['PROPERTY_SEED'] ?? 1);
const numRuns = Number(process.env['PROPERTY_RUNS'] ?? 60);
/** What people put in the place of a value. None of them is a second spelling of a number, a date or a boolean. */
const SLIPS = [null, '', ' padded ', { extra: 5 }];

async function* cases(isExport: boolean): AsyncGenerator<{ schema: object; rows: Row[]; random: number }> {
  for (const [i, { schema, values }] of (await fc.sample(tables(isExport), { seed, numRuns })).entries()) {
    const drawn = await fc.sample(values, { seed: seed + i, numRuns: 5 });
    const rows = drawn.map((row, n) => ({ id: `${n}`, ...(row as object) }));
    yield { schema, rows, random: seed + i };
  }
}

function isContainer(value: unknown): value is Record<string, unknown> {
  return Array.isArray(value) || (value instanceof Object && value.constructor === Object);
}

/** As a database writes a value: without tags. */
function textOf(value: unknown): string {
  if (value instanceof Date || value instanceof Uint8Array) {
    return value instanceof Date
      ? value.toJSON().replace('T', ' ').replace('Z', '+00')
      : `\\x${Buffer.from(value).toString('hex')}`;
  }
  return isContainer(value) ? jsonOf(value) : `${value}`;
}

function jsonOf(value: unknown): string {
  if (isContainer(value)) {
    const fields = Object.entries(value).map(([name, each]) => `"${name}":${jsonOf(each)}`);
    return Array.isArray(value) ? `[${value.map(jsonOf)}]` : `{${fields}}`;
  }
  return typeof value === 'string' || value instanceof Object ? JSON.stringify(textOf(value)) : `${value}`;
}

function dumpOf(rows: readonly Row[], format: 'csv' | 'jsonl'): string {
  const names = [...new Set(rows.flatMap(Object.keys))];
  const cellOf = (value: unknown): string =>
    value === null || value === undefined ? '' : `"${textOf(value).replaceAll('"', '""')}"`;
  return (
    format === 'csv' ? [names, ...rows.map((row) => names.map((name) => cellOf(row[name])))] : rows.map(jsonOf)
  ).join('\n');
}

/** Copies a row with one value replaced, or with its field renamed. */
async function withSlip(row: Row, random: number): Promise<Row> {
  const copy = structuredClone(row);
  const places = (value: unknown): Array<[Record<string, unknown>, string]> =>
    isContainer(value)
      ? Object.keys(value).flatMap((name) => [[value, name] as [typeof value, string], ...places(value[name])])
      : [];
  const all = places(copy).slice(1);
  const [place, kind] = (await fc.sample(fc.noBias(fc.nat()), { seed: random, numRuns: 2 })) as [number, number];
  const [parent, name] = all[place % all.length] ?? [copy, 'f0'];
  const slip = SLIPS[kind % (SLIPS.length + 1)];
  if (slip === undefined && !Array.isArray(parent)) {
    parent['renamed'] = parent[name] ?? 1;
    delete parent[name];
  } else {
    parent[name] = slip ?? null;
  }
  return copy;
}

/** A schema may add fields, null may be a missing field, and a text column may get the JSON of an object. */
function assertKept(given: unknown, stored: unknown, context: string): void {
  if (isContainer(given) && isContainer(stored)) {
    for (const [name, each] of Object.entries(given)) {
      assertKept(each, stored[name], context);
    }
  } else {
    assert.deepEqual(stored ?? null, isContainer(given) && typeof stored === 'string' ? jsonOf(given) : given, context);
  }
}

describe('With generated schemas', () => {
  it('a dump of valid rows arrives equal', async () => {
    for await (const { schema, rows } of cases(false)) {
      for (const format of ['csv', 'jsonl'] as const) {
        const target = mockTable(schema);
        const file = dumpOf(rows, format);
        await target
          .load(file, { format, dialect: 'database' })
          .catch((error) => assert.fail(`${error.message}\n${file}`));
        assert.deepEqual(target.rows(), rows, `${file}\n${inspect(target.rows(), { depth: 9 })}`);
      }
    }
  });

  it('each value of a row with a slip is kept, or the import stops with its line and column', async () => {
    const outcomes = { kept: 0, stopped: 0 };
    for await (const { schema, rows, random } of cases(false)) {
      const target = mockTable(schema);
      for (const [i, valid] of rows.entries()) {
        const format = i % 2 === 0 ? 'jsonl' : 'csv';
        const row = await withSlip(valid, 5 * random + i);
        const file = dumpOf([row], format);
        const error = await target.load(file, { format, dialect: 'database' }).then(
          () => undefined,
          (cause: Error) => cause,
        );
        const stored = target.mock.state.rows.get(row.id);
        outcomes[error === undefined ? 'kept' : 'stopped']++;
        if (error === undefined) {
          assertKept(row, stored, `${file}\n${inspect(stored, { depth: 9 })}`);
        } else {
          assert.match(
            error.message,
            new RegExp(`^line ${format === 'csv' ? 2 : 1}: .*(column|field) '(f\\d|renamed)`),
          );
          assert.equal(stored, undefined);
        }
      }
    }
    assert.ok(outcomes.kept > numRuns / 3 && outcomes.stopped > numRuns, inspect(outcomes));
  });

  it('whatever is exported is imported equal, and has no difference to replace', async () => {
    for await (const { schema, rows, random } of cases(true)) {
      const kind = random % 4 === 0 ? (row: object): object => row : schema;
      const source = mockTable(kind);
      for (const row of rows) {
        source.mock.add(row);
      }
      for (const format of ['csv', 'jsonl'] as const) {
        const target = mockTable(kind);
        const file = source.save(format);
        await target.load(file, { format }).catch((error) => assert.fail(`${error.message}\n${file}`));
        assert.deepEqual(target.rows(), rows, `${file}\n${inspect(target.rows(), { depth: 9 })}`);
        assert.equal((await source.compare(file, { format })).shown.length, 1, file);
      }
    }
  });
});
