import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { Aeron, Wait } from '../../src/client/internal.ts';
import { type ChangeRequest, findSource, requestChange } from '../../src/cluster/admin/mod.ts';
import { isValidSnapshot, RecordingLog } from '../../src/cluster/files/mod.ts';
import { asyncAddClusterCounter } from '../../src/cluster/protocol/mod.ts';
import { type Cluster, writeSnapshot } from '../../src/cluster/service/mod.ts';
import { CommitBound } from '../../src/cluster/standby/mod.ts';
import { runClusterTool } from '../../src/cluster/tool/mod.ts';
import { watchStandby } from '../../src/launch/internal.ts';
import { TERMINATION_NS } from '../../src/launch/node-loop.ts';
import { checkSnapshots } from '../../src/operations/backup/check-snapshots.ts';
import { copyFromCluster, readState, syncTree } from '../../src/operations/backup/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { MemberFiles } from '../../src/replay/mod.ts';
import { SimulatedCluster, SimulatedWorld } from '../../src/simulation/mod.ts';
import { outcomeOf, SECOND } from '../client/manual-platform.ts';
import { FakeAeron } from '../cluster/client/fake-aeron.ts';
import { IDLE_NS } from '../idle-time.ts';
import { ENDPOINTS, operatorIn } from './simulated-operator.ts';

/** A cluster of one member. Its log has a term and some snapshots, each an entry of 96 bytes. */
function running(snapshotCount: number) {
  const world = new SimulatedWorld({ seed: 1, idleNs: IDLE_NS });
  const cluster = SimulatedCluster.launch(world, { memberCount: 1, newService: () => ({ onSessionMessage() {} }) });
  assert(world.runUntil(() => cluster.leader !== undefined, 10 * SECOND));
  const { platform } = cluster.leader!.host.process('tool');
  const tool = (...words: string[]) => {
    const lines: string[] = [];
    assert.equal(runClusterTool(platform, ['/cluster', ...words], { out: (line) => lines.push(line) }), 0);
    return lines;
  };
  for (let count = 0; count < snapshotCount; count++) {
    tool('snapshot');
  }
  const snapshots = () => RecordingLog.read(platform, '/cluster').filter(isValidSnapshot);
  return { world, tool, snapshots, files: new MemberFiles(platform, '/') };
}

