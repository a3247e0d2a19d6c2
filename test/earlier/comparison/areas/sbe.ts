import { type Dice, list, type Program, type Step } from '../program.ts';

/** The declaration of a type `T`, and values around its limits. */
interface Type {
  readonly xml: string;
  readonly values: readonly string[];
  /** Attributes of the field. */
  readonly attributes?: string;
  /** The call of a flyweight that writes `v`. */
  readonly put?: string;
}

const INTEGERS = list('int8 | uint8 | int16 | uint16 | int32 | uint32 | int64 | uint64');
const ENCODINGS = list('US-ASCII | UTF-8 | ISO-8859-1 | UTF-16LE');
const TEXTS = list(String.raw`'' | 'a' | '\0' | 'abcd' | 'abcde' | #text | #text | #text`);

function limits(dice: Dice, [min, max, none]: readonly unknown[]): string {
  const optional = ` presence="optional"${dice.oneIn(2, ` nullValue="${none}"`)}`;
  return dice.oneIn(2, optional) + dice.oneIn(2, ` minValue="${min}"`) + dice.oneIn(2, ` maxValue="${max}"`);
}

function integer(dice: Dice, primitive: string = dice.pick(INTEGERS), more = ''): Type {
  const span = 1n << BigInt(primitive.replace(/\D+/, ''));
  const low = primitive.startsWith('u') ? 0n : -span / 2n;
  const high = low + span - 1n;
  const stated = [
    dice.pick([low, low + 1n, 0n, 10n]),
    dice.pick([high, high - 1n, 10n, 100n]),
    dice.pick([low, high, 0n, 50n]),
  ];
  const safe = primitive === 'int64' ? dice.oneIn(2, ' semanticType="safe-integer"') : '';
  const values = new Set([low, high, 0n, ...stated].flatMap((edge) => [edge - 1n, edge, edge + 1n]));
  return {
    xml: `<type name="T" primitiveType="${primitive}"${limits(dice, stated)}${safe}${more}/>`,
    values: [...values].map((value) => `${value}${primitive.endsWith('64') && !safe ? 'n' : ''}`),
    attributes: dice.oneIn(2, limits(dice, [dice.pick([low, 1n]), dice.pick([high, 1n, 1000n]), 0n])),
  };
}

function float(dice: Dice, more = ''): Type {
  const stated = [dice.pick([0, -1.5, 0.1]), dice.pick([0.1, 100]), dice.pick([0, 0.1, -1])];
  return {
    xml: `<type name="T" primitiveType="${dice.pick(['float', 'double'])}"${limits(dice, stated)}${more}/>`,
    values: list('0 | -0 | 0.1 | -1 | -1.5 | -2 | 100 | 100.000001 | 101 | 1e-50 | 1e39 | NaN | Infinity | -Infinity'),
    attributes: dice.oneIn(2, limits(dice, [dice.pick([-2, 0.1]), dice.pick([1, 101]), 0])),
  };
}

const TYPES: Readonly<Record<string, (dice: Dice) => Type>> = {
  integer,
  float,
  char: (dice) => ({
    xml: `<type name="T" primitiveType="char"${limits(dice, dice.pick([list('A | Z | ?'), [65, 90, 63]]))}/>`,
    values: list("0 | 31 | 32 | 63 | 64 | 65 | 90 | 91 | 127 | 255 | 256 | 'A'"),
  }),
  text: (dice) => ({
    xml: `<type name="T" primitiveType="char" length="4" characterEncoding="${dice.pick(ENCODINGS)}"${limits(dice, list('A | Z | a'))}/>`,
    values: TEXTS,
  }),
  array(dice) {
    const primitive = dice.pick([...INTEGERS, 'uint8', 'float', 'float']);
    const type = primitive === 'float' ? float(dice, ' length="2"') : integer(dice, primitive, ' length="2"');
    const items = ['', '1', '1, 2, 3', ...type.values.map((one) => `${one}, ${dice.pick([one, type.values[1]])}`)];
    const values = items.map((all) => (primitive === 'uint8' ? `Uint8Array.of(${all})` : `[${all}]`));
    return { ...type, values, put: 'fAt(0, v[0]).fAt(1, v[1])' };
  },
  enum: (dice) => ({
    xml: `<type name="E" primitiveType="uint8"${limits(dice, [1, 2, 0])}/><enum name="T" encodingType="${dice.pick(list('E | uint8 | char | int32'))}">
<validValue name="A">1</validValue><validValue name="B">${dice.pick([0, 2, 3, 255])}</validValue></enum>`,
    values: list("0 | 1 | 2 | 3 | 49 | 255 | 'A' | codecs.T.NULL_VAL"),
  }),
  set: (dice) => ({
    xml: `<set name="T" encodingType="uint${dice.pick([8, 16, 32, 64])}"><choice name="A">0</choice><choice name="B">7</choice></set>`,
    values: list('0 | 1 | 2 | 129 | 255 | 65535 | 2 ** 32 - 1 | -1 | 0n | 129n | 2n ** 64n - 1n'),
  }),
  composite(dice) {
    const { xml, values } = TYPES[dice.pick(['integer', 'float', 'text', 'enum'])]!(dice);
    const other = dice.pick(['/>', ' presence="optional"/>', ' presence="constant">2</type>']);
    return {
      xml: `${xml.replace('"T"', '"U"')}<composite name="T"><ref name="a" type="U"/><type name="b" primitiveType="int8"${other}</composite>`,
      values: ['{}', '{ b: 2 }', ...values.map((value) => `{ a: ${value.replace('.T.', '.U.')}, b: 2 }`)],
      put: 'f().a(v.a)',
    };
  },
  data(dice) {
    const encoding = dice.oneIn(2, ` characterEncoding="${dice.pick(ENCODINGS)}"`);
    return {
      xml: `<composite name="T">${counter(dice, 'length')}<type name="varData" primitiveType="uint8" length="0"${encoding}${dice.oneIn(2, limits(dice, [32, 126, 0]))}/></composite>`,
      values: encoding ? TEXTS : [0, 1, 4, 5, 254, 255, 256, 65535].map((length) => `new Uint8Array(${length})`),
      put: encoding ? 'f(v)' : 'putF(v)',
    };
  },
};

