import { assertUnique, attributeOf, descriptionOf, fault, integer, nameOf, required } from './attributes.ts';
import { type Include, SchemaText } from './includes.ts';
import type { CompositeType, Field, Group, Message, NamedType, PrimitiveType, Schema, VariableData } from './schema.ts';
import { endOf, presenceOf, TypeParser } from './type-parser.ts';
import { DEFAULT_LIMITS, hasRoom } from './values.ts';
import { quoted, type XmlElement } from './xml.ts';

/** The maximum length of a message, whatever its length field could express. */
const MAX_BUFFER_LENGTH = 2 ** 31 - 1;
/** The members that every message header needs. */
const HEADER_MEMBERS = ['blockLength', 'templateId', 'schemaId', 'version'] as const;

/**
 * Parses an SBE message schema (FIX SBE 1.0 XML). `include` returns the text of a file named by `<xi:include
 * href="…"/>`; without it, such an element is an error. Size, depth and includes are limited, so parsing always ends
 * quickly.
 * @throws SbeError SBE_XML or SBE_SCHEMA with the line and the reason; also when `include` throws
 */
export function parseSchema(xml: string, include?: Include): Schema {
  const root = new SchemaText(include).parse(xml);
  if (root.name !== 'messageSchema') {
    throw fault(root, `the root of a schema must be <messageSchema>, not <${root.name}>`);
  }
  return new SchemaParser(root).parse();
}

class SchemaParser {
  readonly #root: XmlElement;
  readonly #types: TypeParser;
  readonly #version: number;
  /** The composites used by data, and the fields whose type is a composite. */
  readonly #dataTypes = new Set<NamedType>();
  readonly #compositeFields: Array<readonly [element: XmlElement, type: CompositeType]> = [];

  constructor(root: XmlElement) {
    this.#root = root;
    this.#version = integer(root, 'version', 0);
    const declarations = root.children.filter(({ name }) => name === 'types').flatMap(({ children }) => children);
    this.#types = new TypeParser(declarations, this.#version);
  }