describe('An operator of a running cluster', () => {
  it('copies the latest snapshot, and for a later backup also the log since the last one', () => {
    const { world, tool } = running(3);
    const { platform, run, asking } = operatorIn(world);
    tool('suspend');
    for (const [since, start, positions] of [
      [undefined, 384, [384]],
      [192, 192, [192, 384]],
      [96, 0, [384]],
    ] as const) {
      const directory = `/since-${since}`;
      const { offer, startPosition, log } = run(copyFromCluster(asking, directory, since));
      assert.deepEqual([offer.memberId, startPosition, log.position], [0, start, 480]);
      const { files } = readState(platform, directory);
      assert.deepEqual(
        [files.catalog.startPosition(0), files.snapshotsOf(0).map(({ logPosition }) => logPosition)],
        [start, positions],
      );
      files.close();
    }
  });

  for (const [kind, memberCount, snapshotCount] of [
    ['SHUTDOWN', 3, 2],
    ['ABORT', 1, 1],
  ] as const) {
    it(`is told by the leader of ${memberCount} when a snapshot, a suspension and ${kind} are complete`, () => {
      const world = new SimulatedWorld({ seed: 1, idleNs: IDLE_NS });
      const cluster = SimulatedCluster.launch(world, { memberCount, newService: () => ({ onSessionMessage() {} }) });
      assert(world.runUntil(() => cluster.leader !== undefined, 10 * SECOND));
      const { run, asking } = operatorIn(world, cluster.members[0]!.host);
      const endpoints = run(findSource(asking)).offer.members.all.map((member) => member.endpoints.consensus);
      const ask = (request: ChangeRequest['kind']) =>
        run(requestChange(asking, endpoints, { kind: request }, () => {}));
      assert.throws(() => ask('RESUME'), /unable to RESUME while the cluster is ACTIVE/);
      for (const request of ['SNAPSHOT', 'SUSPEND', 'RESUME', kind] as const) {
        assert.match(ask(request), new RegExp(`${request} applied successfully`));
      }
      for (const { host } of cluster.members) {
        const snapshots = RecordingLog.read(host.process('reader').platform, '/cluster').filter(isValidSnapshot);
        assert.equal(snapshots.length, 2 * snapshotCount);
      }
      assert(world.runUntil(() => cluster.leader === undefined, SECOND));
    });
  }

  for (const [route, kind, timeouts] of [
    ['the network', 'SHUTDOWN', 'upstream'],
    ['the network', 'ABORT', 'local-network'],
    ['its directory', 'SHUTDOWN', 'local-network'],
  ] as const) {
    it(`is told which member is down after ${kind} through ${route}`, () => {
      const world = new SimulatedWorld({ seed: 1, idleNs: IDLE_NS });
      const cluster = SimulatedCluster.launch(world, {
        newService: () => ({ onSessionMessage() {} }),
        variables: { AERON_TIMEOUTS: timeouts },
      });
      assert(world.runUntil(() => cluster.leader !== undefined, 10 * SECOND));
      const leader = cluster.leader!;
      const { platform, run, asking } = operatorIn(world, leader.host);
      const endpoints = run(findSource(asking)).offer.members.all.map((member) => member.endpoints.consensus);
      const absent = cluster.members[(leader.id + 1) % 3]!;
      absent.kill();
      const lines: string[] = [];
      if (route === 'the network') {
        // A launched node exits this long after its service.
        world.after(TERMINATION_NS, () => leader.kill());
        lines.push(run(requestChange(asking, endpoints, { kind }, () => {})));
      } else {
        assert.equal(runClusterTool(platform, ['/cluster', 'shutdown'], { out: (line) => lines.push(line) }), 0);
      }
      assert.match(lines.join(), new RegExp(`${kind} applied successfully; member ${absent.id} did not confirm`));
    });
  }

  it('repeats requests until a new leader answers, and gives up without a quorum', () => {
    const world = new SimulatedWorld({ seed: 1, idleNs: IDLE_NS });
    const cluster = SimulatedCluster.launch(world, {
      newService: () => ({ onSessionMessage() {} }),
      consensusModule: { authorisationServiceName: 'ALLOW_ALL' },
      variables: { AERON_TIMEOUTS: 'local-network' },
    });
    world.run(3 * SECOND);
    const { run, asking } = operatorIn(world);
    const endpoints = run(findSource(asking)).offer.members.all.map((member) => member.endpoints.consensus);
    const snapshot = () => run(requestChange(asking, endpoints, { kind: 'SNAPSHOT' }, () => {}));
    cluster.leader!.pause();
    assert.match(snapshot(), /SNAPSHOT applied successfully/);
    const { platform } = cluster.leader!.host.process('reader');
    assert.equal(RecordingLog.read(platform, '/cluster').filter(isValidSnapshot).length, 2);
    cluster.leader!.kill();
    assert.throws(snapshot, { code: 'CHANGE_REFUSED', message: /no leader has answered .* the outcome is unknown/ });
  });

  it('has a backup that survives a power failure once it is synced', () => {
    const { world } = running(1);
    const host = world.host('operator', { addresses: ['10.0.0.9'] });
    const { platform, run, asking } = operatorIn(world, host);
    const { log } = run(copyFromCluster(asking, '/backup'));
    syncTree(platform.files, '/backup');
    platform.files.syncDirectory('/');
    host.crash({ unsynced: 'lost' });
    const restored = readState(host.process('restore').platform, '/backup');
    assert.deepEqual([restored.log.position, restored.snapshots.length], [log.position, 2]);
  });

  for (const returns of [true, false]) {
    it(
      returns
        ? 'resumes the replays of a backup on a link that keeps failing'
        : 'is told where a replay ended if its member is gone',
      () => {
        const world = new SimulatedWorld({ seed: 1, idleNs: IDLE_NS });
        const parts = Array.from({ length: 150 }, (_, index) => new Uint8Array(4000).fill(index));
        let container: Cluster;
        const cluster = SimulatedCluster.launch(world, {
          memberCount: 1,
          newService: () => ({
            onStart: (started) => void (container = started),
            onSessionMessage() {},
            onTakeSnapshot: (publication) => writeSnapshot(container, publication, parts),
          }),
          variables: { AERON_TIMEOUTS: 'local-network' },
        });
        assert(world.runUntil(() => cluster.leader?.takeSnapshot() === true, 10 * SECOND));
        world.run(SECOND);
        const { platform, run, asking } = operatorIn(world, undefined, {
          imageLivenessTimeoutNs: SECOND,
          timerIntervalNs: SECOND / 50,
        });
        // The copy takes 6 s, and the link never lasts that long.
        world.link('member-0', 'operator').set({ bandwidth: 100_000 });
        const cut = (): void => {
          world.partition(['operator'], ['member-0']);
          if (returns) {
            world.after(3 * SECOND, () => world.heal());
            world.after(8 * SECOND, cut);
          }
        };
        world.after(4 * SECOND, cut);
        const backUp = () => run(copyFromCluster(asking, '/backup'));
        if (returns) {
          assert.equal(backUp().log.position, readState(platform, '/backup').log.position);
        } else {
          assert.throws(backUp, { code: 'BACKUP_FAILED', message: /has ended at position/ });
        }
      },
    );
  }

  it('may neither change nor stop the cluster from another host', () => {
    const { run, asking } = operatorIn(running(0).world);
    assert.throws(() => run(requestChange(asking, ENDPOINTS, { kind: 'ABORT' }, () => {})), /Not authorised for ABORT/);
    assert.throws(() => run(requestChange(asking, ENDPOINTS, { kind: 'REMOVE', memberId: 0 }, () => {})), {
      code: 'CHANGE_REFUSED',
      message: /Not authorised/,
    });
  });

  it('sees the recovery plan and the latest snapshot', () => {
    const { tool, snapshots, files } = running(1);
    const { initialTermId, sessionId } = files.catalog.recordingSummary(0);
    const described = snapshots()
      .reverse()
      .map(
        ({ recordingId, timestamp, serviceId }) =>
          `Snapshot[recordingId=${recordingId}, leadershipTermId=0, termBaseLogPosition=0, logPosition=192, timestamp=${timestamp}, serviceId=${serviceId}]`,
      );
    assert.deepEqual(tool('recovery-plan', '1'), [
      `RecoveryPlan[lastLeadershipTermId=0, lastTermBaseLogPosition=0, appendedLogPosition=-1, committedLogPosition=192, snapshots=[${described.join(', ')}], ` +
        `log=Log[recordingId=0, leadershipTermId=0, termBaseLogPosition=0, logPosition=-1, startPosition=192, stopPosition=-1, initialTermId=${initialTermId}, termBufferLength=65536, mtuLength=1408, sessionId=${sessionId}]]`,
    ]);
    assert.doesNotMatch(tool('recovery-plan', '0').join(), /serviceId=0/);
    assert.throws(() => tool('recovery-plan', '1.5'), { code: 'CONFIGURATION' });
    const lines = tool('describe-latest-cm-snapshot');
    assert.deepEqual(
      [lines[0], lines.at(-1)],
      [
        'Snapshot: appVersion=1 timeUnit=MILLISECONDS',
        `Consensus Module Snapshot End: memberId=0 recordingId=2 length=${files.catalog.recordingSummary(2).stopPosition}`,
      ],
    );
    assert.deepEqual(tool('purge'), [
      'Nothing to delete.',
      'The log from position 0 is kept until there are 2 snapshots after its start.',
    ]);
  });

  it('purges all but two snapshots, unless it is a dry run', () => {
    const { tool, snapshots, files } = running(3);
    const gone = `the snapshot at position 192: ${files.catalog.recordingSummary(1).stopPosition + files.catalog.recordingSummary(2).stopPosition} bytes.`;
    const kept = 'The log from position 192 is kept for the snapshots at 288 and 384.';
    assert.throws(() => tool('purge', 'all'), { code: 'CONFIGURATION' });
    assert.deepEqual(tool('purge', '--dry-run'), [
      `Would delete ${gone}`,
      'Would delete the log from position 0 to 192: 192 bytes.',
      kept,
      'A replay that runs during the purge keeps what it still has to read.',
    ]);
    assert.deepEqual(tool('purge'), [
      `Deleted ${gone}`,
      'Deleted the log from position 0 to 192: 192 bytes.',
      kept,
      'Member [0]: VALIDATE_RECORDING_LOG applied successfully',
    ]);
    assert.deepEqual([tool('purge', '--dry-run'), snapshots().length], [['Nothing to delete.', kept], 4]);
  });

  it('is told when the snapshot of a service does not belong to that of the consensus module', () => {
    const { snapshots, files } = running(2);
    const [service, module, laterService] = snapshots();
    checkSnapshots(files, [service!, module!]);
    assert.throws(
      () => checkSnapshots(files, [laterService!, module!]),
      /the snapshot of service 0 at position 288 .* is damaged/,
    );
  });
});

