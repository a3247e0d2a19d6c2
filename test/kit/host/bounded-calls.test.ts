import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { z } from 'zod';
import { decode, encode, type LogFormat, unorderedHashOf } from '../../../src/kit/encoding/mod.ts';
import type { Answers, Question } from '../../../src/kit/host/machine/answers.ts';
import { ServiceCore } from '../../../src/kit/host/machine/service-core.ts';
import { continueIn } from '../../../src/kit/host/machine/snapshot.ts';
import { encodeSnapshot } from '../../../src/kit/host/mod.ts';
import { defineService, Rejection } from '../../../src/kit/mod.ts';
import { ScriptedService } from './core-script.ts';

const refuse = (details: unknown): boolean => {
  throw new Rejection('REFUSED', details);
};
const notes = defineService({
  name: 'notes',
  state: () => ({ all: [] as unknown[] }),
  commands: {
    add: (state, note: unknown) => state.all.push(note),
    draw: (state, _input: undefined, context) => state.all.push(context.random()),
    drop: (state) => void state.all.pop(),
    echo: (_state, value: unknown) => value,
    refuse: (_state, details: unknown) => refuse(details),
    upload: { input: z.record(z.string(), z.number()), handle() {} },
    convert: { input: z.string().transform((text) => BigInt(text)), handle: (_state, amount) => amount },
    check: { input: z.string().refine(refuse), handle() {} },
    checkLater: { input: z.string().refine(async () => true), handle() {} },
  },
  queries: { all: (state) => state.all },
});
const SENDER = { id: 1, encodedPrincipal: new Uint8Array() };
const IGNORED: Answers = { sendResults() {}, sendResumeFrom() {}, sendClientUnknown() {} };
const newCore = (format?: LogFormat) => new ServiceCore(notes, notes.state(), assert.fail, format);
const at = (position: number, nowMs = 1000) => ({ position, nowMs, isLeader: true });

function inFormat(format: LogFormat) {
  const script = new ScriptedService(notes);
  script.core.useFormat(format);
  const client = script.open();
  let sequence = 0;
  /** Returns the result, or the code and the details of the error. */
  const call = (name: unknown, input?: unknown) =>
    (script.call(client, ++sequence, [[name, input]], sequence - 1)[0] as unknown[])[2];
  return {
    core: script.core,
    errors: script.errors,
    call,
    error: (name: unknown, input?: unknown) => call(name, input) as [string, unknown[]],
  };
}

