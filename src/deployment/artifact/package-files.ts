import { existsSync, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import type { Entry } from './archive.ts';
import { runsSource } from './node-command.ts';
import type { ArtifactOptions } from './options.ts';
import { binsOf, matcherOf, pathFrom } from './package-json.ts';
import { AERON, type Package } from './production-packages.ts';

const NEVER = /(^|\/)(\.env(rc|\.[^/]*)?|\.npmrc|\.yarnrc(\.yml)?|\.netrc|\.git|\.aeron|\.ssh|\.aws|\.DS_Store)(\/|$)/;
/** In the user's own folders. Further down, `data` and `credentials` are common names for code. */
const PRIVATE = /^(\.\.\/)*(credentials|data|\.cache|\.turbo)(\/|$)|\.(key|token|secret|env|tsbuildinfo)$/;
/** The files that mark a member's data, wherever it is. */
const MEMBER_DATA: readonly string[] = ['archive.catalog', 'recording.log'];

/** The files of a package that may be shipped, by their paths in it. Of the project, those are build/, deploy/<target>/ and perhaps src/. */
export function filesOf(shipped: Package, options: ArtifactOptions): Map<string, Entry> {
  const { root, report } = options;
  const { source, isOwn, json } = shipped;
  const files = new Map<string, Entry>();
  const bins = binsOf(json).map(([, file]) => posix.normalize(file));
  const { starts, patterns } = selectionOf(shipped, options);
  const isSelected = matcherOf(patterns);
  const isPrivate = (path: string): boolean => NEVER.test(path) || (isOwn && PRIVATE.test(path));

  const visit = (path: string, file: string, above: readonly string[]): void => {
    if (isOwn && isSelected(path) && isPrivate(path) && !/\.(tsbuildinfo|DS_Store|git|cache|turbo)$/.test(path)) {
      report(
        `WARNING: ${pathFrom(root, join(source, path))} is not shipped, because it may hold secrets. Pass them as variables of the process`,
      );
    }
    if (path === 'node_modules' || isPrivate(path) || !existsSync(file)) {
      return;
    }
    const isLink = lstatSync(file).isSymbolicLink();
    const real = isLink ? realpathSync(file) : file;
    if (isLink) {
      const target = pathFrom(source, real);
      if (isPrivate(target) || PRIVATE.test(pathFrom(root, real)) || `${root}${sep}`.startsWith(real + sep)) {
        return;
      }
      if (!/^(\.\.|node_modules)(\/|$)/.test(target) && isSelected(target) && isSelected(path)) {
        files.set(path, { link: pathFrom(posix.dirname(path), target) || '.' });
        return;
      }
    }
    const stats = statSync(real);
    if (stats.isFile() && isSelected(path)) {
      files.set(path, { file: real, isExecutable: (stats.mode & 0o100) !== 0 || bins.includes(path) });
    } else if (stats.isDirectory() && real !== root && !above.includes(real)) {
      const names = readdirSync(real);
      if (isOwn && names.some((name) => MEMBER_DATA.includes(name))) {
        return;
      }
      // A project within a workspace has its own development dependencies.
      const isProject = isOwn && source !== root && names.includes('package.json');
      for (const name of names.filter((each) => !isProject || (each !== 'node_modules' && !PRIVATE.test(each)))) {
        visit(`${path}/${name}`, join(real, name), [...above, real]);
      }
    }
  };
  for (const path of starts) {
    visit(path, join(source, path), [source]);
  }
  return files;
}

function selectionOf(
  { name, source, json, isOwn }: Package,
  { root, target, commands }: ArtifactOptions,
): Record<'starts' | 'patterns', string[]> {
  if (source === root) {
    const sources = runsSource(Object.values(commands).flat()) ? ['src'] : [];
    const starts = ['package.json', 'build', ...sources, `deploy/${target}`];
    return { starts, patterns: starts };
  }
  if (name === AERON) {
    const starts = ['package.json', 'LICENSE', 'NOTICE', 'build/dist'];
    return { starts, patterns: [...starts, '!**/*.map'] };
  }
  const starts = readdirSync(source).filter((each) => !isOwn || each !== 'deploy');
  const always = ['package.json', 'LICEN?E*', json.main || 'index.js', ...binsOf(json).map(([, file]) => file)];
  return { starts, patterns: isOwn && json.files ? [...json.files, ...always] : ['**'] };
}
