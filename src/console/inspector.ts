import type { ServerResponse } from 'node:http';
import { AeronError, messageOf } from '../agrona/internal.ts';
import type { LogReader, StateCopy, Watch } from './log-reader.ts';
import { StateCopies } from './state-copies.ts';
import type { Answers, Call, Level, Look, Question, Reply } from './view/mod.ts';

const CHILDREN_PER_PAGE = 20;
const ROWS_PER_PAGE = 25;
const CALLS_PER_PAGE = 25;
/** A statement holds up the other questions about its copy of the state, so it gets less time than on the command line. */
const SQL_LIMITS = { timeoutMs: 30_000, maxRows: 500 };
/** The number of statements and searches of the log that run at a time, each with a copy of the state. Further ones wait. */
const MAX_SEARCHES = 2;
/** Errors that concern one path, and leave the copy of the state usable. */
const PATH_ERRORS: readonly string[] = ['INVALID_STATE_PATH', 'UNKNOWN_STATE_PATH'];

/** Answers questions about the state and the history of services. The replays run in other processes. */
export class Inspector {
  readonly #reader: LogReader;
  readonly #copies: StateCopies;
  /** The running searches. These promises are never rejected. */
  readonly #searches = new Set<Promise<unknown>>();

  constructor(reader: LogReader) {
    this.#reader = reader;
    this.#copies = new StateCopies(reader);
  }

  /** Responds with lines of JSON, each a `Reply`. A search ends when the browser no longer waits for it. */
  async respond(question: Question, response: ServerResponse): Promise<void> {
    const leaving = new AbortController();
    response.once('close', () => leaving.abort());
    response.writeHead(200, { 'content-type': 'application/x-ndjson' });
    const lineOf = (reply: Reply) => `${JSON.stringify(reply)}\n`;
    const watch: Watch = {
      signal: leaving.signal,
      // Each report replaces the one before, so a slow browser can do without some.
      onProgress: (progress) => response.writableNeedDrain || response.write(lineOf({ progress })),
    };
    try {
      response.end(lineOf({ answer: await this.#answer(question, watch) }));
    } catch (error) {
      response.end(lineOf({ failure: messageOf(error) }));
    }
  }

  /** Call this after all responses were closed. */
  async close(): Promise<void> {
    await Promise.all([this.#copies.close(), ...this.#searches]);
  }

  #answer(question: Question, watch: Watch): Promise<Answers[keyof Answers]> {
    const { directory } = question;
    switch (question.kind) {
      case 'state':
        return this.#copies.use(directory, question.at, watch, async (copy) => {
          // Asked together, so that no other request moves the state in between.
          const { at, warnings } = copy;
          return { at, warnings, levels: await Promise.all(question.looks.map((look) => levelOf(copy, look))) };
        });
      case 'sql':
        return this.#search(watch, () =>
          this.#copies.use(directory, question.at, watch, (copy) => resultOf(copy, question.statement)),
        );
      case 'history':
        return this.#search(watch, () => {
          const found: Call[] = [];
          return this.#reader.historyOf(directory, {
            path: question.path,
            before: question.before,
            limit: CALLS_PER_PAGE,
            signal: watch.signal,
            onProgress: ({ done, total, calls, preview }) => {
              found.push(...calls);
              watch.onProgress({ done, total, calls: [...found, ...preview].slice(0, CALLS_PER_PAGE) });
            },
          });
        });
      default:
        return this.#search(watch, () => this.#reader.callAt(directory, question.id, watch));
    }
  }

  async #search<T>({ signal }: Watch, search: () => Promise<T>): Promise<T> {
    while (this.#searches.size >= MAX_SEARCHES) {
      await Promise.race(this.#searches);
    }
    signal.throwIfAborted();
    const result = search();
    const forget = () => this.#searches.delete(ended);
    const ended: Promise<unknown> = result.then(forget, forget);
    this.#searches.add(ended);
    return result;
  }
}

async function resultOf(copy: StateCopy, statement: string): Promise<Answers['sql']> {
  const { at } = copy;
  try {
    const { warnings, ...result } = await copy.sql({ statement, ...SQL_LIMITS });
    return { at, warnings: [...copy.warnings, ...warnings], result };
  } catch (error) {
    if (AeronError.hasCode(error, 'SQL_FAILED')) {
      return { at, warnings: copy.warnings, result: error.message };
    }
    throw error;
  }
}

async function levelOf(copy: StateCopy, { path, search, offset, grid }: Look): Promise<Level | string> {
  try {
    return await copy.look(path, {
      search,
      offset,
      limit: CHILDREN_PER_PAGE,
      grid: grid && { ...grid, limit: ROWS_PER_PAGE },
    });
  } catch (error) {
    if (AeronError.is(error) && PATH_ERRORS.includes(error.code)) {
      return error.message;
    }
    throw error;
  }
}
