import { builtTests, runNodeTests } from './run.ts';
import { groupTests } from './test-groups.ts';

/** `npm test [-- filter ...]`: all tests that need nothing but Node, or those whose paths contain one of the filters. */
const filters = process.argv.length > 2 ? process.argv.slice(2) : [''];
const files = filters.flatMap((filter) => {
  const found = builtTests('test', ['interop', 'bench', 'browser'], filter);
  if (found.length === 0) {
    throw new Error(`no test has '${filter}' in its path`);
  }
  return found;
});
process.exit(runNodeTests(groupTests([...new Set(files)])));
