import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { projectOf, resultOfModule, resultOfRelease } from './module-and-release.ts';

/** `SourceProject` has these already. */
const INSTALLED = ['zod', 'lodash', 'luxon', 'dayjs'];

/** For each package, the top-level code of a service and the result of its command. */
const LIBRARIES: Readonly<Record<string, readonly [imports: string, expression: string]>> = {
  'i18n-iso-countries': [
    "import countries from 'i18n-iso-countries'",
    "[countries.getName('DE', 'fr'), countries.getAlpha2Code('Österreich', 'de'), countries.alpha2ToAlpha3('JP'), countries.langs().length]",
  ],
  'currency.js': [
    "import currency from 'currency.js'",
    "[currency('1,234.56').multiply(1.19).format(), currency(10).distribute(3).map(String), currency(0.1).add(0.2).value]",
  ],
  'decimal.js': [
    "import Decimal from 'decimal.js'; const Money = Decimal.clone({ precision: 30 })",
    "[new Money(1).div(3), new Money('1.05').pow(30), Money.sqrt(2), Money.ln(10), new Money('2.675').toDP(2)].map(String)",
  ],
  'big.js': [
    "import Big from 'big.js'",
    "[Big('0.1').plus('0.2'), Big(2).sqrt(), Big('1e21').div(7).round(2)].map(String)",
  ],
  'date-fns': [
    "import { addBusinessDays } from 'date-fns/addBusinessDays'; import { formatDistance } from 'date-fns/formatDistance'; import { format } from 'date-fns/format'; import { de } from 'date-fns/locale/de'",
    "[format(addBusinessDays(ctx.now, 7), 'PPPP', { locale: de }), formatDistance(ctx.now, 0)]",
  ],
  dayjs: [
    "import dayjs from 'dayjs'; import 'dayjs/locale/de.js'; import utc from 'dayjs/plugin/utc.js'; import duration from 'dayjs/plugin/duration.js'; dayjs.extend(utc); dayjs.extend(duration)",
    "[dayjs.utc(ctx.now).locale('de').add(2, 'month').format('dddd, D. MMMM'), dayjs.duration(90, 'minutes').toISOString()]",
  ],
  luxon: [
    "import { DateTime, Duration } from 'luxon'",
    "[DateTime.fromMillis(ctx.now, { zone: 'Europe/Berlin', locale: 'en-US' }).plus({ months: 6 }).toISO(), Duration.fromISO('P1DT2H').as('minutes')]",
  ],
  moment: [
    "import moment from 'moment'; import 'moment/locale/de.js'",
    "[moment.utc(ctx.now).locale('de').add(2, 'months').format('LLLL'), moment.utc('2027-02-30').isValid()]",
  ],
  zod: [
    "import { z } from 'zod'; const order = z.object({ email: z.email(), n: z.coerce.number().int().default(1) })",
    "[order.parse({ email: 'a@example.com', n: '2' }), order.safeParse({ email: 'a' }).error.issues.map(({ message }) => message)]",
  ],
  ajv: [
    "import Ajv from 'ajv'; const check = new Ajv({ allErrors: true }).compile({ type: 'array', uniqueItems: true, items: { type: 'object', properties: { a: { type: 'string', minLength: 2 } } } })",
    "[check([{ a: 'ab' }]), check([{ a: '😀' }, { a: '😀' }]), check.errors.map(({ message }) => message)]",
  ],
  joi: [
    "import Joi from 'joi'; const order = Joi.object({ email: Joi.string().email(), n: Joi.number().min(1), at: Joi.date().iso() })",
    "[order.validate({ email: 'a@example.com', n: '2', at: '2027-01-01' }).value, order.validate({ n: 0 }).error.message]",
  ],
  validator: [
    "import validator from 'validator'",
    "[validator.isIBAN('DE89370400440532013000'), validator.isEmail('a@b'), validator.normalizeEmail('A.b+c@GMail.com'), validator.isMobilePhone('+4915123456789', 'de-DE')]",
  ],
  lodash: [
    "import _ from 'lodash'; import fp from 'lodash/fp.js'; import cloneDeep from 'lodash/cloneDeep.js'; const greet = _.template('Hi <%- name %>')",
    "[_.groupBy([1.5, 2.5, 2], Math.floor), fp.sortBy('a')([{ a: 2 }, { a: 1 }]), cloneDeep(new Map([[1, new Date(5)]])), greet({ name: '<b>' }), _.isTypedArray(new Uint8Array(1))]",
  ],
  ramda: [
    "import * as R from 'ramda'",
    "[R.pipe(R.range(1), R.groupBy((n) => n % 3), R.map(R.sum))(10), R.set(R.lensPath(['a', 0]), 2, { a: [1] }), R.toString({ a: new Date(5) })]",
  ],
  immer: [
    "import { enableMapSet, enablePatches, produceWithPatches } from 'immer'; enableMapSet(); enablePatches()",
    "produceWithPatches({ a: [1], b: new Map() }, (draft) => { draft.a.push(2); draft.b.set('c', 3); })",
  ],
  immutable: [
    "import { Map, Range, Record, Set } from 'immutable'; const Point = Record({ x: 0 })",
    "[[...Set(Range(0, 40).map((n) => 'k' + n))], Map({ a: 1 }).setIn(['b', 'c'], 2).toJS(), Point({ x: 1 }).hashCode()]",
  ],
  semver: [
    "import semver from 'semver'",
    "[semver.maxSatisfying(['1.2.3', '1.9.0', '2.0.0'], '^1.2'), semver.inc('1.2.3', 'prerelease', 'rc'), semver.subset('~1.2', '1.x')]",
  ],
  slugify: [
    "import slugify from 'slugify'",
    "[slugify('Größe & Preis €5', { locale: 'de', lower: true }), slugify('Привет мир')]",
  ],
  handlebars: [
    "import Handlebars from 'handlebars'; Handlebars.registerHelper('twice', (n) => 2 * n)",
    "Handlebars.compile('{{#each a}}{{@index}}: {{twice n}} {{name}};{{/each}}')({ a: [{ n: 1, name: '<b>' }] })",
  ],
  'js-yaml': [
    "import { dump, load } from 'js-yaml'",
    "[load('a: &x [1, 0x10, 1e3, ~]\\nb: *x\\nc: 2027-01-01'), dump({ a: ['yes', 1.5], b: 'x\\ny' })]",
  ],
};

