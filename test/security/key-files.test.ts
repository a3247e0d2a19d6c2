import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { containsKey, loadKeyring } from '../../src/protocol/internal.ts';
import { issue } from './keys.ts';

const KEY = issue('operator:ops');
const TEXT = `${JSON.stringify(KEY)}\r\n`;
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

describe('a key file', () => {
  it('is read in UTF-16 and base64', (t) => {
    const dir = mkdtempSync(join(tmpdir(), 'aeron-key-'));
    t.after(() => rmSync(dir, { recursive: true }));
    const path = join(dir, 'operator.key');
    for (const saved of [
      `\ufeff${TEXT}`,
      utf16(TEXT),
      utf16(`\ufeff${TEXT}`),
      utf16(`\ufeff${TEXT}`).swap16(),
      btoa(TEXT).replace(/.{76}/g, '$&\n'),
      btoa(btoa(TEXT)),
      utf16(`\ufeff${TEXT}`).toString('base64url'),
      utf16(`\ufeff${btoa(TEXT)}\r\n`),
    ]) {
      writeFileSync(path, saved);
      assert(containsKey(saved));
      assert.equal(loadKeyring(path, nativePlatform()).id, KEY.id);
    }
  });

  it('is recognized when it is damaged or embedded, unlike custom credentials', () => {
    const cut = [1, 2, 3, 50].map((start) => btoa(TEXT).slice(start, -7));
    for (const saved of [...cut, `data:\n  operator.key: ${btoa(TEXT)}\n`, Buffer.from(TEXT).toString('hex')]) {
      assert(containsKey(saved), saved);
      assert.throws(() => loadKeyring(saved, nativePlatform()), { code: 'INVALID_CREDENTIALS', message: /\(hidden\)/ });
    }
    for (const custom of ['', 'ada:secret', btoa('{"user":"ada","password":"secret"}'), 'c0ffee'.repeat(10)]) {
      assert(!containsKey(custom), custom);
    }
  });
});
