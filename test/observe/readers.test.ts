import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  AtomicBuffer,
  CountersManager,
  DistinctErrorLog,
  ManyToOneRingBuffer,
  withFile,
} from '../../src/agrona/internal.ts';
import { ArchiveMarkFile } from '../../src/archive/server/mod.ts';
import { ClusterComponentType, ClusterMarkFile, EntryType, RecordingLog } from '../../src/cluster/files/mod.ts';
import {
  BUSY_SERVICE_TYPE_ID,
  CLOCK_DIFFERENCE_TYPE_ID,
  SLOW_HANDLER_TYPE_ID,
} from '../../src/cluster/protocol/mod.ts';
import * as Counters from '../../src/driver/counters/stream-counters.ts';
import { explainCounter } from '../../src/observe/counter-explanations.ts';
import { FilePart } from '../../src/observe/file-part.ts';
import { findObstacle } from '../../src/observe/held-back.ts';
import { Memo } from '../../src/observe/memo.ts';
import { Observer, readMaterial } from '../../src/observe/mod.ts';
import { readServiceReport } from '../../src/observe/service-report.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { CncFile, LossReport, SystemCounterDescriptor, AeronCounters as Type } from '../../src/protocol/internal.ts';
import { fixtureFiles } from '../archive/fixtures.ts';
import { report } from '../console/observations.ts';
import { stream } from './views.ts';

const AERON = '/dev/shm/aeron';
const CLUSTER_ID = 3;
const MIB = 1024 * 1024;
const CATALOG = fixtureFiles('1.51.0', 'plain').get('archive.catalog')!;

/** Leaves out what is undefined, as the readers of `--json` see it. */
const plain = (value: unknown) => JSON.parse(JSON.stringify(value));

/** A machine on which the test writes the files of components, so that each value in them is known. */
class Machine {
  readonly #world = new SimulatedWorld({ seed: 1 });
  readonly #host = this.#world.host('a');
  readonly process = this.#host.process('node');
  readonly platform = this.#host.process('observer').platform;
  readonly startMs = this.platform.clock.epochTimeMs();
  readonly pid = this.process.platform.processes.pid;
  readonly alive = { pid: this.pid, startMs: this.startMs, heartbeatMs: this.startMs, isAlive: true };
  readonly cnc = this.driver(AERON);
  readonly counters = new CountersManager(
    this.cnc.countersMetaDataBuffer,
    this.cnc.countersValuesBuffer,
    this.platform.clock,
  );

  driver(directory: string): CncFile {
    this.platform.files.makeDirectories(directory);
    const cnc = CncFile.create(this.platform, directory, {
      toDriverBufferLength: 1024 + 768,
      toClientsBufferLength: 1024 + 128,
      countersMetaDataBufferLength: 64 * 512,
      countersValuesBufferLength: 64 * 128,
      errorLogBufferLength: 16_384,
      clientLivenessTimeoutNs: 1e10,
      startTimestampMs: this.startMs,
      pid: this.pid,
      filePageSize: 4096,
    });
    new ManyToOneRingBuffer(cnc.toDriverBuffer).setConsumerHeartbeatTime(this.platform.clock.epochTimeMs());
    cnc.signalReady();
    return cnc;
  }

  /** Writes the mark file of a component of member 2; a container is that of service 1. */
  mark(type: ClusterComponentType = ClusterComponentType.CONSENSUS_MODULE): ClusterMarkFile {
    const { platform } = this.process;
    const isService = type === ClusterComponentType.CONTAINER;
    const markFileDir = isService ? '/data/services' : '/data/cluster';
    const filename = isService ? ClusterMarkFile.filenameForService(1) : ClusterMarkFile.FILENAME;
    platform.files.makeDirectories(markFileDir);
    const file = ClusterMarkFile.claim({
      platform,
      markFileDir,
      filename,
      type,
      clusterId: CLUSTER_ID,
      errorBufferLength: MIB,
      timeoutMs: 1,
      logger() {},
    });
    file.fill({
      ...{ archiveStreamId: 0, serviceStreamId: 0, consensusModuleStreamId: 0, ingressStreamId: 0 },
      ...{ controlChannel: '', ingressChannel: '', serviceName: '', authenticator: '' },
      ...{
        memberId: 2,
        serviceId: 1,
        clusterId: CLUSTER_ID,
        aeronDirectory: AERON,
        servicesClusterDir: '/data/services',
      },
    });
    file.signalReady(platform.clock.epochTimeMs());
    return file;
  }

