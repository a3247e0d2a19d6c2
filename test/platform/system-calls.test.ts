import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { takeAddresses } from '../../src/platform/native/address-space.ts';
import { hasSyncEnded, longestSleepNs } from '../../src/platform/native/background-sync.ts';
import { type Libc, libc } from '../../src/platform/native/libc.ts';
import { allocateLasting } from '../../src/platform/native/native-memory.ts';
import { NativePlatform } from '../../src/platform/native/native-platform.ts';
import { system } from '../../src/platform/native/system.ts';
import { fileError, systemError } from '../../src/platform/native/system-error.ts';
import { hasFilter } from '../../src/platform/native/time-slice.ts';
import { bytesAt, type Errno, failWith, int, longAt, longs, pretend, replaceCalls, SYSTEMS } from './fake-system.ts';

const MIB = 2 ** 20;
const PAGE = libc().sysconf(system.pageSizeName);
const { errno } = os.constants;
const platform = new NativePlatform();
const { files } = platform;

function newPath(test: TestContext): string {
  const directory = fs.mkdtempSync(join(os.tmpdir(), 'aeron-calls-'));
  test.after(() => fs.rmSync(directory, { recursive: true }));
  return join(directory, 'file');
}

function newFile(test: TestContext) {
  const file = files.open(newPath(test), 'w+');
  test.after(() => file.close());
  return file;
}

describe('the pages of a mapped file', () => {
  function mapped(test: TestContext) {
    const file = files.createMapped(newPath(test), 4 * PAGE, { sparse: true });
    test.after(() => file.unmap());
    const calls: unknown[][] = [];
    const failures: Errno[] = [];
    const logged = (call: string) => (address: number, length: number, flags: number) => {
      calls.push([call, address - file.address, length, flags]);
      return failures.length > 0 ? failWith(failures.shift()!) : 0;
    };
    const fallocate = (_fd: number, ...given: number[]) => {
      calls.push(['fallocate', ...given]);
      return 0;
    };
    replaceCalls(test, { msync: logged('msync'), madvise: logged('madvise'), fallocate });
    return { file, calls, failures };
  }

  for (const name of SYSTEMS) {
    it(`are synced from the start of the first one, and the caller waits, on ${name}`, (test) => {
      const { file, calls, failures } = mapped(test);
      pretend(test, name);
      file.sync();
      file.sync(PAGE + 10);
      file.sync(2 * PAGE + 10, 5);
      const MS_SYNC = name === 'Linux' ? 4 : 16;
      assert.deepEqual(calls, [
        ['msync', 0, 4 * PAGE, MS_SYNC],
        ['msync', PAGE, 3 * PAGE, MS_SYNC],
        ['msync', 2 * PAGE, 15, MS_SYNC],
      ]);
      failures.push('EIO');
      assert.throws(() => file.sync(), { code: 'EIO' });
    });

    it(`get their space before they are populated, and keep their content, on ${name}`, (test) => {
      const { file, calls } = mapped(test);
      pretend(test, name);
      file.populate(PAGE + 10, PAGE);
      file.prefault!(2 * PAGE + 10, 5);
      const advice = [
        ['madvise', PAGE, PAGE + 10, 23],
        ['madvise', 2 * PAGE, 15, 23],
      ];
      assert.deepEqual(calls, [['fallocate', 0, PAGE, PAGE + 10], ...(name === 'Linux' ? advice : [])]);
      assert(bytesAt(file.address, file.length).every((byte) => byte === 0));
    });
  }

  it('are touched one by one only where Linux is too old to populate them', (test) => {
    const { file, failures } = mapped(test);
    pretend(test, 'Linux');
    const touched: number[] = [];
    test.mock.method(Atomics, 'add', (words: Int32Array, index: number) => touched.push(words.byteOffset + 4 * index));
    file.populate(0, PAGE);
    failures.push('EINVAL', 'ENOMEM');
    file.populate(PAGE, 2 * PAGE);
    assert.throws(() => file.populate(0, PAGE), { code: 'ENOMEM' });
    assert.deepEqual(touched, [PAGE, 2 * PAGE]);
  });

  it('cannot be used beyond the mapping, or after it has ended', (test) => {
    const { file, calls } = mapped(test);
    const uses = ['sync', 'populate', 'prefault'] as const;
    for (const use of uses) {
      for (const [offset, length] of [
        [-1, 1],
        [1, -1],
        [0.5, 1],
        [0, 0.5],
        [1, 4 * PAGE],
      ] as const) {
        assert.throws(() => file[use]!(offset, length), { code: 'EINVAL', operation: use });
      }
      file[use]!(4 * PAGE, 0);
    }
    assert(!calls.some(([call]) => call === 'fallocate'));
    file.unmap();
    for (const use of uses) {
      assert.throws(() => file[use]!(0, 1), { code: 'EBADF' });
    }
    assert.equal(file.address, 0);
  });

  it('are returned to the system by their last user, and no descriptor stays open', (test) => {
    const path = newPath(test);
    const nextDescriptor = () => {
      const fd = fs.openSync(join(path, '..'), 'r');
      fs.closeSync(fd);
      return fd;
    };
    const before = nextDescriptor();
    const munmap = test.mock.method(libc(), 'munmap');
    const mmap = test.mock.method(libc(), 'mmap');
    const mappings = [files.createMapped(path, 1), files.map(path), files.map(path, { readOnly: true })];
    const addresses = mappings.map(({ address }) => address);
    mappings[0]!.populate(0, 1);
    const unmapped = mappings.map((mapping) => {
      mapping.unmap();
      return munmap.mock.calls.at(-1)?.arguments;
    });
    assert.deepEqual(unmapped, [undefined, [addresses[0], 1], [addresses[2], 1]]);
    assert.deepEqual(
      mmap.mock.calls.map((call) => call.arguments.slice(0, 4)),
      [
        [0, 1, 3, 1],
        [0, 1, 1, 1],
      ],
    );
    files.open(path, 'r').close();
    files.syncDirectory(join(path, '..'));
    assert.equal(nextDescriptor(), before);
  });
});

