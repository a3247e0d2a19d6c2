import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve, sep } from 'node:path';
import { failure } from '../program.ts';
import { LockFile } from './lock-file.ts';
import type { ArtifactOptions } from './options.ts';
import { findPackage, matcherOf, type PackageJson, pathFrom, readJson } from './package-json.ts';
import { packageManagerOf } from './package-manager.ts';
import { fetchPackage, inferFromName, isPrebuiltFor } from './platform-packages.ts';

export const AERON = 'aeron-ts';

/** One instance of a package. */
export interface Package {
  readonly name: string;
  /** The real path at which it is installed, or would be on a server. */
  readonly folder: string;
  /** The folder with its files. */
  readonly source: string;
  readonly json: PackageJson;
  /** A working directory of the user's: the project, a workspace or a linked package. */
  readonly isOwn: boolean;
  /** The user's folder, if this is a package manager's copy of it. */
  origin?: string | undefined;
  /** By the names under which it imports them. */
  readonly dependencies: Map<string, Package>;
}

/** Finds the packages that production needs, as Node.js resolves them here. Returns the project, from which all are reached. */
export async function findProductionPackages(options: ArtifactOptions): Promise<Package> {
  const { root, architectures } = options;
  const lock = new LockFile(root);
  const packages = new Map<string, Package>();
  const add = (name: string, folder: string, source = folder): Package => {
    if (!packages.has(folder)) {
      const json = readJson<PackageJson>(join(source, 'package.json'));
      const isOwn = name !== AERON && !pathFrom(root, folder).split('/').includes('node_modules');
      packages.set(folder, { name, folder, source, json, isOwn, dependencies: new Map() });
    }
    return packages.get(folder)!;
  };
  const addMissing = async (
    name: string,
    { name: dependent, json, folder: from }: Package,
  ): Promise<Package | undefined> => {
    const range = json.optionalDependencies?.[name];
    if (range !== undefined) {
      const { folder, locked } = lock.find(name, from) ?? {
        folder: join(root, 'node_modules', `${name}@${range}`),
        locked: inferFromName(name, range, lock),
      };
      if (isPrebuiltFor(architectures, name, locked)) {
        return packages.get(folder) ?? add(name, folder, await fetchPackage(name, locked, options));
      }
    } else if (json.dependencies?.[name] !== undefined) {
      throw failure(`${dependent} depends on ${name}, which is not installed; run: ${packageManagerOf(root)} install`);
    } else if (name === AERON && from === root) {
      return add(name, dirname(createRequire(import.meta.url).resolve('aeron-ts/package.json')));
    }
    return undefined;
  };

  const project = add('the project', root);
  lock.checkDeclared(root, project.json);
  for (const each of packages.values()) {
    const implied = each === project ? [AERON, ...workspacesOf(project)] : [];
    for (const name of [...new Set([...namesNeededBy(each.json), ...implied])].sort()) {
      const folder = findPackage(name, each.folder);
      const dependency = folder === undefined ? await addMissing(name, each) : add(name, folder);
      if (dependency !== undefined) {
        lock.checkInstalled(name, each.folder, dependency.json);
        each.dependencies.set(name, dependency);
        dependency.origin ??= dependency.isOwn || name === AERON ? undefined : originOf(name, each);
      }
    }
  }
  connectOptionalPeers(packages);
  return project;
}

/** The folder of a `file:` dependency of one of the user's packages. */
function originOf(name: string, { json, isOwn, folder, origin }: Package): string | undefined {
  const range = json.optionalDependencies?.[name] ?? json.dependencies?.[name] ?? '';
  const path = resolve(origin ?? folder, range.replace(/^file:/, ''));
  const isFolder = /^(file:|[./])/.test(range) && existsSync(join(path, 'package.json'));
  return (isOwn || origin) && isFolder ? realpathSync(path) : undefined;
}

/** The packages that are not only reached through optional dependencies. */
export function requiredBy(project: Package): ReadonlySet<Package> {
  const required = new Set([project]);
  for (const { json, dependencies } of required) {
    for (const [name, dependency] of dependencies) {
      if (json.optionalDependencies?.[name] === undefined && !json.peerDependenciesMeta?.[name]?.optional) {
        required.add(dependency);
      }
    }
  }
  return required;
}

export function namesNeededBy(json: PackageJson): string[] {
  const peers = Object.keys(json.peerDependencies ?? {}).filter((name) => !json.peerDependenciesMeta?.[name]?.optional);
  return [...Object.keys({ ...json.dependencies, ...json.optionalDependencies }), ...peers];
}

/** An optional peer is shipped only if something else needs it. */
function connectOptionalPeers(packages: ReadonlyMap<string, Package>): void {
  for (const { json, folder, dependencies } of packages.values()) {
    for (const name of Object.keys(json.peerDependenciesMeta ?? {})) {
      const peer = packages.get(findPackage(name, folder) ?? '');
      if (peer !== undefined) {
        dependencies.set(name, peer);
      }
    }
  }
}

/** npm links every workspace into node_modules, so a project can import one without declaring it. */
function workspacesOf({ folder, json: { workspaces = [], devDependencies = {} } }: Package): string[] {
  const isWorkspace = matcherOf(Array.isArray(workspaces) ? workspaces : (workspaces.packages ?? []));
  const list = (scope: string): string[] => {
    const path = join(folder, 'node_modules', scope);
    return existsSync(path) ? readdirSync(path) : [];
  };
  return list('')
    .flatMap((name) => (name.startsWith('@') ? list(name).map((each) => `${name}/${each}`) : name))
    .filter((name) => {
      const found = findPackage(name, folder);
      return (
        found &&
        !found.split(sep).includes('node_modules') &&
        isWorkspace(pathFrom(folder, found)) &&
        !(name in devDependencies)
      );
    });
}
