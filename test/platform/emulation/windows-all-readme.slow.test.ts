import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ownPorts } from '../../ports.ts';
import { outputOf, WITHOUT_WINE, Wine } from './wine.ts';

describe('The README under Wine', { skip: WITHOUT_WINE }, () => {
  it('has two examples that keep their state', async () => {
    using wine = new Wine();
    for (const example of ['kit-main', 'main']) {
      for (const tickets of [/^98$/m, /^96$/m]) {
        assert.match(
          await outputOf(wine.start(`../samples/tickets/${example}.ts`, [`localhost:${ownPorts()}`])),
          tickets,
        );
      }
    }
  });

  it('has a tutorial that survives its killed leader', async () => {
    using wine = new Wine();
    assert.match(await outputOf(wine.start('scripts/tutorial.js')), /has taken over.*All three agree\.$/s);
  });
});
