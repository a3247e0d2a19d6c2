import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import type { AnyNode } from 'acorn';
import { isCaught, isNamed, propertyOf, walk } from '../../operations/internal.ts';

const BRANCH = /Function|^(If|Switch|For|While|Conditional|Logical|Catch|ClassBody|AssignmentPattern)/;
/** The options, variables and functions whose URL is code for Node.js. Another one may be a script for browsers. */
const TAKES_CODE = /^(service|module|serviceModule|release|serve|Worker)$/;

export interface Reference {
  readonly kind: 'import' | 'require' | 'url';
  readonly specifier: string;
  /** Whether the module cannot work without it. */
  readonly isCertain: boolean;
  /** Whether the module handles its absence. */
  readonly isCaught: boolean;
  /** The exports that it may use. */
  readonly names: Iterable<string>;
}

export interface ModuleReferences {
  readonly references: Reference[];
  /** Its string literals, and the fixed parts of its templates. */
  readonly strings: Set<string>;
  /** The paths that it spells from its own folder, up to their first computed part. */
  readonly paths: Set<string>;
  /** Whether it computes the name of a package, or cannot be parsed. */
  mayImportAnyPackage: boolean;
}

/** Finds what a module names with literals. Finds nothing in code that it cannot parse, which is for Node.js to judge. */
export async function referencesOf(file: string): Promise<ModuleReferences> {
  const source = readFileSync(file, 'utf8');
  const code = /\.[cm]?ts$/.test(file) ? withoutTypes(source) : source;
  const program = await parseModule(code);
  const found: ModuleReferences = {
    references: [],
    strings: new Set(),
    paths: new Set(),
    mayImportAnyPackage: program === undefined,
  };
  if (program === undefined) {
    return found;
  }
  const properties = new Set<string>();
  walk(program, (node, ancestors) => {
    const add = (kind: Reference['kind'], source: AnyNode | null | undefined, more: Partial<Reference> = {}): void => {
      const specifier = textOf(source);
      if (specifier !== undefined) {
        const isCertain = ancestors.every((each) => !BRANCH.test(each.type));
        const hasHandler = isCaught(ancestors) || ancestors.some((each) => propertyOf(each) === 'catch');
        found.references.push({ kind, specifier, isCertain, isCaught: hasHandler, names: properties, ...more });
      } else if (source && kind !== 'url') {
        found.mayImportAnyPackage ||= !/^['"`][./]/.test(code.slice(source.start, source.end));
      }
    };
    if ('source' in node) {
      add('import', node.source, { names: importedBy(node) ?? properties });
    } else if (node.type === 'CallExpression' && isNamed(node.callee, 'require')) {
      add('require', node.arguments[0]);
    } else if (node.type === 'NewExpression' && isNamed(node.callee, 'URL') && isModuleUrl(node.arguments[1])) {
      const isModule = TAKES_CODE.test(labelOf(ancestors.at(-1)!));
      add('url', node.arguments[0], isModule ? {} : { isCertain: false });
    } else if (node.type === 'MemberExpression' || ancestors.at(-1)?.type === 'ObjectPattern') {
      properties.add(labelOf(node));
    }
    const text = node.type === 'TemplateElement' ? node.value.raw : textOf(node);
    if (text) {
      found.strings.add(text);
    }
    const path = text ?? pathFromDirname(node) ?? '';
    if (/^\.\.?\//.test(path)) {
      found.paths.add(path);
    }
  });
  return found;
}

/** The code as Node.js runs it, or unchanged if Node.js refuses it. */
function withoutTypes(source: string): string {
  // The function warns that it is experimental, which a user can do nothing about.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(source);
  } catch {
    return source;
  } finally {
    process.emitWarning = emitWarning;
  }
}

async function parseModule(code: string): Promise<AnyNode | undefined> {
  const { parse } = await import('acorn');
  for (const sourceType of ['module', 'commonjs'] as const) {
    try {
      return parse(code, { ecmaVersion: 'latest', sourceType });
    } catch {
      // It may be of the other type.
    }
  }
  return undefined;
}

/** Undefined if a node imports the whole namespace. */
function importedBy(node: AnyNode): string[] | undefined {
  if (!('specifiers' in node) || node.specifiers.some(({ type }) => type === 'ImportNamespaceSpecifier')) {
    return undefined;
  }
  return node.specifiers.map((each) => labelOf('imported' in each ? each.imported : each.local));
}

function textOf(node: AnyNode | null | undefined): string | undefined {
  if (node?.type === 'TemplateLiteral' && node.expressions.length === 0) {
    return node.quasis[0]!.value.raw;
  }
  return node?.type === 'Literal' && typeof node.value === 'string' ? node.value : undefined;
}

/** The relative path in `join(__dirname, 'a', 'b')`, `__dirname + '/a'` or such a template. */
function pathFromDirname(node: AnyNode): string | undefined {
  const isDirname = (each: AnyNode | undefined): boolean => each !== undefined && /^(__)?dirname$/.test(labelOf(each));
  if (node.type === 'TemplateLiteral' && isDirname(node.expressions[0])) {
    return `.${node.quasis[1]!.value.raw}`;
  }
  const [first, ...rest] =
    node.type === 'BinaryExpression' ? [node.left, node.right] : node.type === 'CallExpression' ? node.arguments : [];
  const parts = ['.', ...rest.map(textOf), undefined];
  return isDirname(first) ? parts.slice(0, parts.indexOf(undefined)).join('/') : undefined;
}

function isModuleUrl(node: AnyNode | undefined): boolean {
  return node?.type === 'MemberExpression' && node.object.type === 'MetaProperty' && propertyOf(node) === 'url';
}

/** The name of a property, a variable or a called function. */
function labelOf(node: AnyNode): string {
  switch (node.type) {
    case 'Identifier':
      return node.name;
    case 'Property':
      return labelOf(node.key);
    case 'VariableDeclarator':
      return labelOf(node.id);
    default:
      return 'callee' in node ? labelOf(node.callee) : (propertyOf(node) ?? '');
  }
}
