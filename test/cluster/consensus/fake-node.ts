import assert from 'node:assert/strict';
import { AtomicBuffer, AtomicCounter, CountersManager, SECOND_NS } from '../../../src/agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../../src/archive/client/mod.ts';
import {
  ClusterAction,
  ClusterActionRequestEncoder,
  ClusterTimeUnit,
  MemberListEncoder,
  NewLeadershipTermEventEncoder,
  SessionMessageHeaderEncoder,
} from '../../../src/cluster/codecs/mod.ts';
import { SessionTable } from '../../../src/cluster/consensus/clients/session-table.ts';
import type { MemberList } from '../../../src/cluster/consensus/core/member-list.ts';
import { LogRecording } from '../../../src/cluster/consensus/log/log-recording.ts';
import { RecoveryPlanner } from '../../../src/cluster/consensus/log/recovery-planner.ts';
import type { ConsensusModuleOptions } from '../../../src/cluster/consensus/options.ts';
import { ReplicatedState } from '../../../src/cluster/consensus/replicated/replicated-state.ts';
import {
  type EncodedMessages,
  encodeSnapshot,
  type ServiceChecksum,
} from '../../../src/cluster/consensus/snapshots/snapshot-encoder.ts';
import { SnapshotRecording } from '../../../src/cluster/consensus/snapshots/snapshot-recording.ts';
import { EntryType, RecordingLog, type Snapshot } from '../../../src/cluster/files/mod.ts';
import { AeronCounters } from '../../../src/protocol/internal.ts';
import { fakeBase, THREE_MEMBERS, throwing } from './fake-parts.ts';
import { answered } from './fake-requests.ts';
import { encoded, FakePublication, FakeStream } from './fake-streams.ts';

export interface FakeRecording {
  streamId: number;
  startPosition: number;
  stopPosition: number;
  messages: Uint8Array[];
}

/**
 * The shared parts of a member, with a recording log, and with an Aeron client and an archive that answer at once. Requests
 * that change the archive are noted in `calls`.
 */
