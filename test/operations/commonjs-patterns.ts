// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import type { Program } from './module-and-release.ts';

const RATES = { 'rates/de.json': '{ "percent": 19 }', 'rates/fr.json': '{ "percent": 20 }' };
const STRICT_PROJECT = { 'tsconfig.json': '{ "compilerOptions": { "strict": true } }' };
const IS_STRICT = '(function () { return this === undefined; })()';

const cjs = (source: string, files: Program['files'] = {}): Program => ({ files: { ...files, 'm.cjs': source } });
/** A function that hides its errors, as code with a default does. */
const caught = (expression: string, before = ''): string =>
  `${before}; module.exports = (c) => { try { return ${expression}; } catch (error) { return error.code ?? 0; } };`;
const library = (source: string, files: Program['files'] = {}, manifest = '{}'): Program => ({
  imports: "import m from 'lib/index.js'",
  files: Object.fromEntries(
    Object.entries({ ...files, 'index.js': source, 'package.json': manifest }).map(([file, text]) => [
      `node_modules/lib/${file}`,
      text,
    ]),
  ),
});

/** The first lines of a library that esbuild has bundled before. */
const PREBUNDLED = `var __getOwnPropNames = Object.getOwnPropertyNames;
var __commonJS = (cb, mod) => function () { return mod || cb[__getOwnPropNames(cb)[0]]((mod = { exports: {} }).exports, mod), mod.exports; };`;

/** Programs that need no shim and no further shared name. */
export const PLAIN: Readonly<Record<string, Program>> = {
  'JSON, required twice and imported': {
    imports: "import m from './m.cjs'; import de from './rates/de.json' with { type: 'json' }",
    expression: '[m(), de.percent]',
    ...cjs(
      "module.exports = () => [require('./rates/de.json') === require('./rates/de'), require('./rates/fr')];",
      RATES,
    ),
  },
  'JSON with a byte order mark and __proto__': cjs("module.exports = () => Object.keys(require('./a.json'));", {
    'a.json': '\ufeff{ "__proto__": 1, "b-c": 2, "default": 3 }',
  }),
  'a folder with an index, and one with a main': cjs("module.exports = () => [require('./a'), require('./b')];", {
    'a/package.json': '{}',
    'a/index.js': 'module.exports = 1;',
    'b/package.json': '{ "main": "lib/b" }',
    'b/lib/b.js': 'module.exports = 2;',
  }),
  'a cycle': cjs(
    "exports.early = 1; const b = require('./b.cjs'); exports.late = 2; module.exports = () => [b.seen, b.later()];",
    {
      'b.cjs': "const a = require('./m.cjs'); exports.seen = Object.keys(a); exports.later = () => Object.keys(a);",
    },
  ),
  'a lazy require, and the order of loading': {
    imports: "import './first.mjs'; import m from './m.cjs'; import './last.mjs'",
    ...cjs("const log = require('./log.cjs'); log.push('m'); module.exports = () => (require('./lazy.cjs'), log);", {
      'log.cjs': 'module.exports = [];',
      'lazy.cjs': "require('./log.cjs').push('lazy');",
      'first.mjs': "import log from './log.cjs'; log.push('first');",
      'last.mjs': "import log from './log.cjs'; log.push('last');",
    }),
  },
  'a module that throws, and is required again': cjs(
    "module.exports = () => [1, 2].map(() => { try { return require('./b.cjs'); } catch (error) { return error.message; } });",
    {
      'b.cjs': "if (require('./count.cjs').n++ === 0) throw new Error('first'); exports.a = 1;",
      'count.cjs': 'exports.n = 0;',
    },
  ),
  '`this` and `return` at the top level': cjs("module.exports = () => require('./b.cjs');", {
    'b.cjs': 'this.a = this === module.exports; if (this.a) return; this.b = 2;',
  }),
  'reassigned exports': cjs("module.exports = () => [require('./a.cjs'), require('./b.cjs'), require('./c.cjs')];", {
    'a.cjs': 'exports.a = 1; exports = { b: 2 };',
    'b.cjs': 'exports.a = 1; module.exports = { b: 2 }; exports.c = 3;',
    'c.cjs': 'exports = module.exports = { a: 1 }; exports.b = 2;',
  }),
  __esModule: {
    imports: "import m, { b } from './m.cjs'; import * as all from './m.cjs'",
    expression: '[m.default, b, all.default.default, all.b]',
    ...cjs("Object.defineProperty(exports, '__esModule', { value: true }); exports.default = 1; exports.b = 2;"),
  },
  'exports of CommonJS that an ES module passes on': {
    imports: "import { a, b } from './all.mjs'",
    expression: '[a, b]',
    files: {
      'all.mjs': "export * from './m.cjs';",
      'm.cjs': 'function init() { exports.a = 1; } init(); exports.b = 2;',
    },
  },
  UMD: cjs(`(function (root, factory) {
    if (typeof define === 'function' && define.amd) define([], factory);
    else if (typeof module === 'object' && module.exports) module.exports = factory(require);
    else root.m = factory();
  })(this, function (load) { return function () { return typeof load; }; });`),
  'sloppy mode': cjs(`function alias(a) { arguments[0] = 2; return a; }
    module.exports = function () {
      var yield = 010; with ({ b: 3 }) { var c = b; } { function hoisted() { return 4; } }
      Object.freeze(alias).a = 1; counter = 5;
      return [yield, c, hoisted(), alias(1), counter, ${IS_STRICT}];
    };`),
  'strict and sloppy modules in a strict project': cjs(
    `module.exports = () => [require('./a.cjs'), require('./b.cjs')(), ${IS_STRICT}];`,
    {
      ...STRICT_PROJECT,
      'a.cjs': `#!/usr/bin/env node\n/* a */ 'use client'; 'use strict'; module.exports = ${IS_STRICT};`,
      'b.cjs': `module.exports = function () { 'use strict'; return ${IS_STRICT}; };`,
    },
  ),
  'direct eval': cjs("var rate = 19; module.exports = (c) => eval('c + rate');"),
  'names of functions and classes': cjs(
    'class A {} function s() {} const f = () => {}; exports.g = function () {}; module.exports = () => [A, s, f, exports.g].map(({ name }) => name);',
  ),
  'a required ES module': cjs(
    "const a = require('./a.mjs'); module.exports = () => [a.default, a.n, a.add(), a.n, a.__esModule];",
    {
      'a.mjs': `export default ${IS_STRICT}; export let n = 1; export function add() { return ++n; }`,
    },
  ),
  'aeron-ts and modules of Node.js': cjs(
    "module.exports = () => [typeof require('aeron-ts/kit').table, require('path').posix.join('a', 'b'), module.require('node:util').format('%d', 1)];",
  ),
  'require.main': cjs('const isMain = require.main === module; module.exports = () => isMain;'),
  'an optional package that is missing': cjs(
    "let a = 0; try { a = require('absent'); } catch {} try { a = require.resolve('absent'); } catch {} module.exports = () => a;",
  ),
  'an optional package that a function requires': cjs(
    "function optional(name) { try { return require(name); } catch { return 0; } } optional('absent'); module.exports = () => optional('absent');",
  ),
  'paths in code that never runs': cjs(
    "module.exports = () => 1; module.exports.main = (name) => [__dirname, require(name), require.resolve('./m.cjs')];",
  ),
  'a library that tries a module of Node.js': library(
    "let B; try { B = eval('require')('buffer').Buffer; } catch { B = Buffer; } module.exports = (c) => B.from(c).toString('hex');",
  ),
};

