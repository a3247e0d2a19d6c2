import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError } from '../../src/agrona/internal.ts';
import { LogFactory } from '../../src/driver/logs/log-factory.ts';
import { limitBySpace } from '../../src/driver/logs/log-space.ts';
import type { Platform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { DIRECTORY, TERM_LENGTH } from './command-client.ts';
import { data, padding, setup, WINDOW } from './frames.ts';
import { INCOMING, IPC, SteppedDriver } from './stepped-driver.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const CHUNK = 64 * KIB;
const LOG_LENGTH = 3 * TERM_LENGTH + 4096;
const UNLIMITED = Number.MAX_SAFE_INTEGER;

/** Fills the file system, except for some bytes. */
function leave({ files }: Platform, length: number): void {
  files.remove('/dev/shm/filler');
  const file = files.open('/dev/shm/filler', 'w+');
  file.allocate(0, files.usableSpace('/dev/shm') - length);
  file.close();
}

function start(capacityLength: number) {
  const { platform } = new SimulatedWorld({ seed: 1 })
    .host('a', { disks: { '/dev/shm': { capacityLength } } })
    .process('driver');
  const warnings: Error[] = [];
  const logs = new LogFactory({
    platform,
    aeronDirectoryName: DIRECTORY,
    filePageSize: 4096,
    performStorageChecks: true,
    lowStorageWarningThreshold: 0,
    onWarning: (warning) => warnings.push(warning),
    onMapped: () => {},
  });
  return { platform, logs, warnings };
}

describe('the space of logs', () => {
  it('must be 128 KiB for a new sparse log, and the whole length for any other', () => {
    for (const [isSparse, length] of [
      [true, 128 * KIB],
      [false, LOG_LENGTH],
    ] as const) {
      start(length).logs.newImage(1, TERM_LENGTH, isSparse);
      assert.throws(() => start(length - 1).logs.newImage(1, TERM_LENGTH, isSparse), { code: 'STORAGE_SPACE' });
    }
  });

  it('that was promised to a log is free again when that is removed halfway', () => {
    const { logs } = start(LOG_LENGTH);
    const log = logs.newImage(1, TERM_LENGTH, false);
    logs.takeSpace();
    log.free();
    logs.takeSpace();
    assert.throws(() => logs.newImage(2, MIB, false), new RegExp(`usable=${LOG_LENGTH} `));
    assert.deepEqual([logs.takeSpace(), logs.imagesLength], [0, 0]);
  });

  it('is checked less often the more there is', (test) => {
    const checksInSecond = (capacityLength: number): number => {
      const { logs, platform } = start(capacityLength);
      const { mock } = test.mock.method(platform.files, 'usableSpace');
      for (let i = 0; i < 50; i++) {
        logs.checkSpace();
        platform.park(20_000_000);
      }
      return mock.callCount();
    };
    assert.deepEqual([64 * MIB, 1000 * MIB, 8000 * MIB].map(checksInSecond), [50, 10, 4]);
  });

  it('causes one warning when the logs could outgrow it', () => {
    const { logs, warnings } = start(2 * LOG_LENGTH);
    const counts = [1, 2, 3, 4].map((id) => {
      logs.newImage(id, TERM_LENGTH, true);
      return warnings.length;
    });
    assert.deepEqual(counts, [0, 0, 1, 1]);
  });

  it('is allocated one chunk per call ahead of the writer when it is scarce, until the log has all of it', () => {
    const { logs, platform } = start(MIB);
    const log = logs.newImage(1, TERM_LENGTH, true);
    const endWith = (free: number) => {
      leave(platform, free);
      logs.checkSpace();
      return log.spaceTo(5 * CHUNK + 32, CHUNK - 32);
    };
    assert.deepEqual([LOG_LENGTH, 2 * CHUNK, 2 * CHUNK, 2 * CHUNK].map(endWith), [
      UNLIMITED,
      6 * CHUNK,
      7 * CHUNK,
      7 * CHUNK,
    ]);
    assert.deepEqual([log.spaceTo(6 * CHUNK, CHUNK), log.spaceTo(0, CHUNK)], [8 * CHUNK, UNLIMITED]);
  });

  it('is allocated in 64ths of a term, of at most 1 MiB, and keeps room for the longest write of a publisher', () => {
    for (const [termLength, chunk, longestWrite] of [
      [2 * MIB, CHUNK, MIB],
      [16 * MIB, 256 * KIB, 2.25 * MIB],
      [128 * MIB, MIB, 18 * MIB],
    ] as const) {
      const log = start(4 * MIB).logs.newPublication(1, termLength, true);
      assert.deepEqual(limitBySpace(log, termLength, UNLIMITED), termLength + chunk - longestWrite);
    }
  });

  it('is reported with its cause once each time that it runs out', () => {
    const { logs, platform, warnings } = start(MIB);
    const log = logs.newImage(1, TERM_LENGTH, true);
    const counts = [0, 0, CHUNK, 0].map((free) => {
      leave(platform, free);
      logs.checkSpace();
      log.spaceTo(0, TERM_LENGTH);
      return warnings.length;
    });
    assert.deepEqual(counts, [1, 1, 1, 2]);
    assert(AeronError.hasCode(warnings[0]!.cause, 'ENOSPC'));
  });
});

describe('a driver on a full file system', () => {
  const surroundings = { host: { disks: { '/dev/shm': { capacityLength: 13 * MIB } } } };

  it('holds a publisher back until there is space again', () => {
    const driver = new SteppedDriver({ lowStorageWarningThreshold: 0 }, surroundings);
    const publisher = driver.publish(IPC);
    leave(driver.platform, CHUNK);
    driver.pass(1);
    driver.join(IPC);
    assert.deepEqual([publisher.limit, driver.errors.map((error) => error.split(':')[0])], [0, ['STORAGE_SPACE']]);
    leave(driver.platform, CHUNK);
    driver.pass(1);
    assert.deepEqual(publisher.limit, WINDOW);
  });

  it('drops datagrams that reach the end of the space of an image, until there is more', () => {
    const driver = new SteppedDriver({}, surroundings);
    driver.accept(INCOMING, setup(TERM_LENGTH - 128));
    leave(driver.platform, CHUNK);
    driver.pass(1);
    driver.receive(data(TERM_LENGTH - 128, 64), padding(TERM_LENGTH - 64, 64));
    assert.deepEqual([driver.values('rcv-hwm'), driver.count('FLOW_CONTROL_OVER_RUNS')], [[TERM_LENGTH - 64], 1]);
    leave(driver.platform, CHUNK);
    driver.pass(1);
    driver.receive(padding(TERM_LENGTH - 64, 64));
    assert.deepEqual(driver.values('rcv-hwm'), [TERM_LENGTH]);
  });
});
