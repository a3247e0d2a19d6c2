import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AnyNode } from 'acorn';
import { blank, type CommonJsModule, isNamed, STRICT, type Statement, walk } from './bundle-syntax.ts';

/*
 * Unchanged source must keep its hash, so these patterns must keep their matches. They need not be complete: whatever else a
 * CommonJS module refers to is found by its name.
 */
const WRAPPER = /^var [^=]+=__commonJS\d*\(\{"([^"]*)"\([^)]*\)\{/;
/** What a wrapper uses to require an ES module. */
const ES_MODULE = /^var (init_[^=]+(?==__esm)|[^=,]+_exports\d*(?==\{\}))/;
const HELPER =
  /^var __(create|defProps?|getOwnProp\w+|getProtoOf|hasOwnProp|knownSymbol|typeError|pow|defNormalProp|name|glob|esm|commonJS|export|copyProps|reExport|toESM|toCommonJS|decorat\w+|expectFn|runInitializers|publicField|accessCheck|private\w+|using|callDispose)\d*=/;

/** The key of the wrapper of a computed `require`, which ends with the place where the package is installed. */
const GLOB_KEY = /(?<=^var init_\d*=__esm\d*\(\{)(['"`])(?:require|import)\(.*?\1(?=\(\)\{)/;
/** The first of many letters that are valid names. */
const FIRST_ALIAS = 0x4e00;

/** Two texts that follow each other, and in which all code keeps its line and column. */
export interface Separated {
  /** The CommonJS modules and the helpers of esbuild. It only declares them. */
  readonly outer: string;
  /** Begins the function that `inner` ends, on the last line of `outer`. */
  readonly opening: string;
  readonly inner: string;
}

/**
 * A bundle is strict as a whole, but CommonJS modules are strict only if they say so. This takes them out of the strict scope:
 *
 *     the CommonJS modules and the helpers of esbuild   var <the names below that they use>; (() => { "use strict";
 *     everything else                                   })();
 */
export function separateCommonJs(code: string, statements: readonly Statement[], root: string): Separated {
  const outside = outerStatements(statements);
  const used = new Set([...outside].flatMap(({ mentioned }) => [...mentioned]));
  const names: Names = { assigned: new Set(), declared: new Set() };
  let [outer, inner, shared, hoisted] = ['', '', '', ''];
  for (const statement of statements) {
    const { node, text, declared } = statement;
    const gap = code.slice(inner.length, node.start);
    outer += blank(gap) + (outside.has(statement) ? asWritten(statement, root) : blank(text));
    inner += gap;
    if (outside.has(statement)) {
      inner += blank(text);
      collectNames(node, names);
      continue;
    }
    if (!ES_MODULE.test(text) && !declared.some(({ name }) => used.has(name))) {
      inner += text;
      continue;
    }
    shared += `var ${declared.map(({ name }) => name).join()};`;
    if (node.type === 'FunctionDeclaration') {
      // Under another name, it is still strict and hoisted, and does not hide the shared variable.
      const { name, start, end } = declared[0]!;
      const alias = String.fromCharCode(FIRST_ALIAS + hoisted.split(';').length).padEnd(end - start);
      inner += code.slice(node.start, start) + alias + code.slice(end, node.end);
      hoisted += `${name}=${alias};`;
    } else {
      inner += asAssignment(text);
    }
  }
  // An assignment to an unknown name would create a global of the thread, and not of the release.
  const globals = [...names.assigned].filter((name) => !names.declared.has(name));
  const declarations = globals.map((name) => `globalThis.${name}??=void 0;`).join('');
  return {
    outer: `${outer}\n;${shared}${declarations}`,
    opening: `(()=>{${STRICT}${hoisted}`,
    inner: `${inner}${code.slice(inner.length)}\n})();`,
  };
}

/** Code of an ES module may look like a helper or a wrapper. If it needs other code of that module, it stays with it. */
function outerStatements(statements: readonly Statement[]): Set<Statement> {
  const outside = new Set(
    statements.filter(({ text, commonJs }) => commonJs || WRAPPER.test(text) || HELPER.test(text)),
  );
  const inside = statements.filter((each) => !outside.has(each) && !ES_MODULE.test(each.text));
  for (const { declared } of inside) {
    for (const each of outside) {
      if (each.commonJs === undefined && declared.some(({ name }) => each.mentioned.has(name))) {
        outside.delete(each);
        inside.push(each);
      }
    }
  }
  return outside;
}

/** A statement cannot begin with the brace of a pattern. */
function asAssignment(declaration: string): string {
  return declaration
    .replace(GLOB_KEY, ({ length }) => '_'.padEnd(length))
    .replace(/^var(?=\{)/, ' 0,')
    .replace(/^var/, blank);
}

/** A tsconfig.json makes esbuild add the directive to JavaScript files too. */
function asWritten({ node, text, commonJs }: Statement, root: string): string {
  if (commonJs === undefined || !/\.c?js$/.test(commonJs.file)) {
    return text;
  }
  const path = join(root, commonJs.file);
  if (!text.startsWith(STRICT, commonJs.wrapper.body.start + 1 - node.start) || !existsSync(path)) {
    return text;
  }
  const source = readFileSync(path, 'utf8');
  // Where the mode makes no difference, the hash stays as it is.
  const isPlain = WRAPPER.exec(text)?.[1] === commonJs.file && !/["']use strict["']/.test(source);
  const isAdded = isPlain || (!beginsStrict(source) && dependsOnMode(commonJs, text, node.start));
  return isAdded ? text.replace(STRICT, blank) : text;
}

function beginsStrict(source: string): boolean {
  const tokens = source.matchAll(/\s+|;|(?:\/\/|#!).*|\/\*[\s\S]*?\*\/|'[^']*'|"[^"]*"/gy);
  return [...tokens].some(([token]) => /^["']use strict["']$/.test(token));
}

/** Whether code outside the strict functions of a module uses `this`, `arguments` or an undeclared variable, or catches errors. */
function dependsOnMode({ wrapper }: CommonJsModule, text: string, offset: number): boolean {
  const declared = new Set<string>();
  collectNames(wrapper, { assigned: new Set(), declared });
  let depends = false;
  walk(wrapper.body, (node) => {
    const target = assignedBy(node);
    depends ||=
      node.type === 'ThisExpression' ||
      node.type === 'CatchClause' ||
      isNamed(node, 'arguments') ||
      (target?.type === 'Identifier' && !declared.has(target.name));
    return node.type !== 'ClassBody' && !('params' in node && text.startsWith(STRICT, node.body.start + 1 - offset));
  });
  return depends;
}

/** esbuild gives no variable the name of a global that is in use, so scopes do not matter. */
interface Names {
  readonly assigned: Set<string>;
  readonly declared: Set<string>;
}

function collectNames(statement: AnyNode, { assigned, declared }: Names): void {
  const add = (to: Set<string>, node: AnyNode | undefined): unknown => node?.type === 'Identifier' && to.add(node.name);
  walk(statement, (node) => {
    add(assigned, assignedBy(node));
    for (const each of node.type === 'VariableDeclarator' ? [node.id] : 'params' in node ? node.params : []) {
      add(declared, each);
    }
  });
}

function assignedBy(node: AnyNode): AnyNode | undefined {
  const assigns =
    node.type === 'AssignmentExpression' || node.type === 'ForInStatement' || node.type === 'ForOfStatement';
  return assigns ? node.left : undefined;
}
