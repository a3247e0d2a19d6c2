/**
 * What a browser, or a bundle for one, gets for the entries that need Node.js. CommonJS, so that a bundler accepts the
 * import of any name from it, and the program that runs it is told why.
 */
throw new Error(
  "aeron-ts: this entry needs Node.js; in a browser import 'aeron-ts/client', 'aeron-ts/sbe', " +
    "'aeron-ts/simulation' or another entry that docs/reference/platforms.md names",
);
