import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runEsbuild } from '../operations/internal.ts';
import type { DevProject } from './project.ts';

/**
 * Imports a module next to the service from its TypeScript source. Unchanged code gives the same instance.
 * @param wanted a module that exports none of these is some other program of the project, and is not run
 */
export async function importSource<Exports>(
  project: DevProject,
  name: string,
  wanted: ReadonlyArray<keyof Exports & string>,
  onFile: (path: string) => void,
): Promise<Exports | undefined> {
  const entry = project.findModule(name, onFile);
  if (entry === undefined) {
    return undefined;
  }
  const { outputFiles, metafile } = await runEsbuild(project.root, onFile, {
    entryPoints: [entry],
    outdir: project.moduleDirectory,
    format: 'esm',
    platform: 'node',
    target: `node${process.versions.node}`,
    packages: 'external',
    define: { 'import.meta.url': JSON.stringify(pathToFileURL(entry)) },
    sourcemap: 'inline',
    metafile: true,
  });
  if (!Object.values(metafile!.outputs).some(({ exports }) => wanted.some((each) => exports.includes(each)))) {
    return undefined;
  }
  const { contents } = outputFiles[0]!;
  const path = join(project.moduleDirectory, `${name}-${createHash('sha256').update(contents).digest('hex')}.mjs`);
  writeFileSync(path, contents);
  process.setSourceMapsEnabled(true);
  return import(pathToFileURL(path).href);
}
