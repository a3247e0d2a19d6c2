import type { AnyNode, AssignmentExpression, CallExpression, Property } from 'acorn';
import { PACKAGE_MODULES } from './host-modules.ts';
import { COMPILE } from './release-globals.ts';

/** The helpers of esbuild for names and for `**`, also in libraries that it has built. */
const NAME_HELPER = /(?<![\w$.])(__name\d*)=(?:__name\d*\()*\(\w+,\w+\)=>__defProp\d*\(\w+,"name",/g;
const POWER_HELPER = /(?<![\w$.])(__pow\d*)=(?:Math\.pow|\$\$power\$)[;,]/g;
const MODULE_HELPER = /^__(commonJS|esm)\d*$/;
/** esbuild renames variables that are called like a helper or an export of aeron-ts, and later builds have more of both. */
const RESERVED = new RegExp(`^(__name|__pow|${[...PACKAGE_MODULES.values()].flatMap(Object.keys).join('|')})\\d*$`);
const TEMPORARY = /^_[a-z]\d*$/;
/** The fields of a node that depend on how the code was written. */
const SPELLING: ReadonlySet<string> = new Set(['start', 'end', 'raw', 'shorthand', 'directive']);
const BRANCHES: ReadonlySet<string> = new Set(['body', 'consequent', 'alternate']);

/**
 * Writes syntax trees as text that is the same for every build of a source. It leaves out only what it knows to be spelling or
 * an addition of the build, so that anything else counts as a change:
 *
 *     __name(f, "f")                  f; the name goes to `details`
 *     __pow(a, b)                     a ** b
 *     (_a = o).p = __pow(_a.p, b)     o.p **= b
 *     table2                          the first, second... variable that is called like that export
 *     { table: () => import_kit.table }   nothing; a `require` of aeron-ts lists all exports of the version that built it
 *     module.parent                   module
 *     $$Function                      Function
 *     __commonJS({ "path"() {} })     without the path; its "use strict" goes to `details`
 */
export class NormalForm {
  text = '';
  details = '';
  readonly #numbers = new Map<string, number>();
  readonly #nameHelpers: ReadonlySet<string>;
  readonly #powerHelpers: ReadonlySet<string>;

  constructor(code: string) {
    const namesOf = (pattern: RegExp): Set<string> => new Set(Array.from(code.matchAll(pattern), ([, name]) => name!));
    this.#nameHelpers = namesOf(NAME_HELPER);
    this.#powerHelpers = namesOf(POWER_HELPER);
  }

  /** Whether a variable is a helper or a temporary, whose declaration is left out. */
  isAdded(name: string): boolean {
    return this.#nameHelpers.has(name) || this.#powerHelpers.has(name) || TEMPORARY.test(name);
  }

  /** @param value a node, a list, or a field of a node */
  add(value: unknown): void {
    if (Array.isArray(value)) {
      this.text += '[';
      for (const each of value) {
        if (!this.#omits(each)) {
          this.add(each);
        }
      }
      this.text += ']';
    } else if (typeof value === 'object' && value !== null) {
      this.#addFields('type' in value ? this.#plain(value as AnyNode) : value);
    } else {
      this.text += `${typeof value === 'string' ? JSON.stringify(value) : String(value)},`;
    }
  }

  #addFields(node: object): void {
    const isStatement = 'type' in node && /^(If|For|ForIn|ForOf|While|DoWhile)Statement$/.test(node.type as string);
    this.text += '{';
    for (const [key, field] of Object.entries(node).sort(([a], [b]) => (a < b ? -1 : 1))) {
      if (!SPELLING.has(key) || !('type' in node)) {
        this.text += key;
        this.add(isStatement && BRANCHES.has(key) && field !== null ? statementsIn(field) : field);
      }
    }
    this.text += '}';
  }

  /** Whether an element of a list is left out. */
  #omits(node: AnyNode | null): boolean {
    switch (node?.type) {
      case 'EmptyStatement':
        return true;
      case 'VariableDeclaration':
        return node.declarations.every((each) => this.#omits(each));
      case 'VariableDeclarator':
        return (
          node.id.type === 'Identifier' && this.isAdded(node.id.name) && !(node.init && TEMPORARY.test(node.id.name))
        );
      case 'Property':
        return listsExport(node);
      case 'StaticBlock':
        return node.body.every((each) => this.#omits(each));
      case 'ExpressionStatement': {
        const { expression } = node;
        const isNaming =
          expression.type === 'CallExpression' &&
          this.#isNaming(expression) &&
          /^(Identifier|ThisExpression)$/.test(expression.arguments[0]!.type);
        if (isNaming) {
          this.#plain(expression);
        }
        return isNaming;
      }
      default:
        return false;
    }
  }

  /** Returns what stands for a node. */
  #plain(node: AnyNode): object {
    switch (node.type) {
      case 'Identifier':
        return { variable: this.#variable(node.name) };
      case 'MemberExpression': {
        const { object, property, computed } = node;
        const name = !computed && property.type === 'Identifier' ? property.name : undefined;
        const isParent = name === 'parent' && object.type === 'Identifier' && /^module\d*$/.test(object.name);
        return isParent ? this.#plain(object) : { ...node, property: name ?? property };
      }
      case 'CallExpression':
        return this.#plainCall(node);
      case 'AssignmentExpression':
        return this.#plainAssignment(node);
      case 'Property':
      case 'PropertyDefinition':
      case 'MethodDefinition': {
        const { key, computed } = node;
        const name = key.type === 'Identifier' ? key.name : key.type === 'Literal' ? String(key.value) : undefined;
        // `{ __proto__ }` defines a property, and `{ __proto__: __proto__ }` sets the prototype.
        const isOwnProto = name === '__proto__' && 'shorthand' in node && node.shorthand;
        return computed || name === undefined || isOwnProto ? node : { ...node, key: name };
      }
      case 'Literal':
        return node.regex ?? (node.bigint === undefined ? node : { bigint: node.value });
      default:
        return node;
    }
  }

  #variable(name: string): string {
    const reserved = RESERVED.exec(name)?.[1];
    if (reserved === undefined) {
      return name === COMPILE ? 'Function' : name;
    }
    if (!this.#numbers.has(name)) {
      this.#numbers.set(name, this.#numbers.size);
    }
    return `${reserved} ${this.#numbers.get(name)}`;
  }

  #plainCall(call: CallExpression): object {
    const [first, second] = call.arguments;
    if (this.#isNaming(call)) {
      this.details += `${second!.type === 'Literal' && second!.raw},`;
      return this.#plain(first!);
    }
    if (this.#powerHelpers.has(calleeOf(call)) && call.arguments.length === 2) {
      return { type: 'BinaryExpression', left: first, operator: '**', right: second };
    }
    const [module, ...others] = first?.type === 'ObjectExpression' ? first.properties : [];
    const isModule = MODULE_HELPER.test(calleeOf(call)) && second === undefined && others.length === 0;
    if (!isModule || module?.type !== 'Property' || module.value.type !== 'FunctionExpression') {
      return call;
    }
    const { body } = module.value.body;
    const statements = body.filter((each) => !('directive' in each && each.directive === 'use strict'));
    this.details += `${statements.length < body.length},`;
    return { helper: call.callee, module: { ...module.value, body: statements } };
  }

  #plainAssignment(node: AssignmentExpression): object {
    const { left, right, operator } = node;
    const isLowered = right.type === 'CallExpression' && this.#powerHelpers.has(calleeOf(right));
    const isPower = right.type === 'BinaryExpression' && right.operator === '**';
    const [base, exponent, extra] = isLowered ? right.arguments : isPower ? [right.left, right.right] : [];
    const target = operator === '=' && exponent && !extra && targetOf(left, base!);
    return target ? { ...node, operator: '**=', left: target, right: exponent } : node;
  }

  #isNaming(node: CallExpression): boolean {
    return (
      this.#nameHelpers.has(calleeOf(node)) && node.arguments.length === 2 && node.arguments[1]!.type === 'Literal'
    );
  }
}

