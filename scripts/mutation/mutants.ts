import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../run.ts';

const FOLDER = join(ROOT, 'test', 'mutants');
/** What a patch says when a simulation cannot show its fault, and why: it does no harm to data. */
const HARMLESS = 'nothing to find, as ';

/** A fault that is planted to see whether a test finds it: a patch in test/mutants, with two sentences before it. */
export interface Mutant {
  /** The name of the patch, such as 'consensus-votes-twice'. */
  readonly name: string;
  readonly patch: string;
  /** The files that the patch changes, such as 'src/cluster/consensus/core/ballot.ts'. */
  readonly files: readonly string[];
  /** The test file that has to find the fault, such as 'test/cluster/consensus/core/elections.slow.test.ts'. */
  readonly test: string;
  /** The title of the test in that file that finds it. Without one, all tests of the file run. */
  readonly title: string | undefined;
  /** What simulations have found, such as 'election seed 17'; undefined when none has looked for the fault. */
  readonly simulated: string | undefined;
}

/** The simulation that a fault belongs to, by the files that it changes. */
const SUITES: readonly (readonly [folder: string, suite: string])[] = [
  ['src/cluster/consensus/core/', 'election'],
  ['src/cluster/consensus/clients/client-sessions', 'election'],
  ['src/cluster/consensus/replicated/', 'election'],
  ['src/cluster/standby/', 'standby'],
  ['src/cluster/', 'cluster'],
];

/** All mutants whose names contain one of the words; all of them without words. @throws Error for one that names no test */
export function findMutants(words: readonly string[]): Mutant[] {
  return readdirSync(FOLDER)
    .filter((file) => words.length === 0 || words.some((word) => file.includes(word)))
    .sort()
    .map((file) => {
      const patch = join(FOLDER, file);
      const text = readFileSync(patch, 'utf8');
      const [, test, title, simulated] =
        /^[\s\S]+?\n\nFound by (\S+?)(?:: (.+))?\n(?:In simulation: (.+)\n)?/.exec(text) ?? [];
      if (test === undefined) {
        throw new Error(`${patch} does not say what is wrong, and 'Found by test/...', before its changes`);
      }
      const files = [...text.matchAll(/^\+\+\+ b\/(.+)$/gm)].map(([, path]) => path!);
      return { name: file.replace(/\.patch$/, ''), patch, files, test, title, simulated };
    });
}

/** Some of the mutants: always the same for a commit, and others for the next one. */
export function drawMutants(mutants: readonly Mutant[], count: number, commit: string): Mutant[] {
  const rank = ({ name }: Mutant) => createHash('sha256').update(commit).update(name).digest('hex');
  return mutants.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1)).slice(0, count);
}

/** The suite of `npm run simulate` that can find a fault; undefined when there is none, or nothing to find. */
export function suiteOf({ files, name, simulated }: Mutant): string | undefined {
  const suite = SUITES.find(([folder]) => files[0]!.startsWith(folder))?.[1];
  if (simulated?.startsWith(HARMLESS)) {
    return undefined;
  }
  if (name.startsWith('overload-')) {
    return 'overload';
  }
  return name.startsWith('consensus-') && files[0]!.includes('/core/') ? 'explorer' : suite;
}

/** Writes into the patch which test of its file has found the fault. */
export function noteTitle({ patch, test }: Mutant, title: string): void {
  writeFileSync(
    patch,
    readFileSync(patch, 'utf8').replace(/^Found by .+$/m, () => `Found by ${test}: ${title}`),
  );
}

/** Writes into the patch what simulations have found. */
export function noteSimulation({ patch }: Mutant, simulated: string): void {
  const text = readFileSync(patch, 'utf8');
  writeFileSync(patch, text.replace(/^(Found by .+\n)(?:In simulation: .+\n)?/m, `$1In simulation: ${simulated}\n`));
}

/** What is wrong with those of the mutants that do not fit the code any more, or whose test is gone. */
export function staleMutants(mutants: readonly Mutant[]): string[] {
  return mutants.flatMap(({ patch, test }) => {
    const { status, stderr, error } = spawnSync('git', ['apply', '--check', patch], { cwd: ROOT, encoding: 'utf8' });
    const advice = 'Make this patch again for the code as it is now.';
    const faults = status === 0 ? [] : [`${patch}: ${error?.message ?? stderr.trim()}\n  ${advice}`];
    return existsSync(join(ROOT, test)) ? faults : [...faults, `${patch}: there is no ${test}`];
  });
}
