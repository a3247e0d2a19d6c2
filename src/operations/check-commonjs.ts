import { existsSync, readFileSync } from 'node:fs';
import { createRequire, SourceMap } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import type { AnyNode } from 'acorn';
import { withSlashes } from '../agrona/internal.ts';
import { AeronError } from '../platform/mod.ts';
import {
  isCaught,
  isInstalled,
  isNamed,
  isVariable,
  parametersOf,
  propertyOf,
  type Statement,
  walk,
} from './bundle-syntax.ts';
import { errorAt } from './run-esbuild.ts';
import type { Separated } from './separate-commonjs.ts';
import { type Position, traceLoad } from './trace-load.ts';

const BY_NAME =
  "Require it with a literal, or with a relative path that is computed in the call: require('./rates/' + name + '.json')";
const NO_FILES = `a release has no files or paths. To include a file, require it`;

/** The output of esbuild. */
export interface Output {
  readonly root: string;
  readonly code: string;
  readonly map: { readonly sources: string[]; readonly mappings: string };
  readonly statements: readonly Statement[];
}

/**
 * Refuses code that would catch the error of a file that its release lacks, or otherwise compute a different result without a sign.
 * Libraries have much code that a service never reaches, so only what they do while loading counts.
 * @throws AeronError BUILD_FAILED
 */
export function checkCommonJs(output: Output, separated: Separated): void {
  for (const statement of output.statements) {
    if (statement.commonJs !== undefined && !isInstalled(statement.commonJs.file)) {
      checkCaughtErrors(output, statement, join(output.root, statement.commonJs.file));
    }
  }
  const watched = output.statements.flatMap(lateExportsOf).filter((name) => importOf(output, name) !== undefined);
  if (watched.length > 0 || output.statements.some(mayLookForFiles)) {
    checkLoad(output, separated, watched);
  }
}

function checkCaughtErrors(output: Output, statement: Statement, path: string): void {
  walk(statement.node, (node, ancestors) => {
    const isPath = isVariable(node, ancestors.at(-1)) && /^__(dir|file)name$/.test(node.name);
    if (isPath && isCaught(ancestors) && !statement.text.includes(`typeof ${node.name}`)) {
      throw refusal(output, positionOf(output, node.start), `a service cannot use ${node.name}: ${NO_FILES}`);
    }
    if (node.type !== 'CallExpression' || !isCaught(ancestors)) {
      return;
    }
    const {
      callee,
      arguments: [argument],
    } = node;
    const literal = argument?.type === 'Literal' ? String(argument.value) : undefined;
    const isResolve =
      callee.type === 'MemberExpression' && isNamed(callee.object, 'require') && propertyOf(callee) === 'resolve';
    if (isResolve && (literal === undefined ? namesFiles(statement, path) : resolved(literal, path) !== undefined)) {
      throw refusal(output, positionOf(output, node.start), `a service cannot use require.resolve: ${NO_FILES}`);
    }
    if (isNamed(callee, 'require') && literal === undefined && namesFiles(statement, path)) {
      throw refusal(
        output,
        positionOf(output, node.start),
        `the build cannot tell which file this require loads. ${BY_NAME}`,
      );
    }
  });
}

function checkLoad(output: Output, separated: Separated, watched: readonly string[]): void {
  const { missing, changed, failure } = traceLoad(separated, watched);
  for (const { specifier, position } of missing) {
    const { file } = sourceOf(output, position);
    const found = resolved(specifier, join(output.root, file));
    // Libraries try other packages and addons for speed, and compute the same without them.
    if (found !== undefined && (!isInstalled(file) || (specifier.startsWith('.') && !found.endsWith('.node')))) {
      const advice = isInstalled(file)
        ? `Import '${withSlashes(found).replace(/^.*node_modules\//, '')}' first`
        : BY_NAME;
      throw refusal(
        output,
        position,
        `'${specifier}' is not part of the release, because this require hides its name. ${advice}`,
      );
    }
  }
  for (const name of changed) {
    const message = `a CommonJS module changes its export '${name}' after it has loaded, which Node.js hides from a named import`;
    throw refusal(output, positionOf(output, importOf(output, name)!), `${message}. Read it from the default import`);
  }
  const [feature] =
    /^__(dir|file)name(?= is not defined)|^require\.resolve(?= is not a)/.exec(failure?.message ?? '') ?? [];
  if (feature !== undefined) {
    throw refusal(output, failure!.position, `a service cannot use ${feature}: ${NO_FILES}`);
  }
}

