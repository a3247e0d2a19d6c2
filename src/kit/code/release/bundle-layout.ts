import type { AnyNode, Expression, Program } from 'acorn';
import type { NormalForm } from './normal-form.ts';

/*
 * Undoes what builds do at the top level of a bundle. One with CommonJS modules has had two layouts:
 *
 *     format 1   "use strict"; helpers; modules in the order of their imports
 *     format 2   helpers; CommonJS modules; shims; var shared; (() => { "use strict"; the others })();
 *
 * In the second, `var shared = 1` has become `shared = 1`, and `function shared() {}` has an alias that is assigned to it.
 */

/** Their text depends on the version of esbuild. */
const BUNDLER_HELPER =
  /^__(create|defProp|getOwnPropDesc|getOwnPropNames|getProtoOf|hasOwnProp|glob|esm|commonJS|export|copyProps|reExport|toESM|toCommonJS)$/;
/** A declaration that runs no code of a module, so that its place does not matter. */
const MOVABLE = /^__|^[\w$]+=__(commonJS|esm|glob)\d*\(|^[\w$]+_exports\d*=\{\}$/;
const IGNORED = /^("use strict"|0|0&&\(module\.exports=.*)$/s;
const ALIAS = /^[\u4e00-\u9fff]$/;
const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Returns the top level of the modules in a bundle, in a form and order that are the same for both layouts. */
export function modulesOf(program: Program, code: string, mappings: string, form: NormalForm): AnyNode[] {
  const start = firstMappedOffset(code, mappings);
  const textOf = (node: AnyNode): string => code.slice(node.start, node.end);
  const isHelper = (node: AnyNode): boolean => {
    const name = assignedBy(node);
    return name.startsWith('__') && (form.isAdded(name) || (node.end <= start && BUNDLER_HELPER.test(name)));
  };
  const statements = merged(program.body, code);
  const parts = withoutAliases(statements.flatMap(partsOf)).filter(
    (each) => each.type !== 'Identifier' && !isHelper(each) && !IGNORED.test(textOf(each)),
  );
  const isMovable = (each: AnyNode): boolean => assignedBy(each) !== '' && MOVABLE.test(textOf(each));
  const movable = parts.filter(isMovable).sort((a, b) => (assignedBy(a) < assignedBy(b) ? -1 : 1));
  const declared = [...new Set(statements.flatMap(namesIn))]
    .filter((name) => !form.isAdded(name) && !BUNDLER_HELPER.test(name) && !ALIAS.test(name))
    .sort();
  return [
    ...movable,
    ...parts.filter((each) => !isMovable(each)),
    ...declared.map((name): AnyNode => ({ type: 'Identifier', name, start: 0, end: 0 })),
  ];
}

/** Joins the two parts of the second layout, without its shims. */
function merged(body: readonly AnyNode[], code: string): readonly AnyNode[] {
  const last = body.at(-1);
  const call = last?.type === 'ExpressionStatement' && !code.startsWith('"use strict"') ? last.expression : undefined;
  const inner = call?.type === 'CallExpression' && call.callee.type === 'ArrowFunctionExpression' && call.callee.body;
  return inner && inner.type === 'BlockStatement'
    ? [...body.filter(({ type }) => type !== 'ExpressionStatement'), ...inner.body]
    : body;
}

/** Splits `var a = 1, b = 2` and `a = 1, b = 2` into the same assignments. */
function partsOf(statement: AnyNode): readonly AnyNode[] {
  if (statement.type === 'VariableDeclaration' && statement.kind === 'var') {
    return statement.declarations.flatMap(({ id: left, init: right, start, end }): Expression[] =>
      right ? [{ type: 'AssignmentExpression', operator: '=', left, right, start, end }] : [],
    );
  }
  if (statement.type !== 'ExpressionStatement') {
    return [statement];
  }
  const { expression } = statement;
  const parts = expression.type === 'SequenceExpression' ? expression.expressions : [expression];
  return parts.map((each) => (each.type === 'CallExpression' ? { ...statement, expression: each } : each));
}

/** Gives functions their names back. */
function withoutAliases(parts: readonly AnyNode[]): AnyNode[] {
  const aliasIn = (node: AnyNode): string | undefined => {
    const name = node.type === 'AssignmentExpression' && node.right.type === 'Identifier' ? node.right.name : '';
    const isAlias =
      ALIAS.test(name) && parts.some((each) => each.type === 'FunctionDeclaration' && each.id?.name === name);
    return isAlias ? name : undefined;
  };
  const names = new Map(parts.filter(aliasIn).map((each) => [aliasIn(each), assignedBy(each)]));
  return parts
    .filter((each) => aliasIn(each) === undefined)
    .map((each) =>
      each.type === 'FunctionDeclaration' && each.id && names.has(each.id.name)
        ? { ...each, id: { ...each.id, name: names.get(each.id.name)! } }
        : each,
    );
}

/** Returns the name of the variable that an expression assigns to, or ''. */
function assignedBy(node: AnyNode): string {
  return node.type === 'AssignmentExpression' && node.left.type === 'Identifier' ? node.left.name : '';
}

/** Returns the names that a top-level statement, or a pattern in it, declares. */
function namesIn(node: AnyNode | null): string[] {
  switch (node?.type) {
    case 'Identifier':
      return [node.name];
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id }) => namesIn(id));
    case 'FunctionDeclaration':
      return namesIn(node.id);
    case 'ObjectPattern':
      return node.properties.flatMap((each) => namesIn(each.type === 'Property' ? each.value : each));
    case 'ArrayPattern':
      return node.elements.flatMap(namesIn);
    case 'AssignmentPattern':
      return namesIn(node.left);
    case 'RestElement':
      return namesIn(node.argument);
    default:
      return [];
  }
}

/** The code before this offset is from no source file. */
function firstMappedOffset(code: string, mappings: string): number {
  const [, lines = '', digits = ''] = /^(;*)([g-z0-9+/]*[A-Za-f])/.exec(mappings) ?? [];
  const column = [...digits].reduceRight((value, digit) => 32 * value + (BASE64.indexOf(digit) % 32), 0) >> 1;
  return [...lines].reduce((offset) => code.indexOf('\n', offset) + 1, 0) + column;
}
