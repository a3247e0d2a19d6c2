import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type LogFormat, NEWEST_FORMAT, PREVIOUS_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { serviceOfFormat } from './earlier-service.ts';

const SECOND_NS = 1_000_000_000;

const counter = defineService({ name: 'counter', state: () => ({ n: 0 }), commands: { add: (state) => ++state.n } });

/** Three members that have applied a call in this format, and were killed. They start with the current code. */
async function stoppedIn(format: LogFormat) {
  let Host = serviceOfFormat(format);
  const hosts: KitService[] = [];
  const site = new SimulatedService(undefined, {
    seed: 1,
    newService: (id, endpoints) => (hosts[id] = new Host(counter, endpoints)),
  });
  const client = await site.connect<typeof counter>();
  await site.settled(client.add());
  await site.settled(client.close());
  assert.equal(hosts[site.cluster.leader!.id]!.format, format);
  for (const member of site.cluster.members) {
    member.kill();
  }
  site.world.run(11 * SECOND_NS);
  Host = KitService;
  /** Returns the format in which a new client is answered. */
  const firstFormat = async (): Promise<LogFormat> => {
    const next = await site.connect<typeof counter>();
    const { format } = hosts[site.cluster.leader!.id]!;
    assert.equal(await site.settled(next.add()), 2);
    assert.deepEqual(site.differences, []);
    return format;
  };
  return { site, hosts, firstFormat };
}

describe('a cluster whose log has a format that is only replayed', () => {
  it('adopts the newest one before it answers a client', async () => {
    const { site, firstFormat } = await stoppedIn(6);
    for (const id of [0, 1, 2]) {
      site.cluster.start(id);
    }
    assert.equal(await firstFormat(), NEWEST_FORMAT);
  });

  it('adopts the previous one if its first leader fails before that, and stays down', async () => {
    const { site, hosts, firstFormat } = await stoppedIn(8);
    for (const id of [0, 1, 2]) {
      site.cluster.start(id);
    }
    await site.until('a member leads', () => site.cluster.leader !== undefined);
    const leader = site.cluster.leader!;
    assert.equal(hosts[leader.id]!.format, 8);
    leader.kill();
    assert.equal(await firstFormat(), PREVIOUS_FORMAT);
  });
});
