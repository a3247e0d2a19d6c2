import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import {
  AeronError,
  AeronEvent,
  AtomicBuffer,
  AtomicCounter,
  CachedEpochClock,
  countedErrorHandler,
  DistinctErrorLog,
  describeErrorLog,
  ErrorLogDescriptor,
  ErrorLogReader,
  formatError,
  loggingErrorHandler,
  withoutNumbers,
} from '../../src/agrona/internal.ts';

interface Entry {
  readonly count: number;
  readonly firstMs: number;
  readonly lastMs: number;
  readonly text: string;
}

const readLog = (buffer: AtomicBuffer, sinceMs?: number): Entry[] => {
  const entries: Entry[] = [];
  const consumer = (count: number, firstMs: number, lastMs: number, text: string) => {
    entries.push({ count, firstMs, lastMs, text });
  };
  assert.equal(ErrorLogReader.read(buffer, consumer, sinceMs), entries.length);
  return entries;
};

const logOf = (length = 8192) => {
  const buffer = AtomicBuffer.allocate(length);
  const clock = new CachedEpochClock();
  return { buffer, clock, log: new DistinctErrorLog(buffer, clock) };
};

const errorAt = (message: string, cause?: unknown) => new Error(message, { cause });

describe('DistinctErrorLog', () => {
  it('records an error once, with the number of occurrences and their first and last times', () => {
    const { buffer, clock, log } = logOf();
    assert.equal(ErrorLogReader.hasErrors(buffer), false);
    for (const timeMs of [1_000, 2_000, 3_000]) {
      clock.update(timeMs);
      assert.equal(log.record(errorAt('again')), true);
    }
    assert.equal(ErrorLogReader.hasErrors(buffer), true);
    const [entry, ...rest] = readLog(buffer);
    assert.deepEqual(rest, []);
    assert.deepEqual({ ...entry, text: undefined }, { count: 3, firstMs: 1_000, lastMs: 3_000, text: undefined });
    assert.match(entry!.text, /^Error: again\n\s+at .*error-log\.test/);
  });

  it('records a warning as one line that says so, without a stack', () => {
    const { buffer, log } = logOf();
    log.record(new AeronEvent('CLOSED', 'the stream has gone'));
    assert.equal(readLog(buffer)[0]!.text, 'AeronEvent [CLOSED]: WARN - the stream has gone');
  });

  it('distinguishes errors by message, class, place and cause', () => {
    const { buffer, log } = logOf(64 * 1024);
    log.record(errorAt('one'));
    log.record(errorAt('two'));
    log.record(errorAt('one', errorAt('the cause')));
    log.record(new TypeError('one'));
    log.record(new Error('one'));
    log.record('just text');
    log.record(undefined);
    assert.equal(readLog(buffer).length, 7);
    assert.ok(readLog(buffer).every(({ count }) => count === 1));
  });

  it('refuses new errors when it is full, and still counts known ones', () => {
    const { buffer, log } = logOf(1024);
    const first = errorAt('fits');
    assert.equal(log.record(first), true);
    assert.equal(log.record(errorAt('x'.repeat(1024))), false);
    assert.equal(log.record(first), true);
    assert.deepEqual(
      readLog(buffer).map(({ count }) => count),
      [2],
    );
  });

  it('has one record for errors that differ only in numbers, such as the ports of clients', () => {
    const { buffer, log } = logOf(64 * 1024);
    const rejected = (text: string) => log.record(new AeronEvent('CLOSED', text));
    for (let i = 10; i < 60; i++) {
      rejected(`session ${i} of aeron:udp?endpoint=10.0.${i}.7:${40_000 + i} was rejected`);
      rejected(`session ${i} of aeron:udp?endpoint=[2001:db8::${i}:beef]:${40_000 + i} was rejected`);
    }
    rejected('member 1 does not answer');
    rejected('member 2 does not answer');
    assert.deepEqual(
      readLog(buffer).map(({ count, text }) => `${count} ${text.replace(/^.* - /, '')}`),
      [
        '50 session 10 of aeron:udp?endpoint=10.0.10.7:40010 was rejected',
        '50 session 10 of aeron:udp?endpoint=[2001:db8::10:beef]:40010 was rejected',
        '1 member 1 does not answer',
        '1 member 2 does not answer',
      ],
    );
  });

  it('does not hang at errors with very many line breaks', () => {
    const text = '\n'.repeat(2_000_000);
    assert.equal(withoutNumbers(`${text}12`), `${text}#`);
  });

  it('distinguishes errors that were thrown in different lines of one function', () => {
    const { buffer, log } = logOf();
    log.record(new Error('here'));
    log.record(new Error('here'));
    assert.equal(readLog(buffer).length, 2);
  });

  it('records up to a hundred messages of one kind, and counts further ones with the last of them', () => {
    const { buffer, log } = logOf(256 * 1024);
    const madeUp = (i: number) => errorAt(`made up ${'x'.repeat(i)}`);
    for (let i = 0; i < 500; i++) {
      assert.equal(log.record(madeUp(i)), true);
    }
    log.record(madeUp(3));
    log.record(errorAt('of another place'));
    const entries = readLog(buffer);
    assert.equal(entries.length, 102);
    assert.deepEqual(
      entries.map(({ count }) => count).filter((count) => count > 1),
      [401],
    );
    assert.match(entries[99]!.text, /^Error: made up x{99}\n/);
  });

  it('reserves space for new kinds of errors, however many and long the messages of one kind are', () => {
    const { buffer, log } = logOf(64 * 1024);
    for (let i = 0; i < 100; i++) {
      // Short messages fill what is left after the long ones.
      log.record(errorAt('made up '.repeat(i < 10 ? 10_000 + i : 50 + i)));
    }
    assert.equal(log.record(new TypeError('of another kind')), true);
    assert.match(readLog(buffer).at(-1)!.text, /^TypeError: of another kind/);
    assert(readLog(buffer).every(({ text }) => text.length <= 16 * 1024));
  });

  it('reports once for each kind of error that the log is full', () => {
    const { log } = logOf(64);
    const answers = Array.from({ length: 3 }, (_, i) => log.record(errorAt(`without room ${i}`)));
    assert.deepEqual(answers, [false, true, true]);
    assert.equal(log.record(errorAt('another')), false);
  });

  it('fills its buffer to the last byte', () => {
    const thrown = 'x';
    const length = ErrorLogDescriptor.ENCODED_ERROR_OFFSET + formatError(thrown).length;
    assert.equal(logOf(length).log.record(thrown), true);
    assert.equal(logOf(length - 1).log.record(thrown), false);
  });

  it('gives readers only the errors since a given time', () => {
    const { buffer, clock, log } = logOf();
    clock.update(1_000);
    log.record('old');
    clock.update(2_000);
    log.record('new');
    assert.deepEqual(
      readLog(buffer, 1_001).map(({ text }) => text),
      ['thrown value: new'],
    );
  });
});

