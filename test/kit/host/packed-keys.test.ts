import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { keyDigest } from '../../../src/kit/encoding/key-digest.ts';
import { encode, type LogFormat, OutcomeCode } from '../../../src/kit/encoding/mod.ts';
import { UNKNOWN_OUTCOME } from '../../../src/kit/host/machine/outcome-encoding.ts';
import { PackedKeys, type StoredCall } from '../../../src/kit/host/machine/packed-keys.ts';
import { continueIn } from '../../../src/kit/host/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { ScriptedService } from './core-script.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: { add: (state) => ++state.count },
  limits: { keyTimeoutMs: 1000, maxKeysLength: 1200 },
});

function inFormat(format: LogFormat) {
  const script = new ScriptedService(counter);
  script.core.useFormat(format);
  /** Returns undefined for a refusal. */
  const add = (key: string) => {
    const [, code, result] = script.call(script.open(), 1, [[['add', key]]])[0] as unknown[];
    return code === OutcomeCode.RESULT ? result : undefined;
  };
  return { script, add };
}

describe('explicit idempotency keys in log format 5', () => {
  it('are identified by SHA-256', () => {
    for (let length = 0; length < 140; length++) {
      const key = 'aé\ud800\0\uffff'.repeat(28).slice(0, length);
      const expected = createHash('sha256').update(Buffer.from(key, 'utf16le').swap16()).digest();
      assert.deepEqual(
        keyDigest(key),
        new Int32Array(8).map((_, i) => expected.readInt32BE(4 * i)),
      );
    }
  });

  it('behave like a Map, need no more memory than is counted, and have the same bytes after a restart', async () => {
    const step = fc.record({
      lengths: fc.array(fc.constantFrom(1, 2, 3, 9, 30, 700, 32_719, 65_487, 70_000), { maxLength: 20 }),
      keyAge: fc.nat(20),
      outcomeAge: fc.nat(20),
    });
    const property = fc.property(fc.array(step, { minLength: 12 }), (steps) => {
      const model = new Map<string, StoredCall | undefined>();
      const running = new PackedKeys();
      let restarted = new PackedKeys();
      for (const [timeMs, { lengths, keyAge, outcomeAge }] of steps.entries()) {
        for (const length of lengths) {
          const key = `${model.size}`;
          const call = { callHash: ~model.size, timeMs, outcome: new Uint8Array(length).fill(model.size) };
          model.set(key, call);
          for (const keys of [running, restarted]) keys.add(key, call);
        }
        for (const keys of [running, restarted]) {
          keys.expire(timeMs - keyAge, Infinity);
          keys.eraseOutcomes(timeMs - outcomeAge);
        }
        for (const [key, call] of model) {
          if (call && call.timeMs <= timeMs - outcomeAge) call.outcome = UNKNOWN_OUTCOME;
          if (call && call.timeMs <= timeMs - keyAge) model.set(key, undefined);
          assert.deepEqual(running.get(key), model.get(key));
        }
        restarted = restarted.size === 0 ? new PackedKeys() : restarted.copy();
        assert.deepEqual(restarted.snapshot(), running.snapshot());
        const inner = running.snapshot().pages.slice(1, -1);
        assert.ok(inner.reduce((sum, { buffer }) => sum + buffer.byteLength, 0) <= running.length);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 12 });
  });

  it('are found after terabytes of earlier keys', () => {
    const keys = new PackedKeys({ ...new PackedKeys().snapshot(), oldest: 2 ** 42 - 2 ** 16 });
    const all = Array.from({ length: 4000 }, (_, i) => i);
    for (const i of all) keys.add(`${i}`, { callHash: i, timeMs: i, outcome: encode(i) });
    keys.expire(Infinity, 1500);
    assert.deepEqual(
      all.flatMap((i) => keys.get(`${i}`)?.callHash ?? []),
      all.slice(1500),
    );
  });

  it('leave no expired result in a snapshot', () => {
    const keys = new PackedKeys();
    const texts = ['expired', 'erased', 'kept'];
    for (const [timeMs, text] of texts.entries()) keys.add(text, { callHash: 0, timeMs, outcome: Buffer.from(text) });
    keys.expire(0, Infinity);
    keys.eraseOutcomes(1);
    assert.deepEqual(
      texts.filter((text) => Buffer.concat(keys.snapshot().pages).includes(text)),
      ['kept'],
    );
  });

  it('fill the limit later than in format 4, whatever their length', () => {
    const accepted = ([4, 5] as const).map((format) => {
      const { add } = inFormat(format);
      return Array.from({ length: 30 }, (_, i) => add(`${i}`.padEnd(255))).filter(Boolean).length;
    });
    assert.deepEqual(accepted, [2, 21]);
  });

  it('deduplicate beside keys of format 4, through a restart, each until its own timeout', () => {
    const { script, add } = inFormat(4);
    add('old');
    script.advance(500);
    script.core.useFormat(5);
    add('new');
    const { length } = script.core.keys;
    script.restart();
    assert.deepEqual([add('old'), add('new'), script.core.keys.length], [1, 2, length]);
    script.advance(500);
    assert.deepEqual([add('old'), add('new')], [3, 2]);
  });

  it('are copied to a new version of the service', () => {
    const [old, next] = [inFormat(5), inFormat(5)];
    old.add('a');
    old.add('b');
    continueIn(next.script.core, old.script.core);
    old.script.core.keys.expire(Infinity);
    assert.deepEqual([next.add('b'), next.add('a')], [2, 1]);
  });
});