export function fakeNode(options: ConsensusModuleOptions = {}) {
  const base = fakeBase(options);
  const { calls, clock, platform } = base;
  const countersReader = new CountersManager(AtomicBuffer.allocate(8192), AtomicBuffer.allocate(2048), clock);
  const subscriptions: FakeStream[] = [];
  const publications: FakePublication[] = [];
  const recordings = new Map<number, FakeRecording>();
  /** The recording id, the position and the length of each replay. */
  const replays: (number | undefined)[][] = [];
  let replayed: Partial<FakeStream> = {};
  const destinations = calls.part('aeron', { asyncAddDestination: 1, asyncRemoveDestination: 2 });
  const addPublication = (channel: string, streamId: number) =>
    publications.push(Object.assign(new FakePublication(), { channel, streamId }, destinations)) - 1;
  const aeron = {
    countersReader,
    isClosed: false,
    nextCorrelationId: () => 40,
    isCommandActive: () => false,
    asyncAddSubscription(channel: string, streamId: number) {
      subscriptions.push(Object.assign(new FakeStream(), { channel, streamId }, destinations, replayed));
      replayed = {};
      return subscriptions.length - 1;
    },
    getSubscription: (id: number) => subscriptions[id],
    asyncRemoveSubscription: (id: number) => subscriptions[id]!.close(),
    asyncAddPublication: addPublication,
    asyncAddExclusivePublication: addPublication,
    getPublication: (id: number) => publications[id],
    getExclusivePublication: (id: number) => publications[id],
    asyncRemovePublication: (id: number) => publications[id]!.close(),
    asyncAddCounter: (typeId: number, label: string, key: Uint8Array) => countersReader.allocate(label, typeId, key),
    getCounter: (id: number) => new AtomicCounter(countersReader.valuesBuffer, id),
    asyncRemoveCounter: (id: number) => countersReader.free(id),
  };
  const find = (id: number) =>
    recordings.get(id) ?? throwing(new ArchiveError(`unknown recording ${id}`, ArchiveErrorCode.UNKNOWN_RECORDING))();
  const list = (ids: number[], consumer: (descriptor: object) => void) => {
    for (const recordingId of ids) {
      consumer({
        ...find(recordingId),
        recordingId,
        initialTermId: 3,
        termBufferLength: 65_536,
        segmentFileLength: 65_536,
        mtuLength: 1408,
      });
    }
    return answered(ids.length);
  };
  const archive = {
    archiveId: 0n,
    lastCorrelationId: 99,
    context: { aeron, platform, messageTimeoutNs: SECOND_NS, controlRequestStreamId: 10 },
    getStartPosition: (id: number) => answered(find(id).startPosition),
    getStopPosition: (id: number) => answered(find(id).stopPosition),
    getMaxRecordedPosition: (id: number) => answered(find(id).stopPosition),
    listRecording: (id: number, consumer: () => void) => list(recordings.has(id) ? [id] : [], consumer),
    listRecordings: (_from: number, _count: number, consumer: () => void) => list([...recordings.keys()], consumer),
    startReplay(
      id: number,
      channel: string,
      streamId: number,
      { position, length }: { position: number; length?: number },
    ) {
      assert.deepEqual([channel, streamId], ['aeron:ipc', 103]);
      const { messages, startPosition, stopPosition } = find(id);
      const first = (position - startPosition) / 100;
      replays.push([id, position, length]);
      replayed = {
        messages: messages.slice(first, length === undefined ? undefined : first + length / 100),
        position,
        joinPosition: position,
        // The replay of a recording that has lost messages ends early.
        isClosed: startPosition + 100 * messages.length < stopPosition,
      };
      return answered(7n);
    },
    ...calls.part('archive', {
      startRecording: answered(21),
      extendRecording: answered(22),
      tryStopRecording: answered(true),
      tryStopRecordingByIdentity: answered(false),
      stopAllReplays: answered(0),
      truncateRecording: answered(0),
      replicate: answered(60),
      tryStopReplication: answered(true),
      detachSegments: answered(0),
      deleteDetachedSegments: answered(0),
      purgeRecording: (id: number) => answered(recordings.delete(id)),
      close: undefined,
    }),
  };
  const recordingLog = new RecordingLog(platform, '/cluster', true);
  const force = recordingLog.force.bind(recordingLog);
  /** The number of entries that the recording log had at each sync. */
  const synced: number[] = [];
  recordingLog.force = (level) => {
    synced.push(recordingLog.entries.length);
    force(level);
  };
  const recording = new LogRecording(aeron as never, archive as never, recordingLog);
  return {
    ...base,
    aeron,
    archive,
    countersReader,
    publications,
    subscriptions,
    recordings,
    replays,
    recordingLog,
    synced,
    recording,
    planner: new RecoveryPlanner(archive as never, recordingLog, recording, base.context.serviceCount),
    snapshotRecording: new SnapshotRecording(aeron as never, archive as never, base.context),
    /** Puts a stopped recording into the archive. */
    store(id: number, streamId: number, messages: Uint8Array[], startPosition = 0): FakeRecording {
      recordings.set(id, { streamId, messages, startPosition, stopPosition: startPosition + 100 * messages.length });
      return find(id);
    },
    /** Adds the counter with which the archive shows that it records session 7. */
    showRecording(id: number, position = 0, registrationId = 55): AtomicCounter {
      const key = AtomicBuffer.allocate(24);
      key.putInt64(0, id);
      key.putInt32(8, 7);
      const counter = countersReader.newCounter('rec-pos', AeronCounters.ARCHIVE_RECORDING_POSITION_TYPE_ID, key.u8);
      countersReader.setCounterRegistrationId(counter.id, registrationId);
      counter.set(position);
      return counter;
    },
    /** The channels of the subscriptions and publications that are not closed. */
    openChannels: () =>
      [...subscriptions, ...publications].filter(({ isClosed }) => !isClosed).map(({ channel }) => channel),
    /** The valid entries of the recording log: kind, recording, term, its base position, position, time and service. */
    entries: () =>
      recordingLog.entries
        .filter(({ isValid }) => isValid)
        .map((entry) => [
          entry.type === EntryType.TERM ? 'term' : 'snapshot',
          entry.recordingId,
          entry.leadershipTermId,
          entry.termBaseLogPosition,
          entry.logPosition,
          entry.timestamp,
          entry.serviceId,
        ]),
  };
}

/** The entry of a snapshot in term 0. */
export function snapshotOf(recordingId: number, serviceId: number, logPosition: number): Snapshot {
  return { recordingId, leadershipTermId: 0, termBaseLogPosition: 0, logPosition, timestamp: 9n, serviceId };
}

/** The messages of the snapshot of a consensus module. */
export function moduleSnapshot(
  logPosition: number,
  services: readonly ServiceChecksum[] = [],
  state = new ReplicatedState(new SessionTable(), 1),
): Uint8Array[] {
  const marks = { logPosition, leadershipTermId: 0, timeUnit: ClusterTimeUnit.MILLIS, appVersion: 1 };
  return messagesOf(encodeSnapshot(marks, state.content).end(services));
}

export function messagesOf({ buffer, ends }: EncodedMessages): Uint8Array[] {
  return ends.map((end, i) => buffer.u8.slice(ends[i - 1] ?? 0, end));
}

/** Entries of the log. */
export const LogEntries = {
  term: (leadershipTermId: number, termBaseLogPosition: number) =>
    encoded(NewLeadershipTermEventEncoder, { leadershipTermId, termBaseLogPosition, timestamp: 8n }),
  message: () => encoded(SessionMessageHeaderEncoder, { clusterSessionId: 1n }),
  snapshot: (leadershipTermId: number, logPosition: number, flags = 0) =>
    encoded(ClusterActionRequestEncoder, {
      leadershipTermId,
      logPosition,
      timestamp: 9n,
      action: ClusterAction.SNAPSHOT,
      flags,
    }),
  members: (logPosition: number) => encoded(MemberListEncoder, memberListAt(logPosition)),
};

export function memberListAt(logPosition: number): MemberList {
  return { leadershipTermId: 0, logPosition, origin: 6, members: THREE_MEMBERS };
}
