import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, rethrowingErrorHandler } from '../../src/agrona/mod.ts';
import { ArchiveMarkFile, CatalogEntry } from '../../src/archive/server/mod.ts';
import * as C from '../../src/cluster/codecs/mod.ts';
import { type EntryFields, EntryType, MemberDirectory } from '../../src/cluster/files/mod.ts';
import { type Cluster, type ClusteredService, ClusterRole } from '../../src/cluster/service/mod.ts';
import { ArchiveCopy } from '../../src/operations/backup/archive-copy.ts';
import { readState, writeMember } from '../../src/operations/backup/mod.ts';
import { writeRecordingLog } from '../../src/operations/backup/saved-state.ts';
import type { Platform } from '../../src/platform/mod.ts';
import { foreignSnapshots, ReplayComparison } from '../../src/replay/determinism/find-difference.ts';
import { type ReplayReport, type ReplayRequest, replayMember } from '../../src/replay/determinism/replay-member.ts';
import { LogCopy, lastEntry, MemberFiles, MemoryStream, RecordedStream, readEntries } from '../../src/replay/mod.ts';
import { newRecording } from '../archive/server/recorded.ts';
import { ManualPlatform, MS, partOf, SECOND } from '../client/manual-platform.ts';
import { encoded } from '../cluster/client/fake-aeron.ts';

const SERVICE_MODULE = 'data:text/javascript,export default (service) => service';
const START_MS = 1_700_000_000_000;
const SESSION = { clusterSessionId: 1, responseChannel: 'aeron:ipc', putEncodedPrincipal: Uint8Array.of() };
/** Where the entries of the usual log end: a term, a session, 'a', a snapshot, 'b', a snapshot, a term, 'c'. */
const ENDS = [96, 192, 288, 384, 480, 576, 672, 768];

const at = (index: number) => BigInt(START_MS + index);
const message = (index: number, text: string, leadershipTermId = 0) =>
  encoded(C.SessionMessageHeaderEncoder, { leadershipTermId, clusterSessionId: 1n, timestamp: at(index) }, text);
const term = (index: number, leadershipTermId: number) =>
  encoded(C.NewLeadershipTermEventEncoder, {
    leadershipTermId,
    termBaseLogPosition: 96 * index,
    logPosition: ENDS[index]!,
    timestamp: at(index),
  });
const snapshotAction = (index: number, flags: number) =>
  encoded(C.ClusterActionRequestEncoder, {
    logPosition: ENDS[index]!,
    timestamp: at(index),
    action: C.ClusterAction.SNAPSHOT,
    flags,
  });
const marked = (typeId: bigint, ...between: Buffer[]) => {
  const marker = (mark: C.SnapshotMark) =>
    encoded(C.SnapshotMarkerEncoder, { typeId, mark, timeUnit: C.ClusterTimeUnit.MICROS });
  return [marker(C.SnapshotMark.BEGIN), ...between, marker(C.SnapshotMark.END)];
};
const textsOf = (parts: readonly Uint8Array[]) => parts.map((part) => Buffer.from(part).toString());

/** Writes the files of a stopped member to /member. Its log is recording 4. */
function stored({ more = [] as string[], skipped = 0, states = ['a', 'ab'], ofModule = marked(1n) } = {}) {
  const time = new ManualPlatform();
  const { platform } = time;
  const copy = new ArchiveCopy(platform, '/member/archive');
  let end = 0;
  const record = (messages: Buffer[], position = 0) => {
    const recording = { ...newRecording(position, 'aeron:ipc?alias=original'), sessionId: MemoryStream.SESSION_ID };
    const stream = new MemoryStream(
      { ...recording, termLength: recording.termBufferLength, position },
      rethrowingErrorHandler,
    );
    const writer = copy.begin(recording);
    for (const bytes of messages.map((each) => AtomicBuffer.copyOf(each))) {
      assert(stream.publication.offer(bytes) > 0 || stream.publication.offer(bytes) > 0);
      while (stream.image.blockPoll((buffer, offset, length) => writer.onBlock(buffer, offset, length), 65536) > 0) {
        stream.release();
      }
    }
    copy.end(writer);
    end = writer.position;
    return writer.recordingId;
  };
  const common = { leadershipTermId: 0, termBaseLogPosition: 0, archiveEndpoint: undefined };
  const snapshots = states.flatMap((state, count): EntryFields[] => {
    const entry = {
      ...common,
      type: EntryType.SNAPSHOT,
      logPosition: ENDS[3 + 2 * count]!,
      timestamp: at(3 + 2 * count),
    };
    const ofService = [
      ...marked(2n, encoded(C.ClientSessionEncoder, SESSION)),
      ...[...state].map((text) => Buffer.from(text)),
    ];
    return [
      { ...entry, serviceId: 0, recordingId: record(ofService) },
      { ...entry, serviceId: -1, recordingId: record(ofModule) },
    ];
  });
  const log = [
    term(0, 0),
    encoded(C.SessionOpenEventEncoder, { timestamp: at(1), ...SESSION }),
    message(2, 'a'),
    snapshotAction(3, 0),
    message(4, 'b'),
    snapshotAction(5, 1),
    term(6, 1),
    message(7, 'c'),
    ...more.map((text, index) => message(8 + index, text)),
  ];
  const recordingId = record(log.slice(skipped), 96 * skipped);
  writeRecordingLog(
    platform,
    '/member/cluster',
    [{ ...common, type: EntryType.TERM, recordingId, logPosition: -1, timestamp: at(0), serviceId: -1 }],
    snapshots,
  );
  copy.close();
  return { time, platform, end };
}

