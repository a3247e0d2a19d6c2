import { packRelease, type Release } from '../../../src/kit/code/release/mod.ts';

const KINDS = {
  table: { empty: "table((row) => row, { key: 'id' })", add: 'rows.insert(row)', list: '[...rows]' },
  Map: { empty: 'new Map()', add: 'rows.set(row.id, row)', list: '[...rows.values()]' },
  array: { empty: '[]', add: 'rows.push(row)', list: 'rows' },
  object: { empty: '{}', add: 'rows[row.id] = row', list: 'Object.values(rows)' },
};

export type Kind = keyof typeof KINDS;
export const ALL_KINDS: readonly Kind[] = Object.keys(KINDS) as Kind[];

/** Version 2 renames `qty`, forgets `coupon`, and leaves out the rows below `state.firstId`. */
export function stockRelease(kind: Kind, version: 1 | 2, drops: string = 'undefined'): Release {
  const { empty, add, list } = KINDS[kind];
  const code = `const { defineService, table } = require('aeron-ts/kit');
    const add = (rows, row) => ${add};
    const list = (rows) => ${list};
    const step = ({ firstId, rows: old }) => {
      const kept = list(old).filter(({ id }) => id >= firstId).map(({ id, qty, note }) => ({ id, amount: qty, note }));
      const rows = ${empty};
      if (rows.from) return { firstId, rows: rows.from(kept) };
      for (const row of kept) add(rows, row);
      return { firstId, rows };
    };
    exports.fees = defineService({
      name: 'fees',
      version: ${version},
      state: () => ({ firstId: 0, rows: ${empty} }),
      commands: {
        fill({ rows }, [from, to, more]) {
          for (let id = from; id < to; id++) add(rows, { id, qty: id % 7, note: 'n'.repeat(100), ...more });
        },
        expire(state, firstId) { state.firstId = firstId; },
      },
      ${version === 2 ? `migrate: { 1: step }, drops: ${drops}` : ''}
    });`;
  return packRelease({ name: 'fees', version, code });
}
