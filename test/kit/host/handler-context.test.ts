import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SeededRandom } from '../../../src/kit/host/machine/random.ts';
import { type Context, defineService } from '../../../src/kit/mod.ts';
import { ScriptedService } from './core-script.ts';

let kept: Context | undefined;
const dice = defineService({
  name: 'dice',
  state: () => ({}),
  commands: {
    roll: (_state, _input, context) => [context.random(), context.random()],
    who: (_state, _input, context) => [context.now, context.caller?.clientId, context.caller?.principal.length],
    keep(_state, _input, context) {
      kept = context;
    },
  },
  timers: { tick() {} },
});

describe('the context of a service handler', () => {
  it('has random numbers that are the same on all members, and others for each call', () => {
    const [a, b] = [new ScriptedService(dice), new ScriptedService(dice)].map((service) => {
      const id = service.open();
      return [...service.call(id, 1, [['roll'], ['roll']]), ...service.call(id, 3, [['roll']])] as number[][];
    });
    assert.deepEqual(a, b);
    assert.equal(new Set(a!.flatMap((answer) => answer[2])).size, 6);
  });

  it('has the random numbers of earlier releases, whose members apply the same log', () => {
    const service = new ScriptedService(dice);
    service.position = 5 * 2 ** 32;
    assert.deepEqual(service.call(service.open(), 1, [['roll'], ['roll']]), [
      [1, 0, [0.8597557820619669, 0.8499905471688554]],
      [2, 0, [0.3905415775005646, 0.3959131632889016]],
    ]);
  });

  it('has the time and the caller', () => {
    const service = new ScriptedService(dice);
    const id = service.open();
    assert.deepEqual(service.call(id, 1, [['who']]), [[1, 0, [service.nowMs, id, 0]]]);
  });

  it('cannot be used after the handler has returned', () => {
    const service = new ScriptedService(dice);
    service.call(service.open(), 1, [['keep']]);
    assert.throws(() => kept!.after(5, 'tick'), { code: 'STALE_STATE' });
    assert.throws(() => kept!.publish('news', 5), { code: 'STALE_STATE' });
    assert.equal(service.core.timers.size + service.core.topics.size, 0);
  });
});

describe('random numbers of the context', () => {
  it('are evenly distributed from 0 to 1, also for consecutive seeds', () => {
    const buckets = new Array(10).fill(0);
    for (let seed = 0; seed < 10_000; seed++) {
      buckets[Math.floor(new SeededRandom(seed * 64, 0, 0).next() * 10)]++;
    }
    for (const count of buckets) {
      assert(Math.abs(count - 1000) < 150, `${buckets}`);
    }
  });
});
