import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';
import { ownPorts } from '../ports.ts';

const directory = mkdtempSync(join(MEMORY_DIRECTORY, 'aeron-own-pace-'));
after(() => rmSync(directory, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 }));

it('A slow service does not delay the others of its node when each has a thread of its own', async () => {
  const main = join(ROOT, 'samples', 'own-pace', 'main.ts');
  const sample = new Child('own-pace', process.execPath, [main, directory], { OWN_PACE_PORT_BASE: String(ownPorts()) });
  assert.equal(await sample.exit(), 0, sample.output);
  const [first, last] = [...sample.output.matchAll(/^service 0.*: (\d+), service 1.*: (\d+), service 2.*: (\d+)$/gm)];
  const [fast, slow, alsoFast] = first!.slice(1).map(Number) as [number, number, number];
  assert.deepEqual([fast, alsoFast], [200, 200]);
  assert(slow < 200, `the slow one had ${slow}`);
  assert.deepEqual(last!.slice(1).map(Number), [200, 200, 200], 'it gets every message, in its own time');
});
