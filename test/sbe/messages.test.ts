import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { type MessageProblem, parseSchema, sbeBuffer } from '../../src/sbe/mod.ts';
import type { Module } from './by-schema.ts';
import { load } from './load.ts';
import { schemaText } from './refused-schemas.ts';

const CAR_XML = readFileSync(new URL('../../../test/sbe/schemas/car.xml', import.meta.url), 'utf8');
const booster = { kind: 84, horsePower: 255, gauges: 2 };
const CAR = {
  ...{ number: 7n, modelYear: 2026, available: 1, category: 83, wheels: [1, 2, 3, 4], plate: 'ÄB 1', extras: 129 },
  engine: { cubicCentimetres: 2000, cylinders: 4, maker: 'ABC', efficiency: 35, hasBooster: 1, booster },
  radio: { reception: 1 },
  consumption: [{ speed: 30, litres: 5.5, road: 'Straße \ufffd' }],
  trials: [{ rating: 95, accelerations: [{ speed: 100, seconds: 7.5 }] }],
  ...{ maker: 'V'.repeat(300), model: '', keyCode: 'k' },
};
const same = (values: unknown): unknown => values;
const READ = { Car: same, M: same, otherwise: ({ reason, text }: MessageProblem) => `${reason}: ${text}` };

describe('generated encode and dispatch', () => {
  it('write what the flyweights read, and read it again', async () => {
    const { encode, dispatch } = await load(CAR_XML);
    const { CarDecoder, MessageHeaderDecoder } = await load(CAR_XML, 'mod');
    const bytes = encode('Car', CAR);
    const car = new CarDecoder();
    assert.ok(car.wrapAndApplyHeader(sbeBuffer(bytes), 0, new MessageHeaderDecoder()));
    assert.deepEqual([car.number(), car.plate(), car.consumption().next().road()], [7n, 'ÄB 1', 'Straße \ufffd']);
    assert.deepEqual(dispatch(bytes, READ), CAR);
    assert.deepEqual(dispatch(sbeBuffer(Uint8Array.of(9, ...bytes, 9)), 1, bytes.length, READ), CAR);
  });

  it('refuse to write missing values, wrong types and values out of range', async () => {
    const { encode } = await load(CAR_XML);
    for (const [change, message] of [
      [{ modelYear: undefined }, /^Car.modelYear is missing; it must be an integer from 0 to 65535$/],
      [{ modelYear: '7' }, /not "7"$/],
      [{ modelYear: 1.5 }, /not 1.5$/],
      [{ modelYear: 65536 }, /not 65536$/],
      [{ number: 7 }, /^Car.number must be a bigint from 0 to 18446744073709551615, not 7$/],
      [{ available: 2 }, /its enum \(0, 1\), not 2$/],
      [{ extras: -1 }, /from 0 to 255, not -1$/],
      [{ wheels: [1] }, /an array of length 4, not an array of length 1$/],
      [{ plate: 'TOO LONG' }, /at most 6 bytes/],
      [{ plate: 'A\0B' }, /without U\+0000/],
      [{ keyCode: 'é' }, /^Car.keyCode: US-ASCII has no character/],
      [{ radio: undefined }, /^Car.radio is missing/],
      [{ trials: null }, /^Car.trials must be an array/],
      [{ trials: [{ rating: 89 }] }, /^Car.trials\[0\].rating must be an integer from 90 to 110, not 89$/],
      [{ consumption: [{ speed: 1, litres: Number.NaN }] }, /litres must be a number .* not NaN$/],
    ] as const) {
      assert.throws(() => encode('Car', { ...CAR, ...change }), { code: 'SBE_RANGE', message });
    }
    assert.throws(() => encode('Bus', {}), /no message "Bus"; it has Car$/);
  });

  it('report a message that is cut at any byte, although its buffer goes on', async () => {
    const { encode, dispatch } = await load(CAR_XML);
    const bytes = encode('Car', CAR);
    for (let length = 0; length < bytes.length; length++) {
      assert.match(dispatch(bytes, 0, length, READ), /^truncated: /);
    }
  });

  it('tell why a message reaches no handler, and pass on only values that can be written again', async () => {
    const { encode, dispatch } = await load(CAR_XML);
    const bytes: Uint8Array = encode('Car', CAR);
    assert.match(dispatch(bytes.with(0, 9), READ), /^truncated: Car.modelYear ends beyond the blockLength/);
    assert.match(dispatch(bytes.with(2, 9), READ), /^unknown-template: .* template id 9$/);
    assert.match(dispatch(bytes.with(4, 9), READ), /^unknown-schema: /);
    assert.match(dispatch(bytes.with(6, 9), READ), /^newer-version: Car has schema version 9/);
    assert.match(dispatch(bytes.with(-1, 200), READ), /^invalid-value: Car.keyCode is not valid US-ASCII$/);
    const asJava = { ...READ, acceptInvalidText: true, Car: ({ keyCode }: { keyCode: string }) => keyCode };
    assert.match(dispatch(bytes.with(-1, 200), asJava), /^[ -~]*\ufffd$/);
    assert.match(dispatch(bytes, { otherwise: READ.otherwise }), /^unhandled: /);
    for (const at of bytes.keys()) {
      dispatch(bytes.with(at, 255), { Car: (car: unknown) => encode('Car', car), otherwise: same });
    }
  });

  it('read older messages, and newer ones on request', async () => {
    const version = (number: number, more: string): Promise<Module> =>
      load(
        schemaText(
          '',
          `<message name="M" id="1"><field name="count" id="1" type="int8"/>${more}</message>`,
          `version="${number}"`,
        ),
      );
    const older = await version(0, '');
    const newer = await version(1, '<field name="fee" id="2" type="int32" sinceVersion="1"/>');
    assert.deepEqual(newer['dispatch'](older['encode']('M', { count: 1 }), READ), { count: 1 });
    const bytes = newer['encode']('M', { count: 1, fee: 2 });
    assert.deepEqual(older['dispatch'](bytes, { ...READ, acceptNewer: true }), { count: 1 });
  });

  it('write null for optional fields of every kind', async () => {
    const types = `<type name="safe" primitiveType="int64" semanticType="safe-integer"/>
      <type name="text" primitiveType="char" length="2"/><type name="bytes" primitiveType="uint8" length="2"/>
      <type name="code" primitiveType="uint8" presence="optional"/>
      <enum name="side" encodingType="code"><validValue name="A">0</validValue></enum>
      <composite name="price"><type name="units" primitiveType="int8"/></composite>`;
    const values = { safe: 0, text: 'a', bytes: new Uint8Array(2), price: { units: 0 }, double: 0, side: 0 };
    const fields = Object.keys(values).map(
      (name, id) => `<field name="${name}" id="${id}" type="${name}" ${name === 'side' ? '' : 'presence="optional"'}/>`,
    );
    const { encode, dispatch } = await load(schemaText(types, `<message name="M" id="1">${fields.join('')}</message>`));
    assert.deepEqual(dispatch(encode('M', values), READ), values);
    assert.deepEqual(dispatch(encode('M', {}), READ), {});
  });

  const messageOf = (types: string, members: string): Promise<Module> =>
    load(schemaText(types, `<message name="M" id="1">${members}</message>`));

  it('refuse the null value of an optional field, and accept it in a required one', async () => {
    const type = (attributes: string): string => `<type name="t" ${attributes}/>`;
    const integers = [8, 16, 32, 64].flatMap((bits) => {
      const convert = bits === 64 ? BigInt : Number;
      return [
        [type(`primitiveType="int${bits}"`), convert(-(2n ** BigInt(bits - 1)))],
        [type(`primitiveType="uint${bits}"`), convert(2n ** BigInt(bits) - 1n)],
      ] as const;
    });
    for (const [declaration, value, reason = `M.a is ${value}n?, which is its null value`] of [
      ...integers,
      [type('primitiveType="char"'), 0],
      [type('primitiveType="int32" nullValue="7"'), 7],
      [type('primitiveType="int64" nullValue="-1" semanticType="safe-integer"'), -1],
      [type('primitiveType="float" nullValue="0.5"'), 0.5],
      [type('primitiveType="double" nullValue="0"'), 0],
      [`<composite name="t">${type('primitiveType="char" length="2"')}</composite>`, { t: '' }, 'M.a.t is "", .*'],
      [type('primitiveType="uint8" length="2"'), Uint8Array.of(255, 255), 'all elements of M.a are 255, .*'],
      [type('primitiveType="int16" length="2" nullValue="0"'), [0, 0], 'all elements of M.a are 0, .*'],
      ['<set name="t" encodingType="uint8"><choice name="A">0</choice></set>', 0],
      ['<enum name="t" encodingType="char" nullValue="A"><validValue name="A">A</validValue></enum>', 65],
      [`<composite name="t">${type('primitiveType="int8"')}</composite>`, { t: -128 }, 'M.a.t is -128, .*'],
      [
        `<composite name="t">${type('primitiveType="int8" presence="optional"')}</composite>`,
        {},
        'M.a.t is undefined, .*',
      ],
    ] as readonly (readonly [string, unknown, string?])[]) {
      const { encode, dispatch } = await messageOf(
        declaration,
        '<field name="a" id="1" type="t" presence="optional"/><field name="b" id="2" type="t"/>',
      );
      const message = new RegExp(`^${reason}, so M.a would be read as absent; leave it out`);
      assert.throws(() => encode('M', { a: value, b: value }), { code: 'SBE_RANGE', message });
      assert.deepEqual(dispatch(encode('M', { b: value }), READ), { b: value });
    }
  });

  it('read the null value of a required field on request, and still no other value out of range', async () => {
    const limited = 'primitiveType="uint8" minValue="1" maxValue="9"';
    for (const [declaration, bytes, value] of [
      ['<enum name="t" encodingType="uint8"><validValue name="A">1</validValue></enum>', [255], 255],
      ['<enum name="t" encodingType="char"><validValue name="A">A</validValue></enum>', [0], 0],
      [`<type name="t" ${limited}/>`, [255], 255],
      [`<type name="t" ${limited} nullValue="0"/>`, [0], 0],
      [`<type name="t" ${limited} length="2"/>`, [255, 1], Uint8Array.of(255, 1)],
      [`<composite name="t"><type name="b" ${limited}/></composite>`, [255], { b: 255 }],
      ['<type name="t" primitiveType="float" maxValue="1"/>', [0, 0, 0xc0, 0x7f], Number.NaN],
      ['<type name="t" primitiveType="int64" minValue="0" maxValue="9"/>', [0, 0, 0, 0, 0, 0, 0, 128], -(2n ** 63n)],
      ['<type name="t" primitiveType="int64" semanticType="safe-integer"/>', [0, 0, 0, 0, 0, 0, 0, 128], -(2 ** 63)],
    ] as const) {
      const { dispatch } = await messageOf(declaration, '<field name="a" id="1" type="t"/>');
      const { id } = parseSchema(schemaText('', '<message name="M" id="1"/>'));
      const message = (body: readonly number[]) => Uint8Array.of(body.length, 0, 1, 0, id, 0, 0, 0, ...body);
      const lenient = { ...READ, acceptNullValues: true };
      assert.match(dispatch(message(bytes), READ), /^invalid-value: M.a/);
      assert.deepEqual(dispatch(message(bytes), lenient), { a: value });
      assert.match(dispatch(message(bytes.map(() => 99)), lenient), /^invalid-value: M.a/);
    }
  });

  it('refuse what becomes null within a group or a composite, or by rounding', async () => {
    const { encode, dispatch } = await messageOf(
      `<composite name="c"><type name="a" primitiveType="int8"/><type name="b" primitiveType="float" presence="optional" nullValue="0.1"/>
        <type name="c" primitiveType="uint8" length="2" presence="optional"/></composite>
      <composite name="groupSizeEncoding"><type name="blockLength" primitiveType="uint16"/><type name="numInGroup" primitiveType="uint16"/></composite>`,
      '<group name="g" id="1"><field name="c" id="2" type="c"/></group>',
    );
    assert.throws(() => encode('M', { g: [{ c: { a: 1, b: 0.1 } }] }), {
      message: /^M.g\[0\].c.b is 0.1, which is its null/,
    });
    const partlyNull = { g: [{ c: { a: -128, c: Uint8Array.of(255, 1) } }] };
    assert.deepEqual(dispatch(encode('M', partlyNull), READ), partlyNull);
  });

  it('keep to the limits that a schema states, also if they equal the defaults', async () => {
    const field =
      (type: string, attributes = '') =>
      (limit: string) =>
        messageOf(`<type name="t" ${type} ${limit}/>`, `<field name="a" id="1" type="t" ${attributes}/>`);
    const onField = (limit: string) => messageOf('', `<field name="a" id="1" type="int32" ${limit}/>`);
    const data = (encoding: string, of: 'length' | 'bytes') => (limit: string) =>
      messageOf(
        `<composite name="t"><type name="length" primitiveType="uint8" ${of === 'length' ? limit : ''}/>
          <type name="varData" primitiveType="uint8" length="0" ${encoding} ${of === 'bytes' ? limit : ''}/></composite>`,
        '<data name="a" id="1" type="t"/>',
      );
    const UTF_8 = 'characterEncoding="UTF-8"';
    for (const [schemaWith, limit, allowed, refused, text] of [
      [field('primitiveType="uint8"'), 'maxValue="254"', 254, 255, 'from 0 to 254, not 255'],
      [field('primitiveType="int16"'), 'minValue="-32767"', -32767, -32768, 'from -32767 to 32767, not -32768'],
      [
        field('primitiveType="uint32"'),
        'maxValue="4294967294"',
        2 ** 32 - 2,
        2 ** 32 - 1,
        'to 4294967294, not 4294967295',
      ],
      [
        field('primitiveType="uint64"'),
        `maxValue="${2n ** 64n - 2n}"`,
        2n ** 64n - 2n,
        2n ** 64n - 1n,
        '614, not 18446744073709551615',
      ],
      [field('primitiveType="float"'), 'maxValue="1.5"', 1.5, 1.75, 'to 1.5, not 1.75'],
      [field('primitiveType="char"'), 'maxValue="~"', 126, 127, 'from 0 to 126, not 127'],
      [field('primitiveType="int8" length="2"'), 'minValue="-127"', [0, -127], [0, -128], 'from -127 to 127, not -128'],
      [
        field('primitiveType="char" length="3"'),
        'minValue="A" maxValue="Z"',
        'AZ',
        'Aa',
        'from 65 to 90, not 97 at index 1',
      ],
      [onField, 'maxValue="100"', 100, 101, 'to 100, not 101'],
      [data('', 'length'), 'minValue="2"', new Uint8Array(2), new Uint8Array(1), '2 to 254 bytes, not '],
      [data(UTF_8, 'length'), 'minValue="1"', 'a', '', '1 to 254 bytes, not '],
      [data(UTF_8, 'bytes'), 'maxValue="127"', 'a', 'ä', 'from 0 to 127, not 195 at index 0'],
    ] as const) {
      const [{ encode, dispatch }, unlimited] = [await schemaWith(limit), await schemaWith('')];
      assert.deepEqual(dispatch(encode('M', { a: allowed }), READ), { a: allowed });
      assert.throws(() => encode('M', { a: refused }), {
        code: 'SBE_RANGE',
        message: new RegExp(`^M.a.* must .*${text}`),
      });
      assert.match(
        dispatch(unlimited['encode']('M', { a: refused }), READ),
        new RegExp(`^invalid-value: M.a.* must .*${text}`),
      );
    }
  });

  it('leave the flyweights to write any value, as in Java', async () => {
    const types = '<type name="t" primitiveType="uint8" maxValue="254" presence="optional"/>';
    const xml = schemaText(types, '<message name="M" id="1"><field name="a" id="1" type="t"/></message>');
    const { MEncoder } = await load(xml, 'mod');
    const bytes = new Uint8Array(1);
    new MEncoder().wrap(sbeBuffer(bytes), 0).a(255);
    assert.deepEqual([...bytes], [255]);
  });

  it('give way to the names of the schema', async () => {
    const xml = schemaText(
      '<set name="encode" encodingType="uint8"/>',
      '<message name="messages" id="1"/><message name="otherwise" id="2"/>',
    );
    const { encode, dispatch, Encode } = await load(xml, 'messages_');
    assert.deepEqual([Encode, dispatch(encode('Otherwise', {}), { ...READ, Otherwise: () => 1 })], [{}, 1]);
  });
});
