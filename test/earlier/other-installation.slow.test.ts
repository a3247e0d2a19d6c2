import assert from 'node:assert/strict';
import { join } from 'node:path';
import { it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { earlierRelease } from '../../scripts/earlier-release.ts';
import type * as Kit from '../../src/kit/mod.ts';
import { skip } from '../kit/releases/builds.ts';
import { SimulatedService } from '../kit/simulated-service.ts';

interface Item {
  id: string;
  stock: number;
}

for (const commit of ['ab2abc82', '96850643', '48f40d10'] as const) {
  it(`a member serves the tables of a service that imports ${commit}`, { skip }, async () => {
    const { defineService, table }: typeof Kit = await import(
      pathToFileURL(join(earlierRelease(commit)!, 'kit.js')).href
    );
    const items = table((row: Item) => row, { key: 'id', indexes: { byStock: 'stock' } });
    const shop = defineService({
      name: 'shop',
      state: () => ({ items: items.from([{ id: 'pen', stock: 7 }]), spare: items }),
      commands: {
        add: (state, item: Item) => [state.items.insert(item), state.spare.insert(item)],
        restock: (state, { id, stock }: Item) => state.items.update(id, { stock }),
      },
      queries: { list: (state) => state.items.byStock.range() },
    });
    const service = new SimulatedService(shop, { seed: 1, memberCount: 1 });
    const client = await service.connect<typeof shop>();
    await service.settled(client.add({ id: 'ink', stock: 3 }));
    assert.deepEqual(await service.settled(client.restock({ id: 'pen', stock: 1 })), { id: 'pen', stock: 1 });
    assert.deepEqual(await service.settled(client.list()), [
      { id: 'pen', stock: 1 },
      { id: 'ink', stock: 3 },
    ]);
  });
}
