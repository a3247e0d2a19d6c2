import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  AtomicBuffer,
  ComponentMarkFile,
  describeErrorLog,
  ensureMarkFileLink,
  MarkFile,
  readMarkFileHeader,
  resolveMarkFileDir,
} from '../../src/agrona/internal.ts';
import { derivedPlatform, type Platform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

const PATH = '/tmp/mark.dat';
const START_MS = 1_000_000;
const VERSION = 7;
const MESSAGE_HEADER = new Uint8Array(Uint16Array.of(128, 200, 100, 2).buffer);
const PLACE = {
  path: PATH,
  codec: { BLOCK_LENGTH: 128, TEMPLATE_ID: 200, SCHEMA_ID: 100, SCHEMA_VERSION: 2 },
  timeoutMs: ComponentMarkFile.LIVENESS_TIMEOUT_MS,
  versionCheck: (version: number) => assert.equal(version, VERSION, 'another version'),
};

/** The least that a component adds to the common part. */
class Component extends ComponentMarkFile {
  static claim(platform: Platform, log: string[] = []): Component {
    const open = Component.claimFile({
      ...PLACE,
      platform,
      errorBufferLength: 64,
      isOwnerGone: (buffer, offset) => !platform.processes.isAlive(buffer.getInt64(offset + 24)),
      inherit: (markFile, offset) => {
        log.push(`header at ${offset}, killed: ${markFile.wasOwnerKilled}`);
        const errors = Component.errorLogOf(markFile, { headerLength: 8192, errorBufferLength: 64 });
        Component.saveErrors(errors, 'old', { platform, markFileDir: '/tmp', logger: (text) => log.push(text) });
      },
    });
    open.markFile.buffer.u8.set(MESSAGE_HEADER);
    return new Component(open, open.errorBuffer);
  }

  static observe(platform: Platform): Component {
    return new Component(Component.openFile({ ...PLACE, platform }), AtomicBuffer.allocate(0));
  }

  static offsetOf(...bytes: number[]): number {
    return Component.headerOffsetIn(AtomicBuffer.copyOf(Uint8Array.of(...bytes, 0, 0, 0)), PLACE);
  }

  get header(): AtomicBuffer {
    return this.markFile.buffer.slice(this.headerOffset, 8192 - this.headerOffset);
  }

  ready(nowMs = START_MS): this {
    this.signal(VERSION, nowMs);
    return this;
  }

  hasRoom(headerLength: number, errorBufferLength: number): boolean {
    return Component.errorLogOf(this.markFile, { headerLength, errorBufferLength }) !== undefined;
  }
}

function machine() {
  const world = new SimulatedWorld({ seed: 1, startEpochMs: START_MS });
  const host = world.host('a');
  const owner = host.process('owner');
  const { platform } = host.process('next');
  /** An owner without a boot id writes no seal, like the components of upstream. */
  const unsealed = derivedPlatform(owner.platform, { processes: { ...owner.platform.processes, bootId: '' } });
  /** A deleted file keeps its space while it is open or mapped. */
  const assertReleased = () => {
    platform.files.remove(PATH);
    assert.equal(platform.files.usableSpace('/'), platform.files.totalSpace('/'));
  };
  return { world, host, owner, platform, unsealed, assertReleased, log: [] as string[] };
}

describe('the mark file of a component', () => {
  it('shows its owner, and a heartbeat per second', () => {
    const { owner, platform } = machine();
    const file = Component.claim(owner.platform).ready(5);
    const observer = Component.observe(platform);
    assert.deepEqual(
      [file.path, platform.files.stat(PATH)!.length, ...observer.header.i32.subarray(0, 8)],
      [PATH, 12_288, VERSION, 0, 5, 0, START_MS, 0, owner.pid, 0],
    );
    const heartbeats = [0, 999, 1000, 1999, 2000, 500, 1499, 1500].map((nowMs) => {
      file.keepAlive(nowMs);
      return observer.activityTimestampVolatile();
    });
    assert.deepEqual(heartbeats, [0, 0, 1000, 1000, 2000, 500, 500, 1500], 'also after the clock is set back');
  });

  it('is on the disk when it is ready, and when its owner has terminated', () => {
    for (const expected of [START_MS, -1]) {
      const { host, owner } = machine();
      const file = Component.claim(owner.platform).ready();
      owner.platform.files.syncDirectory('/tmp');
      if (expected === -1) {
        file.signalTerminated();
      }
      host.crash({ unsynced: 'lost' });
      assert.equal(Component.observe(host.process('tool').platform).activityTimestampVolatile(), expected);
    }
  });

  it('is refused while its owner has the lock, and is taken over and emptied at once when that is killed', () => {
    const { world, owner, platform, log, assertReleased } = machine();
    Component.claim(owner.platform, log).ready().header.u8.fill(1, 32, 8180);
    assert.throws(() => Component.claim(platform), new RegExp(`process ${owner.pid} has locked`));
    owner.kill();
    const file = Component.claim(platform, log);
    assert.deepEqual(
      [log, world.now, file.header.getInt32(0), file.header.u8.subarray(32, 8180).some(Boolean)],
      [['header at 8, killed: true'], 0, 0, false],
    );
    assert.throws(() => Component.claim(platform), /has locked/);
    file.signalTerminated();
    file.close();
    Component.claim(platform, log).close();
    assert.equal(log[1], 'header at 8, killed: false');
    assertReleased();
  });

  it('is taken from a silent owner without a seal after 10 s, which then terminates', () => {
    const { world, unsealed, platform } = machine();
    const old = Component.claim(unsealed);
    assert.throws(() => Component.claim(platform), /is being initialised/);
    old.ready();
    world.advance(9_999e6);
    assert.throws(() => Component.claim(platform), /was updated 9999 ms ago/);
    world.advance(1e6);
    const file = Component.claim(platform).ready(5);
    assert.throws(() => old.keepAlive(6), { code: 'AGENT_TERMINATION' });
    old.signalTerminated();
    assert.equal(file.activityTimestampVolatile(), 5);
  });

  for (const [when, heartbeatMs, waitMs] of [
    ['100 ms after a heartbeat', START_MS - 100, 2000],
    ['before the clock was set back', START_MS + 500, 2100],
    ['during its start', undefined, 2100],
  ] as const) {
    it(`is watched for ${waitMs} ms when an owner without a seal has died ${when}`, () => {
      const { world, owner, unsealed, platform } = machine();
      const old = Component.claim(unsealed);
      if (heartbeatMs !== undefined) {
        old.ready(heartbeatMs);
      }
      owner.kill();
      Component.claim(platform);
      assert.equal(world.now, waitMs * 1e6);
    });
  }

  it('is judged by its heartbeat when an owner without a lock has left the seal of an earlier one in it', () => {
    const { platform } = machine();
    const old = Component.claim(platform).ready();
    old.header.putInt64(16, START_MS + 1);
    old.close();
    assert.throws(() => Component.claim(platform), /was updated 0 ms ago/);
  });

  it('stays with an owner in another container, which cannot be seen but has a heartbeat', () => {
    const { world, unsealed, platform } = machine();
    const old = Component.claim(unsealed).ready();
    old.header.putInt64(24, 1);
    world.after(2e9, () => old.keepAlive(START_MS + 2000));
    assert.throws(() => Component.claim(platform), /was updated 0 ms ago/);
  });

  it('is read and taken over in the older layout without a message header', () => {
    const { platform, log, assertReleased } = machine();
    platform.files.writeWhole(PATH, new Uint8Array(BigInt64Array.of(7n, -1n).buffer));
    const observer = Component.observe(platform);
    assert.equal(observer.activityTimestampVolatile(), -1);
    observer.close();
    const file = Component.claim(platform, log).ready(5);
    assert.deepEqual(
      [log, file.header.getInt32(0), file.header.getInt64(8)],
      [['header at 0, killed: false'], VERSION, 5],
    );
    file.close();
    assertReleased();
  });

  it('has its header after a message header of any version, also after one that was written in part', () => {
    const starts = [
      [64, 0, 200, 0, 100, 0, 1, 0],
      [128, 0, 200, 0, 0, 0, 0, 0],
      [7, 0, 0, 0, 100, 0, 0, 0],
    ];
    assert.deepEqual(
      starts.map((bytes) => Component.offsetOf(...bytes, VERSION)),
      [8, 8, 0],
    );
    assert.throws(() => Component.offsetOf(...MESSAGE_HEADER, 0), /is not ready/);
    assert.throws(() => Component.offsetOf(...MESSAGE_HEADER, 1), /another version/);
    for (const at of [3, 4, 5]) {
      assert.throws(() => Component.offsetOf(...MESSAGE_HEADER.with(at, 9), VERSION), /another version/);
    }
    assert.throws(
      () => readMarkFileHeader(PATH, () => AtomicBuffer.allocate(1).getInt32(0)),
      /is damaged: it ends within its header/,
    );
    assert.throws(() => readMarkFileHeader(PATH, () => assert.fail('a bug')), { message: 'a bug' });
  });

  it('is free for the next owner when a takeover fails', () => {
    const { platform, log, assertReleased } = machine();
    Component.claim(platform).ready().close();
    assert.throws(() => Component.claim(platform, Object.freeze([]) as never), TypeError);
    Component.claim(platform, log).close();
    assert.deepEqual(log, ['header at 8, killed: false']);
    assertReleased();
  });

  it('has an error log only where it fits', () => {
    const file = Component.claim(machine().platform);
    const places = [
      [8, 0],
      [8192, 4096],
      [8192, 4097],
      [0, 8],
      [12, 8],
      [8, -1],
    ] as const;
    assert.deepEqual(
      places.map(([offset, length]) => file.hasRoom(offset, length)),
      [true, true, false, false, false, false],
    );
  });

  for (const isFull of [false, true]) {
    it(`records errors until it is closed, which the next owner ${isFull ? 'loses on a full disk' : 'saves'}`, () => {
      const { host, platform, log } = machine();
      const file = Component.claim(platform).ready();
      const passed: unknown[] = [];
      const handler = file.newErrorHandler(platform.clock, assert.fail, (error) => passed.push(error));
      handler('early');
      file.close();
      handler(5);
      file.ready().keepAlive(1);
      file.signalTerminated();
      assert.deepEqual([passed, file.errorBuffer.capacity, file.activityTimestampVolatile()], [['early', 5], 0, -1]);
      host.disk('/').setCapacity(isFull ? 0 : 1e6);
      assert.deepEqual(describeErrorLog(Component.claim(platform, log).errorBuffer), {
        text: '\n0 distinct errors observed\n',
        observations: 0,
      });
      const [saved, time] = ['/tmp/old-1970-01-01-00-16-40-000+0000-error.log', '1970-01-01 00:16:40.000+0000'];
      assert.match(log[1]!, isFull ? /errors are lost: no space/ : /errors saved to: \/tmp\/old-/);
      assert.equal(
        platform.files.exists(saved) && Buffer.from(platform.files.readWhole(saved)).toString(),
        !isFull &&
          `\n1 observations from ${time} to ${time} for:\nthrown value: early\n\n1 distinct errors observed.\n`,
      );
    });
  }

  it('keeps the first and the latest saved errors of a crash loop, and those of other components', () => {
    const { world, platform } = machine();
    const other = 'old-0-1970-01-01-00-00-00-000+0000-error.log';
    platform.files.writeWhole(`/tmp/${other}`, new Uint8Array());
    for (let run = 0; run <= 120; run++) {
      const file = Component.claim(platform).ready();
      file.newErrorHandler(platform.clock, assert.fail, () => {})(`run ${run}`);
      file.signalTerminated();
      file.close();
      world.advance(1e6);
    }
    const names = platform.files.list('/tmp').filter((name) => name.endsWith('-error.log'));
    const runOf = (name: string) =>
      /run (\d+)/.exec(Buffer.from(platform.files.readWhole(`/tmp/${name}`)).toString())?.[1];
    assert.deepEqual(names.sort().map(runOf), [undefined, '0', ...Array.from({ length: 99 }, (_, i) => `${21 + i}`)]);
  });

  it('is found through a link only while it is in another directory', () => {
    const { platform } = machine();
    ensureMarkFileLink(platform, '/tmp', './a//b/../c', 'link');
    assert.equal(resolveMarkFileDir(platform, '/tmp', 'link'), '/simulated/a/c');
    ensureMarkFileLink(platform, '/tmp', '../tmp/', 'link');
    assert.deepEqual([resolveMarkFileDir(platform, '/tmp', 'link'), platform.files.list('/tmp')], ['/tmp', []]);
  });

  it('is awaited by observers for the timeout, and counts as active for as long', () => {
    const { world, platform, assertReleased } = machine();
    const options = {
      ...PLACE,
      platform,
      timeoutMs: 5,
      versionFieldOffset: 4,
      timestampFieldOffset: 8,
      totalLength: 16,
    };
    const file = MarkFile.claim(options);
    for (const observe of [MarkFile.isActive, MarkFile.openExisting]) {
      assert.throws(() => observe(options), /not initialised/);
      assert.throws(() => observe({ ...options, versionFieldOffset: 5 }), { code: 'CONFIGURATION' });
    }
    assert.deepEqual([world.now, file.wasOwnerKilled, file.isClosed], [12e6, false, false]);
    file.signalReady(VERSION);
    assert.deepEqual(
      [5, 6].map((ageMs) => file.timestampRelease(START_MS + 12 - ageMs) && MarkFile.isActive(options)),
      [true, false],
    );
    file.close();
    assertReleased();
  });
});
