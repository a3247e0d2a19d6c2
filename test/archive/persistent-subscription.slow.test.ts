import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { PersistentSubscription, SourceLocation } from '../../src/archive/client/mod.ts';
import { Adding, ControlledFragmentAction } from '../../src/client/internal.ts';
import { ChannelUri, ChannelUriStringBuilder } from '../../src/protocol/mod.ts';
import { countersOf, messageOf, PersistentWorld, ROUTES, SECOND_NS, STREAM_ID } from './persistent-world.ts';

const STEPS = [
  'AWAIT_ARCHIVE_CONNECTION',
  'AWAIT_LIST_RECORDING_RESPONSE',
  'AWAIT_REPLAY_RESPONSE',
  'REPLAY',
  'ATTEMPT_SWITCH',
  'AWAIT_LIVE',
  'LIVE',
] as const;

function stoppedAt(step: (typeof STEPS)[number], route = ROUTES.udp): PersistentWorld {
  const w = new PersistentWorld(route, STEPS.indexOf(step) + 1);
  if (step === 'AWAIT_LIVE') {
    w.received = w.sent;
    w.subscribe({ startPosition: w.publication.position });
    w.until(() => w.poll() === 0 && w.subscription.state === step);
  } else {
    w.subscribe();
    w.flowUntil(() => w.subscription.state === step);
  }
  return w;
}

function extendAt(w: PersistentWorld, position: number, parameters = ''): void {
  const { initialTermId, termBufferLength, channel } = w.publication;
  const next = new ChannelUriStringBuilder(channel + parameters)
    .initialPosition(position, initialTermId, termBufferLength)
    .build();
  w.publication.close();
  w.publication = w.run(Adding.exclusivePublication(w.publisher, next, STREAM_ID));
  const recorded = ChannelUri.addSessionId(channel, w.publication.sessionId);
  w.run(w.recorder.extendRecording(w.recordingId, recorded, STREAM_ID, SourceLocation.LOCAL));
  w.world.run(SECOND_NS / 10);
}

function assertFails(w: PersistentWorld, code: string, message: RegExp): void {
  w.until(() => w.poll() === 0 && w.subscription.hasFailed);
  assert.match(String(w.subscription.failureReason), message);
  assert.equal(w.events.at(-1), code);
  assert.equal(w.subscription.state, 'FAILED');
  assert.equal(w.poll(), 0);
  assert.equal(w.subscriber.isClosed, false);
}

