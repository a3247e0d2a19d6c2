import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { closeSync, ftruncateSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it, mock } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { PlatformError, SocketAddress } from '../../src/platform/mod.ts';
import { loadFfi } from '../../src/platform/native/ffi.ts';
import { findPathMtu, nativePlatform } from '../../src/platform/native/internal.ts';
import { libc } from '../../src/platform/native/libc.ts';
import type { NativeMemory } from '../../src/platform/native/native-memory.ts';
import { NativePlatform } from '../../src/platform/native/native-platform.ts';
import type { NativeUdpSocket } from '../../src/platform/native/native-udp-socket.ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';
import { Sockets, throwsCode } from './contract/fixture.ts';
import { platformContract } from './contract.ts';

/** Only Linux has UDP_SEGMENT. */
const SKIP_SEGMENTS = process.platform !== 'linux';
const IS_WINDOWS = process.platform === 'win32';
const SKIP_REGIONS = IS_WINDOWS && 'each file has its own array buffer on Windows';
const SO_NO_CHECK = 11;
const IPV4_MTU_MAX = 65_535;
const ONE_SECOND_NS = 1_000_000_000;
const NATIVE_PLATFORM_URL = new URL('../../src/platform/native/native-platform.js', import.meta.url).href;
const PLATFORM_URL = new URL('../../src/platform/native/mod.js', import.meta.url).href;

function makeScratchDirectory(): string {
  return mkdtempSync(join(MEMORY_DIRECTORY, 'aeron-native-test-'));
}

for (const [name, makePlatform] of [
  ['native', nativePlatform],
  ['native without batch calls', () => new NativePlatform(false)],
] as const) {
  platformContract(name, () => {
    const platform = makePlatform();
    const scratchDirectory = makeScratchDirectory();
    const hasIpv6 = platform.network.interfaces().some(({ address }) => address.host === '::1');
    return {
      platform,
      host: '127.0.0.1',
      hostIpv6: hasIpv6 ? '::1' : undefined,
      scratchDirectory,
      cleanup: () => rmSync(scratchDirectory, { recursive: true, force: true }),
    };
  });
}