/** Programs for which the output of esbuild is not enough. */
export const DEMANDING: Readonly<Record<string, Program>> = {
  'a computed require of JSON': cjs(caught("require('./rates/' + c + '.json').percent"), RATES),
  'a computed require in a library': library(caught('require(`./rates/${c}.json`).percent'), RATES),
  'a computed require of a missing file': cjs(caught("require('./rates/' + c + 'x.json').percent"), RATES),
  'a computed require without an extension': cjs(
    "module.exports = () => ['de', 'a', 'b', 'c', 'b/../fr', './de.json'].map((name) => require('./rates/' + name));",
    {
      ...RATES,
      'rates/package.json': '{}',
      'rates/a.js': 'module.exports = 1;',
      'rates/a.json': '0',
      'rates/b/index.js': 'module.exports = 2;',
      'rates/c/package.json': '{ "main": "c" }',
      'rates/c/c.js': 'module.exports = 3;',
    },
  ),
  'a computed require of ES modules': cjs(
    "const [a] = ['de'].map((c) => require('./rates/' + c + '.mjs')); module.exports = () => a.percent;",
    {
      'rates/de.mjs': 'export const percent = 19;',
    },
  ),
  'a computed import()': cjs(
    "exports = module.exports = () => 19; exports.load = (c) => import('./rates/' + c + '.mjs');",
    {
      'rates/de.mjs': 'export const percent = 19;',
    },
  ),
  'an optional package, told apart by its code': cjs(caught("require('absent')", "exports.code = 'MODULE_NOT_FOUND'")),
  'an optional file, told apart by its message': cjs(
    "let a; try { a = require('./absent'); } catch (error) { a = /Cannot find module/.test(error.message); } module.exports = () => a;",
  ),
  'module.parent': cjs("const b = require('./b.cjs'); module.exports = () => b;", {
    'b.cjs': "module.exports = !module.parent ? 'main' : 'required';",
  }),
  "the export 'module.exports'": cjs("const a = require('./a.mjs'); module.exports = () => a;", {
    'a.mjs': "const a = 19; export { a as 'module.exports' };",
  }),
  'a sloppy module with a strict function, in a strict project': cjs(
    `function a() { 'use strict'; return ${IS_STRICT}; } module.exports = () => [a(), ${IS_STRICT}];`,
    STRICT_PROJECT,
  ),
  'sloppy modules with unusual names': cjs(`module.exports = () => [require('./größe.cjs'), require('./a"b.cjs')];`, {
    ...STRICT_PROJECT,
    'größe.cjs': `module.exports = ${IS_STRICT};`,
    'a"b.cjs': `module.exports = ${IS_STRICT};`,
  }),
  'a library that esbuild has bundled': library(
    `${PREBUNDLED} class Rate { percent = 19; } const { a } = { a: 1 }; function twice(n) { return 2 * n; }
    var require_tax = __commonJS({ "tax.js"(exports) { exports.all = [new Rate().percent, twice(a), ${IS_STRICT}]; } });
    export default () => require_tax().all;`,
    {},
    '{ "type": "module" }',
  ),
  'variables with the names of helpers': {
    imports: "import m from './m.cjs'; const rate = 19; const __decorate = rate; const __private1 = __decorate + 1",
    expression: '[m(), __decorate, __private1]',
    ...cjs('module.exports = () => 1;'),
  },
};

