import assert from 'node:assert/strict';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { connect } from '../../src/kit/mod.ts';
import { Place } from '../robustness/place.ts';
import { MemberProcesses } from './member-processes.ts';
import type { orders } from './planted-random/orders.ts';

const PROGRAM = 'planted-random/member-main';
const VERIFY_PATIENCE_MS = 300_000;

describe('A handler with a library that uses Math.random()', () => {
  let place = new Place();
  afterEach(async () => {
    await place.clear();
    place = new Place();
  });

  it('is found by verify-determinism, with the message and the value, if the guard was off', async (t) => {
    const cluster = new MemberProcesses(place, 1);
    await cluster.start(0, PROGRAM);
    {
      await using client = await connect<typeof orders>(cluster);
      await client.price(['tea', 3]);
      await client.order('tea');
      await client.price(['tea', 4]);
    }
    await cluster.processes[0]!.kill('SIGTERM');

    const service = join(ROOT, 'build/test/kit/planted-random/orders.js');
    const words = ['verify-determinism', '--service', service, join(cluster.dir, 'orders-0')];
    // It replays the log a dozen times, each in a new thread, which loads the bundled code much sooner.
    const verify = place.node('dist/aeron.js', words);
    assert.equal(await verify.exit(VERIFY_PATIENCE_MS), 1, verify.output);
    t.diagnostic(verify.output);
    assert.match(
      verify.output,
      /DIFFERENT: state after the message that ends at position \d+ of the log\n {2}message: order\('tea'\)\n/,
    );
    assert.match(
      verify.output,
      /^ {2}state, first replay: state\.open\.get\('tea-0\.\d+'\) is 3 instead of undefined$/m,
    );
  });
});
