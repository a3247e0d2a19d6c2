/**
 * The version of the rules by which a service applies log entries, apart from its handlers. Each log begins in format 1, and
 * records each later one (`UseFormat`). Its entries are always applied by the rules of their format, so that a replay reproduces
 * the results that clients received.
 *
 * This file alone knows the numbers. To add a rule, give it a line in `FIRST_FORMATS`, and test `rules.itsName` where it applies.
 */
export type LogFormat = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10;

export const FIRST_FORMAT: LogFormat = 1;
/** The newest format of the previous aeron-ts, whose members can share a cluster with these. Older ones are only replayed. */
export const PREVIOUS_FORMAT: LogFormat = 9;
export const NEWEST_FORMAT: LogFormat = 10;

/** The format with which each rule begins. */
const FIRST_FORMATS = {
  /** Decimal numbers such as '101.5' are normal keys, not array indexes. */
  decimalKeys: 2,
  /** A handler can overwrite an object that it has not read with `undefined`. */
  undefinedOverwrites: 2,
  /** The details of a `Rejection` may contain parts of the state. */
  stateInRejections: 2,
  /** All libraries recognise Maps and Sets of the state as such, and `structuredClone` rejects them instead of returning `{}`. */
  nativeCollections: 2,
  /** An array may have holes during a call, so `pop`, `splice` and the like work through `Array.prototype`. */
  temporaryHoles: 2,
  /** The space of replaced and removed data is available again at once. */
  exactGrowth: 2,
  /** Keys from a client such as `__proto__` and `constructor` cannot reach a prototype. */
  safePrototypes: 2,
  /** `Object.freeze` of a part of the state fails with advice. */
  explainedFreeze: 2,
  /** A pass over many objects reuses the views of earlier calls. */
  reusedViews: 2,
  /** The leader can limit growth while the memory is nearly full. */
  limitedGrowth: 2,

  /** A call may have an idempotency key, and snapshots contain the keys. */
  idempotencyKeys: 3,
  /** Timers that a handler moves or cancels do not count towards `maxTimers`. */
  movedTimers: 3,

  /** The log can switch to another version of the service. No calls or timers are applied between `PrepareVersion` and `UseVersion`. */
  versions: 4,

  /** A call may name an end user, who then owns its idempotency key. */
  users: 5,
  /** The log can switch to a release, and snapshots name the active one. The call 'aeron:releases' is built in. */
  releases: 5,
  /** Client ids depend on cluster time, so that a restored log does not assign the ids of the lost one again. */
  timedClientIds: 5,
  /** The order of properties in the input does not count when a call is compared with the first one of its idempotency key. */
  unorderedInput: 5,
  /** An automatic idempotency key releases the previous one of its slot: see `slot-key.ts`. */
  slotKeys: 5,
  /** An explicit idempotency key is stored as a digest, and counts as 56 bytes plus its outcome: see `packed-keys.ts`. */
  packedKeys: 5,
  /** Handlers can request effects. Snapshots contain the outbox, and the call 'aeron:effects' is built in. */
  effects: 5,
  /** `Queries` change nothing and need not be logged. `CallsAfterQueries` skips their sequence numbers. */
  unloggedQueries: 5,
  /** A call may ask to watch a query. */
  watches: 5,
  /** `ExpireData` drops old topic messages and stored results. */
  expiry: 5,
  /** An error thrown by a check of zod is treated like one of the handler. */
  errorsOfChecks: 5,
  /** A single member puts digests into the log too. */
  singleMemberDigests: 5,
  /** Validator issues, rejections and failures have a maximum length. */
  boundedRejections: 5,
  /** While growth is limited, idempotency keys and long results count as growth. */
  countedOutcomes: 5,

  /** `UseFormat` and snapshots name the time zone in which handlers read date-times that have none. */
  timeZone: 6,
  /** Skipping a run of a release suspends its handler until the next deploy. */
  suspension: 6,
  /** The outcome of an effect is kept if its handler fails. A switch to other code retries these handlers, and wakes the workers. */
  keptOutcomes: 6,
  /** A failed attempt of an effect can delay the next one. */
  requestedDelays: 6,
  /** Libraries may read the clock and local time in handlers: see `platform/guard/substitutes.ts`. */
  libraryClock: 6,
  /** A switch to a release without a migration neither copies, measures nor hashes the state. */
  sharedState: 6,
  /** A release that has migrated the state records the position before it. */
  undoPositions: 6,
  /** The call 'aeron:import' is built in, and snapshots contain the progress of imports. */
  imports: 6,
  /** The state may have tables, whose pages follow it in a snapshot. */
  tables: 6,

  /** Many writes of one call are undone and hashed as a whole. */
  boundedTableCalls: 7,
  /** Tables have `deleteRange`, and `update` can remove fields. */
  tableRemovals: 7,
  /** The changes of a followed table are published, and snapshots contain them. */
  followedTables: 7,
  /** An import compares each given row with the stored one at every depth, and can replace rows. */
  checkedImports: 7,
  /** A handler must not read the declaration of a table. */
  unreadableDeclarations: 7,
  /** The schema of a table must not change the row that it is given, if it would do so again. */
  repeatableSchemas: 7,
  /** An array of rows has a maximum length. */
  boundedRanges: 7,
  /** A call must not add more than `maxStateLength` to tables, even if it removes the rows again. */
  boundedTemporaryGrowth: 7,

  /** Reading a date or bytes does not change the hash of the state, so a debugger may do it on one member. */
  unhashedReads: 8,
  /** Libraries may schedule work and write to open files: see `platform/guard/guarded.ts`. */
  libraryOutput: 8,
  /** A row is validated once if its schema leaves the nested values as they are. */
  singleValidation: 8,
  /** `aeron import` stops at a word that may be text or a null marker, and at a row that may be a header. */
  unambiguousImports: 8,

  /** A timer whose handler meets a limit runs again later. Snapshots contain since when it has waited. */
  waitingTimers: 9,
  /** Looking up a key that is too long, NaN or an invalid date finds no row, and a bound may have any length. */
  unstorableKeys: 9,
  /** A deploy names the tables that get their defaults or are converted early, and has a progress. Snapshots contain both. */
  tablePlans: 9,
  /** Tables have `upsert` and `offset`, and rows of up to 1 MiB. */
  tableAdditions: 9,

  /** The strictness has no effect, and snapshots no longer contain it. */
  everyRefusal: 10,
  /** Each run of a row step or a default gets its own copy of the row, and is compared with a second one. */
  ownRows: 10,
  /** A new key or index may name a field that the stored rows get by a default, and a new key may come with an index of elements. */
  convertedKeys: 10,
  /** Snapshots have the types of the initial state, and a definition that starts from one gives stored rows their defaults. */
  checkedStarts: 10,
  /** `take` of a scan is the built-in iterator helper. Before, it returned an array. */
  scanHelpers: 10,
  /** A call fails if it leaves an object in two places of the state. Before, the object became two. */
  singlePlaces: 10,
  /** A call fails if it changes a date, Map, Set or byte array of a row, and does not write it to the table. */
  checkedRowCopies: 10,
  /** Dates and byte arrays are checked before a commit changes anything. Before, a detached array left its call half applied. */
  wholeCommits: 10,
  /** Overdue timers run before a command, in its log entry. */
  timersFirst: 10,
  /** A timer cannot replace one of another name. */
  ownTimerKeys: 10,
  /** A timer whose handler fails for any reason runs again later, and commands do not wait for that. */
  keptTimers: 10,
  /** The results of timers and of outcome handlers have no maximum length. */
  unreadResults: 10,
  /** A timer with an unknown option fails its call. Before, the option was ignored. */
  checkedTimerOptions: 10,
  /** A caller's idempotency key stays for a week while there is room. Time without a leader does not count, and snapshots contain it. */
  lastingKeys: 10,
  /** The history of a `tableTopic` is bounded in bytes, and grows only while the state has room. */
  boundedTableTopics: 10,
  /** A `page` of long rows ends early, and `deleteRange` deletes them. Before, both failed. */
  shortPages: 10,
} as const satisfies Record<string, LogFormat>;

