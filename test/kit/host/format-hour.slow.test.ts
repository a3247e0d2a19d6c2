import assert from 'node:assert/strict';
import { it } from 'node:test';
import { NEWEST_FORMAT, PREVIOUS_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { serviceOfFormat } from './earlier-service.ts';

const SECOND_NS = 1_000_000_000;

const counter = defineService({ name: 'counter', state: () => ({ n: 0 }), commands: { add: (state) => ++state.n } });

it('a log of the previous format gets the newest format after a whole hour under one leader', async () => {
  let Host = serviceOfFormat(PREVIOUS_FORMAT);
  const hosts: KitService[] = [];
  const site = new SimulatedService(undefined, {
    seed: 1,
    newService: (id, endpoints) => (hosts[id] = new Host(counter, endpoints)),
  });
  const { world, cluster } = site;
  const client = await site.connect<typeof counter>();
  const restart = async (id: number) => {
    cluster.members[id]!.kill();
    await world.settleUntil(() => false, 11 * SECOND_NS);
    cluster.start(id);
    await world.settleUntil(() => false, 2 * SECOND_NS);
  };
  const formatsAt = async (minutes: number) => {
    for (const { host } of cluster.members) {
      host.setClockOffset(minutes * 60_000);
    }
    for (let i = 0; i < 4; i++) {
      await site.settled(client.add());
      await world.settleUntil(() => false, SECOND_NS);
    }
    return [...new Set(hosts.map(({ format }) => format))];
  };
  Host = KitService;
  for (const id of [0, 1, 2]) {
    await restart(id);
  }
  assert.deepEqual(await formatsAt(0), [PREVIOUS_FORMAT]);
  assert.deepEqual(await formatsAt(40), [PREVIOUS_FORMAT]);
  await restart(cluster.members.findIndex(({ isLeader }) => isLeader));
  assert.deepEqual(await formatsAt(40), [PREVIOUS_FORMAT]);
  assert.deepEqual(await formatsAt(80), [PREVIOUS_FORMAT]);
  assert.deepEqual(await formatsAt(101), [NEWEST_FORMAT]);
});
