import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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
const read = (file: string) => readFileSync(join(ROOT, 'samples', 'deploy', file), 'utf8');

describe('The files of samples/deploy', () => {
  it('start members, which the probe finds ready only while they lead or follow', async (t) => {
    const [, program] = /^ExecStart=.* node \/opt\/ledger\/build\/(\S+) %i$/m.exec(read('ledger@.service'))!;
    assert(read('Dockerfile').includes(`ENTRYPOINT ["node", "/app/build/${program}"]`));
    const [, ready, live] =
      /readinessProbe:\s+httpGet: \{ path: (\S+),.*livenessProbe:\s+httpGet: \{ path: (\S+),/s.exec(
        read('kubernetes.yaml'),
      )!;
    const healthcheck = /test: \[CMD, bash, -c, '(.*)'\]/.exec(read('compose.yaml'))![1]!;
    const ports = [await freeTcpPort(), await freeTcpPort()];

    const MEMBERS = [0, 10].map((offset) => `localhost:${ownPorts() + offset}`).join();
    const pods = [0, 1].map(() => mkdtempSync(join(tmpdir(), 'aeron-deploy-')));
    const members: Child[] = [];
    t.after(async () => {
      await Promise.allSettled(members.map((member) => (member.ended ? undefined : member.kill('SIGTERM', LONG_MS))));
      for (const pod of pods) rmSync(pod, { recursive: true, force: true });
    });
    const built = (file: string) => readFileSync(join(ROOT, 'build/samples/ledger/src', file), 'utf8');
    const { release } = await buildRelease(join(ROOT, 'samples/ledger/src/ledger.ts'));
    using image = new SourceProject({ [program!]: built(program!), 'members.js': built('members.js') });
    writeFileSync(image.pathOf('ledger.release'), release.bytes);
    const start = async (number: number) => {
      const words = [image.pathOf(program!), String(number)];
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
      await untilStatus(isReady ? 200 : 503, () => get(ready!));
      assert.equal((await get(live!)).status, 200);
      const script = healthcheck.replace('7421', `${ports[number]}`);
      await until(
        'the health check of Compose agrees',
        () => (spawnSync('bash', ['-c', script]).status === 0) === isReady,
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