  /** Writes an archive with six valid recordings, of which the last one, 6, has no stop position. */
  archive(archiveId: bigint): void {
    this.write('/data/archive/archive.catalog', CATALOG);
    const file = ArchiveMarkFile.claim({
      platform: this.process.platform,
      archiveDir: '/data/archive',
      errorBufferLength: 4096,
      logger() {},
    });
    const channels = { controlChannel: '', localControlChannel: '', eventsChannel: '' };
    file.fill({
      controlStreamId: 0,
      localControlStreamId: 0,
      eventsStreamId: 0,
      ...channels,
      archiveId,
      aeronDirectory: AERON,
    });
    file.signalReady(this.startMs);
  }

  /** @param key integers of 32 bits */
  count(typeId: number, value: number, key: readonly number[] = [CLUSTER_ID], label = '', clientId = 0): void {
    const id = this.counters.allocate(label, typeId, new Uint8Array(Int32Array.from(key).buffer));
    this.counters.setCounterValue(id, value);
    this.counters.setCounterOwnerId(id, clientId);
    this.counters.setCounterRegistrationId(id, clientId);
  }

  write(path: string, content: string | Uint8Array): void {
    this.platform.files.makeDirectories(path.slice(0, path.lastIndexOf('/')));
    this.platform.files.writeWhole(path, Buffer.from(content));
  }

  pass(ms: number): void {
    this.#world.run(ms * 1e6);
  }

  observe(directories = ['/data', AERON]) {
    return new Observer(this.platform, { directories }).observe();
  }
}

