import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { CopyTopics } from '../../src/kit/standby/copy-topics.ts';

describe('topics of a standby', () => {
  /** Follows two topics. While each of the first `count` pages is on its way, both get a message. */
  async function readWhilePublishing(count: number) {
    const published: number[] = [];
    const topics: CopyTopics = new CopyTopics(async ({ topic, number }) => {
      const messages = published.slice(number);
      const page = { topic, firstNumber: number + 1, oldest: 1, newest: published.length, messages };
      await setImmediate();
      if (published.length < count) {
        published.push(published.length + 1);
        topics.onLog();
      }
      return page;
    });
    const readers = ['a', 'b'].map(async (name) => {
      const got = [];
      for await (const message of topics.follow(name, { after: 0 })) {
        got.push({ message, lag: published.length - Number(message) });
      }
      return got;
    });
    for (let turn = 0; turn < count + 10; turn++) {
      await setImmediate();
    }
    topics.close(undefined);
    return Promise.all(readers);
  }

  it('delivers the last message, which was published while a page was on its way', async () => {
    for (const got of await readWhilePublishing(1)) {
      assert.deepEqual(got, [{ message: 1, lag: 0 }]);
    }
  });

  it('keeps every topic up to date while the log grows', async () => {
    for (const got of await readWhilePublishing(20)) {
      assert.equal(got.length, 20);
      assert.deepEqual(
        got.filter(({ lag }) => lag > 3),
        [],
      );
    }
  });
});
