import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { promisify } from 'node:util';
import { ROOT } from '../../scripts/run.ts';
import { freePort } from '../ports.ts';

describe('the program of docs/aeron/archive.md', () => {
  it('records and replays, and finds its recordings after a restart', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'aeron-guide-'));
    const sample = join(ROOT, 'samples', 'record-and-replay.ts');
    const port = String(freePort());
    const options = { timeout: 50_000, killSignal: 'SIGKILL' } as const;
    const run = async () => {
      const { stdout } = await promisify(execFile)(process.execPath, [sample, directory, port], options);
      return stdout.trim().split('\n');
    };
    try {
      const first = ['to', 'be', 'continued', 'recording 0 of stream 1001'];
      assert.deepEqual(await run(), first);
      assert.deepEqual(await run(), [...first, 'recording 1 of stream 1001']);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });

  it('has the same code in the guide and in the samples', () => {
    const guide = readFileSync(join(ROOT, 'docs/aeron/archive.md'), 'utf8');
    const sample = readFileSync(join(ROOT, 'samples', 'record-and-replay.ts'), 'utf8');
    const body = sample.slice(sample.indexOf('const directory')).trim();
    assert(guide.includes(body), 'the program in docs/aeron/archive.md is samples/record-and-replay.ts');
  });
});
