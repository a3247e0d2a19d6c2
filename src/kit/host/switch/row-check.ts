import { messageOf } from '../../../agrona/internal.ts';
import { guarded, inTimeZone } from '../../../platform/guard/mod.ts';
import { type AnyService, isHidden } from '../../definition/mod.ts';
import { propertyStep, show } from '../../encoding/mod.ts';
import {
  acceptsSameRows,
  checkStoredRow,
  type Key,
  type Page,
  type Row,
  type TableStore,
  tablesIn,
} from '../../table/mod.ts';
import { initialStateOf, partOf } from '../machine/handlers.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import { withRemedy } from './state-shape.ts';

/*
 * Checks the rows of tables against the schemas of the next code, without a pause that grows with the tables:
 *
 *     small tables, and pages that a migration has written   `rowProblems`, in the trial and again in the pause
 *     all other pages, unless their schema is the same       `RowScan`, after the trial, while calls continue
 *     rows written since the trial began                     `WrittenRows`, in batches, and the last ones in the pause
 */
const MAX_SMALL_LENGTH = 64 * 1024;
const BATCH_SIZE = 256;

export function hasLargeTable({ state }: ServiceCore): boolean {
  return [...state.tables.values()].some(isLarge);
}

/** Returns the first row of each table that does not fit, except for the rows that `RowScan` covers. */
export function rowProblems(old: ServiceCore, next: ServiceCore, written?: WrittenRows): string[] {
  const owners = ownersOfPages(old);
  return [...next.state.tables.values()].flatMap((store) => {
    const pages = pagesOf(store);
    const kept = pages.find((page) => owners.has(page));
    const keys = (kept && written?.keysIn(owners.get(kept)!)) ?? [];
    const rewritten = pages.filter((page) => !owners.has(page));
    return (
      findProblem(old, next.service, store, rowsIn(store, rewritten)) ??
      findProblem(old, next.service, store, rowsAt(store, keys)) ??
      []
    );
  });
}

/** Checks the pages that the next code takes over unchanged. Later calls write to copies of them. */
export class RowScan {
  readonly #old: ServiceCore;
  readonly #next: AnyService;
  #tables: Array<{ readonly store: TableStore; readonly pages: Page[] }>;

  constructor(old: ServiceCore, next: ServiceCore) {
    const owners = ownersOfPages(old);
    this.#old = old;
    this.#next = next.service;
    this.#tables = Array.from(next.state.tables.values(), (store) => {
      const changed = new Set(
        [...old.state.tables.values()].filter(({ schema }) => !acceptsSameRows(schema, store.schema)),
      );
      return { store, pages: pagesOf(store).filter((page) => changed.has(owners.get(page)!)) };
    });
  }

  get isDone(): boolean {
    return this.#tables.length === 0;
  }

  /** Checks up to this number of further pages, and returns the first problem. */
  step(pageCount: number): string | undefined {
    const [{ store, pages = [] } = {}] = this.#tables;
    const problem = store && findProblem(this.#old, this.#next, store, rowsIn(store, pages.splice(0, pageCount)));
    this.#tables = this.#tables.filter((each) => each.pages.length > 0);
    return problem;
  }
}

/** On the leader: the keys of written rows that are not yet known to fit the next code. */
export class WrittenRows {
  readonly #core: ServiceCore;
  readonly #load: () => AnyService;
  /** Rows that do not fit as they are. A migration may still convert them. */
  readonly #suspects: Map<TableStore, Set<Key>> = new Map();
  #next: { readonly service: AnyService; readonly tables: ReturnType<typeof tablesIn> } | undefined;
  #lastBacklog: number = Infinity;

  constructor(core: ServiceCore, load: () => AnyService) {
    this.#core = core;
    this.#load = load;
  }

  /** Begins to record, unless it does already. Call it when the state is taken for the trial. */
  open(): void {
    this.#lastBacklog = Infinity;
    for (const store of this.#suspects.size === 0 ? this.#core.state.tables.values() : []) {
      store.written = new Set();
      this.#suspects.set(store, new Set());
    }
  }

