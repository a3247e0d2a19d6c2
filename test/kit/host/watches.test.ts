import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Outcome } from '../../../src/kit/client/mod.ts';
import { decode, MAX_WATCHES, OutcomeCode, WATCH_LATER } from '../../../src/kit/encoding/mod.ts';
import { QueryTrace } from '../../../src/kit/host/machine/query-trace.ts';
import { resultOf, Watches } from '../../../src/kit/host/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';

const CALLER = { clientId: 1, principal: new Uint8Array() };

/** A leader with a clock that only its queries advance. */
class Leader {
  nowMs = 0;
  blocked = 0;
  readonly notices: Array<[sessionId: number, number: number, ids: readonly number[]]> = [];
  readonly state = new TrackedState({ a: { n: 0 }, b: { n: 0 } });
  readonly watches = new Watches(
    () => this.nowMs * 1e6,
    (...notice) => notice[0] !== this.blocked && this.notices.push(notice) > 0,
  );

  constructor() {
    this.watches.poll(0);
  }

  readonly read = () => {
    const outcome = resultOf(this.state.readable.a.n);
    this.state.rollback();
    return outcome;
  };

  ask(sessionId: number, watchId: number, name = 'a', costMs = 0): Outcome {
    const run = () => {
      this.nowMs += costMs;
      return this.read();
    };
    return decode(this.watches.answer(this.state, questionOf(watchId, name), sessionId, 0, run)!) as Outcome;
  }

  change(field: 'a' | 'b'): void {
    this.state.writable[field].n++;
    this.state.commit();
    this.nowMs += 20;
    this.watches.poll(this.nowMs * 1e6);
  }
}

const questionOf = (watchId: number, name = 'a') => ({
  name,
  input: watchId,
  caller: CALLER,
  sequence: watchId,
  watchId,
});

describe('the watches of a leader', () => {
  it('get a quarter of its time, and an expensive query does not delay a cheap one', () => {
    const leader = new Leader();
    let spentMs = 0;
    for (; leader.nowMs < 2000; leader.nowMs++) {
      spentMs += leader.ask(1, 1, 'expensive', 15)[0] === WATCH_LATER ? 0 : 15;
      assert.equal(leader.ask(1, 2, 'cheap')[0], OutcomeCode.RESULT);
    }
    assert(spentMs > 450 && spentMs < 550, `${spentMs} ms`);
  });

  it('keep one notice for a client that does not read, without delaying the others', () => {
    const leader = new Leader();
    leader.ask(1, 7);
    leader.ask(2, 8);
    leader.blocked = 1;
    leader.change('a');
    leader.change('a');
    assert.deepEqual(leader.notices.splice(0), [[2, 1, [8]]]);
    leader.blocked = 0;
    leader.change('b');
    assert.deepEqual(leader.notices, [[1, 1, [7]]]);
  });

  for (const meanwhile of ['a', 'b'] as const) {
    it(`follow the fields that a copy has read, with a change of ${meanwhile} while it ran`, () => {
      const leader = new Leader();
      const [inCopy, trace] = [new QueryTrace(), new QueryTrace()];
      leader.watches.answer(leader.state, questionOf(1), 1, 0, () => undefined);
      const packed = inCopy.pack(inCopy.during(leader.state, leader.read));
      assert.equal(leader.ask(1, 2)[0], WATCH_LATER);
      leader.change(meanwhile);
      leader.watches.settle(questionOf(1), trace.unpack(packed), trace);
      leader.change('b');
      assert.equal(leader.notices.length, meanwhile === 'a' ? 1 : 0);
      leader.change('a');
      assert.deepEqual(leader.notices, [[1, 1, [1]]]);
    });
  }

  it('share no answer of the copy that was requested in an earlier session', () => {
    const leader = new Leader();
    const trace = Object.assign(new QueryTrace(), { sharedInput: 'input' });
    leader.watches.answer(leader.state, questionOf(1), 1, 0, () => undefined);
    leader.watches.leave(1);
    leader.change('a');
    leader.watches.answer(leader.state, { ...questionOf(1), caller: { ...CALLER } }, 2, 0, () => undefined);
    assert.deepEqual(decode(leader.watches.settle(questionOf(1), resultOf(0), trace)), [OutcomeCode.RESULT, 0, 1000]);
  });

  it('are limited for each session, and end with it', () => {
    const leader = new Leader();
    for (let id = 1; id <= MAX_WATCHES; id++) {
      leader.ask(1, id);
    }
    assert.match(String(leader.ask(1, 0)), /TOO_MANY_WATCHES.*50000/);
    assert.deepEqual([leader.ask(1, 1)[0], leader.ask(2, 1)[0]], [OutcomeCode.RESULT, OutcomeCode.RESULT]);
    leader.watches.leave(1);
    leader.change('a');
    assert.deepEqual(leader.notices, [[2, 1, [1]]]);
  });
});