describe('The view of a member', () => {
  it('has the counters of its own cluster, recording and service', () => {
    const machine = new Machine();
    const { alive, pid, platform, startMs } = machine;
    machine.mark();
    machine.mark(ClusterComponentType.CONTAINER);
    const term = {
      leadershipTermId: 4,
      termBaseLogPosition: 0,
      logPosition: 0,
      serviceId: -1,
      recordingId: 7,
      isValid: true,
    };
    RecordingLog.rewrite(platform, '/data/cluster', [
      { ...term, type: EntryType.TERM, archiveEndpoint: undefined, timestamp: BigInt(startMs) },
    ]);
    machine.write(`${AERON}/service-3-1.json`, JSON.stringify(report({ pid })));
    machine.count(Type.CLUSTER_NODE_ROLE_TYPE_ID, 0, [CLUSTER_ID + 1]);
    machine.count(Type.CLUSTER_NODE_ROLE_TYPE_ID, 2);
    machine.count(Type.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID, 2);
    machine.count(Type.CLUSTER_ELECTION_STATE_TYPE_ID, 17);
    machine.count(Type.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID, 4);
    machine.count(Type.CLUSTER_COMMIT_POSITION_TYPE_ID, 640);
    machine.count(Type.CLUSTER_ELECTION_COUNT_TYPE_ID, 5);
    machine.count(Type.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID, 6);
    machine.count(CLOCK_DIFFERENCE_TYPE_ID, -20);
    machine.count(Type.CLUSTER_SESSION_TYPE_ID, 9, [CLUSTER_ID, 9, 0], 'cluster-session: name=till - clusterId=3');
    machine.count(Type.DRIVER_HEARTBEAT_TYPE_ID, 0, [], 'client version=1.1.0 commit=a', 11);
    machine.count(Type.DRIVER_HEARTBEAT_TYPE_ID, 0, [], 'client version=1.2.0 commit=b', 12);
    machine.count(Type.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID, 0, [CLUSTER_ID], '', 11);
    machine.count(Type.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID, 0, [CLUSTER_ID, 1], '', 12);
    machine.count(Type.ARCHIVE_RECORDING_POSITION_TYPE_ID, 1, [8, 0, 88]);
    machine.count(Type.ARCHIVE_RECORDING_POSITION_TYPE_ID, 960, [7, 0, 77]);
    machine.count(Type.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 1, [0, 0, 77], '', 11);
    machine.count(Type.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 2, [0, 0, 88], '', 12);
    machine.count(Type.DRIVER_SUBSCRIBER_POSITION_TYPE_ID, 320, [0, 0, 77], '', 12);
    machine.count(BUSY_SERVICE_TYPE_ID, startMs - 1_500, [CLUSTER_ID, 1], 'busy handler=onTimer');
    machine.count(SLOW_HANDLER_TYPE_ID, 2, [CLUSTER_ID, 1], 'slow handler=onStart longestMs=300 lastMs=5');
    const component = { ...alive, standsStill: false, errors: [] };
    assert.deepEqual(plain(machine.observe().members), [
      {
        ...component,
        ...{ directory: '/data/cluster', driverDirectory: AERON, version: '1.1.0', clusterId: 3, memberId: 2 },
        ...{ role: 'LEADER', state: 'SUSPENDED', electionState: 'CLOSED', leadershipTermId: 4, elections: 5 },
        ...{ commitPosition: 640, appendPosition: 960, logRecordingId: 7, snapshots: 6, clockDifferenceMs: -20 },
        sessions: [{ sessionId: '9', label: 'name=till' }],
        log: [{ ...term, type: 'term', timeMs: startMs }],
        services: [
          {
            ...component,
            directory: '/data/services',
            version: '1.2.0',
            serviceId: 1,
            position: 320,
            busyWith: { handler: 'onTimer', forMs: 1_500 },
            slowHandlers: [{ handler: 'onStart', slowRuns: 2, longestMs: 300, lastMs: 5 }],
            report: report({ pid }),
          },
        ],
      },
    ]);
  });

  it('has no position, handler or report of a service that has just started', () => {
    const machine = new Machine();
    machine.mark();
    machine.mark(ClusterComponentType.CONTAINER);
    machine.count(Type.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID, 0, [CLUSTER_ID, 1]);
    assert.deepEqual(plain(machine.observe().members[0]?.services), [
      { ...machine.alive, standsStill: false, errors: [], directory: '/data/services', serviceId: 1, slowHandlers: [] },
    ]);
  });

  for (const [who, typeId, value, standby] of [
    [
      'a standby with a source',
      Type.CLUSTER_STANDBY_SOURCE_MEMBER_ID_TYPE_ID,
      0,
      { isFollowing: true, sourceMemberId: 0 },
    ],
    ['a standby without a source', Type.CLUSTER_STANDBY_SOURCE_MEMBER_ID_TYPE_ID, -1, { isFollowing: false }],
    ['a backup that has caught up', Type.CLUSTER_BACKUP_STATE_TYPE_ID, 5, { isFollowing: true }],
  ] as const) {
    it(`says whether ${who} follows, for as long as it runs`, () => {
      const machine = new Machine();
      machine.mark(ClusterComponentType.BACKUP);
      machine.count(typeId, value);
      assert.deepEqual(machine.observe().members[0]?.standby, standby);
      machine.pass(11_000);
      assert.deepEqual(machine.observe().members[0]?.standby, { isFollowing: false });
    });
  }
});

describe('Components without a heartbeat', () => {
  const nothing = () => {};
  const kill = (machine: Machine) => machine.process.kill();
  const busy = (machine: Machine) => machine.count(BUSY_SERVICE_TYPE_ID, machine.startMs);
  const slowAt = (ms: number) => (machine: Machine) =>
    machine.count(SLOW_HANDLER_TYPE_ID, 1, [], ` handler=a longestMs=1 lastMs=${machine.startMs + ms}`);
  const mapping = (path: string) => (machine: Machine) => machine.write(`/proc/${machine.pid}/maps`, `7f00 ${path}\n`);

  for (const [ms, what, prepare, isAlive, standsStill] of [
    [2_100, 'exists', [nothing], true, false],
    [2_101, 'exists', [nothing], true, true],
    [10_000, 'exists', [nothing], true, true],
    [10_001, 'has mapped the file', [mapping('/in/container/cluster-mark.dat')], false, true],
    [10_001, 'is another program', [mapping('/usr/lib/libc.so'), busy], false, false],
    [2_100, 'is gone', [kill], true, false],
    [2_101, 'is gone', [busy, kill], false, false],
    [20_000, 'is busy', [busy], true, false],
    [20_000, 'was busy until a moment ago', [slowAt(17_900)], true, false],
    [20_000, 'was busy earlier', [slowAt(17_899)], false, true],
  ] as const) {
    it(`for ${ms} ms are ${isAlive ? 'alive' : 'dead'} if their process ${what}`, () => {
      const machine = new Machine();
      machine.mark();
      machine.archive(5n);
      for (const step of prepare) {
        step(machine);
      }
      machine.pass(ms);
      const { drivers, archives, members } = machine.observe();
      assert.deepEqual(
        [...drivers, ...archives, ...members].map((each) => each.isAlive),
        [isAlive, isAlive, isAlive],
      );
      assert.equal(members[0]?.standsStill, standsStill);
    });
  }
});

