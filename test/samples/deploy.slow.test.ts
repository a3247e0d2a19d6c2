import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { buildRelease } from '../../src/operations/mod.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { freeTcpPort } from '../kit/http/bank-processes.ts';
import { untilStatus } from '../kit/http/until-status.ts';
import { ownPorts } from '../ports.ts';
import { until } from '../robustness/place.ts';
import { MEMBER } from '../security/keys.ts';

const LONG_MS = 120_000;
const PROBE = join(ROOT, 'samples/deploy/lib/probe.sh');

describe('The probe of samples/deploy', () => {
  it('finds members ready only while they lead or follow', async (t) => {
    const ports = [await freeTcpPort(), await freeTcpPort()];

    const MEMBERS = [0, 10].map((offset) => `localhost:${ownPorts() + offset}`).join();
    const pods = [0, 1].map(() => mkdtempSync(join(tmpdir(), 'aeron-deploy-')));
    const members: Child[] = [];
    t.after(async () => {
      await Promise.allSettled(members.map((member) => (member.ended ? undefined : member.kill('SIGTERM', LONG_MS))));
      for (const pod of pods) rmSync(pod, { recursive: true, force: true });
    });
    const { release } = await buildRelease(join(ROOT, 'samples/ledger/src/ledger.ts'));
    using image = new SourceProject({ 'build/ledger.release': '' });
    cpSync(join(ROOT, 'samples/ledger/src'), image.pathOf('src'), { recursive: true });
    writeFileSync(image.pathOf('build/ledger.release'), release.bytes);
    const start = async (number: number) => {
      const words = [image.pathOf('src/server.ts'), String(number)];
      members.push(
        new Child(
          `member ${number}`,
          process.execPath,
          words,
          { MEMBERS, AERON_CREDENTIALS: JSON.stringify(MEMBER), AERON_MONITOR: `127.0.0.1:${ports[number]}` },
          pods[number],
        ),
      );
      await members[number]!.line(/has started/, LONG_MS);
    };
    const assertReady = async (number: number, isReady: boolean) => {
      const get = (path: string) => fetch(`http://127.0.0.1:${ports[number]}${path}`);
      await untilStatus(isReady ? 200 : 503, () => get('/readyz'));
      assert.equal((await get('/healthz')).status, 200);
      await until(
        'the probe agrees',
        () => (spawnSync('bash', [PROBE, `${ports[number]}/readyz`]).status === 0) === isReady,
      );
    };

    await start(0);
    await assertReady(0, false);
    await start(1);
    await assertReady(0, true);
    await assertReady(1, true);
    assert.equal(await members[1]!.kill('SIGTERM', LONG_MS), 0);
    await assertReady(0, false);
  });
});
