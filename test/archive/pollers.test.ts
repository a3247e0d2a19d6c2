import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { RecordingEventsPoller } from '../../src/archive/client/mod.ts';
import {
  RecordingProgressDecoder,
  RecordingStartedDecoder,
  RecordingStoppedDecoder,
} from '../../src/archive/codecs/mod.ts';
import { ArchiveWorld } from './archive-world.ts';

const fieldsOf = <T>(poller: T, names: readonly (keyof T)[]) => names.map((name) => poller[name]);

describe('the pollers of recording events', () => {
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
