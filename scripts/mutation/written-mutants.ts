import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { earlierRelease } from '../earlier-release.ts';
import { ROOT, tool } from '../run.ts';
import { Copies, firstFailure, type Result } from './copies.ts';
import { drawMutants, findMutants, type Mutant, noteSimulation, noteTitle, staleMutants, suiteOf } from './mutants.ts';

/*
 *     npm run mutants                                plants each bug of test/mutants, and runs the test that must catch it
 *     npm run mutants -- consensus-vote simulator-   those whose names contain one of the words
 *     npm run mutants -- --draw 15                   a sample, which depends on the commit
 *     npm run mutants -- --jobs 1                    one at a time, instead of two
 *     npm run mutants -- --record consensus-vote     runs the whole test file, and notes in the patch which test is enough
 *     npm run mutants -- --simulate 200 consensus-   searches with up to 200 simulation seeds, and notes the result in each patch
 *
 * The folder of the copies also has
 *
 *     sources/<name>         the changed files of a fault, and
 *     built/<name>           what replaces them in the build
 */

/** A test that takes this many times as long as without a fault, and a minute more, will not end: it has found the fault. */
const PATIENCE = 10;
const MINUTE_MS = 60_000;
/** Simulations that take longer are ended. */
const SIMULATION_LIMIT_MS = 60 * MINUTE_MS;

/** Looks for the fault that a copy has. Returns what has found it; undefined when nothing has. */
type Search = (mutant: Mutant, copy: string) => Promise<string | undefined>;

const { values: options, positionals: words } = parseArgs({
  allowPositionals: true,
  options: {
    draw: { type: 'string' },
    simulate: { type: 'string' },
    record: { type: 'boolean' },
    jobs: { type: 'string', default: '2' },
  },
});
const mutants = choose();
// All of them, also when only a few are drawn: nothing else notices that a patch does not fit the code any more.
const stale = staleMutants(findMutants(words));
if (mutants.length === 0 || stale.length > 0) {
  console.error(mutants.length === 0 ? 'no planted fault has such a name' : stale.join('\n'));
  process.exit(1);
}
if (mutants.some(({ test }) => test.startsWith('test/earlier/'))) {
  // The copies have no history to build it from.
  earlierRelease();
}
const copies = new Copies(Math.max(1, Number(options.jobs) || 1));
const { folder } = copies;
build();

const search = options.simulate === undefined ? await searchByTests() : searchBySeeds(options.simulate);
let found = 0;
await copies.each(mutants, async (mutant, copy) => {
  const { name, files } = mutant;
  cpSync(join(folder, 'built', name), join(copy, 'build'), { recursive: true });
  const startMs = performance.now();
  const what = await search(mutant, copy);
  for (const file of files) {
    cpSync(join(ROOT, 'build', compiled(file)), join(copy, 'build', compiled(file)));
  }
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  console.log(`${what === undefined ? 'NOT FOUND' : 'found    '}  ${name}: ${what ?? mutant.test} (${seconds} s)`);
  found += what === undefined ? 0 : 1;
});
console.log(`${found} of ${mutants.length} planted faults were found`);
if (found < mutants.length && options.simulate === undefined) {
  console.log('If a test was renamed, or another one of its file finds the fault, run this with --record.');
}
process.exit(found === mutants.length ? 0 : 1);

function choose(): Mutant[] {
  const named = findMutants(words);
  if (options.draw === undefined) {
    return options.simulate === undefined ? named : named.filter((mutant) => suiteOf(mutant) !== undefined);
  }
  const { stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: ROOT, encoding: 'utf8' });
  const commit = stdout?.trim() || 'no commit';
  const drawn = drawMutants(named, Number(options.draw), commit);
  console.log(`${drawn.length} of ${named.length} planted faults, drawn by ${commit}`);
  return drawn;
}

