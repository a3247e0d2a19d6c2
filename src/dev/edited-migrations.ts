import type { AnyService } from '../kit/definition/mod.ts';

/** Strings and property names, or a variable with the number that a bundler appends to tell it from others. */
const TOKEN = /((["'`])(?:\\.|(?!\2)[^\\])*\2|(?<!\.)\.[\w$]+|\d[\w.]*|[{,][\w$]+:)|([a-zA-Z_$][\w$]*?)\d*(?![\w$])/gs;

/** Returns the steps of `migrate` that the data has already passed, and that were added or edited since. */
export function editedMigrations(active: AnyService, next: AnyService): number[] {
  const textOf = (step: unknown): string =>
    String(step)
      .replace(TOKEN, '$1$3')
      .replace(/([{,])([\w$]+):\2(?=[,}])/g, '$1$2');
  return Object.keys(next.migrate)
    .map(Number)
    .filter((step) => step < active.version && textOf(next.migrate[step]) !== textOf(active.migrate[step]));
}
