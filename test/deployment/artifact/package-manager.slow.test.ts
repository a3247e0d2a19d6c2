import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { packageManagerOf, runBuildScript } from '../../../src/deployment/artifact/package-manager.ts';
import { type Files, TestProject } from './test-project.ts';

describe('the package manager', () => {
  const engines = (packageManager: object): object => ({ devEngines: { packageManager } });
  const cases: [name: string, what: string, json: object, files: Files][] = [
    ['npm', "a template's settings for pnpm", {}, { 'pnpm-workspace.yaml': '' }],
    ['npm', 'two lock files', {}, { 'yarn.lock': '', 'package-lock.json': {} }],
    ['npm', 'a stray lock file above the project', {}, { '../yarn.lock': '' }],
    ['npm', 'an unknown name', { packageManager: 'other@1' }, {}],
    ['yarn', 'packageManager', { packageManager: 'yarn@4.0.0' }, { 'package-lock.json': {} }],
    ['pnpm', 'devEngines', engines({ name: 'pnpm' }), { 'package-lock.json': {} }],
    ['bun', 'a choice in devEngines', engines([{ name: 'pnpm' }, { name: 'bun' }]), { 'bun.lock': '' }],
    ['pnpm', 'a monorepo', {}, { '../pnpm-lock.yaml': '', '../pnpm-workspace.yaml': '' }],
    ['yarn', 'a monorepo', {}, { '../yarn.lock': '', '../package.json': { workspaces: ['*'] } }],
  ];
  for (const [name, what, json, files] of cases) {
    it(`is ${name} with ${what}`, (t) => assert.equal(packageManagerOf(new TestProject(t, json, files).root), name));
  }

  it('runs the build, and is replaced by npm if it is missing', async (t) => {
    const project = new TestProject(
      t,
      {},
      { 'pnpm-lock.yaml': '', 'a/pnpm': '#!/bin/sh\nexit 3', 'b/npm': '#!/bin/sh\necho "$@" > ran' },
    );
    const build = () => runBuildScript(project.root, (text) => project.reports.push(text));
    await project.sh('chmod +x a/* b/*');
    project.usePath(t, `${project.root}/a:${project.root}/b`);
    assert.equal(await build(), '`pnpm run build` failed with exit code 3. Fix the error above');
    process.env['PATH'] = `${project.root}/b`;
    assert.equal(await build(), undefined);
    assert.equal(`${project.read('ran')}`, 'run build\n');
    assert.match(project.reports.join(), /uses pnpm, which is not on PATH/);
    process.env['PATH'] = project.root;
    await assert.rejects(build(), /cannot run pnpm: install it/);
  });

  it('is named in advice', async (t) => {
    const project = new TestProject(t, {}, { 'pnpm-lock.yaml': '', 'build/server.js': "import 'a';" });
    await assert.rejects(project.build(), /Add a to dependencies .* run: pnpm install/);
    project.write({ 'package.json': { dependencies: { a: '*' } } });
    await assert.rejects(project.build(), /not installed; run: pnpm install/);
  });
});
