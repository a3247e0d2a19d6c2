import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import {
  ClusterComponentType,
  ClusterMarkFile,
  type Entry,
  EntryType,
  MemberDirectory,
  NodeStateFile,
  RecordingLog,
  readLagNote,
  timestampMs,
  writeLagNote,
} from '../../../src/cluster/files/mod.ts';
import { MarkFileHeaderEncoder } from '../../../src/cluster/mark-codecs/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';

const DIR = '/cluster';
const LOG_PATH = `${DIR}/recording.log`;

/** A member's directory, which notes the calls that open, write, sync and close its files. */
function directory() {
  const real = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] }).process('member').platform;
  const { files } = real;
  files.makeDirectories(DIR);
  const calls: string[] = [];
  const faults = { failing: '' };
  const watched = <T extends object>(target: T): T =>
    new Proxy(target, {
      get(_, key) {
        const [name, value] = [String(key), Reflect.get(target, key) as unknown];
        if (typeof value !== 'function') {
          return name === 'files' ? watched(files) : value;
        }
        return (...values: unknown[]) => {
          calls.push(name === 'sync' && values[0] === true ? 'syncAll' : name);
          if (name === faults.failing) {
            throw new Error('the disk has failed');
          }
          const result = value.apply(target, values);
          return ['open', 'map', 'createMapped'].includes(name) ? watched(result) : result;
        };
      },
    });
  const platform: Platform = watched(real);
  /** Returns the matching calls since the last time. */
  const did = (pattern = /^(open|close|map|createMapped|unmap|sync.*|rename)$/) =>
    calls
      .splice(0)
      .filter((call) => pattern.test(call))
      .join(' ');
  const edit = (path: string, change: (content: AtomicBuffer) => unknown) => {
    const content = AtomicBuffer.copyOf(files.readWhole(path));
    change(content);
    files.writeWhole(path, content.u8);
  };
  return { platform, files, faults, did, edit };
}

const TERM = {
  type: EntryType.TERM,
  recordingId: 7,
  leadershipTermId: 0,
  termBaseLogPosition: 0,
  logPosition: -1,
  timestamp: 1n,
  serviceId: -1,
  archiveEndpoint: undefined,
  isValid: true,
};
const STANDBY = { type: EntryType.STANDBY_SNAPSHOT, archiveEndpoint: 's' };
const snapshot = (recordingId: number, serviceId: number, logPosition: number, rest: Partial<Entry> = {}) => ({
  ...TERM,
  type: EntryType.SNAPSHOT,
  recordingId,
  serviceId,
  logPosition,
  ...rest,
});
const idsOf = (entries: readonly { recordingId: number }[] | undefined) =>
  entries?.map(({ recordingId }) => recordingId);
const EXTENT = {
  startPosition: 32,
  stopPosition: 4096,
  initialTermId: 5,
  termBufferLength: 65536,
  mtuLength: 1408,
  sessionId: 9,
};

function logOf(...entries: Parameters<typeof RecordingLog.rewrite>[2]) {
  const place = directory();
  RecordingLog.rewrite(place.platform, DIR, entries);
  const log = new RecordingLog(place.platform, DIR, true);
  place.did();
  return { ...place, log, read: () => RecordingLog.read(place.platform, DIR) };
}

