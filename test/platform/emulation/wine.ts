import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync, transformSync } from 'esbuild';
import { ROOT } from '../../../scripts/run.ts';
import { Child } from '../../interop/child.ts';
import type { Emulation } from './emulate.ts';

/** `.ci/run` installs Node.js, koffi and esbuild for Wine here. */
const INSTALLED = join(ROOT, '.cache', 'windows');
const WINDOWS_MODULES: string = join(INSTALLED, 'node_modules');
export const WITHOUT_WINE: string | false =
  !existsSync(WINDOWS_MODULES) &&
  !process.env['CI'] &&
  'needs Wine and Node.js for Windows: see install_windows in .ci/run';

/**
 * Node.js cannot use the pipes of Linux under Wine, so it has no input, and both its outputs pass through a file. Debian's Wine has
 * no preloader, so a process fails to start if its heap happens to cover a fixed address of Windows. `setarch -R` prevents that.
 */
const NODE = `#!/bin/sh
output=$(mktemp -p "$WINEPREFIX")
tail -n +1 -f -s 0.1 --pid $$ "$output" &
exec setarch -R wine "${INSTALLED}/node/node.exe" "$@" < /dev/null >> "$output" 2>&1
`;

/** The folders whose modules may run under Wine. */
const MODULE_FOLDERS: readonly string[] = ['build/dist', 'build/src', 'build/test', 'build/scripts', 'samples'];

/** Writes wine-preload.ts and its files, among them the modules with `using` for Node.js 22. Returns its path. */
function writePreload(directory: string): string {
  const lowered = MODULE_FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
  ).filter((path) => /(?<!\.d)\.[jt]s$/.test(path) && /\busing \w+ =/.test(readFileSync(join(ROOT, path), 'utf8')));
  for (const path of lowered) {
    const file = join(directory, 'lowered', `${path}.js`);
    const loader = path.endsWith('.ts') ? 'ts' : 'js';
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, transformSync(readFileSync(join(ROOT, path)), { loader, target: 'node22' }).code);
  }
  writeFileSync(join(directory, 'lowered.json'), JSON.stringify(lowered));
  writeFileSync(join(directory, 'root.txt'), join(ROOT, '.'));
  // Only CommonJS is preloaded into threads too.
  const outfile = join(directory, 'preload.cjs');
  const entryPoints = [fileURLToPath(new URL('./wine-preload.js', import.meta.url))];
  buildSync({ entryPoints, outfile, bundle: true, platform: 'node' });
  return outfile;
}

/** A new Windows machine, which shares the network of this one, and sees its files as drive Z. */
export class Wine implements Emulation, Disposable {
  readonly node: string;
  readonly env: NodeJS.ProcessEnv;
  /** An empty directory on drive C, from which paths such as /proc do not exist. */
  readonly home: string;
  readonly #prefix: string = mkdtempSync(join(tmpdir(), 'aeron-wine-'));

  constructor() {
    this.node = join(this.#prefix, 'node');
    this.home = join(this.#prefix, 'drive_c', 'Zoë Smith');
    this.env = {
      ...process.env,
      LC_ALL: 'C.UTF-8',
      DISPLAY: undefined,
      NODE_COMPILE_CACHE: undefined,
      NODE_TEST_CONTEXT: undefined,
      NODE_OPTIONS: `--require Z:${writePreload(this.#prefix)}`,
      NODE_PATH: `Z:${WINDOWS_MODULES}`,
      PATH: `${this.#prefix}:${process.env['PATH']}`,
      WINEDEBUG: '-all',
      // Without these, Wine downloads nothing and adds no menu entries.
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
      WINEPATH: `Z:${INSTALLED}/node`.replaceAll('/', '\\'),
      WINEPREFIX: this.#prefix,
    };
    process.once('exit', () => this[Symbol.dispose]());
    execFileSync('setarch', ['-R', 'wine', 'winecfg', '-v', 'win10'], { env: this.env, stdio: 'ignore' });
    writeFileSync(this.node, NODE, { mode: 0o755 });
    mkdirSync(this.home);
  }

  /** Programs in Go, such as esbuild, need a library that Wine 8 lacks. This one forwards its function to an older equivalent. */
  addRandomLibrary(): void {
    const definition = join(this.#prefix, 'random.def');
    const library = join(this.#prefix, 'drive_c/windows/system32/bcryptprimitives.dll');
    writeFileSync(definition, 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n');
    execFileSync('ld', ['-m', 'i386pep', '--shared', '-e', '0', definition, '-o', library]);
  }

  /** Starts a program of `build` in `home`. */
  start(program: string, words: readonly string[] = [], options: readonly string[] = []): Child {
    const path = `Z:${join(ROOT, 'build', program)}`;
    return new Child(`${program} under Wine`, this.node, [...options, path, ...words], this.env, this.home);
  }

  /** Also ends the processes of this machine. */
  [Symbol.dispose](): void {
    if (existsSync(this.#prefix)) {
      spawnSync('wineserver', ['-k'], { env: this.env });
      rmSync(this.#prefix, { recursive: true, force: true, maxRetries: 5 });
    }
  }
}

/** Waits for a program, and returns what it has printed. @throws Error unless it succeeds */
export async function outputOf(child: Child): Promise<string> {
  if ((await child.exit(540_000)) !== 0) {
    throw new Error(`${child.name} ${child.state}:\n${child.output.slice(-20_000)}`);
  }
  return child.output.trim();
}
