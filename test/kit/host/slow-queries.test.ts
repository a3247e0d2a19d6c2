import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decode } from '../../../src/kit/encoding/mod.ts';
import { QueryLimit } from '../../../src/kit/host/leader/query-limit.ts';
import { type CopyQuestion, SlowQueries } from '../../../src/kit/host/leader/slow-queries.ts';
import type { Question } from '../../../src/kit/host/machine/answers.ts';
import type { Copy, CopyMessage } from '../../../src/kit/host/mod.ts';
import { resultOf } from '../../../src/kit/host/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { AeronError } from '../../../src/platform/mod.ts';

const SECOND_NS = 1e9;
const service = defineService({
  name: 'shop',
  state: () => ({}),
  commands: {},
  queries: { list: () => 1 },
  limits: { queryTimeoutMs: 5000 },
}) as unknown as AnyService;

/** Threads that stand still, and are moved by the test. */
class Threads {
  nowNs = 0;
  /** How long the next queries take in the thread of the member. */
  queryMs = 0;
  /** The number of next runs during which the thread is descheduled. */
  stalls = 0;
  lackOfMemory: string | undefined;
  readonly origins: Array<{ isOutdated: boolean; isReleased: boolean }> = [];
  readonly copies: Array<{ readonly asked: number[]; readonly messages: CopyMessage[]; isClosed: boolean }> = [];
  readonly sent: Array<[sessionId: number, sequence: number, outcome: unknown]> = [];
  readonly errors: string[] = [];
  readonly thread = {
    runWithin: (limitMs: number, task: () => void) => {
      if (this.stalls-- > 0 || this.queryMs > limitMs) {
        return false;
      }
      task();
      return true;
    },
    openCopy: (): Copy => {
      const copy = { asked: [] as number[], messages: [] as CopyMessage[], isClosed: false };
      this.copies.push(copy);
      return {
        position: 0,
        ask: ({ question }) => copy.asked.push((question as CopyQuestion).question.sequence),
        take: () => copy.messages.shift(),
        close() {
          copy.isClosed = true;
        },
      };
    },
    heap: { share: 0, collect() {} },
  };
  readonly clock = { nanoTime: () => this.nowNs, epochTimeMs: () => 0, epochTimeNs: () => 0n };
  readonly watchdog = this.thread.runWithin;
  readonly queries = new SlowQueries(
    service,
    this.thread,
    { choose: () => this.lackOfMemory ?? this.newOrigin() },
    this.clock,
    (error) => this.errors.push((error as { code: string }).code),
    (sessionId, { sequence }, outcome) => this.sent.push([sessionId, sequence, decode(outcome)]),
    new QueryLimit(
      () => this.watchdog,
      this.clock,
      () => service.limits.queryTimeoutMs,
    ),
  );

  newOrigin() {
    const origin = {
      isOutdated: false,
      isReleased: false,
      open: () => this.thread.openCopy(),
      release() {
        origin.isReleased = true;
      },
    };
    this.origins.push(origin);
    return origin;
  }

  ask(sequence: number, sessionId = 1): boolean {
    const question: Question = { name: 'list', input: undefined, caller: CALLER, sequence };
    const entry = { position: 100 * sequence, nowMs: 0, isLeader: true };
    return this.queries.run(question, entry, sessionId, () => {
      this.nowNs += this.queryMs * 1e6;
    });
  }

  /** The copy says something. */
  hear(...messages: CopyMessage[]): void {
    this.copies.at(-1)!.messages.push(...messages);
    while (this.queries.poll(this.nowNs, 0) > 0) {
      // All of it.
    }
  }

  pass(ns: number): void {
    this.nowNs += ns;
    this.queries.poll(this.nowNs, 0);
  }
}

const CALLER = { clientId: 7, principal: new Uint8Array() };
const BEGINS: CopyMessage = { kind: 'begins' };
const answered = (elapsedMs: number): CopyMessage => ({
  kind: 'answer',
  answer: new Uint8Array([0x82, 0, 1]),
  elapsedMs,
  errors: [],
});