function calleeOf({ callee }: CallExpression): string {
  return callee.type === 'Identifier' ? callee.name : '';
}

/** Braces around the body of a branch or loop are formatting. */
function statementsIn(body: AnyNode): readonly AnyNode[] {
  return body.type === 'BlockStatement' ? body.body : [body];
}

/** Returns `written` without temporaries, if `read` is the same place and evaluates nothing again. */
function targetOf(written: AnyNode, read: AnyNode): object | undefined {
  if (written.type !== 'MemberExpression' || read.type !== 'MemberExpression') {
    return operandOf(written, read);
  }
  const [object, property] = [operandOf(written.object, read.object), operandOf(written.property, read.property)];
  return object && property && written.computed === read.computed ? { ...written, object, property } : undefined;
}

function operandOf(written: AnyNode, read: AnyNode): object | undefined {
  if (written.type === 'AssignmentExpression') {
    const isTemporary = written.operator === '=' && read.type === 'Identifier' && TEMPORARY.test(read.name);
    return isTemporary && operandOf(written.left, read) ? written.right : undefined;
  }
  const textOf = (node: AnyNode): unknown => ('name' in node ? node.name : 'raw' in node ? node.raw : node.type);
  const isSimple = /^(Identifier|PrivateIdentifier|Literal|ThisExpression|Super)$/.test(written.type);
  return isSimple && written.type === read.type && textOf(written) === textOf(read) ? written : undefined;
}

function listsExport({ key, value }: Pick<Property, 'key'> & { readonly value: AnyNode }): boolean {
  const read = value.type === 'ArrowFunctionExpression' && value.params.length === 0 ? value.body : undefined;
  if (key.type !== 'Identifier' || read?.type !== 'MemberExpression' || read.computed) {
    return false;
  }
  const { object, property } = read;
  const isOfPackage = object.type === 'Identifier' && /^import_(kit|aeron_ts)\d*$/.test(object.name);
  return isOfPackage && property.type === 'Identifier' && property.name === key.name && RESERVED.test(key.name);
}
