import { parseArgs } from 'node:util';
import { prepareJava } from '../java.ts';
import { builtTests } from '../run.ts';
import { runTests } from './run-tests.ts';

/** `npm run interop [-- [--except] filter ...]`: the tests that need upstream's Java implementation. */
const { values, positionals } = parseArgs({ allowPositionals: true, options: { except: { type: 'boolean' } } });
try {
  prepareJava();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
}
const all = builtTests('test/interop');
const named = new Set(
  positionals.flatMap((filter) => {
    const found = builtTests('test/interop', [], filter);
    if (found.length === 0) {
      console.error(`no file in test/interop has '${filter}' in its path`);
      process.exit(1);
    }
    return found;
  }),
);
const files = values.except || positionals.length === 0 ? all.filter((file) => !named.has(file)) : [...named];
process.exitCode = await runTests(files.map((file) => [file]));