describe('The view of an archive', () => {
  it('has its own counters among those of several archives', () => {
    const machine = new Machine();
    const { files } = machine.platform;
    machine.archive(5n);
    machine.write('/data/archive/6-0.rec', '');
    machine.write('/data/archive/99-0.rec', '');
    machine.count(Type.DRIVER_HEARTBEAT_TYPE_ID, 0, [], 'client version=1.1.0', 11);
    machine.count(Type.ARCHIVE_CONTROL_SESSIONS_TYPE_ID, 0, [4, 0]);
    machine.count(Type.ARCHIVE_CONTROL_SESSIONS_TYPE_ID, 0, [5, 0], '', 11);
    machine.count(Type.ARCHIVE_RECORDING_POSITION_TYPE_ID, 4_000, [0, 0], 'rec-pos - archiveId=5');
    machine.count(Type.ARCHIVE_RECORDING_POSITION_TYPE_ID, 64, [1, 0], 'rec-pos - archiveId=4');
    machine.count(Type.ARCHIVE_RECORDING_POSITION_TYPE_ID, 96, [6, 0], 'rec-pos of an older release');
    const { recordings, ...view } = machine.observe().archives[0]!;
    assert.deepEqual(view, {
      ...machine.alive,
      directory: '/data/archive',
      driverDirectory: AERON,
      version: '1.1.0',
      archiveId: '5',
      diskFree: files.usableSpace('/data'),
      diskSize: files.totalSpace('/data'),
      recordingCount: 6,
      bytes: 65_536,
      errors: [],
    });
    assert.deepEqual(
      recordings
        .filter(({ state }) => state === 'active')
        .map((each) => [each.recordingId, each.position, each.stopPosition, each.segmentFileLength]),
      [
        [0, 4_000, undefined, 65_536],
        [6, 96, undefined, 65_536],
      ],
    );
  });

  it('takes its id from the driver if the mark file has none', () => {
    const machine = new Machine();
    machine.archive(-1n);
    assert.equal(machine.observe().archives[0]?.archiveId, '-1');
    machine.count(Type.ARCHIVE_CONTROL_SESSIONS_TYPE_ID, 0, [4, 0]);
    assert.equal(machine.observe().archives[0]?.archiveId, '4');
  });
});

