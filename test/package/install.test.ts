import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { PACKAGE } from './packed-project.ts';

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8');

describe('the installation of the package', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-install-'));
  after(() => rmSync(directory, { recursive: true, force: true }));

  it('from git builds the files that git does not contain', () => {
    const clone = join(directory, 'clone');
    const project = join(directory, 'project');
    mkdirSync(clone);
    mkdirSync(project);
    // The scripts and settings of this project, with a build that takes no time and needs no packages.
    const { files, name, scripts, version } = JSON.parse(read('package.json'));
    const bundle = 'mkdir -p build/dist && echo > build/dist/index.js';
    const manifest = { files, name, version, scripts: { ...scripts, bundle } };
    writeFileSync(join(clone, 'package.json'), JSON.stringify(manifest));
    const lock = { name, version, lockfileVersion: 3, packages: { '': { name, version } } };
    writeFileSync(join(clone, 'package-lock.json'), JSON.stringify(lock));
    for (const file of ['.npmrc', '.gitignore', 'scripts/prepare.mjs']) {
      cpSync(join(ROOT, file), join(clone, file));
    }
    const git = (...words: string[]) => execFileSync('git', ['-C', clone, ...words]);
    git('init', '--quiet');
    git('add', '--all');
    git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '--quiet', '--message', 'test');
    writeFileSync(join(project, 'package.json'), '{}');
    const env = { ...process.env, npm_config_allow_git: 'root', npm_config_cache: join(directory, 'cache') };
    execFileSync('npm', ['install', '--silent', '--offline', `git+file://${clone}`], { cwd: project, env });
    assert.deepEqual(readdirSync(join(project, 'node_modules', name, 'build', 'dist')), ['index.js']);
    // Yarn and pnpm do this in the clone, whose settings count then.
    execFileSync('npm', ['pack', '--silent', '--dry-run'], { cwd: clone, env });
    assert.deepEqual(readdirSync(join(clone, 'build', 'dist')), ['index.js']);
  });

  it('runs no install scripts of dependencies, because package managers refuse them', () => {
    const { packages } = JSON.parse(read('package-lock.json')) as {
      readonly packages: Readonly<Record<string, { readonly hasInstallScript?: boolean; readonly dev?: boolean }>>;
    };
    const withScripts = Object.keys(packages).filter((path) => path !== '' && packages[path]!.hasInstallScript);
    assert.deepEqual(
      withScripts.filter((path) => !packages[path]!.dev),
      [],
    );
    // The scripts of build tools are declined, here and in new projects.
    const declined = Object.fromEntries(withScripts.map((path) => [path.replace('node_modules/', ''), false]));
    assert.deepEqual(JSON.parse(read('package.json')).allowScripts, declined);
    for (const template of ['samples/ledger', 'samples/shop']) {
      assert.deepEqual(JSON.parse(read(`${template}/package.template.json`)).allowScripts, declined);
      for (const name of Object.keys(declined)) {
        assert.match(read(`${template}/pnpm-workspace.yaml`), new RegExp(`^  ${name}: false$`, 'm'));
      }
    }
  });

  it('has a version that matches CHANGELOG.md', () => {
    const changelog = read('CHANGELOG.md');
    const [newest] = [...changelog.matchAll(/^## (\d+\.\d+\.\d+)/gm)].map(([, version]) => version!);
    const isUnreleased = changelog.includes('\n## Unreleased\n');
    const order = PACKAGE.version.localeCompare(newest!, 'en', { numeric: true });
    assert(isUnreleased ? order > 0 : order === 0, `${PACKAGE.version} follows ${newest}`);
  });
});
