import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { describe, it, type TestContext } from 'node:test';
import type { OpenFile, SocketPoller } from '../../src/platform/mod.ts';
import { type EventCalls, libc } from '../../src/platform/native/libc.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { SyncQueue } from '../../src/platform/native/sync-queue.ts';
import { bytesAt, type Errno, failWith, longAt } from './fake-system.ts';

const IO_SUBMIT: number = process.arch === 'arm64' ? 2 : 209;
const IO_GETEVENTS: number = process.arch === 'arm64' ? 4 : 208;

interface Disk {
  readonly poller: SocketPoller;
  readonly files: readonly [OpenFile, OpenFile];
  /** The errors of the next calls, by their numbers. */
  readonly refusals: Map<number, Errno>;
  beginFailingSync(file: OpenFile, errno: Errno): void;
}

function hasQueue(): boolean {
  const { eventCalls } = libc();
  const queue = eventCalls && SyncQueue.open(eventCalls);
  queue?.close();
  return queue !== undefined;
}

/** The kernel runs the syncs, and the result in their `struct io_event` is replaced. */
function faultyDisk(test: TestContext): Disk {
  const calls = libc().eventCalls!;
  const { syscall } = calls;
  const refusals = new Map<number, Errno>();
  const results = new Map<number, number>();
  let lastId = -1;
  const faulty: EventCalls['syscall'] = (number, context, count, list, events, timeout) => {
    const refusal = refusals.get(number);
    if (refusals.delete(number)) {
      return failWith(refusal!);
    }
    const result = syscall(number, context, count, list, events, timeout);
    if (number === IO_SUBMIT) {
      lastId = longAt(longAt(Number(list)));
      results.delete(lastId);
    } else if (number === IO_GETEVENTS && results.has(longAt(events))) {
      bytesAt(events, 32).writeBigInt64LE(BigInt(results.get(longAt(events))!), 16);
    }
    return result;
  };
  test.mock.method(calls, 'syscall', faulty);
  const platform = nativePlatform();
  const directory = mkdtempSync(`${tmpdir()}/aeron-sync-`);
  const poller = platform.network.createPoller();
  const files = [platform.files.open(`${directory}/a`, 'w+'), platform.files.open(`${directory}/b`, 'w+')] as const;
  test.after(() => {
    for (const each of [poller, ...files]) {
      each.close();
    }
    rmSync(directory, { recursive: true });
  });
  const beginFailingSync = (file: OpenFile, errno: Errno): void => {
    file.beginSync(false);
    results.set(lastId, -constants.errno[errno]);
  };
  return { poller, files, refusals, beginFailingSync };
}

/** Returns when the file is reported as durable. */
function awaitSync(file: OpenFile): void {
  while (file.isSyncing()) {
    nativePlatform().park(0);
  }
}

describe('a failed sync of io_submit', { skip: !hasQueue() && 'needs the asynchronous I/O of Linux' }, () => {
  for (const code of ['EIO', 'ENOSPC'] as const) {
    it(`throws ${code} for its own file only, also after a successful sync`, (test) => {
      const { files, beginFailingSync } = faultyDisk(test);
      files[0].beginSync(false);
      awaitSync(files[0]);
      beginFailingSync(files[0], code);
      files[1].beginSync(false);
      awaitSync(files[1]);
      assert.throws(() => awaitSync(files[0]), { code });
    });
  }

  it('throws when a signal interrupts the wait for its result', (test) => {
    const { files, refusals, beginFailingSync } = faultyDisk(test);
    beginFailingSync(files[0], 'EIO');
    refusals.set(IO_GETEVENTS, 'EINTR');
    assert.throws(() => awaitSync(files[0]), { code: 'EIO' });
  });

  it('throws after the poller has closed', (test) => {
    const { poller, files, beginFailingSync } = faultyDisk(test);
    beginFailingSync(files[0], 'EIO');
    poller.close();
    assert.throws(() => awaitSync(files[0]), { code: 'EIO' });
  });

  it('goes to the C library if it was not submitted, and has the result of that', (test) => {
    const { files, refusals } = faultyDisk(test);
    files[0].beginSync(false);
    awaitSync(files[0]);
    const library = libc().asynchronousCalls!;
    const { aio_error: errorOf } = library;
    test.mock.method(library, 'aio_error', (request: number) => errorOf(request) || constants.errno.EIO);
    refusals.set(IO_SUBMIT, 'EAGAIN');
    files[0].beginSync(false);
    assert.throws(() => awaitSync(files[0]), { code: 'EIO' });
  });
});
