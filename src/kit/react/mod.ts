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
import { useCallback, useEffect, useMemo, useRef, useState } from 'react';
import { type ClientMembers, type QueryName, type WatchOptions, watch } from '../definition/mod.ts';
import { fromJson, toJson } from '../wire/mod.ts';

type ParametersOf<Method> = Method extends (...parameters: infer Given) => unknown ? Given : never;
type ResultOf<Method> = Method extends (...parameters: never) => infer Result ? Awaited<Result> : never;
type QueryParameters<Input> = undefined extends Input
  ? [input?: Input, options?: QueryOptions]
  : [input: Input, options?: QueryOptions];
type CallName<Client> = Exclude<keyof Client & string, keyof ClientMembers<unknown>>;

export interface QueryOptions {
  /** False suspends the query, for example until the user has logged in. */
  readonly enabled?: boolean;
}

export interface QueryState<Data> {
  /** The latest result. Undefined until the first one for this client and input, and after an error. */
  readonly data: Data | undefined;
  /** The `Rejection` or `CallError` that has ended the watch. */
  readonly error: Error | undefined;
  readonly isLoading: boolean;
  /** Starts the watch again, as after an error. */
  restart(): void;
}

export type CommandOutcome<Data> =
  | { readonly data: Data; readonly error?: undefined }
  | { readonly data?: undefined; readonly error: Error };

export interface CommandState<Given extends unknown[], Data> {
  /** Calls the command. The promise never rejects, so an event handler need not catch it. */
  run(...parameters: Given): Promise<CommandOutcome<Data>>;
  /** Whether any call has no answer yet. */
  readonly isPending: boolean;
  /** The result of the last call. */
  readonly data: Data | undefined;
  /** The error of the last call. */
  readonly error: Error | undefined;
}

/** Watches a query while the component is mounted. Inputs are compared by value; the client must be the same object in each render. */
export function useQuery<Client extends object, Name extends QueryName<Client>>(
  client: Client,
  name: Name,
  ...[input, options]: QueryParameters<ParametersOf<Client[Name]>[0]>
): QueryState<ResultOf<Client[Name]>> {
  type Data = ResultOf<Client[Name]>;
  const json = options?.enabled === false ? undefined : toJson({ input });
  const [attempt, setAttempt] = useState(0);
  const query = useMemo(() => ({ client, name, json, attempt }), [client, name, json, attempt]);
  const [latest, setLatest] = useState<{ readonly query: object } & CommandOutcome<Data>>();
  useEffect(() => {
    const { client, name, json } = query;
    const ending = new AbortController();
    const show = (outcome: CommandOutcome<Data>) => ending.signal.aborted || setLatest({ query, ...outcome });
    const read = async ({ input }: { readonly input?: unknown }) => {
      const start = watch(client)[name] as (input: unknown, options: WatchOptions) => AsyncIterable<Data>;
      for await (const data of start(input, { signal: ending.signal })) {
        show({ data });
      }
    };
    if (json !== undefined) {
      read(fromJson(json) as object).catch((error: Error) => show({ error }));
    }
    return () => ending.abort();
  }, [query]);
  const restart = useCallback(() => setAttempt((count) => count + 1), []);
  // The result for another input or another user's client is never shown.
  const shown = latest?.query === query ? latest : undefined;
  return { data: shown?.data, error: shown?.error, isLoading: json !== undefined && shown === undefined, restart };
}

/** Returns a function that calls a command, with the state of its calls. The client retries them, and each is applied once. */
export function useCommand<Client extends object, Name extends CallName<Client>>(
  client: Client,
  name: Name,
): CommandState<ParametersOf<Client[Name]>, ResultOf<Client[Name]>> {
  type Data = ResultOf<Client[Name]>;
  const [pendingCount, setPendingCount] = useState(0);
  const [last, setLast] = useState<{ readonly client: object; readonly name: string } & CommandOutcome<Data>>();
  const callCount = useRef(0);
  const run = useCallback(
    async (...parameters: unknown[]) => {
      const number = ++callCount.current;
      setPendingCount((count) => count + 1);
      setLast(undefined);
      let outcome: CommandOutcome<Data>;
      try {
        outcome = { data: await (client[name] as (...given: unknown[]) => Promise<Data>)(...parameters) };
      } catch (error) {
        outcome = { error: error as Error };
      }
      setPendingCount((count) => count - 1);
      if (number === callCount.current) {
        setLast({ client, name, ...outcome });
      }
      return outcome;
    },
    [client, name],
  );
  const shown = last?.client === client && last.name === name ? last : undefined;
  return { run, isPending: pendingCount > 0, data: shown?.data, error: shown?.error };
}
