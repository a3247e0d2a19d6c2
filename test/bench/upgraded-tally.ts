import { defineService, type Service } from '../../src/kit/mod.ts';

/** The number of calls of each caller. Each version stores it under a key of its own, so a missed migration shows. */
type State = { callers: Map<number, Record<string, number>> };

type Tally = Service<State, { count(state: State, caller: number): { version: number; count: number } }>;

function define(version: number): Tally {
  const [key, before] = [`count${version}`, `count${version - 1}`];
  const previous = version > 1 ? define(version - 1) : undefined;
  const step = ({ callers }: State): State => ({
    callers: new Map([...callers].map(([caller, counts]) => [caller, { [key]: counts[before]! }])),
  });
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

/** The version that the URL of this module names, as in `upgraded-tally.js?7`, with all earlier ones. */
export const tally = define(Number(new URL(import.meta.url).search.slice(1) || 1));
