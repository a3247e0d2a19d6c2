import { defineService, type Service } from '../../src/kit/mod.ts';
import { unguarded } from '../../src/platform/guard/mod.ts';

/** The number of calls of each caller. Each version stores it under a key of its own, so a missed migration shows. */
type State = { callers: Map<number, Record<string, number>> };

type Tally = Service<State, { count(state: State, caller: number): { version: number; count: number } }>;

const [newest = 1, migrationMs = 0] = new URL(import.meta.url).search.match(/\d+/g)?.map(Number) ?? [];

/** Blocks the thread, as the migration of a large state does. */
const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, migrationMs);

function define(version: number): Tally {
  const [key, before] = [`count${version}`, `count${version - 1}`];
  const previous = version > 1 ? define(version - 1) : undefined;
  const step = ({ callers }: State): State => {
    unguarded(block);
    return { callers: new Map([...callers].map(([caller, counts]) => [caller, { [key]: counts[before]! }])) };
  };
  return defineService({
    name: 'tally',
    version,
    previous,
    state: (): State => ({ callers: new Map() }),
    commands: {
      count({ callers }: State, caller: number) {
        const count = callers.has(caller) ? callers.get(caller)![key]! + 1 : 1;
        callers.set(caller, { [key]: count });
        return { version, count };
      },
    },
    migrate: version > 1 ? { [version - 1]: step } : {},
  });
}

/** The version that the URL of this module names, as in `upgraded-tally.js?7,0`, with all earlier ones. The second number is `migrationMs`. */
export const tally = define(newest);