function projectWith(name: string, imports: string, expression: string) {
  return projectOf({ imports, expression, packages: INSTALLED.includes(name) ? [] : [name] });
}

/** A release has UTC as its local time. */
async function inUtc<Result>(action: () => Promise<Result>): Promise<Result> {
  const { TZ } = process.env;
  process.env['TZ'] = 'UTC';
  try {
    return await action();
  } finally {
    if (TZ === undefined) {
      delete process.env['TZ'];
    } else {
      process.env['TZ'] = TZ;
    }
  }
}

describe('A release computes what its module computes', () => {
  for (const [name, [imports, expression]] of Object.entries(LIBRARIES)) {
    it(`with ${name}`, async () => {
      using project = projectWith(name, imports, expression);
      assert.deepEqual(await resultOfRelease(project), await inUtc(() => resultOfModule(project)));
    });
  }
});

describe('A locale of moment that the service does not import', () => {
  it('fails the build if the service selects it while loading', async (t) => {
    t.mock.method(console, 'warn', () => {});
    using project = projectWith('moment', "import moment from 'moment'; moment.locale('fr')", '0');
    await assert.rejects(resultOfRelease(project), {
      code: 'BUILD_FAILED',
      message: /Import 'moment\/locale\/fr\.js' first/,
    });
  });

  it('causes one warning if a handler selects it', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    using project = projectWith('moment', "import moment from 'moment'", "moment.utc(0).locale('it').format('MMMM')");
    await resultOfRelease(project);
    await resultOfRelease(project);
    assert.equal(warn.mock.callCount(), 1);
    assert.match(warn.mock.calls[0]!.arguments[0], /required '\.\/locale\/it', which is not part of it; .* import it/);
  });
});
