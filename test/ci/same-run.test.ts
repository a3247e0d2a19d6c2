import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { it } from 'node:test';
import { nodeOf } from '../../scripts/node-version.ts';
import { ROOT } from '../../scripts/run.ts';
import { EARLIER_NODE } from '../../scripts/test/test-suites.ts';

it('A seed produces the same run on this version of Node.js and on an earlier one', () => {
  const args = ['build/scripts/simulate.js', '--suite', 'cluster', '--seeds', '1'];
  const [here, earlier] = [process.execPath, nodeOf(EARLIER_NODE)].map(
    (node) => /^trace hash of all seeds (\w+)$/m.exec(execFileSync(node, args, { cwd: ROOT, encoding: 'utf8' }))![1],
  );
  assert.equal(earlier, here);
});
