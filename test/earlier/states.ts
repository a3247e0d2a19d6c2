import { cpSync, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';
import { ROOT } from '../../scripts/run.ts';

export const EARLIER = join(ROOT, 'test/earlier');

/** The commits of the released states, oldest first. */
export const STATES: readonly string[] = [
  '785cb739',
  'b98a5020',
  'cd6ada45',
  '65bcaec4',
  'ab2abc82',
  '96850643',
  '48f40d10',
];

/** The folders whose files are stored once. Each line of a state's `shared.tsv` has a path that it lacks, and the stored file. */
const TREES = ['programs', 'deploy'] as const;

export interface Duplicate {
  readonly state: string;
  /** Relative to the folder of the state. */
  readonly path: string;
  /** The first file with the same bytes, relative to `EARLIER`. */
  readonly original: string;
}

/** Writes a whole folder of a state to `target`, with the files that it shares. */
export function copyTree(state: string, tree: (typeof TREES)[number], target: string): void {
  const list = join(EARLIER, state, 'shared.tsv');
  const lines = existsSync(list) ? readFileSync(list, 'utf8').split('\n') : [];
  const shared = lines.filter((line) => line.startsWith(`${tree}/`)).map((line) => line.split('\t'));
  const own = storedFiles(state, tree).map((path) => [path, `${state}/${path}`]);
  for (const [path, stored] of [...own, ...shared]) {
    cpSync(join(EARLIER, stored!), join(target, path!.slice(tree.length)));
  }
}

export function duplicates(): Duplicate[] {
  const originals = new Map<string, string>();
  const found: Duplicate[] = [];
  for (const state of STATES) {
    for (const path of TREES.flatMap((tree) => storedFiles(state, tree))) {
      const content = readFileSync(join(EARLIER, state, path), 'latin1');
      const original = originals.get(content);
      if (original === undefined) {
        originals.set(content, `${state}/${path}`);
      } else {
        found.push({ state, path, original });
      }
    }
  }
  return found;
}

function storedFiles(state: string, tree: string): string[] {
  const folder = join(EARLIER, state, tree);
  return (existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [])
    .filter((path) => statSync(join(folder, path)).isFile())
    .map((path) => `${tree}/${path.replaceAll(sep, '/')}`)
    .sort();
}
