import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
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
