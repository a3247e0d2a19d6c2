import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { makeDurableDirectories, SECOND_NS } from '../../src/agrona/internal.ts';
import { runClusterTool } from '../../src/cluster/tool/mod.ts';
import { defineService, serve } from '../../src/kit/mod.ts';
import { launchStandbyIn } from '../../src/launch/internal.ts';
import { setDefaultPlatform } from '../../src/platform/mod.ts';
import { lastEntry, MemberFiles } from '../../src/replay/mod.ts';
import { type SimulatedHost, SimulatedWorld } from '../../src/simulation/mod.ts';
import { namesOf, risksOn } from '../cli/doctor/risks-on.ts';
import { IDLE_NS } from '../idle-time.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: { add: (state) => ++state.count },
});

it('by default, a member and a standby keep two snapshots, and their data survives a power failure', async (test) => {
  // Only the note of the directory's owner is a real file.
  const dir = mkdtempSync(join(tmpdir(), 'aeron-defaults-'));
  test.after(() => rmSync(dir, { recursive: true }));
  const world = new SimulatedWorld({ seed: 1, idleNs: IDLE_NS });
  const run = async <T>(promise: Promise<T>): Promise<T> => {
    // Launching also waits for real imports.
    while ((await Promise.race([promise, setImmediate('pending')])) === 'pending') {
      await world.settleUntil(() => false, SECOND_NS / 1000);
    }
    return promise;
  };
  const member = world.host('member', { addresses: ['10.0.0.1'] });
  const standby = world.host('standby', { addresses: ['10.0.0.2'] });
  const { platform } = member.process('serve');
  setDefaultPlatform(platform);
  makeDurableDirectories(platform.files, `${dir}/counter-0`);
  const served = await run(
    serve(counter, {
      member: 0,
      members: ['10.0.0.1:9000'],
      dir,
      snapshotOnStop: false,
      node: { driver: { platform } },
    }),
  );
  // This releases the real signal handlers. The simulated process is dead by then, so it never completes.
  test.after(() => void served.close());
  await world.settleUntil(() => false, SECOND_NS / 10);
  assert.deepEqual(namesOf(risksOn(member.process('doctor').platform, dir)), ['no credentials']);
  const settings = { platform: standby.process('standby').platform };
  await run(
    launchStandbyIn(
      `${dir}/standby`,
      {
        standby: {
          clusterConsensusEndpoints: '10.0.0.1:9001',
          sourceType: 'LEADER',
          clusterBackupIntervalNs: SECOND_NS / 20,
        },
      },
      settings,
    ),
  );

  for (let count = 0; count < 3; count++) {
    const words = [`${dir}/counter-0/cluster`, 'snapshot'];
    assert.equal(runClusterTool(member.process('tool').platform, words, { out: () => {} }), 0);
    await world.settleUntil(() => false, SECOND_NS / 5);
  }

  const storedOn = (host: SimulatedHost, name: string) => {
    const files = new MemberFiles(host.process('reader').platform, `${dir}/${name}`);
    return {
      snapshots: files.snapshotsOf(0).map(({ logPosition }) => logPosition),
      end: lastEntry(files, () => true)?.position,
    };
  };
  const before = storedOn(member, 'counter-0');
  assert.equal(before.snapshots.length, 2);
  assert(before.end! >= before.snapshots[1]!);
  member.crash({ unsynced: 'lost' });
  standby.crash({ unsynced: 'lost' });
  assert.deepEqual([storedOn(member, 'counter-0'), storedOn(standby, 'standby')], [before, before]);
});
