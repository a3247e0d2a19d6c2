import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, it, type TestContext } from 'node:test';
import { SocketAddress } from '../../src/platform/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { until } from '../robustness/place.ts';

/** A lost wake-up hangs the test. */
const FOREVER_NS = 1e15;

function setUp(t: TestContext, socketCount: number, fileCount: number) {
  const platform = nativePlatform();
  const directory = mkdtempSync(`${tmpdir()}/aeron-wake-`);
  const poller = platform.network.createPoller();
  const bind = SocketAddress.of('127.0.0.1', 0);
  const sockets = Array.from({ length: socketCount }, () => platform.network.openUdp({ bind }));
  const files = Array.from({ length: fileCount }, (_, id) => platform.files.open(`${directory}/${id}`, 'w+'));
  for (const socket of sockets) {
    poller.add(socket);
  }
  t.after(() => {
    for (const each of [poller, ...sockets, ...files]) {
      each.close();
    }
    rmSync(directory, { recursive: true });
  });
  const sendTo = (index: number) => sockets[0]!.send(platform.allocate(8), 0, 8, sockets[index]!.localAddress);
  const beginSyncs = () => {
    for (const file of files) {
      file.write(new Uint8Array(64), 0, 64, 0);
      file.beginSync(false);
    }
  };
  return { poller, sockets, files, sendTo, beginSyncs };
}

describe('the poller of Linux', { skip: process.platform !== 'linux' && 'needs epoll' }, () => {
  it('lists only the readable sockets, and forgets closed ones', (t) => {
    const { poller, sockets, sendTo } = setUp(t, 200, 0);
    sendTo(150);
    assert.equal(poller.wait(FOREVER_NS), 1);
    assert.equal(poller.readableAt!(0), sockets[150]);
    assert.equal(poller.readableAt!(1), undefined);
    sockets[150]!.close();
    assert.equal(poller.isReadable(sockets[150]!), false);
    assert.equal(poller.wait(1000), 0);
  });

  for (const fileCount of [1, 40]) {
    it(`wakes at the end of each of ${fileCount} syncs, even if an earlier wait has taken the signal`, (t) => {
      const { poller, files, beginSyncs } = setUp(t, 1, fileCount);
      for (let round = 0; round < 200 / fileCount; round++) {
        beginSyncs();
        while (files.some((file) => file.isSyncing())) {
          for (let i = 0; i < round; i++) {
            poller.wait(0);
          }
          assert.equal(poller.wait(FOREVER_NS), 0);
        }
      }
    });
  }

  it('lets a sync finish after it has closed', async (t) => {
    const { poller, files, beginSyncs } = setUp(t, 1, 3);
    beginSyncs();
    poller.close();
    assert.ok(await until('the syncs', () => files.every((file) => !file.isSyncing())));
  });

  it('needs no thread to wake the event loop, and reports a datagram again until it is read', async (t) => {
    const { poller, sendTo } = setUp(t, 1, 0);
    assert(poller.notifiesDirectly, 'test this version of Node.js, and raise NEWEST_NODE in readable-watch.ts');
    let count = 0;
    sendTo(0);
    for (let round = 1; round <= 3; round++) {
      assert(poller.notify!(() => count++));
      for (let turn = 0; turn < 4; turn++) {
        await new Promise(setImmediate);
      }
      assert.equal(count, round);
    }
  });

  it('wakes the event loop once for each request', async (t) => {
    const { poller, sockets, sendTo } = setUp(t, 1, 0);
    const batch = nativePlatform().network.createReceiveBatch(4, 64);
    let count = 0;
    const onReadable = () => void count++;
    for (let round = 1; round <= 20; round++) {
      await until('the thread', () => poller.notify!(onReadable));
      sendTo(0);
      await until('the callback', () => count >= round);
      assert.deepEqual([count, sockets[0]!.receive(batch)], [round, 1]);
    }
  });
});
