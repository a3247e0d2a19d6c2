import { AeronError } from '../../platform/mod.ts';
import { type LogRules, propertyStep } from '../encoding/mod.ts';
import type { TableStore } from './store.ts';

/** The results of `table()`. */
const empty = new WeakSet<TableStore>();
/** The fields of an initial state that a table fills, by the `state` function: other versions may use it as a constant. */
const fields = new WeakMap<TableStore, WeakMap<object, string>>();
let running: object | undefined;
let runningRules: LogRules | undefined;
let isInRowStep = false;

export function declareEmpty(store: TableStore): void {
  empty.add(store);
}

/** Records the tables that a `state` function has returned, which the state of a service only copies. */
export function declareTables(state: object, tables: ReadonlyMap<string, TableStore>): void {
  for (const [field, store] of tables) {
    fields.set(store, (fields.get(store) ?? new WeakMap()).set(state, field));
  }
}

/**
 * A declaration has the name and the type of its table, but none of the rows that calls write.
 * @param state the `state` function of the service whose handler begins; undefined when it has ended
 */
export function refuseDeclarations(state: object | undefined, rules?: LogRules): void {
  isInRowStep = false; // An interrupted one has not ended.
  running = state;
  runningRules = rules;
}

/** A row step has no state, so the only tables that it can reach are declarations. */
export function asRowStep<Result>(task: () => Result): Result {
  isInRowStep = true;
  try {
    return task();
  } finally {
    isInRowStep = false;
  }
}

/** @throws AeronError STALE_STATE */
export function checkReadable(store: TableStore): void {
  if (isInRowStep && (empty.has(store) || fields.has(store))) {
    throw new AeronError(
      'STALE_STATE',
      'it reads the declaration of a table, which lacks the stored rows. A step that needs more than its own row must be a function of the whole state',
    );
  }
  const field = running && fields.get(store)?.get(running);
  if (runningRules?.unreadableDeclarations && (field !== undefined || (running !== undefined && empty.has(store)))) {
    const path = field === undefined ? "the table in the handler's `state`" : `state${propertyStep(field)}`;
    throw new AeronError(
      'STALE_STATE',
      `this is only the declaration of a table, without the rows that calls have written; read ${path} instead`,
    );
  }
}
