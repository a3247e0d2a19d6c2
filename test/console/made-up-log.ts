import type { LogReader, StateCopy } from '../../src/console/mod.ts';
import type { Call, Level } from '../../src/console/view/mod.ts';
import { AeronError } from '../../src/platform/mod.ts';
import { NOW_MS } from './observations.ts';

type Search = Parameters<LogReader['historyOf']>[1] & { readonly end: (calls: readonly Call[]) => void };

/** A log whose state has one entry for each text, and whose searches end when the test says so. */
export class MadeUpLog implements LogReader {
  readonly directories: readonly string[] = [];
  /** The positions of the copies of the state that are open; 'live' for the present one. */
  readonly open: Array<number | 'live'> = [];
  readonly searches: Search[] = [];
  follows = 0;
  /** If set, no state can be opened. */
  failure: Error | undefined;
  readonly #texts: readonly string[];

  constructor(texts: readonly string[] = ['a']) {
    this.#texts = texts;
  }

  serviceIn(): string {
    return 'shop';
  }

  async openState(_: string, { at }: Parameters<LogReader['openState']>[1]): Promise<StateCopy> {
    if (this.failure !== undefined) {
      throw this.failure;
    }
    const name = at !== undefined && 'position' in at ? at.position : 'live';
    this.open.push(name);
    return {
      at: { position: 1_000, timeMs: NOW_MS },
      warnings: [],
      look: async (path) => this.#look(path),
      sql: async ({ statement }) => this.#sql(statement),
      follow: async () => this.follows++,
      close: async () => void this.open.splice(this.open.indexOf(name), 1),
    };
  }

  historyOf(_: string, options: Parameters<LogReader['historyOf']>[1]): ReturnType<LogReader['historyOf']> {
    return new Promise((resolve, reject) => {
      options.signal.addEventListener('abort', () => reject(options.signal.reason));
      this.searches.push({ ...options, end: (calls) => resolve({ calls, hasMore: false, warnings: [] }) });
    });
  }

  async callAt(_: string, id: string): Promise<Call> {
    return madeUpCall(id);
  }

  #sql(statement: string): Awaited<ReturnType<StateCopy['sql']>> {
    if (statement !== '') {
      throw new AeronError('SQL_FAILED', `near "${statement}": syntax error`);
    }
    const rows = this.#texts.map((text) => [text, '1', text].map((each) => ({ type: 'other', text: each })));
    return { columns: ['table', 'rows', 'columns'], rows, hasMore: false, warnings: [] };
  }

  #look(path: string): Level {
    if (path !== '') {
      throw new AeronError('UNKNOWN_STATE_PATH', `${path} does not exist`);
    }
    const children = this.#texts.map((text) => ({ key: text, path: text, value: { type: 'string', text } }));
    return { path, value: { type: 'map', text: 'Map { … }', size: children.length }, children };
  }
}

/** A call that has a text in every place. */
export function madeUpCall(text: string, position = 1_000): Call {
  const value = { type: 'string', text };
  return {
    id: `${position}.0`,
    position,
    timeMs: NOW_MS,
    kind: 'command',
    name: text,
    caller: { clientId: 1, name: text, principal: text },
    input: value,
    answer: { kind: 'rejection', code: text, details: value },
    changes: [{ path: text, before: value, after: value }],
    moreChanges: 0,
  };
}
