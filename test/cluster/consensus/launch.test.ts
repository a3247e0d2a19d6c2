import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, DEFAULT_AUTHENTICATOR, SECOND_NS, SemanticVersion } from '../../../src/agrona/internal.ts';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import { ClusterComponentType, ClusterMarkFile, NodeStateFile } from '../../../src/cluster/files/mod.ts';
import { createStandbyContext } from '../../../src/cluster/standby/context.ts';
import type { StandbyOptions } from '../../../src/cluster/standby/options.ts';
import { STANDBY_STATES } from '../../../src/cluster/standby/standby-counters.ts';
import { StandbyEngine } from '../../../src/cluster/standby/standby-engine.ts';
import { AERON_DIRECTORY, NodeWorld } from './node-world.ts';

function withDriver() {
  const node = new NodeWorld();
  node.startDriver();
  const {
    aeron,
    process: { platform },
  } = node.aeron('observer');
  const counters = aeron.countersReader;
  return {
    node,
    platform,
    /** Checks some fields of a mark file. */
    assertMarkFile(directory: string, expected: object) {
      const header = ClusterMarkFile.headerIn(
        directory,
        AtomicBuffer.copyOf(platform.files.readWhole(`${directory}/cluster-mark.dat`)),
      );
      assert.deepEqual(header, { ...header, ...expected });
    },
    /** The type ids and labels of the counters of cluster 3. */
    labels() {
      const found: string[] = [];
      counters.findAllocated((id) => {
        const [name, rest] = counters.getCounterLabel(id).split(' - clusterId=3');
        if (rest !== undefined) {
          found.push(`${counters.getCounterTypeId(id)} ${name}`);
        }
        return false;
      });
      return found.sort();
    },
  };
}

const MARK_FILE = {
  archiveStreamId: 10,
  serviceStreamId: 104,
  consensusModuleStreamId: 105,
  serviceId: -1,
  clusterId: 3,
  aeronDirectory: AERON_DIRECTORY,
  controlChannel: 'aeron:ipc?term-length=128k',
  serviceName: '',
};

describe('a consensus module that is launched', () => {
  it('describes itself to tools in its mark file and its counters, until it is closed', () => {
    const { assertMarkFile, labels, node, platform } = withDriver();
    const passwords = () => DEFAULT_AUTHENTICATOR;
    node.startModule({
      clusterId: 3,
      clusterMemberId: 2,
      clusterMembers: node.moduleOptions.clusterMembers!.replace('0,', '2,'),
      markFileDir: '/marks',
      authenticatorSupplier: passwords,
      acceptStandbySnapshots: true,
    });
    assertMarkFile('/marks', {
      ...MARK_FILE,
      componentType: ClusterComponentType.CONSENSUS_MODULE,
      version: SemanticVersion.compose(0, 3, 0),
      ingressStreamId: 101,
      memberId: 2,
      ingressChannel: 'aeron:udp?term-length=64k',
      authenticator: 'passwords',
      servicesClusterDir: '/cluster',
    });
    assert(platform.files.exists('/cluster/cluster-mark.lnk'));
    assert.deepEqual(labels(), [
      '1240 Cluster backlog in ms',
      '1241 Cluster ingress held time in ms',
      '1244 Cluster ingress limit',
      '1249 Cluster overloaded',
      '200 Consensus Module state',
      '201 Cluster node role',
      '202 Cluster control toggle',
      '203 Cluster commit-pos:',
      '205 Cluster snapshot count',
      '207 Cluster election state',
      '212 Cluster Errors',
      '213 Cluster timed out client count',
      '216 Cluster max cycle time in ns',
      '217 Cluster work cycle time exceeded count: threshold=100ms',
      '232 Cluster standby snapshots received',
      '233 Node control toggle',
      '234 Total max snapshot duration in ns',
      '235 Total max snapshot duration exceeded count: threshold=1s',
      '238 Cluster election count',
      '239 Cluster leadership term id',
    ]);
    node.stop('module');
    assertMarkFile('/marks', { activityTimestamp: -1 });
    node.pass(2 * SECOND_NS);
    assert.deepEqual(labels(), []);
  });

  it('marks a failed start, and takes over the vote that an old release has left in the mark file', () => {
    const { assertMarkFile, node, platform } = withDriver();
    node.startModule();
    assert.throws(() => node.startModule({ clusterDir: '/other' }, 'second'), { code: 'ACTIVE_MODULE' });
    assertMarkFile('/other', { version: -1 });
    const bytes = platform.files.readWhole('/other/cluster-mark.dat');
    new DataView(bytes.buffer, bytes.byteOffset).setBigInt64(40, 6n, true);
    platform.files.writeWhole('/other/cluster-mark.dat', bytes);
    node.startModule({ clusterDir: '/other', clusterId: 3 }, 'second');
    assert.equal(new NodeStateFile(platform, '/other', false, 0).candidateTermId(), 6);
  });

  it('refuses options beyond their limits, and names them', () => {
    const { node } = withDriver();
    for (const [name, value] of [
      ['serviceCount', 11],
      ['serviceCount', 0],
      ['fileSyncLevel', 3],
      ['maxConcurrentSessions', -1],
      ['errorBufferLength', 2 ** 20 - 1],
      ['ingressFragmentLimit', 0],
      ['logFragmentLimit', 0],
      ['leaderHeartbeatIntervalNs', 0],
      ['electionTimeoutNs', 0],
      ['replicationProgressTimeoutNs', 0],
    ] as const) {
      assert.throws(() => node.startModule({ [name]: value }), { code: 'CONFIGURATION', message: new RegExp(name) });
    }
  });

  it('counts duty cycles that exceed the threshold', () => {
    const node = new NodeWorld().start();
    node.client();
    const { process } = node.components.get('module')!;
    process.pause();
    node.pass(SECOND_NS);
    process.resume();
    node.pass(SECOND_NS / 10);
    assert(node.counter(216).get() >= SECOND_NS);
    assert.equal(node.counter(217).get(), 1);
  });

  it('reports an error of its termination hook, and still shuts down', () => {
    const node = new NodeWorld().start({ terminationHook: () => assert.fail('bad hook') });
    node.client();
    node.toggle(ClusterControlToggle.ABORT);
    node.untilError(/bad hook/);
    node.until(() => !node.isRunning('module'));
  });
});

