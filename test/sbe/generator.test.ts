import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { transformSync } from 'rolldown/utils';
import { generateTypeScript, parseSchema, sbeBuffer } from '../../src/sbe/mod.ts';
import { FlyweightsBySchema, type Module, type Values } from './by-schema.ts';
import { schemaText } from './refused-schemas.ts';

const RANGE = { code: 'SBE_RANGE' };
const SIZE =
  '<composite name="groupSizeEncoding"><type name="blockLength" primitiveType="uint16"/><type name="numInGroup" primitiveType="uint8" minValue="1" maxValue="2"/></composite>';
const TEXT =
  '<composite name="text"><type name="length" primitiveType="uint8"/><type name="varData" primitiveType="char" length="0"/></composite>';
const field = (type: string, more = '') => `<field name="a" id="1" type="${type}" ${more}/>`;
const schemaOf = (types: string, content: string, more = '') =>
  parseSchema(schemaText(types, `<message name="M" id="1">${content}</message>`, `version="2" ${more}`));

/** Generates the code for one message, and loads it without the compiler. Its flyweights share 32 bytes. */
async function load(...given: Parameters<typeof schemaOf>) {
  const schema = schemaOf(...given);
  const files = generateTypeScript(schema, { runtimeModule: new URL('../../src/sbe/mod.js', import.meta.url).href });
  const urlOf = (name: string): string => {
    const linked = files.get(`${name}.ts`)!.replace(/\.\/(\w+)\.js/g, (_, other) => urlOf(other));
    return `data:text/javascript;base64,${Buffer.from(transformSync('a.ts', linked).code).toString('base64')}`;
  };
  const module: Module = await import(urlOf('mod'));
  const bySchema = new FlyweightsBySchema(schema, module);
  const message = schema.messages[0]!;
  const buffer = sbeBuffer(new Uint8Array(32));
  const decoder = (version = 2) => bySchema.decoder(message).wrap(buffer, 0, message.blockLength, version);
  return {
    module,
    decoder,
    encoder: bySchema.encoder(message).wrap(buffer, 0),
    read: (version: number) => bySchema.read(message, decoder(version), 2),
    /** Returns the bytes after the header, in hexadecimal. */
    write(values: Values) {
      const bytes = bySchema.encode(message, values, 2, 40).subarray(8);
      buffer.u8.set(bytes);
      return Buffer.from(bytes).toString('hex');
    },
  };
}

