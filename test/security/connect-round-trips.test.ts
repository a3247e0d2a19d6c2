import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MILLISECOND_NS } from '../../src/agrona/internal.ts';
import { issue, MEMBER } from './keys.ts';
import { SecuredCluster } from './secured-cluster.ts';

/** Long enough that all duty cycles together take less than one. */
const ROUND_TRIP_NS: number = 160 * MILLISECOND_NS;

// docs/internals/architecture.md says what each round trip is for.
describe('connect over a long link', () => {
  for (const [isSecured, expected] of [
    [true, 7],
    [false, 5],
  ] as const) {
    it(`takes ${expected} round trips ${isSecured ? 'with' : 'without'} security, whichever member answers first`, async () => {
      const secured = new SecuredCluster(isSecured ? MEMBER : undefined);
      const { world, cluster } = secured;
      const newHost = () => secured.host(isSecured ? issue('client:ada') : undefined);
      // The first client of a new cluster also waits until the format of the log is chosen.
      await secured.settled((await newHost().connect()).close());
      const roundTrips: number[] = [];
      for (const nearest of cluster.members) {
        const { address, connect, platform } = newHost();
        world.setLinks({ latencyNs: ROUND_TRIP_NS / 2, loss: 0 });
        world.link(address, nearest.host.name).set({ latencyNs: ROUND_TRIP_NS / 2 - 5 * MILLISECOND_NS });
        const startNs = platform.clock.nanoTime();
        const client = await connect();
        roundTrips.push((platform.clock.nanoTime() - startNs) / ROUND_TRIP_NS);
        assert.equal(await secured.settled(client.note('hello')), `${roundTrips.length} hello`);
        await secured.settled(client.close());
      }
      assert.deepEqual(roundTrips.map(Math.round), [expected, expected, expected], roundTrips.join());
      assert.deepEqual([secured.errors, secured.capture.repeatedNonces], [[], 0]);
    });
  }
});
