import { LiveQueries, notAQuery, type Outcome } from '../client/mod.ts';
import type { WatchOptions } from '../definition/mod.ts';
import { encodeCallFor, withElement } from '../encoding/mod.ts';
import { type Answers, type ServiceCore, Watches } from '../host/mod.ts';

const SESSION_ID = 1;

/** The live queries of a mock cluster: those of a real client and a real leader, connected directly. */
export class MockWatches {
  readonly #core: ServiceCore;
  readonly #queries: LiveQueries;
  readonly #watches: Watches;
  readonly #stale: number[] = [];
  readonly #refreshes = new Set<() => void>();

  /** @param apply applies an encoded call, and throws the error of its handler */
  constructor(core: ServiceCore, apply: (call: Uint8Array, credential: string | undefined) => Outcome) {
    this.#core = core;
    this.#watches = new Watches(
      () => 0,
      (_sessionId, _number, ids) => {
        this.#stale.push(...ids);
        return true;
      },
    );
    this.#queries = new LiveQueries({
      run({ id, call, scope }, answer, fail) {
        try {
          answer(apply(withElement(call, id), scope));
        } catch (error) {
          fail(error);
        }
      },
      unwatch: (id) => this.#watches.unwatch(SESSION_ID, [id]),
      after: (_delayMs, action) => {
        this.#refreshes.add(action);
        return { cancel: () => this.#refreshes.delete(action) };
      },
    });
  }

  readonly answer: Answers['watch'] = (question, { nowMs }, _to, run) =>
    this.#watches.answer(this.#core.state, question, SESSION_ID, nowMs, run);

  watch(name: string, input: unknown, options?: WatchOptions & { readonly credential?: string }) {
    const { queries } = this.#core.service;
    const encode = () => {
      if (!Object.hasOwn(queries, name)) {
        throw notAQuery(name, Object.keys(queries));
      }
      return encodeCallFor(options?.user, name, input, undefined);
    };
    return this.#queries.watch(name, encode, options, options?.credential);
  }

  /** Repeats the queries whose results may have changed. */
  update(hasTimePassed = false): void {
    this.#watches.onPublished(this.#core.topics.takePublished());
    while (this.#watches.poll(0) > 0) {
      this.#queries.invalidate(this.#stale.splice(0));
    }
    for (const refresh of hasTimePassed ? [...this.#refreshes] : []) {
      refresh();
    }
  }
}
