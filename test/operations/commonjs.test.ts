import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import { bundleService } from '../../src/operations/bundle-service.ts';
import { DEMANDING, PLAIN, REFUSED } from './commonjs-patterns.ts';
import { projectOf, resultOfModule, resultOfRelease } from './module-and-release.ts';

describe('A release computes what its module computes', () => {
  for (const [name, program] of Object.entries({ ...PLAIN, ...DEMANDING })) {
    it(`with ${name}`, async () => {
      using project = projectOf(program);
      assert.deepEqual(await resultOfRelease(project), await resultOfModule(project));
    });
  }

  it('with CommonJS in TypeScript that imports an ES module', async () => {
    using project = projectOf({
      files: {
        'm.cts': `import { Rate, fee, list, percent, raise } from './a.mjs';
          export = () => [new Rate().percent, fee(), raise(), fee(), percent, [...list()], fee.name];`,
        'a.mjs': `export const { percent } = { percent: 19 }; export class Rate { percent = percent; }
          export function fee() { return this === undefined; }
          export function raise() { fee = function raised() { return 2; }; return 0; }
          export function* list() { yield 1; }`,
      },
    });
    assert.deepEqual(await resultOfRelease(project), [19, true, 0, 2, 19, [1], 'raised']);
  });
});

describe('The build', () => {
  for (const [name, [program, message]] of Object.entries(REFUSED)) {
    it(`refuses ${name}`, async () => {
      using project = projectOf(program);
      await resultOfModule(project);
      await assert.rejects(resultOfRelease(project), { code: 'BUILD_FAILED', message });
    });
  }

  it('keeps the bytes of the bundles that earlier versions built correctly', async () => {
    const hash = createHash('sha256');
    // A `require` of aeron-ts lists its exports, which grow. The fingerprint ignores that list.
    for (const [, program] of Object.entries(PLAIN).filter(([name]) => !name.startsWith('aeron-ts'))) {
      using project = projectOf(program);
      const { code, map } = await bundleService(project.pathOf('s.js'), project.directory);
      hash.update(JSON.stringify([code, map]));
    }
    // From the bundler of commit ab2abc82. It also depends on the version of esbuild.
    assert.equal(hash.digest('hex'), '07b39677425f391660ce86e5f396f462c1d53bdd7e1c1b92c9888503fac89fc2');
  });

  it('gives a computed require the same bundle and source lines wherever its package is installed', async () => {
    const installedIn = async (folder: string) => {
      using project = projectOf({
        files: {
          'app/s.js': "export { default } from 'lib';",
          [`${folder}/node_modules/lib/package.json`]: '{}',
          [`${folder}/node_modules/lib/index.js`]: "module.exports = (c) => require('./rates/' + c);",
          [`${folder}/node_modules/lib/rates/de.json`]: '19',
        },
      });
      return await bundleService(project.pathOf('app/s.js'), project.pathOf('app'));
    };
    assert.deepEqual(await installedIn('.'), await installedIn('app'));
  });
});
