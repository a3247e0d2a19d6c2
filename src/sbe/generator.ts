import { generateBlock } from './generate-block.ts';
import { docComment, docText, isLong, literal, type Output, type Side } from './generate-field.ts';
import { generateMessages } from './generate-messages.ts';
import { generateType } from './generate-type.ts';
import { nameSchema } from './names.ts';
import { SBE_RULES, type SbeRules } from './rules/mod.ts';
import { SbeError } from './sbe-error.ts';
import type { CompositeType, Field, Message, NamedType, PrimitiveType, Schema } from './schema.ts';
import { versionedComposites } from './versions.ts';
import { allTypes, messageFields } from './walk.ts';

/** The beginning of every generated file. */
export const GENERATED_FILE = '// Generated from its schema by ';

export interface GeneratorOptions {
  /** The command that regenerates the files, for their first line; 'aeron sbe' by default. */
  readonly madeBy?: string;
  /** The module from which the generated files import the runtime functions; 'aeron-ts/sbe' by default. */
  readonly runtimeModule?: string;
  /**
   * The extension in imports between the generated files. The default, '.js', works with TypeScript and bundlers; use
   * '.ts' for programs that Node.js runs without a build.
   */
  readonly importEnding?: '.ts' | '.js';
  /** For stored entries whose cluster has not recorded its rules, as in a backup from before 0.6.0: those of the version that wrote them. */
  readonly rules?: SbeRules | undefined;
}

/**
 * Generates TypeScript for a schema. Returns the contents of the files by name: one file for each message, `types.ts`,
 * and `mod.ts`. The flyweights read and write in place; only text and bigint fields allocate. `messages.ts` has
 * `encode` and `dispatch` for plain values; no other file imports it.
 */
export function generateTypeScript(schema: Schema, options: GeneratorOptions = {}): Map<string, string> {
  const { rules } = options;
  if (rules !== undefined && !SBE_RULES.includes(rules)) {
    throw new SbeError(
      'SBE_RANGE',
      `option rules = ${JSON.stringify(rules)} must be one of '${SBE_RULES.join("', '")}', or be omitted`,
    );
  }
  const runtime = options.runtimeModule ?? 'aeron-ts/sbe';
  const ending = options.importEnding ?? '.js';
  const headline = `${GENERATED_FILE}\`${options.madeBy ?? 'aeron sbe'}\`; changes belong there.`;
  const files = new Map<string, string>();
  const common = {
    littleEndian: schema.littleEndian,
    version: schema.version,
    names: nameSchema(schema),
    versioned: versionedComposites(schema),
  };
  const newOutput = (): Output => ({
    lines: [],
    runtime: new Set(),
    types: new Set(),
    ...common,
  });

  const types = newOutput();
  const all = allTypes(schema);
  const members = [...all].flatMap((type) => (type.kind === 'composite' ? type.fields : []));
  const inFields = new Set([...messageFields(schema), ...members].map(({ type }) => type));
  const standard: string[] = [];
  for (const type of all) {
    const name = common.names.classOf(type);
    if (type.kind === 'composite' && isStandard(types, type, name)) {
      standard.push(`${name}Decoder`, `${name}Encoder`);
    } else if (inFields.has(type) || !isForData(type)) {
      generateType(types, type);
    }
  }
  if (standard.length > 0) {
    for (const name of standard.sort()) {
      types.runtime.add(name);
    }
    types.lines.unshift(`export { ${standard.join(', ')} };`, '');
  }
  files.set('types.ts', file(types, headline, runtime, undefined));

  const entry = [`export * from './types${ending}';`];
  for (const message of schema.messages) {
    const output = newOutput();
    generateMessage(output, schema, message, 'Encoder');
    generateMessage(output, schema, message, 'Decoder');
    const name = common.names.fileOf(message);
    files.set(`${name}.ts`, file(output, headline, runtime, `./types${ending}`));
    entry.push(`export * from './${name}${ending}';`);
  }
  files.set('mod.ts', `${headline}\n${entry.join('\n')}\n`);
  const messages = generateMessages(schema, common.names, runtime, `./types${ending}`, rules);
  files.set(`${common.names.messagesFile}.ts`, `${headline}\n${messages.join('\n')}\n`);
  return files;
}

/** The composites that `standard-types.ts` has, by the names of their classes, and their members. */
const STANDARD_TYPES: Readonly<Record<string, readonly string[]>> = {
  GroupSizeEncoding: ['blockLength', 'numInGroup'],
  MessageHeader: ['blockLength', 'templateId', 'schemaId', 'version'],
};

/** Whether the code of a composite would be that of `standard-types.ts`. */
function isStandard({ littleEndian, versioned }: Output, type: CompositeType, className: string): boolean {
  const members = STANDARD_TYPES[className];
  return (
    littleEndian &&
    !versioned.has(type) &&
    type.fields.length === members?.length &&
    type.length === 2 * members.length &&
    type.fields.every(
      ({ name, offset, presence, type: member }, index) =>
        name === members[index] &&
        offset === 2 * index &&
        presence === 'required' &&
        member.kind === 'primitive' &&
        member.primitive === 'uint16' &&
        member.length === 1,
    )
  );
}

