import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ACTIVATION_IN_PROGRESS_TIMESTAMP,
  AeronError,
  AtomicBuffer,
  DistinctErrorLog,
} from '../../../src/agrona/internal.ts';
import { ARCHIVE_SEMANTIC_VERSION, ArchiveMarkFile, resolveMarkFileDir } from '../../../src/archive/server/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { throwsCode } from './throws-code.ts';

const DIR = '/archive';
const VERSION_OFFSET = 8;
const TIMESTAMP_OFFSET = 16;
const PID_OFFSET = 32;

function place() {
  const world = new SimulatedWorld({ seed: 1 });
  const host = world.host('a', { addresses: ['10.0.0.1'] });
  const first = host.process('first');
  first.platform.files.makeDirectories(DIR);
  const words: string[] = [];
  const claim = (program = first, options = {}) =>
    ArchiveMarkFile.claim({
      platform: program.platform,
      archiveDir: DIR,
      errorBufferLength: 64 * 1024,
      logger: (text) => words.push(text),
      ...options,
    });
  const ready = (program = first) => {
    const markFile = claim(program);
    markFile.signalReady(program.platform.clock.epochTimeMs());
    return markFile;
  };
  return { host, first, claim, ready, words };
}

describe('ArchiveMarkFile', () => {
  it('shows a tool that its owner is alive for ten seconds after a heartbeat, unless its process is gone', () => {
    const { host, first, ready } = place();
    const owner = ready();
    const { platform } = host.process('tool');
    const seen = ArchiveMarkFile.openExisting(platform, DIR, 0);
    const isAliveAfter = (ms: number) => {
      owner.updateActivityTimestamp(platform.clock.epochTimeMs() - ms);
      return seen.isOwnerAlive(platform);
    };
    assert.deepEqual([10_000, 9999, 0].map(isAliveAfter), [false, true, true]);
    first.kill();
    assert.equal(seen.isOwnerAlive(platform), false);
  });

  it('remembers a kill until an archive has recovered all recordings', () => {
    const { host, first, ready } = place();
    ready();
    first.kill();
    const killed = [false, true, false].map((isRecovered) => {
      const next = host.process('next');
      const markFile = ready(next);
      const { wasOwnerKilled } = markFile;
      markFile.isRecovered ||= isRecovered;
      markFile.signalTerminated();
      markFile.close();
      next.kill();
      return wasOwnerKilled;
    });
    assert.deepEqual(killed, [true, true, false]);
  });

  it('is named in the error when it is not ready in time, or a copy of it is damaged', () => {
    const { first, claim } = place();
    const markFile = claim();
    const copy = () => AtomicBuffer.copyOf(first.platform.files.readWhole(`${DIR}/archive-mark.dat`));
    throwsCode(() => ArchiveMarkFile.openExisting(first.platform, DIR, 10), 'INVALID_MARK_FILE');
    assert.throws(() => ArchiveMarkFile.headerIn('/copy', copy()), /\/copy/);
    markFile.signalReady(1000);
    const damaged = copy();
    damaged.putInt32(8 + 128, 2 ** 30);
    assert.throws(() => ArchiveMarkFile.headerIn('/copy', damaged), /\/copy/);
  });

  it('has room for texts up to the end of its header', () => {
    const markFile = place().ready();
    const fill = (length: number) => markFile.fill({ ...markFile.header(), aeronDirectory: 'x'.repeat(length) });
    const room = 8192 - 8 - 128 - 4 * 4;
    fill(room);
    throwsCode(() => fill(room + 1), 'MARK_FILE_HEADER_LENGTH');
  });

  it('is read without a message header, with or without an error log, as old archives wrote it', () => {
    const { platform } = place().first;
    for (const [headerLength, expected] of [
      [8192, [1, 10, 64]],
      [0, [0, 10, 0]],
    ] as const) {
      const words = new Int32Array(4096);
      words.set([ARCHIVE_SEMANTIC_VERSION, 0, 1000, 0, 900, 0, 77, 0, 10, 11, 30, headerLength, 64]);
      platform.files.writeWhole(`${DIR}/archive-mark.dat`, new Uint8Array(words.buffer));
      const markFile = ArchiveMarkFile.openExisting(platform, DIR, 0);
      const { schemaVersion, controlStreamId } = markFile.header();
      assert.deepEqual([schemaVersion, controlStreamId, markFile.errorBuffer.capacity], expected);
      markFile.putVersion(4 << 16);
      throwsCode(() => ArchiveMarkFile.openExisting(platform, DIR, 0), 'MARK_FILE_VERSION');
      markFile.close();
    }
  });

  it('cannot be claimed by a second archive while the first is alive', () => {
    const { host, ready, claim, first } = place();
    const markFile = ready();
    throwsCode(() => claim(host.process('second')), 'ACTIVE_MARK_FILE');
    throwsCode(() => claim(), 'ACTIVE_MARK_FILE');
    markFile.updateActivityTimestamp(first.platform.clock.epochTimeMs());
    assert.equal(markFile.header().version, ARCHIVE_SEMANTIC_VERSION);
    assert.equal(markFile.header().pid, first.platform.processes.pid);
  });

  it('can be claimed at once when the owner has ended, or was killed at any point of its start', () => {
    const ended = place();
    const markFile = ended.ready();
    markFile.signalTerminated();
    markFile.close();
    ended.claim(ended.host.process('second'));

    const killed = place();
    killed.ready();
    killed.first.kill();
    killed.claim(killed.host.process('second'));

    const unready = place();
    unready.claim();
    throwsCode(() => unready.claim(unready.host.process('second')), 'ACTIVE_MARK_FILE');
    unready.first.kill();
    unready.claim(unready.host.process('third'));
  });

  it('can be claimed when a process died while it claimed or created the file', () => {
    const { host, ready, first, claim } = place();
    ready();
    first.kill();
    const { files } = host.process('crash').platform;
    const mapping = files.map(`${DIR}/${ArchiveMarkFile.FILENAME}`);
    new DataView(mapping.arrayBuffer).setBigInt64(TIMESTAMP_OFFSET, ACTIVATION_IN_PROGRESS_TIMESTAMP, true);
    mapping.unmap();
    const markFile = claim(host.process('second'));
    markFile.signalTerminated();
    markFile.close();

    files.writeWhole(`${DIR}/${ArchiveMarkFile.FILENAME}`, new Uint8Array(0));
    claim(host.process('third')).close();
    files.writeWhole(`${DIR}/${ArchiveMarkFile.FILENAME}`, new Uint8Array(9000));
    claim(host.process('fourth')).close();
  });

  it('can be claimed after a power failure, whatever part of it was on the disk', () => {
    const { host, first, claim } = place();
    const path = `${DIR}/${ArchiveMarkFile.FILENAME}`;
    const { clock, files } = host.process('disk').platform;
    const details = {
      controlStreamId: 1,
      localControlStreamId: 2,
      eventsStreamId: 3,
      archiveId: 4n,
      localControlChannel: 'aeron:ipc',
      eventsChannel: '',
      aeronDirectory: '/dev/shm/aeron',
    };
    const started = claim();
    started.fill({ ...details, controlChannel: 'aeron:udp?endpoint=localhost:8010' });
    started.signalReady(clock.epochTimeMs());
    const running = files.readWhole(path);
    started.signalTerminated();
    const ended = files.readWhole(path);
    started.fill({ ...details, controlChannel: 'aeron:ipc?alias=another' });
    const other = files.readWhole(path);
    started.close();
    first.kill();
    for (const [before, after] of [
      [new Uint8Array(running.length), running],
      [running, ended],
      [other, running],
    ] as const) {
      for (let length = 0; length < 300; length++) {
        const content = before.slice();
        content.set(after.subarray(0, length));
        files.writeWhole(path, content);
        const next = host.process('next');
        claim(next).close();
        next.kill();
      }
    }
  });

  it('can be claimed after the timeout when its killed owner had the process id of the new one', () => {
    const { host, first, claim } = place();
    const second = host.process('second');
    const markFile = claim();
    const { files } = host.process('container').platform;
    const mapping = files.map(markFile.path);
    new DataView(mapping.arrayBuffer).setBigInt64(PID_OFFSET, BigInt(second.platform.processes.pid), true);
    mapping.unmap();
    first.kill();
    throwsCode(() => claim(second), 'ACTIVE_MARK_FILE');
    second.platform.park((ArchiveMarkFile.LIVENESS_TIMEOUT_MS + 1) * 1e6);
    claim(second);
  });

  it('cannot be claimed while its owner updates it, even if the process of the owner cannot be seen', () => {
    const { host, ready, claim, first } = place();
    const second = host.process('second');
    const { clock } = second.platform;
    const markFile = ready();
    const { files } = host.process('container').platform;
    const mapping = files.map(`${DIR}/${ArchiveMarkFile.FILENAME}`);
    new DataView(mapping.arrayBuffer).setBigInt64(PID_OFFSET, 99_999n, true);
    first.run(() => {
      const nowMs = clock.epochTimeMs();
      const isDue = nowMs >= markFile.activityTimestampVolatile() + 1000;
      if (isDue) {
        markFile.updateActivityTimestamp(nowMs);
      }
      return isDue ? 1 : 0;
    });
    throwsCode(() => claim(second), 'ACTIVE_MARK_FILE');
    const seen = ArchiveMarkFile.openExisting(second.platform, DIR, 0);
    assert.equal(seen.isOwnerAlive(second.platform), true);
    first.kill();
    const beforeMs = clock.epochTimeMs();
    assert.equal(seen.isOwnerAlive(second.platform), false);
    assert.ok(clock.epochTimeMs() - beforeMs < 2200);
    claim(second).close();
    assert.ok(
      clock.epochTimeMs() - beforeMs < 2200,
      'it does not wait for an owner that has already been silent for long enough',
    );
  });

  it('is not taken from an owner that is still starting and whose process cannot be seen', () => {
    const { host, claim, first } = place();
    const second = host.process('second');
    const markFile = claim();
    const { files } = host.process('container').platform;
    const mapping = files.map(`${DIR}/${ArchiveMarkFile.FILENAME}`);
    new DataView(mapping.arrayBuffer).setBigInt64(PID_OFFSET, 99_999n, true);
    const readyNs = second.platform.clock.nanoTime() + 1e9;
    let nextMs = 0;
    first.run(() => {
      const nowMs = second.platform.clock.epochTimeMs();
      if (second.platform.clock.nanoTime() < readyNs || nowMs < nextMs) {
        return 0;
      }
      nextMs = nowMs + 1000;
      markFile.signalReady(nowMs);
      return 1;
    });
    throwsCode(() => claim(second), 'ACTIVE_MARK_FILE');
  });

  it('is refused when it has another version', () => {
    const { host, ready, claim } = place();
    ready();
    const { files } = host.process('other').platform;
    const mapping = files.map(`${DIR}/${ArchiveMarkFile.FILENAME}`);
    const view = new DataView(mapping.arrayBuffer);
    assert.equal(view.getInt32(VERSION_OFFSET, true), ARCHIVE_SEMANTIC_VERSION);
    assert.ok(view.getBigInt64(PID_OFFSET, true) > 0n);
    view.setInt32(VERSION_OFFSET, 0x0002_0000, true);
    mapping.unmap();
    throwsCode(() => claim(host.process('second')), 'MARK_FILE_VERSION');
  });

  it('saves the errors of the previous owner', () => {
    const { host, first, ready, claim, words } = place();
    const markFile = ready();
    new DistinctErrorLog(markFile.errorBuffer, first.platform.clock).record(new AeronError('GENERIC', 'it went wrong'));
    first.kill();
    const second = host.process('second');
    const next = claim(second);
    assert.equal(words.length, 1);
    const [, path] = /WARNING: existing errors saved to: (.*)$/.exec(words[0]!)!;
    assert.match(new TextDecoder().decode(second.platform.files.readWhole(path!)), /it went wrong/);
    assert.equal(next.errorBuffer.getInt32(0), 0);
  });

  it('is found in another directory through a link, which the next owner without markFileDir removes', () => {
    const { host, claim, first } = place();
    const { platform } = first;
    platform.files.makeDirectories('/marks');
    const markFile = claim(first, { markFileDir: '/marks' });
    assert.equal(markFile.path, '/marks/archive-mark.dat');
    assert.equal(resolveMarkFileDir(platform, DIR), '/marks');
    markFile.signalReady(platform.clock.epochTimeMs());
    const seen = ArchiveMarkFile.openExisting(host.process('seer').platform, DIR, 0);
    assert.equal(seen.path, '/marks/archive-mark.dat');
    seen.close();
    markFile.close();
    claim(host.process('again')).close();
    assert.equal(resolveMarkFileDir(platform, DIR), DIR);
  });

  it('can be claimed again after its link could not be created', () => {
    const { claim, first } = place();
    const { files } = first.platform;
    files.makeDirectories('/marks');
    const link = `${DIR}/${ArchiveMarkFile.LINK_FILENAME}`;
    files.makeDirectories(link);
    throwsCode(() => claim(first, { markFileDir: '/marks' }), 'EISDIR');
    files.removeTree(link);
    claim(first, { markFileDir: '/marks' });
  });

  it('rejects texts that are longer than their fields', () => {
    const markFile = place().claim();
    throwsCode(
      () =>
        markFile.fill({
          controlStreamId: 1,
          localControlStreamId: 2,
          eventsStreamId: 3,
          archiveId: 4n,
          controlChannel: `aeron:udp?alias=${'x'.repeat(8192)}`,
          localControlChannel: 'aeron:ipc',
          eventsChannel: '',
          aeronDirectory: '/dev/shm/aeron',
        }),
      'MARK_FILE_HEADER_LENGTH',
    );
  });
});