describe('the native platform', () => {
  const platform = nativePlatform();
  let scratchDirectory: string;
  before(() => {
    scratchDirectory = makeScratchDirectory();
  });
  after(() => rmSync(scratchDirectory, { recursive: true, force: true }));

  it('has one instance for each thread', () => {
    assert.equal(nativePlatform(), platform);
    assert.equal(platform.name, `${process.platform}-${process.arch}`);
  });

  it('uses the real clock and timers while a test has fake ones', async () => {
    const { clock, scheduler } = platform;
    const beforeMs = clock.epochTimeMs();
    mock.timers.enable({ apis: ['setTimeout', 'setImmediate', 'Date'], now: 0 });
    try {
      await new Promise<void>((resolve) => scheduler.after(1, resolve, { keepAlive: true }));
      await new Promise<void>((resolve) => scheduler.soon(resolve));
      assert(clock.epochTimeMs() >= beforeMs);
    } finally {
      mock.timers.reset();
    }
  });

  it('does not call back at once after a delay that is too long for a timer of Node.js', async () => {
    const callback = mock.fn();
    const calls = [2 ** 31, Infinity].map((delayMs) => platform.scheduler.after(delayMs, callback));
    await new Promise<void>((resolve) => platform.scheduler.after(1, resolve, { keepAlive: true }));
    calls.forEach((call) => void call.cancel());
    assert.equal(callback.mock.callCount(), 0);
  });

  it('sends datagrams one by one when the system cannot segment them', { skip: SKIP_SEGMENTS }, () => {
    using sockets = new Sockets(platform);
    const from = sockets.open('127.0.0.1') as NativeUdpSocket;
    const to = sockets.open('127.0.0.1');
    // A socket that does not compute checksums.
    new Int32Array(sockets.memory.arrayBuffer)[0] = 1;
    const address = (sockets.memory as NativeMemory).address;
    assert.equal(libc().setsockopt(from.fd, 1, SO_NO_CHECK, address, 4), 0);
    for (let round = 0; round < 2; round++) {
      const sent = from.sendBatch(sockets.memory, Float64Array.of(0, 8), Int32Array.of(8, 8), 2, to.localAddress);
      assert.equal(sent, 2);
      assert.deepEqual(
        sockets.receive(to, 2).map(({ content }) => content.length),
        [8, 8],
      );
    }
  });

  it('loads the FFI library when it is first used, not when it is imported', () => {
    const program = `
      const { nativePlatform } = await import(${JSON.stringify(PLATFORM_URL)});
      const loaded = () => process.report.getReport().sharedObjects.some((path) => path.includes('koffi'));
      nativePlatform().clock.nanoTime();
      const before = loaded();
      nativePlatform().allocate(1);
      console.log(before, loaded());`;
    const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], {
      encoding: 'utf8',
    });
    assert.equal(stdout.trim(), 'false true', stderr);
  });

  const permission = process.allowedNodeEnvironmentFlags.has('--permission')
    ? '--permission'
    : '--experimental-permission';
  const built = fileURLToPath(new URL('../..', import.meta.url));
  const restrictions = [
    [['--no-addons'], /; start Node\.js without --no-addons/],
    [[permission, '--allow-fs-read=*'], /; start Node\.js .*with --allow-addons if it has --permission/],
    [[permission, `--allow-fs-read=${built}*`], /; let Node\.js read node_modules, with --allow-fs-read/],
  ] as const;
  for (const [options, advice] of restrictions) {
    it(`gives advice when Node.js was started with ${options.join(' ').replace(built, 'build/')}`, () => {
      const program = `
        const { nativePlatform } = await import(${JSON.stringify(PLATFORM_URL)});
        try { nativePlatform().allocate(1); } catch ({ code, message }) { console.log(code, message); }`;
      const { stderr, stdout } = spawnSync(process.execPath, [...options, '--input-type=module', '-e', program], {
        encoding: 'utf8',
      });
      assert.match(stdout, /^NO_NATIVE_PLATFORM /, stderr);
      assert.match(stdout, advice);
    });
  }

  it('reports needed and available space when a file system is full, and creates no file', () => {
    const path = `${scratchDirectory}/too-long`;
    const length = platform.files.totalSpace(scratchDirectory) + 2 ** 20;
    const available = (error: unknown) => {
      assert(error instanceof PlatformError);
      assert.match(error.message.replace(path, 'it'), new RegExp(`${length} bytes for it: only \\d+ bytes are free`));
      return error.code === 'ENOSPC';
    };
    assert.throws(() => platform.files.createMapped(path, length), available);
    assert.equal(platform.files.exists(path), false);
    const file = platform.files.open(path, 'wx+');
    assert.throws(() => file.allocate(0, length), available);
    file.close();
  });

  it('refuses to map more than the address space allows, and creates no file', () => {
    const path = `${scratchDirectory}/enormous`;
    assert.throws(() => platform.files.createMapped(path, 2 ** 47, { sparse: true }), /cannot (map|create)/);
    assert.equal(platform.files.exists(path), false);
  });

  it('maps files of more than 2 GiB', () => {
    const path = `${scratchDirectory}/large`;
    const length = 2 ** 31 + 2 ** 20;
    const file = platform.files.createMapped(path, length, { sparse: true });
    new Uint8Array(file.arrayBuffer)[length - 1] = 7;
    file.sync(length - 1, 1);
    const open = platform.files.open(path, 'r');
    const target = new Uint8Array(1);
    open.read(target, 0, 1, length - 1);
    assert.equal(target[0], 7);
    open.close();
    file.unmap();
    platform.files.remove(path);
  });

  it('shares one mapping among components that map the same part of a file, until the last has unmapped it', () => {
    const path = `${scratchDirectory}/one-mapping`;
    const first = platform.files.createMapped(path, 8192);
    const second = platform.files.map(path);
    assert.equal(second.arrayBuffer, first.arrayBuffer);
    assert.notEqual(platform.files.map(path, { length: 4096 }).arrayBuffer, first.arrayBuffer);
    first.unmap();
    first.unmap();
    platform.files.remove(path);
    new Uint8Array(second.arrayBuffer)[8191] = 7;
    const successor = platform.files.createMapped(path, 8192);
    assert.equal(new Uint8Array(successor.arrayBuffer)[8191], 0);
    assert.equal(new Uint8Array(second.arrayBuffer)[8191], 7);
    second.unmap();
    successor.unmap();
    throwsCode('EBADF', () => second.arrayBuffer);
  });

  it('maps long files into one array buffer', { skip: SKIP_REGIONS }, () => {
    const length = 2 ** 20 + 1;
    const files = [1, 2, 3].map((i) => platform.files.createMapped(`${scratchDirectory}/long${i}`, length));
    const bytes = files.map(({ arrayBuffer, byteOffset }) => new Uint8Array(arrayBuffer, byteOffset, length));
    for (const [i, each] of bytes.entries()) {
      assert.equal(files[i]!.arrayBuffer, files[0]!.arrayBuffer);
      each.fill(i + 1);
    }
    for (const [i, each] of bytes.entries()) {
      assert(each.every((byte) => byte === i + 1));
    }
    // The addresses of the unmapped files are free again, together.
    const { byteOffset } = files[0]!;
    for (const i of [0, 2, 1]) {
      files[i]!.unmap();
    }
    const longer = platform.files.createMapped(`${scratchDirectory}/longer`, length * 2);
    assert.equal(longer.byteOffset, byteOffset);
    assert(new Uint8Array(longer.arrayBuffer, longer.byteOffset, longer.length).every((byte) => byte === 0));
    longer.unmap();
    const again = platform.files.map(`${scratchDirectory}/long2`);
    assert.equal(new Uint8Array(again.arrayBuffer, again.byteOffset, length)[length - 1], 2);
    again.unmap();
  });

  it('creates no array buffer for the shortest stream log, which a node could never free', {
    skip: SKIP_REGIONS,
  }, () => {
    const [first, second] = [1, 2].map((i) => {
      const log = platform.files.createMapped(`${scratchDirectory}/short${i}`, 3 * 64 * 1024 + 4096);
      const { arrayBuffer } = log;
      log.unmap();
      return arrayBuffer;
    });
    assert(first === second);
  });

  it('maps files in hugetlbfs, which need aligned addresses', {
    skip: process.platform !== 'linux',
  }, (test) => {
    const HUGE_PAGES = 4;
    const length = 2 ** 22;
    const fd = loadFfi().load(null).func('int memfd_create(str, unsigned int)')('huge', HUGE_PAGES) as number;
    if (fd === -1) {
      test.skip('the system has no huge pages');
      return;
    }
    const other = platform.files.createMapped(`${scratchDirectory}/other`, length + 2 ** 16);
    try {
      ftruncateSync(fd, length);
      platform.files.map(`/proc/self/fd/${fd}`).unmap();
    } catch (error) {
      // Most machines have no memory for huge pages. A wrong address would be EINVAL.
      assert.equal((error as PlatformError).code, 'ENOMEM');
    } finally {
      other.unmap();
      closeSync(fd);
    }
  });

  it('reserves no large address range when the process has a limit of memory (ulimit -v)', {
    skip: process.platform !== 'linux',
  }, () => {
    const scratch = makeScratchDirectory();
    const program = `
      import { nativePlatform } from '${PLATFORM_URL}';
      const { files } = nativePlatform();
      const { arrayBuffer } = files.createMapped('${scratch}/log', ${2 ** 20}, true);
      process.stdout.write(String(arrayBuffer.byteLength));`;
    try {
      // 8 GiB, of which Node.js itself needs 1.
      const command = 'ulimit -v 8388608; exec "$0" --input-type=module -e "$1"';
      const { stdout, stderr } = spawnSync('sh', ['-c', command, process.execPath, program], { encoding: 'utf8' });
      assert.equal(stdout, String(2 ** 20), stderr);
    } finally {
      rmSync(scratch, { recursive: true });
    }
  });

  it('throws when it is told to send from an unmapped file', () => {
    using sockets = new Sockets(platform);
    const socket = sockets.open('127.0.0.1');
    const file = platform.files.createMapped(`${scratchDirectory}/unmapped`, 4096);
    file.unmap();
    throwsCode('EFAULT', () => socket.send(file, 0, 100, socket.localAddress));
  });

  it('reports IPv4 addresses for IPv4 peers of an IPv6 socket', (test) => {
    if (!platform.network.interfaces().some(({ address }) => address.host === '::1')) {
      test.skip('this machine has no IPv6');
      return;
    }
    using sockets = new Sockets(platform);
    const both = sockets.open('::');
    const ipv4 = sockets.open('127.0.0.1');
    sockets.send(ipv4, SocketAddress.of('127.0.0.1', both.localAddress.port), [1]);
    const [received] = sockets.receive(both, 1);
    assert.equal(received!.source.key, ipv4.localAddress.key);
    sockets.send(both, received!.source, [2]);
    assert.deepEqual(sockets.receive(ipv4, 1)[0]!.content, [2]);
  });

  it('sends from an address in the network of each receiver', (test) => {
    const outward = platform.network
      .interfaces()
      .find(({ address, isLoopback }) => address.family === 4 && !isLoopback);
    if (outward === undefined) {
      test.skip('this machine has no IPv4 network');
      return;
    }
    using sockets = new Sockets(platform);
    const { host } = outward.address;
    const [from, local, peer] = [sockets.open('0.0.0.0'), sockets.open('127.0.0.1'), sockets.open(host)];
    assert(from.connect(local.localAddress));
    assert(from.connect(peer.localAddress));
    sockets.send(from, peer.localAddress, [1]);
    assert.equal(sockets.receive(peer, 1)[0]!.source.key, `${host}:${from.localAddress.port}`);
  });

  it('does not keep a process running while names are being resolved', () => {
    const program = `
      const { NativePlatform } = await import(${JSON.stringify(NATIVE_PLATFORM_URL)});
      for (const platform of [new NativePlatform(), new NativePlatform(false)]) {
        const question = platform.network.lookUp('localhost');
        while (question.addresses() === undefined) platform.park(100_000);
        platform.network.lookUp('localhost');
      }`;
    const { status } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { timeout: 50_000 });
    assert.equal(status, 0);
  });

  it('resolves a known name every time, also when the result arrives while it is being read', () => {
    const program = `
      const { NativePlatform } = await import(${JSON.stringify(NATIVE_PLATFORM_URL)});
      const { network } = new NativePlatform();
      let failures = 0;
      for (let i = 0, endMs = Date.now() + 2_000; i < 10_000 && Date.now() < endMs; i++) {
        const question = network.lookUp('localhost');
        let addresses;
        while ((addresses = question.addresses()) === undefined);
        if (addresses.length === 0) failures++;
      }
      console.log(failures);`;
    const options = ['--input-type=module', '-e', program];
    assert.equal(spawnSync(process.execPath, options, { encoding: 'utf8', timeout: 50_000 }).stdout, '0\n');
  });

  it('knows the MTU of a path', { skip: process.platform !== 'linux' }, () => {
    const mtu = Number(readFileSync('/sys/class/net/lo/mtu', 'utf8'));
    assert.equal(findPathMtu(SocketAddress.of('127.0.0.1', 0)), Math.min(mtu, IPV4_MTU_MAX));
    if (platform.network.interfaces().some(({ address }) => address.host === '::1')) {
      assert.equal(findPathMtu(SocketAddress.of('::1', 0)), mtu);
    }
  });

  it('lists the same addresses as node:os', () => {
    const [loopback] = platform.network.interfaces().filter(({ address }) => address.host === '127.0.0.1');
    assert.equal(loopback?.prefixLength, 8);
    assert(loopback?.isLoopback);
  });

  it('throws errors that explain what to do', () => {
    using sockets = new Sockets(platform);
    const { localAddress: bind } = sockets.open('127.0.0.1');
    assert.throws(() => sockets.open('127.0.0.1', { bind }), {
      code: 'EADDRINUSE',
      operation: 'bind',
      message:
        `cannot bind ${bind.key}: Address already in use (EADDRINUSE); ` +
        'another socket has this port; choose another one, or port 0 to let the system choose',
    });
    assert.throws(() => platform.files.map(`${scratchDirectory}/none`), {
      message: `cannot map ${scratchDirectory}/none: No such file or directory (ENOENT)`,
    });
  });

  it('reports that a process has ended', () => {
    const { pid } = spawnSync(process.execPath, ['-e', '']);
    assert.equal(platform.processes.isAlive(pid), false);
    assert(platform.processes.isAlive(IS_WINDOWS ? 4 : 1), "another user's process is alive too");
  });

  it('calls a callback soon and in order, unless it is cancelled', async () => {
    const calls: string[] = [];
    const { scheduler } = platform;
    scheduler.soon(() => calls.push('never')).cancel();
    scheduler.soon(() => calls.push('soon'));
    calls.push('now');
    await new Promise<void>((resolve) => scheduler.soon(resolve));
    assert.deepEqual(calls, ['now', 'soon']);
  });

  it('calls a callback after a delay, unless it is cancelled', async () => {
    const { clock, scheduler } = platform;
    const keepAlive = setTimeout(() => {}, 10_000);
    const startNs = clock.nanoTime();
    let wasCalled = false;
    scheduler
      .after(1, () => {
        wasCalled = true;
      })
      .cancel();
    await new Promise<void>((resolve) => scheduler.after(5, resolve));
    clearTimeout(keepAlive);
    // The event loop counts whole milliseconds.
    assert(clock.nanoTime() - startNs >= 4_000_000);
    assert.equal(wasCalled, false);
  });

  it('does not keep a process running only for a delayed callback', () => {
    const program = `
      const { nativePlatform } = await import(${JSON.stringify(PLATFORM_URL)});
      nativePlatform().scheduler.after(60_000, () => {});`;
    const { status } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { timeout: 50_000 });
    assert.equal(status, 0);
  });

  it('works in several threads at once, with the same clock', async () => {
    const path = `${scratchDirectory}/shared`;
    const file = platform.files.createMapped(path, 4096);
    const words = new Int32Array(file.arrayBuffer);
    const startNs = platform.clock.nanoTime();
    const readings = await Promise.all([1, 2, 3].map((index) => runCounter(path, index)));
    const endNs = platform.clock.nanoTime();
    assert.equal(words[0], 3 * 10_000, 'each of three threads added 10000 times');
    for (const [index, nanoTime] of readings.entries()) {
      assert.equal(words[index + 1], index + 1);
      assert(nanoTime > startNs && nanoTime < endNs, `${startNs} < ${nanoTime} < ${endNs}`);
    }
    file.unmap();
  });

  async function runCounter(path: string, index: number): Promise<number> {
    const program = `
      import(${JSON.stringify(PLATFORM_URL)}).then(({ nativePlatform }) => {
        const { parentPort, workerData } = require('node:worker_threads');
        const platform = nativePlatform();
        const file = platform.files.map(workerData.path);
        const words = new Int32Array(file.arrayBuffer);
        for (let i = 0; i < 10_000; i++) {
          Atomics.add(words, 0, 1);
        }
        words[workerData.index] = workerData.index;
        const { address } = platform.network.interfaces().find(({ isLoopback }) => isLoopback);
        const socket = platform.network.openUdp({ bind: address });
        socket.send(file, 0, 100, socket.localAddress);
        const poller = platform.network.createPoller();
        poller.add(socket);
        if (poller.wait(${ONE_SECOND_NS}) !== 1) throw new Error('the datagram did not come');
        socket.close();
        poller.close();
        parentPort.postMessage(platform.clock.nanoTime());
      });`;
    const worker = new Worker(program, { eval: true, workerData: { path, index } });
    return new Promise<number>((resolve, reject) => {
      let nanoTime = Number.NaN;
      worker.once('message', (message: number) => {
        nanoTime = message;
      });
      worker.once('error', reject);
      worker.once('exit', () => resolve(nanoTime));
    });
  }
});
