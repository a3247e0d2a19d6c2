import { isBuiltin } from 'node:module';
import type { BuildOptions, Plugin } from 'esbuild';
import { withSlashes } from '../agrona/internal.ts';
import { type Bundle, COMPILE, NODE_MODULES, PACKAGE_MODULES, POWER } from '../kit/code/release/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { parseBundle } from './bundle-syntax.ts';
import { checkCommonJs } from './check-commonjs.ts';
import { shimsFor, withParents } from './commonjs-shims.ts';
import { findEsbuild, runEsbuild } from './run-esbuild.ts';
import { separateCommonJs } from './separate-commonjs.ts';

const PRINTING = { target: 'node20.10', minifyWhitespace: true, sourcemap: 'external', sourcesContent: false } as const;
const HOST = 'aeron-host';
/** esbuild names the wrapper of a CommonJS or lazily loaded module after its path. */
const INSTALLED_WRAPPER = /((?:__commonJS|__esm)\(\{)"((?:[^"\\]|\\.)*node_modules\/)/g;
const ADVICE = 'Handlers must give the same result on every member: move this code to an effect or a client';

/**
 * Bundles a module with its imports. The result contains no absolute path and no time, so equal sources give equal bytes.
 * @param root the directory to which paths in stack traces are relative
 * @throws AeronError BUILD_FAILED
 */
export async function bundleService(entry: string, root: string, onFile?: (path: string) => void): Promise<Bundle> {
  const options: BuildOptions = {
    ...PRINTING,
    entryPoints: [entry],
    outfile: 'release.js',
    format: 'cjs',
    platform: 'node',
    // ES modules are strict, and a write to frozen data must throw as it does there.
    banner: { js: '"use strict";' },
    define: { 'process.env.NODE_ENV': '"production"', Function: COMPILE },
    // Bundling renames classes and functions, and code may read their names.
    keepNames: true,
    // Engines differ in the last digit of `**`.
    supported: { 'exponent-operator': false },
    logOverride: { 'empty-import-meta': 'error', 'unsupported-dynamic-import': 'error' },
    metafile: true,
    plugins: [importRules()],
  };
  const { outputFiles, metafile } = await runEsbuild(root, onFile, options, explain);
  const output = (suffix: string) => outputFiles.find(({ path }) => path.endsWith(suffix))!.text;
  const { sources, mappings, names }: NonNullable<Bundle['map']> & { names: string[] } = JSON.parse(output('.js.map'));
  // Package managers install the same package in different places.
  const portable = sources.map((source) =>
    decodeURIComponent(source).replace(/^(.*\/)?node_modules\//, './node_modules/'),
  );
  const code = output('.js')
    .replace(/(?<=var __pow\d*=)Math\.pow/, () => POWER)
    // Only calls are redirected, so that `constructor === Function` still holds.
    .replace(/(?<![\w$])\$\$Function(?![\w$(])/g, 'Function  ');
  const parts = await partsOf(code, { sources, mappings }, Object.keys(metafile!.inputs), root);
  const bundle = await reprinted(parts, code, { sources: portable, mappings }, names, root);
  // Other code keeps the hash that it had before this rule.
  return code.includes('parseInt') ? { ...bundle, portableParseInt: true } : bundle;
}

/** Makes the CommonJS modules of a bundle behave as they do in Node.js. @throws AeronError BUILD_FAILED if they cannot */
async function partsOf(
  code: string,
  map: NonNullable<Bundle['map']>,
  inputs: string[],
  root: string,
): Promise<string[]> {
  if (!code.includes('__commonJS')) {
    return [code];
  }
  const statements = withParents(await parseBundle(code, new Set(inputs)));
  const { outer, opening, inner } = separateCommonJs(code, statements, root);
  const shimmed = outer + shimsFor(statements);
  checkCommonJs({ root, code, map, statements }, { outer: shimmed, opening, inner });
  return [shimmed + opening, inner];
}

/**
 * Joins texts that each have the source map of the bundle, and removes the paths of packages. Overwriting code with spaces keeps
 * that map valid, and esbuild then removes the spaces.
 */
async function reprinted(
  parts: readonly string[],
  code: string,
  map: NonNullable<Bundle['map']>,
  names: string[],
  root: string,
): Promise<Bundle> {
  const padded = parts
    .join('\n')
    .replace(INSTALLED_WRAPPER, (_, call: string, path: string) => `${call}${' '.repeat(path.length)}"`);
  if (padded === code) {
    return { code, map };
  }
  const numbered = { version: 3, sources: map.sources.map((_, index) => String(index)), mappings: map.mappings, names };
  const sections = parts.map((_, index) => ({
    offset: { line: index * parts[0]!.split('\n').length, column: 0 },
    map: numbered,
  }));
  const inline = Buffer.from(JSON.stringify({ version: 3, sections })).toString('base64');
  const result = await findEsbuild(root).transform(
    `${padded}\n//# sourceMappingURL=data:application/json;base64,${inline}`,
    PRINTING,
  );
  const { sources, mappings }: NonNullable<Bundle['map']> = JSON.parse(result.map);
  if (!sources.every((index) => index in map.sources)) {
    throw new AeronError('BUILD_FAILED', 'CommonJS modules need esbuild 0.25.2 or later; run `npm update esbuild`');
  }
  return { code: result.code, map: { sources: sources.map((index) => map.sources[Number(index)]!), mappings } };
}

function importRules(): Plugin {
  const refusal = (text: string) => ({ errors: [{ text: `${text}. ${ADVICE}` }] });
  return {
    name: 'release',
    setup(build) {
      build.onResolve({ filter: /^[^./]/ }, ({ path, namespace, importer }) => {
        if (PACKAGE_MODULES.has(path)) {
          return namespace === HOST ? { path, external: true } : { path, namespace: HOST };
        }
        if (!isBuiltin(path)) {
          return undefined;
        }
        const name = path.replace(/^(node:)?/, 'node:');
        // Libraries get stubs of the other modules.
        return NODE_MODULES.has(name) || withSlashes(importer).includes('/node_modules/')
          ? { path: name, external: true }
          : refusal(`a service cannot import '${path}'`);
      });
      // Listing the names turns the import of any other into a build error.
      build.onLoad({ filter: /./, namespace: HOST }, ({ path }) => ({
        contents: `export {\n${Object.keys(PACKAGE_MODULES.get(path)!).join()}\n} from '${path}';`,
      }));
      build.onLoad({ filter: /\.node$/ }, () => refusal('a service cannot import a native addon'));
    },
  };
}

function explain(message: string): string {
  return message
    .replace(
      /^No matching export in "aeron-host:(.+)" for import "(.+)"/,
      "'$2' of '$1' is not available to a service. Keep the definition apart from the code that serves or calls it",
    )
    .replace(/^Top-level await .*/, `a service cannot use top-level await. ${ADVICE}`)
    .replace(/^"import.meta" is not .*/, 'a service cannot use import.meta; to include data, import a JSON file');
}