function flip({ files }: Platform, segment: string, offset: number): void {
  const path = `/member/archive/${segment}.rec`;
  const bytes = files.readWhole(path);
  files.writeWhole(path, bytes.with(offset, bytes[offset]! ^ 1));
}

/** A service whose state is the list of its messages, each of which it sends back. */
function listing(onText = (_text: string, _cluster: Cluster) => {}) {
  const texts: string[] = [];
  const start: unknown[] = [];
  let cluster: Cluster;
  const service: ClusteredService = {
    onStart(given, image) {
      cluster = given;
      start.push(cluster.role, cluster.logPosition, cluster.time, cluster.timeUnit);
      for (let polls = 0; image?.isEndOfStream === false; polls++) {
        assert(polls < 100);
        cluster.idleStrategy.idle(
          image.poll((buffer, offset, length) => texts.push(buffer.getStringWithoutLength(offset, length)), 100),
        );
      }
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      texts.push(buffer.getStringWithoutLength(offset, length));
      onText(texts.at(-1)!, cluster);
      session!.offer(buffer, offset, length);
    },
    onTakeSnapshot: (publication) => void texts.map((text) => publication.offer(AtomicBuffer.ofString(text))),
  };
  return { service, texts, start };
}

const LONG = Array.from({ length: 40 }, (_, index) => `${index}`.padEnd(7000));