describe('the addresses for long files', () => {
  it('are used again, and joined with their free neighbours, in whatever order they are freed', () => {
    for (const order of ['0123', '3210', '0213', '1302', '2031', '3102']) {
      const ranges = [1, 2, 3, 4, 1].map((length) => takeAddresses(length * MIB)!);
      const first = ranges[0]!;
      assert.deepEqual(
        ranges.map(({ address, byteOffset }) => [address - first.address, byteOffset - first.byteOffset]),
        [0, 1, 3, 6, 10].map((at) => [at * MIB, at * MIB]),
      );
      for (const index of order) {
        ranges[Number(index)]!.free();
      }
      const later = [11, 10, 1].map((length) => takeAddresses(length * MIB)!);
      assert.deepEqual(
        later.map(({ address }) => (address - first.address) / MIB),
        [11, 0, 22],
        order,
      );
      for (const range of [...later, ranges[4]!]) {
        range.free();
      }
    }
  });

  it('are taken in whole pages by files from 192 KiB to 1 GiB', (test) => {
    const min = 192 * 1024;
    const mappings = [min - 1, min, min + 1, 1024 * MIB, 1024 * MIB + 1].map((length) =>
      files.createMapped(newPath(test), length, { sparse: true }),
    );
    const offsets = mappings.map((file) =>
      file.arrayBuffer.byteLength === file.length ? 'alone' : file.address - mappings[1]!.address,
    );
    for (const file of mappings) {
      file.unmap();
    }
    assert.deepEqual(offsets, ['alone', 0, min, 2 * min + PAGE, 'alone']);
  });

  for (const name of SYSTEMS) {
    it(`stay reserved without access when they are freed, and may run out, on ${name}`, (test) => {
      const range = takeAddresses(MIB)!;
      const calls: number[][] = [];
      pretend(test, name);
      replaceCalls(test, {
        mmap: (...given) => {
          calls.push(given);
          return -1;
        },
      });
      assert.deepEqual([takeAddresses(2 ** 32), takeAddresses(2 ** 32 + PAGE)], [undefined, undefined]);
      range.free();
      const privateAnonymous = name === 'Linux' ? 0x22 : 0x1002;
      assert.deepEqual(calls, [
        [0, 2 ** 33, 0, privateAnonymous, -1, 0],
        [range.address, MIB, 0, privateAnonymous | 0x10, -1, 0],
      ]);
    });
  }
});

