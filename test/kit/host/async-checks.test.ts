import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { z } from 'zod';
import { defineService } from '../../../src/kit/mod.ts';
import { ScriptedService } from './core-script.ts';

const failNow = async () => assert.fail('at once');
const failLater = () => nextTurn().then(() => assert.fail('later'));

it('leaves no unhandled rejection when an asynchronous check throws without the guard', async () => {
  const text = z.string();
  for (const input of [text.refine(failNow), text.refine(failLater).refine(failNow), text.transform(failLater)]) {
    const script = new ScriptedService(
      defineService({ name: 'checks', state: () => ({}), commands: { check: { input, handle() {} } } }),
    );
    assert.match(JSON.stringify(script.call(script.open(), 1, [['check', 'a']])), /ASYNC_CALLBACK/);
    await nextTurn(); // The test runner reports unhandled rejections as failures.
  }
});
