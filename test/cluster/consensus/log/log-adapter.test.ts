import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import { type ControlledFragmentHandler, Header, type Image } from '../../../../src/client/mod.ts';
import {
  MessageHeaderEncoder,
  SessionMessageHeaderEncoder,
  SessionOpenEventEncoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { LogAdapter, type LogListener } from '../../../../src/cluster/consensus/log/log-adapter.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../../../../src/protocol/internal.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;
const { BEGIN_FRAG_FLAG, END_FRAG_FLAG } = FrameDescriptor;

/** An image that has one fragment. */
function imageOf(termOffset: number, flags: number, payload: Uint8Array, length = payload.length): Image {
  const buffer = AtomicBuffer.allocate(HEADER_LENGTH + payload.length);
  buffer.putInt32(0, buffer.capacity);
  HeaderFlyweight.putFlags(buffer, 0, flags);
  buffer.putInt32(DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET, termOffset);
  buffer.putBytes(HEADER_LENGTH, AtomicBuffer.copyOf(payload), 0, payload.length);
  const image = {
    position: termOffset,
    boundedControlledPoll(handler: ControlledFragmentHandler) {
      handler(buffer, HEADER_LENGTH, length, new Header(buffer, 0, 16));
      return 1;
    },
  };
  return image as unknown as Image;
}

describe('the log adapter of a member', () => {
  it('assembles a message that begins in a replay and ends in the live log', () => {
    const heard: bigint[] = [];
    const listener: LogListener = {
      onReplayServiceMessage: (id) => void heard.push(id),
      onReplayTimerEvent: () => {},
      onReplaySessionOpen: () => {},
      onReplaySessionClose: () => {},
      onReplayClusterAction: () => {},
      onReplayNewLeadershipTermEvent: () => {},
    };
    const message = AtomicBuffer.allocate(96);
    const id = -(2n ** 63n) + 5n;
    new SessionMessageHeaderEncoder().wrapAndApplyHeader(message, 0, new MessageHeaderEncoder()).clusterSessionId(id);
    const bytes = message.copyBytes(0, message.capacity);
    const adapter = new LogAdapter(listener, 10);
    adapter.image = imageOf(64, BEGIN_FRAG_FLAG, bytes.subarray(0, 64));
    adapter.poll(1000);
    adapter.image = imageOf(64 + HEADER_LENGTH + 64, END_FRAG_FLAG, bytes.subarray(64));
    adapter.poll(1000);
    assert.deepEqual(heard, [id]);
  });

  it("takes the time of a client's message, and leaves the message to the services", () => {
    const listener = new Proxy({} as LogListener, { get: (_, name) => () => assert.fail(String(name)) });
    const message = AtomicBuffer.allocate(32);
    const time = 2n ** 40n + 2n ** 31n + 7n;
    new SessionMessageHeaderEncoder()
      .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
      .clusterSessionId(0n)
      .timestamp(time);
    const adapter = new LogAdapter(listener, 10);
    const poll = (length: number) => {
      adapter.image = imageOf(64, BEGIN_FRAG_FLAG | END_FRAG_FLAG, message.u8, length);
      adapter.poll(1000);
    };
    poll(32);
    assert.equal(adapter.time, time);
    assert.throws(() => poll(31), /it has 31 bytes/);
    message.putInt16(4, 7);
    assert.throws(() => poll(32), { code: 'AGENT_TERMINATION', message: /schemaId=7, expected 111/ });
  });

  it('refuses truncated entries, whatever their lengths say', () => {
    const listener = new Proxy({} as LogListener, { get: (_, name) => () => assert.fail(String(name)) });
    const message = AtomicBuffer.allocate(512);
    const opened = new SessionOpenEventEncoder()
      .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
      .responseChannel('aeron:udp?endpoint=client:1')
      .putEncodedPrincipal(new Uint8Array(9));
    const end = 8 + opened.encodedLength();
    for (const length of [20, 8 + SessionOpenEventEncoder.BLOCK_LENGTH + 3, end - 9 - 4 - 1]) {
      const adapter = new LogAdapter(listener, 10);
      adapter.image = imageOf(64, FrameDescriptor.UNFRAGMENTED, message.copyBytes(0, end), length);
      assert.throws(() => adapter.poll(1000), `${length} of ${end} bytes`);
    }
  });
});
