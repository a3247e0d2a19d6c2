import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { itPassesSeeds, passes } from '../../simulation/suite-seeds.ts';
import { onMachineOf } from './note-site.ts';
import { operatorSuite } from './operator-suite.ts';
import { RepairRun } from './repair-run.ts';
import { Site } from './site.ts';

describe('every acknowledged call survives', () => {
  itPassesSeeds(operatorSuite);

  it('a lost disk while one member lags and the other is cut off', async () => {
    await passes(operatorSuite, 14, 'fault: lost disk', 'fault: lagging member', 'fault: partition');
  });

  it('edited code, which a member notices', async () => {
    await passes(operatorSuite, 68, 'fault: edited code', 'reported: ANSWERS_CHANGED');
  });

  it('a flipped bit that leaves identity.json valid JSON', async () => {
    await passes(operatorSuite, 186);
  });

  for (const [path, offset, code] of [
    ['/cluster/replay-digests', 0, 'COPY_DIFFERS'],
    ['/archive/0-0.rec', 206, 'DAMAGED_RECORDING'],
  ] as const) {
    it(`a flipped bit in ${path} of a running leader, whose slow queries then use no copy`, async (test) => {
      const site = new Site(1, 3);
      await site.play(async () => {
        const client = await site.connect();
        await client.sell(1);
        await site.sleep(1200);
        const leader = site.cluster.leader!;
        onMachineOf(leader, ({ files }) => {
          const file = files.open(path, 'r+');
          file.write(Uint8Array.of(files.readWhole(path)[offset]! ^ 8), 0, 1, offset);
          file.close();
        });
        // The first attempt exceeds its time.
        test.mock.method(SimulatedThread.prototype, 'runWithin', () => false, { times: 1 });
        assert.equal((await client.audit()).orders, 1);
        assert.match(site.reports[leader.id] ?? '', new RegExp(code));
      });
    });
  }

  it('two damaged members, of which the one that cannot follow is repaired first', async () => {
    await passes(operatorSuite, 7163227, 'fault: flipped entry', 'repair: copied');
  });

  it('a purge just before an empty member replicates the log', async () => {
    const { story } = await passes(operatorSuite, 476);
    assert(story.some(({ text }) => /has purged the start of the log/.test(text)));
  });

  it('an unreadable log without a leader, which its member reads again only after a pause', async () => {
    const circumstances = [
      'member behind',
      'member away',
      'purge while away',
      'purge afterwards',
      'full disk',
      'crash during the repair',
    ] as const;
    const incidents = [{ harms: ['empty disk', 'flipped entry'], circumstances }] as const;
    const run = new RepairRun({ seed: 7160016, members: 3, incidents }, {});
    await run.play();
    assert(run.site.story.visits.has('reported: REPLAY_FAILED'));
  });
});
