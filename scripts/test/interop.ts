import { prepareJava } from '../java.ts';
import { builtTests, runNodeTests } from '../run.ts';

/** `node build/scripts/test/interop.js [filter]`: the tests that need upstream's Java implementation. */
try {
  prepareJava();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
}
process.exit(runNodeTests(builtTests('test/interop', [], process.argv[2])));
