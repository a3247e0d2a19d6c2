import type { AnyService } from '../../definition/mod.ts';
import {
  acceptsSameRows,
  filledRow,
  lacksIndexedField,
  needsConversion,
  type TableChange,
  TableConversion,
  type TableStore,
  tablesIn,
} from '../../table/mod.ts';
import { initialStateOf, partOf } from '../machine/handlers.ts';
import type { TablePlan } from '../machine/releases.ts';
import type { ServiceCore } from '../machine/service-core.ts';
import type { TableWork } from '../machine/table-changes.ts';
import { convertersOf, converting } from '../machine/table-conversions.ts';

/** A table up to this length is converted and checked in the pause. */
const MAX_SMALL_LENGTH = 64 * 1024;
const SAMPLE_STEPS = 16;
const ROWS_PER_STEP = 32;
const GUESSED_ROWS = 2000;

export function isLarge({ primary }: TableStore): boolean {
  return primary.tree.length > MAX_SMALL_LENGTH;
}

/** For a replay with other code: guesses from a sample which tables a deploy would fill. */
export function guessFilled({ service, state }: ServiceCore, next: AnyService): string[] {
  const declared = tablesIn(initialStateOf(next));
  const converters = convertersOf(next, service.version);
  const lacks = partOf(next, 'the schema of a table', (store: TableStore, { schema }: TableStore): boolean => {
    const count = acceptsSameRows(store.schema, schema) ? 0 : Math.min(store.size, GUESSED_ROWS);
    const rows = Array.from({ length: count }, (_, i) => store.rows(Math.floor((i * store.size) / count)).next().value);
    try {
      return rows.filter((row) => filledRow(schema, row, store.title) !== row).length > 0;
    } catch {
      return false; // A deploy would be refused.
    }
  });
  return [...state.tables]
    .filter(([field, store]) => declared.has(field) && !converters.has(field) && lacks(store, declared.get(field)!))
    .map(([field]) => field);
}

/** In the trial of a deploy: finds out which tables get defaults, and which can be converted before the pause. */
export class TablePlanner implements TableWork {
  /** The trial itself fills only what a new key or index of a small table needs. */
  readonly filled: readonly string[] = [];
  readonly #core: ServiceCore;
  /** The tables that no function of the state has changed. */
  readonly #untouched = new Map<string, TableChange>();
  readonly #lacking: Set<string>;

  /** @param lacking the tables in which an earlier trial has found a row without a default */
  constructor(core: ServiceCore, lacking: readonly string[] = []) {
    this.#core = core;
    this.#lacking = new Set(lacking);
  }

  get plan(): TablePlan {
    const fields = [...this.#untouched.keys()];
    return {
      filled: fields.filter((field) => this.#changeOf(field).isFilled),
      early: fields.filter((field) => this.#isEarly(field)),
    };
  }

  /** A table that is converted early stands for its result. */
  prepared(stored: TableStore, change: TableChange): TableStore | undefined {
    const field = stored.field!;
    if (!this.#core.state.tables.get(field)?.sharesRowsWith(stored)) {
      return undefined;
    }
    this.#untouched.set(field, change);
    // With a new key, no stand-in exists for the scan unless the table is converted early.
    if (
      this.#mayFill(field) &&
      stored.indexFor(change.indexes[0]!) === undefined &&
      lacksIndexedField(stored, change)
    ) {
      this.#lacking.add(field);
    }
    return this.#isEarly(field)
      ? stored.copyAs(field, change.converters.length > 0 ? undefined : change.schema)
      : undefined;
  }

  /** Notes that a row lacks a default. Returns false if its table cannot get it. */
  fill(field: string): boolean {
    if (this.#mayFill(field)) {
      this.#lacking.add(field);
    }
    return this.#mayFill(field);
  }

  /** Whether the conversion of a table will check its rows before the pause. */
  isFilledEarly(field: string): boolean {
    return this.#mayFill(field) && this.#lacking.has(field) && this.#isEarly(field);
  }

  /** Converts the first rows, so that most faulty code fails on a copy, and not in a member. @throws as `converting` */
  trySamples(next: AnyService): void {
    for (const field of this.plan.early) {
      const conversion = new TableConversion(this.#storeOf(field), this.#changeOf(field));
      const step = converting(this.#core.service, next, conversion, () => conversion.step(ROWS_PER_STEP));
      for (let i = 0; i < SAMPLE_STEPS && step(); i++) {}
    }
  }

  #mayFill(field: string): boolean {
    return this.#untouched.get(field)?.converters.length === 0;
  }

  #isEarly(field: string): boolean {
    const store = this.#storeOf(field);
    return isLarge(store) && needsConversion(store, this.#changeOf(field));
  }

  /** A small table may get its first row that lacks a default after the trial. */
  #changeOf(field: string): TableChange {
    const [store, change] = [this.#storeOf(field), this.#untouched.get(field)!];
    const mayLack = this.#lacking.has(field) || !(isLarge(store) || acceptsSameRows(store.schema, change.schema));
    return { ...change, isFilled: this.#mayFill(field) && mayLack };
  }

  #storeOf(field: string): TableStore {
    return this.#core.state.tables.get(field)!;
  }
}
