import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { hashOfDefinition } from '../../../src/kit/code/definition/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type LogFormat, NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { defineService, Rejection, table } from '../../../src/kit/mod.ts';
import { ScriptedService } from './core-script.ts';

const documents = table((row: { id: number; text: string }) => row, { key: 'id' });
const prices = table((row: { id: number; cents: number }) => Object.assign(row, { cents: row.cents * 100 }), {
  key: 'id',
});

function fill(rows: typeof documents, count: number) {
  for (let id = 0; id < count; id++) {
    rows.insert({ id, text: 'x'.repeat(20_000) });
  }
}

const shop = (options: object = {}) =>
  defineService({
    name: 'shop',
    state: () => ({ documents, prices }),
    commands: {
      ping: () => 0,
      declared: () => documents.size,
      price: (state) => state.prices.insert({ id: state.prices.size, cents: 2 }).cents,
      closeDay(state) {
        fill(state.documents, 850);
        return state.documents.range().length;
      },
      stage(state) {
        fill(state.documents, 20);
        return state.documents.range().filter(({ id }) => state.documents.delete(id)).length;
      },
      reject() {
        throw new Rejection('NO', 'x'.repeat(200_000));
      },
      check: { input: z.array(z.string()), handle: () => 0 },
    },
    ...options,
  });

/** Each call works in the given format, and has another outcome in the next one. */
const CASES: Record<string, { format: LogFormat; call: unknown[]; options?: object; isFull?: true }> = {
  'reads a declaration': { format: 6, call: ['declared'] },
  'has a schema that changes its argument': { format: 6, call: ['price'] },
  'reads a long range': { format: 6, call: ['closeDay'] },
  'exceeds the size of the state for a moment': {
    format: 6,
    call: ['stage'],
    options: { limits: { maxStateLength: 200_000 } },
  },
  'has a long rejection': { format: 4, call: ['reject'] },
  'has many issues': { format: 4, call: ['check', Array(30).fill(1)] },
  'has a key while the memory is full': { format: 4, call: [['ping', 'key']], isFull: true },
};

describe('the strictness of a log', () => {
  for (const [name, { format, call, options, isFull }] of Object.entries(CASES)) {
    it(`decides about a call that ${name} up to format 9, and not later`, () => {
      const run = ([first, ...later]: number[], strictness?: number) => {
        const service = new ScriptedService(shop({ ...options, strictness }) as AnyService);
        service.core.useFormat(first as LogFormat);
        for (const next of later) {
          service.core.useFormat(next as LogFormat, undefined, true);
        }
        service.restart();
        service.core.isGrowthLimited = isFull === true;
        return service.call(service.open(), 1, [call])[0];
      };
      const [allowed, refused] = [run([format]), run([format + 1])];
      assert.notDeepEqual(refused, allowed);
      assert.deepEqual(run([format, 8, 9]), allowed);
      assert.deepEqual(run([9], format), allowed);
      assert.deepEqual(run([format, 9], format + 1), refused);
      assert.deepEqual(run([format + 1, 9]), refused);
      assert.deepEqual(run([format, 9, NEWEST_FORMAT]), refused);
      assert.deepEqual(run([9, NEWEST_FORMAT], format), refused);
    });
  }

  it('stays in the hash of a definition that states it', () => {
    const hashWith = (options: object) =>
      hashOfDefinition(defineService({ name: 'x', state: Object, commands: {}, ...options }) as AnyService, () => '');
    assert.deepEqual([hashWith({}), hashWith({ strictness: 7 })], [3250409013, 1460152825]);
  });

  it('is not an option of new code', () => {
    // @ts-expect-error Only stored code states it.
    assert.equal(defineService({ name: 'x', state: () => ({}), commands: {}, strictness: 8 }).name, 'x');
    assert.throws(() => shop({ strict: 8 }), { message: /has no 'strict', but: (?!.*strictness)/ });
  });
});
