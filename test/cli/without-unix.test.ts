import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';

/** Runs a command that must fail without leaving a file, and returns its message. */
function refusalOn(system: string, ...words: string[]): string {
  const cwd = mkdtempSync(join(tmpdir(), 'aeron-refusal-'));
  const preload = `data:text/javascript,Object.defineProperty(process, 'platform', { value: '${system}' })`;
  try {
    const args = ['--import', preload, join(ROOT, 'build', AERON_MAIN), ...words];
    const { status, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
    assert.deepEqual([status, readdirSync(cwd)], [1, []]);
    return stderr;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

describe('On other systems', () => {
  it('the deployment commands point from Windows to CI and WSL', () => {
    for (const command of ['up', 'restore-cluster']) {
      assert.match(refusalOn('win32', command, 'systemd'), /needs Linux or macOS.* in CI, in WSL/);
    }
  });

  it('aeron new leaves nothing if it cannot create the keys', () => {
    assert.match(refusalOn('freebsd', 'new', 'bank'), /this is freebsd/);
  });

  it('the scripts of the package and its templates need no Unix shell', () => {
    const templates = ['ledger', 'shop', 'clustered-service'].map((name) => `samples/${name}/package.template.json`);
    for (const file of ['package.json', ...templates]) {
      for (const script of Object.values<string>(JSON.parse(readFileSync(join(ROOT, file), 'utf8')).scripts)) {
        for (const command of script.replace(/"[^"$%]*"/g, '').split(' && ')) {
          assert.match(command, /^(node|npm|tsc|aeron|esbuild|biome)( [\w ./:=-]*)?$/, `${file}: ${command}`);
        }
      }
    }
  });
});
