/**
 * The questions that the page asks about the data of a service, and their answers. The answers are those of `kit/history`, as
 * far as the page uses them. Values arrive as bounded text, without the fields that the definition hides.
 */

/** A directory on the console's own machine with the log of a service. */
export interface LogSource {
  readonly directory: string;
  readonly service: string;
  /** Whose directory it is: 'member 1, follower'. */
  readonly owner: string;
}

export interface Moment {
  readonly position: number;
  readonly timeMs: number;
}

export type When = { readonly position: number } | { readonly timeMs: number };

/** A value as one line of source code. Arrays, objects, Maps and Sets have a `size`. */
export interface Shown {
  readonly type: string;
  readonly text: string;
  readonly size?: number;
}

/** Asks for a value, and for a page of its children whose keys contain `search`. */
export interface Look {
  readonly path: string;
  readonly search: string;
  readonly offset: number;
  /** Asks for a grid in place of the children, if the value is a table or some of its rows. */
  readonly grid?: GridQuery | undefined;
}

/** The rows to show: those whose first fields in an index, or in the key if `by` is '', are what a person has typed. */
export interface GridQuery {
  readonly by: string;
  readonly find: readonly string[];
  readonly offset: number;
}

/** The maximum length of each text in `find`: enough for the longest key in hexadecimal. */
export const MAX_FIND_LENGTH = 2100;

export interface Grid extends GridQuery {
  /** The path of the table. */
  readonly table: string;
  /** The number of all rows, of the matching ones, and of those on a full page. */
  readonly size: number;
  readonly count: number;
  readonly limit: number;
  /** The first one is the key. */
  readonly indexes: ReadonlyArray<{ readonly name: string; readonly fields: readonly string[] }>;
  readonly columns: readonly string[];
  readonly hiddenColumns: readonly string[];
  readonly moreColumns: number;
  readonly rows: ReadonlyArray<{ readonly path: string; readonly cells: ReadonlyArray<Shown | null> }>;
}

/** The maximum number of looks in one question. */
export const MAX_LOOKS = 50;

export interface Level {
  readonly path: string;
  readonly value: Shown;
  readonly children: ReadonlyArray<{ readonly key: string; readonly path: string; readonly value: Shown }>;
  /** The offset of the next page; missing on the last one. */
  readonly next?: number;
  readonly grid?: Grid;
}

export interface Call extends Moment {
  readonly id: string;
  readonly kind: 'command' | 'timer' | 'outcome';
  readonly name: string;
  readonly caller?: {
    readonly clientId: number;
    readonly name?: string;
    readonly principal?: string;
    readonly user?: string;
  };
  readonly input: Shown;
  readonly answer:
    | { readonly kind: 'result'; readonly value: Shown }
    | { readonly kind: 'rejection'; readonly code: string; readonly details: Shown }
    | { readonly kind: 'failure'; readonly code: string; readonly message: string };
  readonly changes: ReadonlyArray<{ readonly path: string; readonly before?: Shown; readonly after?: Shown }>;
  readonly moreChanges: number;
}

/** The rows that a statement has returned, with the type 'null', 'number' or 'other' for each value. */
export interface SqlTable {
  readonly columns: readonly string[];
  readonly rows: ReadonlyArray<readonly Shown[]>;
  readonly hasMore: boolean;
}

/**
 * The questions, by their kind. Without `at`, the state is the present one. Without `path`, the history has all calls. An empty
 * statement lists the name, the size and the columns of each table.
 */
export type Question = { readonly directory: string } & (
  | { readonly kind: 'state'; readonly at?: When | undefined; readonly looks: readonly Look[] }
  | { readonly kind: 'sql'; readonly at?: When | undefined; readonly statement: string }
  | { readonly kind: 'history'; readonly path?: string | undefined; readonly before?: string | undefined }
  | { readonly kind: 'call'; readonly id: string }
);

export interface Answers {
  readonly state: {
    readonly at: Moment;
    readonly warnings: readonly string[];
    /** One for each look: the level, or the reason why there is none. */
    readonly levels: ReadonlyArray<Level | string>;
  };
  readonly sql: {
    readonly at: Moment;
    readonly warnings: readonly string[];
    /** The rows, or the reason why the statement has failed. */
    readonly result: SqlTable | string;
  };
  readonly history: {
    readonly calls: readonly Call[];
    readonly hasMore: boolean;
    readonly warnings: readonly string[];
  };
  readonly call: Call;
}

/** How many bytes of the log were applied. A history also has the calls that were found so far, newest first. */
export interface Progress {
  readonly done: number;
  readonly total: number;
  readonly calls?: readonly Call[];
}

/** A line of the response to a question: any number with progress, then one with the answer or a failure. */
export type Reply<Answer = unknown> =
  { readonly progress: Progress } | { readonly answer: Answer } | { readonly failure: string };
