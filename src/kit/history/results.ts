import type { LogLine } from '../../platform/mod.ts';

/** The questions and answers of this module, as plain data. Times are in milliseconds since 1970, positions in bytes. */

/** Where the log and the code of a service are. */
export interface Source {
  /** The directory that contains those of the archive and the cluster, such as 'data/ledger-0'. */
  readonly directory: string;
  /** The path or URL of the module with the definition; by default the one that `serve` has noted in the directory. */
  readonly module?: string | undefined;
  /** Whether values also have their `data`. Such results cannot be passed to `JSON.stringify` as they are. */
  readonly withData?: boolean | undefined;
}

/** A moment of the log: the position at which an entry ends, and the time of that entry. */
export interface Moment {
  readonly position: number;
  readonly timeMs: number;
}

/** A position of the log, or a time. */
export type When = { readonly position: number } | { readonly timeMs: number };

/** A part of the log, including both ends; by default everything that the directory has. */
export interface Range {
  readonly from?: When | undefined;
  readonly to?: When | undefined;
}

/** How much of the log has been applied, in bytes. */
export interface Progress {
  readonly done: number;
  readonly total: number;
  /** Set when the replay has reached its call, and waits for a debugger. */
  readonly isWaiting?: boolean;
}

/** A value for people. */
export interface Shown {
  readonly type:
    | 'undefined'
    | 'null'
    | 'boolean'
    | 'number'
    | 'bigint'
    | 'string'
    | 'date'
    | 'bytes'
    | 'array'
    | 'object'
    | 'map'
    | 'set'
    | 'table'
    | 'hidden';
  /** The value as source code in one line, such as `{ balance: 37n }`. What does not fit is replaced by `…`. */
  readonly text: string;
  /** The number of children of an array, an object, a Map, a Set or a table. */
  readonly size?: number;
  /** A copy of the value, in which hidden ones are '(hidden)'. It is missing without `withData`, or if the value is too large. */
  readonly data?: unknown;
}

export interface LookOptions {
  /** The number of children to pass over: `next` of the previous page. */
  readonly offset?: number | undefined;
  /** The maximum number of children; 100 by default. */
  readonly limit?: number | undefined;
  /** Text that the keys must contain, ignoring case. A key that equals it comes first. In a table: see `GridOptions.find`. */
  readonly search?: string | undefined;
  /** If the value is a table or some of its rows, the page has a `grid` and no children. */
  readonly grid?: GridOptions | undefined;
}

export interface GridOptions {
  /** The name of an index; '' for the key. It and `find` apply only if the path is that of the whole table. */
  readonly by: string;
  /** The first fields of that index, as a person types them. Of the last one, the beginning is enough. */
  readonly find: readonly string[];
  /** The number of matching rows to pass over. */
  readonly offset: number;
  readonly limit: number;
}

/** A page of the rows of a table, without hidden fields. */
export interface Grid extends GridOptions {
  /** The path of the table. */
  readonly table: string;
  /** The number of all rows, and of the matching ones. */
  readonly size: number;
  readonly count: number;
  /** The key, whose name is '', and the indexes that have no hidden field. */
  readonly indexes: ReadonlyArray<{ readonly name: string; readonly fields: readonly string[] }>;
  /** The names of the fields, beginning with those of the key. */
  readonly columns: readonly string[];
  readonly hiddenColumns: readonly string[];
  /** The number of further columns, for which there is no room. */
  readonly moreColumns: number;
  /** A cell is null if its row lacks the field. */
  readonly rows: ReadonlyArray<{ readonly path: string; readonly cells: ReadonlyArray<Shown | null> }>;
}

/** A value of the state, with a page of its children. */
export interface Page {
  readonly at: Moment;
  /** The path in its usual form; '' for the whole state. */
  readonly path: string;
  readonly value: Shown;
  readonly children: ReadonlyArray<{ readonly key: string; readonly path: string; readonly value: Shown }>;
  /** The `offset` of the next page; missing if this is the last one. */
  readonly next?: number;
  readonly grid?: Grid;
}

/** A changed value. Elements that were inserted into an array or removed have a path such as `queue.splice(0, 1)`. */
export interface Change {
  readonly path: string;
  /** Missing if the value was added. */
  readonly before?: Shown;
  /** Missing if the value was deleted. */
  readonly after?: Shown;
}

export type Answer =
  | { readonly kind: 'result'; readonly value: Shown }
  | { readonly kind: 'rejection'; readonly code: string; readonly details: Shown }
  | { readonly kind: 'failure'; readonly code: string; readonly message: string };

/** A command or a timer that the service has run. Queries change nothing, and are not listed. */
export interface Call extends Moment {
  /** The position of its message, and its index in that message: '8352.0'. */
  readonly id: string;
  readonly kind: 'command' | 'timer' | 'outcome';
  readonly name: string;
  /** Missing for a timer. `principal` is missing without authentication, `name` if the client has none. */
  readonly caller?: {
    readonly clientId: number;
    readonly name?: string;
    readonly principal?: string;
    readonly user?: string;
  };
  readonly input: Shown;
  readonly answer: Answer;
  /** What it has changed at the path that was asked for, or below it. */
  readonly changes: readonly Change[];
  /** The number of further changes, which are not listed. */
  readonly moreChanges: number;
  /** In a comparison: the first effects and topic messages of the call, if it has any. */
  readonly outputs?: readonly Output[];
  /** For a single call: the first lines that its handler has logged, at every level, if there are any. */
  readonly logs?: readonly LogLine[];
}

