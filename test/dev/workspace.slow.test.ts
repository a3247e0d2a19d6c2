import assert from 'node:assert/strict';
import { realpathSync, symlinkSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { bundleSource, importBundle } from '../../src/dev/import-source.ts';
import { DevProject } from '../../src/dev/project.ts';
import { SourceWatch } from '../../src/dev/source-watch.ts';
import { SourceProject } from './source-project.ts';

describe('A module that `aeron dev` runs in a monorepo', () => {
  const files = new SourceProject({
    'base.json': '{ "compilerOptions": { "paths": { "@fee": ["./fees/low.ts"] } } }',
    'fees/low.ts': 'export const fee = 1;',
    'fees/high.ts': 'export const fee = 2;',
    'texts/package.json': '{ "type": "module", "exports": "./index.ts" }',
    'texts/index.ts': `import mark from 'mark';
      export const where = [import.meta.dirname, import.meta.filename, decodeURI(import.meta.url)];
      export const greeting: string = 'hello' + mark;`,
    'texts/node_modules/mark/index.js': "module.exports = '!';",
    'legacy/package.json': '{}',
    'legacy/index.js': "module.exports = require('path').basename(__dirname);",
    'lazy/package.json': '{ "type": "module" }',
    'lazy/index.js': "export * from './load.js';",
    'lazy/load.js': "const file = './en.js'; export const { language } = await import(file);",
    'lazy/en.js': "export const language = 'en';",
    'app/package.json': '{ "type": "module" }',
    'app/tsconfig.json': '{\n  // "extends": "none"\n  "extends": "../base.json",\n}',
    'app/effects.ts':
      "export * from 'texts'; export { language } from 'lazy'; export { fee } from '@fee'; export { default as legacy } from 'legacy';",
  });
  const directory = process.cwd();
  let project: DevProject;
  let loaded: Record<string, unknown> | undefined;
  const watch = new SourceWatch(async (onFile) => {
    loaded = await importBundle(project, await bundleSource(project, 'effects', ['fee'], onFile));
  });
  const rebuilt = async () => {
    while (!(await watch.poll())) {
      await setTimeout(10);
    }
    return loaded!;
  };
  before(() => {
    for (const name of ['texts', 'legacy', 'lazy']) {
      symlinkSync(`../${name}`, files.pathOf(`node_modules/${name}`));
    }
    process.chdir(files.pathOf('app'));
    project = new DevProject('effects.ts');
  });
  after(() => {
    project.close();
    process.chdir(directory);
    files[Symbol.dispose]();
  });

  it('imports linked packages, each with its own dependencies and location', async () => {
    const texts = realpathSync(files.pathOf('texts'));
    const where = [texts, `${texts}/index.ts`, `file://${texts}/index.ts`];
    assert.deepEqual({ ...(await rebuilt()) }, { greeting: 'hello!', fee: 1, legacy: 'legacy', language: 'en', where });
  });

  it('follows edits of a package, and of the base of its tsconfig.json', async () => {
    files.edit('texts/index.ts', { hello: 'welcome' });
    assert.equal((await rebuilt())['greeting'], 'welcome!');
    files.edit('base.json', { low: 'high' });
    assert.equal((await rebuilt())['fee'], 2);
  });

  it('is built again when a missing file appears in a new folder', async () => {
    files.edit('base.json', { fees: 'generated' });
    await assert.rejects(rebuilt(), /Could not resolve "@fee"/);
    files.write('generated/high.ts', 'export const fee = 3;');
    assert.equal((await rebuilt())['fee'], 3);
  });
});
