import { realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Entry } from './archive.ts';
import { IgnoreRules } from './ignore-rules.ts';
import type { ArtifactOptions } from './options.ts';
import { ancestorsOf, entryPointsOf, matcherOf, pathFrom } from './package-json.ts';
import type { Package } from './production-packages.ts';
import { MODULE, ProgramNeeds } from './program-needs.ts';

const MAX_REPORTED_PATHS = 20;

/** The files of each package, by their paths in it. */
export type Selection = ReadonlyMap<Package, ReadonlyMap<string, Entry>>;

/**
 * Of the user's own packages, those that the program names are shipped, each with its source and the files that the program or its
 * package.json names. Source is what git does not ignore.
 */
export async function selectFiles(project: Package, options: ArtifactOptions): Promise<Selection> {
  const needs = await ProgramNeeds.find(project, options);
  for (const [name, each] of project.dependencies) {
    if (!needs.packages.has(each)) {
      options.report(
        `Left out the workspace ${name}, because the program does not refer to it. To ship it, add it to "dependencies" in package.json`,
      );
    }
  }
  return new Map(
    [...needs.packages].map(([each, files]) => [
      each,
      each.isOwn || each.origin ? selectOwn(each, files, needs, options) : files,
    ]),
  );
}

function selectOwn(
  { source, origin = source, json }: Package,
  files: ReadonlyMap<string, Entry>,
  needs: ProgramNeeds,
  { root, target, report }: ArtifactOptions,
): Map<string, Entry> {
  const rules = new IgnoreRules(origin);
  const realOf = (path: string): string => {
    const entry = files.get(path);
    return entry && 'file' in entry ? entry.file : realpathSync(join(source, path));
  };
  const reasonsFor = (path: string, child = ''): string[] =>
    [...new Set([join(origin, path), ...(origin === source ? [realOf(path)] : [])])].flatMap((each) =>
      rules.reasonsFor(join(each, child)),
    );
  const generated = ['up', 'Dockerfile', 'lib/probe.sh'].map((name) => `deploy/${target}/${name}`);
  const entryPoints = entryPointsOf(json).filter((each) => !each.startsWith('*'));
  const exported = entryPoints.filter((each) => /\/\*$/.test(each));
  const patterns = [
    ...(json.files ?? []),
    'package.json',
    'build',
    'dist',
    ...(source === root ? generated : exported),
  ];
  // `dist/**` names a folder, and `**` names nothing.
  const names = patterns.map((each) => each.replace(/(^|\/)[*/]*$/, '')).filter((each) => !/^!?\.?$/.test(each));
  const isListed = matcherOf(names, { isExact: true });
  const isNamed = (path: string): boolean => isListed(path) || needs.files.has(realOf(path));

  // What is ignored for the same reasons as a named module or folder is built output too. So `dist/` gives way, but `*.pem` does not.
  const paths = [...files.keys()];
  const folders = [...new Set(paths.flatMap((path) => ancestorsOf(posix.dirname(path))))];
  const ignoredBeside = (modules: readonly string[], isBuilt: (folder: string) => boolean): string[] => {
    const ofFolders = folders.filter(isBuilt).flatMap((folder) => reasonsFor(folder, 'index.js'));
    const built = new Set([...ofFolders, ...modules.flatMap((path) => reasonsFor(path))]);
    // What a link within the package leads to is judged by its own path.
    return paths.filter((path) => 'file' in files.get(path)! && reasonsFor(path).some((reason) => !built.has(reason)));
  };
  const modules = paths.filter((path) => (MODULE.test(path) || generated.includes(path)) && isNamed(path));
  const isNamedFolder = (path: string): boolean => isListed(path) || needs.paths.has(join(source, path));
  const leftOut = new Set(ignoredBeside(modules, isNamedFolder).filter((path) => !isNamed(path)));

  // An ignored folder that only code names may not be built output after all.
  const isOutput = matcherOf(['build', 'dist', ...generated, ...entryPoints.flatMap((each) => [each, `${each}.js`])]);
  const kept = ignoredBeside(modules.filter(isOutput), isListed).filter(
    (path) => !leftOut.has(path) && !isListed(path),
  );
  const home = pathFrom(root, origin);
  const rest = json.files || source === root ? '' : ', with everything else that the package needs';
  const list = `"files" of ${posix.join(home, 'package.json')}${rest}${origin === source ? '' : ', and reinstall it'}`;
  if (kept.length > 0) {
    report(
      `WARNING: the program includes ${summarize(new Set(kept), paths, home)}, which git ignores. Pass secrets as variables of the process, and list other files in ${list}`,
    );
  }
  if (leftOut.size > 0) {
    report(`Left out ${summarize(leftOut, paths, home)}, which git ignores. To ship a path, list it in ${list}`);
  }
  return new Map([...files].filter(([path]) => !leftOut.has(path)));
}

/** Lists some of a package's paths. If they are many, a folder stands for all of its files. */
function summarize(some: ReadonlySet<string>, all: readonly string[], home: string): string {
  const others = new Set(all.filter((path) => !some.has(path)).flatMap(ancestorsOf));
  const shorten = (path: string): string =>
    some.size > MAX_REPORTED_PATHS ? (ancestorsOf(path).findLast((each) => !others.has(each)) ?? path) : path;
  const paths = [...new Set([...some].map((path) => posix.join(home, shorten(path))))].sort();
  const more = paths.splice(MAX_REPORTED_PATHS).length;
  return paths.join(', ') + (more > 0 ? ` and ${more} more` : '');
}
