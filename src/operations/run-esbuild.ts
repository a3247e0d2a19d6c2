import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { BuildFailure, BuildOptions, Plugin } from 'esbuild';
import { AeronError } from '../platform/mod.ts';

const MAX_ERRORS = 3;

/**
 * Bundles into memory.
 * @param onFile called before each source file is read, even if the build then fails
 * @param explain rewrites the messages of errors
 * @throws AeronError BUILD_FAILED
 */
export async function runEsbuild(
  root: string,
  onFile: ((path: string) => void) | undefined,
  options: BuildOptions,
  explain = (message: string) => message,
) {
  const reporter: Plugin = {
    name: 'files',
    setup: (build) => build.onLoad({ filter: /./, namespace: 'file' }, ({ path }) => void onFile?.(path)),
  };
  const plugins = [reporter, ...(options.plugins ?? [])];
  onFile?.(join(root, 'package.json'));
  try {
    return await findEsbuild(root).build({
      ...options,
      absWorkingDir: root,
      bundle: true,
      write: false,
      logLevel: 'silent',
      plugins,
    });
  } catch (error) {
    const messages = (error as Partial<BuildFailure>).errors?.map(({ text, location: at }) =>
      at === null ? explain(text) : errorAt(at.file, at.line, at.column + 1, explain(text), at.lineText),
    );
    throw messages === undefined ? error : new AeronError('BUILD_FAILED', messages.slice(0, MAX_ERRORS).join('\n'));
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
export function findEsbuild(root: string): typeof import('esbuild') {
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
