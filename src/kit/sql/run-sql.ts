import { MIB } from '../../agrona/internal.ts';
import { heap, runWithin } from '../../threads/mod.ts';
import { Engine, EngineError } from './engine.ts';
import { load, needsIndexes } from './load.ts';
import { explain, inMib, ONLY_READS, refusal } from './refusals.ts';
import { columnsOf, listOf, MAX_COLUMNS, type Relation, relationsIn, uniqueNames } from './relations.ts';
import { type Use, usedColumns, watchUses } from './used-columns.ts';
import { Kind, plainValueOf } from './values.ts';

export const SQL_TIMEOUT_MS = 60_000;
/** This build of SQLite can address 2 GiB. */
const MAX_MEMORY_LENGTH = 1536 * MIB;
const MAX_RESULT_LENGTH = 64 * MIB;
/** What a value counts for in a result, besides its text or its bytes. */
const CELL_LENGTH = 16;
/** The number of rows of each table that the list of tables reads. */
const SAMPLED_ROWS = 1000;

export interface SqlRequest {
  /** Without one, the result lists the tables. */
  readonly statement: string;
  /** The limit for copying the columns and running the statement. */
  readonly timeoutMs: number;
  /** The number of rows after which the statement is stopped. */
  readonly maxRows?: number | undefined;
  /** The meaning of 'now'; by default the time of this machine. */
  readonly nowMs?: number | undefined;
}

export interface SqlResult {
  /** Distinct names without control characters. */
  readonly columns: readonly string[];
  /** Plain data. A value that comes straight from a table has its type again, such as Date or boolean. */
  readonly rows: ReadonlyArray<readonly unknown[]>;
  /** Whether there are more rows than `maxRows`. */
  readonly hasMore: boolean;
  readonly warnings: readonly string[];
}

/**
 * Runs a statement on a state, which must not change meanwhile. It blocks this thread.
 * @param hiddenNames the fields and Map keys that never reach SQLite
 * @throws AeronError SQL_FAILED
 */
export async function runSql(
  state: unknown,
  hiddenNames: readonly string[],
  request: SqlRequest,
  maxMemoryLength: number = Math.min(MAX_MEMORY_LENGTH, Math.ceil(heap.room / 2)),
): Promise<SqlResult> {
  const hidden = new Set<unknown>(hiddenNames);
  const relations = relationsIn(state, hidden);
  if (request.statement.trim() === '') {
    return listTables(relations, hidden);
  }
  const options = { maxMemoryLength, maxValueLength: MAX_RESULT_LENGTH, nowMs: request.nowMs };
  const engine = await Engine.open(options);
  const uses = watchUses(engine, relations, hidden);
  let result: SqlResult | undefined;
  const answer = (): void => {
    const withIndexes = engine.readOnly(() => needsIndexes(engine, compile(engine, request.statement)));
    for (const use of uses) {
      load(engine, use, hidden, withIndexes);
    }
    const found = engine.readOnly(() => readRows(engine, compile(engine, request.statement), request.maxRows));
    result = { ...found, warnings: uses.flatMap(warningsAbout) };
  };
  try {
    // SQLite's progress handler is not called within a function, and one call of `instr` can take hours.
    runWithin(Math.min(Math.max(1, Math.ceil(request.timeoutMs)), 2 ** 31 - 1), answer);
  } catch (error) {
    throw error instanceof EngineError ? refusal(explain(error, { ...options, relations, uses, hidden })) : error;
  }
  if (result === undefined) {
    throw refusal(
      `the statement has not finished within the limit of ${request.timeoutMs / 1000} s; check the conditions of its joins, or allow more time with the flag --timeout of \`aeron sql\``,
    );
  }
  return result;
}

function listTables(relations: readonly Relation[], hidden: ReadonlySet<unknown>): SqlResult {
  const rows = relations.map((each) => [listOf([each]), each.size, listOf(columnsOf(each, hidden, SAMPLED_ROWS))]);
  return { columns: ['table', 'rows', 'columns'], rows, hasMore: false, warnings: [] };
}

/** @throws EngineError; AeronError SQL_FAILED unless the text is one statement that reads */
function compile(engine: Engine, sql: string): number {
  const { capi } = engine.sqlite;
  const { statement, rest } = engine.prepare(sql);
  if (statement === 0 || engine.prepare(rest).statement !== 0) {
    throw refusal(`the text has ${statement === 0 ? 'no' : 'more than one'} statement; pass exactly one SELECT`);
  }
  // The authorizer is not asked about VACUUM.
  if (!capi.sqlite3_stmt_readonly(statement) || capi.sqlite3_column_count(statement) === 0) {
    throw refusal(ONLY_READS);
  }
  if (capi.sqlite3_bind_parameter_count(statement) > 0) {
    throw refusal('the statement has a parameter, such as ? or $name; write its value instead');
  }
  return statement;
}

/** @throws EngineError; AeronError SQL_FAILED */
function readRows(engine: Engine, statement: number, maxRows: number = Infinity): Omit<SqlResult, 'warnings'> {
  const { capi } = engine.sqlite;
  const nameFor = uniqueNames();
  const count = capi.sqlite3_column_count(statement);
  const columns = Array.from({ length: count }, (_, i) => nameFor(capi.sqlite3_column_name(statement, i)));
  const types = columns.map((_, i) => capi.sqlite3_column_decltype(statement, i));
  const rows: unknown[][] = [];
  let length = 0;
  const cellAt = (type: string | null, index: number): unknown => {
    const value = engine.read(statement, index);
    length += CELL_LENGTH + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0);
    if (length > MAX_RESULT_LENGTH) {
      throw refusal(
        `the result exceeds the limit of ${inMib(MAX_RESULT_LENGTH)} in row ${rows.length + 1}; add LIMIT, or name fewer columns. For a whole table, use \`aeron export\`.`,
      );
    }
    return plainValueOf(value, type);
  };
  while (engine.step(statement)) {
    if (rows.length === maxRows) {
      return { columns, rows, hasMore: true };
    }
    rows.push(types.map(cellAt));
  }
  return { columns, rows, hasMore: false };
}

function warningsAbout(use: Use): string[] {
  const { name } = use.relation;
  const wide = usedColumns(use).filter(({ kinds }) => (kinds & Kind.wide) !== 0);
  return [
    ...wide.map(
      (column) =>
        `${name}.${column.name} has integers beyond 64 bits, which arithmetic and sum() round. Add them with decimal_sum(), and put such numbers in single quotes.`,
    ),
    ...(use.omitted > 0
      ? [`${name} has more fields than the limit of ${MAX_COLUMNS} columns. ${use.omitted} were left out.`]
      : []),
  ];
}
