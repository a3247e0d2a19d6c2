import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService, Context, ServiceLimits } from '../../../src/kit/definition/mod.ts';
import { encode, roughLength } from '../../../src/kit/encoding/mod.ts';
import { IdempotencyKeys } from '../../../src/kit/host/machine/idempotency-keys.ts';
import { HandlerContext, resultOf } from '../../../src/kit/host/mod.ts';
import { defineService, Rejection } from '../../../src/kit/mod.ts';
import { ScriptedService } from './core-script.ts';

const store = defineService({
  name: 'store',
  state: () => ({ values: new Map<string, unknown>(), version: 0 }),
  commands: {
    set(state, [key, value]: [string, unknown]) {
      state.values.set(key, value);
    },
    delete: (state, key: string) => state.values.delete(key),
    echo: (_state, length: number) => 'x'.repeat(length),
    remind(_state, text: string, context) {
      context.after(1000, 'remind', text);
    },
    publish(_state, message: string, context) {
      context.publish('news', message);
    },
  },
  queries: { keys: (state) => [...state.values.keys()].join('') },
  timers: { remind() {} },
  limits: { maxStateLength: 10_000 },
});

const TEXT = 'x'.repeat(4000);

function filled() {
  const service = new ScriptedService(store);
  const id = service.open();
  let sequence = 1;
  const call = (name: string, input?: unknown) => {
    const [answer] = service.call(id, sequence, [[name, input]], sequence - 1);
    sequence++;
    return JSON.stringify((answer as unknown[]).slice(1));
  };
  assert.equal(call('set', ['a', TEXT]), '[0,null]');
  assert.equal(call('set', ['b', { text: TEXT }]), '[0,null]');
  return { service, call };
}

describe('a service whose state has reached maxStateLength', () => {
  it('counts results that are not confirmed, timers and topics, until they are gone', () => {
    const takers = { echo: 7000, remind: 'x'.repeat(7000), publish: 'x'.repeat(7000) };
    for (const [name, input] of Object.entries(takers)) {
      const service = new ScriptedService(store);
      const [other, id] = [service.open(), service.open()];
      const fits = (sequence: number) =>
        JSON.stringify(service.call(id, sequence, [['set', ['a', TEXT]]])).endsWith('0,null]]');
      service.call(other, 1, [[name, input]]);
      assert.equal(fits(1), false, name);
      service.restart();
      assert.equal(fits(2), false, name);
      service.call(other, 2, [], 1);
      service.advance(1000);
      assert.equal(fits(3), name !== 'publish', name);
    }
  });

  it('refuses calls that add data, and accepts calls that delete', () => {
    const { service, call } = filled();
    assert.match(call('set', ['c', TEXT]), /^\[2,\["STATE_TOO_LARGE",".*raise limits\.maxStateLength"\]\]$/);
    assert.match(call('publish', TEXT), /STATE_TOO_LARGE/);
    assert.equal(call('keys'), '[0,"ab"]');
    assert.equal(call('delete', 'b'), '[0,true]');
    service.advance(10_000);
    assert.equal(call('set', ['c', TEXT]), '[0,null]');
  });

  it('accepts any number of changes that need no more memory', () => {
    const { call } = filled();
    for (let round = 0; round < 100; round++) {
      assert.equal(call('set', ['a', TEXT]), '[0,null]');
    }
  });

  it('refuses the same calls on all members, also on those that have restarted', () => {
    const [steady, restarted] = [filled(), filled()];
    for (let round = 0; round < 20; round++) {
      restarted.service.restart();
      for (const { service } of [steady, restarted]) {
        service.advance(3000);
      }
      const input = [['a', 'b', 'c'][round % 3], round % 2 === 0 ? { text: TEXT } : TEXT.slice(round * 100)];
      assert.equal(restarted.call('set', input), steady.call('set', input));
      assert.deepEqual(restarted.service.snapshot(), steady.service.snapshot());
    }
  });
});

