import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Calls } from '../../../src/kit/client/calls.ts';
import { FollowedTopics } from '../../../src/kit/client/followed-topics.ts';
import { receive, type ServiceMessages } from '../../../src/kit/client/messages.ts';
import { MessageHeaderEncoder, ResultsEncoder, TopicMessagesEncoder } from '../../../src/kit/codecs/mod.ts';
import { encode, encodeList } from '../../../src/kit/encoding/mod.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';

const header = new MessageHeaderEncoder();
const buffer = () => sbeBuffer(new Uint8Array(1024));
/** A later release may have kinds of data that this one does not know: here a tag, and a simple value. */
const FROM_LATER = [Uint8Array.of(0xd9, 0x30, 0x39, 0x01), Uint8Array.of(0x82, 0x00, 0xf0)];

describe('an answer that a service client cannot decode', () => {
  it('rejects its call, and no other', async () => {
    for (const unknown of FROM_LATER) {
      const calls = new Calls(8);
      calls.onOpened(7);
      const settled = [0, 1, 2].map(
        (index) =>
          new Promise((resolve) =>
            calls.add({ bytes: encode(index), resolve, reject: (error) => resolve((error as Error).message) }),
          ),
      );
      calls.take(1000);
      const {
        buffer: { u8 },
        limit,
      } = new ResultsEncoder()
        .wrapAndApplyHeader(buffer(), 0, header)
        .clientId(7)
        .firstSequence(1)
        .putPayload(
          encodeList([encode([0, 'a']), encodeList([encode(0), unknown]), encode([0, new Map([['b', [1]]])])]),
        );
      receive(u8.subarray(0, limit), calls as unknown as ServiceMessages);
      const [first, second, third] = await Promise.all(settled);
      assert.deepEqual([first, third], ['a', new Map([['b', [1]]])]);
      assert.match(String(second), /this client cannot decode the result/);
    }
  });

  it('is reported as missed to the followers of a topic, who get the next messages', () => {
    const topics = new FollowedTopics();
    const got: unknown[] = [];
    topics.follow('news', {
      number: 0,
      timeline: undefined,
      reset: () => assert.fail('the topic was reset'),
      push: (number, message) => got.push(`${number} ${message}`) > 0,
      hasRoom: () => true,
      miss: ({ from, to }) => got.push(`missed ${from} to ${to}`),
    });
    const {
      buffer: { u8 },
      limit,
    } = new TopicMessagesEncoder()
      .wrapAndApplyHeader(buffer(), 0, header)
      .firstNumber(1)
      .oldest(1)
      .newest(3)
      .putPayload(encodeList([encode('news'), encodeList([encode('a'), FROM_LATER[0]!, encode('c')])]));
    receive(u8.subarray(0, limit), { onTopicMessages: (messages) => topics.receive(messages) } as ServiceMessages);
    assert.deepEqual(got, ['1 a', 'missed 2 to 2', '3 c']);
  });
});
