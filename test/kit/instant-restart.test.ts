import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ledger } from './ledger.ts';
import { SimulatedService } from './simulated-service.ts';

it('a client does not wait for a new leader when the old one restarts at once and closes its session', async () => {
  const service = new SimulatedService(ledger, { seed: 1, memberCount: 1 });
  const client = await service.connect<typeof ledger>({}, { timeouts: 'local-network' });
  await service.settled(client.deposit({ account: 'ada', amount: 1n }));
  const killedNs = service.world.now;
  service.cluster.members[0]!.kill();
  service.cluster.start(0);
  await service.settled(client.deposit({ account: 'ada', amount: 1n }));
  assert(service.world.now - killedNs < 3e9, `answered after ${service.world.now - killedNs} ns of virtual time`);
  assert.equal(await service.settled(client.balance('ada')), 2n);
});
