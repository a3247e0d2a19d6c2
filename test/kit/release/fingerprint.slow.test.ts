import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { tokenizer } from 'acorn';
import { PREVIOUS_RELEASE, skipWithoutHistory } from '../../../scripts/earlier-release.ts';
import { ROOT } from '../../../scripts/run.ts';
import {
  fingerprintOf,
  haveSameProgram,
  loadRelease,
  type Release,
  variantsOf,
} from '../../../src/kit/code/release/mod.ts';
import { bundleOf } from '../../../src/kit/code/release/release-file.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { buildWith, type Tool } from '../releases/builds.ts';

const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);
const EDIT_COUNT = 150;
const TOOLS: readonly Tool[] = ['65bcaec4', 'ab2abc82', PREVIOUS_RELEASE, 'today'];

/** Has everything that the builds treat differently. */
const FILES: Readonly<Record<string, string>> = {
  'node_modules/rates/package.json': '{}',
  'node_modules/rates/index.js': `/*! licence */
    var square = require('./square');
    module.exports = function (a) { var one = new Function('return 1'); return square(a) + one() + (a.constructor === Function); };`,
  'node_modules/rates/square.js': "'use strict'; var _a = 2; module.exports = (a) => a ** _a;",
  'prices.json': '{ "tea": 1, "two-cups": [2, null, "3"] }',
  'lazy.js': 'export const later = () => 1; export class Late { static at = 5; }',
  'items.js': `export class Item { static size = 1; #price = 2; cost() { this.#price **= 2; return Item.size ** this.#price; } }
    export function helper(table, table2) { return table - table2.table + table2.table2; }
    export const __name = 'own', __export = 7;`,
  'shop.js': `import { defineService, Rejection } from 'aeron-ts/kit';
    import rate from 'rates';
    import prices from './prices.json';
    import { Item as Other, helper as other, __name, __export } from './items.js';
    class Item { cost = () => 1; }
    let cache;
    function helper(x, y, fallback = () => 4) {
      const box = { inner: { n: 2 }, list: [1, , 3] };
      x **= 2; box.inner.n **= y; box.list[x] **= 3; y = x ** 3;
      if (x > y) return fallback(); else { cache = \`a\${x}b\`; }
      for (const each of box.list) x += each ?? 0;
      return x + (-y) ** 0.5 + Number(2n ** 3n) + /a+b/i.test(cache) + box?.inner.n;
    }
    export const shop = defineService({
      name: 'shop',
      state: () => ({ sum: 0 }),
      commands: {
        buy: (state, x) => helper(x, prices.tea) + rate(x) + other(x, prices) + new Other().cost() + new Item().cost() + parseInt('7'),
        fail() { throw new Rejection('NO', __name + __export); },
        load: function () { return import('./lazy.js'); },
      },
    });`,
};

const REPLACEMENTS: Readonly<Record<string, readonly string[]>> = {
  '+': ['-', '*', '**'],
  '-': ['+', '!'],
  '**': ['*', '+'],
  '**=': ['=', '*='],
  '+=': ['=', '**='],
  '=': ['+=', '**='],
  '>': ['>=', '<'],
  '===': ['!==', '=='],
  '??': ['||'],
  '?.': ['.'],
  return: ['throw', ''],
  else: [''],
  static: [''],
  new: [''],
  const: ['var'],
  of: ['in'],
  null: ['0', '"null"'],
};

function isSame(one: Release, other: Release): boolean | undefined {
  return haveSameProgram(fingerprintOf(one), fingerprintOf(other));
}

/** Replaces one token of a file. */
function edited(text: string, draw: Draw): string {
  const tokens = [...tokenizer(text, { ecmaVersion: 'latest', sourceType: 'module' })];
  const textOf = ({ start, end }: { start: number; end: number }) => text.slice(start, end);
  const names = tokens.filter(({ type }) => type.label === 'name').map(textOf);
  const edits = tokens.flatMap((token) => {
    const old = textOf(token);
    const byKind: Record<string, readonly string[]> = {
      name: [draw.pick(names), `${old}2`],
      num: [`1${old}`, `"${old}"`],
      string: [`${old.slice(0, -1)}x${old.at(-1)}`],
      template: [`${old} `],
      regexp: [old.replace('a', 'c'), old.slice(0, -1)],
    };
    const choices = (Object.hasOwn(REPLACEMENTS, old) ? REPLACEMENTS[old] : byKind[token.type.label]) ?? [];
    return choices.map((choice) => text.slice(0, token.start) + choice + text.slice(token.end));
  });
  return draw.pick(edits);
}

