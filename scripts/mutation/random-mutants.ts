import { readFileSync, writeFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { Draw } from '../../src/simulation/mod.ts';
import { builtFiles, ROOT } from '../run.ts';
import { Copies, firstFailure } from './copies.ts';
import { readBuilt } from './coverage.ts';
import { type FaultSite, faultSitesOf } from './fault-sites.ts';
import { type Choice, chooseTests } from './test-choice.ts';
import { TestRecords } from './test-records.ts';

/*
 *     npm run mutants -- random --draw 200 --seed 7                    plants 200 small slips in the code, one at a time, and runs tests that execute it
 *     npm run mutants -- random --draw 50 --seed 7 kit/state archive   in folders of src
 *     npm run mutants -- random --again missed.txt                     plants those that an earlier run has printed
 *     npm run mutants -- random --tests kit/host --jobs 1 kit/host     only with the tests in a folder of test, one process at a time
 *
 * Prints those that no test has found, first of all those in code that no test executes, then the share that was found, by
 * folder. The same seed draws the same slips at the same commit.
 *
 * The first run records what each test case executes, which takes longer than `npm test`. Later ones only record
 * tests that are new or have changed. `--record` records all of them again, which new code without new tests needs.
 */

/** Generated files, those that only pass names on, and the one that sends signals: a fault there could end any program. */
const LEFT_OUT = /codecs\/|native-processes|\/(?:mod|internal)\.js$|^src\/simulation\/|^src\/.*-main\.js$/;
/** The time that the tests which look for a fault take together without one. More seldom find it. */
const BUDGET_MS = 15_000;
/** A test that takes this many times as long as usual, and at least the shortest limit, hangs. */
const PATIENCE = 5;
const SHORTEST_LIMIT_MS = 5000;

interface Fault extends FaultSite {
  /** The built file, such as 'src/kit/host/timers.js'. */
  readonly file: string;
}

const { values: options, positionals: folders } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: {
    draw: { type: 'string', default: '20' },
    seed: { type: 'string', default: '1' },
    again: { type: 'string' },
    tests: { type: 'string', multiple: true, default: [] },
    jobs: { type: 'string', default: '2' },
    record: { type: 'boolean', default: false },
  },
});
const faults = choose();
const copies = new Copies(Number(options.jobs));
const records = new TestRecords(options.tests);
const counts = new Map<string, { found: number; all: number }>();
const survivors: string[] = [];

// Also when it is interrupted.
process.on('exit', () => {
  records.save();
  const shares = [...counts].map(
    ([folder, { found, all }]) => `${folder}: ${found} of ${all}, ${Math.round((100 * found) / all)} %`,
  );
  // 'NO TEST RUNS THIS' comes before 'NOT FOUND'.
  console.log([...survivors.sort(), ...shares.sort()].join('\n'));
});
await records.update(copies, options.record);
await copies.each(faults, async (fault, copy) => {
  const tests = chooseTests(records, fault.file, fault.start, BUDGET_MS);
  const isFound = await search(fault, tests, copy);
  if (!isFound) {
    const reason = tests.length > 0 ? 'NOT FOUND' : records.has(fault.file) ? 'NO TEST RUNS THIS' : 'NOT RECORDED';
    survivors.push(`${reason}  ${sourceOf(fault)}:${lineOf(fault)}\n${changeOf(fault)}`);
    console.error(survivors.at(-1));
  }
  const folder = folders.find((name) => fault.file.startsWith(`src/${name}`)) ?? fault.file.split('/')[1]!;
  for (const name of [folder, 'total']) {
    const { found, all } = counts.get(name) ?? { found: 0, all: 0 };
    counts.set(name, { found: found + Number(isFound), all: all + 1 });
  }
  const { found, all } = counts.get('total')!;
  if (all % 50 === 0) {
    console.error(`planted ${all} of ${faults.length} faults, ${found} were found`);
  }
});

function allFaults(): Fault[] {
  return builtFiles('src')
    .map((path) => relative(join(ROOT, 'build'), path))
    .filter(
      (file) =>
        !LEFT_OUT.test(file) && (folders.length === 0 || folders.some((name) => file.startsWith(`src/${name}`))),
    )
    .flatMap((file) => faultSitesOf(readBuilt(file)).map((site) => ({ ...site, file })));
}

/** Draws some faults, or finds those again that the output of an earlier run describes. */
function choose(): Fault[] {
  const all = allFaults();
  if (options.again === undefined) {
    return Draw.seeded(Number(options.seed), 'faults').some(all, Math.min(Number(options.draw), all.length));
  }
  const earlier = readFileSync(options.again, 'utf8');
  // The line numbers may have changed since.
  const described = new Set(earlier.match(/src\/.*\n {2}- .*\n {2}\+ .*/g)?.map((text) => text.replace(/:\d+/, '')));
  return all.filter((fault) => described.has(`${sourceOf(fault)}\n${changeOf(fault)}`));
}

/** Returns whether one of the tests fails with the fault. */
async function search({ file, start, end, text }: Fault, choices: readonly Choice[], copy: string): Promise<boolean> {
  const place = join(copy, 'build', file);
  const sound = readBuilt(file);
  const faulty = sound.slice(0, start) + text + sound.slice(end);
  try {
    for (const { test, ids, durationMs } of choices) {
      const run = (code: string, cases: string) => {
        writeFileSync(place, code);
        const limitMs = Math.max(SHORTEST_LIMIT_MS, PATIENCE * durationMs);
        return copies.runTest(copy, test.file, limitMs, { TEST_CASES: cases });
      };
      // A case may need those before it, or fail now and then: the same cases have to pass without the fault, and fail again with it.
      const confirm = async (cases: string | undefined) =>
        cases !== undefined && (await run(sound, cases)).isGood && !(await run(faulty, cases)).isGood;
      const { isGood, output } = await run(faulty, ids.join());
      const failedCase = /^[\d.]+/.exec(firstFailure(output))?.[0];
      if (!isGood && ((await confirm(failedCase)) || (await confirm(ids.join())))) {
        test.finds[file] = (test.finds[file] ?? 0) + 1;
        return true;
      }
    }
    return false;
  } finally {
    writeFileSync(place, sound);
  }
}

function changeOf({ file, start, end, text }: Fault): string {
  const source = readBuilt(file);
  const from = source.lastIndexOf('\n', start - 1) + 1;
  const to = source.indexOf('\n', end);
  const inOneLine = (lines: string) => lines.trim().replace(/\s*\n\s*/g, ' ');
  return `  - ${inOneLine(source.slice(from, to))}\n  + ${inOneLine(source.slice(from, start) + text + source.slice(end, to))}`;
}

function sourceOf({ file }: Fault): string {
  return file.replace(/\.js$/, '.ts');
}

/** The line of the source that a person reads. */
function lineOf({ file, start }: Fault): number {
  const before = readBuilt(file).slice(0, start).split('\n');
  const map = new SourceMap(JSON.parse(readBuilt(`${file}.map`)));
  const entry = map.findEntry(before.length - 1, before.at(-1)!.length);
  return 'originalLine' in entry ? entry.originalLine + 1 : 1;
}
