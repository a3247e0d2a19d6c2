import type { Observation } from '../observe/mod.ts';
import { CONSOLE_HEADER } from './request-checks.ts';
import type { MachineView } from './view/mod.ts';

const ANSWER_TIMEOUT_MS = 5_000;
const MAX_ANSWER_LENGTH = 32 * 1024 * 1024;
/** The lists in an observation, and the nested lists in their elements. */
const LISTS = {
  drivers: ['counters', 'publications', 'images', 'losses', 'errors'],
  archives: ['recordings', 'errors'],
  members: ['services', 'sessions', 'log', 'errors'],
  problems: [],
} as const;

/** The console of another machine, whose observations are included in this console. */
export class JoinedConsole {
  /** The last known state, and the reason if it is outdated. */
  machine: MachineView;
  readonly #url: string;
  readonly #token: string | undefined;
  #isAsking = false;

  /** @param url such as 'http://node-b:7420' */
  constructor(url: string, token?: string) {
    this.#token = token;
    this.#url = url;
    this.machine = { url, problem: 'it has not answered yet' };
  }

  /** Requests a new observation, unless a request is still pending. */
  async ask(): Promise<void> {
    if (this.#isAsking) {
      return;
    }
    this.#isAsking = true;
    try {
      this.machine = { url: this.#url, observation: await this.#read() };
    } catch (error) {
      this.machine = { ...this.machine, problem: `the console at ${this.#url} does not answer: ${reasonOf(error)}` };
    } finally {
      this.#isAsking = false;
    }
  }

  async #read(): Promise<Observation> {
    const response = await fetch(new URL('/observation', this.#url), {
      headers: { [CONSOLE_HEADER]: '1', ...(this.#token && { authorization: `Bearer ${this.#token}` }) },
      redirect: 'error',
      signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
    });
    let text = '';
    const decoder = new TextDecoder();
    for await (const part of response.body ?? []) {
      text += decoder.decode(part, { stream: true });
      if (text.length > MAX_ANSWER_LENGTH) {
        throw new Error(`its answer is longer than ${MAX_ANSWER_LENGTH} bytes`);
      }
    }
    if (!response.ok) {
      throw new Error(text.slice(0, 200));
    }
    const value: unknown = JSON.parse(text);
    if (!isObservation(value)) {
      throw new Error('it is not a console of this version');
    }
    return value;
  }
}

/** Whether the value has the structure that the page expects. Strings and numbers are not checked. */
function isObservation(value: unknown): value is Observation {
  return (
    isObject(value) &&
    typeof value['host'] === 'string' &&
    Object.entries(LISTS).every(
      ([name, inner]) => isList(value[name]) && value[name].every((each) => inner.every((list) => isList(each[list]))),
    )
  );
}

function isList(value: unknown): value is readonly Record<string, unknown>[] {
  return Array.isArray(value) && value.every(isObject);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Returns the reason of a failed request. `fetch` itself only reports that it has failed, with the reason as its cause. */
function reasonOf(error: unknown): string {
  const { message, cause } = error as Error;
  return cause instanceof Error && cause.message !== '' ? cause.message : message;
}
