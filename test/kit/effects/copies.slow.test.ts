import assert from 'node:assert/strict';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { whatIf } from '../../../src/kit/history/mod.ts';
import { connect, runEffects, serve, standby } from '../../../src/kit/mod.ts';
import { ownPorts } from '../../ports.ts';
import { Place, until } from '../../robustness/place.ts';
import { till } from './till.ts';

describe('A standby and what-if', () => {
  const place = new Place();
  afterEach(() => place.clear());

  it('apply logged outcomes, and neither repeat an effect nor start a pending one', async () => {
    const dir = place.directory();
    const members = [`127.0.0.1:${ownPorts()}`];
    const module = new URL('./till.js', import.meta.url);
    const aeronEffects = async (...words: string[]) => {
      const tool = place.aeron(['effects', ...members, ...words]);
      assert.equal(await tool.exit(120_000), 0, tool.output);
      return tool.output;
    };
    let charges = 0;
    const effects = { charge: () => `charge ${++charges}` };
    await using _member = await serve(till, { member: 0, members, dir, module });
    await using shop = await connect<typeof till>({ members });
    await using first = await runEffects({ members, effects });
    await shop.breakOutcomes(true);
    await shop.buy('receipt');
    await until('the card is charged', () => charges > 0);
    await first.close();
    const listing = await aeronEffects();
    assert.match(listing, /outcome kept.*To run only the handler now: aeron effects \S+ retry <key>/s);
    await shop.breakOutcomes(false);
    await aeronEffects('retry', /^(\S+) .*outcome kept/m.exec(listing)![1]!);

    await using _idle = await runEffects({ members, effects });
    await using copy = await standby(till, { members, module, dir: join(dir, 'standby') });
    assert.deepEqual(await copy.ended(), [[1, 'charge 1']]);
    const compared = await whatIf({ directory: join(dir, 'till-0') }, { other: fileURLToPath(module) });
    assert.ok(compared.callCount >= 5);
    assert.equal(compared.differentCallCount, 0);
    assert.match(await aeronEffects(), /mail +waiting +0 /);
    assert.equal(charges, 1);
  });
});
