import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { TARGETS } from '../fuzz/targets/mod.ts';

// One test for all targets could take so long that the runner would take it for hung.
describe('The fuzzer finds nothing with 150 inputs', () => {
  for (const { name } of TARGETS) {
    it(`for ${name}`, () => {
      const args = ['build/test/fuzz/fuzz-main.js', '--runs', '150', name];
      const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' });
      assert.equal(status, 0, stdout + stderr);
    });
  }
});