describe('The view of a driver', () => {
  it('has its version, all counters of its streams, and printable losses and errors', () => {
    const machine = new Machine();
    const { counters, startMs } = machine;
    for (let id = 0; id <= SystemCounterDescriptor.AERON_VERSION; id++) {
      machine.count(0, 0, [id], id === SystemCounterDescriptor.AERON_VERSION ? 'Aeron: version=1.51.0' : 'version=0');
    }
    const names = { sessionId: 2, streamId: 3, channel: 'aeron:udp' };
    const scope = (registrationId: number) => ({ ...names, clientId: 1, registrationId });
    Counters.allocateSenderLimit(counters, scope(7)).set(1);
    Counters.allocateSenderBpe(counters, scope(7)).set(2);
    Counters.allocateSenderNaksReceived(counters, scope(7)).set(3);
    Counters.allocateFlowControlReceivers(counters, scope(7)).set(4);
    Counters.allocateReceiverHwm(counters, scope(8)).set(96);
    Counters.allocateReceiverPosition(counters, scope(8)).set(64);
    Counters.allocateReceiverNaksSent(counters, scope(8)).set(5);
    for (const id of [20, 21]) {
      counters.setCounterReferenceId(Counters.allocateSubscriberPosition(counters, scope(id), 32).id, 8);
    }
    const losses = AtomicBuffer.allocate(4096);
    new LossReport(losses).createEntry(1024, startMs, 2, 3, 'a\x07', 'b\x07');
    machine.write(`${AERON}/loss-report.dat`, losses.u8);
    const errors = new DistinctErrorLog(machine.cnc.errorLogBuffer, machine.platform.clock);
    errors.record('bell\x07');
    errors.record('WARN - late');
    const { host, timeMs, drivers } = machine.observe([AERON]);
    const once = { count: 1, firstMs: startMs, lastMs: startMs };
    assert.deepEqual([host, timeMs], ['a', startMs]);
    assert.deepEqual(plain({ ...drivers[0], counters: undefined }), {
      ...machine.alive,
      directory: AERON,
      version: '1.51.0',
      publications: [
        {
          ...names,
          registrationId: '7',
          sendLimit: 1,
          backPressure: 2,
          naksReceived: 3,
          receivers: 4,
          subscribers: [],
        },
      ],
      images: [
        {
          ...names,
          registrationId: '8',
          highestPosition: 96,
          position: 64,
          naksSent: 5,
          subscribers: ['20', '21'].map((registrationId) => ({ registrationId, position: 32 })),
        },
      ],
      losses: [{ ...once, ...names, bytes: 1024, channel: 'a\\x07', source: 'b\\x07' }],
      errors: [
        { ...once, text: 'thrown value: bell\\x07', isWarning: false },
        { ...once, text: 'thrown value: WARN - late', isWarning: true },
      ],
    });
  });

  it('blames the slowest subscriber only if it is slower than the sender', () => {
    const subscribers = [96, 32, 64].map((position) => ({ registrationId: `${position}`, position }));
    const full = stream({ position: 128, limit: 128, subscribers });
    assert.match(findObstacle(full)!, /^Subscription 32 /);
    assert.match(findObstacle({ ...full, sentPosition: 32 })!, /^The driver holds back/);
    assert.equal(findObstacle(stream({ position: 64, sentPosition: 64, sendLimit: 64 })), undefined);
  });

  it('explains the counters that upstream does not have', () => {
    assert.match(explainCounter(0, CLOCK_DIFFERENCE_TYPE_ID), /clock/);
    assert.match(explainCounter(0, BUSY_SERVICE_TYPE_ID), /running the handler/);
    assert.match(explainCounter(0, SLOW_HANDLER_TYPE_ID), /time budget/);
  });
});

