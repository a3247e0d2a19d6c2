import { existsSync, readFileSync } from 'node:fs';
import { isAbsolute, join, posix } from 'node:path';

const PRELOAD = /^(-r|--require|--import|--(experimental-)?loader)$/;
const TAKES_VALUE = /^(-C|--(conditions|env-file.*|redirect-warnings|.*-(dir|directory|config|path)))$/;
const AFFECTS_LOADING = /^(-C|--conditions|--(no-)?experimental-(.*modules?|.*types?|sqlite))$/;

export interface NodeCommand {
  /** The program, and the file after `--service`. */
  readonly files: readonly string[];
  readonly preloads: readonly { readonly specifier: string; readonly kind: 'import' | 'require' }[];
  /** Those that decide how modules are loaded. */
  readonly flags: readonly string[];
}

/** Returns undefined unless the command runs a program of the artifact with Node.js. */
export function parseCommand([program = '', ...words]: readonly string[], folder: string): NodeCommand | undefined {
  const preloads: NodeCommand['preloads'][number][] = [];
  const flags: string[] = [];
  const isNode = posix.basename(program) === 'node';
  while (isNode && words[0]?.startsWith('-')) {
    const [flag = '', attached] = words.shift()!.split(/=(.*)/);
    // Node.js has too many flags to list, but a plain word before a script can only be a value.
    const seemsValue = /^\w[\w-]*$/.test(words[0] ?? '') && words.some((word) => /\.[cm]?[jt]s$|^build\//.test(word));
    const value = attached ?? (PRELOAD.test(flag) || TAKES_VALUE.test(flag) || seemsValue ? words.shift() : undefined);
    if (/^(-e|-p|--eval|--print|--run)$/.test(flag)) {
      return undefined;
    }
    if (PRELOAD.test(flag) && value !== undefined) {
      preloads.push({ specifier: value, kind: /^--?r/.test(flag) ? 'require' : 'import' });
    } else if (AFFECTS_LOADING.test(flag) && process.allowedNodeEnvironmentFlags.has(flag)) {
      flags.push(flag, ...(value === undefined ? [] : [value]));
    }
  }
  const entry = isNode ? words[0] : program;
  if (entry === undefined || isAbsolute(entry) || (!isNode && isOtherProgram(entry, folder))) {
    return undefined;
  }
  const service = /(?:^| )--service[ =]([^/\s]\S*\.(?:[cm]?[jt]s|release))(?: |$)/.exec(words.join(' '))?.[1];
  return { files: service === undefined ? [entry] : [entry, service], preloads, flags };
}

/** Whether a process runs from the project's src/, which is then shipped. A project that compiles its program ships only build/. */
export function runsSource(words: readonly string[]): boolean {
  return words.some((word) => /(^|=)(\.\/)?src\//.test(word));
}

function isOtherProgram(program: string, folder: string): boolean {
  const file = join(folder, program);
  return !program.includes('/') || (existsSync(file) && !/^#!.*\bnode\b/.test(readFileSync(file, 'latin1')));
}