describe('a standby that is launched', () => {
  it('describes itself to tools in its mark file and its counters, until it is closed', () => {
    const { assertMarkFile, labels, node, platform } = withDriver();
    node.startArchive();
    const errors: unknown[] = [];
    const { invoker } = StandbyEngine.launch({
      platform,
      aeronDirectoryName: AERON_DIRECTORY,
      clusterDir: '/standby',
      clusterId: 3,
      clusterConsensusEndpoints: '10.0.0.1:9003',
      clusterBackupResponseTimeoutNs: '10ms',
      errorHandler: (error) => errors.push(error),
    });
    assertMarkFile('/standby', {
      ...MARK_FILE,
      componentType: ClusterComponentType.BACKUP,
      version: SemanticVersion.compose(0, 3, 0),
      ingressStreamId: -1,
      memberId: -1,
      ingressChannel: '',
      authenticator: '',
      servicesClusterDir: '/standby',
    });
    assert.deepEqual(labels(), [
      '208 ClusterBackup State',
      '209 ClusterBackup Live Log Position',
      '210 ClusterBackup Next Query Deadline (ms)',
      '211 ClusterBackup Errors',
      '231 Standby source member id',
      '240 ClusterBackup Snapshots Retrieved',
    ]);
    const [state, errorCount, source] = [208, 211, 231].map((typeId) => node.counter(typeId));
    assert.equal(source!.get(), -1);
    invoker.start();
    node.until(() => invoker.invoke() === 0 && errors.length > 0);
    assert.deepEqual([STANDBY_STATES[state!.get()], errorCount!.get()], ['RESET_BACKUP', 1]);
    node.pass(2 * SECOND_NS);
    invoker.invoke();
    assertMarkFile('/standby', { activityTimestamp: platform.clock.epochTimeMs() });
    invoker.close();
    assert.equal(STANDBY_STATES[state!.get()], 'CLOSED');
    assertMarkFile('/standby', { activityTimestamp: -1 });
    node.pass(2 * SECOND_NS);
    assert.deepEqual(labels(), []);
  });

  it('accepts options up to their limits', () => {
    const { platform } = withDriver();
    const create = (options: StandbyOptions) =>
      createStandbyContext({ platform, clusterConsensusEndpoints: 'a:2', ...options });
    for (const [name, accepted, refused] of [
      ['snapshotsKept', 0, -1],
      ['serviceCount', 0, -1],
      ['fileSyncLevel', 0, -1],
      ['fileSyncLevel', 2, 3],
      ['clusterBackupIntervalNs', 1, 0],
      ['clusterBackupResponseTimeoutNs', 1, 0],
      ['clusterBackupProgressTimeoutNs', 1, 0],
    ] as const) {
      assert.equal(create({ [name]: accepted })[name], accepted);
      assert.throws(() => create({ [name]: refused }), { code: 'CONFIGURATION' }, name);
    }
  });

  it('marks a failed start', () => {
    const { assertMarkFile, platform } = withDriver();
    platform.files.makeDirectories('/standby/recording.log');
    assert.throws(() => StandbyEngine.launch({ platform, clusterDir: '/standby', clusterConsensusEndpoints: 'a:2' }), {
      code: 'EISDIR',
    });
    assertMarkFile('/standby', { version: -1 });
  });
});
