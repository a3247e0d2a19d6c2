import assert from 'node:assert/strict';
import { it } from 'node:test';
import { watch } from '../../../src/kit/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { tally } from '../tally.ts';
import { collect } from './watched.ts';

it('A live query outlasts giveUpAfter, which fails calls, and closes the client once nothing is watched', async () => {
  const site = new SimulatedService(tally, { seed: 1, memberCount: 1 });
  const cutOff = () => site.world.partition(['client-1'], [site.cluster.members[0]!.host.name]);
  const client = await site.connect<typeof tally>({ giveUpAfter: '1s' });
  const counts = watch(client).count();
  const { values } = collect(counts);
  await site.until('the first value', () => values.length === 1);

  cutOff();
  await assert.rejects(site.settled(client.add()), { code: 'CLUSTER_UNAVAILABLE', outcome: 'unknown' });
  await assert.rejects(site.settled(client.add()), { code: 'CLUSTER_UNAVAILABLE', outcome: 'not applied' });
  await site.world.settleUntil(() => false, 12e9);
  const other = await site.connect<typeof tally>();
  await site.settled(other.add());
  site.world.heal();
  await site.until('the watch resumes', () => values.length === 2);
  await site.settled(client.add());
  await site.until('it sees the next command', () => values.length === 3);
  assert.deepEqual(values, [0, 1, 2]);

  cutOff();
  await assert.rejects(site.settled(client.count()), { code: 'CLUSTER_UNAVAILABLE' });
  await counts.return!();
  assert((await site.settled(client.closed)) instanceof Error);
});