describe('queries of a service', () => {
  it("run in the leader's thread while they are short, and need no copy of the service", () => {
    const threads = new Threads();
    for (let i = 1; i <= 100; i++) {
      assert(threads.ask(i));
    }
    assert.equal(threads.copies.length, 0);
  });

  it('run in a copy of the service after one was interrupted, also when earlier ones were short', () => {
    for (const shortRuns of [0, 50]) {
      const threads = new Threads();
      for (let i = 1; i <= shortRuns; i++) {
        threads.ask(i);
      }
      threads.queryMs = 3000;
      assert(!threads.ask(100));
      assert(!threads.ask(101));
      assert(!threads.ask(102));
      threads.hear(BEGINS, answered(3000));
      assert.deepEqual(threads.sent, [[1, 100, [0, 1]]]);
    }
  });

  it("stay in the leader's thread after a single run has taken long, as when the machine was busy", () => {
    const threads = new Threads();
    for (let i = 1; i <= 50; i++) {
      threads.ask(i);
    }
    threads.queryMs = 30;
    assert(threads.ask(51));
    threads.queryMs = 0;
    assert(threads.ask(52));
    assert.equal(threads.copies.length, 0);
  });

  it('get a second attempt when the thread was descheduled', () => {
    const threads = new Threads();
    threads.ask(1);
    threads.stalls = 1;
    assert.deepEqual([threads.ask(2), threads.ask(3), threads.copies], [true, true, []]);
  });

  it('are trusted after twenty short runs, however long their supervision took', () => {
    const threads = new Threads();
    let supervised = 0;
    threads.thread.runWithin = (_limitMs, task) => {
      supervised++;
      task();
      threads.nowNs += SECOND_NS;
      return true;
    };
    for (let i = 1; i <= 50; i++) {
      threads.ask(i);
    }
    assert.equal(supervised, 20);
  });

  it('start no copy without memory: they run for up to 250 ms, and are then refused', () => {
    const threads = Object.assign(new Threads(), { queryMs: 250 });
    threads.lackOfMemory = 'it needs about 900 MiB, and 700 MiB are free';
    assert(threads.ask(1));
    threads.queryMs++;
    assert.deepEqual([threads.ask(2), threads.copies, threads.errors], [false, [], ['MEMORY_FULL']]);
    assert.match(threads.sent.join(), /^1,2,2,MEMORY_FULL,query 'list'/);
  });

  it('get a new origin when theirs is outdated, whose copy starts after the earlier ones are answered', () => {
    const threads = Object.assign(new Threads(), { queryMs: 3000 });
    const seen = () => [threads.copies.map(({ asked }) => asked), threads.origins.map(({ isReleased }) => isReleased)];
    threads.ask(1);
    threads.origins[0]!.isOutdated = true;
    threads.ask(2);
    threads.ask(3);
    assert.deepEqual(seen(), [[[1]], [false, false]]);
    threads.hear(BEGINS, answered(3000));
    assert.deepEqual(seen(), [
      [[1], [2, 3]],
      [true, false],
    ]);
    threads.hear(BEGINS, answered(3000), BEGINS, answered(3000));
    assert.deepEqual([threads.sent.length, threads.queries.isAtRest], [3, false]);
    threads.origins[1]!.isOutdated = true;
    threads.hear();
    assert.deepEqual(
      [threads.origins[1]!.isReleased, threads.copies[1]!.isClosed, threads.queries.isAtRest],
      [true, true, true],
    );
  });

  it('keep an outdated origin if there is no memory for another, also after a timeout', () => {
    const threads = Object.assign(new Threads(), { queryMs: 3000 });
    threads.ask(1);
    threads.origins[0]!.isOutdated = true;
    threads.lackOfMemory = 'none is free';
    threads.ask(2);
    threads.hear(BEGINS);
    threads.nowNs += 6 * SECOND_NS;
    threads.hear();
    assert.deepEqual(
      threads.copies.map(({ asked }) => asked),
      [[1, 2], [2]],
    );
    assert.deepEqual(
      threads.origins.map(({ isReleased }) => isReleased),
      [false],
    );
  });

  it('run in the member once a copy has differed from it', () => {
    const threads = Object.assign(new Threads(), { queryMs: 3000 });
    threads.ask(1);
    threads.hear({ kind: 'failed', errors: [new AeronError('COPY_DIFFERS', '')] });
    assert.deepEqual(
      [threads.ask(1), threads.sent, threads.copies.length, threads.errors],
      [true, [], 1, ['COPY_DIFFERS']],
    );
  });

  it('may take longer the first time, when they fill variables of the module', () => {
    const threads = new Threads();
    threads.queryMs = 70;
    assert(threads.ask(1));
    assert(!threads.ask(2));
    assert.deepEqual(threads.copies[0]!.asked, [2]);
  });

  it("run in the leader's thread again after they were short in the copy", () => {
    const threads = new Threads();
    threads.queryMs = 3000;
    assert(!threads.ask(1));
    threads.queryMs = 0;
    threads.hear(BEGINS, answered(3000));
    for (let i = 2; i <= 11; i++) {
      assert(!threads.ask(i));
      threads.hear(BEGINS, answered(1));
    }
    assert(threads.ask(12));
  });

  it('are answered once, to the latest session of the client', () => {
    const threads = new Threads();
    threads.queryMs = 3000;
    threads.ask(1, 1);
    threads.ask(1, 2);
    assert.deepEqual(threads.copies[0]!.asked, [1]);
    threads.hear(BEGINS, answered(30));
    // The client has asked again before it got the answer.
    threads.ask(1, 2);
    assert.deepEqual(threads.copies[0]!.asked, [1]);
    assert.deepEqual(threads.sent, [
      [2, 1, [0, 1]],
      [2, 1, [0, 1]],
    ]);
  });

  it('fail after queryTimeoutMs, measured from their start, and the next ones get another copy', () => {
    const threads = new Threads();
    threads.queryMs = 3000;
    threads.ask(1);
    threads.ask(2);
    threads.pass(60 * SECOND_NS); // The copy reads the log.
    threads.hear(BEGINS);
    threads.pass(4 * SECOND_NS);
    assert.deepEqual(threads.sent, []);
    threads.pass(SECOND_NS);
    assert.equal((threads.sent[0]![2] as [number, [string]])[1][0], 'QUERY_TIMEOUT');
    assert.deepEqual(threads.errors, ['QUERY_TIMEOUT']);
    assert(threads.copies[0]!.isClosed);
    assert.deepEqual(threads.copies[1]!.asked, [2]);
  });

  it('fail when a copy of the service cannot be started', () => {
    const threads = new Threads();
    threads.queryMs = 3000;
    threads.ask(1);
    threads.hear({ kind: 'failed', errors: [new Error('no file') as never] });
    assert.equal((threads.sent[0]![2] as [number, [string]])[1][0], 'QUERY_FAILED');
    assert(threads.copies[0]!.isClosed);
  });

  it('free the copy of the service after ten minutes without a slow query', () => {
    const threads = new Threads();
    threads.queryMs = 3000;
    threads.ask(1);
    threads.hear(BEGINS, answered(30));
    threads.pass(599 * SECOND_NS);
    assert(!threads.copies[0]!.isClosed);
    threads.pass(2 * SECOND_NS);
    assert(threads.copies[0]!.isClosed);
    threads.ask(2);
    assert.equal(threads.copies.length, 2);
  });
});

