import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, posix, relative, sep } from 'node:path';
import { messageOf } from '../../agrona/internal.ts';
import { failure } from '../program.ts';

type Ranges = Readonly<Record<string, string>>;

export interface PackageJson {
  readonly name?: string;
  readonly version?: string;
  readonly main?: string;
  readonly exports?: unknown;
  readonly imports?: unknown;
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly files?: readonly string[];
  readonly workspaces?: string[] | { readonly packages?: string[] };
  readonly packageManager?: string;
  readonly devEngines?: { readonly packageManager?: { readonly name: string } | { readonly name: string }[] };
  readonly dependencies?: Ranges;
  readonly devDependencies?: Ranges;
  readonly optionalDependencies?: Ranges;
  readonly peerDependencies?: Ranges;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
  readonly os?: string | string[];
  readonly cpu?: string | string[];
  readonly libc?: string | string[];
}

export function readJson<T>(file: string): T {
  try {
    return JSON.parse(readFileSync(file, 'utf8').trimStart());
  } catch (cause) {
    throw failure(`cannot read ${file}: ${messageOf(cause)}. Repair it, or run: npm install`, { cause });
  }
}

/** The real folder of the package that Node.js finds from a folder. */
export function findPackage(name: string, from: string): string | undefined {
  const found = candidatesFor(name, from).find((each) => existsSync(join(each, 'package.json')));
  return found && realpathSync(found);
}

/** Where Node.js looks for a package, in order. */
export function candidatesFor(name: string, from: string): string[] {
  return ancestorsOf(from).map((each) => join(each, 'node_modules', name));
}

/** A folder, and those above it. */
export function ancestorsOf(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestorsOf(dirname(folder))];
}

/** A relative path with forward slashes, as in lock files and archives. */
export function pathFrom(folder: string, file: string): string {
  return relative(folder, file).replaceAll(sep, '/');
}

export function binsOf({ name = '', bin = {} }: PackageJson): [name: string, file: string][] {
  return typeof bin === 'string' ? [[name, bin]] : Object.entries(bin ?? {});
}

/** The paths through which a package is loaded. They may have a wildcard, or lack an extension. */
export function entryPointsOf({ main, bin, exports, imports }: PackageJson): string[] {
  const pathsIn = (value: unknown): string[] =>
    typeof value === 'string' ? [posix.normalize(value)] : Object.values(value ?? {}).flatMap(pathsIn);
  return pathsIn([main || 'index.js', bin, exports, imports]);
}

/** Tests a path against `files` or `workspaces`. The last pattern that matches it, or unless `isExact` a folder above it, decides. */
export function matcherOf(
  patterns: readonly string[],
  { isExact = false }: { isExact?: boolean } = {},
): (path: string) => boolean {
  const wildcards: Record<string, string> = { '**/': '(.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };
  const rules = patterns.map((pattern) => {
    const source = pattern
      .replace(/^!?(\.?\/)?|\/$/g, '')
      .replace(/^\.?$/, '**')
      .replace(/\*\*\/?|[*?.+^$()|\\]/g, (token) => wildcards[token] ?? `\\${token}`)
      .replace(/\{(.*?)\}/g, (_, choices: string) => `(${choices.replaceAll(',', '|')})`);
    return { includes: !pattern.startsWith('!'), expression: new RegExp(`^${source}${isExact ? '$' : '(/|$)'}`) };
  });
  return (path) => rules.findLast(({ expression }) => expression.test(path))?.includes ?? false;
}
