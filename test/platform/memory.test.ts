import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { GCProfiler } from 'node:v8';
import { type Platform, SocketAddress } from '../../src/platform/mod.ts';
import { releaseFreePages } from '../../src/platform/native/free-pages.ts';
import { libc } from '../../src/platform/native/libc.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { collectGarbage } from '../collect-garbage.ts';

const WARM_UP = 20_000;
const ROUNDS = 50_000;
const MAX_STRETCHES = 5;
/** A single number object would take 16 bytes. Less than that is due to the runtime, averaged over many rounds. */
const MAX_BYTES_PER_ROUND = 8;

/**
 * Everything allocated in the young generation stays until it is full, so allocations show as growth of the heap. Code
 * that really allocates does so in every batch of rounds; code that was only not compiled yet stops doing so.
 */
function assertAllocatesNothing(round: (i: number) => void): void {
  const run = (count: number) => {
    for (let i = 0; i < count; i++) {
      round(i);
    }
  };
  run(WARM_UP);
  const bytesPerRound: number[] = [];
  for (let stretch = 0; stretch < MAX_STRETCHES; stretch++) {
    run(WARM_UP);
    const collections = new GCProfiler();
    collections.start();
    const before = process.memoryUsage().heapUsed;
    run(ROUNDS);
    const grown = process.memoryUsage().heapUsed - before;
    // A collection would hide allocations.
    bytesPerRound.push(collections.stop().statistics.length > 0 ? Infinity : grown / ROUNDS);
    if (bytesPerRound.at(-1)! < MAX_BYTES_PER_ROUND) {
      return;
    }
  }
  assert.fail(`bytes of heap a round, in stretches: ${bytesPerRound.join(', ')}`);
}

describe('the native platform allocates no memory', () => {
  const platform: Platform = nativePlatform();
  const memory = platform.allocate(65_536);
  const batch = platform.network.createReceiveBatch(4, 2048);

  for (const host of ['127.0.0.1', '::1']) {
    if (!platform.network.interfaces().some(({ address }) => address.host === host)) {
      continue;
    }

    it(`when it sends and receives one datagram on ${host}`, () => {
      const socket = platform.network.openUdp({ bind: SocketAddress.of(host, 0) });
      let received = 0;
      assertAllocatesNothing((i) => {
        socket.send(memory, i & 1023, 100, socket.localAddress);
        const count = socket.receive(batch);
        for (let j = 0; j < count; j++) {
          assert(batch.source(j).port === socket.localAddress.port);
          received++;
        }
      });
      assert(received >= WARM_UP + ROUNDS);
      socket.close();
    });

    it(`when it sends and receives a batch on ${host}`, () => {
      const socket = platform.network.openUdp({ bind: SocketAddress.of(host, 0) });
      const offsets = Float64Array.of(64, 1472, 2880);
      const lengths = Int32Array.of(100, 200, 300);
      assertAllocatesNothing(() => {
        socket.sendBatch(memory, offsets, lengths, 3, socket.localAddress);
        socket.receive(batch);
      });
      socket.close();
    });
  }

  it('when there is nothing to receive', () => {
    const socket = platform.network.openUdp({ bind: SocketAddress.of('127.0.0.1', 0) });
    const poller = platform.network.createPoller();
    poller.add(socket);
    assertAllocatesNothing(() => {
      assert(socket.receive(batch) === 0 && poller.wait(0) === 0 && !poller.isReadable(socket));
    });
    poller.close();
    socket.close();
  });
});

it('the native platform frees memory in a thread whose event loop never runs', () => {
  const length = 2 ** 24;
  const before = process.memoryUsage().rss;
  for (let i = 0; i < 32; i++) {
    new Uint8Array(nativePlatform().allocate(length).arrayBuffer).fill(1);
    if (i % 4 === 3) {
      collectGarbage();
    }
  }
  const grown = process.memoryUsage().rss - before;
  assert(
    grown < 12 * length,
    `32 blocks of ${length} bytes were used one after the other, and ${grown} bytes are left`,
  );
});

it('the native platform aligns long blocks to cache lines, and keeps them while their array buffer is in use', () => {
  const lengths = [4096, 5000, 65_536, 2 ** 20];
  const kept = lengths.map((length) => {
    const { address, arrayBuffer } = nativePlatform().allocate(length);
    assert.deepEqual([address % 64, arrayBuffer.byteLength], [0, length]);
    return new Uint8Array(arrayBuffer).fill(1);
  });
  collectGarbage();
  for (const length of lengths) {
    new Uint8Array(nativePlatform().allocate(length).arrayBuffer).fill(2);
  }
  assert(kept.every((bytes) => bytes.every((byte) => byte === 1)));
});

describe('freed memory of the C library', () => {
  const skip = libc().getaddrinfo_a === undefined && 'only glibc keeps it';
  it('goes back to the system although it lies between blocks in use', { skip }, () => {
    const source = new Uint8Array(64 * 1024).fill(1);
    const { calloc, memcpy, free, addressOf } = libc();
    const blocks = Array.from({ length: 1024 }, () =>
      memcpy(calloc(1, source.length), addressOf(source.buffer), source.length),
    );
    for (const block of blocks.filter((_, index) => index % 2 === 0)) free(block);
    const before = process.memoryUsage.rss();
    releaseFreePages();
    const released = before - process.memoryUsage.rss();
    for (const block of blocks.filter((_, index) => index % 2 === 1)) free(block);
    assert(released > 16 * 1024 * 1024, `${released} of 32 MiB`);
  });
});
