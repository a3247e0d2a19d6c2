import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode, RecordingSignal, SourceLocation } from '../../../../src/archive/client/mod.ts';
import { Publication } from '../../../../src/client/internal.ts';
import {
  CloseReason,
  ClusterAction,
  ClusterSessionEncoder,
  ClusterTimeUnit,
  ConsensusModuleEncoder,
  PendingMessageTrackerEncoder,
  SnapshotMark,
  SnapshotMarkerEncoder,
  TimerEncoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { SessionTable } from '../../../../src/cluster/consensus/clients/session-table.ts';
import { ControlToggles } from '../../../../src/cluster/consensus/handlers/control-toggles.ts';
import { LogHandler } from '../../../../src/cluster/consensus/handlers/log-handler.ts';
import { RecordingCopier } from '../../../../src/cluster/consensus/log/recording-copier.ts';
import { validateRecordingLog } from '../../../../src/cluster/consensus/log/validate-recording-log.ts';
import { Compatibility } from '../../../../src/cluster/consensus/member/compatibility.ts';
import { Room } from '../../../../src/cluster/consensus/member/disk-room.ts';
import type { ConsensusModuleOptions } from '../../../../src/cluster/consensus/options.ts';
import { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';
import { Services } from '../../../../src/cluster/consensus/services/services.ts';
import { Purger } from '../../../../src/cluster/consensus/snapshots/purger.ts';
import { recordSnapshot, type SnapshotAt } from '../../../../src/cluster/consensus/snapshots/record-snapshot.ts';
import { encodeSnapshot, type OpenSnapshot } from '../../../../src/cluster/consensus/snapshots/snapshot-encoder.ts';
import { SnapshotLoader } from '../../../../src/cluster/consensus/snapshots/snapshot-loader.ts';
import { SnapshotTaker } from '../../../../src/cluster/consensus/snapshots/snapshot-taker.ts';
import { IGNORING_SNAPSHOT } from '../../../../src/cluster/consensus/start/find-damage.ts';
import { ClusterControlToggle, ConsensusModuleState, SNAPSHOT_FOLLOWS } from '../../../../src/cluster/protocol/mod.ts';
import { ModuleReplica } from '../../../../src/cluster/standby/module-replica.ts';
import { PlatformError } from '../../../../src/platform/mod.ts';
import { SessionsUnderTest } from '../clients/session-fakes.ts';
import { fakeNode, memberListAt, messagesOf, moduleSnapshot, snapshotOf } from '../fake-node.ts';
import { doing, drain, fakeBase, finish, newCounter, throwing, waiting } from '../fake-parts.ts';
import { encoded, FakeStream } from '../fake-streams.ts';

const { ACTIVE, CLOSED, SNAPSHOT, TERMINATING } = ConsensusModuleState;
const Toggle = ClusterControlToggle;

describe('a snapshot of two services', () => {
  function setUp(terminationPosition?: number) {
    const base = fakeBase({ snapshotsInBackground: true, appVersion: 33 });
    const { calls } = base;
    const recorded: Uint8Array[] = [];
    const parts = {
      ...base,
      controlToggle: newCounter(Toggle.SNAPSHOT),
      duration: { begin: calls.method('began'), end: calls.method('ended') },
      services: new Services({
        ...base,
        serviceCount: 2,
        proxy: { terminationPosition: calls.method('terminate', true) },
      } as never),
      replicated: new ReplicatedState(new SessionTable(), 2),
      sessions: { updateTimeOfLastActivity: calls.method('extend sessions') },
      record: ({ acks, ...at }: SnapshotAt, open: OpenSnapshot) =>
        doing(() => {
          recorded.push(...messagesOf(open.end([])));
          calls.step({ ...at, recordings: acks.map(({ relevantId }) => relevantId) });
        }),
      discard: calls.method('discard', () => doing(() => {})),
    };
    const snapshots = new SnapshotTaker(parts as never);
    let ackId = 0;
    const ack = (logPosition: number, ...recordingIds: number[]) => {
      for (const [serviceId, relevantId] of recordingIds.entries()) {
        parts.services.onAck(serviceId, { ackId, logPosition, relevantId });
        snapshots.onServiceAck(logPosition, 9n);
      }
      ackId++;
    };
    snapshots.begin('asked', 4, terminationPosition);
    calls.expect(['began', base.clock.nowNs]);
    return Object.assign(parts, {
      ack,
      recorded,
      snapshots,
      status: () => [base.state.value, parts.controlToggle.get()],
    });
  }
  const taken = [
    { logPosition: 900, leadershipTermId: 4, timestamp: 9n, recordings: [1, 2] },
    { type: 'snapshotEnded', logPosition: 900 },
  ];
  const failed = { type: 'snapshotEnded', logPosition: -1 };
  const ended = [['ended', 100 * SECOND_NS], ['extend sessions']];

  it('is recorded when both have answered, and the cluster continues if the leader that wanted to end it was replaced', () => {
    const { ack, calls, procedures, recorded, snapshots, status } = setUp(900);
    snapshots.onLeadershipEnd();
    ack(900, 1, 2);
    assert.deepEqual([status(), calls.take()], [[SNAPSHOT, Toggle.SNAPSHOT], []]);
    drain(procedures);
    calls.expect(...taken, ...ended);
    assert.deepEqual(status(), [ACTIVE, Toggle.NEUTRAL]);
    assert.deepEqual(
      recorded[0],
      encoded(SnapshotMarkerEncoder, {
        typeId: 1n,
        logPosition: 900,
        leadershipTermId: 4,
        mark: SnapshotMark.BEGIN,
        timeUnit: ClusterTimeUnit.MILLIS,
        appVersion: 33,
      }),
    );
  });

  it('is followed by the end of the services in a shutdown', () => {
    const { ack, calls, procedures, state } = setUp(900);
    ack(900, 1, 2);
    drain(procedures);
    calls.expect(...taken, ...ended, ['terminate', 900, true], { type: 'servicesTerminating' });
    assert.equal(state.value, TERMINATING);
  });

  it('is taken once in the background when an operator asks for one of the standbys', () => {
    const member = setUp();
    const { ack, background, controlToggle, procedures, snapshots, status } = member;
    ack(800, 1, 2);
    drain(procedures);
    const log = { position: 900, appendClusterAction: () => true };
    const toggles = new ControlToggles({ ...member, log } as never);
    controlToggle.set(Toggle.STANDBY_SNAPSHOT);
    toggles.checkCluster();
    assert.equal(member.state.value, SNAPSHOT);
    ack(900, SNAPSHOT_FOLLOWS, 4);
    snapshots.onLaterRecording(0, 900, 3);
    drain(background);
    toggles.checkCluster();
    assert.deepEqual(status(), [ACTIVE, Toggle.NEUTRAL]);
  });

  it('is discarded when one of them fails', () => {
    const { ack, calls, procedures } = setUp();
    ack(900, 1, -1);
    drain(procedures);
    calls.expect(/service=1 failed to take snapshot/, ['discard', [1, -1]], failed, ['extend sessions']);
  });

  it('ends the member when the disk fails', () => {
    const member = setUp();
    member.record = throwing(new PlatformError('EIO', 'write', 'broken'));
    member.ack(900, 1, 2);
    assert.throws(() => drain(member.procedures), { code: 'AGENT_TERMINATION' });
    member.calls.expect(/failed to take snapshot: broken/, failed, ['extend sessions']);
    assert.equal(member.state.value, CLOSED);
  });

  for (const [outcome, recordingId, expected] of [
    ['recorded', 2, taken],
    ['discarded', -1, [/service=1 failed/, ['discard', [1, -1]], failed]],
  ] as const) {
    it(`is ${outcome} after their copies have finished, while the member continues and skips the next one`, () => {
      const { ack, background, calls, procedures, snapshots, status } = setUp();
      ack(900, SNAPSHOT_FOLLOWS, SNAPSHOT_FOLLOWS);
      calls.expect(...ended);
      assert.deepEqual(status(), [ACTIVE, Toggle.SNAPSHOT]);
      snapshots.begin('asked again', 4);
      ack(1000, -1, -1);
      drain(procedures);
      snapshots.onLaterRecording(0, 800, 7);
      snapshots.onLaterRecording(1, 900, recordingId);
      drain(background);
      calls.expect(['began', 100 * SECOND_NS], ['discard', [-1, -1]], failed, ['extend sessions'], ['discard', [7]]);
      snapshots.onLaterRecording(0, 900, 1);
      drain(background);
      calls.expect(...expected);
      assert.deepEqual([status(), snapshots.isUnfinished], [[ACTIVE, Toggle.NEUTRAL], false]);
    });
  }
});

describe('the recording of a snapshot', () => {
  function setUp() {
    const node = fakeNode({ serviceCount: 2 });
    const snapshotCount = newCounter();
    node.recordingLog.appendTerm(0, 4, 200, 8n);
    for (const id of [0, 1, 2, 3]) {
      node.store(
        id,
        106,
        ['1234', '56789'].map((text) => new TextEncoder().encode(text)),
      );
    }
    const replicated = new ReplicatedState(new SessionTable(), 2);
    for (let id = 0n; id < 300n; id++) {
      replicated.timers.load(id, id);
    }
    const at = {
      logPosition: 900,
      leadershipTermId: 4,
      timestamp: 9n,
      acks: [1, 2].map((relevantId) => ({ relevantId, ackId: 1, logPosition: 900 })),
    };
    const open = encodeSnapshot({ ...at, timeUnit: ClusterTimeUnit.MILLIS, appVersion: 1 }, replicated.content);
    const steps = waiting(
      recordSnapshot({ ...node, snapshotCount, recording: node.snapshotRecording } as never, at, open),
    );
    node.calls.expect([
      'archive.startRecording',
      'aeron:ipc?alias=snapshot|session-id=7',
      107,
      SourceLocation.LOCAL,
      true,
    ]);
    return { ...node, snapshotCount, steps, counter: node.showRecording(3), publication: node.publications[0]! };
  }

  it('is written in batches, has the checksums of the services, and is entered when the archive has all of it', () => {
    const {
      counter,
      entries,
      openChannels,
      planner,
      publication,
      snapshotCount,
      snapshotRecording,
      steps,
      store,
      synced,
    } = setUp();
    publication.refusals = [Publication.BACK_PRESSURED, Publication.ADMIN_ACTION];
    for (const count of [0, 0, 50, 100]) {
      steps.next();
      assert.equal(publication.sent.length, count);
    }
    waiting(steps);
    counter.set(publication.position);
    finish(steps);
    assert.deepEqual(
      entries().slice(1),
      [
        [2, 1],
        [1, 0],
        [3, -1],
      ].map(([id, serviceId]) => ['snapshot', id, 4, 200, 900, 9n, serviceId]),
    );
    assert.deepEqual([synced, snapshotCount.get(), planner.plan!.snapshots.length], [[4], 1, 3]);
    store(3, 107, publication.sent);
    // The check value of CRC-32C, for the digits from 1 to 9.
    assert.deepEqual(
      finish(snapshotRecording.load(3, IGNORING_SNAPSHOT)),
      [0, 1].map((serviceId) => ({ serviceId, length: 200, checksum: 0xe306_9283 | 0 })),
    );
    assert.deepEqual(openChannels(), []);
  });

  it('is deleted with those of the services when the archive stops it, as far as that is possible', () => {
    const { calls, counter, entries, recordings, steps } = setUp();
    waiting(steps);
    counter.close();
    recordings.delete(2);
    assert.throws(() => finish(steps), /recording has stopped unexpectedly: 3/);
    calls.expect(['archive.purgeRecording', 1], /unknown recording 2/, ['archive.purgeRecording', 3]);
    assert.equal(entries().length, 1);
  });

  it('fails when it loses its connection to the archive', () => {
    const { publication, steps } = setUp();
    publication.refusals = [Publication.NOT_CONNECTED];
    assert.throws(() => finish(steps), /the snapshot cannot be written/);
  });
});

describe('the copy of a snapshot from another archive', () => {
  function setUp() {
    const node = fakeNode();
    const parts = { ...node, snapshotCount: newCounter(), signalListeners: new Set<(event: object) => void>() };
    const signal = (...signals: RecordingSignal[]) => {
      for (const listener of parts.signalListeners) {
        for (const each of signals) {
          listener({ signal: each, correlationId: 60, recordingId: 4, position: -1 });
        }
      }
    };
    node.store(4, 107, []);
    const copier = new RecordingCopier(parts as never);
    return {
      ...parts,
      copier,
      signal,
      steps: waiting(copier.copySnapshots('b:5', [snapshotOf(8, -1, 900)], 'STANDBY_SNAPSHOT')),
    };
  }

  it('is continued when it ends early, and then entered, synced and counted', () => {
    const { calls, copier, entries, signal, signalListeners, snapshotCount, steps, synced } = setUp();
    signal(RecordingSignal.REPLICATE_END);
    waiting(steps);
    signal(RecordingSignal.SYNC, RecordingSignal.REPLICATE_END);
    copier.enterSnapshots(finish(steps));
    calls.expect(
      ...[{}, { dstRecordingId: 4 }].map((more) => [
        'archive.replicate',
        8,
        10,
        'aeron:udp?endpoint=b:5',
        { ...more, replicationChannel: 'aeron:udp?endpoint=a:0', replicationSessionId: 40 },
      ]),
    );
    assert.deepEqual(
      [entries(), synced, snapshotCount.get(), signalListeners.size],
      [[['snapshot', 4, 0, 0, 900, 9n, -1]], [1], 1, 0],
    );
  });

  it('answers for the errors of the archive after it has failed, until it is deleted', () => {
    const { background, clock, copier, recordings, signal, signalListeners, steps } = setUp();
    const isKnown = (id: number) => copier.isKnown(new ArchiveError('failed', ArchiveErrorCode.GENERIC, id));
    clock.nowNs += 11 * SECOND_NS;
    assert.throws(() => finish(steps), { code: 'REPLICATION_FAILED' });
    assert.deepEqual([isKnown(60), isKnown(61)], [true, false]);
    signal(RecordingSignal.EXTEND);
    drain(background);
    finish(copier.purge(4));
    assert.deepEqual([isKnown(60), recordings.size, signalListeners.size], [false, 0, 0]);
  });
});

describe('old snapshots', () => {
  /** The log is recording 0, 1 is not listed, and 2 to 4 are snapshots. */
  function setUp(options: ConsensusModuleOptions = {}) {
    const node = fakeNode({ purgeLog: true, ...options });
    node.store(0, 100, []).stopPosition = 500_000;
    node.store(1, 107, []);
    node.recordingLog.appendTerm(0, 0, 0, 8n);
    for (const id of [2, 3, 4]) {
      node.store(id, 107, []);
      node.recordingLog.appendSnapshot(snapshotOf(id, -1, id * 30_000));
    }
    const parts = {
      ...node,
      core: { keepsLog: false },
      disk: { room: Room.PLENTY as Room },
      snapshotCount: newCounter(),
    };
    const purger = new Purger(parts as never);
    /** Returns whether a purge was tried. */
    const poll = (afterNs = 0) => {
      node.clock.nowNs += afterNs;
      purger.poll(node.clock.nowNs);
      const isTried = !node.background.isEmpty;
      drain(node.background);
      return isTried;
    };
    return {
      ...parts,
      poll,
      stored: () => [...node.recordings.keys()],
      listed: () => node.entries().map(([, id]) => id),
    };
  }

  it('are purged at the start and after each snapshot, but while a member copies only when space is short', () => {
    const { core, disk, listed, poll, recording, snapshotCount, stored } = setUp();
    assert.deepEqual(
      [poll(), poll(60 * SECOND_NS), stored(), listed(), recording.startPosition],
      [true, false, [0, 1, 3, 4], [0, 3, 4], 65_536],
    );
    snapshotCount.set(1);
    assert(poll());
    core.keepsLog = true;
    disk.room = Room.LOW;
    assert(!poll());
    disk.room = Room.SHORT;
    assert.deepEqual([poll(), poll(), listed()], [true, false, [0, 4]]);
  });

  it('are purged only with purgeLog, and unlisted recordings only on request', () => {
    const { poll, stored } = setUp({ purgeUnlistedRecordings: true });
    assert.deepEqual([setUp({ purgeLog: false }).poll(), poll(), stored()], [false, true, [0, 3, 4]]);
  });

  it('are tried again five seconds after a failure, unless the disk is broken', () => {
    const { archive, calls, poll, snapshotCount } = setUp();
    const { listRecordings: list } = archive;
    archive.listRecordings = throwing(new Error('busy'));
    poll();
    calls.expect(/not purged, which is tried again: busy/);
    archive.listRecordings = list;
    assert.deepEqual([poll(5 * SECOND_NS - 1), poll(1), poll(5 * SECOND_NS)], [false, true, false]);
    archive.listRecordings = throwing(new PlatformError('EIO', 'write', 'broken'));
    snapshotCount.set(1);
    assert.throws(poll, { code: 'AGENT_TERMINATION' });
  });

  it('stay while they are replayed, which is stopped when space is scarce and there is no election', () => {
    const { archive, calls, disk, listed, poll, view } = setUp();
    archive.purgeRecording = () => doing(throwing(new ArchiveError('replay in progress')));
    for (const [room, isInElection, expected] of [
      [Room.SHORT, false, []],
      [Room.SCARCE, true, []],
      [Room.SCARCE, false, [/replays of recording 2 are stopped/, ['archive.stopAllReplays', 2]]],
    ] as const) {
      disk.room = room;
      view.isInElection = isInElection;
      assert.deepEqual([poll(5 * SECOND_NS), listed()], [true, [0, 2, 3, 4]]);
      calls.expect(...expected);
    }
  });

  it('are invalidated on request when the archive does not know them, and not for its other errors', () => {
    const member = setUp();
    const { archive, calls, listed, planner, recordings, synced } = member;
    const validate = () => finish(validateRecordingLog({ ...member, events: { log: calls.method('event') } } as never));
    recordings.delete(4);
    validate();
    calls.expect([
      'event',
      'SNAPSHOT_ENTRY_INVALIDATION',
      { memberId: 0, entryIndex: 3, recordingId: 4, logPosition: 120_000, serviceId: -1 },
    ]);
    archive.getStartPosition = throwing(new ArchiveError('busy'));
    assert.throws(validate, /busy/);
    assert.deepEqual([listed(), synced, planner.plan!.snapshots[0]!.recordingId], [[0, 2, 3], [4], 3]);
  });
});

describe('the state in a snapshot', () => {
  function follower() {
    const base = fakeBase();
    const { sessions } = new SessionsUnderTest();
    const replicated = new ReplicatedState(sessions.table, 2);
    const listener = new LogHandler({
      ...base,
      sessions,
      replicated,
      snapshots: { begin: base.calls.method('begin') },
      compatibility: new Compatibility(base.context),
      events: { log: base.calls.method('event') },
    } as never);
    return { ...base, listener, replicated };
  }

  function standby() {
    const listener = new ModuleReplica(2);
    return { listener, replicated: listener.state };
  }

  for (const create of [follower, standby]) {
    it(`is what a ${create.name} has applied from the log, and the same after it is loaded`, () => {
      const { listener, replicated } = create();
      const session = {
        correlationId: 4n,
        responseStreamId: 102,
        responseChannel: `aeron:ipc?alias=${'x'.repeat(9000)}`,
      };
      for (const id of [3, 4]) {
        listener.onReplaySessionOpen({ ...session, clusterSessionId: id, logPosition: 100 * id });
        replicated.timers.schedule(BigInt(id), 50n, undefined);
        replicated.enqueueMessage(1, AtomicBuffer.allocate(24_000), 0, 24_000);
      }
      const firstId = -(2n ** 63n) + 2n ** 56n + 1n;
      listener.onReplaySessionClose(4, CloseReason.TIMEOUT);
      listener.onReplayTimerEvent(4n, 50n, 600);
      listener.onReplayServiceMessage(firstId);
      listener.onMemberList(memberListAt(800));
      const messages = moduleSnapshot(900, [], replicated);
      const none = { nextServiceSessionId: 1n - 2n ** 63n, logServiceSessionId: -(2n ** 63n) };
      assert.deepEqual(messages.slice(1, 6), [
        encoded(ConsensusModuleEncoder, { nextSessionId: 5, ...none }),
        encoded(ClusterSessionEncoder, {
          ...session,
          clusterSessionId: 3,
          openedLogPosition: 300,
          timeOfLastActivity: -1n,
          closeReason: CloseReason.NULL_VAL,
        }),
        encoded(TimerEncoder, { correlationId: 3n, deadline: 50n }),
        encoded(PendingMessageTrackerEncoder, { ...none, serviceId: 0 }),
        encoded(PendingMessageTrackerEncoder, {
          nextServiceSessionId: firstId + 2n,
          logServiceSessionId: firstId,
          pendingMessageCapacity: 24_040,
          serviceId: 1,
        }),
      ]);
      const next = create();
      new SnapshotLoader(new FakeStream(...messages) as never, next.listener).poll();
      assert.deepEqual(next.replicated.memberList, memberListAt(800));
      assert.deepEqual(moduleSnapshot(900, [], next.replicated), messages);
    });

    it(`of a release with only one service gives a ${create.name} the counts of that service`, () => {
      const { listener, replicated } = create();
      listener.onLoadState({ nextSessionId: 1, nextServiceSessionId: -5n, logServiceSessionId: -6n });
      assert.deepEqual(
        { ...replicated.pendingMessages(0) },
        { serviceId: 0, nextServiceSessionId: -5n, logServiceSessionId: -6n },
      );
    });
  }

  it('is not taken by a follower for other actions, or when it is left to standbys', () => {
    const { calls, listener, state } = follower();
    for (const [action, flags, after] of [
      [ClusterAction.SUSPEND, 0, ConsensusModuleState.SUSPENDED],
      [ClusterAction.RESUME, 0, ACTIVE],
      [ClusterAction.SNAPSHOT, 1, ACTIVE],
    ] as const) {
      listener.onReplayClusterAction(5, 900, 9n, action, flags);
      assert.equal(state.value, after);
    }
    const term = { leadershipTermId: 6, logPosition: 1000, timestamp: 9n, termBaseLogPosition: 900 };
    listener.onReplayNewLeadershipTermEvent({ ...term, timeUnit: ClusterTimeUnit.MILLIS, appVersion: 2 });
    calls.expect(
      [
        'event',
        'REPLAY_NEW_LEADERSHIP_TERM',
        { ...term, memberId: 0, isInElection: false, timeUnit: 'MILLISECONDS', appVersion: 2 },
      ],
      { type: 'termReplayed', ...term },
    );
  });
});
