/**
 * # kit/sql
 *
 * Answers one read-only SQL statement about a state, for `aeron sql` and the console. It runs in the process of a replay, never
 * in a member. Each statement gets a new SQLite in WebAssembly, with a copy of only the columns that it reads.
 *
 *     run-sql.ts          the steps, and their limits
 *       relations.ts      the tables and Maps of a state, without what is hidden
 *       used-columns.ts   lets SQLite say which columns a statement reads
 *       load.ts           copies these, and indexes them
 *       refusals.ts       SQLite's errors, with what to do about them
 *       engine.ts         the database, with comparisons.ts for dates and for integers beyond 64 bits
 *       values.ts         plain data as values of SQL, and back
 */
export { runSql, SQL_TIMEOUT_MS, type SqlRequest, type SqlResult } from './run-sql.ts';
export { type CellText, cellText } from './values.ts';
