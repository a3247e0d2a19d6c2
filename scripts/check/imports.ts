import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { withSlashes } from '../../src/platform/paths/mod.ts';

export interface SourceFile {
  /** Relative to src/. */
  readonly path: string;
  readonly text: string;
}

export function readSources(directory: string): SourceFile[] {
  return typescriptFiles(directory).map((file) => ({
    path: pathFrom(directory, file),
    text: readFileSync(file, 'utf8'),
  }));
}

/** A relative path with '/' as its separator. */
export function pathFrom(directory: string, file: string): string {
  return withSlashes(relative(directory, file));
}

/** The specifiers of all imports of a file, including those of types. */
export function importsOf(text: string): string[] {
  const statements = withoutComments(text).matchAll(
    /^(?:import|export)\b[^'"`;]*?\bfrom\s+'([^']+)'|^import\s+'([^']+)'|\bimport\(\s*'([^']+)'/gm,
  );
  return [...statements].map(([, from, bare, dynamic]) => (from ?? bare ?? dynamic)!);
}

export function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(^|\s)\/\/.*$/gm, '');
}

/** All TypeScript files below a directory. */
export function typescriptFiles(directory: string): string[] {
  return filesBelow(directory).filter((path) => /\.tsx?$/.test(path));
}

/** All files below a directory, or the file itself. */
export function filesBelow(path: string): string[] {
  return statSync(path).isDirectory() ? readdirSync(path).flatMap((name) => filesBelow(join(path, name))) : [path];
}
