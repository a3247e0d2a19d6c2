import assert from 'node:assert/strict';
import type { Fault, Step } from './machines.ts';
import { testTarget } from './test-target.ts';

const RESTORE = 'restore --yes';

function kindOf({ name, machine }: Step): string {
  return /^(stage|swap)$/.test(name) ? `${name} on ${machine}` : name.replace(/^(state|stop member)\b.*/, '$1');
}

// Each run repeats the one that failed before it, and must get further.
testTarget(
  'no data is lost whichever step of a restore fails',
  { format: 'systemd', processes: ['backup'] },
  async (target, test) => {
    const { world } = target.surroundings;
    let kinds: string[] = [];
    await test.test('deploys and restores', async () => {
      await target.run('up');
      await target.sell();
      kinds = [...new Set((await target.record(RESTORE)).map(kindOf))];
      await target.sell();
    });
    assert.equal(kinds.filter((kind) => /^(stage|swap|start member)/.test(kind)).length, 9);
    // A failed clean-up is only a warning.
    const fail = (fault: Fault | 'kill', kind: string): Promise<string> =>
      target.runWithFault(RESTORE, fault, (step) => kindOf(step) === kind, kind === 'finish' ? 0 : 1);

    for (const [index, kind] of kinds.entries()) {
      const fault = index % 2 === 0 ? 'before' : 'after';
      await test.test(`${kind} fails ${fault} its effect`, async () => {
        const output = await fail(fault, kind);
        if (/^(record|swap)/.test(kind)) {
          assert.match(output, /is stopped, and no data was deleted/);
          assert.equal(world.services.size, 0);
          assert.match(await target.run('up', 1), /Finish it: repeat deploy\/production\/restore/);
          return;
        }
        await target.survivesCrash();
        // A repeated run leaves out the starts that have succeeded, so the next of those needs a new restore.
        if (kind.startsWith('start member')) {
          assert.match(await target.run(RESTORE), /has restored this backup already/);
        }
      });
      if (kind === 'swap on a') {
        await test.test('the restore is killed during the second swap', async () => {
          await fail('kill', 'swap on b');
        });
      }
    }
    await test.test('repeating finishes the job', async () => {
      await target.run(RESTORE);
      assert.equal(world.services.size, 5);
      await target.survivesCrash();
    });
  },
);
