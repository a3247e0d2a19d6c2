import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { mockCluster } from '../../src/kit/testing/mod.ts';
import { shop } from './shop.ts';

describe('The ticket shop of docs/build/services.md', () => {
  it('frees a seat that is not paid in time', () => {
    const tickets = mockCluster(shop);
    tickets.hold({ seat: 'A1', customer: 'ada' });
    tickets.hold({ seat: 'A2', customer: 'ada' });
    assert.throws(() => tickets.hold({ seat: 'A1', customer: 'bob' }), { code: 'TAKEN', details: { isPaid: false } });
    tickets.pay({ seat: 'A1', customer: 'ada' });
    tickets.advance('2m');
    assert.equal(tickets.isFree('A1'), false);
    assert.equal(tickets.isFree('A2'), true);
    assert.throws(() => tickets.pay({ seat: 'A2', customer: 'ada' }), { code: 'NOT_HELD' });
    assert.deepEqual(tickets.published('changes').at(-1), { seat: 'A2', isFree: true });
  });

  it('has the same code on the page', () => {
    const own = readFileSync(join(ROOT, 'test', 'kit', 'shop.ts'), 'utf8').replace(
      '../../src/kit/mod.ts',
      'aeron-ts/kit',
    );
    assert(readFileSync(join(ROOT, 'docs/build/services.md'), 'utf8').includes(own));
  });
});
