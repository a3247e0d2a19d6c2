import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { rethrowingErrorHandler, SECOND_NS } from '../../src/agrona/internal.ts';
import { Aeron } from '../../src/client/internal.ts';
import { createAdminContext } from '../../src/cluster/admin/mod.ts';
import { copyFromCluster, readState } from '../../src/operations/backup/mod.ts';
import { Draw } from '../../src/simulation/draw.ts';
import {
  SimulatedCluster,
  type SimulatedHost,
  SimulatedMediaDriver,
  SimulatedWorld,
} from '../../src/simulation/mod.ts';
import { PurgingMembers, snapshotsOf } from '../cluster/consensus/purging-members.ts';
import { onHost, SimulatedStandby, snapshotsOn } from '../simulation/suites/standby/simulated-standby.ts';
import { stepUntil } from '../simulation/suites/standby/step-until.ts';
import { Writer } from '../simulation/suites/standby/writer.ts';

/** The number of recordings of which an archive has files. */
function recordingCount(host: SimulatedHost, directory: string = '/archive'): number {
  const names = onHost(host, ({ files }) => (files.exists(directory) ? files.list(directory) : []));
  return new Set(names.filter((name) => name.endsWith('.rec')).map((name) => name.split('-')[0])).size;
}

/** Takes a backup from member 0 and reads it. `meanwhile` runs between its steps, with the number of recordings begun. */
async function backUp(
  world: SimulatedWorld,
  since: number,
  meanwhile: (begun: number) => Promise<void>,
  driverOptions = {},
) {
  const host = world.host('operator', { addresses: ['10.0.0.9'] });
  SimulatedMediaDriver.launch(host, driverOptions);
  const { platform } = host.process('backup');
  const aeron = Aeron.connectBlocking({
    platform,
    useConductorAgentInvoker: true,
    subscriberErrorHandler: rethrowingErrorHandler,
  });
  const copying = copyFromCluster(
    { aeron, context: createAdminContext(platform, ['10.0.0.1:9003']) },
    '/backup',
    since,
  );
  for (;;) {
    aeron.conductorAgentInvoker!.invoke();
    const step = copying.next();
    if (step.done) {
      assert.equal(readState(platform, '/backup').log.position, step.value.log.position);
      return step.value;
    }
    await meanwhile(recordingCount(host, '/backup/archive'));
    platform.park(SECOND_NS / 1000);
  }
}

async function withSnapshots(count: number): Promise<PurgingMembers> {
  const three = new PurgingMembers();
  await three.begin();
  await three.snapshots(count);
  await three.write();
  return three;
}

/** A member that has a snapshot, more than a segment of log, and a client that keeps writing. */
function oneMember(variables: Record<string, string> = {}) {
  const world = new SimulatedWorld({ seed: 1, cycleNs: 200_000, idleNs: 5_000_000 });
  const cluster = SimulatedCluster.launch(world, {
    memberCount: 1,
    newService: () => ({ onSessionMessage() {} }),
    consensusModule: { purgeLog: true },
    variables,
  });
  const member = cluster.members[0]!;
  const until = (condition: () => boolean): void => assert(stepUntil(world, condition, 60 * SECOND_NS), `${condition}`);
  new Writer(world, cluster.ingressEndpoints, Draw.seeded(1, 'writer'));
  until(() => member.recordedLogPosition! > 200_000 && member.takeSnapshot());
  until(() => snapshotsOn(member.host).length === 1);
  return { world, member, until };
}

describe('While the members take snapshots and purge', () => {
  for (const count of [1, 4]) {
    it(`a backup starts again if recording ${count} is gone before its replay`, async () => {
      const three = await withSnapshots(2);
      const [since, latest] = snapshotsOf(three.cluster.members[0]!);
      let purge: Promise<void> | undefined;
      const { startPosition } = await backUp(three.world, since!, async (begun) => {
        purge ??= begun === count ? three.snapshots(2) : undefined;
        await purge;
      });
      assert(startPosition > latest!);
    });
  }

  it('a slow backup gets all the log since the previous one', async () => {
    const three = await withSnapshots(2);
    const member = three.cluster.members[0]!;
    await three.write();
    await three.snapshots(1);
    const [since] = snapshotsOf(member);
    let purge: Promise<void> | undefined;
    let purgeNs = Infinity;
    const { startPosition } = await backUp(three.world, since!, async (begun) => {
      if (begun > 0 && purgeNs === Infinity) {
        three.world.link(member.host.name, 'operator').set({ bandwidth: 100_000 });
        purgeNs = three.world.now + 4 * SECOND_NS;
      }
      purge ??= three.world.now >= purgeNs ? three.snapshots(2) : undefined;
      await purge;
    });
    assert(!snapshotsOf(member).includes(since!));
    assert.equal(startPosition, since);
  });

  it('a new standby catches up, although the snapshot that it is copying is purged', async () => {
    const { world, member, until } = oneMember();
    const snapshot = (): void => {
      const before = snapshotsOn(member.host).at(-1);
      until(() => member.takeSnapshot());
      until(() => snapshotsOn(member.host).at(-1) !== before);
    };
    snapshot();
    const standby = new SimulatedStandby(world);
    standby.start(['10.0.0.1'], []);
    assert(world.runUntil(() => recordingCount(standby.host) > 0, 30 * SECOND_NS));
    world.partition(['standby'], [member.host.name]);
    snapshot();
    snapshot();
    world.run(SECOND_NS / 5);
    world.heal();
    const latest = snapshotsOn(member.host).at(-1)!;
    until(() => standby.position > latest && snapshotsOn(standby.host).includes(latest));
    assert.match(standby.errors.join(), /tries again/);
  });

  for (const count of [1, 2]) {
    it(`a member with a new disk joins ${count === 1 ? 'during' : 'after'} the first purge`, async () => {
      const three = await withSnapshots(count);
      const leader = await three.leader();
      const [member, other] = three.cluster.members.filter((each) => each !== leader);
      member!.kill();
      member!.wipe();
      await three.settle(3 * SECOND_NS);
      three.restart(member!);
      assert(three.world.runUntil(() => recordingCount(member!.host) > 0, 30 * SECOND_NS));
      member!.pause();
      await three.snapshots(2);
      member!.resume();
      await three.until(() => member!.recordedLogPosition === leader.recordedLogPosition, 'it has the log');
      other!.kill();
      await three.write();
    });
  }
});

it('A backup copies from an archive that allows only one replay at a time', async () => {
  const { world } = oneMember({ AERON_ARCHIVE_MAX_CONCURRENT_REPLAYS: '1' });
  const { offer } = await backUp(world, 0, async () => {
    world.link('member-0', 'operator').set({ bandwidth: 100_000 });
  });
  assert.equal(offer.snapshots.length, 2);
});

it('A backup starts again when it has lost the connection to the archive', async () => {
  const { world } = oneMember();
  let wasCut = false;
  const { offer } = await backUp(
    world,
    0,
    async (begun) => {
      if (begun > 0 && !wasCut) {
        wasCut = true;
        world.partition(['operator'], ['member-0']);
        world.after(2 * SECOND_NS, () => world.heal());
      }
    },
    { imageLivenessTimeoutNs: SECOND_NS, timerIntervalNs: SECOND_NS / 50 },
  );
  assert.equal(offer.snapshots.length, 2);
});
