import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';

const PROGRAM = fileURLToPath(new URL('./watchdog-main.js', import.meta.url));
const FLAGS = ['--max-old-space-size=400', '--pending-deprecation', '--throw-deprecation'];
const run = (...words: string[]): string =>
  execFileSync(process.execPath, [...FLAGS, PROGRAM, ...words], { encoding: 'utf8' });

describe('The watchdog', () => {
  it('ends endless and growing tasks in several threads, and leaves SIGINT to the program', () => {
    assert.equal(run(), 'done\n');
  });

  for (const missing of ['SIGURG', 'process.binding']) {
    it(`ends endless tasks where ${missing} is not available`, () => {
      assert.equal(run(missing), 'done\n');
    });
  }
});
