import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { dateAndTime, timeOfDay } from '../../../src/agrona/internal.ts';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { Aeron } from '../../../src/client/mod.ts';
import * as C from '../../../src/cluster/codecs/mod.ts';
import { ClusterComponentType, ClusterMarkFile, RecordingLog } from '../../../src/cluster/files/mod.ts';
import {
  ClusterControlToggle,
  ClusterRole,
  ConsensusModuleState,
  ElectionState,
  NodeControlToggle,
} from '../../../src/cluster/protocol/mod.ts';
import { CLUSTER_TOOL, runClusterTool } from '../../../src/cluster/tool/mod.ts';
import { refuseDeadDriver } from '../../../src/cluster/tool/refuse-dead-driver.ts';
import { derivedPlatform } from '../../../src/platform/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { FakeDriver } from '../../client/fake-driver.ts';
import { ManualPlatform, MS, SECOND } from '../../client/manual-platform.ts';
import { encoded } from '../client/fake-aeron.ts';

const { NEUTRAL, SNAPSHOT, SUSPEND } = ClusterControlToggle;
const DETAILS = {
  archiveStreamId: 10,
  serviceStreamId: 104,
  consensusModuleStreamId: 105,
  ingressStreamId: 101,
  memberId: 1,
  serviceId: -1,
  clusterId: 2,
  aeronDirectory: '/driver',
  controlChannel: 'aeron:ipc',
  ingressChannel: 'aeron:udp',
  serviceName: 'shop',
  authenticator: 'guard',
  servicesClusterDir: '/services',
};

function membersOf(correlationId: bigint, leaderMemberId = 1): Uint8Array {
  const buffer = AtomicBuffer.allocate(512);
  const encoder = new C.ClusterMembersExtendedResponseEncoder().wrapAndApplyHeader(
    buffer,
    0,
    new C.MessageHeaderEncoder(),
  );
  const group = encoder
    .correlationId(correlationId)
    .currentTimeNs(99n)
    .leaderMemberId(leaderMemberId)
    .memberId(1)
    .activeMembersCount(2);
  for (const id of [0, 1]) {
    group
      .next()
      .leadershipTermId(4)
      .logPosition(64)
      .timeOfLastAppendNs(98n)
      .memberId(id)
      .ingressEndpoint('a')
      .consensusEndpoint('b')
      .logEndpoint('c')
      .catchupEndpoint('d')
      .archiveEndpoint('e');
  }
  return buffer.u8;
}

/** Member 1 of cluster 2, as the tool sees it: a mark file, counters, and answers that the test gives. */
class Member {
  readonly time = new ManualPlatform();
  readonly driver = new FakeDriver(this.time.platform, '/driver', { clientLivenessTimeoutNs: 1000 * SECOND });
  readonly state = this.counter(AeronCounters.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID, ConsensusModuleState.ACTIVE);
  readonly toggle = this.counter(AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID, NEUTRAL);
  readonly nodeToggle = this.counter(AeronCounters.NODE_CONTROL_TOGGLE_TYPE_ID, NEUTRAL);
  readonly snapshots = this.counter(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID, 0);
  readonly requests: Buffer[] = [];
  answer = (correlationId: bigint): Uint8Array[] => [membersOf(correlationId)];
  work = () => {};
  /** How long the last command has taken. */
  elapsedMs = 0;

  constructor(type: ClusterComponentType = ClusterComponentType.CONSENSUS_MODULE) {
    const { time, driver } = this;
    this.mark('/cluster', ClusterMarkFile.FILENAME, type);
    const aeron = Aeron.connectBlocking({
      platform: time.platform,
      aeronDirectoryName: '/driver',
      useConductorAgentInvoker: true,
    });
    const ids = [aeron.asyncAddSubscription('aeron:ipc', 105), aeron.asyncAddPublication('aeron:ipc', 104)] as const;
    driver.doWork();
    const [subscription, publication] = [aeron.getSubscription(ids[0])!, aeron.getPublication(ids[1])!];
    time.minParkNs = MS;
    time.onPark = () => {
      assert(time.nowNs < 1000 * SECOND, 'the tool ends');
      driver.doWork();
      aeron.conductorAgentInvoker!.invoke();
      subscription.poll((buffer, offset, length) => {
        this.requests.push(Buffer.from(buffer.copyBytes(offset, length)));
        for (const answer of this.answer(buffer.getBigInt64(offset + 8))) {
          publication.offer(AtomicBuffer.copyOf(answer));
        }
      }, 10);
      this.work();
    };
  }

