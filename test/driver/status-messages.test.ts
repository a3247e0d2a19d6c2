import assert from 'node:assert/strict';
import { beforeEach, describe, it } from 'node:test';
import { AtomicBuffer, CountersManager } from '../../src/agrona/internal.ts';
import type { DriverContext } from '../../src/driver/driver-context.ts';
import type { Feedback } from '../../src/driver/media/feedback.ts';
import { ImageConnections } from '../../src/driver/media/image-connection.ts';
import { ImageLog } from '../../src/driver/streams/image/image-log.ts';
import { StatusMessages } from '../../src/driver/streams/image/status-messages.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { newRawLog } from './new-raw-log.ts';

const TERM_LENGTH = 64 * 1024;
const INTERVAL_NS = 200;

describe('the status messages of an image', () => {
  let sent: string[];
  let messages: StatusMessages;

  beforeEach(() => {
    sent = [];
    const { platform } = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] }).process('driver');
    const counters = new CountersManager(AtomicBuffer.allocate(8192), AtomicBuffer.allocate(2048), platform.clock);
    const counter = counters.newCounter('any');
    const log = new ImageLog({
      rawLog: newRawLog(platform, TERM_LENGTH),
      initialTermId: 5,
      position: 0,
      maxWindowLength: TERM_LENGTH / 2,
      hwmPosition: counter,
      rebuildPosition: counter,
    });
    const feedback: Feedback = {
      sendStatusMessage: (_connections, _sessionId, _streamId, termId, termOffset, windowLength, flags) =>
        sent.push(`status ${termId}:${termOffset} window ${windowLength} flags ${flags}`),
      sendResponseSetup: (_connections, _sessionId, _streamId, responseSessionId) =>
        sent.push(`response setup ${responseSessionId}`),
      sendErrorFrame: (_connections, _sessionId, _streamId, _errorCode, message) => sent.push(`error ${message}`),
      sendNakMessage: () => assert.fail(),
      sendRttMeasurement: () => assert.fail(),
    };
    messages = new StatusMessages({
      context: {
        systemCounters: { get: () => counter },
      } as unknown as DriverContext,
      sessionId: 1,
      streamId: 2,
      log,
      feedback,
      connections: new ImageConnections(),
      position: 0,
      windowLength: 4096,
    });
  });

  it('are sent at regular intervals', () => {
    assert.equal(messages.sendIfDue(1, INTERVAL_NS), true);
    assert.equal(messages.sendIfDue(1 + INTERVAL_NS, INTERVAL_NS), false);
    assert.equal(messages.sendIfDue(2 + INTERVAL_NS, INTERVAL_NS), true);
    assert.deepEqual(sent, ['status 5:0 window 4096 flags 0', 'status 5:0 window 4096 flags 0']);
  });

  it('are sent at once after a new position', () => {
    messages.sendIfDue(1, INTERVAL_NS);
    messages.schedule(TERM_LENGTH + 96, 8192);
    assert.equal(messages.sentPosition, 0);
    assert.equal(messages.sendIfDue(2, INTERVAL_NS), true);
    assert.equal(messages.sentPosition, TERM_LENGTH + 96);
    assert.equal(sent.at(-1), 'status 6:96 window 8192 flags 0');
    assert.equal(messages.sendIfDue(3, INTERVAL_NS), false);
  });

  it('signal the end of the image at once', () => {
    messages.sendIfDue(1, INTERVAL_NS);
    messages.endStream();
    messages.sendIfDue(2, INTERVAL_NS);
    assert.equal(sent.at(-1), 'status 5:0 window 4096 flags 64');
  });

  it('are sent with the session id of the response channel', () => {
    messages.responseSessionId = 77;
    messages.sendIfDue(1, INTERVAL_NS);
    messages.schedule(32, 4096);
    messages.sendIfDue(2, INTERVAL_NS);
    assert.deepEqual(sent, ['response setup 77', 'status 5:0 window 4096 flags 0', 'status 5:32 window 4096 flags 0']);
  });

  it('are replaced by error frames after the image was rejected', () => {
    messages.reject('no thanks');
    messages.schedule(32, 4096);
    messages.sendIfDue(1, INTERVAL_NS);
    assert.equal(messages.sendIfDue(2, INTERVAL_NS), false);
    messages.sendIfDue(2 + INTERVAL_NS, INTERVAL_NS);
    assert.deepEqual(sent, ['error no thanks', 'error no thanks']);
  });

  it('end when another image of the session exists', () => {
    messages.sendIfDue(1, INTERVAL_NS);
    messages.stop();
    assert.equal(messages.sendIfDue(1000, INTERVAL_NS), false);
  });
});
