import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { z } from 'zod';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import type { LogFormat } from '../../../src/kit/encoding/mod.ts';
import { type Timer, Timers } from '../../../src/kit/host/machine/timers.ts';
import { type Context, type Duration, defineService, effect, Rejection, topic } from '../../../src/kit/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { ScriptedService } from './core-script.ts';

const START_MS = 1_000_000;

/** Notes when its timers run, in milliseconds after the start. */
const clock = defineService({
  name: 'clock',
  state: () => ({ runs: [] as string[] }),
  commands: {
    after(_state, [delay, text, key]: [Duration, string, string?], context) {
      context.after(delay, 'note', text, key === undefined ? {} : { key });
    },
    every(_state, [interval, text, key]: [Duration, string, string], context) {
      context.every(interval, 'note', text, { key });
    },
    at(_state, [time, text]: [Date, string], context) {
      context.at(time, 'note', text);
    },
    cancel: (_state, key: string, context) => context.cancel(key),
    replaceAndCancel(_state, key: string, context) {
      context.after(5, 'note', 'never', { key });
      return [context.cancel(key), context.cancel(key)];
    },
  },
  timers: {
    note(state, text: string, context) {
      state.runs.push(`${context.now - START_MS} ${text}`);
      if (text === 'fail') {
        throw new Error('the timer fails');
      }
      if (text === 'chain') {
        context.after('1s', 'note', 'link');
      }
    },
  },
});

function running() {
  const service = new ScriptedService(clock);
  const id = service.open();
  let sequence = 1;
  return {
    service,
    call: (name: string, input: unknown) => (service.call(id, sequence++, [[name, input]])[0] as unknown[])[2],
    runs: () => (service.core.state.raw as { runs: string[] }).runs,
  };
}

