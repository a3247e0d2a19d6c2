/** `serve` and `standby` for tests with real members. Whole runs use the bundle, whose threads start in a third of the time: see `AERON_MAIN`. */
export const { serve, standby }: typeof import('../../src/kit/mod.ts') = await import(
  process.env['IS_WHOLE_RUN'] === undefined ? '../../src/kit/mod.js' : 'aeron-ts/kit'
);
