import { readdirSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';

/** The specifiers of all imports of a file, including those of types. */
export function importsOf(text: string): string[] {
  const statements = withoutComments(text).matchAll(
    /^(?:import|export)\b[^'"`;]*?\bfrom\s+'([^']+)'|^import\s+'([^']+)'|\bimport\(\s*'([^']+)'/gm,
  );
  return [...statements].map(([, from, bare, dynamic]) => (from ?? bare ?? dynamic)!);
}

/** The path that a relative import in the file at `path` refers to. */
export function importedPath(path: string, specifier: string): string {
  return join(dirname(path), specifier).split(sep).join('/');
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

/** Groups of more than one node that can all reach each other along the arrows (Tarjan's algorithm). */
export function cyclesOf(arrows: ReadonlyMap<string, ReadonlySet<string>>): string[][] {
  const order = new Map<string, number>();
  const lowest = new Map<string, number>();
  const path: string[] = [];
  const cycles: string[][] = [];
  const visit = (node: string): void => {
    const index = order.size;
    order.set(node, index);
    lowest.set(node, index);
    path.push(node);
    for (const next of arrows.get(node) ?? []) {
      if (!order.has(next)) {
        visit(next);
      }
      if (path.includes(next)) {
        lowest.set(node, Math.min(lowest.get(node)!, lowest.get(next)!));
      }
    }
    if (lowest.get(node) === index) {
      const cycle = path.splice(path.indexOf(node));
      if (cycle.length > 1) {
        cycles.push(cycle.sort());
      }
    }
  };
  for (const node of arrows.keys()) {
    if (!order.has(node)) {
      visit(node);
    }
  }
  return cycles;
}
