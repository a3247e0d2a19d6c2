import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { loadRelease } from '../../src/kit/code/release/mod.ts';
import { buildRelease } from '../../src/operations/build-release.ts';
import { SourceProject } from '../dev/source-project.ts';

const serviceWith = (firstLine: string, state = '{}') => `${firstLine}
import { defineService } from 'aeron-ts/kit';
export const shop = defineService({ name: 'shop', state: () => (${state}), commands: {} });
`;

async function build(source: string, others: Record<string, string> = {}, name?: string) {
  using project = new SourceProject({ 'src/shop.ts': source, ...others });
  return (await buildRelease(project.pathOf('src/shop.ts'), { name })).release;
}

describe('buildRelease', () => {
  it('gives the same hash in any directory, and another one when a helper changes', async () => {
    const withFee = (fee: number) =>
      build(serviceWith("import { fee } from './fee.js';", '{ fee }'), {
        'src/fee.ts': `export const fee: number = ${fee};`,
      });
    const [first, again, changed] = [await withFee(1), await withFee(1), await withFee(2)];
    assert.equal(again.hash, first.hash);
    assert.notEqual(changed.hash, first.hash);
    assert.deepEqual([loadRelease(first).state(), loadRelease(changed).state()], [{ fee: 1 }, { fee: 2 }]);
  });

  it('gives the same hash and source lines wherever a CommonJS package is installed', async () => {
    const installedIn = async (folder: string) => {
      using project = new SourceProject({
        'apps/shop/package.json': '{ "type": "module" }',
        'apps/shop/shop.ts': serviceWith("import fee from 'fee';", 'fee()'),
        [`${folder}/node_modules/fee/package.json`]: '{}',
        [`${folder}/node_modules/fee/index.js`]: "module.exports = require('./lazy.mjs').fee;",
        [`${folder}/node_modules/fee/lazy.mjs`]: "export const fee = () => {\n  throw new Error('no fee');\n};",
      });
      return (await buildRelease(project.pathOf('apps/shop/shop.ts'))).release;
    };
    const hoisted = await installedIn('.');
    assert.equal(hoisted.hash, (await installedIn('apps/shop')).hash);
    assert.throws(loadRelease(hoisted).state, { stack: /node_modules\/fee\/lazy\.mjs:2:9\)?\n.*shop\.ts:3:/ });
  });

  it('keeps the names of classes and functions', async () => {
    const declarations = 'export class SoldOut { static of() { return new SoldOut(); } } export function fee() {}';
    const source = serviceWith(
      `import * as other from './other.js'; ${declarations}`,
      '[SoldOut, other.SoldOut, fee, other.fee].map(({ name }) => name)',
    );
    assert.deepEqual(loadRelease(await build(source, { 'src/other.ts': declarations })).state(), [
      'SoldOut',
      'SoldOut',
      'fee',
      'fee',
    ]);
  });

  it('includes libraries and JSON files, and allows modules of Node.js that do no I/O', async () => {
    const imports = "import _ from 'lodash'; import { createHash } from 'crypto'; import prices from './prices.json';";
    const state = "[_.sum(prices), createHash('sha256').digest('hex').slice(0, 8)]";
    const release = await build(serviceWith(imports, state), { 'src/prices.json': '[1, 2]' });
    assert.deepEqual(loadRelease(release).state(), [3, 'e3b0c442']);
  });

  it('shows TypeScript lines in stack traces, without the source', async () => {
    const helper = "interface Unused {\n  a: 1;\n}\nexport function fee(): number {\n  throw new Error('no fee');\n}";
    const release = await build(serviceWith("import { fee } from './fee.js';", 'fee()'), { 'src/fee.ts': helper });
    assert.throws(loadRelease(release).state, { stack: /at fee \(src\/fee\.ts:5:9\)\n.*src\/shop\.ts:3:/ });
  });

  it('runs the code in strict mode, like the module that it was', async () => {
    assert.throws(loadRelease(await build(serviceWith('', 'Object.freeze({ a: 1 }).a = 2'))).state, TypeError);
  });

  for (const [line, reason] of [
    ['const a = ;', 'Unexpected ";"'],
    ["import './missing.js';", 'Could not resolve'],
    ["import { readFileSync } from 'fs'; readFileSync('prices');", "cannot import 'fs'"],
    ["import './addon.node';", 'cannot import a native addon'],
    ["require(['addon', 'node'].join('.'));", "'addon.node' is not part of the release"],
    ["import { serve } from 'aeron-ts/kit'; serve();", "'serve' of 'aeron-ts/kit' is not available"],
    ['await new Promise(() => {});', 'top-level await'],
    ['export const url = import.meta.url;', 'cannot use import.meta'],
    ['export const since = Date.now();', 'Date.now() was called while the service was loading'],
    ['export const fee = process.env.FEE;', 'process.env.FEE'],
    ['setInterval(() => {}, 1000);', 'setInterval() was called'],
    ["throw new Error('not today');", 'not today'],
  ] as const) {
    it(`refuses ${line} with its line`, async () => {
      await assert.rejects(
        build(serviceWith(line), { 'src/addon.node': '' }),
        ({ code, message }: NodeJS.ErrnoException) => {
          assert.equal(code, 'BUILD_FAILED');
          assert(
            message.startsWith('src/shop.ts:1:') && message.includes(reason) && message.includes(`1 | ${line}`),
            message,
          );
          return true;
        },
      );
    });
  }

  it('needs exactly one service, or its name', async () => {
    const two = serviceWith("export const bank = defineService({ name: 'bank', state: () => ({}), commands: {} });");
    await assert.rejects(build('export const a = 1;'), /exports no service/);
    await assert.rejects(build(two), /exports the services 'bank', 'shop'/);
    assert.equal(loadRelease(await build(two, {}, 'shop')).name, 'shop');
  });
});