describe('a persistent subscription', () => {
  for (const [name, route] of Object.entries(ROUTES)) {
    it(`replays, joins, falls back and joins again: ${name}`, () => {
      const w = new PersistentWorld(route);
      w.subscribe();
      w.reachLive();
      // A remote subscriber is cut off, and a local one is dropped for not reading.
      w.world.setLinks({ isDown: true });
      w.publish(200);
      w.world.run(2 * SECOND_NS);
      w.world.setLinks({ isDown: false });
      w.reachLive();
      assert.deepEqual(w.events, ['joined', 'left', 'joined']);
      assert.deepEqual(countersOf(w.subscriber, /^Persistent Subscription (State|Live)/), [16, 1, 2]);
      w.until(() => countersOf(w.publisher, /Replay Sessions/)[0] === 0);
      assert.deepEqual(w.archive.errors(), []);
    });
  }

  for (const step of STEPS) {
    for (const [from, to] of [
      ['a', 'b'],
      ['b', 'a'],
    ] as const) {
      it(`misses nothing when all traffic from ${from} to ${to} is lost in ${step}`, () => {
        const w = stoppedAt(step);
        w.world.partitionOneWay([from], [to]);
        w.flowFor(3 * SECOND_NS);
        w.world.heal();
        w.reachLive();
      });
    }

    it(`misses nothing when publisher and archive restart in ${step}`, () => {
      const w = stoppedAt(step);
      const position = w.stopRecording();
      w.publication.close();
      w.archive.close();
      w.flowFor(2 * SECOND_NS);
      w.restartArchive();
      extendAt(w, position);
      w.reachLive();
    });

    it(`releases everything when it is closed in ${step}`, () => {
      const w = stoppedAt(step);
      w.subscription.close();
      assert.equal(w.poll(), 0);
      w.world.run(SECOND_NS / 10);
      w.until(() => countersOf(w.subscriber, /^(Persistent|sub-pos|rcv-channel|snd-channel)/).length === 0);
      w.until(() => countersOf(w.publisher, /Replay Sessions/)[0] === 0);
    });
  }

  it('completes a message from the replay when the live stream ends between its fragments', () => {
    const w = stoppedAt('LIVE', ROUTES.ipc);
    w.flowUntil(() => w.received === w.sent && w.sent % 3 === 0);
    w.publish(1);
    assert.equal(w.poll(), 2);
    assert.equal(w.received, w.sent - 1);
    w.publish(200);
    w.reachLive();
    assert.deepEqual(w.events, ['joined', 'left', 'joined']);
  });

  it('falls back when the publisher outruns it to serve a faster receiver', () => {
    const w = stoppedAt('LIVE');
    const fast = w.run(Adding.subscription(w.publisher, ROUTES.udp.live.replace('10.0.0.2', '10.0.0.1'), STREAM_ID));
    w.archive.host.process('fast').run(() => fast.poll(() => {}, 100));
    w.flowUntil(() => fast.isConnected);
    w.publish(200);
    w.flowFor(SECOND_NS / 4);
    assert(w.subscription.isLive && w.received < w.sent - 100);
    w.reachLive();
    assert.deepEqual(w.events, ['joined', 'left', 'joined']);
  });

  it('falls back although its driver has written timestamps into the live messages', () => {
    const w = new PersistentWorld(ROUTES.udp);
    const subscription = w.subscribe({ liveChannel: `${ROUTES.udp.live}|channel-rcv-ts-offset=0` });
    w.poll = () => subscription.poll(() => w.received++, 2);
    w.reachLive();
    w.world.setLinks({ isDown: true });
    w.flowUntil(() => !subscription.isLive);
    w.world.setLinks({ isDown: false });
    w.reachLive();
  });

  it('delivers aborted messages again', () => {
    const w = new PersistentWorld();
    const subscription = w.subscribe();
    let calls = 0;
    w.poll = () =>
      subscription.controlledPoll((buffer, offset, length) => {
        if (++calls % 3 !== 0) {
          return ControlledFragmentAction.ABORT;
        }
        w.onMessage(buffer, offset, length);
        return ControlledFragmentAction.COMMIT;
      }, 10);
    w.reachLive();
    w.publish(200);
    w.reachLive();
    assert.equal(calls, 3 * w.sent);
  });

  it('skips the history with FROM_LIVE, and stays live without the archive', () => {
    const w = new PersistentWorld(ROUTES.udp);
    w.world.run(SECOND_NS / 10);
    w.received = w.sent;
    w.subscribe({ startPosition: PersistentSubscription.FROM_LIVE });
    w.until(() => w.poll() === 0 && w.subscription.isLive);
    w.archive.close();
    w.flowFor(2 * SECOND_NS);
    w.reachLive();
    assert.deepEqual(w.events, ['joined']);
  });

  it('iterates across loops until a listener closes it', async () => {
    const w = new PersistentWorld();
    const subscription = w.subscribe({ listener: { onLiveJoined: () => w.subscription.close() } });
    const texts: string[] = [];
    const reading = (async () => {
      for await (const { data } of subscription) {
        texts.push(new TextDecoder().decode(data));
        break;
      }
      await assert.rejects(subscription.messages({ signal: AbortSignal.abort() }).next(), { name: 'AbortError' });
      for await (const { data } of subscription) {
        texts.push(new TextDecoder().decode(data));
      }
    })();
    let isDone = false;
    const done = reading.finally(() => {
      isDone = true;
    });
    assert(await w.world.settleUntil(() => isDone, 10 * SECOND_NS));
    await done;
    assert.deepEqual(
      texts,
      Array.from({ length: w.sent }, (_, n) => messageOf(n)),
    );
  });

  it('neither delivers nor blocks another publisher on the live channel', () => {
    const w = new PersistentWorld();
    const other = w.run(Adding.exclusivePublication(w.publisher, ROUTES.ipc.published, STREAM_ID));
    w.subscribe({ liveChannel: 'aeron:ipc' });
    w.flowUntil(() => other.offer(AtomicBuffer.allocate(1000)) > 200_000);
    w.reachLive();
  });
});

