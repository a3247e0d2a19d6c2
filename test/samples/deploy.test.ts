import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';

const LONG_MS = 120_000;
const read = (file: string) => readFileSync(join(ROOT, 'samples', 'deploy', file), 'utf8');

describe('The files of samples/deploy', () => {
  it('start members, which the probe finds ready only while they lead or follow', { timeout: 240_000 }, async (t) => {
    const [, program] = /^ExecStart=.* node \/opt\/ledger\/build\/(\S+) %i$/m.exec(read('ledger@.service'))!;
    assert(read('Dockerfile').includes(`ENTRYPOINT ["node", "/app/build/${program}"]`));
    const probe = /command: \[sh, -c, '(.*)'\]/.exec(read('kubernetes.yaml'))![1]!.replaceAll("''", "'");

    const MEMBERS = [0, 10].map((offset) => `localhost:${ownPorts() + offset}`).join();
    const pods = [0, 1].map(() => mkdtempSync(join(tmpdir(), 'aeron-deploy-')));
    const members: Child[] = [];
    t.after(async () => {
      await Promise.allSettled(members.map((member) => (member.ended ? undefined : member.kill('SIGTERM', LONG_MS))));
      for (const pod of pods) rmSync(pod, { recursive: true, force: true });
    });
    const start = async (number: number) => {
      const words = [join(ROOT, 'build/samples/ledger/src', program!), String(number)];
      members.push(new Child(`member ${number}`, process.execPath, words, { MEMBERS }, pods[number]));
      await members[number]!.line(/has started/, LONG_MS);
    };
    const isReady = (number: number) => {
      const env = { ...process.env, NODE: process.execPath, CLI: join(ROOT, 'build/dist/aeron.js') };
      const script = `aeron() { "$NODE" "$CLI" "$@"; }; ${probe}`;
      return spawnSync('sh', ['-c', script], { cwd: pods[number], env }).status === 0;
    };

    await start(0);
    assert.equal(isReady(0), false);
    await start(1);
    for (const endMs = Date.now() + LONG_MS; !isReady(0) || !isReady(1); ) {
      assert(Date.now() < endMs, 'the members do not become ready');
    }
    assert.equal(await members[1]!.kill('SIGTERM', LONG_MS), 0);
    assert.equal(isReady(1), false);
  });
});
