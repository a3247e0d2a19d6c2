import type { Platform } from '../../platform/mod.ts';
import { absolutePath } from '../absolute-path.ts';

/** Returns the known name that is most similar to another one; undefined if no name is known. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  return nearest(name, known)?.name;
}

/** Returns "; did you mean 'watch'?" for the end of an error message; an empty string if no known name is similar. */
export function didYouMean(name: string, known: readonly string[]): string {
  const found = nearest(name, known);
  return found !== undefined && found.distance <= name.length / 2 ? `; did you mean '${found.name}'?` : '';
}

/**
 * Returns "; did you mean /data/node0/cluster?" for the end of a message about a missing file, if there is a directory
 * called `name` inside the given one or beside it.
 */
export function didYouMeanDirectory(platform: Platform, directory: string, name: string, filename: string): string {
  const meant = [`${directory}/${name}`, `${directory}/../${name}`].find((other) =>
    platform.files.exists(`${other}/${filename}`),
  );
  return meant === undefined ? '' : `; did you mean ${absolutePath(platform, meant)}?`;
}

function nearest(name: string, known: readonly string[]): { name: string; distance: number } | undefined {
  let best: { name: string; distance: number } | undefined;
  for (const candidate of known) {
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (best === undefined || distance < best.distance) {
      best = { name: candidate, distance };
    }
  }
  return best;
}

/** Returns the Levenshtein distance of two words. */
export function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = previous[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      row.push(Math.min(substitution, previous[j]! + 1, row[j - 1]! + 1));
    }
    previous = row;
  }
  return previous[b.length]!;
}
