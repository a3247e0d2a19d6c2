import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { describe, it } from 'node:test';
import * as z from 'zod';
import { defineService, table } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';

// Jest and Vitest use this package.
const fakeTimers = createRequire(import.meta.url)('@sinonjs/fake-timers');

const diary = defineService({
  name: 'diary',
  state: () => ({ days: [new Date(5)], rows: table(z.object({ at: z.date() }), { key: 'at' }) }),
  commands: {
    add(state, given: Date, ctx) {
      state.days[0]!.setTime(state.days[0]!.getTime() + 1);
      state.days.push(new Date(ctx.now), given);
      return state.rows.insert({ at: given }).at;
    },
    cheat: () => Date.now(),
  },
  queries: { times: (state) => [...state.days, ...state.rows.range().map(({ at }) => at)].map(Number) },
});

describe('The fake timers of a test', () => {
  it('leave dates usable in inputs, state, rows and results, before and after', () => {
    const mock = mockCluster(diary);
    const clock = fakeTimers.install({ toFake: ['Date'] });
    try {
      assert.deepEqual(mock.add(new Date(100)), new Date(100));
    } finally {
      clock.uninstall();
    }
    mock.add(new Date(200));
    assert.deepEqual(mock.times(), [7, mock.now, 100, mock.now, 200, 100, 200]);
  });

  it('do not make another subclass of Date plain data', () => {
    class Day extends Date {}
    assert.throws(() => mockCluster(diary).add(new Day(1)), /an instance of Day/);
  });
});