export interface Output {
  readonly kind: 'effect' | 'topic';
  readonly name: string;
  readonly value: Shown;
}

export interface HistoryOptions extends Range {
  /** Only the calls that have changed this value, or anything in it. Without it, all calls, including rejected ones. */
  readonly path?: string | undefined;
  /** The maximum number of calls; 100 by default. */
  readonly limit?: number | undefined;
  /** Only calls before the one with this id: the last one of the previous page. */
  readonly before?: string | undefined;
}

/**
 * The log is searched from snapshot to snapshot, the latest stretch first, but each stretch forwards. So the calls of a stretch
 * have their final place only when it is finished.
 */
export interface HistoryProgress extends Progress {
  /** The calls that have got their final place since the last report, newest first. */
  readonly calls: readonly Call[];
  /** The latest calls so far in the unfinished stretch, newest first, at most 20. They are older than all final ones. */
  readonly preview: readonly Call[];
}

export interface History {
  /** The calls, newest first. */
  readonly calls: readonly Call[];
  /** Whether the search has stopped at the limit, so that there may be earlier calls. */
  readonly hasMore: boolean;
  /** Sentences about parts of the log that could not be searched, about doubtful results, and about a path that does not exist. */
  readonly warnings: readonly string[];
}

export interface WhatIfOptions extends Range {
  /** The path or URL of the module with the other version. */
  readonly other: string;
  /** The maximum number of calls, and of values, that are listed; 100 by default. All are counted. */
  readonly limit?: number | undefined;
  /** Whether only the answers of existing commands and of timers are compared: for a version whose state has another form. */
  readonly answersOnly?: boolean | undefined;
  /**
   * Set for the review of a deploy, which stops after this time. It ignores calls of commands that did not exist, the final values,
   * and the changes to a state that a migration has converted.
   */
  readonly reviewMs?: number;
}

/** A call with another answer, or other changes or outputs. One side is missing if only the other one has run it, as can happen with timers. */
export interface CallDifference {
  readonly was?: Call;
  readonly wouldBe?: Call;
  /** The first fields that differ, such as `result.tags[2]`: `before` is what happened, `after` what the other version has. */
  readonly details?: readonly Change[];
}

export interface WhatIfProgress extends Progress {
  /** The differences that were found since the last report, oldest first. */
  readonly calls: readonly CallDifference[];
}

export interface WhatIf {
  readonly from: Moment;
  readonly to: Moment;
  readonly callCount: number;
  readonly differentCallCount: number;
  /** The first calls that differ, oldest first. */
  readonly calls: readonly CallDifference[];
  readonly differentValueCount: number;
  /** The values that differ at the end: `before` is what happened, `after` what the other version has. */
  readonly values: readonly Change[];
  /** Before a deploy: sentences about fields that the stored rows and the new code disagree on, and about new NaN values. */
  readonly rowProblems?: readonly string[];
  readonly warnings: readonly string[];
}

export interface NewRulesOptions extends Range {
  /** The maximum number of calls that are listed for each difference of a handler; 3 by default. All are counted. */
  readonly limit?: number | undefined;
}

export interface HandlerDifferences extends Pick<Call, 'kind' | 'name'> {
  /** `what` is such as 'would fail with STALE_STATE'. `calls` has the first ones. */
  readonly differences: ReadonlyArray<{
    readonly what: string;
    readonly count: number;
    readonly calls: readonly CallDifference[];
  }>;
}

/** A switch to other code that would leave other values, or fail. */
export interface RuleMigration {
  readonly position: number;
  readonly version: number;
  readonly count: number;
  /** The first ones: `before` is what happened. */
  readonly values: readonly Change[];
  readonly error?: string;
}

/** What the newest log format would have done with the calls of an earlier one. */
export interface NewRules {
  readonly from: Moment;
  readonly to: Moment;
  /** Whether the log has that format at the end. Its calls in that format are not counted. */
  readonly hasNewRules: boolean;
  readonly callCount: number;
  readonly uncomparedCount: number;
  readonly handlers: readonly HandlerDifferences[];
  readonly migrations: readonly RuleMigration[];
  readonly warnings: readonly string[];
}

/** What a clustered service got from its log. */
export interface LoggedMessage extends Moment {
  readonly kind: 'message' | 'timer' | 'open' | 'close';
  /** Missing for timers, and for messages that a service has sent to the log. */
  readonly sessionId?: number;
  /** The name of a message in the schema. */
  readonly name?: string;
  /** The fields of a message, or else its text or bytes; the details of the other kinds. */
  readonly content: Shown;
  /** The reason why the schema does not fit a message. */
  readonly problem?: string;
}