function file(output: Output, headline: string, runtime: string, types: string | undefined): string {
  const imports: string[] = [];
  const runtimeNames = [...output.runtime].sort((a, b) => a.replace('type ', '').localeCompare(b.replace('type ', '')));
  if (runtimeNames.every((name) => name.startsWith('type '))) {
    imports.push(`import type { ${runtimeNames.map((name) => name.slice(5)).join(', ')} } from '${runtime}';`);
  } else {
    imports.push(`import { ${runtimeNames.join(', ')} } from '${runtime}';`);
  }
  if (types !== undefined && output.types.size > 0) {
    imports.push(`import * as T from '${types}';`);
  }
  return `${[headline, ...imports, '', ...output.lines].join('\n').trimEnd()}\n`;
}

function generateMessage(output: Output, schema: Schema, message: Message, side: Side): void {
  output.runtime.add('type SbeBuffer');
  const name = `${output.names.classOf(message)}${side}`;
  const nested: string[] = [];
  const { lines } = output;
  output.types.add('T');
  const header = `T.${output.names.classOf(schema.header)}${side}`;
  if (message.deprecated === undefined) {
    lines.push(...docComment(message.description, ''));
  } else {
    const text = [docText(message.description), `@deprecated since version ${message.deprecated}`].filter(
      (line) => line !== '',
    );
    lines.push('/**', ...text.map((line) => ` * ${line}`), ' */');
  }
  lines.push(`export class ${name} {`);
  lines.push(`  static readonly BLOCK_LENGTH = ${message.blockLength};`);
  lines.push(`  static readonly TEMPLATE_ID = ${message.id};`);
  lines.push(`  static readonly SCHEMA_ID = ${schema.id};`);
  lines.push(`  static readonly SCHEMA_VERSION = ${schema.version};`);
  lines.push('  buffer!: SbeBuffer;', '  offset = 0;', '  limit = 0;');
  if (side === 'Encoder') {
    lines.push(
      '',
      `  wrap(buffer: SbeBuffer, offset: number): ${name} {`,
      '    this.buffer = buffer;',
      '    this.offset = offset;',
      `    this.limit = offset + ${message.blockLength};`,
      '    return this;',
      '  }',
      '',
      '  /** Writes the message header at `offset`, and wraps the message after it. */',
      `  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: ${header}): ${name} {`,
      `    header.wrap(buffer, offset)${writeHeader(output, schema, message)};`,
      `    return this.wrap(buffer, offset + ${header}.ENCODED_LENGTH);`,
      '  }',
    );
  } else {
    lines.push('  actingBlockLength = 0;', '  actingVersion = 0;');
    lines.push(
      '',
      `  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): ${name} {`,
      '    this.buffer = buffer;',
      '    this.offset = offset;',
      '    this.actingBlockLength = actingBlockLength;',
      '    this.actingVersion = actingVersion;',
      '    this.limit = offset + actingBlockLength;',
      '    return this;',
      '  }',
      '',
      '  /** Reads the message header at `offset`, and wraps the message after it. Returns false for another template. */',
      `  wrapAndApplyHeader(buffer: SbeBuffer, offset: number, header: ${header}): boolean {`,
      '    header.wrap(buffer, offset);',
      `    this.wrap(buffer, offset + ${header}.ENCODED_LENGTH, ${readHeader(output, schema.header, 'blockLength')}, ${readHeader(output, schema.header, 'version')});`,
      `    return ${isOfMessage(output, schema, message)};`,
      '  }',
    );
  }
  lines.push(
    '',
    '  /** Length of the message up to what was last written or read, in bytes, without the message header. */',
    '  encodedLength(): number {',
    '    return this.limit - this.offset;',
    '  }',
  );
  generateBlock(output, message, side, 'this', nested);
  lines.push('}', '', ...nested);
}

/**
 * Whether a composite is only used for variable-length data, which is accessed through its message and needs no
 * flyweight.
 */
function isForData(type: NamedType): boolean {
  return (
    type.kind === 'composite' && type.fields.some((field) => field.type.kind === 'primitive' && field.type.length === 0)
  );
}

const memberOf = (header: CompositeType, name: string): Field => header.fields.find((field) => field.name === name)!;

/** Calls that write the message's numbers to the header, except those that are constants there. */
function writeHeader(output: Output, schema: Schema, message: Message): string {
  const told = {
    blockLength: message.blockLength,
    templateId: message.id,
    schemaId: schema.id,
    version: schema.version,
  };
  return Object.entries(told)
    .map(([name, value]) => [memberOf(schema.header, name), value] as const)
    .filter(([field]) => field.presence !== 'constant')
    .map(([field, value]) => `.${output.names.memberOf(field)}(${literal(field.type as PrimitiveType, BigInt(value))})`)
    .join('');
}

function readHeader(output: Output, header: CompositeType, name: string): string {
  const field = memberOf(header, name);
  const type = field.type as PrimitiveType;
  const read = `header.${output.names.memberOf(field)}()`;
  return isLong(type.primitive) && !type.isSafeInteger ? `Number(${read})` : read;
}

/** A condition for the header of this message. Constants in the header are the same for all messages. */
function isOfMessage(output: Output, schema: Schema, message: Message): string {
  const told = { templateId: message.id, schemaId: schema.id };
  const checks = Object.entries(told)
    .map(([name, value]) => [memberOf(schema.header, name), value] as const)
    .filter(([field]) => field.presence !== 'constant')
    .map(
      ([field, value]) =>
        `header.${output.names.memberOf(field)}() === ${literal(field.type as PrimitiveType, BigInt(value))}`,
    );
  return checks.join(' && ') || 'true';
}
