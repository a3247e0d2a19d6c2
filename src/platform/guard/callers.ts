const MAX_DEPTH = 100;

/**
 * Returns the callers of the function `above`, the innermost first: 'priceOf (file:///app/prices.js:3:20)'. Empty if
 * the engine is not V8.
 */
export function callersOf(above: unknown, depth = MAX_DEPTH): string[] {
  if (Error.captureStackTrace === undefined) {
    return [];
  }
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = depth;
  const here = { stack: '' };
  Error.captureStackTrace(here, above as () => void);
  Error.stackTraceLimit = stackTraceLimit;
  return here.stack
    .split('\n    at ')
    .slice(1)
    .filter((caller) => !caller.endsWith('<anonymous>)') && caller !== '<anonymous>' && caller !== 'unknown');
}

/** Whether a caller is part of Node.js. */
export function isOfNode(caller: string | undefined): boolean {
  return /(^|\()node:/.test(caller ?? '');
}

/** Whether a caller is part of an installed package. */
export function isOfLibrary(caller: string = ''): boolean {
  return caller.includes('/node_modules/') || caller.includes('\\node_modules\\');
}
