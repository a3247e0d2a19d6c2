import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { staleFiles } from '../generate/generate.ts';
import { findMutants, staleMutants } from '../mutation/mutants.ts';
import { ROOT, runTool } from '../run.ts';
import { Sources } from '../test/test-sources.ts';
import { allTests } from '../test/test-suites.ts';
import { tierCosts, tierProblems } from '../test/test-tiers.ts';
import { readTimes } from '../test/test-times.ts';
import { codesNotInTable, rejectionsOutOfStep, unusedCodes } from './error-codes.ts';
import { strayFormatNumbers } from './format-numbers.ts';
import { untestedGuarantees } from './guarantees.ts';
import { readSources } from './imports.ts';
import { layerViolations } from './layers.ts';
import { strayLogRemovals } from './log-removals.ts';
import { exportProblems, handwrittenDeprecations, namesInManual, readEntries, requiredNames } from './public-names.ts';
import { unreadOptions } from './unread-options.ts';

const sources = readSources(join(ROOT, 'src'));
const guarantees = readFileSync(join(ROOT, 'docs/concepts/guarantees.md'), 'utf8');
const tests = allTests();
const times = readTimes();

/** `npm run check`: static checks of the sources. The build has checked the types. */
const checks: ReadonlyArray<readonly [name: string, check: () => number]> = [
  [
    'format and lint',
    () =>
      runTool('@biomejs/biome', 'biome', [
        'ci',
        ...(process.stdout.isTTY ? [] : ['--colors=off']),
        '--error-on-warnings',
        '.',
      ]),
  ],
  ['types of the console page', () => runTool('typescript', 'tsc', ['-p', 'src/console/page'])],
  ['types of the playground page', () => runTool('typescript', 'tsc', ['-p', 'playground/page'])],
  ['types of the shop page', () => runTool('typescript', 'tsc', ['-p', 'samples/shop/src/web'])],
  // Biome does not scan imports for a rule that only an override enables, unless the rule is named here.
  ['import cycles', () => runTool('@biomejs/biome', 'biome', ['lint', '--only=suspicious/noImportCycles', 'src'])],
  ['layers', () => report(layerViolations(sources))],
  ['ways to replace or delete a log', () => report(strayLogRemovals(sources))],
  ['numbers of log formats', () => report(strayFormatNumbers(sources))],
  ['error codes missing from the table', () => report(codesNotInTable(sources))],
  ['unused error codes', () => report(unusedCodes(sources))],
  ['built-in rejections', () => report(rejectionsOutOfStep(sources))],
  ['options that nothing reads', () => report(unreadOptions(sources))],
  ['generated files', () => report(staleFiles().map((path) => `${path} is out of date: run \`npm run generate\``))],
  ['tests of the guarantees', () => report(untestedGuarantees(guarantees, tests, new Sources(), times))],
  ['public names', checkNames],
  ['deprecations', () => report(handwrittenDeprecations(sources))],
  ['test budgets', checkBudgets],
  ['mutants that no longer apply', () => report(staleMutants(findMutants([])))],
  ['unused exports and dependencies', () => runTool('knip', 'knip', [])],
];

const failed = checks.filter(([name, check]) => {
  console.log(`# ${name}`);
  return check() !== 0;
});
if (failed.length > 0) {
  console.error(`check failed: ${failed.map(([name]) => name).join(', ')}`);
  process.exit(1);
}
console.log('check passed');

function checkNames(): number {
  const entries = readEntries(ROOT);
  console.log(`${new Set(entries.values().flatMap((names) => names.keys())).size} public names`);
  return report(exportProblems(entries, namesInManual(ROOT), requiredNames(ROOT)));
}

function checkBudgets(): number {
  for (const [tier, cost] of Object.entries(tierCosts(tests, times))) {
    console.log(`${tier}: ${cost} CPU seconds`);
  }
  return report(tierProblems(tests, times));
}

function report(problems: readonly string[]): number {
  for (const problem of problems) {
    console.error(problem);
  }
  return problems.length;
}
