import { isBuiltin } from 'node:module';
import type { BuildOptions, Plugin } from 'esbuild';
import { type Bundle, NODE_MODULES, PACKAGE_MODULES } from '../kit/code/release/mod.ts';
import { findEsbuild, runEsbuild } from './run-esbuild.ts';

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
    define: { 'process.env.NODE_ENV': '"production"' },
    // Bundling renames classes and functions, and code may read their names.
    keepNames: true,
    logOverride: { 'empty-import-meta': 'error', 'unsupported-dynamic-import': 'error' },
    plugins: [importRules()],
  };
  const { outputFiles } = await runEsbuild(root, onFile, options, explain);
  const output = (suffix: string) => outputFiles.find(({ path }) => path.endsWith(suffix))!.text;
  const { sources, mappings, names }: NonNullable<Bundle['map']> & { names: string[] } = JSON.parse(output('.js.map'));
  // Package managers install the same package in different places.
  const portable = sources.map((source) =>
    decodeURIComponent(source).replace(/^(.*\/)?node_modules\//, './node_modules/'),
  );
  return withoutInstallPaths(output('.js'), { sources: portable, mappings }, names, root);
}

/** Overwrites the paths with spaces, which keeps the source map valid, and lets esbuild remove those. */
async function withoutInstallPaths(
  code: string,
  map: NonNullable<Bundle['map']>,
  names: string[],
  root: string,
): Promise<Bundle> {
  const padded = code.replace(
    INSTALLED_WRAPPER,
    (_, call: string, path: string) => `${call}${' '.repeat(path.length)}"`,
  );
  if (padded === code) {
    return { code, map };
  }
  const sources = map.sources.map((_, index) => String(index));
  const inline = Buffer.from(JSON.stringify({ version: 3, sources, mappings: map.mappings, names })).toString('base64');
  const result = await findEsbuild(root).transform(
    `${padded}\n//# sourceMappingURL=data:application/json;base64,${inline}`,
    PRINTING,
  );
  return { code: result.code, map: { sources: map.sources, mappings: JSON.parse(result.map).mappings } };
}

function importRules(): Plugin {
  const refusal = (text: string) => ({ errors: [{ text: `${text}. ${ADVICE}` }] });
  return {
    name: 'release',
    setup(build) {
      build.onResolve({ filter: /^[^./]/ }, ({ path, namespace }) => {
        if (PACKAGE_MODULES.has(path)) {
          return namespace === HOST ? { path, external: true } : { path, namespace: HOST };
        }
        if (!isBuiltin(path)) {
          return undefined;
        }
        const name = path.replace(/^(node:)?/, 'node:');
        return NODE_MODULES.has(name) ? { path: name, external: true } : refusal(`a service cannot import '${path}'`);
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
