import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { CommonContext } from '../../src/protocol/mod.ts';
import { Child } from '../interop/child.ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';
import { ownPorts } from '../ports.ts';
import { until } from '../robustness/place.ts';

const MAIN = join(ROOT, 'samples', 'basic-auction', 'cluster-main.ts');

describe('the sample basic-auction-cluster', () => {
  const home = mkdtempSync(join(tmpdir(), 'aeron-cluster-main-'));
  const memory = mkdtempSync(join(MEMORY_DIRECTORY, 'aeron-cluster-main-'));
  const args = [MAIN, '--hostnames', 'localhost', '--port-base', String(ownPorts())];
  const cluster = new Child('cluster', process.execPath, args, { AERON_DIR: join(memory, 'aeron') }, home);
  after(async () => {
    await Promise.allSettled(cluster.ended ? [] : [cluster.kill('SIGTERM')]);
    for (const path of [home, memory]) {
      rmSync(path, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
    }
  });

  it('ends its nodes when it is killed', async () => {
    await cluster.line(/^\[0\] Started Cluster Node/);
    const again = spawnSync(process.execPath, [...args, '0'], {
      cwd: home,
      env: { ...process.env, AERON_DIR: join(memory, 'aeron') },
      encoding: 'utf8',
    });
    assert.equal(again.status, 1);
    assert.match(again.stderr, /^\[0\] Active media driver detected: .*\n$/, 'one line for a node that runs already');
    await cluster.kill('SIGKILL');
    const log = () => readFileSync(join(home, 'logs', 'cluster-0.log'), 'utf8');
    await until('the node ends', () => log().includes('[0] Exiting...'));
    const driver = join(memory, 'aeron-0-driver');
    await until('its driver says goodbye', () => !CommonContext.isDriverActive(nativePlatform(), driver, 60_000));
  });
});
