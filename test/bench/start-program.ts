import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { prepareJava } from '../../scripts/java.ts';
import { ROOT } from '../../scripts/run.ts';
import type { Child } from '../interop/child.ts';
import type { Options, Stage } from '../interop/stage.ts';
import type { Side } from './measurement.ts';
import { profileOptions } from './profile.ts';
import { wordsOf } from './program.ts';

/** The folder for results. It is on a disk, where /tmp often is not, and also holds the archives that sync. */
export const DISK = join(ROOT, '.cache', 'bench');

const PROGRAMS = join(ROOT, 'build', 'test', 'bench');
const BASELINE = join(DISK, 'baseline');

/**
 * Lays copies of this clone's benchmark programs beside the modules and the package of the other clone, so that both sides
 * run the same programs, each with its own code. They import `../../src/...` and `aeron-ts`.
 * @throws Error when the other clone is not built
 */
export function prepareBaseline(clone: string): void {
  const manifest = readFileSync(resolve(clone, 'package.json'), 'utf8');
  const { exports } = JSON.parse(manifest) as { readonly exports: { readonly '.': { readonly default: string } } };
  const build = resolve(clone, 'build');
  if (!existsSync(resolve(clone, exports['.'].default))) {
    throw new Error(
      `BENCH_BASELINE is ${clone}, which has no ${exports['.'].default}: run \`npm ci\` there, and \`npm run bundle\` if it has that, else \`npm run build\``,
    );
  }
  if (!existsSync(join(build, 'src'))) {
    console.error(`${clone} has only its bundle. Benchmarks that import its modules need \`npm run build\` there.`);
  }
  rmSync(BASELINE, { recursive: true, force: true });
  mkdirSync(BASELINE, { recursive: true });
  cpSync(PROGRAMS, join(BASELINE, 'test', 'bench'), { recursive: true });
  writeFileSync(join(BASELINE, 'package.json'), manifest);
  symlinkSync(build, join(BASELINE, 'build'));
  symlinkSync(join(build, 'src'), join(BASELINE, 'src'));
}

/**
 * Starts one of our benchmark programs, with the modules of `side`; those of this clone if that is Java's.
 * @param preload another one, which every thread loads first
 */
export function startScript(stage: Stage, side: Side, script: string, options: Options, preload?: string): Child {
  const folder = side === 'baseline' ? join(BASELINE, 'test', 'bench') : PROGRAMS;
  const imports = preload === undefined ? [] : [`--import=${pathToFileURL(resolve(folder, `${preload}.js`))}`];
  return stage.node(`${side} ${script}`, [
    ...profileOptions(),
    ...imports,
    resolve(folder, `${script}.js`),
    ...wordsOf(options),
  ]);
}

/** The file of the command `aeron` of a side. */
export function commandOf(side: Side): string {
  return join(side === 'baseline' ? BASELINE : ROOT, 'build', 'dist', 'aeron.js');
}

let isJavaPrepared = false;

/** Starts one of the classes in test/bench/java. */
export function startClass(stage: Stage, name: string, options: Options, properties: Options = {}): Child {
  if (!isJavaPrepared) {
    prepareJava();
    isJavaPrepared = true;
  }
  return stage.java(name, wordsOf(options), { ...properties, 'agrona.disable.bounds.checks': true });
}
