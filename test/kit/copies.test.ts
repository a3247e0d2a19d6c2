import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { AeronError } from '../../src/agrona/mod.ts';
import type { Wait } from '../../src/client/internal.ts';
import type { FollowOptions } from '../../src/kit/definition/mod.ts';
import { encode } from '../../src/kit/encoding/mod.ts';
import { type CopyMessage, rejectionOf, resultOf } from '../../src/kit/host/mod.ts';
import { CopyQueries } from '../../src/kit/standby/copy-queries.ts';
import { CopyTopics } from '../../src/kit/standby/copy-topics.ts';
import type { Clock } from '../../src/platform/mod.ts';
import { PlayedThread } from './host/hosted-service.ts';

describe('the queries of a standby', () => {
  const answer = (bytes: Uint8Array): CopyMessage => ({ kind: 'answer', answer: bytes, elapsedMs: 0, errors: [] });
  const failed = (text: string): CopyMessage => ({ kind: 'failed', errors: [new AeronError('LOG_PURGED', text)] });

  /** Queries with a timeout of 5 ms, whose latest copy says the given things at the given milliseconds. */
  function queriesWith(script: Record<number, CopyMessage>) {
    const thread = new PlayedThread();
    const time = { ms: 0 };
    const next = async () => {
      assert(++time.ms < 100);
      thread.copies.at(-1)!.messages.push(script[time.ms]!);
    };
    const queries = new CopyQueries(() => thread.openCopy(), { nanoTime: () => time.ms * 1e6 } as Clock, 5);
    const wait = { next } as Wait;
    const closed = () => thread.copies.map(({ isClosed }) => isClosed);
    return { queries, wait, time, thread, closed, run: () => queries.run('balance', 'ada', 640, wait) };
  }

  it('move to a new copy when theirs is closed while it hangs in the log', async () => {
    const { queries, closed, run } = queriesWith({ 20: answer(resultOf(5)) });
    const result = run();
    queries.close();
    assert.deepEqual([await result, closed()], [5, [true, false]]);
  });

  it('run in one copy, which follows the log until it is closed', async () => {
    const { queries, thread, closed, run } = queriesWith({ 1: answer(resultOf(5)), 2: answer(rejectionOf('NO', 1)) });
    assert.equal(await run(), 5);
    await assert.rejects(run(), { code: 'NO', details: 1 });
    queries.follow(700);
    queries.close();
    const { asked, position } = thread.copies[0]!;
    const question = {
      name: 'balance',
      input: 'ada',
      caller: { clientId: 0, principal: new Uint8Array() },
      sequence: 0,
      timeline: undefined,
    };
    assert.deepEqual(
      [asked[0], position, closed()],
      [{ position: 640, question: { question, entry: { position: 640, nowMs: 0, isLeader: true } } }, 700, [true]],
    );
  });

  it('get one more copy when the first has failed', async () => {
    const { closed, run } = queriesWith({ 1: failed('a'), 2: answer(resultOf(5)), 3: failed('b'), 4: failed('c') });
    assert.equal(await run(), 5);
    await assert.rejects(run(), { message: 'c' });
    assert.deepEqual(closed(), [true, true, true]);
  });

  it('are refused after two timeouts with the same input, while other inputs run', async () => {
    const begins: CopyMessage = { kind: 'begins' };
    const { queries, wait, run } = queriesWith({ 1: begins, 10: begins, 20: answer(resultOf(5)) });
    await assert.rejects(run(), { message: /had no result/ });
    await assert.rejects(run(), { message: /had no result/ });
    await assert.rejects(run(), { code: 'QUERY_TIMEOUT', message: /repeatedly/ });
    assert.equal(await queries.run('balance', 'bob', 640, wait), 5);
  });

  it('have a timeout that starts with their handler, unlike pages of topics', async () => {
    const page = { topic: 'news', firstNumber: 1, oldest: 1, newest: 1 };
    const { queries, wait, time, closed, run } = queriesWith({
      10: { kind: 'begins' },
      20: { kind: 'begins' },
      40: answer(encode({ ...page, messages: [encode('a')] })),
    });
    await assert.rejects(run(), { code: 'QUERY_TIMEOUT', outcome: 'not applied' });
    assert.deepEqual([time.ms, closed()], [16, [true]]);
    assert.deepEqual(await queries.page({ topic: 'news', number: 0 }, 640, wait), { ...page, messages: ['a'] });
  });
});

describe('the topics of a standby', () => {
  /** Topics whose messages are their numbers, in pages of two. */
  function topicsOf(newest: number) {
    const copy = { newest, asked: [] as string[], failsAt: '' };
    const topics = new CopyTopics(async ({ topic, number }) => {
      assert(copy.asked.push(`${topic} ${number}`) < 50 && copy.asked.at(-1) !== copy.failsAt, 'late');
      const firstNumber = (number < 0 ? copy.newest : number) + 1;
      const messages = [firstNumber, firstNumber + 1].filter((each) => each <= copy.newest);
      return { topic, firstNumber, oldest: 1, newest: copy.newest, messages };
    });
    const read = async (topic: string, options?: FollowOptions) => {
      const seen: unknown[] = [];
      try {
        for await (const message of topics.follow(topic, options)) seen.push(message);
      } catch (error) {
        seen.push((error as Error).message);
      }
      return seen;
    };
    const publish = async () => {
      await setImmediate();
      copy.newest++;
      topics.onLog();
      await setImmediate();
    };
    return { copy, topics, read, publish };
  }

  it('give each reader its part of the history and what follows, until the standby ends', async () => {
    const { topics, read, publish } = topicsOf(5);
    const readers = [read('a', { after: 1, maxQueued: 1 }), read('b')];
    await publish();
    topics.close(new Error('ended'));
    assert.deepEqual(await Promise.all(readers), [
      [2, 3, 4, 5, 6, 'ended'],
      [6, 'ended'],
    ]);
  });

  it('are read one page at a time, and no longer when their reader has left', async () => {
    const { copy, read, publish } = topicsOf(0);
    const ending = new AbortController();
    const readers = ['a', 'b'].map((topic) => read(topic, { after: 0, signal: ending.signal }));
    assert.deepEqual(copy.asked, ['a 0']);
    await setImmediate();
    ending.abort();
    await Promise.all(readers);
    await publish();
    assert.deepEqual(copy.asked, ['a 0', 'b 0']);
  });

  it('fail only for the readers that need a page which the copy cannot give', async () => {
    const { copy, topics, read, publish } = topicsOf(1);
    copy.failsAt = 'b 0';
    const readers = [read('a', { after: 0 }), read('b', { after: 0 })];
    await setImmediate();
    copy.failsAt = 'a -1';
    readers.push(read('a'));
    await publish();
    topics.close(undefined);
    assert.deepEqual(await Promise.all(readers), [[1, 2], ['late'], ['late']]);
  });
});
