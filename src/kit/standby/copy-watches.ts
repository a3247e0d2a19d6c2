import type { Platform } from '../../platform/mod.ts';
import { LiveQueries, notAQuery } from '../client/mod.ts';
import type { WatchOptions } from '../definition/mod.ts';
import { decode, encode, OutcomeCode } from '../encoding/mod.ts';

type Asked = [name: string, input: unknown, options: Pick<WatchOptions, 'user'>];

/** The live queries of a standby. Nothing reports the changes in its copy, so they are repeated at an interval. */
export function copyWatches(
  { scheduler }: Platform,
  names: readonly string[],
  query: (...asked: Asked) => Promise<unknown>,
) {
  const queries = new LiveQueries({
    run: ({ name, call }, answer, fail) =>
      names.includes(name)
        ? void query(...(decode(call) as Asked)).then((result) => answer([OutcomeCode.RESULT, result]), fail)
        : fail(notAQuery(name, names)),
    unwatch() {},
    after: (delayMs, action) => scheduler.after(delayMs, action),
  });
  return {
    watch: (name: string, input: unknown, options?: WatchOptions) =>
      queries.watch(name, () => encode([name, input, { user: options?.user }], 'input', '[1]'), options),
    close: (reason: unknown) => queries.close(reason),
  };
}
