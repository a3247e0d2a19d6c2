import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import { newGlobals } from '../../../src/kit/code/release/release-globals.ts';

type Functions = Record<string, (...given: unknown[]) => number>;
const [portable, engine] = [newGlobals(true)['Math'], Math as unknown] as [Functions, Functions];
const NAMES =
  'acos acosh asin asinh atan atan2 atanh cbrt cos cosh exp expm1 hypot log log10 log1p log2 pow sin sinh tan tanh'.split(
    ' ',
  );
const EDGES = [0, 1, 0.5, 2, 3, 10, 710, 1e22, 1e300, 5e-324, Infinity].flatMap((x) => [x, -x]);

let seed = 1;
const next = () => (seed = (seed * 48_271) % 2_147_483_647);
const draw = () => Number(`${next() - 7e8}e${(next() % 7) - 13}`);
const INPUTS = [
  ...[...EDGES, NaN, '2', null].flatMap((x, _, all) => all.map((y) => [x, y])),
  ...Array.from({ length: 3000 }, () => [draw(), draw()]),
];

describe('Math in a release', () => {
  it('agrees with the engine except in the last digits', () => {
    const wrong = NAMES.flatMap((name) =>
      INPUTS.flatMap((given) => {
        const [own, expected] = [portable[name]!(...given), engine[name]!(...given)];
        return Object.is(own, expected) || Math.abs(own / expected - 1) < 1e-15
          ? []
          : `${name}(${given}) = ${own}, not ${expected}`;
      }),
    );
    assert.deepEqual(wrong, []);
  });

  // If this fails after an update of the library, undo the update: stored logs would replay differently.
  it('never changes a bit', () => {
    const results = NAMES.map((name) => INPUTS.map((given) => portable[name]!(...given)));
    assert.equal(
      createHash('sha256').update(results.join()).digest('hex'),
      '7bb0223f965d27c8b55c807893ba7f7ea813f7f4c06571c8812c8e4b5f354884',
    );
  });
});