describe('The saved state of a member', () => {
  const summaryOf = ({ files, log, snapshots }: ReturnType<typeof readState>) => {
    files.close();
    return [
      snapshots.map(({ logPosition }) => logPosition),
      log.position,
      log.timeMs - START_MS,
      log.terms.map(({ termBaseLogPosition }) => termBaseLogPosition),
    ];
  };

  it('ends with the last whole entry that is wanted, and is the same in a member that is made of it', () => {
    const { platform, time, end } = stored({ more: LONG });
    for (const [limit, restoredTermId, expected] of [
      [0, -1, [[], 0, -START_MS, []]],
      [383, 0, [[], 288, 2, [0]]],
      [384, 0, [[384, 384], 384, 3, [0]]],
      [671, 0, [[576, 576], 576, 5, [0]]],
      [5000, 1, [[576, 576], 768, 7, [0, 576]]],
      [end, 1, [[576, 576], end, 47, [0, 576]]],
    ] as const) {
      const state = readState(platform, '/member', (position) => position <= limit);
      writeMember(platform, state, `/${limit}`);
      assert.deepEqual(
        [summaryOf(state), Number(new MemberDirectory(platform.files, `/${limit}`).read('restored-term') ?? -1)],
        [expected, restoredTermId],
      );
      if (limit > 0) {
        assert.deepEqual(summaryOf(readState(platform, `/${limit}`)), expected);
      }
    }
    assert.deepEqual(summaryOf(readState(platform, '/member', (_, timeMs) => timeMs <= START_MS + 4)), [
      [384, 384],
      480,
      4,
      [0],
    ]);
    assert.deepEqual(time.openFiles, []);
  });

  it('is copied with the descriptions of its recordings, into an archive that has never run', () => {
    const { platform } = stored();
    writeMember(platform, readState(platform, '/member'), '/new');
    const entry = new CatalogEntry();
    new MemberFiles(platform, '/new').catalog.wrap(0, entry);
    const { startTimestamp, strippedChannel, sourceIdentity } = newRecording();
    assert.deepEqual(
      [
        entry.summary().startPosition,
        entry.descriptor.startTimestamp(),
        entry.strippedChannel(),
        entry.originalChannel(),
        entry.sourceIdentity(),
      ],
      [576, startTimestamp, strippedChannel, 'aeron:ipc?alias=original', sourceIdentity],
    );
    const header = ArchiveMarkFile.headerIn(
      '',
      AtomicBuffer.copyOf(platform.files.readWhole('/new/archive/archive-mark.dat')),
    );
    assert.deepEqual(
      ...partOf(header, {
        activityTimestamp: -1,
        archiveId: -1n,
        controlStreamId: 0,
        localControlStreamId: 0,
        eventsStreamId: 0,
        controlChannel: '',
        localControlChannel: '',
        eventsChannel: '',
        aeronDirectory: '',
      }),
    );
  });

  it('is refused while an archive is open, and recovered after that has died', () => {
    const { platform, time } = stored();
    const archive = time.host.process('archive');
    new ArchiveCopy(archive.platform, '/member/archive', 1).begin(newRecording());
    assert.throws(() => readState(platform, '/member'), { code: 'ACTIVE_MARK_FILE' });
    archive.kill();
    const { files } = readState(platform, '/member');
    assert.equal(files.catalog.recordingSummary(5).stopPosition, 0);
    files.close();
    assert.deepEqual(time.openFiles, []);
  });

  it('is refused when a part of it is missing', () => {
    for (const [options, limit, error] of [
      [{ skipped: 4 }, 383, { code: 'INVALID_POSITION' }],
      [{ skipped: 7 }, 768, /begins at position 672, and the latest snapshot is of position 576/],
      [{ skipped: 1, states: [] as string[] }, 768, /there is no snapshot/],
      [{ ofModule: marked(1n).slice(0, 1) }, 768, /the consensus module at position 576 .* ends in the middle/],
    ] as const) {
      const { platform, time } = stored(options);
      assert.throws(() => readState(platform, '/member', (position) => position <= limit), error);
      assert.deepEqual(time.openFiles, []);
    }
  });

  it('is refused when a byte of its log or of a snapshot has changed', () => {
    const { platform } = stored({ more: LONG });
    for (const path of ['2-0', '4-0', '4-262144'].map((name) => `/member/archive/${name}.rec`)) {
      const intact = platform.files.readWhole(path);
      platform.files.writeWhole(path, intact.with(90, 0xff));
      assert.throws(() => readState(platform, '/member'), { code: 'DAMAGED_RECORDING' });
      platform.files.writeWhole(path, intact);
    }
  });

  it('is refused when a part of its log has changed that is not wanted', () => {
    const { platform } = stored({ more: LONG });
    flip(platform, '4-131072', 500);
    assert.throws(() => readState(platform, '/member', (position) => position <= 768), { code: 'DAMAGED_RECORDING' });
  });
});

describe('A flipped bit in the files of a member', () => {
  const DIRECTORIES = { archiveDir: '/member/archive', clusterDir: '/member/cluster' };
  const DAMAGED = {
    code: 'DAMAGED_RECORDING',
    message:
      /\/member\/archive\/4-131072\.rec is not what was recorded \(positions 131072 to 196608\); use the directory of another member, or a backup/,
  };

  it('stops each reader of the log before it passes the entry on', async () => {
    const { platform, time, end } = stored({ more: LONG });
    flip(platform, '4-131072', 500);
    {
      using member = new MemberFiles(platform, '/member');
      assert.throws(() => readEntries(member, 0, ({ position }) => position <= 131_072), DAMAGED);
      assert.throws(() => new RecordedStream(member, 4, 131_072, rethrowingErrorHandler), DAMAGED);
      assert.equal(
        readEntries(member, 196_608, () => true),
        end,
      );
    }
    const { service, texts } = listing();
    const copy = new LogCopy(platform, DIRECTORIES, { clusteredService: service }, rethrowingErrorHandler);
    time.onPark = () => assert.fail('waiting does not help');
    copy.follow(768);
    assert.throws(() => copy.follow(end), DAMAGED);
    copy.close();
    assert.deepEqual(texts, ['a', 'b', 'c', ...LONG].slice(0, texts.length));
    const module = { serviceModule: SERVICE_MODULE, serviceArguments: [listing().service], determinismGuard: false };
    await assert.rejects(replayMember(platform, { service: module, directory: '/member' }), DAMAGED);
    assert.deepEqual(time.openFiles, []);
  });

  it('stops a copy that loads the snapshot, even if its service catches the error', () => {
    const { platform } = stored({ states: ['a', 'x'.repeat(2000)] });
    flip(platform, '2-0', 100_000);
    const { service } = listing();
    const careless: ClusteredService = {
      onSessionMessage() {},
      onStart: (cluster, image) => assert.throws(() => service.onStart!(cluster, image)),
    };
    for (const clusteredService of [service, careless]) {
      assert.throws(() => new LogCopy(platform, DIRECTORIES, { clusteredService }, rethrowingErrorHandler), {
        code: 'INVALID_SNAPSHOT',
        message: /2-0\.rec is not what was recorded/,
      });
    }
  });
});

