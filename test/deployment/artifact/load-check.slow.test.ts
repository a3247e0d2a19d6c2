import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { readManifest } from '../../../src/deployment/artifact/manifest.ts';
import { buildRelease } from '../../../src/operations/mod.ts';
import { type Files, packageAt, TestProject } from './test-project.ts';

const SERVER = 'build/server.js';
const LIBRARY = 'node_modules/library/index.js';
const DEV_ONLY = /the member would not start .* Move tool from devDependencies to dependencies .* npm install$/;

function projectWith(test: TestContext, files: Files): TestProject {
  const imports = { '#own': './build/own.cjs', '#special': { special: './build/server.js' } };
  return new TestProject(
    test,
    { dependencies: { library: '*' }, devDependencies: { tool: 'file:tool' }, workspaces: ['app'], imports },
    {
      ...packageAt('node_modules/library'),
      ...packageAt('tool'),
      ...packageAt('app'),
      'node_modules/tool': '-> ../tool',
      'node_modules/app': '-> ../app',
      ...files,
    },
  );
}

const findingsOf = ({ reports }: TestProject): string =>
  reports.filter((each) => !each.startsWith('Left out the workspace app')).join();

describe('the load check', () => {
  const refused: [what: string, files: Files, error?: RegExp, command?: string][] = [
    ['an unknown package', { [SERVER]: "import '@a/b/c';" }, /from build\/server.js.* Add @a\/b to dependencies/],
    ['a dynamic import at the top level', { [SERVER]: "await import('tool');" }],
    ['a require behind an alias', { [SERVER]: "import '#own';", 'build/own.cjs': "require('tool');" }],
    ['a require in a package', { [SERVER]: "import 'library';", [LIBRARY]: "require('tool');" }],
    ['a require in a workspace', { [SERVER]: "import 'app';", 'app/index.js': "require('tool');" }],
    [
      'an import in a service module',
      { [SERVER]: "const service = new URL('./a.js', import.meta.url);", 'build/a.js': "import 'tool';" },
    ],
    ['an import behind --service', { 'build/a.js': "import 'tool';" }, DEV_ONLY, `node ${SERVER} --service build/a.js`],
    [
      'an import in a TypeScript service module',
      {
        'src/a.ts': "const service: URL = new URL('./b.ts', import.meta.url);",
        'src/b.ts': "import 'tool'; export type B = 1;",
      },
      DEV_ONLY,
      'node src/a.ts',
    ],
    [
      'TypeScript in a workspace, which is shipped inside node_modules',
      { 'src/a.ts': "import 'app/b.ts';", 'app/b.ts': 'export const b: number = 1;' },
      /Stripping types is currently unsupported for files under node_modules/,
      'node src/a.ts',
    ],
    ['a missing preload', {}, DEV_ONLY, `node -r tool ${SERVER}`],
    ['a program outside build/', { 'dist/a.js': '' }, /dist\/a.js.* Only build\//, 'node dist/a.js'],
    ['a missing export', { [SERVER]: "import { nothing } from 'aeron-ts';" }, /export named 'nothing'/],
    ['a syntax error', { [SERVER]: 'let let;' }, /while loading build\/server.js/],
    ['a missing release', { [SERVER]: "serve(new URL('./a.release', import.meta.url));" }, /build\/a.release/],
    ['a damaged release', { 'build/a.release': 'text' }, /aeron build --out build\/a.release/],
  ];
  for (const [what, files, message = DEV_ONLY, command = `node ${SERVER}`] of refused) {
    it(`refuses ${what}`, async (t) => {
      await assert.rejects(projectWith(t, files).build({ commands: { member: command.split(' ') } }), {
        code: 'DEPLOYMENT_FAILED',
        message,
      });
    });
  }

  const accepted: [what: string, files: Files, report: RegExp, command?: string][] = [
    ['a handled import', { [SERVER]: "try { await import('tool'); } catch {} // import 'other'" }, /^$/],
    ['a conditional import', { [SERVER]: "if (process.env.DEV) await import('tool');" }, /WARNING.* tool/],
    [
      'a script for browsers',
      { [SERVER]: "const page = new URL('./a.js', import.meta.url);", 'build/a.js': "import 'tool';" },
      /WARNING/,
    ],
    ['JSON', { [SERVER]: "import a from '../package.json' with { type: 'json' };" }, /^$/],
    [
      'a package that needs a variable',
      { [SERVER]: "import 'library';", [LIBRARY]: "throw Error('no URL');" },
      /WARNING.* no URL/,
    ],
    [
      'a package that exits',
      { [SERVER]: "import 'library'; import 'app';", [LIBRARY]: 'process.exit(1);' },
      /ended the process/,
    ],
    ['a package with a timer', { [SERVER]: "import 'library';", [LIBRARY]: 'setInterval(() => {}, 1000);' }, /^$/],
    [
      'flags of Node.js',
      { [SERVER]: "import '#special';" },
      /^$/,
      'node -C special --max-http-header-size 9000 --enable-source-maps build/server',
    ],
    ['another runtime', {}, /is not checked/, `bun ${SERVER}`],
  ];
  for (const [what, files, report, command = `node ${SERVER}`] of accepted) {
    it(`accepts ${what}`, async (t) => {
      const project = projectWith(t, files);
      await project.build({ commands: { member: command.split(' ') } });
      assert.match(findingsOf(project), report);
    });
  }

  it('accepts a development dependency once its advice is followed', async (t) => {
    const project = new TestProject(
      t,
      { devDependencies: { tool: 'file:tool' } },
      { ...packageAt('tool'), [SERVER]: "import 'tool';" },
    );
    await project.sh('npm install --offline');
    await assert.rejects(project.build(), DEV_ONLY);
    project.write({ 'package.json': { type: 'module', dependencies: { tool: 'file:tool' } } });
    await project.sh('npm install --offline');
    await (await project.build()).start();
  });

  it("runs packages, but none of the user's code", async (t) => {
    const project = projectWith(t, {});
    const trace = (name: string) => `fs.appendFileSync('${project.root}/trace', '${name}');`;
    project.write({
      [SERVER]: `import fs from 'node:fs'; import 'app'; import '#own'; ${trace('server')}`,
      'build/own.cjs': `const fs = require('fs'); ${trace('own')}`,
      'app/index.js': `const fs = require('fs'); require('library'); ${trace('app')}`,
      [LIBRARY]: `const fs = require('fs'); ${trace('library')}`,
    });
    await project.build({ commands: { member: ['node', SERVER], worker: ['node', 'build/own.cjs'] } });
    assert.equal(`${project.read('trace')}`, 'library');
  });

  it('can be interrupted while a package hangs', async (t) => {
    const project = projectWith(t, { [SERVER]: "import 'library';", [LIBRARY]: 'for (;;);' });
    await assert.rejects(project.build({ signal: AbortSignal.timeout(500) }), { name: 'TimeoutError' });
  });
});

describe('the manifest', () => {
  const SERVES = "import { serve as start } from 'aeron-ts/kit';";
  const cases: [what: string, code: string, releases: string, isKit: boolean, release?: string][] = [
    ['the only release', '', 'a', true, 'build/a.release'],
    ['the release that the member names', `${SERVES} start('build/b.release');`, 'ab', true, 'build/b.release'],
    ['no release if that is ambiguous', SERVES, 'ab', true],
    ['a kit service without a release', SERVES, '', true],
    ['a kit service behind a namespace', "import * as kit from 'aeron-ts/kit'; kit.serve();", '', true],
    ['no kit service for a client of one', "import { connect } from 'aeron-ts/kit'; other.serve();", '', false],
    ['no kit service for a ClusteredService beside a release', "import { serveMember } from 'aeron-ts';", 'a', false],
  ];
  for (const [what, code, releases, isKit, release] of cases) {
    it(`has ${what}`, async (t) => {
      const project = projectWith(t, {
        [SERVER]: "import './start.js';",
        'build/start.js': code,
        'shop.js':
          "import { defineService } from 'aeron-ts/kit'; export const shop = defineService({ name: 'shop', state: () => ({}), commands: {} });",
      });
      for (const name of releases) {
        project.write({ [`build/${name}.release`]: (await buildRelease(join(project.root, 'shop.js'))).release.bytes });
      }
      assert.deepEqual(readManifest((await project.build()).folder), { isKit, release });
      assert.match(findingsOf(project), what.endsWith('ambiguous') ? /build\/a.release or build\/b.release/ : /^$/);
    });
  }
});