describe('the limits for slow queries', () => {
  const answerAfter = (elapsedMs: number): CopyMessage => ({
    kind: 'answer',
    answer: resultOf(1),
    elapsedMs,
    errors: [],
  });
  const times = (count: number, ms: number): number[] => new Array(count).fill(ms);

  /** Asks queries that take these times, here or in the copy. Returns whether the last one has run here. */
  function runsHere(...durationsMs: number[]): boolean {
    const threads = Object.assign(new Threads(), { nowNs: SECOND_NS });
    return durationsMs.reduce((_, ms, index) => {
      threads.queryMs = ms;
      const isHere = threads.ask(index + 1);
      if (!isHere) threads.hear(answerAfter(ms));
      return isHere;
    }, false);
  }

  it('are 80 ms for the first run, 20 ms for the next ones, and 100 ms after twenty short ones', () => {
    assert.deepEqual([runsHere(80), runsHere(81), runsHere(1, 20), runsHere(1, 21)], [true, false, true, false]);
    assert.deepEqual(
      [19, 20].map((count) => runsHere(...times(count, 20), 99)),
      [false, true],
    );
    assert.equal(runsHere(...times(20, 20), 101), false);
  });

  it('are ten runs in a row of up to 10 ms in the copy, after which a query is watched like a new one', () => {
    assert.deepEqual(
      [times(9, 2), times(10, 11), times(10, 10)].map((runs) => runsHere(99, ...runs, 1)),
      [false, false, true],
    );
    assert.equal(runsHere(99, ...times(10 + 19, 2), 99), false);
  });

  it('are a thousand that wait, and a hundred answers for repetitions, which end with the leadership', () => {
    const threads = Object.assign(new Threads(), { queryMs: 99 });
    for (let sequence = 1; sequence <= 1001; sequence++) {
      threads.ask(sequence);
    }
    assert.match(threads.sent.join(';'), /^1,1001,2,QUERY_FAILED,1000 queries/);
    threads.hear(...times(101, 99).map(answerAfter));
    assert.deepEqual(
      [1, 2, 500].map((sequence) => threads.ask(sequence)),
      [false, false, false],
    );
    threads.queries.clear();
    threads.ask(2);
    threads.ask(500);
    assert.deepEqual(
      threads.copies.map(({ asked }) => asked.slice(-2)),
      [
        [1000, 1],
        [2, 500],
      ],
    );
  });

  it('count the timeout for each query by itself, and ten idle minutes from the last answer', () => {
    const threads = Object.assign(new Threads(), { queryMs: 99 });
    threads.ask(1);
    threads.ask(2);
    threads.hear({ kind: 'begins' }, answerAfter(99));
    threads.pass(60 * SECOND_NS);
    threads.hear(answerAfter(99));
    threads.pass(600 * SECOND_NS - 1);
    assert.deepEqual([threads.errors, threads.copies[0]!.isClosed], [[], false]);
    threads.pass(1);
    assert(threads.copies[0]!.isClosed);
    threads.ask(3);
    threads.hear({ kind: 'begins' });
    threads.pass(5 * SECOND_NS);
    assert.equal(threads.copies.length, 2);
    threads.ask(4);
    threads.hear({ kind: 'failed', errors: [new AeronError('LOG_PURGED', '')] });
    assert.deepEqual(threads.errors, ['QUERY_TIMEOUT', 'QUERY_FAILED']);
  });
});
