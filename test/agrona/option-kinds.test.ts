import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  describeOption,
  didYouMean,
  findOption,
  forOption,
  Option,
  optionsWithoutEffect,
  parseProperties,
  parsePropertiesFile,
  renderLocalNetwork,
  renderOptionTable,
  resolveOptions,
  TIMEOUTS,
} from '../../src/agrona/internal.ts';
import { PlatformError } from '../../src/platform/mod.ts';

const plain = { description: 'Text.' };

/** Each kind with its documentation, texts with their values and how these are printed, and invalid texts. */
const KINDS: [
  documented: string,
  declare: () => Option.Option<unknown, never>,
  valid: [text: string, value: unknown, printed?: string][],
  invalid: string[],
][] = [
  ['string', () => Option.path(plain), [[' a~ ', 'a~', 'a~']], ['~/a', '$HOME/a', 'a # b']],
  [
    'boolean',
    () => Option.boolean(plain),
    [
      ['true', true],
      ['ON', true, 'true'],
      ['1', true, 'true'],
      ['false', false],
      ['off', false, 'false'],
      ['0', false, 'false'],
    ],
    ['yes'],
  ],
  [
    'integer from -2147483648 to 2147483647',
    () => Option.int(plain),
    [
      ['-2147483648', -(2 ** 31)],
      ['2147483647', 2 ** 31 - 1],
    ],
    ['-2147483649', '2147483648', '1.0'],
  ],
  ['integer', () => Option.long(plain), [['9007199254740991', 2 ** 53 - 1]], ['9007199254740992']],
  [
    '64-bit integer from -9223372036854775808 to 9223372036854775807',
    () => Option.bigint(plain),
    [['-9223372036854775808', -(2n ** 63n)]],
    ['9223372036854775808', '0x1'],
  ],
  ['number', () => Option.double(plain), [['0.5', 0.5]], ['', 'x', 'Infinity']],
  [
    'size (bytes) from 0',
    () => Option.size(plain),
    [
      ['0', 0],
      ['1024', 1024, '1k'],
      ['1m', 2 ** 20],
      ['1g', 2 ** 30],
    ],
    ['-1', '1t'],
  ],
  ['size (bytes) from -1 to 1k', () => Option.size({ ...plain, min: -1, max: 1024 }), [['1k', 1024]], ['1025']],
  [
    'duration (ns) from 0ns',
    () => Option.duration(plain),
    [
      ['1000', 1000, '1us'],
      ['1s', 1e9],
    ],
    ['1h'],
  ],
  [
    'duration (ms) from -1',
    () => Option.duration({ ...plain, unit: 'ms', min: -1 }),
    [
      ['1001us', 2, '2ms'],
      ['1000', 1000, '1s'],
      ['10000000000', 1e10],
    ],
    ['x'],
  ],
  ['one of A, b', () => Option.words(['A', 'b'], plain), [['a', 'A', 'A']], ['c']],
  ['object', () => Option.object(plain), [], ['x']],
  ['without effect', () => Option.withoutEffect(plain), [['x', 'x']], []],
];

describe('an option', () => {
  for (const [documented, declare, valid, invalid] of KINDS) {
    it(`that is documented as "${documented}" takes and prints such values only`, () => {
      const option = declare();
      assert.equal(`${option.type} ${option.limits}`.trim(), documented);
      for (const [text, value, printed = text] of valid) {
        assert.deepEqual(
          [option.parse(text), option.accept(value as never), option.format(value)],
          [value, value, printed],
        );
      }
      for (const text of invalid) {
        assert.throws(() => option.parse(text), { code: 'CONFIGURATION' }, text);
      }
    });
  }

  const newTable = () => ({
    timeouts: TIMEOUTS,
    wait: Option.duration({
      ...plain,
      property: 'aeron.wait',
      default: 1e9,
      localNetwork: { value: 1e6, reason: 'Near.' },
    }),
    name: Option.string({ ...plain, defaultText: 'the host' }),
    hook: Option.object({ ...plain, default: {} }),
  });

  it('has another default in a local network, and none for a caller that asks whether it is set', () => {
    const table = newTable();
    const waitWith = (...entries: [string, string][]) =>
      resolveOptions(table, {}, { environment: new Map(entries) }).wait;
    assert.deepEqual(
      [
        waitWith(),
        waitWith(['AERON_TIMEOUTS', 'local-network']),
        waitWith(['AERON_WAIT', '5']),
        waitWith(['AERON_WAIT', '']),
      ],
      [1e9, 1e6, 5, 1e9],
    );
    assert.deepEqual([resolveOptions(table).timeouts, findOption(table, 'wait', {}, {})], ['upstream', undefined]);
    assert.deepEqual(renderLocalNetwork('driver', table), ['| driver | `wait` | `1s` | `1ms` | Near. |']);
    assert.deepEqual(renderOptionTable(table).split('\n').slice(4), [
      '| `name` |  | string | the host | Text. |',
      '| `hook` |  | object | `an object` | Text. |',
      '',
    ]);
  });

  it('is named in errors with all ways to set it', () => {
    const table = newTable();
    const cause = new PlatformError('EACCES', 'open', 'no access');
    assert.throws(() => forOption(table, 'wait', () => assert.fail(cause)), {
      code: 'EACCES',
      operation: 'open',
      cause,
      message: 'no access; this is option wait (aeron.wait, AERON_WAIT)',
    });
    assert.throws(() => forOption(table, 'wait', () => assert.fail('a bug')), { message: 'a bug' });
    assert.throws(() => resolveOptions(table, { name: 5 as never }), {
      message: 'option name = 5: must be a string, not 5',
    });
    assert.deepEqual(
      [describeOption(table, 'name'), describeOption(optionsWithoutEffect('Why.', { old: 'aeron.old' }), 'old')],
      ['name', 'old (aeron.old, AERON_OLD)'],
    );
  });

  it('is suggested for a name of which at most half is wrong', () => {
    const similar = ['ABCD', 'abxy', 'xycd', 'xbcy', 'ab', 'cd', 'ad', 'xyabcd', 'abcdxy', 'axbcyd'];
    assert.deepEqual(
      [...similar, 'axyz', 'xyzd', 'a', 'd', 'abcdxyz', 'dcba'].filter((known) => didYouMean('abcd', [known]) !== ''),
      similar,
    );
    assert.deepEqual(
      [didYouMean('abcd', ['abxy', 'abcx', 'abcy']), didYouMean('abcd', [])],
      ["; did you mean 'abcx'?", ''],
    );
  });
});

describe('a file with options', () => {
  it('has the escapes of Java, and a wrong line is quoted up to 60 characters', () => {
    assert.deepEqual([...parseProperties('a=\\t\\n\\r\\f\\\\\\\nb')], [['a', '\t\n\r\f\\b']]);
    const line = 'export aeron.dir='.padEnd(60, 'x');
    assert.throws(() => parsePropertiesFile(Buffer.from(`\n${line}\\`)), new RegExp(`line 2, '${line}',`));
    assert.throws(() => parsePropertiesFile(Buffer.from(`${line}y`)), new RegExp(`line 1, '${line}…',`));
  });
});