describe('A program that waits for its standby', () => {
  /** @param bounds what the members answer, one after the other, when they are asked how far their log goes */
  async function watching(t: TestContext, bounds: number[]) {
    const aeron = new FakeAeron();
    const { time, client } = aeron;
    const position = client.getCounter(
      asyncAddClusterCounter(client, AeronCounters.CLUSTER_BACKUP_LIVE_LOG_POSITION_TYPE_ID, 'log', 0),
    )!;
    const options = { platform: time.platform, aeronDirectoryName: '/standby' };
    const connect = t.mock.method(Aeron, 'connect', async ({ platform, aeronDirectoryName }: typeof options) => {
      assert.deepEqual({ platform, aeronDirectoryName }, options);
      return Object.assign(aeron, { isClosed: false });
    });
    t.mock.method(CommitBound.prototype, 'read', function* () {
      yield 1;
      return bounds.shift() ?? assert.fail('no majority');
    });
    const watch = await watchStandby({ ...options, clusterConsensusEndpoints: ENDPOINTS.join() });
    const catchUp = async (sinceNs: number, timeoutNs: number) => {
      const outcome = outcomeOf(watch.catchUp(sinceNs, time.nowNs + timeoutNs, new Wait(time.platform, undefined)));
      await time.turn();
      return outcome;
    };
    return { aeron, time, position, watch, connect, catchUp };
  }

  it('asks the members every second, and waits for the lowest position that they have named', async (t) => {
    const bounds = [300, 200, 200, 400];
    const { time, position, catchUp } = await watching(t, bounds);
    const startNs = time.nowNs;
    const outcome = await catchUp(startNs, 10 * SECOND);
    position.set(199);
    for (const [durationNs, left] of [
      [SECOND - 1, 3],
      [1, 2],
      [SECOND, 1],
      [SECOND, 0],
    ] as const) {
      await time.turn(durationNs);
      assert.deepEqual([bounds.length, outcome], [left, {}]);
    }
    position.set(200);
    await time.turn();
    assert.deepEqual([outcome, await catchUp(startNs + 2 * SECOND, 0)], [{ value: 200 }, { value: 200 }]);
    assert.equal((await catchUp(startNs + 2 * SECOND + 1, 0)).error?.code, 'STANDBY_LATE');
  });

  it('says at its deadline what it has waited for', async (t) => {
    const { time, catchUp } = await watching(t, [300]);
    for (const reason of [
      'the members have the log up to position 300, and the standby had it up to 0',
      'no majority',
    ]) {
      const outcome = await catchUp(time.nowNs, 5);
      await time.turn(5);
      assert.equal(outcome.error?.message, reason);
    }
  });

  it('forgets a position from before a change of the members', async (t) => {
    const bounds = [100, 300];
    const { time, position, catchUp } = await watching(t, bounds);
    t.mock.getter(CommitBound.prototype, 'isCurrent', () => bounds.length === 0);
    position.set(100);
    const outcome = await catchUp(time.nowNs, SECOND);
    position.set(300);
    await time.turn();
    assert.deepEqual(outcome, { value: 300 });
  });

  it('connects again only after it has lost its driver', async (t) => {
    const { aeron, watch, connect } = await watching(t, []);
    const closeBound = t.mock.method(await watch.connect(), 'close');
    assert.deepEqual([watch.position, connect.mock.callCount()], [0, 1]);
    watch.close();
    assert.deepEqual([watch.position, aeron.isClosed, closeBound.mock.callCount()], [undefined, true, 1]);
    await watch.connect();
    assert.equal(watch.position, 0);
  });
});
