import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { type LogFormat, OutcomeCode, slotKey } from '../../../src/kit/encoding/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { ScriptedService } from '../host/core-script.ts';
import { SimulatedService } from '../simulated-service.ts';
import { board } from './board.ts';
import { keepRunning, listen } from './gateways.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: { add: (state) => ++state.count, check: ({ count }) => count || assert.fail('zero') },
});

function scripted(format: LogFormat = 5) {
  const script = new ScriptedService(counter);
  script.core.useFormat(format);
  const client = script.open();
  let sequence = 0;
  const call = (key: string, name = 'add') =>
    (script.call(client, ++sequence, [[[name, key]]], sequence - 1)[0] as unknown[]).slice(1);
  return { script, call };
}

describe('automatic idempotency keys', () => {
  it('apply no call twice, however late its duplicate, across snapshots and the switch of the log format', async () => {
    const steps = fc.array(fc.tuple(fc.constantFrom('a', 'b'), fc.integer({ min: 1, max: 12 }), fc.boolean()), {
      minLength: 20,
    });
    const property = fc.property(steps, fc.nat(10), (calls, switchAt) => {
      const [running, restarted] = [scripted(4), scripted(4)];
      const results = new Map<string, unknown>();
      for (const [i, [slot, sequence, restarts]] of calls.entries()) {
        for (const { script } of i === switchAt ? [running, restarted] : []) script.core.useFormat(5);
        if (restarts) restarted.script.restart();
        const key = slotKey(slot, sequence, false);
        const [code, result] = running.call(key);
        restarted.call(key);
        if (code === OutcomeCode.RESULT) {
          assert.equal(result, results.get(key) ?? results.size + 1);
          results.set(key, result);
        } else {
          assert.equal(code, OutcomeCode.UNKNOWN);
          assert.ok(i >= switchAt && calls.slice(0, i).some(([other, later]) => other === slot && later > sequence));
        }
      }
      assert.deepEqual([...restarted.script.core.keys], [...running.script.core.keys]);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });

  it('keep one outcome for each slot, which expires like others', () => {
    const { script, call } = scripted();
    call('explicit');
    for (let i = 1; i <= 1000; i++) call(slotKey(`${i % 3}`, i, false));
    assert.deepEqual([script.core.keys.size, call('explicit')], [4, [OutcomeCode.RESULT, 1]]);
    script.core.keys.expire(script.nowMs + counter.limits.keyTimeoutMs);
    assert.equal(script.core.keys.length, 0);
  });

  it('do not let an ordered call that has failed succeed after later ones', () => {
    const { call } = scripted();
    const check = () => [true, false].map((isOrdered) => call(slotKey('a', 1, isOrdered), 'check')[0]);
    check();
    call('later');
    assert.deepEqual(check(), [OutcomeCode.FAILURE, OutcomeCode.RESULT]);
  });

  it('let both clients make more commands than the service has room for keys', async (test) => {
    const service = new SimulatedService(
      { ...board, limits: { ...board.limits, maxKeysLength: 8000 } },
      { seed: 1, memberCount: 1 },
    );
    const gateway = await listen(test, await service.connect<typeof board>());
    test.after(keepRunning(service));
    const sent: Array<Parameters<typeof fetch>> = [];
    const overHttp = httpClient<typeof board>(gateway.url, {
      fetch(url, init) {
        sent.push([url, { ...init, signal: null }]);
        return fetch(url, init);
      },
    });
    for (const client of [gateway.client(), overHttp]) {
      for (let round = 0; round < 10; round++) {
        await Promise.all([1, 2, 3, 4, 5].map((item) => client.append(['a', item])));
      }
    }
    assert.match(await (await fetch(...sent[0]!)).text(), /RESULT_FORGOTTEN/);
    assert.equal((await overHttp.items('a')).length, 100);
  });
});
