import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError, SECOND_NS } from '../../../src/agrona/internal.ts';
import { AeronArchive } from '../../../src/archive/client/mod.ts';
import { Aeron } from '../../../src/client/mod.ts';
import { MemberDirectory } from '../../../src/cluster/files/mod.ts';
import type { ConsensusModuleOptions } from '../../../src/cluster/mod.ts';
import { connectAeron } from '../../../src/cluster/protocol/mod.ts';
import { CommitBound, createStandbyContext } from '../../../src/cluster/standby/mod.ts';
import { readState } from '../../../src/operations/backup/saved-state.ts';
import { Draw } from '../../../src/simulation/draw.ts';
import { AERON_DIRECTORY } from '../../../src/simulation/member-components.ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../../src/simulation/mod.ts';
import { RegisterService } from '../../simulation/suites/cluster/register-service.ts';
import { onHost, SimulatedStandby, snapshotsOn } from '../../simulation/suites/standby/simulated-standby.ts';
import { stepUntil } from '../../simulation/suites/standby/step-until.ts';
import { Writer } from '../../simulation/suites/standby/writer.ts';

const ignore = () => {};
const newService = () =>
  new RegisterService({ onStart: ignore, onTerm: ignore, onApplied: ignore, onBroken: assert.fail }, 1);

/** A cluster with a client that writes, and a standby that has not started. */
function setUp(memberCount: number, options: ConsensusModuleOptions = {}, fileSyncLevel = 0) {
  const world = new SimulatedWorld({ seed: 1, cycleNs: 200_000, idleNs: 5_000_000 });
  const variables = { AERON_TIMEOUTS: 'local-network' };
  const consensusModule = { purgeLog: true, purgeStorageSpaceThreshold: 0, ...options };
  const cluster = SimulatedCluster.launch(world, {
    memberCount,
    newService,
    variables,
    consensusModule,
    fileSyncLevel,
  });
  const writer = new Writer(world, cluster.ingressEndpoints, Draw.seeded(1, 'writer'));
  const standby = new SimulatedStandby(world);
  const members = cluster.members.map(({ id }) => `10.0.0.${id + 1}`);
  const until = (condition: () => boolean) =>
    assert(
      stepUntil(world, condition, 30 * SECOND_NS),
      `${condition}: ${standby.errors.map(({ message }) => message).join('\n')}`,
    );
  /** Waits until the standby has ended. Returns the cause. */
  const ending = (): AeronError => {
    until(() => !standby.isRunning);
    const cause = standby.errors.findLast(({ code }) => code === 'AGENT_TERMINATION')?.cause;
    assert(AeronError.is(cause));
    return cause;
  };
  const restart = (id: number) => {
    cluster.members[id]!.removeMarkFiles();
    cluster.start(id);
  };
  return { world, cluster, writer, standby, members, until, ending, restart };
}