describe('a persistent subscription with bad input', () => {
  it('reports the live stream of another recording, and follows its own recording', () => {
    const w = new PersistentWorld(ROUTES.spy);
    const other = w.run(w.recorder.addRecordedExclusivePublication(ROUTES.ipc.published, STREAM_ID));
    w.subscribe({ liveChannel: 'aeron:ipc' });
    w.flowUntil(() => w.received === w.sent);
    w.flowUntil(() => other.offer(AtomicBuffer.allocate(1000)) > 200_000);
    w.flowUntil(() => w.events.length > 0);
    w.publish(10);
    w.flowUntil(() => w.received === w.sent);
    assert.deepEqual(w.events, ['STREAM_MISMATCH']);
    assert(w.subscription.isReplaying);
  });

  it('reports a missing publisher once, and joins when it returns', () => {
    const w = new PersistentWorld(ROUTES.udp);
    const position = w.stopRecording();
    w.publication.close();
    w.world.run(6 * SECOND_NS);
    w.subscribe();
    w.flowFor(3 * SECOND_NS);
    extendAt(w, position);
    w.reachLive();
    assert.deepEqual(w.events, ['NO_LIVE_STREAM', 'joined']);
  });

  it('fails when the recording is purged, and throws without a listener', async () => {
    const w = stoppedAt('LIVE', ROUTES.ipc);
    w.publish(200);
    w.stopRecording();
    w.run(w.recorder.purgeRecording(w.recordingId));
    assertFails(w, 'UNKNOWN_RECORDING', /recording 0 does not exist or was purged/);
    await assert.rejects(w.subscription.messages().next(), { code: 'UNKNOWN_RECORDING' });
    w.subscribe({ listener: {} });
    assert.throws(() => w.flowFor(SECOND_NS), { code: 'UNKNOWN_RECORDING' });
  });

  it('fails when the segment that it needs is purged', () => {
    const w = stoppedAt('LIVE', ROUTES.ipc);
    w.publish(200);
    w.run(w.recorder.purgeSegments(w.recordingId, 262144));
    assertFails(w, 'INVALID_POSITION', /starts at 262144/);
  });

  it('fails when the recording is truncated below its position', () => {
    const w = stoppedAt('LIVE', ROUTES.ipc);
    w.publish(200);
    w.stopRecording();
    w.run(w.recorder.truncateRecording(w.recordingId, 65536));
    assertFails(w, 'INVALID_POSITION', /ends at 65536/);
  });

  it('fails when a new publisher reuses delivered positions', () => {
    const w = stoppedAt('LIVE', ROUTES.ipc);
    w.stopRecording();
    w.run(w.recorder.truncateRecording(w.recordingId, 65536));
    w.world.run(SECOND_NS / 10);
    extendAt(w, 65536);
    assertFails(w, 'INVALID_POSITION', /went back to 65536/);
  });

  for (const [name, texts, hasSameSession] of [
    ['more messages', ['new 1', 'new 2', 'new 3'], false],
    ['as many messages, the last one equal', ['new 1', 'tick'], false],
    ['a longer message', ['new'.repeat(100)], false],
    ['the same session id', ['new 1', 'new 2', 'new 3'], true],
  ] as const) {
    it(`fails when a restarted publisher has replaced unrecorded messages, with ${name}`, () => {
      const w = stoppedAt('LIVE');
      w.reachLive();
      const position = w.stopRecording();
      const delivered: string[] = [];
      w.poll = () =>
        w.subscription.poll((buffer, at, length) => delivered.push(buffer.getStringWithoutLength(at, length)), 2);
      const send = (text: string) => w.until(() => w.publication.offer(AtomicBuffer.ofString(text)) > 0);
      ['old 1', 'tick'].forEach(send);
      w.until(() => w.poll() === 0 && delivered.length === 2);
      w.publication.close();
      w.world.run(7 * SECOND_NS);
      w.poll();
      extendAt(w, position, hasSameSession ? `|session-id=${w.publication.sessionId}` : '');
      texts.forEach(send);
      w.world.run(SECOND_NS / 10);
      assertFails(w, 'INVALID_POSITION', /differs from the messages that were delivered/);
      assert.deepEqual(delivered, ['old 1', 'tick']);
    });
  }

  for (const when of ['after', 'before']) {
    it(`fails when the publisher starts a new recording ${when} the old one stops, and names it`, () => {
      const w = stoppedAt('LIVE', ROUTES.ipc);
      const old = w.publication;
      if (when === 'after') {
        w.stopRecording();
      }
      w.publication = w.run(w.recorder.addRecordedExclusivePublication(ROUTES.ipc.published, STREAM_ID));
      w.world.run(SECOND_NS / 10);
      old.close();
      assertFails(w, 'STREAM_MISMATCH', /subscribe again with recordingId 1 and FROM_START/);
      assert.equal(w.received, w.sent);
      w.subscribe({ recordingId: 1 });
      w.reachLive();
    });
  }

  it('waits for its publisher beside another one that has long had its own recording', () => {
    const w = stoppedAt('LIVE', ROUTES.ipc);
    w.run(w.recorder.addRecordedExclusivePublication(ROUTES.ipc.published, STREAM_ID));
    w.world.run(31 * SECOND_NS);
    const position = w.stopRecording();
    w.publication.close();
    w.flowUntil(() => w.events.includes('STREAM_MISMATCH'));
    w.flowFor(SECOND_NS);
    extendAt(w, position);
    w.reachLive();
  });

  it('fails at once for a start beyond an active recording', () => {
    const w = new PersistentWorld();
    w.subscribe({ startPosition: w.publication.position + 65536 });
    w.flowFor(SECOND_NS / 4);
    assert.deepEqual(w.events, ['INVALID_POSITION']);
  });

  it('fails at once when replayed data is replaced', () => {
    const w = new PersistentWorld();
    w.stopRecording();
    w.publication.close();
    w.world.run(SECOND_NS);
    w.subscribe();
    w.flowUntil(() => w.received === w.sent && !w.subscription.isReplaying);
    w.run(w.recorder.truncateRecording(w.recordingId, 65536));
    w.world.run(SECOND_NS / 10);
    extendAt(w, 65536);
    w.flowFor(SECOND_NS / 4);
    assert.deepEqual(w.events, ['INVALID_POSITION']);
  });

  it('delivers what was recorded and fails when the publisher went on unrecorded', () => {
    const w = new PersistentWorld(ROUTES.ipc);
    w.stopRecording();
    const plain = w.run(Adding.subscription(w.publisher, 'aeron:ipc', STREAM_ID));
    w.publish(1);
    w.until(() => plain.poll(() => {}, 10) > 0);
    w.world.run(SECOND_NS / 10);
    w.subscribe();
    assertFails(w, 'INVALID_POSITION', /but the live stream is already at/);
    assert.equal(w.received, w.sent - 1);
  });

  it('warns once about an unreachable archive when it has no listener', () => {
    const w = new PersistentWorld(ROUTES.udp);
    w.world.partition(['a'], ['b']);
    w.subscribe({ listener: {} });
    w.flowFor(3.5 * SECOND_NS);
    w.world.heal();
    w.reachLive();
    assert.equal(w.warnings.length, 1);
    assert.match(w.warnings[0]!, /keeps trying.*no connection to an archive/);
  });

  it('refuses wrong options, and leaves the client usable', () => {
    const w = new PersistentWorld();
    for (const wrong of [
      { recordingId: -1 },
      { startPositon: 0, recordingId: 0 },
      { startPosition: 7 },
      { startPosition: -3 },
      { liveStreamId: 0.5 },
      { replayStreamId: STREAM_ID },
    ]) {
      assert.throws(() => w.subscribe(wrong), { code: 'CONFIGURATION', message: RegExp(Object.keys(wrong)[0]!) });
    }
    w.subscribe({ liveStreamId: 99 });
    assertFails(w, 'STREAM_MISMATCH', /stream 33, but liveStreamId is 99/);
    w.subscribe({ startPosition: 2 ** 30 });
    assertFails(w, 'INVALID_POSITION', /position 1073741824/);
    w.subscribe({ startPosition: 64 });
    assertFails(w, 'INVALID_POSITION', /64/);
    w.subscribe();
    w.reachLive();
  });

  for (const step of ['AWAIT_ARCHIVE_CONNECTION', 'REPLAY', 'LIVE'] as const) {
    it(`fails when its client is closed in ${step}`, () => {
      const w = stoppedAt(step, ROUTES.ipc);
      w.subscriber.close();
      w.poll();
      assert.equal(w.events.at(-1), 'CLOSED');
      w.subscription.close();
    });
  }
});
