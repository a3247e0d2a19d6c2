import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { pathFrom, typescriptFiles } from './check/imports.ts';

/** The project's root folder, relative to `build/scripts`. */
export const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/** The `aeron` command that tests start, below `build`. */
export const AERON_MAIN = 'dist/aeron.js';

/** Runs a program in this terminal and waits for it. Returns its exit code, or 1 when a signal ended it. */
export function run(command: string, args: readonly string[], environment: NodeJS.ProcessEnv = process.env): number {
  const result = spawnSync(command, args, { cwd: ROOT, stdio: 'inherit', env: environment });
  if (result.error !== undefined) {
    console.error(`cannot run ${command}: ${result.error.message}`);
    return 1;
  }
  return result.status ?? 1;
}

/** Runs a command of a package in node_modules. On Windows, those in `.bin` would need a shell. */
export function runTool(packageName: string, command: string, args: readonly string[]): number {
  const folder = join(ROOT, 'node_modules', packageName);
  const { bin } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return run(process.execPath, [join(folder, bin[command]), ...args]);
}

/** Path of a development tool in node_modules. */
export function tool(name: string): string {
  return join(ROOT, 'node_modules', '.bin', name);
}

/** Built test files in build/<folder>, without the subfolders in `except`. */
export function builtTests(folder: string, except: readonly string[] = []): string[] {
  return builtFiles(folder, except).filter((file) => file.endsWith('.test.js'));
}

/** Files in build/<folder> whose sources still exist, without the subfolders in `except`. */
export function builtFiles(folder: string, except: readonly string[] = []): string[] {
  const base = join(ROOT, 'build', folder);
  return typescriptFiles(join(ROOT, folder))
    .map((source) => pathFrom(join(ROOT, folder), source))
    .filter((name) => !except.some((subfolder) => name.startsWith(`${subfolder}/`)))
    .map((name) => join(base, name.replace(/\.ts$/, '.js')))
    .filter(existsSync)
    .sort();
}
