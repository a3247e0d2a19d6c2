import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { loadRelease, MAX_RELEASE_LENGTH, packRelease, parseRelease } from '../../../src/kit/code/release/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { collectGarbage } from '../../collect-garbage.ts';

const SERVICE =
  "exports.shop = require('aeron-ts/kit').defineService({ name: 'shop', state: () => data, commands: {} });";
const pack = (code: string, mappings = '') =>
  packRelease({ name: 'shop', version: 1, code, map: { sources: [], mappings } });

describe('A release file', () => {
  it('is refused if any byte is changed or missing', () => {
    const { bytes } = pack(SERVICE);
    for (const [index, byte] of bytes.entries()) {
      assert.throws(() => parseRelease(bytes.with(index, byte ^ 1)), { code: 'INVALID_RELEASE' });
      assert.throws(() => parseRelease(bytes.subarray(0, index)), { code: 'INVALID_RELEASE' });
    }
  });

  it('has a maximum length', () => {
    assert.throws(() => parseRelease(new Uint8Array(MAX_RELEASE_LENGTH + 1)), /the limit is 16777216/);
  });

  // Never rebuild this file: clusters and backups store releases like it.
  it('of format 1 keeps working', () => {
    const bank = mockCluster(loadRelease(parseRelease(readFileSync(join(ROOT, 'test/kit/release/format-1.release')))));
    assert.deepEqual(bank['deposit']!({ account: 'ada', amount: 5n }), { balance: 5n });
    assert.throws(() => bank['transfer']!({ from: 'ada', to: 'bob', amount: 6n }), { code: 'INSUFFICIENT_FUNDS' });
  });
});

describe('loadRelease', () => {
  it('fails for code that throws, hangs, reads a file or lacks the service, and still loads other code', () => {
    const fails = (code: string, message: RegExp, timeoutMs?: number) =>
      assert.throws(() => loadRelease(pack(code), { timeoutMs }), { code: 'RELEASE_LOAD_FAILED', message });
    fails("throw new Error('not today')", /not today/);
    fails('for (;;);', /still loading after 20 ms/, 20);
    fails("require('node:fs').readFileSync('data')", /fs.readFileSync\(\), which a release cannot use/);
    fails("require('./data')", /'.\/data' is not part of the release/);
    fails('', /does not export version 1 of service 'shop'/);
    assert.equal(loadRelease(pack(SERVICE)).name, 'shop');
  });

  it('frees the data and source maps of 200 releases in a thread that never yields', () => {
    const heapUsed = () => {
      collectGarbage();
      return process.memoryUsage().heapUsed;
    };
    const before = heapUsed();
    for (let i = 0; i < 200; i++) {
      // Each of the two would add up to 40 MB.
      loadRelease(pack(`const data = new Array(25_000).fill(${i}.5); ${SERVICE}`, ';'.repeat(200_000)));
    }
    const growth = heapUsed() - before;
    assert(growth < 15_000_000, `the heap has grown by ${growth} bytes`);
  });
});