describe('space for a file', () => {
  it('is asked for again after a signal, and other errors are reported', (test) => {
    const file = newFile(test);
    const failures: Errno[] = ['EINTR', 'EIO', 'ENOSPC', 'EINVAL'];
    replaceCalls(test, { fallocate: () => failWith(failures.shift()!) });
    assert.throws(() => file.allocate(0, 10), { code: 'EIO' });
    assert.throws(() => file.allocate(0, 10), {
      code: 'ENOSPC',
      message: /reserve 10 bytes .* only \d+ bytes are free/,
    });
    assert.throws(() => file.allocate(0, 0), { code: 'EINVAL' });
  });

  it('is allocated by writing zeros after its end where the file system has no other way', (test) => {
    const file = newFile(test);
    replaceCalls(test, { fallocate: () => failWith('EOPNOTSUPP') });
    file.write(Uint8Array.of(1, 2, 3), 0, 3, 0);
    file.allocate(0, 1);
    file.allocate(2, 3);
    assert.deepEqual([...files.readWhole(file.path)], [1, 2, 3, 0, 0]);
    file.allocate(10, MIB);
    assert.equal(file.length(), MIB + 10);
  });

  it('is added at its physical end on macOS, and the file never becomes shorter', (test) => {
    const file = newFile(test);
    const calls: unknown[] = [];
    replaceCalls(test, {
      fallocate: undefined,
      fcntl: (_fd, command, _type, store) =>
        calls.push([command, ...bytesAt(store, 32)]) < 3 ? 0 : failWith('ENOSPC'),
    });
    file.allocate(100, 300);
    file.allocate(0, 10);
    assert.throws(() => file.allocate(400, 20), { code: 'ENOSPC' });
    const [F_PREALLOCATE, F_ALLOCATEALL, F_PEOFPOSMODE] = [42, 4, 3];
    assert.deepEqual(
      calls,
      [300, 10, 20].map((length) => [
        F_PREALLOCATE,
        ...int(F_ALLOCATEALL),
        ...int(F_PEOFPOSMODE),
        ...longs(0, length, 0),
      ]),
    );
    assert.equal(file.length(), 400);
  });

  it('is counted in blocks whose length is asked for once per path', (test) => {
    const [a, b] = [newFile(test).path, newFile(test).path];
    let calls = 0;
    replaceCalls(test, {
      statvfs: (_path, result) => {
        bytesAt(result, 16).set(longs(MIB, 512));
        return calls++ === 0 ? 0 : failWith('EIO');
      },
    });
    const expected = fs.statfsSync(a).blocks * 512;
    assert.deepEqual([files.totalSpace(a), files.totalSpace(a)], [expected, expected]);
    assert.throws(() => files.usableSpace(b), { code: 'EIO' });
  });
});

