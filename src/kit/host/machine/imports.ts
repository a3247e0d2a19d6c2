import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, type Context, Rejection } from '../../definition/mod.ts';
import type { LogFormat } from '../../encoding/mod.ts';
import { storeOf, type TableStore, type Tables, type TableView } from '../../table/mod.ts';
import { refusalOf } from './access.ts';
import { type Run, runsOf } from './handlers.ts';
import { chooseReadings, knownFieldsOf, type Readings } from './readings.ts';

/** The built-in command behind `aeron import`. */
export const IMPORT_CALL = 'aeron:import';
export const IMPORT_FORMAT: LogFormat = 6;
const MAX_IMPORTS = 100;

/** How many rows of a file are imported. The importer computes the id of the file and the digest of those rows. */
export type ImportMark = readonly [id: string, count: number, digest: string];

export interface ImportRequest {
  readonly table: string;
  /** Without rows, the call returns an `ImportStatus`. */
  readonly rows?: readonly object[];
  /** Whether the rows are `Readings`. */
  readonly isText?: boolean;
  /** The digest that the file's mark must have before these rows, so that two importers cannot both add them. */
  readonly after?: string | undefined;
  readonly mark?: ImportMark;
}

export interface ImportStatus {
  readonly key: readonly string[];
  readonly fields: readonly string[];
  readonly hasValidator: boolean;
  readonly marks: readonly ImportMark[];
}

/** The progress of the latest imports. It changes together with their rows, which lets an import resume exactly. */
export class Imports {
  /** Oldest first. */
  marks: readonly ImportMark[] = [];
  readonly run: Run;

  constructor(service: AnyService, tables: () => Tables) {
    const handle = (state: Record<string, TableView>, request: ImportRequest, { caller }: Context): unknown => {
      // Unlike `access`, this also holds for a service without access rules.
      const refusal = refusalOf('operator', caller!);
      if (refusal !== undefined) {
        throw refusal;
      }
      if (!tables().has(request?.table)) {
        throw new Rejection('UNKNOWN_TABLE', [...tables().keys()]);
      }
      const table = state[request.table]!;
      return request.rows === undefined ? this.#status(storeOf(table)!) : this.#add(table, request);
    };
    this.run = runsOf('command', { [IMPORT_CALL]: { access: 'operator', handle } }, service).get(IMPORT_CALL)!;
  }

  /** Called when `run` has been committed. */
  commit({ rows, mark }: ImportRequest): void {
    if (rows !== undefined) {
      this.marks = [...this.marks.filter(([id]) => id !== mark![0]), mark!].slice(-MAX_IMPORTS);
    }
  }

  #status(store: TableStore): ImportStatus {
    const hasValidator = '~standard' in Object(store.schema);
    return { key: store.primary.fields, fields: knownFieldsOf(store), hasValidator, marks: this.marks };
  }

  /** Returns the mark, which thereby becomes part of the digest that members compare. */
  #add(table: TableView, { rows, isText, after, mark }: ImportRequest): ImportMark {
    if (!Array.isArray(rows) || !Array.isArray(mark) || !/^\w{1,32},\d{1,16},\w{1,32}$/.test(mark.join())) {
      throw new Rejection('INVALID_INPUT', []);
    }
    if (this.marks.find(([id]) => id === mark[0])?.[2] !== after) {
      throw new Rejection('CONCURRENT_IMPORT');
    }
    for (const row of rows) {
      insert(table, isText ? chooseReadings(storeOf(table)!, row as Readings) : row);
    }
    return mark;
  }
}

function insert(table: TableView, row: Readonly<Record<string, unknown>>): void {
  try {
    const stored = table.insert(row);
    const dropped = Object.keys(row).find((field) => row[field] !== undefined && !Object.hasOwn(stored, field));
    if (dropped !== undefined) {
      throw new Rejection('UNKNOWN_FIELD', dropped);
    }
  } catch (error) {
    // A bad row is not a bug of the service, so it stays out of the error log.
    const isOfRow = AeronError.is(error) && /^INVALID_(ROW|KEY)$/.test(error.code);
    throw isOfRow ? new Rejection('INVALID_ROW', error.message) : error;
  }
}
