import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { loadRelease, packRelease } from '../../../src/kit/code/release/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { initialStateOf } from '../../../src/kit/host/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { buildRelease } from '../../../src/operations/build-release.ts';
import { SourceProject } from '../../dev/source-project.ts';

process.env['TZ'] = 'Asia/Kolkata';

const definition = (expression: string, state = '{}') =>
  `defineService({ name: 's', state: () => (${state}), commands: { run: (state, input, ctx) => (${expression}) } })`;
const pack = (before: string, expression: string, format = 2, state?: string) =>
  packRelease({
    name: 's',
    version: 1,
    format,
    code: `${before}; exports.s = require('aeron-ts/kit').${definition(expression, state)}`,
  });
const run = (service: AnyService, input?: unknown) => mockCluster(service).call('run', input);

async function build(before: string, expression: string, files: Record<string, string> = {}) {
  const source = `import { defineService } from 'aeron-ts/kit'; ${before}; export const s = ${definition(expression)};`;
  using project = new SourceProject({ 's.js': source, ...files });
  const released = loadRelease((await buildRelease(project.pathOf('s.js'))).release);
  return { released, imported: (await import(project.pathOf('s.js'))).s as AnyService };
}

async function assertBoth(before: string, expression: string, expected: unknown, files?: Record<string, string>) {
  const { released, imported } = await build(before, expression, files);
  assert.deepEqual(run(released), expected);
  assert.deepEqual(run(imported), expected);
}

describe('A release', () => {
  for (const [change, expression] of [
    ['globalThis.mark = 1', 'typeof mark'],
    ['global[Symbol.for("mark")] = 1', 'typeof globalThis[Symbol.for("mark")]'],
    ['Function("return this")().mark = 1', 'typeof mark'],
    ['Object.getPrototypeOf(Object.getPrototypeOf([].values())).mark = 1', 'typeof new Set().keys().mark'],
    ['Object.getPrototypeOf(function* () {}).prototype.mark = 1', 'typeof (function* () {})().mark'],
    ['URL.mark = 1', 'typeof URL.mark'],
    ['(function () { this.mark = 1; })()', 'typeof globalThis.mark'],
    ['Math.mark = 1', 'typeof Math.mark'],
    ['BigInt.prototype.mark = 1', 'typeof (1n).mark'],
    ['Object.defineProperty(Array.prototype, "mark", { value: 1 })', 'typeof [].mark'],
    ['Object.defineProperties(Reflect, { mark: { get: () => 1 } })', 'typeof Reflect.mark'],
  ] as const) {
    it(`alone sees ${change}`, () => {
      const [earlier, changing, later] = [pack('', expression, 1), pack(change, expression), pack('', expression)].map(
        (each) => loadRelease(each),
      );
      assert.deepEqual(
        [changing, later, changing, earlier].map((each) => run(each!)),
        ['number', 'undefined', 'number', 'undefined'],
      );
    });
  }

  it('has the classes of its inputs', () => {
    const service = loadRelease(
      pack('', '[input instanceof Array, input[0] instanceof Date, input[1].constructor === Object]'),
    );
    assert.deepEqual(run(service, [new Date(0), {}]), [true, true, true]);
  });

  it('computes local time as a machine in UTC does: while loading, in handlers, and without the guard', () => {
    const probe = `[new Date(2027, 2, 28, 23, 59), new Date('2027-12-31T23:45'), new Date(-7e13), new Date(NaN)].map((date) => [
      ...Object.getOwnPropertyNames(Date.prototype).filter((name) => /^(get|set|to(Date|Time)?String)/.test(name))
        .map((name) => new Date(date)[name](13, 2)), String(date)])`;
    process.env['TZ'] = 'UTC';
    const expected = new Function(`return ${probe}`)();
    process.env['TZ'] = 'Asia/Kolkata';
    const service = loadRelease(pack(`const loaded = ${probe}`, `[loaded, ${probe}]`, 2, probe));
    assert.deepEqual(initialStateOf(service), expected);
    assert.equal(new Date().constructor, Date);
    assert.deepEqual(run(service), [expected, expected]);
    assert.equal(new Date(0).getHours(), 5);
  });

  it('keeps the zone and the Math of the host in format 1, and for the log of a definition', () => {
    const expression = '[Date.parse("1970-01-01T05:30"), String(Math.sin).includes("native")]';
    assert.deepEqual(run(loadRelease(pack('', expression, 1))), [0, true]);
    assert.deepEqual(run(loadRelease(pack('', expression), { asDefinition: true })), [0, true]);
    assert.deepEqual(run(loadRelease(pack('', expression))), [19_800_000, false]);
  });

  it('computes ** like Math.pow, and for bigints', async () => {
    const { released } = await build('const cube = (x) => (x **= 3)', '[10 ** input, 2n ** 70n, cube(2)]');
    assert.deepEqual(run(released, -5), [1e-5, 1n << 70n, 8]);
  });

  it('still refuses the clock and the default locale to its own code', async () => {
    const { released } = await build(
      '',
      '[() => Date.now(), () => new Date(), () => Math.random(), () => new Intl.DateTimeFormat()][input]()',
    );
    for (const input of [0, 1, 2, 3]) {
      assert.throws(() => run(released, input), { code: 'NOT_DETERMINISTIC', message: /s\.js:1/ });
    }
  });

  it('gives its globals to the code that it generates', () =>
    assertBoth(
      "Function('return this')().rate = 3; const seen = globalThis.rate; const square = (x) => { const f = () => x ** 2; return f(); }",
      "[seen, new Function('x', 'return x * rate')(2), Function('return ' + square)()(3), square.constructor === Function]",
      [3, 6, 9, true],
    ));

  it('runs each module in the mode of its source', async () => {
    const isStrict = '(function () { return this === undefined; })()';
    const { released, imported } = await build(
      "import old from './old.cjs'; import strict from './strict.cjs'",
      `[old(), strict, ${isStrict}]`,
      {
        'tsconfig.json': '{ "compilerOptions": { "strict": true } }',
        'old.cjs': `module.exports = () => { for (index = 0; index < 2 ** 2; index++); return [index, ${isStrict}]; };`,
        'strict.cjs': `'use strict'; module.exports = ${isStrict};`,
      },
    );
    assert.deepEqual(run(released), [[4, false], true, true]);
    assert(!('index' in globalThis));
    assert.deepEqual(run(imported), run(released));
  });
});

