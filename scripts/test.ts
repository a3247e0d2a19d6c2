import { parseArgs } from 'node:util';
import { builtTests, runNodeTests } from './run.ts';

/** `npm test [-- filter] [--except folder,...]`: all tests that need nothing but Node. */
const { positionals, values } = parseArgs({ allowPositionals: true, options: { except: { type: 'string' } } });
const except = ['interop', 'bench', 'browser', ...(values.except?.split(',') ?? [])];
process.exit(runNodeTests(builtTests('test', except, positionals[0]), 2));
