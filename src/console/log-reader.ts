import type { Answers, Call, GridQuery, Level, Moment, Progress, SqlTable, When } from './view/mod.ts';

export interface Watch<P = Progress> {
  readonly onProgress: (progress: P) => void;
  readonly signal: AbortSignal;
}

/**
 * Replays the logs of services, each time in another process. `aeron console` implements it with `kit/history`, which this module
 * may not import. The messages of its errors are meant for users.
 */
export interface LogReader {
  /** Directories that may have a log although no component has run in them, such as backups. */
  readonly directories: readonly string[];
  /** Returns the name of the service whose log is in a directory; undefined if there is none. It is called every second. */
  serviceIn(directory: string): string | undefined;
  openState(directory: string, options: { readonly at: When | undefined } & Watch): Promise<StateCopy>;
  historyOf(
    directory: string,
    options: { readonly path: string | undefined; readonly before: string | undefined; readonly limit: number } & Watch<
      /** `calls` have got their final place since the last report; those of `preview` may still be displaced. */
      Progress & { readonly calls: readonly Call[]; readonly preview: readonly Call[] }
    >,
  ): Promise<Answers['history']>;
  callAt(directory: string, id: string, options: Watch): Promise<Call>;
}

/** A copy of the state of a service. It holds its memory until it is closed. */
export interface StateCopy {
  readonly at: Moment;
  readonly warnings: readonly string[];
  look(
    path: string,
    options: {
      readonly search: string;
      readonly offset: number;
      readonly limit: number;
      readonly grid: (GridQuery & { readonly limit: number }) | undefined;
    },
  ): Promise<Level>;
  /** @throws AeronError SQL_FAILED, after which the copy is still usable */
  sql(request: {
    readonly statement: string;
    readonly timeoutMs: number;
    readonly maxRows: number;
  }): Promise<SqlTable & { readonly warnings: readonly string[] }>;
  /** Applies what the cluster has committed since. */
  follow(): Promise<unknown>;
  close(): Promise<void>;
}