describe('The fingerprint of a program', { skip: skipWithoutHistory() }, () => {
  it('is the same for every version of aeron-ts, all rules, and other comments and formatting', async () => {
    using project = new SourceProject(FILES);
    const entry = project.pathOf('shop.js');
    const builds = await Promise.all(TOOLS.map((tool) => buildWith(tool, entry)));
    project.edit('shop.js', {
      'class Item {': '/*! Copyright */\n/** An item. */\nclass Item\n{ // costs 1\n',
      'return fallback();': '{ return (fallback());; }',
      'else { cache': 'else cache',
      'b`; }': 'b`;',
      "name: 'shop'": '\'name\': "shop"',
      '0.5': '.50',
    });
    project.write('prices.json', '{\n  "tea": 1.0,\n  "two-cups": [2, null, "3"]\n}\n');
    const today = await buildWith('today', entry);
    for (const release of builds.flatMap(variantsOf)) {
      assert.equal(isSame(release, today), true);
      assert.deepEqual(loadRelease(release).state(), { sum: 0 });
    }
  });

  it('ignores the exports that aeron-ts has gained, unless the program uses one', async () => {
    using project = new SourceProject({
      'kit.cjs': "module.exports = () => typeof require('aeron-ts/kit').topic + typeof require('aeron-ts').unguarded;",
      's.js': `import { defineService } from 'aeron-ts/kit'; import run from './kit.cjs';
        export const s = defineService({ name: 's', state: () => ({}), commands: { run } });`,
    });
    const builds = await Promise.all(TOOLS.map((tool) => buildWith(tool, project.pathOf('s.js'))));
    project.edit('kit.cjs', { '.topic': '.tableTopic' });
    builds.push(await buildWith('today', project.pathOf('s.js')));
    assert.deepEqual(
      builds.map((build) => isSame(build, builds.at(-2)!)),
      [true, true, true, true, false],
    );
  });

  for (const sample of ['shop/src/shop.ts', 'ledger/src/ledger.ts', 'order-book/order-book.ts']) {
    it(`is the same as before the upgrade for the sample ${sample}`, async () => {
      const entry = join(ROOT, 'samples', sample);
      assert.equal(isSame(await buildWith(PREVIOUS_RELEASE, entry), await buildWith('today', entry)), true);
    });
  }

  it('is the same as before the upgrade for a service with libraries', async () => {
    using project = new SourceProject({
      'shop.js': `import { defineService } from 'aeron-ts/kit';
        import dayjs from 'dayjs'; import * as luxon from 'luxon'; import * as immer from 'immer'; import sum from 'lodash/sum.js';
        export const shop = defineService({ name: 'shop', state: () => ({}), commands: { all: () => [dayjs, luxon, immer, sum] } });`,
    });
    symlinkSync(join(ROOT, 'node_modules/immer'), project.pathOf('node_modules/immer'));
    const entry = project.pathOf('shop.js');
    assert.equal(isSame(await buildWith(PREVIOUS_RELEASE, entry), await buildWith('today', entry)), true);
  });

  it('is the same for a package that needs the shims for CommonJS, which 65bcaec4 did not add', async () => {
    using project = new SourceProject({
      'node_modules/tax/package.json': '{}',
      'node_modules/tax/index.js': `try { require('optional'); } catch (error) { if (error.code === 'MODULE_NOT_FOUND') exports.x = 1; }
        module.exports = (name) => require('./rates/' + name + '.json').rate + require(\`./rates/\${name}\`).rate + require('./child');`,
      'node_modules/tax/child.js': "module.exports = module.parent ? require('./round.mjs').round(1) : 2;",
      'node_modules/tax/round.mjs': 'export const step = 1; export function round(x) { return x * step; }',
      'node_modules/tax/rates/de.json': '{ "rate": 19 }',
      'shop.js': `import { defineService } from 'aeron-ts/kit'; import tax from 'tax';
        export const shop = defineService({ name: 'shop', state: () => ({}), commands: { tax: () => tax('de') } });`,
    });
    const entry = project.pathOf('shop.js');
    assert.equal(isSame(await buildWith('65bcaec4', entry), await buildWith('today', entry)), true);
  });

  it(`changes with every edit that changes the code (seed ${SEED})`, async () => {
    using project = new SourceProject(FILES);
    const entry = project.pathOf('shop.js');
    const originals = await Promise.all(TOOLS.map((tool) => buildWith(tool, entry)));
    const fingerprints = originals.map(fingerprintOf);
    const draw = Draw.seeded(SEED, 'edits');
    const files = Object.keys(FILES).filter((file) => !file.endsWith('package.json'));
    for (let count = 0; count < EDIT_COUNT;) {
      const file = draw.pick([...files, 'shop.js', 'shop.js', 'items.js']);
      const text = edited(FILES[file]!, draw);
      project.write(file, text);
      const release = await buildWith('today', entry).catch(() => undefined);
      project.write(file, FILES[file]!);
      // esbuild alone says which edits count: it refuses some, and drops others as unused.
      if (release !== undefined && bundleOf(release).code !== bundleOf(originals.at(-1)!).code) {
        count++;
        const fingerprint = fingerprintOf(release);
        assert.deepEqual(
          fingerprints.map((original) => haveSameProgram(original, fingerprint)),
          [false, false, false, false],
          `this ${file} counts as unchanged:\n${text}`,
        );
      }
    }
  });

  for (const [what, file, edit] of [
    ['the mode of a CommonJS module', 'node_modules/rates/square.js', { "'use strict';": '' }],
    [
      'the name of a class that the bundle renames',
      'shop.js',
      { 'class Item ': 'class Item2 ', 'new Item(': 'new Item2(' },
    ],
    ['the declaration of a variable', 'shop.js', { 'let cache;': '' }],
    ['a variable that is named like a helper', 'items.js', { '__export = 7': '__export = 8' }],
  ] as const) {
    it(`changes with ${what}`, async () => {
      using project = new SourceProject(FILES);
      const before = await buildWith('ab2abc82', project.pathOf('shop.js'));
      project.edit(file, edit);
      assert.equal(isSame(before, await buildWith('today', project.pathOf('shop.js'))), false);
    });
  }
});
