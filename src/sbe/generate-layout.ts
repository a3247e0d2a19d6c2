import { codeOf, isLong, literal } from './generate-field.ts';
import type { Names } from './names.ts';
import type { SbeRules } from './rules/mod.ts';
import {
  type CompositeType,
  type Field,
  type Group,
  type Message,
  type NamedType,
  PRIMITIVE_LENGTH,
  type PrimitiveName,
  type PrimitiveType,
  type Schema,
  type VariableData,
} from './schema.ts';
import { DEFAULT_LIMITS } from './values.ts';

/** Constants take no bytes, and are not among the plain values of a message. */
export const storedFields = (fields: readonly Field[]): Field[] =>
  fields.filter(({ presence }) => presence !== 'constant');

export const isOptional = ({ presence, type }: Field): boolean =>
  presence === 'optional' || (type.kind === 'enum' && type.isOptional === true);

export const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/** Generates the constant `layout`, a `Layout`, after a constant for each type that it uses. */
export function generateLayout(schema: Schema, names: Names, rules?: SbeRules): string[] {
  const constants = new Map<string, string>();
  const known = new Map<NamedType, string>();

  const typeOf = (type: NamedType): string => {
    if (!known.has(type)) {
      const source =
        type.kind === 'composite'
          ? ['{', ...indent(["kind: 'composite',", ...fields(type.fields)]), '}'].join('\n')
          : simpleType(type);
      constants.set(source, constants.get(source) ?? `type${constants.size}`);
      known.set(type, constants.get(source)!);
    }
    return known.get(type)!;
  };
  const part = (member: Field | Group | VariableData): string =>
    `name: '${names.keyOf(member)}'${member.sinceVersion > 0 ? `, since: ${member.sinceVersion}` : ''}`;
  const field = (one: Field): string =>
    `{ ${part(one)}, offset: ${one.offset}${isOptional(one) ? ', optional: true' : ''}, type: ${typeOf(one.type)} },`;
  const fields = (all: readonly Field[]): string[] => list('fields', storedFields(all).map(field));
  const data = (one: VariableData): string => {
    const encoding = one.characterEncoding === undefined ? '' : `, encoding: '${one.characterEncoding}'`;
    const { primitive, minValue } = one.lengthType;
    const lengths = `${minValue > 0 ? `min: ${minValue}, ` : ''}max: ${one.maxLength}`;
    return `{ ${part(one)}, lengthType: '${primitive}', ${lengths}${encoding}${byteRange(one.byteType)} },`;
  };
  const group = (one: Group): string[] => {
    const { type, constant } = one.dimension.fields.find(({ name }) => name === 'numInGroup')!;
    const { minValue, maxValue } = type as PrimitiveType;
    const range = `min: ${Math.max(0, Number(constant ?? minValue))}, max: ${Number(constant ?? maxValue)}`;
    return block(one, `${part(one)}, ${range}, ${header(one.dimension, ['blockLength', 'numInGroup'])}`);
  };
  const block = (one: Message | Group, head: string): string[] => [
    '{',
    `  ${head}, blockLength: ${one.blockLength},`,
    ...indent([
      ...fields(one.fields),
      ...list('groups', one.groups.flatMap(group)),
      ...list('data', one.data.map(data)),
    ]),
    '},',
  ];

  const messages = schema.messages.flatMap((one) => block(one, `name: '${names.classOf(one)}', id: ${one.id}`));
  return [
    ...[...constants].map(([source, name]) => `const ${name} = ${source} as const;`),
    '',
    'const layout = {',
    `  id: ${schema.id}, version: ${schema.version}, littleEndian: ${schema.littleEndian},${rules ? ` rules: '${rules}',` : ''}`,
    `  ${header(schema.header, ['blockLength', 'templateId', 'schemaId', 'version'])},`,
    ...indent(list('messages', messages)),
    '} as const;',
  ];
}

function list(name: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [`${name}: [],`] : [`${name}: [`, ...indent(lines), '],'];
}

function header({ length, fields }: CompositeType, members: readonly string[]): string {
  const counts = members.map((member) => {
    const { presence, constant, offset, type } = fields.find(({ name }) => name === member)!;
    return `${member}: ${presence === 'constant' ? Number(constant) : `[${offset}, '${(type as PrimitiveType).primitive}']`}`;
  });
  return `header: { length: ${length}, ${counts.join(', ')} }`;
}

function simpleType(type: Exclude<NamedType, CompositeType>): string {
  const code = type.kind === 'primitive' ? type : codeOf(type);
  const show = ([min, max]: ReturnType<typeof rangeOf>): string =>
    `min: ${literal(code, min)}, max: ${literal(code, max)}`;
  const limits = show(type.kind === 'primitive' ? rangeOf(type) : widthOf(type.primitive));
  const earlier = type.kind === 'primitive' ? show(earlierRangeOf(type)) : limits;
  const none = literal(codeOf(type), type.kind === 'set' ? 0n : type.nullValue);
  const among =
    type.kind === 'enum' ? `, among: [${type.values.map(({ value }) => literal(code, value)).join(', ')}]` : '';
  const scalar =
    `{ kind: '${type.kind === 'set' ? 'set' : 'number'}', primitive: '${type.primitive}', ` +
    `${limits}${earlier === limits ? '' : `, earlier: { ${earlier} }`}, none: ${none}${among} }`;
  if (type.kind !== 'primitive' || type.length === 1) {
    return scalar;
  }
  return type.primitive === 'char'
    ? `{ kind: 'text', length: ${type.length}, encoding: '${type.characterEncoding ?? 'UTF-8'}'${byteRange(type)} }`
    : `{ kind: '${type.primitive === 'uint8' ? 'bytes' : 'array'}', length: ${type.length}, of: ${scalar} }`;
}

function byteRange(type: PrimitiveType | undefined): string {
  const isLimited = type !== undefined && (type.hasMinValue || type.hasMaxValue);
  return isLimited && (type.primitive === 'char' || type.primitive === 'uint8')
    ? `, range: [${rangeOf(type).join(', ')}]`
    : '';
}

/** An integer without limits of its own may use all its bits, as it does with upstream's codecs. */
function rangeOf(type: PrimitiveType): [bigint | number, bigint | number] {
  const { primitive, minValue, maxValue, isSafeInteger } = type;
  if (typeof minValue === 'number') {
    return [minValue, maxValue];
  }
  const [lowest, highest] = widthOf(primitive);
  const min = type.hasMinValue ? minValue : lowest;
  const max = type.hasMaxValue ? maxValue : highest;
  return isLong(primitive) && isSafeInteger
    ? [Math.max(Number(min), Number.MIN_SAFE_INTEGER), Math.min(Number(max), Number.MAX_SAFE_INTEGER)]
    : [min, max];
}

/** Rules 0.4 ignore the limits of a field, and those that equal the default. */
function earlierRangeOf({ hasMinValue: _min, hasMaxValue: _max, ...type }: PrimitiveType): ReturnType<typeof rangeOf> {
  const { minValue, maxValue } = type.typeLimits ?? type;
  const defaults = DEFAULT_LIMITS[type.primitive];
  return rangeOf({
    ...type,
    minValue,
    maxValue,
    ...(minValue !== defaults.minValue && { hasMinValue: true }),
    ...(maxValue !== defaults.maxValue && { hasMaxValue: true }),
  });
}

function widthOf(primitive: PrimitiveName): [bigint, bigint] {
  const count = 1n << BigInt(8 * PRIMITIVE_LENGTH[primitive]);
  return primitive.startsWith('int') ? [-count / 2n, count / 2n - 1n] : [0n, count - 1n];
}
