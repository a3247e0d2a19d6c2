import type { EnumValue, Field, Group, Message, NamedType, Schema, SetChoice, VariableData } from './schema.ts';
import { allTypes } from './walk.ts';

/** The parts of a block or composite. */
type Member = Field | Group | VariableData;

/**
 * The names of the schema's parts in generated code: their own names in TypeScript's style. When two names clash, or a
 * flyweight needs the name itself, the later part gets one or more underscores at the end. Types come first, then
 * messages, then types within composites, and finally groups.
 */
export interface Names {
  /** Name of the enum or set, or of a codec without `Encoder` or `Decoder`. */
  classOf(part: NamedType | Message | Group): string;
  /** Name of the method that reads or writes the member. The names of its other methods are derived from it. */
  memberOf(member: Member): string;
  /** Name of the member among plain values, where few names are reserved. */
  keyOf(member: Member): string;
  /** Name of the constant. */
  constantOf(value: EnumValue | SetChoice): string;
  /** Name of the message's file, without its extension. */
  fileOf(message: Message): string;
  /** Name of the file with `encode` and `dispatch`, without its extension. */
  readonly messagesFile: string;
}

/** Names that generated modules use besides those of the schema. */
const MODULE_NAMES = ['SbeBuffer', 'Uint8Array', 'BigInt', 'Number', 'T', '__esModule'];
/** Names that every flyweight or every object has, or that have a special meaning in JavaScript. */
const FLYWEIGHT_NAMES = [
  ...['buffer', 'offset', 'limit', 'wrap', 'wrapAndApplyHeader', 'encodedLength', 'actingVersion'],
  ...['actingBlockLength', 'count', 'index', 'next', 'hasNext', 'then', 'toJSON'],
  ...Object.getOwnPropertyNames(Object.prototype),
  ...['BLOCK_LENGTH', 'TEMPLATE_ID', 'SCHEMA_ID', 'SCHEMA_VERSION', 'ENCODED_LENGTH'],
];
const GROUP_NAMES = [...FLYWEIGHT_NAMES, 'message', 'begin', 'none'];

export function nameSchema(schema: Schema): Names {
  const classes = new Map<object, string>();
  const members = new Map<object, string>();
  const keys = new Map<object, string>();
  const constants = new Map<object, string>();
  const files = new Map<object, string>();
  const modules = new Scope(MODULE_NAMES);
  const fileNames = new Scope(['types', 'mod']);

  const nameClass = (part: NamedType | Message | Group, wanted: string) => {
    const isConstant = 'kind' in part && part.kind !== 'composite';
    const taken = isConstant ? (name: string) => [name] : (name: string) => [`${name}Encoder`, `${name}Decoder`];
    classes.set(part, modules.take(wanted, taken));
  };
  const nameMembers = (all: readonly Member[], taken: readonly string[]) => {
    const scope = new Scope(taken);
    const keyScope = new Scope(Object.getOwnPropertyNames(Object.prototype));
    for (const member of all) {
      keys.set(member, keyScope.take(camel(member.name)));
      members.set(
        member,
        scope.take(camel(member.name), (name) => methodsOf(member, name)),
      );
    }
  };
  const nameBlock = (block: Message | Group, taken: readonly string[]) => {
    nameMembers([...block.fields, ...block.groups, ...block.data], taken);
    for (const group of block.groups) {
      nameClass(group, `${classes.get(block)}${pascal(group.name)}`);
      nameBlock(group, GROUP_NAMES);
    }
  };

  const types = [...schema.types.values()].filter(({ kind }) => kind !== 'primitive');
  for (const type of types) {
    nameClass(type, pascal(type.name));
  }
  for (const message of schema.messages) {
    nameClass(message, pascal(message.name));
    files.set(message, fileNames.take(kebab(message.name)));
  }
  for (const type of allTypes(schema)) {
    if (!classes.has(type)) {
      nameClass(type, pascal(type.name));
    }
    if (type.kind === 'composite') {
      nameMembers(type.fields, FLYWEIGHT_NAMES);
    } else {
      const scope = new Scope(['__proto__', 'NULL_VAL']);
      for (const value of type.kind === 'enum' ? type.values : type.choices) {
        constants.set(value, scope.take(value.name));
      }
    }
  }
  for (const message of schema.messages) {
    nameBlock(message, FLYWEIGHT_NAMES);
  }
  return {
    classOf: (part) => classes.get(part)!,
    memberOf: (member) => members.get(member)!,
    keyOf: (member) => keys.get(member)!,
    constantOf: (value) => constants.get(value)!,
    fileOf: (message) => files.get(message)!,
    messagesFile: fileNames.take('messages'),
  };
}

/** The names that are in use in one place. */
class Scope {
  readonly #taken: Set<string>;

  constructor(taken: readonly string[]) {
    this.#taken = new Set(taken);
  }

  /** Reserves a name. Appends underscores until all names derived from it are free. */
  take(wanted: string, madeOf: (name: string) => readonly string[] = (name) => [name]): string {
    let name = wanted;
    while (madeOf(name).some((made) => this.#taken.has(made))) {
      name += '_';
    }
    for (const made of madeOf(name)) {
      this.#taken.add(made);
    }
    return name;
  }
}

/** All members that an encoder or decoder may have for a member with this name. */
function methodsOf(member: Member, name: string): readonly string[] {
  const constant = constantCase(name);
  if ('dimension' in member) {
    return [name, `${name}Count`];
  }
  if ('lengthType' in member) {
    return [name, `${name}Length`, `get${pascal(name)}`, `put${pascal(name)}`, `skip${pascal(name)}`];
  }
  const isArray = member.type.kind === 'primitive' && member.type.length !== 1;
  return isArray
    ? [name, `${name}At`, `get${pascal(name)}`, `put${pascal(name)}`, `${constant}_LENGTH`]
    : [name, `${constant}_NULL`];
}

export const pascal = (name: string) => name.charAt(0).toUpperCase() + name.slice(1);

const camel = (name: string) => name.charAt(0).toLowerCase() + name.slice(1);

const kebab = (name: string) =>
  name
    .replace(/([a-z0-9])([A-Z])/g, '$1-$2')
    .replace(/([A-Z]+)([A-Z][a-z])/g, '$1-$2')
    .toLowerCase();

export const constantCase = (name: string) => kebab(name).replaceAll('-', '_').toUpperCase();
