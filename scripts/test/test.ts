import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtTests, runNodeTests } from '../run.ts';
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
// No test uses TLS, and each of some hundred processes would parse these certificates at its start.
delete process.env['NODE_EXTRA_CA_CERTS'];
// The first test that installs the package packs it for all.
const shared = mkdtempSync(join(tmpdir(), 'aeron-packed-'));
process.env['PACKED_TARBALL'] = join(shared, 'package.tgz');
process.exitCode = runNodeTests(groupTests([...new Set(files)]));
rmSync(shared, { recursive: true });