it('a call that an operator has listed is skipped, and those beside it in the same message are not', () => {
  const service = new ScriptedService(store);
  const id = service.open();
  service.core.skipped = new Set(['128.1']);
  const answers = service.call(id, 1, [['set', ['a', 1]], ['set', ['b', 1]], ['set', ['c', 1]], ['keys']]);
  assert.match(JSON.stringify(answers), /^\[\[1,0,null\],\[2,2,\["CALL_SKIPPED".*\[3,0,null\],\[4,0,"ac"\]\]$/);
});

type Action = (state: { text: string }, context: Context) => unknown;

/** A service whose commands and queries are given by the test, one at a time. */
function acting(limits: Partial<ServiceLimits> = {}) {
  const handle = (state: { text: string }, action: Action, context: Context) => action(state, context);
  const timers = { ring: (state: { text: string }) => void (state.text += 'r') };
  const definition = defineService({
    name: 'actor',
    state: () => ({ text: '' }),
    commands: { command: handle },
    queries: { query: handle },
    timers,
    limits,
  }) as unknown as AnyService;
  const script = new ScriptedService(definition);
  const client = script.open();
  let sequence = 0;
  /** Returns the code of the error; 'done' without one. */
  const act = (action: Action, kind = 'command') => {
    const answers = script.call(client, ++sequence, [[kind, action]], sequence - 1) as Array<
      [number, number, [string]]
    >;
    assert.equal(answers.length, 1);
    return answers[0]![1] === 0 ? 'done' : answers[0]![2][0];
  };
  return { definition, script, client, act };
}

describe('each limit of a service', () => {
  const write =
    (length: number): Action =>
    (state) =>
      void (state.text = 'x'.repeat(length));
  const EMPTY = roughLength({ text: '' });

  it('lets the state, timers and topics fill maxStateLength to the last byte, also after a restart', () => {
    const { script, act } = acting({ maxStateLength: EMPTY + 20 });
    const effects =
      (length: number): Action =>
      (_, context) => {
        context.publish('a', 1);
        context.after(5, 'ring', 'x'.repeat(length));
      };
    assert.deepEqual(
      [act(write(21)), act(write(10)), act(effects(9)), act(effects(3))],
      ['STATE_TOO_LARGE', 'done', 'STATE_TOO_LARGE', 'done'],
    );
    script.restart();
    assert.deepEqual([act(write(16)), act(write(15)), act(write(16))], ['STATE_TOO_LARGE', 'done', 'STATE_TOO_LARGE']);
  });

  it('allows no byte of growth while the memory is full', () => {
    const { script, act } = acting();
    script.core.isGrowthLimited = true;
    assert.deepEqual(
      [act(write(0)), act(write(1)), act((_, context) => context.publish('a', 1))],
      ['done', 'MEMORY_FULL', 'MEMORY_FULL'],
    );
  });

  it('corrects an estimate of the state that is too high, at most every ten seconds', () => {
    const { script, act } = acting({ maxStateLength: 100 });
    const outcomes = [0, 9999, 1].map((ms, index) => {
      script.core.stateLength = 100;
      script.restart();
      script.advance(ms);
      return act(write(index + 1));
    });
    assert.deepEqual(outcomes, ['done', 'STATE_TOO_LARGE', 'done']);
  });

  it('allows results of maxResultLength, and keeps sixteen of them for a client until they are confirmed', () => {
    const maxResultLength = resultOf('abc').length;
    const { script, act } = acting({ maxResultLength });
    assert.deepEqual(
      [act(() => 'abcd'), act(() => 'abcd', 'query'), act(() => 'abc', 'query')],
      ['RESULT_TOO_LONG', 'RESULT_TOO_LONG', 'done'],
    );
    const client = script.open();
    const calls = new Array(20).fill(['command', () => 'abc']);
    assert.equal(script.call(client, 1, calls, 99).at(-1), 'resume from 17');
    script.restart();
    assert.deepEqual(
      [script.call(client, 17, calls, 2).at(-1), script.core.clients.length],
      ['resume from 19', 16 * maxResultLength],
    );
    script.advance(86_400_000);
    script.open();
    assert.deepEqual([script.core.clients.size, script.core.clients.length], [1, 0]);
  });

  it('counts the timers and topics that one handler adds, moves and cancels', () => {
    const { act } = acting({ maxTimers: 2, maxTopics: 2 });
    const timers = (...keys: string[]) =>
      act((_, context) =>
        keys.map((key) => (key[0] === '-' ? context.cancel(key.slice(1)) : context.every(1, 'ring', 0, { key }))),
      );
    assert.deepEqual(
      [timers('a', 'b', 'c'), timers('a', 'a', 'b'), timers('-a', 'c', 'd'), timers('-a', 'c')],
      ['TOO_MANY_TIMERS', 'done', 'TOO_MANY_TIMERS', 'done'],
    );
    const topics = (...names: string[]) => act((_, context) => names.map((name) => context.publish(name, 0)));
    assert.deepEqual([topics('a'), topics('b', 'c'), topics('b', 'b', 'a')], ['done', 'TOO_MANY_TOPICS', 'done']);
    assert.equal(
      act((_, context) => context.every(0, 'ring')),
      'INVALID_DURATION',
    );
  });

  it('runs a hundred timers per entry of the log, even if they are not defined any more', () => {
    const { definition, script, act } = acting();
    act((_, context) => Array.from({ length: 250 }, () => context.after(0, 'ring')));
    const left = () => {
      script.core.expireTimers({ position: 0, nowMs: script.nowMs, isLeader: true });
      return script.core.timers.size;
    };
    assert.deepEqual([left(), script.core.lastTimerId], [150, 250]);
    script.restart({ ...definition, timers: {} });
    assert.deepEqual([left(), left()], [50, 0]);
  });

  it('counts 400 bytes more than its text and outcome for a key, and forgets a thousand per entry', () => {
    const filled = (maxKeysLength: number) => {
      const keys = new IdempotencyKeys({ maxKeysLength, keyTimeoutMs: 1 });
      for (let n = 1000; n < 3500; n++) {
        keys.add({ key: `${n}`, callHash: 0, timeMs: 0, outcome: encode(1) });
      }
      return keys;
    };
    const keys = filled(2500 * 405);
    assert.deepEqual([keys.isFull, filled(2500 * 405 + 1).isFull], [true, false]);
    const sizes = [0, 1, 1, 1].map((nowMs) => {
      keys.expire(nowMs);
      return keys.size;
    });
    assert.deepEqual(sizes, [2500, 1500, 500, 0]);
  });
});

describe('the end of a handler', () => {
  it('makes its state and its context stale, also when it has failed or was a query', () => {
    for (const kind of ['command', 'query']) {
      let kept!: Parameters<Action>;
      acting().act((...given) => assert(!(kept = given)), kind);
      assert.throws(() => kept[0].text, { code: 'STALE_STATE' });
      assert.throws(() => kept[1].publish('a', 1), { code: 'STALE_STATE' });
    }
  });

  it('leaves another hash for each outcome and effect, but the same for all failures', () => {
    const hashAfter = (action: Action) => {
      const { script, act } = acting();
      act((_, context) => context.after(1, 'ring', 0, { key: 'a' }));
      act(action);
      return script.core.state.hash;
    };
    const throwing = (error: Error) => () => assert.fail(error);
    const actions: Action[] = [
      () => {},
      (_, context) => void context.cancel('a'),
      ...[new Rejection('A'), new Rejection('B'), new Error('a')].map(throwing),
    ];
    assert.equal(new Set(actions.map(hashAfter)).size, actions.length);
    assert.equal(hashAfter(throwing(new Error('a'))), hashAfter(throwing(new Error('b'))));
  });

  it('is followed by the next one under its own name, and by the first run of the next entry', () => {
    const { script, act } = acting();
    const seen: unknown[] = [];
    script.core.observers = [{ onBegin: (title) => seen.push(title) }];
    for (const kind of ['command', 'command', 'query']) {
      act((_, context) => seen.push(HandlerContext.placeOf(context as HandlerContext).join('.')), kind);
    }
    assert.deepEqual(seen, ["command 'command'", '128.0', "command 'command'", '192.0', "query 'query'", '256.0']);
  });

  it('may be a rejection with a part of the state, starting with format 2, which changes the hash', () => {
    const [first, second] = ([1, 2] as const).map((format) => {
      const { script, act } = acting();
      script.core.useFormat(format);
      return { hash: script.core.state.hash, code: act((state) => assert.fail(new Rejection('NO', state))) };
    });
    assert.deepEqual([first!.code, second!.code, first!.hash === second!.hash], ['STALE_STATE', 'NO', false]);
  });

  it('lets the member pause after each call, and sends results only if there are some', () => {
    const { script, client: clientId } = acting();
    const seen: string[] = [];
    const answers = {
      pause: () => seen.push('pause'),
      query: () => false,
      sendResults: (_id: number, first: number) => seen.push(`results ${first}`),
    };
    const calls = ['query', 'command', 'command', 'query'].map((name) => [name, () => 1]);
    const entry = { position: 1, nowMs: script.nowMs, isLeader: true };
    script.core.call(
      { clientId, firstSequence: 1, acknowledged: 0, calls },
      { id: 1, encodedPrincipal: script.principal },
      entry,
      answers as never,
    );
    assert.deepEqual(seen, ['pause', 'pause', 'results 2']);
  });

  it('is a failure if it returns a promise, whose rejection does not end the member', async () => {
    assert.equal(
      acting().act(() => Promise.reject(new Error('late'))),
      'ASYNC_CALLBACK',
    );
    await new Promise(setImmediate);
  });
});
