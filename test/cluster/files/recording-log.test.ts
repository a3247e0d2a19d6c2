import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { AeronError } from '../../../src/agrona/mod.ts';
import { EntryType, formatEntry, RecordingLog, type Snapshot } from '../../../src/cluster/files/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';

const DIR = '/cluster';
const PATH = `${DIR}/recording.log`;
const LOG = 7;

function oneHost(seed = 1) {
  const world = new SimulatedWorld({ seed });
  const host = world.host('a', { addresses: ['10.0.0.1'] });
  const { platform } = host.process('member');
  platform.files.makeDirectories(DIR);
  platform.files.syncDirectory('/');
  return { host, platform, restart: () => host.process('member').platform };
}

const opened = (platform: Platform) => new RecordingLog(platform, DIR, true);

const throwsCode = (code: string, action: () => unknown) =>
  assert.throws(action, (error) => AeronError.is(error) && error.code === code);

const snapshot = (recordingId: number, leadershipTermId: number, logPosition: number, serviceId: number): Snapshot => ({
  recordingId,
  leadershipTermId,
  termBaseLogPosition: 0,
  logPosition,
  timestamp: 100n,
  serviceId,
});

/** A service's snapshot and the consensus module's. */
function appendSnapshots(log: RecordingLog, leadershipTermId: number, logPosition: number): void {
  log.appendSnapshot(snapshot(logPosition, leadershipTermId, logPosition, 0));
  log.appendSnapshot(snapshot(logPosition + 1, leadershipTermId, logPosition, -1));
}

const EXTENT = {
  startPosition: 0,
  stopPosition: 4096,
  initialTermId: 5,
  termBufferLength: 65536,
  mtuLength: 1408,
  sessionId: 9,
};
const lookUp = (recordingId: number) => (recordingId === LOG ? EXTENT : undefined);