describe('ErrorLogReader', () => {
  it('never reads beyond a damaged log', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 256, maxLength: 256 }), fc.integer(), (bytes, length) => {
        const buffer = AtomicBuffer.copyOf(bytes);
        buffer.putInt32(0, length);
        for (const { text } of readLog(buffer)) {
          assert.ok(text.length <= 256);
        }
      }),
    );
    assert.deepEqual(readLog(AtomicBuffer.allocate(0)), []);
    assert.equal(ErrorLogReader.hasErrors(AtomicBuffer.allocate(0)), false);
  });
});

describe('the errors of a previous owner', () => {
  it('are saved whatever they contain: an invalid time, control characters for a terminal', () => {
    const { buffer, log } = logOf();
    log.record('seen');
    buffer.putInt64(ErrorLogDescriptor.FIRST_OBSERVATION_TIMESTAMP_OFFSET, Number.MAX_SAFE_INTEGER);
    buffer.putBytes(ErrorLogDescriptor.ENCODED_ERROR_OFFSET, AtomicBuffer.ofString('\x1b[2J'), 0, 4);
    const { text, observations } = describeErrorLog(buffer);
    assert.equal(observations, 1);
    assert.match(text, /1 observations from 9007199254740991 to 1970-01-01 00:00:00\.000\+0000 for:\n\\x1b\[2J/);
  });
});

describe('formatError', () => {
  it('shows class, code, message and causes', () => {
    const text = formatError(new AeronError('GENERIC', 'what went wrong', { cause: new TypeError('because') }));
    assert.match(text, /^AeronError \[GENERIC\]: what went wrong\n\s+at /);
    assert.match(text, /\nCaused by: TypeError: because\n/);
  });

  it('escapes control characters and line breaks', () => {
    const channel = 'aeron:udp?alias=\x1b[2J\nAeronError [FORGED]: \u202ebackwards';
    const text = formatError(new AeronError('INVALID_CHANNEL', `channel=${channel}`));
    assert.match(text, /^.*alias=\\x1b\[2J\\x0aAeronError \[FORGED\]: \\u202ebackwards\n/);
    assert.match(formatError(new Error('one\n\ttwo\x07')), /one\\x0a\\x09two\\x07\n/);
  });

  it('shows every error of an aggregate', () => {
    const text = formatError(new AggregateError([new Error('first'), 'second'], 'both'));
    assert.match(text, /AggregateError: both[\s\S]*Suppressed: Error: first[\s\S]*Suppressed: thrown value: second/);
  });

  it('accepts any value that can be thrown', () => {
    const circular = new Error('turn');
    circular.cause = circular;
    const hostile = Object.create(null);
    for (const thrown of [undefined, null, 5, 'text', {}, hostile, Symbol('s'), circular]) {
      assert.equal(typeof formatError(thrown), 'string');
    }
  });
});

describe('error handlers', () => {
  it('record and count errors, and pass on those for which the log is full', () => {
    const { buffer, log } = logOf(512);
    const counter = new AtomicCounter(AtomicBuffer.allocate(128), 0);
    const overflow: string[] = [];
    const handler = countedErrorHandler(
      loggingErrorHandler(log, (text) => overflow.push(text)),
      counter,
    );
    handler('small');
    handler(new Error('y'.repeat(600)));
    assert.equal(readLog(buffer).length, 1);
    assert.equal(overflow.length, 1);
    assert.match(overflow[0]!, /error log is full\nError: yyy/);
    assert.equal(counter.get(), 2);
    counter.close();
    handler('small');
    assert.equal(counter.get(), 2);
  });
});
