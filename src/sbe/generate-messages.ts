import { codeOf, docComment, isLong, literal } from './generate-field.ts';
import { generateLayout, indent, isOptional, storedFields } from './generate-layout.ts';
import type { Names } from './names.ts';
import type { SbeRules } from './rules/mod.ts';
import type { CompositeType, Field, Group, Message, NamedType, Schema } from './schema.ts';

/**
 * Generates the module with `encode` and `dispatch`. It refers to no type of the schema by its name, so none can clash
 * with its own.
 */
export function generateMessages(
  schema: Schema,
  names: Names,
  runtimeModule: string,
  typesModule: string,
  rules?: SbeRules,
): string[] {
  return [
    `import { type MessageCodec, messageCodec } from '${runtimeModule}';`,
    '',
    `export * from '${typesModule}';`,
    '',
    ...generateValueTypes(schema, names),
    '',
    ...generateLayout(schema, names, rules),
    '',
    'type Codec = MessageCodec<Messages<never>, Messages>;',
    'const codec: Codec = messageCodec(layout);',
    '',
    "export const encode: Codec['encode'] = codec.encode;",
    "export const dispatch: Codec['dispatch'] = codec.dispatch;",
  ];
}

function generateValueTypes(schema: Schema, names: Names): string[] {
  const composites = new Map<CompositeType, string[]>();

  const typeOf = (type: NamedType): string => {
    if (type.kind !== 'composite') {
      return simpleType(type);
    }
    // The underscore tells the compiler that the parameter may be unused.
    const name = `${names.classOf(type)}Value<_Absent>`;
    if (!composites.has(type)) {
      composites.set(type, [`interface ${name} {`, ...indent(storedFields(type.fields).flatMap(field)), '}', '']);
    }
    return name;
  };
  const field = (one: Field): string[] => [
    ...docComment(one.description, ''),
    isOptional(one)
      ? `${names.keyOf(one)}?: ${typeOf(one.type)} | undefined;`
      : `${names.keyOf(one)}: ${typeOf(one.type)}${one.sinceVersion > 0 ? ' | _Absent' : ''};`,
  ];
  const block = (one: Message | Group, opening: string, closing: string): string[] => [
    ...docComment(one.description, ''),
    opening,
    ...indent([
      ...storedFields(one.fields).flatMap(field),
      ...one.groups.flatMap((group) => block(group, `${names.keyOf(group)}: readonly {`, '}[];')),
      ...one.data.flatMap((data) => [
        ...docComment(data.description, ''),
        `${names.keyOf(data)}: ${data.characterEncoding === undefined ? 'Uint8Array' : 'string'};`,
      ]),
    ]),
    closing,
  ];

  const messages = schema.messages.flatMap((message) => block(message, `${names.classOf(message)}: {`, '};'));
  return [
    ...[...composites.values()].flat(),
    '/** The messages as plain values. A field is `_Absent` when it is newer than the schema of the sender. */',
    'export interface Messages<_Absent = undefined> {',
    ...indent(messages),
    '}',
  ];
}

function simpleType(type: Exclude<NamedType, CompositeType>): string {
  if (type.kind === 'enum') {
    return type.values.map(({ value }) => literal(codeOf(type), value)).join(' | ') || 'never';
  }
  const element = isLong(type.primitive) && (type.kind === 'set' || !type.isSafeInteger) ? 'bigint' : 'number';
  if (type.kind === 'set' || type.length === 1) {
    return element;
  }
  return type.primitive === 'char' ? 'string' : type.primitive === 'uint8' ? 'Uint8Array' : `readonly ${element}[]`;
}
