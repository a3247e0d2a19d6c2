import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { logFrame, logNak } from '../../src/driver/media/frame-events.ts';
import { openDriverEventLog } from '../../src/events/mod.ts';
import type { Platform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import {
  DataHeaderFlyweight,
  ErrorFlyweight,
  HeaderFlyweight,
  NakFlyweight,
  ResponseSetupFlyweight,
  RttMeasurementFlyweight,
  SetupFlyweight,
  StatusMessageFlyweight,
} from '../../src/protocol/internal.ts';
import { ArchiveWorld } from '../archive/archive-world.ts';

const variables = { AERON_EVENT_LOG: 'all', AERON_EVENT_LOG_FILENAME: '/events.log' };
const linesOf = ({ files }: Platform) =>
  new TextDecoder()
    .decode(files.readWhole('/events.log'))
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => line.replace(/^.*? DRIVER: /, ''));

describe('the events of a driver', () => {
  it('show each field of each kind of frame', () => {
    const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('driver', { variables });
    const log = openDriverEventLog(platform)!;
    const frame = AtomicBuffer.allocate(256);
    const address = { host: '10.0.0.2', port: 4000, family: 4 } as never;
    const { HDR_TYPE_DATA, HDR_TYPE_PAD } = HeaderFlyweight;
    const stream = 'sessionId=1 streamId=2';
    for (const [encode, expected] of [
      [
        () => DataHeaderFlyweight.encode(frame, 64, 40, 0xc0, HDR_TYPE_DATA, 96, 1, 2, 3),
        `DATA flags=11000000 frameLength=40 ${stream} termId=3 termOffset=96`,
      ],
      [
        () => DataHeaderFlyweight.encode(frame, 64, 64, 0, HDR_TYPE_PAD, 96, 1, 2, 3),
        `PAD flags=00000000 frameLength=64 ${stream} termId=3 termOffset=96`,
      ],
      [
        () => StatusMessageFlyweight.encode(frame, 64, 0x80, 1, 2, 3, 96, 4096, 5n, undefined),
        `SM flags=10000000 frameLength=36 ${stream} termId=3 termOffset=96 receiverWindowLength=4096 receiverId=5`,
      ],
      [
        () => ErrorFlyweight.encode(frame, 64, 1, 2, 5n, 6n, 7, 'no\n'),
        `ERR flags=00001000 frameLength=43 ${stream} receiverId=5 groupTag=6 errorCode=7 errorMessage="no\\x0a"`,
      ],
      [
        () => SetupFlyweight.encode(frame, 64, 0, 96, 1, 2, 3, 4, 65536, 1408, 8),
        `SETUP flags=00000000 frameLength=40 ${stream} activeTermId=4 initialTermId=3 termOffset=96 termLength=65536 mtu=1408 ttl=8`,
      ],
      [
        () => RttMeasurementFlyweight.encode(frame, 64, 0x80, 1, 2, 3n, 4n, 5n),
        `RTT flags=10000000 frameLength=40 ${stream} echoTimestampNs=3 receptionDelta=4 receiverId=5`,
      ],
      [
        () => ResponseSetupFlyweight.encode(frame, 64, 1, 2, 3),
        `RSP_SETUP flags=00000000 frameLength=20 ${stream} responseSessionId=3`,
      ],
      [
        () => NakFlyweight.encode(frame, 64, 1, 2, 3, 96, 128),
        `NAK flags=00000000 frameLength=28 ${stream} termId=3 termOffset=96 length=128`,
      ],
    ] as const) {
      encode();
      logFrame(log, 'FRAME_IN', address, frame, 64);
      assert.equal(linesOf(platform).at(-1), `FRAME_IN dstAddress=10.0.0.2 dstPort=4000 buffer=type=${expected}`);
    }
    logNak(log, 'NAK_SENT', address, frame, 64, 'aeron:udp');
    assert.equal(
      linesOf(platform).at(-1),
      `NAK_SENT address=10.0.0.2 port=4000 ${stream} termId=3 termOffset=96 nakLength=128 channel="aeron:udp"`,
    );
  });

  it('show a stream over UDP from its setup until it is revoked', () => {
    const world = new ArchiveWorld({}, {}, {}, { variables });
    const channel = 'aeron:udp?endpoint=10.0.0.1:4000|term-length=64k';
    const subscription = world.addSubscription(channel, 77);
    const publication = world.addPublication(`${channel}|session-id=5`, 77);
    world.publish(publication, 2);
    world.receive(subscription, 2);
    publication.revoke();
    world.until(() => !subscription.isConnected);
    world.platform.park(1e9);
    const events = linesOf(world.platform)
      .filter((line) => line.includes('sessionId=5 streamId=77') && !line.startsWith('CMD_'))
      .map((line) => line.replace(/ (flags|sessionId)=.*|dstAddress=|dstPort=|buffer=type=/g, ''));
    assert.deepEqual(
      [...new Set(events)].map((line) => line.replace(/ \d{5} /, ' sender ')),
      [
        'FRAME_OUT 10.0.0.1 4000 SETUP',
        'FRAME_IN 10.0.0.1 sender SETUP',
        'FRAME_OUT 10.0.0.1 sender SM',
        'FRAME_IN 10.0.0.1 4000 SM',
        'FRAME_OUT 10.0.0.1 4000 DATA',
        'FRAME_IN 10.0.0.1 sender DATA',
        'PUBLICATION_REVOKE revokedPos=128',
        'PUBLICATION_IMAGE_REVOKE revokedPos=128',
      ],
    );
  });
});
