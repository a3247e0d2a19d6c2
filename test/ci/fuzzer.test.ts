import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';

it('The fuzzer finds nothing with 150 inputs for each target', () => {
  const args = ['build/test/fuzz/fuzz-main.js', '--runs', '150'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
});