describe('a standby', () => {
  it('refuses members that have lost its log, also when theirs has become longer, and keeps its own', () => {
    const { cluster, writer, standby, members, until, ending, restart } = setUp(1);
    const member = cluster.members[0]!;
    standby.start(members, []);
    until(() => standby.position > 10_000);
    standby.kill();
    const { position } = standby;
    writer.isWriting = false;
    member.wipe();
    restart(0);
    standby.start(members, []);
    assert.match(ending().message, /member 0 has the data of cluster \w+, .* and the standby that of cluster \w+/);
    // Without ids, as with members of Java, the logs are compared.
    onHost(standby.host, ({ files }) => files.remove('/cluster/identity.json'));
    standby.start(members, []);
    assert.match(ending().message, /member 0 has the log only up to position \d+, and the standby up to \d+/);
    writer.isWriting = true;
    until(() => (member.recordedLogPosition ?? 0) > 2 * position);
    standby.start(members, []);
    const error = ending();
    assert.equal(error.code, 'STANDBY_REFUSED');
    assert.match(error.message, /member 0 has another entry at position \d+ of the log/);
    assert.equal(standby.position, position);
  });

  it('follows again after the restart that it advises when its Aeron client has closed', (t) => {
    const connect = t.mock.method(Aeron, 'connectBlocking');
    const { standby, members, until } = setUp(1);
    standby.start(members, []);
    until(() => standby.position > 2000);
    connect.mock.calls.find(({ result }) => result!.context.clientName === 'cluster-standby')!.result!.close();
    until(() => !standby.isRunning);
    assert.match(standby.errors.join(), /unexpected Aeron close.*restart this process/);
    const { position } = standby;
    standby.kill();
    standby.start(members, []);
    until(() => standby.position > position + 2000);
  });

  it('begins again with a snapshot when the members have purged its next entry, unless they are others', () => {
    const { world, cluster, standby, members, until, ending } = setUp(1);
    const member = cluster.members[0]!;
    standby.start(members, [newService()]);
    until(() => standby.position > 10_000);
    world.partition(['standby'], [member.host.name]);
    until(() => member.recordedLogPosition! > 140_000 && member.takeSnapshot());
    until(() => snapshotsOn(member.host).length === 1 && member.takeSnapshot());
    until(() => !onHost(member.host, ({ files }) => files.exists('/archive/0-0.rec')));
    world.heal();
    assert.equal(ending().code, 'STANDBY_BEHIND');

    const followed = onHost(standby.host, ({ files }) => new MemberDirectory(files, '').read('followed-members')!);
    const follow = (text: string) =>
      onHost(standby.host, ({ files }) => new MemberDirectory(files, '').replace('followed-members', text));
    follow(followed.replaceAll('10.0.0.1', '10.9.9.9'));
    standby.start(members, []);
    assert.match(ending().message, /belongs to the cluster 0,10\.0\.0\.1:.* has followed 0,10\.9\.9\.9:/);
    assert.deepEqual(snapshotsOn(standby.host), []);

    follow(followed);
    const service = newService();
    standby.start(members, [service]);
    const latest = snapshotsOn(member.host).at(-1)!;
    until(() => service.logPosition > latest);
    assert.deepEqual(snapshotsOn(standby.host), [latest]);
    assert(!onHost(standby.host, ({ files }) => files.exists('/archive/0-0.rec')), 'its old log is deleted');
  });

  it('continues with another member when a follower lags behind it', () => {
    const { world, cluster, standby, members, until } = setUp(3);
    until(() => cluster.leader !== undefined);
    const leader = cluster.leader!;
    const [slow, other] = cluster.members.filter((member) => member !== leader);
    standby.start(members, [], { sourceType: 'LEADER' });
    until(() => standby.position > 0);
    world.partition(['standby'], [other!.host.name]);
    // The log does not get through, but heartbeats do.
    world.link(leader.host.name, slow!.host.name).set({ bandwidth: 20_000, queueLength: 2000 });
    until(() => standby.position > slow!.recordedLogPosition! + 10_000);
    standby.start(members, []);
    until(() => standby.errors.some(({ message }) => message.includes(`member ${slow!.id} has the log only up to`)));
    const { position } = standby;
    until(() => standby.position > position);
    assert(standby.isRunning);
  });

  it('learns how far the log is committed from a majority, not from the first member that answers', () => {
    const { world, cluster, members, until } = setUp(3);
    until(() => (cluster.leader?.recordedLogPosition ?? 0) > 1000);
    const leader = cluster.leader!;
    const [slow, other] = cluster.members.filter((member) => member !== leader);
    const { host, aeronDirectoryName } = SimulatedMediaDriver.launch(world.host('reader', { addresses: ['10.0.2.1'] }));
    const { platform } = host.process('reader');
    const aeron = connectAeron({ platform, aeronDirectoryName, clientName: 'reader', errorHandler: assert.ifError });
    const clusterConsensusEndpoints = members.map((address) => `${address}:9003`).join();
    const context = createStandbyContext({
      platform,
      clusterConsensusEndpoints,
      clusterBackupResponseTimeoutNs: '500ms',
    });
    const bound = new CommitBound({ aeron, context });
    const read = (): number => {
      const reading = bound.read();
      for (;;) {
        const step = reading.next();
        if (step.done === true) {
          return step.value;
        }
        aeron.conductorAgentInvoker!.invoke();
        world.run(1_000_000);
      }
    };
    world.partition(['reader'], [other!.host.name]);
    world.link(leader.host.name, 'reader').set({ latencyNs: 10_000_000 });
    world.link(leader.host.name, slow!.host.name).set({ bandwidth: 20_000, queueLength: 2000 });
    until(() => other!.recordedLogPosition! > slow!.recordedLogPosition! + 10_000);
    const committed = other!.recordedLogPosition!;
    assert(read() >= committed);
    assert(slow!.recordedLogPosition! < committed);
    world.partition(['reader'], [leader.host.name]);
    assert.throws(read, /only 1 of the members at .* answer, which is no majority/);
  });

  it('copies nothing that a leader has recorded but could not commit', () => {
    const { world, cluster, standby, members, until } = setUp(3);
    standby.start(members, [], { sourceType: 'LEADER' });
    until(() => standby.position > 1000);
    const leader = cluster.leader!;
    const others = cluster.members.filter((member) => member !== leader);
    world.partition(
      [leader.host.name],
      others.map(({ host }) => host.name),
    );
    until(() => leader.recordedLogPosition! > others[0]!.recordedLogPosition! + 5000);
    stepUntil(world, () => false, SECOND_NS / 10);
    assert(standby.position <= Math.max(...others.map((member) => member.recordedLogPosition!)));
  });

  it('says when the members do not accept its snapshot, and keeps only the last ones', () => {
    const { cluster, standby, members, until } = setUp(1);
    standby.start(members, [newService()], { snapshotsKept: 1 });
    for (const position of [1000, 140_000]) {
      until(() => standby.position > position);
      assert(cluster.leader!.request('STANDBY_SNAPSHOT'));
    }
    const has = (name: string) => onHost(standby.host, ({ files }) => files.exists(`/archive/${name}`));
    assert(has('0-0.rec'));
    until(() => standby.errors.length === 2 && standby.position > 150_000);
    assert.match(
      standby.errors[0]!.message,
      /Not configured to accept StandbySnapshot.*start them with acceptStandbySnapshots/,
    );
    assert.deepEqual([has('0-0.rec'), has('0-131072.rec'), has('1-0.rec')], [false, true, false]);
    assert.equal(snapshotsOn(standby.host).length, 1);
    assert.deepEqual(snapshotsOn(cluster.leader!.host), []);
  });

  it('keeps an old snapshot while it is replayed, takes new ones meanwhile, and deletes it afterwards', () => {
    const { world, cluster, standby, members, until } = setUp(1);
    standby.start(members, [newService()], { snapshotsKept: 1 });
    const snapshot = () => {
      const before = snapshotsOn(standby.host).at(-1);
      until(() => cluster.leader?.takeSnapshot() === true);
      until(() => snapshotsOn(standby.host).at(-1) !== before);
      world.run(SECOND_NS / 5);
    };
    until(() => standby.position > 1000);
    snapshot();
    const { platform } = standby.host.process('reader');
    const ipc = { controlRequestChannel: 'aeron:ipc', controlResponseChannel: 'aeron:ipc' };
    const archive = AeronArchive.connectBlocking({ platform, aeronDirectoryName: AERON_DIRECTORY, ...ipc });
    // Without a subscriber, it waits for some seconds.
    archive.startReplay(1, 'aeron:ipc', 77).block();
    snapshot();
    snapshot();
    assert(platform.files.exists('/archive/1-0.rec'));
    archive.stopAllReplays(1).block();
    snapshot();
    assert(!platform.files.exists('/archive/1-0.rec'));
    assert.deepEqual(standby.errors, []);
  });

  it('can be restored with all that it has reported, after a power failure or a full disk', () => {
    const { standby, members, until } = setUp(1);
    const restoredPosition = () =>
      onHost(standby.host, (platform) => {
        const { files, log } = readState(platform, '/');
        const { stopPosition } = files.catalog.recordingSummary(files.logRecordingId);
        files.close();
        assert(log.position > stopPosition - 8192, 'only the first fragments of a message are left out');
        return stopPosition;
      });
    for (const operations of [1, 4, 13, Number.POSITIVE_INFINITY]) {
      const before = standby.position;
      standby.start(members, []);
      until(() => standby.position > before + 5000);
      assert.throws(restoredPosition, { code: 'ACTIVE_MARK_FILE' });
      Number.isFinite(operations) ? standby.killAfter(operations) : standby.host.disk('/').setCapacity(0);
      until(() => !standby.isRunning);
      standby.kill();
      standby.host.crash();
      standby.host.disk('/').setCapacity(2 ** 30);
      standby.asMember.removeMarkFiles();
      assert(restoredPosition() >= standby.position);
    }
    assert.match(standby.errors.findLast(({ code }) => code === 'AGENT_TERMINATION')!.message, /space|disk/);
  });

  it('answers the challenges of members, for its queries and for its snapshots', () => {
    let answer = 0;
    const authenticatorSupplier: ConsensusModuleOptions['authenticatorSupplier'] = () => ({
      onConnectRequest: ignore,
      onChallengeResponse: (_id, credentials) => {
        answer = credentials[0]!;
      },
      onConnectedSession: (session) => void session.challenge(Uint8Array.of(41)),
      onChallengedSession: (session) => (answer === 42 ? session.authenticate(Uint8Array.of(1)) : session.reject()),
    });
    const { cluster, writer, standby, members, until } = setUp(1, {
      acceptStandbySnapshots: true,
      authenticatorSupplier,
    });
    writer.isWriting = false;
    const onChallenge = ([number]: Uint8Array) => Uint8Array.of(number! + 1);
    standby.start(members, [newService()], {
      credentialsSupplier: { encodedCredentials: () => new Uint8Array(), onChallenge },
    });
    until(() => standby.position > 0 && cluster.leader!.request('STANDBY_SNAPSHOT'));
    until(() => snapshotsOn(cluster.leader!.host).length === 1);
  });

  it('refuses the directory of a member, and a list of members that is none', () => {
    const { standby, members } = setUp(1);
    assert.throws(() => standby.start(['a|b'], []), /clusterConsensusEndpoints = 'a\|b:9003' must list/);
    standby.kill();
    standby.asMember.removeMarkFiles();
    standby.asMember.start([newService()]);
    standby.asMember.kill();
    assert.throws(() => standby.start(members, []), /has the data of a member/);
  });
});

describe('the last member of a cluster', () => {
  it('can be restored with all that it has recorded, after power failures', () => {
    const { cluster, until, restart } = setUp(1, {}, 1);
    const member = cluster.members[0]!;
    for (const length of [5000, 100, 20_000]) {
      until(() => member.isLeader && member.recordedLogPosition !== undefined);
      const before = member.recordedLogPosition!;
      until(() => member.recordedLogPosition! > before + length);
      const recorded = member.recordedLogPosition!;
      member.crash();
      member.removeMarkFiles();
      const restored = onHost(member.host, (platform) => {
        const { files } = readState(platform, '/');
        const { stopPosition } = files.catalog.recordingSummary(files.logRecordingId);
        files.close();
        return stopPosition;
      });
      assert(restored >= recorded, `${restored} instead of ${recorded}`);
      restart(0);
    }
  });
});
