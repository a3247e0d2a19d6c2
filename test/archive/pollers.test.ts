import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ArchiveErrorCode,
  ControlResponseCode,
  RecordingEventsPoller,
  RecordingSignal,
  SourceLocation,
} from '../../src/archive/client/mod.ts';
import {
  ControlResponseDecoder,
  RecordingProgressDecoder,
  RecordingSignalEventDecoder,
  RecordingStartedDecoder,
  RecordingStoppedDecoder,
} from '../../src/archive/codecs/mod.ts';
import { ArchiveWorld, IPC, refusedWith, STREAM_ID } from './archive-world.ts';
import { ClientWorld } from './client-world.ts';
import { CONTROL_SESSION_ID } from './fake-archive.ts';

const fieldsOf = <T>(poller: T, names: readonly (keyof T)[]) => names.map((name) => poller[name]);

describe('the pollers of an agent that sends its requests with an ArchiveProxy', () => {
  it('list recordings page by page', () => {
    const world = new ArchiveWorld();
    [1, 1, 1].forEach((count) => void world.record(count));
    const { archiveProxy, controlSessionId, recordingDescriptorPoller: poller } = world.client;
    const page = (from: number) => {
      const ids: number[] = [];
      const correlationId = world.aeron.nextCorrelationId();
      poller.reset(correlationId, 2, ({ recordingId }) => ids.push(recordingId));
      assert.equal(poller.isDispatchComplete, false);
      assert(archiveProxy.listRecordings(from, 2, correlationId, controlSessionId));
      world.until(() => poller.poll() > 0 && poller.isDispatchComplete);
      return { ids, remaining: poller.remainingRecordCount };
    };
    assert.deepEqual(page(0), { ids: [0, 1], remaining: 0 });
    assert.deepEqual(page(2), { ids: [2], remaining: 1 });
    assert.deepEqual(page(3), { ids: [], remaining: 2 });
    assert.equal(world.client.recordingDescriptorPoller, poller);
    world.close();
  });

  it('list the subscriptions of recordings', () => {
    const world = new ArchiveWorld();
    const { client } = world;
    const ids = [1, 2].map((streamId) => client.startRecording(IPC, streamId, SourceLocation.LOCAL).block());
    const poller = client.recordingSubscriptionDescriptorPoller;
    const listed: number[] = [];
    poller.reset(99, 5, ({ subscriptionId }) => listed.push(subscriptionId));
    assert(client.archiveProxy.listRecordingSubscriptions(0, 5, '', 0, false, 99, client.controlSessionId));
    world.until(() => poller.poll() > 0 && poller.isDispatchComplete);
    assert.deepEqual([listed, poller.remainingSubscriptionCount], [ids, 3]);
    world.close();
  });

  it('throw the error of their listing once, pass on other errors and signals, and ignore other sessions', async () => {
    const world = new ClientWorld();
    const archive = world.startArchive();
    const signals: number[] = [];
    const client = await world.connect({ recordingSignalConsumer: ({ recordingId }) => signals.push(recordingId) });
    const poller = client.recordingDescriptorPoller;
    const listed: number[] = [];
    const { ERROR, OK, RECORDING_UNKNOWN } = ControlResponseCode;
    poller.reset(5, 2, ({ recordingId }) => listed.push(recordingId));
    archive.respond(5, ERROR, 1, 'for another session', CONTROL_SESSION_ID + 1);
    archive.signal(1, RecordingSignal.STOP, CONTROL_SESSION_ID + 1);
    archive.signal(2, RecordingSignal.STOP);
    archive.respond(4, RECORDING_UNKNOWN, 0);
    archive.respond(5, OK, 0);
    archive.descriptor(4, 10);
    archive.descriptor(5, 11);
    archive.respond(4, ERROR, ArchiveErrorCode.STORAGE_SPACE, 'for another request');
    archive.respond(5, ERROR, ArchiveErrorCode.ACTIVE_LISTING, 'one at a time');
    archive.descriptor(5, 12);
    const { clock } = world.client.platform;
    let failure: unknown;
    for (const endNs = clock.nanoTime() + 1e9; failure === undefined && clock.nanoTime() < endNs;) {
      world.client.platform.park(1e6);
      try {
        poller.poll();
      } catch (error) {
        failure = error;
      }
      assert.equal(poller.isDispatchComplete, false);
    }
    refusedWith(ArchiveErrorCode.ACTIVE_LISTING, /correlationId=5, error: one at a time/)(failure);
    assert.equal(world.errors.length, 1);
    refusedWith(ArchiveErrorCode.STORAGE_SPACE, /for another request/)(world.errors[0]);
    assert.deepEqual([signals, listed], [[2], [11]]);
    world.client.platform.park(1e7);
    assert.deepEqual([poller.poll(), poller.isDispatchComplete, listed], [1, true, [11, 12]]);
    client.close();
  });

  it('read one answer or signal at a time, and keep nothing of the one before', () => {
    const world = new ArchiveWorld();
    const { archiveProxy, controlSessionId, recordingSignalPoller: poller } = world.client;
    const other = world.connect({ recordingSignalConsumer: () => {} });
    const read = () => [
      ...fieldsOf(poller, ['templateId', 'correlationId', 'code', 'relevantId', 'errorMessage']),
      poller.version > 0,
      ...fieldsOf(poller, ['recordingId', 'recordingSubscriptionId', 'recordingPosition', 'recordingSignal']),
    ];
    const next = () => {
      world.until(() => poller.poll() > 0 && poller.isPollComplete);
      return read();
    };
    const noAnswer = [ControlResponseCode.NULL_VAL, -1, '', false];
    const noSignal = [-1, -1, -1, RecordingSignal.NULL_VAL];
    assert.deepEqual([poller.isPollComplete, ...read()], [false, -1, -1, ...noAnswer, ...noSignal]);

    other.startRecording(IPC, STREAM_ID + 1, SourceLocation.LOCAL).block();
    world.addPublication(IPC, STREAM_ID + 1);
    world.until(() => other.listRecordings(0, 1, () => {}).block() === 1);
    archiveProxy.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL, false, 7, controlSessionId);
    const answer = next();
    const subscriptionId = poller.relevantId;
    const { TEMPLATE_ID: ANSWER } = ControlResponseDecoder;
    assert.deepEqual(answer, [ANSWER, 7, ControlResponseCode.OK, subscriptionId, '', true, ...noSignal]);
    world.addPublication(world.continuing({ recordingId: 0, position: 64, initialTermId: 1, termBufferLength: 65536 }));
    const started = [1, subscriptionId, 64, RecordingSignal.START];
    assert.deepEqual(next(), [RecordingSignalEventDecoder.TEMPLATE_ID, 7, ...noAnswer, ...started]);
    archiveProxy.getStopPosition(9, 8, controlSessionId);
    const refusal = [ControlResponseCode.ERROR, ArchiveErrorCode.UNKNOWN_RECORDING, 'unknown recording id: 9', true];
    assert.deepEqual(next(), [ANSWER, 8, ...refusal, ...noSignal]);
    poller.poll();
    assert.deepEqual([poller.isPollComplete, ...read()], [false, -1, -1, ...noAnswer, ...noSignal]);
    world.close();
  });

  it('read the start, the progress and the end of a recording one at a time', () => {
    const channel = 'aeron:ipc?alias=events';
    const world = new ArchiveWorld({ recordingEventsEnabled: true, recordingEventsChannel: channel });
    const subscription = world.addSubscription(channel, 30);
    world.until(() => subscription.isConnected);
    const poller = new RecordingEventsPoller(subscription);
    const read = () =>
      fieldsOf(poller, [
        'templateId',
        'recordingId',
        'recordingStartPosition',
        'recordingPosition',
        'recordingStopPosition',
      ]);
    assert.deepEqual([poller.isPollComplete, ...read()], [false, -1, -1, -1, -1, -1]);
    world.record(1, 0, 0, world.continuing(world.record(1)));
    const events: unknown[] = [];
    world.until(() => {
      assert.equal(poller.poll(), Number(poller.isPollComplete));
      return poller.isPollComplete && events.push(read()) === 6;
    });
    assert.deepEqual(
      events,
      [0, 64].flatMap((start, id) => [
        [RecordingStartedDecoder.TEMPLATE_ID, id, start, start, -1],
        [RecordingProgressDecoder.TEMPLATE_ID, id, start, start + 64, -1],
        [RecordingStoppedDecoder.TEMPLATE_ID, id, start, start + 64, start + 64],
      ]),
    );
    assert.deepEqual([poller.poll(), poller.isPollComplete, poller.templateId], [0, false, -1]);
    world.close();
  });
});
