import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { extraCertificates } from '../../scripts/extra-certificates.ts';
import { ROOT } from '../../scripts/run.ts';
import { PACKAGE } from './packed-project.ts';

const NPM = 'npm@12.2.3';

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8');

/** The indented commands after a heading, without those that need the registry. */
function commandsOf(page: string, heading: string): string[] {
  const [block] = /(^ {4}.*\n)+/m.exec(read(page).split(`# ${heading}\n`)[1]!)!;
  return block.split('\n').filter((line) => line !== '' && !line.includes('--save-dev'));
}

/** Has the scripts and settings of this project, with a build that takes no time and needs no packages. */
function createClone(clone: string): void {
  const { bin, files, name, scripts, version } = JSON.parse(read('package.json'));
  const bundle = `mkdir -p build/dist && cp program ${bin.aeron}`;
  const manifest = { bin, files, name, version, scripts: { ...scripts, bundle } };
  const lock = { name, version, lockfileVersion: 3, packages: { '': { name, version } } };
  for (const file of ['.npmrc', '.gitignore', 'scripts/prepare.mjs']) {
    cpSync(join(ROOT, file), join(clone, file));
  }
  writeFileSync(join(clone, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(clone, 'package-lock.json'), JSON.stringify(lock));
  writeFileSync(join(clone, 'program'), '#!/bin/sh\necho built\n');
  const git = (...words: string[]) => execFileSync('git', ['-C', clone, ...words]);
  git('init', '--quiet');
  git('add', '--all');
  git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '--quiet', '--message', 'test');
}

describe('the installation of the package', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-install-'));
  before(() => {
    const words = ['install', '--prefix', directory, '--ignore-scripts', '--no-audit', '--prefer-offline', NPM];
    execFileSync('npm', words, { env: { ...process.env, ...extraCertificates() } });
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  /** Returns a shell in a new folder, beside a clone. It has npm's default settings, but is offline. */
  function newShell(): (script: string) => string {
    const home = mkdtempSync(join(directory, 'home-'));
    createClone(join(home, 'clone'));
    const [cwd, PATH] = [join(home, 'project'), `${directory}/node_modules/.bin:${process.env['PATH']}`];
    const env = { HOME: home, PATH, npm_config_offline: 'true', npm_config_audit: 'false' };
    mkdirSync(cwd);
    return (script) =>
      execFileSync('sh', ['-ec', script.replaceAll('/path/to', home)], { cwd, env, encoding: 'utf8', stdio: 'pipe' });
  }

  /** As in CI: the project's files in another folder, with an empty cache. */
  const IN_CHECKOUT = 'rm -r node_modules ~/.npm; cp -R . ../checkout; cd ../checkout; npm ci --silent';
  const AERON = 'node_modules/.bin/aeron';

  it(`from a tarball, as install.md says, can be upgraded, and passes \`npm ci\` of ${NPM} without the clone`, () => {
    const sh = newShell();
    const commands = commandsOf('docs/start/install.md', 'Existing project');
    assert.match(sh(['npm --version', 'npm init -y', ...commands].join('\n')), /^12\..*\nbuilt\n$/s);
    sh(['echo "echo again" >> ../clone/program; rm *.tgz', ...commands.slice(0, 2)].join('\n'));
    assert.equal(sh(`${AERON}; rm -rf ../clone; ${IN_CHECKOUT}; ${AERON}`), 'built\nagain\n'.repeat(2));
    assert.deepEqual(commandsOf('docs/aeron/cluster-tutorial.md', 'Create the project').slice(2), commands.slice(0, 2));
  });

  it(`from git, as install.md says, builds the files that git does not contain, and passes \`npm ci\` of ${NPM}`, () => {
    const sh = newShell();
    sh(['npm init -y', ...commandsOf('docs/start/install.md', 'From git')].join('\n'));
    assert.equal(sh(`${AERON}; ${IN_CHECKOUT}; ${AERON}`), 'built\n'.repeat(2));
    // Yarn and pnpm do this in the clone, whose settings count then.
    assert.match(sh('cd ../clone; npm pack --silent --dry-run; ls build/dist'), /^aeron\.js$/m);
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