describe('the file of a recording log', () => {
  it('is synced as the level says, and written again only after a start or a failed sync', () => {
    const { log, did, faults } = logOf(TERM);
    const force = (level: number) => {
      did();
      log.force(level);
      return did(/write|sync/);
    };
    assert.deepEqual([0, 1, 2].map(force), ['', 'write sync', 'syncAll']);
    faults.failing = 'sync';
    assert.throws(() => force(1), /the disk has failed/);
    faults.failing = '';
    assert.equal(force(1), 'write sync');
  });

  it('is replaced by one that is on the disk, and has nothing of an attempt that was killed', () => {
    const { log, did, files, read } = logOf(TERM, snapshot(1, -1, 64));
    files.writeWhole(`${LOG_PATH}.tmp`, files.readWhole(LOG_PATH));
    log.remove(() => false);
    assert.equal(did(), '');
    log.remove(({ recordingId }) => recordingId === 1);
    assert.equal(did(), 'close open syncDirectory syncAll close rename syncDirectory open');
    log.appendSnapshot(snapshot(2, -1, 128));
    assert.deepEqual([log.entries, read()].map(idsOf), [
      [7, 2],
      [7, 2],
    ]);
  });

  it('may be replaced by one of another recording, and is removed when it is rewritten without entries', () => {
    const { log, platform, files, read } = logOf(TERM);
    const { isValid: _, ...fields } = TERM;
    log.replaceAll([{ ...fields, recordingId: 8 }]);
    assert.deepEqual(read(), [{ ...TERM, recordingId: 8, entryIndex: 0, filePosition: 0 }]);
    log.close();
    RecordingLog.rewrite(platform, DIR, []);
    assert.deepEqual(files.list(DIR), []);
  });

  it('is closed after use, and when its terms are not those of one recording', () => {
    const { log, platform, did, read } = logOf(TERM);
    log.close();
    read();
    assert.equal(did(), 'close open close');
    for (const ids of [[7, 8], [-1]]) {
      RecordingLog.rewrite(
        platform,
        DIR,
        ids.map((recordingId) => ({ ...TERM, recordingId })),
      );
      did();
      assert.throws(() => new RecordingLog(platform, DIR, false), { code: 'RECORDING_MISMATCH' });
      assert.equal(did(), 'open close');
    }
  });

  it("is read again from its beginning, without an entry that upstream's tool has removed", () => {
    const { log, platform } = logOf(TERM, snapshot(1, -1, 64), snapshot(2, -1, 128));
    platform.files.open(LOG_PATH, 'r+').write(new Uint8Array(4).fill(0xff), 0, 4, 64 + 44);
    log.reload();
    assert.deepEqual([idsOf(log.entries), log.nextEntryIndex], [[7, 2], 3]);
  });

  it('is refused with the reason when an entry before others is damaged', () => {
    const damages = [
      [44, 3, /its type 3 is unknown/],
      [40, -2, /a STANDBY_SNAPSHOT cannot have serviceId=-2/],
      [48, 0, /its archive endpoint/],
      [48, 77, /its archive endpoint is too long/],
      [4, 0x7fff_ffff, /entry 1 at 64 .* is damaged: (?!undefined)/],
    ] as const;
    for (const [offset, value, message] of damages) {
      const { edit, read } = logOf(TERM, snapshot(1, -1, 64, STANDBY), snapshot(2, -1, 64));
      edit(LOG_PATH, (content) => content.putInt32(64 + offset, value));
      assert.throws(read, { code: 'INVALID_RECORDING_LOG', message });
    }
  });

  it('ends where a crash has lost the rest of a sector, and what follows there never comes back', () => {
    const { platform, edit, read } = logOf(...Array.from({ length: 10 }, (_, id) => snapshot(id + 1, -1, 64 * id)));
    edit(LOG_PATH, (content) => content.setMemory(448, 64, 0));
    new RecordingLog(platform, DIR, false).appendSnapshot(snapshot(20, -1, 4096));
    assert.deepEqual(idsOf(read()), [1, 2, 3, 4, 5, 6, 7, 20]);
  });

  it('pads entries with zeros to a multiple of 64 bytes, and keeps the endpoint of one that is invalidated', () => {
    const { log, files, read } = logOf();
    const endpoints = ['a'.repeat(12), 'b'.repeat(13)];
    for (const endpoint of endpoints) {
      log.appendStandbySnapshot(snapshot(0, -1, 64), endpoint);
    }
    log.appendSnapshot(snapshot(1, -1, 64));
    log.invalidateEntry(0);
    assert.deepEqual(
      read().map(({ archiveEndpoint }) => archiveEndpoint),
      [...endpoints, undefined],
    );
    assert.deepEqual(log.entries, read());
    assert.deepEqual([...files.readWhole(LOG_PATH).subarray(192 + 48, -8)], Array(8).fill(0));
  });
});

