import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { FollowedTopics, TopicReader } from '../../../src/kit/client/mod.ts';
import type { FollowOptions } from '../../../src/kit/mod.ts';

const reader = (options: FollowOptions) => new TopicReader(options, { wantMore: () => {}, end: () => {} });

/** The service has messages 3 to 5 in its history, and sends them to all that follow. */
function received(...readers: readonly TopicReader[]): FollowedTopics {
  const topics = new FollowedTopics();
  for (const each of readers) {
    topics.follow('news', each);
  }
  topics.takeFollow();
  topics.receive({ topic: 'news', firstNumber: 3, oldest: 3, newest: 5, messages: [3, 4, 5] });
  return topics;
}

async function read(messages: AsyncIterable<unknown>, count: number): Promise<unknown[]> {
  const found: unknown[] = [];
  for await (const message of messages) {
    found.push(message);
    if (found.length === count) {
      break;
    }
  }
  return found;
}

describe('a reader of a topic', () => {
  it('with after: 0, begins with the oldest message that is left, and reports the gap', async () => {
    const gaps: unknown[] = [];
    const [quiet, told] = [reader({ after: 0 }), reader({ after: 0, onGap: (gap) => gaps.push(gap) })];
    received(quiet, told);
    assert.deepEqual(await read(quiet, 3), [3, 4, 5]);
    assert.deepEqual(await read(told, 3), [3, 4, 5]);
    assert.deepEqual(gaps, [{ topic: 'news', from: 1, to: 2 }]);
  });

  it('buffers no more than maxQueuedLength, and asks for the rest once it has been read', async () => {
    const limited = reader({ after: 2, maxQueuedLength: 10 });
    const topics = received(limited);
    assert.equal(topics.takeFollow(), undefined);
    assert.deepEqual(await read(limited, 2), [3, 4]);
    assert.equal(topics.takeFollow()?.number, 4);
  });

  it('fails when messages after its last one are gone', async () => {
    const [one, all] = [reader({ after: 1 }), reader({ after: 0 })];
    const topics = received(one, all);
    await assert.rejects(read(one, 1), { code: 'TOPIC_GAP' });
    topics.receive({ topic: 'news', firstNumber: 9, oldest: 9, newest: 9, messages: [9] });
    await assert.rejects(read(all, 4), { code: 'TOPIC_GAP' });
  });

  it('with maxQueued: 0, gets one message at a time, and does not delay other readers', async () => {
    const [slow, quick] = [reader({ after: 2, maxQueued: 0 }), reader({ after: 2 })];
    const topics = received(slow, quick);
    assert.equal(topics.takeFollow(), undefined);
    assert.deepEqual(await read(quick, 3), [3, 4, 5]);
    assert.deepEqual(await read(slow, 1), [3]);
    assert.deepEqual(topics.takeFollow(), { topic: 'news', number: 3 });
  });

  it('moves its cursor over withheld messages only when those before them have been processed', async () => {
    const own = reader({ after: 0 });
    own.push(1, 'mine');
    own.pass(2);
    const messages = own[Symbol.asyncIterator]();
    await messages.next();
    own.pass(3);
    assert.equal(own.cursor, '1');
    own.finish(undefined);
    await messages.next();
    assert.deepEqual([own.cursor, own.lastNumber], ['3', 1]);
  });

  it('refuses options that are not numbers of messages', () => {
    for (const options of [
      { after: -1 },
      { after: 1.5 },
      { after: Number.NaN },
      { maxQueued: -1 },
      { maxQueued: Number.NaN },
    ]) {
      assert.throws(() => reader(options), { code: 'CONFIGURATION' });
    }
  });
});
