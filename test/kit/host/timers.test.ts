import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type Timer, Timers } from '../../../src/kit/host/machine/timers.ts';
import { type Context, type Duration, defineService, effect } from '../../../src/kit/mod.ts';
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
    assert.equal(service.errors.length, 2);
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