describe('the entries of a recording log', () => {
  it('are sorted by term, kind, position and service, however they were written', () => {
    const sorted = [
      TERM,
      snapshot(1, -1, 256, STANDBY),
      snapshot(2, 0, 64),
      snapshot(3, -1, 64),
      snapshot(4, 0, 128),
      { ...TERM, leadershipTermId: 1 },
    ];
    for (const entries of [sorted, sorted.toReversed()]) {
      assert.deepEqual(idsOf(logOf(...entries).read()), idsOf(sorted));
    }
    const { log, read } = logOf({ ...TERM, isValid: false, logPosition: 64 });
    log.appendTerm(7, 0, 0, 2n);
    assert.deepEqual([read().map(({ timestamp }) => timestamp), log.entries], [[1n, 2n], read()]);
  });

  it('make no set of snapshots with one of another term, position or archive', () => {
    for (const other of [{ leadershipTermId: 0 }, { logPosition: 32 }, STANDBY]) {
      const { log } = logOf(
        snapshot(1, 0, 64, { leadershipTermId: 1, ...other }),
        snapshot(2, -1, 64, { leadershipTermId: 1 }),
      );
      assert.equal(log.findSnapshotAtOrBeforeOrLowest(64, 1), undefined);
      assert.deepEqual(idsOf(log.createRecoveryPlan(() => EXTENT, 1, -1).snapshots), [2]);
    }
  });

  it('yield the latest set that is valid and complete', () => {
    const { log } = logOf(
      snapshot(1, 1, 64),
      snapshot(2, 0, 64),
      snapshot(3, -1, 64),
      ...[1, 0, -1].map((id) => snapshot(5 - id, id, 128, { isValid: id !== -1 })),
    );
    assert.deepEqual(
      [-1, 0, 1, 2].map((id) => log.getLatestSnapshot(id)?.recordingId),
      [3, 2, 1, undefined],
    );
    assert.deepEqual(
      [2, 3].map((count) => idsOf(log.findSnapshotAtOrBeforeOrLowest(4096, count))),
      [[1, 2, 3], undefined],
    );
    assert.deepEqual(idsOf(log.createRecoveryPlan(() => EXTENT, 2, -1).snapshots), [3, 2, 1]);
  });

  it('are invalidated one set at a time, and an invalid one is replaced only by its like', () => {
    const { log } = logOf(
      { ...TERM, logPosition: 4096 },
      snapshot(1, -1, 64),
      snapshot(2, -1, 128),
      snapshot(3, 0, 192),
    );
    const valid = () => idsOf(log.entries.filter(({ isValid }) => isValid));
    assert.deepEqual([log.invalidateLatestSnapshot(), valid()], [true, [7, 1, 3]]);
    assert.deepEqual([log.invalidateLatestSnapshot(), log.invalidateLatestSnapshot(), valid()], [true, false, [7, 3]]);
    log.appendSnapshot(snapshot(4, -1, 64));
    log.appendSnapshot(snapshot(5, -1, 64));
    assert.deepEqual(idsOf(log.entries), [7, 4, 5, 2, 3]);
  });

  it('plan the recovery of a member without services, and of one that has only copied a log', () => {
    const main = snapshot(1, -1, 64, { leadershipTermId: 2 });
    const planOf = ({ log }: ReturnType<typeof logOf>) => log.createRecoveryPlan(() => EXTENT, 0, 7);
    const plan = planOf(logOf(main));
    assert.deepEqual([plan.lastLeadershipTermId, plan.appendedLogPosition, plan.committedLogPosition], [2, 64, 64]);
    assert.equal(logOf(main).log.getLatestSnapshot(-1)?.recordingId, 1);
    assert.equal(planOf(logOf(TERM, main)).log?.startPosition, 64);
    assert.deepEqual(planOf(logOf()).log, {
      recordingId: 7,
      leadershipTermId: -1,
      termBaseLogPosition: 0,
      logPosition: 0,
      ...EXTENT,
    });
  });

  it('have times whose unit follows from their size', () => {
    assert.deepEqual(
      [1n, 1000n, 1_000_000n].map((unit) => timestampMs(1_800_000_000_000n * unit)),
      Array(3).fill(1.8e12),
    );
    assert.deepEqual([10n ** 14n, 10n ** 17n].map(timestampMs), [1e11, 1e11]);
  });

  it('yield the snapshot of a standby with the highest position, whatever its term', () => {
    const { log } = logOf(snapshot(1, -1, 128, STANDBY), snapshot(2, -1, 64, { ...STANDBY, leadershipTermId: 1 }));
    assert.deepEqual(idsOf(log.latestStandbySnapshots(0).get('s')), [1]);
  });
});

describe('the file with the last vote', () => {
  const PATH = `${DIR}/node-state.dat`;

  it('is on the disk before it gets its name, and later is synced as the level says', () => {
    const { platform, files, did } = directory();
    files.writeWhole(`${PATH}.new`, Uint8Array.of(1));
    const calls = [0, 1].map((level) => {
      const file = new NodeStateFile(platform, DIR, true, level);
      file.updateCandidateTermId(level, 0, 0);
      file.close();
      assert.throws(() => file.candidateTermId());
      return did();
    });
    assert.deepEqual(calls, ['createMapped sync unmap rename syncDirectory map unmap', 'map sync sync unmap']);
  });

  it('is not left mapped when it is refused', () => {
    const { platform, files, did, edit } = directory();
    const open = () => new NodeStateFile(platform, DIR, true, 0);
    open().close();
    did();
    edit(PATH, (content) => content.putInt32(16, content.capacity - 16));
    assert.throws(open, /failed to find NodeStateFooter/);
    files.writeWhole(PATH, new Uint8Array(0));
    assert.throws(open, /it has only 0 bytes/);
    assert.equal(did(), 'map unmap');
  });
});

