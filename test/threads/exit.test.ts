import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';

const MAIN = fileURLToPath(new URL('./exit-main.js', import.meta.url));

function exitCodeOf(...args: string[]) {
  return spawnSync(process.execPath, [MAIN, ...args], { timeout: 60_000, killSignal: 'SIGKILL' }).status;
}

describe('exitProcess', () => {
  it('exits with the code while a compiler thread waits for a garbage collection', () => {
    for (const code of [0, 1, 2, 3]) {
      assert.equal(exitCodeOf(String(code)), code);
    }
  });

  it('keeps process.exitCode by default', () => {
    assert.equal(exitCodeOf(), 4);
  });
});
