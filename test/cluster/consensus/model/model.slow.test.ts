import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../../../scripts/run.ts';
import { without } from '../../../package/deployment/programs.ts';

const MODEL = join(ROOT, 'test', 'cluster', 'consensus', 'model', 'consensus.pml');
/** Larger bounds, such as '-DLAST_TERM=4'. */
const BOUNDS = process.env['MODEL_BOUNDS']?.split(' ') ?? [];

/** Returns the report of an exhaustive search. */
function check(...definitions: readonly string[]): string {
  const cwd = mkdtempSync(join(tmpdir(), 'aeron-model-'));
  const run = (program: string, ...args: readonly string[]) => execFileSync(program, args, { cwd, encoding: 'utf8' });
  try {
    copyFileSync(MODEL, join(cwd, 'consensus.pml'));
    run('spin', ...definitions, '-a', 'consensus.pml');
    run('cc', definitions.length > BOUNDS.length ? '-O0' : '-O2', '-DSAFETY', '-DNOREDUCE', '-o', 'pan', 'pan.c');
    return run(join(cwd, 'pan'));
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

describe('the model of the consensus rules', { skip: without('spin', 'cc') }, () => {
  it('breaks no rule in any of its states', (t) => {
    const report = check(...BOUNDS);
    assert.match(report, /errors: 0/);
    assert.doesNotMatch(report, /not completed|too small/);
    assert.match(report, /unreached in proctype cluster\n(.*-end-.*\n)?\s*\([01] of \d+ states\)/);
    t.diagnostic(/\d\S* states, stored/.exec(report)![0]);
  });

  for (const fault of ['UNANIMOUS_SHORTCUT', 'LATE_ANSWER', 'FOLLOWS_OLDER_LEADER']) {
    it(`breaks one with the planted fault ${fault}`, () => {
      assert.match(check(...BOUNDS, `-D${fault}`), /assertion violated/);
    });
  }
});