describe('The recorded log of a stopped member', () => {
  it('is streamed as fast as it is consumed, and ends', () => {
    const { platform, end } = stored({ more: LONG, skipped: 6 });
    const member = new MemberFiles(platform, '/member');
    const stream = new RecordedStream(member, 4, -1, rethrowingErrorHandler);
    assert.deepEqual(
      ...partOf(stream.image, { position: 576, sourceIdentity: 'aeron:ipc', mtuLength: 1408, initialTermId: 7 }),
    );
    assert.deepEqual([stream.feed(2), stream.feed(1000) < 60, stream.feed(1000)], [2, true, 0]);
    for (let terms = 0; terms < 5; terms++) {
      assert(!stream.image.isEndOfStream);
      stream.image.poll(() => {}, 1000);
      stream.feed(1000);
    }
    assert.deepEqual([stream.image.isEndOfStream, stream.image.position], [true, end]);
  });

  it('is searched by the first entries of a few terms, and then within one term', () => {
    const member = new MemberFiles(stored({ more: LONG }).platform, '/member');
    // These are the second entries of the fourth and the fifth term.
    for (const index of [35, 44]) {
      let looks = 0;
      assert.equal(
        lastEntry(member, ({ timeMs }) => ++looks > 0 && timeMs <= START_MS + index)?.timeMs,
        START_MS + index,
      );
      assert(looks <= 6, `${looks} entries were read`);
    }
  });

  it('has only the entries and the snapshots after a purge', () => {
    const { platform, time, end } = stored({ more: LONG, skipped: 6 });
    const member = new MemberFiles(platform, '/member');
    assert.deepEqual(
      [671, 672, end].map((limit) => lastEntry(member, ({ position }) => position <= limit)?.position),
      [undefined, 672, end],
    );
    assert.deepEqual(
      member.snapshotsOf(0).map(({ recordingId }) => recordingId),
      [2],
    );
    member.close();
    assert.deepEqual(time.openFiles, []);
    assert.equal(
      lastEntry(new MemberFiles(stored({ skipped: 8 }).platform, '/member'), () => true),
      undefined,
    );
  });
});

