import type { ListenAddress } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import { TaskProcess } from '../../threads/mod.ts';
import type { SqlRequest, SqlResult } from '../sql/mod.ts';
import type { TextChunk, TextOptions } from '../transfer/mod.ts';
import type { DryRun, DryRunOptions } from './dry-run.ts';
import type { HistoryTasks } from './history-thread.ts';
import { parsePath } from './path.ts';
import type {
  Call,
  History,
  HistoryOptions,
  HistoryProgress,
  LookOptions,
  Moment,
  NewRules,
  NewRulesOptions,
  Page,
  Progress,
  Source,
  WhatIf,
  WhatIfOptions,
  WhatIfProgress,
  When,
} from './results.ts';

const MAX_LIMIT = 1_000_000;

type Replayer = TaskProcess<HistoryTasks>;

/** The ways to watch and to end a long replay. */
export interface Watch<P extends Progress = Progress> {
  /** Called about ten times per second. */
  readonly onProgress?: ((progress: P) => void) | undefined;
  /** Ends the replay, even in a handler that never returns. The promise is rejected with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}

/** A copy of the state of a service, in a process of its own. It holds its memory until it is closed. Requests are answered in order. */
export interface StateView extends AsyncDisposable {
  /** The moment of the state. */
  readonly at: Moment;
  /** Sentences about what is doubtful at the moment at which it was opened. */
  readonly warnings: readonly string[];
  /**
   * Returns the value at a path, with a page of its children; '' is the whole state.
   * @throws AeronError INVALID_STATE_PATH, UNKNOWN_STATE_PATH
   */
  look(path?: string, options?: LookOptions): Promise<Page>;
  /**
   * Runs a read-only statement. In a state that was opened at a moment, 'now' is that moment.
   * @param signal closes the state
   * @throws AeronError SQL_FAILED
   */
  sql(request: Omit<SqlRequest, 'nowMs'>, signal?: AbortSignal): Promise<SqlResult>;
  /**
   * Applies everything that the cluster has committed since, and returns the new moment. While that is unknown, because the
   * member is not running, the state stays where it is.
   * @throws as `openState`
   */
  follow(): Promise<Moment>;
  close(): Promise<void>;
}

/**
 * Opens the state at a moment, by default at the end of the log. The replay starts from the latest snapshot before it.
 * @throws AeronError CONFIGURATION if the log or the code is not there; LOG_PURGED, INVALID_POSITION, OTHER_VERSION, DAMAGED_LOG,
 *   INVALID_SNAPSHOT; MEMORY_FULL if the state does not fit into the memory
 */
export async function openState(
  source: Source,
  { at: when, onProgress, signal }: { readonly at?: When | undefined } & Watch = {},
): Promise<StateView> {
  const replayer = newReplayer(signal);
  const close = () => replayer.close();
  try {
    let { at, warnings } = await untilAborted(replayer, signal, replayer.run('open', [source, when], onProgress));
    return {
      get at() {
        return at;
      },
      warnings,
      look: async (path = '', options = {}) => replayer.run('look', [path, checked(options)]),
      sql(request, ending) {
        const nowMs = when && ('timeMs' in when ? when : at).timeMs;
        return untilAborted(replayer, ending, replayer.run('sql', { ...request, nowMs }));
      },
      async follow() {
        at = await replayer.run('follow', undefined);
        return at;
      },
      close,
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * Returns the calls that have changed a value, newest first. Stretches of the log that another version of the service wrote are
 * left out, with a warning.
 * @throws AeronError INVALID_STATE_PATH; as `openState`
 */
export async function historyOf(
  source: Source,
  { onProgress, signal, ...options }: HistoryOptions & Watch<HistoryProgress> = {},
): Promise<History> {
  parsePath(options.path ?? '');
  return replaying(signal, (replayer) => replayer.run('history', [source, checked(options)], onProgress));
}

/**
 * Returns one call, with everything that it has changed, and with longer texts than a history has.
 * @param inspect where to wait for a debugger, which then stops in the handler
 * @throws as `openState`
 */
export async function callAt(
  source: Source,
  id: string,
  { onProgress, signal, inspect }: Watch & { readonly inspect?: ListenAddress | undefined } = {},
): Promise<Call> {
  return replaying(signal, (replayer) => replayer.run('call', [source, id, inspect], onProgress));
}

/** Returns what a call would do at the end of the log. @throws as `applyToCopy` and `openState` */
export async function dryRun(
  source: Source,
  options: DryRunOptions,
  { onProgress, signal }: Watch = {},
): Promise<DryRun> {
  return replaying(signal, (replayer) => replayer.run('dryRun', [source, checked(options)], onProgress));
}

/**
 * Applies a part of the log to another version of the service, and returns the calls and values that would differ.
 * @throws as `openState`
 */
export async function whatIf(source: Source, options: WhatIfOptions & Watch<WhatIfProgress>): Promise<WhatIf> {
  options.signal?.throwIfAborted();
  return prepareWhatIf().run(source, options);
}

/**
 * Applies a part of the log by the rules of the newest log format, and returns the calls that would differ.
 * @throws as `openState`
 */
export async function tryNewRules(
  source: Source,
  { onProgress, signal, ...options }: NewRulesOptions & Watch,
): Promise<NewRules> {
  return replaying(signal, (replayer) => replayer.run('newRules', [source, checked(options)], onProgress));
}

/** Starts the process for one `whatIf`, which takes half a second. It ends with `run` or `close`. */
export function prepareWhatIf(): { run: typeof whatIf; close(): Promise<void> } {
  const replayer = newReplayer(undefined);
  return {
    async run(source, { onProgress, signal, ...options }) {
      try {
        signal?.throwIfAborted();
        return await untilAborted(replayer, signal, replayer.run('whatIf', [source, checked(options)], onProgress));
      } finally {
        await replayer.close();
      }
    },
    close: () => replayer.close(),
  };
}

/**
 * Passes a table at one moment to `onChunk` as text, and waits for it before it reads on. Returns the last chunk.
 * @throws as `openState`
 */
export async function readTable(
  source: Source,
  options: TextOptions,
  watch: Watch & { readonly at: When | undefined; onChunk(chunk: TextChunk): Promise<void> },
): Promise<TextChunk & Pick<StateView, 'at' | 'warnings'>> {
  return replaying(watch.signal, async (replayer) => {
    const opened = await replayer.run('open', [source, watch.at], watch.onProgress);
    for (;;) {
      const chunk = await replayer.run('nextChunk', options);
      await watch.onChunk(chunk);
      if (chunk.done === chunk.total) {
        return { ...chunk, ...opened };
      }
    }
  });
}

function newReplayer(signal: AbortSignal | undefined): Replayer {
  signal?.throwIfAborted();
  return new TaskProcess('history-thread.js', import.meta.url);
}

async function replaying<T>(signal: AbortSignal | undefined, ask: (replayer: Replayer) => Promise<T>): Promise<T> {
  const replayer = newReplayer(signal);
  try {
    return await untilAborted(replayer, signal, ask(replayer));
  } finally {
    await replayer.close();
  }
}

async function untilAborted<T>(replayer: Replayer, signal: AbortSignal | undefined, answer: Promise<T>): Promise<T> {
  const abort = () => void replayer.close(signal!.reason);
  signal?.addEventListener('abort', abort);
  try {
    return await answer;
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

/** @throws AeronError CONFIGURATION */
function checked<Options extends Pick<LookOptions, 'limit' | 'offset'>>(options: Options): Options {
  const { limit = 1, offset = 0 } = options;
  if (!Number.isInteger(limit) || limit < 1 || limit > MAX_LIMIT) {
    throw new AeronError('CONFIGURATION', `limit is ${limit}; use a number from 1 to ${MAX_LIMIT}`);
  }
  if (!Number.isInteger(offset) || offset < 0) {
    throw new AeronError('CONFIGURATION', `offset is ${offset}; use 0, or the offset that the previous page names`);
  }
  return options;
}