  mark(markFileDir: string, filename: string, type: ClusterComponentType): void {
    const { platform, nowMs } = this.time;
    platform.files.makeDirectories(markFileDir);
    const file = ClusterMarkFile.claim({
      platform,
      markFileDir,
      filename,
      type,
      errorBufferLength: 2 ** 20,
      timeoutMs: 1000,
      clusterId: 2,
      logger() {},
    });
    file.fill(DETAILS);
    file.signalReady(nowMs + 1000);
    file.close();
  }

  counter(typeId: number, value: number) {
    const counter = this.driver.counters.newCounter('of the member', typeId, (key) => key.putInt32(0, 2));
    counter.set(value);
    return counter;
  }

  /** Returns the exit code and the output of a command, which must close all files that it opens. */
  run(command: string, timeoutNs?: number, directory = '/cluster'): (number | string)[] {
    const { time } = this;
    const openFiles = () => time.openFiles.filter((path) => !path.endsWith('.logbuffer')).sort();
    const [startMs, before] = [time.nowMs, openFiles()];
    const lines: string[] = [];
    const exitCode = runClusterTool(time.platform, [directory, ...command.split(' ')], {
      out: (line) => lines.push(line),
      timeoutNs,
    });
    this.elapsedMs = time.nowMs - startMs;
    assert.deepEqual(openFiles(), before);
    return [exitCode, ...lines];
  }
}

