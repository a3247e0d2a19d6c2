/**
 * The version of the rules by which a service applies log entries, apart from its handlers. The log records the format
 * (`UseFormat`), and its entries are always applied by the rules of that format, so that a replay reproduces the
 * results that clients received. To find all differences, search for comparisons of the format.
 *
 * Each log begins in format 1. Changes in format 2:
 *
 * - Decimal numbers (`'101.5'`) are normal keys.
 * - A handler can overwrite an object that it has not read with `undefined`.
 * - The details of a `Rejection` may contain parts of the state.
 * - All libraries recognise Maps and Sets of the state as such, and `structuredClone` rejects them instead of returning `{}`.
 * - `pop`, `shift`, `splice` and the like work when they are called through `Array.prototype`, as libraries do.
 * - The space of replaced and removed data is available again at once.
 * - Keys from a client such as `__proto__` and `constructor` cannot reach a prototype.
 *
 * Changes in format 3:
 *
 * - A call may have an idempotency key, and snapshots contain the keys.
 * - Timers that a handler moves or cancels do not count towards `maxTimers`.
 *
 * Changes in format 4:
 *
 * - The log can switch to another version of the service. No calls or timers are applied between `PrepareVersion` and `UseVersion`.
 *
 * Changes in format 5:
 *
 * - A call may name an end user, who then owns its idempotency key.
 * - The log can switch to a release, and snapshots name the active one. The call 'aeron:releases' is built in.
 * - Client ids depend on cluster time, so that a restored log does not assign the ids of the lost one again.
 * - The order of properties in the input does not count when a call is compared with the first one of its idempotency key.
 * - An automatic idempotency key releases the previous one of its slot: see `slot-key.ts`.
 * - An explicit idempotency key is stored as a digest, and counts as 56 bytes plus its outcome: see `packed-keys.ts`.
 * - Handlers can request effects. Snapshots contain the outbox, and the call 'aeron:effects' is built in.
 * - `Queries` change nothing and need not be logged. `CallsAfterQueries` skips their sequence numbers.
 * - `ExpireData` drops old topic messages and stored results.
 * - An error thrown by a check of zod is treated like one of the handler.
 *
 * Changes in format 6:
 *
 * - `UseFormat` and snapshots name the time zone in which handlers read date-times that have none.
 * - Skipping a run of a release suspends its handler until the next deploy.
 * - The outcome of an effect is kept if its handler fails. A switch to other code retries these handlers, and wakes the workers.
 * - A failed attempt of an effect can delay the next one.
 * - Libraries may read the clock and local time in handlers: see `platform/guard/substitutes.ts`.
 * - A switch to a release without a migration neither copies, measures nor hashes the state.
 * - The call 'aeron:import' is built in, and snapshots contain the progress of imports.
 * - The state may have tables, whose pages follow it in a snapshot.
 *
 * Later abilities are in `FIRST_FORMATS`. A rule that refuses what used to work belongs in `log-rules.ts`: from format 8, a log
 * that adopts a format keeps its strictness, and snapshots contain that.
 */
export type LogFormat = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9;

export const NEWEST_FORMAT: LogFormat = 9;

/** The format with which each rule begins. */
const FIRST_FORMATS = {
  /** The state may have tables. */
  tables: 6,
  /** Many writes of one call are undone and hashed as a whole. */
  boundedTableCalls: 7,
  /** Tables have `deleteRange`, and `update` can remove fields. */
  tableRemovals: 7,
  /** The changes of a followed table are published, and snapshots contain them. */
  followedTables: 7,
  /** An import compares each given row with the stored one at every depth, and can replace rows. */
  checkedImports: 7,
  /** Reading a date or bytes does not change the hash of the state, so a debugger may do it on one member. */
  unhashedReads: 8,
  /** Libraries may schedule work and write to open files: see `platform/guard/guarded.ts`. */
  libraryOutput: 8,
  /** A row is validated once if its schema leaves the nested values as they are. */
  singleValidation: 8,
  /** A timer whose handler meets a limit runs again later. Snapshots contain since when it has waited. */
  waitingTimers: 9,
  /** Looking up a key that is too long, NaN or an invalid date finds no row, and a bound may have any length. */
  unstorableKeys: 9,
  /** A deploy names the tables that get their defaults or are converted early, and has a progress. Snapshots contain both. */
  tablePlans: 9,
  /** Tables have `upsert` and `offset`, and rows of up to 1 MiB. */
  tableAdditions: 9,
} as const satisfies Record<string, LogFormat>;

export type FormatRule = keyof typeof FIRST_FORMATS;

export function firstFormatWith(rule: FormatRule): LogFormat {
  return FIRST_FORMATS[rule];
}

export function hasRule(format: number, rule: FormatRule): boolean {
  return format >= FIRST_FORMATS[rule];
}
