import type { Engine } from './engine.ts';
import { type Column, quoted } from './relations.ts';
import { type Use, usedColumns } from './used-columns.ts';
import { Kind, sqlValueOf, typeFor } from './values.ts';

/** The mode EXPLAIN QUERY PLAN, and the column with the text of a step. */
const QUERY_PLAN = 2;
const PLAN_DETAIL = 3;

/**
 * Copies a relation into a real table, which takes the place of the virtual one. The columns that are not read stay NULL.
 * @param withIndexes see `needsIndexes`
 * @throws EngineError
 */
export function load(engine: Engine, use: Use, hidden: ReadonlySet<unknown>, withIndexes: boolean): void {
  const table = quoted(use.relation.name);
  const used = usedColumns(use);
  engine.exec(`BEGIN; CREATE TABLE ${table}(${use.columns.map(declarationOf)})`);
  const values = `(${used.map(({ name }) => quoted(name))}) VALUES (${used.map(() => '?')})`;
  const { statement } = engine.prepare(`INSERT INTO ${table} ${used.length > 0 ? values : 'DEFAULT VALUES'}`);
  for (const row of use.relation.rows()) {
    for (let i = 0; i < used.length; i++) {
      const { field } = used[i]!;
      engine.bind(statement, i + 1, Object.hasOwn(row, field) ? sqlValueOf(row[field], hidden) : null);
    }
    engine.run(statement);
  }
  for (const { name } of withIndexes ? use.searched : []) {
    // Tables and indexes share their names, and no table has a control character in its own.
    engine.exec(`CREATE INDEX ${quoted(`${use.relation.name}\t${name}`)} ON ${table}(${quoted(name)})`);
  }
  engine.exec(`COMMIT; ANALYZE main.${table}`);
}

/**
 * SQLite builds the indexes for a join by itself, but scans a table for each run of a correlated subquery, as in NOT EXISTS.
 * The statement cannot be run afterwards.
 * @throws EngineError
 */
export function needsIndexes(engine: Engine, statement: number): boolean {
  engine.check(engine.sqlite.wasm.exports.sqlite3_stmt_explain(statement, QUERY_PLAN));
  let isCorrelated = false;
  while (engine.step(statement)) {
    isCorrelated ||= String(engine.read(statement, PLAN_DETAIL)).startsWith('CORRELATED');
  }
  return isCorrelated;
}

function declarationOf({ name, kinds, isKey }: Column): string {
  // Joins by this key then need no index.
  return `${quoted(name)} ${isKey && kinds === Kind.integer ? 'INTEGER PRIMARY KEY' : typeFor(kinds)}`;
}