describe('RecordingLog', () => {
  it('stores the end of a term when the next one begins', () => {
    const log = opened(oneHost().platform);
    log.appendTerm(LOG, 0, 0, 10n);
    log.appendTerm(LOG, 1, 640, 20n);
    assert.deepEqual(
      log.entries.map(({ leadershipTermId, termBaseLogPosition, logPosition }) => [
        leadershipTermId,
        termBaseLogPosition,
        logPosition,
      ]),
      [
        [0, 0, 640],
        [1, 640, -1],
      ],
    );
    assert.equal(log.findLastTerm()?.leadershipTermId, 1);
    assert.equal(log.findLastTermRecordingId(), LOG);
    assert.equal(log.getTermTimestamp(1), 20n);
    assert.equal(log.getTermTimestamp(2), -1n);
    assert.equal(log.isUnknown(2), true);
    throwsCode('UNKNOWN_TERM', () => log.getTermEntry(2));
  });

  it('refuses a duplicate term, and a term of another recording', () => {
    const log = opened(oneHost().platform);
    log.appendTerm(LOG, 0, 0, 10n);
    throwsCode('DUPLICATE_TERM', () => log.appendTerm(LOG, 0, 0, 10n));
    throwsCode('RECORDING_MISMATCH', () => log.appendTerm(LOG + 1, 1, 0, 10n));
    throwsCode('RECORDING_MISMATCH', () => log.appendSnapshot(snapshot(-1, 0, 64, 0)));
  });

  it('accepts a term again at another position after it was invalidated', () => {
    const { platform } = oneHost();
    const log = opened(platform);
    log.appendTerm(LOG, 0, 0, 10n);
    log.appendTerm(LOG, 1, 640, 20n);
    log.invalidateTerm(1);
    assert.equal(log.isUnknown(1), true);
    log.appendTerm(LOG, 1, 320, 30n);
    for (const each of [log, opened(platform)]) {
      assert.deepEqual([each.getTermEntry(0).logPosition, each.getTermEntry(1).termBaseLogPosition], [320, 320]);
      assert.equal(each.findLastTerm()?.timestamp, 30n);
      assert.deepEqual(
        each.entries.map(({ entryIndex, isValid }) => [entryIndex, isValid]),
        [
          [0, true],
          [2, true],
          [1, false],
        ],
      );
    }
  });

  it('sorts a snapshot before the term that follows it, even if it is appended later', () => {
    const log = opened(oneHost().platform);
    log.appendTerm(LOG, 0, 0, 10n);
    log.appendTerm(LOG, 1, 640, 20n);
    appendSnapshots(log, 0, 320);
    assert.deepEqual(
      log.entries.map(({ type, serviceId, entryIndex }) => [type, serviceId, entryIndex]),
      [
        [EntryType.TERM, -1, 0],
        [EntryType.SNAPSHOT, 0, 2],
        [EntryType.SNAPSHOT, -1, 3],
        [EntryType.TERM, -1, 1],
      ],
    );
  });

  it('plans a recovery from the latest snapshots and the log after them', () => {
    const log = opened(oneHost().platform);
    log.appendTerm(LOG, 0, 0, 10n);
    appendSnapshots(log, 0, 320);
    appendSnapshots(log, 0, 640);
    const plan = log.createRecoveryPlan(lookUp, 1, -1);
    assert.deepEqual(plan.snapshots, [snapshot(641, 0, 640, -1), snapshot(640, 0, 640, 0)]);
    assert.deepEqual(plan.log, {
      ...EXTENT,
      recordingId: LOG,
      leadershipTermId: 0,
      termBaseLogPosition: 0,
      logPosition: -1,
      startPosition: 640,
    });
    assert.equal(plan.appendedLogPosition, 4096);
    assert.equal(plan.committedLogPosition, 640);
  });

  it('plans an empty recovery without entries, and the whole log when one was replicated', () => {
    const log = opened(oneHost().platform);
    assert.deepEqual(log.createRecoveryPlan(lookUp, 1, -1), {
      lastLeadershipTermId: -1,
      lastTermBaseLogPosition: 0,
      appendedLogPosition: 0,
      committedLogPosition: 0,
      snapshots: [],
      log: undefined,
    });
    const { log: copied } = log.createRecoveryPlan(lookUp, 1, LOG);
    assert.deepEqual([copied?.recordingId, copied?.stopPosition], [LOG, 4096]);
    throwsCode('UNKNOWN_RECORDING', () => log.createRecoveryPlan(lookUp, 1, 3));
    appendSnapshots(log, 0, 320);
    throwsCode('INVALID_RECORDING_LOG', () => log.createRecoveryPlan(lookUp, 2, -1));
  });

  it('plans a recovery from an earlier snapshot when the latest was invalidated', () => {
    const { platform } = oneHost();
    const log = opened(platform);
    assert.equal(log.invalidateLatestSnapshot(), false);
    log.appendTerm(LOG, 0, 0, 10n);
    appendSnapshots(log, 0, 320);
    appendSnapshots(log, 0, 640);
    assert.equal(log.invalidateLatestSnapshot(), true);
    assert.equal(log.getLatestSnapshot(-1)?.logPosition, 320);
    assert.equal(log.getLatestSnapshot(0)?.recordingId, 320);
    assert.deepEqual(opened(platform).entries, log.entries);
    appendSnapshots(log, 0, 640);
    assert.equal(log.entries.length, 5);
    assert.equal(log.getLatestSnapshot(-1)?.logPosition, 640);
    assert.deepEqual(opened(platform).entries, log.entries);
  });

  it('finds the latest snapshots at or before a position', () => {
    const log = opened(oneHost().platform);
    assert.equal(log.findSnapshotAtOrBeforeOrLowest(1000, 1), undefined);
    log.appendTerm(LOG, 0, 0, 10n);
    appendSnapshots(log, 0, 320);
    appendSnapshots(log, 0, 640);
    const at = (position: number) => log.findSnapshotAtOrBeforeOrLowest(position, 1)?.map((s) => s.recordingId);
    assert.deepEqual(at(639), [320, 321]);
    assert.deepEqual(at(640), [640, 641]);
    assert.deepEqual(at(0), [320, 321]);
  });

  it('keeps the snapshots of standby nodes apart, with the endpoints of their archives', () => {
    const { platform } = oneHost();
    const log = opened(platform);
    const endpoint = 'standby.example.org:9010/with/a/name/longer/than/one/record';
    log.appendTerm(LOG, 0, 0, 10n);
    log.appendStandbySnapshot(snapshot(1, 0, 320, 0), endpoint);
    log.appendStandbySnapshot(snapshot(2, 0, 320, -1), endpoint);
    log.appendStandbySnapshot(snapshot(3, 0, 640, -1), endpoint);
    assert.deepEqual(
      log
        .latestStandbySnapshots(1)
        .get(endpoint)
        ?.map((entry) => entry.recordingId),
      [2, 1],
    );
    assert.deepEqual(opened(platform).entries, log.entries);
    assert.equal(log.createRecoveryPlan(lookUp, 1, -1).snapshots.length, 0);
    for (const [recordingId, serviceId, archiveEndpoint] of [
      [4, 0, ''],
      [4, 0, 'x'.repeat(4096)],
      [4, 0, 'host\u00e9:1'],
      [4, -2, endpoint],
      [-1, 0, endpoint],
    ] as const) {
      const invalid = snapshot(recordingId, 0, 640, serviceId);
      throwsCode('INVALID_STANDBY_SNAPSHOT', () => log.appendStandbySnapshot(invalid, archiveEndpoint));
    }
  });

  it('finds the latest complete snapshots of each standby archive, whatever came last', () => {
    const log = opened(oneHost().platform);
    const [first, second] = ['a:9010', 'b:9010'] as const;
    log.appendTerm(LOG, 0, 0, 10n);
    appendSnapshots(log, 0, 960);
    for (const [recordingId, logPosition, endpoint] of [
      [10, 640, first],
      [20, 320, first],
      [30, 320, second],
      [40, 640, second],
    ] as const) {
      log.appendStandbySnapshot(snapshot(recordingId, 0, logPosition, 0), endpoint);
      log.appendStandbySnapshot(snapshot(recordingId + 1, 0, logPosition, -1), endpoint);
    }
    const latest = () =>
      [...log.latestStandbySnapshots(1)].map(([endpoint, entries]) => [endpoint, ...entries.map((e) => e.recordingId)]);
    assert.deepEqual(latest().sort(), [
      [first, 11, 10],
      [second, 41, 40],
    ]);
    log.invalidateEntry(log.entries.findIndex(({ recordingId }) => recordingId === 40));
    assert.deepEqual(latest().sort(), [
      [first, 11, 10],
      [second, 31, 30],
    ]);
    assert.equal(log.latestStandbySnapshots(2).size, 0, 'one service has no snapshot');
  });

  it('stores the endpoint of a standby archive up to the maximum length of an entry', () => {
    const { platform } = oneHost();
    const log = opened(platform);
    log.appendTerm(LOG, 0, 0, 10n);
    log.appendStandbySnapshot(snapshot(1, 0, 320, -1), 'x'.repeat(4044));
    log.appendStandbySnapshot(snapshot(2, 0, 640, -1), 'short:1');
    throwsCode('INVALID_STANDBY_SNAPSHOT', () => log.appendStandbySnapshot(snapshot(3, 0, 960, -1), 'x'.repeat(4045)));
    assert.deepEqual(opened(platform).entries, log.entries);
  });

  it('plans a recovery that ends where the last term has ended, and from the snapshots alone without a log', () => {
    const log = opened(oneHost().platform);
    appendSnapshots(log, 3, 320);
    const alone = log.createRecoveryPlan(lookUp, 1, -1);
    assert.deepEqual(
      [alone.lastLeadershipTermId, alone.appendedLogPosition, alone.committedLogPosition, alone.log],
      [3, 320, 320, undefined],
    );
    log.appendTerm(LOG, 4, 320, 10n);
    log.commitLogPosition(4, 960);
    const plan = log.createRecoveryPlan(lookUp, 1, -1);
    assert.deepEqual(
      [plan.lastLeadershipTermId, plan.lastTermBaseLogPosition, plan.appendedLogPosition, plan.committedLogPosition],
      [4, 320, 4096, 960],
    );
  });

  it('formats an entry as upstream does', () => {
    const log = opened(oneHost().platform);
    log.appendTerm(0, 0, 0, 1763766982045n);
    assert.equal(
      formatEntry(log.entries[0]!),
      'Entry{recordingId=0, leadershipTermId=0, termBaseLogPosition=0, logPosition=-1, timestamp=1763766982045, ' +
        'serviceId=-1, type=TERM, isValid=true, entryIndex=0}',
    );
  });
});

