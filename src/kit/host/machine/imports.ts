import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, type Context, isTableTopic, Rejection } from '../../definition/mod.ts';
import type { LogRules } from '../../encoding/mod.ts';
import { storeOf, type TableStore, type Tables, type TableView } from '../../table/mod.ts';
import { refusalOf } from './access.ts';
import { type Run, runsOf } from './handlers.ts';
import { type ImportRows, importBatch } from './import-batch.ts';
import { chooseReadings, knownFieldsOf, type Readings } from './readings.ts';
import { type DeclaredObject, outlineOf, requiredFieldsOf } from './schema-outline.ts';

/** The built-in command behind `aeron import`. */
export const IMPORT_CALL = 'aeron:import';
const MAX_IMPORTS = 100;

/** How many rows of a file are imported. The importer computes the id of the file and the digest of those rows. */
export type ImportMark = readonly [id: string, count: number, digest: string];

/** Without `batch` and `rows`, the call returns an `ImportStatus`. */
export interface ImportRequest extends ImportRows {
  /** The digest that the file's mark must have before these rows, so that two importers cannot both add them. */
  readonly after?: string | undefined;
  readonly mark?: ImportMark;
}

export interface ImportStatus {
  readonly key: readonly string[];
  readonly fields: readonly string[];
  readonly hasValidator: boolean;
  readonly marks: readonly ImportMark[];
  readonly checks: {
    readonly hidden: readonly string[];
    readonly outline: readonly DeclaredObject[];
    /** The topics on which handlers may publish the rows, unless the table has a `tableTopic`. */
    readonly topics: readonly string[];
    /** Set by the rule `unambiguousImports`, for importers of 0.7.0. */
    readonly refusesUnclear?: true;
  };
}

/** The parts of `ServiceCore` that imports use. */
interface ImportHost {
  readonly service: AnyService;
  readonly state: { readonly tables: Tables; readonly rules: LogRules };
}

/** The progress of the latest imports. It changes together with their rows, which lets an import resume exactly. */
export class Imports {
  /** Oldest first. */
  marks: readonly ImportMark[] = [];
  readonly run: Run;
  readonly #host: ImportHost;

  constructor(host: ImportHost) {
    this.#host = host;
    const handle = (state: Record<string, TableView>, request: ImportRequest, context: Context): unknown => {
      const { tables } = host.state;
      // Unlike `access`, this also holds for a service without access rules.
      const refusal = refusalOf('operator', context.caller!);
      if (refusal !== undefined) {
        throw refusal;
      }
      if (!tables.has(request?.table)) {
        throw new Rejection('UNKNOWN_TABLE', [...tables.keys()]);
      }
      const table = state[request.table]!;
      return this.#hasRows(request) ? this.#add(table, request) : this.#status(storeOf(table)!);
    };
    this.run = runsOf('command', { [IMPORT_CALL]: { access: 'operator', handle } }, host.service).get(IMPORT_CALL)!;
  }

  /** Called when `run` has been committed. */
  commit(request: ImportRequest): void {
    const { mark } = request;
    if (this.#hasRows(request) && !this.#replaces(request)) {
      this.marks = [...this.marks.filter(([id]) => id !== mark![0]), mark!].slice(-MAX_IMPORTS);
    }
  }

  get #isChecked(): boolean {
    return this.#host.state.rules.checkedImports;
  }

  #hasRows({ rows, batch }: ImportRequest): boolean {
    return rows !== undefined || (this.#isChecked && batch !== undefined);
  }

  #replaces({ replace }: ImportRequest): boolean {
    return this.#isChecked && replace !== undefined;
  }

  #status(store: TableStore): ImportStatus | Omit<ImportStatus, 'checks'> {
    const hasValidator = '~standard' in Object(store.schema);
    const fields = knownFieldsOf(store, this.#isChecked ? requiredFieldsOf(store) : undefined);
    const status = { key: store.primary.fields, fields, hasValidator, marks: this.marks };
    const { hidden = [], topics: all = {} } = this.#host.service;
    const topics = isTableTopic(all[store.field!]) ? [] : Object.keys(all).filter((name) => !isTableTopic(all[name]));
    const strict = this.#host.state.rules.unambiguousImports && { refusesUnclear: true as const };
    return this.#isChecked ? { ...status, checks: { hidden, outline: outlineOf(store), topics, ...strict } } : status;
  }

  /** Returns the mark, which thereby becomes part of the digest that members compare. */
  #add(table: TableView, request: ImportRequest): ImportMark | undefined {
    const { rows, isText, mark } = request;
    if (!this.#replaces(request)) {
      this.#checkMark(request);
    }
    if (this.#isChecked) {
      refusingBadRows(() => importBatch(this.#host.service, table, request));
    } else {
      for (const row of rows!) {
        const chosen = isText ? chooseReadings(storeOf(table)!, row as Readings) : row;
        refusingBadRows(() => insert(table, chosen as Readonly<Record<string, unknown>>));
      }
    }
    return mark;
  }

  #checkMark({ rows, after, mark }: ImportRequest): void {
    const isList = this.#isChecked || Array.isArray(rows);
    if (!isList || !Array.isArray(mark) || !/^\w{1,32},\d{1,16},\w{1,32}$/.test(mark.join())) {
      throw new Rejection('INVALID_INPUT', []);
    }
    if (this.marks.find(([id]) => id === mark[0])?.[2] !== after) {
      throw new Rejection('CONCURRENT_IMPORT');
    }
  }
}

/** Before `checkedImports`: compares only the names at the top level. */
function insert(table: TableView, row: Readonly<Record<string, unknown>>): void {
  const stored = table.insert(row);
  const dropped = Object.keys(row).find((field) => row[field] !== undefined && !Object.hasOwn(stored, field));
  if (dropped !== undefined) {
    throw new Rejection('UNKNOWN_FIELD', dropped);
  }
}

/** A bad row is not a bug of the service, so it stays out of the error log. */
function refusingBadRows(write: () => void): void {
  try {
    write();
  } catch (error) {
    const isOfRow = AeronError.is(error) && /^INVALID_(ROW|KEY)$/.test(error.code);
    throw isOfRow ? new Rejection('INVALID_ROW', error.message) : error;
  }
}
