import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { failure } from '../program.ts';
import { checkAddonVersions } from './addon-versions.ts';
import type { Entry } from './archive.ts';
import type { Layout } from './layout.ts';
import type { ArtifactOptions } from './options.ts';
import { binsOf, pathFrom } from './package-json.ts';
import { isLinuxBinary, runsOnLinux } from './platform-packages.ts';
import { AERON, type Package, requiredBy } from './production-packages.ts';
import type { Selection } from './selection.ts';

/** Entries by their paths in the artifact. */
export interface Contents {
  readonly shipped: Map<string, Entry>;
  /** Also has the platform packages of this machine, which the load check needs. */
  readonly staged: Map<string, Entry>;
  /** The paths of the user's own files. */
  readonly own: Set<string>;
  /** The addons that a server's Node.js cannot load, each with the reason. */
  readonly unloadable: Map<string, string>;
}

export function contentsOf(
  project: Package,
  selection: Selection,
  { homes, links }: Layout,
  options: ArtifactOptions,
): Contents {
  const { architectures } = options;
  const contents: Contents = { shipped: new Map(), staged: new Map(), own: new Set(), unloadable: new Map() };
  const add = ({ json, isOwn }: Package, path: string, entry: Entry): void => {
    contents.staged.set(path, entry);
    if (architectures.some((each) => runsOnLinux(json, each))) {
      contents.shipped.set(path, entry);
    }
    if (isOwn) {
      contents.own.add(path);
    }
  };
  const link = (to: Package, path: string, file = ''): void =>
    add(to, path, { link: pathFrom(posix.dirname(path), posix.join(homes.get(to)!, file)) });

  const required = requiredBy(project);
  for (const [each, home] of [...homes].filter(([each]) => selection.has(each))) {
    const files = selection.get(each)!;
    const problem = checkPlatform(each, files, required.has(each), options);
    for (const [path, entry] of files) {
      add(each, posix.join(home, path), entry);
      if (problem !== undefined && path.endsWith('.node')) {
        contents.unloadable.set(posix.join(home, path), problem);
      }
    }
    for (const [name, file] of each === project ? [] : binsOf(each.json)) {
      const path = `node_modules/.bin/${posix.basename(name)}`;
      if (files.has(posix.normalize(file)) && (!contents.staged.has(path) || home === `node_modules/${AERON}`)) {
        link(each, path, file);
      }
    }
  }
  for (const [path, each] of [...links].filter(([, each]) => selection.has(each))) {
    link(each, path);
  }
  return contents;
}

/** Returns the problem, if the package's addons are for another version of Node.js. */
function checkPlatform(
  checked: Package,
  files: ReadonlyMap<string, Entry>,
  isRequired: boolean,
  options: ArtifactOptions,
): string | undefined {
  const { name, json } = checked;
  let mismatch: string | undefined;
  const addons = [...files].flatMap(([path, entry]) => (path.endsWith('.node') && 'file' in entry ? entry.file : []));
  for (const architecture of options.architectures) {
    const platform = `linux-${architecture}`;
    const fitting = addons.filter((file) => isLinuxBinary(readFileSync(file), architecture));
    if (!runsOnLinux(json, architecture)) {
      if (isRequired) {
        throw failure(
          `"os" or "cpu" of ${name} excludes the servers (${platform}); move it to optionalDependencies or devDependencies`,
        );
      }
    } else if (fitting.length > 0) {
      mismatch ??= checkAddonVersions(checked, fitting, options);
    } else if (addons.length > 0) {
      const problem = `${name} has the addon ${pathFrom(options.root, addons[0]!)}, but none for the servers (${platform})`;
      if (isRequired) {
        throw failure(
          `${problem}. Install and deploy on ${platform}, as in CI or a container. If it works without the addon, delete that file`,
        );
      }
      options.report(`WARNING: the optional package ${problem}`);
    }
  }
  return mismatch;
}
