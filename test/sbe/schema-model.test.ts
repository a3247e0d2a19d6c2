import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type PrimitiveType, parseSchema } from '../../src/sbe/mod.ts';
import { parseXml, quoted } from '../../src/sbe/xml.ts';
import { schemaText } from './refused-schemas.ts';

const type = (name: string, primitive: string, more = '', text = '') =>
  `<type name="${name}" primitiveType="${primitive}" ${more}>${text}</type>`;
const composite = (name: string, ...members: string[]) => `<composite name="${name}">${members.join('')}</composite>`;
const message = (content = '', more = '') => `<message name="M" id="1" ${more}>${content}</message>`;
const times = (count: number, text: (index: number) => string) =>
  Array.from({ length: count }, (_, i) => text(i)).join('');
const typeOf = (declaration: string) =>
  parseSchema(schemaText(declaration, '', 'version="2"')).types.get('t') as PrimitiveType;

const SIZE = composite('groupSizeEncoding', type('blockLength', 'uint8'), type('numInGroup', 'uint8'));
const TEXT = composite('text', type('length', 'uint8'), type('varData', 'char', 'length="0"'));
const SIDE = '<enum name="Side" encodingType="uint8"><validValue name="BUY">7</validValue></enum>';
const [FIELD, GROUP, DATA] = [
  '<field name="f" id="1" type="int8"/>',
  '<group name="g" id="2"/>',
  '<data name="d" id="3" type="text"/>',
];

