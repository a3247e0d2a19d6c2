import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it, type TestContext } from 'node:test';
import { SocketAddress } from '../../src/platform/mod.ts';
import { loadFfi } from '../../src/platform/native/ffi.ts';
import {
  makePrivateDirectory,
  nativePlatform,
  processIdentity,
  writePrivateFile,
} from '../../src/platform/native/internal.ts';
import { NativeDriverBell } from '../../src/platform/native/native-driver-bell.ts';
import { wideTextAt, win32 } from '../../src/platform/native/windows/win32.ts';
import { ONE_SECOND_NS, Sockets, throwsCode } from './contract/fixture.ts';

/* Tests for the Node.js of Windows. Where Wine is more lenient, they inject the error that Microsoft documents, or watch the call. */

const platform = nativePlatform();
const { files, processes } = platform;
const api = win32();
const PLATFORM_URL = new URL('../../src/platform/native/mod.js', import.meta.url).href;

function failOnce(
  test: TestContext,
  name: 'recvfrom' | 'bind' | 'FlushFileBuffers' | 'FlushViewOfFile',
  error: number,
): void {
  const setLastError = loadFfi().load('kernel32.dll').func('void SetLastError(uint32_t)');
  const failing = (): number => {
    setLastError(error);
    return name.startsWith('Flush') ? 0 : -1;
  };
  test.mock.method(api, name, failing, { times: 1 });
}

/** The accounts that the ACL of a file lets in, other than the system. */
function readersOf(path: string): string[] {
  const DACL = 4;
  const library = loadFfi().load('advapi32.dll');
  const read = library.func('int GetFileSecurityW(str16, uint32_t, void *, uint32_t, void *)');
  const print = library.func(
    'int ConvertSecurityDescriptorToStringSecurityDescriptorW(void *, int, int, void *, void *)',
  );
  const [descriptor, result] = [new Uint8Array(4096), new BigUint64Array(1)];
  assert(read(path, DACL, descriptor, descriptor.length, result) && print(descriptor, 1, DACL, result, null));
  const entries = wideTextAt(result[0]!).matchAll(/\(A;[^)]*;([^;)]+)\)/g);
  return [...entries].map(([, account]) => account!).filter((account) => account !== 'SY');
}

