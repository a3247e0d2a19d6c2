import assert from 'node:assert/strict';
import { packRelease, type Release } from '../../../src/kit/code/release/mod.ts';
import type { ServiceCore } from '../../../src/kit/host/mod.ts';
import { Place } from '../../../src/kit/table/mod.ts';

export const TABLE_CHANGES = [
  ...(['add a field', 'rename a field', 'retype a field', 'remove a field'] as const),
  ...(['add an index', 'add a unique index', 'drop an index'] as const),
];
export const RARE_CHANGES = ['change a date in place', 'change a Map in place', 'add an indexed field'] as const;
export type TableChange = (typeof TABLE_CHANGES | typeof RARE_CHANGES)[number];

type Row = Record<string, unknown>;
/** The release that ran it, the id of the row, and the number that its values are made of; -1 deletes the row. */
export type Write = readonly [release: number, id: number, number: number];

/** The table of a release, and how the rows of the one before become its rows. */
interface Layout {
  readonly version: number;
  /** The type of each field besides `id`, `code`, `at`, `counts` and `note`. */
  readonly fields: Readonly<Record<string, 'number' | 'string'>>;
  readonly defaults: Row;
  /** The field of each index. */
  readonly indexes: Readonly<Record<string, string>>;
  readonly hasUnique: boolean;
  /** The source of a row step. */
  readonly step?: string;
  readonly drops?: string;
}

const FIRST: Layout = {
  version: 1,
  fields: { a: 'number', b: 'number', c: 'string' },
  defaults: {},
  indexes: { byA: 'a', byC: 'c', byAt: 'at' },
  hasUnique: false,
};

/** Runs in the release too. Only some rows have a note, so that the table has two shapes. */
function rowOf(fields: Layout['fields'], id: number, number: number): Row {
  const values = Object.entries(fields).map(([name, type], i) => [
    name,
    type === 'number' ? (number * (i + 2)) % 89 : `text ${(number * (i + 3)) % 23}`,
  ]);
  const [at, counts] = [new Date(number % 50), new Map([['views', number % 7]])];
  return {
    id,
    code: number,
    at,
    counts,
    ...Object.fromEntries(values),
    ...(number % 3 > 0 && { note: 'n'.repeat(300) }),
  };
}

/** The releases of a service whose table goes through some changes, and a model of its rows. */
export class ChangingTable {
  readonly #layouts: Layout[] = [FIRST];
  readonly #releases: Release[] = [];

  /** @param pick chooses the field or index that a change is about */
  add(change: TableChange, pick: (names: string[]) => string): void {
    const { version, fields, defaults, indexes, hasUnique } = this.#layouts.at(-1)!;
    const same = { version, fields, defaults, indexes, hasUnique };
    const [name, fresh] = [pick(Object.keys(fields)), `f${this.#layouts.length}`];
    const without = <T>(all: Readonly<Record<string, T>>, isGone: (key: string, value: T) => boolean) =>
      Object.fromEntries(Object.entries(all).filter(([key, value]) => !isGone(key, value)));
    const others = {
      fields: without(fields, (key) => key === name),
      defaults: without(defaults, (key) => key === name),
    };
    const stepped = { ...same, version: version + 1, defaults: others.defaults };
    const layouts: Record<TableChange, () => Layout> = {
      'add a field': () => ({
        ...same,
        fields: { ...fields, [fresh]: 'string' },
        defaults: { ...defaults, [fresh]: 'old' },
      }),
      'add an indexed field': () => ({ ...layouts['add a field'](), indexes: { ...indexes, [`by${fresh}`]: fresh } }),
      'change a date in place': () => ({
        ...same,
        version: version + 1,
        step: '(row) => { row.at.setTime((row.at.getTime() + 30) % 50); return row; }',
        drops: 'rows.at',
      }),
      'change a Map in place': () => ({
        ...same,
        version: version + 1,
        step: "(row) => { row.counts.set('views', row.counts.get('views') + 1); return row; }",
        drops: 'rows.counts',
      }),
      'rename a field': () => ({
        ...stepped,
        fields: { ...others.fields, [fresh]: fields[name]! },
        indexes: Object.fromEntries(Object.entries(indexes).map(([index, of]) => [index, of === name ? fresh : of])),
        step: `({ ${name}, ...row }) => ({ ...row, ${fresh}: ${name} })`,
      }),
      'retype a field': () => ({
        ...stepped,
        fields: { ...fields, [name]: 'string' },
        step: `(row) => ({ ...row, ${name}: String(row.${name}) })`,
      }),
      'remove a field': () => ({
        ...stepped,
        fields: { ...others.fields, ...(Object.keys(fields).length === 1 && { [fresh]: 'string' }) },
        defaults: { ...others.defaults, ...(Object.keys(fields).length === 1 && { [fresh]: 'old' }) },
        indexes: without(indexes, (_, of) => of === name),
        step: `({ ${name}, ...row }) => row`,
        drops: `rows.${name}`,
      }),
      'add an index': () => ({
        ...same,
        indexes: { ...indexes, [`by${fresh}`]: Object.values(indexes).includes(name) ? 'id' : name },
      }),
      'add a unique index': () => ({ ...same, hasUnique: true }),
      'drop an index': () => ({ ...same, indexes: without(indexes, (_, of) => of === Object.values(indexes)[0]) }),
    };
    this.#layouts.push(layouts[change]());
  }