  parse(): Schema {
    const root = this.#root;
    const stranger = root.children.find(({ name }) => name !== 'types' && name !== 'message');
    if (stranger !== undefined) {
      throw fault(stranger, `<${stranger.name}> is not allowed in a schema`);
    }
    this.#types.resolveAll();
    const id = integer(root, 'id');
    const header = this.#header(attributeOf(root, 'headerType') ?? 'messageHeader');
    assertFits(root, header, 'schemaId', id);
    assertFits(root, header, 'version', this.#version);
    const messages = root.children
      .filter(({ name }) => name === 'message')
      .map((element) => [element, this.#message(element, header)] as const);
    const endless = this.#compositeFields.find(([, type]) => this.#dataTypes.has(type));
    if (endless !== undefined) {
      throw fault(endless[0], `'${endless[1].name}' has variable length, which a field cannot have: use <data>`);
    }
    assertUnique(messages, ({ name }) => name, 'message');
    assertUnique(messages, (message) => message.id, 'message id');
    return {
      packageName: attributeOf(root, 'package') ?? '',
      id,
      version: this.#version,
      semanticVersion: attributeOf(root, 'semanticVersion') ?? '',
      description: descriptionOf(root),
      littleEndian: isLittleEndian(root),
      header,
      types: this.#types.types,
      messages: messages.map(([, message]) => message),
    };
  }

  #header(name: string): CompositeType {
    const header = this.#types.composite(name, this.#root);
    for (const member of HEADER_MEMBERS) {
      const type = scalarOf(header, member, this.#root);
      if (member === 'blockLength') {
        assertUnsigned(type, member, this.#root);
      }
    }
    return header;
  }

  #message(element: XmlElement, header: CompositeType): Message {
    const message: Message = {
      name: nameOf(element),
      id: integer(element, 'id'),
      sinceVersion: this.#types.sinceVersion(element),
      deprecated: attributeOf(element, 'deprecated') === undefined ? undefined : integer(element, 'deprecated'),
      description: descriptionOf(element),
      ...this.#block(element),
    };
    assertFits(element, header, 'templateId', message.id);
    assertFits(element, header, 'blockLength', message.blockLength);
    return message;
  }

  #block(element: XmlElement): Pick<Message, 'blockLength' | 'fields' | 'groups' | 'data'> {
    const fields: Field[] = [];
    const groups: Group[] = [];
    const data: VariableData[] = [];
    const members: Array<readonly [XmlElement, Field | Group | VariableData]> = [];
    let offset = 0;
    for (const child of element.children) {
      switch (child.name) {
        case 'field': {
          if (groups.length > 0 || data.length > 0) {
            throw fault(child, `field '${nameOf(child)}' must come before groups and data`);
          }
          const field = this.#field(child, offset);
          offset = endOf(child, field);
          fields.push(field);
          members.push([child, field]);
          break;
        }
        case 'group': {
          if (data.length > 0) {
            throw fault(child, `group '${nameOf(child)}' must come before data`);
          }
          const group = this.#group(child);
          groups.push(group);
          members.push([child, group]);
          break;
        }
        case 'data': {
          const one = this.#data(child, offset);
          data.push(one);
          members.push([child, one]);
          break;
        }
        default:
          throw fault(child, `<${child.name}> is not allowed in a message`);
      }
    }
    assertUnique(members, ({ name }) => name, 'field');
    assertUnique(members, ({ id }) => id, 'field id');
    // Upstream's tool treats 0 like a missing attribute.
    const blockLength = integer(element, 'blockLength', 0) || offset;
    if (blockLength < offset) {
      throw fault(element, `blockLength ${blockLength} is less than the ${offset} bytes of its fields`);
    }
    return { blockLength, fields, groups, data };
  }

  #field(element: XmlElement, minimum: number): Field {
    const type = this.#types.resolve(required(element, 'type'), element);
    const ownMeaning = attributeOf(element, 'semanticType');
    const offset = integer(element, 'offset', 0) || minimum;
    const field = { ...this.#types.field(element, type, minimum, offset), id: integer(element, 'id') };
    if (ownMeaning !== undefined && type.semanticType !== '' && ownMeaning !== type.semanticType) {
      throw fault(element, `semanticType is ${quoted(ownMeaning)}, but ${quoted(type.semanticType)} in its type`);
    }
    if (type.kind === 'composite') {
      this.#compositeFields.push([element, type]);
    }
    const reference = attributeOf(element, 'valueRef');
    if (reference !== undefined && (type.kind === 'enum' || type.kind === 'primitive')) {
      if (type.kind === 'enum' && reference.split('.')[0] !== type.name) {
        throw fault(
          element,
          `valueRef ${quoted(reference)} refers to another enum than the field's type, '${type.name}'`,
        );
      }
      const constant = this.#types.referencedValue(reference, element, type.primitive);
      return field.presence === 'constant' ? { ...field, constant } : field;
    }
    if (reference !== undefined || (field.presence === 'constant' && field.constant === undefined)) {
      throw fault(element, `a constant needs a constant type, or a valueRef to a value of its type`);
    }
    return field;
  }

  #group(element: XmlElement): Group {
    const dimension = this.#types.composite(attributeOf(element, 'dimensionType') ?? 'groupSizeEncoding', element);
    const blockLength = scalarOf(dimension, 'blockLength', element);
    assertUnsigned(blockLength, 'blockLength', element);
    assertBounded(blockLength, 'blockLength', element);
    const count = scalarOf(dimension, 'numInGroup', element);
    if (count.minValue < 0) {
      throw fault(element, `'numInGroup' of '${dimension.name}' is signed, and needs a minValue of at least 0`);
    }
    assertBounded(count, 'numInGroup', element);
    if (count.minValue > count.maxValue) {
      throw fault(element, `'numInGroup' has a minValue of ${count.minValue}, but a maxValue of ${count.maxValue}`);
    }
    const group: Group = {
      name: nameOf(element),
      id: integer(element, 'id'),
      dimension,
      sinceVersion: this.#types.sinceVersion(element),
      description: descriptionOf(element),
      ...this.#block(element),
    };
    assertFits(element, dimension, 'blockLength', group.blockLength);
    return group;
  }

  #data(element: XmlElement, minimum: number): VariableData {
    if (presenceOf(element) === 'optional') {
      throw fault(element, 'data cannot be optional: it can be empty');
    }
    if ((integer(element, 'offset', 0) || minimum) < minimum) {
      throw fault(element, `the offset of data is before the end of the fields, ${minimum}`);
    }
    const composite = this.#types.composite(required(element, 'type'), element);
    const [length, content] = composite.fields;
    const contentType = composite.fields.find(({ name }) => name === 'varData')?.type;
    const lengthType = scalarOf(composite, 'length', element);
    if (contentType?.kind !== 'primitive') {
      throw fault(element, `'${composite.name}' has no varData`);
    }
    if (length!.name !== 'length' || content!.name !== 'varData') {
      throw fault(element, `'${composite.name}' must begin with length, followed by varData`);
    }
    assertUnsigned(lengthType, 'length', element);
    this.#dataTypes.add(composite);
    assertBounded(lengthType, 'length', element);
    return {
      name: nameOf(element),
      id: integer(element, 'id'),
      lengthType,
      maxLength: Math.min(Number(lengthType.maxValue), MAX_BUFFER_LENGTH),
      ...((contentType.hasMinValue || contentType.hasMaxValue) && { byteType: contentType }),
      characterEncoding: contentType.characterEncoding,
      sinceVersion: this.#types.sinceVersion(element),
      description: descriptionOf(element),
    };
  }
}

