import { fromJson } from '../wire/mod.ts';
import { CATCH_UP_MS, queryKey, viewQuery } from './shared-query.ts';
import { Store } from './store.ts';

export interface Page<Row = unknown> {
  readonly rows: readonly Row[];
  readonly next: string | null;
}

interface List {
  readonly pages: readonly Page[];
  readonly rows: unknown[] | undefined;
  readonly error: Error | undefined;
  readonly hasMore: boolean;
  readonly isLoadingMore: boolean;
}

interface PageWatch {
  readonly after: string | undefined;
  readonly get: ReturnType<typeof viewQuery>['get'];
  close(): void;
}

const mounted = new WeakMap<object, Set<PagedQuery>>();

/** Resolves when the lists of the client show what their pages hold once `pagesAreCurrent` has resolved. */
export async function catchUpLists(client: object, pagesAreCurrent: Promise<void>): Promise<void> {
  const lists = [...(mounted.get(client) ?? [])];
  await Promise.all([pagesAreCurrent, ...lists.map((list) => list.catchUp(pagesAreCurrent))]);
}

/**
 * One component's list of the first pages of a query, with a watch for each.
 *
 * A change starts a pass from the first page to the last, which replaces each watch that no longer begins at the `next` of the page
 * before it. Only the result of a whole pass is shown, so the pages always adjoin. A pass keeps the pages that it has collected,
 * even if they change: starting again for each change would freeze the list under continuous inserts.
 */
export class PagedQuery {
  /** Undefined while the list is loading. */
  readonly shown = new Store<List | undefined>(undefined);
  readonly #client: object;
  readonly #key: string | undefined;
  readonly #watches: PageWatch[] = [];
  /** Stays open until its successor has a value, because its INVALID_CURSOR is the only sign of another user. */
  #replaced: PageWatch | undefined;
  #pageCount: number = 1;
  /** The pages that the current pass has collected. */
  #pass: Page[] = [];
  /** The cursor that caused the last restart. If it is rejected again, restarting does not help. */
  #rejected: string | undefined;
  /** The commands that wait for the current pass, and for the one after it. */
  readonly #waiting: (() => void)[] = [];
  readonly #later: (() => void)[] = [];

  /** @param key the `queryKey` of the first page; without one, the list stays empty */
  constructor(client: object, key: string | undefined) {
    this.#client = client;
    this.#key = key;
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    if (this.#key === undefined) {
      return () => {};
    }
    const lists = mounted.get(this.#client) ?? new Set<PagedQuery>();
    mounted.set(this.#client, lists.add(this));
    const unsubscribe = this.shown.subscribe(listener);
    this.#schedule();
    return () => {
      unsubscribe();
      lists.delete(this);
      this.restart();
    };
  };

  loadMore(): void {
    const list = this.shown.get();
    if (list?.hasMore && !list.isLoadingMore) {
      this.#pageCount = list.pages.length + 1;
      this.shown.set({ ...list, isLoadingMore: true });
      this.#schedule();
    }
  }

  restart(): void {
    this.#closeFrom(0);
    this.#pageCount = 1;
    this.#hide();
  }

  catchUp(pagesAreCurrent: Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#hide();
        resolve();
      }, CATCH_UP_MS);
      void pagesAreCurrent.then(() => {
        this.#later.push(() => {
          clearTimeout(timer);
          resolve();
        });
        this.#schedule();
      });
    });
  }

  /** A shared query must not be joined or closed while it notifies its listeners. */
  readonly #schedule = (): void => queueMicrotask(() => this.#advance());

  #hide(): void {
    this.#pass = [];
    this.shown.set(undefined);
    this.#schedule();
  }

  #advance(): void {
    const outdated = [...this.#watches, this.#replaced].find(
      (watch) => watch?.after !== undefined && Reflect.get(Object(watch.get()?.error), 'code') === 'INVALID_CURSOR',
    );
    if (outdated !== undefined && outdated.after !== this.#rejected) {
      this.#rejected = outdated.after;
      // Keeps the number of pages, as a pass does that replaces the cursor before its error arrives.
      this.#closeFrom(0);
      this.#hide();
    }
    if (this.#pass.some((_, at) => this.#watches[at]!.get()?.data === undefined)) {
      this.#pass = [];
    }
    if (this.#pass.length === 0) {
      this.#waiting.push(...this.#later.splice(0));
    }
    if (!this.shown.hasListeners || this.#collect()) {
      for (const done of this.#waiting.splice(0)) {
        done();
      }
    }
  }

  /** Continues the pass as far as the watches have values. Returns whether it has ended. */
  #collect(): boolean {
    const pages = this.#pass;
    let error: Error | undefined;
    while (error === undefined && pages.length < this.#pageCount && pages.at(-1)?.next !== null) {
      const after = pages.at(-1)?.next ?? undefined;
      const result = this.#watchAt(pages.length, after).get();
      if (result === undefined) {
        return false;
      }
      this.#setReplaced(undefined);
      error = result.error ?? findPageError(result.data, after);
      if (error === undefined) {
        pages.push(result.data as Page);
        this.#rejected = after === this.#rejected ? undefined : this.#rejected;
      }
    }
    this.#finish(pages, error);
    return true;
  }

  #finish(pages: readonly Page[], error: Error | undefined): void {
    this.#pass = [];
    this.#pageCount = pages.length === 0 ? 1 : this.#pageCount;
    // The watch that has failed stays, because it retries.
    this.#closeFrom(pages.length + (error === undefined ? 0 : 1));
    if (this.#later.length > 0 || pages.some((page, at) => page !== this.#watches[at]!.get()?.data)) {
      this.#schedule();
    }
    const old = this.shown.get();
    const isSame = old?.pages.length === pages.length && pages.every((page, at) => page === old.pages[at]);
    if (!isSame || old.error !== error || old.isLoadingMore) {
      const rows = isSame ? old.rows : pages[0] && pages.flatMap((page) => page.rows);
      const hasMore = error === undefined && pages.at(-1)?.next !== null;
      this.shown.set({ pages, rows, error, hasMore, isLoadingMore: false });
    }
  }

  #watchAt(at: number, after: string | undefined): PageWatch {
    const old = this.#watches[at];
    if (old !== undefined && old.after === after) {
      return old;
    }
    this.#setReplaced(old);
    const [name, input] = fromJson(this.#key!) as [string, object];
    const view = viewQuery(this.#client, after === undefined ? this.#key : queryKey(name, { ...input, after }));
    this.#watches[at] = { after, get: view.get, close: view.subscribe(this.#schedule) };
    return this.#watches[at];
  }

  #setReplaced(watch: PageWatch | undefined): void {
    this.#replaced?.close();
    this.#replaced = watch;
  }

  #closeFrom(at: number): void {
    this.#setReplaced(undefined);
    for (const watch of this.#watches.splice(at)) {
      watch.close();
    }
  }
}

function findPageError(result: unknown, after: string | undefined): Error | undefined {
  const { rows, next } = Object(result);
  if (!Array.isArray(rows) || (typeof next !== 'string' && next !== null)) {
    return new TypeError('the query of usePages did not return { rows, next }; return the result of page()');
  }
  return next === after
    ? new TypeError('the query of usePages returned the same page again; pass `after` from its input to page()')
    : undefined;
}