  get size(): number {
    return [...this.#suspects.values()].reduce((sum, { size }) => sum + size, this.#backlog);
  }

  get isBehind(): boolean {
    return this.#backlog >= BATCH_SIZE;
  }

  keysIn(store: TableStore): Key[] {
    return [...(store.written ?? []), ...(this.#suspects.get(store) ?? [])];
  }

  /** Checks one batch more than was written since the last call, so that it catches up at any rate of writes. */
  catchUp(): void {
    const service = this.#next?.service ?? this.#load();
    const { tables } = (this.#next ??= { service, tables: tablesIn(initialStateOf(service)) });
    let count = BATCH_SIZE + Math.max(0, this.#backlog - this.#lastBacklog);
    for (const [store, suspects] of this.#suspects) {
      const schema = tables.get(store.field!)?.schema;
      inScope(this.#core, service, store, () => {
        for (const key of store.written!) {
          if (count-- <= 0) {
            return;
          }
          const row = store.get(key);
          store.written!.delete(key);
          if (row !== undefined && (schema === undefined || violationOf(schema, row) !== undefined)) {
            suspects.add(key);
          }
        }
      });
    }
    this.#lastBacklog = this.#backlog;
  }

  close(): void {
    for (const store of this.#suspects.keys()) {
      store.written = undefined;
    }
    this.#suspects.clear();
  }

  get #backlog(): number {
    return [...this.#suspects.keys()].reduce((sum, { written }) => sum + (written?.size ?? 0), 0);
  }
}

function findProblem(old: ServiceCore, next: AnyService, store: TableStore, rows: Iterable<Row>): string | undefined {
  const hides = (name: string): boolean => isHidden(old.service, name) || isHidden(next, name);
  return inScope(old, next, store, () => {
    for (const row of store.schema === undefined ? [] : rows) {
      const violation = violationOf(store.schema, row);
      if (violation !== undefined) {
        return withRemedy(old.service, next, [describe(store, row, violation, hides)])[0];
      }
    }
    return undefined;
  });
}

function describe(store: TableStore, row: Row, violation: string, hides: (name: string) => boolean): string {
  const { fields } = store.primary;
  const hidesAll = hides(store.field!);
  const values = fields.map((field) => (hidesAll || hides(field) ? '(hidden)' : show(row[field]).slice(0, 60)));
  const key = fields.length === 1 ? values[0] : `[${values.join(', ')}]`;
  // Validators may quote the value that they refuse.
  const path = /^field '(.*?)': /.exec(violation)?.[1];
  const reason = path !== undefined && (hidesAll || path.split('.').some(hides)) ? `field '${path}'` : violation;
  return `state${propertyStep(store.field!)}.get(${key}) does not match the schema of its table: ${reason}`;
}

function violationOf(schema: TableStore['schema'], row: Row): string | undefined {
  try {
    checkStoredRow(schema, row, 'it');
    return undefined;
  } catch (error) {
    return messageOf(error).replace('invalid row for it: ', '');
  }
}

function inScope<Result>(old: ServiceCore, next: AnyService, { title }: TableStore, task: () => Result): Result {
  const name = `the schema of ${title}`;
  return guarded(name, () => inTimeZone(old.timeZone, partOf(next, name, task)))();
}

function isLarge({ primary }: TableStore): boolean {
  return primary.tree.length > MAX_SMALL_LENGTH;
}

/** Covers only large tables. */
function ownersOfPages({ state }: ServiceCore): Map<Page, TableStore> {
  const owners = new Map<Page, TableStore>();
  for (const store of [...state.tables.values()].filter(isLarge)) {
    for (const page of pagesOf(store)) {
      owners.set(page, store);
    }
  }
  return owners;
}

function pagesOf({ primary }: TableStore): Page[] {
  const pages: Page[] = [];
  primary.tree.hold(pages);
  for (const page of pages) {
    page.holders--;
  }
  return pages;
}

function* rowsIn(store: TableStore, pages: readonly Page[]): Generator<Row> {
  for (const page of pages) {
    for (let slot = 0; slot < page.count; slot++) {
      yield store.codec.decode(page.bytes, page.valueStart(slot), page.valueEnd(slot));
    }
  }
}

function* rowsAt(store: TableStore, keys: readonly Key[]): Generator<Row> {
  for (const key of keys) {
    const row = store.get(key);
    if (row !== undefined) {
      yield row;
    }
  }
}