describe('a parsed schema', () => {
  const COMMON = 'name="t" semanticType="s" sinceVersion="2" description="d"';
  const common = { name: 't', semanticType: 's', sinceVersion: 2, description: 'd' };

  for (const [primitive, length, minValue, maxValue, nullValue] of [
    ['char', 1, 32n, 126n, 0n],
    ['int8', 1, -127n, 127n, -128n],
    ['uint8', 1, 0n, 254n, 255n],
    ['int16', 2, -32_767n, 32_767n, -32_768n],
    ['uint16', 2, 0n, 65_534n, 65_535n],
    ['int32', 4, -2_147_483_647n, 2_147_483_647n, -2_147_483_648n],
    ['uint32', 4, 0n, 4_294_967_294n, 4_294_967_295n],
    ['int64', 8, 1n - 2n ** 63n, 2n ** 63n - 1n, -(2n ** 63n)],
    ['uint64', 8, 0n, 2n ** 64n - 2n, 2n ** 64n - 1n],
    ['float', 4, -3.4028234663852886e38, 3.4028234663852886e38, Number.NaN],
    ['double', 8, -Number.MAX_VALUE, Number.MAX_VALUE, Number.NaN],
  ] as const) {
    it(`has the length, range and null value of the standard for ${primitive}`, () => {
      const { blockLength, fields } = parseSchema(schemaText('', message(FIELD.replace('int8', primitive))))
        .messages[0]!;
      const expected = {
        kind: 'primitive',
        name: primitive,
        primitive,
        length: 1,
        presence: 'required',
        minValue,
        maxValue,
        nullValue,
        constant: undefined,
        characterEncoding: primitive === 'char' ? 'US-ASCII' : undefined,
        isSafeInteger: false,
        semanticType: '',
        sinceVersion: 0,
        description: '',
      };
      assert.deepEqual([blockLength, fields[0]?.type], [length, expected]);
      assert.deepEqual(typeOf(type('t', primitive)), { ...expected, name: 't' });
    });
  }

  it('has all attributes of types', () => {
    assert.deepEqual(
      typeOf(
        `<type ${COMMON} primitiveType="int8" length="3" presence="optional" minValue="-127" maxValue="+127" nullValue="0" characterEncoding="utf8"/>`,
      ),
      {
        ...common,
        kind: 'primitive',
        primitive: 'int8',
        length: 3,
        presence: 'optional',
        minValue: -127n,
        maxValue: 127n,
        hasMinValue: true,
        hasMaxValue: true,
        nullValue: 0n,
        constant: undefined,
        characterEncoding: 'UTF-8',
        isSafeInteger: false,
      },
    );
    assert.deepEqual(
      typeOf(
        `<enum ${COMMON} encodingType="uint8" nullValue="9"><validValue name="A">0</validValue><validValue name="B">254</validValue></enum>`,
      ),
      {
        ...common,
        kind: 'enum',
        primitive: 'uint8',
        nullValue: 9n,
        values: [
          { name: 'A', value: 0n, description: '' },
          { name: 'B', value: 254n, description: '' },
        ],
      },
    );
    assert.deepEqual(typeOf(`<set ${COMMON} encodingType="uint16"><choice name="A">15</choice></set>`), {
      ...common,
      kind: 'set',
      primitive: 'uint16',
      choices: [{ name: 'A', bit: 15, description: '' }],
    });
    assert.deepEqual(typeOf(`<composite ${COMMON}>${type('t', 'int32')}</composite>`), {
      ...common,
      kind: 'composite',
      length: 4,
      fields: [
        {
          name: 't',
          id: -1,
          type: typeOf(type('t', 'int32')),
          offset: 0,
          presence: 'required',
          constant: undefined,
          sinceVersion: 0,
          description: '',
        },
      ],
    });
  });

  it('has all attributes of itself and of messages', () => {
    const content = `<field name="a" id="4" type="Side" presence="constant" valueRef="Side.BUY"/><field name="b" id="5" type="t" offset="2" presence="optional"/>
      <group name="g" id="2" sinceVersion="1" blockLength="6"/><data name="d" id="3" type="text" sinceVersion="2"/>`;
    const { types, ...schema } = parseSchema(
      schemaText(
        `${SIZE + TEXT + SIDE}<type ${COMMON} primitiveType="int8"/>`,
        message(content, 'sinceVersion="1"'),
        'version="2" semanticVersion="5.1" byteOrder="bigEndian"',
      ),
    );
    assert.deepEqual(schema, {
      packageName: 'test',
      id: 1,
      version: 2,
      semanticVersion: '5.1',
      description: '',
      littleEndian: false,
      header: types.get('messageHeader'),
      messages: [
        {
          ...{ name: 'M', id: 1, blockLength: 3, sinceVersion: 1, deprecated: undefined, description: '' },
          fields: [
            {
              name: 'a',
              id: 4,
              type: types.get('Side'),
              offset: 0,
              presence: 'constant',
              constant: 7n,
              sinceVersion: 0,
              description: '',
            },
            {
              name: 'b',
              id: 5,
              type: types.get('t'),
              offset: 2,
              presence: 'optional',
              constant: undefined,
              sinceVersion: 2,
              description: 'd',
            },
          ],
          groups: [
            {
              name: 'g',
              id: 2,
              blockLength: 6,
              dimension: types.get('groupSizeEncoding'),
              sinceVersion: 1,
              description: '',
              fields: [],
              groups: [],
              data: [],
            },
          ],
          data: [
            {
              name: 'd',
              id: 3,
              lengthType: { ...typeOf(type('t', 'uint8')), name: 'length' },
              maxLength: 254,
              characterEncoding: 'US-ASCII',
              sinceVersion: 2,
              description: '',
            },
          ],
        },
      ],
    });
    assert.equal(parseSchema(schemaText('', '', '')).version, 0);
  });

  it('has constants in the precision and length of their type', () => {
    for (const [primitive, more, text, ...expected] of [
      ['char', '', '1', 49n, 1],
      ['char', '', 'ab', 'ab', 2],
      ['char', 'length="2"', 'a', 'a', 2],
      ['float', '', '0.1f', Math.fround(0.1), 1],
      ['double', '', '0.1', 0.1, 1],
      ['uint8', 'valueRef="Side.BUY"', '', 7n, 1],
    ] as const) {
      const { constant, length } = typeOf(SIDE + type('t', primitive, `presence="constant" ${more}`, text));
      assert.deepEqual([constant, length], expected);
    }
  });

  it('knows character encodings by their common names', () => {
    for (const names of [
      ['US-ASCII', 'ascii'],
      ['ISO-8859-1', 'ISO8859_1', 'latin1'],
      ['UTF-8', 'UTF8'],
      ['UTF-16'],
      ['UTF-16BE'],
      ['UTF-16LE'],
    ]) {
      for (const name of names) {
        assert.equal(typeOf(type('t', 'uint8', `characterEncoding="${name}"`)).characterEncoding, names[0]);
      }
    }
  });

  it('includes files above its own folder', () => {
    const paths: string[] = [];
    parseSchema(schemaText('', '<include href="../../a/./b/../c.xml"/><include href="../a/../c.xml"/>'), (path) => {
      paths.push(path);
      return '<types/>';
    });
    assert.deepEqual(paths, ['../../a/c.xml', '../c.xml']);
  });
});

