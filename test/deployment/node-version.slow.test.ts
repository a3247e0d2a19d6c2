import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { it } from 'node:test';
import { planOf } from '../../src/cli/deployment/plan.ts';
import { sourceOf } from '../../src/cli/deployment/source.ts';
import { TestProject } from './artifact/test-project.ts';

for (const [title, onMachines, image, refusal] of [
  ['refuses a machine with Node.js 24', [26, 24, 26], 26, /Node.js 24, and need 26 or later. Upgrade it on each/],
  ['refuses an image with Node.js 24', undefined, 24, /Write FROM node:26-slim in deploy\/production\/Dockerfile/],
  ['builds a version for an image with Node.js 26', undefined, 26, undefined],
  ['builds a version for machines with Node.js 26 or later, whatever the image', [26, 27], 24, undefined],
] as const) {
  it(`up ${title}`, async (test) => {
    const files = { 'credentials/member.key': '', 'credentials/env/production/member.env': '' };
    const { root, parent } = new TestProject(test, { scripts: { build: 'true' } }, files);
    const plan = planOf('shop', { member: { command: 'node build/server.js' } }, 'production', { members: ['a:9000'] });
    const source = sourceOf(root, plan, { Dockerfile: `FROM node:${image}-slim\n` }, parent, test.signal);
    const built = source.build([process.arch], onMachines);
    if (refusal === undefined) {
      assert(existsSync((await built).archive));
    } else {
      await assert.rejects(built, refusal);
    }
  });
}
