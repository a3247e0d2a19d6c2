import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { failure } from '../program.ts';
import type { Contents } from './contents.ts';
import { Loader, type LoadResult } from './loader.ts';
import { type Reference, referencesOf } from './module-references.ts';
import { type NodeCommand, parseCommand } from './node-command.ts';
import type { ArtifactOptions } from './options.ts';
import { type PackageJson, pathFrom, readJson } from './package-json.ts';
import { packageManagerOf } from './package-manager.ts';

const CODE = /^[^/:][^:]*\.([cm]?[jt]s|release)$/;
/** A package may also throw for lack of a variable or a server that production has. */
const INCOMPLETE = /MODULE_NOT_FOUND|^ERR_(PACKAGE_|REQUIRE_ESM|DLOPEN_FAILED)/;
const IMPORTS_AERON = /\bfrom\s*["']aeron-ts(\/(kit|cluster))?["']/;

/** What the user's code in a process refers to. */
export interface Usage {
  /** The names that it imports from aeron-ts. */
  readonly imports: Set<string>;
  /** The strings that end in `.release`. */
  readonly releases: Set<string>;
}

interface Step extends Pick<Reference, 'kind' | 'specifier'> {
  readonly from: string;
  readonly onError: 'refuse' | 'warn' | 'ignore';
  /** A program is never run, even if it is part of a package. */
  readonly isProgram?: boolean;
  /** A module behind a URL may belong to another process. */
  readonly isBehindUrl?: boolean;
}

/** Links the user's own modules in a staged artifact without running them, and loads the packages that they import. */
export class LoadCheck {
  readonly #folder: string;
  readonly #contents: Contents;
  readonly #options: ArtifactOptions;
  /** Processes with the same flags share one, so that each package is loaded once. */
  readonly #loaders = new Map<string, Loader>();

  constructor(folder: string, contents: Contents, options: ArtifactOptions) {
    this.#folder = folder;
    this.#contents = contents;
    this.#options = options;
  }

  /** @throws AeronError DEPLOYMENT_FAILED if the process cannot start from the artifact */
  async check(name: string, words: readonly string[]): Promise<Usage> {
    const releases = words.filter((word) => word.endsWith('.release')).map((word) => word.replace(/^-.*=/, ''));
    const usage: Usage = { imports: new Set(), releases: new Set(releases) };
    const command = parseCommand(words, this.#folder);
    if (command === undefined) {
      this.#options.report(
        `WARNING: the ${name} is not checked, because \`${words.join(' ')}\` is not \`node <file>\``,
      );
      return usage;
    }
    const loader = this.#loaderFor(command);
    const steps = await this.#firstSteps(name, command, loader);
    const visited = new Set<string>();
    for (const step of steps) {
      const { specifier, from, kind, onError } = step;
      const { file, error } = await loader.request('link', specifier, from, kind === 'require');
      this.#judge(name, step, error);
      const key = [file, onError, !step.isBehindUrl].join();
      if (file === undefined || file.endsWith('.release') || visited.has(key)) {
        continue;
      }
      visited.add(key);
      if (this.#contents.own.has(pathFrom(this.#folder, file))) {
        steps.push(...(await stepsFrom(file, step, usage)));
      } else if (onError === 'refuse' && !step.isProgram && kind !== 'url') {
        const loaded = await loader.request('load', specifier, from, kind === 'require');
        this.#judge(
          name,
          INCOMPLETE.test(loaded.error?.code ?? '') ? step : { ...step, onError: 'warn' },
          loaded.error,
        );
      }
    }
    return usage;
  }

  close(): void {
    for (const loader of this.#loaders.values()) {
      loader.close();
    }
  }

  #loaderFor({ flags }: NodeCommand): Loader {
    const loader =
      this.#loaders.get(flags.join()) ??
      new Loader(this.#folder, flags, this.#contents.unloadable, this.#options.signal);
    this.#loaders.set(flags.join(), loader);
    return loader;
  }

  async #firstSteps(name: string, { files, preloads }: NodeCommand, loader: Loader): Promise<Step[]> {
    const start = { from: join(this.#folder, 'package.json'), onError: 'refuse', isProgram: true } as const;
    const steps: Step[] = preloads.map((each) => ({ ...start, ...each }));
    // A preload can change how modules are found, but it is not run here.
    const hasHooks = preloads.some(({ specifier }) => /\b(tsx|ts-node|register|loader|hooks?)\b/.test(specifier));
    for (const path of files) {
      // Node.js finds a program as `require` would.
      const step: Step = { ...start, kind: 'require', specifier: `./${path}` };
      const { file, error } = await loader.request('link', step.specifier, step.from, true);
      this.#judge(name, step, error);
      steps.push({
        ...start,
        kind: 'import',
        specifier: pathToFileURL(file!).href,
        onError: hasHooks ? 'warn' : 'refuse',
      });
    }
    return steps;
  }

  #judge(name: string, { onError, from, specifier }: Step, error: LoadResult['error']): void {
    if (error === undefined || onError === 'ignore') {
      return;
    }
    const shorten = (text: string): string =>
      text.replaceAll(`${pathToFileURL(this.#folder)}/`, '').replaceAll(this.#folder + sep, '');
    const message = shorten(error.message.replace('\nRequire stack:\n-', ' required by').split('\n')[0]!);
    const missing = /^Cannot find (?:package|module) '(.*?)'/.exec(error.message)?.[1];
    const problem =
      missing === undefined
        ? `${message} (while loading ${shorten(specifier)} for ${shorten(from)})`
        : `${message}. ${this.#adviceFor(missing)}`;
    if (onError === 'refuse') {
      throw failure(`the ${name} would not start on the servers: ${problem}`);
    }
    this.#options.report(`WARNING: the ${name} may fail on the servers: ${problem}`);
  }

  #adviceFor(missing: string): string {
    const name = /^(@[^/]+\/)?\w[\w.-]*(?=\/|$)/.exec(missing)?.[0];
    if (name === undefined) {
      return 'Only build/, src/ if a command names it, and production packages are shipped, without keys and data. Let the build script write the file to build/, or list it in "files" of its package';
    }
    const { devDependencies = {} } = readJson<PackageJson>(join(this.#folder, 'package.json'));
    // `npm install <name>` would replace a local package with the registry's of that name.
    const change = name in devDependencies ? `Move ${name} from devDependencies` : `Add ${name}`;
    return `${change} to dependencies in package.json, and run: ${packageManagerOf(this.#options.root)} install`;
  }
}

/** Returns what one of the user's modules loads, and adds what it refers to to `usage`. */
async function stepsFrom(file: string, parent: Step, usage: Usage): Promise<Step[]> {
  const { references, strings } = await referencesOf(file);
  if (!parent.isBehindUrl) {
    for (const release of [...strings].filter((text) => text.endsWith('.release'))) {
      usage.releases.add(release);
    }
    for (const name of references.flatMap(({ specifier, names }) =>
      /^aeron-ts(\/|$)/.test(specifier) ? [...names] : [],
    )) {
      usage.imports.add(name);
    }
  }
  return references
    .filter(({ kind, specifier }) => (kind === 'url' ? CODE.test(specifier) : !isBuiltin(specifier)))
    .map(({ kind, specifier, isCertain, isCaught }) => {
      const url = kind === 'url' ? new URL(specifier, pathToFileURL(file)) : undefined;
      const isNeeded = isCertain || (url !== undefined && isServiceModule(url));
      const onError = isCaught || parent.onError === 'ignore' ? 'ignore' : isNeeded ? parent.onError : 'warn';
      return {
        kind,
        specifier: url?.href ?? specifier,
        from: file,
        onError,
        isBehindUrl: parent.isBehindUrl || kind === 'url',
      };
    });
}

function isServiceModule(url: URL): boolean {
  try {
    return IMPORTS_AERON.test(readFileSync(url, 'utf8'));
  } catch {
    return false;
  }
}
