import { createRequire, isBuiltin } from 'node:module';
import { join } from 'node:path';
import type { BuildFailure, Message, Plugin } from 'esbuild';
import { type Bundle, NODE_MODULES, PACKAGE_MODULES } from '../kit/release/mod.ts';
import { AeronError } from '../platform/mod.ts';

type Esbuild = typeof import('esbuild');

const HOST = 'aeron-host';
const MAX_ERRORS = 3;
const ADVICE = 'Handlers must give the same result on every member: move this code to an effect or a client';

/**
 * Bundles a module with its imports. The result contains no absolute path and no time, so equal sources give equal bytes.
 * @param root the directory to which paths in stack traces are relative
 * @param onFile called before each source file is read, even if the build then fails
 * @throws AeronError BUILD_FAILED
 */
export async function bundleService(entry: string, root: string, onFile?: (path: string) => void): Promise<Bundle> {
  const esbuild = findEsbuild(root);
  try {
    const { outputFiles } = await esbuild.build({
      entryPoints: [entry],
      absWorkingDir: root,
      outfile: 'release.js',
      write: false,
      bundle: true,
      format: 'cjs',
      platform: 'node',
      target: 'node20.10',
      // ES modules are strict, and a write to frozen data must throw as it does there.
      banner: { js: '"use strict";' },
      define: { 'process.env.NODE_ENV': '"production"' },
      minifyWhitespace: true,
      sourcemap: 'external',
      sourcesContent: false,
      logLevel: 'silent',
      logOverride: { 'empty-import-meta': 'error', 'unsupported-dynamic-import': 'error' },
      plugins: [importRules(onFile)],
    });
    const output = (suffix: string) => outputFiles.find(({ path }) => path.endsWith(suffix))!.text;
    const { sources, mappings }: NonNullable<Bundle['map']> = JSON.parse(output('.js.map'));
    // Package managers install the same package in different places.
    const portable = sources.map((source) =>
      decodeURIComponent(source).replace(/^.*\/node_modules\//, './node_modules/'),
    );
    return { code: output('.js'), map: { sources: portable, mappings } };
  } catch (error) {
    const { errors } = error as Partial<BuildFailure>;
    throw errors === undefined
      ? error
      : new AeronError('BUILD_FAILED', errors.slice(0, MAX_ERRORS).map(describeError).join('\n'));
  }
}

/** Formats an error as compilers do, above the line with a mark at the column. Lines and columns count from 1. */
export function errorAt(file: string, line: number, column: number, message: string, source: string): string {
  const heading = `${file}:${line}:${column}: ${message}`;
  const before = `  ${line} | ${source.slice(0, column - 1)}`;
  const isReadable = source !== '' && source.length <= 300;
  return isReadable ? `${heading}\n  ${line} | ${source}\n${before.replace(/\S/g, ' ')}^` : heading;
}

/** Prefers the project's esbuild, whose version its lock file pins. */
function findEsbuild(root: string): Esbuild {
  for (const origin of [join(root, 'package.json'), import.meta.url]) {
    try {
      return createRequire(origin)('esbuild');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') {
        throw error;
      }
    }
  }
  throw new AeronError('BUILD_FAILED', 'building a release requires esbuild; run `npm install --save-dev esbuild`');
}

function importRules(onFile: ((path: string) => void) | undefined): Plugin {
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
      build.onLoad({ filter: /./, namespace: 'file' }, ({ path }) => {
        onFile?.(path);
        return path.endsWith('.node') ? refusal('a service cannot import a native addon') : undefined;
      });
    },
  };
}

function describeError({ text, location }: Message): string {
  const message = text
    .replace(
      /^No matching export in "aeron-host:(.+)" for import "(.+)"/,
      "'$2' of '$1' is not available to a service. Keep the definition apart from the code that serves or calls it",
    )
    .replace(/^Top-level await .*/, `a service cannot use top-level await. ${ADVICE}`)
    .replace(/^"import.meta" is not .*/, 'a service cannot use import.meta; to include data, import a JSON file');
  return location === null
    ? message
    : errorAt(location.file, location.line, location.column + 1, message, location.lineText);
}
