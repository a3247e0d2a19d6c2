import type { Sources } from '../test/test-sources.ts';
import { tierOf } from '../test/test-tiers.ts';
import type { Times } from '../test/test-times.ts';

const PAGE = 'docs/concepts/guarantees.md';
const HEADING = '## The test behind each guarantee';

/**
 * The rows of the guarantees that name no test, or one that is gone or that default CI leaves out. A row may name a test file, a
 * folder of them, or a simulation suite, whose test is the file that plays its first seeds.
 * @param tests the names of all test files
 */
export function untestedGuarantees(page: string, tests: readonly string[], sources: Sources, times: Times): string[] {
  const [, table = ''] = page.split(HEADING);
  const rows = [...table.matchAll(/^\|(.*)\|([^|]*)\|\s*$/gm)].slice(2);
  if (rows.length === 0) {
    return [`${PAGE} has no table below '${HEADING}'`];
  }
  const testsOf = (reference: string): string[] =>
    tests.filter((name) => {
      const path = `test/${name}.test.ts`;
      return reference.startsWith('test/')
        ? path === reference || path.startsWith(`${reference}/`)
        : sources.textOf(path).includes(`itPassesSeeds(${reference}Suite`);
    });
  return rows.flatMap(([, guarantee, cell]) => {
    const references = [...cell!.matchAll(/`([^`]+)`/g)].map(([, reference]) => reference!);
    const problems = references.flatMap((reference) => {
      const names = testsOf(reference);
      return names.length === 0
        ? [
            `names \`${reference}\`, which is neither a test file, nor a folder of them, nor a suite whose seeds a test plays`,
          ]
        : names
            .filter((name) => tierOf(name, times) === '--all')
            .map(
              (name) => `needs ${name}, which default CI leaves out: add it to the table in scripts/test/test-tiers.ts`,
            );
    });
    return (references.length === 0 ? ['names no test'] : problems).map(
      (problem) => `${PAGE}: '${guarantee!.trim()}' ${problem}`,
    );
  });
}
