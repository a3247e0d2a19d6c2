import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AnyNode } from 'acorn';

const STRICT = '"use strict";';
const WRAPPER = /^var [^=]+=__commonJS\d*\(\{"([^"]*)"\([^)]*\)\{/;
/** What a wrapper uses to require an ES module. */
const ES_MODULE = /^var (init_[^=]+(?==__esm)|[^=,]+_exports\d*(?==\{\}))/;
const HELPER =
  /^var __(create|defProps?|getOwnProp\w+|getProtoOf|hasOwnProp|knownSymbol|typeError|pow|defNormalProp|name|glob|esm|commonJS|export|copyProps|reExport|toESM|toCommonJS|decorat\w+|expectFn|runInitializers|publicField|accessCheck|private\w+|using|callDispose)\d*=/;

/**
 * A bundle is strict as a whole, but CommonJS modules are strict only if they say so. This returns two texts that follow each
 * other, and in which all code keeps its line and column:
 *
 *     the CommonJS modules and the helpers of esbuild   (() => { "use strict";
 *     everything else                                   })();
 */
export async function separateCommonJs(code: string, root: string): Promise<string[]> {
  if (!code.includes('__commonJS')) {
    return [code];
  }
  const { parse } = await import('acorn');
  const names: Names = { assigned: new Set(), declared: new Set() };
  let [outer, inner, shared] = ['', '', ''];
  for (const statement of parse(code.replaceAll(STRICT, blank), { ecmaVersion: 'latest' }).body) {
    const gap = code.slice(inner.length, statement.start);
    const text = code.slice(statement.start, statement.end);
    const isOuter = WRAPPER.test(text) || HELPER.test(text);
    const name = isOuter ? undefined : ES_MODULE.exec(text)?.[1];
    outer += blank(gap) + (isOuter ? asWritten(text, root) : blank(text));
    inner += gap + (isOuter ? blank(text) : name ? text.replace('var', blank) : text);
    shared += name ? `var ${name};` : '';
    if (isOuter) {
      collectNames(statement, names);
    }
  }
  // An assignment to an unknown name would create a global of the thread, and not of the release.
  const globals = [...names.assigned].filter((name) => !names.declared.has(name));
  const declarations = globals.map((name) => `globalThis.${name}??=void 0;`).join('');
  return [`${outer}\n;${shared}${declarations}(()=>{${STRICT}`, `${inner}${code.slice(inner.length)}\n})();`];
}

/** A tsconfig.json makes esbuild add the directive to JavaScript files too. */
function asWritten(text: string, root: string): string {
  const [head = '', file = ''] = WRAPPER.exec(text) ?? [];
  const path = join(root, file);
  const isAdded =
    text.startsWith(STRICT, head.length) &&
    /\.c?js$/.test(file) &&
    existsSync(path) &&
    !/["']use strict["']/.test(readFileSync(path, 'utf8'));
  return isAdded ? text.replace(STRICT, blank) : text;
}

/** esbuild gives no variable the name of a global that is in use, so scopes do not matter. */
interface Names {
  readonly assigned: Set<string>;
  readonly declared: Set<string>;
}

function collectNames(statement: AnyNode, { assigned, declared }: Names): void {
  const add = (to: Set<string>, node: AnyNode): unknown => node.type === 'Identifier' && to.add(node.name);
  for (const pending = [statement]; pending.length > 0; ) {
    const node = pending.pop()!;
    if (node.type === 'AssignmentExpression' || node.type === 'ForInStatement' || node.type === 'ForOfStatement') {
      add(assigned, node.left);
    }
    for (const each of node.type === 'VariableDeclarator' ? [node.id] : 'params' in node ? node.params : []) {
      add(declared, each);
    }
    for (const child of Object.values(node).flat()) {
      if (typeof child?.type === 'string') {
        pending.push(child);
      }
    }
  }
}

function blank(text: string): string {
  return text.replace(/.+/g, ({ length }) => ' '.repeat(length));
}