function isLittleEndian(root: XmlElement): boolean {
  const byteOrder = attributeOf(root, 'byteOrder') ?? 'littleEndian';
  if (byteOrder !== 'littleEndian' && byteOrder !== 'bigEndian') {
    throw fault(root, `byteOrder must be littleEndian or bigEndian, not ${quoted(byteOrder)}`);
  }
  return byteOrder === 'littleEndian';
}

/** Returns a numeric member of a composite that the message format requires. */
function scalarOf(composite: CompositeType, name: string, from: XmlElement): PrimitiveType {
  const type = composite.fields.find((field) => field.name === name)?.type;
  if (type?.kind !== 'primitive' || type.length !== 1 || typeof type.nullValue === 'number') {
    throw fault(from, `'${composite.name}' needs an integer '${name}'`);
  }
  return type;
}

function assertUnsigned({ primitive }: PrimitiveType, name: string, from: XmlElement): void {
  if (!primitive.startsWith('uint')) {
    throw fault(from, `'${name}' must be unsigned, not a ${primitive}`);
  }
}

/**
 * Refuses a length or a count whose maximum is the null value. Upstream's tool also refuses those of 32 bits without a
 * `maxValue`, because not every language has unsigned integers.
 */
function assertBounded({ primitive, maxValue }: PrimitiveType, name: string, from: XmlElement): void {
  const largest = DEFAULT_LIMITS[primitive].maxValue;
  if (maxValue > largest) {
    throw fault(from, `'${name}' is a ${primitive} and needs a maxValue of at most ${largest}`);
  }
}

/** Checks that a number of the message fits into its field of the header. */
function assertFits(element: XmlElement, composite: CompositeType, name: string, value: number): void {
  const type = scalarOf(composite, name, element);
  if (type.constant === undefined && !hasRoom(type.primitive, BigInt(value))) {
    throw fault(element, `${name} ${value} does not fit '${name}' of '${composite.name}', a ${type.primitive}`);
  }
}
