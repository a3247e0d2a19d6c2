import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FileSystem, MappedFile } from '../../src/platform/mod.ts';
import { type CrashOptions, type HostOptions, SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { throwsCode } from './simulated-fixture.ts';

const BLOCK = 4096;
const GIB = 2 ** 30;
const filled = (length: number, value: number) => new Uint8Array(length).fill(value);
const bytesOf = (mapping: MappedFile) => new Uint8Array(mapping.arrayBuffer, mapping.byteOffset, mapping.length);

/** Describes bytes by their runs: '3x1 2x0' for 1, 1, 1, 0, 0. */
function runs(bytes: Uint8Array): string {
  return (
    Buffer.from(bytes)
      .toString('latin1')
      .match(/(.)\1*/gs) ?? []
  )
    .map((run) => `${run.length}x${run.charCodeAt(0)}`)
    .join(' ');
}

/** A host with an empty file, /f, whose name is on the device. */
function machine(seed = 1, options: HostOptions = {}) {
  const trace: string[] = [];
  const world = new SimulatedWorld({
    seed,
    startEpochMs: 1000,
    onTrace: ({ kind, detail }) => trace.push(`${kind}: ${detail}`),
  });
  const host = world.host('a', options);
  const running = host.process('p');
  const { files } = running.platform;
  const file = files.open('/f', 'w+');
  files.syncDirectory('/');
  const disk = host.disk('/');
  const restart = (unsynced: CrashOptions['unsynced'] = 'lost') => {
    host.crash({ unsynced });
    return host.process('p').platform.files;
  };
  const write = (position: number, length: number, value: number) =>
    file.write(filled(length, value), 0, length, position);
  return {
    world,
    host,
    running,
    files,
    file,
    disk,
    trace,
    restart,
    write,
    used: () => (disk.totalLength - disk.usableLength) / BLOCK,
  };
}

describe('a simulated file', () => {
  for (const seed of [1, 2, 3, 4]) {
    it(`has the bytes of a plain array through writes, cuts, mappings, syncs and crashes, with seed ${seed}`, () => {
      let { world, files, file, restart } = machine(seed);
      const random = world.random('steps');
      const place = () => random.below(4) * BLOCK + [0, 0, 1, 7, 2000, BLOCK - 1][random.below(6)]!;
      let expected = Buffer.alloc(0);
      let durable = expected;
      const resize = (length: number) => {
        expected = Buffer.concat([expected, Buffer.alloc(length)], length);
      };
      for (let step = 1; step < 200; step++) {
        const [from, to] = [place(), place()].sort((a, b) => a - b) as [number, number];
        const action = ['write', 'write', 'cut', 'map', 'map', 'read-only map', 'sync', 'crash'][random.below(8)]!;
        if (action === 'write' && to > from) {
          file.write(filled(to - from, step), 0, to - from, from);
          resize(Math.max(expected.length, to));
          expected.fill(step, from, to);
        } else if (action === 'cut') {
          file.truncate(to);
          resize(to);
        } else if (action.endsWith('map') && to > from && to <= expected.length) {
          const offset = from - (from % BLOCK);
          const mapping = files.map('/f', { offset, length: to - offset, readOnly: action !== 'map' });
          assert(expected.subarray(offset, to).equals(new Uint8Array(mapping.arrayBuffer)), `mapping at step ${step}`);
          if (action === 'map') {
            bytesOf(mapping).fill(step, from - offset);
            expected.fill(step, from, to);
          }
          mapping.unmap();
        } else if (action === 'sync') {
          file.sync(true);
          durable = Buffer.from(expected);
        } else if (action === 'crash') {
          const isKept = random.chance(0.5);
          files = restart(isKept ? 'kept' : 'lost');
          file = files.open('/f', 'r+');
          durable = isKept ? expected : durable;
          expected = Buffer.from(durable);
        }
        const target = filled(expected.length + 2, 255);
        assert.equal(file.read(target, 1, expected.length + 1, 0), expected.length);
        assert(Buffer.concat([filled(1, 255), expected, filled(1, 255)]).equals(target), `${action} at step ${step}`);
      }
    });
  }

  for (const how of ['through a mapping', 'with write']) {
    it(`keeps only the blocks that a sync of a range has touched, when it was written ${how}`, () => {
      for (const [offset, length, expected] of [
        [BLOCK, BLOCK, '8192x0 4096x1 8192x0'],
        [BLOCK - 1, BLOCK + 2, '4096x0 12288x1 4096x0'],
      ] as const) {
        const { files, file, write, restart } = machine();
        file.truncate(5 * BLOCK);
        const mapping = files.map('/f', { offset: BLOCK, readOnly: how === 'with write' });
        if (how === 'with write') {
          write(0, 5 * BLOCK, 1);
        } else {
          bytesOf(mapping).fill(1);
        }
        mapping.sync(offset, length);
        assert.equal(runs(restart().readWhole('/f')), expected);
      }
    });
  }

  it('does not show what a mapping wrote after its end, and neighbouring parts can be mapped at once', () => {
    const { files, file, write } = machine();
    write(0, 3 * BLOCK, 1);
    const mappings = [1, 2, 0].map((block) => files.map('/f', { offset: block * BLOCK, length: BLOCK }));
    file.truncate(BLOCK + 10);
    assert.deepEqual(
      mappings.map((mapping) => runs(bytesOf(mapping))),
      ['10x1 4086x0', '4096x0', '4096x1'],
    );
    for (const mapping of mappings) {
      bytesOf(mapping).fill(2);
    }
    file.truncate(3 * BLOCK);
    assert.equal(runs(files.readWhole('/f')), '4106x2 8182x0');
  });

  it('is not set back by a slow sync that ends after a later one', () => {
    const { world, file, disk, write, restart } = machine();
    write(0, 10, 1);
    disk.set({ syncLatencyNs: 1 });
    file.beginSync(true);
    disk.set({ syncLatencyNs: 0 });
    write(5, 10, 2);
    file.sync(true);
    assert.equal(file.isSyncing(), true);
    world.advance(1);
    assert.equal(file.isSyncing(), false);
    assert.equal(runs(restart().readWhole('/f')), '5x1 10x2');
  });

  it('loses the blocks of a failed sync for ever, unless they were changed meanwhile', () => {
    const { world, file, files, disk, write, restart } = machine();
    write(0, 3 * BLOCK, 1);
    files.map('/f', { offset: 2 * BLOCK, length: 10, readOnly: true });
    disk.set({ syncLatencyNs: 10, syncError: 1 });
    file.beginSync(true);
    write(0, 1, 2);
    world.advance(10);
    throwsCode('EIO', () => file.isSyncing());
    throwsCode('EIO', () => files.syncDirectory('/'));
    disk.set({ syncLatencyNs: 0, syncError: 0 });
    file.beginSync(true);
    assert.equal(file.isSyncing(), false);
    assert.equal(runs(restart().readWhole('/f')), '1x2 4095x1 8192x0');
  });

  it('gains nothing from a sync that was in progress when the power failed', () => {
    const { world, file, disk, write, restart } = machine();
    write(0, 10, 1);
    disk.set({ syncLatencyNs: 10 });
    file.beginSync(true);
    restart();
    world.advance(10);
    assert.equal(restart().stat('/f')!.length, 0);
  });

  for (const [unsynced, expected] of [
    ['torn', ['1', '2', '2 1']],
    ['cut', ['2 1']],
  ] as const) {
    it(`is ${unsynced} sector by sector, with new bytes before old ones`, () => {
      const kinds = new Set<string>();
      for (let seed = 0; seed < 5; seed++) {
        const { file, write, restart } = machine(seed);
        write(0, 2 * BLOCK, 1);
        file.sync(true);
        write(0, 2 * BLOCK, 2);
        const bytes = restart(unsynced).readWhole('/f');
        for (let at = 0; at < bytes.length; at += 512) {
          kinds.add(runs(bytes.subarray(at, at + 512)).replace(/\d+x/g, ''));
        }
      }
      assert.deepEqual([...kinds].sort(), expected);
    });
  }

  it('has only zeros after the length that has survived a crash', () => {
    const lengths = new Set<number>();
    for (let seed = 0; seed < 10; seed++) {
      const { file, write, restart, used } = machine(seed);
      write(0, BLOCK + 1, 1);
      file.sync(true);
      write(BLOCK + 1, 2 * BLOCK - 1, 2);
      const files = restart('cut');
      const { length } = files.stat('/f')!;
      lengths.add(length);
      assert.equal(used(), Math.ceil(length / BLOCK));
      files.open('/f', 'r+').truncate(4 * BLOCK);
      assert.equal(runs(files.readWhole('/f').subarray(length)), `${4 * BLOCK - length}x0`);
    }
    assert.deepEqual(lengths, new Set([BLOCK + 1, 3 * BLOCK]));
  });

  it('refuses impossible ranges', () => {
    const { file } = machine();
    for (const [offset, length, position] of [
      [-1, 1, 0],
      [0, -1, 0],
      [0, 1, -1],
      [2, 3, 0],
    ] as const) {
      throwsCode('EINVAL', () => file.read(filled(4, 1), offset, length, position));
      throwsCode('EINVAL', () => file.write(filled(4, 1), offset, length, position));
    }
    throwsCode('EINVAL', () => file.truncate(-1));
    throwsCode('EINVAL', () => file.truncate(0.5));
    file.write(filled(4, 1), 4, 0, 100);
    assert.equal(file.length(), 0);
  });

  it('has the time of its last change, like its directory', () => {
    const { world, files, file, write } = machine();
    const times = [() => {}, () => write(0, 1, 1), () => file.truncate(0), () => files.makeDirectories('/d')].map(
      (change) => {
        world.advance(1e6);
        change();
        return ['/f', '/', '/d'].map((path) => files.stat(path)?.modifiedMs);
      },
    );
    assert.deepEqual(times, [
      [1000, 1000, undefined],
      [1002, 1000, undefined],
      [1003, 1000, undefined],
      [1003, 1004, 1004],
    ]);
  });
});

describe('a simulated disk', () => {
  it('has its default size and durability, unless the host says otherwise', () => {
    const { host, files } = machine(1, {
      disks: { '/data/x': {}, '/ram': { isDurable: false, capacityLength: BLOCK + 1 } },
    });
    const described = ['/ramp', '/dev/shm/a', '../data/./x/a', '/ram']
      .map((path) => host.disk(path))
      .map((disk) => [disk.mountPoint, disk.usableLength, disk.isDurable]);
    assert.deepEqual(described, [
      ['/', 64 * GIB, true],
      ['/dev/shm', 8 * GIB, false],
      ['/data/x', 64 * GIB, true],
      ['/ram', BLOCK, false],
    ]);
    assert.deepEqual(host.disk('/').faults, { readError: 0, writeError: 0, syncError: 0, syncLatencyNs: 0 });
    assert.deepEqual(files.list('/'), ['data', 'dev', 'f', 'ram', 'simulated', 'tmp']);
    throwsCode('EBUSY', () => files.rename('/ram', '/ram/x'));
    for (const path of ['data', '/data/']) {
      assert.throws(() => machine(1, { disks: { [path]: {} } }), { code: 'INVALID_PATH' });
    }
  });

  it('counts each block once, until its file has neither a name nor a user', () => {
    const { files, file, write, running, used } = machine();
    const steps: [() => unknown, blocks: number][] = [
      [() => write(0, BLOCK, 1), 1],
      [() => write(BLOCK - 1, 2, 1), 2],
      [() => write(9 * BLOCK, 1, 1), 3],
      [() => file.allocate(0, 3 * BLOCK), 4],
      [() => file.truncate(BLOCK + 1), 2],
      [() => write(2 * BLOCK, 1, 1), 3],
      [() => files.makeDirectories('/d/e'), 3],
      [() => files.writeWhole('/d/e/g', filled(BLOCK, 1)), 4],
      [() => files.append('/d/e/g', filled(1, 2)), 5],
      [() => files.append('/d/h', files.readWhole('/d/e/g')), 7],
      [() => assert.equal(runs(files.readWhole('/d/h')), '4096x1 1x2'), 7],
      [() => files.rename('/d/h', '/d/e/g'), 5],
      [() => files.createMapped('/d/sparse', BLOCK, { sparse: true }), 5],
      [() => files.createMapped('/d/m', 1), 6],
      [() => files.removeTree('/d'), 4],
      [() => files.remove('/f'), 4],
      [() => running.kill(), 0],
    ];
    for (const [index, [step, blocks]] of steps.entries()) {
      step();
      assert.equal(used(), blocks, `step ${index}`);
    }
  });

  it('takes as much of a write as fits, and has room again after a crash has lost it', () => {
    const { file, disk, write, restart, used } = machine();
    write(0, BLOCK, 1);
    file.sync(true);
    disk.setCapacity(2 * BLOCK);
    assert.throws(() => write(100, 2 * BLOCK, 1), /no space: 100 bytes/);
    throwsCode('ENOSPC', () => write(2 * BLOCK + 5, 10, 1));
    assert.deepEqual([file.length(), disk.usableLength], [2 * BLOCK, 0]);
    const files = restart();
    assert.equal(used(), 1);
    files.remove('/f');
    assert.equal(used(), 0);
  });

  it('loses the last changes of names, and they do not come back', () => {
    const outcomes = new Set<string>();
    for (let seed = 0; seed < 15; seed++) {
      const { files, restart } = machine(seed);
      files.makeDirectories('/tmp/a');
      files.makeDirectories('/tmp/b');
      const names = restart('torn').list('/tmp');
      outcomes.add(`${names}`);
      assert.deepEqual(restart('kept').list('/tmp'), names);
    }
    assert.deepEqual(outcomes, new Set(['', 'a', 'a,b']));
  });

  it('syncs the names of a directory with those that they depend on, and the others later', () => {
    for (const [unsynced, expected] of [
      ['lost', []],
      ['kept', ['y']],
    ] as const) {
      const { files, restart } = machine();
      for (const path of ['/simulated/x', '/simulated/y', '/tmp/a', '/tmp/b']) {
        files.makeDirectories(path);
      }
      files.rename('/simulated/x', '/simulated/y');
      files.rename('/tmp/a', '/a');
      files.syncDirectory('/');
      const later = restart(unsynced);
      assert.deepEqual([later.exists('/a'), later.list('/tmp'), later.list('.')], [true, ['b'], expected]);
    }
  });

  it('tells the trace about each change', () => {
    const { host, files, file, write, running, trace } = machine();
    write(2, 3, 1);
    file.truncate(4);
    file.allocate(4, 4);
    file.sync(true);
    file.beginSync(true);
    files.rename('/f', '/g');
    host.crash();
    const who = `p pid ${running.pid}`;
    assert.deepEqual(trace, [
      `start: ${who}`,
      'create: /f',
      'sync directory: /',
      'write: /f at 2 length 3',
      'truncate: /f length 4',
      'allocate: /f at 4 length 4',
      'sync: /f length 8',
      'begin sync: /f length 8',
      'end sync: /f successfully',
      'rename: /f to /g',
      `kill: ${who}`,
      'crash: torn',
    ]);
  });

  it('lets the power fail just before an operation of any name', () => {
    const operations: Record<string, (files: FileSystem) => unknown> = {
      map: (files) => files.map('/f'),
      createMapped: (files) => files.createMapped('/g', 1),
      msync: (files) => files.map('/f').sync(),
      open: (files) => files.open('/f', 'r'),
      lock: (files) => files.open('/f', 'r').tryLock(),
      stat: (files) => files.exists('/f'),
      list: (files) => files.list('/'),
      makeDirectories: (files) => files.makeDirectories('/d'),
      remove: (files) => files.remove('/f'),
      removeTree: (files) => files.removeTree('/f'),
      rename: (files) => files.rename('/f', '/g'),
      readWhole: (files) => files.readWhole('/f'),
      writeWhole: (files) => files.writeWhole('/f', filled(1, 2)),
      append: (files) => files.append('/f', filled(1, 2)),
      syncDirectory: (files) => files.syncDirectory('/'),
      usableSpace: (files) => files.usableSpace('/'),
      totalSpace: (files) => files.totalSpace('/'),
    };
    for (const [operation, use] of Object.entries(operations)) {
      const { host, running, files, file, write } = machine();
      running.killAfter(0, operation, () => host.crash({ unsynced: 'kept' }));
      write(0, 1, 1);
      assert.throws(() => use(files), { code: 'DEAD_PROCESS', operation });
      throwsCode('DEAD_PROCESS', () => file.isSyncing());
      const next = host.process('p').platform;
      assert.equal(runs(next.files.readWhole('/f')), '1x1');
      assert.deepEqual([running.platform.processes.bootId, next.processes.bootId], ['a-1', 'a-2']);
    }
  });
});
