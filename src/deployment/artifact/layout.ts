import { posix } from 'node:path';
import { ancestorsOf, findPackage } from './package-json.ts';
import type { Package } from './production-packages.ts';

export interface Layout {
  /** The folder of each package in the artifact. That of the project is '.'. */
  readonly homes: ReadonlyMap<Package, string>;
  /** The other paths at which packages must be found. */
  readonly links: ReadonlyMap<string, Package>;
}

/**
 * Gives each package one folder, so that it stays one instance. It is at the top of node_modules if possible, and otherwise below its
 * first dependent. A dependent that would not find it there gets a link.
 */
export function layOut(project: Package): Layout {
  const pathOf = (home: string, name: string): string => posix.join(home, 'node_modules', name);
  const homes = new Map([[project, '.']]);
  const links = new Map<string, Package>();
  const occupants = new Map<string, Package>();
  // A package comes after those above it, so nothing that is added later can shadow what it has found.
  for (const [{ dependencies }, home] of homes) {
    for (const [name, dependency] of dependencies) {
      const found = ancestorsOf(home)
        .map((each) => occupants.get(pathOf(each, name)))
        .find(Boolean);
      if (found === dependency) {
        continue;
      }
      // An undeclared import must not get another version than it does here.
      const fitsOnTop = !found && (findPackage(name, project.folder) ?? dependency.folder) === dependency.folder;
      const path = pathOf(fitsOnTop ? '.' : home, name);
      occupants.set(path, dependency);
      if (homes.has(dependency)) {
        links.set(path, dependency);
      } else {
        homes.set(dependency, path);
      }
    }
  }
  return { homes, links };
}
