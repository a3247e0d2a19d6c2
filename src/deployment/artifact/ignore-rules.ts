import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';
import { ancestorsOf } from './package-json.ts';

const WILDCARDS: Readonly<Record<string, string>> = { '**/': '(.*/)?', '/**': '/.+', '*': '[^/]*', '?': '[^/]' };
const TOKEN =
  /(?<=^|\/)\*\*\/|\/\*\*$|\\.|\[(?:[!^]|(?![!^]))(?:\]|(?!\]))(?:\[:\w+:\]|\\.|(?!\[:\w+:\])[^\]\\])*\]|[^\w/]/g;
const CLASSES: Readonly<Record<string, string>> = {
  alnum: 'a-zA-Z0-9',
  alpha: 'a-zA-Z',
  blank: ' \t',
  cntrl: '\x7f\0-\x1f',
  digit: '0-9',
  graph: '!-~',
  lower: 'a-z',
  print: ' -~',
  punct: '!-/:-@[-`{-~',
  space: ' \t\n\r',
  upper: 'A-Z',
  xdigit: '0-9a-fA-F',
};

interface Rule {
  readonly folder: string;
  readonly line: string;
  /** Tests a path from the folder. That of a folder ends with a slash. */
  readonly expression: RegExp;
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
    const ofPackage = this.#matches(join(this.#home, 'package.json'), '');
    return paths.flatMap((path) =>
      this.#matches(path, path === file ? '' : '/')
        .filter((rule) => !(rule.isBlanket && ofPackage.includes(rule)))
        .map(({ isBlanket, folder, line }) => (isBlanket ? [folder, line, paths.at(-1)].join() : path)),
    );
  }

  #matches(path: string, ending: '' | '/'): Rule[] {
    const withSlashes = path.replaceAll(sep, '/') + ending;
    const rules = this.#rulesIn(dirname(path)).filter(({ folder, expression }) =>
      expression.test(bytesOf(withSlashes.slice(folder.length))),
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

/** See gitignore(5). An invalid pattern matches nothing. */
function parseRule(line: string, folder: string, ignoresCase: boolean): Rule {
  const pattern = bytesOf(line)
    .replace(/^!|\/$/g, '')
    .replace(/(?<!\\)\*{3,}/g, '**');
  const source = (
    pattern.includes('/') ? pattern.replace(/^\/\*\*$/, '**/*').replace(/^\//, '') : `**/${pattern}`
  ).replace(TOKEN, (token) => WILDCARDS[token] ?? translate(token));
  const expression = new RegExp(`^${source}(?<!/)${line.endsWith('/') ? '/' : '/?'}$`, ignoresCase ? 'is' : 's');
  return { folder, line, expression, isBlanket: /(^|\/)\*+(\.[cm]?js)?$/.test(pattern) };
}

/** The regular expression for one character, or for a set in brackets. */
function translate(token: string): string {
  const literal = (text: string): string => text.at(-1)!.replace(/\W/, '\\$&');
  const [, negation, set] = /^\[([!^])?(.+)\]$/.exec(token) ?? [];
  if (set === undefined) {
    return token === '[' || token === '\\' ? '[]' : literal(token);
  }
  const members = set.replace(
    /\[:(\w+):\]|\\?(.)(?:-\\?(.))?/g,
    (_, name: string | undefined, from: string, to: string = from) =>
      name ? (CLASSES[name] ?? '') : `${literal(from)}-${literal(to < from ? from : to)}`,
  );
  return `(?!/)[${negation ? '^' : ''}${members}]`;
}

/** For git, a wildcard matches bytes, not characters. */
function bytesOf(text: string): string {
  return /^[ -~]*$/.test(text) ? text : Buffer.from(text).toString('latin1');
}
