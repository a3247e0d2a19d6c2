import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { ancestorsOf } from './package-json.ts';

interface Rule {
  readonly folder: string;
  readonly line: string;
  /** Tests a path from the folder, as if it were that of a file. */
  readonly matcher: Ignore;
  /** Whether it singles out no file, like `dist/*` or `*.js`. */
  readonly isBlanket: boolean;
}

/**
 * What git ignores in a package. The rules are read here, because git may be missing, and because it does not look into an ignored
 * folder: it cannot say that `*.pem` matches dist/ssh.pem.
 */
export class IgnoreRules {
  readonly #home: string;
  readonly #tracked: ReadonlySet<string>;
  readonly #excludeFiles: readonly string[];
  readonly #ignoresCase: boolean;
  readonly #rules = new Map<string, readonly Rule[]>();

  /** @param home the real folder of the package */
  constructor(home: string) {
    const git = (...words: string[]): string =>
      spawnSync('git', words, { cwd: home, encoding: 'utf8', maxBuffer: Infinity }).stdout?.trimEnd() ?? '';
    const absolute = (paths: string[]): string[] => paths.filter(Boolean).map((path) => resolve(home, path));
    const standard = join(process.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), 'git', 'ignore');
    this.#home = home;
    this.#tracked = new Set(absolute(git('ls-files', '-z').split('\0')));
    this.#ignoresCase = git('config', '--bool', 'core.ignoreCase') === 'true';
    this.#excludeFiles = absolute([
      git('config', '--path', 'core.excludesFile') || standard,
      git('rev-parse', '--git-path', 'info/exclude'),
    ]);
  }

  /**
   * Every reason why a file is ignored, as keys to compare with those of other files. A reason is an ignored path, or a blanket rule
   * within one top-level folder. Rules that ignore the whole package do not count.
   */
  reasonsFor(file: string): string[] {
    if (this.#tracked.has(file)) {
      return [];
    }
    const paths = ancestorsOf(file).filter((path) => !join(this.#home, sep).startsWith(join(path, sep)));
    const ofPackage = this.#matches(join(this.#home, 'package.json'), false);
    return paths.flatMap((path) =>
      this.#matches(path, path !== file)
        .filter((rule) => !(rule.isBlanket && ofPackage.includes(rule)))
        .map(({ isBlanket, folder, line }) => (isBlanket ? [folder, line, paths.at(-1)].join() : path)),
    );
  }

  #matches(path: string, isFolder: boolean): Rule[] {
    const withSlashes = path.replaceAll(sep, '/');
    const rules = this.#rulesIn(dirname(path)).filter(
      ({ folder, line, matcher }) =>
        (isFolder || !line.endsWith('/')) && matcher.ignores(bytesOf(withSlashes.slice(folder.length))),
    );
    return rules.slice(rules.findLastIndex(({ line }) => line.startsWith('!')) + 1);
  }

  #rulesIn(folder: string): readonly Rule[] {
    if (!this.#rules.has(folder)) {
      const read = (file: string): Rule[] =>
        (existsSync(file) ? readFileSync(file, 'utf8').split(/\r?\n|\r$/) : [])
          .map((line) => line.replace(/^\uFEFF|(\\.)| +$/g, '$1'))
          .filter((line) => /^[^#]/.test(line))
          .map((line) => parseRule(line, join(folder, sep), this.#ignoresCase));
      const isTop = dirname(folder) === folder || existsSync(join(folder, '.git'));
      const inherited = isTop ? this.#excludeFiles.flatMap(read) : this.#rulesIn(dirname(folder));
      this.#rules.set(folder, [...inherited, ...read(join(folder, '.gitignore'))]);
    }
    return this.#rules.get(folder)!;
  }
}

/** A rule alone, and without its negation. It must match a path itself, not one of its folders, so these are included again. */
function parseRule(line: string, folder: string, ignoreCase: boolean): Rule {
  const pattern = bytesOf(line).replace(/^!|\/$/g, '');
  const escaped = pattern.replace(/^[!#]|(?<!\\) $/g, '\\$&');
  const matcher = ignore({ ignoreCase, allowRelativePaths: true }).add([escaped, '!*/']);
  return { folder, line, matcher, isBlanket: /(^|\/)\*+(\.[cm]?js)?$/.test(pattern) };
}

/** For git, a wildcard matches bytes, not characters. */
function bytesOf(text: string): string {
  return /^[ -~]*$/.test(text) ? text : Buffer.from(text).toString('latin1');
}