describe('An observer', () => {
  const driversOf = (observer: Observer) => observer.observe().drivers.map(({ directory }) => directory);

  it('searches two levels below given directories, and one below the default places', () => {
    const machine = new Machine();
    machine.driver('/dev/shm/a/b');
    machine.driver('/dev/shm/c/d/e');
    assert.deepEqual(driversOf(new Observer(machine.platform)), [AERON]);
    assert.deepEqual(driversOf(new Observer(machine.platform, { directories: ['/dev/shm'] })).sort(), [
      '/dev/shm/a/b',
      AERON,
    ]);
    assert.deepEqual(machine.observe(['/dev/shm']).problems, []);
  });

  it('searches again after ten seconds', () => {
    const machine = new Machine();
    const observer = new Observer(machine.platform);
    observer.observe();
    machine.pass(9_999);
    machine.driver('/dev/shm/new');
    assert.deepEqual(driversOf(observer), [AERON]);
    machine.pass(1);
    assert.deepEqual(driversOf(observer), [AERON, '/dev/shm/new']);
  });

  it('reports a damaged driver once, and no longer shows its counters', () => {
    const machine = new Machine();
    machine.mark();
    machine.count(Type.CLUSTER_COMMIT_POSITION_TYPE_ID, 640);
    const observer = new Observer(machine.platform, { directories: ['/data'] });
    assert.equal(observer.observe().members[0]?.commitPosition, 640);
    machine.cnc.close();
    machine.write(`${AERON}/cnc.dat`, '');
    const { members, problems } = observer.observe();
    assert.deepEqual([members[0]!.commitPosition, problems.map(({ directory }) => directory)], [undefined, [AERON]]);
  });

  it('misses a member for ten minutes, or until it is back', () => {
    const machine = new Machine();
    machine.driver('/data/aeron');
    const observer = new Observer(machine.platform, { directories: ['/data'] });
    const missedAfter = (ms: number) => {
      machine.pass(ms);
      return observer
        .observe()
        .problems.map(({ directory }) => directory)
        .join();
    };
    for (let round = 0; round < 2; round++) {
      machine.mark().close();
      assert.equal(missedAfter(10_000), '');
      machine.platform.files.remove('/data/cluster/cluster-mark.dat');
      assert.equal(missedAfter(10_000), '/data/cluster');
    }
    assert.deepEqual([missedAfter(600_000), missedAfter(10_000)], ['/data/cluster', '']);
  });

  it('reads a file again while it is new, and when it has changed', () => {
    const machine = new Machine();
    const memo = new Memo<number>();
    let reads = 0;
    const readsAfter = (ms: number, other = '') => {
      machine.pass(ms);
      return memo.get(machine.platform, '/data/file', () => ++reads, other);
    };
    machine.write('/data/file', 'a');
    assert.deepEqual([readsAfter(0), readsAfter(1_999), readsAfter(1)], [1, 2, 2]);
    machine.write('/data/file', 'b');
    assert.deepEqual([readsAfter(5_000), readsAfter(1), readsAfter(1, 'other')], [3, 3, 4]);
  });

  it('reads only the used part of a large area, nothing of an earlier file, and closes the file', () => {
    const machine = new Machine();
    const part = new FilePart();
    const read = (length: number, limit: number) => {
      machine.write('/data/file', new Uint8Array(length).fill(1));
      const { u8 } = withFile(machine.platform.files, '/data/file', 'r', (file) => part.readUsed(file, 0, limit));
      assert(u8.length <= 16_384);
      return u8.reduce((sum, byte) => sum + byte);
    };
    assert.deepEqual([read(9_000, 5_000), read(9_000, MIB), read(10, MIB), read(9_000, 100)], [5_000, 9_000, 10, 100]);
    assert.throws(() => withFile(machine.platform.files, '/data/file', 'r', (file) => file).length());
  });

  it('takes the report of a service only from its process, with the right types, and up to 4 MiB', () => {
    const machine = new Machine();
    const nameIn = (changes: object, length = 0) => {
      machine.write('/data/report', JSON.stringify({ ...report(), ...changes }).padEnd(length));
      return readServiceReport(machine.platform, '/data/report', 100)?.name;
    };
    assert.equal(nameIn({ name: 'a\x07' }, 4 * MIB), 'a\\x07');
    assert.equal(nameIn({}, 4 * MIB + 1), undefined);
    for (const changes of [
      { pid: 101 },
      { name: 5 },
      { timers: '5' },
      { topics: 5 },
      { handlers: [{ ...report().handlers[0], p50Ns: '' }] },
    ]) {
      assert.equal(nameIn(changes), undefined);
    }
  });
});

describe('The material for an explanation', () => {
  it('includes the machine unless only logs are named, and quotes the end of a file without events', () => {
    const machine = new Machine();
    machine.write('/logs/events', 'hello\n[1.0] CLUSTER: VOTE memberId=0\n');
    machine.write('/logs/output', `first\n${'x'.repeat(301)}\n`);
    machine.write('/logs/empty', '');
    const read = (...paths: string[]) => readMaterial(machine.platform, paths);
    assert.deepEqual(
      [read(), read('/logs/events'), read('/logs/events', AERON)].map(({ observation, lines }) => [
        observation?.drivers.length,
        lines.length,
      ]),
      [
        [1, 0],
        [undefined, 2],
        [1, 2],
      ],
    );
    assert.deepEqual(
      read('/logs/events', '/logs/output', '/logs/empty', '/logs').problems?.map(({ directory, reason }) => [
        directory,
        reason.split(';')[0],
      ]),
      [
        ['/logs', 'no component has its files here'],
        ['/logs/output', `this file has no event of a member, and ends with '${'x'.repeat(300)}'`],
        ['/logs/empty', 'this file is empty'],
      ],
    );
  });
});