export type FormatRule = keyof typeof FIRST_FORMATS;

/** Before `everyRefusal`, these rules also need a strictness of at least their format. */
const REFUSALS: ReadonlySet<string> = new Set<FormatRule>([
  'boundedRejections',
  'countedOutcomes',
  'unreadableDeclarations',
  'repeatableSchemas',
  'boundedRanges',
  'boundedTemporaryGrowth',
  'unambiguousImports',
]);

/** The rules by which a service applies a log entry. */
export interface LogRules extends Readonly<Record<FormatRule, boolean>> {
  readonly format: LogFormat;
}

const resolved: Record<string, LogRules> = {};

/** @param strictness what stored code states, or else what the log has kept from an earlier format */
export function rulesOfFormat(format: LogFormat, strictness: number = format): LogRules {
  const refusing = format >= FIRST_FORMATS.everyRefusal ? format : Math.min(format, strictness);
  const key = `${format} ${refusing}`;
  resolved[key] ??= Object.freeze({
    format,
    ...Object.fromEntries(
      Object.entries(FIRST_FORMATS).map(([rule, first]) => [rule, (REFUSALS.has(rule) ? refusing : format) >= first]),
    ),
  }) as LogRules;
  return resolved[key];
}

export const NEWEST_LOG_RULES: LogRules = rulesOfFormat(NEWEST_FORMAT);

/** Whether this version of aeron-ts can apply a log or load a snapshot of this format. */
export function isSupportedFormat(format: number): format is LogFormat {
  return format <= NEWEST_FORMAT;
}

/** Whether no leader has chosen a format yet. */
export function isFirstFormat(format: number): boolean {
  return format === FIRST_FORMAT;
}

/** Whether a log must leave this format before clients are answered. */
export function isReplayOnly(format: number): boolean {
  return format < PREVIOUS_FORMAT;
}

/** Whether a log with this format, or a member that supports it, has every rule. */
export function hasNewestRules(format: number): boolean {
  return format >= NEWEST_FORMAT;
}

/**
 * Returns the strictness that a log has after a `UseFormat`; undefined if it is that of the format.
 * @param kept the result for the previous such entry
 * @param isKept whether the entry asks for that, as those to formats 8 and 9 did unless the log was new
 */
export function strictnessAfter(
  from: LogFormat,
  to: LogFormat,
  kept: number | undefined,
  isKept: boolean,
): number | undefined {
  if (to <= from) {
    return kept;
  }
  return isKept && to < FIRST_FORMATS.everyRefusal ? (kept ?? from) : undefined;
}
