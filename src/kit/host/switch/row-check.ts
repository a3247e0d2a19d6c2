import { messageOf } from '../../../agrona/internal.ts';
import { guarded, inTimeZone } from '../../../platform/guard/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import {
  acceptsSameRows,
  checkStoredRow,
  filledRow,
  isIdentity,
  type Key,
  type Page,
  type Row,
  type TableStore,
  tablesIn,
} from '../../table/mod.ts';
import { initialStateOf, partOf } from '../machine/handlers.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import { convertersOf, type Earlier, rowProblem } from '../machine/table-conversions.ts';
import { isLarge, type TablePlanner } from './table-planner.ts';

/*
 * Checks the rows of tables against the schemas of the next code, without a pause that grows with the tables:
 *
 *     rows that a row step converts, or that get defaults    their `TableConversion`
 *     small tables, and pages that a migration has written   `rowProblems`, in the trial and again in the pause
 *     all other pages, unless their schema is the same       `RowScan`, after the trial, while calls continue
 *     rows written since the trial began                     `WrittenRows`, in batches, and the last ones in the pause
 */
const BATCH_SIZE = 256;

export function hasLargeTable({ state }: ServiceCore): boolean {
  return [...state.tables.values()].some(isLarge);
}

/** What is known about the rows that are checked. */
export interface RowFacts {
  /** In the trial of a deploy. It is told of rows that only lack a default. */
  readonly planner?: TablePlanner | undefined;
  /** In the pause. */
  readonly written?: WrittenRows | undefined;
}

/** Returns the first row of each table that does not fit, except for the rows that `RowScan` or a conversion covers. */
export function rowProblems(old: ServiceCore, next: ServiceCore, { planner, written }: RowFacts): string[] {
  const owners = ownersOfPages(old);
  return unconvertedIn(old, next).flatMap((store) => {
    const pages = pagesOf(store);
    const kept = pages.find((page) => owners.has(page));
    const keys = (kept && written?.keysIn(owners.get(kept)!)) ?? [];
    const rewritten = pages.filter((page) => !owners.has(page));
    return (
      findProblem(old, next.service, store, rowsIn(store, rewritten), planner) ??
      findProblem(old, next.service, store, rowsAt(store, keys), planner) ??
      []
    );
  });
}

/**
 * At a start: checks all rows of a table against its declared schema.
 * @param mayBeSame whether the code may be unchanged, so that only a field that is dropped or missing counts
 * @returns the first row that only lacks a default, and the first one that does not fit, each as a problem
 */
export function scanStoredRows(
  old: Earlier,
  next: AnyService,
  store: TableStore,
  schema: TableStore['schema'],
  mayBeSame: boolean,
  idle: (() => void) | undefined,
): { readonly lack: string | undefined; readonly problem: string | undefined } {
  let lack: string | undefined;
  let problem: string | undefined;
  const check = partOf(next, `the schema of ${store.title}`, (page: Page): void => {
    for (const row of rowsIn(store, [page])) {
      const violation = violationOf(schema, row);
      const misfit = violation && violationOf(schema, row, filledRow);
      if (misfit === undefined) {
        lack ??= violation && rowProblem(old, next, store, row, violation);
      } else if (!mayBeSame || provesOtherSchema(schema, row, misfit)) {
        problem = rowProblem(old, next, store, row, misfit);
        return;
      }
    }
  });
  for (const page of isIdentity(schema) ? [] : pagesOf(store)) {
    check(page);
    if (problem !== undefined) {
      break;
    }
    idle?.();
  }
  return { lack, problem };
}

/**
 * A schema can refuse the values that it has stored, for example by a limit that it computes when it loads. But it neither drops
 * nor misses a field of its own rows, unless it has removed that in a transform of the whole row.
 */
function provesOtherSchema(schema: TableStore['schema'], row: Row, violation: string): boolean {
  const path = /^field '(.*?)': /.exec(violation)?.[1]?.split('.');
  const isMissing = path !== undefined && path.reduce((value, name) => Object(value)[name], row) === undefined;
  // The marks of Zod, Valibot and ArkType.
  const { def, pipe, includesTransform } = Object(schema);
  const isTransformed = def?.type === 'pipe' || Array.isArray(pipe) || includesTransform === true;
  return violation.startsWith('its schema drops ') || (isMissing && !isTransformed);
}

function unconvertedIn(old: ServiceCore, next: ServiceCore): TableStore[] {
  const converted = convertersOf(next.service, old.service.version);
  const filled = old.releases.prepared?.plan?.filled ?? [];
  return [...next.state.tables.values()].filter(({ field }) => !converted.has(field!) && !filled.includes(field!));
}

/** Checks the pages that the next code takes over unchanged. Later calls write to copies of them. */
export class RowScan {
  readonly #old: ServiceCore;
  readonly #next: AnyService;
  readonly #planner: TablePlanner | undefined;
  #tables: Array<{ readonly store: TableStore; readonly pages: Page[] }>;

  constructor(old: ServiceCore, next: ServiceCore, planner?: TablePlanner) {
    const owners = ownersOfPages(old);
    this.#old = old;
    this.#next = next.service;
    this.#planner = planner;
    this.#tables = unconvertedIn(old, next).map((store) => {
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
    const planner = this.#planner;
    const problem =
      store && findProblem(this.#old, this.#next, store, rowsIn(store, pages.splice(0, pageCount)), planner);
    this.#tables = this.#tables.filter((each) => each.pages.length > 0 && !planner?.isFilledEarly(each.store.field!));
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
    for (const store of this.#core.state.tables.values()) {
      if (!this.#suspects.has(store)) {
        store.written = new Set();
        this.#suspects.set(store, new Set());
      }
    }
  }

  /** Leaves out the tables whose conversion checks all rows. */
  ignore(fields: readonly string[]): void {
    for (const store of [...this.#suspects.keys()].filter(({ field }) => fields.includes(field!))) {
      store.written = undefined;
      this.#suspects.delete(store);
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

function findProblem(
  old: ServiceCore,
  next: AnyService,
  store: TableStore,
  rows: Iterable<Row>,
  planner: TablePlanner | undefined,
): string | undefined {
  const { field, schema } = store;
  return inScope(old, next, store, () => {
    for (const row of schema === undefined ? [] : rows) {
      const violation = violationOf(schema, row);
      if (violation !== undefined && !(violationOf(schema, row, filledRow) === undefined && planner?.fill(field!))) {
        return rowProblem(old.service, next, store, row, violation);
      }
      if (violation !== undefined && planner!.isFilledEarly(field!)) {
        break;
      }
    }
    return undefined;
  });
}

function violationOf(
  schema: TableStore['schema'],
  row: Row,
  check: (schema: TableStore['schema'], row: Row, title: string) => unknown = checkStoredRow,
): string | undefined {
  try {
    check(schema, row, 'it');
    return undefined;
  } catch (error) {
    return messageOf(error).replace('invalid row for it: ', '');
  }
}

function inScope<Result>(old: ServiceCore, next: AnyService, { title }: TableStore, task: () => Result): Result {
  const name = `the schema of ${title}`;
  return guarded(name, () => inTimeZone(old.timeZone, partOf(next, name, task)))();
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