describe('Log format 5', () => {
  it('stores a bounded outcome for any invalid input, rejection or unknown name, while format 4 replays as before', () => {
    const rows = Object.fromEntries(Array.from({ length: 300 }, (_, row) => [`${'k'.repeat(1000)}${row}`, 'text']));
    const long = 'x'.repeat(200_000);
    for (const [name, input, code] of [
      ['upload', rows, 'INVALID_INPUT'],
      ['refuse', long, 'REFUSED'],
      [long, 0, 'UNKNOWN_CALL'],
    ]) {
      const [old, bounded] = [inFormat(4), inFormat(5)];
      assert.deepEqual(
        [old, bounded].map(({ error }) => error([name, 'key'], input)[0]),
        [code, code],
      );
      assert(old.core.dataLength > 200_000 && bounded.core.dataLength < 20_000);
    }
  });

  it('treats an error in a check of zod like one in the handler', () => {
    const { call, error, errors } = inFormat(5);
    assert.equal(error('convert', '12.50')[0], 'HANDLER_FAILED');
    assert.match(errors[0]!, /Cannot convert 12.50/);
    assert.deepEqual(
      [call('convert', '12'), error('check', 'a'), error('checkLater', 'a')[0]],
      [12n, ['REFUSED', 'a'], 'ASYNC_CALLBACK'],
    );
    assert.equal(inFormat(4).error('check', 'a')[0], 'ASYNC_CALLBACK');
  });

  it('recognises a keyed call whose properties are reordered, and keys from before the switch', () => {
    const { core, call, error } = inFormat(4);
    const [first, reordered] = [
      { b: [{ y: 1, x: 2 }], a: 0 },
      { a: 0, b: [{ x: 2, y: 1 }] },
    ];
    assert.deepEqual([call(['add', 'old'], first), error(['add', 'old'], reordered)[0]], [1, 'IDEMPOTENCY_KEY_REUSED']);
    core.useFormat(5);
    assert.deepEqual(
      [call(['add', 'old'], first), call(['add', 'new'], first), call(['add', 'new'], reordered)],
      [1, 2, 2],
    );
    const different = [
      { x: 1, y: 2 },
      { x: 2, y: 1 },
      [1, 2],
      [2, 1],
      [[1], 2],
      [[1, 2]],
      new Set([1, 2]),
      new Map([[1, 2]]),
    ];
    assert.equal(new Set(different.map((value) => unorderedHashOf(value, 0))).size, different.length);
  });

  it('stores no new key or long result while memory is full, unless the call frees as much', () => {
    const { core, call, error } = inFormat(5);
    call(['add', 'known'], 'x'.repeat(1000));
    core.isGrowthLimited = true;
    for (const [name, input] of [
      [['echo', 'a'], 1],
      [['refuse', 'b'], 1],
      ['echo', 'x'.repeat(2000)],
    ]) {
      assert.equal(error(name, input)[0], 'MEMORY_FULL');
    }
    assert.deepEqual(
      [call(['add', 'known'], 'x'.repeat(1000)), call('echo', 7), call(['drop', 'c']), core.keys.size],
      [1, 7, undefined, 2],
    );
    const old = inFormat(4);
    old.core.isGrowthLimited = true;
    assert.equal(old.call(['echo', 'a'], 1), 1);
  });

  it('deletes small values with keys while memory is full, within a reserve that expired keys refill', () => {
    const { core, call, error } = inFormat(5);
    for (let i = 0; i < 6000; i++) {
      call('add', i);
    }
    core.isGrowthLimited = true;
    let dropped = 0;
    while (call(['drop', `aeron-slot:${dropped}:1`]) === undefined) {
      dropped++;
    }
    assert(dropped > 4900 && dropped < 5100, `${dropped}`);
    assert.deepEqual(
      [error(['drop', 'next'])[0], call(['drop', 'aeron-slot:0:1']), call('drop')],
      ['MEMORY_FULL', undefined, undefined],
    );
    assert.equal(continueIn(newCore(), core).keyReserveEnd, 2 * 1024 * 1024);
    core.keys.expire(Infinity);
    assert.equal(call(['drop', 'next']), undefined);
    assert.deepEqual(core.state.raw, { all: Array.from({ length: 6000 - dropped - 2 }, (_, i) => i) });
  });

  it('gives different ids to clients that open at the same position of two timelines', () => {
    const ids = (format: LogFormat) =>
      new Set([1000, 1001].map((nowMs) => newCore(format).openClient(SENDER, at(640, nowMs))));
    assert.deepEqual([[...ids(4)], ids(5).size], [[640], 2]);
  });
});

describe('The queries of one message', () => {
  it('have the same results in a copy as in the member, and leave the copy equal to it', async () => {
    const calls = fc.array(fc.constantFrom<unknown[]>(['draw'], [['draw', 'key']], ['drop'], ['refuse'], ['all']), {
      maxLength: 12,
    });
    await fc.assert(
      fc.property(calls, (calls) => {
        const [member, copy] = [newCore(), newCore()];
        copy.openClient(SENDER, at(64));
        const batch = {
          clientId: member.openClient(SENDER, at(64)),
          firstSequence: 1,
          acknowledged: 0,
          calls,
          payload: encode(calls),
        };
        const asked: Array<[Question, unknown]> = [];
        const query = (question: Question) => {
          asked.push([question, structuredClone(member.state.raw)]);
          return false;
        };
        member.call(batch, SENDER, at(128), { ...IGNORED, query });
        for (const [question, state] of asked) {
          assert.deepEqual({ all: (decode(copy.ask(question, at(128))) as unknown[])[1] }, state);
          assert.equal(copy.state.hash, question.stateHash);
        }
        copy.call(batch, SENDER, { ...at(128), isLeader: false }, IGNORED);
        assert.deepEqual(encodeSnapshot(copy), encodeSnapshot(member));
      }),
      { seed: 1 },
    );
  });

  it('are answered in parts, so that their results do not pile up', () => {
    const core = newCore();
    const calls = [['add', 'x'.repeat(100_000)], ...new Array(30).fill(['all'])];
    const counts: number[] = [];
    const batch = { clientId: core.openClient(SENDER, at(64)), firstSequence: 1, acknowledged: 0, calls };
    core.call(batch, SENDER, at(128), { ...IGNORED, sendResults: (_id, _first, { length }) => counts.push(length) });
    assert.deepEqual(counts, [4, ...new Array(9).fill(3)]);
  });
});