function mayLookForFiles({ node, mentioned }: Statement): boolean {
  let may = ['__dirname', '__filename', 'eval'].some((name) => mentioned.has(name));
  if (!may && mentioned.has('require')) {
    walk(node, (each, ancestors) => {
      const parent = ancestors.at(-1);
      if (isVariable(each, parent) && each.name === 'require' && parent?.type !== 'UnaryExpression') {
        may ||= !(
          parent?.type === 'CallExpression' &&
          parent.callee === each &&
          parent.arguments[0]?.type === 'Literal'
        );
      }
    });
  }
  return may;
}

/** Whether a module has a text that begins the path of an existing file. The paths of bundled files are gone from its code. */
function namesFiles({ node, mentioned }: Statement, path: string): boolean {
  const packages = createRequire(path).resolve.paths('package') ?? [];
  let names = mentioned.has('__dirname');
  walk(node, (each, ancestors) => {
    const text = each.type === 'Literal' ? each.value : each.type === 'TemplateElement' && each.value.cooked;
    const parent = ancestors.at(-1);
    const isKey = parent?.type === 'Property' && parent.key === each;
    if (names || isKey || typeof text !== 'string' || !/^[\w@.][\w@.-]*\/[\w@./-]*$/.test(text)) {
      return;
    }
    const isPrefix = each.type === 'TemplateElement' || parent?.type === 'BinaryExpression' || text.endsWith('/');
    const folders = text.startsWith('.') ? [dirname(path)] : packages;
    names = isPrefix
      ? folders.some((folder) => existsSync(resolve(folder, text.replace(/[^/]*$/, ''))))
      : resolved(text, path) !== undefined;
  });
  return names;
}

/** The exports to which the functions of a module assign. */
function lateExportsOf({ node, commonJs }: Statement): string[] {
  if (commonJs === undefined) {
    return [];
  }
  const [exports, module] = parametersOf(commonJs);
  const isExports = (each: AnyNode): boolean =>
    each.type === 'ThisExpression' ||
    isNamed(each, exports) ||
    (each.type === 'MemberExpression' && isNamed(each.object, module));
  const names = new Set<string>();
  walk(node, (each, ancestors) => {
    const target = each.type === 'AssignmentExpression' ? each.left : each.type === 'UpdateExpression' && each.argument;
    if (target && target.type === 'MemberExpression' && isExports(target.object)) {
      const name = propertyOf(target);
      if (
        name !== undefined &&
        name !== 'default' &&
        ancestors.some((one) => 'params' in one && one !== commonJs.wrapper)
      ) {
        names.add(name);
      }
    }
  });
  return [...names];
}

/** Returns the offset at which an ES module reads a named import from a CommonJS module. */
function importOf({ code }: Output, name: string): number | undefined {
  return new RegExp(`\\bimport_[\\w$]+\\.${RegExp.escape(name)}(?![\\w$])`).exec(code)?.index;
}

function resolved(specifier: string, from: string): string | undefined {
  try {
    return createRequire(from).resolve(specifier);
  } catch {
    return undefined;
  }
}

function positionOf({ code }: Output, offset: number): Position {
  const lines = code.slice(0, offset).split('\n');
  return [lines.length - 1, lines.at(-1)!.length];
}

function sourceOf({ map }: Output, position: Position): { file: string; line: number; column: number } {
  const unused = { file: '', sourceRoot: '', sourcesContent: [], names: [] };
  const entry = new SourceMap({ version: 3, ...unused, ...map }).findEntry(...position);
  return 'originalSource' in entry
    ? { file: decodeURIComponent(entry.originalSource), line: entry.originalLine + 1, column: entry.originalColumn + 1 }
    : { file: 'release', line: 1, column: 1 };
}

function refusal(output: Output, position: Position, message: string): AeronError {
  const { file, line, column } = sourceOf(output, position);
  const path = join(output.root, file);
  const source = existsSync(path) ? readFileSync(path, 'utf8').split(/\r?\n/)[line - 1] : undefined;
  return new AeronError('BUILD_FAILED', errorAt(file, line, column, message, source ?? ''));
}
