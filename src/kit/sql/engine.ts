import type { Sqlite3Static } from '@sqlite.org/sqlite-wasm';
import { AeronError } from '../../platform/mod.ts';
import { type Collation, compareDates, compareDecimals } from './comparisons.ts';
import { INTEGER, type SqlValue, sqlValueOf } from './values.ts';

/** The start of 1970, in milliseconds since the start of the Julian period. */
const UNIX_EPOCH_MS = 210_866_760_000_000;

export interface EngineOptions {
  readonly maxMemoryLength: number;
  /** The maximum length of one value or row. */
  readonly maxValueLength: number;
  /** The meaning of 'now'; by default the time of this machine. */
  readonly nowMs: number | undefined;
}

/** An error with the result code and the message of SQLite. */
export class EngineError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/**
 * An empty database in an instance of SQLite of its own, which has no access to files. Nothing is ever closed or freed: the
 * instance is garbage as a whole, also if a time limit or an exception has interrupted it. Statements are pointers.
 */
export class Engine {
  readonly sqlite: Sqlite3Static;
  readonly db: number;
  /** The functions of the C API. The wrappers in `capi` take several times as long. */
  readonly #c: Sqlite3Static['wasm']['exports'];
  #memory: Buffer = Buffer.alloc(0);

  private constructor(sqlite: Sqlite3Static, { maxMemoryLength, maxValueLength, nowMs }: EngineOptions) {
    const { capi, wasm } = sqlite;
    this.sqlite = sqlite;
    this.#c = wasm.exports;
    const database = new sqlite.oo1.DB(':memory:');
    this.db = database.pointer!;
    this.exec(`PRAGMA journal_mode = OFF; PRAGMA temp_store = MEMORY; PRAGMA hard_heap_limit = ${maxMemoryLength}`);
    capi.sqlite3_limit(this.db, capi.SQLITE_LIMIT_LENGTH, maxValueLength);
    capi.sqlite3_drop_modules(this.db, 0);
    this.#addCollation('date', compareDates);
    this.#addCollation('decimal', compareDecimals);
    database.createFunction('decimal_sum', decimalSum(sqlite));
    if (nowMs !== undefined) {
      new capi.sqlite3_vfs(capi.sqlite3_vfs_find(null)).installMethod('xCurrentTimeInt64', (_: number, to: number) => {
        wasm.poke64(to, BigInt(Math.floor(nowMs) + UNIX_EPOCH_MS));
        return 0;
      });
    }
  }

  static async open(options: EngineOptions): Promise<Engine> {
    const { default: load } = await import('@sqlite.org/sqlite-wasm');
    return new Engine(await load(), options);
  }

  /** Runs statements of this module. @throws EngineError */
  exec(sql: string): void {
    this.check(this.sqlite.capi.sqlite3_exec(this.db, sql, 0, 0, 0));
  }

  /** Runs a function in which statements may only read. */
  readOnly<T>(run: () => T): T {
    const { capi } = this.sqlite;
    const allowed: number[] = [capi.SQLITE_SELECT, capi.SQLITE_READ, capi.SQLITE_FUNCTION, capi.SQLITE_RECURSIVE];
    // The schema has only the tables that were copied, so it would mislead.
    const authorize = (_: number, action: number, table: string | 0): number =>
      allowed.includes(action) && table !== 'sqlite_master' ? 0 : capi.SQLITE_DENY;
    capi.sqlite3_set_authorizer(this.db, authorize, 0);
    const result = run();
    this.#c.sqlite3_set_authorizer(this.db, 0, 0);
    return result;
  }