describe('A copy of a service', () => {
  const DIRECTORIES = { archiveDir: '/member/archive', clusterDir: '/member/cluster' };

  it('starts as a follower from the latest snapshot that it may use, and applies the log up to a position', () => {
    const { platform, time, end } = stored({ more: LONG, states: ['A', 'B'.repeat(300)] });
    const { MICROS } = C.ClusterTimeUnit;
    for (const [maxPosition, state, ...expected] of [
      [383, 'ab', 0, 0n, undefined],
      [384, 'Ab', 384, at(3), MICROS],
      [undefined, 'B'.repeat(300), 576, at(5), MICROS],
    ] as const) {
      const { service, texts, start } = listing((text, cluster) => {
        for (let attempts = 0; cluster.offer(AtomicBuffer.ofString(text)) < 0; attempts++) {
          assert(attempts < 3, 'what it sends is discarded');
          cluster.idleStrategy.idle(0);
        }
      });
      const copy = new LogCopy(
        platform,
        DIRECTORIES,
        { clusteredService: service },
        rethrowingErrorHandler,
        maxPosition,
      );
      time.onPark = () => assert.fail('it need not wait');
      copy.follow(672);
      assert.deepEqual(
        [start, texts.splice(0).join(''), copy.position],
        [[ClusterRole.FOLLOWER, ...expected], state, 672],
      );
      assert.throws(() => copy.advance(end, () => assert.fail('enough')), /enough/);
      assert(copy.position < end);
      copy.advance(end, () => {});
      copy.close();
      assert.deepEqual([texts, time.openFiles], [['c', ...LONG], []]);
    }
  });

  it('applies no entry that ends after the position, and continues with it later', () => {
    const { service, texts } = listing();
    const copy = new LogCopy(stored().platform, DIRECTORIES, { clusteredService: service }, rethrowingErrorHandler, 0);
    const textsAt = (position: number) => {
      copy.follow(position);
      return texts.join('');
    };
    assert.deepEqual([479, 479, 480, 767, 768].map(textsAt), ['a', 'a', 'ab', 'ab', 'abc']);
  });

  it('follows a log that was not being recorded when it started, as during an election', () => {
    const { platform, time } = stored();
    const { catalog } = new ArchiveCopy(platform, '/member/archive');
    const { service, texts } = listing();
    catalog.recordingStopped(4, 576, 0);
    const copy = new LogCopy(platform, DIRECTORIES, { clusteredService: service }, rethrowingErrorHandler);
    catalog.recordingStopped(4, 768, 0);
    time.onPark = () => assert.fail('it need not wait');
    copy.follow(768);
    assert.deepEqual(texts, ['a', 'b', 'c']);
  });

  it('reports errors of its container, and waits ten seconds for entries that are not recorded', () => {
    const { platform, time } = stored();
    const errors: unknown[] = [];
    const copy = new LogCopy(platform, DIRECTORIES, { clusteredService: { async onSessionMessage() {} } }, (error) =>
      errors.push(error),
    );
    const startNs = time.nowNs;
    time.minParkNs = 500 * MS;
    time.onPark = () => assert(time.nowNs < startNs + 20 * SECOND, 'it gives up');
    assert.throws(() => copy.follow(800), { code: 'INVALID_POSITION' });
    assert.deepEqual([time.nowNs - startNs, copy.position, errors.length], [10 * SECOND, 768, 1]);
  });
});

describe('The replay of a member', () => {
  async function replay(
    { platform, time }: ReturnType<typeof stored>,
    request: Partial<ReplayRequest> = {},
    { service } = listing(),
    determinismGuard = false,
  ) {
    const module = {
      serviceModule: SERVICE_MODULE,
      serviceArguments: [service],
      determinismGuard,
    };
    const report = await replayMember(platform, { service: module, directory: '/member', ...request });
    assert.deepEqual(time.openFiles, []);
    return report;
  }
  const positionsOf = (states: ReplayReport['states']) => states.map(({ logPosition }) => logPosition);

  it('reports every frame, the last one in full, and the snapshots that differ from its own', async () => {
    const service = listing((_, cluster) =>
      assert.deepEqual(
        [cluster.context.clusterDir, cluster.aeron.isClosed, cluster.aeron.context.platform.name],
        ['/member/cluster', false, 'simulated'],
      ),
    );
    const report = await replay(stored({ states: ['a', 'x'.repeat(300)] }), {}, service);
    assert.deepEqual(
      ...partOf(report, {
        startPosition: 0,
        positions: ENDS,
        lastInput: new Uint8Array(message(7, 'c')),
        lastOutputs: [new Uint8Array(message(7, 'c', 1))],
      }),
    );
    assert.deepEqual([report.states, report.recordedStates, foreignSnapshots(report)].map(positionsOf), [
      [384, 576, 768],
      [384, 576],
      [576],
    ]);
    assert.deepEqual(
      [textsOf(report.lastState), new Set(report.inputs).size, ENDS.filter((_, index) => report.outputs[index] !== 0)],
      [['a', 'b', 'c'], 8, [288, 480, 768]],
    );
    assert.deepEqual(service.start, [ClusterRole.LEADER, 0, 0n, undefined]);
  });

  it('begins at the given snapshot, or at the first one after a purge, and answers as it does from the beginning', async () => {
    const whole = await replay(stored());
    for (const report of [
      await replay(stored(), { startPosition: 384, endPosition: 576 }),
      await replay(stored({ skipped: 3 }), { endPosition: 576 }),
    ]) {
      assert.deepEqual(
        ...partOf(report, {
          startPosition: 384,
          positions: [480, 576],
          outputs: whole.outputs.slice(4, 6),
          recordedStates: [whole.states[1]],
        }),
      );
    }
  });

  it('keeps 64 KB of the last state', async () => {
    const { lastState } = await replay(stored({ more: LONG.slice(0, 12) }));
    assert.deepEqual([lastState.length, Buffer.concat(lastState).length], [13, 65536]);
  });

  it('counts errors as output, also those of the guard, and ends when the service needs a driver or is async', async () => {
    const { random } = Math;
    const { lastOutputs } = await replay(
      stored(),
      {},
      listing(() => Math.random()),
      true,
    );
    assert.match(textsOf(lastOutputs).join(), /^\w*Error: .*Math\.random/);
    assert.equal(Math.random, random);
    await assert.rejects(
      replay(
        stored(),
        {},
        listing((_, cluster) => cluster.aeron.clientId),
      ),
      /a replay has no media driver/,
    );
    const late = listing();
    late.service.onTakeSnapshot = async () => {};
    await assert.rejects(replay(stored(), {}, late), { code: 'ASYNC_CALLBACK' });
  });
});