describe('a schema', () => {
  const grouped = (blockLength: string, count: string, group = GROUP) =>
    schemaText(
      composite('groupSizeEncoding', `<type name="blockLength" ${blockLength}/><type name="numInGroup" ${count}/>`),
      message(group),
    );
  const BYTE = 'primitiveType="uint8"';
  const chain = (count: number) =>
    times(count - 1, (i) => composite(`c${i}`, `<ref name="r" type="c${i + 1}"/>`)) + composite(`c${count - 1}`);
  const HUNDRED = composite(
    'hundred',
    times(99, (i) => type(`m${i}`, 'int8')),
  );

  const limits: ReadonlyArray<readonly [what: string, limit: number, text: (n: number) => string, error: RegExp]> = [
    ['characters in a name', 100, (n) => schemaText(type('a'.repeat(n), 'int8')), /longer than 100/],
    ['as a number', 2 ** 31 - 1, (n) => schemaText(type('a', 'int8', `deprecated="${n}"`)), /from 0 to 2147483647/],
    [
      'bytes in a composite',
      2 ** 31 - 1,
      (n) => schemaText(composite('c', type('a', 'int8', `offset="${n - 1}"`))),
      /a block has at most/,
    ],
    ['as its id', 65_535, (n) => schemaText('').replace('id="1"', `id="${n}"`), /schemaId 65536 does not fit/],
    ['as its version', 65_535, (n) => schemaText('', '', `version="${n}"`), /version 65536 does not fit/],
    [
      'bytes in a message',
      65_535,
      (n) => schemaText('', message('', `blockLength="${n}"`)),
      /blockLength 65536 does not fit/,
    ],
    [
      'bytes in an entry',
      255,
      (n) => grouped(BYTE, BYTE, `<group name="g" id="1" blockLength="${n}"/>`),
      /blockLength 256 does not fit/,
    ],
    [
      'as the maximum of a short length',
      254,
      (n) => grouped(`${BYTE} maxValue="${n}"`, BYTE),
      /'blockLength' .* at most 254/,
    ],
    [
      'as the maximum of a short count',
      254,
      (n) => grouped(BYTE, `${BYTE} maxValue="${n}"`),
      /'numInGroup' .* at most 254/,
    ],
    [
      'characters in a constant of that length',
      2,
      (n) => schemaText(type('a', 'char', 'presence="constant" length="2"', 'x'.repeat(n))),
      /longer than 2/,
    ],
    ['levels of references', 64, (n) => schemaText(chain(n)), /more than 64 levels/],
    [
      'members in a composite',
      10_000,
      (n) =>
        schemaText(
          HUNDRED +
            composite(
              'c',
              times(99, (i) => `<ref name="r${i}" type="hundred"/>`),
              times(n - 9_901, (i) => type(`m${i}`, 'int8')),
            ),
        ),
      /10000 members/,
    ],
    ['includes', 100, (n) => schemaText('', '<include href="a"/>'.repeat(n)), /more than 100 files/],
    [
      'levels of elements, with includes',
      64,
      (n) => schemaText(type('a', 'int8', '', `${'<a>'.repeat(n - 5)}<include href="deep"/>${'</a>'.repeat(n - 5)}`)),
      /nested more than 64/,
    ],
    [
      'attributes in an element',
      100,
      (n) => schemaText('', `<types ${times(n, (i) => `a${i}="" `)}/>`),
      /too many attributes/,
    ],
    [
      'characters, with includes',
      4 * 1024 * 1024,
      (n) => schemaText('', '<include href="a"/>').padEnd(n - '<types/>'.length),
      /a, line 1: the schema with what it includes has more/,
    ],
  ];
  for (const [what, limit, text, error] of limits) {
    it(`may have ${limit} ${what}, and no more`, () => {
      const include = (path: string) => (path === 'deep' ? '<a><a/></a>' : '<types/>');
      parseSchema(text(limit), include);
      assert.throws(() => parseSchema(text(limit + 1), include), error);
    });
  }

  const withMessage = (content: string) => schemaText(SIZE + TEXT + SIDE, message(content));
  const values = (content: string) => schemaText(`<enum name="e" encodingType="uint8">${content}</enum>`);
  const choices = (content: string) => schemaText(`<set name="s" encodingType="uint8">${content}</set>`);
  for (const [text, reason] of [
    [schemaText('', `${message()}<message name="M" id="2"/>`), "message 'M' appears twice"],
    [withMessage(GROUP + GROUP), "field 'g' appears twice"],
    [withMessage(DATA + DATA), "field 'd' appears twice"],
    [withMessage(GROUP + FIELD), "field 'f' must come before groups and data"],
    [withMessage(DATA + GROUP), "group 'g' must come before data"],
    [withMessage(FIELD.replace('int8', 'text') + DATA), "'text' has variable length"],
    [withMessage('<field name="a" id="1" type="Side" valueRef="Side.BUY.NOW"/>'), 'does not refer to a value'],
    [schemaText('').replace('uint16', 'int16'), "'blockLength' must be unsigned, not a int16"],
    [grouped('primitiveType="int8"', BYTE), "'blockLength' must be unsigned, not a int8"],
    [grouped(BYTE, 'primitiveType="float"'), "needs an integer 'numInGroup'"],
    [grouped(`${BYTE} length="2"`, BYTE), "needs an integer 'blockLength'"],
    [
      schemaText(composite('text', ...['length', 'gap', 'varData'].map((name) => type(name, 'uint8'))), message(DATA)),
      'followed by varData',
    ],
    [schemaText(`${type('pair', 'uint8', 'length="2"')}<enum name="e" encodingType="pair"/>`), 'a type of length 1'],
    [schemaText(composite('c', type('a', 'int8').repeat(2))), "member 'a' appears twice"],
    [values('<validValue name="A">1</validValue>'.repeat(2)), "value 'A' appears twice"],
    [values('<validValue name="A" sinceVersion="1">1</validValue>'), 'sinceVersion 1 is greater'],
    [choices('<choice name="A">1</choice>'.repeat(2)), "choice 'A' appears twice"],
    [choices('<choice name="A" sinceVersion="2">1</choice>'), 'sinceVersion 2 is greater'],
  ] as const) {
    it(`is rejected with the reason: ${reason}`, () => {
      assert.throws(() => parseSchema(text), { name: 'SbeError', code: 'SBE_SCHEMA', message: new RegExp(reason) });
    });
  }

  it('may refer to the characters that XML allows', () => {
    assert.equal(parseXml('\ufeff<a>&lt;&gt;&amp;&quot;&apos;</a>').text, `<>&"'`);
    for (const code of [9, 10, 13, 0x20, 0xd7ff, 0xe000, 0xfffd, 0x10000, 0x10ffff]) {
      assert.equal(parseXml(`<a>&#${code};</a>`).text, String.fromCodePoint(code));
    }
    for (const code of [0, 11, 0x1f, 0xd800, 0xdfff, 0xfffe, 0xffff]) {
      assert.throws(() => parseXml(`<a>&#${code};</a>`), /is not a valid reference/);
    }
  });

  it('may have 100,000 elements in all of its files', () => {
    const others = { count: 99_999, depth: 0 };
    parseXml('<a/>', 'a.xml', others);
    assert.throws(() => parseXml('<b/>', 'b.xml', others), /b\.xml, line 1: the schema has more than 100000 elements/);
  });

  it('is quoted in errors with its line, and up to 60 characters', () => {
    assert.throws(() => parseXml('\n\n\n<a>'), /line 4: <a> is never closed/);
    const sixty = 'x'.repeat(60);
    assert.deepEqual([quoted(sixty), quoted(`${sixty}y`)], [`'${sixty}'`, `'${sixty}…'`]);
  });
});