/** Programs whose modules run, and whose releases could not compute the same. With the start of the build's error. */
export const REFUSED: Readonly<Record<string, readonly [Program, RegExp]>> = {
  'a caught require of a path in a variable': [
    cjs(caught('require(file(c)).percent', "const file = (c) => './rates/' + c + '.json'"), RATES),
    /^m\.cjs:1:\d+: the build cannot tell which file this require loads\. Require it with a literal/,
  ],
  'a caught require of a path from a table': [
    cjs(caught('require(files[c]).percent', "const files = { de: './rates/de.json' }"), RATES),
    /^m\.cjs:1:\d+: the build cannot tell which file/,
  ],
  'a caught require of a computed path in a package': [
    cjs(caught('require(`lib/rates/${c}.json`).percent'), library('', RATES).files),
    /^m\.cjs:1:\d+: the build cannot tell which file/,
  ],
  'a caught __dirname': [
    cjs(caught("require(require('path').join(__dirname, 'rates', c + '.json')).percent"), RATES),
    /^m\.cjs:1:\d+: .*(cannot tell which file|cannot use __dirname)/,
  ],
  'a caught __filename': [
    cjs(caught('__filename.slice(-5)')),
    /^m\.cjs:1:\d+: a service cannot use __filename: .* require it/,
  ],
  'a caught require.resolve': [
    cjs(caught("require.resolve('./rates/de.json') && 19"), RATES),
    /^m\.cjs:1:\d+: a service cannot use require\.resolve/,
  ],
  '__dirname while loading': [
    cjs('\nconst a = __dirname; module.exports = () => 1;'),
    /^m\.cjs:2:11: a service cannot use __dirname/,
  ],
  'require.resolve while loading': [
    library("require.resolve('./index.js'); module.exports = () => 1;"),
    /^node_modules\/lib\/index\.js:1:\d+: a service cannot use require\.resolve/,
  ],
  'a package that a function requires while loading': [
    cjs(
      "const optional = (name) => { try { return require(name); } catch {} }; const a = optional('lib'); module.exports = () => a;",
      library('module.exports = 19;').files,
    ),
    /^m\.cjs:1:43: 'lib' is not part of the release, because this require hides its name/,
  ],
  'a library that loads its files through an alias': [
    library(
      "const load = require; let a = 0; try { a = load('./rates/' + 'de'); } catch {} module.exports = () => a;",
      RATES,
    ),
    /^node_modules\/lib\/index\.js:1:\d+: '\.\/rates\/de' is not part .* Import 'lib\/rates\/de\.json' first/,
  ],
  'a named import of an export that changes': [
    {
      imports: "import { rate, configure } from './m.cjs'; configure(19)",
      expression: 'rate',
      ...cjs('exports.rate = 0; exports.configure = (rate) => { exports.rate = rate; };'),
    },
    /^s\.js:3:\d+: a CommonJS module changes its export 'rate' .* Read it from the default import/,
  ],
};
