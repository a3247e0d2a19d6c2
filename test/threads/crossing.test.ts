import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import vm from 'node:vm';
import { AeronError } from '../../src/agrona/mod.ts';
import { type Callback, describeError, errorOf, received, sendable } from '../../src/threads/mod.ts';

/** Makes a value as a test in Jest does: its classes are not those of this file. */
const foreign = (expression: string) => vm.runInNewContext(`(${expression})`, { URL, structuredClone });

describe('Launch options that are sent to the thread of a node', () => {
  it('may have been made in another vm context', () => {
    const callbacks: Callback[] = [];
    const options = foreign(`{
      driver: { mtuLength: 1408, names: ['a', 'b'], nothing: null, bare: Object.create(null) },
      services: [{ serviceModule: 'file:///s.js', serviceArguments: [new Map([[1, new Set([2n])]]), new Date(3)] }],
      errorHandler: () => {},
    }`);
    const there = received(structuredClone(sendable(options, callbacks)), () => {});
    assert.equal(callbacks.length, 1);
    assert.deepEqual(there.driver, { mtuLength: 1408, names: ['a', 'b'], nothing: null, bare: {} });
    assert.deepEqual(there.services[0].serviceArguments, [new Map([[1, new Set([2n])]]), new Date(3)]);
  });

  for (const value of ['new Map()', 'new Date()', 'new (class Limits {})()', 'new Uint8Array(1)', '/x/', '() => 1']) {
    it(`are refused when they contain ${value}, also of another vm context`, () => {
      for (const made of [foreign(value), vm.runInThisContext(`(${value})`)]) {
        assert.throws(() => sendable({ driver: { limit: made } }, []), {
          code: 'CONFIGURATION',
          message: /option driver\.limit cannot be sent/,
        });
      }
    });
  }

  it('include errors of another vm context with message, stack and cause', () => {
    const error = foreign(`new RangeError('too long', { cause: new TypeError('no text') })`);
    const there = errorOf(structuredClone(describeError(error)));
    assert.equal(there.message, 'too long');
    assert.equal(there.stack, error.stack);
    assert.equal((there.cause as Error).message, 'no text');
  });

  it('include AeronErrors of another vm context with their code', () => {
    const error = foreign(
      `Object.assign(new Error('in use'), { code: 'ACTIVE_DRIVER', [Symbol.for('aeron-ts.error')]: true })`,
    );
    assert.equal(describeError(error).code, 'ACTIVE_DRIVER');
    assert(AeronError.hasCode(error, 'ACTIVE_DRIVER'));
  });
});
