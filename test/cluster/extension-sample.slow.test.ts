import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { promisify } from 'node:util';
import { ROOT } from '../../scripts/run.ts';
import { ownPorts } from '../ports.ts';

const SAMPLE = join(ROOT, 'build', 'samples', 'extension', 'main.js');

it('the extension sample is loaded by module, and keeps its sum across a restart', async (test) => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-extension-'));
  test.after(() => rmSync(directory, { recursive: true, force: true }));
  const env = { ...process.env, SUM_PORT_BASE: String(ownPorts()) };
  for (const expected of ['sum 5', 'sum 10']) {
    const { stdout } = await promisify(execFile)(process.execPath, [SAMPLE, directory, '5'], { env });
    assert.equal(stdout.trim(), expected);
  }
});
