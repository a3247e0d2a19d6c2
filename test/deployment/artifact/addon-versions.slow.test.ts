import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { nodeVersionsOfImage } from '../../../src/deployment/artifact/addon-versions.ts';
import { packageAt, TestProject } from './test-project.ts';

const HERE = Number.parseInt(process.versions.node, 10);
const ABI = Number(process.versions.modules);
const LAZY = "exports.open = () => require('./0.node');";

const NODE_API = 'void *napi_register_module_v1(void *env, void *exports) { return exports; }';
const bySymbol = (abi: number): string => `void node_register_module_v${abi}(void) {}`;
/** What NODE_MODULE() of node.h expands to. */
const byCall = (abi: number): string => `void node_module_register(void *); static void init(void) {}
  static struct { int abi, flags; void *handle, *file, *init, *rest[4]; } module = { ${abi}, 0, 0, "a", init };
  __attribute__((constructor)) static void load(void) { node_module_register(&module); }`;

async function projectWith(test: TestContext, sources: string[]): Promise<TestProject> {
  const project = new TestProject(test, { dependencies: { a: '*' } }, packageAt('node_modules/a', {}, LAZY));
  for (const [index, source] of sources.entries()) {
    project.write({ 'a.c': source });
    await project.sh(`cc -shared -fPIC -o node_modules/a/${index}.node a.c`);
  }
  return project;
}

async function reportsFor(project: TestProject, ...nodeVersions: number[]): Promise<string> {
  await project.build({ nodeVersions, commands: {} });
  return project.reports.splice(0).join();
}

describe('a native addon', { skip: process.platform !== 'linux' && 'compiles addons for Linux' }, () => {
  for (const [how, sourceFor] of [
    ['a symbol', bySymbol],
    ['a call', byCall],
  ] as const) {
    it(`that registers by ${how} is compared with every server, whether or not it loads here`, async (t) => {
      const local = await projectWith(t, [sourceFor(ABI)]);
      assert.match(
        await reportsFor(local, HERE, 21),
        new RegExp(`^WARNING.*a/0.node for Node.js ${HERE}, but none for the servers' Node.js 21`),
      );
      assert.equal(await reportsFor(local, HERE), '');
      const foreign = await projectWith(t, [sourceFor(120)]);
      assert.match(await reportsFor(foreign, HERE), /for Node.js 21, but none/);
      assert.equal(await reportsFor(foreign, 21), '');
    });
  }

  it('passes with Node-API, or with a build for each version', async (t) => {
    assert.equal(await reportsFor(await projectWith(t, [NODE_API]), 22, 24), '');
    assert.equal(await reportsFor(await projectWith(t, [bySymbol(127), bySymbol(137)]), 22, 24), '');
  });

  const EAGER = "require('./0.node');";
  const cases: [what: string, isRefused: boolean, program: string, code: string][] = [
    ['a package loads it at the start', true, "require('a');", EAGER],
    ['the program loads it at the start', true, "require('a/0.node');", ''],
    ['its package is not imported', false, '', EAGER],
    ['its package catches the error', false, "require('a');", `try { ${EAGER} } catch {}`],
  ];
  for (const [what, isRefused, program, code] of cases) {
    it(`for another version ${isRefused ? 'is refused' : 'causes a warning'} if ${what}`, async (t) => {
      const project = await projectWith(t, [byCall(ABI)]);
      project.write({ 'build/a.cjs': program, 'node_modules/a/index.js': code });
      const built = project.build({ nodeVersions: [21], commands: { member: ['node', 'build/a.cjs'] } });
      await (isRefused ? assert.rejects(built, /would not start.* but none for the servers' Node.js 21/) : built);
      assert.match(project.reports.join(), /^WARNING.* but none/);
    });
  }

  it('causes a warning if the versions cannot be compared', async (t) => {
    const project = await projectWith(t, [bySymbol(999)]);
    assert.match(await reportsFor(project), /NODE_MODULE_VERSION 999. Check that/);
    assert.match(await reportsFor(project, 99), /NODE_MODULE_VERSION 999. Check that/);
  });
});

it("reads an image's version of Node.js from its last stage", () => {
  const files = [
    '# a\nFROM node:24-slim',
    'FROM node:20 AS a\nfrom --platform=a b/node:22.1',
    'FROM node:20\nFROM debian:12',
    'FROM node:lts',
    'FROM node:24\nRUN npm rebuild',
    '',
  ];
  assert.deepEqual(files.map(nodeVersionsOfImage), [[24], [22], [], [], [], []]);
});