describe('The comparison of two replays', () => {
  /** The positions at which a replay begins and ends, and at which its parts begin to differ from the usual ones. */
  type Course = Partial<Record<'start' | 'end' | 'state' | 'answers' | 'log', number>>;

  /** A log of 16 entries, at the positions 1 to 16, with snapshots at 4, 8 and 12. */
  function reportOf(course: Course, limit = 16): ReplayReport {
    const { start = 0, end = 16 } = course;
    const last = Math.min(end, limit);
    const positions = Array.from({ length: last - start }, (_, index) => start + index + 1);
    const checksum = (part: keyof Course) => (position: number) =>
      position >= (course[part] ?? 99) ? -position : position;
    const states = [...positions.filter((position) => position % 4 === 0), Math.max(start, last)].map(
      (logPosition) => ({ logPosition, checksum: checksum('state')(logPosition) }),
    );
    return {
      startPosition: start,
      positions,
      inputs: positions.map(checksum('log')),
      outputs: positions.map(checksum('answers')),
      states,
      recordedStates: [],
      lastInput: Uint8Array.of(),
      lastOutputs: [],
      lastState: [],
    };
  }

  async function compare(a: Course, b: Course, maxReplays: number) {
    const comparison = new ReplayComparison({ serviceModule: '' }, new Map());
    let replays = 0;
    comparison.replay = async (directory, end) => {
      assert(++replays <= maxReplays);
      return reportOf(directory === 'a' ? a : b, end);
    };
    const found = await comparison.difference(['a', 'b'], [reportOf(a), reportOf(b)]);
    assert.deepEqual(found?.replays, found && [reportOf(a, found.logPosition), reportOf(b, found.logPosition)]);
    return found && `${found.what} ${found.logPosition}`;
  }

  it('finds the first difference at any position, and searches only between two snapshots', async () => {
    for (let position = 1; position <= 16; position++) {
      assert.equal(await compare({}, { state: position }, 6), `state ${position}`);
      assert.equal(await compare({}, { state: position, answers: position + 1 }, 8), `state ${position}`);
      assert.equal(await compare({}, { state: position, answers: position }, 4), `answers ${position}`);
      assert.equal(await compare({}, { log: position, answers: position }, 4), `log ${position}`);
    }
    assert.equal(await compare({}, {}, 0), undefined);
  });

  it('compares only the part of the log that both have', async () => {
    for (const [a, b, expected] of [
      [{ end: 10 }, { state: 11, answers: 11 }, undefined],
      [{ start: 4 }, {}, undefined],
      [{ start: 4 }, { end: 10 }, undefined],
      [{ start: 4 }, { answers: 5 }, 'answers 5'],
      [{ start: 4 }, { log: 16 }, 'log 16'],
      [{ start: 4 }, { state: 10 }, 'state 10'],
      [{ start: 8 }, { state: 10 }, 'state 10'],
      [{ start: 8 }, { end: 6 }, undefined],
      [{ start: 8 }, { end: 8 }, undefined],
    ] as const) {
      assert.deepEqual([await compare(a, b, 10), await compare(b, a, 10)], [expected, expected]);
    }
  });
});