describe('timers of a service', () => {
  it('run in the order of their deadlines, with their payloads', () => {
    const { service, call, runs } = running();
    call('after', ['2s', 'late']);
    call('after', [5, 'soon']);
    call('after', [5, 'next']);
    call('at', [new Date(START_MS + 1000), 'at']);
    call('at', [new Date(0), 'past']);
    service.advance(3000);
    assert.deepEqual(runs(), ['0 past', '5 soon', '5 next', '1000 at', '2000 late']);
  });

  it('can set other timers', () => {
    const { service, call, runs } = running();
    call('after', ['1s', 'chain']);
    service.advance(3000);
    assert.deepEqual(runs(), ['1000 chain', '2000 link']);
  });

  it('can continue themselves while the memory of the members is nearly full, if they need no more of it', () => {
    const counter = defineService({
      name: 'counter',
      state: () => ({ ticks: 0, more: [] as string[] }),
      commands: {
        start: (_state, timer: 'tick' | 'grow', context) => context.after('1s', timer, timer),
      },
      timers: {
        tick(state, payload: string, context) {
          state.ticks++;
          context.after('1s', 'tick', payload);
        },
        grow(state, payload: string, context) {
          state.more.push('x'.repeat(100));
          context.after('1s', 'grow', payload);
        },
      },
    });
    const service = new ScriptedService(counter);
    const id = service.open();
    service.call(id, 1, [
      ['start', 'tick'],
      ['start', 'grow'],
    ]);
    service.core.isGrowthLimited = true;
    service.restart();
    service.advance(3500);
    assert.deepEqual(service.core.state.raw, { ticks: 3, more: [] });
    assert.match(service.errors.join(), /^timer 'grow' of service 'counter' has failed.*no memory left for data/);
  });

  it('run repeatedly until they are cancelled', () => {
    const { service, call, runs } = running();
    call('every', ['1s', 'tick', 'ticker']);
    service.advance(2500);
    assert.equal(call('cancel', 'ticker'), true);
    assert.equal(call('cancel', 'ticker'), false);
    service.advance(5000);
    assert.deepEqual(runs(), ['1000 tick', '2000 tick']);
  });

  it('run once for several missed periods', () => {
    const { service, call, runs } = running();
    call('every', ['1s', 'tick', 'ticker']);
    service.nowMs += 3500;
    service.advance(1000);
    assert.deepEqual(runs(), ['3500 tick', '4000 tick']);
  });

  it('replace timers with the same key', () => {
    const { service, call, runs } = running();
    call('after', ['1s', 'old', 'key']);
    call('after', ['2s', 'new', 'key']);
    service.advance(5000);
    assert.deepEqual(runs(), ['2000 new']);
    assert.deepEqual(call('replaceAndCancel', 'key'), [true, false]);
    assert.equal(service.core.timers.size, 0);
  });

  it('change nothing when they fail, and are reported', () => {
    const { service, call, runs } = running();
    call('every', ['1s', 'fail', 'key']);
    service.advance(2500);
    assert.deepEqual(runs(), []);
    assert.equal(service.errors.length, 1);
    assert.match(
      service.errors[0]!,
      /timer 'note' of service 'clock' has failed, and changed nothing: the timer fails/,
    );
  });

  it('remain after a restart, and are reported when a new version no longer defines them', () => {
    const { service, call, runs } = running();
    call('every', ['1s', 'tick', 'ticker']);
    service.advance(1500);
    service.restart();
    service.advance(1000);
    assert.deepEqual(runs(), ['1000 tick', '2000 tick']);
    service.restart(defineService({ ...clock, timers: {} }));
    service.advance(1000);
    assert.match(service.errors[0]!, /timer 'note' of service 'clock' has expired, and is not defined any more/);
  });

  it('are limited in number', () => {
    const service = new ScriptedService(defineService({ ...clock, limits: { maxTimers: 2 } }));
    const after = ['after', [5, 'soon']];
    const id = service.open();
    const answers = service.call(id, 1, [after, after, after]).map((it) => JSON.stringify(it));
    assert.deepEqual(answers.slice(0, 2), ['[1,0,null]', '[2,0,null]']);
    assert.match(answers[2]!, /^\[3,2,\["TOO_MANY_TIMERS",.*limits\.maxTimers, 2/);
    service.advance(5);
    assert.match(JSON.stringify(service.call(id, 4, [after])), /^\[\[4,0,/);
  });

  it('can be moved and exchanged at their limit, except in logs of earlier formats', () => {
    const exchange = (_state: unknown, [old, key]: [string, string], context: Context) => {
      context.cancel(old);
      context.after(5, 'note', key, { key });
    };
    const calls = [
      ['after', [5, 'set', 'a']],
      ['after', [7, 'moved', 'a']],
      ['exchange', ['a', 'b']],
      ['exchange', ['none', 'c']],
    ];
    for (const [format, refused] of [
      [2, [2, 3, 4]],
      [3, [4]],
    ] as const) {
      const commands = { ...clock.commands, exchange };
      const service = new ScriptedService(defineService({ ...clock, commands, limits: { maxTimers: 1 } }));
      service.core.useFormat(format);
      const answers = service.call(service.open(), 1, calls) as [sequence: number, kind: number][];
      assert.deepEqual(
        answers.flatMap(([sequence, kind]) => (kind === 0 ? [] : [sequence])),
        refused,
      );
    }
  });
});

describe('a timer that meets a limit', () => {
  const jobs = defineService({
    name: 'jobs',
    limits: { maxStateLength: 20_000, maxTimers: 3 },
    state: () => ({ runs: [] as number[], ballast: '' }),
    effects: { mail: effect<null, null>({ maxPending: 1 }) },
    commands: {
      after: (_state, code: string, context) => context.after('1s', 'job', code, { key: 'job' }),
      every: (_state, code: string, context) => context.every('1m', 'job', code),
      cancel: (_state, key: string, context) => context.cancel(key),
      fill(state, length: number) {
        state.ballast = 'x'.repeat(length);
      },
      mail: (_state, _input: undefined, context) => context.effect('mail', null),
      remind: (_state, key: string, context) => context.after('1d', 'idle', null, { key }),
    },
    timers: {
      idle() {},
      job(state, code: string, context) {
        state.runs.push(context.now - START_MS);
        if (code === 'OUTBOX_FULL') {
          context.effect('mail', null);
        } else if (code === 'TOO_MANY_TIMERS') {
          context.after('1d', 'idle');
          context.after('1d', 'idle');
        } else {
          state.ballast += 'x'.repeat(5000);
        }
      },
    },
  });

  function started() {
    const service = new ScriptedService(jobs as unknown as AnyService);
    const id = service.open();
    let sequence = 0;
    const call = (name: string, input?: unknown) =>
      (service.call(id, ++sequence, [[name, input]], sequence - 1)[0] as unknown[])[2];
    const setFull: Record<string, (isFull: boolean) => unknown> = {
      MEMORY_FULL: (isFull) => (service.core.isGrowthLimited = isFull),
      STATE_TOO_LARGE: (isFull) => call('fill', isFull ? 17_000 : 0),
      TOO_MANY_TIMERS: (isFull) => ['a', 'b'].map((key) => call(isFull ? 'remind' : 'cancel', key)),
      OUTBOX_FULL: (isFull) => (isFull ? call('mail') : service.core.outbox.remove([...service.core.outbox][0]!, 0)),
    };
    return { service, call, setFull, runs: () => (service.core.state.raw as { runs: number[] }).runs };
  }

  for (const code of ['MEMORY_FULL', 'STATE_TOO_LARGE', 'TOO_MANY_TIMERS', 'OUTBOX_FULL']) {
    it(`runs once when ${code} has passed, also after a restart, and is lost in logs before format 9`, () => {
      for (const format of [8, 9] as const) {
        const { service, call, setFull, runs } = started();
        service.core.useFormat(format);
        call('after', code);
        setFull[code]!(true);
        service.advance(2500);
        service.restart();
        assert.deepEqual(
          [...service.core.timers.waiting.values()],
          format === 9 ? [{ name: 'job', code, count: 1 }] : [],
        );
        setFull[code]!(false);
        service.advance(3_600_000);
        assert.deepEqual(
          [runs(), service.errors.length, service.core.timers.waiting.size],
          [format === 9 ? [3000] : [], 1, 0],
        );
      }
    });
  }

  it('keeps its rhythm if it repeats', () => {
    const { service, call, setFull, runs } = started();
    call('every', 'MEMORY_FULL');
    setFull['MEMORY_FULL']!(true);
    service.advance(120_500);
    setFull['MEMORY_FULL']!(false);
    service.advance(120_000);
    assert.deepEqual([runs(), service.core.timers.size], [[150_000, 180_000, 240_000], 1]);
  });

  it('is retried less and less often, but every five minutes, and can be cancelled', () => {
    const { service, call, setFull } = started();
    const timesMs: number[] = [];
    service.core.observers = [{ onTimer: () => timesMs.push(service.nowMs) }];
    call('after', 'MEMORY_FULL');
    setFull['MEMORY_FULL']!(true);
    service.advance(3_600_000);
    assert(timesMs.length < 30, `${timesMs.length} runs`);
    assert.equal(timesMs.at(-1)! - timesMs.at(-2)!, 300_000);
    assert.deepEqual([call('cancel', 'job'), service.core.timers.size, service.core.timers.waiting.size], [true, 0, 0]);
  });
});

const market = defineService({
  name: 'market',
  state: () => ({ runs: 0, isBroken: true }),
  topics: { expired: topic<number>({ history: 150 }) },
  timers: {
    expire: (state, _payload: undefined, context) => context.publish('expired', ++state.runs),
    remind() {},
    again(state, delayMs: number, context) {
      state.runs++;
      context.at(context.now + delayMs, 'again', delayMs);
    },
    bill(state, dueMs: number, context) {
      state.runs++;
      context.at(dueMs + 10, 'bill', dueMs + 10);
    },
    refund(state) {
      assert(!state.isBroken);
      state.runs++;
    },
    checked: { input: z.string(), handle: (state) => void state.runs++ },
    reject(): never {
      throw new Rejection('NO', 'x'.repeat(200_000));
    },
    long: (state) => `${state.runs++}`.repeat(200_000),
  },
  commands: {
    set(_state, [name, count = 1, payload, key]: [string, number?, unknown?, string?], context) {
      for (let i = 0; i < count; i++) {
        context.after(100, name, payload, key === undefined ? {} : { key });
      }
    },
    setWith: (_state, options: object, context) => context.after(100, 'remind', undefined, options),
    setInThePast(_state, count: number, context) {
      for (let i = 0; i < count; i++) {
        context.at(0, 'expire');
      }
    },
    every: (_state, name: string, context) => context.every(1, name, undefined, { key: name }),
    setBoth(_state, cancels: boolean, context) {
      context.after(100, 'expire', undefined, { key: 'seat' });
      cancels && context.cancel('seat');
      context.after(100, 'remind', undefined, { key: 'seat' });
    },
    repair: (state) => void (state.isBroken = false),
    count: (state) => state.runs,
  },
  queries: { peek: (state) => state.runs },
});

function openMarket(format: LogFormat = 10) {
  const service = new ScriptedService(market as unknown as AnyService);
  service.core.useFormat(format);
  const id = service.open();
  let sequence = 1;
  /** Returns the results of the calls of one log entry, or the codes of their errors. */
  const send = (...calls: unknown[][]): unknown[] => {
    sequence += calls.length;
    const answers = service.call(id, sequence - calls.length, calls) as [number, number, string[]][];
    return answers.map(([, kind, value]) => (kind === 0 ? value : value[0]));
  };
  return { service, send, names: () => Array.from(service.core.timers, ({ name }) => name) };
}

describe('a command', () => {
  it('waits for all overdue timers, except before format 10', () => {
    for (const format of [9, 10] as const) {
      const { service, send } = openMarket(format);
      send(['set', ['expire', 3000]]);
      service.nowMs += 100;
      assert.deepEqual(send(['count']), [0]);
      service.nowMs++;
      assert.deepEqual(send(['peek'], ['count']), [0, format === 9 ? 0 : 3000]);
    }
  });

  it('waits for a timer that the previous one of its message has set for the past', () => {
    assert.deepEqual(openMarket().send(['setInThePast', 1], ['count']), [undefined, 1]);
  });

  it('waits for a timer that catches up step by step', () => {
    const { service, send } = openMarket();
    send(['set', ['bill', 1, START_MS + 100]]);
    service.nowMs += 605;
    assert.deepEqual(send(['count']), [51]);
  });

  it('is not starved by timers that are always due', () => {
    for (const [start, runs] of [
      [['every', 'expire'], 1],
      [['set', ['again', 1, 0]], 1],
      [['set', ['again', 1, -5]], 101],
    ] as const) {
      const { service, send } = openMarket();
      send([...start]);
      for (const round of [1, 2]) {
        service.nowMs += 1000;
        assert.deepEqual(send(['count'], ['count']), [round * runs, round * runs]);
      }
    }
  });

  it('does not wait for the retries of failed timers', () => {
    const { service, send } = openMarket();
    send(['set', ['refund', 200]], ['every', 'refund']);
    service.advance(100);
    send(['repair']);
    service.restart();
    service.nowMs += 60_000;
    assert.deepEqual(send(['count']), [0]);
    service.advance(0);
    assert.deepEqual([send(['count']), service.core.timers.size], [[201], 1]);
  });

  it('lets the rest of the member run after each timer of a backlog, so that it keeps its leadership', () => {
    const { service, send } = openMarket();
    send(['set', ['remind', 1000]]);
    const left: number[] = [];
    const entry = { position: service.position + 64, nowMs: service.nowMs + 101, isLeader: true };
    service.core.runOverdueTimers(entry, { pause: () => left.push(service.core.timers.size) });
    assert.deepEqual([left.length, left[0], left.at(-1)], [1000, 999, 0]);
  });

  it('sees no backlog in a cluster, whose leader and subscribers keep up with it', async () => {
    const service = new SimulatedService(market, { seed: 1 });
    const client = await service.connect<typeof market>();
    const { leadershipTermId } = service.cluster.leader!;
    const received: number[] = [];
    const read = async (): Promise<void> => {
      for await (const message of client.follow('expired', { after: 0 })) {
        if (received.push(message) === 1001 || message === 1001) {
          return;
        }
      }
    };
    const reading = read();
    await service.settled(client.setInThePast(1));
    await service.until('the client follows the topic', () => received.length === 1);
    const [, count] = await service.settled(Promise.all([client.setInThePast(1000), client.count(), reading]));
    assert.deepEqual([count, received.length], [1001, 1001]);
    assert.deepEqual([service.cluster.leader!.leadershipTermId, service.differences], [leadershipTermId, []]);
  });
});

describe('the key of a timer', () => {
  it('does not replace a timer of another name, except before format 10', () => {
    for (const format of [9, 10] as const) {
      const { send, names } = openMarket(format);
      const [expire, remind] = ['expire', 'remind'].map((name) => ['set', [name, 1, undefined, 'seat']]);
      const answer = format === 9 ? undefined : 'TIMER_KEY_IN_USE';
      assert.deepEqual(send(['setBoth', false], ['set', ['expire', 2, undefined, 'other']]), [answer, undefined]);
      assert.deepEqual(send(expire!, remind!), [undefined, answer]);
      assert.deepEqual(names().sort(), ['expire', format === 9 ? 'remind' : 'expire']);
    }
  });

  it('is not lost in a misspelled option, except before format 10', () => {
    for (const format of [9, 10] as const) {
      const answer = format === 9 ? undefined : 'CONFIGURATION';
      const calls = [{ kye: 'seat' }, 'seat', { key: 'seat' }, {}].map((options) => ['setWith', options]);
      assert.deepEqual(openMarket(format).send(...calls), [answer, answer, undefined, undefined]);
    }
  });

  it('is free for another name after `cancel`', () => {
    const { send, names } = openMarket();
    assert.deepEqual([send(['setBoth', true]), names()], [[undefined], ['remind']]);
  });
});

describe('a timer that throws', () => {
  it('is shown, reported once by each start, and retried until it succeeds; before format 10 it is lost', () => {
    for (const format of [9, 10] as const) {
      const { service, send } = openMarket(format);
      send(['set', ['refund']]);
      service.advance(60_000);
      service.restart();
      service.advance(3_600_000);
      assert.deepEqual(
        [[...service.core.timers.waiting.values()], service.errors.length],
        format === 9 ? [[], 1] : [[{ name: 'refund', code: 'HANDLER_FAILED', count: 1 }], 2],
      );
      send(['repair']);
      service.advance(300_000);
      assert.deepEqual([send(['count']), service.core.timers.size], [[format === 9 ? 0 : 1], 0]);
    }
  });

  it('ends with a Rejection of any length, but not when its validator refuses the payload', () => {
    const { service, send, names } = openMarket();
    send(['set', ['reject']], ['set', ['checked', 1, 7]]);
    service.advance(5000);
    assert.deepEqual(names(), ['checked']);
    assert.match(service.errors.join('\n'), /^timer 'checked' .* its validator refuses the payload.*$/);
  });
});

describe('the result of a timer', () => {
  it('has no maximum length, except before format 10', () => {
    for (const format of [9, 10] as const) {
      const { service, send, names } = openMarket(format);
      send(['set', ['long']]);
      service.advance(100);
      assert.deepEqual([send(['count']), names()], [[format === 9 ? 0 : 1], []]);
    }
  });
});

describe('the heap of service timers', () => {
  it('returns them in order, whatever was added and cancelled, and can be rebuilt', async () => {
    const step = fc.record({
      action: fc.constantFrom('add', 'add', 'take', 'cancel'),
      key: fc.integer({ min: 0, max: 9 }),
      deadlineMs: fc.integer({ min: 0, max: 20 }),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 100 }), (steps) => {
        const timers = new Timers();
        let model: Timer[] = [];
        const next = () =>
          model.reduce((a, b) =>
            b.deadlineMs < a.deadlineMs || (b.deadlineMs === a.deadlineMs && b.id < a.id) ? b : a,
          );
        steps.forEach(({ action, key, deadlineMs }, id) => {
          const name = key < 5 ? `${key}` : undefined;
          if (action === 'add') {
            const timer = { id, name: 't', payload: new Uint8Array(0), key: name, deadlineMs, intervalMs: undefined };
            model = [...model.filter((it) => name === undefined || it.key !== name), timer];
            timers.add(timer);
          } else if (action === 'cancel') {
            model = model.filter((it) => it.key !== `${key}`);
            timers.cancel(`${key}`);
          } else if (model.length > 0) {
            const expected = next();
            model = model.filter((it) => it !== expected);
            assert.equal(timers.takeDue(20), expected);
          }
          assert.equal(timers.size, model.length);
        });
        const again = new Timers();
        for (const timer of timers) {
          again.add(timer);
        }
        assert.deepEqual([...again], [...timers]);
      }),
    );
  });
});
