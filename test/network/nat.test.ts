import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { Place } from '../robustness/place.ts';
import { issue, MEMBER } from '../security/keys.ts';
import { Hosts } from './hosts.ts';

const PATIENCE_MS = 90_000;

describe('a client behind NAT', { skip: Hosts.obstacle ?? Hosts.natObstacle ?? false }, () => {
  const place = new Place();
  after(() => place.clear());

  it('connects to a secured cluster without options, and loses nothing in a failover', async () => {
    const hosts = Hosts.create(place);
    const machines = [1, 2, 3].map((n) => hosts.add(`member${n}`, n, { AERON_CREDENTIALS: JSON.stringify(MEMBER) }));
    const members = machines.map(({ address }) => `${address}:9000`).join();
    const processes = machines.map((machine, id) =>
      machine.node('test/network/nat-member-main.js', [`${id}`, members, place.directory()]),
    );
    const client = hosts.addBehindNat('client', 9, 9000).node('test/network/nat-client-main.js', [members], {
      AERON_CREDENTIALS: JSON.stringify(issue('client:ada')),
      AERON_DIR: place.directory(),
    });
    const leader = Number((await client.line(/^served by/, PATIENCE_MS)).at(-1));
    machines[leader]!.disconnect();
    await processes[leader]!.kill();
    await client.line(new RegExp(`^served by [^${leader}]`), PATIENCE_MS);
    assert.equal(await client.finish(PATIENCE_MS), 0, client.output);
  });
});
