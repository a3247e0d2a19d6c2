import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { CallError, connect } from '../../src/kit/mod.ts';
import { Place } from '../robustness/place.ts';
import { MemberProcesses } from './member-processes.ts';
import type { reports } from './reports.ts';

describe('A service whose memory is nearly full', () => {
  const place = new Place();
  after(() => place.clear());

  it('refuses new data, still deletes, accepts new data again, and starts from its snapshot', async () => {
    const cluster = new MemberProcesses(place, 1);
    const start = () => cluster.start(0, 'reports-main', { NODE_OPTIONS: '--max-old-space-size=120' });
    await start();
    await using client = await connect<typeof reports>({ members: cluster.members, service: 'reports' });
    const fill = async () => {
      for (let stored = 0; ; stored++) {
        try {
          await client.store(100_000);
        } catch (error) {
          assert(error instanceof CallError);
          assert.equal(error.code, 'MEMORY_FULL');
          return stored;
        }
      }
    };
    assert((await fill()) > 20);
    assert.equal(await client.add(), 1);
    await client.clear();
    // The engine has to collect what was removed.
    for (let isFull = true; isFull; await sleep(100)) {
      isFull = await client.store(10_000).then(
        () => false,
        () => true,
      );
    }
    assert((await fill()) > 20);
    assert(!cluster.processes[0]!.ended);

    await cluster.takeSnapshot();
    await cluster.processes[0]!.kill('SIGKILL');
    await start();
    assert.equal(await client.count(undefined, { signal: AbortSignal.timeout(60_000) }), 1);
  });
});
