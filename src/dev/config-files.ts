import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** Returns false for a path that it has already. */
type Add = (path: string) => boolean;

/** Adds the files that decide how a source file is compiled, or would if they existed. esbuild does not report them. */
export function addConfigFiles(source: string, add: Add): void {
  for (let folder = dirname(source); addTsconfig(join(folder, 'tsconfig.json'), add); folder = dirname(folder)) {
    addTsconfig(join(folder, 'jsconfig.json'), add);
    add(join(folder, 'package.json'));
  }
}

function addTsconfig(path: string, add: Add): boolean {
  if (!add(path)) {
    return false;
  }
  try {
    // The file may have comments, so it is not JSON.
    const bases = /(?<!\/\/\s*)"extends"\s*:\s*("[^"]*"|\[[^\]]*)/.exec(readFileSync(path, 'utf8'))?.[1] ?? '';
    for (const [, base] of bases.matchAll(/"([^"]*)"/g)) {
      addTsconfig(createRequire(path).resolve(base!), add);
    }
  } catch {
    // Most folders have no such file, and esbuild ignores a missing base.
  }
  return true;
}
