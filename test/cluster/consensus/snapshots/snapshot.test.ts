import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import {
  ControlledFragmentAction,
  type ControlledFragmentHandler,
  type Header,
  type Image,
} from '../../../../src/client/mod.ts';
import {
  ClusterTimeUnit,
  PendingMessageTrackerDecoder,
  SnapshotChecksumsDecoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { IGNORING_SNAPSHOT } from '../../../../src/cluster/consensus/mod.ts';
import { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';
import {
  type EncodedMessages,
  encodeSnapshot,
  type ServiceChecksum,
} from '../../../../src/cluster/consensus/snapshots/snapshot-encoder.ts';
import { type SnapshotListener, SnapshotLoader } from '../../../../src/cluster/consensus/snapshots/snapshot-loader.ts';
import { FrameDescriptor } from '../../../../src/protocol/mod.ts';
import { asSentBy, SCHEMA_VERSIONS } from '../../older-schema.ts';
import { SessionsUnderTest } from '../clients/session-fakes.ts';

const CHECKSUMS = SnapshotChecksumsDecoder.TEMPLATE_ID;
const MARKS = { logPosition: 4096, leadershipTermId: 3, timeUnit: ClusterTimeUnit.MILLIS, appVersion: 1 };

/** An image of messages of one fragment each. */
function imageOf({ buffer, ends }: EncodedMessages): Image {
  let next = 0;
  const header = { flags: FrameDescriptor.UNFRAGMENTED } as Header;
  const controlledPoll = (handler: ControlledFragmentHandler, limit: number): number => {
    let count = 0;
    while (next < ends.length && count < limit) {
      const begin = next === 0 ? 0 : ends[next - 1]!;
      count++;
      if (handler(buffer, begin, ends[next++]! - begin, header) === ControlledFragmentAction.BREAK) {
        break;
      }
    }
    return count;
  };
  return { controlledPoll } as unknown as Image;
}

function listenerOf(state: ReplicatedState, { sessions } = new SessionsUnderTest()): SnapshotListener {
  return {
    onLoadBegin: () => {},
    onLoadState: ({ nextSessionId, nextServiceSessionId, logServiceSessionId }) => {
      state.sessions.loadNextSessionId(nextSessionId);
      state.pendingMessages(0).loadState(nextServiceSessionId, logServiceSessionId);
    },
    onLoadClusterSession: (session) => sessions.onLoad(session),
    onLoadTimer: (correlationId, deadline) => state.timers.schedule(correlationId, deadline),
    onLoadPendingMessageTracker: ({ serviceId, nextServiceSessionId, logServiceSessionId }) =>
      state.pendingMessages(serviceId).loadState(nextServiceSessionId, logServiceSessionId),
    onLoadPendingMessage: (serviceId, buffer, offset, length) =>
      state.pendingMessages(serviceId).load(buffer, offset, length),
  };
}

function messagesOf(state: ReplicatedState, services: readonly ServiceChecksum[] = []): EncodedMessages {
  return encodeSnapshot(MARKS, state.content).end(services);
}

function load(messages: EncodedMessages): ReplicatedState {
  const test = new SessionsUnderTest();
  const state = new ReplicatedState(test.sessions.table, 2);
  const loader = new SnapshotLoader(imageOf(messages), listenerOf(state, test));
  while (loader.poll() > 0) {}
  assert.equal(loader.isDone, true);
  state.verifyLoaded();
  return state;
}

describe('a snapshot of a consensus module', () => {
  it('restores sessions, timers, messages of each service and all counters, byte for byte', () => {
    const test = new SessionsUnderTest({ maxConcurrentSessions: 50 });
    const state = new ReplicatedState(test.sessions.table, 2);
    for (let i = 0; i < 20; i++) {
      test.open();
      test.sessions.table.onCommitted(test.log.length);
      state.timers.schedule(BigInt(i) - 7n, BigInt(1000 - i));
      state.enqueueMessage(i % 2, AtomicBuffer.ofString('x'.repeat(i * 300)), 0, i * 300);
    }
    test.sessions.onServiceClose(3, 5, false);
    const messages = encodeSnapshot(MARKS, state.content).end([]);
    const loaded = load(messages);
    assert.equal(loaded.sessions.get(3)!.state, 'CLOSING');
    assert.equal(loaded.sessions.nextSessionId, 21);
    const again = encodeSnapshot(MARKS, loaded.content).end([]);
    const end = messages.ends.at(-1)!;
    assert.equal(again.ends.length, messages.ends.length);
    // The timers are written in the order of a heap, which may differ after loading. So the order and the checksum may
    // differ.
    assert.deepEqual(sorted(without(CHECKSUMS, again)), sorted(without(CHECKSUMS, messages)));
    assert.equal(again.ends.at(-1), end);
  });

  it('can be loaded when it contains no timers and no messages of services', () => {
    const loaded = load(messagesOf(new ReplicatedState(new SessionsUnderTest().sessions.table, 2)));
    assert.equal(loaded.sessions.nextSessionId, 1);
    loaded.content.forEachTimer(() => assert.fail('there is no timer'));
  });

  it('is refused when any bit has flipped, and loads without a checksum, as upstream writes it', () => {
    const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 2);
    state.timers.schedule(5n, 1000n);
    state.enqueueMessage(1, AtomicBuffer.ofString('x'.repeat(50)), 0, 50);
    const messages = messagesOf(state);
    const checksumsBegin = messages.ends.at(-3)!;
    for (let offset = 0; offset < checksumsBegin; offset++) {
      const bit = 1 << (offset % 8);
      messages.buffer.u8[offset]! ^= bit;
      assert.throws(() => load(messages), `a bit of byte ${offset}`);
      messages.buffer.u8[offset]! ^= bit;
    }
    const plain = without(CHECKSUMS, messages);
    assert.equal(plain.ends.length, messages.ends.length - 1);
    assert.equal(load(plain).pendingMessages(1).isEmpty, false);
  });

  it("is refused when the extension's messages are truncated or damaged", () => {
    const { content } = new ReplicatedState(new SessionsUnderTest().sessions.table, 0);
    const { buffer, ends } = encodeSnapshot(MARKS, content, (snapshot) => {
      snapshot.offer(AtomicBuffer.ofString('one'), 0, 3);
      snapshot.offer(AtomicBuffer.ofString('two'), 0, 3);
    }).end([]);
    const read = (missingCount: number) => {
      const messages: AtomicBuffer[] = [];
      const loader = new SnapshotLoader(
        imageOf({ buffer, ends: ends.slice(0, ends.length - missingCount) }),
        IGNORING_SNAPSHOT,
        messages,
      );
      while (loader.poll() > 0) {}
      loader.verifyExtension();
      return messages.map(({ u8 }) => String.fromCharCode(...u8));
    };
    assert.deepEqual(read(0), ['one', 'two']);
    assert.throws(() => read(1), /has 1 messages .* instead of 2/);
    assert.throws(() => read(2), /has 0 messages .* instead of 2/);
    buffer.u8[ends.at(-1)! - 1]! ^= 1;
    assert.throws(() => read(0), { code: 'INVALID_SNAPSHOT' });
  });

  it('loads in the format of every older release', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.sessions.table.onCommitted(test.log.length);
    const state = new ReplicatedState(test.sessions.table, 1);
    state.timers.schedule(5n, 1000n);
    // Only newer releases write these two.
    const messages = without(PendingMessageTrackerDecoder.TEMPLATE_ID, without(CHECKSUMS, messagesOf(state)));
    for (const version of SCHEMA_VERSIONS) {
      const loaded = load(mapped(messages, (message) => asSentBy(version, message, message.capacity)));
      assert.equal(loaded.sessions.nextSessionId, 2, `schema version ${version}`);
      assert.equal(loaded.pendingMessages(0).nextServiceSessionId, state.pendingMessages(0).nextServiceSessionId);
    }
  });

  it("contains the ids of the services' snapshots", () => {
    const services = [0, 1].map((serviceId) => ({ serviceId, length: 4096 + serviceId, checksum: -7 - serviceId }));
    const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 2);
    const loader = new SnapshotLoader(imageOf(messagesOf(state, services)), listenerOf(state));
    while (loader.poll() > 0) {}
    assert.deepEqual(loader.services, services);
  });

  it('is refused when it has another type or no begin marker', () => {
    const messages = messagesOf(new ReplicatedState(new SessionsUnderTest().sessions.table, 1));
    const state = new ReplicatedState(new SessionsUnderTest().sessions.table, 1);
    const end = messages.ends.at(-1)!;
    const begin = messages.ends.at(-2)!;
    const onlyEnd = {
      buffer: AtomicBuffer.copyOf(messages.buffer.copyBytes(begin, end - begin)),
      ends: [end - begin],
    };
    assert.throws(() => new SnapshotLoader(imageOf(onlyEnd), listenerOf(state)).poll(), {
      code: 'INVALID_SNAPSHOT',
      message: /missing begin snapshot/,
    });
    messages.buffer.putInt64(8, 2);
    assert.throws(() => new SnapshotLoader(imageOf(messages), listenerOf(state)).poll(), {
      code: 'INVALID_SNAPSHOT',
      message: /unexpected snapshot type: 2/,
    });
  });
});

/** The messages without those of one template. */
function without(templateId: number, messages: EncodedMessages): EncodedMessages {
  return mapped(messages, (message) => (message.getUint16(2) === templateId ? AtomicBuffer.allocate(0) : message));
}

/** Replaces each message by what `map` returns. Empty ones are left out. */
function mapped({ buffer, ends }: EncodedMessages, map: (message: AtomicBuffer) => AtomicBuffer): EncodedMessages {
  const parts = ends
    .map((end, i) => buffer.copyBytes(i === 0 ? 0 : ends[i - 1]!, end - (i === 0 ? 0 : ends[i - 1]!)))
    .map((bytes) => map(AtomicBuffer.copyOf(bytes)).u8)
    .filter(({ length }) => length > 0);
  let end = 0;
  return { buffer: AtomicBuffer.copyOf(Buffer.concat(parts)), ends: parts.map(({ length }) => (end += length)) };
}

function sorted({ buffer, ends }: EncodedMessages): string[] {
  return ends
    .map((end, i) => Buffer.from(buffer.copyBytes(i === 0 ? 0 : ends[i - 1]!, end - (i === 0 ? 0 : ends[i - 1]!))))
    .map((bytes) => bytes.toString('hex'))
    .sort();
}
