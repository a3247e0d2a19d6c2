import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect, watch } from 'aeron-ts/kit';
import { buildRelease } from '../../src/operations/mod.ts';
import { Place } from '../robustness/place.ts';
import { MemberProcesses } from './member-processes.ts';
import type { pager } from './pager.ts';

const TIMEOUT = { code: 'QUERY_TIMEOUT', message: /endless loop/ };
const ANN = { user: { id: 'ann', size: 10 } };
const BOB = { user: { id: 'bob', size: 0 } };

for (const [hosting, size] of [
  ['definition', 3],
  ['module', 1],
  ['release', 1],
] as const) {
  it(`Queries that loop on one input fail, and other clients carry on, in a service from a ${hosting}`, async (test) => {
    const place = new Place();
    test.after(() => place.clear());
    const cluster = new MemberProcesses(place, size);
    const { members } = cluster;
    const HOSTING = hosting === 'release' ? join(cluster.dir, 'pager.release') : hosting;
    if (hosting === 'release') {
      writeFileSync(HOSTING, (await buildRelease(fileURLToPath(new URL('./pager.js', import.meta.url)))).release.bytes);
    }
    const environment = { HOSTING, NODE_OPTIONS: '--max-old-space-size=400' };
    await Promise.all(members.map((_, member) => cluster.start(member, 'pager-main', environment)));
    // Nothing restarts a member that crashes, so its clients must not wait forever.
    await using looper = await connect<typeof pager>({ members, giveUpAfter: '1m' });
    await using other = await connect<typeof pager>({ members, giveUpAfter: '1m' });
    for (let i = 0; i < 30; i++) {
      await Promise.all([looper.pages(10), looper.validated(10), looper.list(10)]);
    }

    const repeated = Promise.all(Array.from({ length: 200 }, () => assert.rejects(looper.pages(0), TIMEOUT)));
    assert.deepEqual([await other.add(), await other.pages(10)], [1, 10]);
    if (size > 1) {
      const resent = assert.rejects(looper.pages(0), TIMEOUT);
      await cluster.processes[cluster.leader]!.kill('SIGKILL');
      await resent;
    }
    await repeated;
    if (hosting === 'release') {
      return;
    }

    // A query in the same turn as a command is logged.
    await Promise.all([looper.add(), assert.rejects(looper.validated(0), TIMEOUT)]);
    // The second watch shares the result of the first, and runs only its rule.
    assert.equal((await watch(other).ruled(undefined, ANN).next()).value, 'allowed');
    await assert.rejects(watch(looper).ruled(undefined, BOB).next(), TIMEOUT);
    await assert.rejects(
      looper
        .follow('added', { ...BOB, after: 0 })
        [Symbol.asyncIterator]()
        .next(),
      TIMEOUT,
    );
    await assert.rejects(looper.list(0), { message: /endless loop/ });
    assert.deepEqual([await other.add(), await other.list(50)], [3, [0, 50]]);

    const leader = cluster.processes[cluster.leader]!;
    await leader.kill('SIGINT');
    assert.equal(await leader.exit(), 0, 'the watchdog has left SIGINT to the member');
  });
}
