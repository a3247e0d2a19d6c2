import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { builtTests } from '../run.ts';
import { runTests } from './run-tests.ts';
import { groupTests, isSlow } from './test-groups.ts';

/*
 *     npm test                 the quick tests
 *     npm test -- --slow       the rest of those that need neither Java nor a browser
 *     npm run test:all         both
 *     npm test -- kit/state    only the files whose paths contain one of the arguments
 */
const {
  values: { all, slow },
  positionals: filters,
} = parseArgs({
  allowPositionals: true,
  options: { all: { type: 'boolean' }, slow: { type: 'boolean', default: false } },
});
const files = (filters.length > 0 ? filters : ['']).flatMap((filter) => {
  const found = builtTests('test', ['interop', 'bench', 'browser'], filter).filter(
    (file) => all || isSlow(file) === slow,
  );
  if (found.length === 0) {
    console.error(
      `no test of this suite has '${filter}' in its path; \`npm run test:all\` has the quick and the slow ones`,
    );
    process.exit(1);
  }
  return found;
});
// No test needs these certificates, and each of several hundred processes would parse them at start-up.
delete process.env['NODE_EXTRA_CA_CERTS'];
// The first test that installs the package packs it for all.
const shared = mkdtempSync(join(tmpdir(), 'aeron-packed-'));
process.env['PACKED_TARBALL'] = join(shared, 'package.tgz');
process.exitCode = await runTests(groupTests([...new Set(files)]));
rmSync(shared, { recursive: true });
