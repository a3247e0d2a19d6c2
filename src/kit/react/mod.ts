/**
 * # kit/react
 *
 * React hooks for the queries and commands of a client. They need React 18 or later.
 *
 *     const seats = useQuery(shop, 'seats');
 *     const hold = useCommand(shop, 'hold');
 *     return seats.data?.map(({ id }) => <button key={id} onClick={() => hold.run(id)}>{id}</button>);
 *
 * @module aeron-ts/kit/react
 */
import { useCallback, useMemo, useRef, useState, useSyncExternalStore } from 'react';
import type { ClientMembers, QueryName } from '../definition/mod.ts';
import { catchUpLists, type Page, PagedQuery } from './paged-query.ts';
import { catchUp, findQuery, queryKey, viewQuery } from './shared-query.ts';
import { Store } from './store.ts';

type ParametersOf<Method> = Method extends (...parameters: infer Given) => unknown ? Given : never;
type ResultOf<Method> = Method extends (...parameters: never) => infer Result ? Awaited<Result> : never;
type QueryParameters<Input> = undefined extends Input
  ? [input?: Input, options?: QueryOptions]
  : [input: Input, options?: QueryOptions];
type CallName<Client> = Exclude<keyof Client & string, keyof ClientMembers<unknown>>;
type InputOf<Method> = NonNullable<ParametersOf<Method>[0]>;
type RowOf<Method> = ResultOf<Method> extends Page<infer Row> ? Row : never;
/** The queries that take an optional `after`, and return a page. */
type PagedName<Client> = {
  [Name in QueryName<Client>]: [ResultOf<Client[Name]>, 'after', string | undefined] extends [
    Page,
    keyof InputOf<Client[Name]>,
    InputOf<Client[Name]>['after' & keyof InputOf<Client[Name]>],
  ]
    ? Name
    : never;
}[QueryName<Client>];
type PagedInput<Input> = Input extends unknown
  ? (Omit<Input, 'after'> & { readonly after?: never }) | ({ after: string } extends Input ? undefined : never)
  : never;

export interface QueryOptions {
  /** False suspends the query, for example until the user has logged in. */
  readonly enabled?: boolean;
}

export interface QueryState<Data> {
  /** The latest result. Undefined until the first one for this client and input, and after an error. */
  readonly data: Data | undefined;
  /** The `Rejection` or `CallError` of the last attempt. The query is retried until it has a result again. */
  readonly error: Error | undefined;
  readonly isLoading: boolean;
  /** Starts the watch again at once. */
  restart(): void;
}

export interface PagesState<Row> extends QueryState<Row[]> {
  /** The rows of the loaded pages. After an error, those before the page that has failed; undefined if there is no such page. */
  readonly data: Row[] | undefined;
  /** Whether `loadMore` can add a page. False during an error. */
  readonly hasMore: boolean;
  readonly isLoadingMore: boolean;
  /** Adds one page. It does nothing while one is loading. */
  loadMore(): void;
  /** Starts again at once, with only the first page. */
  restart(): void;
}

export type CommandOutcome<Data> =
  { readonly data: Data; readonly error?: undefined } | { readonly data?: undefined; readonly error: Error };

export interface CommandState<Given extends unknown[], Data> {
  /**
   * Calls the command, and waits until the mounted queries of the client include it. The promise never rejects, so an event
   * handler need not catch it.
   */
  run(...parameters: Given): Promise<CommandOutcome<Data>>;
  /** Whether any `run` has not finished. */
  readonly isPending: boolean;
  /** The result of the last call. */
  readonly data: Data | undefined;
  /** The error of the last call. */
  readonly error: Error | undefined;
}

/**
 * Watches a query while the component is mounted. Components with equal queries share one watch and its data. Inputs are compared
 * by value; the client must be the same object in each render.
 */
export function useQuery<Client extends object, Name extends QueryName<Client>>(
  client: Client,
  name: Name,
  ...[input, options]: QueryParameters<ParametersOf<Client[Name]>[0]>
): QueryState<ResultOf<Client[Name]>> {
  type Data = ResultOf<Client[Name]>;
  const key = options?.enabled === false ? undefined : queryKey(name, input);
  const view = useMemo(() => viewQuery(client, key), [client, key]);
  const shown = useSyncExternalStore(view.subscribe, view.get, view.get);
  const latest = useRef({ client, key });
  latest.current = { client, key };
  const restart = useCallback(() => findQuery(latest.current.client, latest.current.key)?.restart(), []);
  return {
    data: shown?.data as Data | undefined,
    error: shown?.error,
    isLoading: key !== undefined && shown === undefined,
    restart,
  };
}

/**
 * Watches the first pages of a query as one list. The query takes an optional `after` beside the given input, and returns the
 * `page()` of a table. Each page is one watch. Another input returns to the first page. An invalid cursor reloads the pages.
 */
export function usePages<Client extends object, Name extends QueryName<Client> & PagedName<Client>>(
  client: Client,
  name: Name,
  ...[input, options]: QueryParameters<PagedInput<InputOf<Client[Name]>>>
): PagesState<RowOf<Client[Name]>> {
  const key = options?.enabled === false ? undefined : queryKey(name, input ?? {});
  const query = useMemo(() => new PagedQuery(client, key), [client, key]);
  const list = useSyncExternalStore(query.subscribe, query.shown.get, query.shown.get);
  const latest = useRef(query);
  latest.current = query;
  return {
    data: list?.rows as RowOf<Client[Name]>[] | undefined,
    error: list?.error,
    isLoading: key !== undefined && list === undefined,
    hasMore: list?.hasMore ?? false,
    isLoadingMore: list?.isLoadingMore ?? false,
    loadMore: useCallback(() => latest.current.loadMore(), []),
    restart: useCallback(() => latest.current.restart(), []),
  };
}

interface Calls<Data> {
  readonly count: number;
  readonly pendingCount: number;
  readonly last?: ({ readonly client: object; readonly name: string } & CommandOutcome<Data>) | undefined;
}

/** Returns a function that calls a command, with the state of its calls. The client retries them, and each is applied once. */
export function useCommand<Client extends object, Name extends CallName<Client>>(
  client: Client,
  name: Name,
): CommandState<ParametersOf<Client[Name]>, ResultOf<Client[Name]>> {
  type Data = ResultOf<Client[Name]>;
  const [calls] = useState(() => new Store<Calls<Data>>({ count: 0, pendingCount: 0 }));
  const { pendingCount, last } = useSyncExternalStore(calls.subscribe, calls.get, calls.get);
  const run = useCallback(
    async (...parameters: unknown[]) => {
      const number = calls.get().count + 1;
      calls.set({ count: number, pendingCount: calls.get().pendingCount + 1 });
      let outcome: CommandOutcome<Data>;
      try {
        outcome = { data: await (client[name] as (...given: unknown[]) => Promise<Data>)(...parameters) };
        await catchUpLists(client, catchUp(client));
      } catch (error) {
        outcome = { error: error as Error };
      }
      const { count, pendingCount, last } = calls.get();
      calls.set({
        count,
        pendingCount: pendingCount - 1,
        last: number === count ? { client, name, ...outcome } : last,
      });
      return outcome;
    },
    [client, name, calls],
  );
  const shown = last?.client === client && last.name === name ? last : undefined;
  return { run, isPending: pendingCount > 0, data: shown?.data, error: shown?.error };
}
