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
 *     npm test -- --except kit/state    the other files
 */
const {
  values: { all, except, slow },
  positionals: filters,
} = parseArgs({
  allowPositionals: true,
  options: { all: { type: 'boolean' }, except: { type: 'boolean' }, slow: { type: 'boolean', default: false } },
});
const find = (filter: string): string[] => {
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
};
const named = new Set(filters.flatMap(find));
const files = except || named.size === 0 ? find('').filter((file) => !named.has(file)) : [...named];
// No test needs these certificates, and each of several hundred processes would parse them at start-up.
delete process.env['NODE_EXTRA_CA_CERTS'];
// The first test that installs the package packs it for all.
const shared = mkdtempSync(join(tmpdir(), 'aeron-packed-'));
process.env['PACKED_TARBALL'] = join(shared, 'package.tgz');
process.exitCode = await runTests(groupTests(files));
rmSync(shared, { recursive: true });
