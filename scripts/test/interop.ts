import { prepareJava } from '../java.ts';
import { builtTests } from '../run.ts';
import { runTests } from './run-tests.ts';

/** `npm run interop [-- filter]`: the tests that need upstream's Java implementation. */
try {
  prepareJava();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
}
process.exitCode = await runTests(builtTests('test/interop', [], process.argv[2]).map((file) => [file]));
