import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { AeronError, ERROR_CODES, PlatformError } from '../../src/platform/mod.ts';

describe('error codes', () => {
  it('begin with the adjective, as in INVALID_SNAPSHOT', () => {
    const reversed = Object.keys(ERROR_CODES).filter((code) =>
      /_(ACTIVE|CORRUPT|DAMAGED|DUPLICATE|INVALID|MISSING|UNKNOWN)$/.test(code),
    );
    assert.deepEqual(reversed, []);
  });

  it('are in alphabetical order', () => {
    const codes = Object.keys(ERROR_CODES);
    assert.deepEqual(codes, [...codes].sort());
  });

  it('can be defined by a program', () => {
    class AuctionError extends AeronError<'BID_TOO_LOW'> {}
    const error = new AuctionError('BID_TOO_LOW', 'a bid of 7 is below the highest of 9');
    assert(AeronError.is(error as unknown));
    assert.equal(error.code, 'BID_TOO_LOW');
  });

  it('can be defined by a program without a declaration in its types', () => {
    class LotError extends AeronError {
      constructor() {
        super('NO_SUCH_LOT', 'there is no lot 7');
      }
    }
    assert.equal(new LotError().code === 'NO_SUCH_LOT', true);
  });

  it('are found by their names', () => {
    const error: unknown = new AeronError('ACTIVE_MARK_FILE', 'in use');
    assert(AeronError.hasCode(error, 'ACTIVE_MARK_FILE'));
    assert(!AeronError.hasCode(error, 'INVALID_MARK_FILE'));
    assert(!AeronError.hasCode(new Error('in use'), 'ACTIVE_MARK_FILE'));
    // @ts-expect-error
    assert(!AeronError.hasCode(error, 'toString'));
  });

  it('can be looked up by a program with the cause and the remedy that the manual has', () => {
    const page = readFileSync(new URL('../../../docs/reference/errors.md', import.meta.url), 'utf8');
    const rows = [...page.split('\n## ')[0]!.matchAll(/^\| `(\w+)` \| (.+) \| (.+) \|$/gm)];
    assert.deepEqual(ERROR_CODES, Object.fromEntries(rows.map(([, code, ...texts]) => [code, texts])));
  });

  it('tell a full disk from other errors of the system, and no other value has one', () => {
    const errors = ['ENOSPC', 'EDQUOT', 'EIO'].map((code) => new PlatformError(code, 'write', ''));
    assert.deepEqual(
      errors.map(({ name, isDiskFull }) => `${name} ${isDiskFull}`),
      ['PlatformError true', 'PlatformError true', 'PlatformError false'],
    );
    assert.deepEqual([null, undefined, 'EIO', { code: 'EIO' }].filter(AeronError.is), []);
  });
});
