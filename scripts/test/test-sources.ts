import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { importsOf, pathFrom, typescriptFiles, withoutComments } from '../check/imports.ts';
import { ROOT } from '../run.ts';

/** A file that runs in a thread or a process counts as imported by the one that names it. */
const STARTED = /'([\w./-]+)\.js', import\.meta\.url/g;

/** The source files of the project and their imports. Paths are relative to its root, such as 'test/ports.ts'. */
export class Sources {
  readonly #files = new Map<string, { readonly text: string; readonly imports: readonly string[] }>();

  textOf(path: string): string {
    return this.#fileOf(path).text;
  }

  /** A test file, and all files that it imports directly or indirectly. */
  usedBy(name: string): Set<string> {
    return this.#closureOf(`test/${name}.test.ts`);
  }

  /** The files in a folder that import a file, directly or indirectly. */
  importersOf(path: string, folder: string): string[] {
    const files = typescriptFiles(join(ROOT, folder)).map((file) => pathFrom(ROOT, file));
    return files.filter((file) => this.#closureOf(file).has(path));
  }

  #closureOf(first: string): Set<string> {
    const used = new Set([first]);
    for (const path of used) {
      for (const imported of this.#fileOf(path).imports) {
        used.add(imported);
      }
    }
    return used;
  }

  #fileOf(path: string): { readonly text: string; readonly imports: readonly string[] } {
    let file = this.#files.get(path);
    if (file === undefined) {
      const text = readSource(path);
      const relatives = importsOf(text).filter((specifier) => specifier.startsWith('.'));
      const started = [...withoutComments(text).matchAll(STARTED)].map(([, name]) => `${name}.ts`);
      file = { text, imports: [...relatives, ...started].map((each) => posix.join(posix.dirname(path), each)) };
      this.#files.set(path, file);
    }
    return file;
  }
}

function readSource(path: string): string {
  return /\.tsx?$/.test(path) && existsSync(join(ROOT, path)) ? readFileSync(join(ROOT, path), 'utf8') : '';
}
