import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { builtTests, ROOT, runNodeTests } from './run.ts';

/** `npm test [-- filter] [--except folder,...]`: all tests that need nothing but Node. */
const { positionals, values } = parseArgs({ allowPositionals: true, options: { except: { type: 'string' } } });
const except = ['interop', 'bench', 'browser', ...(values.except?.split(',') ?? [])];
const unknown = except.find((folder) => !existsSync(join(ROOT, 'test', folder)));
if (unknown !== undefined) {
  throw new Error(`--except names ${unknown}, and there is no folder test/${unknown}`);
}
process.exit(runNodeTests(builtTests('test', except, positionals[0]), 2));