describe('A library', () => {
  const library = (code: string) => ({
    'node_modules/lib/package.json': '{ "type": "module" }',
    'node_modules/lib/index.js': code,
  });

  it('sees nothing of the machine while a release loads', async () => {
    const files = library(
      'export default [Date.now(), Math.random(), process.env.TZ, { ...process.env }, process.cwd()];',
    );
    const { released } = await build("import seen from 'lib/index.js'", 'seen', files);
    assert.deepEqual(run(released), [0, 0.6180339887498949, undefined, { NODE_ENV: 'production' }, '/']);
  });

  it('may import I/O modules, and fails when it uses one', async () => {
    const files =
      library(`import fs, * as all from 'fs'; import { Readable } from 'stream'; class Lines extends Readable {}
      export default [() => fs.statSync('.'), () => all.promises.stat('.'), () => new Lines()];`);
    const { released } = await build("import uses from 'lib/index.js'", 'uses[input]()', files);
    for (const [input, message] of [/fs\.statSync/, /fs\.promises\.stat/, /stream\.Readable/].entries()) {
      assert.throws(() => run(released, input), { code: 'NOT_DETERMINISTIC', message });
    }
  });

  it('works: arktype', () =>
    assertBoth(
      "import { type } from 'arktype'; const row = type({ n: 'number > 0', at: 'Date' })",
      "[row({ n: 1, at: new Date(5) }), row['~standard'].validate({ n: 0, at: new Date(5) }).issues[0].message]",
      [{ n: 1, at: new Date(5) }, 'must be positive'],
    ));

  it('works: dayjs', () =>
    assertBoth(
      "import dayjs from 'dayjs'; import utc from 'dayjs/plugin/utc.js'; dayjs.extend(utc)",
      "[dayjs.utc(ctx.now).add(1, 'month').endOf('month').format(), dayjs(ctx.now).format('D MMM'), +dayjs() - ctx.now]",
      ['2026-02-28T23:59:59Z', '1 Jan', 0],
    ));

  it('works: luxon', () =>
    assertBoth(
      "import { DateTime } from 'luxon'",
      "[DateTime.fromMillis(ctx.now, { zone: 'utc' }).plus({ weeks: 1 }).toISO(), DateTime.fromISO('2027-03-01').toFormat('d LLL yyyy')]",
      ['2026-01-08T00:00:00.000Z', '1 Mar 2027'],
    ));

  it('works: croner', () =>
    assertBoth(
      "import { Cron } from 'croner'",
      "new Cron('0 9 * * MON', { utcOffset: 0 }).nextRun(new Date(ctx.now))",
      new Date('2026-01-05T09:00Z'),
    ));

  it('works: debug', () =>
    assertBoth("import debug from 'debug'; const log = debug('shop')", "(log('sold'), Boolean(log.enabled))", false));
});