describe('the generator', () => {
  it('writes the flyweights that the tests of flyweights use', () => {
    const read = (path: string) => readFileSync(new URL(`../../../test/sbe/${path}`, import.meta.url), 'utf8');
    const files = generateTypeScript(parseSchema(read('orders.xml')), {
      runtimeModule: '../../../src/sbe/mod.ts',
      importEnding: '.ts',
      madeBy: 'npm run generate',
    });
    assert.deepEqual(
      files,
      new Map(
        ['types.ts', 'mod.ts', 'messages.ts', 'heartbeat.ts', 'new-order.ts'].map((name) => [
          name,
          read(`generated/${name}`),
        ]),
      ),
    );
  });

  const type = (primitive: string, more = '') => `<type name="t" primitiveType="${primitive}" ${more}/>`;
  const SAFE = 'semanticType="safe-integer"';
  const kinds: ReadonlyArray<
    readonly [what: string, declaration: string, value: Values[string], bigEndian: string, absent: Values[string]]
  > = [
    ['char', type('char'), 65, '41', 0],
    ['int8', type('int8'), -2, 'fe', -128],
    ['int16', type('int16'), -2, 'fffe', -32_768],
    ['int32', type('int32'), -2, 'fffffffe', -(2 ** 31)],
    ['uint32', type('uint32'), 2 ** 31, '80000000', 2 ** 32 - 1],
    ['int64', type('int64'), -2n, 'fffffffffffffffe', -(2n ** 63n)],
    ['uint64', type('uint64'), 2n ** 63n, '8000000000000000', 2n ** 64n - 1n],
    ['float', type('float'), 1.5, '3fc00000', Number.NaN],
    ['double', type('double', 'nullValue="-0"'), 1.5, '3ff8000000000000', -0],
    ['float with a null value', type('float', 'nullValue="Infinity"'), -2, 'c0000000', Infinity],
    ['double with a null value', type('double', 'nullValue="-Infinity"'), -2, 'c000000000000000', -Infinity],
    ['safe integer', type('int64', `${SAFE} nullValue="-1"`), 2 ** 32, '0000000100000000', -1],
    ['safe integer that is null', type('int64', SAFE), -(2 ** 63), '8000000000000000', -(2 ** 63)],
    ['array', type('uint16', 'length="2"'), [1, 2], '00010002', [65_535, 65_535]],
    ['text', type('char', 'length="2" characterEncoding="latin1"'), 'ä', 'e400', ''],
    [
      'enum',
      '<enum name="t" encodingType="uint16"><validValue name="A">3</validValue></enum>',
      'A',
      '0003',
      'NULL_VAL',
    ],
    ['set', '<set name="t" encodingType="uint64"><choice name="A">63</choice></set>', ['A'], '8000000000000000', []],
    [
      'composite',
      `<composite name="t"><composite name="inner">${type('int8')}</composite></composite>`,
      { inner: { t: 1 } },
      '01',
      { inner: { t: -128 } },
    ],
  ];
  for (const [what, declaration, a, bytes, absent] of kinds) {
    it(`encodes a big-endian ${what}, which is absent in older messages`, async () => {
      const { write, read } = await load(declaration, field('t', 'sinceVersion="1"'), 'byteOrder="bigEndian"');
      assert.deepEqual([write({ a }), read(1), read(0)], [bytes, { a }, { a: absent }]);
    });
  }

  it('passes the version of the message to a member that was added deep within a composite', async () => {
    const { write, read } = await load(
      `<composite name="t"><composite name="b"><composite name="c">${type('int8', 'sinceVersion="1"')}</composite></composite></composite>`,
      field('t'),
    );
    const withMember = (t: number) => ({ a: { b: { c: { t } } } });
    assert.deepEqual([write(withMember(5)), read(1), read(0)], ['05', withMember(5), withMember(-128)]);
  });

  it('keeps a group within its range, and has no entries in older messages', async () => {
    const { write, read, encoder } = await load(
      SIZE,
      `<group name="g" id="2" sinceVersion="1">${field('int8')}</group>`,
    );
    const g = [{ a: 5 }, { a: 6 }];
    assert.deepEqual([write({ g }), read(1), read(0)], ['0100020506', { g }, { g: [] }]);
    assert.throws(() => encoder.gCount(0), RANGE);
    assert.throws(() => encoder.gCount(3), RANGE);
  });

  it('gives access to data as text and as bytes, and has none in older messages', async () => {
    const { write, read, encoder, decoder } = await load(TEXT, '<data name="a" id="1" type="text" sinceVersion="1"/>');
    assert.deepEqual([write({ a: 'x' }), read(1), read(0)], ['0178', { a: 'x' }, { a: '' }]);
    const bytes = new Uint8Array(3);
    encoder.putA(Uint8Array.of(1, 2));
    assert.deepEqual([decoder().getA(bytes), ...bytes], [2, 1, 2, 0]);
  });

  it('copies arrays of bytes, and pads them with zeros', async () => {
    const { write, encoder, decoder, module } = await load(type('uint8', 'length="3"'), field('t'));
    const bytes = new Uint8Array(module['MDecoder'].A_LENGTH);
    write({ a: [9, 9, 9] });
    encoder.putA(Uint8Array.of(1, 2));
    assert.deepEqual([decoder().getA(bytes), ...bytes], [3, 1, 2, 0]);
    assert.throws(() => decoder().aAt(3), RANGE);
  });

  it('adds an underscore to the later of two parts whose methods or classes would have the same name', async () => {
    const { encoder, module } = await load(
      `${SIZE + TEXT + type('uint8', 'length="2"')}<composite name="c"><enum name="E" encodingType="char"/><set name="cEncoder" encodingType="uint8"/></composite><set name="e" encodingType="uint8"/>`,
      `${['aAt', 'gCount', 'dLength', 'bAt', 'b'].map((name, i) => `<field name="${name}" id="1${i}" type="int8"/>`).join('')}${field('t')}<group name="g" id="2"/><data name="d" id="3" type="text"/>`,
    );
    assert.deepEqual(
      ['a_At', 'g_Count', 'd_', 'b'].filter((name) => !(name in encoder)),
      [],
    );
    assert.deepEqual([module['E'], module['E_'], module['CEncoder_']], [{}, { NULL_VAL: 0 }, {}]);
  });

  it('marks a deprecated message for editors', () => {
    const files = generateTypeScript(
      parseSchema(schemaText('', '<message name="M" id="1" deprecated="3" description="Old."/>')),
    );
    assert(files.get('m.ts')!.includes('/**\n * Old.\n * @deprecated since version 3\n */\nexport class MEncoder'));
  });
});
