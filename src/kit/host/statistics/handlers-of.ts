import type { AnyService } from '../../definition/mod.ts';

/** Lists the handlers of one version, with the titles that a `CallObserver` receives. */
export function handlersOf({ commands, queries, timers, outcomes }: AnyService) {
  return Object.entries({ command: commands, query: queries, timer: timers, outcome: outcomes }).flatMap(
    ([kind, handlers]) => Object.keys(handlers).map((name) => ({ title: `${kind} '${name}'`, kind, name })),
  );
}
