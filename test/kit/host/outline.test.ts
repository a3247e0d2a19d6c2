import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findOutlined, outlineOf } from '../../../src/kit/code/definition/outline.ts';
import { defineService, versionsOf } from '../../../src/kit/definition/mod.ts';

function feesWith(charge: (state: object, amount: number) => number) {
  return versionsOf(defineService({ name: 'fees', state: () => ({}), commands: { charge } }))[0]!;
}

describe('The definition that was given to serve', () => {
  const real = feesWith((_state, amount) => amount * 2);
  const demo = feesWith((_state, amount) => amount * 0);

  it('is found among the exports of its module, also after a bundler has renamed variables', () => {
    const minified = feesWith((_a, b) => b * 2);
    assert.equal(findOutlined([demo, minified, real, real], outlineOf(real), 'module'), real);
    assert.equal(findOutlined([demo, minified], outlineOf(real), 'module'), minified);
  });

  it('is not replaced by one with other code or limits', () => {
    assert.throws(() => findOutlined([demo], outlineOf(real), 'module'), { code: 'COPY_DIFFERS' });
    const limited = { ...real, limits: { ...real.limits, maxTopics: 3 } };
    assert.throws(() => findOutlined([limited], outlineOf(real), 'module'), /limits\.maxTopics = 3/);
  });

  it('is not guessed among exports that differ only in their closures', () => {
    const both = [0, 2].map((rate) => feesWith((_state, amount) => amount * rate));
    assert.throws(() => findOutlined(both, outlineOf(both[1]!), 'module'), /2 definitions .* cannot be told apart/);
  });
});