  /** Compiles the first statement of a text, which is 0 if there is none, and returns the rest. @throws EngineError */
  prepare(sql: string): { readonly statement: number; readonly rest: string } {
    const { wasm } = this.sqlite;
    const out = wasm.alloc(8);
    this.check(this.#c.sqlite3_prepare_v2(this.db, wasm.allocCString(sql, false), -1, out, out + 4));
    return { statement: wasm.peekPtr(out), rest: wasm.cstrToJs(wasm.peekPtr(out + 4))! };
  }

  /** Runs a statement that returns no rows. @throws EngineError */
  run(statement: number): void {
    this.step(statement);
    this.#c.sqlite3_reset(statement);
  }

  /** Returns whether there is another row. @throws EngineError */
  step(statement: number): boolean {
    const { SQLITE_ROW, SQLITE_DONE } = this.sqlite.capi;
    const code: number = this.#c.sqlite3_step(statement);
    this.check(code === SQLITE_ROW || code === SQLITE_DONE ? 0 : code);
    return code === SQLITE_ROW;
  }

  /** @param index from 1 @throws EngineError */
  bind(statement: number, index: number, value: SqlValue): void {
    const c = this.#c;
    if (value === null) {
      c.sqlite3_bind_null(statement, index);
    } else if (typeof value === 'bigint') {
      c.sqlite3_bind_int64(statement, index, value);
    } else if (typeof value === 'number') {
      c.sqlite3_bind_double(statement, index, value);
    } else {
      const isText = typeof value === 'string';
      const length = isText ? Buffer.byteLength(value) : value.length;
      const start: number = c.sqlite3_malloc(length + 1);
      if (start === 0) {
        throw new EngineError(this.sqlite.capi.SQLITE_NOMEM, 'out of memory');
      }
      if (isText) {
        this.#bytes.write(value, start, length);
      } else {
        this.#bytes.set(value, start);
      }
      const bind = isText ? c.sqlite3_bind_text : c.sqlite3_bind_blob;
      this.check(bind(statement, index, start, length, this.sqlite.capi.SQLITE_TRANSIENT));
      c.sqlite3_free(start);
    }
  }

  /** Returns a value of the current row. @param index from 0 */
  read(statement: number, index: number): SqlValue {
    const c = this.#c;
    const { capi } = this.sqlite;
    const type: number = c.sqlite3_column_type(statement, index);
    switch (type) {
      case capi.SQLITE_NULL:
        return null;
      case capi.SQLITE_INTEGER:
        return c.sqlite3_column_int64(statement, index);
      case capi.SQLITE_FLOAT:
        return c.sqlite3_column_double(statement, index);
    }
    const start: number = c.sqlite3_column_blob(statement, index);
    const end: number = start + c.sqlite3_column_bytes(statement, index);
    if (start === 0 && c.sqlite3_errcode(this.db) === capi.SQLITE_NOMEM) {
      this.check(capi.SQLITE_NOMEM);
    }
    return type === capi.SQLITE_TEXT
      ? this.#bytes.toString('utf8', start, end)
      : new Uint8Array(this.#bytes.subarray(start, end));
  }

  /** @throws EngineError unless the result code is 0 */
  check(code: number): void {
    if (code !== 0) {
      throw new EngineError(code & 0xff, this.sqlite.capi.sqlite3_errmsg(this.db));
    }
  }

  /** The memory of SQLite. A view becomes empty when that grows. */
  get #bytes(): Buffer {
    if (this.#memory.length === 0) {
      this.#memory = Buffer.from(this.sqlite.wasm.heap8u().buffer);
    }
    return this.#memory;
  }

  #addCollation(name: string, compare: Collation): void {
    const { capi } = this.sqlite;
    const callback = (_: number, lengthOfA: number, a: number, lengthOfB: number, b: number): number =>
      compare(this.#bytes, a, lengthOfA, b, lengthOfB);
    // The wrapper of the function without `_v2` always fails.
    this.check(capi.sqlite3_create_collation_v2(this.db, name, capi.SQLITE_UTF8, 0, callback, 0));
  }
}

/** An exact sum of integers of any length, named as in SQLite's extension `decimal`. */
function decimalSum({ capi }: Sqlite3Static) {
  const sums = new Map<number, bigint>();
  return {
    arity: 1,
    xStep(context: number, value: unknown): void {
      if (value === null) {
        return;
      }
      if (!INTEGER.test(String(value)) || (typeof value === 'number' && !Number.isSafeInteger(value))) {
        throw new AeronError(
          'SQL_FAILED',
          `decimal_sum() adds integers, not ${String(value).slice(0, 100)}; use sum()`,
        );
      }
      const group = capi.sqlite3_js_aggregate_context(context, 1);
      sums.set(group, (sums.get(group) ?? 0n) + BigInt(value as string));
    },
    xFinal(context: number): SqlValue {
      const group = capi.sqlite3_js_aggregate_context(context, 0);
      const sum = sums.get(group);
      sums.delete(group);
      return sqlValueOf(sum, new Set());
    },
  };
}