describe('The cluster tool, with a running member,', () => {
  it('lists the members from the answer to its own query', () => {
    const member = new Member();
    const plain = (correlationId: bigint, leaderMemberId: number) =>
      encoded(C.ClusterMembersResponseEncoder, { correlationId, leaderMemberId });
    member.answer = (id) => [membersOf(id + 1n, 7), plain(id + 1n, 7), membersOf(id), membersOf(id + 1n, 7)];
    const listed = [0, 1].map(
      (id) =>
        `ClusterMember{id=${id}, isBallotSent=false, isLeader=${id === 1}, leadershipTermId=4, logPosition=64, candidateTermId=-1, catchupReplaySessionId=-1, ` +
        "correlationId=-1, timeOfLastAppendPositionNs=98, ingressEndpoint='a', consensusEndpoint='b', logEndpoint='c', catchupEndpoint='d', " +
        "archiveEndpoint='e', endpoints='a,b,c,d,e', publication=null, vote=null}",
    );
    assert.deepEqual(member.run('list-members'), [
      0,
      `currentTimeNs=99, leaderMemberId=1, memberId=1, activeMembers=[${listed.join(', ')}]`,
    ]);
    assert.deepEqual(member.requests, [
      encoded(C.ClusterMembersQueryEncoder, {
        correlationId: member.requests[0]!.readBigInt64LE(8),
        extended: C.BooleanType.TRUE,
      }),
    ]);
    assert(member.elapsedMs < 20);
    member.answer = (id) => [plain(id, 2)];
    assert.deepEqual(member.run('list-members'), [
      0,
      'currentTimeNs=-1, leaderMemberId=2, memberId=-1, activeMembers=null',
    ]);
  });

  it('waits for an answer for a second, or for its timeout', () => {
    const member = new Member();
    member.answer = () => [];
    assert.deepEqual(
      [member.run('list-members'), member.elapsedMs],
      [[255, 'timeout waiting for response from node'], 1001],
    );
    member.driver.intercept = ({ message }) => message['streamId'] === 105;
    assert.deepEqual(
      [member.run('suspend', 1200 * MS), member.elapsedMs],
      [[255, 'Timed out querying cluster.'], 1201],
    );
  });

  it('calls a member the leader only after its election', () => {
    const member = new Member();
    member.counter(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID, ClusterRole.LEADER);
    assert.match(member.run('is-leader').join(), /^255,.* has no consensus module with clusterId=2$/);
    const election = member.counter(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID, ElectionState.LEADER_READY);
    assert.deepEqual(member.run('is-leader'), [1]);
    election.set(ElectionState.CLOSED);
    assert.deepEqual(member.run('is-leader'), [0]);
  });

  for (const [name, state, snapshots, result] of [
    ['SUSPEND', 'SUSPENDED', 0, /^0,.*SUSPEND applied successfully$/],
    ['ABORT', 'CLOSED', 0, /^0,.*ABORT applied successfully$/],
    ['SHUTDOWN', 'CLOSED', 1, /^0,.*SHUTDOWN applied successfully$/],
    ['SHUTDOWN', 'CLOSED', 0, /^1,.*has stopped without a snapshot/],
    ['SHUTDOWN', 'ACTIVE', 1, /^1,.*exited or lost the leadership/],
  ] as const) {
    it(`waits for a running snapshot, and reports ${name} that leads to ${state} with ${snapshots} new snapshots`, () => {
      const member = new Member();
      const startMs = member.time.nowMs;
      member.toggle.set(SNAPSHOT);
      member.work = () => {
        if (member.time.nowMs === startMs + 100) {
          member.toggle.set(NEUTRAL);
        } else if (member.time.nowMs === startMs + 200) {
          assert(member.toggle.compareAndSet(ClusterControlToggle[name], ClusterControlToggle.INACTIVE));
          member.snapshots.set(snapshots);
          member.state.set(ConsensusModuleState[state]);
        }
      };
      assert.match(member.run(name.toLowerCase()).join(), result);
      assert.equal(member.elapsedMs, 200);
    });
  }

  for (const [name, timeoutNs, waitMs] of [
    ['SNAPSHOT', 0, 300_000],
    ['STANDBY_SNAPSHOT', 0, 300_000],
    ['RESUME', 0, 1000],
    ['RESUME', 5 * SECOND, 5000],
    ['VALIDATE_RECORDING_LOG', 0, 30_000],
  ] as const) {
    it(`waits up to ${waitMs} ms for the end of ${name}`, () => {
      const member = new Member();
      const command = name.toLowerCase().replaceAll('_', '-');
      const [toggle, code] =
        name === 'VALIDATE_RECORDING_LOG'
          ? [member.nodeToggle, NodeControlToggle[name]]
          : [member.toggle, ClusterControlToggle[name]];
      if (name === 'RESUME') {
        member.state.set(ConsensusModuleState.SUSPENDED);
        toggle.set(SUSPEND);
      }
      member.work = () => toggle.compareAndSet(code, NEUTRAL) && name === 'SNAPSHOT' && member.snapshots.increment();
      assert.deepEqual(member.run(command), [0, `Member [1]: ${name} applied successfully`]);
      member.work = () => {
        member.time.minParkNs = toggle.get() === code ? (waitMs / 50) * MS : MS;
      };
      assert.deepEqual(member.run(command, timeoutNs), [
        255,
        `Member [1]: Timed out after ${waitMs}ms waiting for ${name} to complete.`,
      ]);
      assert(member.elapsedMs > waitMs && member.elapsedMs < 1.1 * waitMs);
    });
  }

  it('says why a request is not carried out', () => {
    const member = new Member();
    for (const [change, exitCode, why] of [
      [
        () => Object.assign(member, { work: () => member.toggle.compareAndSet(SNAPSHOT, NEUTRAL) }),
        1,
        'SNAPSHOT failed, and the cluster continues without it; see why: aeron cluster-tool /cluster errors',
      ],
      [() => member.toggle.set(SUSPEND), 255, 'Failed to apply SNAPSHOT, current toggle value = SUSPEND'],
      [() => member.toggle.close(), 255, 'Failed to find control toggle'],
      [
        () => member.state.set(ConsensusModuleState.SUSPENDED),
        255,
        'Unable to SNAPSHOT as the state of the consensus module is SUSPENDED, but needs to be ACTIVE',
      ],
      [() => member.state.close(), 255, 'Unable to resolve state of consensus module.'],
      [
        () => Object.assign(member, { answer: (id: bigint) => [membersOf(id, 0)] }),
        255,
        'Current node is not the leader (leaderMemberId = 0), unable to SNAPSHOT',
      ],
    ] as const) {
      change();
      assert.deepEqual(member.run('snapshot'), [exitCode, `Member [1]: ${why}`]);
    }
    assert.deepEqual(
      member.run('validate-recording-log'),
      [255, 'Member [1]: Unable to resolve state of consensus module.'],
      'it needs no leader',
    );
  });

  it('repeats the request for a transfer of the leadership every 20 ms until it has ended', () => {
    for (const [command, memberId, last, expected] of [
      ['transfer-leadership 2', 2, C.ChangeStatus.DONE, [0, 'Member [1]: so it is']],
      [
        'transfer-leadership',
        -1,
        C.ChangeStatus.REFUSED,
        [255, 'Member [1]: unable to transfer the leadership: so it is'],
      ],
    ] as const) {
      const member = new Member();
      const times: number[] = [];
      member.answer = (correlationId) => [
        encoded(C.ChangeResponseEncoder, {
          correlationId,
          status: times.push(member.time.nowMs) < 3 ? C.ChangeStatus.UNDER_WAY : last,
          text: 'so it is',
        }),
        encoded(C.ChangeResponseEncoder, {
          correlationId: correlationId + 1n,
          status: C.ChangeStatus.NOT_LEADER,
          text: '',
        }),
      ];
      assert.deepEqual([member.run(command), times[2]! - times[1]!], [expected, 20]);
      const correlationId = member.requests[0]!.readBigInt64LE(8);
      const request = encoded(C.ChangeRequestEncoder, {
        correlationId,
        kind: C.ChangeKind.HAND_OVER,
        memberId,
        responseChannel: '',
        putEncodedCredentials: Uint8Array.of(),
        endpoints: '',
      });
      assert.deepEqual(member.requests, [request, request, request]);
    }
  });

  it('waits 3 s for the first answer about a transfer, and 45 s for the election, besides its timeout', () => {
    const member = new Member();
    member.time.minParkNs = 200 * MS;
    member.answer = () => [];
    assert.match(
      [member.run('transfer-leadership', SECOND), member.elapsedMs].join(),
      /^255,Member \[1\]: no answer\..*,4200$/,
    );
    member.answer = (correlationId) => [
      encoded(C.ChangeResponseEncoder, { correlationId, status: C.ChangeStatus.UNDER_WAY, text: '' }),
    ];
    assert.match(
      [member.run('transfer-leadership'), member.elapsedMs].join(),
      /^255,Member \[1\]: it has stepped down.*,45200$/,
    );
    for (const words of ['one', '1 2']) {
      assert.deepEqual(member.run(`transfer-leadership ${words}`), [
        255,
        `ERR: '${words}' must be the id of the member that is to lead, such as 1`,
      ]);
    }
  });

  it('prints and sets the time of the next query of a backup', () => {
    const member = new Member(ClusterComponentType.BACKUP);
    const { nowMs } = member.time;
    const deadline = member.counter(AeronCounters.CLUSTER_BACKUP_QUERY_DEADLINE_TYPE_ID, nowMs + 5000);
    const now = dateAndTime(nowMs);
    assert.deepEqual(member.run('backup-query'), [0, `${now} next: ${dateAndTime(nowMs + 5000)}`]);
    assert.deepEqual(
      [member.run('backup-query 9s'), deadline.get()],
      [[0, `${now} setting next: ${dateAndTime(nowMs + 9000)}`], nowMs + 9000],
    );
    member.time.platform.files.removeTree('/driver');
    assert.throws(() => member.run('backup-query'), { code: 'CNC_NOT_READY' });
  });

  it('prints the mark files and the error logs of the member and of its services', () => {
    const member = new Member();
    const { nowMs, platform } = member.time;
    member.mark('/services', ClusterMarkFile.filenameForService(0), ClusterComponentType.CONTAINER);
    const title = (type: string) =>
      `Type: ${type} ${timeOfDay(nowMs)} (start: ${dateAndTime(nowMs)}, activity: ${dateAndTime(nowMs + 1000)})`;
    const header = (type: string) =>
      `[MarkFileHeader](sbeTemplateId=200|sbeSchemaId=110|sbeSchemaVersion=2|sbeBlockLength=128):version=768|componentType=${type}|` +
      `activityTimestamp=${nowMs + 1000}|startTimestamp=${nowMs}|pid=${platform.processes.pid}|candidateTermId=-1|archiveStreamId=10|serviceStreamId=104|` +
      'consensusModuleStreamId=105|ingressStreamId=101|memberId=1|serviceId=-1|headerLength=8192|errorBufferLength=1048576|clusterId=2|' +
      "aeronDirectory='/driver'|controlChannel='aeron:ipc'|ingressChannel='aeron:udp'|serviceName='shop'|authenticator='guard'|servicesClusterDir='/services'";
    const service = ['INFO: mark file exists: /services/cluster-mark-service-0.dat', title('CONTAINER')];
    const log = ['Cluster component error log:', '\n0 distinct errors observed'];
    assert.deepEqual(member.run('describe'), [
      0,
      title('CONSENSUS_MODULE'),
      header('CONSENSUS_MODULE'),
      ...service,
      header('CONTAINER'),
    ]);
    assert.deepEqual(member.run('errors'), [
      0,
      title('CONSENSUS_MODULE'),
      ...log,
      '',
      'Aeron driver error log (directory: /driver):',
      log[1],
      ...service,
      ...log,
    ]);
    assert.deepEqual(member.run('errors', 0, '/services'), [0, ...service, ...log]);
  });

  it('aligns its commands in the help, which the command line shows too', () => {
    const [, ...help] = new Member().run('help');
    assert.deepEqual(CLUSTER_TOOL, {
      help: help.join('\n'),
      commands: help.slice(1).map((line) => `${line}`.slice(0, 33).trim()),
    });
  });

  it('seeds a recording log with the latest snapshots of all services, at position 0', () => {
    const member = new Member();
    const log = new RecordingLog(member.time.platform, '/cluster', true);
    [1, 0, -1, 1, 0, -1].forEach((serviceId, recordingId) => {
      log.appendSnapshot({
        recordingId,
        serviceId,
        leadershipTermId: 4,
        termBaseLogPosition: 32,
        logPosition: recordingId < 3 ? 64 : 96,
        timestamp: 1n,
      });
    });
    log.close();
    for (const _ of ['once', 'again']) {
      assert.deepEqual(member.run('seed-recording-log-from-snapshot'), [0]);
      const seeds = RecordingLog.read(member.time.platform, '/cluster');
      assert.deepEqual(
        seeds.map((each) => [each.recordingId, each.termBaseLogPosition, each.logPosition]),
        [
          [3, 0, 0],
          [4, 0, 0],
          [5, 0, 0],
        ],
      );
    }
  });

  it('considers a driver dead after 10 s of silence, or after 2.1 s if its process cannot be seen', () => {
    for (const [isAlive, ageMs, timeoutMs, expected] of [
      [true, 10_000, 0, undefined],
      [true, 10_001, 0, 10_001],
      [true, 10_001, 50, 10_051],
      [false, 0, 0, 2110],
      [false, 1, 0, 2101],
    ] as const) {
      const time = new ManualPlatform();
      const driver = new FakeDriver(time.platform, '/driver');
      const platform = derivedPlatform(time.platform, {
        processes: { ...time.platform.processes, isAlive: () => isAlive },
      });
      const check = () => refuseDeadDriver(platform, '/driver', timeoutMs);
      const ofDriver = [...time.openFiles];
      time.nowNs += ageMs * MS;
      expected === undefined ? check() : assert.throws(check, new RegExp(`heartbeat is ${expected} ms old`));
      driver.shutDown();
      assert.throws(check, /no driver heartbeat detected/);
      assert.deepEqual(time.openFiles, ofDriver);
    }
  });
});
