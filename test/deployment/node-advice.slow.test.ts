import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { it } from 'node:test';
import { planOf } from '../../src/cli/deployment/plan.ts';
import { sourceOf } from '../../src/cli/deployment/source.ts';
import { TestProject } from './artifact/test-project.ts';

const ADVICE =
  'WARNING: Node.js 20 is still supported, but it gets no security fixes, and is slower than Node.js 24 or later.';

for (const [title, onMachines, image, place] of [
  ['a machine with Node.js 20, and advises 24', [26, 20, 26], 26, 'on each machine that has it'],
  ['an image with Node.js 20, and advises 24', undefined, 20, 'in deploy/production/Dockerfile'],
  ['machines with later versions, without advice', [22, 24, 26], 20, undefined],
] as const) {
  it(`up builds a version for ${title}`, async (test) => {
    const files = { 'credentials/member.key': '', 'credentials/env/production/member.env': '' };
    const { root, parent } = new TestProject(test, { scripts: { build: 'true' } }, files);
    const plan = planOf('shop', { member: { command: 'node build/server.js' } }, 'production', { members: ['a:9000'] });
    const { mock } = test.mock.method(console, 'error', () => {});
    const source = sourceOf(root, plan, { Dockerfile: `FROM node:${image}-slim\n` }, parent, test.signal);
    assert(existsSync((await source.build([process.arch], onMachines)).archive));
    assert.deepEqual(
      mock.calls.flatMap((call) => call.arguments),
      place === undefined ? [] : [`${ADVICE} Upgrade it ${place}, and run \`up\` again.`],
    );
  });
}