describe('the mark file of a member', () => {
  const PATH = `${DIR}/cluster-mark.dat`;
  const DETAILS = {
    archiveStreamId: 1,
    serviceStreamId: 2,
    consensusModuleStreamId: 3,
    ingressStreamId: 4,
    memberId: 5,
    serviceId: -1,
    clusterId: 6,
    aeronDirectory: '/',
    controlChannel: '',
    ingressChannel: '',
    serviceName: '',
    authenticator: '',
    servicesClusterDir: '',
  };
  const { BLOCK_LENGTH, SCHEMA_VERSION } = MarkFileHeaderEncoder;

  /** The file of a member that has ended, after a change of its header. */
  function left(change: (header: MarkFileHeaderEncoder) => unknown = () => {}) {
    const place = directory();
    const { platform, files } = place;
    const claim = (clusterId = 6) =>
      ClusterMarkFile.claim({
        platform,
        clusterId,
        markFileDir: DIR,
        filename: 'cluster-mark.dat',
        type: ClusterComponentType.CONSENSUS_MODULE,
        errorBufferLength: 1 << 20,
        timeoutMs: 1000,
        logger: () => {},
      });
    const file = claim();
    file.fill(DETAILS);
    file.signalReady(1);
    file.signalTerminated();
    file.close();
    place.edit(PATH, (content) => change(new MarkFileHeaderEncoder().wrap(content, 8)));
    const observe = () => ClusterMarkFile.headerIn(PATH, AtomicBuffer.copyOf(files.readWhole(PATH).subarray(0, 8192)));
    return { ...place, claim, observe };
  }

  it('can be read from a copy of its header, also after a failed start', () => {
    const { observe } = left((header) => header.activityTimestamp(77).startTimestamp(55).pid(9));
    assert.deepEqual(observe(), {
      ...DETAILS,
      schemaVersion: SCHEMA_VERSION,
      blockLength: BLOCK_LENGTH,
      version: 0x00_03_00,
      componentType: ClusterComponentType.CONSENSUS_MODULE,
      activityTimestamp: 77,
      startTimestamp: 55,
      pid: 9,
      candidateTermId: -1,
      headerLength: 8192,
      errorBufferLength: 1 << 20,
    });
    assert.equal(left((header) => header.version(-1)).observe().version, -1);
  });

  it('passes the last vote of an old release on to its next owner', () => {
    const file = left((header) => header.candidateTermId(4)).claim();
    file.setMemberId(2);
    assert.deepEqual([file.candidateTermId(), file.memberId()], [4, 2]);
  });

  it('is refused when it is of another major version, of a service, or has no room for its errors', () => {
    const newer = left((header) => header.version(0x01_00_00));
    assert.throws(() => newer.claim(), { code: 'MARK_FILE_VERSION' });
    assert.throws(newer.observe, { code: 'MARK_FILE_VERSION' });
    assert.throws(left((header) => header.version(0)).observe, /cluster-mark\.dat/);
    assert.throws(() => left((header) => header.componentType(ClusterComponentType.CONTAINER)).claim(), {
      code: 'MARK_FILE_TYPE',
    });
    const { platform, did } = left((header) => header.errorBufferLength(1 << 24).activityTimestamp(1));
    did();
    assert.throws(() => ClusterMarkFile.openExisting(platform, PATH, 0), /no room for its error log/);
    assert.equal(did(/map/), 'map unmap');
  });

  it('belongs to its cluster only if its owner has completed a start', () => {
    assert.throws(() => left().claim(7), { code: 'MARK_FILE_CLUSTER' });
    for (const version of [-1, 0]) {
      left((header) => header.version(version)).claim(7);
    }
  });

  it('has room for texts up to the end of its header', () => {
    const file = left().claim();
    const aeronDirectory = 'x'.repeat(8192 - 8 - BLOCK_LENGTH - 6 * 4);
    file.fill({ ...DETAILS, aeronDirectory });
    assert.equal(file.header().aeronDirectory, aeronDirectory);
    assert.throws(() => file.fill({ ...DETAILS, aeronDirectory, serviceName: 'x' }), {
      code: 'MARK_FILE_HEADER_LENGTH',
    });
  });
});

describe('the note of a member that has to copy from the leader', () => {
  it('counts until it is removed, and not when it is incomplete', () => {
    const { files } = directory();
    const member = MemberDirectory.ofCluster(files, DIR);
    const note = { leaderMemberId: 1, leadershipTermId: 2, logPosition: 640, followerLogPosition: 64 };
    for (const text of ['{"leaderMemberId":1', '{"leaderMemberId":1}']) {
      files.writeWhole(`${DIR}/copy-from-leader.json`, new TextEncoder().encode(text));
      assert.equal(readLagNote(member), undefined);
    }
    writeLagNote(member, note);
    assert.deepEqual(readLagNote(member), note);
    member.replace('copy-from-leader.json', undefined);
    assert.deepEqual(files.list(DIR), []);
  });
});

describe('a text that is written durably', () => {
  it('is on the disk and closed before it gets its name', () => {
    const { platform, did } = directory();
    MemberDirectory.ofCluster(platform.files, DIR).replace('members', 'text');
    assert.equal(did(), 'open syncAll close rename syncDirectory');
  });
});