describe('On Windows', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-windows-'));
  after(() => files.removeTree(directory));

  for (const [name, error, isRefusal] of [
    ['WSAECONNRESET', 10_054, true],
    ['WSAENETRESET', 10_052, false],
  ] as const) {
    it(`a socket keeps receiving after ${name}`, (test) => {
      using sockets = new Sockets(platform);
      const [socket, peer] = [sockets.open('127.0.0.1'), sockets.open('127.0.0.1')];
      socket.connect(peer.localAddress);
      sockets.send(peer, socket.localAddress, [1]);
      failOnce(test, 'recvfrom', error);
      assert.deepEqual(sockets.receive(socket, 1)[0]!.content, [1]);
      assert.equal(socket.takeRefusal(), isRefusal);
    });
  }

  it('a connected socket hears a peer whose port was closed for a while', () => {
    using sockets = new Sockets(platform);
    const [socket, gone] = [sockets.open('127.0.0.1'), sockets.open('127.0.0.1')];
    const poller = platform.network.createPoller();
    poller.add(socket);
    socket.connect(gone.localAddress);
    gone.close();
    sockets.send(socket, gone.localAddress, [1]);
    sockets.settle();
    assert.deepEqual(sockets.receiveNow(socket), []);
    assert.equal(poller.wait(1_000_000), 0);
    sockets.send(sockets.open('127.0.0.1', { bind: gone.localAddress }), socket.localAddress, [2]);
    assert.equal(poller.wait(10 * ONE_SECOND_NS), 1);
    assert.deepEqual(sockets.receiveNow(socket)[0]?.content, [2]);
  });

  it('a port is in use if a socket has it on all addresses, or the system has reserved it', (test) => {
    using sockets = new Sockets(platform);
    const bind = SocketAddress.of('127.0.0.1', sockets.open('0.0.0.0').localAddress.port);
    throwsCode('EADDRINUSE', () => sockets.open(bind.host, { bind }));
    failOnce(test, 'bind', 10_013);
    throwsCode('EADDRINUSE', () => sockets.open(bind.host));
  });

  it('an error that Node.js does not know keeps its number', (test) => {
    using sockets = new Sockets(platform);
    failOnce(test, 'bind', 10_050);
    assert.throws(() => sockets.open('127.0.0.1'), /net helpmsg 10050/);
  });

  it("a client's ring wakes the poller once", () => {
    const [bell, poller] = [new NativeDriverBell(), platform.network.createPoller()];
    bell.register(1);
    bell.attach(poller);
    bell.beforeSleep();
    bell.ring();
    bell.clear();
    assert.deepEqual([poller.wait(10 * ONE_SECOND_NS), poller.wait(1)], [1, 0]);
    bell.close();
  });

  it("the sync of a mapping outlasts the system's own writes, and fails if the device does", (test) => {
    const file = files.createMapped(join(directory, 'vote'), 4096);
    failOnce(test, 'FlushViewOfFile', 33);
    file.sync();
    failOnce(test, 'FlushFileBuffers', 1117);
    throwsCode('EIO', () => file.sync());
    file.unmap();
  });

  it('logs and segments are sparse', (test) => {
    const { mock } = test.mock.method(api, 'DeviceIoControl');
    files.createMapped(join(directory, 'log'), 4096, { sparse: true }).unmap();
    files.open(join(directory, 'segment'), 'wx+').close();
    assert.deepEqual(
      mock.calls.map(({ result }) => result),
      [1, 1],
    );
  });

  it('a directory can be removed and made again while a tool has one of its files mapped', () => {
    const mappings = [1, 2].map((value) => {
      files.removeTree(join(directory, 'driver'));
      files.makeDirectories(join(directory, 'driver'));
      const file = files.createMapped(join(directory, 'driver', 'cnc.dat'), 4096);
      new Uint8Array(file.arrayBuffer)[0] = value;
      return file;
    });
    for (const [i, file] of mappings.entries()) {
      assert.equal(new Uint8Array(file.arrayBuffer)[0], i + 1);
      file.unmap();
    }
  });

  it('a rename waits for a reader of its target, and gives advice if that stays', (test) => {
    const [from, to] = [join(directory, 'new'), join(directory, 'old')];
    files.writeWhole(from, Uint8Array.of(1));
    const reader = files.open(to, 'wx+');
    assert.throws(() => files.rename(from, to), /EPERM.*close the programs that use it/);
    test.mock.method(api, 'Sleep', () => reader.close());
    files.rename(from, to);
    assert.deepEqual([...files.readWhole(to)], [1]);
  });

  it('another process shares a mapping, and loses its locks and its identity when it is killed', async (test) => {
    const file = files.createMapped(join(directory, 'mark'), 4096);
    const program = `
      const { files, processes } = (await import(${JSON.stringify(PLATFORM_URL)})).nativePlatform();
      for (const path of process.argv.slice(1)) files.open(path, 'r').tryLock();
      new Uint8Array(files.map(process.argv[1]).arrayBuffer)[0] = 7;
      process.stdout.write(processes.bootId);
      process.stdin.resume();`;
    const owner = spawn(process.execPath, ['--input-type=module', '-e', program, file.path, directory]);
    test.after(() => owner.kill());
    assert.equal(String(await once(owner.stdout, 'data')), processes.bootId);
    assert.equal(new Uint8Array(file.arrayBuffer)[0], 7);
    file.unmap();
    const signsOfLife = (): boolean[] => [
      processes.isAlive(owner.pid!),
      processIdentity(owner.pid!, processes.bootId) !== undefined,
      ...[file.path, directory].map((path) => {
        const open = files.open(path, 'r');
        const isFree = open.tryLock();
        open.close();
        return !isFree;
      }),
    ];
    assert.deepEqual(signsOfLife(), [true, true, true, true]);
    owner.kill();
    await once(owner, 'close');
    assert.deepEqual(signsOfLife(), [false, false, false, false]);
    assert.deepEqual(signsOfLife(), [false, false, false, false], 'closing unlocks');
  });

  it('only their owner can read a key and its directory', () => {
    const [folder, key, plain] = [join(directory, 'a', 'keys'), join(directory, 'key'), join(directory, 'plain')];
    assert.deepEqual([makePrivateDirectory(folder), makePrivateDirectory(folder)], [true, false]);
    writePrivateFile(key, 'secret');
    throwsCode('EEXIST', () => writePrivateFile(key, 'other'));
    assert.equal(readFileSync(key, 'utf8'), 'secret');
    assert.match(readersOf(key).join(), /^(S-1-[\d-]+|LA)$/);
    assert.deepEqual(readersOf(folder), readersOf(key));
    files.writeWhole(plain, Uint8Array.of(1));
    assert.notDeepEqual(readersOf(plain), readersOf(key));
  });
});