  /** The release after so many changes. It has only the last step. */
  release(number: number): Release {
    this.#releases[number] ??= this.#build(number);
    return this.#releases[number];
  }

  #build(number: number): Release {
    const { version, fields, defaults, indexes, hasUnique } = this.#layouts[number]!;
    const { step, drops } = this.#layouts.slice(0, number + 1).findLast((each) => each.step) ?? {};
    const code = `const { defineService, table } = require('aeron-ts/kit');
      const fields = ${JSON.stringify(fields)};
      const rowOf = ${rowOf};
      const schema = (given) => {
        const row = { ...${JSON.stringify(defaults)}, ...given };
        const names = ['id', 'code', 'at', 'counts', ...Object.keys(fields), ...('note' in row ? ['note'] : [])];
        for (const name in fields) if (typeof row[name] !== fields[name]) throw new Error(name + ' has the wrong type');
        return Object.fromEntries(names.map((name) => [name, row[name]]));
      };
      const rows = table(schema, { key: 'id', indexes: ${JSON.stringify(indexes)}, unique: { ${hasUnique ? "byCode: 'code'" : ''} } });
      exports.fees = defineService({
        name: 'fees',
        version: ${version},
        migrate: { ${step ? `${version - 1}: { rows: ${step} }` : ''} },
        drops: { ${drops ? `${version - 1}: ['${drops}']` : ''} },
        state: () => ({ rows, writes: [] }),
        commands: {
          write(state, writes) {
            for (const [id, number] of writes) {
              state.rows.delete(id);
              if (number >= 0) state.rows.insert(rowOf(fields, id, number));
              state.writes.push([${number}, id, number]);
            }
          },
        },
      });`;
    return packRelease({ name: 'fees', version, code });
  }

  /** Checks the rows and indexes of a member against the writes that it has applied, on plain data. Returns those. */
  check({ state }: ServiceCore, release: number): readonly Write[] {
    const { writes } = state.raw as { writes: Write[] };
    const expected = new Map<number, Row>();
    let converted = 0;
    const convertUpTo = (last: number): void => {
      assert(last >= converted, `release ${last} has run after release ${converted}`);
      for (; converted < last; converted++) {
        const { step = '(row) => row', defaults } = this.#layouts[converted + 1]!;
        const convert = new Function(`return ${step}`)();
        for (const [id, row] of expected) {
          expected.set(id, { ...defaults, ...convert(row) });
        }
      }
    };
    for (const [by, id, number] of writes) {
      convertUpTo(by);
      number < 0 ? expected.delete(id) : expected.set(id, rowOf(this.#layouts[by]!.fields, id, number));
    }
    convertUpTo(release);
    const store = state.tables.get('rows')!;
    const { indexes, hasUnique } = this.#layouts[release]!;
    const sortedBy = Object.entries({ '': 'id', ...indexes, ...(hasUnique && { byCode: 'code' }) });
    assert.deepEqual(
      store.indexes.map(({ name }) => name),
      sortedBy.map(([name]) => name),
    );
    for (const [i, [name, field]] of sortedBy.entries()) {
      const index = store.indexes[i]!;
      const rows = Array.from({ length: index.tree.size }, (_, rank) =>
        store.rowAt(index, index.tree.seek(rank, new Place())),
      );
      const order = (a: Row, b: Row, of: string) => (a[of]! < b[of]! ? -1 : a[of]! > b[of]! ? 1 : 0);
      const sorted = [...expected.values()].sort((a, b) => order(a, b, field) || order(a, b, 'id'));
      assert.deepEqual(rows, sorted, `the rows by ${name || 'key'}`);
    }
    return writes;
  }
}