/** Entries as a member makes them: terms one after the other, with snapshots in between. */
const history = fc.array(fc.constantFrom('term' as const, 'snapshot' as const, 'invalidate' as const), {
  maxLength: 30,
});

function play(log: RecordingLog, steps: readonly string[], afterStep: () => void): void {
  let term = 0;
  let position = 0;
  log.appendTerm(LOG, term, position, 1n);
  afterStep();
  for (const step of steps) {
    position += 64;
    if (step === 'term') {
      log.appendTerm(LOG, ++term, position, 1n);
    } else if (step === 'snapshot') {
      appendSnapshots(log, term, position);
    } else {
      log.invalidateLatestSnapshot();
    }
    afterStep();
  }
}

describe('the file recording.log', () => {
  it('has the same entries after it was written and read', async () => {
    await fc.assert(
      fc.property(history, (steps) => {
        const { platform } = oneHost();
        const log = opened(platform);
        play(log, steps, () => {});
        assert.deepEqual(opened(platform).entries, log.entries);
        log.reload();
        assert.deepEqual(opened(platform).entries, log.entries);
      }),
      { numRuns: 50 },
    );
  });

  it('has all forced entries after a crash, and accepts new ones', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 1e6 }), history, fc.nat(30), (seed, steps, forcedSteps) => {
        const { host, platform, restart } = oneHost(seed);
        const log = opened(platform);
        const all = new Set<string>();
        let forced: string[] = [];
        let count = 0;
        const key = ({ type, leadershipTermId, logPosition, recordingId }: RecordingLog['entries'][number]) =>
          `${type} ${leadershipTermId} ${type === EntryType.TERM ? '' : logPosition} ${recordingId}`;
        play(log, steps, () => {
          for (const entry of log.entries) {
            all.add(key(entry));
          }
          if (count++ <= forcedSteps) {
            log.force(1);
            forced = log.entries.map(key);
          }
        });
        host.crash();
        const after = opened(restart());
        const found = after.entries.map(key);
        assert.deepEqual(
          forced.filter((entry) => !found.includes(entry)),
          [],
          'forced and lost',
        );
        assert.deepEqual(
          found.filter((entry) => !all.has(entry)),
          [],
          'never written',
        );
        const nextTerm = (after.findLastTerm()?.leadershipTermId ?? -1) + 1;
        after.appendTerm(LOG, nextTerm, 1 << 20, 2n);
        after.force(2);
        assert.deepEqual(opened(restart()).entries, after.entries);
      }),
      { numRuns: 200 },
    );
  });

  it('writes with the next force what a failed one has lost, also after a restart', () => {
    for (const isRestarted of [false, true]) {
      const { host, platform, restart } = oneHost();
      let log = opened(platform);
      log.appendTerm(LOG, 0, 0, 10n);
      host.disk(DIR).set({ syncError: 1 });
      throwsCode('EIO', () => log.force(1));
      host.disk(DIR).set({ syncError: 0 });
      if (isRestarted) {
        log.close();
        log = opened(restart());
      }
      log.force(1);
      host.crash({ unsynced: 'lost' });
      assert.equal(opened(restart()).entries.length, 1);
    }
  });

  it('has either the old entries or the new ones when it is replaced and the process is killed', () => {
    const positions = (platform: Platform) => opened(platform).entries.map(({ logPosition }) => logPosition);
    const found = new Set<string>();
    for (let calls = 1; calls < 40; calls++) {
      const { host, platform, restart } = oneHost();
      play(opened(platform), ['snapshot'], () => {});
      const killed = host.process('killed');
      const log = opened(killed.platform);
      killed.killAfter(calls);
      try {
        log.replaceAll(log.entries.map((entry) => ({ ...entry, logPosition: 128 })));
        assert.deepEqual(
          log.entries.map(({ logPosition }) => logPosition),
          [128, 128, 128],
        );
      } catch {
        // Killed.
      }
      found.add(positions(restart()).join());
    }
    assert.deepEqual([...found], ['-1,64,64', '128,128,128']);
  });

  it('is read without an incomplete entry at its end', () => {
    for (let length = 129; length < 192; length++) {
      const { platform } = oneHost();
      const log = opened(platform);
      log.appendTerm(LOG, 0, 0, 1n);
      appendSnapshots(log, 0, 64);
      log.close();
      const bytes = platform.files.readWhole(PATH);
      platform.files.writeWhole(PATH, bytes.subarray(0, length));
      const after = opened(platform);
      assert.equal(after.entries.length, 2);
      after.appendTerm(LOG, 1, 64, 1n);
      assert.equal(platform.files.stat(PATH)?.length, 192);
      assert.deepEqual(opened(platform).entries, after.entries);
    }
  });

  it('is refused when an entry before others is damaged, with advice in the error', () => {
    const { platform } = oneHost();
    const log = opened(platform);
    play(log, ['term', 'snapshot', 'term'], () => {});
    const bytes = platform.files.readWhole(PATH);
    bytes[64 + 44] = 0x55;
    platform.files.writeWhole(PATH, bytes);
    assert.throws(
      () => opened(platform),
      (error) => AeronError.is(error) && error.code === 'INVALID_RECORDING_LOG' && /entry 1 at 64/.test(error.message),
    );
  });

  it('corrects any flipped bit, except in what other writers change in place', (t) => {
    const { platform } = oneHost();
    const warn = t.mock.method(platform.environment, 'warn', () => {});
    const log = opened(platform);
    play(log, ['term', 'snapshot', 'term'], () => {});
    const intact = Buffer.from(platform.files.readWhole(PATH));
    let count = 0;
    for (const { filePosition, type } of log.entries) {
      for (let bit = 0; bit < 8 * 48 - 1; bit++) {
        if (type !== EntryType.TERM || bit >> 6 !== 3) {
          const bytes = Buffer.from(intact);
          bytes[filePosition + (bit >> 3)]! ^= 1 << (bit & 7);
          platform.files.writeWhole(PATH, bytes);
          assert.deepEqual(RecordingLog.read(platform, DIR), log.entries);
          opened(platform).close();
          assert.deepEqual(Buffer.from(platform.files.readWhole(PATH)), intact);
          assert.equal(warn.mock.callCount(), ++count);
        }
      }
    }
  });

  it('is refused when two bits of its last term are wrong, and is not to be deleted from an old log', () => {
    const { platform } = oneHost();
    play(opened(platform), ['term', 'term'], () => {});
    const bytes = platform.files.readWhole(PATH).slice();
    bytes[64 + 8]! ^= 6;
    platform.files.writeWhole(PATH, bytes);
    assert.throws(() => opened(platform), /entry 1 at 64 .* is damaged: its checksum is wrong; delete the file/);
    const old = `${DIR}/replaced/1/cluster`;
    platform.files.makeDirectories(old);
    platform.files.writeWhole(`${old}/recording.log`, bytes);
    assert.throws(() => RecordingLog.read(platform, old), /keep the file, .* `aeron segment-inspector`/);
  });

  it('leaves an entry of upstream as it is, although it has the checksum of a similar one', () => {
    const { platform } = oneHost();
    opened(platform).appendTerm(LOG, 0, 0, 5n);
    const first = platform.files.readWhole(PATH);
    platform.files.writeWhole(PATH, Buffer.concat([first, first.with(8, 1)]));
    assert.deepEqual(
      opened(platform).entries.map(({ leadershipTermId }) => leadershipTermId),
      [0, 1],
    );
  });

  it('is opened or refused whatever bytes it contains', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 1024 }), (bytes) => {
        const { platform } = oneHost();
        platform.files.writeWhole(PATH, bytes);
        try {
          opened(platform);
        } catch (error) {
          assert(AeronError.is(error), `${error}`);
        }
      }),
    );
  });
});