describe('a sync in the background', () => {
  function slowDisk(test: TestContext, more: Partial<Libc> = {}) {
    const [file, other] = [newFile(test), newFile(test)];
    const disk = { requests: [] as number[], states: new Map<number, number>(), calls: [] as string[], result: 0 };
    const end = (index: number, state = 0) => disk.states.set(disk.requests[index]!, state);
    const log = (call: string) => {
      disk.calls.push(call);
      return disk.result;
    };
    replaceCalls(test, {
      eventCalls: undefined,
      ...more,
      free: () => void log('free'),
      asynchronousCalls: {
        aio_fsync: (operation, request) => {
          const bytes = bytesAt(request, 168);
          assert([file, other].some(({ path }) => fs.statSync(path).ino === fs.fstatSync(bytes.readInt32LE()).ino));
          assert.deepEqual(
            [...bytes.subarray(4)],
            [...Array(40).fill(0), 1, ...Array(123).fill(0)],
            'only SIGEV_NONE is set',
          );
          bytes.fill(7, 96);
          end(disk.requests.push(request) - 1, errno.EINPROGRESS);
          return log({ [fs.constants.O_SYNC]: 'fsync', [fs.constants.O_DSYNC]: 'fdatasync' }[operation]!);
        },
        aio_error: (request) => disk.states.get(request)!,
        aio_return: () => log('return'),
        aio_suspend: (list, count, timeout) => {
          assert.deepEqual([disk.states.get(longAt(list)), count, timeout], [errno.EINPROGRESS, 1, 0]);
          disk.states.set(longAt(list), 0);
          return log('suspend');
        },
      },
    });
    return { file, other, disk, end };
  }

  it('runs one at a time, reports its error once, and is awaited before the file is closed', (test) => {
    const { file, disk, end } = slowDisk(test);
    file.beginSync(true);
    assert.equal(file.isSyncing(), true);
    assert.throws(() => file.beginSync(true), { code: 'EBUSY' });
    end(0, errno.EIO);
    assert.throws(() => file.isSyncing(), { code: 'EIO' });
    assert.equal(file.isSyncing(), false);
    file.beginSync(false);
    file.close();
    assert.deepEqual(disk.calls, ['fsync', 'return', 'fdatasync', 'suspend', 'return', 'free']);
    assert.equal(longestSleepNs(), Infinity);
    assert.throws(() => file.isSyncing(), { code: 'EBADF' });
  });

  it('is done by the caller when the system refuses it', (test) => {
    const { file, disk } = slowDisk(test);
    const sync = test.mock.method(file, 'sync', () => {});
    disk.result = -1;
    file.beginSync(true);
    assert.deepEqual(
      [file.isSyncing(), longestSleepNs(), sync.mock.calls.map((call) => call.arguments)],
      [false, Infinity, [[true]]],
    );
  });

  it('is announced once when it ends, whatever other syncs do', (test) => {
    const { file, other, end } = slowDisk(test);
    file.beginSync(false);
    other.beginSync(false);
    assert.equal(hasSyncEnded(), false);
    end(0);
    assert.deepEqual([hasSyncEnded(), hasSyncEnded(), file.isSyncing()], [true, false, false]);
    file.beginSync(false);
    end(1);
    assert.deepEqual([other.isSyncing(), hasSyncEnded()], [false, false]);
    end(2);
    assert.deepEqual([hasSyncEnded(), longestSleepNs()], [true, Infinity]);
  });

  for (const how of ['parks', 'waits for sockets']) {
    it(`wakes a thread that ${how}, which sleeps for an eighth of the time that has passed, and at least 0.1 ms`, (test) => {
      const sleepsNs: number[] = [];
      const sleep = (time: number | bigint) => {
        if (sleepsNs.push(longAt(time) * 1e9 + longAt(time, 8)) === 3) {
          end(0);
        }
        return 0;
      };
      const { file, end } = slowDisk(test, { nanosleep: sleep, ppoll: (_fds, _count, time) => sleep(time) });
      const poller = new NativePlatform(true).network.createPoller();
      const beginMs = performance.now();
      file.beginSync(false);
      if (how === 'parks') {
        platform.park(1e12);
      } else {
        poller.wait(1e12);
      }
      const longestNs = Math.max(1e5, ((performance.now() - beginMs) * 1e6) / 8);
      assert.deepEqual(
        sleepsNs.map((ns) => ns >= 1e5 && ns <= longestNs),
        [true, true, true],
        `${sleepsNs}`,
      );
    });
  }
});