function counter(dice: Dice, name: string): string {
  const range = dice.oneIn(3, ' minValue="1"') + dice.oneIn(3, ` maxValue="${dice.pick([4, 255])}"`);
  return `<type name="${name}" primitiveType="uint${dice.pick([8, 16, 32])}"${range}/>`;
}

/** A message with one generated field, so that a difference needs no smaller schema. */
export function sbe(dice: Dice, seed: number): Program {
  const [kind, draw] = Object.entries(TYPES)[seed % Object.keys(TYPES).length]!;
  const { xml, values, put = 'f(v)', attributes = dice.oneIn(3, ' presence="optional"') } = draw(dice);
  const field = `<${kind === 'data' ? 'data' : 'field'} name="f" id="2" type="T"${attributes}${dice.oneIn(4, ' sinceVersion="1"')}/>`;
  const inGroup = dice.below(4) === 0;
  const isLittle = dice.below(4) > 0;
  const uint16s = (names: string) => names.replace(/(\w+) ?/g, '<type name="$1" primitiveType="uint16"/>');
  const schema = `<messageSchema package="p" id="1" version="1" byteOrder="${isLittle ? 'little' : 'big'}Endian"><types>
<composite name="messageHeader">${uint16s('blockLength templateId schemaId version')}</composite>
${inGroup ? `<composite name="groupSizeEncoding">${uint16s('blockLength')}${counter(dice, 'numInGroup')}</composite>` : ''}${xml}
</types><message name="M" id="1">${inGroup ? `<group name="g" id="1">${field}</group>` : field}</message></messageSchema>`;
  const setup = `import { written, read, dispatched, patched, statics } from './sbe.mjs';
const write = (v) => written(codecs, (m) => m${inGroup ? '.gCount(1).next()' : ''}.${put});`;
  const step = (name: string, code: string): Step => ({ name: `${name} of ${kind}`, code });
  const encode = (value: string, count = 1) =>
    `codecs.encode('M', ${inGroup ? `{ g: Array(${count}).fill({ f: ${value} }) }` : `{ f: ${value} }`})`;
  const all = [...values, 'undefined', 'null', '#scalar'].map((value) => dice.expand(value));
  const steps = all.flatMap((value) => {
    const other = dice.pick([
      `write(${value}).subarray(0, -${1 + dice.below(4)})`,
      `patched(write(${value}), ${isLittle ? 6 : 7}, ${dice.pick([0, 2])})`,
      `patched(write(${value}), ${dice.below(14)}, ${dice.pick([0, 1, 5, 128, 255])})`,
    ]);
    return [
      step('encode', encode(value)),
      ...[`write(${value})`, other].flatMap((bytes) => [
        step('flyweights', `read(codecs, ${bytes})`),
        step('dispatch', `dispatched(codecs, ${bytes}${dice.oneIn(2, ', { acceptNewer: true }')})`),
      ]),
    ];
  });
  const counts = (inGroup ? [0, 2, 4, 5, 254, 255, 256] : []).flatMap((count) => [
    { name: 'encode of a group', code: encode(dice.pick(all), count) },
    {
      name: 'dispatch of a group',
      code: `dispatched(codecs, written(codecs, (m) => { const g = m.gCount(${count}); for (let i = 0; i < ${count}; i++) g.next(); }))`,
    },
  ]);
  return { host: 'module', schema, setup, steps: [step('constants', 'statics(codecs)'), ...steps, ...counts] };
}
