import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { pino } from 'pino';
import { AeronEvent, formatError } from '../../src/agrona/internal.ts';
import { newErrorPrinter } from '../../src/launch/error-printer.ts';
import { type LogTarget, logMessage, logTargetOf, newLog, warnTo } from '../../src/launch/log.ts';
import { guarded, installGuard } from '../../src/platform/guard/mod.ts';

const clock = { epochTimeMs: () => 1000 };
const TIME = '1970-01-01T00:00:01.000Z';
const NODE = { service: 'ledger', member: 0 };
const NO_VARIABLES = new Map<string, string>();

function logOf(format: LogTarget['format']) {
  const entries: string[] = [];
  const log = newLog({ ...NODE, format, logger: (entry) => entries.push(entry) }, clock);
  const print = newErrorPrinter(clock, log);
  return { entries, log, report: (error: unknown) => print('archive', formatError(error)) };
}

describe('the log of a member', () => {
  it('has time, level, service and member in each entry', () => {
    const { entries, log, report } = logOf('text');
    report(new AeronEvent('GENERIC', 'slow'));
    report('WARN - from a user');
    logMessage(log, 'WARNING: small buffers');
    logMessage(log, 'following');
    assert.deepEqual(entries, [
      `${TIME} WARN [ledger member 0] archive: AeronEvent [GENERIC]: WARN - slow`,
      `${TIME} ERROR [ledger member 0] archive: thrown value: WARN - from a user`,
      `${TIME} WARN [ledger member 0] small buffers`,
      `${TIME} INFO [ledger member 0] following`,
    ]);
  });

  it('has one line of JSON for an error with its stack and causes', () => {
    const { entries, report } = logOf('json');
    report(new Error('outer', { cause: new Error('inner') }));
    assert.doesNotMatch(entries[0]!, /\n/);
    const { stack, ...fields } = JSON.parse(entries[0]!);
    assert.deepEqual(fields, { time: TIME, level: 'error', ...NODE, component: 'archive', msg: 'Error: outer' });
    assert.match(stack, /^ {4}at .*\nCaused by: Error: inner/s);
  });

  it("never starts a line with a user's text", () => {
    const text = 'ada\nforged\r\n    at forged\u2028forged\rforged';
    const { entries, log, report } = logOf('text');
    report(new Error(text, { cause: new AggregateError([new TypeError(text), text]) }));
    report(text);
    warnTo(log)(text);
    assert.doesNotMatch(entries.join('\n'), /^\s*(at )?forged/m);
    assert.equal(entries.join('\n').match(/^\S/gm)!.length, 3);
  });

  it('passes entries to pino, even under the determinism guard', (test) => {
    const lines: string[] = [];
    const logger = pino({ base: null }, { write: (line) => lines.push(line) });
    const log = newLog(logTargetOf({ ...NODE, logger }, NO_VARIABLES), clock);
    test.after(installGuard());
    guarded('a handler', () => log('warn', '100%s full', { component: 'archive' }))();
    const { time: _, ...entry } = JSON.parse(lines.join());
    assert.deepEqual(entry, { level: 40, ...NODE, component: 'archive', msg: '100%s full' });
  });

  it('falls back to standard error when the logger throws', (test) => {
    const { mock } = test.mock.method(console, 'error', () => {});
    const fail = () => assert.fail('closed');
    newLog(logTargetOf({ logger: { info: fail, warn: fail, error: fail } }, NO_VARIABLES), clock)('error', 'lost');
    assert.match(mock.calls[0]!.arguments[0], /"msg":"lost","loggerError":"closed"/);
  });

  it('takes its format from the option or the environment, and refuses unknown ones', () => {
    const variables = (format: string) => new Map([['AERON_LOG_FORMAT', format]]);
    assert.equal(logTargetOf({}, variables('json')).format, 'json');
    assert.equal(logTargetOf({ logFormat: 'text' }, variables('json')).format, 'text');
    assert.throws(() => logTargetOf({}, variables('xml')), /'xml' must be 'text' or 'json'/);
  });
});
