import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { HostedService, PlayedThread } from './hosted-service.ts';

const LOOP = new Error('an endless loop without a limit');
const pager = defineService({
  name: 'pager',
  state: () => ({}),
  commands: {},
  queries: {
    pages(_state, size: number) {
      if (size <= 0) {
        throw LOOP;
      }
      return 100 / size;
    },
  },
});

/** A leader in virtual time, where a query that throws `LOOP` runs until its limit. */
function leaderWith(thread?: PlayedThread) {
  const hosted = new HostedService(pager);
  const runWithin = (limitMs: number, task: () => void): boolean => {
    try {
      task();
      return true;
    } catch (error) {
      assert.equal(error, LOOP);
      hosted.nowNs += limitMs * 1e6;
      return false;
    }
  };
  const options = { watchdog: () => runWithin };
  const service = new KitService(pager as AnyService, [], thread && Object.assign(thread, { runWithin }), options);
  Object.assign(hosted, { service }).begin();
  /** Returns the result or the error of a query; undefined while it waits. */
  const ask = (id: string, size: number, ...watchId: number[]): unknown => {
    const results = hosted
      .call([['pages', undefined, { id }], size, ...watchId])
      .find(([, kind]) => kind === 'results');
    return results && (results.at(-1) as unknown[][])[0]![1];
  };
  return { hosted, ask };
}

describe('A query that loops on some inputs', () => {
  for (const hasCopy of [false, true]) {
    const launch = () => leaderWith(hasCopy ? new PlayedThread() : undefined);
    const where = hasCopy ? 'with a copy' : 'without a copy';

    it(`keeps answering other inputs and users while it is repeated, ${where}`, () => {
      const { ask } = launch();
      for (let i = 0; i < 30; i++) {
        assert.equal(ask('bob', 10), 10);
      }
      for (let i = 0; i < 30; i++) {
        assert.match(String(ask('bob', 0)), hasCopy ? /^undefined$/ : /^QUERY_TIMEOUT,query 'pages'.*endless loop/);
        assert.equal(ask('bob', 10), 10);
      }
      for (let i = 0; i < 30; i++) {
        ask('bob', -i);
        assert.equal(ask('ann', 10), 10);
      }
    });

    it(`takes less than a quarter of the time, however many users send it, ${where}`, () => {
      const { hosted, ask } = launch();
      for (let i = 0; i < 900; i++) {
        ask(`user ${i}`, -i);
        hosted.nowNs += 100e6;
      }
      assert(900 * 100e6 > 0.75 * hosted.nowNs);
    });

    it(`does not hold up other watches of the same query, ${where}`, () => {
      const { hosted, ask } = launch();
      ask('bob', 0, 1);
      hosted.nowNs += 1e9;
      assert.equal(ask('ann', 10, 2), 10);
    });
  }

  it('occupies the copy twice, and is then refused for a while', () => {
    const thread = new PlayedThread();
    const { hosted, ask } = leaderWith(thread);
    for (let i = 0; i < 10; i++) {
      ask('bob', -i);
    }
    for (const failures of [1, 9]) {
      thread.copies.at(-1)!.messages.push({ kind: 'begins' });
      hosted.work();
      hosted.work(60e9);
      assert.equal(hosted.takeSent().filter((sent) => /QUERY_TIMEOUT/.test(sent.join())).length, failures);
    }
    assert.match(String(ask('bob', 0)), /^QUERY_TIMEOUT,.*try again in 300 s/);
    assert.equal(ask('bob', 10), 10);
    hosted.work(300e9);
    assert.deepEqual([ask('bob', 0), thread.copies.length], [undefined, 3]);
  });
});
