import type { Engine } from './engine.ts';
import { type Column, columnsOf, MAX_COLUMNS, quoted, type Relation } from './relations.ts';

/** A relation that a statement names. */
export interface Use {
  readonly relation: Relation;
  readonly columns: readonly Column[];
  /** The number of columns beyond the limit of SQLite. */
  readonly omitted: number;
  /** SQLite's `colUsed`: a bit for each column, of which bit 63 stands for all from there on. */
  mask: bigint;
  /** The columns by which conditions select rows. */
  readonly searched: Set<Column>;
}

/**
 * Declares each relation as a virtual table without rows. While SQLite compiles a statement, it connects to those that the
 * statement names, and tells them which columns it reads. An authorizer would miss the columns of USING and NATURAL JOIN.
 * @returns a list that grows as statements are compiled
 */
export function watchUses(
  engine: Engine,
  relations: readonly Relation[],
  hidden: ReadonlySet<unknown>,
): readonly Use[] {
  const { capi, vtab } = engine.sqlite;
  const uses: Use[] = [];
  const byPointer = new Map<number, Use>();
  const module = new capi.sqlite3_module();
  module.installMethods({
    xConnect(db: number, index: number, _count: number, _words: number, out: number, _error: number): number {
      const relation = relations[index]!;
      const all = columnsOf(relation, hidden);
      const columns = all.slice(0, MAX_COLUMNS);
      const use = { relation, columns, omitted: all.length - columns.length, mask: 0n, searched: new Set<Column>() };
      uses.push(use);
      byPointer.set(vtab.xVtab.create(out).pointer!, use);
      return capi.sqlite3_declare_vtab(db, `CREATE TABLE x(${columns.map(({ name }) => quoted(name))})`);
    },
    xBestIndex(table: number, info: number): number {
      const use = byPointer.get(table)!;
      // The declarations of the package lack the `$` of these fields.
      const plan = Object(vtab.xIndexInfo(info));
      use.mask |= BigInt(plan.$colUsed);
      for (let i = 0; i < plan.$nConstraint; i++) {
        const { $iColumn, $op } = plan.nthConstraint(i);
        // The operators before MATCH are =, <, <=, > and >=. The rowid is column -1.
        if ($op < capi.SQLITE_INDEX_CONSTRAINT_MATCH && $iColumn >= 0) {
          use.searched.add(use.columns[$iColumn]!);
        }
      }
      return 0;
    },
    xDisconnect: (_table: number): number => 0,
  });
  relations.forEach(({ name }, index) => {
    engine.check(capi.sqlite3_create_module(engine.db, name, module, index));
  });
  return uses;
}

export function usedColumns({ columns, mask }: Use): Column[] {
  return columns.filter((_, i) => ((mask >> BigInt(Math.min(i, 63))) & 1n) === 1n);
}
