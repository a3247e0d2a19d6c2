import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { findMutants } from '../../scripts/mutation/mutants.ts';
import { ROOT } from '../../scripts/run.ts';

/** Runs `npm run mutants` for the mutants of the consensus rules, or for the others, and reports each as a test. */
export async function testMutants(test: TestContext, isCore: boolean): Promise<void> {
  const names = findMutants([])
    .filter(
      ({ name, test }) => (name.startsWith('consensus-') || test.startsWith('test/cluster/consensus/core/')) === isCore,
    )
    .map(({ name }) => name);
  const child = spawn(process.execPath, ['build/scripts/mutation/mutants-main.js', '--jobs', '1', ...names], {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  const lines: string[] = [];
  for await (const line of createInterface(child.stdout)) {
    lines.push(line);
    if (/^(passes|found|NOT FOUND|FAILS) /.test(line)) {
      await test.test(line, () => assert.match(line, /^(passes|found)/));
    }
  }
  assert.deepEqual(await closed, [0, null], lines.filter((line) => !/^(passes|found)/.test(line)).join('\n'));
  assert.equal(lines.at(-1), `${names.length} of ${names.length} planted faults were found`);
}