/** All tests are run without a fault first: one that fails then finds nothing. */
async function searchByTests(): Promise<Search> {
  const titleOf = ({ title }: Mutant): string | undefined => (options.record ? undefined : title);
  const keyOf = (mutant: Mutant): string => `${mutant.test} ${titleOf(mutant) ?? ''}`.trim();
  const runTest = (mutant: Mutant, copy: string, limitMs: number): Promise<Result> =>
    copies.runTest(copy, compiled(mutant.test), limitMs, {}, titleOf(mutant));
  const durations = new Map<string, number>();
  await copies.each([...new Map(mutants.map((mutant) => [keyOf(mutant), mutant]))], async ([key, mutant], copy) => {
    const { isGood, output, durationMs } = await runTest(mutant, copy, 10 * MINUTE_MS);
    if (isGood) {
      durations.set(key, durationMs);
      console.log(`passes     ${key}, without a planted fault (${(durationMs / 1000).toFixed(1)} s)`);
    } else {
      console.log(`FAILS      ${key}, without a planted fault: ${firstFailure(output)}`);
    }
  });
  return async (mutant, copy) => {
    const usualMs = durations.get(keyOf(mutant));
    if (usualMs === undefined) {
      return undefined;
    }
    const { isGood, output } = await runTest(mutant, copy, PATIENCE * usualMs + MINUTE_MS);
    const title = /^ *not ok [1-9]\d* - (.*)$/m.exec(output)?.[1];
    if (options.record && title !== undefined) {
      noteTitle(mutant, title.replace(/\\(.)/g, '$1'));
    }
    return isGood ? undefined : `${mutant.test}, ${firstFailure(output)}`;
  };
}

/** The first seed that fails with the fault has found it, if it passes without. */
function searchBySeeds(count: string): Search {
  return async (mutant, copy) => {
    const suite = suiteOf(mutant)!;
    const simulate = (where: string, ...args: readonly string[]) =>
      copies.run(where, ['build/scripts/simulate.js', '--suite', suite, ...args], SIMULATION_LIMIT_MS);
    const { output } = await simulate(copy, '--seeds', count, '--until-failure');
    const [, seed] = /^--- \w+ seed (\d+) FAILED$/m.exec(output) ?? [];
    if (seed === undefined && !output.includes(`${count} passed, 0 failed`)) {
      throw new Error(`the ${suite} simulation has no result with ${mutant.name}:\n${output.slice(-2000)}`);
    }
    const isFound = seed !== undefined && (await simulate(ROOT, '--seed', seed)).isGood;
    noteSimulation(mutant, isFound ? `${suite} seed ${seed}` : `not by ${count} seeds of ${suite}`);
    return isFound ? `${suite} seed ${seed}` : undefined;
  };
}

/**
 * Compiles all faults at once. Their files import each other's neighbours from the first copy, which `rootDirs` puts in the
 * same place.
 */
function build(): void {
  const sources = join(folder, 'sources');
  for (const { name, files, patch } of mutants) {
    for (const file of files) {
      cpSync(join(ROOT, file), join(sources, name, file));
    }
    // In a folder of a repository, git would apply patches to that, or to nothing.
    const env = { ...process.env, GIT_CEILING_DIRECTORIES: folder };
    execFileSync('git', ['apply', patch], { cwd: join(sources, name), env });
  }
  const project = {
    extends: join(copies.paths[0]!, 'tsconfig.json'),
    compilerOptions: {
      rootDir: folder,
      rootDirs: [copies.paths[0], ...mutants.map(({ name }) => join(sources, name))],
      outDir: join(folder, 'output'),
      incremental: false,
      tsBuildInfoFile: null,
      declaration: false,
      // A fault may leave a variable that is not used.
      noUnusedLocals: false,
      noUnusedParameters: false,
    },
    include: ['sources/**/*.ts'],
    exclude: [],
  };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(project));
  cpSync(join(ROOT, 'package.json'), join(folder, 'package.json'));
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  execFileSync(tool('tsc'), ['-p', folder], { stdio: 'inherit' });
  for (const { name, files } of mutants) {
    for (const file of files) {
      cpSync(join(folder, 'output', 'sources', name, compiled(file)), join(folder, 'built', name, compiled(file)));
    }
  }
}

function compiled(file: string): string {
  return file.replace(/\.ts$/, '.js');
}
