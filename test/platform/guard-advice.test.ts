import assert from 'node:assert/strict';
import fs from 'node:fs';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { guarded, guardedPart, installGuard, unguarded } from '../../src/platform/guard/mod.ts';

const ADVICE: [what: string, action: () => unknown, clustered: RegExp, kit?: RegExp][] = [
  ['the time', () => Date.now(), /`cluster.time`/, /Use `ctx.now`/],
  ['a date of local parts', () => new Date(2026, 1), /Number\(timestamp\)/, /new Date\(ctx.now\)/],
  ['a date that ignores its argument', () => Reflect.apply(Date, undefined, [0]), /Date.UTC/],
  ['a random number', () => Math.random(), /Let the client send it/, /ctx.random/],
  ['a timer', () => queueMicrotask(() => {}), /cluster.scheduleTimer/, /ctx.every/],
  ['a file', () => fs.existsSync('.'), /as a message/, /ctx.publish/],
  ['the environment', () => process.env['AERON_DIR'], /send it as a message/, /pass it to a command/],
  ['a promise', () => void Promise.resolve(), /before the callback returns/, /before the handler returns/],
  ['a time zone without a locale', () => new Date(0).toLocaleString(undefined, { timeZone: 'UTC' }), /Name the locale/],
];

describe('the advice of the determinism guard', () => {
  let end: () => void;
  beforeEach(() => {
    end = installGuard();
  });
  afterEach(() => end());

  for (const [what, action, clustered, kit = clustered] of ADVICE) {
    it(`fits the kind of service that uses ${what}`, () => {
      const part = guardedPart('command buy', action);
      assert.throws(guarded('onMessage', action), clustered);
      assert.throws(guarded('onMessage', part), kit);
      assert.throws(guarded('onMessage', part), / in command buy, by /);
      part();
    });
  }

  it('is given again after unguarded code and after a handler, with a stack that begins at the call', () => {
    const { stackTraceLimit } = Error;
    const callback = guarded('onMessage', function late() {
      unguarded(Date.now);
      guardedPart('command buy', () => {})();
      Date.now();
    });
    assert.throws(callback, { stack: /^[^\n]* in onMessage, by late [^\n]*\n {4}at late / });
    assert.equal(Error.stackTraceLimit, stackTraceLimit);
  });

  it('is given for a promise only in the call that has made it', () => {
    const callback = guarded('onMessage', (makes: boolean) => void (makes && Promise.resolve()));
    assert.throws(() => callback(true), /a promise was made/);
    callback(false);
    end();
    callback(true);
  });

  it('names the line of the service below deep calls in a library, also after another service has ended twice', () => {
    const endOther = installGuard();
    endOther();
    endOther();
    const deep = Function(
      'return function deep(n) { return n ? deep(n - 1) : Date.now(); }\n//# sourceURL=/node_modules/deep.js',
    )();
    assert.throws(
      guarded('onMessage', () => deep(50)),
      /by deep .*, for .*guard-advice/,
    );
  });
});