describe('the native platform', () => {
  it('parks with one sleep, and yields when there is no time', (test) => {
    const calls: unknown[] = [];
    replaceCalls(test, {
      nanosleep: (time, rest) => calls.push([longAt(time), longAt(time, 8), rest]),
      sched_yield: () => calls.push('yield'),
    });
    for (const durationNs of [-1, 0, 1, 3e9, 2_000_000_007]) {
      platform.park(durationNs);
    }
    assert.deepEqual(calls, ['yield', 'yield', [0, 1, 0], [3, 0, 0], [2, 7, 0]]);
  });

  it('reads the system clock to the nanosecond, also after 2038', (test) => {
    replaceCalls(test, {
      clock_gettime: (clock, time) => {
        bytesAt(time, 16).set(longs(clock === 0 ? 3e9 : 0, 123));
        return 0;
      },
    });
    assert.equal(platform.clock.epochTimeNs(), 3_000_000_000_000_000_123n);
  });

  it('refuses impossible lengths of memory and of batches', (test) => {
    for (const length of [-1, 0.5, 2 ** 54]) {
      assert.throws(() => platform.allocate(length), { code: 'EINVAL' });
    }
    for (const [slots, length] of [
      [0, 1],
      [1025, 1],
      [1.5, 2],
      [1, 0],
      [1, 65_537],
    ] as const) {
      assert.throws(() => platform.network.createReceiveBatch(slots, length), { code: 'EINVAL' });
    }
    assert.equal(platform.network.createReceiveBatch(1024, 1).memory.length, 1024);
    assert.equal(platform.network.createReceiveBatch(1, 65_536).memory.length, 65_536);
    replaceCalls(test, { calloc: () => 0 });
    assert.throws(() => allocateLasting(8), { code: 'ENOMEM' });
  });

  it('makes random fractions of 53 bits, which stay below 1', (test) => {
    const words = [0, 0, 0, 64, -1, -1];
    test.mock.method(platform.random, 'nextInt32', () => words.shift()!);
    assert.deepEqual(
      [0, 1, 2].map(() => platform.random.nextDouble()),
      [0, 2 ** -53, 1 - 2 ** -53],
    );
  });

  it('takes a process of another user for alive, and never asks about groups of processes', (test) => {
    const kill = test.mock.method(process, 'kill', (pid: number) => {
      throw Object.assign(new Error('kill'), { code: pid === 2 ? 'ESRCH' : 'EPERM' });
    });
    assert.deepEqual(
      [-1, 0, 1, 1.5, 2, 2 ** 31 - 1, 2 ** 31].filter((pid) => platform.processes.isAlive(pid)),
      [1, 2 ** 31 - 1],
    );
    assert(kill.mock.calls.every((call) => call.arguments[1] === 0));
  });

  it('adds advice to errors of the system', () => {
    const advice = {
      EADDRINUSE: /port 0/,
      EADDRNOTAVAIL: /no interface/,
      EMFILE: /ulimit -n/,
      ENFILE: /the machine has/,
      ENODEV: /no such interface/,
    };
    for (const [code, message] of Object.entries(advice)) {
      assert.throws(() => assert.fail(systemError('open', 'x', errno[code as Errno])), {
        code,
        operation: 'open',
        message,
      });
    }
    assert.equal(systemError('open', 'x', 9999).message, 'cannot open x: Unknown error (ERRNO_9999)');
    const cause = Object.assign(new Error('long text'), { code: 'EACCES', errno: -errno.EACCES });
    const error = fileError('read', 'x', cause);
    assert.deepEqual([error.message, error.cause], ['cannot read x: Permission denied (EACCES)', cause]);
    assert.equal(fileError('read', 'x', new Error('odd')).message, 'cannot read x: Odd (EIO)');
  });

  it('lowers the priority of a process by ten steps at a time, down to the lowest, but not under a seccomp filter', () => {
    const program = `
      import { getPriority } from 'node:os';
      import { lowerProcessPriority } from '${new URL('../../src/platform/native/thread-priority.js', import.meta.url)}';
      for (const _ of [1, 2]) {
        lowerProcessPriority();
        console.log(String(getPriority()));
      }`;
    const step = process.platform === 'linux' && hasFilter(libc().prctl) ? 0 : 10;
    assert.equal(
      execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' }),
      [1, 2].map((times) => `${Math.min(os.getPriority() + times * step, 19)}\n`).join(''),
    );
  });
});
