import type { AnyNode, FunctionExpression, Identifier } from 'acorn';

export const STRICT = '"use strict";';

/** A statement at the top level of a bundle. */
export interface Statement {
  readonly node: AnyNode;
  readonly text: string;
  /** The variables that it declares for the whole bundle. */
  readonly declared: readonly Identifier[];
  /** The variables that it mentions. esbuild lets no variable shadow one of the top level, or a global that is in use. */
  readonly mentioned: ReadonlySet<string>;
  /** Set if it is `var require_x = __commonJS({ "<file>"(exports, module) { ... } })`, for a file of this build. */
  readonly commonJs: CommonJsModule | undefined;
}

export interface CommonJsModule {
  /** Relative to the root of the project. */
  readonly file: string;
  readonly wrapper: FunctionExpression;
}

/** @param inputs the files of the build. A library that esbuild has bundled earlier contains wrappers of other files. */
export async function parseBundle(code: string, inputs: ReadonlySet<string>): Promise<Statement[]> {
  const { parse } = await import('acorn');
  return parse(code.replaceAll(STRICT, blank), { ecmaVersion: 'latest' }).body.map((node) => {
    const mentioned = new Set<string>();
    walk(node, (each, ancestors) => {
      if (isVariable(each, ancestors.at(-1))) {
        mentioned.add(each.name);
      }
    });
    const text = code.slice(node.start, node.end);
    return { node, text, declared: declaredBy(node), mentioned, commonJs: commonJsOf(node, inputs) };
  });
}

/** Visits a node and its descendants, except those of a node for which `visit` returns false. The parent is the last ancestor. */
export function walk(root: AnyNode, visit: (node: AnyNode, ancestors: readonly AnyNode[]) => unknown): void {
  const ancestors: AnyNode[] = [];
  // Generated code can be nested too deeply for recursion.
  for (const pending: [AnyNode, number][] = [[root, 0]]; pending.length > 0;) {
    const [node, depth] = pending.pop()!;
    ancestors.length = depth;
    if (visit(node, ancestors) === false) {
      continue;
    }
    ancestors.push(node);
    for (const child of Object.values(node).flat()) {
      if (typeof child?.type === 'string') {
        pending.push([child, depth + 1]);
      }
    }
  }
}

/** Whether a node names a variable, and not a property or a label. */
export function isVariable(node: AnyNode, parent: AnyNode | undefined): node is Identifier {
  if (node.type !== 'Identifier' || parent === undefined || 'label' in parent || parent.type === 'MetaProperty') {
    return false;
  }
  if (parent.type === 'MemberExpression') {
    return parent.computed || parent.object === node;
  }
  return !('computed' in parent) || parent.computed || parent.value === node;
}

export function isNamed(node: AnyNode | null | undefined, name: string | undefined): boolean {
  return node?.type === 'Identifier' && node.name === name;
}

/** The `b` of `a.b`. */
export function propertyOf(node: AnyNode): string | undefined {
  return node.type === 'MemberExpression' && !node.computed && node.property.type === 'Identifier'
    ? node.property.name
    : undefined;
}

/** The names that a CommonJS module has for `exports` and `module`, if it uses them. */
export function parametersOf({ wrapper }: CommonJsModule): (string | undefined)[] {
  return wrapper.params.map((each) => (each.type === 'Identifier' ? each.name : undefined));
}

/** Whether the errors of a node are caught within its function. */
export function isCaught(ancestors: readonly AnyNode[]): boolean {
  const inFunction = ancestors.slice(ancestors.findLastIndex((each) => 'params' in each) + 1);
  return inFunction.some(
    (each, index) => each.type === 'TryStatement' && each.handler && each.block === inFunction[index + 1],
  );
}

export function isInstalled(file: string): boolean {
  return /(^|\/)node_modules\//.test(file);
}

/** Spaces in place of a text, so that the code after it keeps its line and column. */
export function blank(text: string): string {
  return text.replace(/.+/g, ({ length }) => ' '.repeat(length));
}

function declaredBy(statement: AnyNode): Identifier[] {
  const declared: Identifier[] = [];
  const patterns: (AnyNode | null | undefined)[] = [];
  walk(statement, (node) => {
    if (node.type === 'VariableDeclaration' && (node === statement || node.kind === 'var')) {
      patterns.push(...node.declarations.map(({ id }) => id));
    } else if (node === statement && 'id' in node) {
      patterns.push(node.id);
    }
    return !('params' in node) && node.type !== 'ClassBody';
  });
  for (const pattern of patterns) {
    if (pattern?.type === 'Identifier') {
      declared.push(pattern);
    } else if (pattern?.type === 'ObjectPattern') {
      patterns.push(...pattern.properties.map((each) => (each.type === 'Property' ? each.value : each)));
    } else if (pattern?.type === 'ArrayPattern') {
      patterns.push(...pattern.elements);
    } else if (pattern?.type === 'AssignmentPattern') {
      patterns.push(pattern.left);
    } else if (pattern?.type === 'RestElement') {
      patterns.push(pattern.argument);
    }
  }
  return declared;
}

function commonJsOf(statement: AnyNode, inputs: ReadonlySet<string>): CommonJsModule | undefined {
  const call = statement.type === 'VariableDeclaration' ? statement.declarations[0]?.init : undefined;
  if (
    call?.type !== 'CallExpression' ||
    call.callee.type !== 'Identifier' ||
    !/^__commonJS\d*$/.test(call.callee.name)
  ) {
    return undefined;
  }
  const [method] = call.arguments[0]?.type === 'ObjectExpression' ? call.arguments[0].properties : [];
  if (method?.type !== 'Property' || method.value.type !== 'FunctionExpression') {
    return undefined;
  }
  const file = method.key.type === 'Identifier' ? method.key.name : method.key.type === 'Literal' && method.key.value;
  return typeof file === 'string' && inputs.has(file) ? { file, wrapper: method.value } : undefined;
}
