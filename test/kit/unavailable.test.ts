import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type Cluster, reportUnhealthy } from '../../src/cluster/service/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import { SimulatedService } from './simulated-service.ts';
import { tally } from './tally.ts';

it('A client reports the reason of a cluster that cannot serve, also after the members have stopped', async () => {
  let cluster!: Cluster;
  let isStuck = false;
  class Host extends KitService {
    override onStart(...args: Parameters<KitService['onStart']>) {
      [cluster] = args;
      super.onStart(...args);
    }
    override onSessionMessage(...args: Parameters<KitService['onSessionMessage']>) {
      if (!isStuck) super.onSessionMessage(...args);
    }
  }
  const site = new SimulatedService(tally, { seed: 1, memberCount: 1, Host });
  const patient = await site.connect<typeof tally>();
  const hasty = await site.connect<typeof tally>({ giveUpAfter: '2s' });
  const reasons: string[] = [];
  patient.on('waiting', ({ reason }) => reasons.push(reason));
  isStuck = true;
  reportUnhealthy(cluster, 'stuck', 'call 96.0 hangs');

  await assert.rejects(site.settled(hasty.add()), /member 0, cannot serve: call 96\.0 hangs/);
  await assert.rejects(site.connect({ giveUpAfter: '2s' }), { code: 'CLUSTER_UNAVAILABLE' });
  assert.match(reasons.at(-1)!, /call 96\.0 hangs/);
  site.cluster.members[0]!.kill();
  await site.until('the last report', () => /^no leader answers.*call 96\.0 hangs/.test(reasons.at(-1)!));
  await site.settled(patient.close());
});
