import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { pathToFileURL } from 'node:url';

const TIMEOUT_MS = 60_000;

/** Hides the packages in the folders above the artifact. */
const HOOKS = `
let home;
export const initialize = (data) => { home = data; };
export async function resolve(specifier, context, next) {
  const found = await next(specifier, context);
  if (found.url.startsWith('file:') && !found.url.startsWith(home)) {
    const message = "Cannot find module '" + specifier + "' imported from " + context.parentURL;
    throw Object.assign(new Error(message), { code: 'ERR_MODULE_NOT_FOUND' });
  }
  return found;
}`;

const PROGRAM = `
import Module from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
const moduleOf = (code) => 'data:text/javascript,' + encodeURIComponent(code);
const home = process.cwd();
Module.register(moduleOf(${JSON.stringify(HOOKS)}), { data: pathToFileURL(home) + '/' });
const pathsOf = Module._nodeModulePaths;
Module._nodeModulePaths = (from) => pathsOf(from).filter((path) => path.startsWith(home));
// An addon fails here as it would on the servers, so a package can still fall back to JavaScript.
const unloadable = JSON.parse(process.argv.pop());
const checkAddon = (file) => {
  const [, problem] = unloadable.find(([path]) => resolve(home, path) === file) ?? [];
  if (problem) throw Object.assign(new Error(problem), { code: 'ERR_DLOPEN_FAILED' });
};
const { dlopen } = process;
process.dlopen = (...values) => { checkAddon(values[1]); return dlopen(...values); };
// Node.js links a whole graph before it evaluates the first module, and evaluates none after one that throws.
const link = (url) =>
  import(moduleOf([moduleOf('throw "linked" // ' + url), url].map((each) => 'import ' + JSON.stringify(each)).join(';')))
    .catch((error) => { if (error !== 'linked') throw error; });
const send = process.send.bind(process);
process.send = undefined;
process.on('uncaughtException', () => {}).on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
process.on('message', async ({ action, specifier, from, isRequire }) => {
  try {
    const require = Module.createRequire(from);
    const url = isRequire ? pathToFileURL(require.resolve(specifier)).href : import.meta.resolve(specifier, from);
    const file = url.startsWith('file:') ? fileURLToPath(url) : undefined;
    if (/\\.(json|node|release)$/.test(url)) checkAddon(require.resolve(file));
    else if (action === 'load') await (isRequire ? require(file) : import(url));
    else if (!isRequire) await link(url);
    send({ file });
  } catch (error) {
    send({ error: { code: String(error?.code ?? error?.name), message: String(error?.message ?? error) } });
  }
});`;

export interface LoadResult {
  /** The file that the specifier resolves to. */
  readonly file?: string;
  readonly error?: { readonly code?: string; readonly message: string };
}

/** A Node.js process that sees only the packages of the artifact, and none of the operator's variables. */
export class Loader {
  readonly #folder: string;
  readonly #flags: readonly string[];
  readonly #unloadable: string;
  readonly #signal: AbortSignal | undefined;
  #child: ChildProcess | undefined;

  constructor(
    folder: string,
    flags: readonly string[],
    unloadable: ReadonlyMap<string, string>,
    signal: AbortSignal | undefined,
  ) {
    this.#folder = folder;
    this.#flags = flags;
    this.#unloadable = JSON.stringify([...unloadable]);
    this.#signal = signal;
  }

  /** 'link' resolves a module and its static imports, and runs none of them. 'load' runs them. One request at a time. */
  async request(action: 'link' | 'load', specifier: string, from: string, isRequire: boolean): Promise<LoadResult> {
    this.#signal?.throwIfAborted();
    const child = this.#child?.connected ? this.#child : this.#start();
    const answered = new AbortController();
    const timer = setTimeout(() => this.close(), TIMEOUT_MS);
    try {
      child.send({ action, specifier, from: pathToFileURL(from).href, isRequire }, () => {});
      const [result] = await Promise.race(
        ['message', 'disconnect'].map((event) => once(child, event, { signal: answered.signal })),
      );
      return result ?? { error: { message: `'${specifier}' ended the process, or took over ${TIMEOUT_MS / 1000} s` } };
    } finally {
      clearTimeout(timer);
      answered.abort();
      this.#signal?.throwIfAborted();
    }
  }

  close(): void {
    this.#child?.kill('SIGKILL');
  }

  #start(): ChildProcess {
    const flags = ['--experimental-import-meta-resolve', '--no-global-search-paths', '--input-type=module'];
    this.#child = spawn(process.execPath, [...this.#flags, ...flags, '--eval', PROGRAM, this.#unloadable], {
      cwd: this.#folder,
      env: { NODE_ENV: 'production', PATH: process.env['PATH'] },
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      signal: this.#signal,
      killSignal: 'SIGKILL',
    }).on('error', () => {});
    return this.#child;
  }
}
