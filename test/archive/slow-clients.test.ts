import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SemanticVersion } from '../../src/agrona/mod.ts';
import { ArchiveProxy, ControlResponseCode, ControlResponsePoller } from '../../src/archive/client/mod.ts';
import type { GivenArchiveOptions } from '../../src/archive/server/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { ArchiveWorld, SECOND_NS } from './archive-world.ts';

const RESPONSES = 'aeron:ipc?term-length=64k';
const RESPONSE_STREAM_ID = 21;
const CURRENT_VERSION = SemanticVersion.compose(1, 10, 0);

/** A client that sends its requests itself, and reads its responses only when the test says so. */
function plainClient(options: GivenArchiveOptions = {}, version = CURRENT_VERSION) {
  const world = new ArchiveWorld(options);
  world.client.close();
  const sessions = () => world.counterOf(AeronCounters.ARCHIVE_CONTROL_SESSIONS_TYPE_ID);
  world.until(() => sessions() === 0);
  const subscription = world.addSubscription(RESPONSES, RESPONSE_STREAM_ID);
  const poller = new ControlResponsePoller(subscription);
  const proxy = new ArchiveProxy(world.addPublication('aeron:ipc', 10));
  world.until(() => proxy.tryConnect(RESPONSES, RESPONSE_STREAM_ID, version, new Uint8Array(0), 'plain', 1));
  const next = () => {
    world.until(() => poller.poll() > 0 && poller.isPollComplete);
    return poller;
  };
  const { controlSessionId } = next();
  const ask = (count: number) => {
    for (let n = 0; n < count; n++) {
      world.until(() => sessions() === 0 || proxy.archiveId(100 + n, controlSessionId));
    }
  };
  const wait = (seconds: number) => {
    const endNs = world.platform.clock.nanoTime() + seconds * SECOND_NS;
    world.until(() => world.platform.clock.nanoTime() >= endNs);
  };
  const readAll = () => {
    const ids: number[] = [];
    while (poller.poll() > 0) {
      ids.push(...(poller.isPollComplete ? [poller.correlationId] : []));
    }
    return ids;
  };
  return { world, sessions, subscription, poller, next, ask, wait, readAll };
}

describe('a client of an archive that reads slowly', () => {
  it('gets all responses in order, and keeps its session as long as it reads some within the timeout', () => {
    const { world, sessions, ask, wait, readAll } = plainClient({
      connectTimeoutNs: SECOND_NS / 2,
      sessionLivenessCheckIntervalNs: SECOND_NS / 4,
    });
    ask(1500);
    const ids: number[] = [];
    for (let round = 0; round < 7; round++) {
      wait(0.2);
      ids.push(...readAll());
    }
    assert.deepEqual(
      ids,
      Array.from({ length: 1500 }, (_, n) => 100 + n),
    );
    wait(0.7);
    assert.deepEqual([sessions(), world.archive.errors()], [1, []]);
  });

  it('is dropped before its timeout when too many responses wait, which the operator is told', () => {
    const { world, sessions, ask } = plainClient({ connectTimeoutNs: 600 * SECOND_NS });
    ask(9000);
    world.until(() => sessions() === 0, SECOND_NS);
    assert.match(world.archive.errors().join(), /controlResponseStreamId=21 .*more than 8192 responses are waiting/);
  });

  it('is dropped without an error when it stops listening', () => {
    const { world, sessions, ask, next, subscription } = plainClient();
    ask(1);
    next();
    subscription.close();
    world.until(() => sessions() === 0, 2 * SECOND_NS);
    assert.deepEqual(world.archive.errors(), []);
  });

  it('is told five times per second that it is connected, until it sends a request', () => {
    const { ask, wait, readAll } = plainClient();
    wait(0.7);
    assert.deepEqual(readAll(), [1, 1, 1]);
    ask(1);
    wait(0.5);
    assert.deepEqual(readAll(), [100]);
  });
});

describe('a client of an archive with another major version of the protocol', () => {
  it('is told so, gets no answers, and is dropped after the timeout', () => {
    const { world, sessions, poller, ask, wait, readAll } = plainClient(
      { connectTimeoutNs: SECOND_NS / 2, sessionLivenessCheckIntervalNs: SECOND_NS / 4 },
      SemanticVersion.compose(9, 1, 2),
    );
    assert.equal(poller.code, ControlResponseCode.ERROR);
    assert.match(poller.errorMessage, /invalid client version 9\.1\.2/);
    ask(1);
    wait(0.3);
    assert.deepEqual([readAll(), sessions()], [[1], 1]);
    world.until(() => sessions() === 0, SECOND_NS / 2);
    assert.match(world.archive.errors().join(), /failed to establish initial connection: state=CONNECTED/);
  });
});
